//! Store statistics: sizes, counters, and the amplification factors that lesson 5 computes.

use super::Store;
use crate::cache::BlockCacheStats;
use crate::describe::TableMeta;
use crate::entry::Sequence;
use crate::levels::{Describe, Levels};
use crate::options::Options;
use crate::table::TableCounts;

/// Statistics for one level of the LSM tree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct LevelStats {
    /// The number of sorted runs in the level.
    pub runs: u64,
    /// The number of SSTables in the level.
    pub tables: u64,
    /// The total size of the level's SSTable files, in bytes.
    pub bytes: u64,
    /// The total size of the level's keys and values before prefix and block compression, in bytes.
    pub raw_bytes: u64,
    /// The portion of [`raw_bytes`](Self::raw_bytes) that is in the level's oldest sorted run.
    pub oldest_raw_bytes: u64,
    /// The number of entries in the level, including tombstones.
    pub entries: u64,
    /// The number of point tombstones in the level.
    pub deletes: u64,
    /// The number of range tombstones in the level.
    pub range_deletes: u64,
}

impl LevelStats {
    pub(super) fn from_levels<T: Describe>(levels: &Levels<T>) -> Vec<Self> {
        (0..=levels.deepest().unwrap_or(0))
            .map(|level| {
                let mut stats = Self::default();
                for run in levels.level(level) {
                    stats.runs += 1;
                    stats.oldest_raw_bytes = 0;
                    for meta in run.tables().iter().map(Describe::meta) {
                        stats.tables += 1;
                        stats.bytes += meta.bytes;
                        stats.raw_bytes += meta.raw_bytes;
                        stats.oldest_raw_bytes += meta.raw_bytes;
                        stats.entries += meta.entries;
                        stats.deletes += meta.deletes;
                        stats.range_deletes += meta.range_deletes;
                    }
                }
                stats
            })
            .collect()
    }
}

/// A store's current sizes, and its counters since it was opened.
///
/// ```
/// use std::sync::Arc;
/// use kvorum::storage::{Options, Store};
/// use kvorum::vfs::MemoryDisk;
///
/// let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
/// for number in 0..1_000_u32 {
///     store.put(&number.to_be_bytes(), &[7; 100])?;
/// }
/// store.flush()?;
/// let stats = store.stats();
/// assert_eq!((stats.writes, stats.user_bytes), (1_000, 104_000));
/// assert_eq!((stats.flushes, stats.runs()), (1, 1));
/// // Each byte is written once to the WAL and once to an SSTable.
/// assert!((2.0..3.0).contains(&stats.write_amplification()));
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct StoreStats {
    /// Per-level statistics, starting with level 0.
    pub levels: Vec<LevelStats>,
    /// The memory used by the active and sealed memtables, in bytes.
    pub memtable_bytes: u64,
    /// The number of entries in the active and sealed memtables.
    pub memtable_entries: u64,
    /// The number of sealed (immutable) memtables waiting to be flushed.
    pub memtables_sealed: u64,
    /// The highest sequence number visible to readers.
    pub last_sequence: u64,
    /// The number of open snapshots.
    pub snapshots: u64,
    /// The number of operations (puts and deletes) written.
    pub writes: u64,
    /// The total size of the keys and values that callers have written, in bytes.
    pub user_bytes: u64,
    /// The number of bytes written to the WAL.
    pub log_bytes: u64,
    /// The number of fsyncs of WAL segments.
    pub log_syncs: u64,
    /// The number of memtables flushed.
    pub flushes: u64,
    /// The number of SSTable bytes written by flushes.
    pub flush_bytes: u64,
    /// The number of completed compactions.
    pub compactions: u64,
    /// The number of bytes read by compactions.
    pub compaction_read_bytes: u64,
    /// The number of bytes written by compactions.
    pub compaction_write_bytes: u64,
    /// The number of SSTables moved to a lower level without being rewritten (trivial moves).
    pub tables_moved: u64,
    /// The number of SSTables that compaction deleted outright, without merging them.
    pub tables_dropped: u64,
    /// The number of flush and compaction jobs that failed. Failed jobs are retried.
    pub job_failures: u64,
    /// The number of writes that were throttled and had to do some flush or compaction work first.
    pub stalls_slow: u64,
    /// The number of writes that were blocked by a write stall.
    pub stalls_stop: u64,
    /// Counters for SSTable lookups, such as Bloom filter checks and false positives.
    pub reads: TableCounts,
    /// Block cache statistics.
    pub cache: BlockCacheStats,
    /// The memory used by the filters and indexes that open SSTables pin, in bytes.
    pub pinned_bytes: u64,
    /// The number of WAL frames replayed when the store was opened.
    pub recovered_frames: u64,
    /// The number of bytes discarded from the WAL's torn tail when the store was opened.
    pub torn_bytes: u64,
    /// Whether the store rejects writes because an fsync failed.
    pub poisoned: bool,
}

impl StoreStats {
    /// Returns the most commonly used statistics as `(name, value)` pairs.
    pub fn name_value_pairs(&self) -> impl Iterator<Item = (&'static str, u64)> {
        let entries = self.levels.iter().map(|level| level.entries);
        [
            ("runs", self.runs()),
            ("table_bytes", self.table_bytes()),
            ("table_entries", entries.sum()),
            ("memtable_bytes", self.memtable_bytes),
            ("memtable_entries", self.memtable_entries),
            ("snapshots", self.snapshots),
            ("writes", self.writes),
            ("user_bytes", self.user_bytes),
            ("log_bytes", self.log_bytes),
            ("log_syncs", self.log_syncs),
            ("flushes", self.flushes),
            ("flush_bytes", self.flush_bytes),
            ("compactions", self.compactions),
            ("compaction_read_bytes", self.compaction_read_bytes),
            ("compaction_write_bytes", self.compaction_write_bytes),
            ("cache_hits", self.cache.hits),
            ("cache_misses", self.cache.misses),
        ]
        .into_iter()
    }

    /// Returns the total size of all SSTables, in bytes.
    #[must_use]
    pub fn table_bytes(&self) -> u64 {
        self.levels.iter().map(|level| level.bytes).sum()
    }

    /// Returns the number of sorted runs, all of which a lookup may have to search after the memtables.
    #[must_use]
    pub fn runs(&self) -> u64 {
        self.levels.iter().map(|level| level.runs).sum()
    }

    /// Returns the bytes written to disk (by the WAL, flushes and compactions) per byte written by callers. Returns 0
    /// before the first write.
    #[must_use]
    pub fn write_amplification(&self) -> f64 {
        let written = self.log_bytes + self.flush_bytes + self.compaction_write_bytes;
        ratio(written, self.user_bytes)
    }

    /// Like [`write_amplification`](Self::write_amplification), but excludes the WAL. The flush contributes about 1,
    /// and compaction accounts for the rest.
    #[must_use]
    pub fn table_write_amplification(&self) -> f64 {
        ratio(
            self.flush_bytes + self.compaction_write_bytes,
            self.user_bytes,
        )
    }

    /// Estimates space amplification as the uncompressed size of all sorted runs divided by that of the oldest run. The
    /// minimum is 1.
    ///
    /// This assumes that every newer entry overwrites one in the oldest run, so it is an upper bound unless most of the
    /// oldest run has been deleted.
    #[must_use]
    pub fn space_amplification(&self) -> f64 {
        space_amplification(&self.levels)
    }

    /// Returns the fraction of Bloom filter checks for absent keys that were false positives, or 0 if there have been
    /// no such checks.
    #[must_use]
    pub fn filter_false_positive_rate(&self) -> f64 {
        let absent = self.reads.filter_negatives + self.reads.filter_false_positives;
        ratio(self.reads.filter_false_positives, absent)
    }
}

pub(super) fn space_amplification(levels: &[LevelStats]) -> f64 {
    let oldest = levels.iter().rev().find(|level| level.raw_bytes > 0);
    let all: u64 = levels.iter().map(|level| level.raw_bytes).sum();
    oldest.map_or(1.0, |level| ratio(all, level.oldest_raw_bytes))
}

/// Returns the total size of the SSTables' Bloom filters, in bytes.
///
/// # Errors
/// Returns an error if an SSTable can't be opened.
pub fn filter_bytes(store: &Store) -> crate::Result<u64> {
    let mut bytes = 0;
    for (_, table) in store.views.load_full().levels.tables() {
        bytes += table.reader()?.filter_bytes();
    }
    Ok(bytes)
}

fn ratio(part: u64, whole: u64) -> f64 {
    if whole == 0 {
        return 0.0;
    }
    part as f64 / whole as f64
}

impl Store {
    /// Returns the options that the store was opened with.
    #[must_use]
    pub fn options(&self) -> &Options {
        &self.env.options
    }

    /// Returns the highest sequence number visible to readers.
    #[must_use]
    pub fn visible_sequence(&self) -> Sequence {
        self.views.visible_sequence()
    }

    /// Returns whether the store rejects writes because of a disk failure. Reopening the store clears this state.
    #[must_use]
    pub fn is_poisoned(&self) -> bool {
        self.env.is_poisoned()
    }

    /// Returns the store's current counters and sizes.
    #[must_use]
    pub fn stats(&self) -> StoreStats {
        let view = self.views.load_full();
        let levels = LevelStats::from_levels(&view.levels);
        let sealed = view.sealed.iter().map(|sealed| &sealed.memtable);
        let memtables: Vec<_> = core::iter::once(&view.active).chain(sealed).collect();
        let counters = &self.env.counters;
        let context = self.tables.cache.context();
        StoreStats {
            levels,
            memtable_bytes: memtables
                .iter()
                .map(|memtable| memtable.bytes() as u64)
                .sum(),
            memtable_entries: memtables
                .iter()
                .map(|memtable| memtable.entries() as u64)
                .sum(),
            memtables_sealed: view.sealed.len() as u64,
            last_sequence: self.visible_sequence(),
            snapshots: self.snapshots.count() as u64,
            writes: counters.writes.get(),
            user_bytes: counters.user_bytes.get(),
            log_bytes: counters.log_bytes.get(),
            log_syncs: counters.log_syncs.get(),
            flushes: counters.flushes.get(),
            flush_bytes: counters.flush_bytes.get(),
            compactions: counters.compactions.get(),
            compaction_read_bytes: counters.compaction_read_bytes.get(),
            compaction_write_bytes: counters.compaction_write_bytes.get(),
            tables_moved: counters.moves.get(),
            tables_dropped: counters.tables_dropped.get(),
            job_failures: counters.job_failures.get(),
            stalls_slow: counters.stalls_slow.get(),
            stalls_stop: counters.stalls_stop.get(),
            reads: context.counters.counts(),
            cache: context.cache.stats(),
            pinned_bytes: self.tables.cache.pinned_bytes(),
            recovered_frames: counters.recovered_frames.get(),
            torn_bytes: counters.torn_bytes.get(),
            poisoned: self.is_poisoned(),
        }
    }

    /// Returns the metadata of every SSTable, grouped by level and then by sorted run.
    #[must_use]
    pub fn table_layout(&self) -> Vec<Vec<Vec<TableMeta>>> {
        let levels = &self.views.load_full().levels;
        let runs = |level| {
            let runs = levels.level(level).iter();
            runs.map(|run| run.tables().iter().map(Describe::meta).cloned().collect())
        };
        (0..=levels.deepest().unwrap_or(0))
            .map(|level| runs(level).collect())
            .collect()
    }

    /// Returns a human-readable summary of the levels and their sorted runs.
    #[must_use]
    pub fn levels_text(&self) -> String {
        self.views.load().levels.to_text()
    }
}

/// Runs `read` without adding its lookups to the statistics. No other thread may use the store meanwhile.
pub fn without_read_statistics<T>(store: &Store, read: impl FnOnce() -> T) -> T {
    let context = store.tables.cache.context();
    context.counters.without_counting(read)
}
