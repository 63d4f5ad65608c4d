//! Selects the entries that a flush or compaction writes, dropping everything that no current or future reader needs.
//!
//! The inputs are the merged entries, the range tombstones and the open snapshots. The snapshots divide the sequence
//! numbers into *strata* (RocksDB calls them snapshot stripes). Within a stratum, only the newest version of a key is
//! visible to any reader:
//!
//! ```text
//! snapshots             20              50
//! strata       0 .. =20 | 21 .. =50     | 51 ..          (future readers see all of the last stratum)
//! key k        7   13   |  28   31  44  |  60
//! written          13   |           44  |  60
//! ```
//!
//! A key is *bottommost* if the store reports that it has no older version outside the inputs. The first matching rule
//! below applies to the newest version in each stratum:
//!
//! | Version | Output |
//! |---|---|
//! | Covered by a newer range tombstone in the same stratum | Nothing |
//! | The key's newest value, which no snapshot sees and the compaction filter removes | A tombstone, subject to the rules below |
//! | An expired value | A tombstone with the same sequence number, subject to the rules below |
//! | A bottommost tombstone that is in the oldest stratum or has no older version left | Nothing |
//! | A bottommost value in the oldest stratum that no input range tombstone covers | The value, with sequence number 0 |
//! | Anything else | The version, unchanged |
//!
//! These rules are safe for the following reasons:
//! - Every reader is at an open snapshot or is newer than all inputs, so only the newest version in a stratum matters.
//! - A dropped bottommost tombstone has no older data that could reappear.
//! - An expired value and a tombstone look the same to all later reads, as long as the store's clock doesn't go back to
//!   before the compaction.
//! - A value that a range tombstone covers keeps its sequence number, even if the tombstone is older. With sequence
//!   number 0, the tombstone would delete it.
//!
//! A range tombstone is dropped where newer ones in its stratum cover its keys, or if it is in the oldest stratum and
//! its range is bottommost. [`Retain::surviving_range_deletes`] returns the remaining ones for an output SSTable,
//! truncated to its key range.

use std::sync::Arc;

use super::filter::{CompactionFilter, Decision};
use super::range_deletes::{Coverage, RangeDeletes};
use super::visible::is_expired;
use crate::cursor::EntryCursor;
use crate::entry::{Entry, EntryKind, NEVER_MS, SEQUENCE_MAX, Sequence};
use crate::{Error, Result};

#[cfg(test)]
mod tests;

/// The settings that determine which entries a flush or compaction keeps.
#[derive(Clone, Default)]
pub struct RetainOptions {
    /// The sequence numbers of the open snapshots, in ascending order. Collect them after choosing the inputs, so that
    /// any later snapshot sees all of the input entries.
    pub snapshots: Vec<Sequence>,
    /// The current time, in milliseconds. Values that expire at or before this time are treated as deleted.
    pub now_ms: u64,
    /// The output level, which is passed to the compaction filter.
    pub level: u8,
    /// The application's compaction filter, if any.
    pub filter: Option<Arc<dyn CompactionFilter>>,
}

/// An iterator over the entries that a flush or compaction should write. It skips overwritten versions, deleted values
/// and tombstones that are no longer needed.
pub struct Retain<C, B> {
    cursor: C,
    /// A callback that returns true if a key is bottommost, meaning that it has no older data outside the inputs.
    bottom: B,
    options: RetainOptions,
    range_deletes: RangeDeletes,
    coverage: Coverage,
    /// Whether the cursor's current entry has been processed, so that the cursor must advance before the next read.
    stale: bool,
    placed: bool,
    /// The key of the most recently read entry. It is valid only if `has_key` is true.
    key: Vec<u8>,
    has_key: bool,
    /// The cached result of the `bottom` callback for `key`, or `None` if it hasn't been called for this key yet.
    is_bottom: Option<bool>,
    stratum: usize,
    given: Retained,
    /// The replacement value most recently returned by the compaction filter.
    replaced: Vec<u8>,
    failed: Option<Error>,
}

/// Describes the entry that [`Retain::next`] returns.
#[derive(Clone, Copy)]
enum Retained {
    /// The cursor's current entry, with its sequence number set to this value.
    Entry(Sequence),
    /// A tombstone for the current key, with this sequence number.
    Tombstone(Sequence),
    /// A put of the compaction filter's replacement value, with this sequence number and expiration time.
    Replaced(Sequence, u64),
}

impl<C: EntryCursor, B: FnMut(&[u8]) -> bool> Retain<C, B> {
    /// Creates an iterator over the entries of `cursor` that must be kept, starting from the first. `range_deletes`
    /// holds the range tombstones of all inputs.
    ///
    /// `bottom` must return true only if the key has no older version or older range tombstone outside the inputs. It
    /// is called in ascending key order, at most once per key.
    #[must_use]
    pub fn new(cursor: C, range_deletes: &RangeDeletes, bottom: B, options: RetainOptions) -> Self {
        let range_deletes = range_deletes.condense(&options.snapshots);
        Self {
            cursor,
            bottom,
            coverage: Coverage::new([&range_deletes]),
            options,
            range_deletes,
            stale: false,
            placed: false,
            key: Vec::new(),
            has_key: false,
            is_bottom: None,
            stratum: 0,
            given: Retained::Tombstone(0),
            replaced: Vec::new(),
            failed: None,
        }
    }

    /// Returns the next entry to write, or `None` at the end of the input.
    ///
    /// # Errors
    /// Returns any error from the input cursor. Every later call returns the same error, so that a partial output can't
    /// be mistaken for a complete one.
    #[inline]
    #[expect(
        clippy::should_implement_trait,
        reason = "the returned item borrows from `self`, which `Iterator` doesn't allow"
    )]
    pub fn next(&mut self) -> Result<Option<Entry<'_>>> {
        if let Some(error) = &self.failed {
            return Err(error.clone());
        }
        match self.advance_to_retained_entry() {
            Ok(true) => Ok(self.current_entry()),
            Ok(false) => Ok(None),
            Err(error) => {
                self.failed = Some(error.clone());
                Err(error)
            }
        }
    }

    /// Returns the range tombstones to write to an output SSTable that covers `from..to`, truncated to that range. If
    /// `to` is `None`, the range has no upper bound.
    ///
    /// `bottom` must return true only if the given key range has no older data outside the inputs. It is called only
    /// for tombstones that are visible to every snapshot.
    #[must_use]
    pub fn surviving_range_deletes(
        &self,
        from: &[u8],
        to: Option<&[u8]>,
        mut bottom: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> RangeDeletes {
        let clipped = self.range_deletes.clip(from, to);
        let oldest = self.oldest_snapshot();
        let stays = |delete: &&crate::entry::RangeDelete| {
            delete.sequence > oldest || !bottom(&delete.from, &delete.to)
        };
        let staying: Vec<_> = clipped.iter().filter(stays).cloned().collect();
        if staying.len() == clipped.len() {
            return clipped;
        }
        RangeDeletes::new(staying)
    }

    fn oldest_snapshot(&self) -> Sequence {
        self.options
            .snapshots
            .first()
            .copied()
            .unwrap_or(SEQUENCE_MAX)
    }

    #[inline]
    fn current_entry(&self) -> Option<Entry<'_>> {
        let tombstone = Entry {
            key: &self.key,
            sequence: 0,
            kind: EntryKind::Delete,
            deadline_ms: NEVER_MS,
            value: &[],
        };
        match self.given {
            Retained::Entry(sequence) => {
                let entry = self.cursor.entry()?;
                Some(Entry { sequence, ..entry })
            }
            Retained::Tombstone(sequence) => Some(Entry {
                sequence,
                ..tombstone
            }),
            Retained::Replaced(sequence, deadline_ms) => Some(Entry {
                key: &self.key,
                sequence,
                kind: EntryKind::Put,
                deadline_ms,
                value: &self.replaced,
            }),
        }
    }

    /// Returns whether `sequence` is in the same snapshot stripe (stratum) as the previous entry, meaning that no
    /// snapshot separates them. `sequence` must not be newer than that entry.
    #[inline]
    fn is_in_snapshot_stripe(&self, sequence: Sequence) -> bool {
        match self.stratum.checked_sub(1) {
            Some(below) => sequence > self.options.snapshots[below],
            None => true,
        }
    }

    /// Returns whether the current key has no older data outside the inputs. The result is cached per key.
    #[inline]
    fn is_bottommost(&mut self) -> bool {
        match self.is_bottom {
            Some(known) => known,
            None => *self.is_bottom.insert((self.bottom)(&self.key)),
        }
    }

    /// Advances to the next entry to write and records it in `self.given`. Returns false at the end of the input.
    fn advance_to_retained_entry(&mut self) -> Result<bool> {
        if !self.placed {
            self.cursor.seek_first()?;
            self.placed = true;
        }
        loop {
            if self.stale {
                self.cursor.next()?;
            }
            self.stale = true;
            let Some(entry) = self.cursor.entry() else {
                // Clear `stale` so that later calls don't advance the exhausted cursor.
                self.stale = false;
                return Ok(false);
            };
            let same_key = self.has_key && entry.key == self.key.as_slice();
            if same_key && self.is_in_snapshot_stripe(entry.sequence) {
                continue;
            }
            if !same_key {
                self.key.clear();
                self.key.extend_from_slice(entry.key);
                self.has_key = true;
                self.is_bottom = None;
            }
            let sequence = entry.sequence;
            let snapshots = &self.options.snapshots;
            self.stratum = snapshots.partition_point(|&snapshot| snapshot < sequence);
            if !self.coverage.is_empty() {
                let ceiling = snapshots.get(self.stratum).copied().unwrap_or(SEQUENCE_MAX);
                if self.coverage.covering(entry.key, ceiling) > sequence {
                    continue;
                }
            }
            let dead = entry.kind == EntryKind::Delete
                || is_expired(entry.deadline_ms, self.options.now_ms);
            let given = if dead {
                self.retain_or_drop_tombstone(sequence)?
            } else {
                self.filter_live_value(!same_key)?
            };
            if let Some(given) = given {
                self.given = given;
                return Ok(true);
            }
        }
    }

    /// Decides what to write for the live value under the cursor, applying the compaction filter and zeroing the
    /// sequence number where possible. `newest` is true if this is the key's newest version.
    #[inline]
    fn filter_live_value(&mut self, newest: bool) -> Result<Option<Retained>> {
        let Some(entry) = self.cursor.entry() else {
            return Ok(None);
        };
        let (mut sequence, deadline_ms) = (entry.sequence, entry.deadline_ms);
        let unseen = self.stratum == self.options.snapshots.len();
        let decision = match &self.options.filter {
            Some(filter) if newest && unseen => {
                filter.filter(self.options.level, entry.key, entry.value)
            }
            _ => Decision::Keep,
        };
        if decision == Decision::Remove {
            return self.retain_or_drop_tombstone(sequence);
        }
        if self.stratum == 0
            && sequence > 0
            && self.coverage.covering(&self.key, SEQUENCE_MAX) == 0
            && self.is_bottommost()
        {
            sequence = 0;
        }
        Ok(Some(match decision {
            Decision::Replace(value) => {
                self.replaced = value;
                Retained::Replaced(sequence, deadline_ms)
            }
            Decision::Keep | Decision::Remove => Retained::Entry(sequence),
        }))
    }

    /// Handles a tombstone, or a value that has expired or been filtered out. Returns a tombstone to write, or `None`
    /// if there is no older version left to shadow.
    fn retain_or_drop_tombstone(&mut self, sequence: Sequence) -> Result<Option<Retained>> {
        let vanishes =
            self.is_bottommost() && (self.stratum == 0 || !self.skip_to_older_stripe()?);
        Ok((!vanishes).then_some(Retained::Tombstone(sequence)))
    }

    /// Skips the current key's remaining versions in this snapshot stripe (stratum), and returns whether the key has a
    /// version in an older stripe.
    fn skip_to_older_stripe(&mut self) -> Result<bool> {
        self.stale = false;
        loop {
            self.cursor.next()?;
            match self.cursor.entry() {
                Some(entry) if entry.key == self.key.as_slice() => {
                    if !self.is_in_snapshot_stripe(entry.sequence) {
                        return Ok(true);
                    }
                }
                _ => return Ok(false),
            }
        }
    }
}
