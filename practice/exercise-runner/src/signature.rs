//! Reads what an exercise's Python starter declares about a method. The Java starter has the same methods and records.

use crate::catalogue::Exercise;
use crate::language::Language;
use crate::value::Value;

fn record_names(value: &Value) -> Vec<&'static str> {
    let inner = value
        .items()
        .unwrap_or_default()
        .iter()
        .flat_map(record_names);
    match value {
        Value::Record(name, _) => inner.chain([*name]).collect(),
        _ => inner.collect(),
    }
}

impl Exercise {
    /// Returns the text after the parameters of `method`, which starts with its result's type.
    fn text_after_parameters(&self, method: &str) -> Option<&str> {
        // A starter lacks the methods of the later levels.
        let starter = match self.later_levels {
            [] => self.starter_template(Language::Python),
            _ => self.solution(Language::Python),
        };
        let (body, head) = match &self.card.class {
            Some(class) => {
                let (_, rest) = starter.split_once(&format!("class {class}:"))?;
                (rest.split("\nclass ").next()?, format!(" def {method}("))
            }
            None => (starter, format!("\ndef {method}(")),
        };
        Some(body.split_once(&head)?.1.split_once(") -> ")?.1)
    }

    fn result_type(&self, method: &str) -> Option<&str> {
        Some(self.text_after_parameters(method)?.split_once(":\n")?.0)
    }

    /// Returns whether `method` of the class under test returns nothing.
    pub(crate) fn returns_nothing(&self, method: &str) -> bool {
        self.card.class.is_some() && self.result_type(method) == Some("None")
    }

    /// Returns whether the starter supplies `method`, and tells the learner not to change it.
    pub(crate) fn is_supplied(&self, method: &str) -> bool {
        let docstring = self
            .text_after_parameters(method)
            .and_then(|it| it.lines().nth(1));
        docstring.is_some_and(|it| it.contains(" change this method."))
    }

    /// Formats a result of `method` with the learner's own types, as in `[Hint(1, "milk")]`. The harness returns a record
    /// as a list of its fields.
    pub(crate) fn format_result(&self, method: &str, result: &Value, language: Language) -> String {
        let declared = self
            .result_type(method)
            .filter(|_| self.returns_declared_type(method));
        self.format_as(declared.unwrap_or_default(), result, language)
    }

    /// An adapter's function may return something else than the method that it replaces, so its examples must show records.
    fn returns_declared_type(&self, method: &str) -> bool {
        let adapter = self.checks.adapters.map_or("", |it| it.python);
        let mut examples = self.checks_for_all_levels().flat_map(|it| (it.examples)());
        !adapter.contains(&format!("def {method}("))
            || examples.any(|it| {
                it.steps.last().is_some_and(|step| step.method == method)
                    && !record_names(&it.expected).is_empty()
            })
    }

    fn format_as(&self, declared: &str, value: &Value, language: Language) -> String {
        let declared = declared.trim_end_matches(" | None");
        let Some(items) = value.items() else {
            return value.format_for_report(language);
        };
        let format_items = |types: &[&str]| {
            let typed = types.iter().cycle().zip(items);
            Vec::from_iter(typed.map(|(declared, item)| self.format_as(declared, item, language)))
                .join(", ")
        };
        let generic = declared.strip_suffix(']').and_then(|it| it.split_once('['));
        if let Some(("list" | "Iterator", item_type)) = generic {
            return format!("[{}]", format_items(&[item_type]));
        }
        let fields = self.field_types(declared);
        match language {
            _ if fields.is_empty() || fields.len() != items.len() => {
                value.format_for_report(language)
            }
            Language::Python => format!("{declared}({})", format_items(&fields)),
            Language::Java => format!("new {declared}({})", format_items(&fields)),
        }
    }

    /// Returns the types of the fields of the record called `name`. Any other type has none.
    fn field_types(&self, name: &str) -> Vec<&str> {
        let heads = [
            format!("class {name}:"),
            format!("class {name}(NamedTuple):"),
        ];
        let lines = self.starter_template(Language::Python).lines();
        let body = lines
            .skip_while(|it| heads.iter().all(|head| head != it))
            .skip(1);
        let body = body.take_while(|it| it.is_empty() || it.starts_with(' '));
        let fields = body.filter_map(|line| line.strip_prefix("    ")?.split_once(": "));
        fields
            .filter(|(field, _)| field.chars().all(|c| c.is_ascii_alphanumeric() || c == '_'))
            .filter_map(|(_, declared)| declared.split(" = ").next())
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalogue::{exercises, find};

    #[test]
    fn a_result_has_the_learners_types_unless_it_has_another_shape() {
        let held = Value::List(vec!["n1".into(), 7.into(), "n2".into(), Value::Nothing]);
        let plan = Value::List(vec!["milk".into(), Value::List(vec![held])]);
        let format = |value: &Value, language| {
            find("3.2")
                .unwrap()
                .format_result("resolve_read", value, language)
        };
        assert_eq!(
            format(&plan, Language::Python),
            r#"ReadPlan("milk", [Held("n1", 7, "n2", None)])"#
        );
        assert_eq!(
            format(&plan, Language::Java),
            r#"new ReadPlan("milk", [new Held("n1", 7, "n2", null)])"#
        );
        assert_eq!(
            format(&vec!["milk"].into(), Language::Python),
            r#"["milk"]"#
        );
    }

    #[test]
    fn every_record_that_an_example_expects_is_shown_by_its_name() {
        let mut unnamed = Vec::new();
        for exercise in exercises() {
            for example in exercise
                .checks_for_all_levels()
                .flat_map(|it| (it.examples)())
            {
                let method = example.steps.last().unwrap().method;
                let shown = exercise.format_result(method, &example.expected, Language::Python);
                if record_names(&example.expected)
                    .iter()
                    .any(|name| !shown.contains(name))
                {
                    unnamed.push(format!("{}: {method} gives {shown}", exercise.card.id));
                }
            }
        }
        assert_eq!(unnamed, [""; 0]);
    }
}
