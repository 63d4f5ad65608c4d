//! Any number of ordered maps inside one collection. A stream keeps its consumer groups in them.
//!
//! | Element | Value |
//! |---|---|
//! | `o` | the highest map id so far, the number of names, and the root of the index |
//! | `v` key | the value of a name |
//! | `t` key | a long name (see [`names`]) |
//! | `i`, `c`, `u` | the names in order, each with the id of its map in place of a score (see [`index`](super::index)) |
//!
//! Each stored name starts with the id of its map. The index lists and counts a range of names without stepping over
//! tombstones, of which a queue leaves one for each message. Nothing is kept in the `KeyRecord`, so a change notifies
//! neither `WATCH` nor blocked clients.

use core::ops::Range;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_varint, varint_len};

use super::index::{IndexStorage, OrderedScore, RankIndex};
use super::{corruption_error, names, read_required_element, tagged_key};
use crate::data::{Fallible, KeyRecord, Keyspace};

const ROOT: &[u8] = b"o";
const VALUE: u8 = b'v';
/// The lower ids belong to the nodes of the collection's own index.
const FIRST_NODE_ID: u64 = 1 << 48;

/// The maps of a collection. Map 0 always exists. Changes are complete only after [`save`](Self::save).
#[derive(Debug)]
pub(in crate::commands) struct OrderedMaps {
    record: KeyRecord,
    last_map: u64,
    index: RankIndex,
    is_changed: bool,
}

fn name_with_map_prefix(map: u64, name: &[u8]) -> Bytes {
    let mut stored = Vec::with_capacity(varint_len(map) + name.len());
    put_varint(&mut stored, map);
    stored.extend_from_slice(name);
    stored.into()
}

impl OrderedMaps {
    pub(in crate::commands) fn open(
        keyspace: &mut Keyspace<'_>,
        record: &KeyRecord,
    ) -> Fallible<Self> {
        let (last_map, index) = match keyspace.element(record, ROOT)? {
            None => (0, RankIndex::empty(FIRST_NODE_ID)),
            Some(root) => {
                let mut root = Reader::new(&root);
                (root.varint()?, RankIndex::open(root.varint()?, &mut root)?)
            }
        };
        Ok(Self {
            record: record.clone(),
            last_map,
            index,
            is_changed: false,
        })
    }

    pub(in crate::commands) fn save(self, keyspace: &mut Keyspace<'_>) -> Fallible<()> {
        if !self.is_changed {
            return Ok(());
        }
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        if self.index.len() == 0 {
            self.index.delete_empty_root(storage)?;
            return keyspace.delete_element(&self.record, ROOT);
        }
        let mut root = Vec::new();
        put_varint(&mut root, self.last_map);
        put_varint(&mut root, self.index.len());
        root.extend(self.index.save_and_encode_header(storage)?);
        keyspace.put_element(&self.record, ROOT, root.into())
    }

    /// Returns the number of names in all maps.
    pub(in crate::commands) fn total_len(&self) -> u64 {
        self.index.len()
    }

    /// Returns the id of a new, empty map.
    pub(in crate::commands) fn create_map(&mut self) -> u64 {
        self.is_changed = true;
        self.last_map += 1;
        self.last_map
    }

    pub(in crate::commands) fn get(
        &self,
        keyspace: &mut Keyspace<'_>,
        map: u64,
        name: &[u8],
    ) -> Fallible<Option<Bytes>> {
        let key = names::key_for_name(&name_with_map_prefix(map, name));
        keyspace.element(&self.record, &tagged_key(VALUE, &key))
    }

    /// Sets the value of a name, and returns its previous value.
    pub(in crate::commands) fn put(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        map: u64,
        name: &[u8],
        value: Bytes,
    ) -> Fallible<Option<Bytes>> {
        let name = name_with_map_prefix(map, name);
        let key = names::key_for_name(&name);
        let old = keyspace.element(&self.record, &tagged_key(VALUE, &key))?;
        if old.is_none() {
            self.is_changed = true;
            names::store_if_long(keyspace, &self.record, &key, &name)?;
            let storage = &mut IndexStorage::new(keyspace, &self.record);
            self.index
                .insert(storage, (OrderedScore(map), &name), &key)?;
        }
        if old.as_ref() != Some(&value) {
            keyspace.put_element(&self.record, &tagged_key(VALUE, &key), value)?;
        }
        Ok(old)
    }

    /// Removes a name, and returns its value.
    pub(in crate::commands) fn remove(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        map: u64,
        name: &[u8],
    ) -> Fallible<Option<Bytes>> {
        let old = self.get(keyspace, map, name)?;
        if old.is_some() {
            let rank = self.rank(keyspace, map, name)?;
            if rank == self.total_len() {
                return Err(corruption_error());
            }
            self.remove_at_rank(keyspace, rank)?;
        }
        Ok(old)
    }

    /// Removes all names of a map.
    pub(in crate::commands) fn clear(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        map: u64,
    ) -> Fallible<()> {
        self.ranks_from(keyspace, map, b"")?
            .rev()
            .try_for_each(|rank| self.remove_at_rank(keyspace, rank))
    }

    /// Returns the ranks of a map's names, starting at `first`. They are valid until a name is added to any map or
    /// removed from it.
    pub(in crate::commands) fn ranks_from(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        map: u64,
        first: &[u8],
    ) -> Fallible<Range<u64>> {
        Ok(self.rank(keyspace, map, first)?..self.rank(keyspace, map + 1, b"")?)
    }

    /// Returns the name and the value at a rank.
    pub(in crate::commands) fn entry_at_rank(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        rank: u64,
    ) -> Fallible<(Bytes, Bytes)> {
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        let (OrderedScore(map), key) = self.index.get(storage, rank)?;
        let value = read_required_element(keyspace, &self.record, &tagged_key(VALUE, &key))?;
        let name = names::load_full_name(keyspace, &self.record, key)?;
        Ok((name.slice(varint_len(map)..), value))
    }

    fn rank(&mut self, keyspace: &mut Keyspace<'_>, map: u64, name: &[u8]) -> Fallible<u64> {
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        self.index.rank(
            storage,
            (OrderedScore(map), &name_with_map_prefix(map, name)),
        )
    }

    fn remove_at_rank(&mut self, keyspace: &mut Keyspace<'_>, rank: u64) -> Fallible<()> {
        self.is_changed = true;
        let storage = &mut IndexStorage::new(keyspace, &self.record);
        let (_, key) = self.index.remove(storage, rank)?;
        keyspace.delete_element(&self.record, &tagged_key(VALUE, &key))?;
        names::delete_if_long(keyspace, &self.record, &key)
    }
}
