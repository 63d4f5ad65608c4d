//! Held links, which queue their messages until the link is released.

use std::collections::BTreeMap;

use crate::NodeId;
use crate::base::limits::HELD_MESSAGES_MAX;
use crate::node::Message;
use crate::trace::MessageId;

/// A message that is queued on a held link.
#[derive(Debug)]
pub(crate) struct HeldMessage {
    pub(crate) message: MessageId,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) epoch: u64,
    pub(crate) body: Message,
    pub(crate) is_copy: bool,
}

/// The held links and their queued messages, limited to [`HELD_MESSAGES_MAX`] messages in total.
#[derive(Debug, Default)]
pub(crate) struct HeldLinks {
    links: BTreeMap<(NodeId, NodeId), Vec<HeldMessage>>,
    messages: usize,
}

impl HeldLinks {
    pub(crate) fn hold(&mut self, from: NodeId, to: NodeId) {
        self.links.entry((from, to)).or_default();
    }

    pub(crate) fn is_held(&self, from: NodeId, to: NodeId) -> bool {
        !self.links.is_empty() && self.links.contains_key(&(from, to))
    }

    pub(crate) fn has_capacity(&self) -> bool {
        self.messages < HELD_MESSAGES_MAX
    }

    /// Queues a message on its held link.
    pub(crate) fn enqueue(&mut self, held: HeldMessage) {
        let link = self.links.entry((held.from, held.to)).or_default();
        link.push(held);
        self.messages += 1;
    }

    /// Releases a link and returns its queued messages in the order they were sent. Returns `None` if the link was not
    /// held.
    pub(crate) fn release(&mut self, from: NodeId, to: NodeId) -> Option<Vec<HeldMessage>> {
        let mut waited = self.links.remove(&(from, to))?;
        self.messages -= waited.len();
        waited.sort_by_key(|held| held.message);
        Some(waited)
    }

    /// Releases every held link and returns all queued messages in the order they were sent.
    pub(crate) fn release_all(&mut self) -> Vec<HeldMessage> {
        let links: Vec<_> = self.links.keys().copied().collect();
        let waited = links
            .into_iter()
            .filter_map(|(from, to)| self.release(from, to));
        let mut waited: Vec<HeldMessage> = waited.flatten().collect();
        waited.sort_by_key(|held| held.message);
        waited
    }

    /// Returns the number of messages queued on all held links.
    pub(crate) fn held_message_count(&self) -> usize {
        self.messages
    }
}
