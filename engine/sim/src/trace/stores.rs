//! Snapshots of each node's storage engine, for the player's view inside a node.

use crate::base::id::NodeId;
use crate::base::time::Mono;
use crate::causal::Cell;
use crate::node::contents::display_bytes;
use crate::node::{RegisterOp, StoreOp, client_key};
use crate::storage::Store;

/// The maximum number of store snapshots in a recording.
const SNAPSHOTS_MAX: usize = 1 << 13;
/// The number of a node's first snapshots in a segment (take) that follow every append and fsync. After these, a
/// snapshot needs a flush, a compaction or a visibly larger memtable.
const TAKE_DETAILED_SNAPSHOTS_MAX: usize = 24;
/// The maximum number of a node's snapshots in a segment, not counting crashes, restarts and the one at its end.
const TAKE_SNAPSHOTS_MAX: usize = 320;
/// The number of snapshots that show a memtable filling up, once the detailed ones are used up.
const MEMTABLE_STEPS: u64 = 4;
/// The maximum number of WAL records in a snapshot. The newest ones are kept.
const RECORDS_MAX: usize = 32;
/// The same limit for the snapshots in the middle of a busy segment.
const BUSY_RECORDS_MAX: usize = 6;

/// The reason for a [`StoreChange`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StoreCause {
    /// The node appended to its WAL, fsynced it, flushed or compacted.
    Work,
    /// The recording began, one of its segments ended, or the node is about to crash.
    Boundary,
    /// The node crashed. The snapshot shows what recovery will find.
    Crash,
    /// The node restarted and replayed its WAL.
    Restart,
    /// The node's disk was replaced.
    Wipe,
}

/// One record of a WAL, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ShownRecord {
    /// The record's position among all that the node has written since the recording began, from 1.
    pub number: u64,
    /// The sequence number of the record's last entry.
    pub sequence: u64,
    /// What the record does, such as `put`, `delete` or `hint`.
    pub action: &'static str,
    /// The client's key, or an empty string if the record isn't about one key.
    pub key: String,
    /// The value written, or an empty string.
    pub value: String,
}

impl ShownRecord {
    /// Describes the record that `op` will append, if it appends one. The numbers are filled in later.
    pub(crate) fn from_op(op: &StoreOp) -> Self {
        let (action, key, value): (_, &[u8], _) = match op {
            StoreOp::Write { key, value, .. } => describe_write(key, value.as_deref()),
            StoreOp::Remove { key, removal, .. } if removal.part.is_none() => {
                describe_write(key, None)
            }
            StoreOp::Update { key, .. } | StoreOp::Remove { key, .. } => {
                ("update", key, String::new())
            }
            StoreOp::MergeOne(key, cell) => describe_merge(key, cell),
            StoreOp::Merge(cells) => match cells.as_slice() {
                [(key, cell)] => describe_merge(key, cell),
                _ => ("batch of keys", &[], String::new()),
            },
            StoreOp::Hint { key, .. } => ("hint", key, String::new()),
            StoreOp::Purge(_) => ("tombstone purge", &[], String::new()),
            StoreOp::Register(RegisterOp::Accept(key, .., state)) => {
                describe_write(key, state.value.as_deref())
            }
            StoreOp::Register(_) => ("Paxos state", &[], String::new()),
            StoreOp::Partition(_) => ("replica log or state", &[], String::new()),
            _ => ("metadata", &[], String::new()),
        };
        Self {
            number: 0,
            sequence: 0,
            action,
            key: display_bytes(client_key(key)),
            value,
        }
    }
}

fn describe_write<'k>(key: &'k [u8], value: Option<&[u8]>) -> (&'static str, &'k [u8], String) {
    match value {
        Some(value) => ("put", key, display_bytes(value)),
        None => ("delete", key, String::new()),
    }
}

fn describe_merge<'k>(key: &'k [u8], cell: &Cell) -> (&'static str, &'k [u8], String) {
    match cell.values_ignoring_expiry().as_slice() {
        [] => describe_write(key, None),
        [value] => describe_write(key, Some(value)),
        _ => ("update", key, String::new()),
    }
}

/// The sizes and counters of a store at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoreSight {
    /// The highest sequence number that the store has applied.
    pub sequence: u64,
    /// The highest sequence number in any SSTable.
    pub flushed: u64,
    /// The memory used by the active and sealed memtables, in bytes.
    pub memtable_bytes: u64,
    /// The size at which a memtable is sealed, in bytes.
    pub memtable_bytes_max: u64,
    /// The number of flushes since the store was opened.
    pub flushes: u64,
    /// Whether the store rejects writes because an fsync failed.
    pub is_poisoned: bool,
    /// The level, file ID and size in bytes of each SSTable.
    pub tables: Vec<[u64; 3]>,
}

impl StoreSight {
    pub(crate) fn from_store(store: &Store) -> Self {
        let stats = store.stats();
        let mut sight = Self {
            sequence: stats.last_sequence,
            flushed: 0,
            memtable_bytes: stats.memtable_bytes,
            memtable_bytes_max: store.options().memtable_bytes as u64,
            flushes: stats.flushes,
            is_poisoned: stats.poisoned,
            tables: Vec::new(),
        };
        for (level, runs) in store.table_layout().iter().enumerate() {
            for table in runs.iter().flatten() {
                sight.flushed = sight.flushed.max(table.sequence_max);
                sight.tables.push([level as u64, table.id, table.bytes]);
            }
        }
        sight
    }
}

/// A snapshot of one node's store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoreChange {
    /// The time of the snapshot.
    pub at: Mono,
    /// The number of the recording's frames that come before the snapshot.
    pub frames_before: usize,
    /// The node.
    pub node: NodeId,
    /// The reason for the snapshot.
    pub cause: StoreCause,
    /// The state of the store, or `None` if it is too damaged to be opened.
    pub sight: Option<StoreSight>,
    /// The highest sequence number that an fsync has really persisted.
    pub synced: u64,
    /// The newest records appended since the node's previous snapshot.
    pub records: Vec<ShownRecord>,
}

#[derive(Clone, Debug)]
struct TrackedStore {
    node: NodeId,
    /// The index of the node's latest snapshot.
    latest: Option<usize>,
    take_snapshots: usize,
    appended: u64,
    synced: u64,
    pending: Vec<ShownRecord>,
}

/// Decides which states of the stores are worth keeping.
#[derive(Clone, Debug, Default)]
pub(crate) struct StoreTracker {
    pub(super) changes: Vec<StoreChange>,
    stores: Vec<TrackedStore>,
}

impl StoreTracker {
    pub(crate) fn is_full(&self) -> bool {
        self.changes.len() >= SNAPSHOTS_MAX
    }

    fn find_or_add_store_index(&mut self, node: NodeId) -> usize {
        let known = self.stores.iter().position(|store| store.node == node);
        known.unwrap_or_else(|| {
            self.stores.push(TrackedStore {
                node,
                latest: None,
                take_snapshots: 0,
                appended: 0,
                synced: 0,
                pending: Vec::new(),
            });
            self.stores.len() - 1
        })
    }

    /// Notes that `node` appended `record`, whose last entry has this sequence number.
    pub(crate) fn record_append(&mut self, node: NodeId, mut record: ShownRecord, sequence: u64) {
        let index = self.find_or_add_store_index(node);
        let store = &mut self.stores[index];
        store.appended += 1;
        (record.number, record.sequence) = (store.appended, sequence);
        if store.pending.len() == RECORDS_MAX {
            store.pending.remove(0);
        }
        store.pending.push(record);
    }

    /// Notes that an fsync persisted everything up to `sequence`.
    pub(crate) fn record_fsync(&mut self, node: NodeId, sequence: u64) {
        let index = self.find_or_add_store_index(node);
        self.stores[index].synced = sequence;
    }

    /// Returns whether `node` has appended records since its latest snapshot.
    pub(crate) fn has_appends_since_snapshot(&self, node: NodeId) -> bool {
        let is_pending = |store: &TrackedStore| store.node == node && !store.pending.is_empty();
        self.stores.iter().any(is_pending)
    }

    pub(super) fn end_segment(&mut self) {
        for store in &mut self.stores {
            store.take_snapshots = 0;
        }
    }

    pub(super) fn record_store_snapshot(
        &mut self,
        (at, frames_before): (Mono, usize),
        node: NodeId,
        cause: StoreCause,
        sight: Option<StoreSight>,
    ) {
        let index = self.find_or_add_store_index(node);
        let store = &mut self.stores[index];
        let latest = store.latest.map(|index| &self.changes[index]);
        let is_routine = matches!(cause, StoreCause::Work | StoreCause::Boundary);
        if !is_routine || latest.is_none() {
            // Opening a store makes everything that it recovers durable.
            store.synced = sight.as_ref().map_or(store.synced, |it| it.sequence);
        }
        if is_routine
            && let Some(latest) = latest
            && let (Some(was), Some(is)) = (&latest.sight, &sight)
        {
            if was == is && latest.synced == store.synced && store.pending.is_empty() {
                return;
            }
            if cause == StoreCause::Work && store.take_snapshots >= TAKE_DETAILED_SNAPSHOTS_MAX {
                let growth = is.memtable_bytes.abs_diff(was.memtable_bytes);
                let is_visible =
                    was.tables != is.tables || growth >= is.memtable_bytes_max / MEMTABLE_STEPS;
                if !is_visible || store.take_snapshots >= TAKE_SNAPSHOTS_MAX {
                    return;
                }
                while store.pending.len() > BUSY_RECORDS_MAX {
                    store.pending.remove(0);
                }
            }
        }
        store.take_snapshots += 1;
        store.latest = Some(self.changes.len());
        self.changes.push(StoreChange {
            at,
            frames_before,
            node,
            cause,
            sight,
            synced: store.synced,
            records: core::mem::take(&mut store.pending),
        });
    }
}
