//! Remembers why each recorded message was sent.
//!
//! Most messages name their request. One of a Paxos round or a replicated log doesn't, so it serves the request that its
//! node was working on: the one that had just arrived, or whose message or storage operation had.

use std::collections::BTreeMap;

use kvorum_node::internal::request_named_by;

use super::what::MessageId;
use crate::base::id::{NodeId, OpId, RequestId};
use crate::node::{Input, Message};
use crate::replication::internal::VoteRefusal;

/// Why a message was sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MessageOrigin {
    /// The client's request that it serves.
    pub request: Option<RequestId>,
    /// The voter's reason, if the message refuses a vote.
    pub refusal: Option<VoteRefusal>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct OriginTracker {
    /// The request that the current input serves.
    current: Option<RequestId>,
    messages: BTreeMap<MessageId, MessageOrigin>,
    /// The request of each storage operation that is under way.
    operations: BTreeMap<(NodeId, OpId), RequestId>,
}

impl OriginTracker {
    pub(super) fn of(&self, message: MessageId) -> MessageOrigin {
        self.messages.get(&message).copied().unwrap_or_default()
    }

    /// Notes the message that the next input delivers.
    pub(crate) fn begin_delivery(&mut self, message: MessageId) {
        self.current = self.of(message).request;
    }

    pub(crate) fn begin_input(&mut self, node: NodeId, input: &Input) {
        self.current = match input {
            Input::Client(request, _) => Some(*request),
            Input::Peer(_, _, message) => request_named_by(message).or(self.current),
            Input::Stored(op, _) => self.operations.remove(&(node, *op)),
            Input::Timer(_) | Input::Admin(_) => None,
        };
    }

    pub(crate) fn end_input(&mut self) {
        self.current = None;
    }

    pub(crate) fn record_operation(&mut self, node: NodeId, op: OpId) {
        match self.current {
            Some(request) => self.operations.insert((node, op), request),
            // A node numbers its operations from the start after a crash.
            None => self.operations.remove(&(node, op)),
        };
    }

    pub(crate) fn record_message(
        &mut self,
        id: MessageId,
        message: &Message,
        refusal: Option<VoteRefusal>,
    ) {
        let inherits = matches!(message, Message::Paxos(_) | Message::Partition(_));
        let request = request_named_by(message).or(self.current.filter(|_| inherits));
        self.messages.insert(id, MessageOrigin { request, refusal });
    }
}
