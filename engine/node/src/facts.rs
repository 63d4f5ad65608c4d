//! Facts about the keys that a driver watches: what happened to each copy, and why.
//!
//! Captions and pictures are rendered from these, so that nothing has to guess a cause. A node reports what only it knows,
//! such as the purpose of a storage operation and the replies that met a quorum. The simulator adds what each operation
//! changed. Facts are never part of a trace's hash, and no decision depends on them.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use kvorum_replication::LogPosition;

use crate::NodeId;
use crate::base::id::{Nodes, OpId, RequestId};
use crate::base::time::{Mono, Wall};
use crate::causal::{Cell, Dot, Stamp};
use crate::membership::Liveness;
use crate::types::Edit;
use kvorum_base::Code;

/// One thing that happened on one node.
#[derive(Clone, Debug)]
pub struct Fact {
    /// The simulated time.
    pub at: Mono,
    pub node: NodeId,
    /// The table-prefixed key. It is empty if the fact is about the node itself.
    pub key: Bytes,
    /// The request that caused it. For a background copy, that is the write of the newest version.
    pub request: Option<RequestId>,
    /// The client that sent that request.
    pub client: Option<u32>,
    pub event: FactEvent,
}

/// What a [`Fact`] reports.
#[derive(Clone, Debug)]
pub enum FactEvent {
    /// A client's request has arrived.
    Requested(RequestedWork),
    /// The request that has just arrived has this idempotency key.
    Identified(u64),
    /// The coordinator has recognized a write's idempotency key, and hasn't applied it again.
    Repeated,
    /// A read has waited too long for a replica, and asks another.
    Hedged,
    /// A Raft leader has taken a read. Without a lease, it first asks its followers whether it still leads.
    CheckedLeadership { has_lease: bool },
    /// Anti-entropy has followed the Merkle trees to this key, and found that it differs.
    Compared(Box<TreeComparison>),
    /// A request has stopped waiting for replies, with or without its quorum.
    Counted(Box<CountedReplies>),
    /// The node gave up on a request.
    Refused(Refusal),
    /// A message of a request didn't arrive at this node, which is down or cut off.
    Missed { is_down: bool },
    /// The client has its result.
    Answered(Result<Vec<Bytes>, Code>),
    /// The node's copy has changed.
    Changed(Box<CopyChange>),
    /// The node has a write in its log that it hasn't applied. After a crash, that can be one that it had applied before.
    Logged(LoggedWrite, ChangeCause),
    /// The node has applied a write from its log.
    Applied(LoggedWrite),
    /// A write has left the node's log without being applied.
    Discarded(LoggedWrite, ChangeCause),
    /// Something has happened to a hint on this node.
    Hint { target: NodeId, fate: HintFate },
    /// The node's failure detector has changed its opinion of a peer. The last field is the node whose message caused that.
    Saw(NodeId, Liveness, Option<NodeId>),
    /// The node has started to lead the key's partition in this term, or has stopped.
    Leads(Option<u64>),
    /// The node has crashed, and forgets its opinions and its role.
    Crashed,
}

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestedWork {
    Read,
    /// A write, with the value or the element that it adds, if it has one.
    Write(Option<Bytes>),
    Delete,
}

/// The replies that counted toward a request's quorum.
#[derive(Clone, Debug, Default)]
pub struct CountedReplies {
    /// Whether they are acknowledgments. A removal first counts the replies to its read.
    pub is_write: bool,
    pub replicas: Nodes,
    pub fallback_nodes: Nodes,
    pub needed: usize,
    /// What each node returned to a leaderless read.
    pub copies: Vec<(NodeId, KeyCopy)>,
    /// The version that a leaderless write created.
    pub version: Option<(Dot, Stamp)>,
}

/// What an anti-entropy exchange has found.
#[derive(Clone, Debug)]
pub struct TreeComparison {
    pub peer: NodeId,
    /// Each replica group's leaves that differ.
    pub leaves: Vec<(Vec<NodeId>, BTreeSet<u16>)>,
    /// The number of keys that differ in this page of digests.
    pub differing_keys: u64,
    /// The root hash of each replica group on this node and on the peer, which the simulator adds.
    pub roots: [Vec<(Vec<NodeId>, u64)>; 2],
}

/// Why a node gave up on a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The counted replies were too few.
    TooFewReplies,
    /// The failure detector said that too few replicas were up, so the request wasn't sent.
    TooFewUp,
    /// A blocking read repair wasn't acknowledged in time.
    UnfinishedRepair,
    /// No reply had the version that the session had seen.
    BehindSession,
    /// No replica agreed to serve the request.
    NoReplica,
    NoLeader,
    /// This node got the request, and never answered.
    Silent(NodeId),
    /// This node rejected the request. The phrase completes a sentence about it.
    Rejected(NodeId, &'static str),
}

/// What one node has of a key.
#[derive(Clone, Debug, Default)]
pub struct KeyCopy {
    /// The values that it would return, if none had expired.
    pub values: Vec<Bytes>,
    /// Its versions, timestamps and version vector. The cell is empty for a register.
    pub cell: Cell,
    /// A register's version number.
    pub version: u64,
}

impl KeyCopy {
    /// Returns whether the node remembers a delete.
    #[must_use]
    pub fn is_tombstone(&self) -> bool {
        self.values.is_empty() && !self.cell.is_empty()
    }

    /// Returns whether all that the node has of the key has expired by `now`.
    #[must_use]
    pub fn is_expired(&self, now: Wall) -> bool {
        let mut deadlines = self.cell.live().iter().map(|(_, it)| it.deadline);
        !self.cell.live().is_empty() && deadlines.all(|it| it.is_some_and(|it| it <= now))
    }

    /// Returns whether both copies have the same versions, even if one has discarded an expired value's bytes.
    #[must_use]
    pub fn agrees_with(&self, other: &Self) -> bool {
        self.cell.agrees_with(&other.cell)
            && self.version == other.version
            && (!self.cell.is_empty() || self.values == other.values)
    }
}

/// A change to one node's copy.
#[derive(Clone, Debug)]
pub struct CopyChange {
    pub before: KeyCopy,
    pub after: KeyCopy,
    pub cause: ChangeCause,
    /// The peer that sent the data.
    pub sender: Option<NodeId>,
}

/// The mechanism that changed a copy or a hint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChangeCause {
    /// The node already had this when the watch began.
    Earlier,
    Write,
    Hint,
    /// The hint had outlived its time limit.
    HintExpiry,
    ReadRepair,
    AntiEntropy,
    /// The node streamed its data back after it lost its disk.
    Refill,
    /// The key has moved to other nodes.
    Move,
    Paxos,
    Log,
    Snapshot,
    Purge,
    Eviction,
    /// An fsync failed, so the node rolled its changes back.
    FailedSync,
    Crash,
    Wipe,
    /// The operation has no purpose that should change a key.
    Other,
}

/// A write in a replica's log that the replica hasn't applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedWrite {
    pub position: LogPosition,
    pub edit: Edit,
}

/// A hint on a node's disk.
#[derive(Clone, Debug)]
pub struct HeldHint {
    /// Its sequence number among the node's hints for the same replica.
    pub number: u64,
    pub copy: KeyCopy,
    /// When it expires, by the node's clock.
    pub deadline: Wall,
}

/// What became of a hint.
#[derive(Clone, Debug)]
pub enum HintFate {
    Stored(Box<HeldHint>),
    /// The hint with this number is gone. [`ChangeCause::Hint`] means that it was delivered.
    Removed(u64, ChangeCause),
    /// The write got no hint, because the replica had been down for longer than the hint window.
    PastWindow,
    /// The write got no hint, because the node holds as many as it may.
    NoRoom,
    /// The node crashed while it waited for the replica, before it stored a hint.
    Abandoned,
}

/// The purpose of a storage operation, which is the cause of whatever it changes.
#[derive(Clone, Copy, Debug)]
pub struct OpCause {
    pub cause: ChangeCause,
    pub sender: Option<NodeId>,
    pub request: Option<RequestId>,
}

impl From<ChangeCause> for OpCause {
    fn from(cause: ChangeCause) -> Self {
        Self {
            cause,
            sender: None,
            request: None,
        }
    }
}

/// What a node reports about the watched keys while it handles one input.
#[derive(Debug, Default)]
pub struct FactBuffer {
    /// The watched keys, with their table prefixes.
    pub keys: Arc<BTreeSet<Bytes>>,
    pub events: Vec<(Bytes, Option<RequestId>, FactEvent)>,
    pub causes: Vec<(OpId, OpCause)>,
}
