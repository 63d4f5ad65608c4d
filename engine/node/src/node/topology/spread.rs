//! Distributes topology documents, and handles messages from peers that are in a different epoch.

use core::time::Duration;
use std::sync::Arc;

use super::TopologyMessage;
use crate::NodeId;
use crate::base::limits::PARKED_MESSAGES_MAX;
use crate::base::mutant::Mutant;
use crate::node::Node;
use crate::node::{Message, WriteMessage};

/// The minimum interval between topology documents or requests sent to one peer because of an epoch mismatch.
const TOLD_AGAIN: Duration = Duration::from_millis(5);

impl Node {
    /// Checks the topology epoch of a peer's message. Delivers the message if the epochs match or it is valid in any
    /// epoch. Otherwise buffers it if the sender is ahead, or drops it and sends the current document if the sender is
    /// behind.
    pub(in crate::node) fn hear(&mut self, from: NodeId, epoch: u64, message: Message) {
        let here = self.cx.epoch();
        let skips = self.cx.settings.has(Mutant::SkipEpoch);
        let known = self.cx.shape.topology.hears(from) || epoch > here || skips;
        if !known && !matches!(message, Message::Topology(_) | Message::Gossip(_)) {
            // The sender is no longer a member and may not know that. Drop its outdated message and send it the current
            // topology.
            return self.tell_document(from);
        }
        if epoch == here && self.cx.undropped && !message.is_of_every_epoch() {
            // Buffer the message until the cleanup of keys that this node no longer replicates has finished.
            return self.park(from, epoch, message);
        }
        if epoch == here || message.is_of_every_epoch() || skips {
            if epoch < here && !matches!(message, Message::Topology(_)) {
                self.tell_document(from);
            }
            return self.receive(from, message);
        }
        if epoch < here {
            self.tell_document(from);
            // An acknowledgment from the previous epoch still counts if its sender remains a replica, because the
            // sender still has the write.
            if let Message::Write(WriteMessage::Ack(id)) = message
                && epoch + 1 == here
            {
                self.writes.on_earlier_ack(&mut self.cx, id, from);
            }
            return;
        }
        self.ask_document(from);
        self.park(from, epoch, message);
    }

    /// Buffers a message until this node can process it. Drops the message if the buffer is full.
    fn park(&mut self, from: NodeId, epoch: u64, message: Message) {
        if self.topology.parked.len() < PARKED_MESSAGES_MAX {
            self.topology.parked.push_back((from, epoch, message));
        }
    }

    fn may_tell(&mut self, node: NodeId) -> bool {
        let last = self.topology.told.get(&node);
        let may = last.is_none_or(|last| self.cx.now.mono.since(*last) >= TOLD_AGAIN);
        if may {
            self.topology.told.insert(node, self.cx.now.mono);
        }
        may
    }

    fn tell_document(&mut self, node: NodeId) {
        if self.may_tell(node) {
            self.send_document(node);
        }
    }

    pub(super) fn send_document(&mut self, node: NodeId) {
        let document = TopologyMessage::Document(Arc::clone(&self.cx.shape.topology));
        self.cx.send(node, document);
    }

    fn ask_document(&mut self, node: NodeId) {
        if self.may_tell(node) {
            let ask = TopologyMessage::Ask(self.cx.epoch());
            self.cx.send(node, ask);
        }
    }

    /// Sends the current topology document to all other members and to the nodes in `also`, such as former members.
    pub(super) fn spread_document(&mut self, also: &[NodeId]) {
        let mut concerned: Vec<NodeId> = self.cx.others().collect();
        let also = also.iter().copied().filter(|node| *node != self.cx.id);
        let also: Vec<NodeId> = also.filter(|node| !concerned.contains(node)).collect();
        concerned.extend(also);
        for node in concerned {
            self.send_document(node);
        }
    }

    pub(in crate::node) fn on_topology(&mut self, from: NodeId, message: TopologyMessage) {
        match message {
            TopologyMessage::Ask(epoch) => {
                if epoch < self.cx.epoch() {
                    self.send_document(from);
                }
            }
            TopologyMessage::Document(document) => {
                self.adopt((*document).clone());
            }
            TopologyMessage::Drained => self.on_drained(from),
            TopologyMessage::Moved(since) => self.on_moved(from, since),
        }
    }

    /// Processes the buffered messages whose epoch this node has reached. Messages from later epochs stay buffered.
    pub(super) fn take_parked(&mut self) {
        let parked = core::mem::take(&mut self.topology.parked);
        for (from, epoch, message) in parked {
            if epoch > self.cx.epoch() {
                self.topology.parked.push_back((from, epoch, message));
            } else {
                self.hear(from, epoch, message);
            }
        }
    }
}
