//! Range scans: a bidirectional iterator over a consistent snapshot of the store.

use core::fmt;

use std::sync::Arc;

use super::env::StoreEnv;
use super::parked::{CursorSlot, RangeCursor};
use super::source::MergeSource;
use super::view::View;
use crate::Result;
use crate::entry::Sequence;
use crate::merge::{Bounds, MergeCursor, RangeDeletes, Visible};
use crate::table::FillCache;

/// An iterator over the key-value pairs in a key range, as of the time it was created.
///
/// Later writes are not visible, and values don't expire during the scan. The iterator pins all SSTables that existed
/// when it was created, so their disk space is not reclaimed until it is dropped.
///
/// ```
/// use core::ops::Bound;
/// use std::sync::Arc;
/// use kvorum::storage::{Options, Store};
/// use kvorum::vfs::MemoryDisk;
///
/// let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
/// store.put(b"cart:1", b"milk")?;
/// store.put(b"cart:2", b"eggs")?;
/// let mut carts = store.prefix(b"cart:")?;
/// assert_eq!(carts.next()?, Some((b"cart:1".as_slice(), b"milk".as_slice())));
/// assert_eq!(carts.next()?, Some((b"cart:2".as_slice(), b"eggs".as_slice())));
/// assert_eq!(carts.next()?, None);
/// assert_eq!(carts.prev()?, Some((b"cart:2".as_slice(), b"eggs".as_slice())));
/// # Ok::<(), kvorum::Error>(())
/// ```
pub struct Range {
    /// The underlying cursor. It is `None` only while the range is being dropped.
    cursor: Option<RangeCursor>,
    place: Arc<CursorSlot>,
}

impl Range {
    /// Creates an iterator over the keys of `view` that are within `bounds` and visible at `snapshot`.
    pub(super) fn new(
        view: &View,
        env: &StoreEnv,
        snapshot: Sequence,
        bounds: Bounds,
    ) -> Result<Self> {
        let deletes = overlapping_range_deletes(view, &bounds)?;
        let place = view.parking.thread_slot(&env.scan_debt);
        // Skip the active memtable if it is empty.
        let is_active = !view.active.is_empty();
        let width = usize::from(is_active) + view.sealed.len() + view.levels.runs().len();
        let parked = place
            .take_cursor()
            .filter(|cursor| cursor.cursor().child_count() == width);
        let mut cursor = parked.unwrap_or_else(|| new_cursor(view, is_active));
        for source in cursor.cursor_mut().children_mut() {
            source.restrict_to_bounds(&bounds);
        }
        cursor.reset_for_scan(snapshot, env.now_ms(), bounds, &deletes);
        Ok(Self {
            cursor: Some(cursor),
            place,
        })
    }

    #[inline]
    fn cursor(&mut self) -> &mut RangeCursor {
        self.cursor
            .as_mut()
            .expect("a range must have a cursor until it is dropped")
    }

    /// Returns the next key-value pair, or `None` after the last one. On a new iterator, returns the first pair.
    ///
    /// # Errors
    /// Same as [`Store::get`](super::Store::get).
    #[inline]
    #[expect(
        clippy::should_implement_trait,
        reason = "the returned item borrows from `self`, which `Iterator` doesn't allow"
    )]
    pub fn next(&mut self) -> Result<Option<(&[u8], &[u8])>> {
        self.cursor().next()
    }

    /// Returns the previous key-value pair, or `None` before the first one. On a new iterator, returns the last pair.
    ///
    /// # Errors
    /// Same as [`Store::get`](super::Store::get).
    pub fn prev(&mut self) -> Result<Option<(&[u8], &[u8])>> {
        self.cursor().prev()
    }

    /// Positions the iterator so that [`next`](Self::next) returns the first pair whose key is at or after `key`.
    pub fn seek(&mut self, key: &[u8]) {
        self.cursor().seek(key);
    }
}

/// Creates a merging cursor over the memtables and sorted runs of `view`. The caller must set its bounds and snapshot
/// before use.
fn new_cursor(view: &View, with_active: bool) -> RangeCursor {
    let active = with_active.then_some(&view.active);
    let sealed = view.sealed.iter().map(|sealed| &sealed.memtable);
    let memtables = active.into_iter().chain(sealed);
    let runs = view.levels.runs().iter();
    let sources = memtables
        .map(|memtable| MergeSource::Memtable(memtable.cursor()))
        .chain(runs.map(|run| MergeSource::for_run(run, 0..0, FillCache::Yes)));
    let merged = MergeCursor::new(sources.collect());
    Box::new(Visible::new(merged, 0, 0, Bounds::all(), []))
}

/// Returns the range tombstones in `view` that may overlap `bounds`.
fn overlapping_range_deletes(view: &View, bounds: &Bounds) -> Result<Vec<RangeDeletes>> {
    let mut deletes = Vec::new();
    let sealed = view.sealed.iter();
    let sealed = sealed.map(|sealed| (&sealed.memtable, &sealed.deletes));
    for (memtable, set) in core::iter::once((&view.active, &view.active_deletes)).chain(sealed) {
        if memtable.has_range_deletes() {
            deletes.push(set.get_or_rebuild(memtable));
        }
    }
    let runs = view.levels.runs().iter();
    for run in runs.filter(|run| run.has_range_deletes()) {
        let tables = run.touching(bounds.from(), bounds.to()).iter();
        for table in tables.filter(|table| table.meta().range_deletes > 0) {
            deletes.push(table.reader()?.range_deletes().clone());
        }
    }
    Ok(deletes)
}

impl Drop for Range {
    fn drop(&mut self) {
        let Some(mut cursor) = self.cursor.take() else {
            return;
        };
        let sources = cursor.cursor_mut().children_mut().iter_mut();
        let entered = sources.filter_map(MergeSource::release_blocks);
        let (runs, reads) = entered.fold((0, 0), |(runs, all), reads| (runs + 1, all + reads));
        self.place.debt.add_scan_cost(runs, reads);
        self.place.store_for_reuse(cursor);
    }
}

impl fmt::Debug for Range {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Range").finish_non_exhaustive()
    }
}
