//! Carries one task through as many requests as the model's context window needs. Each request has the next part of the
//! transcript and the model's reply to the parts before it. Only the last reply is recorded.

use serde::{Deserialize, Serialize};

use super::chat::{ChatRequest, ModelFailure};
use super::context::ContextWindow;
use super::response::final_json_object;
use super::{ModelTask, prompt};
use crate::session::Session;

/// How far a task has come.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ModelExchange {
    /// The index of the part that is sent next.
    pub(super) part: usize,
    /// The number of parts, once a request has been built.
    pub(super) parts: usize,
    /// The fields of the model's reply to the previous part.
    pub(super) notes: Vec<(String, String)>,
}

impl ModelExchange {
    /// Builds the next request.
    ///
    /// # Errors
    /// Fails if the answers would take too many requests.
    pub fn request(
        &mut self,
        task: &ModelTask,
        session: &Session,
        window: ContextWindow,
    ) -> Result<ChatRequest, ModelFailure> {
        match task {
            ModelTask::Clarify(questions) => Ok(prompt::build_clarification_request(
                session, questions, window,
            )),
            ModelTask::FollowUp => prompt::build_follow_up_request(session, window, self),
            ModelTask::Score(dimension) => {
                prompt::build_scoring_request(session, dimension, window, self)
            }
        }
    }

    /// Takes the reply to the last request. Returns the task's final reply, or `None` if another request is due.
    pub fn take_reply(
        &mut self,
        reply: Result<String, ModelFailure>,
    ) -> Option<Result<String, ModelFailure>> {
        let unfinished = reply.as_deref().ok().filter(|_| !self.is_at_last_part());
        let Some(serde_json::Value::Object(fields)) = unfinished.and_then(final_json_object) else {
            return Some(reply);
        };
        let notes = ["question", "quote", "reason", "score"]
            .into_iter()
            .filter_map(|name| Some((name.to_owned(), to_text(fields.get(name)?))));
        self.notes = notes.collect();
        self.part += 1;
        None
    }

    /// Returns whether the reply to the last request is the final one.
    #[must_use]
    pub fn is_at_last_part(&self) -> bool {
        self.part >= self.parts.saturating_sub(1)
    }

    /// Describes the last request, for a progress line.
    #[must_use]
    pub fn progress(&self, task: &ModelTask, model: &str) -> String {
        match self.parts {
            0 | 1 => task.progress(model),
            parts => format!(
                "{} Part {} of {parts}.",
                task.progress(model),
                self.part.saturating_add(1)
            ),
        }
    }
}

/// Returns a string without its quotes, and any other value as JSON.
fn to_text(value: &serde_json::Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}
