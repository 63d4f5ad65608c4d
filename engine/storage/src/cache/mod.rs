//! The block cache: a size-bounded cache of uncompressed blocks, shared by all SSTables.
//!
//! Blocks are keyed by file ID and offset. A lookup returns a shared reference to the block rather than a copy. To
//! reduce lock contention, the cache is split into shards by key hash, each with its own lock.
//!
//! ```text
//! BlockCache = shard*                          a power of two, at most 64, each at least 512 KiB
//! shard      = index { hash -> slot }          the expiry module's `Slots`: open addressing, 8 bytes per bucket
//!              slots { file, offset, bytes }   one cache line each
//!              links { SSTable's hot slot }    the hot slot that points at the block, if any
//!              policy                          chooses the slot to evict
//! ```
//!
//! An open SSTable whose index is pinned in memory keeps direct pointers, called *hot slots*, to its cached blocks (see
//! `hot.rs`). Most hits therefore need neither a lock nor a hash lookup. A large cache also has its own pool of block
//! buffers (see `frames.rs`).
//!
//! Invariants:
//! - A shard never exceeds its part of the capacity. Each block is charged its allocated size (which [`packed`] rounds
//!   up) plus [`ENTRY_OVERHEAD_BYTES`].
//! - A block that is larger than a shard is not cached. A cache with capacity 0 stores nothing.
//! - A hot slot only points at a block that is in the cache, and at most one hot slot points at each block.
//! - The blocks of a deleted SSTable are never requested again, so normal eviction removes them.
//!
//! A hit spends most of its time on memory loads that can't overlap. Calls to the eviction policy use a `match` instead
//! of dynamic dispatch.

mod frames;
mod hot;
mod packed;
mod policy;
mod shard;
#[cfg(test)]
mod tests;

use core::fmt;
use core::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;

use crate::Result;
use crate::describe::FileId;
use crate::striped::StripedCounts;

pub(crate) use frames::{BlockFrame, Listener};
use frames::{FRAMED_CACHE_BYTES_MIN, FramePool};
pub(crate) use hot::{HOT_SLOT_BYTES, HotSlots};
pub(crate) use packed::PACKED_BYTES_MAX;
pub use packed::packed;
pub use policy::{CachePolicy, MakeEviction};
use shard::Shard;

/// The bookkeeping overhead charged for each cached block, in bytes. It covers the slot (64 bytes), the hot slot link
/// (24), the eviction policy's state (24 to 48), the hash index entry (16 to 32), the allocation header (24) and the
/// parsed block (80).
pub const ENTRY_OVERHEAD_BYTES: usize = 256;

const SHARDS_MAX: usize = 64;
const SHARD_BYTES_MIN: usize = 512 << 10;

/// The cache key of a block: its SSTable's file ID and its offset in that file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct BlockKey {
    pub(crate) file: FileId,
    pub(crate) offset: u64,
}

impl BlockKey {
    /// Hashes the file ID and offset with multiply and xor-shift steps, like MurmurHash3's finalizer. No seed is
    /// needed, because users can't choose either number.
    #[inline]
    fn hash(self) -> u64 {
        let mixed = self.file.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ self.offset;
        let mixed = (mixed ^ (mixed >> 32)).wrapping_mul(0xd6e8_feb8_6659_fd93);
        mixed ^ (mixed >> 32)
    }
}

/// Usage statistics for a [`BlockCache`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BlockCacheStats {
    /// The memory currently charged to cached blocks, in bytes.
    pub bytes: u64,
    /// The capacity of the cache, in bytes.
    pub capacity_bytes: u64,
    /// The number of blocks in the cache.
    pub blocks: u64,
    /// The number of lookups that found the block in the cache.
    pub hits: u64,
    /// The number of lookups that didn't find the block in the cache.
    pub misses: u64,
    /// The number of blocks inserted into the cache.
    pub inserts: u64,
    /// The number of blocks evicted to make room for other blocks.
    pub evictions: u64,
}

/// A shard aligned to 128 bytes to prevent false sharing, since CPUs fetch 64-byte cache lines in pairs.
#[repr(align(128))]
struct AlignedShard(Mutex<Shard>);

/// A size-bounded cache of uncompressed blocks, shared by all SSTables of a store.
///
/// ```
/// use bytes::Bytes;
/// use kvorum::storage::cache::{BlockCache, CachePolicy};
///
/// let cache = BlockCache::new(1 << 20, CachePolicy::default());
/// cache.insert(7, 4096, Bytes::from_static(b"a block"));
/// assert_eq!(cache.get(7, 4096).as_deref(), Some(b"a block".as_slice()));
/// assert_eq!(cache.get(7, 0), None);
/// ```
pub struct BlockCache {
    shards: Box<[AlignedShard]>,
    shard_mask: u64,
    capacity_bytes: usize,
    /// The pool of reusable block buffers, or `None` if the cache is too small to use one.
    frames: Option<Arc<FramePool>>,
    /// Whether the store's SSTables are small enough to fit in the cache all at once.
    is_roomy: AtomicBool,
    /// The number of hits served through an SSTable's hot slots, which bypass the shards and their counters.
    hot_hits: StripedCounts<1>,
}

impl BlockCache {
    /// Creates an empty cache with a capacity of `bytes` and the given eviction `policy`.
    #[must_use]
    pub fn new(bytes: usize, policy: CachePolicy) -> Self {
        let wanted = (bytes / SHARD_BYTES_MIN).clamp(1, SHARDS_MAX);
        let count = if wanted.is_power_of_two() {
            wanted
        } else {
            wanted.next_power_of_two() / 2
        };
        let shards = (0..count)
            .map(|_| AlignedShard(Mutex::new(Shard::new(bytes / count, &policy))))
            .collect();
        Self {
            shards,
            shard_mask: count as u64 - 1,
            capacity_bytes: bytes,
            frames: (bytes >= FRAMED_CACHE_BYTES_MIN).then(|| FramePool::new(bytes)),
            is_roomy: AtomicBool::new(false),
            hot_hits: StripedCounts::default(),
        }
    }

    /// Locks the shard that owns `hash`. Lock poisoning is ignored, because no shard operation can panic partway
    /// through an update.
    #[inline]
    fn lock_shard(&self, hash: u64) -> MutexGuard<'_, Shard> {
        let shard = &self.shards[(hash & self.shard_mask) as usize].0;
        shard.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the block at `offset` in `file`, or `None` if it is not cached.
    #[inline]
    #[must_use]
    pub fn get(&self, file: FileId, offset: u64) -> Option<Bytes> {
        let key = BlockKey { file, offset };
        let hash = key.hash();
        self.lock_shard(hash).get(key, hash)
    }

    /// Like [`get`](Self::get), but on a hit also parses the block and stores it in the SSTable's hot slot `hot`, so
    /// that later reads need no lock.
    #[inline(never)]
    pub(crate) fn get_and_fill_hot_slot<B: Send + Sync + 'static>(
        &self,
        file: FileId,
        offset: u64,
        hot: (&Arc<HotSlots<B>>, u32),
        parse: impl FnOnce(Bytes) -> Result<B>,
    ) -> Option<Result<Arc<B>>> {
        let key = BlockKey { file, offset };
        let hash = key.hash();
        self.lock_shard(hash)
            .get_and_fill_hot_slot(key, hash, hot, parse)
    }

    /// Records a cache hit that was served through an SSTable's hot slot, bypassing the shards.
    #[inline]
    pub(crate) fn count_hot_hit(&self) {
        self.hot_hits.add(0, 1);
    }

    /// Returns whether the block is cached, without counting a hit.
    #[cfg(test)]
    pub(crate) fn holds(&self, file: FileId, offset: u64) -> bool {
        let key = BlockKey { file, offset };
        let hash = key.hash();
        self.lock_shard(hash).holds(key, hash)
    }

    /// Caches `bytes` as the block at `offset` in `file`, evicting other blocks to make room. Does nothing if the block
    /// is already cached, since SSTables are immutable.
    pub fn insert(&self, file: FileId, offset: u64, bytes: Bytes) {
        let key = BlockKey { file, offset };
        let hash = key.hash();
        self.lock_shard(hash).insert(key, hash, bytes);
    }

    /// Records whether the store's SSTables, which total `bytes`, would all fit in the cache.
    pub(crate) fn update_fits_all_tables(&self, bytes: u64) {
        let is_roomy = bytes <= self.capacity_bytes as u64;
        self.is_roomy.store(is_roomy, Ordering::Relaxed);
    }

    /// Returns whether all of the store's SSTables would fit in the cache.
    pub(crate) fn fits_all_tables(&self) -> bool {
        self.is_roomy.load(Ordering::Relaxed)
    }

    /// Returns a buffer of `len` bytes to read or decompress a block into, taken from the pool if possible.
    pub(crate) fn allocate_frame(&self, len: usize) -> BlockFrame {
        let pooled = self.frames.as_ref().and_then(|pool| pool.take_frame(len));
        pooled.unwrap_or_else(|| BlockFrame::from_heap(len))
    }

    /// Registers `listener` to be called when [`prefault_frames`](Self::prefault_frames) has work to do.
    pub(crate) fn set_listener(&self, listener: Listener) {
        if let Some(pool) = &self.frames {
            pool.set_listener(listener);
        }
    }

    /// Pre-faults buffer pool memory so that upcoming block reads don't take page faults.
    pub(crate) fn prefault_frames(&self) {
        if let Some(pool) = &self.frames {
            pool.prefault_pages();
        }
    }

    /// Like [`insert`](Self::insert), but takes the block in a `BlockFrame` buffer and returns the block's bytes.
    pub(crate) fn insert_frame(&self, file: FileId, offset: u64, frame: BlockFrame) -> Bytes {
        let is_packable = frame.as_ref().len() <= PACKED_BYTES_MAX;
        let bytes = match is_packable && !frame.is_pooled() {
            true => packed(frame.as_ref()),
            false => frame.freeze(),
        };
        self.insert(file, offset, bytes.clone());
        bytes
    }

    /// Returns the capacity of the cache, in bytes.
    #[must_use]
    pub fn capacity_bytes(&self) -> usize {
        self.capacity_bytes
    }

    /// Returns statistics summed over all shards. Shards are locked one at a time, so the result is not an atomic
    /// snapshot.
    #[must_use]
    pub fn stats(&self) -> BlockCacheStats {
        let mut sum = BlockCacheStats {
            capacity_bytes: self.capacity_bytes as u64,
            hits: self.hot_hits.sum(0),
            ..BlockCacheStats::default()
        };
        for index in 0..self.shards.len() as u64 {
            self.lock_shard(index).add_to_stats(&mut sum);
        }
        sum
    }
}

impl fmt::Debug for BlockCache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BlockCache")
            .field("shards", &self.shards.len())
            .field("stats", &self.stats())
            .finish()
    }
}
