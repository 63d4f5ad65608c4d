//! What a node reports for the trace of a simulation, or for the log of a live server.

use core::fmt;

use crate::base::limits::{NODE_ACTIONS_MAX, TOPOLOGY_EPOCH_MAX, VALUE_BYTES_MAX};
use crate::membership::Liveness;
use crate::types::PartitionId;
use crate::{Error, NodeId};

/// Something that a node reports about itself. It displays as a phrase that follows the node's name.
#[derive(Clone, Debug)]
pub enum Note {
    /// The failure detector has changed its view of this peer.
    PeerSeen(NodeId, Liveness),
    /// The node has adopted a new topology.
    EpochEntered {
        /// The topology's epoch.
        epoch: u64,
        /// Whether ranges are moving to new replicas.
        is_rebalancing: bool,
    },
    /// The node has streamed back the data that it lost with its disk.
    Rebuilt,
    /// A storage operation has failed.
    DiskFailed(Error),
    /// A storage operation of the named background task has failed.
    TaskFailed(&'static str, Error),
    /// Anti-entropy got a storage result that it didn't ask for, which the text describes.
    UnexpectedRepairResult(String),
    /// The node has rejected something that a peer sent.
    Rejected(Rejection),
    /// The node stores no hint for this replica, because its queue is full.
    HintQueueFull(NodeId),
    /// The node stores no hint for this replica, because the hint window has ended.
    HintWindowEnded(NodeId),
    /// A hint couldn't be stored.
    HintDropped(Error),
    /// The hints for this replica couldn't be read.
    HintsUnreadable(NodeId, Error),
    /// Stored hints have expired.
    HintsExpired {
        /// The replica that the hints were for.
        target: NodeId,
        /// The number of hints.
        count: usize,
        /// Whether their age limit was the tombstone grace period, and not the hint window.
        is_by_grace_period: bool,
    },
    /// A custom node has too many pending actions, so its new ones are dropped.
    ActionsDropped,
    /// A custom node's message to this peer isn't sent, because it has this many bytes.
    MessageTooLarge(NodeId, usize),
    /// The node's replica of this partition has changed.
    Replica(PartitionId, ReplicaNote),
}

/// What a node has rejected from a peer.
#[derive(Clone, Debug)]
pub enum Rejection {
    /// A key for which the node isn't a replica.
    ForeignKey,
    /// A version whose timestamp is too far ahead.
    Version(Error),
    /// A batch of this many hints, which is too large.
    HintBatch(usize),
    /// An invalid message with this label.
    Message(NodeId, &'static str),
    /// A Paxos message with this label, whose ballot exceeds the maximum.
    Ballot(NodeId, &'static str),
    /// A page of streamed data whose checksum doesn't match.
    CorruptPage(NodeId),
    /// A topology with this epoch, which exceeds the maximum.
    Epoch(u64),
    /// An invalid topology.
    Topology(Error),
}

/// What has happened to a node's replica of a partition.
#[derive(Clone, Debug)]
pub enum ReplicaNote {
    /// It has become the Raft leader in this term.
    Elected(u64),
    /// It has become the primary in this epoch.
    Promoted(u64),
    /// It no longer leads.
    SteppedDown,
    /// It installs a snapshot that ends at this log index.
    SnapshotInstalled(u64),
    /// It couldn't read the snapshot that a follower needs.
    SnapshotFailed(Error),
    /// It has split off this new partition.
    Split(PartitionId),
    /// The node has deleted it.
    Deleted,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PeerSeen(peer, liveness) => write!(f, "sees {peer} as {}", liveness.name()),
            Self::EpochEntered {
                epoch,
                is_rebalancing,
            } => match is_rebalancing {
                true => write!(f, "enters epoch {epoch}: rebalancing"),
                false => write!(f, "enters epoch {epoch}: stable"),
            },
            Self::Rebuilt => f.write_str("finished rebuilding its data"),
            Self::DiskFailed(error) => write!(f, "disk: {error}"),
            Self::TaskFailed(task, error) => write!(f, "{task}: {error}"),
            Self::UnexpectedRepairResult(text) => write!(f, "repair: {text}"),
            Self::Rejected(rejection) => write!(f, "rejected {rejection}"),
            Self::HintQueueFull(target) => {
                write!(
                    f,
                    "does not store a hint for {target}: the hint queue is full"
                )
            }
            Self::HintWindowEnded(target) => write!(
                f,
                "does not store a hint for {target}: it has been unreachable for longer than the hint window"
            ),
            Self::HintDropped(error) => write!(f, "dropped a hint: {error}"),
            Self::HintsUnreadable(target, error) => write!(f, "hints for {target}: {error}"),
            Self::HintsExpired {
                target,
                count,
                is_by_grace_period,
            } => {
                let cause = match is_by_grace_period {
                    true => "older than the grace period",
                    false => "they are older than the hint window",
                };
                write!(f, "dropped {count} hints for {target}: {cause}")
            }
            Self::ActionsDropped => write!(
                f,
                "has more than {NODE_ACTIONS_MAX} pending actions, so its new actions are dropped"
            ),
            Self::MessageTooLarge(to, bytes) => write!(
                f,
                "a message of {bytes} bytes to {to} is not sent: the limit is {VALUE_BYTES_MAX}"
            ),
            Self::Replica(partition, note) => write!(f, "{partition}: {note}"),
        }
    }
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ForeignKey => f.write_str("a key for which it is not a replica"),
            Self::Version(error) => write!(f, "a version: {error}"),
            Self::HintBatch(count) => write!(f, "{count} hints because the batch is too large"),
            Self::Message(from, label) => write!(f, "a '{label}' message from {from}"),
            Self::Ballot(from, label) => write!(
                f,
                "a '{label}' message from {from}: its ballot exceeds the maximum"
            ),
            Self::CorruptPage(from) => write!(f, "a corrupt page from {from}"),
            Self::Epoch(epoch) => write!(
                f,
                "a topology with epoch {epoch}: the maximum is {TOPOLOGY_EPOCH_MAX}"
            ),
            Self::Topology(error) => write!(f, "a topology: {error}"),
        }
    }
}

impl fmt::Display for ReplicaNote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Elected(term) => write!(f, "elected leader in term {term}"),
            Self::Promoted(epoch) => write!(f, "primary in epoch {epoch}"),
            Self::SteppedDown => f.write_str("steps down"),
            Self::SnapshotInstalled(index) => write!(f, "installs a snapshot at index {index}"),
            Self::SnapshotFailed(error) => write!(f, "cannot send a snapshot: {error}"),
            Self::Split(child) => write!(f, "splits off {child}"),
            Self::Deleted => f.write_str("deletes its replica"),
        }
    }
}
