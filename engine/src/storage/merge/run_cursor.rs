//! The disjoint, sorted tables of one run as one cursor.
//!
//! A [`SortedRun`] comes in, with a way to open one of its tables; their entries go out in order. A table is opened when
//! the cursor enters it and let go when it leaves, so a short scan opens one. A table may hold no entry
//! in its range (its range deletes reach further than its entries): the cursor goes on to the next one.

use core::ops::Range;
use std::sync::Arc;

use bytes::Bytes;

use crate::Result;
use crate::storage::cursor::{EntryCursor, SeekStage};
use crate::storage::entry::{Entry, Sequence};
use crate::storage::levels::SortedRun;

#[cfg(test)]
mod tests;

/// A cursor over tables of a run, each of which gives a `C`.
#[derive(Debug)]
pub struct RunCursor<T, C> {
    run: Arc<SortedRun<T>>,
    /// The tables that it goes over.
    within: Range<usize>,
    read: fn(&T) -> Result<C>,
    /// The table that is open.
    at: usize,
    open: Option<C>,
}

impl<T, C: EntryCursor> RunCursor<T, C> {
    /// A cursor over the tables of `run` at `within`, which `read` opens one by one. Not placed yet.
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

    /// Its run.
    pub(crate) fn run(&self) -> &SortedRun<T> {
        &self.run
    }

    /// The cursor of the table that is open.
    pub(crate) fn open_mut(&mut self) -> Option<&mut C> {
        self.open.as_mut()
    }

    /// Lets go of the table that is open, unless `keep` says so of it and its cursor.
    pub(crate) fn close_unless(&mut self, keep: impl FnOnce(&T, &C) -> bool) {
        let is_kept = |open: &C| keep(&self.run.tables()[self.at], open);
        if !self.open.as_ref().is_some_and(is_kept) {
            self.open = None;
        }
    }

    /// Goes over the tables at `within` from now on.
    pub(crate) fn restrict(&mut self, within: Range<usize>) {
        self.within = within;
    }

    /// Opens table `at` unless it is, and places its cursor.
    #[inline]
    fn enter(&mut self, at: usize, place: impl FnOnce(&mut C) -> Result<()>) -> Result<bool> {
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

    /// The first entry of table `at` or of one after it.
    fn first_from(&mut self, at: usize) -> Result<()> {
        for at in at..self.within.end {
            if self.enter(at, C::seek_first)? {
                return Ok(());
            }
        }
        self.open = None;
        Ok(())
    }

    /// The last entry of the tables before `end`.
    fn last_before(&mut self, end: usize) -> Result<()> {
        for at in (self.within.start..end).rev() {
            if self.enter(at, C::seek_last)? {
                return Ok(());
            }
        }
        self.open = None;
        Ok(())
    }

    #[cold]
    fn leave_forward(&mut self) -> Result<()> {
        self.first_from(self.at + 1)
    }

    #[cold]
    fn leave_backward(&mut self) -> Result<()> {
        self.last_before(self.at)
    }
}

impl<T, C: EntryCursor> EntryCursor for RunCursor<T, C> {
    fn seek_first(&mut self) -> Result<()> {
        self.first_from(self.within.start)
    }

    fn seek_last(&mut self) -> Result<()> {
        self.last_before(self.within.end)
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
        let stands = self.enter(at, |cursor| cursor.seek_stage(stage, key, sequence))?;
        if stands || stage != SeekStage::Stand {
            return Ok(());
        }
        self.first_from(at + 1)
    }

    fn seek_before(&mut self, key: &[u8]) -> Result<()> {
        let end = self.run.seek_before(key).min(self.within.end);
        if end <= self.within.start {
            self.open = None;
            return Ok(());
        }
        let at = end - 1;
        if self.enter(at, |cursor| cursor.seek_before(key))? {
            return Ok(());
        }
        self.last_before(at)
    }

    #[inline]
    fn next(&mut self) -> Result<()> {
        if let Some(open) = &mut self.open {
            open.next()?;
            if open.entry().is_none() {
                return self.leave_forward();
            }
        }
        Ok(())
    }

    #[inline]
    fn prev(&mut self) -> Result<()> {
        if let Some(open) = &mut self.open {
            open.prev()?;
            if open.entry().is_none() {
                return self.leave_backward();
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
