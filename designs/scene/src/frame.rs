//! What a scene draws of one key after each step of a run.

use serde::{Deserialize, Serialize};

use crate::inside::SceneInside;
use crate::ring::SceneRing;
use crate::trees::SceneTrees;

/// The mechanism that a scene shows at work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SceneLens {
    /// The replicas that counted toward the latest write and the latest read.
    Count,
    /// The number of copies, and their zones.
    Copies,
    /// The timestamps or version vectors that order the writes.
    Versions,
    /// The order in which writes arrive, and their idempotency keys.
    Retries,
    /// The hints and the fallback nodes.
    Hints,
    /// An outage, and the hint that outlasts it.
    Handoff,
    /// The replicated log.
    Log,
    /// What a request waits for.
    Latency,
    /// What the nodes believe about each other, and who told them.
    Liveness,
    /// The placement of the keys.
    Ring,
    /// One node's memory and disk.
    Inside,
    /// The same, with the age and the TTL of a key.
    Expiry,
    /// Two replicas' Merkle trees.
    Trees,
}

impl SceneLens {
    #[must_use]
    pub fn is_inside(self) -> bool {
        matches!(self, Self::Inside | Self::Expiry)
    }

    /// Returns whether background messages with this purpose belong to the lens's mechanism.
    pub(crate) fn is_explained_by(self, purpose: WirePurpose) -> bool {
        match purpose {
            WirePurpose::Copy => self == Self::Copies,
            WirePurpose::Gossip => self == Self::Liveness,
            WirePurpose::Handoff => true,
            WirePurpose::Repair | WirePurpose::Sync => self != Self::Hints,
            _ => false,
        }
    }
}

/// One key after one step.
#[derive(Clone, Debug, Default, Serialize)]
pub struct SceneFrame {
    pub nodes: Vec<SceneNode>,
    /// The messages that explain the step, in order.
    pub wires: Vec<SceneWire>,
    /// The latest requests, in order. They include the latest write and the latest read.
    pub requests: Vec<SceneRequest>,
    /// The latest versions that any replica has stored, oldest first. A store with leaders has none.
    pub versions: Vec<SceneVersion>,
    /// Whether version vectors order the writes, as opposed to timestamps or a log.
    pub has_vectors: bool,
    pub has_leaders: bool,
    /// Whether the key is a CRDT, whose replicas merge their updates.
    pub is_merged: bool,
    /// Whether the cluster has several zones.
    pub has_zones: bool,
    /// The step's requests that have no facts, because they are for other keys or reached no node.
    pub others: Option<OtherRequests>,
    /// Each of these is there only if the run's lens draws it.
    pub ring: Option<SceneRing>,
    pub inside: Option<SceneInside>,
    pub trees: Option<SceneTrees>,
}

#[derive(Clone, Copy, Debug, Serialize)]
pub struct OtherRequests {
    pub count: u64,
    pub failures: u64,
}

/// What the facts say about a key from one moment of a recording on. The recording itself has the nodes and their messages.
#[derive(Clone, Debug, Default, Serialize)]
pub struct KeyMoment {
    /// The script's line, and the time in nanoseconds.
    pub line: usize,
    pub at: u64,
    pub requests: Vec<SceneRequest>,
    pub versions: Vec<SceneVersion>,
    pub has_vectors: bool,
    /// The latest writes, and the key's absence, each with its age.
    pub values: Vec<SceneValue>,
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
    /// Its TTL has run out, so no read returns it.
    Expired,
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
    /// Whether it has restarted after a crash, and whether it has lost its disk.
    pub is_back: bool,
    pub is_wiped: bool,
    /// The length of its latest outage so far.
    pub outage_seconds: Option<u64>,
    pub zone: u32,
    /// Nodes with the same number are connected, directly or through others.
    pub side: u32,
    /// The nodes on its own side that its messages don't reach.
    pub cut_from: Vec<u32>,
    /// The peers that it suspects or considers dead.
    pub beliefs: Vec<SceneBelief>,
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

#[derive(Clone, Debug, Serialize)]
pub struct SceneBelief {
    pub peer: u32,
    pub is_dead: bool,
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
    /// It was committed, but its condition didn't hold.
    Rejected,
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
    /// A leader's question whether it still leads.
    Confirm,
    /// The news that a node has failed.
    Gossip,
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
    /// The ID of the request that it serves.
    pub request: Option<u64>,
    /// Whether it belongs to an earlier step, and only explains this one.
    pub is_earlier: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum RequestOutcome {
    Ok,
    /// A write whose outcome is unknown.
    Timeout,
    /// A conditional write whose condition didn't hold.
    Conflict,
    Error,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneRequest {
    pub id: u64,
    /// The device that sent it, if the run has several.
    pub client: Option<String>,
    pub is_write: bool,
    /// Whether it was sent in this step.
    pub is_new: bool,
    pub via: u32,
    /// The node that did the work, if `via` forwarded it.
    pub coordinator: u32,
    pub outcome: RequestOutcome,
    /// What it wrote or returned.
    pub values: Vec<SceneValue>,
    /// The nodes that counted toward its quorum, and how many had to. Both are missing if no node got that far.
    pub counted: Vec<u32>,
    pub needed: Option<usize>,
    /// What each of those nodes returned to a leaderless read.
    pub replies: Vec<Vec<SceneValue>>,
    /// The nodes that its messages didn't reach.
    pub missed: Vec<u32>,
    /// Its idempotency key, and whether the store recognized that.
    pub token: Option<u64>,
    pub is_skipped: bool,
    /// Whether the Raft leader that served this read had a lease.
    pub has_lease: Option<bool>,
    pub time: Option<RequestTime>,
}

/// What a coordinator waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum WaitKind {
    /// The replies of other nodes.
    Replicas,
    /// A majority's confirmation that it still leads.
    Confirmation,
    /// A node that never answers.
    Silence,
}

/// A request's latency, and the parts of it that have a known cause.
#[derive(Clone, Debug, Serialize)]
pub struct RequestTime {
    pub total_ms: f64,
    pub wait: Option<WaitKind>,
    pub wait_ms: f64,
    /// The time to forward it and its reply.
    pub detour_ms: f64,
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
