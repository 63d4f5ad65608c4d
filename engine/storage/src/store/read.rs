//! The read path: point lookups and range scans. A point lookup searches the memtables and then the sorted runs, from
//! newest to oldest, and stops at the first one that has a value or tombstone for the key.

use core::ops::Bound;

use bytes::Bytes;

use super::env::StoreEnv;
use super::view::View;
use super::{Range, Snapshot, Store};
use crate::Result;
use crate::base::hash::hash64;
use crate::entry::{EntryKind, FoundEntry, NEVER_MS, Sequence};
use crate::merge::Bounds;

impl Store {
    /// Returns the value of `key`, or `None` if the key doesn't exist or has expired.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`](crate::Error::Corruption) if a block that may contain the key is corrupt, or
    /// [`Error::Io`](crate::Error::Io) if a disk read fails.
    pub fn get(&self, key: &[u8]) -> Result<Option<Bytes>> {
        let view = self.views.load();
        view.get(&self.env, key, self.visible_sequence())
    }

    /// Returns the value that `key` had at `snapshot`, unless that value has expired since.
    ///
    /// # Errors
    /// Same as [`get`](Self::get). Also returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if the
    /// snapshot belongs to another store.
    pub fn get_at(&self, snapshot: &Snapshot, key: &[u8]) -> Result<Option<Bytes>> {
        snapshot.check_belongs_to(&self.snapshots)?;
        let view = self.views.load();
        view.get(&self.env, key, snapshot.sequence())
    }

    /// Returns the values of `keys`, in the same order, all read from one consistent snapshot.
    ///
    /// # Errors
    /// Same as [`get`](Self::get).
    pub fn multi_get<K: AsRef<[u8]>>(&self, keys: &[K]) -> Result<Vec<Option<Bytes>>> {
        let view = self.views.load();
        let visible = self.visible_sequence();
        keys.iter()
            .map(|key| view.get(&self.env, key.as_ref(), visible))
            .collect()
    }

    /// Returns an iterator over the key-value pairs between `from` and `to`, as of the time of the call.
    ///
    /// # Errors
    /// Same as [`get`](Self::get).
    pub fn range(&self, from: Bound<&[u8]>, to: Bound<&[u8]>) -> Result<Range> {
        let view = self.views.load();
        Range::new(
            &view,
            &self.env,
            self.visible_sequence(),
            Bounds::new(from, to),
        )
    }

    /// Returns an iterator over the key-value pairs whose keys start with `prefix`.
    ///
    /// # Errors
    /// Same as [`get`](Self::get).
    pub fn prefix(&self, prefix: &[u8]) -> Result<Range> {
        let view = self.views.load();
        Range::new(
            &view,
            &self.env,
            self.visible_sequence(),
            Bounds::prefix(prefix),
        )
    }

    /// Returns an iterator over the key-value pairs between `from` and `to` as of `snapshot`, skipping values that have
    /// expired since.
    ///
    /// # Errors
    /// Same as [`get_at`](Self::get_at).
    pub fn range_at(
        &self,
        snapshot: &Snapshot,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
    ) -> Result<Range> {
        snapshot.check_belongs_to(&self.snapshots)?;
        let (view, sequence) = (self.views.load(), snapshot.sequence());
        Range::new(&view, &self.env, sequence, Bounds::new(from, to))
    }

    /// Returns an iterator over the key-value pairs whose keys start with `prefix` as of `snapshot`, skipping values
    /// that have expired since.
    ///
    /// # Errors
    /// Same as [`get_at`](Self::get_at).
    pub fn prefix_at(&self, snapshot: &Snapshot, prefix: &[u8]) -> Result<Range> {
        snapshot.check_belongs_to(&self.snapshots)?;
        let (view, sequence) = (self.views.load(), snapshot.sequence());
        Range::new(&view, &self.env, sequence, Bounds::prefix(prefix))
    }
}

impl View {
    /// Returns the value of `key` at `snapshot`, or `None` if the key is absent, deleted or expired.
    pub(super) fn get(
        &self,
        env: &StoreEnv,
        key: &[u8],
        snapshot: Sequence,
    ) -> Result<Option<Bytes>> {
        let (found, covered) = self.newest_version_and_range_delete(key, snapshot)?;
        let is_alive = |found: &FoundEntry| {
            found.kind == EntryKind::Put
                && found.sequence >= covered
                && (found.deadline_ms == NEVER_MS || env.now_ms() < found.deadline_ms)
        };
        Ok(found.filter(is_alive).map(|found| found.value))
    }

    /// Returns the newest version of `key` visible at `snapshot`, and the sequence number of the newest range tombstone
    /// that covers the key (0 if none was found).
    ///
    /// The search stops at the first memtable or run that has either one, because all remaining sources hold only older
    /// data.
    fn newest_version_and_range_delete(
        &self,
        key: &[u8],
        snapshot: Sequence,
    ) -> Result<(Option<FoundEntry>, Sequence)> {
        let hash = hash64(key);
        let sealed = self.sealed.iter().map(|sealed| &sealed.memtable);
        for memtable in core::iter::once(&self.active).chain(sealed) {
            let covered = memtable.covering_delete(key, snapshot).unwrap_or(0);
            let found = memtable.get(key, hash, snapshot);
            if found.is_some() || covered > 0 {
                return Ok((found, covered));
            }
        }
        for run in self.levels.runs() {
            let Some(table) = run.table_for(key) else {
                continue;
            };
            let reader = table.reader()?;
            let covered = match table.meta().range_deletes {
                0 => 0,
                _ => reader.range_deletes().covering(key, snapshot).unwrap_or(0),
            };
            let found = reader.get(key, hash, snapshot)?;
            if found.is_some() || covered > 0 {
                return Ok((found, covered));
            }
        }
        Ok((None, 0))
    }
}
