//! Generates the learner's test files: one with the examples in the task, and one for the latest failure.
//!
//! An example's test calls the learner's code directly. If it needs fakes or a rule of the checks, or a Java method that the
//! learner hasn't declared, it uses `project/kvorum_testing.py` or `project/Solution.java`, which go through the checks' harness.

mod code;
mod failed;
mod java_calls;
mod java_members;

use self::code::TestCode;
use super::catalogue::Exercise;
use super::form::{Adapters, Example};
use super::language::Language;

impl Exercise {
    /// Returns the contents of the learner's `pytest` or JUnit test file, once their code has all the methods.
    #[must_use]
    pub fn tests(&self, language: Language) -> String {
        self.render_tests(language, self.solution(language))
    }

    /// Returns a test file that compiles with `source`. That is either [`Self::tests`], or the one for an empty source.
    /// With only two versions, a file that the learner hasn't changed is easy to recognize.
    pub(super) fn tests_for_source(&self, language: Language, source: &str) -> String {
        let tests = self.render_tests(language, source);
        match tests == self.tests(language) {
            true => tests,
            false => self.render_tests(language, ""),
        }
    }

    fn render_tests(&self, language: Language, source: &str) -> String {
        let mut code = TestCode::new(self, language, &[source]);
        for example in (self.checks.examples)() {
            let body = code.format_example_statements(&example);
            code.add_test(example.name, &body);
        }
        code.add_full_check_test();
        code.render_file(
            "Test",
            "Tests for the examples in the task, followed by the full check.",
        )
    }

    /// Returns the code that the starter shows for `example`, if the example can't run without the adapter's fakes.
    pub(super) fn example_with_fakes(
        &self,
        example: &Example,
        language: Language,
        python_starter: &str,
    ) -> Option<Vec<String>> {
        let adapter = self.checks.adapters?.python;
        let is_fake = |name: &&str| adapter.contains(&format!("class {name}"));
        let is_missing = |method: &str| match (method, &self.card.class) {
            ("new", Some(class)) => !python_starter.contains(&format!("class {class}")),
            _ => !python_starter.contains(&format!("def {method}(")),
        };
        let needs_fakes = example.steps.iter().any(|step| is_missing(step.method))
            || code::collect_record_type_names(&example.steps)
                .iter()
                .any(is_fake);
        needs_fakes.then(|| TestCode::new(self, language, &[""]).format_starter_example(example))
    }

    /// Returns the adapter that the checks load: the exercise's own, the thread schedulers, or both.
    pub(super) fn test_adapters(&self) -> Option<Adapters> {
        self.adapters
    }

    /// Returns the name of the Python package or the Java class that holds the learner's copy of the adapter.
    pub(super) fn fakes_module_name(&self, language: Language) -> String {
        let stem = self.card.file_stem(language);
        match language {
            Language::Python => format!("{stem}_fakes"),
            Language::Java => format!("{stem}Fakes"),
        }
    }

    /// Returns the `__init__.py` of the Python package with the fakes.
    pub(super) fn fakes_package_source(&self) -> String {
        let card = &self.card;
        let class = card.class.as_ref();
        let class = class.map_or("None".to_owned(), |class| format!("\"{class}\""));
        include_str!("project/fakes.py")
            .replace("NUMBER", &card.number)
            .replace("FILE", &card.python)
            .replace("\"CLASS\"", &class)
    }
}
