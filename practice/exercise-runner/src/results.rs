//! Generates `results.json` in version 3 of the Exercism test runner format.

use serde_json::{Value as Json, json};

use super::catalogue::Exercise;
use super::check::Checked;
use super::failure::{Failure, Happened};

/// The maximum number of output characters that the Exercism format allows.
const OUTPUT_CHARS_MAX: usize = 500;

/// Converts the result of a check to Exercism's JSON format.
#[must_use]
pub fn to_exercism_json(exercise: &Exercise, checked: &Checked) -> Json {
    let failure = checked.failure.as_ref();
    if let Some(Happened::NotLoaded(words)) = failure.map(|failure| &failure.happened) {
        return json!({ "version": 3, "status": "error", "message": words, "tests": [] });
    }
    let last = checked.tests.len().saturating_sub(1);
    let task: Option<u32> = exercise
        .card
        .number
        .split('.')
        .next_back()
        .and_then(|task| task.parse().ok());
    let tests = checked.tests.iter().enumerate().map(|(at, test)| {
        let failure = failure.filter(|_| at == last);
        json!({
            "name": test.name,
            "status": if failure.is_some() { "fail" } else { "pass" },
            "message": failure.map(failure_message),
            "output": failure.map(|failure| failure.printed.chars().take(OUTPUT_CHARS_MAX).collect::<String>()),
            "test_code": failure.map(reproduction_code),
            "task_id": task,
        })
    });
    json!({
        "version": 3,
        "status": if failure.is_some() { "fail" } else { "pass" },
        "message": null,
        "tests": tests.collect::<Vec<_>>(),
    })
}

/// Returns the code that reproduces a failure, or the scenario script if a cluster test found it.
fn reproduction_code(failure: &Failure) -> String {
    let script = failure.run.as_ref().map(|run| run.script.join("\n"));
    script.unwrap_or_else(|| failure.program.join("\n"))
}

fn failure_message(failure: &Failure) -> String {
    let mut lines = vec![failure.headline()];
    lines.extend(failure.details());
    lines.join("\n")
}
