//! Formats steps as the functions and imports of a `pytest` or JUnit file.

use std::collections::BTreeSet;

use super::java_calls::JavaCallWriter;
use crate::catalogue::Exercise;
use crate::code::wrap_line;
use crate::form::{Example, Step};
use crate::language::Language;
use crate::value::Value;

/// A test file under construction.
pub(super) struct TestCode<'a> {
    exercise: &'a Exercise,
    language: Language,
    /// The import lines, as pairs of a Python module or a Java class and a name in it.
    imports: BTreeSet<(String, String)>,
    tests: Vec<String>,
    java_calls: JavaCallWriter<'a>,
    /// Whether all calls go through the helper, which enforces the time limit.
    pub(super) limits_time: bool,
}

impl<'a> TestCode<'a> {
    /// A Java file will compile with each of `sources` as the learner's code.
    pub(super) fn new(exercise: &'a Exercise, language: Language, sources: &[&str]) -> Self {
        Self {
            exercise,
            language,
            imports: BTreeSet::new(),
            tests: Vec::new(),
            java_calls: JavaCallWriter::new(exercise, sources),
            limits_time: false,
        }
    }

    pub(super) fn add_import(&mut self, from: &str, name: &str) {
        self.imports.insert((from.to_owned(), name.to_owned()));
    }

    /// Imports a helper from `kvorum_testing.py` or `Solution.java`, and returns its name.
    fn import_helper(&mut self, name: &str) -> String {
        let name = self.language.convert_identifier(name);
        match self.language {
            Language::Python => self.add_import("kvorum_testing", &name),
            Language::Java => self.add_import("static kvorum.Solution", &name),
        }
        name
    }

    /// Returns the statement that defines `solution`, using the exercise's fakes if it has any.
    pub(super) fn format_solution_definition(&mut self) -> String {
        let fakes = self.exercise.fakes_module_name(self.language);
        self.format_solution_with_fakes(self.exercise.test_adapters().map(|_| fakes))
    }

    pub(super) fn format_solution_with_fakes(&mut self, fakes: Option<String>) -> String {
        let card = &self.exercise.card;
        let number = &card.number;
        match (self.language, fakes) {
            (Language::Python, Some(fakes)) => {
                self.add_import(&fakes, "with_fakes");
                "solution = with_fakes()".to_owned()
            }
            (Language::Python, None) => {
                self.add_import("pathlib", "Path");
                self.import_helper("Solution");
                let class = card.class.as_ref();
                let class = class.map_or(String::new(), |class| format!(", \"{class}\""));
                let file = &card.python;
                format!(
                    "solution = Solution(\"{number}\", Path(__file__).with_name(\"{file}\"){class})"
                )
            }
            (Language::Java, fakes) => {
                let of = card.class.as_ref().map_or("ofStatic", |_| "of");
                let stem = card.file_stem(Language::Java);
                let fakes =
                    fakes.map_or(String::new(), |fakes| format!(".withFakes({fakes}.class)"));
                format!("var solution = Solution.{of}(\"{number}\", {stem}.class){fakes};")
            }
        }
    }

    /// Returns the statements that run an example and compare its result.
    pub(super) fn format_example_statements(&mut self, example: &Example) -> Vec<String> {
        let direct = match self.limits_time {
            true => None,
            false => self.format_direct_calls(&example.steps),
        };
        let (mut lines, has_result) = direct.unwrap_or_else(|| {
            let definition = vec![self.format_solution_definition()];
            let calls = self.format_calls(&example.steps, false);
            ([definition, calls].concat(), true)
        });
        let (assert, expected) = (
            self.import_helper("assert_result"),
            example.expected.with_records_as_lists(),
        );
        let expected = self.format_value(&expected);
        let last = lines.pop().unwrap_or_default();
        lines.extend(match self.language {
            _ if !has_result => vec![last],
            // A constructor has no result.
            _ if example.steps.last().is_none_or(|step| step.method == "new") => vec![last],
            Language::Python => vec![
                format!("result = {last}"),
                format!("{assert}(result, {expected})"),
            ],
            Language::Java => vec![
                format!("Object result = {last}"),
                format!("{assert}({expected}, result);"),
            ],
        });
        lines.iter().flat_map(|line| wrap_line(line)).collect()
    }

    /// Returns an example for the comment at the top of a starter.
    pub(super) fn format_starter_example(mut self, example: &Example) -> Vec<String> {
        let (fakes, stem) = (
            self.exercise.fakes_module_name(self.language),
            self.exercise.card.file_stem(self.language),
        );
        let mut lines = match self.language {
            Language::Python => vec![format!("from {fakes} import with_fakes"), String::new()],
            Language::Java => vec![format!(
                "// This runs as the first test in {stem}Test.java."
            )],
        };
        lines.push(self.format_solution_definition());
        let calls = self.format_calls(&example.steps, false);
        lines.extend(calls.iter().flat_map(|call| wrap_line(call)));
        self.exercise
            .with_result_comment(lines, example, self.language)
    }

    /// Formats steps as plain calls to the learner's code, and says whether the last one has a result. Returns `None` if
    /// they need the harness.
    fn format_direct_calls(&mut self, steps: &[Step]) -> Option<(Vec<String>, bool)> {
        if self.language == Language::Java {
            let calls = self.java_calls.format_calls(steps)?;
            for helper in calls.helpers {
                self.import_helper(helper);
            }
            return Some((calls.lines, calls.has_result));
        }
        if self.exercise.checks.adapters.is_some() || steps.iter().any(|step| step.may_raise) {
            return None;
        }
        let card = &self.exercise.card;
        let module = card.file_stem(Language::Python);
        for step in steps {
            self.add_import(module, card.class.as_deref().unwrap_or(step.method));
        }
        for name in collect_record_type_names(steps) {
            self.add_import(if name == "Random" { "random" } else { module }, name);
        }
        Some((card.format_calls(steps, Language::Python), true))
    }

    /// Formats steps as calls through `solution`. If they are `numbered`, each object gets the number that it has in
    /// the steps.
    pub(super) fn format_calls(&mut self, steps: &[Step], numbered: bool) -> Vec<String> {
        let mut created = BTreeSet::new();
        let mut lines = Vec::new();
        for step in steps {
            let is_new = step.method == "new";
            let is_next = step.on == created.last().map_or(0, |last| last + 1);
            let number = (is_new && numbered && !is_next).then_some(step.on);
            let is_declaration = is_new && created.insert(step.on);
            lines.push(match self.language {
                Language::Python => self.format_python_call(step, number),
                Language::Java if is_declaration => {
                    format!("var {}", self.format_java_call(step, number))
                }
                Language::Java => self.format_java_call(step, number),
            });
        }
        lines
    }

    fn receiver_name(&self, step: &Step) -> String {
        match self.exercise.card.class {
            Some(_) => self.exercise.card.receiver_name(step.on, self.language),
            None => "solution".to_owned(),
        }
    }

    fn format_python_call(&mut self, step: &Step, number: Option<u64>) -> String {
        let mut with = self.format_values(&step.with);
        with.extend(number.map(|number| format!("number={number}")));
        with.extend(step.may_raise.then(|| "may_raise=True".to_owned()));
        let (object, with) = (self.receiver_name(step), with.join(", "));
        match (step.method, &self.exercise.card.class) {
            ("new", Some(class)) => format!("{object} = solution.{class}({with})"),
            (method, _) => format!("{object}.{method}({with})"),
        }
    }

    fn format_java_call(&mut self, step: &Step, number: Option<u64>) -> String {
        let (object, mut with) = (self.receiver_name(step), self.format_values(&step.with));
        if step.method == "new" {
            with.splice(..0, number.map(|number| number.to_string()));
            let create = number.map_or("create", |_| "createNumbered");
            return format!("{object} = solution.{create}({});", with.join(", "));
        }
        with.insert(
            0,
            format!("\"{}\"", Language::Java.convert_identifier(step.method)),
        );
        let call = match step.may_raise {
            true => "callOrCatch",
            false => "call",
        };
        format!("{object}.{call}({});", with.join(", "))
    }

    /// Returns the lines that assign `value` to a new variable.
    pub(super) fn format_assignment(&mut self, name: &str, value: &Value) -> Vec<String> {
        let value = self.format_value(value);
        wrap_line(&match self.language {
            Language::Python => format!("{name} = {value}"),
            Language::Java => format!("var {name} = {value};"),
        })
    }

    fn format_values(&mut self, values: &[Value]) -> Vec<String> {
        match (self.language, values) {
            // Java would pass a lone null as the whole array of variable arguments.
            (Language::Java, [Value::Nothing]) => vec!["(Object) null".to_owned()],
            _ => values
                .iter()
                .map(|value| self.format_value(value))
                .collect(),
        }
    }

    fn format_value(&mut self, value: &Value) -> String {
        match self.language {
            Language::Python => self.format_python_value(value),
            Language::Java => self.format_java_value(value),
        }
    }

    fn format_python_value(&mut self, value: &Value) -> String {
        let mut dict = |pairs: &[(Value, Value)]| {
            let entry = |(key, item): &(Value, Value)| {
                format!("{}: {}", self.format_value(key), self.format_value(item))
            };
            format!("{{{}}}", Vec::from_iter(pairs.iter().map(entry)).join(", "))
        };
        match value {
            Value::Map(pairs) => dict(pairs),
            Value::Lookup(pairs) => dict(pairs) + ".get",
            Value::List(items) => format!("[{}]", self.format_values(items).join(", ")),
            Value::Record(name, fields) => {
                format!("solution.{name}({})", self.format_values(fields).join(", "))
            }
            simple => simple.code(Language::Python),
        }
    }

    fn format_java_value(&mut self, value: &Value) -> String {
        let flat = |pairs: &[(Value, Value)]| -> Vec<Value> {
            let pairs = pairs.iter().cloned();
            pairs.flat_map(|(key, item)| [key, item]).collect()
        };
        let (helper, with) = match value {
            Value::List(items) => ("list", self.format_values(items)),
            Value::Map(pairs) => ("map", self.format_values(&flat(pairs))),
            Value::Lookup(pairs) => ("lookup", self.format_values(&flat(pairs))),
            Value::Record(name, fields) => (
                "record",
                [vec![format!("\"{name}\"")], self.format_values(fields)].concat(),
            ),
            Value::Int(number) if i64::try_from(*number).is_err() => {
                ("unsigned", vec![format!("\"{number}\"")])
            }
            // JSON's escapes are valid in Java too.
            Value::Text(text) => return serde_json::Value::from(text.as_str()).to_string(),
            simple => return simple.code(Language::Java),
        };
        format!("{}({})", self.import_helper(helper), with.join(", "))
    }

    /// Adds a test that is named after `sentence`.
    pub(super) fn add_test(&mut self, sentence: &str, body: &[String]) {
        let words = test_name_words(sentence);
        self.tests.push(match self.language {
            Language::Python => format!(
                "def test_{}() -> None:\n{}",
                words.join("_"),
                indent_lines(body, 4)
            ),
            Language::Java => format!(
                "    @Test\n    void {}() throws Throwable {{\n{}    }}\n",
                join_camel_case(&words),
                indent_lines(body, 8)
            ),
        });
    }

    /// Adds the test that runs `kvorum exercise check`.
    pub(super) fn add_full_check_test(&mut self) {
        let number = &self.exercise.card.number;
        match self.language {
            Language::Python => {
                self.add_import("collections.abc", "Callable");
                self.tests.push(format!(
                    "def test_the_whole_check(check: Callable[[str], None]) -> None:\n    check(\"{number}\")\n"
                ));
            }
            Language::Java => {
                self.add_test(
                    "the whole check",
                    &[format!("Solution.check(\"{number}\");")],
                );
            }
        }
    }

    /// Returns the file. The name of a Java class ends with `suffix`.
    pub(super) fn render_file(mut self, suffix: &str, summary: &str) -> String {
        if self.language == Language::Python {
            return format!(
                "\"\"\"{summary}{}\"\"\"\n\n{}\n\n{}",
                if summary.contains('\n') { "\n" } else { "" },
                self.format_python_imports(),
                self.tests.join("\n\n")
            );
        }
        self.add_import("kvorum", "Solution");
        self.add_import("org.junit.jupiter.api", "Test");
        let mut imports = Vec::from_iter(&self.imports);
        imports.sort_by_key(|(from, _)| !from.starts_with("static"));
        let imports = imports
            .iter()
            .map(|(from, name)| format!("import {from}.{name};\n"));
        let summary = summary.lines().map(|line| format!(" * {line}"));
        let time_limit = match self.imports.iter().any(|(_, name)| name == "Timeout") {
            true => "@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)\n",
            false => "",
        };
        format!(
            "{}\n/**\n{} */\n{time_limit}class {}{suffix} {{\n{}}}\n",
            String::from_iter(imports),
            indent_lines(&Vec::from_iter(summary), 0),
            self.exercise.card.file_stem(Language::Java),
            self.tests.join("\n")
        )
    }

    /// Formats the imports in two groups: the standard library, and the learner's folder.
    fn format_python_imports(&self) -> String {
        let modules: BTreeSet<&str> = self.imports.iter().map(|(from, _)| &**from).collect();
        let mut groups = [String::new(), String::new()];
        for module in modules {
            let names = self.imports.iter().filter(|(from, _)| from == module);
            let names = Vec::from_iter(names.map(|(_, name)| name.as_str())).join(", ");
            let is_standard = ["collections.abc", "pathlib", "random"].contains(&module);
            groups[usize::from(!is_standard)].push_str(&format!("from {module} import {names}\n"));
        }
        groups.join("\n").trim().to_owned() + "\n"
    }
}

fn indent_lines(lines: &[String], spaces: usize) -> String {
    let indent = |line: &String| format!("{:spaces$}{line}", "").trim_end().to_owned() + "\n";
    lines.iter().map(indent).collect()
}

/// Splits a sentence into lowercase words for a test name, adding a prefix if the name would start with a digit.
fn test_name_words(sentence: &str) -> Vec<String> {
    let sentence = sentence.to_lowercase();
    let words = sentence.split(|c: char| !c.is_ascii_alphanumeric());
    let mut words: Vec<String> = words
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect();
    if words
        .first()
        .is_some_and(|word| word.starts_with(|c: char| c.is_ascii_digit()))
    {
        words.insert(0, "of".to_owned());
    }
    words
}

/// Joins words in camel case, separating adjacent numbers. For example, `[the, first, 3, 5]` becomes `theFirst3_5`.
fn join_camel_case(words: &[String]) -> String {
    let mut name = String::new();
    for word in words {
        let is_digit = |c: char| c.is_ascii_digit();
        if name.ends_with(is_digit) && word.starts_with(is_digit) {
            name.push('_');
        }
        let (first, rest) = word.split_at(1);
        match name.is_empty() {
            true => name.push_str(word),
            false => name.extend([first.to_uppercase().as_str(), rest]),
        }
    }
    name
}

/// Returns the names of the record types in the arguments of `steps`.
pub(super) fn collect_record_type_names(steps: &[Step]) -> BTreeSet<&'static str> {
    let mut names = BTreeSet::new();
    let mut open: Vec<&Value> = steps.iter().flat_map(|step| &step.with).collect();
    while let Some(value) = open.pop() {
        match value {
            Value::Record(name, fields) => {
                names.insert(*name);
                open.extend(fields);
            }
            Value::List(items) => open.extend(items),
            Value::Map(pairs) | Value::Lookup(pairs) => {
                open.extend(pairs.iter().flat_map(|(key, item)| [key, item]));
            }
            _ => {}
        }
    }
    names
}
