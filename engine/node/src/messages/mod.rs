//! Layer 3: the messages between nodes, with one file per protocol, and their wire format.

#[doc(hidden)]
pub mod contents;
mod hints;
mod partition;
mod paxos;
mod purge;
mod read;
mod repair;
mod scan;
mod time;
mod topology;
mod wire;
mod write;

use bytes::Bytes;

use crate::base::id::RequestId;
use crate::membership::Gossip;
use contents::{MessageContents, display_bytes, from_description};

pub use hints::HintMessage;
pub(crate) use partition::{
    CallId, CallRejection, CallWork, ForwardedCall, GroupEnvelope, PartitionPacket, Route,
};
pub use partition::{FailoverMessage, PartitionMessage};
pub use paxos::PaxosMessage;
pub use purge::{PurgeMessage, Tombstone};
pub use read::{ReadMessage, ReadPart, ReadReply};
pub use repair::{Exchange, RepairMessage, StreamNext};
pub use scan::{ScanMessage, ScanPart, ScanRow};
pub use time::TimeMessage;
pub use topology::TopologyMessage;
pub use wire::WIRE_VERSION;
pub use write::WriteMessage;

/// A message between two nodes.
///
/// Messages that carry cells also carry the sender's repair epoch. A node in a later repair epoch rejects them, so data
/// sent before a tombstone purge can't be applied after it (see [`purge`](crate::node::purge)).
#[derive(Clone, Debug)]
pub enum Message {
    /// A message that forwards, replicates or acknowledges a write.
    Write(WriteMessage),
    /// A read request, a read reply or a read repair.
    Read(ReadMessage),
    /// A batch of replayed hints, or its acknowledgment.
    Hint(HintMessage),
    /// A range scan request or its result.
    Scan(ScanMessage),
    /// A Paxos message about a register.
    Paxos(PaxosMessage),
    /// An anti-entropy or streaming message, with the sender's repair epoch.
    Repair(u64, RepairMessage),
    /// A message of the protocol that purges tombstones.
    Purge(PurgeMessage),
    /// Rejects a message from an earlier repair epoch. Carries the rejecting node's repair epoch and, if a write should
    /// be resent, that write's id.
    Stale(u64, Option<RequestId>),
    /// A message about cluster membership or a topology change.
    Topology(TopologyMessage),
    /// A gossip message of the failure detector.
    Gossip(Gossip),
    /// A message that compares clocks.
    Time(TimeMessage),
    /// An opaque message between two [custom nodes](crate::node::OwnNode).
    Own(Bytes),
    /// A message of the leader-based modes.
    Partition(PartitionMessage),
}

/// Returns the request that a message names. The messages of Paxos rounds and of replicated logs name none.
#[must_use]
pub fn request_named_by(message: &Message) -> Option<RequestId> {
    use {PaxosMessage as P, ReadMessage as R, ScanMessage as S, WriteMessage as W};
    match message {
        Message::Write(
            W::Put(id, ..)
            | W::Ack(id)
            | W::Hold(id, ..)
            | W::Holding(id, _)
            | W::Busy(id)
            | W::Ask(id, _)
            | W::Accept(id, _)
            | W::Forward(id, ..)
            | W::Outcome(id, _)
            | W::Declined(id, _),
        )
        | Message::Read(
            R::Read(id, ..) | R::Value(id, _) | R::Busy(id) | R::Mend(id, ..) | R::Mended(id),
        )
        | Message::Scan(S::Ask(id, ..) | S::Part(id, _))
        | Message::Paxos(P::Query(id, _) | P::Holds(id, ..) | P::Report(id, ..))
        | Message::Stale(_, Some(id)) => Some(*id),
        Message::Partition(message) => message.request(),
        _ => None,
    }
}

macro_rules! from_parts {
    ($($part:ident($type:ty),)+) => {
        $(impl From<$type> for Message {
            fn from(part: $type) -> Self {
                Self::$part(part)
            }
        })+
    };
}

from_parts! {
    Write(WriteMessage),
    Read(ReadMessage),
    Hint(HintMessage),
    Scan(ScanMessage),
    Paxos(PaxosMessage),
    Purge(PurgeMessage),
    Topology(TopologyMessage),
    Gossip(Gossip),
    Time(TimeMessage),
    Partition(PartitionMessage),
}

impl Message {
    #[doc(hidden)]
    pub fn trace_contents(&self) -> MessageContents<'_> {
        match self {
            Self::Write(message) => message.trace_contents(),
            Self::Read(message) => message.trace_contents(),
            Self::Hint(message) => message.trace_contents(),
            Self::Paxos(message) => message.trace_contents(),
            Self::Repair(_, message) => message.trace_contents(),
            Self::Partition(message) => message.trace_contents(),
            Self::Scan(_) => from_description("a range scan request or its result"),
            Self::Purge(_) => from_description("a step in agreeing that tombstones can be purged"),
            Self::Stale(..) => from_description("your message is from an earlier repair epoch"),
            Self::Topology(_) => from_description("cluster membership and rebalancing status"),
            Self::Gossip(_) => from_description("gossip about which nodes are alive"),
            Self::Time(_) => from_description("a clock reading"),
            Self::Own(bytes) => from_description(display_bytes(bytes)),
        }
    }

    /// Returns whether this is periodic background traffic that even a healthy cluster sends.
    #[doc(hidden)]
    pub fn is_routine_traffic(&self) -> bool {
        match self {
            Self::Repair(_, message) => message.is_routine_traffic(),
            Self::Partition(message) => message.is_heartbeat(),
            other => matches!(other, Self::Gossip(_) | Self::Time(_)),
        }
    }

    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Write(message) => message.label(),
            Self::Read(message) => message.label(),
            Self::Hint(message) => message.label(),
            Self::Scan(message) => message.label(),
            Self::Paxos(message) => message.label(),
            Self::Repair(_, message) => message.label(),
            Self::Purge(message) => message.label(),
            Self::Partition(message) => message.label(),
            Self::Stale(..) => "stale",
            Self::Topology(message) => message.label(),
            Self::Gossip(gossip) => gossip.label(),
            Self::Time(_) => "time",
            Self::Own(_) => "message",
        }
    }

    /// Returns whether the message is processed even if its sender and receiver are in different topology epochs. Such
    /// a message either doesn't depend on which nodes replicate a key, or asks the receiver to act on its own topology,
    /// for example to coordinate a write.
    #[must_use]
    pub fn is_valid_in_any_epoch(&self) -> bool {
        match self {
            Self::Write(message) => message.is_valid_in_any_epoch(),
            Self::Hint(message) => message.is_valid_in_any_epoch(),
            Self::Gossip(_)
            | Self::Time(_)
            | Self::Topology(_)
            | Self::Stale(..)
            | Self::Partition(_)
            | Self::Own(_) => true,
            Self::Read(_) | Self::Scan(_) | Self::Paxos(_) | Self::Repair(..) | Self::Purge(_) => {
                false
            }
        }
    }

    /// Returns `true` for background maintenance traffic and `false` for messages that serve a client request.
    #[must_use]
    pub fn is_maintenance(&self) -> bool {
        match self {
            Self::Write(_) | Self::Read(_) | Self::Scan(_) | Self::Paxos(_) | Self::Own(_) => false,
            Self::Partition(message) => message.is_heartbeat(),
            Self::Stale(_, write) => write.is_none(),
            Self::Hint(_)
            | Self::Repair(..)
            | Self::Purge(_)
            | Self::Topology(_)
            | Self::Gossip(_)
            | Self::Time(_) => true,
        }
    }
}
