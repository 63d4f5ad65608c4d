//! The user-facing scan iterator, which turns merged entries into the key-value pairs visible at one snapshot and time.
//!
//! For each key within the bounds, it returns the newest version that is visible at the snapshot. The key is skipped if
//! that version is a tombstone, has expired or is covered by a newer visible range tombstone.
//!
//! The iterator moves in both directions and has these states:
//!
//! ```text
//! state            next() returns           prev() returns           underlying cursor
//! Unplaced         first key                last key                 anywhere
//! Gap before key   first at or after key    last before key          anywhere
//! Forward          next key                 previous key             on the current entry
//! Backward         next key                 previous key             before the current key's versions
//! BeforeFirst      first key                nothing                  anywhere
//! AfterLast        nothing                  last key                 anywhere
//! ```
//!
//! As in RocksDB, `prev` after `next` returns the entry before the one that `next` returned. Seeks are lazy and do no
//! work until the direction is known. Changing direction seeks the underlying cursor.
//!
//! A forward scan copies each key once, to recognize its older versions, and never copies values. A backward scan meets
//! a key's newest version last, and knows that only after moving past it, so it has to save the value. It copies values
//! of up to [`COPIED_BYTES_MAX`] bytes, and keeps a reference to the block for larger ones.
//!
//! After skipping [`STEPS_MAX`] versions of one key, the iterator seeks past the rest. This matches RocksDB's
//! `max_sequential_skip_in_iterations`, which also defaults to 8.

use bytes::Bytes;

use super::bounds::Bounds;
use super::prefix::keys_equal;
use super::range_deletes::{Coverage, RangeDeletes};
use crate::Result;
use crate::cursor::EntryCursor;
use crate::entry::{Entry, EntryKind, NEVER_MS, Sequence};

#[cfg(test)]
mod tests;

/// The number of versions of one key that a scan skips one by one before it switches to a seek.
pub const STEPS_MAX: u32 = 8;

/// The size of the largest value that a backward scan copies, in bytes. Larger values are shared by reference count.
pub const COPIED_BYTES_MAX: usize = 512;

/// A borrowed key and its value.
pub type Pair<'a> = (&'a [u8], &'a [u8]);

/// A bidirectional iterator over the key-value pairs that are visible at one snapshot, within a key range.
#[derive(Debug)]
pub struct Visible<C> {
    cursor: C,
    snapshot: Sequence,
    now_ms: u64,
    bounds: Bounds,
    coverage: Coverage,
    place: ScanPosition,
    /// The key of the current entry, or the seek target if `place` is `Gap`.
    key: Vec<u8>,
    /// The current entry during a backward scan, saved because the underlying cursor has already moved past it.
    saved: SavedVersion,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScanPosition {
    Unplaced,
    Gap,
    Forward,
    Backward,
    BeforeFirst,
    AfterLast,
}

/// A saved copy of an entry that the underlying cursor has moved past. The key is stored separately, in `Visible::key`.
#[derive(Debug)]
struct SavedVersion {
    sequence: Sequence,
    kind: EntryKind,
    deadline_ms: u64,
    value: SavedValue,
    /// The buffer for a copied value. It is reused between entries to avoid allocations.
    copied: Vec<u8>,
}

#[derive(Debug)]
enum SavedValue {
    Copied,
    Shared(Bytes),
}

impl<C: EntryCursor> Visible<C> {
    /// Creates an iterator over the entries of `cursor` that are within `bounds`, visible at `snapshot` and not deleted
    /// by `range_deletes`. Values that expire at or before `now_ms` are skipped.
    ///
    /// The iterator starts unpositioned: `next` returns the first key, and `prev` returns the last.
    #[must_use]
    pub fn new<'a>(
        cursor: C,
        snapshot: Sequence,
        now_ms: u64,
        bounds: Bounds,
        range_deletes: impl IntoIterator<Item = &'a RangeDeletes>,
    ) -> Self {
        Self {
            cursor,
            snapshot,
            now_ms,
            bounds,
            coverage: Coverage::new(range_deletes),
            place: ScanPosition::Unplaced,
            key: Vec::new(),
            saved: SavedVersion::default(),
        }
    }

    /// Reconfigures the iterator for a new scan. Takes the same parameters as [`new`](Self::new), but reuses the
    /// existing cursor and buffers.
    pub(crate) fn reset_for_scan(
        &mut self,
        snapshot: Sequence,
        now_ms: u64,
        bounds: Bounds,
        range_deletes: &[RangeDeletes],
    ) {
        (self.snapshot, self.now_ms, self.bounds) = (snapshot, now_ms, bounds);
        if !(range_deletes.is_empty() && self.coverage.is_empty()) {
            self.coverage = Coverage::new(range_deletes);
        }
    }

    pub(crate) fn cursor(&self) -> &C {
        &self.cursor
    }

    /// Returns the underlying cursor for modification. This unpositions the iterator and releases any shared value that
    /// it holds.
    pub(crate) fn cursor_mut(&mut self) -> &mut C {
        self.place = ScanPosition::Unplaced;
        self.saved.value = SavedValue::Copied;
        &mut self.cursor
    }

    /// Positions the iterator just before `key`, clamped to the bounds. After this, `next` returns the first key at or
    /// after `key`, and `prev` returns the last key before it.
    pub fn seek(&mut self, key: &[u8]) {
        replace_contents(&mut self.key, key);
        self.place = ScanPosition::Gap;
    }

    /// Moves to the next visible key and returns it with its value, or `None` at the end.
    ///
    /// # Errors
    /// Returns any error from the underlying cursor, which leaves the iterator unpositioned.
    #[inline]
    #[expect(
        clippy::should_implement_trait,
        reason = "the returned item borrows from `self`, which `Iterator` doesn't allow"
    )]
    pub fn next(&mut self) -> Result<Option<Pair<'_>>> {
        match self.step_forward() {
            Ok(true) => Ok(self.current_key_value()),
            Ok(false) => {
                self.place = ScanPosition::AfterLast;
                Ok(None)
            }
            Err(error) => {
                self.place = ScanPosition::Unplaced;
                Err(error)
            }
        }
    }

    /// Moves to the previous visible key and returns it with its value, or `None` at the start.
    ///
    /// # Errors
    /// Fails in the same way as [`next`](Self::next).
    #[inline]
    pub fn prev(&mut self) -> Result<Option<Pair<'_>>> {
        match self.step_backward() {
            Ok(true) => {
                self.place = ScanPosition::Backward;
                Ok(self.current_key_value())
            }
            Ok(false) => {
                self.place = ScanPosition::BeforeFirst;
                Ok(None)
            }
            Err(error) => {
                self.place = ScanPosition::Unplaced;
                Err(error)
            }
        }
    }

    /// Returns the current entry, which is the one that the last `next` or `prev` call returned.
    #[inline]
    fn current_entry(&self) -> Option<Entry<'_>> {
        match self.place {
            ScanPosition::Forward => self.cursor.entry(),
            ScanPosition::Backward => Some(self.saved.to_entry(&self.key)),
            _ => None,
        }
    }

    #[inline]
    fn current_key_value(&self) -> Option<Pair<'_>> {
        self.current_entry().map(|entry| (entry.key, entry.value))
    }

    /// Advances to the next visible key and sets `place` to `Forward`. Returns false if there is no such key.
    #[inline]
    fn step_forward(&mut self) -> Result<bool> {
        // `done` is true if `self.key` has already been handled, so its remaining versions must be skipped.
        let mut done = true;
        let mut steps = 0;
        if self.place == ScanPosition::Forward {
            self.cursor.next()?;
        } else {
            match self.prepare_forward_scan()? {
                Some(given) => done = given,
                None => return Ok(false),
            }
        }
        while let Some(entry) = self.cursor.entry() {
            if done && keys_equal(entry.key, &self.key) {
                steps += 1;
                if steps > STEPS_MAX {
                    // Seek past the remaining versions. This lands on the key's version with sequence number 0 if it
                    // has one, and otherwise on the next key.
                    self.cursor.seek(&self.key, 0)?;
                    steps = 0;
                    if self
                        .cursor
                        .entry()
                        .is_none_or(|entry| entry.key != self.key.as_slice())
                    {
                        continue;
                    }
                }
                self.cursor.next()?;
                continue;
            }
            if self.bounds.is_past(entry.key) {
                return Ok(false);
            }
            if entry.sequence > self.snapshot {
                if !done && entry.key == self.key.as_slice() {
                    steps += 1;
                } else {
                    replace_contents(&mut self.key, entry.key);
                    (done, steps) = (false, 1);
                }
                if steps > STEPS_MAX {
                    self.cursor.seek(&self.key, self.snapshot)?;
                    steps = 0;
                } else {
                    self.cursor.next()?;
                }
                continue;
            }
            // This is the newest version of the key that is visible at the snapshot.
            replace_contents(&mut self.key, entry.key);
            if entry.kind == EntryKind::Put
                && !is_expired(entry.deadline_ms, self.now_ms)
                && (self.coverage.is_empty()
                    || self.coverage.covering(entry.key, self.snapshot) <= entry.sequence)
            {
                self.place = ScanPosition::Forward;
                return Ok(true);
            }
            (done, steps) = (true, 0);
            self.cursor.next()?;
        }
        Ok(false)
    }

    /// Positions the underlying cursor to start a forward scan, or to switch to one. Returns whether the remaining
    /// versions of `self.key` must be skipped, or `None` if the iterator is already past the end.
    fn prepare_forward_scan(&mut self) -> Result<Option<bool>> {
        let from = self.bounds.from();
        match self.place {
            ScanPosition::AfterLast => return Ok(None),
            ScanPosition::Backward => {
                self.cursor.seek(&self.key, 0)?;
                return Ok(Some(true));
            }
            ScanPosition::Gap if from < self.key.as_slice() => {
                self.cursor.seek(&self.key, self.snapshot)?;
            }
            _ if from.is_empty() => self.cursor.seek_first()?,
            _ => self.cursor.seek(from, self.snapshot)?,
        }
        Ok(Some(false))
    }

    /// Moves to the previous visible key and saves it in `self.key` and `self.saved`. Returns false if there is no such
    /// key.
    fn step_backward(&mut self) -> Result<bool> {
        if !self.prepare_backward_scan()? {
            return Ok(false);
        }
        let mut newer = 0;
        while let Some(entry) = self.cursor.entry() {
            if self.bounds.is_before(entry.key) {
                return Ok(false);
            }
            if entry.sequence > self.snapshot {
                // This version is too new for the snapshot. A backward scan meets older versions first, so any visible
                // version of this key has already been handled.
                if newer > 0 && entry.key == self.key.as_slice() {
                    newer += 1;
                } else {
                    replace_contents(&mut self.key, entry.key);
                    newer = 1;
                }
                if newer > STEPS_MAX {
                    self.cursor.seek_before(&self.key)?;
                    newer = 0;
                } else {
                    self.cursor.prev()?;
                }
                continue;
            }
            newer = 0;
            replace_contents(&mut self.key, entry.key);
            self.save_newest_visible()?;
            if self.saved.kind == EntryKind::Put
                && !is_expired(self.saved.deadline_ms, self.now_ms)
                && (self.coverage.is_empty()
                    || self.coverage.covering(&self.key, self.snapshot) <= self.saved.sequence)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Positions the underlying cursor for a backward step. Returns false if the iterator is already before the first
    /// key.
    fn prepare_backward_scan(&mut self) -> Result<bool> {
        let to = self.bounds.to();
        let key = self.key.as_slice();
        match (self.place, to) {
            (ScanPosition::BeforeFirst, _) => return Ok(false),
            (ScanPosition::Backward, _) => {}
            (ScanPosition::Forward, _) => self.cursor.seek_before(key)?,
            (ScanPosition::Gap, None) => self.cursor.seek_before(key)?,
            (ScanPosition::Gap, Some(to)) => self.cursor.seek_before(key.min(to))?,
            (ScanPosition::Unplaced | ScanPosition::AfterLast, Some(to)) => {
                self.cursor.seek_before(to)?
            }
            (ScanPosition::Unplaced | ScanPosition::AfterLast, None) => self.cursor.seek_last()?,
        }
        Ok(true)
    }

    /// Saves the newest version of `self.key` that is visible at the snapshot, and leaves the cursor before that
    /// version. The cursor must start on the key's oldest version, which must be visible.
    fn save_newest_visible(&mut self) -> Result<()> {
        for _ in 0..STEPS_MAX {
            self.saved.copy_from_cursor(&self.cursor);
            self.cursor.prev()?;
            match self.cursor.entry() {
                Some(entry)
                    if entry.sequence <= self.snapshot && entry.key == self.key.as_slice() => {}
                _ => return Ok(()),
            }
        }
        self.cursor.seek(&self.key, self.snapshot)?;
        self.saved.copy_from_cursor(&self.cursor);
        self.cursor.seek_before(&self.key)
    }
}

impl SavedVersion {
    fn to_entry<'a>(&'a self, key: &'a [u8]) -> Entry<'a> {
        Entry {
            key,
            sequence: self.sequence,
            kind: self.kind,
            deadline_ms: self.deadline_ms,
            value: match &self.value {
                SavedValue::Copied => &self.copied,
                SavedValue::Shared(value) => value,
            },
        }
    }

    #[inline]
    fn copy_from_cursor<C: EntryCursor>(&mut self, cursor: &C) {
        let Some(entry) = cursor.entry() else {
            return;
        };
        self.sequence = entry.sequence;
        self.kind = entry.kind;
        self.deadline_ms = entry.deadline_ms;
        if entry.value.len() <= COPIED_BYTES_MAX {
            replace_contents(&mut self.copied, entry.value);
            self.value = SavedValue::Copied;
        } else {
            self.value = SavedValue::Shared(cursor.value());
        }
    }
}

impl Default for SavedVersion {
    fn default() -> Self {
        Self {
            sequence: 0,
            kind: EntryKind::Delete,
            deadline_ms: NEVER_MS,
            value: SavedValue::Copied,
            copied: Vec::new(),
        }
    }
}

/// Returns whether a value with expiration time `deadline_ms` has expired at `now_ms`.
#[inline]
pub(super) fn is_expired(deadline_ms: u64, now_ms: u64) -> bool {
    deadline_ms <= now_ms && deadline_ms != NEVER_MS
}

#[inline]
fn replace_contents(to: &mut Vec<u8>, from: &[u8]) {
    to.clear();
    to.extend_from_slice(from);
}
