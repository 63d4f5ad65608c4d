//! The layout of a stream's entries, which form an [`ElementSequence`].
//!
//! ```text
//! entry = id:16  string...
//! body  = last id:16  head:varint  [entries added:varint  highest deleted id:16]
//! ```
//!
//! The strings are the fields and values, each preceded by its length. An ID is found by binary search, which never
//! reads a tombstone. Version 0.2.0 didn't write the part of the body that is in brackets.

use core::ops::{Range, RangeInclusive};

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice, put_varint};

use super::id::StreamEntryId;
use crate::commands::collections::maps::OrderedMaps;
use crate::commands::collections::sequence::{ElementSequence, SequenceCursor, take_from_end};
use crate::commands::collections::{ReplySize, is_cheaper_to_rebuild};
use crate::data::{Fallible, Keyspace, ScanOrder, ValueType};
use crate::resp::Resp;

/// Approximate trimming removes only whole blocks of this many entries, which is Redis's `stream-node-max-entries`.
pub(super) const BLOCK_ENTRIES: u64 = 100;

/// An entry's ID, and its fields and values.
#[derive(Debug)]
pub(super) struct StreamEntry {
    pub(super) id: StreamEntryId,
    pub(super) strings: Vec<Bytes>,
}

impl StreamEntry {
    pub(super) fn decode(stored: &Bytes) -> Fallible<Self> {
        let mut reader = Reader::new(stored);
        let (id, mut strings) = (StreamEntryId::decode(&mut reader)?, Vec::new());
        while !reader.rest().is_empty() {
            strings.push(stored.slice_ref(reader.slice(stored.len())?));
        }
        Ok(Self { id, strings })
    }

    /// Decodes an entry that will be part of a reply.
    fn decode_for_reply(stored: &Bytes, size: &mut ReplySize) -> Fallible<Self> {
        let entry = Self::decode(stored)?;
        size.add_bytes((3 + entry.strings.len()) * size_of::<Resp>() + stored.len())?;
        Ok(entry)
    }
}

impl From<StreamEntry> for Resp {
    fn from(entry: StreamEntry) -> Self {
        let strings = Self::array(entry.strings.into_iter().map(Self::Bulk));
        Self::array([Self::text(entry.id), strings])
    }
}

/// What a stream remembers about its entries after they are removed.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct StreamHistory {
    /// The highest ID that was ever added.
    pub(super) last_id: StreamEntryId,
    /// The number of entries that were ever added.
    pub(super) added: i64,
    /// The highest ID that `XDEL` has removed. Trimming doesn't change it.
    pub(super) max_deleted_id: StreamEntryId,
}

impl StreamHistory {
    /// Reads the body of a stream with `len` entries, and also returns its head.
    pub(super) fn decode_with_head(body: &mut Reader<'_>, len: u64) -> Fallible<(Self, u64)> {
        let (last_id, head) = (StreamEntryId::decode(body)?, body.varint()?);
        let (added, max_deleted_id) = match body.rest() {
            [] => (len, StreamEntryId::MIN),
            _ => (body.varint()?, StreamEntryId::decode(body)?),
        };
        Ok((
            Self {
                last_id,
                added: added as i64,
                max_deleted_id,
            },
            head,
        ))
    }

    pub(super) fn encode(&self, head: u64) -> Vec<u8> {
        let mut body = self.last_id.to_bytes().to_vec();
        put_varint(&mut body, head);
        put_varint(&mut body, self.added as u64);
        body.extend(self.max_deleted_id.to_bytes());
        body
    }
}

/// A stream. Changes are complete only after [`save`](Self::save).
#[derive(Debug)]
pub(in crate::commands) struct StoredStream {
    pub(in crate::commands) entries: ElementSequence,
    pub(super) history: StreamHistory,
}

impl StoredStream {
    pub(in crate::commands) fn open(
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
    ) -> Fallible<Option<Self>> {
        let Some(mut record) = keyspace.get_as(key, ValueType::Stream)? else {
            return Ok(None);
        };
        let body = core::mem::take(&mut record.body);
        let mut body = Reader::new(&body);
        let (history, head) = StreamHistory::decode_with_head(&mut body, record.len)?;
        let entries = ElementSequence::open(record, head, body)?;
        Ok(Some(Self { entries, history }))
    }

    pub(super) fn open_existing(keyspace: &mut Keyspace<'_>, key: &Bytes) -> Fallible<Self> {
        Self::open(keyspace, key)?.ok_or_else(|| Resp::err("no such key"))
    }

    pub(super) fn create(keyspace: &mut Keyspace<'_>) -> Self {
        Self {
            entries: ElementSequence::new(keyspace.create(ValueType::Stream), 0),
            history: StreamHistory::default(),
        }
    }

    pub(super) fn save(mut self, keyspace: &mut Keyspace<'_>, key: &Bytes) -> Fallible<()> {
        if self.len() == 0 {
            // The next entry starts a new block.
            self.entries.head = 0;
        }
        let body = self.history.encode(self.entries.head);
        self.entries.save(keyspace, key, body)
    }

    pub(super) fn len(&self) -> u64 {
        self.entries.len()
    }

    /// Adds an entry, whose ID must be greater than the last one.
    pub(super) fn append(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        id: StreamEntryId,
        strings: &[Bytes],
    ) -> Fallible<()> {
        let mut entry = id.to_bytes().to_vec();
        strings
            .iter()
            .for_each(|string| put_slice(&mut entry, string));
        self.history.last_id = id;
        self.history.added = self.history.added.wrapping_add(1);
        self.entries
            .push(keyspace, ScanOrder::Descending, entry.into())
    }

    /// Returns the ID at an index, or 0-0 if there is no such entry.
    pub(super) fn id_at(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
    ) -> Fallible<StreamEntryId> {
        if index >= self.len() {
            return Ok(StreamEntryId::MIN);
        }
        StreamEntryId::decode(&mut Reader::new(&self.entries.get(keyspace, index)?))
    }

    /// Returns the number of entries with a lower ID.
    pub(super) fn count_before(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        id: StreamEntryId,
    ) -> Fallible<u64> {
        if id > self.history.last_id {
            return Ok(self.len());
        }
        let (mut low, mut high) = (0, self.len());
        while low < high && id > StreamEntryId::MIN {
            let middle = low.midpoint(high);
            match self.id_at(keyspace, middle)? < id {
                true => low = middle + 1,
                false => high = middle,
            }
        }
        Ok(low)
    }

    /// Returns the index of an entry.
    pub(super) fn index_of(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        id: StreamEntryId,
    ) -> Fallible<Option<u64>> {
        let index = self.count_before(keyspace, id)?;
        Ok((index < self.len() && self.id_at(keyspace, index)? == id).then_some(index))
    }

    pub(super) fn read_at(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        index: u64,
        size: &mut ReplySize,
    ) -> Fallible<StreamEntry> {
        StreamEntry::decode_for_reply(&self.entries.get(keyspace, index)?, size)
    }

    /// Returns up to `count` entries from one end of a range of IDs.
    pub(super) fn read_range(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        ids: RangeInclusive<StreamEntryId>,
        order: ScanOrder,
        count: u64,
        size: &mut ReplySize,
    ) -> Fallible<Vec<StreamEntry>> {
        let indexes = take_from_end(&mut self.indexes_in_range(keyspace, ids)?, order, count);
        let (mut cursor, mut entries) = (SequenceCursor::new(indexes, order), Vec::new());
        while let Some(stored) = self.entries.read_next(keyspace, &mut cursor)? {
            entries.push(StreamEntry::decode_for_reply(&stored, size)?);
        }
        Ok(entries)
    }

    fn indexes_in_range(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        ids: RangeInclusive<StreamEntryId>,
    ) -> Fallible<Range<u64>> {
        let end = match ids.end().next() {
            Some(next) => self.count_before(keyspace, next)?,
            None => self.len(),
        };
        Ok(self.count_before(keyspace, *ids.start())?..end)
    }

    /// Rounds down `count`, the number of oldest entries to trim, so that the trim ends at a block boundary. A count
    /// that covers the whole stream is not rounded.
    pub(super) fn round_to_whole_blocks(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        mut count: u64,
    ) -> Fallible<u64> {
        if count < self.len() {
            let block = self.entries.storage_position(keyspace, count)? / BLOCK_ENTRIES;
            while count > 0
                && self.entries.storage_position(keyspace, count - 1)? / BLOCK_ENTRIES == block
            {
                count -= 1;
            }
        }
        Ok(count)
    }

    /// Removes the oldest entries. There must be at least `count`.
    pub(super) fn remove_oldest(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        count: u64,
    ) -> Fallible<()> {
        // Rebuilding would drop the consumer groups together with the old entries.
        if is_cheaper_to_rebuild(self.len() - count, count)
            && OrderedMaps::open(keyspace, self.entries.record())?.total_len() == 0
        {
            return self.entries.rebuild_from_range(keyspace, count..self.len());
        }
        self.entries
            .remove_from_end(keyspace, ScanOrder::Ascending, count)
    }
}
