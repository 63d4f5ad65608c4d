//! Generates the learner's test files, with one test for each example in the task and one that runs the full check.

use super::card::Card;
use super::catalogue::Exercise;
use super::code::wrapped;
use super::form::{Example, Step};
use super::language::Language;
use super::value::Value;

impl Exercise {
    /// Returns the contents of the learner's `pytest` or JUnit test file.
    #[must_use]
    pub fn tests(&self, language: Language) -> String {
        // Skip examples that can't be written as a plain assertion: those that need an adapter, and those that may
        // throw.
        let may_raise = |example: &Example| example.steps.iter().any(|step| step.may_raise);
        let adapter = self.checks.adapters.map_or("", |adapters| adapters.python);
        let needs_adapter = |example: &Example| {
            let is_adapted = |step: &Step| adapter.contains(&format!("def {}(", step.method));
            let is_fake = |name: &&str| adapter.contains(&format!("class {name}"));
            example.steps.iter().any(is_adapted)
                || records(core::slice::from_ref(example)).iter().any(is_fake)
        };
        let mut examples = (self.checks.examples)();
        examples.retain(|example| !may_raise(example) && !needs_adapter(example));
        match language {
            Language::Python => self.card.pytest(&examples),
            Language::Java => {
                let text = self.card.junit(&examples);
                let starter = self.starter(language);
                // Qualify the names of nested records, because Java can't import from a class in the default package.
                // `Random` isn't a record in the starter, so it stays unqualified.
                let nested = records(&examples).into_iter().filter(|name| {
                    let record = format!("record {name}(");
                    starter.contains(&record) && !starter.contains(&format!("\n{record}"))
                });
                nested.fold(text, |text, name| {
                    let whole = format!("new {}.{name}(", self.card.stem(language));
                    text.replace(&format!("new {name}("), &whole)
                })
            }
        }
    }
}

impl Card {
    fn pytest(&self, examples: &[Example]) -> String {
        let (stem, number) = (self.stem(Language::Python), &self.number);
        let mut text =
            "\"\"\"Tests for the examples in the task, followed by the full check.\"\"\"\n\n\
                        from collections.abc import Callable\n"
                .to_owned();
        let is_fraction = |example: &Example| matches!(example.expected, Value::Float(_));
        if examples.iter().any(is_fraction) {
            text.push_str("\nimport pytest\n");
        }
        if !examples.is_empty() {
            text.push_str(&format!("\nfrom {stem} import *\n"));
        }
        for example in examples {
            let name = words(example.name).join("_");
            text.push_str(&format!("\n\ndef test_{name}() -> None:\n"));
            let mut lines = self.calls(&example.steps, Language::Python);
            if let Some(last) = lines.last_mut() {
                let expected = example.expected.code(Language::Python);
                *last = match &example.expected {
                    Value::Nothing => format!("assert {last} is None"),
                    Value::Float(_) => format!("assert {last} == pytest.approx({expected})"),
                    _ => format!("assert {last} == {expected}"),
                };
            }
            for line in lines.iter().flat_map(|line| wrapped(line)) {
                text.push_str(&format!("    {line}\n"));
            }
        }
        text + &format!(
            "\n\ndef test_the_whole_check(check: Callable[[str], None]) -> None:\n    check(\"{number}\")\n"
        )
    }

    fn junit(&self, examples: &[Example]) -> String {
        let (stem, number) = (self.stem(Language::Java), &self.number);
        let mut text = format!(
            "import java.util.*;\nimport org.junit.jupiter.api.Test;\n\n\
             /** Tests for the examples in the task, followed by the full check. */\nclass {stem}Test {{\n"
        );
        for example in examples {
            let name = camel(&words(example.name));
            text.push_str(&format!(
                "    @Test\n    void {name}() throws Exception {{\n"
            ));
            let mut lines = self.calls(&example.steps, Language::Java);
            if let Some(last) = lines.last_mut() {
                let expected = example.expected.code(Language::Java);
                *last = format!("Kvorum.gives({expected}, {});", last.trim_end_matches(';'));
            }
            for line in lines.iter().flat_map(|line| wrapped(line)) {
                text.push_str(&format!("        {line}\n"));
            }
            text.push_str("    }\n\n");
        }
        text + &format!(
            "    @Test\n    void theWholeCheck() throws Exception {{\n        Kvorum.check(\"{number}\");\n    }}\n}}\n"
        )
    }
}

/// Splits a sentence into lowercase words for a test name, adding a prefix if the name would start with a digit.
fn words(sentence: &str) -> Vec<String> {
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
fn camel(words: &[String]) -> String {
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

/// Returns the distinct names of the record types that the examples use.
fn records(examples: &[Example]) -> Vec<&'static str> {
    fn collect(value: &Value, names: &mut Vec<&'static str>) {
        match value {
            Value::Record(name, fields) => {
                names.push(name);
                fields.iter().for_each(|field| collect(field, names));
            }
            Value::List(items) => items.iter().for_each(|item| collect(item, names)),
            Value::Map(pairs) | Value::Lookup(pairs) => pairs.iter().for_each(|(key, item)| {
                collect(key, names);
                collect(item, names);
            }),
            _ => {}
        }
    }
    let mut names = Vec::new();
    for example in examples {
        collect(&example.expected, &mut names);
        let with = |step: &Step| step.with.clone();
        for value in example.steps.iter().flat_map(with) {
            collect(&value, &mut names);
        }
    }
    names.sort_unstable();
    names.dedup();
    names
}
