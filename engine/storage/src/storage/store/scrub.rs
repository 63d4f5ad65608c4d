//! Scrubbing: reads every SSTable in full and verifies it, to detect corruption.

use super::Store;
use crate::Result;
use crate::storage::describe::TableMeta;
use crate::storage::table::table_file_name;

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
    pub(super) fn add(&mut self, meta: &TableMeta, checked: Result<()>) {
        if let Err(why) = checked {
            let name = table_file_name(meta.id);
            self.damage.push(format!("{name}: {why}"));
        }
        self.tables += 1;
        self.bytes += meta.bytes;
        self.entries += meta.entries;
    }
}

impl Store {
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
            report.add(meta, read.and_then(|reader| reader.verify(&mut |_| {})));
            if !progress(report.bytes, all) {
                break;
            }
        }
        Ok(report)
    }
}
