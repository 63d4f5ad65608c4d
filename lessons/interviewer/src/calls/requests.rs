//! The interview's requests, which the parent module documents. Their handlers read the JSON themselves, and the pages' types are
//! generated from these.
#![expect(dead_code, reason = "these types only describe requests")]

use std::collections::BTreeMap;

use kvorum_challenges::internal::PuzzleRequest;

use crate::model::chat::{ChatAttempt, ChatOutcome};
use crate::model::exchange::ModelExchange;
use crate::reader::{InterviewReader, ReaderScore};

/// Without an `id`, a request means the newest interview, unless that has ended.
pub(super) struct InterviewRequest {
    id: Option<String>,
}

pub(super) struct LobbyRequest {
    id: Option<String>,
    lobby_only: Option<bool>,
}

pub(super) struct BeginRequest {
    scenario: Option<String>,
    level: Option<String>,
    minutes: Option<u32>,
    phase: Option<String>,
    practice: Option<bool>,
}

pub(super) struct ReopenRequest {
    id: Option<String>,
    away_ms: Option<i64>,
}

pub(super) struct SayRequest {
    id: Option<String>,
    text: Option<String>,
    puzzle: Option<PuzzleRequest>,
    hold: Option<bool>,
}

pub(super) struct AskRequest {
    id: Option<String>,
    text: String,
    hold: Option<bool>,
}

pub(super) struct TopicRequest {
    id: Option<String>,
    topic: Option<String>,
    phase: Option<String>,
}

pub(super) struct EstimatesRequest {
    id: Option<String>,
    values: BTreeMap<String, Option<String>>,
}

pub(super) struct ValidationRequest {
    text: String,
}

pub(super) struct SubmitRequest {
    id: Option<String>,
    text: Option<String>,
}

pub(super) struct InterviewRunRequest {
    id: Option<String>,
    predictions: Option<BTreeMap<String, usize>>,
    prepare: Option<bool>,
    check: Option<usize>,
    provisional: Option<bool>,
    full: Option<bool>,
    meanwhile: Option<bool>,
}

pub(super) struct AssessRequest {
    id: Option<String>,
    dimension: Option<String>,
    answer: Option<usize>,
    ticked: Option<Vec<usize>>,
    covered: Option<Vec<String>>,
    skip: Option<bool>,
}

pub(super) struct ScoresRequest {
    id: Option<String>,
    dimension: Option<String>,
    mark: Option<u8>,
    reader: Option<InterviewReader>,
    scores: Option<Vec<ReaderScore>>,
}

pub(super) struct LimitationRequest {
    id: Option<String>,
    named: bool,
}

pub(super) struct AssistantRequest {
    id: Option<String>,
    reply: Option<String>,
}

pub(super) struct ModelLineRequest {
    id: Option<String>,
    model: String,
    text: String,
    asks: Option<bool>,
    hold: Option<bool>,
}

pub(super) struct ModelScoreRequest {
    id: Option<String>,
    model: String,
    dimension: String,
    score: u8,
    quote: String,
    reason: String,
}

pub(super) struct ModelTurnRequest {
    id: Option<String>,
    model: String,
    dimension: Option<String>,
    tokens_max: Option<u32>,
    context_tokens: Option<u32>,
    stream: Option<bool>,
    tries: Option<ChatAttempt>,
    exchange: Option<ModelExchange>,
    outcome: Option<ChatOutcome>,
}

pub(super) struct ModelSetupRequest {
    providers: Option<bool>,
    url: Option<String>,
    model: Option<String>,
    key: Option<String>,
    has_key: Option<bool>,
    timeout_seconds: Option<u64>,
    tokens_max: Option<u32>,
    context_tokens: Option<u32>,
    test: Option<bool>,
    tries: Option<ChatAttempt>,
    outcome: Option<ChatOutcome>,
}

pub(super) struct ModelReadRequest {
    status: u16,
    body: String,
    retry_after: Option<String>,
    key: Option<String>,
    partial: Option<bool>,
}
