//! The requests whose handlers read the JSON themselves. The pages' types are generated from these.
#![expect(dead_code, reason = "these types only describe requests")]

use kvorum_quiz::PollRound;

pub(crate) struct RunRequest {
    script: String,
    /// Whether to ignore the script's assertions.
    edited: Option<bool>,
    /// Whether to draw `trace_svg`. The default is true.
    still: Option<bool>,
    /// The replication mode to rewrite the script for.
    mode: Option<String>,
    /// The label of the line to describe for a lab's picture.
    focus: Option<String>,
    /// Whether each step that changes the cluster's layout has the new one.
    open: Option<bool>,
}

pub(crate) struct PageAnswerRequest {
    id: String,
    answer: String,
    hints: Option<u32>,
    elapsed_ms: Option<u64>,
}

/// Without `id` and `had`, the answer counts as correct.
pub(crate) struct PageMarkRequest {
    attempt: i64,
    id: Option<String>,
    /// The 1-based numbers of the key points that the answer had.
    had: Option<Vec<usize>>,
}

pub(crate) struct VoteRequest {
    lesson: u8,
    vote: PollRound,
    /// 1 or 2.
    side: u8,
    elapsed_ms: Option<u64>,
}

pub(crate) struct PredictRequest {
    lab: String,
    step: String,
    prediction: String,
    hints: Option<u32>,
    elapsed_ms: Option<u64>,
}
