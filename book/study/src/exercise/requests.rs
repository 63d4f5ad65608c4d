//! The requests whose handlers read the JSON themselves. The pages' types are generated from these.
#![expect(dead_code, reason = "these types only describe requests")]

use std::collections::BTreeMap;

use kvorum_lessons::exercise::Language;
use serde_json::Value;

pub(super) struct TaskRequest {
    /// An exercise's number or ID, `hunt-` and a hunt's, or `playground`.
    exercise: String,
    /// Without it, the server uses the learner's usual language, and the static site uses Python.
    language: Option<Language>,
}

pub(super) struct LevelsRequest {
    exercise: String,
    language: Option<Language>,
    /// `start` or `stop`.
    clock: Option<String>,
}

pub(super) struct CodeRequest {
    exercise: String,
    language: Option<Language>,
    /// The learner's code, which the static site needs. The server runs the saved file.
    text: Option<String>,
    /// The code by exercise ID, for the static site's replay of the exercise `store`.
    texts: Option<BTreeMap<String, String>>,
}

pub(super) struct RecordCheckRequest {
    /// The module's response to `exercise/check`.
    check: Value,
    settings: Value,
}

pub(super) struct ExerciseLintRequest {
    exercise: String,
    /// A number that selects one mutant. Without it, all of them run.
    mutant: Option<u64>,
}
