//! The layout of lists, and of the entries of streams.
//!
//! | Element | Value |
//! |---|---|
//! | `p` position:8 | one element |
//! | `i`, `c` | the positions of the middle part, in order (see [`index`](super::index)) |
//!
//! An element never moves. As long as a sequence changes only at its ends, its positions have no gaps, so a push, a pop
//! and access by index are point operations. An insertion or a removal anywhere else splits it into three parts:
//!
//! ```text
//!   left: consecutive     middle: listed in an index     right: consecutive
//!   100 101 102           104 105 0 106 109              111 112 113
//! ```
//!
//! The middle part grows just enough to cover each such change, which costs 9 bytes per element, once. Pushes never
//! touch the index, and it disappears when a queue has moved past it. Inserted elements get the positions 0, 1, 2 and so
//! on. Only lists have them, and a list's other positions start in the middle of the 64-bit range.

use core::ops::Range;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_varint};

use super::index::{IndexStorage, OrderedScore, RankIndex};
use super::run::ElementRangeCursor;
use super::{numbered_key, read_required_element};
use crate::data::ScanOrder::{Ascending, Descending};
use crate::data::{Fallible, KeyRecord, Keyspace, ScanOrder};

const POSITION: u8 = b'p';
/// The maximum number of positions that a cursor looks up in the index before it reads their elements.
const LOOKUPS_AHEAD_MAX: u64 = 512;

/// A sequence of elements. An end is identified by the order in which elements are read from it. Changes are complete
/// only after [`save`](Self::save).
#[derive(Debug)]
pub(in crate::commands) struct ElementSequence {
    record: KeyRecord,
    /// The first position of the left part, which is the whole sequence if it isn't split.
    pub(in crate::commands) head: u64,
    split: Option<SequenceSplit>,
}

#[derive(Debug)]
struct SequenceSplit {
    left_len: u64,
    /// The first position of the right part.
    right_head: u64,
    /// The position of the next element that is inserted.
    next_inserted: u64,
    /// The positions of the middle part, each in place of a score.
    middle: RankIndex,
}

impl SequenceSplit {
    fn middle_indexes(&self) -> Range<u64> {
        self.left_len..self.left_len + self.middle.len()
    }

    fn insert_positions(
        &mut self,
        storage: &mut IndexStorage<'_, '_>,
        rank: u64,
        positions: Range<u64>,
    ) -> Fallible<()> {
        let entries = positions.map(|position| (OrderedScore(position), b""));
        self.middle.insert_at(storage, rank, entries)
    }
}

/// A cursor over a range of indexes.
#[derive(Debug)]
pub(in crate::commands) struct SequenceCursor {
    run: ElementRangeCursor,
    /// The indexes that come after `run`.
    unread: Range<u64>,
    order: ScanOrder,
}

impl SequenceCursor {
    pub(in crate::commands) fn new(indexes: Range<u64>, order: ScanOrder) -> Self {
        Self {
            run: ElementRangeCursor::new(POSITION, 0..0, order),
            unread: indexes,
            order,
        }
    }
}

impl ElementSequence {
    /// Starts a sequence in a new record.
    pub(in crate::commands) fn new(record: KeyRecord, head: u64) -> Self {
        Self {
            record,
            head,
            split: None,
        }
    }

    /// Opens a stored sequence. `rest` holds what [`save`](Self::save) appended to the body.
    pub(in crate::commands) fn open(
        record: KeyRecord,
        head: u64,
        mut rest: Reader<'_>,
    ) -> Fallible<Self> {
        let mut sequence = Self::new(record, head);
        if !rest.rest().is_empty() {
            sequence.split = Some(SequenceSplit {
                left_len: rest.varint()?,
                right_head: rest.varint()?,
                next_inserted: rest.varint()?,
                middle: RankIndex::open(rest.varint()?, &mut rest)?,
            });
        }
        Ok(sequence)
    }

    /// Saves the record. `body` must contain the head.
    pub(in crate::commands) fn save(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
        mut body: Vec<u8>,
    ) -> Fallible<()> {
        if let Some(split) = &self.split {
            for number in [
                split.left_len,
                split.right_head,
                split.next_inserted,
                split.middle.len(),
            ] {
                put_varint(&mut body, number);
            }
            body.extend(
                split
                    .middle
                    .save_and_encode_header(&mut IndexStorage::new(keyspace, &self.record))?,
            );
        }
        self.record.body = body.into();
        keyspace.save(key, &self.record)
    }

    pub(in crate::commands) fn record(&self) -> &KeyRecord {
        &self.record
    }

    pub(in crate::commands) fn len(&self) -> u64 {
        self.record.len
    }

    /// Returns the index of the element that has `distance` elements between it and an end.
    pub(in crate::commands) fn index_from_end(&self, end: ScanOrder, distance: u64) -> u64 {
        match end {
            Ascending => distance,
            Descending => self.len() - 1 - distance,
        }
    }

    /// Returns the indexes of the `count` elements at an end, or of all elements if there are fewer.
    pub(in crate::commands) fn indexes_at_end(&self, end: ScanOrder, count: u64) -> Range<u64> {
        take_from_end(&mut (0..self.len()), end, count)
    }

    pub(in crate::commands) fn storage_position(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
    ) -> Fallible<u64> {
        let Some(split) = self.split.as_mut().filter(|split| index >= split.left_len) else {
            return Ok(self.head + index);
        };
        if let Some(offset) = index.checked_sub(split.middle_indexes().end) {
            return Ok(split.right_head + offset);
        }
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        let (OrderedScore(position), _) = split.middle.get(storage, index - split.left_len)?;
        Ok(position)
    }

    pub(in crate::commands) fn get(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
    ) -> Fallible<Bytes> {
        let key = numbered_key(POSITION, self.storage_position(keyspace, index)?);
        read_required_element(keyspace, &self.record, &key)
    }

    pub(in crate::commands) fn set(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
        value: Bytes,
    ) -> Fallible<()> {
        let key = numbered_key(POSITION, self.storage_position(keyspace, index)?);
        keyspace.put_element(&self.record, &key, value)
    }

    pub(in crate::commands) fn read_next(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        cursor: &mut SequenceCursor,
    ) -> Fallible<Option<Bytes>> {
        loop {
            let element = cursor.run.next(keyspace, &self.record)?;
            if element.is_some() || cursor.unread.is_empty() {
                return Ok(element);
            }
            let count = self.count_consecutive_positions(keyspace, &cursor.unread, cursor.order)?;
            let indexes = take_from_end(&mut cursor.unread, cursor.order, count);
            let first = self.storage_position(keyspace, indexes.start)?;
            cursor.run = ElementRangeCursor::new(POSITION, first..first + count, cursor.order);
        }
    }

    /// Returns a number of elements, at one end of a range of indexes, whose positions are consecutive.
    fn count_consecutive_positions(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        indexes: &Range<u64>,
        end: ScanOrder,
    ) -> Fallible<u64> {
        let len = indexes.end - indexes.start;
        if self.split.is_none() {
            return Ok(len);
        }
        let mut offset_at = |distance| -> Fallible<u64> {
            let index = match end {
                Ascending => indexes.start + distance,
                Descending => indexes.end - 1 - distance,
            };
            Ok(self.storage_position(keyspace, index)?.wrapping_sub(index))
        };
        let (first, mut count) = (offset_at(0)?, 1);
        while count < len.min(LOOKUPS_AHEAD_MAX) && offset_at(count)? == first {
            count += 1;
        }
        Ok(count)
    }

    pub(in crate::commands) fn push(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        end: ScanOrder,
        value: Bytes,
    ) -> Fallible<()> {
        if end == Ascending {
            self.head -= 1;
            if let Some(split) = &mut self.split {
                split.left_len += 1;
            }
        }
        self.record.len += 1;
        self.set(keyspace, self.index_from_end(end, 0), value)
    }

    /// Inserts an element so that it has the given index.
    pub(in crate::commands) fn insert(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
        value: Bytes,
    ) -> Fallible<()> {
        if index == 0 {
            return self.push(keyspace, Ascending, value);
        } else if index == self.len() {
            return self.push(keyspace, Descending, value);
        }
        self.extend_middle(keyspace, index..index)?;
        if let Some(split) = &mut self.split {
            let (rank, position) = (index - split.left_len, split.next_inserted);
            split.next_inserted += 1;
            let storage = &mut IndexStorage::new(keyspace, &self.record);
            split.insert_positions(storage, rank, position..position + 1)?;
        }
        self.record.len += 1;
        self.set(keyspace, index, value)
    }

    pub(in crate::commands) fn remove(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
    ) -> Fallible<()> {
        let key = numbered_key(POSITION, self.storage_position(keyspace, index)?);
        keyspace.delete_element(&self.record, &key)?;
        if index > 0 && index < self.len() - 1 {
            self.extend_middle(keyspace, index..index + 1)?;
        }
        self.record.len -= 1;
        let Some(split) = &mut self.split else {
            self.head += u64::from(index == 0);
            return Ok(());
        };
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        if split.middle_indexes().contains(&index) {
            split.middle.remove(storage, index - split.left_len)?;
        } else if index == 0 {
            (self.head, split.left_len) = (self.head + 1, split.left_len - 1);
        }
        let has_one_part = |split: &mut SequenceSplit| {
            split.middle.len() == 0 && [0, self.record.len].contains(&split.left_len)
        };
        if let Some(split) = self.split.take_if(has_one_part) {
            if split.left_len == 0 {
                self.head = split.right_head;
            }
            split.middle.delete_empty_root(storage)?;
        }
        Ok(())
    }

    /// Deletes `count` elements at an end.
    pub(in crate::commands) fn remove_from_end(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        end: ScanOrder,
        count: u64,
    ) -> Fallible<()> {
        (0..count).try_for_each(|_| self.remove(keyspace, self.index_from_end(end, 0)))
    }

    /// Copies a range of indexes to a new record, which replaces the old one. Saving it drops all other elements at once.
    pub(in crate::commands) fn rebuild_from_range(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        indexes: Range<u64>,
    ) -> Fallible<()> {
        let mut kept = Self::new(keyspace.create(self.record.kind), self.head + indexes.start);
        kept.record.deadline_ms = self.record.deadline_ms;
        let mut cursor = SequenceCursor::new(indexes, Ascending);
        while let Some(element) = self.read_next(keyspace, &mut cursor)? {
            kept.push(keyspace, Descending, element)?;
        }
        *self = kept;
        Ok(())
    }

    /// Splits the sequence if necessary, and makes the middle part cover a range of indexes.
    fn extend_middle(&mut self, keyspace: &mut Keyspace<'_>, indexes: Range<u64>) -> Fallible<()> {
        let split = self.split.get_or_insert_with(|| SequenceSplit {
            left_len: indexes.start,
            right_head: self.head + indexes.start,
            next_inserted: 0,
            middle: RankIndex::empty(0),
        });
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        let from_left = self.head + indexes.start..self.head + split.left_len;
        split.insert_positions(storage, 0, from_left)?;
        split.left_len = split.left_len.min(indexes.start);
        let old_head = split.right_head;
        split.right_head += indexes.end.saturating_sub(split.middle_indexes().end);
        split.insert_positions(storage, split.middle.len(), old_head..split.right_head)
    }
}

/// Removes up to `count` numbers from one end of a range, and returns them.
pub(in crate::commands) fn take_from_end(
    range: &mut Range<u64>,
    end: ScanOrder,
    count: u64,
) -> Range<u64> {
    let count = count.min(range.end.saturating_sub(range.start));
    match end {
        Ascending => {
            range.start += count;
            range.start - count..range.start
        }
        Descending => {
            range.end -= count;
            range.end..range.end + count
        }
    }
}
