//! Encodes Redis keys in the value of a register. A register holds one key, or all keys that share a hash tag.
//!
//! ```text
//! register = { key (empty if it equals the register's name)   expiration in Unix ms, or 0   type   count   elements }
//! ```

mod value;

use core::time::Duration;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bytes::Bytes;
use kvorum::base::codec::{Reader, put_slice, put_varint};
use kvorum::base::limits::{KEY_BYTES_MAX, TTL_MS_MAX};
use kvorum::base::rng::Rng;
use kvorum::base::time::Now;

use crate::resp::Resp;
pub(crate) use value::{HashFields, ListItems, MemberScores, RedisValue, SetMembers, ValueType};

/// The initial capacity of the encoding buffer, in bytes. Most registers fit in it.
const ENCODED_BYTES_USUAL: usize = 128;

/// The start of a register that a move has locked. It can't be the start of a key, because no value has type 255.
pub(crate) const LOCK_PREFIX: &[u8] = &[0, 0, 255];
/// The start of the placeholder that `WATCH` stores in a register without keys. No value has type 254.
pub(crate) const PLACEHOLDER_PREFIX: &[u8] = &[0, 0, 254];

/// Returns a register's values without the placeholder of `WATCH`.
pub(crate) fn without_placeholder(values: &[Bytes]) -> &[Bytes] {
    match values {
        [stored] if stored.starts_with(PLACEHOLDER_PREFIX) => &[],
        _ => values,
    }
}

/// Returns a key's Redis Cluster hash tag, including the braces, or `None` if the key has no tag.
pub(crate) fn hash_tag_with_braces(key: &[u8]) -> Option<&[u8]> {
    let from = &key[key.iter().position(|byte| *byte == b'{')?..];
    let close = from.iter().position(|byte| *byte == b'}')?;
    (close > 1).then(|| &from[..=close])
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct KeyEntry {
    pub(crate) value: RedisValue,
    pub(crate) deadline_ms: Option<i64>,
}

/// A snapshot of the keys that a command can access. It contains no expired keys and no empty collections.
#[derive(Debug)]
pub(crate) struct KeyGroup {
    pub(crate) entries: BTreeMap<Bytes, KeyEntry>,
    pub(crate) now_ms: i64,
    pub(crate) rng: Rng,
    /// Whether a command has set a key. This counts as a write even if the value didn't change.
    pub(crate) was_set: bool,
    /// Whether the stored register holds a key that has expired.
    pub(crate) holds_expired_key: bool,
}

impl KeyGroup {
    pub(crate) fn empty(now: Now) -> Self {
        Self {
            entries: BTreeMap::new(),
            now_ms: now.wall.0 as i64,
            rng: Rng::from_seed(now.mono.0),
            was_set: false,
            holds_expired_key: false,
        }
    }

    /// Decodes the keys stored in the register `name`, skipping expired ones. If `values` holds several siblings, they
    /// are merged.
    pub(crate) fn decode(name: &Bytes, values: &[Bytes], now: Now) -> kvorum::Result<Self> {
        let mut group = Self::empty(now);
        for stored in without_placeholder(values) {
            let mut input = Reader::new(stored);
            while !input.rest().is_empty() {
                let key = match input.slice(KEY_BYTES_MAX)? {
                    [] => name.clone(),
                    key => stored.slice_ref(key),
                };
                let deadline_ms = Some(input.varint()? as i64).filter(|ms| *ms != 0);
                let value = RedisValue::decode(&mut input, stored)?;
                if deadline_ms.is_none_or(|ms| ms > group.now_ms) {
                    group.merge_key(key, KeyEntry { value, deadline_ms });
                } else {
                    group.holds_expired_key = true;
                }
            }
        }
        Ok(group)
    }

    /// Moves the group's clock forward and removes the keys that have expired in the meantime.
    pub(crate) fn advance_clock_and_expire(&mut self, now: Now) {
        let now_ms = self.now_ms.max(Self::empty(now).now_ms);
        self.now_ms = now_ms;
        self.entries
            .retain(|_, entry| entry.deadline_ms.is_none_or(|ms| ms > now_ms));
    }

    fn merge_key(&mut self, key: Bytes, other: KeyEntry) {
        match self.entries.entry(key) {
            Entry::Vacant(place) => _ = place.insert(other),
            Entry::Occupied(place) => {
                let own = place.into_mut();
                own.value.merge(other.value);
                own.deadline_ms = own
                    .deadline_ms
                    .zip(other.deadline_ms)
                    .map(|(own, other)| own.max(other));
            }
        }
    }

    /// Encodes the keys as the value of the register `name`. Returns `None` if there are no keys.
    pub(crate) fn encode(&self, name: &[u8]) -> Option<Bytes> {
        let mut out = Vec::with_capacity(ENCODED_BYTES_USUAL);
        for (key, entry) in &self.entries {
            put_slice(&mut out, if key == name { &[] } else { key });
            put_varint(&mut out, entry.deadline_ms.unwrap_or(0) as u64);
            entry.value.encode(&mut out);
        }
        (!out.is_empty()).then(|| out.into())
    }

    /// Returns the time until the last key expires, which the engine uses as the register's TTL. Returns `None` if any
    /// key never expires.
    pub(crate) fn longest_ttl(&self) -> Option<Duration> {
        let later = |last: i64, entry: &KeyEntry| Some(last.max(entry.deadline_ms?));
        let left_ms = (self.entries.values().try_fold(self.now_ms, later)? - self.now_ms) as u64;
        (1..=TTL_MS_MAX)
            .contains(&left_ms)
            .then(|| Duration::from_millis(left_ms))
    }

    pub(crate) fn contains_key(&self, key: &Bytes) -> bool {
        self.entries.contains_key(key)
    }

    pub(crate) fn deadline_ms(&self, key: &Bytes) -> Option<i64> {
        self.entries.get(key)?.deadline_ms
    }

    pub(crate) fn get<T: ValueType>(&self, key: &Bytes) -> Result<Option<&T>, Resp> {
        let value = self.entries.get(key).map(|entry| &entry.value);
        value
            .map(|value| T::downcast(value).ok_or_else(|| value.wrong_type_error()))
            .transpose()
    }

    /// Calls `look` on a key's value and converts the result to a reply. A missing key is treated as an empty value.
    pub(crate) fn reply_from_value<T: ValueType, R: Into<Resp>>(
        &self,
        key: &Bytes,
        look: impl FnOnce(&T) -> R,
    ) -> Result<Resp, Resp> {
        Ok(look(self.get(key)?.unwrap_or(&T::default())).into())
    }

    /// Applies `change` to a collection. The key is created if it is missing, and deleted if the collection ends up
    /// empty.
    pub(crate) fn edit_collection<T: ValueType, R>(
        &mut self,
        key: &Bytes,
        change: impl FnOnce(&mut T) -> R,
    ) -> Result<R, Resp> {
        let fresh = || KeyEntry {
            value: T::default().into_value(),
            deadline_ms: None,
        };
        let value = &mut self.entries.entry(key.clone()).or_insert_with(fresh).value;
        let done = T::downcast_mut(value)
            .map(change)
            .ok_or_else(|| value.wrong_type_error());
        if value.element_count() == 0 {
            self.entries.remove(key);
        }
        done
    }

    /// Replaces a key's value and expiration time. An empty collection or a time in the past deletes the key.
    pub(crate) fn set(&mut self, key: &Bytes, value: RedisValue, deadline_ms: Option<i64>) {
        self.was_set = true;
        match value.element_count() > 0 && deadline_ms.is_none_or(|ms| ms > self.now_ms) {
            true => self
                .entries
                .insert(key.clone(), KeyEntry { value, deadline_ms }),
            false => self.entries.remove(key),
        };
    }

    pub(crate) fn set_deadline(&mut self, key: &Bytes, deadline_ms: Option<i64>) {
        if let Some(entry) = self.entries.remove(key) {
            self.set(key, entry.value, deadline_ms);
        }
    }
}
