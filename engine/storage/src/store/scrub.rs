//! Scrubbing: reads every SSTable in full and verifies it, to detect corruption.

use super::Store;
use crate::describe::{FileId, TableMeta};
use crate::table::{ChecksumScan, table_file_name};
use crate::{Error, Result};

/// The result of a scrub: how much data was verified, and which SSTables are corrupt.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScrubReport {
    /// The number of SSTables checked.
    pub tables: u64,
    /// The total size of the SSTables checked, in bytes.
    pub bytes: u64,
    /// The number of entries in the SSTables checked.
    pub entries: u64,
    /// One message for each corrupt file, with its name and the error.
    pub damage: Vec<String>,
}

impl ScrubReport {
    /// Adds the SSTable described by `meta` to the totals, and records the error if its verification failed.
    pub(super) fn record_table_result(&mut self, meta: &TableMeta, checked: Result<()>) {
        if let Err(why) = checked {
            let name = table_file_name(meta.id);
            self.damage.push(format!("{name}: {why}"));
        }
        self.tables += 1;
        self.bytes += meta.bytes;
        self.entries += meta.entries;
    }
}

/// The position of an incremental scrub of one store. It keeps no file open, so it never delays the deletion of an
/// SSTable. See [`Store::scrub_step`].
#[derive(Clone, Debug, Default)]
pub struct ScrubCursor {
    /// The SSTables that the current pass has yet to verify, or `None` between passes. The last one is in progress.
    pending: Option<Vec<FileId>>,
    scan: ChecksumScan,
    /// The store's number of damage reports when the pass began, or `None` if a step of the pass has failed.
    reports_at_start: Option<u64>,
}

/// Like [`Store::first_corruption`], but forgets the damage after a pass of [`Store::scrub_step`] during which neither
/// the scrub nor any other read has found any. That happens if a disk fails only for a while.
#[must_use]
pub fn current_corruption(store: &Store) -> Option<String> {
    let counters = &store.tables.cache.context().counters;
    counters.current_damage().detail.clone()
}

impl Store {
    /// Returns the first damage that a read, a compaction or [`scrub_step`](Self::scrub_step) has found in an SSTable
    /// since the store was opened, starting with the file's name. This costs one atomic load.
    #[must_use]
    pub fn first_corruption(&self) -> Option<&str> {
        self.tables.cache.context().counters.first_corruption()
    }

    /// Reads about `budget_bytes` of one SSTable, bypassing the block cache, and verifies the file's checksums when it
    /// reaches the end. The caller limits the rate by spacing its calls.
    ///
    /// Returns the number of bytes read, or `None` at the end of a pass. A pass covers the SSTables that existed at its
    /// start, and the next call starts a new one.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] with the file's name if the SSTable is damaged, or an I/O error if it can't be
    /// read. In both cases, the next call continues with the next SSTable.
    pub fn scrub_step(&self, cursor: &mut ScrubCursor, budget_bytes: u64) -> Result<Option<u64>> {
        let counters = &self.tables.cache.context().counters;
        if cursor.pending.is_none() {
            cursor.reports_at_start = Some(counters.current_damage().reports);
        }
        let view = self.views.load_full();
        let tables = || view.levels.tables().map(|(_, table)| table);
        let pending = cursor
            .pending
            .get_or_insert_with(|| tables().map(|table| table.meta().id).collect());
        while let Some(id) = pending.pop() {
            let before = core::mem::take(&mut cursor.scan);
            // A compaction may have replaced the SSTable.
            let Some(table) = tables().find(|table| table.meta().id == id) else {
                continue;
            };
            let after = before
                .checksum_next_chunk(table, budget_bytes)
                .map_err(|error| {
                    cursor.reports_at_start = None;
                    counters.record_corruption(id, &error);
                    match error {
                        Error::Corruption { detail } => {
                            Error::corruption(format!("{}: {detail}", table_file_name(id)))
                        }
                        other => other,
                    }
                })?;
            if after.offset < table.meta().bytes {
                pending.push(id);
                cursor.scan = after;
            }
            return Ok(Some(after.offset - before.offset));
        }
        cursor.pending = None;
        let mut damage = counters.current_damage();
        if cursor.reports_at_start == Some(damage.reports) {
            damage.detail = None;
        }
        Ok(None)
    }

    /// Reads every SSTable from disk, bypassing the block cache, and verifies its blocks, key order, filter, metadata
    /// and file checksum. After each SSTable, `progress` is called with the bytes verified so far and the total; it can
    /// return `false` to stop early.
    ///
    /// # Errors
    /// An SSTable that is corrupt or can't be read is listed in the report instead of causing an error.
    pub fn verify(&self, mut progress: impl FnMut(u64, u64) -> bool) -> Result<ScrubReport> {
        let view = self.views.load_full();
        let tables: Vec<_> = view.levels.tables().map(|(_, table)| table).collect();
        let all: u64 = tables.iter().map(|table| table.meta().bytes).sum();
        let mut report = ScrubReport::default();
        for table in tables {
            let meta = table.meta();
            let read = table.reader_arc();
            report.record_table_result(meta, read.and_then(|reader| reader.verify(&mut |_| {})));
            if !progress(report.bytes, all) {
                break;
            }
        }
        Ok(report)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::base::rng::Rng;
    use crate::storage::{Options, scrub};
    use crate::vfs::{MemoryDisk, Vfs};

    fn store_with_two_tables() -> (MemoryDisk, Store) {
        let disk = MemoryDisk::new();
        let store = Store::open(Arc::new(disk.clone()), Options::small()).unwrap();
        for table in 0..2 {
            for key in 0..20 {
                store.put(&[key, table], &[key; 9]).unwrap();
            }
            store.flush().unwrap();
        }
        (disk, store)
    }

    fn finish_pass(store: &Store, cursor: &mut ScrubCursor) -> Result<u64> {
        let mut total = 0;
        while let Some(bytes) = store.scrub_step(cursor, 64)? {
            assert!(bytes < 200, "a step read {bytes} bytes");
            total += bytes;
        }
        Ok(total)
    }

    #[test]
    fn each_pass_reads_every_byte_and_tolerates_a_compaction() {
        let ((_, store), mut cursor) = (store_with_two_tables(), ScrubCursor::default());
        let size = || store.verify(|_, _| true).unwrap().bytes;
        assert_eq!(finish_pass(&store, &mut cursor), Ok(size()));
        assert_eq!(store.scrub_step(&mut cursor, 64), Ok(Some(64)));
        store.compact(b"", None).unwrap();
        assert_eq!(finish_pass(&store, &mut cursor), Ok(0));
        assert_eq!(finish_pass(&store, &mut cursor), Ok(size()));
        assert_eq!(store.first_corruption(), None);
    }

    #[test]
    fn scrubs_reads_and_compactions_record_the_damaged_file() {
        let mut found = [0; 3];
        for seed in 0..900 {
            let (disk, store) = store_with_two_tables();
            disk.flip_bit(&mut Rng::from_seed(seed));
            let report = scrub(&(Arc::new(disk) as Arc<dyn Vfs>), |_, _| true);
            let Some(expected) = report.ok().and_then(|mut report| report.damage.pop()) else {
                continue;
            };
            let way = seed as usize % 3;
            let has_failed = match way {
                0 => finish_pass(&store, &mut ScrubCursor::default()).is_err(),
                1 => (0..40).any(|key| store.get(&[key / 2, key % 2]).is_err()),
                _ => store.compact(b"", None).is_err(),
            };
            assert!(has_failed || way > 0, "seed {seed}");
            let file = store
                .first_corruption()
                .and_then(|text| text.split(':').next());
            assert_eq!(file, expected.split(':').next().filter(|_| has_failed));
            found[way] += u32::from(has_failed);
        }
        assert!(found.iter().all(|count| *count > 5), "{found:?}");
    }
}
