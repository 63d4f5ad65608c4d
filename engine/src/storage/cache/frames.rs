//! Frames: the memory of a large cache, in which a block is read or decompressed and then stays.
//!
//! ```text
//! slab (huge pages) --cut--> frame --filled--> block in the cache --evicted, last reader gone--> free, by its size
//!                              ^----------------------------------------------------------------'
//! ```
//!
//! So a miss clears no memory and copies nothing, and a cache that fills takes one page fault for 256 blocks in place of
//! two for each; with them a get is 1.3 times as fast and a scan 1.5 times, most of it by the huge pages.
//!
//! That one fault takes from 0.1 to 4 ms, so no read should meet it: the first frames lie in small pages, and upkeep
//! touches the huge ones [ahead](FramePool::prepare) of the reads. The first gets of 1 KiB values after a fill are
//! 1.6 times as fast for the touching, 1.2 times for waking upkeep alone; in a store that is only opened and read again
//! and again neither shows. The small pages take 0.3 ms off the first get, which is within the noise.
//!
//! A frame keeps the size that it was cut with. Where the sizes of blocks shift after all slabs were cut,
//! those that find no frame go to the allocator: at the worst the cache then takes twice its bytes.

use core::fmt;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::{Bytes, BytesMut};

use super::packed::{PACKED_BYTES_MAX, STEP_BYTES};
use crate::vfs::pages::{HUGE_PAGE_BYTES, prefer_huge_pages};

/// So large that an allocator takes it from the system untouched, bytes.
const SLAB_BYTES: usize = 32 << 20;
/// Huge pages that are touched before a frame is cut from them, at most.
const PAGES_READY_MAX: usize = 16;
/// A smaller cache has no frames: the first huge page would be a good part of it.
pub(super) const FRAMED_CACHE_BYTES_MIN: usize = 16 << 20;

/// Told when work may be due.
pub(crate) type Listener = Arc<dyn Fn() + Send + Sync>;

/// The frames of one cache.
pub(super) struct FramePool {
    free: Mutex<FreeFrames>,
    /// Told when a page was begun.
    listener: OnceLock<Listener>,
}

#[derive(Debug)]
struct FreeFrames {
    /// By size, in steps. The last one in is the first out: the processor may still have it.
    by_size: [Vec<BytesMut>; PACKED_BYTES_MAX / STEP_BYTES + 1],
    /// What is left of the page that frames are cut from.
    page: BytesMut,
    /// Touched, and next to be cut.
    ready: Vec<BytesMut>,
    /// What is left of the newest slab.
    slab: BytesMut,
    /// Bytes that may still be cut.
    uncut_bytes: usize,
    /// Pages that were begun: in all, and when upkeep last looked.
    begun: usize,
    begun_before: usize,
}

/// Room for one block. What it holds at first is of no meaning.
#[derive(Debug)]
pub(crate) struct BlockFrame {
    memory: BytesMut,
    len: usize,
    /// None where it comes from the allocator.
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

    pub(super) fn announce_to(&self, listener: Listener) {
        self.listener.get_or_init(|| listener);
    }

    fn free(&self) -> MutexGuard<'_, FreeFrames> {
        self.free.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A frame for `len` bytes, if there is one.
    pub(super) fn take(self: &Arc<Self>, len: usize) -> Option<BlockFrame> {
        let mut free = self.free();
        let begun = free.begun;
        let memory = free.take(len.div_ceil(STEP_BYTES).max(1))?;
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

    /// Touches the pages that reads will want next: twice as many as they began since the last call.
    pub(super) fn prepare(&self) {
        let wanted = self.free().pages_wanted();
        for _ in 0..wanted {
            let mut page = self.free().untouched_page();
            // Not under the lock. Where the system gives small pages only, these are touched too.
            page.fill(0);
            self.free().ready.push(core::hint::black_box(page));
        }
    }
}

impl fmt::Debug for FramePool {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FramePool").finish_non_exhaustive()
    }
}

impl FreeFrames {
    fn take(&mut self, steps: usize) -> Option<BytesMut> {
        let fitting = self.by_size.get_mut(steps)?.pop();
        fitting
            .or_else(|| self.cut(steps * STEP_BYTES))
            .or_else(|| self.by_size[steps..].iter_mut().find_map(Vec::pop))
    }

    fn cut(&mut self, bytes: usize) -> Option<BytesMut> {
        self.uncut_bytes = self.uncut_bytes.checked_sub(bytes)?;
        if self.page.len() < bytes {
            self.page = match self.ready.pop() {
                Some(page) => page,
                None if self.begun == 0 => aligned(HUGE_PAGE_BYTES, STEP_BYTES),
                None => self.untouched_page(),
            };
            self.begun += 1;
        }
        Some(self.page.split_to(bytes))
    }

    fn untouched_page(&mut self) -> BytesMut {
        if self.slab.len() < HUGE_PAGE_BYTES {
            self.slab = aligned(SLAB_BYTES, HUGE_PAGE_BYTES);
            prefer_huge_pages(&self.slab);
        }
        self.slab.split_to(HUGE_PAGE_BYTES)
    }

    fn pages_wanted(&mut self) -> usize {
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

/// So many zeros, from an address that is a multiple of `boundary` on.
fn aligned(bytes: usize, boundary: usize) -> BytesMut {
    let mut memory = BytesMut::zeroed(bytes + boundary);
    let skipped = memory.as_ptr().align_offset(boundary);
    memory.split_off(skipped.min(boundary)).split_to(bytes)
}

impl BlockFrame {
    /// One of `len` bytes from the allocator.
    pub(crate) fn allocated(len: usize) -> Self {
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

    /// Its bytes, to be shared. The frame is free again when the last share is dropped.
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
            pool.free().by_size[memory.len() / STEP_BYTES].push(memory);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_is_taken_again_only_when_its_last_reader_is_gone() {
        let pool = FramePool::new(STEP_BYTES);
        let mut frame = pool.take(3).expect("there is room for one");
        frame.as_mut().copy_from_slice(b"abc");
        let block = frame.freeze();
        let value = block.slice(1..);
        drop(block);
        assert!(pool.take(3).is_none());
        assert_eq!(value, b"bc"[..]);
        drop(value);
        assert!(pool.take(3).is_some());
    }

    #[test]
    fn pages_are_touched_ahead_of_reads_and_never_beyond_the_capacity() {
        let pool = FramePool::new(5 * HUGE_PAGE_BYTES);
        let mut frames = Vec::new();
        let mut ready_after = |more: usize| {
            frames.extend((0..more).map_while(|_| pool.take(8 << 10)));
            pool.prepare();
            pool.free().ready.len()
        };
        // A page holds 256.
        assert_eq!(ready_after(1), 0, "one get is no reason");
        assert_eq!(ready_after(200), 2);
        assert_eq!(ready_after(256), 2);
        assert_eq!(ready_after(512), 1, "the fifth is the last");
        assert_eq!(ready_after(1_000), 0);
        assert_eq!(frames.len(), 5 * 256);
    }

    #[test]
    fn upkeep_is_told_of_each_page_but_the_first() {
        let (pool, told) = (FramePool::new(5 * HUGE_PAGE_BYTES), Arc::new(Mutex::new(0)));
        let count = Arc::clone(&told);
        pool.announce_to(Arc::new(move || *count.lock().unwrap() += 1));
        let _frames: Vec<_> = (0..3 * 256).map(|_| pool.take(8 << 10)).collect();
        assert_eq!(*told.lock().unwrap(), 2);
    }

    #[test]
    fn frames_never_take_more_than_the_capacity_and_a_larger_one_serves_a_smaller_block() {
        let pool = FramePool::new(10 * PACKED_BYTES_MAX);
        assert!(pool.take(PACKED_BYTES_MAX + 1).is_none());
        let frames: Vec<_> = (0..20).map_while(|_| pool.take(PACKED_BYTES_MAX)).collect();
        assert_eq!(frames.len(), 10);
        drop(frames);
        let frames: Vec<_> = (0..20).map_while(|_| pool.take(100)).collect();
        assert_eq!(frames.len(), 10);
        assert!(frames.iter().all(|frame| frame.as_ref().len() == 100));
    }
}
