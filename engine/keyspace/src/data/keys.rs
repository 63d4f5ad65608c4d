//! Reads and writes the records of keys, and keeps the counts and the index of deadlines up to date.

use bytes::{Buf as _, Bytes};
use kvorum_base::hash::hash64;
use smallvec::SmallVec;

use super::header::DatabaseHeader;
use super::region::INLINE_KEY_BYTES;
use super::{
    DataKey, EventClass, Fallible, KeyCounts, KeyRecord, Keyspace, ScanOrder, ValueType, prefix_end,
};
use crate::limits::{DATABASES, KEY_BYTES_MAX, STRING_BYTES_MAX};
use crate::resp::Resp;

/// The size of a scan cursor, in bytes. A number of this size is exact in JavaScript and Lua.
pub const CURSOR_BYTES: usize = 6;
pub(super) const RECORDS: u8 = b'k';
pub(super) const DEADLINES: u8 = b'x';

/// Returns the hash by which a key is ordered. A scan cursor is the hash at which the scan continues.
#[must_use]
pub fn cursor_of(name: &[u8]) -> u64 {
    hash64(name) >> (64 - 8 * CURSOR_BYTES)
}

impl Keyspace<'_> {
    /// Returns a key's record. If the key has expired, this deletes it, so that it can't come back on another leader.
    pub fn get(&mut self, key: &Bytes) -> Fallible<Option<KeyRecord>> {
        match self.read_record(&self.record_key(key))? {
            Some(record) if self.has_expired(&record) => {
                self.expired.push((self.db, key.clone()));
                self.replace_record(key, None, true)?;
                Ok(None)
            }
            record => Ok(record),
        }
    }

    /// Speeds up the reads of keys that are about to be used.
    pub(crate) fn prefetch<'k>(&self, keys: impl Iterator<Item = &'k Bytes>) {
        let hashes: SmallVec<[_; 32]> = keys.map(|key| hash64(&self.record_key(key))).collect();
        self.data.cache.prefetch(&hashes);
    }

    /// After a cache miss, adds keys to the load, so that the command isn't parked once for each of them.
    pub(crate) fn load_too<'k>(&mut self, keys: impl IntoIterator<Item = &'k Bytes>) {
        if self.has_missed() {
            for key in keys {
                self.reads
                    .record_miss(super::CacheMiss::Key(self.record_key(key)));
            }
        }
    }

    /// Like [`get`](Self::get), but fails with `WRONGTYPE` if the key has another type.
    pub fn get_as(&mut self, key: &Bytes, kind: ValueType) -> Fallible<Option<KeyRecord>> {
        match self.get(key)? {
            Some(record) if record.kind != kind => Err(Resp::Error(
                "WRONGTYPE Operation against a key holding the wrong kind of value".to_owned(),
            )),
            record => Ok(record),
        }
    }

    /// Returns the record of a new, empty collection. Add elements to it, set its length, and then save it.
    pub fn create(&mut self, kind: ValueType) -> KeyRecord {
        KeyRecord {
            kind,
            deadline_ms: None,
            len: 0,
            body: Bytes::new(),
            id: self.allocate_id(),
        }
    }

    /// Stores a record, and deletes the elements of any other collection that the key held. Saving a collection of length
    /// 0 deletes the key, unless it is a stream. Every change to a collection must end with this call, which notifies
    /// `WATCH` and blocked clients.
    pub fn save(&mut self, key: &Bytes, record: &KeyRecord) -> Fallible<()> {
        if key.len() > KEY_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "the key is too large: it can have at most {KEY_BYTES_MAX} bytes"
            )));
        }
        if record.body.len() > STRING_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "string exceeds maximum allowed size ({STRING_BYTES_MAX} bytes)"
            )));
        }
        let is_empty =
            record.is_collection() && record.len == 0 && record.kind != ValueType::Stream;
        self.replace_record(key, Some(record).filter(|_| !is_empty), true)
    }

    /// Deletes a key with its elements, and returns whether it existed.
    pub fn remove(&mut self, key: &Bytes) -> Fallible<bool> {
        let exists = self.get(key)?.is_some();
        if exists {
            self.replace_record(key, None, true)?;
        }
        Ok(exists)
    }

    /// Deletes a key but keeps its elements. The caller must save the record under another key in the same database.
    pub fn detach(&mut self, key: &Bytes) -> Fallible<()> {
        self.replace_record(key, None, false)
    }

    /// Returns the number of keys in the selected database.
    pub fn counts(&mut self) -> KeyCounts {
        self.read_uncommitted |= !self.data.overlay.is_empty();
        self.selected_database_header().counts
    }

    /// Deletes all keys of a database. The time this takes doesn't depend on their number.
    pub fn flush(&mut self, db: usize) {
        self.read_uncommitted = true;
        if self.data.header.databases[db].counts.keys > 0 {
            let id = self.allocate_id();
            let old = core::mem::replace(
                self.database_header_mut(db),
                DatabaseHeader {
                    id,
                    ..DatabaseHeader::default()
                },
            );
            self.data.overlay.drop_prefix(old.key_prefix());
            self.data.replaced.push(db);
        }
    }

    /// Exchanges the contents of two databases.
    pub fn swap(&mut self, one: usize, other: usize) -> Fallible<()> {
        let first = self.data.header.databases[one];
        let second = core::mem::replace(self.database_header_mut(other), first);
        *self.database_header_mut(one) = second;
        self.data.replaced.extend([one, other]);
        // A swap changes only the header. Write the header now, or the batch could stay empty and never be proposed.
        self.write_raw(
            DataKey::from_slice(super::HEADER_KEY),
            Some(self.data.header.encode()),
        )
    }

    /// Examines about `count` keys, starting at `cursor`. Returns the cursor of the next page, which is 0 after the last
    /// page, and the keys that haven't expired.
    pub fn scan_keys(
        &mut self,
        cursor: u64,
        count: usize,
    ) -> Fallible<(u64, Vec<(Bytes, ValueType)>)> {
        if cursor >> (8 * CURSOR_BYTES) != 0 {
            return Ok((0, Vec::new()));
        }
        let prefix = self.section_prefix(RECORDS);
        let mut from = prefix.clone();
        from.extend_from_slice(&cursor.to_be_bytes()[8 - CURSOR_BYTES..]);
        let (mut found, mut last, mut next) = (Vec::new(), cursor, 0);
        self.scan_raw(
            (&from, &prefix_end(&prefix)),
            ScanOrder::Ascending,
            &mut |key, value| {
                let mut name = &key[prefix.len()..];
                let hash = name.get_uint(CURSOR_BYTES);
                // Keys with the same hash stay on one page, because a cursor can't point between them.
                if found.len() >= count && hash != last {
                    next = hash;
                    return false;
                }
                last = hash;
                found.push((
                    Bytes::copy_from_slice(name),
                    KeyRecord::decode_without_body(value),
                ));
                true
            },
        )?;
        let mut keys = Vec::with_capacity(found.len());
        for (key, record) in found {
            let (record, _) = record?;
            if !self.has_expired(&record) || self.get(&key)?.is_some() {
                keys.push((key, record.kind));
            }
        }
        Ok((next, keys))
    }

    /// Deletes up to `budget` expired keys, and returns whether more may be left. It stops early once the open batch has
    /// `batch_bytes` bytes.
    pub(crate) fn delete_expired(
        &mut self,
        mut budget: usize,
        batch_bytes: usize,
    ) -> Fallible<bool> {
        let now_ms = self.context.now_ms;
        for db in 0..DATABASES {
            self.db = db;
            let DatabaseHeader {
                counts,
                earliest_ms,
                ..
            } = *self.selected_database_header();
            if counts.expiring == 0 || earliest_ms >= now_ms {
                continue;
            }
            let (from, to) = (
                self.deadline_key(earliest_ms, b""),
                self.deadline_key(now_ms, b""),
            );
            let start = match &self.data.swept_to {
                Some((_, key)) if (&from..&to).contains(&key) => key.clone(),
                _ => from.clone(),
            };
            let (mut due, mut stopped_at) = (Vec::new(), None);
            self.scan_raw((&start, &to), ScanOrder::Ascending, &mut |key, _| {
                let mut name = &key[from.len() - 8..];
                let deadline_ms = name.get_u64();
                if due.len() == budget {
                    stopped_at = Some((deadline_ms, DataKey::from_slice(key)));
                    return false;
                }
                due.push((deadline_ms, Bytes::copy_from_slice(name)));
                true
            })?;
            budget -= due.len();
            for &(deadline_ms, ref key) in &due {
                if self.data.overlay.open_batch_bytes() >= batch_bytes {
                    stopped_at = Some((deadline_ms, self.deadline_key(deadline_ms, key)));
                    break;
                }
                self.replace_record(key, None, true)
                    .inspect_err(|_| self.load_too(due.iter().map(|(_, key)| key)))?;
            }
            self.data.header.databases[db].earliest_ms =
                stopped_at.as_ref().map_or(now_ms, |(ms, _)| *ms);
            if stopped_at.is_some() {
                self.data.swept_to = stopped_at;
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn has_expired(&self, record: &KeyRecord) -> bool {
        record
            .deadline_ms
            .is_some_and(|deadline| deadline < self.context.now_ms)
    }

    fn read_record(&mut self, key: &DataKey) -> Fallible<Option<KeyRecord>> {
        Ok(self.read_raw(key)?.map(KeyRecord::decode).transpose()?)
    }

    fn replace_record(
        &mut self,
        key: &Bytes,
        new: Option<&KeyRecord>,
        drops_elements: bool,
    ) -> Fallible<()> {
        let record_key = self.record_key(key);
        let old = self.read_raw_with(&record_key, |stored, _| {
            KeyRecord::decode_without_body(stored)
        })?;
        let old = old.transpose()?.map(|(record, _)| record);
        if old.is_none() && new.is_none() {
            return Ok(());
        }
        let has_expired = old.as_ref().is_some_and(|old| self.has_expired(old));
        if has_expired {
            self.notify_key_event(EventClass::Expired, "expired", key)?;
        }
        if new.is_some() && (old.is_none() || has_expired) {
            self.notify_key_event(EventClass::New, "new", key)?;
        }
        if let Some(old) = &old
            && drops_elements
            && old.is_collection()
            && new.is_none_or(|new| new.id != old.id)
        {
            self.drop_elements(old)?;
        }
        let deadlines = (
            old.as_ref().and_then(|old| old.deadline_ms),
            new.and_then(|new| new.deadline_ms),
        );
        if old.is_some() != new.is_some() || deadlines.0 != deadlines.1 {
            let database = self.database_header_mut(self.db);
            let KeyCounts { keys, expiring } = &mut database.counts;
            *keys = *keys + u64::from(new.is_some()) - u64::from(old.is_some());
            *expiring =
                *expiring + u64::from(deadlines.1.is_some()) - u64::from(deadlines.0.is_some());
            database.earliest_ms = database.earliest_ms.min(deadlines.1.unwrap_or(u64::MAX));
            if let Some(deadline) = deadlines.0 {
                self.write_raw(self.deadline_key(deadline, key), None)?;
            }
            if let Some(deadline) = deadlines.1 {
                // After the clock has gone back, a new entry can come before the place where the sweep would continue.
                self.data.swept_to.take_if(|(ms, _)| deadline <= *ms);
                self.write_raw(self.deadline_key(deadline, key), Some(Bytes::new()))?;
            }
        }
        if self.data.tracks_keys {
            self.data.touched.push((self.db, key.clone()));
        }
        self.write_raw(record_key, new.map(KeyRecord::encode))
    }

    pub(super) fn section_prefix(&self, tag: u8) -> DataKey {
        let mut key = self.selected_database_header().key_prefix();
        key.push(tag);
        key
    }

    fn record_key(&self, name: &[u8]) -> DataKey {
        let cursor = &cursor_of(name).to_be_bytes()[8 - CURSOR_BYTES..];
        // This fast path handles a short key in a database whose id is a one-byte varint. It must produce the same
        // bytes as the general path below.
        if let id @ ..0x80 = self.selected_database_header().id
            && let length @ ..=INLINE_KEY_BYTES = 3 + CURSOR_BYTES + name.len()
        {
            let mut key = [0; INLINE_KEY_BYTES];
            key[..3].copy_from_slice(&[b'd', id as u8, RECORDS]);
            key[3..][..CURSOR_BYTES].copy_from_slice(cursor);
            key[3 + CURSOR_BYTES..length].copy_from_slice(name);
            return DataKey::from_buf_and_len(key, length);
        }
        let mut key = self.section_prefix(RECORDS);
        key.extend_from_slice(cursor);
        // A key longer than `KEY_BYTES_MAX` is never stored. Truncate it to one byte over the limit, which still
        // matches no stored key.
        key.extend_from_slice(&name[..name.len().min(KEY_BYTES_MAX + 1)]);
        key
    }

    fn deadline_key(&self, deadline_ms: u64, name: &[u8]) -> DataKey {
        let mut key = self.section_prefix(DEADLINES);
        key.extend_from_slice(&deadline_ms.to_be_bytes());
        key.extend_from_slice(name);
        key
    }
}
