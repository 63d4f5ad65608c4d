//! Hot slots: direct pointers from an open SSTable to its cached blocks.
//!
//! A normal [cache](super) hit loads four CPU cache lines in sequence before it reaches the block: the hash index
//! entry, the slot, the eviction policy's state and the reference count. To avoid that, an SSTable whose blocks are
//! numbered keeps one *hot slot* per block, which points at the parsed block. A block is *hot* while its hot slot is
//! set.
//!
//! ```text
//! HotSlots = { block, accessed }*   indexed by block number; owned by the SSTable's reader
//!              ^      |
//!              |      +-> checked when the policy picks the block for eviction:
//!              |          an accessed block is reported to the policy as a hit instead
//!              +-- set on a cache hit, cleared on eviction
//! ```
//!
//! Hot slots are set and cleared under the lock of the shard that holds the block. A hot slot therefore never points at
//! an evicted block, and hot blocks count toward the cache's capacity. Readers take no lock.
//!
//! A hot slot is set on the block's first cache hit, not on insertion, so a block that is read only once costs nothing
//! here. The policy sees the first hit directly and the second through the accessed bit. That is precise enough,
//! because two hits promote a block to S3-FIFO's main queue.

use core::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Weak};

use arc_swap::{ArcSwapOption, Guard};

use super::shard::TOUCHED_BYTES;
use crate::vfs::pages::prefetch;

/// The memory charged for each block of an open SSTable, cached or not, in bytes. 32-bit targets use the same figure so
/// that their caches hold the same blocks.
pub(crate) const HOT_SLOT_BYTES: usize = 16;

/// The accessed bit of a hot slot. Reads set the bit, and the eviction policy clears it when it checks the slot.
const WAS_READ: usize = 1;

#[derive(Debug)]
struct HotSlot<B> {
    block: ArcSwapOption<B>,
    /// The address of the block's data, with the [`WAS_READ`] flag in the lowest bit. The address is used only for
    /// prefetching, so a stale value is harmless.
    hint: AtomicUsize,
}

/// Direct pointers from one open SSTable to its cached blocks, indexed by block number. `B` is the parsed block type.
#[derive(Debug)]
pub(crate) struct HotSlots<B> {
    slots: Box<[HotSlot<B>]>,
}

impl<B> HotSlots<B> {
    /// Creates `count` empty hot slots, one per block.
    pub(crate) fn new(count: usize) -> Self {
        const { assert!(size_of::<HotSlot<B>>() <= HOT_SLOT_BYTES) };
        let empty = || HotSlot {
            block: ArcSwapOption::empty(),
            hint: AtomicUsize::new(0),
        };
        Self {
            slots: (0..count).map(|_| empty()).collect(),
        }
    }

    /// Returns block `number` if its hot slot is set. If `touch` is true, also marks the block as accessed for the
    /// eviction policy.
    #[inline]
    pub(crate) fn load(&self, number: u32, touch: bool) -> Option<Guard<Option<Arc<B>>>> {
        let slot = self.slots.get(number as usize)?;
        let guard = slot.block.load();
        guard.as_ref()?;
        let hint = slot.hint.load(Ordering::Relaxed);
        prefetch(core::ptr::without_provenance::<u8>(hint), TOUCHED_BYTES);
        if touch && hint & WAS_READ == 0 {
            slot.hint.fetch_or(WAS_READ, Ordering::Relaxed);
        }
        Some(guard)
    }

    /// Prefetches the memory that a later [`load`](Self::load) of block `number` will access.
    #[inline]
    pub(crate) fn prefetch(&self, number: u32) {
        if let Some(guard) = self.load(number, false)
            && let Some(block) = &*guard
        {
            // An `Arc` stores its strong and weak counts just before the value, so prefetch those too.
            let counts = Arc::as_ptr(block).cast::<usize>().wrapping_sub(2);
            prefetch(counts, size_of::<(usize, usize, B)>() * 2);
        }
    }

    /// Stores `block` in hot slot `number`. The block must be in the cache, and the caller must hold its shard's lock.
    pub(super) fn set(&self, number: u32, block: Arc<B>, bytes: &[u8]) {
        if let Some(slot) = self.slots.get(number as usize) {
            let address = bytes.as_ptr().addr() & !WAS_READ;
            slot.hint.store(address, Ordering::Relaxed);
            slot.block.store(Some(block));
        }
    }
}

/// The operations that the cache needs on an SSTable's hot slots, with the block type erased.
trait ErasedHotSlots: Send + Sync {
    fn take_accessed_flag(&self, number: u32) -> bool;
    fn clear_slot(&self, number: u32);
}

impl<B: Send + Sync> ErasedHotSlots for HotSlots<B> {
    fn take_accessed_flag(&self, number: u32) -> bool {
        // A read that happens between checking and clearing the accessed bit is lost. That is acceptable, because the
        // bit is only an eviction hint.
        self.slots.get(number as usize).is_some_and(|slot| {
            let touched = slot.hint.load(Ordering::Relaxed) & WAS_READ != 0;
            if touched {
                slot.hint.fetch_and(!WAS_READ, Ordering::Relaxed);
            }
            touched
        })
    }

    fn clear_slot(&self, number: u32) {
        if let Some(slot) = self.slots.get(number as usize) {
            slot.block.store(None);
        }
    }
}

/// A back-reference from a cached block to the SSTable hot slot that points at the block.
#[derive(Default)]
pub(super) struct HotLink {
    /// The SSTable's hot slots, or `None` if no hot slot points at this block.
    slots: Option<Weak<dyn ErasedHotSlots>>,
    number: u32,
}

impl HotLink {
    pub(super) fn new<B: Send + Sync + 'static>(slots: &Arc<HotSlots<B>>, number: u32) -> Self {
        let slots: Weak<HotSlots<B>> = Arc::downgrade(slots);
        Self {
            slots: Some(slots),
            number,
        }
    }

    fn upgrade_slots(&self) -> Option<Arc<dyn ErasedHotSlots>> {
        self.slots.as_ref()?.upgrade()
    }

    /// Returns whether the block was read through its hot slot since the last call, and clears the accessed bit.
    pub(super) fn take_accessed_flag(&self) -> bool {
        self.upgrade_slots()
            .is_some_and(|links| links.take_accessed_flag(self.number))
    }

    /// Clears the hot slot that points at this block, if there is one, and resets the link.
    pub(super) fn unlink(&mut self) {
        if let Some(links) = self.upgrade_slots() {
            links.clear_slot(self.number);
        }
        self.slots = None;
    }
}

impl core::fmt::Debug for HotLink {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("HotLink")
            .field("number", &self.number)
            .field("is_set", &self.slots.is_some())
            .finish()
    }
}
