//! Generates the test that reproduces a failure.
//!
//! The test doesn't compare with recorded results, because a fixed solution may return other valid results or send
//! other messages. It repeats the inputs, and the rule that failed judges the new results.

use super::code::TestCode;
use crate::catalogue::Exercise;
use crate::check::FailingCase;
use crate::code::wrap_line;
use crate::failure::{Failure, Happened};
use crate::language::Language;

/// The maximum width of a comment's text, in characters.
const COMMENT_CHARS_MAX: usize = 88;
/// The maximum number of lines for one part of the failure report.
const COMMENT_LINES_MAX: usize = 6;

impl Exercise {
    /// Returns a `pytest` or JUnit file with one test, which fails until `failure` is fixed. `source` is the learner's code.
    pub(crate) fn render_failure_test(
        &self,
        language: Language,
        source: &str,
        failure: &Failure,
        case: &FailingCase,
    ) -> String {
        // The test outlives a reset, so it must compile with the starter too.
        let mut code = TestCode::new(self, language, &[source, self.starter_template(language)]);
        code.limits_time = failure.happened == Happened::Stuck;
        let call = |method: &str, argument: &str| {
            let end = if language == Language::Java { ";" } else { "" };
            format!(
                "solution.{}({argument}){end}",
                language.convert_identifier(method)
            )
        };
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        let mut body = format_failure_comment(failure, language);
        match case {
            FailingCase::Example(example) => body.extend(code.format_example_statements(example)),
            FailingCase::Calls { rule, steps } => {
                body.push(code.format_solution_definition());
                body.extend(
                    code.format_calls(steps, true)
                        .iter()
                        .flat_map(|it| wrap_line(it)),
                );
                body.push(call("assert_rule", &quoted(rule)));
            }
            FailingCase::Script(lines) => {
                body.push(code.format_solution_definition());
                let escaped = |line: &String| line.replace('\\', "\\\\").replace('"', "\\\"");
                let lines = lines.iter().map(|line| format!("    {}\n", escaped(line)));
                let script = format!("\"\"\"\n{}    \"\"\"", String::from_iter(lines));
                body.extend(call("run_script", &script).lines().map(str::to_owned));
            }
            FailingCase::Race(race) => {
                let format = "Each call is a method's name and its arguments. Each turn in the schedule is a thread and \
                              the number of accesses to shared state that it may make before it pauses.";
                body.extend(format_comment(format, language));
                body.push(code.format_solution_definition());
                let names = ["before", "threads", "after", "schedule"];
                for (name, value) in names.iter().zip(&race.with) {
                    body.extend(code.format_assignment(name, value));
                }
                body.push(call("assert_thread_safe", &names.join(", ")));
            }
            FailingCase::Growth => {
                let timer = format!("{}Timer", self.card.file_stem(language));
                body.push(
                    code.format_solution_with_fakes((language == Language::Java).then_some(timer)),
                );
                body.push(call("assert_time_complexity", ""));
            }
            FailingCase::TwoProcesses => {
                code.add_full_check_test();
                let summary = format!(
                    "The latest failure of exercise {} needs two processes, so this test runs the whole check.",
                    self.card.number
                );
                return code.render_file("FailureTest", &summary);
            }
            FailingCase::Seed(seed) => {
                let why = "This test runs all the checks, because the failure didn't happen when its case ran alone. \
                           Do your objects share state?";
                body.extend(format_comment(why, language));
                body.push(code.format_solution_definition());
                body.push(match language {
                    Language::Python => call("run_checks", &seed.to_string()),
                    Language::Java => call("run_checks", &quoted(&seed.to_string())),
                });
            }
        }
        code.add_test(&failure.test, &body);
        let advice = match language {
            Language::Python => {
                "Your code runs in this process, so `breakpoint()` and your IDE's debugger work. If the\n\
                 failure depends on the order of a set, set PYTHONHASHSEED=0 as the checks do."
            }
            Language::Java => {
                code.add_import("org.junit.jupiter.api", "Timeout");
                "Your code runs in this JVM, so your IDE's debugger stops at your breakpoints."
            }
        };
        let summary = format!(
            "The latest failure of exercise {}. The next failure overwrites this file.\n\n{advice}",
            self.card.number
        );
        code.render_file("FailureTest", &summary)
    }
}

/// Returns a comment that says what went wrong.
fn format_failure_comment(failure: &Failure, language: Language) -> Vec<String> {
    let mut parts = vec![failure.headline()];
    match &failure.happened {
        Happened::Wrong { got, expected, why } => {
            parts.extend(expected.iter().map(|it| format!("Expected: {it}")));
            parts.extend((!got.is_empty()).then(|| format!("Got: {got}")));
            parts.push(why.clone());
        }
        Happened::Broken(why) | Happened::TooSlow(why) | Happened::Race { why, .. } => {
            parts.push(why.clone())
        }
        _ => {}
    }
    let comments = parts.iter().flat_map(|part| format_comment(part, language));
    comments.collect()
}

/// Formats text, which may come from the learner's code, as line comments.
fn format_comment(text: &str, language: Language) -> Vec<String> {
    let (marker, text) = match language {
        Language::Python => ("#", text.to_owned()),
        // Java translates Unicode escapes even inside a comment.
        Language::Java => ("//", text.replace("\\u", "\\ u")),
    };
    let mut lines: Vec<String> = Vec::new();
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    for word in words.filter(|word| !word.is_empty()) {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() <= COMMENT_CHARS_MAX => line.extend([" ", word]),
            _ => lines.push(format!("{marker} {word}")),
        }
    }
    if lines.len() > COMMENT_LINES_MAX {
        lines.splice(COMMENT_LINES_MAX.., [format!("{marker} ...")]);
    }
    lines
}
