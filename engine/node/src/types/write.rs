//! A write with its timestamp, as it travels from the node that received it to the replica that coordinates it.

use core::time::Duration;

use bytes::Bytes;

use super::level::Level;
use super::request::Promise;
use crate::base::id::Nodes;
use crate::base::time::Wall;
use crate::causal::{Cell, Context as Seen, Stamp, Token};
use crate::{Zone, crdt};

/// A client's write, ready to be coordinated or forwarded. The node that received it assigns the timestamp and the
/// expiry time, so that a delayed copy is not mistaken for a newer write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StampedWrite {
    /// The table-prefixed key.
    pub key: Bytes,
    /// The value, CRDT update or removal to apply.
    pub change: WriteChange,
    /// The causal context: the versions that the client has seen, which this write supersedes.
    pub context: Seen,
    /// The timestamp assigned when the write was received. The default value means that the coordinator assigns the
    /// timestamp.
    pub stamp: Stamp,
    /// When the written value expires, if it has a TTL.
    pub deadline: Option<Wall>,
    /// The client's idempotency key.
    pub token: Option<Token>,
    /// The consistency level, which determines how many replicas must acknowledge and in which zones.
    pub level: Level,
    /// The zone of the node that received the write. Local consistency levels refer to this zone.
    pub zone: Zone,
    /// The only replicas that take part in the write. If empty, all replicas take part.
    pub pinned: Nodes,
    /// The time remaining before the client's request times out.
    pub timeout: Duration,
}

impl StampedWrite {
    /// Clears the timestamp so that the coordinator assigns one. Used when the receiving node's clock is too far ahead.
    #[must_use]
    pub fn unstamped(self) -> Self {
        Self {
            stamp: Stamp::default(),
            ..self
        }
    }
}

/// The change that a write makes to a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteChange {
    /// Writes a new value, or a tombstone if the value is `None`.
    Value(Option<Bytes>),
    /// Applies an update to a CRDT.
    Crdt(crdt::Change),
    /// Deletes a key that was read first, or removes all or part of a CRDT.
    Remove(Box<Removal>),
}

impl WriteChange {
    /// Returns whether the read that preceded a removal reached a strict quorum. Returns `None` if this change involved
    /// no such read.
    pub(crate) fn pre_read_quorum_guarantee(&self) -> Option<Promise> {
        match self {
            Self::Remove(removal) => removal.learnt.as_ref().map(|learnt| learnt.promise),
            Self::Value(_) | Self::Crdt(_) => None,
        }
    }
}

/// A write that deletes a key or removes part of a CRDT.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Removal {
    /// The CRDT operation that removes an element or field, or `None` to delete the whole key.
    pub part: Option<crdt::Change>,
    /// The result of the read that preceded the removal, or `None` if the client's causal context identifies the
    /// versions to remove.
    pub learnt: Option<Learnt>,
}

/// The result of the read that precedes a removal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Learnt {
    /// The merge of the cells that the replicas returned.
    pub cell: Cell,
    /// The repair epoch of the node that performed the read.
    pub epoch: u64,
    /// `Strict` if the read reached its full quorum, or `Sloppy` if it settled for the reachable replicas.
    pub promise: Promise,
}
