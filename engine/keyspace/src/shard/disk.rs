//! A replica's Raft state and log, which share the node's store with the data.
//!
//! | Stored key | Value |
//! |---|---|
//! | shard `s` | format version, data region, term and vote, log base, applied index, members |
//! | shard `l` index | a log entry |
//! | shard `0`, shard `1` | the two data regions |
//!
//! The store's WAL keeps all writes in order. An entry is therefore durable before its effects are, and applying it needs
//! no fsync. Only one data region is in use. A snapshot is written to the other one, and then one small write switches
//! to it, so a crash in between loses nothing.

use std::sync::Arc;

use bytes::Bytes;
use kvorum::base::codec::{Reader, put_varint};
use kvorum::replication::{
    DurableState, GroupConfig, HardState, LogEntry, LogPosition, LogWrite, Payload, ReplicaId,
};
use kvorum::storage::{Durability, Store, WriteBatch};
use kvorum::{Error, Result};

use super::export::import_pairs;
use crate::data::{StoreRegion, decode_changes, prefix_end};

const VERSION: u8 = 1;
const STATE: u8 = b's';
const LOG: u8 = b'l';
const FIRST_REGION: u8 = b'0';

#[derive(Clone, Debug, Default)]
pub(super) struct StoredReplica {
    /// Which of the two data regions is in use: 0 or 1.
    region: u8,
    pub(super) hard: HardState,
    pub(super) base: LogPosition,
    pub(super) applied: u64,
    /// The members as of the entry at `applied`.
    pub(super) config: GroupConfig,
}

impl StoredReplica {
    fn add_to_batch(&self, shard: u8, batch: &mut WriteBatch) {
        let mut out = Vec::with_capacity(64);
        out.extend([VERSION, self.region]);
        self.hard.encode(&mut out);
        self.base.encode(&mut out);
        put_varint(&mut out, self.applied);
        self.config.encode(&mut out);
        batch.put([shard, STATE], out);
    }

    fn decode(stored: &[u8]) -> Result<Self> {
        let mut reader = Reader::new(stored);
        if reader.byte()? != VERSION {
            return Err(Error::invalid(
                "this store was written by a later release; use that release",
            ));
        }
        let state = Self {
            region: reader.byte()? & 1,
            hard: HardState::decode(&mut reader)?,
            base: LogPosition::decode(&mut reader)?,
            applied: reader.varint()?,
            config: GroupConfig::decode(&mut reader)?,
        };
        reader.end().map(|()| state)
    }
}

/// Prepares an empty store for a founding member of a new cluster, and fsyncs it. Every founding member must get the same
/// arguments. A node that joins later, or that has lost its store, starts with an empty store instead.
///
/// # Errors
/// Fails if the store can't be written.
pub fn create_shards(store: &Store, shards: usize, voters: &[ReplicaId]) -> Result<()> {
    // Index 1 represents the initial data, so a replica that joins later always starts from a snapshot.
    let state = StoredReplica {
        base: LogPosition { term: 0, index: 1 },
        applied: 1,
        config: GroupConfig {
            voters: voters.iter().copied().collect(),
            ..GroupConfig::default()
        },
        ..StoredReplica::default()
    };
    let mut batch = WriteBatch::new();
    (0..shards as u8).for_each(|shard| state.add_to_batch(shard, &mut batch));
    store.write(&batch, Durability::Fsync).map(drop)
}

/// Adds a chunk from [`ShardExport`](super::ShardExport) to the initial data of a new cluster. Every founding member must
/// import the same chunks before [`create_shards`].
///
/// # Errors
/// Fails if the chunk is malformed or the store can't be written.
pub fn import_chunk(store: &Store, shard: usize, chunk: &[u8]) -> Result<()> {
    import_pairs(
        StoreRegion {
            store,
            prefix: [shard as u8, FIRST_REGION],
        },
        chunk,
    )
}

/// A replica's state and log in the store. If the store rejects a write, every method leaves this struct unchanged, so
/// the caller can try again.
#[derive(Debug)]
pub(super) struct ShardDisk {
    pub(super) store: Arc<Store>,
    shard: u8,
    pub(super) state: StoredReplica,
    /// The index of the last stored entry.
    last: u64,
    batch: WriteBatch,
}

impl ShardDisk {
    pub(super) fn open(store: Arc<Store>, shard: u8) -> Result<(Self, DurableState)> {
        let state = store
            .get(&[shard, STATE])?
            .map(|stored| StoredReplica::decode(&stored));
        let state = state.transpose()?.unwrap_or_default();
        let (mut entries, mut log) = (Vec::new(), store.prefix(&[shard, LOG])?);
        while let Some((_, entry)) = log.next()? {
            entries.push(LogEntry::decode(&mut Reader::new(entry))?);
        }
        let last = entries
            .last()
            .map_or(state.base, |entry| entry.position)
            .index;
        let durable = DurableState {
            hard: state.hard,
            base: state.base,
            entries,
            applied: state.applied,
            config: state.config.clone(),
        };
        Ok((
            Self {
                store,
                shard,
                state,
                last,
                batch: WriteBatch::new(),
            },
            durable,
        ))
    }

    pub(super) fn region(&self) -> StoreRegion<'_> {
        StoreRegion {
            store: &self.store,
            prefix: [self.shard, FIRST_REGION + self.state.region],
        }
    }

    fn log_key(&self, index: u64) -> [u8; 10] {
        let mut key = [self.shard, LOG, 0, 0, 0, 0, 0, 0, 0, 0];
        key[2..].copy_from_slice(&index.to_be_bytes());
        key
    }

    pub(super) fn append_to_log(&mut self, write: &LogWrite, durability: Durability) -> Result<()> {
        self.batch.clear();
        let (mut state, mut last) = (self.state.clone(), self.last);
        if let Some(snapshot) = &write.snapshot {
            for prefix in [self.region().prefix, [self.shard, LOG]] {
                self.batch.delete_range(prefix, prefix_end(&prefix));
            }
            state.region ^= 1;
            (state.base, state.applied, last) =
                (snapshot.last, snapshot.last.index, snapshot.last.index);
            state.config = snapshot.config.clone();
        }
        if write.snapshot.is_some() || write.hard != state.hard {
            state.hard = write.hard;
            state.add_to_batch(self.shard, &mut self.batch);
        }
        let mut encoded = Vec::new();
        for entry in &write.entries {
            encoded.clear();
            encoded.reserve(entry.command_bytes() + 32);
            entry.encode(&mut encoded);
            self.batch.put(self.log_key(entry.position.index), &encoded);
        }
        if let Some(entry) = write.entries.last() {
            for replaced in entry.position.index + 1..=last {
                self.batch.delete(self.log_key(replaced));
            }
            last = entry.position.index;
        }
        self.store.write(&self.batch, durability)?;
        (self.state, self.last) = (state, last);
        Ok(())
    }

    fn spare_region(&self) -> StoreRegion<'_> {
        StoreRegion {
            store: &self.store,
            prefix: [self.shard, FIRST_REGION + (self.state.region ^ 1)],
        }
    }

    pub(super) fn has_spare_data(&self) -> Result<bool> {
        Ok(self
            .store
            .prefix(&self.spare_region().prefix)?
            .next()?
            .is_some())
    }

    /// Deletes whatever an interrupted snapshot transfer has left.
    pub(super) fn clear_spare_region(&self) -> Result<()> {
        let (prefix, mut batch) = (self.spare_region().prefix, WriteBatch::new());
        batch.delete_range(prefix, prefix_end(&prefix));
        self.store.write(&batch, Durability::Memory).map(drop)
    }

    /// Stores a piece of a snapshot: first the commands of log entries, and then exported data.
    pub(super) fn write_spare_region(&self, changes: &[Bytes], pairs: &[u8]) -> Result<()> {
        let mut batch = WriteBatch::new();
        for command in changes {
            decode_changes(command, self.spare_region(), &mut batch, &mut Vec::new())?;
        }
        if !changes.is_empty() {
            self.store.write(&batch, Durability::Memory)?;
        }
        import_pairs(self.spare_region(), pairs)
    }

    /// Marks the next `count` entries as applied, without applying them.
    pub(super) fn skip_entries(&mut self, count: usize) -> Result<()> {
        let applied = self.state.applied + count as u64;
        let state = StoredReplica {
            applied,
            ..self.state.clone()
        };
        self.batch.clear();
        state.add_to_batch(self.shard, &mut self.batch);
        self.store.write(&self.batch, Durability::Memory)?;
        self.state = state;
        Ok(())
    }

    /// Applies committed entries atomically, and returns the messages that they publish.
    pub(super) fn apply_entries(&mut self, entries: &[LogEntry]) -> Result<Vec<[Bytes; 2]>> {
        self.batch.clear();
        self.write_changes(self.state.clone(), entries, Durability::Memory)
    }

    /// Applies the entry after the last one without storing it, and leaves the stored log empty.
    pub(super) fn apply_unlogged(&mut self, entry: &LogEntry) -> Result<Vec<[Bytes; 2]>> {
        self.batch.clear();
        if self.last > self.state.base.index {
            self.batch.delete_range(
                self.log_key(self.state.base.index),
                self.log_key(self.last + 1),
            );
        }
        let state = StoredReplica {
            base: entry.position,
            ..self.state.clone()
        };
        let published = self.write_changes(state, core::slice::from_ref(entry), Durability::Os)?;
        self.last = entry.position.index;
        Ok(published)
    }

    fn write_changes(
        &mut self,
        mut state: StoredReplica,
        entries: &[LogEntry],
        durability: Durability,
    ) -> Result<Vec<[Bytes; 2]>> {
        let mut published = Vec::new();
        let region = StoreRegion {
            store: &self.store,
            prefix: self.region().prefix,
        };
        for entry in entries {
            match &entry.payload {
                Payload::Noop => {}
                Payload::Command(changes) => {
                    decode_changes(changes, region, &mut self.batch, &mut published)?
                }
                Payload::Config(config) => state.config = (**config).clone(),
            }
            state.applied = entry.position.index;
        }
        state.add_to_batch(self.shard, &mut self.batch);
        self.store.write(&self.batch, durability)?;
        self.state = state;
        Ok(published)
    }

    /// Deletes the entries up to and including `base`.
    pub(super) fn compact_log(&mut self, base: LogPosition) -> Result<()> {
        let state = StoredReplica {
            base,
            ..self.state.clone()
        };
        self.batch.clear();
        self.batch.delete_range(
            self.log_key(self.state.base.index),
            self.log_key(base.index + 1),
        );
        state.add_to_batch(self.shard, &mut self.batch);
        self.store.write(&self.batch, Durability::Memory)?;
        self.state = state;
        Ok(())
    }
}
