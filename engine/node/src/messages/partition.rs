//! The messages of the leader-based modes.

use core::time::Duration;
use std::sync::Arc;

use bytes::Bytes;
use kvorum_replication::primary::{FailoverRequest, FailoverVote};
use kvorum_replication::{GroupConfig, GroupMessage, LogPosition};

use super::contents::{MessageContents, display_bytes, display_key, from_description};
use super::wire::{self, Wire};
use crate::Result;
use crate::base::codec::Reader;
use crate::base::id::RequestId;
use crate::replica::KeyQuery;
use crate::types::service_call::describe_call;
use crate::types::{Answer, KeyWrite, PartitionId, PartitionRange};

/// A message of the leader-based modes.
#[derive(Clone, Debug)]
pub struct PartitionMessage(pub(crate) Box<PartitionPacket>);

#[derive(Clone, Debug)]
pub(crate) enum PartitionPacket {
    Group(GroupEnvelope),
    /// The heartbeats of all groups that two nodes share, and the partitions that the sender leads.
    Heartbeat {
        incarnation: u32,
        routes: Arc<[Route]>,
        groups: Vec<GroupEnvelope>,
        /// Whether the receiver should answer with its own heartbeat now, without waiting for the sender's turn.
        wants_reply: bool,
    },
    Forward(ForwardedCall),
    /// The result of a call, and the range of the partition that produced it.
    Reply(CallId, PartitionRange, Result<Answer>),
    /// The attempt with this number had no effect and never will.
    Reject(CallId, u64, CallRejection),
    /// Asks the receiver to create a replica.
    Invite(PartitionId),
    /// Answers an invitation with the generation of the sender's replica.
    Offer(PartitionId, u64),
    /// The sender has no replica of this generation.
    Gone(PartitionId, u64),
    FailoverRequest(PartitionId, FailoverRequest),
    FailoverVote(PartitionId, FailoverVote),
}

/// A message between two replicas of a partition, which are identified by their generations.
#[derive(Clone, Debug)]
pub(crate) struct GroupEnvelope {
    pub(crate) partition: PartitionId,
    pub(crate) from: u64,
    pub(crate) to: u64,
    pub(crate) message: GroupMessage,
}

/// A leader's announcement of its partition.
#[derive(Clone, Debug)]
pub(crate) struct Route {
    pub(crate) range: PartitionRange,
    pub(crate) term: u64,
    /// The generation of the leader's replica.
    pub(crate) generation: u64,
    /// The leader's applied position, at which `range` and `config` are current.
    pub(crate) applied: LogPosition,
    pub(crate) config: GroupConfig,
}

/// Identifies the part of a client's request that starts at one point of the hash space. Only a scan has several.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct CallId {
    pub(crate) request: RequestId,
    pub(crate) start: PartitionId,
}

/// One attempt to have another node execute a call.
#[derive(Clone, Debug)]
pub(crate) struct ForwardedCall {
    pub(crate) call: CallId,
    /// The attempt's number among all that the sender has sent to the receiver.
    pub(crate) attempt: u64,
    /// The incarnations of the sender and of the intended receiver.
    pub(crate) incarnations: (u32, u32),
    pub(crate) point: PartitionId,
    pub(crate) work: CallWork,
}

#[derive(Clone, Debug)]
pub(crate) enum CallWork {
    /// A write, the number of replicas that a primary waits for, and the longest time that it waits.
    Write(Arc<KeyWrite>, usize, Duration),
    /// A read on the leader.
    Read(KeyQuery),
    /// A read on any replica.
    EventualRead(KeyQuery),
}

/// The reason why a node rejected a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallRejection {
    /// The node doesn't lead the key's partition or, for an eventually consistent read, has no replica of it.
    WrongNode,
    /// Leadership is changing.
    Busy,
    Overloaded,
    TooFewReplicas,
    Isolated,
    OutOfMemory,
}

/// A message in the failover of a primary.
#[derive(Clone, Copy, Debug)]
pub enum FailoverMessage<'a> {
    /// A poll, or a request for votes.
    Request(&'a FailoverRequest),
    /// The answer to either.
    Vote(&'a FailoverVote),
}

impl<'a> FailoverMessage<'a> {
    /// Returns the contents of a message that is part of a failover.
    #[must_use]
    pub fn from_message(message: &'a PartitionMessage) -> Option<Self> {
        match &*message.0 {
            PartitionPacket::FailoverRequest(_, request) => Some(Self::Request(request)),
            PartitionPacket::FailoverVote(_, vote) => Some(Self::Vote(vote)),
            _ => None,
        }
    }
}

impl PartitionMessage {
    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match &*self.0 {
            PartitionPacket::Group(envelope) => envelope.message.name(),
            PartitionPacket::Heartbeat { .. } => "heartbeat",
            PartitionPacket::Forward(_) => "forward",
            PartitionPacket::Reply(..) => "result",
            PartitionPacket::Reject(..) => "rejected",
            PartitionPacket::Invite(_) => "add replica",
            PartitionPacket::Offer(..) => "replica ready",
            PartitionPacket::Gone(..) => "no replica",
            PartitionPacket::FailoverRequest(..) => "failover?",
            PartitionPacket::FailoverVote(_, vote) if vote.granted => "vote",
            PartitionPacket::FailoverVote(..) => "no vote",
        }
    }

    /// Returns whether this is a periodic heartbeat.
    #[must_use]
    pub fn is_heartbeat(&self) -> bool {
        matches!(*self.0, PartitionPacket::Heartbeat { .. })
    }

    /// Returns the request that this message forwards or answers.
    pub(crate) fn request(&self) -> Option<RequestId> {
        match &*self.0 {
            PartitionPacket::Forward(ForwardedCall { call, .. })
            | PartitionPacket::Reply(call, ..)
            | PartitionPacket::Reject(call, ..) => Some(call.request),
            _ => None,
        }
    }

    /// Returns the partition that this message is about, and its contents if it is a message between two replicas.
    #[must_use]
    pub fn group(&self) -> Option<(PartitionId, Option<&GroupMessage>)> {
        match &*self.0 {
            PartitionPacket::Group(envelope) => Some((envelope.partition, Some(&envelope.message))),
            PartitionPacket::Invite(partition)
            | PartitionPacket::Offer(partition, _)
            | PartitionPacket::Gone(partition, _)
            | PartitionPacket::FailoverRequest(partition, _)
            | PartitionPacket::FailoverVote(partition, _) => Some((*partition, None)),
            PartitionPacket::Heartbeat { .. }
            | PartitionPacket::Forward(_)
            | PartitionPacket::Reply(..)
            | PartitionPacket::Reject(..) => None,
        }
    }

    pub(crate) fn trace_contents(&self) -> MessageContents<'_> {
        from_description(match &*self.0 {
            PartitionPacket::Group(envelope) => {
                format!("{}: {}", envelope.partition, envelope.message.describe())
            }
            PartitionPacket::Heartbeat { .. } => {
                "heartbeats, and the partitions that the sender leads".to_owned()
            }
            PartitionPacket::Forward(call) => match &call.work {
                CallWork::Write(write, ..) => write.describe(),
                CallWork::Read(query) | CallWork::EventualRead(query) => match query {
                    KeyQuery::Get(key) => describe_call(key, None)
                        .unwrap_or_else(|| format!("get {}", display_key(key))),
                    KeyQuery::Scan { .. } => format!("scan {}", call.point),
                },
            },
            PartitionPacket::Reply(_, _, Ok(answer)) => answer
                .values
                .first()
                .filter(|_| answer.page.is_none())
                .map_or("ok".to_owned(), |value| display_bytes(value)),
            PartitionPacket::Reply(_, _, Err(error)) => format!("error {}", error.code().name()),
            PartitionPacket::Reject(_, _, refusal) => {
                format!("the sender {}", refusal.reason_phrase())
            }
            PartitionPacket::Invite(partition) => format!("create a replica of {partition}"),
            PartitionPacket::Offer(partition, _) => {
                format!("the sender has created a replica of {partition}")
            }
            PartitionPacket::Gone(partition, _) => {
                format!("the sender has no such replica of {partition}")
            }
            PartitionPacket::FailoverRequest(partition, request) => {
                format!("{partition}: {}", request.describe())
            }
            PartitionPacket::FailoverVote(partition, vote) => {
                format!("{partition}: {}", vote.describe())
            }
        })
    }
}

impl CallRejection {
    /// Completes a sentence whose subject is the node that rejected the call.
    pub(crate) fn reason_phrase(self) -> &'static str {
        match self {
            Self::WrongNode => "no longer serves this key",
            Self::Busy => "is in the middle of a leadership change",
            Self::Overloaded => "has too many requests waiting",
            Self::TooFewReplicas => "has fewer connected replicas than minreplicas requires",
            Self::OutOfMemory => "is out of memory",
            // This outlasts the fault until the next heartbeat, so it can't claim that they are unreachable.
            Self::Isolated => "hasn't heard from a majority of the nodes recently",
        }
    }
}

/// Implements `Wire` for types that have their own `encode` and `decode`.
macro_rules! encoded {
    ($($type:ty),+) => {
        $(impl Wire for $type {
            fn put(&self, out: &mut Vec<u8>) {
                self.encode(out);
            }

            fn take(input: &mut Reader<'_>) -> Result<Self> {
                Self::decode(input)
            }
        })+
    };
}

encoded!(
    GroupMessage,
    GroupConfig,
    LogPosition,
    FailoverRequest,
    FailoverVote,
    PartitionId,
    PartitionRange
);

impl Wire for Arc<KeyWrite> {
    fn put(&self, out: &mut Vec<u8>) {
        self.encode(out);
    }

    fn take(input: &mut Reader<'_>) -> Result<Self> {
        KeyWrite::decode(input, &Bytes::copy_from_slice).map(Self::new)
    }
}

wire::enums! {
    PartitionPacket {
        0 Group(envelope),
        1 Heartbeat { incarnation, routes, groups, wants_reply },
        2 Forward(call),
        3 Reply(call, range, result),
        4 Reject(call, attempt, refusal),
        5 Invite(partition),
        6 Offer(partition, generation),
        7 Gone(partition, generation),
        8 FailoverRequest(partition, request),
        9 FailoverVote(partition, vote),
    }
    CallWork { 0 Write(write, replicas, timeout), 1 Read(query), 2 EventualRead(query), }
    KeyQuery { 0 Get(key), 1 Scan { from, to, limit }, }
    // Only the simulator has a memory limit, and it never decodes messages, so `OutOfMemory` needs no new wire version.
    CallRejection { 0 WrongNode, 1 Busy, 2 Overloaded, 3 TooFewReplicas, 4 Isolated, } else |_| Self::Overloaded;
}

wire::structs! {
    PartitionMessage { 0 }
    GroupEnvelope { partition, from, to, message }
    Route { range, term, generation, applied, config }
    CallId { request, start }
    ForwardedCall { call, attempt, incarnations, point, work }
}
