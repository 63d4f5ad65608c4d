//! Read-around on block cache misses, for stores that fit entirely in the cache.
//!
//! Reading eight adjacent blocks from disk takes little longer than reading one. If all data fits in memory, the other
//! seven will probably be needed and won't evict anything, so reading them early speeds up lookups on a cold cache. In
//! a larger store, they would evict useful data, so a miss reads only its own block.

use core::sync::atomic::{AtomicU64, Ordering};

use super::index::Handle;
use crate::vfs::{File, FileAdvice};

/// The size of an extent, the aligned file region that one read-around hint covers, in bytes.
const EXTENT_BYTES: u64 = 64 << 10;

/// A bitmap of the SSTable's 64 KiB extents that the OS has already been asked to prefetch. It avoids repeating the
/// system call.
#[derive(Debug)]
pub(super) struct PrefetchedExtents(Box<[AtomicU64]>);

impl PrefetchedExtents {
    pub(super) fn new(file_bytes: u64) -> Self {
        let words = file_bytes.div_ceil(EXTENT_BYTES * 64);
        Self((0..words).map(|_| AtomicU64::new(0)).collect())
    }

    /// Asks the OS to prefetch the extent that contains the start of the block at `handle`, unless that extent was
    /// already requested.
    pub(super) fn prefetch_extent(&self, file: &dyn File, handle: Handle) {
        let extent = handle.offset / EXTENT_BYTES;
        let (word, bit) = (self.0.get((extent / 64) as usize), 1 << (extent % 64));
        if word.is_some_and(|word| word.fetch_or(bit, Ordering::Relaxed) & bit == 0) {
            let offset = extent * EXTENT_BYTES;
            let bytes = EXTENT_BYTES.max(handle.end_offset() - offset);
            file.advise(FileAdvice::ReadSoon { offset, bytes });
        }
    }
}
