//! Checks that a learner can run the example in the starter and the supplied tests.

use super::{ExerciseLinter, Report, report_with_finding};
use crate::call;
use crate::check::lock_harness;
use crate::error::ExerciseError;
use crate::form::Step;
use crate::harness::Raised;
use crate::language::Language;
use crate::workspace::Workshop;

/// A Python module that runs the starter's example in the solution's namespace, and runs the supplied tests by name.
const PYTHON_DRIVER: &str = "\
import sys
from pathlib import Path
sys.path.append(str(Path(__file__).parent.parent))
# An earlier job may have loaded the starter or a mutant under the same name.
sys.modules.pop('STEM', None)
import STEM as solution, test_STEM as tests
def example(code):
    exec(code, dict(vars(solution)))
def test(name):
    getattr(tests, name)()
";

impl ExerciseLinter<'_> {
    /// Runs the starter's example with the reference solution and, in Python, the supplied tests too. The JUnit tests
    /// need a Maven project, so they are left to `practice/course/tests`.
    pub(super) fn lint_examples(&self) -> Result<Report, ExerciseError> {
        let (exercise, language) = (self.exercise, self.language);
        let Some(example) = exercise.starter_example_code(language) else {
            return Ok(Report::default());
        };
        let example = example.join("\n");
        let folder =
            tempfile::tempdir().map_err(ExerciseError::map_io_error(std::env::temp_dir()))?;
        let (file, _) = Workshop::discover(folder.path(), 0)?.start(exercise, language)?;
        let write = |path, text: &str| {
            std::fs::write(path, text).map_err(ExerciseError::map_io_error(&file))
        };
        let (solution, stem) = (
            exercise.solution(language),
            exercise.card.file_stem(language),
        );
        let driver = match language {
            Language::Python => file.with_file_name("lint_driver.py"),
            Language::Java => file.clone(),
        };
        let mut steps = Vec::new();
        match language {
            Language::Python => {
                write(&file, solution)?;
                write(&driver, &PYTHON_DRIVER.replace("STEM", stem))?;
                steps.push(call!("example", example));
                let tests = exercise.tests(language);
                let heads = tests.lines().filter_map(|line| line.strip_prefix("def "));
                let names = heads.filter_map(|head| Some(head.split_once("()")?.0));
                steps.extend(names.map(|name| call!("test", name)));
            }
            // This example is one of the JUnit tests.
            Language::Java if example.contains("withFakes") => return Ok(Report::default()),
            Language::Java => {
                let declaration = solution.find(&format!("class {stem} "));
                let body = declaration.and_then(|at| Some(at + solution[at..].find('{')? + 1));
                let (head, rest) = solution.split_at(body.unwrap_or(0));
                let method = format!("static void example() throws Throwable {{\n{example}\n}}");
                let java = exercise.parse_java_file(solution);
                let head = exercise.parse_java_file("").rewrite_package_line(head);
                let source = format!("import java.util.*;\n{head}{method}{rest}");
                write(&file, &java.rewrite_package_line(&source))?;
                steps.push(call!("example"));
            }
        }
        let mut harness = lock_harness(self.harness);
        let mut replies = vec![harness.load(&driver, None, None)?];
        if replies[0].answer.is_ok() {
            replies = harness.calls(&steps)?;
        }
        let mut answers = replies.into_iter().zip(&steps);
        let failed = answers.find_map(|(reply, step)| Some((reply.answer.err()?, step)));
        Ok(failed.map_or_else(Report::default, |(raised, step)| {
            report_with_finding(describe_example_error(language, step, &raised))
        }))
    }
}

fn describe_example_error(language: Language, step: &Step, raised: &Raised) -> String {
    let what = match step.with.first().and_then(crate::Value::text) {
        Some(name) if step.method == "test" => format!("the supplied {name}"),
        _ => "the example in the starter".to_owned(),
    };
    let why = match raised {
        Raised::Exception { text, .. } | Raised::Gone { text } => text,
        Raised::Stuck { .. } => "it timed out",
    };
    format!("{what} fails with the {} solution: {why}", language.title())
}
