//! Distributes topology documents, and handles messages from peers that are in a different epoch.

use core::time::Duration;
use std::sync::Arc;

use super::TopologyProtocol;
use crate::NodeId;
use crate::base::limits::PARKED_MESSAGES_MAX;
use crate::base::mutant::Mutant;
use crate::messages::{Message, TopologyMessage, WriteMessage};

/// The minimum interval between topology documents or requests sent to one peer because of an epoch mismatch.
const RESEND_INTERVAL: Duration = Duration::from_millis(5);

impl TopologyProtocol<'_> {
    /// Checks the topology epoch of a peer's message. Returns the message if the epochs match or it is valid in any
    /// epoch. Otherwise buffers it if the sender is ahead, or drops it and sends the current document if the sender is
    /// behind.
    pub(crate) fn filter_message_by_epoch(
        &mut self,
        from: NodeId,
        epoch: u64,
        message: Message,
    ) -> Option<Message> {
        let here = self.cx.epoch();
        let skips = self.cx.settings.has(Mutant::SkipEpoch);
        let known = self.cx.view.topology.accepts_messages_from(from) || epoch > here || skips;
        if !known && !matches!(message, Message::Topology(_) | Message::Gossip(_)) {
            // The sender is no longer a member and may not know that. Drop its outdated message and send it the current
            // topology.
            self.resend_document(from);
            return None;
        }
        if epoch < here
            && matches!(message, Message::Topology(TopologyMessage::Drained))
            && self.cx.tables.leaders().mode.has_leaders()
        {
            // Ignore a `Drained` message from an earlier epoch. The sender may have received replicas since that epoch,
            // and would delete them if the topology stopped listing it as draining.
            self.resend_document(from);
            return None;
        }
        if epoch == here && self.cx.cleanup_pending && !message.is_valid_in_any_epoch() {
            // Buffer the message until the cleanup of keys that this node no longer replicates has finished.
            self.buffer_message(from, epoch, message);
            return None;
        }
        if epoch == here || message.is_valid_in_any_epoch() || skips {
            if epoch < here && !matches!(message, Message::Topology(_)) {
                self.resend_document(from);
            }
            return Some(message);
        }
        if epoch < here {
            self.resend_document(from);
            // An acknowledgment from the previous epoch still counts if its sender remains a replica, because the
            // sender still has the write.
            if let Message::Write(WriteMessage::Ack(id)) = message
                && epoch + 1 == here
            {
                self.host.on_earlier_ack(self.cx, id, from);
            }
            return None;
        }
        self.request_document(from);
        self.buffer_message(from, epoch, message);
        None
    }

    /// Buffers a message until this node can process it. Drops the message if the buffer is full.
    fn buffer_message(&mut self, from: NodeId, epoch: u64, message: Message) {
        if self.state.buffered.len() < PARKED_MESSAGES_MAX {
            self.state.buffered.push_back((from, epoch, message));
        }
    }

    fn try_acquire_resend_permit(&mut self, node: NodeId) -> bool {
        let last = self.state.last_sent.get(&node);
        let may = last.is_none_or(|last| self.cx.now.mono.since(*last) >= RESEND_INTERVAL);
        if may {
            self.state.last_sent.insert(node, self.cx.now.mono);
        }
        may
    }

    fn resend_document(&mut self, node: NodeId) {
        if self.try_acquire_resend_permit(node) {
            self.send_document(node);
        }
    }

    pub(super) fn send_document(&mut self, node: NodeId) {
        let document = TopologyMessage::Document(Arc::clone(&self.cx.view.topology));
        self.cx.send(node, document);
    }

    fn request_document(&mut self, node: NodeId) {
        if self.try_acquire_resend_permit(node) {
            let ask = TopologyMessage::Ask(self.cx.epoch());
            self.cx.send(node, ask);
        }
    }

    /// Sends the current topology document to all other members and to the nodes in `also`, such as former members.
    pub(super) fn broadcast_document(&mut self, also: &[NodeId]) {
        let mut concerned: Vec<NodeId> = self.cx.other_members().collect();
        let also = also.iter().copied().filter(|node| *node != self.cx.id);
        let also: Vec<NodeId> = also.filter(|node| !concerned.contains(node)).collect();
        concerned.extend(also);
        for node in concerned {
            self.send_document(node);
        }
    }

    pub(crate) fn receive(&mut self, from: NodeId, message: TopologyMessage) {
        match message {
            TopologyMessage::Ask(epoch) => {
                if epoch < self.cx.epoch() {
                    self.send_document(from);
                }
            }
            TopologyMessage::Document(document) => {
                self.adopt_document((*document).clone());
            }
            TopologyMessage::Drained => self.on_drained(from),
            TopologyMessage::Moved(since) => self.on_peer_ranges_moved(from, since),
        }
    }
}
