//! A pool of reusable block buffers, called *frames*, for large caches. A block is read or decompressed directly into a
//! frame and stays there while it is cached.
//!
//! ```text
//! slab (huge pages) --split--> frame --filled--> cached block --evicted, last reader dropped--> free list for its size
//!                                ^--------------------------------------------------------------'
//! ```
//!
//! With frames, a cache miss neither zeroes nor copies memory. A cache that is warming up takes one page fault per 256
//! blocks instead of two per block. Most of the gain comes from using huge pages.
//!
//! A huge-page fault can take milliseconds, so reads should not incur one. The first frames therefore use normal pages,
//! and background maintenance [pre-faults](FramePool::prefault_pages) the huge pages before reads need them.
//!
//! A frame's size never changes. If block sizes shift after the pool is fully allocated, blocks that fit no free frame
//! use the global allocator. In the worst case, the cache then uses twice its capacity.

use core::fmt;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::{Bytes, BytesMut};

use super::packed::{PACKED_BYTES_MAX, STEP_BYTES};
use crate::vfs::pages::{HUGE_PAGE_BYTES, prefer_huge_pages};

/// The size of a slab, in bytes. It is large enough that the allocator maps it directly from the OS without touching
/// its pages.
const SLAB_BYTES: usize = 32 << 20;
/// The maximum number of pre-faulted huge pages that the pool keeps ready.
const PAGES_READY_MAX: usize = 16;
/// The minimum cache capacity for using a frame pool, in bytes. In a smaller cache, a single huge page would be a large
/// fraction of the capacity.
pub(super) const FRAMED_CACHE_BYTES_MIN: usize = 16 << 20;

/// A callback that signals that background maintenance may have work to do.
pub(crate) type Listener = Arc<dyn Fn() + Send + Sync>;

/// The pool of reusable block buffers (frames) that belongs to one block cache.
pub(super) struct FramePool {
    free: Mutex<FreeFrames>,
    /// Called when the pool starts allocating from a new page, so that more pages can be pre-faulted.
    listener: OnceLock<Listener>,
}

#[derive(Debug)]
struct FreeFrames {
    /// The free lists, indexed by frame size in units of `STEP_BYTES`. Each list is LIFO, because a recently freed
    /// frame may still be in the CPU cache.
    by_size: [Vec<BytesMut>; PACKED_BYTES_MAX / STEP_BYTES + 1],
    /// The unused remainder of the page that new frames are allocated from.
    page: BytesMut,
    /// Pre-faulted pages to use once the current page runs out.
    ready: Vec<BytesMut>,
    /// The unused remainder of the newest slab.
    slab: BytesMut,
    /// The number of bytes that can still be allocated as new frames before the pool reaches its capacity.
    uncut_bytes: usize,
    /// The number of pages that the pool has started to allocate from. `begun_before` is the value at the previous
    /// `prefault_pages` call.
    begun: usize,
    begun_before: usize,
}

/// A buffer for one block. Its initial contents are unspecified.
#[derive(Debug)]
pub(crate) struct BlockFrame {
    memory: BytesMut,
    len: usize,
    /// The pool to return the buffer to on drop, or `None` if the buffer came from the global allocator.
    pool: Option<Arc<FramePool>>,
}

impl FramePool {
    pub(super) fn new(capacity_bytes: usize) -> Arc<Self> {
        let free = Mutex::new(FreeFrames {
            by_size: Default::default(),
            page: BytesMut::new(),
            ready: Vec::new(),
            slab: BytesMut::new(),
            uncut_bytes: capacity_bytes,
            begun: 0,
            begun_before: 0,
        });
        let listener = OnceLock::new();
        Arc::new(Self { free, listener })
    }

    pub(super) fn set_listener(&self, listener: Listener) {
        self.listener.get_or_init(|| listener);
    }

    fn lock_free_list(&self) -> MutexGuard<'_, FreeFrames> {
        self.free.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a frame for `len` bytes, or `None` if the pool is exhausted or `len` exceeds the largest frame size.
    pub(super) fn take_frame(self: &Arc<Self>, len: usize) -> Option<BlockFrame> {
        let mut free = self.lock_free_list();
        let begun = free.begun;
        let memory = free.take_frame(len.div_ceil(STEP_BYTES).max(1))?;
        let has_begun_another = begun > 0 && free.begun > begun;
        drop(free);
        if has_begun_another && let Some(listener) = self.listener.get() {
            listener();
        }
        Some(BlockFrame {
            memory,
            len,
            pool: Some(Arc::clone(self)),
        })
    }

    /// Pre-faults pages for upcoming reads. The target is twice the number of pages that reads have started using since
    /// the last call.
    pub(super) fn prefault_pages(&self) {
        let wanted = self.lock_free_list().plan_prefault_page_count();
        for _ in 0..wanted {
            let mut page = self.lock_free_list().take_untouched_page();
            // Write to the page to fault it in, without holding the lock. Filling the whole page also works when the OS
            // doesn't provide huge pages.
            page.fill(0);
            self.lock_free_list()
                .ready
                .push(core::hint::black_box(page));
        }
    }
}

impl fmt::Debug for FramePool {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FramePool").finish_non_exhaustive()
    }
}

impl FreeFrames {
    fn take_frame(&mut self, steps: usize) -> Option<BytesMut> {
        let fitting = self.by_size.get_mut(steps)?.pop();
        fitting
            .or_else(|| self.allocate_from_page(steps * STEP_BYTES))
            .or_else(|| self.by_size[steps..].iter_mut().find_map(Vec::pop))
    }

    fn allocate_from_page(&mut self, bytes: usize) -> Option<BytesMut> {
        self.uncut_bytes = self.uncut_bytes.checked_sub(bytes)?;
        if self.page.len() < bytes {
            self.page = match self.ready.pop() {
                Some(page) => page,
                None if self.begun == 0 => allocate_aligned(HUGE_PAGE_BYTES, STEP_BYTES),
                None => self.take_untouched_page(),
            };
            self.begun += 1;
        }
        Some(self.page.split_to(bytes))
    }

    fn take_untouched_page(&mut self) -> BytesMut {
        if self.slab.len() < HUGE_PAGE_BYTES {
            self.slab = allocate_aligned(SLAB_BYTES, HUGE_PAGE_BYTES);
            prefer_huge_pages(&self.slab);
        }
        self.slab.split_to(HUGE_PAGE_BYTES)
    }

    fn plan_prefault_page_count(&mut self) -> usize {
        let lately = self.begun - core::mem::replace(&mut self.begun_before, self.begun);
        let is_half_cut =
            self.begun > 1 || (self.begun == 1 && self.page.len() < HUGE_PAGE_BYTES / 2);
        let room = self.uncut_bytes.saturating_sub(self.page.len());
        let wanted = if is_half_cut { (2 * lately).max(2) } else { 0 };
        let pages = wanted
            .min(PAGES_READY_MAX)
            .min(room.div_ceil(HUGE_PAGE_BYTES));
        pages.saturating_sub(self.ready.len())
    }
}

/// Allocates a zeroed buffer of length `bytes` whose address is a multiple of `boundary`.
fn allocate_aligned(bytes: usize, boundary: usize) -> BytesMut {
    let mut memory = BytesMut::zeroed(bytes + boundary);
    let skipped = memory.as_ptr().align_offset(boundary);
    memory.split_off(skipped.min(boundary)).split_to(bytes)
}

impl BlockFrame {
    /// Allocates a frame of `len` bytes from the global allocator instead of the pool.
    pub(crate) fn from_heap(len: usize) -> Self {
        Self {
            memory: BytesMut::zeroed(len),
            len,
            pool: None,
        }
    }

    pub(super) fn is_pooled(&self) -> bool {
        self.pool.is_some()
    }

    pub(crate) fn truncate(&mut self, len: usize) {
        self.len = self.len.min(len);
    }

    /// Converts the frame into shared, immutable `Bytes`. A pooled frame returns to its pool when the last clone is
    /// dropped.
    pub(crate) fn freeze(mut self) -> Bytes {
        if self.is_pooled() {
            return Bytes::from_owner(self);
        }
        self.memory.truncate(self.len);
        core::mem::take(&mut self.memory).freeze()
    }
}

impl AsRef<[u8]> for BlockFrame {
    fn as_ref(&self) -> &[u8] {
        &self.memory[..self.len]
    }
}

impl AsMut<[u8]> for BlockFrame {
    fn as_mut(&mut self) -> &mut [u8] {
        &mut self.memory[..self.len]
    }
}

impl Drop for BlockFrame {
    fn drop(&mut self) {
        if let Some(pool) = &self.pool {
            let memory = core::mem::take(&mut self.memory);
            pool.lock_free_list().by_size[memory.len() / STEP_BYTES].push(memory);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_is_reused_only_after_its_last_reference_is_dropped() {
        let pool = FramePool::new(STEP_BYTES);
        let mut frame = pool.take_frame(3).expect("there is room for one");
        frame.as_mut().copy_from_slice(b"abc");
        let block = frame.freeze();
        let value = block.slice(1..);
        drop(block);
        assert!(pool.take_frame(3).is_none());
        assert_eq!(value, b"bc"[..]);
        drop(value);
        assert!(pool.take_frame(3).is_some());
    }

    #[test]
    fn pages_are_prefaulted_ahead_of_reads_within_the_capacity() {
        let pool = FramePool::new(5 * HUGE_PAGE_BYTES);
        let mut frames = Vec::new();
        let mut ready_after = |more: usize| {
            frames.extend((0..more).map_while(|_| pool.take_frame(8 << 10)));
            pool.prefault_pages();
            pool.lock_free_list().ready.len()
        };
        // One huge page holds 256 frames of 8 KiB.
        assert_eq!(ready_after(1), 0, "one get is no reason");
        assert_eq!(ready_after(200), 2);
        assert_eq!(ready_after(256), 2);
        assert_eq!(ready_after(512), 1, "the fifth is the last");
        assert_eq!(ready_after(1_000), 0);
        assert_eq!(frames.len(), 5 * 256);
    }

    #[test]
    fn the_maintenance_listener_is_notified_of_each_page_after_the_first() {
        let (pool, notifications) = (FramePool::new(5 * HUGE_PAGE_BYTES), Arc::new(Mutex::new(0)));
        let count = Arc::clone(&notifications);
        pool.set_listener(Arc::new(move || *count.lock().unwrap() += 1));
        let _frames: Vec<_> = (0..3 * 256).map(|_| pool.take_frame(8 << 10)).collect();
        assert_eq!(*notifications.lock().unwrap(), 2);
    }

    #[test]
    fn the_pool_stays_within_capacity_and_reuses_large_frames_for_small_blocks() {
        let pool = FramePool::new(10 * PACKED_BYTES_MAX);
        assert!(pool.take_frame(PACKED_BYTES_MAX + 1).is_none());
        let frames: Vec<_> = (0..20)
            .map_while(|_| pool.take_frame(PACKED_BYTES_MAX))
            .collect();
        assert_eq!(frames.len(), 10);
        drop(frames);
        let frames: Vec<_> = (0..20).map_while(|_| pool.take_frame(100)).collect();
        assert_eq!(frames.len(), 10);
        assert!(frames.iter().all(|frame| frame.as_ref().len() == 100));
    }
}
