//! Scan debt: tracks the time that scans waste on extra sorted runs, in order to trigger compaction.
//!
//! Bloom filters don't help a scan, so it must seek in every run. Compacting everything into one run removes that cost,
//! but is wasted work on a write-only store. Each scan therefore adds to a debt, measured as the number of bytes that
//! could have been compacted in the time the scan lost. A compaction starts once the debt covers its size. This is the
//! rent-or-buy strategy of LevelDB's seek compaction.

use core::sync::atomic::{AtomicU64, Ordering};

use crate::striped::StripedCounts;

/// The cost of a scan that had to read from disk, relative to one served entirely from the block cache.
const UNCACHED_FACTOR: u64 = 16;

/// The accumulated cost of scans seeking in extra sorted runs, measured in bytes of compaction work.
#[derive(Debug)]
pub(super) struct ScanDebt {
    /// The debt added for each run beyond the first that a scan seeks in, in bytes.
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

    /// Adds the cost of a scan that did a seek in `runs` sorted runs and read `blocks_read` blocks from disk.
    #[inline]
    pub(super) fn add_scan_cost(&self, runs: u64, blocks_read: u64) {
        let factor = if blocks_read > 0 { UNCACHED_FACTOR } else { 1 };
        if runs > 1 {
            self.owed.add(0, (runs - 1) * factor * self.seek_bytes);
        }
    }

    /// Returns the outstanding scan debt, in bytes.
    pub(super) fn bytes(&self) -> u64 {
        let paid = self.paid.load(Ordering::Relaxed);
        self.owed.sum(0).wrapping_sub(paid)
    }

    /// Raises the outstanding debt to at least `bytes`.
    pub(super) fn raise_to(&self, bytes: u64) {
        self.owed.add(0, bytes.saturating_sub(self.bytes()));
    }

    /// Subtracts `bytes` from the outstanding scan debt. Only one thread may call this at a time.
    pub(super) fn reduce(&self, bytes: u64) {
        self.paid.fetch_add(bytes, Ordering::Relaxed);
    }
}
