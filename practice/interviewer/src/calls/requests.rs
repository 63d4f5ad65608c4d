//! The interview's requests, which the parent module documents.

use std::collections::BTreeMap;

use kvorum_challenges::PuzzleRequest;
use serde::Deserialize;

use crate::model::chat::{ChatAttempt, ChatOutcome};
use crate::model::exchange::ModelExchange;
use crate::phase::{Level, Phase};
use crate::reader::{InterviewReader, ReaderScore};

/// Without an `id`, a request means the newest interview, unless that has ended.
#[derive(Deserialize)]
pub(crate) struct InterviewRequest {
    pub(crate) id: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct LobbyRequest {
    pub(crate) id: Option<String>,
    #[serde(default)]
    pub(crate) lobby_only: bool,
}

#[derive(Deserialize)]
pub(crate) struct BeginRequest {
    pub(crate) scenario: Option<String>,
    pub(crate) level: Option<Level>,
    pub(crate) minutes: Option<u32>,
    pub(crate) phase: Option<Phase>,
    pub(crate) practice: Option<bool>,
}

#[derive(Deserialize)]
pub(crate) struct ReopenRequest {
    pub(crate) id: Option<String>,
    pub(crate) away_ms: Option<i64>,
}

#[derive(Deserialize)]
pub(crate) struct SayRequest {
    pub(crate) id: Option<String>,
    pub(crate) text: Option<String>,
    pub(crate) puzzle: Option<PuzzleRequest>,
    #[serde(default)]
    pub(crate) hold: bool,
}

#[derive(Deserialize)]
pub(crate) struct AskRequest {
    pub(crate) id: Option<String>,
    pub(crate) text: String,
    #[serde(default)]
    pub(crate) hold: bool,
}

#[derive(Deserialize)]
pub(crate) struct TopicRequest {
    pub(crate) id: Option<String>,
    pub(crate) topic: Option<String>,
    pub(crate) phase: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct EstimatesRequest {
    pub(crate) id: Option<String>,
    pub(crate) values: BTreeMap<String, String>,
}

#[derive(Deserialize)]
pub(crate) struct SubmitRequest {
    pub(crate) id: Option<String>,
    pub(crate) text: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct InterviewRunRequest {
    pub(crate) id: Option<String>,
    #[serde(default)]
    pub(crate) predictions: BTreeMap<String, usize>,
    #[serde(default)]
    pub(crate) prepare: bool,
    pub(crate) check: Option<usize>,
    #[serde(default)]
    pub(crate) provisional: bool,
    #[serde(default)]
    pub(crate) full: bool,
    #[serde(default)]
    pub(crate) meanwhile: bool,
}

impl InterviewRunRequest {
    pub(super) fn only_searches(&self) -> bool {
        self.provisional || self.full || self.check.is_some()
    }
}

#[derive(Deserialize)]
pub(crate) struct AssessRequest {
    pub(crate) id: Option<String>,
    pub(crate) dimension: Option<String>,
    pub(crate) answer: Option<usize>,
    pub(crate) ticked: Option<Vec<usize>>,
    pub(crate) covered: Option<Vec<String>>,
    #[serde(default)]
    pub(crate) skip: bool,
}

#[derive(Deserialize)]
pub(crate) struct ScoresRequest {
    pub(crate) id: Option<String>,
    pub(crate) reader: InterviewReader,
    pub(crate) scores: Vec<ReaderScore>,
}

#[derive(Deserialize)]
pub(crate) struct AssistantRequest {
    pub(crate) id: Option<String>,
    pub(crate) reply: Option<String>,
}

#[derive(Deserialize)]
pub(crate) struct ModelTurnRequest {
    pub(crate) id: Option<String>,
    pub(crate) model: String,
    pub(crate) dimension: Option<String>,
    pub(crate) tokens_max: Option<f64>,
    pub(crate) context_tokens: Option<f64>,
    #[serde(default)]
    pub(crate) stream: bool,
    pub(crate) tries: Option<ChatAttempt>,
    pub(crate) exchange: Option<ModelExchange>,
    pub(crate) outcome: Option<ChatOutcome>,
}

/// The limits are numbers as the candidate typed them, so that a wrong one gets a message with its range.
#[derive(Deserialize)]
pub(crate) struct ModelSetupRequest {
    #[serde(default)]
    pub(crate) providers: bool,
    pub(crate) url: Option<String>,
    pub(crate) model: Option<String>,
    pub(crate) key: Option<String>,
    #[serde(default)]
    pub(crate) has_key: bool,
    pub(crate) timeout_seconds: Option<f64>,
    pub(crate) tokens_max: Option<f64>,
    pub(crate) context_tokens: Option<f64>,
    #[serde(default)]
    pub(crate) test: bool,
    pub(crate) tries: Option<ChatAttempt>,
    pub(crate) outcome: Option<ChatOutcome>,
}

#[derive(Deserialize)]
pub(crate) struct ModelReadRequest {
    pub(crate) status: u16,
    pub(crate) body: String,
    pub(crate) retry_after: Option<String>,
    pub(crate) key: Option<String>,
    #[serde(default)]
    pub(crate) partial: bool,
}
