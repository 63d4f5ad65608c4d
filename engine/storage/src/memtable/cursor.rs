//! A cursor over the puts and point tombstones in a memtable.

use core::fmt;
use std::sync::Arc;

use bytes::Bytes;

use super::arena::Offset;
use super::table::Memtable;
use super::walk::TreeWalk;
use crate::Result;
use crate::cursor::EntryCursor;
use crate::entry::{Entry, Sequence};

/// A cursor over a memtable's entries. It keeps the memtable alive, and its operations never fail.
#[derive(Clone)]
pub struct MemtableCursor {
    table: Arc<Memtable>,
    walk: TreeWalk,
    /// The arena offset of the current version of the current key, or 0 if the cursor is not on an entry.
    version: Offset,
}

impl MemtableCursor {
    pub(super) fn new(table: Arc<Memtable>) -> Self {
        Self {
            table,
            walk: TreeWalk::default(),
            version: 0,
        }
    }

    /// Positions the cursor on the newest version of the current key.
    #[inline]
    fn seek_newest_version(&mut self) {
        self.version = match self.walk.current_record() {
            0 => 0,
            record => self.table.records.newest_version(record),
        };
    }

    /// Positions the cursor on the oldest version of the current key.
    fn seek_oldest_version(&mut self) {
        self.version = match self.walk.current_record() {
            0 => 0,
            record => self.table.records.oldest_version(record),
        };
    }
}

impl EntryCursor for MemtableCursor {
    fn seek_first(&mut self) -> Result<()> {
        self.walk.seek_first(&self.table.tree, &self.table.records);
        self.seek_newest_version();
        Ok(())
    }

    fn seek_last(&mut self) -> Result<()> {
        self.walk.seek_last(&self.table.tree, &self.table.records);
        self.seek_oldest_version();
        Ok(())
    }

    fn seek(&mut self, key: &[u8], sequence: Sequence) -> Result<()> {
        let records = &self.table.records;
        self.walk.seek(&self.table.tree, records, key);
        let record = self.walk.current_record();
        if record != 0 && records.key(record) == key {
            self.version = records.visible_version(records.newest_version(record), sequence);
            if self.version != 0 {
                return Ok(());
            }
            self.walk.next(records);
        }
        self.seek_newest_version();
        Ok(())
    }

    fn seek_before(&mut self, key: &[u8]) -> Result<()> {
        self.walk
            .seek_before(&self.table.tree, &self.table.records, key);
        self.seek_oldest_version();
        Ok(())
    }

    #[inline]
    fn next(&mut self) -> Result<()> {
        assert!(self.version != 0, "the cursor must be on an entry");
        let records = &self.table.records;
        self.version = records.older_version(self.version);
        if self.version == 0 {
            self.walk.next(records);
            self.seek_newest_version();
        }
        Ok(())
    }

    #[inline]
    fn prev(&mut self) -> Result<()> {
        assert!(self.version != 0, "the cursor must be on an entry");
        let records = &self.table.records;
        self.version = records.newer_version(self.walk.current_record(), self.version);
        if self.version == 0 {
            self.walk.previous(records);
            self.seek_oldest_version();
        }
        Ok(())
    }

    #[inline]
    fn entry(&self) -> Option<Entry<'_>> {
        match self.version {
            0 => None,
            version => Some(
                self.table
                    .records
                    .entry(self.walk.current_record(), version),
            ),
        }
    }

    fn value(&self) -> Bytes {
        match self.version {
            0 => Bytes::new(),
            version => self.table.records.value(version),
        }
    }
}

impl fmt::Debug for MemtableCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MemtableCursor")
            .field("walk", &self.walk)
            .field("version", &self.version)
            .finish_non_exhaustive()
    }
}
