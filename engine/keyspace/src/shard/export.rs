//! Reads a shard's data as of one log index, for a backup.
//!
//! The data is a sequence of keys and values, each preceded by its length as a varint. It is read in chunks from a
//! snapshot of the store, so the node keeps serving in the meantime.

use core::ops::Bound;
use std::sync::Arc;

use kvorum::Result;
use kvorum::base::codec::{Reader, put_slice};
use kvorum::replication::ENTRY_BYTES_MAX;
use kvorum::storage::{Durability, Range, Snapshot, Store, WriteBatch};

use super::replies::RECORD_TAG;
use crate::data::{DataKey, StoreRegion, prefix_end};

/// The size at which a chunk ends, in bytes. Its last value can make it larger.
const CHUNK_BYTES: usize = 1 << 20;

/// A consistent copy of one shard that is being read.
#[derive(Debug)]
pub struct ShardExport {
    store: Arc<Store>,
    snapshot: Snapshot,
    prefix: [u8; 2],
    /// The key at which the next chunk starts, or `None` after the last chunk.
    next: Option<DataKey>,
}

impl ShardExport {
    pub(super) fn new(store: Arc<Store>, prefix: [u8; 2]) -> Result<Self> {
        Ok(Self {
            snapshot: store.snapshot()?,
            store,
            prefix,
            next: Some(DataKey::new()),
        })
    }

    /// Appends the next chunk to `out`, and returns whether another one follows.
    ///
    /// # Errors
    /// Fails if the store can't be read.
    pub fn read_chunk(&mut self, out: &mut Vec<u8>) -> Result<bool> {
        let Some(from) = &self.next else {
            return Ok(false);
        };
        let (from, end) = ([&self.prefix, &from[..]].concat(), prefix_end(&self.prefix));
        let range = self.store.range_at(
            &self.snapshot,
            Bound::Included(&from),
            Bound::Excluded(&end),
        )?;
        // No client of a restored cluster can retry a request to the original one.
        self.next = export_pairs(range, CHUNK_BYTES, |key| key[0] != RECORD_TAG, out)?;
        Ok(self.next.is_some())
    }
}

/// Appends about `bytes` bytes of a region's keys and values to `out`. Returns the key to continue at, if any are left.
pub(super) fn export_pairs(
    mut range: Range,
    bytes: usize,
    includes: fn(&[u8]) -> bool,
    out: &mut Vec<u8>,
) -> Result<Option<DataKey>> {
    let full = out.len() + bytes;
    out.reserve(bytes + bytes / 8);
    while let Some(([_shard, _region, key @ ..], value)) = range.next()? {
        if includes(key) {
            if out.len() >= full {
                return Ok(Some(DataKey::from_slice(key)));
            }
            put_slice(out, key);
            put_slice(out, value);
        }
    }
    Ok(None)
}

/// Writes exported data to a region, without an fsync.
pub(super) fn import_pairs(region: StoreRegion<'_>, data: &[u8]) -> Result<()> {
    let (mut reader, mut batch) = (Reader::new(data), WriteBatch::new());
    while !reader.rest().is_empty() {
        batch.put(
            region.prefixed_key(reader.slice(ENTRY_BYTES_MAX)?),
            reader.slice(ENTRY_BYTES_MAX)?,
        );
        if batch.record_bytes() >= CHUNK_BYTES || reader.rest().is_empty() {
            region.store.write(&batch, Durability::Memory)?;
            batch.clear();
        }
    }
    Ok(())
}
