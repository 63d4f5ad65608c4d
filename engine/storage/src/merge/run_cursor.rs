//! A concatenating cursor over the non-overlapping SSTables of one [`SortedRun`].
//!
//! Each SSTable is opened when the cursor enters it and released when the cursor leaves, so a short scan opens only
//! one. An SSTable's key range can extend past its entries because of range tombstones. In that case, the cursor
//! continues with the next SSTable.

use core::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use crate::Result;
use crate::cursor::{EntryCursor, SeekStage};
use crate::entry::{Entry, Sequence};
use crate::levels::SortedRun;

#[cfg(test)]
mod tests;

/// A cursor over the SSTables of one sorted run. `T` is the SSTable type, and `C` is the cursor type for a single
/// SSTable.
#[derive(Debug)]
pub struct RunCursor<T, C> {
    run: Arc<SortedRun<T>>,
    /// The indexes of the SSTables in `run` that this cursor iterates over.
    within: Range<usize>,
    read: fn(&T) -> Result<C>,
    /// The index of the SSTable that the `open` cursor is reading.
    at: usize,
    open: Option<C>,
}

impl<T, C: EntryCursor> RunCursor<T, C> {
    /// Creates an unpositioned cursor over the SSTables of `run` whose indexes are in `within`. `read` is called to
    /// open each SSTable when the cursor reaches it.
    #[must_use]
    pub fn new(run: Arc<SortedRun<T>>, within: Range<usize>, read: fn(&T) -> Result<C>) -> Self {
        Self {
            run,
            within,
            read,
            at: 0,
            open: None,
        }
    }

    /// Returns the sorted run that this cursor iterates over.
    pub(crate) fn sorted_run(&self) -> &SortedRun<T> {
        &self.run
    }

    /// Returns the cursor of the currently open SSTable, if any.
    pub(crate) fn current_table_cursor_mut(&mut self) -> Option<&mut C> {
        self.open.as_mut()
    }

    /// Releases the currently open SSTable, unless `keep` returns true for that SSTable and its cursor.
    pub(crate) fn close_table_unless(&mut self, keep: impl FnOnce(&T, &C) -> bool) {
        let is_kept = |open: &C| keep(&self.run.tables()[self.at], open);
        if !self.open.as_ref().is_some_and(is_kept) {
            self.open = None;
        }
    }

    /// Limits the cursor to the SSTables whose indexes are in `within`.
    pub(crate) fn restrict_to_tables(&mut self, within: Range<usize>) {
        self.within = within;
    }

    /// Opens the SSTable at index `at` if needed, and positions its cursor by calling `place`. Returns whether the
    /// cursor is on an entry.
    #[inline]
    fn open_table_and_seek(
        &mut self,
        at: usize,
        place: impl FnOnce(&mut C) -> Result<()>,
    ) -> Result<bool> {
        let cursor = match &mut self.open {
            Some(open) if self.at == at => open,
            open => {
                *open = None;
                open.insert((self.read)(&self.run.tables()[at])?)
            }
        };
        self.at = at;
        place(cursor)?;
        Ok(cursor.entry().is_some())
    }

    /// Moves to the first entry of the first non-empty SSTable at or after index `at`.
    fn seek_first_from(&mut self, at: usize) -> Result<()> {
        for at in at..self.within.end {
            if self.open_table_and_seek(at, C::seek_first)? {
                return Ok(());
            }
        }
        self.open = None;
        Ok(())
    }

    /// Moves to the last entry of the last non-empty SSTable before index `end`.
    fn seek_last_before(&mut self, end: usize) -> Result<()> {
        for at in (self.within.start..end).rev() {
            if self.open_table_and_seek(at, C::seek_last)? {
                return Ok(());
            }
        }
        self.open = None;
        Ok(())
    }

    #[cold]
    fn seek_next_table(&mut self) -> Result<()> {
        self.seek_first_from(self.at + 1)
    }

    #[cold]
    fn seek_previous_table(&mut self) -> Result<()> {
        self.seek_last_before(self.at)
    }
}

impl<T, C: EntryCursor> EntryCursor for RunCursor<T, C> {
    fn seek_first(&mut self) -> Result<()> {
        self.seek_first_from(self.within.start)
    }

    fn seek_last(&mut self) -> Result<()> {
        self.seek_last_before(self.within.end)
    }

    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()> {
        let mut stages = SeekStage::ALL.into_iter();
        stages.try_for_each(|stage| self.seek_stage(stage, key, sequence))
    }

    #[inline]
    fn seek_stage(&mut self, stage: SeekStage, key: &[u8], sequence: Sequence) -> Result<()> {
        let at = match stage {
            SeekStage::Block => self.run.seek(key).max(self.within.start),
            _ if self.open.is_some() => self.at,
            _ => return Ok(()),
        };
        if at >= self.within.end {
            self.open = None;
            return Ok(());
        }
        let stands =
            self.open_table_and_seek(at, |cursor| cursor.seek_stage(stage, key, sequence))?;
        if stands || stage != SeekStage::Stand {
            return Ok(());
        }
        self.seek_first_from(at + 1)
    }

    fn seek_before(&mut self, key: &[u8]) -> Result<()> {
        let end = self.run.seek_before(key).min(self.within.end);
        if end <= self.within.start {
            self.open = None;
            return Ok(());
        }
        let at = end - 1;
        if self.open_table_and_seek(at, |cursor| cursor.seek_before(key))? {
            return Ok(());
        }
        self.seek_last_before(at)
    }

    #[inline]
    fn next(&mut self) -> Result<()> {
        if let Some(open) = &mut self.open {
            open.next()?;
            if open.entry().is_none() {
                return self.seek_next_table();
            }
        }
        Ok(())
    }

    #[inline]
    fn prev(&mut self) -> Result<()> {
        if let Some(open) = &mut self.open {
            open.prev()?;
            if open.entry().is_none() {
                return self.seek_previous_table();
            }
        }
        Ok(())
    }

    #[inline(always)]
    fn entry(&self) -> Option<Entry<'_>> {
        self.open.as_ref()?.entry()
    }

    #[inline]
    fn value(&self) -> Bytes {
        self.open
            .as_ref()
            .map_or_else(Bytes::new, EntryCursor::value)
    }
}
