//! Lessons 2, 4, 6 and 8: consensus on cluster membership and key placement, and the movement of ranges.
//!
//! ```text
//!   operator      any member            members                       nodes that gain ranges
//!     | join n6 --> | proposes document 5 --> decided once a majority accepts
//!     |             |  epoch 5, Moving ------> persist it, then adopt it --------> stream from every replica
//!     | <-- ok ---- |                         writes need old and new quorums        |
//!     |             | <------------------------------------------------- moved ------'
//!     |             | proposes document 6, Stable: the new replicas own their keys
//! ```
//!
//! A topology document describes the cluster in one epoch. Each epoch's document is decided in its own Paxos register
//! ([`super::paxos`]), whose acceptors are the members of the previous epoch. Two nodes therefore never disagree about
//! a key's replicas in the same epoch.
//!
//! Every message carries its sender's epoch. If the sender is behind, the receiver rejects the message and sends the
//! newest document. If the sender is ahead, the receiver requests the document and buffers the message.
//!
//! | Item | Responsibility |
//! |---|---|
//! | [`Shape`] | a topology document with the key placements computed from it |
//! | `adopt` | persists a new document and restarts the work that it affects |
//! | `spread` | distributes documents and handles messages from other epochs |
//! | `moving` | runs and completes a topology change |
//! | `away` | completes a topology change while a member is down |
//! | `rejoin` | readmits a node that lost its disk |
//!
//! Cassandra's CEP-21 and Scylla's topology coordinator keep a similar log for the same reason: with gossiped
//! ownership, two coordinators could count different quorums.

mod adopt;
mod away;
mod message;
mod moving;
mod rejoin;
mod shape;
mod spread;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;

pub use message::TopologyMessage;
pub use shape::Shape;

use super::message::Message;
use super::replica::Recovered;
use super::table::TableId;
use crate::NodeId;
use crate::base::id::{RequestId, TimerId};
use crate::base::time::Mono;
use crate::ring::Topology;

/// The key prefix byte of the Paxos registers that decide topology documents. No table uses this id.
const LOG: TableId = 0xef;

/// Returns the key of the Paxos register that decides the topology document for `epoch`.
#[must_use]
pub fn log_key(epoch: u64) -> Bytes {
    let mut key = vec![LOG];
    key.extend_from_slice(&epoch.to_be_bytes());
    key.into()
}

/// Returns whether a full key belongs to a Paxos register that decides a topology document.
#[must_use]
pub fn is_log_key(key: &[u8]) -> bool {
    key.first() == Some(&LOG)
}

/// Returns the epoch that a topology register decides, or `None` if `key` is not the key of a topology register.
#[must_use]
pub fn log_epoch(key: &[u8]) -> Option<u64> {
    let number = key.strip_prefix(&[LOG])?;
    number.try_into().ok().map(u64::from_be_bytes)
}

/// The step to run when a storage operation for a topology change completes.
#[derive(Debug)]
pub(super) enum TopologyStep {
    /// Enter this topology, whose document is now durable.
    Adopted(Box<Shape>),
    /// Resume normal operation, now that the keys that this node no longer replicates have been deleted.
    StrangersDropped,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum TopologyAlarm {
    /// The periodic check on the progress of the current topology change.
    Move,
    /// The timer on which a node that lost its disk retries its request for readmission.
    Rejoin,
}

/// A node's state for proposing, adopting and carrying out topology changes.
#[derive(Debug, Default)]
pub(super) struct Reshaping {
    /// The epoch of the topology document that is being written to disk, if any.
    adopting: Option<u64>,
    /// Messages that are buffered until this node reaches their epoch or finishes its cleanup, each with its sender and
    /// epoch.
    parked: VecDeque<(NodeId, u64, Message)>,
    /// When this node last sent each peer a topology document or a request for one, for rate limiting.
    told: BTreeMap<NodeId, Mono>,
    /// The nodes that have received all of their new ranges in the current topology change.
    moved: BTreeSet<NodeId>,
    /// When this node first saw each member as down during the current topology change.
    away: BTreeMap<NodeId, Mono>,
    /// The starting epoch of the last topology change for which this node received all of its ranges.
    moved_here: u64,
    /// The progress of each peer's stream as recovered at boot: the starting epoch of the topology change, and the key
    /// after which to resume.
    progress: BTreeMap<NodeId, (u64, Option<Bytes>)>,
    /// The topology document that this node is currently proposing, if any.
    proposal: Option<ProposedDocument>,
    timer: Option<TimerId>,
    /// The number of times that the progress timer has fired in this epoch.
    ticks: u32,
}

impl Reshaping {
    pub(super) fn new(recovered: &Recovered) -> Self {
        Self {
            moved_here: recovered.moved,
            progress: recovered.progress.clone(),
            ..Self::default()
        }
    }
}

/// A topology document that this node has proposed, and the request that is waiting for the decision.
#[derive(Debug)]
struct ProposedDocument {
    document: Topology,
    request: RequestId,
}
