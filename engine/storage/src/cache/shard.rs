//! One shard of the block cache: its blocks, their hash index and its memory accounting.

use std::sync::Arc;

use bytes::Bytes;

use super::hot::{HotLink, HotSlots};
use super::packed::packed_size_bytes;
use super::policy::Eviction;
use super::{BlockCacheStats, BlockKey, CachePolicy, ENTRY_OVERHEAD_BYTES};
use crate::Result;
use crate::expiry::NEVER_MS;
use crate::expiry::policy::{Item, Slot};
use crate::expiry::slots::SlotMap;
use crate::vfs::pages::prefetch;

/// A cached block and its key, aligned so that a hit reads the struct from a single CPU cache line.
#[derive(Debug, Default)]
#[repr(align(64))]
struct CachedBlock {
    key: BlockKey,
    bytes: Bytes,
}

/// Returns the number of bytes charged against the cache's capacity for a block of `len` bytes.
fn block_cost_bytes(len: usize) -> usize {
    packed_size_bytes(len).saturating_add(ENTRY_OVERHEAD_BYTES)
}

/// The number of bytes to prefetch from the start of a block. A search first reads the key-prefix and entry-offset
/// arrays stored there.
pub(super) const TOUCHED_BYTES: usize = 512;

/// Prefetches the first cache lines of a block in parallel. Otherwise, a search would load them one by one, and only
/// after the atomic increment of the reference count has completed.
#[inline]
fn prefetch_block(bytes: &[u8]) {
    prefetch(bytes.as_ptr(), TOUCHED_BYTES);
}

/// One shard of the block cache. Each shard is protected by its own mutex.
#[derive(Debug)]
pub(super) struct Shard {
    slots: SlotMap<CachedBlock>,
    /// For each cache slot, a link to the SSTable hot slot that points at the block. The links are stored apart from
    /// `slots` because a plain hit doesn't need them.
    links: Vec<HotLink>,
    policy: Eviction,
    bytes: usize,
    capacity_bytes: usize,
    hits: u64,
    misses: u64,
    inserts: u64,
    evictions: u64,
}

impl Shard {
    pub(super) fn new(capacity_bytes: usize, policy: &CachePolicy) -> Self {
        Self {
            slots: SlotMap::new(),
            links: Vec::new(),
            policy: Eviction::new(policy, capacity_bytes),
            bytes: 0,
            capacity_bytes,
            hits: 0,
            misses: 0,
            inserts: 0,
            evictions: 0,
        }
    }

    #[inline]
    fn find_slot(&self, key: BlockKey, hash: u64) -> Option<Slot> {
        self.slots.find(hash, |block| block.key == key)
    }

    /// Looks up a block and counts the hit or miss. A hit is also reported to the eviction policy.
    #[inline]
    fn find_slot_and_record_access(&mut self, key: BlockKey, hash: u64) -> Option<Slot> {
        let Some(slot) = self.find_slot(key, hash) else {
            self.misses = self.misses.wrapping_add(1);
            return None;
        };
        self.hits = self.hits.wrapping_add(1);
        self.policy.on_hit(slot);
        Some(slot)
    }

    #[inline]
    pub(super) fn get(&mut self, key: BlockKey, hash: u64) -> Option<Bytes> {
        let slot = self.find_slot_and_record_access(key, hash)?;
        let bytes = &self.slots[slot].bytes;
        prefetch_block(bytes);
        Some(bytes.clone())
    }

    /// Like [`get`](Self::get), but also parses the block and stores it in slot `number` of the SSTable's hot slots,
    /// `hot`.
    pub(super) fn get_and_fill_hot_slot<B: Send + Sync + 'static>(
        &mut self,
        key: BlockKey,
        hash: u64,
        (hot, number): (&Arc<HotSlots<B>>, u32),
        parse: impl FnOnce(Bytes) -> Result<B>,
    ) -> Option<Result<Arc<B>>> {
        let slot = self.find_slot_and_record_access(key, hash)?;
        let block = match parse(self.slots[slot].bytes.clone()) {
            Ok(block) => Arc::new(block),
            Err(error) => return Some(Err(error)),
        };
        // If the SSTable was closed and reopened, the previous reader's hot slot may still point at this block. Clear
        // that slot first.
        let link = &mut self.links[slot as usize];
        link.unlink();
        *link = HotLink::new(hot, number);
        hot.set(number, Arc::clone(&block), &self.slots[slot].bytes);
        Some(Ok(block))
    }

    /// Returns whether the shard holds the block, without counting a hit.
    #[cfg(test)]
    pub(super) fn holds(&self, key: BlockKey, hash: u64) -> bool {
        self.find_slot(key, hash).is_some()
    }

    pub(super) fn insert(&mut self, key: BlockKey, hash: u64, bytes: Bytes) {
        let cost = block_cost_bytes(bytes.len());
        let Ok(weight_bytes) = u32::try_from(cost) else {
            return;
        };
        if cost > self.capacity_bytes || self.find_slot(key, hash).is_some() {
            return;
        }
        let item = Item {
            key_hash: hash,
            weight_bytes,
            deadline_ms: NEVER_MS,
        };
        while self.bytes + cost > self.capacity_bytes {
            let links = &self.links;
            let touched = |slot: Slot| links[slot as usize].take_accessed_flag();
            let tries = self.links.len();
            let Some(victim) = self.policy.evict_for_incoming(item, tries, touched) else {
                return;
            };
            self.remove(victim);
        }
        self.bytes += cost;
        self.inserts += 1;
        let slot = self.slots.insert(hash, CachedBlock { key, bytes });
        if slot as usize == self.links.len() {
            self.links.push(HotLink::default());
        }
        self.policy.on_insert(slot, item);
    }

    /// Removes the block in `slot`, which the eviction policy has already evicted.
    fn remove(&mut self, slot: Slot) {
        self.links[slot as usize].unlink();
        let block = self.slots.remove(self.slots[slot].key.hash(), slot);
        self.bytes -= block_cost_bytes(block.bytes.len());
        self.evictions += 1;
    }

    pub(super) fn add_to_stats(&self, sum: &mut BlockCacheStats) {
        sum.bytes += self.bytes as u64;
        sum.blocks += self.slots.len() as u64;
        sum.hits += self.hits;
        sum.misses += self.misses;
        sum.inserts += self.inserts;
        sum.evictions += self.evictions;
    }
}
