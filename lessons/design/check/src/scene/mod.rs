//! What a scene draws of one key after each step of a run. Every field comes from the engine's facts or from its nodes.
//!
//! A frame knows nothing about the puzzle or the challenge that it belongs to. The page's lens chooses what to show of it.

mod recorder;
mod writes;

use serde::{Deserialize, Serialize};

pub(crate) use self::recorder::SceneRecorder;

/// The mechanism that a scene shows at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SceneLens {
    /// The replicas that counted toward the latest write and the latest read.
    Count,
    /// The timestamps or version vectors that order the writes.
    Versions,
    /// The hints and the fallback nodes.
    Hints,
    /// The replicated log.
    Log,
}

/// One key after one step.
#[derive(Clone, Debug, Default, Serialize)]
pub struct SceneFrame {
    pub nodes: Vec<SceneNode>,
    /// The messages that explain the step, in order.
    pub wires: Vec<SceneWire>,
    /// The latest write and the latest read, in order.
    pub requests: Vec<SceneRequest>,
    /// The latest versions that any replica has stored, oldest first. A store with leaders has none.
    pub versions: Vec<SceneVersion>,
    /// Whether version vectors order the writes, as opposed to timestamps or a log.
    pub has_vectors: bool,
}

/// What the viewer knows about a value. The nodes themselves don't know that theirs is old.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ValueAge {
    #[default]
    Current,
    /// A client has seen a write that replaces it.
    Old,
    /// No client has seen its write succeed.
    Unconfirmed,
}

/// A value, a tombstone, or the lack of both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SceneValue {
    /// The value's text. There is none for a tombstone or an absent key.
    pub text: Option<String>,
    pub is_tombstone: bool,
    pub age: ValueAge,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct SceneNode {
    pub node: u32,
    pub is_replica: bool,
    pub is_down: bool,
    /// Nodes with the same number can exchange messages.
    pub side: u32,
    /// How far its clock is ahead.
    pub clock_lead_seconds: i64,
    /// "leader" or "primary", if it acts as one.
    pub role: Option<String>,
    /// Whether another node has led in a later term.
    pub is_replaced: bool,
    pub values: Vec<SceneValue>,
    pub hints: Vec<SceneHint>,
    /// Its log entries for the key, since the scene began.
    pub log: Vec<SceneEntry>,
}

/// What has become of a hint. One that is gone stays in the frames until the next write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum HintState {
    Held,
    Delivered,
    Expired,
    Lost,
    /// The write got no hint.
    Skipped,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneHint {
    pub target: u32,
    pub state: HintState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum EntryState {
    Logged,
    Applied,
    Discarded,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneEntry {
    pub index: u64,
    pub term: u64,
    /// The value that it writes. A delete has none.
    pub text: Option<String>,
    pub state: EntryState,
}

/// Why a message was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum WirePurpose {
    Request,
    Reply,
    /// A request to keep a write as a hint.
    Hint,
    Handoff,
    Repair,
    /// Anti-entropy.
    Sync,
    /// A log entry outside of any request.
    Log,
    /// A refill, a snapshot or a move.
    Copy,
}

/// A message between two nodes. The number 0 is the client.
#[derive(Clone, Debug, Serialize)]
pub struct SceneWire {
    pub from: u32,
    pub to: u32,
    pub purpose: WirePurpose,
    /// The values that it carries. A request to read has none.
    pub values: Vec<SceneValue>,
    pub is_lost: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum RequestOutcome {
    Ok,
    /// A write whose outcome is unknown.
    Timeout,
    Error,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneRequest {
    pub is_write: bool,
    /// Whether it was sent in this step.
    pub is_new: bool,
    pub via: u32,
    pub outcome: RequestOutcome,
    /// What it wrote or returned.
    pub values: Vec<SceneValue>,
    /// The nodes that counted toward its quorum, and how many had to. Both are missing if no node got that far.
    pub counted: Vec<u32>,
    pub needed: Option<usize>,
    /// What each of those nodes returned to a leaderless read.
    pub replies: Vec<Vec<SceneValue>>,
}

/// One node's number in a version vector.
#[derive(Clone, Debug, Serialize)]
pub struct VectorEntry {
    pub node: u32,
    pub count: u64,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneVersion {
    pub value: SceneValue,
    /// Its timestamp, in milliseconds after that of the key's first version.
    pub timestamp_ms: i64,
    pub vector: Vec<VectorEntry>,
    /// Whether some replica still has it.
    pub is_held: bool,
}
