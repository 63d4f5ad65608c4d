//! What the page shows after Run.

use kvorum_course::exercise::own_test_advice;
use kvorum_course::exercise::{Language, Ran};
use serde::Serialize;

use super::PageTask;

/// What a program printed, and how it ended.
#[derive(Serialize)]
pub struct ProgramOutput {
    printed: String,
    /// How much more the program printed.
    more: u64,
    failure: Option<String>,
    advice: Option<String>,
    /// How to add a test to an exercise's file, if it printed nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    how_to_test: Option<TestAdvice>,
}

#[derive(Serialize)]
struct TestAdvice {
    text: String,
    code: &'static str,
}

/// Describes a program's run.
#[must_use]
pub fn describe_program(
    task: PageTask,
    language: Language,
    ran: Ran,
    advice: Option<String>,
) -> ProgramOutput {
    let is_silent =
        matches!(task, PageTask::Exercise(_)) && ran.printed.is_empty() && ran.failure.is_none();
    let how_to_test = is_silent.then(|| own_test_advice(language));
    ProgramOutput {
        printed: ran.printed,
        more: ran.more,
        failure: ran.failure,
        advice,
        how_to_test: how_to_test.map(|(text, code)| TestAdvice { text, code }),
    }
}
