//! Redistributes exported data over another number of shards, one chunk at a time.
//!
//! An export lists the elements of collections before the keys that own them, and the header after both. It is therefore
//! read three times:
//!
//! 1. [`ReshardPlan::read_headers`] finds each database's id, and the range of ids that each shard has used.
//! 2. [`Resharder::copy_keys`] copies the keys, counts them, and records the new shard of each collection.
//! 3. [`Resharder::copy_elements`] sends each element to its collection's shard.
//!
//! The records of step 2 are kept in a store, so memory use doesn't grow with the number of collections.

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice};
use kvorum_base::internal::slot::slot;
use kvorum_base::{Error, Result};
use kvorum_replication::ENTRY_BYTES_MAX;
use kvorum_storage::storage::{Durability, Store, WriteBatch};

use super::elements::ELEMENTS;
use super::events::SETTING_KEY;
use super::header::{HEADER_KEY, push_id};
use super::keys::{DEADLINES, RECORDS};
use super::{CURSOR_BYTES, DataKey, KeyRecord, ShardHeader, prefix_end};
use crate::limits::SHARDS_MAX;
use crate::shard::{import_chunk, shard_of_slot};

/// The prefix of the temporary keys that map a collection's new id to its new shard. No shard has this number.
const PLACEMENTS: &[u8] = b"\xfe";

/// The shards of an export, and the number of shards to spread their data over.
#[derive(Debug)]
#[non_exhaustive]
pub struct ReshardPlan {
    sources: Vec<ShardHeader>,
    shards: usize,
}

impl ReshardPlan {
    /// Starts a plan for going from `old_shards` to `shards` shards.
    ///
    /// # Errors
    /// Fails unless both numbers are from 1 to [`SHARDS_MAX`].
    pub fn new(old_shards: usize, shards: usize) -> Result<Self> {
        if [old_shards, shards]
            .iter()
            .any(|count| !(1..=SHARDS_MAX).contains(count))
        {
            return Err(Error::invalid(format!(
                "the number of shards must be from 1 to {SHARDS_MAX}"
            )));
        }
        Ok(Self {
            sources: empty_headers(old_shards)?,
            shards,
        })
    }

    /// Reads a chunk of the old shard `source`, which is less than `old_shards`.
    ///
    /// # Errors
    /// Fails if the chunk is malformed, or if the new shards can't hold its databases.
    pub fn read_headers(&mut self, source: usize, chunk: &[u8]) -> Result<()> {
        for_each_pair(chunk, |key, value| {
            if key == HEADER_KEY {
                self.sources[source] = ShardHeader::decode(Some(value))?;
            }
            Ok(())
        })?;
        let counts = self.sources[source].key_counts();
        match counts.iter().rposition(|counts| counts.keys > 0) {
            Some(db @ 1..) if self.shards > 1 => Err(Error::invalid(format!(
                "database {db} has keys, but a cluster with several shards has only database 0; restore with one \
                 shard, empty the other databases with MOVE or FLUSHDB, and take a new backup"
            ))),
            _ => Ok(()),
        }
    }

    /// Returns a collection's new id. The old shards have used the same ids, so each one gets its own range.
    fn remap_collection_id(&self, source: usize, id: u64) -> Result<u64> {
        let mut earlier = self.sources[..source].iter();
        earlier
            .try_fold(id, |id, header| id.checked_add(header.next_id))
            .ok_or_else(unknown_record_error)
    }

    /// Splits a stored key into its database, its section and the rest. Returns `None` if it belongs to no database.
    fn split_key<'k>(
        &self,
        source: usize,
        key: &'k [u8],
    ) -> Result<Option<(usize, u8, Reader<'k>)>> {
        let Some(mut rest) = key.strip_prefix(b"d").map(Reader::new) else {
            return Ok(None);
        };
        let (id, section) = (rest.varint()?, rest.byte()?);
        let db = self.sources[source]
            .databases
            .iter()
            .position(|database| database.id == id);
        Ok(db.map(|db| (db, section, rest)))
    }
}

/// Fills one founding member's store according to a plan, in place of [`import_chunk`].
#[derive(Debug)]
#[non_exhaustive]
pub struct Resharder<'a> {
    plan: &'a ReshardPlan,
    store: &'a Store,
    headers: Vec<ShardHeader>,
    /// The data for each new shard from the current chunk.
    chunks: Vec<Vec<u8>>,
}

impl<'a> Resharder<'a> {
    /// Starts filling an empty store, after the plan has read every chunk.
    ///
    /// # Errors
    /// Fails if the old shards' headers are invalid.
    pub fn new(plan: &'a ReshardPlan, store: &'a Store) -> Result<Self> {
        let mut headers = empty_headers(plan.shards)?;
        for header in &mut headers {
            header.next_id = plan.remap_collection_id(plan.sources.len(), 0)?;
        }
        Ok(Self {
            plan,
            store,
            headers,
            chunks: vec![Vec::new(); plan.shards],
        })
    }

    /// Copies everything in a chunk except the elements of collections.
    ///
    /// # Errors
    /// Fails if the chunk is malformed or the store can't be written.
    pub fn copy_keys(&mut self, source: usize, chunk: &[u8]) -> Result<()> {
        let (mut placements, mut for_all) = (WriteBatch::new(), Vec::new());
        for_each_pair(chunk, |key, value| {
            match (self.plan.split_key(source, key)?, key) {
                (Some((db, RECORDS, rest)), _) => {
                    let shard = self.target_shard(rest.rest(), CURSOR_BYTES)?;
                    let mut record = KeyRecord::decode(Bytes::copy_from_slice(value))?;
                    if record.is_collection() {
                        record.id = self.plan.remap_collection_id(source, record.id)?;
                        placements.put(placement_key(record.id), [shard as u8]);
                    }
                    let counts = &mut self.headers[shard].databases[db].counts;
                    counts.keys += 1;
                    counts.expiring += u64::from(record.deadline_ms.is_some());
                    self.append_to_chunk((shard, db, RECORDS), rest.rest(), &record.encode());
                }
                (Some((db, DEADLINES, rest)), _) => {
                    let shard = self.target_shard(rest.rest(), size_of::<u64>())?;
                    self.append_to_chunk((shard, db, DEADLINES), rest.rest(), value);
                }
                // A script can run on any shard. The last shard's setting wins, as it does in `CONFIG GET`.
                (None, [b's', ..] | SETTING_KEY) => put_pair(&mut for_all, key, value),
                (Some((_, ELEMENTS, _)), _) | (None, [b'd', ..] | HEADER_KEY) => {}
                // The saved replies answer retries from the old cluster's nodes, which never reach the new one.
                (None, [b'r', ..]) => {}
                _ => return Err(unknown_record_error()),
            }
            Ok(())
        })?;
        self.store.write(&placements, Durability::Memory)?;
        (0..self.plan.shards).try_for_each(|shard| import_chunk(self.store, shard, &for_all))?;
        self.import_chunks()
    }

    /// Copies the elements in a chunk, after the keys of all chunks are copied. An element that no key owns is dropped.
    ///
    /// # Errors
    /// Fails if the chunk is malformed or the store can't be read or written.
    pub fn copy_elements(&mut self, source: usize, chunk: &[u8]) -> Result<()> {
        let (mut current_id, mut placement) = (None, None);
        for_each_pair(chunk, |key, value| {
            let Some((db, ELEMENTS, mut rest)) = self.plan.split_key(source, key)? else {
                return Ok(());
            };
            let id = self.plan.remap_collection_id(source, rest.varint()?)?;
            if current_id.replace(id) != Some(id) {
                placement = self.store.get(&placement_key(id))?;
            }
            if let Some(&[shard]) = placement.as_deref() {
                let mut element = DataKey::new();
                push_id(&mut element, id);
                element.extend_from_slice(rest.rest());
                self.append_to_chunk((shard.into(), db, ELEMENTS), &element, value);
            }
            Ok(())
        })?;
        self.import_chunks()
    }

    /// Writes the new headers and deletes the temporary keys, without an fsync.
    ///
    /// # Errors
    /// Fails if the store can't be written.
    pub fn write_headers_and_clean_up(mut self) -> Result<()> {
        for (chunk, header) in self.chunks.iter_mut().zip(&self.headers) {
            put_pair(chunk, HEADER_KEY, &header.encode());
        }
        let mut batch = WriteBatch::new();
        batch.delete_range(PLACEMENTS, prefix_end(PLACEMENTS));
        self.store.write(&batch, Durability::Memory)?;
        self.import_chunks()
    }

    /// Returns the new shard of the key whose name starts at `name_offset`.
    fn target_shard(&self, stored: &[u8], name_offset: usize) -> Result<usize> {
        let name = stored.get(name_offset..).ok_or_else(unknown_record_error)?;
        Ok(shard_of_slot(slot(name), self.plan.shards))
    }

    fn append_to_chunk(
        &mut self,
        (shard, db, section): (usize, usize, u8),
        rest: &[u8],
        value: &[u8],
    ) {
        let mut key = self.headers[shard].databases[db].key_prefix();
        key.push(section);
        key.extend_from_slice(rest);
        put_pair(&mut self.chunks[shard], &key, value);
    }

    fn import_chunks(&mut self) -> Result<()> {
        let mut chunks = self.chunks.iter_mut().map(core::mem::take).enumerate();
        chunks.try_for_each(|(shard, chunk)| import_chunk(self.store, shard, &chunk))
    }
}

fn empty_headers(count: usize) -> Result<Vec<ShardHeader>> {
    (0..count).map(|_| ShardHeader::decode(None)).collect()
}

fn placement_key(id: u64) -> DataKey {
    let mut key = DataKey::from_slice(PLACEMENTS);
    push_id(&mut key, id);
    key
}

fn for_each_pair(chunk: &[u8], mut visit: impl FnMut(&[u8], &[u8]) -> Result<()>) -> Result<()> {
    let mut reader = Reader::new(chunk);
    while !reader.rest().is_empty() {
        visit(
            reader.slice(ENTRY_BYTES_MAX)?,
            reader.slice(ENTRY_BYTES_MAX)?,
        )?;
    }
    Ok(())
}

fn put_pair(chunk: &mut Vec<u8>, key: &[u8], value: &[u8]) {
    put_slice(chunk, key);
    put_slice(chunk, value);
}

fn unknown_record_error() -> Error {
    Error::invalid(
        "the backup has a record that this release can't move to another shard; use the release that wrote it",
    )
}
