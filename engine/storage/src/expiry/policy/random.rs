//! Random eviction: the baseline that shows how much other policies gain from tracking accesses.

use super::{EvictionPolicy, Item, Scope, Slot};
use crate::base::rng::Rng;
use crate::expiry::members::SlotSet;

/// Evicts a uniformly random entry from those in its scope.
#[derive(Clone, Debug)]
pub struct Random {
    scope: Scope,
    members: SlotSet,
    rng: Rng,
}

impl Random {
    /// Creates a policy that uses `rng` to pick victims from the entries in `scope`.
    #[must_use]
    pub fn new(scope: Scope, rng: Rng) -> Self {
        Self {
            scope,
            members: SlotSet::default(),
            rng,
        }
    }
}

impl EvictionPolicy for Random {
    fn name(&self) -> &'static str {
        "random"
    }

    fn on_insert(&mut self, slot: Slot, item: Item, _now_ms: u64) {
        if self.scope.includes_item(item) {
            self.members.insert(slot);
        }
    }

    fn on_hit(&mut self, _slot: Slot, _now_ms: u64) {}

    fn on_update(&mut self, slot: Slot, item: Item, _now_ms: u64) {
        match self.scope.includes_item(item) {
            true => self.members.insert(slot),
            false => self.members.remove(slot),
        };
    }

    fn on_remove(&mut self, slot: Slot) {
        self.members.remove(slot);
    }

    fn victim(&mut self, _incoming: Item, _now_ms: u64) -> Option<Slot> {
        self.members.random_member(&mut self.rng)
    }

    fn len(&self) -> usize {
        self.members.len()
    }
}
