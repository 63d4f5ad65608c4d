//! What the page shows after Run.

use kvorum_lessons::exercise::internal::own_test_advice;
use kvorum_lessons::exercise::{Language, Ran};
use serde_json::{Value, json};

use super::PageTask;

/// Describes a program's run. If an exercise's file prints nothing, `how_to_test` says how to add a test to it.
#[must_use]
pub fn program_json(task: PageTask, language: Language, ran: &Ran, advice: Option<&str>) -> Value {
    let mut told = json!({ "printed": ran.printed, "more": ran.more, "failure": ran.failure, "advice": advice });
    if matches!(task, PageTask::Exercise(_)) && ran.printed.is_empty() && ran.failure.is_none() {
        let (text, code) = own_test_advice(language);
        told["how_to_test"] = json!({ "text": text, "code": code });
    }
    told
}
