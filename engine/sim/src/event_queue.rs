//! The simulator's event queue.
//!
//! A heap of small entries orders the events by time, while the events themselves stay in a separate array of slots.
//! Canceling an event leaves its entry in the heap. When canceled entries make up most of the heap, it is rebuilt
//! without them.

use core::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::NodeId;
use crate::base::id::{OpId, RequestId, TimerId};
use crate::base::time::Mono;
use crate::counts::FaultKind;
use crate::node::{Message, Request, StoreResult};
use crate::trace::MessageId;

/// An event scheduled in the simulator's queue.
#[derive(Debug)]
pub(crate) enum SimEvent {
    /// A message reaches its destination, unless a fault drops it.
    Arrive(Arrival),
    /// A node's timer expires.
    Timer { node: NodeId, timer: TimerId },
    /// A node's disk completes its current batch of operations.
    Disk { node: NodeId, incarnation: u32 },
    /// A node's periodic fsync is due.
    Fsync { node: NodeId },
    /// A node learns that its storage operation was rejected because the disk queue was full.
    Refused {
        node: NodeId,
        incarnation: u32,
        op: OpId,
        result: StoreResult,
    },
    /// A client request reaches a node. The event has to wait if the node is paused.
    Request {
        node: NodeId,
        request: RequestId,
        body: Request,
    },
    /// A node scrubs the next part of its store, or tries to replace a damaged one.
    CheckStore { node: NodeId },
    /// A paused node resumes.
    Resume { node: NodeId },
    /// Something happens to a service in front of the cluster.
    Service(Box<crate::services::ServiceEvent>),
}

/// An in-flight message, as stored in its scheduled arrival event.
#[derive(Debug)]
pub(crate) struct Arrival {
    pub(crate) message: MessageId,
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    /// The sender's topology epoch at the time it sent the message.
    pub(crate) epoch: u64,
    pub(crate) body: Message,
    /// The fault that dropped the message in transit, if any.
    pub(crate) lost: Option<FaultKind>,
    /// The extra delay added to make later messages overtake this one, in nanoseconds.
    pub(crate) held_up_ns: u64,
    pub(crate) is_copy: bool,
}

/// The index of the slot that stores a scheduled event. It serves as a handle for canceling the event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EventSlot(u32);

/// A heap entry: the event's time, sequence number and slot. The sequence number makes simultaneous events run in
/// insertion order.
type EventQueueEntry = Reverse<(Mono, u64, EventSlot)>;

/// The minimum number of canceled entries that triggers a rebuild of the heap.
const REBUILD_AT_MIN: usize = 1 << 8;

/// A priority queue of scheduled events, ordered by time, that supports cancellation.
#[derive(Debug)]
pub(crate) struct EventQueue<T = SimEvent> {
    entries: BinaryHeap<EventQueueEntry>,
    /// The events, indexed by slot. `None` marks a free slot, or a canceled event whose entry is still in the heap.
    dues: Vec<Option<T>>,
    free: Vec<EventSlot>,
    called_off: usize,
    number_next: u64,
}

impl<T> Default for EventQueue<T> {
    fn default() -> Self {
        Self {
            entries: BinaryHeap::new(),
            dues: Vec::new(),
            free: Vec::new(),
            called_off: 0,
            number_next: 0,
        }
    }
}

impl<T> EventQueue<T> {
    pub(crate) fn push(&mut self, at: Mono, due: T) -> EventSlot {
        let slot = match self.free.pop() {
            Some(slot) => {
                self.dues[slot.0 as usize] = Some(due);
                slot
            }
            None => {
                self.dues.push(Some(due));
                EventSlot(
                    u32::try_from(self.dues.len() - 1).expect("an event slot must fit in a u32"),
                )
            }
        };
        let number = self.number_next;
        self.number_next += 1;
        self.entries.push(Reverse((at, number, slot)));
        slot
    }

    pub(crate) fn pop(&mut self) -> Option<(Mono, T)> {
        while let Some(Reverse((at, _, slot))) = self.entries.pop() {
            self.free.push(slot);
            if let Some(due) = self.dues[slot.0 as usize].take() {
                return Some((at, due));
            }
            self.called_off -= 1;
        }
        None
    }

    /// Returns the time of the next event, or `None` if the queue is empty.
    pub(crate) fn next_event_time(&mut self) -> Option<Mono> {
        while let Some(Reverse((at, _, slot))) = self.entries.peek() {
            if self.dues[slot.0 as usize].is_some() {
                return Some(*at);
            }
            self.free.push(*slot);
            self.called_off -= 1;
            self.entries.pop();
        }
        None
    }

    /// Cancels the event in `slot`, which must still be pending.
    pub(crate) fn cancel(&mut self, slot: EventSlot) {
        assert!(
            self.dues[slot.0 as usize].take().is_some(),
            "an event must be pending when it is canceled"
        );
        self.called_off += 1;
        if self.called_off >= REBUILD_AT_MIN && self.called_off > self.len() {
            self.drop_canceled_entries();
        }
    }

    /// Removes the pending events that match `wanted`, and returns them with their times, in schedule order.
    pub(crate) fn remove_matching(&mut self, wanted: impl Fn(&T) -> bool) -> Vec<(Mono, T)> {
        let mut taken = Vec::new();
        for Reverse((at, number, slot)) in &self.entries {
            let due = self.dues[slot.0 as usize].take_if(|due| wanted(due));
            taken.extend(due.map(|due| (*at, *number, due)));
        }
        self.called_off += taken.len();
        taken.sort_by_key(|(at, number, _)| (*at, *number));
        taken.into_iter().map(|(at, _, due)| (at, due)).collect()
    }

    fn drop_canceled_entries(&mut self) {
        let Self {
            entries,
            dues,
            free,
            ..
        } = self;
        entries.retain(|Reverse((_, _, slot))| {
            let stays = dues[slot.0 as usize].is_some();
            if !stays {
                free.push(*slot);
            }
            stays
        });
        self.called_off = 0;
    }

    /// Returns the number of pending events, excluding canceled ones.
    pub(crate) fn len(&self) -> usize {
        self.entries.len() - self.called_off
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn timer(number: u64) -> SimEvent {
        SimEvent::Timer {
            node: NodeId(1),
            timer: TimerId(number),
        }
    }

    fn number(due: &SimEvent) -> u64 {
        match due {
            SimEvent::Timer { timer, .. } => timer.0,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn events_run_in_time_order_and_then_in_insertion_order() {
        let mut event_queue = EventQueue::<SimEvent>::default();
        for (at, name) in [(5, 0), (3, 1), (5, 2), (3, 3), (4, 4)] {
            event_queue.push(Mono(at), timer(name));
        }
        let mut order = Vec::new();
        while let Some((at, due)) = event_queue.pop() {
            order.push((at.0, number(&due)));
        }
        assert_eq!(order, [(3, 1), (3, 3), (4, 4), (5, 0), (5, 2)]);
    }

    #[test]
    fn canceled_events_do_not_fire_and_their_space_is_reclaimed() {
        let mut event_queue = EventQueue::<SimEvent>::default();
        let mut kept = Vec::new();
        for name in 0..100_000_u64 {
            let slot = event_queue.push(Mono(1_000_000 - name), timer(name));
            if name % 1_000 == 0 {
                kept.push(name);
            } else {
                event_queue.cancel(slot);
            }
        }
        assert_eq!(event_queue.len(), kept.len());
        assert!(event_queue.dues.len() < 1_000, "{}", event_queue.dues.len());
        kept.reverse();
        for name in kept {
            assert_eq!(event_queue.next_event_time(), Some(Mono(1_000_000 - name)));
            let (_, due) = event_queue.pop().unwrap();
            assert_eq!(number(&due), name);
        }
        assert!(event_queue.pop().is_none() && event_queue.next_event_time().is_none());
    }
}
