//! The CLOCK (second chance) eviction policy, which approximates LRU at the cost of FIFO (Corbato 1968, "A paging
//! experiment with the Multics system").

use super::{EvictionPolicy, Item, Slot};
use crate::expiry::chain::{Chain, List};

/// A FIFO queue with one reference bit per entry. A hit only sets the bit. To find a victim, the clock hand clears the
/// bit of each referenced entry and requeues it, until it reaches an entry whose bit is clear.
#[derive(Clone, Debug, Default)]
pub struct SecondChance {
    chain: Chain<bool>,
    queue: List,
}

impl EvictionPolicy for SecondChance {
    fn name(&self) -> &'static str {
        "clock"
    }

    fn on_insert(&mut self, slot: Slot, _item: Item, _now_ms: u64) {
        self.chain.initialize_slot(slot, false);
        self.chain.push_newest(&mut self.queue, slot);
    }

    #[inline]
    fn on_hit(&mut self, slot: Slot, _now_ms: u64) {
        *self.chain.state_mut(slot) = true;
    }

    fn on_update(&mut self, slot: Slot, _item: Item, now_ms: u64) {
        self.on_hit(slot, now_ms);
    }

    fn on_remove(&mut self, slot: Slot) {
        self.chain.unlink(&mut self.queue, slot);
    }

    fn victim(&mut self, _incoming: Item, _now_ms: u64) -> Option<Slot> {
        // Each iteration clears one bit, so the loop finds a victim by the second pass over the queue.
        loop {
            let slot = self.queue.oldest()?;
            let used = core::mem::take(self.chain.state_mut(slot));
            if !used {
                return Some(slot);
            }
            self.chain.move_to_newest(&mut self.queue, slot);
        }
    }

    fn len(&self) -> usize {
        self.queue.len()
    }
}
