//! Exact least recently used (LRU) eviction, which the sampled LRU policy approximates.

use super::{EvictionPolicy, Item, Slot};
use crate::expiry::chain::{Chain, List};

/// Evicts the least recently used entry. Each access moves the entry to the front of a linked list. This costs 8 bytes
/// per entry and writes to up to four cache lines per hit.
#[derive(Clone, Debug, Default)]
pub struct Lru {
    chain: Chain<()>,
    uses: List,
}

impl EvictionPolicy for Lru {
    fn name(&self) -> &'static str {
        "lru"
    }

    fn on_insert(&mut self, slot: Slot, _item: Item, _now_ms: u64) {
        self.chain.initialize_slot(slot, ());
        self.chain.push_newest(&mut self.uses, slot);
    }

    #[inline]
    fn on_hit(&mut self, slot: Slot, _now_ms: u64) {
        self.chain.move_to_newest(&mut self.uses, slot);
    }

    fn on_update(&mut self, slot: Slot, _item: Item, _now_ms: u64) {
        self.chain.move_to_newest(&mut self.uses, slot);
    }

    fn on_remove(&mut self, slot: Slot) {
        self.chain.unlink(&mut self.uses, slot);
    }

    fn victim(&mut self, _incoming: Item, _now_ms: u64) -> Option<Slot> {
        self.uses.oldest()
    }

    fn len(&self) -> usize {
        self.uses.len()
    }
}
