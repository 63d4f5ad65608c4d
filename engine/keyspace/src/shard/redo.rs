//! Applying a log entry bypasses the store's WAL, which has the entry already. Each value thus enters the WAL only once.
//!
//! | | Memtable | WAL |
//! |---|---|---|
//! | The replica's state, with its applied index | yes | yes |
//! | The changes to the data, and the deletion of old entries | yes | no |
//! | A *redo record*, which names the applied entries | no | yes |
//!
//! A store therefore has redo records only after a restart, and only for the changes that weren't flushed. Memtables are
//! flushed in order, so those are the latest changes, and the later deletion of their entries wasn't flushed either.
//! The replica repeats them before it does anything else. Entries are plain puts and deletes, so it can start over if it
//! crashes again.
//!
//! No write to the data region that is in use may go through the WAL, because a repeated older change would overwrite it.

use bytes::Bytes;
use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_varint};
use kvorum_replication::{LogEntry, Payload};
use kvorum_storage::storage::internal::write_unlogged;
use kvorum_storage::storage::{Store, WriteBatch};

use super::disk::{LOG, REDO, indexed_key};
use crate::data::{StoreRegion, decode_changes, prefix_end};

/// Adds the redo record for some consecutive entries to `batch`.
pub(super) fn add_redo_record(shard: u8, entries: &[LogEntry], batch: &mut WriteBatch) {
    let (first, mut record) = (entries[0].position.index, Vec::new());
    put_varint(&mut record, first);
    put_varint(&mut record, entries.len() as u64);
    batch.put(indexed_key(shard, REDO, first), record);
}

/// The changes that a replica had applied, and that its store has lost in a restart.
#[derive(Debug, Default)]
pub(super) struct LostChanges {
    commands: Vec<Bytes>,
    /// Deletes the redo records, and the entries up to the log's base.
    cleanup: WriteBatch,
    /// Whether the log lacks some of the entries, as it can in a repaired store.
    pub(super) has_gaps: bool,
}

impl LostChanges {
    /// Reads the redo records. `log` has all stored entries, including any up to the index `base`.
    pub(super) fn find(store: &Store, shard: u8, log: &[LogEntry], base: u64) -> Result<Self> {
        let (mut lost, mut records) = (Self::default(), store.prefix(&[shard, REDO])?);
        while let Some((_, record)) = records.next()? {
            let mut reader = Reader::new(record);
            let (first, count) = (reader.varint()?, reader.varint()?);
            let [from, to] = [first, first.saturating_add(count)]
                .map(|index| log.partition_point(|entry| entry.position.index < index));
            lost.has_gaps |= (to - from) as u64 != count;
            for entry in &log[from..to] {
                if let Payload::Command(command) = &entry.payload {
                    lost.commands.push(command.clone());
                }
            }
            if lost.cleanup.is_empty() {
                lost.cleanup
                    .delete_range([shard, REDO], prefix_end(&[shard, REDO]));
            }
        }
        if log.first().is_some_and(|it| it.position.index <= base) {
            lost.cleanup
                .delete_range([shard, LOG], indexed_key(shard, LOG, base + 1));
        }
        Ok(lost)
    }

    pub(super) fn redo(self, region: StoreRegion<'_>) -> Result<()> {
        let mut batch = WriteBatch::new();
        for command in self.commands {
            batch.clear();
            decode_changes(&command, region, &mut batch)?;
            write_unlogged(region.store, &batch, WriteBatch::new())?;
        }
        write_unlogged(region.store, &self.cleanup, WriteBatch::new())
    }
}
