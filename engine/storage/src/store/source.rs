//! The input cursor type for scans, flushes and compactions.

use core::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use crate::Result;
use crate::cursor::{EntryCursor, SeekStage};
use crate::entry::{Entry, Sequence};
use crate::levels::SortedRun;
use crate::memtable::MemtableCursor;
use crate::merge::{Bounds, RunCursor};
use crate::table::{FillCache, TableCursor, TableHandle};

/// One input of a merge: a cursor over either a memtable or the SSTables of a sorted run.
#[expect(
    clippy::large_enum_variant,
    reason = "boxing would add an allocation per sorted run to every scan"
)]
#[derive(Debug)]
pub(super) enum MergeSource {
    Memtable(MemtableCursor),
    Run(RunCursor<Arc<TableHandle>, TableCursor>),
}

impl MergeSource {
    /// Creates a cursor over the SSTables of `run` whose indexes are in `within`.
    pub(super) fn for_run(
        run: &Arc<SortedRun<Arc<TableHandle>>>,
        within: Range<usize>,
        fill: FillCache,
    ) -> Self {
        let read: fn(&Arc<TableHandle>) -> Result<TableCursor> = match fill {
            FillCache::Yes => |table| Ok(TableCursor::new(table.reader_arc()?, FillCache::Yes)),
            FillCache::No => |table| Ok(TableCursor::new(table.one_pass_reader()?, FillCache::No)),
        };
        Self::Run(RunCursor::new(Arc::clone(run), within, read))
    }

    /// Prepares the cursor for a new scan by limiting it to the SSTables that overlap `bounds`.
    pub(super) fn restrict_to_bounds(&mut self, bounds: &Bounds) {
        let Self::Run(cursor) = self else { return };
        let within = cursor
            .sorted_run()
            .range_touching(bounds.from(), bounds.to());
        // A reused cursor keeps its SSTable open only if the table cache still has the same reader open, so that the
        // cache stays in control of the open files.
        let is_still_open = |table: &Arc<TableHandle>, open: &TableCursor| {
            !within.is_empty() && table.is_current_reader(open.table())
        };
        cursor.close_table_unless(is_still_open);
        cursor.restrict_to_tables(within);
    }

    /// Releases the blocks that the cursor has pinned. If the cursor had an SSTable open, returns the number of reads
    /// from that file.
    pub(super) fn release_blocks(&mut self) -> Option<u64> {
        let Self::Run(cursor) = self else { return None };
        let reads = cursor.current_table_cursor_mut()?.release_blocks();
        // Close the SSTable unless it is the only one in the run, since the next scan will probably start in a
        // different one.
        let is_alone = cursor.sorted_run().tables().len() == 1;
        cursor.close_table_unless(|_, _| is_alone);
        Some(reads)
    }
}

macro_rules! each {
    ($self:ident, $cursor:ident => $call:expr) => {
        match $self {
            Self::Memtable($cursor) => $call,
            Self::Run($cursor) => $call,
        }
    };
}

impl EntryCursor for MergeSource {
    #[inline]
    fn seek_first(&mut self) -> Result<()> {
        each!(self, cursor => cursor.seek_first())
    }

    #[inline]
    fn seek_last(&mut self) -> Result<()> {
        each!(self, cursor => cursor.seek_last())
    }

    #[inline]
    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()> {
        each!(self, cursor => cursor.seek(key, sequence))
    }

    #[inline]
    fn seek_stage(&mut self, stage: SeekStage, key: &[u8], sequence: Sequence) -> Result<()> {
        each!(self, cursor => cursor.seek_stage(stage, key, sequence))
    }

    #[inline]
    fn seek_before(&mut self, key: &[u8]) -> Result<()> {
        each!(self, cursor => cursor.seek_before(key))
    }

    #[inline]
    fn next(&mut self) -> Result<()> {
        each!(self, cursor => cursor.next())
    }

    #[inline]
    fn prev(&mut self) -> Result<()> {
        each!(self, cursor => cursor.prev())
    }

    #[inline(always)]
    fn entry(&self) -> Option<Entry<'_>> {
        each!(self, cursor => cursor.entry())
    }

    #[inline]
    fn value(&self) -> Bytes {
        each!(self, cursor => cursor.value())
    }
}
