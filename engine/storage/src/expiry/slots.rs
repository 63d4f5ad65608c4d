//! A slab for cache entries, with reusable numbered slots and lookup by key hash.

use core::ops::{Index, IndexMut};

use super::Slot;
use super::slot_index::SlotIndex;

/// A slab of values that are indexed by key hash. A free slot holds `T::default()`.
#[derive(Debug)]
pub(crate) struct SlotMap<T> {
    values: Vec<T>,
    free: Vec<Slot>,
    index: SlotIndex,
}

impl<T: Default> SlotMap<T> {
    pub(crate) fn new() -> Self {
        Self {
            values: Vec::new(),
            free: Vec::new(),
            index: SlotIndex::new(),
        }
    }

    /// Returns the number of occupied slots.
    pub(crate) fn len(&self) -> usize {
        self.values.len() - self.free.len()
    }

    /// Returns the slot stored under `hash` whose value satisfies `is_it`.
    #[inline]
    pub(crate) fn find(&self, hash: u64, is_it: impl Fn(&T) -> bool) -> Option<Slot> {
        let values = &self.values;
        self.index.find(hash, |slot| is_it(&values[slot as usize]))
    }

    /// Stores `value` under `hash` and returns its slot. The value must not be in the map yet.
    pub(crate) fn insert(&mut self, hash: u64, value: T) -> Slot {
        let slot = match self.free.pop() {
            Some(slot) => {
                self.values[slot as usize] = value;
                slot
            }
            None => {
                self.values.push(value);
                self.values.len() as Slot - 1
            }
        };
        self.index.add(hash, slot);
        slot
    }

    /// Frees `slot` and returns its value. `hash` must be the hash that the value was inserted with.
    pub(crate) fn remove(&mut self, hash: u64, slot: Slot) -> T {
        self.index.remove(hash, slot);
        self.free.push(slot);
        core::mem::take(&mut self.values[slot as usize])
    }
}

impl<T> Index<Slot> for SlotMap<T> {
    type Output = T;

    #[inline]
    fn index(&self, slot: Slot) -> &T {
        &self.values[slot as usize]
    }
}

impl<T> IndexMut<Slot> for SlotMap<T> {
    fn index_mut(&mut self, slot: Slot) -> &mut T {
        &mut self.values[slot as usize]
    }
}
