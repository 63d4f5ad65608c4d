//! Reading: of a key, and of a range of keys. For a key the places are asked from the newest on, and the first that
//! knows it decides.

use core::ops::Bound;

use bytes::Bytes;

use super::env::StoreEnv;
use super::view::View;
use super::{Range, Snapshot, Store};
use crate::Result;
use crate::base::hash::hash64;
use crate::storage::entry::{EntryKind, FoundEntry, NEVER_MS, Sequence};
use crate::storage::merge::Bounds;

impl Store {
    /// The value of `key`.
    ///
    /// # Errors
    /// [`Error::Corruption`](crate::Error::Corruption) where a block that may hold it is damaged,
    /// [`Error::Io`](crate::Error::Io) where the disk does not give it.
    pub fn get(&self, key: &[u8]) -> Result<Option<Bytes>> {
        let view = self.views.load();
        view.get(&self.env, key, self.visible())
    }

    /// The value that `key` had at `snapshot`, expired values left out.
    ///
    /// # Errors
    /// As [`get`](Self::get); [`Error::InvalidArgument`](crate::Error::InvalidArgument) for a snapshot of
    /// another store.
    pub fn get_at(&self, snapshot: &Snapshot, key: &[u8]) -> Result<Option<Bytes>> {
        snapshot.belongs_to(&self.snapshots)?;
        let view = self.views.load();
        view.get(&self.env, key, snapshot.sequence())
    }

    /// The values of `keys`, in their order, all as of one moment.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn multi_get<K: AsRef<[u8]>>(&self, keys: &[K]) -> Result<Vec<Option<Bytes>>> {
        let view = self.views.load();
        let visible = self.visible();
        keys.iter()
            .map(|key| view.get(&self.env, key.as_ref(), visible))
            .collect()
    }

    /// The pairs between the bounds, from what is visible now.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn range(&self, from: Bound<&[u8]>, to: Bound<&[u8]>) -> Result<Range> {
        let view = self.views.load();
        Range::new(&view, &self.env, self.visible(), Bounds::new(from, to))
    }

    /// The pairs whose keys begin with `prefix`.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn prefix(&self, prefix: &[u8]) -> Result<Range> {
        let view = self.views.load();
        Range::new(&view, &self.env, self.visible(), Bounds::prefix(prefix))
    }

    /// The pairs between the bounds at `snapshot`, without those that have expired since.
    ///
    /// # Errors
    /// As [`get_at`](Self::get_at).
    pub fn range_at(
        &self,
        snapshot: &Snapshot,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
    ) -> Result<Range> {
        snapshot.belongs_to(&self.snapshots)?;
        let (view, sequence) = (self.views.load(), snapshot.sequence());
        Range::new(&view, &self.env, sequence, Bounds::new(from, to))
    }

    /// The pairs whose keys begin with `prefix` at `snapshot`, without those that have expired since.
    ///
    /// # Errors
    /// As [`get_at`](Self::get_at).
    pub fn prefix_at(&self, snapshot: &Snapshot, prefix: &[u8]) -> Result<Range> {
        snapshot.belongs_to(&self.snapshots)?;
        let (view, sequence) = (self.views.load(), snapshot.sequence());
        Range::new(&view, &self.env, sequence, Bounds::prefix(prefix))
    }
}

impl View {
    /// The value of `key` at `snapshot`, unless it is deleted or has expired.
    pub(super) fn get(
        &self,
        env: &StoreEnv,
        key: &[u8],
        snapshot: Sequence,
    ) -> Result<Option<Bytes>> {
        let (found, covered) = self.newest(key, snapshot)?;
        let lives = |found: &FoundEntry| {
            found.kind == EntryKind::Put
                && found.sequence >= covered
                && (found.deadline_ms == NEVER_MS || env.now_ms() < found.deadline_ms)
        };
        Ok(found.filter(lives).map(|found| found.value))
    }

    /// The newest version of `key` and the newest range delete over it, as far as they decide. What lies in
    /// an older place is older, so the search ends where either is found.
    fn newest(&self, key: &[u8], snapshot: Sequence) -> Result<(Option<FoundEntry>, Sequence)> {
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
