//! The layout of hashes and sets. A set is a hash whose values are empty.
//!
//! | Element | Value |
//! |---|---|
//! | `n` key | a varint with twice the slot, plus 1 if the value is large; then the value, unless it is large |
//! | `s` slot:8 | the key |
//! | `v` key | a large value |
//! | `t` key | a long name (see [`names`]) |
//!
//! The slots are `0..len`, without gaps: a new name takes the next slot, and the last name moves into the slot of one
//! that is removed. A uniform random pick is therefore one point read, and listing the names meets no tombstones. Large
//! values are stored separately so that a move doesn't rewrite them.
//!
//! A scan goes from the last slot to the first, and its cursor is the number of slots that are left. Names move only to
//! lower slots, so a scan can return a name twice, as in Redis, but it never misses one.

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_varint, varint_len};

use super::run::ElementRangeCursor;
use super::{
    CollectionPage, ONE_PAGE_LEN_MAX, corruption_error, names, numbered_key, read_required_element,
    tagged_key,
};
use crate::data::{Fallible, KeyRecord, Keyspace, ScanOrder, ValueType};

const NAME: u8 = b'n';
const SLOT: u8 = b's';
const LARGE_VALUE: u8 = b'v';
/// The size up to which a value is stored with its slot number, in bytes.
const INLINE_VALUE_BYTES_MAX: usize = 1 << 10;

/// A hash or a set.
#[derive(Debug)]
pub(in crate::commands) struct SlotTable(KeyRecord);

/// A hash field or set member, in the short form under which it is stored.
#[derive(Debug)]
pub(in crate::commands) struct TableKey(Bytes);

/// A cursor over a table's keys.
#[derive(Debug)]
pub(in crate::commands) struct SlotCursor(ElementRangeCursor);

/// The contents of an `n` element.
struct TableEntry {
    slot: u64,
    /// The value, or `None` if it is large.
    inline: Option<Bytes>,
}

impl SlotTable {
    pub(in crate::commands) fn open(
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
        kind: ValueType,
    ) -> Fallible<Option<Self>> {
        Ok(keyspace.get_as(key, kind)?.map(Self))
    }

    pub(in crate::commands) fn open_or_create(
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
        kind: ValueType,
    ) -> Fallible<Self> {
        Ok(Self::open(keyspace, key, kind)?.unwrap_or_else(|| Self::create(keyspace, kind)))
    }

    pub(in crate::commands) fn create(keyspace: &mut Keyspace<'_>, kind: ValueType) -> Self {
        Self(keyspace.create(kind))
    }

    pub(in crate::commands) fn from_record(record: KeyRecord) -> Self {
        Self(record)
    }

    pub(in crate::commands) fn save(
        &self,
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
    ) -> Fallible<()> {
        keyspace.save(key, &self.0)
    }

    pub(in crate::commands) fn len(&self) -> u64 {
        self.0.len
    }

    pub(in crate::commands) fn contains(
        &self,
        keyspace: &mut Keyspace<'_>,
        name: &[u8],
    ) -> Fallible<bool> {
        Ok(self
            .read_entry(keyspace, &names::key_for_name(name))?
            .is_some())
    }

    pub(in crate::commands) fn get(
        &self,
        keyspace: &mut Keyspace<'_>,
        name: &[u8],
    ) -> Fallible<Option<Bytes>> {
        self.value_for_key(keyspace, &names::key_for_name(name))
    }

    /// Adds a name or replaces its value, and returns whether the name is new.
    pub(in crate::commands) fn insert(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        name: &Bytes,
        value: &Bytes,
    ) -> Fallible<bool> {
        let key = names::key_for_name(name);
        let old = self.read_entry(keyspace, &key)?;
        self.upsert_entry(keyspace, (name, &key), old, value)
    }

    /// Adds a member that is known not to be in the set.
    pub(in crate::commands) fn insert_new(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        name: &Bytes,
    ) -> Fallible<()> {
        let key = names::key_for_name(name);
        self.upsert_entry(keyspace, (name, &key), None, &Bytes::new())
            .map(drop)
    }

    fn upsert_entry(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        (name, key): (&Bytes, &[u8]),
        old: Option<TableEntry>,
        value: &Bytes,
    ) -> Fallible<bool> {
        let inline = (value.len() <= INLINE_VALUE_BYTES_MAX).then(|| value.clone());
        let new = TableEntry {
            slot: old.as_ref().map_or(self.0.len, |old| old.slot),
            inline,
        };
        if new.inline.is_none() {
            keyspace.put_element(&self.0, &tagged_key(LARGE_VALUE, key), value.clone())?;
        }
        match &old {
            Some(old) if old.inline == new.inline => return Ok(false),
            Some(TableEntry { inline: None, .. }) => {
                keyspace.delete_element(&self.0, &tagged_key(LARGE_VALUE, key))?
            }
            Some(_) => {}
            None => {
                names::store_if_long(keyspace, &self.0, key, name)?;
                keyspace.put_element(
                    &self.0,
                    &numbered_key(SLOT, new.slot),
                    Bytes::copy_from_slice(key),
                )?;
                self.0.len += 1;
            }
        }
        self.put_entry(keyspace, key, &new)?;
        Ok(old.is_none())
    }

    /// Removes a name, and returns whether it existed.
    pub(in crate::commands) fn remove(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        name: &[u8],
    ) -> Fallible<bool> {
        let key = names::key_for_name(name);
        let Some(removed) = self.read_entry(keyspace, &key)? else {
            return Ok(false);
        };
        keyspace.delete_element(&self.0, &tagged_key(NAME, &key))?;
        names::delete_if_long(keyspace, &self.0, &key)?;
        if removed.inline.is_none() {
            keyspace.delete_element(&self.0, &tagged_key(LARGE_VALUE, &key))?;
        }
        self.0.len -= 1;
        if removed.slot != self.0.len {
            let TableKey(last) = self.key_at(keyspace, self.0.len)?;
            let moved = self
                .read_entry(keyspace, &last)?
                .ok_or_else(corruption_error)?;
            self.put_entry(
                keyspace,
                &last,
                &TableEntry {
                    slot: removed.slot,
                    ..moved
                },
            )?;
            keyspace.put_element(&self.0, &numbered_key(SLOT, removed.slot), last)?;
        }
        keyspace.delete_element(&self.0, &numbered_key(SLOT, self.0.len))?;
        Ok(true)
    }

    /// Implements `HDEL` and `SREM`, and returns the number of names that existed.
    pub(in crate::commands) fn run_remove_command(
        keyspace: &mut Keyspace<'_>,
        words: &[Bytes],
        kind: ValueType,
    ) -> Fallible<usize> {
        let Some(mut table) = Self::open(keyspace, &words[1], kind)? else {
            return Ok(0);
        };
        let mut removed = 0;
        for name in &words[2..] {
            removed += usize::from(table.remove(keyspace, name)?);
        }
        if removed > 0 {
            table.save(keyspace, &words[1])?;
        }
        Ok(removed)
    }

    pub(in crate::commands) fn key_at(
        &self,
        keyspace: &mut Keyspace<'_>,
        slot: u64,
    ) -> Fallible<TableKey> {
        read_required_element(keyspace, &self.0, &numbered_key(SLOT, slot)).map(TableKey)
    }

    /// Returns a cursor for [`next_key`](Self::next_key). Until a name is removed, the order is that of insertion.
    pub(in crate::commands) fn cursor(&self) -> SlotCursor {
        SlotCursor(ElementRangeCursor::new(
            SLOT,
            0..self.0.len,
            ScanOrder::Ascending,
        ))
    }

    pub(in crate::commands) fn next_key(
        &self,
        keyspace: &mut Keyspace<'_>,
        cursor: &mut SlotCursor,
    ) -> Fallible<Option<TableKey>> {
        Ok(cursor.0.next(keyspace, &self.0)?.map(TableKey))
    }

    pub(in crate::commands) fn read_name(
        &self,
        keyspace: &mut Keyspace<'_>,
        key: &TableKey,
    ) -> Fallible<Bytes> {
        names::load_full_name(keyspace, &self.0, key.0.clone())
    }

    pub(in crate::commands) fn read_value(
        &self,
        keyspace: &mut Keyspace<'_>,
        key: &TableKey,
    ) -> Fallible<Bytes> {
        self.value_for_key(keyspace, &key.0)?
            .ok_or_else(corruption_error)
    }

    /// Fills a page of a scan, and returns the next cursor.
    pub(in crate::commands) fn scan_page(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        page: &mut CollectionPage,
    ) -> Fallible<u64> {
        let mut left = match page.options.cursor {
            0 => self.0.len,
            cursor => cursor.min(self.0.len),
        };
        let count = if self.0.len <= ONE_PAGE_LEN_MAX {
            left
        } else {
            page.options.count as u64
        };
        let mut cursor = SlotCursor(ElementRangeCursor::new(
            SLOT,
            left.saturating_sub(count)..left,
            ScanOrder::Descending,
        ));
        let is_hash = self.0.kind == ValueType::Hash;
        while !page.is_full()
            && let Some(key) = self.next_key(keyspace, &mut cursor)?
        {
            let value = is_hash
                .then(|| self.read_value(keyspace, &key))
                .transpose()?;
            page.add_if_matching(self.read_name(keyspace, &key)?, value);
            left -= 1;
        }
        // Each page lists its names in the order of their slots, as `HGETALL` does.
        page.items.reverse();
        if is_hash {
            page.items.chunks_mut(2).for_each(<[_]>::reverse);
        }
        Ok(left)
    }

    fn value_for_key(&self, keyspace: &mut Keyspace<'_>, key: &[u8]) -> Fallible<Option<Bytes>> {
        match self.read_entry(keyspace, key)? {
            Some(TableEntry { inline: None, .. }) => {
                read_required_element(keyspace, &self.0, &tagged_key(LARGE_VALUE, key)).map(Some)
            }
            entry => Ok(entry.and_then(|entry| entry.inline)),
        }
    }

    fn read_entry(&self, keyspace: &mut Keyspace<'_>, key: &[u8]) -> Fallible<Option<TableEntry>> {
        let Some(stored) = keyspace.element(&self.0, &tagged_key(NAME, key))? else {
            return Ok(None);
        };
        let mut reader = Reader::new(&stored);
        let head = reader.varint()?;
        Ok(Some(TableEntry {
            slot: head / 2,
            inline: (head % 2 == 0).then(|| stored.slice_ref(reader.rest())),
        }))
    }

    fn put_entry(
        &self,
        keyspace: &mut Keyspace<'_>,
        key: &[u8],
        entry: &TableEntry,
    ) -> Fallible<()> {
        let head = 2 * entry.slot + u64::from(entry.inline.is_none());
        let value = entry.inline.as_deref().unwrap_or_default();
        let mut stored = Vec::with_capacity(varint_len(head) + value.len());
        put_varint(&mut stored, head);
        stored.extend_from_slice(value);
        keyspace.put_element(&self.0, &tagged_key(NAME, key), stored.into())
    }
}
