//! A replica's Raft state and log, which share the node's store with the data.
//!
//! | Stored key | Value |
//! |---|---|
//! | shard `s` | format version, data region, term and vote, log base, applied index, members |
//! | shard `l` index | a log entry |
//! | shard `r` index | a [redo record](super::redo) |
//! | shard `0`, shard `1` | the two data regions |
//!
//! The store's WAL keeps all writes in order. An entry is therefore durable before its effects are, and applying it needs
//! no fsync. Only one data region is in use. A snapshot is written to the other one, and then one small write switches
//! to it, so a crash in between loses nothing.
//!
//! The store keeps far fewer applied entries than Raft does in memory. Most entries are thus deleted while they are still
//! in the memtable, and never reach an SSTable.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_varint};
use kvorum_base::{Error, Result};
use kvorum_replication::{
    DurableState, GroupConfig, HardState, LogEntry, LogPosition, LogWrite, Payload, ReplicaId,
};
use kvorum_storage::storage::wal::BatchOperation;
use kvorum_storage::storage::{Durability, Store, WriteBatch};

use super::export::import_pairs;
use super::redo::{LostChanges, add_redo_record};
use super::writes::{StoreWrite, WriteQueue};
use crate::data::{
    Change, HEADER_KEY, KeyCounts, ShardHeader, StoreRegion, decode_changes, for_each_change,
    prefix_end,
};
use crate::limits::{DATABASES, STORED_LOG_BYTES_MIN};

/// Version 1 had no redo records, and is otherwise the same.
const VERSION: u8 = 2;
const STATE: u8 = b's';
pub(super) const LOG: u8 = b'l';
pub(super) const REDO: u8 = b'r';
const FIRST_REGION: u8 = b'0';

pub(super) fn indexed_key(shard: u8, tag: u8, index: u64) -> [u8; 10] {
    let mut key = [shard, tag, 0, 0, 0, 0, 0, 0, 0, 0];
    key[2..].copy_from_slice(&index.to_be_bytes());
    key
}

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
        if !(1..=VERSION).contains(&reader.byte()?) {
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

/// Everything that a store has about a replica, except for the data.
#[derive(Debug)]
pub(super) struct StoredShard {
    shard: u8,
    pub(super) state: StoredReplica,
    /// The entries after the log's base.
    pub(super) entries: Vec<LogEntry>,
    lost: LostChanges,
}

impl StoredShard {
    pub(super) fn read(store: &Store, shard: u8) -> Result<Self> {
        let state = store
            .get(&[shard, STATE])?
            .map(|stored| StoredReplica::decode(&stored));
        let state = state.transpose()?.unwrap_or_default();
        let (mut entries, mut log) = (Vec::new(), store.prefix(&[shard, LOG])?);
        while let Some((_, entry)) = log.next()? {
            entries.push(LogEntry::decode(&mut Reader::new(entry))?);
        }
        let lost = LostChanges::find(store, shard, &entries, state.base.index)?;
        entries.retain(|entry| entry.position.index > state.base.index);
        Ok(Self {
            shard,
            state,
            entries,
            lost,
        })
    }

    /// Like [`read`](Self::read), but fails unless all of the data can be restored.
    pub(super) fn read_complete(store: &Store, shard: u8) -> Result<Self> {
        match Self::read(store, shard)? {
            stored if stored.lost.has_gaps => Err(Error::corruption(format!(
                "the log of shard {shard} lacks entries whose changes are in no SSTable"
            ))),
            stored => Ok(stored),
        }
    }

    pub(super) fn last_position(&self) -> LogPosition {
        self.entries
            .last()
            .map_or(self.state.base, |entry| entry.position)
    }
}

/// Returns whether a store belongs to a stopped Raft node, and has some applied changes only as log entries.
#[must_use]
pub fn has_changes_to_redo(store: &Store) -> bool {
    let has_redo_record = |shard| -> Result<bool> {
        let state = store.get(&[shard, STATE])?;
        Ok(state.is_some_and(|it| StoredReplica::decode(&it).is_ok())
            && store.prefix(&[shard, REDO])?.next()?.is_some())
    };
    (0..u8::MAX).any(|shard| has_redo_record(shard).unwrap_or(false))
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
    store.write(&batch, Durability::Os)?;
    store.sync()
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
        |batch| store.write(&batch, Durability::Memory).map(drop),
    )
}

/// A replica's state and log in the store. If the store rejects a write, every method leaves this struct unchanged, so
/// the caller can try again.
#[derive(Debug)]
pub(super) struct ShardDisk {
    pub(super) store: Arc<Store>,
    /// Without a queue, each write goes straight to the store.
    pub(super) queue: Option<Arc<WriteQueue>>,
    shard: u8,
    /// The state after all queued writes.
    pub(super) state: StoredReplica,
    /// The index of the last stored entry.
    last: u64,
    /// The number of this replica's latest write in the queue.
    pub(super) last_write: u64,
    /// The queued writes that apply entries, each with its number and the applied index after it.
    applying: VecDeque<(u64, u64)>,
    /// An index up to which the store is known to have the entries' changes.
    pub(super) written_index: u64,
    /// A copy of the stored header, so that counting the keys needs no read.
    header: Result<Option<Bytes>>,
    spare_header: Option<Bytes>,
    /// The entry up to which the stored log is deleted next, and the size of the entries applied since, in bytes.
    next_base: (LogPosition, usize),
    pub(super) stored_log_bytes_min: usize,
}

impl ShardDisk {
    /// Restores the data as of the last applied entry, and returns what Raft starts from.
    pub(super) fn open(store: Arc<Store>, stored: StoredShard) -> Result<(Self, DurableState)> {
        let last = stored.last_position().index;
        let StoredShard {
            shard,
            state,
            entries,
            lost,
        } = stored;
        let durable = DurableState {
            hard: state.hard,
            base: state.base,
            entries,
            applied: state.applied,
            config: state.config.clone(),
        };
        let region = StoreRegion {
            store: &store,
            prefix: [shard, FIRST_REGION + state.region],
        };
        lost.redo(region)?;
        Ok((
            Self {
                header: region
                    .get(HEADER_KEY)
                    .map(|it| it.as_deref().map(Bytes::copy_from_slice)),
                spare_header: None,
                queue: None,
                last_write: 0,
                applying: VecDeque::new(),
                written_index: state.applied,
                next_base: (state.base, 0),
                stored_log_bytes_min: STORED_LOG_BYTES_MIN,
                store,
                shard,
                state,
                last,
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

    pub(super) fn key_counts(&self) -> Result<[KeyCounts; DATABASES]> {
        Ok(ShardHeader::decode(self.header.clone()?.as_deref())?.key_counts())
    }

    fn write(&mut self, mut write: StoreWrite) -> Result<()> {
        match &self.queue {
            Some(queue) => self.last_write = queue.push(write),
            None => write.run(&self.store)?,
        }
        Ok(())
    }

    /// Adopts the state that the latest write stores.
    fn set_state(&mut self, state: StoredReplica) {
        if state.applied != self.state.applied {
            self.applying.push_back((self.last_write, state.applied));
        }
        self.state = state;
        self.update_written_index();
    }

    pub(super) fn is_written(&self, write: u64) -> bool {
        self.queue.as_ref().is_none_or(|it| it.is_written(write))
    }

    pub(super) fn update_written_index(&mut self) {
        while let Some(&(write, index)) = self.applying.front()
            && self.is_written(write)
        {
            self.applying.pop_front();
            self.written_index = index;
        }
    }

    pub(super) fn has_written_all_entries(&self) -> bool {
        self.applying.is_empty()
    }

    /// Asks the driver to poll the host once the writes so far have been made.
    pub(super) fn request_writes(&self) {
        if let Some(queue) = &self.queue {
            queue.request_writes();
        }
    }

    fn log_key(&self, index: u64) -> [u8; 10] {
        indexed_key(self.shard, LOG, index)
    }

    pub(super) fn append_to_log(&mut self, write: &LogWrite, durability: Durability) -> Result<()> {
        let mut batch = WriteBatch::new();
        let (mut state, mut last) = (self.state.clone(), self.last);
        if let Some(snapshot) = &write.snapshot {
            for prefix in [self.region().prefix, [self.shard, LOG], [self.shard, REDO]] {
                batch.delete_range(prefix, prefix_end(&prefix));
            }
            state.region ^= 1;
            (state.base, state.applied, last) =
                (snapshot.last, snapshot.last.index, snapshot.last.index);
            state.config = snapshot.config.clone();
        }
        if write.snapshot.is_some() || write.hard != state.hard {
            state.hard = write.hard;
            state.add_to_batch(self.shard, &mut batch);
        }
        let mut encoded = Vec::new();
        for entry in &write.entries {
            encoded.clear();
            encoded.reserve(entry.command_bytes() + 32);
            entry.encode(&mut encoded);
            batch.put(self.log_key(entry.position.index), &encoded);
        }
        if let Some(entry) = write.entries.last() {
            for replaced in entry.position.index + 1..=last {
                batch.delete(self.log_key(replaced));
            }
            last = entry.position.index;
        }
        self.write(StoreWrite::Batch(batch, durability))?;
        self.set_state(state);
        self.last = last;
        if write.snapshot.is_some() {
            self.header = Ok(self.spare_header.take());
        }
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
    pub(super) fn clear_spare_region(&mut self) -> Result<()> {
        let (prefix, mut batch) = (self.spare_region().prefix, WriteBatch::new());
        batch.delete_range(prefix, prefix_end(&prefix));
        self.write(StoreWrite::Batch(batch, Durability::Memory))?;
        self.spare_header = None;
        Ok(())
    }

    /// Stores a piece of a snapshot: first the commands of log entries, and then exported data.
    pub(super) fn write_spare_region(&mut self, changes: &[Bytes], pairs: &[u8]) -> Result<()> {
        let mut batch = WriteBatch::new();
        for command in changes {
            decode_changes(command, self.spare_region(), &mut batch)?;
        }
        let mut batches = vec![batch];
        import_pairs(self.spare_region(), pairs, |batch| {
            batches.push(batch);
            Ok(())
        })?;
        let header_key = self.spare_region().prefixed_key(HEADER_KEY);
        for batch in batches.into_iter().filter(|batch| !batch.is_empty()) {
            for operation in batch.operations() {
                if let BatchOperation::Put { key, value, .. } = operation
                    && *key == *header_key
                {
                    self.spare_header = Some(Bytes::copy_from_slice(value));
                }
            }
            self.write(StoreWrite::Batch(batch, Durability::Memory))?;
        }
        Ok(())
    }

    /// Marks the next `count` entries as applied, without applying them.
    pub(super) fn skip_entries(&mut self, count: usize) -> Result<()> {
        let mut state = self.state.clone();
        state.applied += count as u64;
        self.write_changes(state, &[]).map(drop)
    }

    /// Applies committed entries atomically, and returns the messages that they publish.
    pub(super) fn apply_entries(&mut self, entries: &[LogEntry]) -> Result<Vec<[Bytes; 2]>> {
        let (mut state, (mut next_base, mut bytes)) = (self.state.clone(), self.next_base);
        for entry in entries {
            bytes += entry.command_bytes();
            if bytes >= self.stored_log_bytes_min {
                state.base = state.base.max(next_base);
                (next_base, bytes) = (entry.position, 0);
            }
        }
        let published = self.write_changes(state, entries)?;
        self.next_base = (next_base, bytes);
        Ok(published)
    }

    /// Deletes the entries up to and including `base`.
    pub(super) fn compact_log(&mut self, base: LogPosition) -> Result<()> {
        let state = StoredReplica {
            base,
            ..self.state.clone()
        };
        self.write_changes(state, &[]).map(drop)
    }

    /// Stores `state`, deletes the log up to its base, and applies `entries`, all in one write.
    fn write_changes(
        &mut self,
        mut state: StoredReplica,
        entries: &[LogEntry],
    ) -> Result<Vec<[Bytes; 2]>> {
        let (mut published, mut commands, mut header) = (Vec::new(), Vec::new(), None);
        let mut changes_data = false;
        for entry in entries {
            match &entry.payload {
                Payload::Noop => {}
                Payload::Command(command) => {
                    for_each_change(command, |change| match change {
                        Change::Put(HEADER_KEY, value) => {
                            (header, changes_data) = (Some(value), true)
                        }
                        Change::Publish(strings) => {
                            published.push(strings.map(|it| command.slice_ref(it)))
                        }
                        _ => changes_data = true,
                    })?;
                    commands.push(command.clone());
                }
                Payload::Config(config) => state.config = (**config).clone(),
            }
            state.applied = entry.position.index;
        }
        let mut batch = WriteBatch::new();
        state.add_to_batch(self.shard, &mut batch);
        let mut logged = batch.clone();
        if changes_data {
            add_redo_record(self.shard, entries, &mut logged);
        }
        let [from, to] = [self.state.base.index, state.base.index.min(self.last)];
        batch.delete_range(self.log_key(from + 1), self.log_key(to + 1));
        self.write(StoreWrite::Apply {
            batch,
            commands,
            prefix: self.region().prefix,
            logged,
        })?;
        self.set_state(state);
        if let Some(header) = header {
            self.header = Ok(Some(Bytes::copy_from_slice(header)));
        }
        Ok(published)
    }
}
