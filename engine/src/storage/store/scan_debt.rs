//! What scans have paid for runs that a merge would have spared them.
//!
//! No filter helps a scan: it seeks in every run. Merging all into one would end that, and is wasted on a store that is
//! only written. So scans run up a debt, in bytes that could have been merged in the time that they lost, and a merge
//! begins once the debt covers it: renting until one has paid the price of buying (LevelDB's seek compaction).

use core::sync::atomic::{AtomicU64, Ordering};

use crate::storage::striped::StripedCounts;

/// A scan that had to read from a file counts so many times one that found all in the cache.
const UNCACHED_FACTOR: u64 = 16;

/// The debt of one store.
#[derive(Debug)]
pub(super) struct ScanDebt {
    /// What a seek in one run too many adds, bytes.
    seek_bytes: u64,
    owed: StripedCounts<1>,
    paid: AtomicU64,
}

impl ScanDebt {
    pub(super) fn new(seek_bytes: usize) -> Self {
        Self {
            seek_bytes: seek_bytes as u64,
            owed: StripedCounts::default(),
            paid: AtomicU64::new(0),
        }
    }

    /// Counts a scan that sought in so many `runs`, and read so many blocks from files.
    #[inline]
    pub(super) fn count_scan(&self, runs: u64, blocks_read: u64) {
        let factor = if blocks_read > 0 { UNCACHED_FACTOR } else { 1 };
        if runs > 1 {
            self.owed.add(0, (runs - 1) * factor * self.seek_bytes);
        }
    }

    /// What is owed now, bytes.
    pub(super) fn bytes(&self) -> u64 {
        let paid = self.paid.load(Ordering::Relaxed);
        self.owed.sum(0).wrapping_sub(paid)
    }

    /// Takes `bytes` off what is owed. One thread at a time pays.
    pub(super) fn pay(&self, bytes: u64) {
        self.paid.fetch_add(bytes, Ordering::Relaxed);
    }
}
