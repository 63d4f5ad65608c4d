//! Storage for cache entries: a slab, and a hash index from keys to slots.

use crate::base::hash::hash64_with;
use crate::expiry::Slot;
use crate::expiry::policy::Item;
use crate::expiry::slots::SlotMap;

/// The estimated memory overhead of an entry in addition to its key and value, in bytes. It covers 40 bytes for the
/// slot, 16 to 32 for the index, 8 to 44 for the eviction policy, 24 for the timing wheel if the entry has a TTL, and
/// 16 for the allocator. It also allows for spare capacity in vectors that have just doubled.
pub const ENTRY_OVERHEAD_BYTES: usize = 160;

/// One key and its value.
#[derive(Debug)]
pub(super) struct CacheEntry {
    /// The key followed by the value, so that an entry needs only one allocation.
    bytes: Box<[u8]>,
    key_bytes: u32,
    key_hash: u64,
    pub(super) deadline_ms: u64,
}

fn concat_key_value(key: &[u8], value: &[u8]) -> Box<[u8]> {
    [key, value].concat().into_boxed_slice()
}

impl CacheEntry {
    fn key(&self) -> &[u8] {
        &self.bytes[..self.key_bytes as usize]
    }

    pub(super) fn value(&self) -> &[u8] {
        &self.bytes[self.key_bytes as usize..]
    }

    pub(super) fn weight_bytes(&self) -> u32 {
        (self.bytes.len() + ENTRY_OVERHEAD_BYTES) as u32
    }
}

#[derive(Debug)]
pub(super) struct Entries {
    slots: SlotMap<Option<CacheEntry>>,
    /// The seed for hashing keys, which prevents clients from choosing keys that collide.
    hash_seed: u64,
}

impl Entries {
    pub(super) fn new(hash_seed: u64) -> Self {
        Self {
            slots: SlotMap::new(),
            hash_seed,
        }
    }

    pub(super) fn len(&self) -> usize {
        self.slots.len()
    }

    #[inline]
    pub(super) fn hash(&self, key: &[u8]) -> u64 {
        hash64_with(self.hash_seed, key)
    }

    #[inline]
    pub(super) fn find_slot(&self, key_hash: u64, key: &[u8]) -> Option<Slot> {
        let is_it =
            |entry: &Option<CacheEntry>| entry.as_ref().is_some_and(|entry| entry.key() == key);
        self.slots.find(key_hash, is_it)
    }

    /// Returns whether `slot` holds an entry.
    pub(super) fn contains(&self, slot: Slot) -> bool {
        self.slots[slot].is_some()
    }

    #[inline]
    pub(super) fn get(&self, slot: Slot) -> &CacheEntry {
        self.slots[slot]
            .as_ref()
            .expect("the cache slot must be occupied")
    }

    /// Adds an entry and returns its slot. The key must not be present yet.
    pub(super) fn insert(&mut self, item: Item, key: &[u8], value: &[u8]) -> Slot {
        let entry = CacheEntry {
            bytes: concat_key_value(key, value),
            key_bytes: key.len() as u32,
            key_hash: item.key_hash,
            deadline_ms: item.deadline_ms,
        };
        self.slots.insert(item.key_hash, Some(entry))
    }

    /// Replaces the value and expiration time of the entry in `slot`.
    pub(super) fn replace(&mut self, slot: Slot, key: &[u8], value: &[u8], deadline_ms: u64) {
        let entry = self.slots[slot]
            .as_mut()
            .expect("the cache slot must be occupied");
        entry.bytes = concat_key_value(key, value);
        entry.deadline_ms = deadline_ms;
    }

    pub(super) fn remove(&mut self, slot: Slot) {
        self.slots.remove(self.get(slot).key_hash, slot);
    }
}
