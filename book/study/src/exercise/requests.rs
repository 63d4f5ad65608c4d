//! The requests of the exercise calls that both deployments answer.

use std::collections::BTreeMap;

use kvorum_course::exercise::Language;
use kvorum_labs::Declined;
use serde::Deserialize;

use super::PageTask;
use crate::unknown;

/// Names an exercise, a bug hunt or the playground.
#[derive(Debug, Deserialize)]
pub struct TaskRequest {
    /// An exercise's number or ID, `hunt-` and a hunt's, or `playground`.
    pub(super) exercise: String,
    /// Without it, the server uses the learner's usual language, and the static site uses Python.
    pub language: Option<Language>,
}

impl TaskRequest {
    /// Returns the task that the request names.
    ///
    /// # Errors
    /// Returns [`Declined::UNKNOWN`] if there is no such task.
    pub fn find(&self) -> Result<PageTask, Declined> {
        let name = &self.exercise;
        PageTask::find(name).ok_or_else(|| unknown(format!("unknown exercise '{name}'")))
    }
}

#[derive(Deserialize)]
pub(super) struct LevelsRequest {
    #[serde(flatten)]
    pub task: TaskRequest,
    pub clock: Option<ClockAction>,
    /// Whether to return to the first level.
    #[serde(default)]
    pub reset: bool,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum ClockAction {
    Start,
    Stop,
}

/// Asks to run the learner's code.
#[derive(Debug, Deserialize)]
pub struct CodeRequest {
    /// The task that the code is for.
    #[serde(flatten)]
    pub task: TaskRequest,
    /// The learner's code, which the static site needs. The server runs the saved file.
    pub text: Option<String>,
    /// The code by exercise ID, for the static site's replay of the exercise `store`.
    #[serde(default)]
    pub texts: BTreeMap<String, String>,
}
