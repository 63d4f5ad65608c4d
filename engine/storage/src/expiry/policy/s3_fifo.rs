//! S3-FIFO: three FIFO queues and a 2-bit access counter per entry (Yang, Zhang, Qiu, Yue and Rashmi, SOSP 2023, "FIFO
//! queues are all you need for cache eviction", section 4).
//!
//! ```text
//!                  not in ghost                     hit more than once
//!   new entry ----------------------> small (10%) ----------------------> main (90%) --+ count > 0: decrement, requeue
//!        |                               | otherwise                       ^  | count = 0
//!        |                               v                                 |  v
//!        |           in ghost          ghost (hashes only)                 | evicted
//!        +-----------------------------------------------------------------+
//! ```
//!
//! Most cached keys are accessed only once. The small queue, which has 10% of the budget, evicts those keys quickly, so
//! a scan doesn't displace the main queue. A hit only increments the counter, up to 3, and doesn't move the entry.

use super::ghost::Ghost;
use super::{EvictionPolicy, Item, Slot};
use crate::expiry::chain::{Chain, List};

/// The cache's budget is divided by this number to get the target size of the small queue.
const SMALL_SHARE: u64 = 10;
/// The maximum value of an entry's access counter.
const USES_MAX: u8 = 3;
/// The number of hits that an entry needs in the small queue to be promoted to the main queue.
const USES_TO_MAIN: u8 = 2;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Queue {
    #[default]
    Small,
    Main,
}

#[derive(Clone, Copy, Debug, Default)]
struct QueuedEntry {
    key_hash: u64,
    weight_bytes: u32,
    uses: u8,
    queue: Queue,
}

/// The S3-FIFO eviction policy, which the [module docs](self) describe. It uses 24 bytes per slot, plus 16 to 32 bytes
/// per slot for the ghost queue.
#[derive(Clone, Debug)]
pub struct S3Fifo {
    chain: Chain<QueuedEntry>,
    small: List,
    pub(super) small_bytes: u64,
    small_bytes_target: u64,
    pub(super) main: List,
    ghost: Ghost,
}

impl S3Fifo {
    /// Creates a policy for a cache of `capacity_bytes`, in the same unit as the item weights.
    #[must_use]
    pub fn new(capacity_bytes: u64) -> Self {
        Self {
            chain: Chain::default(),
            small: List::default(),
            small_bytes: 0,
            small_bytes_target: capacity_bytes / SMALL_SHARE,
            main: List::default(),
            ghost: Ghost::default(),
        }
    }

    fn push_to_queue(&mut self, slot: Slot, queue: Queue) {
        let state = self.chain.state_mut(slot);
        state.queue = queue;
        match queue {
            Queue::Small => {
                self.small_bytes += u64::from(state.weight_bytes);
                self.chain.push_newest(&mut self.small, slot);
            }
            Queue::Main => self.chain.push_newest(&mut self.main, slot),
        }
    }

    fn remove_from_queue(&mut self, slot: Slot) {
        let state = self.chain.state(slot);
        match state.queue {
            Queue::Small => {
                self.small_bytes -= u64::from(state.weight_bytes);
                self.chain.unlink(&mut self.small, slot);
            }
            Queue::Main => self.chain.unlink(&mut self.main, slot),
        }
    }

    /// Returns `slot`, the oldest entry of the small queue, as the victim if it has too few hits. Otherwise, promotes
    /// it to the main queue and returns `None`.
    fn try_evict_small(&mut self, slot: Slot) -> Option<Slot> {
        if self.chain.state(slot).uses < USES_TO_MAIN {
            return Some(slot);
        }
        self.remove_from_queue(slot);
        self.chain.state_mut(slot).uses = 0;
        self.push_to_queue(slot, Queue::Main);
        None
    }

    /// Returns `slot`, the oldest entry of the main queue, as the victim if its counter is 0. Otherwise, decrements the
    /// counter, requeues the entry and returns `None`.
    fn try_evict_main(&mut self, slot: Slot) -> Option<Slot> {
        let state = self.chain.state_mut(slot);
        if state.uses == 0 {
            return Some(slot);
        }
        state.uses -= 1;
        self.chain.move_to_newest(&mut self.main, slot);
        None
    }
}

impl EvictionPolicy for S3Fifo {
    fn name(&self) -> &'static str {
        "s3-fifo"
    }

    fn on_insert(&mut self, slot: Slot, item: Item, _now_ms: u64) {
        self.chain.initialize_slot(
            slot,
            QueuedEntry {
                key_hash: item.key_hash,
                weight_bytes: item.weight_bytes,
                uses: 0,
                queue: Queue::Small,
            },
        );
        self.ghost.reserve(self.chain.slot_capacity());
        let queue = match self.ghost.remove_if_recent(item.key_hash) {
            true => Queue::Main,
            false => Queue::Small,
        };
        self.push_to_queue(slot, queue);
    }

    #[inline]
    fn on_hit(&mut self, slot: Slot, _now_ms: u64) {
        let state = self.chain.state_mut(slot);
        if state.uses < USES_MAX {
            state.uses += 1;
        }
    }

    fn on_update(&mut self, slot: Slot, item: Item, now_ms: u64) {
        self.on_hit(slot, now_ms);
        let state = self.chain.state_mut(slot);
        let before = core::mem::replace(&mut state.weight_bytes, item.weight_bytes);
        if state.queue == Queue::Small {
            self.small_bytes -= u64::from(before);
            self.small_bytes += u64::from(item.weight_bytes);
        }
    }

    fn on_remove(&mut self, slot: Slot) {
        self.remove_from_queue(slot);
    }

    fn on_evict(&mut self, slot: Slot) {
        let state = self.chain.state(slot);
        if state.queue == Queue::Small {
            self.ghost.record_eviction(state.key_hash);
        }
        self.remove_from_queue(slot);
    }

    fn victim(&mut self, _incoming: Item, _now_ms: u64) -> Option<Slot> {
        // The loop terminates, because each iteration shrinks the small queue or decrements a counter in the main
        // queue.
        loop {
            let small_is_full = self.small_bytes >= self.small_bytes_target;
            let found = match (self.small.oldest(), self.main.oldest()) {
                (Some(slot), _) if small_is_full => self.try_evict_small(slot),
                (_, Some(slot)) => self.try_evict_main(slot),
                (Some(slot), None) => self.try_evict_small(slot),
                (None, None) => return None,
            };
            if found.is_some() {
                return found;
            }
        }
    }

    fn len(&self) -> usize {
        self.small.len() + self.main.len()
    }
}
