//! Generates the learner's test files: one with the examples in the task, and one for the latest failure.
//!
//! The tests use `project/kvorum_testing.py` and `project/Solution.java`, which call the learner's code through the
//! same harness as the checks. That is why a test accepts every solution that the checks accept.

mod code;
mod failed;

use self::code::TestCode;
use super::catalogue::Exercise;
use super::form::{Adapters, Example};
use super::language::Language;
use super::races::SCHEDULERS;

impl Exercise {
    /// Returns the contents of the learner's `pytest` or JUnit test file.
    #[must_use]
    pub fn tests(&self, language: Language) -> String {
        let mut code = TestCode::new(self, language);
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
        needs_fakes.then(|| TestCode::new(self, language).format_starter_example(example))
    }

    /// Returns the adapter that the checks load: the exercise's own, or the thread schedulers.
    pub(super) fn test_adapters(&self) -> Option<Adapters> {
        self.checks.adapters.or(self.races.map(|_| SCHEDULERS))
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
