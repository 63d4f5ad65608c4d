//! The queue of membership updates to piggyback on outgoing messages (SWIM 2002, section 4.1).

use crate::membership::gossip::{UPDATES_PER_MESSAGE_MAX, Update};

#[derive(Clone, Copy, Debug)]
struct QueuedUpdate {
    place: usize,
    update: Update,
    /// The number of messages that this update has been piggybacked on.
    sent: u32,
    /// The insertion order. Among updates with the same send count, the oldest is sent first.
    order: u64,
}

/// The queue of updates to gossip. It holds only the latest update for each member, and sends the least-sent update
/// first. An update is dropped after `sent_max` transmissions, so a stable cluster gossips nothing.
#[derive(Clone, Debug)]
pub(super) struct UpdateQueue {
    /// The queued updates, sorted by `(sent, order)`.
    waiting: Vec<QueuedUpdate>,
    sent_max: u32,
    order_next: u64,
}

impl UpdateQueue {
    pub(super) fn new(sent_max: u32) -> Self {
        Self {
            waiting: Vec::new(),
            sent_max,
            order_next: 0,
        }
    }

    /// Queues `update` for the member at roster index `place`, replacing any older update about that member.
    pub(super) fn push(&mut self, place: usize, update: Update) {
        self.insert(place, update, 0);
    }

    /// Queues a low-priority update. It is sent after the urgent updates, and only a quarter as many times.
    pub(super) fn push_low_priority(&mut self, place: usize, update: Update) {
        self.insert(place, update, self.sent_max * 3 / 4);
    }

    fn insert(&mut self, place: usize, update: Update, sent: u32) {
        self.waiting.retain(|waiting| waiting.place != place);
        let at = self.waiting.partition_point(|waiting| waiting.sent <= sent);
        let order = self.order_next;
        self.order_next += 1;
        self.waiting.insert(
            at,
            QueuedUpdate {
                place,
                update,
                sent,
                order,
            },
        );
    }

    /// Returns `true` if an update is queued for the member at roster index `place`.
    pub(super) fn has_update_for_member(&self, place: usize) -> bool {
        self.waiting.iter().any(|waiting| waiting.place == place)
    }

    /// Appends up to [`UPDATES_PER_MESSAGE_MAX`] queued updates to `message`. It skips the members in `included`, whose
    /// state the message already contains.
    pub(super) fn append_to_message(
        &mut self,
        included: [Option<usize>; 2],
        message: &mut Vec<Update>,
    ) {
        if self.waiting.is_empty() {
            return;
        }
        let mut room = UPDATES_PER_MESSAGE_MAX;
        for waiting in &mut self.waiting {
            if room == 0 {
                break;
            }
            if !included.contains(&Some(waiting.place)) {
                room -= 1;
                waiting.sent += 1;
                message.push(waiting.update);
            }
        }
        self.waiting.retain(|waiting| waiting.sent < self.sent_max);
        self.waiting
            .sort_unstable_by_key(|waiting| (waiting.sent, waiting.order));
    }
}
