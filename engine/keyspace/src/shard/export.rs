//! Reads a shard's data as of one log index, for a backup.
//!
//! The data is a sequence of keys and values, each preceded by its length as a varint. It is read in chunks from a
//! snapshot of the store, so the node keeps serving in the meantime.

use core::ops::Bound;
use std::sync::Arc;

use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_slice};
use kvorum_replication::ENTRY_BYTES_MAX;
use kvorum_storage::storage::{Range, Store, WriteBatch};

use super::disk::ShardDisk;
use super::replies::RECORD_TAG;
use super::writes::{SnapshotSlot, StoreWrite, WriteQueue};
use crate::data::{DataKey, StoreRegion, prefix_end};

/// The size at which a chunk ends, in bytes. Its last value can make it larger.
const CHUNK_BYTES: usize = 1 << 20;

/// A consistent copy of one shard that is being read.
#[derive(Debug)]
pub struct ShardExport {
    store: Arc<Store>,
    snapshot: SnapshotSlot,
    /// The queue that fills `snapshot`, if the replica has one.
    writes: Option<Arc<WriteQueue>>,
    prefix: [u8; 2],
    /// The key at which the next chunk starts, or `None` after the last chunk.
    next: Option<DataKey>,
}

impl ShardExport {
    pub(super) fn new(disk: &ShardDisk) -> Result<Self> {
        let snapshot = SnapshotSlot::default();
        match &disk.queue {
            Some(queue) if !disk.has_written_all_entries() => {
                _ = queue.push(StoreWrite::Snapshot(Arc::clone(&snapshot)))
            }
            _ => _ = snapshot.set(Ok(disk.store.snapshot()?)),
        }
        Ok(Self {
            store: Arc::clone(&disk.store),
            snapshot,
            writes: disk.queue.clone(),
            prefix: disk.region().prefix,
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
        if let (None, Some(writes)) = (self.snapshot.get(), &self.writes) {
            writes.write_all()?;
        }
        let snapshot = self
            .snapshot
            .get()
            .expect("the queue must have taken the snapshot");
        let (from, end) = ([&self.prefix, &from[..]].concat(), prefix_end(&self.prefix));
        let range = self.store.range_at(
            snapshot.as_ref().map_err(Clone::clone)?,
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

/// Passes the batches that put exported data into a region to `write`.
pub(super) fn import_pairs(
    region: StoreRegion<'_>,
    data: &[u8],
    mut write: impl FnMut(WriteBatch) -> Result<()>,
) -> Result<()> {
    let (mut reader, mut batch) = (Reader::new(data), WriteBatch::new());
    while !reader.rest().is_empty() {
        batch.put(
            region.prefixed_key(reader.slice(ENTRY_BYTES_MAX)?),
            reader.slice(ENTRY_BYTES_MAX)?,
        );
        if batch.record_bytes() >= CHUNK_BYTES || reader.rest().is_empty() {
            write(core::mem::take(&mut batch))?;
        }
    }
    Ok(())
}
