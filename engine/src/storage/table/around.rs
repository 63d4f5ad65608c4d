//! Reading around a block that is missed, in a store that fits its cache.
//!
//! A disk takes little longer for eight blocks than for one. Where all data has room in memory, the other seven will be
//! wanted too and drive nothing out; where it has not, they would, and a miss reads its block alone.
//!
//! Gets that begin with nothing in memory are 2.7 times as fast for it. Extents of 32 KiB bought less, larger ones no more.

use core::sync::atomic::{AtomicU64, Ordering};

use super::index::Handle;
use crate::vfs::{File, FileAdvice};

/// What is read at a time, bytes.
const EXTENT_BYTES: u64 = 64 << 10;

/// The extents of one table that were asked for, a bit each: asking again would cost a system call for nothing.
#[derive(Debug)]
pub(super) struct AskedExtents(Box<[AtomicU64]>);

impl AskedExtents {
    pub(super) fn new(file_bytes: u64) -> Self {
        let words = file_bytes.div_ceil(EXTENT_BYTES * 64);
        Self((0..words).map(|_| AtomicU64::new(0)).collect())
    }

    /// Has the disk begin with the extent in which the block at `handle` begins, unless it has before.
    pub(super) fn ask(&self, file: &dyn File, handle: Handle) {
        let extent = handle.offset / EXTENT_BYTES;
        let (word, bit) = (self.0.get((extent / 64) as usize), 1 << (extent % 64));
        if word.is_some_and(|word| word.fetch_or(bit, Ordering::Relaxed) & bit == 0) {
            let offset = extent * EXTENT_BYTES;
            let bytes = EXTENT_BYTES.max(handle.end() - offset);
            file.advise(FileAdvice::ReadSoon { offset, bytes });
        }
    }
}
