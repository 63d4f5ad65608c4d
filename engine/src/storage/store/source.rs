//! The one cursor type of the store's merges: over a memtable, or over the tables of a run.

use core::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use crate::Result;
use crate::storage::cursor::{EntryCursor, SeekStage};
use crate::storage::entry::{Entry, Sequence};
use crate::storage::levels::SortedRun;
use crate::storage::memtable::MemtableCursor;
use crate::storage::merge::{Bounds, RunCursor};
use crate::storage::table::{FillCache, TableCursor, TableHandle};

/// See the module.
#[expect(
    clippy::large_enum_variant,
    reason = "a box would cost an allocation for each run of each scan"
)]
#[derive(Debug)]
pub(super) enum MergeSource {
    Memtable(MemtableCursor),
    Run(RunCursor<Arc<TableHandle>, TableCursor>),
}

impl MergeSource {
    /// The tables of `run` at `within`.
    pub(super) fn run(
        run: &Arc<SortedRun<Arc<TableHandle>>>,
        within: Range<usize>,
        fill: FillCache,
    ) -> Self {
        let read: fn(&Arc<TableHandle>) -> Result<TableCursor> = match fill {
            FillCache::Yes => |table| Ok(TableCursor::new(table.reader_arc()?, FillCache::Yes)),
            FillCache::No => |table| Ok(TableCursor::new(table.passing_reader()?, FillCache::No)),
        };
        Self::Run(RunCursor::new(Arc::clone(run), within, read))
    }

    /// Makes it ready for a range within `bounds`.
    pub(super) fn restrict(&mut self, bounds: &Bounds) {
        let Self::Run(cursor) = self else { return };
        let within = cursor.run().range_touching(bounds.from(), bounds.to());
        // The table cache stays in charge of what is open, whether a cursor was parked or not.
        let is_still_open = |table: &Arc<TableHandle>, open: &TableCursor| {
            !within.is_empty() && table.is_read_by(open.table())
        };
        cursor.close_unless(is_still_open);
        cursor.restrict(within);
    }

    /// Lets go of its blocks. For a run in which a table is open, returns how often that was read.
    pub(super) fn rest(&mut self) -> Option<u64> {
        let Self::Run(cursor) = self else { return None };
        let reads = cursor.open_mut()?.rest();
        // The next range most likely begins in another.
        let is_alone = cursor.run().tables().len() == 1;
        cursor.close_unless(|_, _| is_alone);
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
