//! Statistics on SSTable filter checks and block reads, and the damage that reads have found.

use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use super::table_file_name;
use crate::Error;
use crate::describe::FileId;
use crate::striped::StripedCounts;

/// Thread-safe read counters that are shared by all SSTables of a store.
#[derive(Debug, Default)]
pub struct TableCounters {
    counts: StripedCounts<6>,
    damage: OnceLock<String>,
    current_damage: Mutex<CurrentDamage>,
}

#[derive(Debug, Default)]
pub(crate) struct CurrentDamage {
    /// The first damage since the last scrub that found every SSTable intact.
    pub(crate) detail: Option<String>,
    /// The number of times that a read has found damage since the store was opened.
    pub(crate) reports: u64,
}

/// The indexes of the I/O counters. Indexes 0 to 3 count the [`FilterOutcome`] variants.
const BLOCKS_READ: usize = 4;
const BLOCK_BYTES_READ: usize = 5;

/// A point-in-time copy of the values in [`TableCounters`]. Block cache hits and misses are reported separately, by the
/// [cache](crate::cache::BlockCacheStats).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TableCounts {
    /// The number of times that an SSTable's filter was checked for a key.
    pub filter_checks: u64,
    /// The number of filter checks that ruled out the key, so that the SSTable wasn't searched.
    pub filter_negatives: u64,
    /// The number of filter checks that matched a key that the SSTable didn't contain.
    pub filter_false_positives: u64,
    /// The number of times that a lookup searched an SSTable's blocks, cached or not, because its filter matched or it
    /// had none. Dividing this by the number of lookups gives the read amplification.
    pub searches: u64,
    /// The number of file reads for data blocks and index partitions. A readahead counts as one read.
    pub blocks_read: u64,
    /// The number of bytes read from files for data blocks and index partitions, including readahead.
    pub block_bytes_read: u64,
}

/// The result of a filter check, classified by whether the key was really in the SSTable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FilterOutcome {
    Negative,
    TruePositive,
    FalsePositive,
    /// The SSTable has no filter, so it had to be searched.
    Unfiltered,
}

impl TableCounters {
    #[inline]
    pub(super) fn record_filter_outcome(&self, outcome: FilterOutcome) {
        self.counts.add(outcome as usize, 1);
    }

    pub(super) fn record_read(&self, blocks: u64, bytes: u64) {
        self.counts.add(BLOCKS_READ, blocks);
        self.counts.add(BLOCK_BYTES_READ, bytes);
    }

    /// Runs `read`, and then takes back all that was counted meanwhile.
    pub(crate) fn without_counting<T>(&self, read: impl FnOnce() -> T) -> T {
        let before: [u64; 6] = core::array::from_fn(|index| self.counts.sum(index));
        let result = read();
        for (index, count) in before.into_iter().enumerate() {
            let added = self.counts.sum(index) - count;
            self.counts.add(index, added.wrapping_neg());
        }
        result
    }

    /// Remembers `error` if it reports a corrupt SSTable.
    #[cold]
    pub(crate) fn record_corruption(&self, table: FileId, error: &Error) {
        if let Error::Corruption { detail } = error {
            let describe = || format!("{}: {detail}", table_file_name(table));
            self.damage.get_or_init(describe);
            let mut current = self.current_damage();
            current.reports += 1;
            current.detail.get_or_insert_with(describe);
        }
    }

    pub(crate) fn current_damage(&self) -> MutexGuard<'_, CurrentDamage> {
        self.current_damage
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn first_corruption(&self) -> Option<&str> {
        self.damage.get().map(String::as_str)
    }

    /// Returns the current counter values. Concurrent updates may or may not be included.
    #[must_use]
    pub fn counts(&self) -> TableCounts {
        let of = |outcome: FilterOutcome| self.counts.sum(outcome as usize);
        let filter_negatives = of(FilterOutcome::Negative);
        let filter_false_positives = of(FilterOutcome::FalsePositive);
        let positives = filter_false_positives + of(FilterOutcome::TruePositive);
        TableCounts {
            filter_checks: filter_negatives + positives,
            filter_negatives,
            filter_false_positives,
            searches: positives + of(FilterOutcome::Unfiltered),
            blocks_read: self.counts.sum(BLOCKS_READ),
            block_bytes_read: self.counts.sum(BLOCK_BYTES_READ),
        }
    }
}
