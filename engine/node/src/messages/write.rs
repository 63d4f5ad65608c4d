//! The messages of the write path, between the forwarding node, the coordinator, the replicas and fallback nodes.

use bytes::Bytes;

use super::contents::{CarriedState, MessageContents, display_key, from_description};
use super::wire;
use crate::base::id::RequestId;
use crate::causal::Cell;
use crate::types::{Answer, StampedWrite, WriteChange};
use crate::{Error, NodeId, Result};

/// A message that forwards, replicates or acknowledges a write. Variants that carry a cell also carry the sender's
/// repair epoch.
#[derive(Clone, Debug)]
pub enum WriteMessage {
    /// Asks a replica to merge this cell and acknowledge it.
    Put(RequestId, u64, Bytes, Cell),
    /// Acknowledges that the write is durable on the sending replica.
    Ack(RequestId),
    /// Asks a fallback node to store this cell as a hint for the given replica, and to acknowledge it.
    Hold(RequestId, u64, NodeId, Bytes, Cell),
    /// Acknowledges that the hint for the given replica is durable on the fallback node.
    Holding(RequestId, NodeId),
    /// The replica or fallback node can't store the write, for example because it is overloaded or its disk failed. The
    /// coordinator should use another node.
    Busy(RequestId),
    /// Asks a replica whether it will coordinate a write to this key.
    Ask(RequestId, Bytes),
    /// The replica agrees to coordinate the write, and returns a single-use reservation number.
    Accept(RequestId, u64),
    /// Sends the write, with the reservation number, to the first replica that accepted. No other replica receives it.
    Forward(RequestId, u64, Box<StampedWrite>),
    /// Returns the result of a forwarded write from its coordinator to the forwarding node.
    Outcome(RequestId, Box<Result<Answer>>),
    /// The replica stored nothing of the forwarded write because of this error, so another replica may coordinate it.
    Declined(RequestId, Box<Error>),
}

impl WriteMessage {
    pub(crate) fn trace_contents(&self) -> MessageContents<'_> {
        match self {
            Self::Put(_, _, key, cell) => from_description(format!("store {}", display_key(key)))
                .with_payload(CarriedState::Cell(key, cell)),
            Self::Hold(_, _, owner, key, cell) => {
                from_description(format!("keep {} as a hint for {owner}", display_key(key)))
                    .with_payload(CarriedState::Cell(key, cell))
            }
            Self::Ack(_) => from_description("it is stored on my disk"),
            Self::Holding(_, owner) => {
                from_description(format!("the hint for {owner} is on my disk"))
            }
            Self::Busy(_) => from_description("I cannot take it now"),
            Self::Ask(_, key) => from_description(format!(
                "will you coordinate a write of {}?",
                display_key(key)
            )),
            Self::Accept(..) => from_description("I will coordinate it"),
            Self::Forward(_, _, write) => from_description(format!(
                "coordinate this write of {}",
                display_key(&write.key)
            )),
            Self::Outcome(_, outcome) => match &**outcome {
                Ok(_) => from_description("the write has its quorum"),
                Err(error) => from_description(error.to_string()),
            },
            Self::Declined(_, error) => from_description(error.to_string()),
        }
    }

    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Put(..) => "put",
            Self::Ack(..) => "ack",
            Self::Hold(..) => "hint",
            Self::Holding(..) => "hinted",
            Self::Busy(_) => "busy",
            Self::Ask(..) => "ask",
            Self::Accept(..) => "accept",
            Self::Forward(..) => "forward",
            Self::Outcome(_, result) if result.is_ok() => "done",
            Self::Outcome(..) => "failed",
            Self::Declined(..) => "declined",
        }
    }

    /// Returns whether the message is valid in any topology epoch. See
    /// [`Message::is_valid_in_any_epoch`](crate::node::Message::is_valid_in_any_epoch).
    pub(crate) fn is_valid_in_any_epoch(&self) -> bool {
        !matches!(
            self,
            Self::Put(..) | Self::Ack(_) | Self::Hold(..) | Self::Busy(_)
        )
    }
}

wire::enums! {
    WriteMessage {
        0 Put(id, epoch, key, cell),
        1 Ack(id),
        2 Hold(id, epoch, owner, key, cell),
        3 Holding(id, owner),
        4 Busy(id),
        5 Ask(id, key),
        6 Accept(id, number),
        7 Forward(id, number, write),
        8 Outcome(id, result),
        9 Declined(id, error),
    }
    WriteChange { 0 Value(value), 1 Crdt(change), 2 Remove(removal), }
}

wire::structs! {
    StampedWrite { key, change, context, stamp, deadline, token, level, zone, pinned, timeout }
}
