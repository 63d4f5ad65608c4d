//! A node's storage layer, which executes storage operations on the local store.
//!
//! ```text
//!  StoreOp --> Replica --> one batch into the Store      cells under their keys, hints under f1, metadata under f2
//!                 |------> trees: three XORs per key     in-memory Merkle trees, rebuilt by a scan at startup
//!                 '------> StoreResult, and whether an fsync is needed
//! ```
//!
//! The first byte of a table-prefixed key is its table id, from 0 to 239. Prefixes from 240 up hold the replica's
//! internal records, which peers can't write directly: hints, metadata, Paxos acceptor state and the partitions of the
//! leader-based modes.
//!
//! Invariants:
//!
//! - An operation is one atomic batch, even across a crash.
//! - The Merkle trees and the hint counts match what a scan at startup would compute.
//! - A failed operation changes neither the trees nor the counts.
//!
//! The driver owns the [`Replica`], runs operations in order, and issues one fsync for each group of operations. If the
//! disk is full, an operation fails and leaves no trace. After a failed fsync, the replica rolls back to the last
//! successful one and rejects changes until it is reopened. The node therefore never returns, sends or acknowledges
//! data that a power failure could lose.

mod boot;
mod cells;
mod change;
mod eviction;
mod first_timestamps;
mod hints;
mod injected_bugs;
mod keyspace;
mod memory;
mod merkle;
mod metadata;
mod node_records;
mod op;
mod pages;
mod partitions;
mod registers;
mod removal;
mod result;
#[cfg(test)]
pub(crate) mod tests;
mod topology_change;
mod watch;

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;

use crate::base::time::Wall;
use crate::causal::Cell;
use crate::storage::{Snapshot, Step, Store, WriteBatch};
use crate::types::PartitionId;
use crate::types::service_call::AppliedEvent;
use crate::types::{Tables, TopologyView};
use crate::{NodeId, Result};
use cells::StoredCell;
use change::StagedChange;
use eviction::LruEviction;
use hints::HintIndex;
use metadata::Metadata;
use pages::LeafKeyQuery;
use partitions::PartitionStorage;

pub use boot::Recovered;
pub use cells::{read_cell, scan_cells};
pub(crate) use change::crdt_version_after_update;
pub use first_timestamps::FirstTimestamps;
pub(crate) use first_timestamps::first_timestamp;
pub use hints::HintCount;
pub(crate) use hints::read_hints_of_key;
pub use keyspace::{Keyspace, stored_client_key};
pub(crate) use keyspace::{REGISTERS, is_cell_key, parse_register_key};
pub use memory::{ReplicaUsage, replica_usage};
pub(crate) use memory::{cell_bytes, out_of_memory_error};
pub use merkle::{
    DiffRows, LeafSet, Leaves, MerkleTree, MerkleTrees, OwnerGroup, PlaceByPlace, TreeRow,
};
pub use merkle::{FANOUT, leaf_index};
pub use node_records::{copy_node_records, recreate_partitions};
pub use op::{
    Content, Disk, Hint, Hinted, KeyDigest, Page, RegisterOp, StoreOp, StreamProgress, StreamWhy,
    TreeOp, TreeResult, Writer,
};
pub(crate) use partitions::{
    ExpiredValues, KeyQuery, MachineSummary, PartitionTask, QueryResult, ReplicaProgress,
    ReplicaWork, TaskResult, WriteOutcome,
};
pub use partitions::{
    PartitionOp, PartitionResult, StoredPartition, read_partition_key, read_partitions,
    scan_partition, scan_partition_locks,
};
pub use registers::{read_acceptor, read_low_water_mark, scan_acceptors};
pub(crate) use removal::apply_removal_to_cell;
pub use result::StoreResult;
pub use topology_change::read_topology;
pub use watch::{eviction_count, keys_by_last_use};

/// The number of bytes that one background maintenance step of the store compacts.
const MAINTENANCE_STEP_BYTES: u64 = 1 << 20;

/// A node's local store, together with the in-memory state derived from it, such as Merkle trees and hint counts.
#[derive(Debug)]
pub struct Replica {
    /// The storage engine. A live driver shares it with its flush and compaction threads.
    store: Arc<Store>,
    keys: Keyspace,
    trees: MerkleTrees,
    /// The comparison that finds the Merkle tree branches and leaves that differ from a peer's.
    /// The mutex is never locked. It only makes the replica `Sync`.
    diff: Mutex<Box<dyn DiffRows>>,
    hints: HintIndex,
    metadata: Metadata,
    partitions: PartitionStorage,
    batch: WriteBatch,
    staged: Vec<StagedChange>,
    scratch: Vec<u8>,
    /// The most recently written keys, which the injected bug `stream-without-tail` omits from streams. Empty if that
    /// bug is off.
    tail: VecDeque<Bytes>,
    /// A snapshot from the last successful fsync, to which the replica rolls back if an fsync fails. `view_before`
    /// holds the topology from that time if it has changed since.
    durable: Snapshot,
    view_before: Option<TopologyView>,
    lru: LruEviction,
    /// An upper bound on the size of the keys and values, in bytes. It is maintained only under a memory limit.
    data_bytes_bound: u64,
    /// The last counter that this incarnation gave to a version of each key that it has erased without a tombstone.
    erased_counters: BTreeMap<Bytes, u64>,
}

impl Replica {
    /// Returns the events that the partitions have applied since the last call, with their log indexes. Nothing is
    /// recorded before the first call.
    #[doc(hidden)]
    pub fn take_applied_events(&mut self) -> Vec<(PartitionId, u64, AppliedEvent)> {
        core::mem::take(self.partitions.observed.get_or_insert_default())
    }

    /// Returns the underlying storage engine.
    #[must_use]
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// Returns the topology that this replica last stored.
    #[must_use]
    pub fn topology_view(&self) -> &TopologyView {
        self.keys.topology_view()
    }

    /// Returns the Merkle trees over this replica's cells.
    #[must_use]
    pub fn merkle_trees(&self) -> &MerkleTrees {
        &self.trees
    }

    /// Returns all stored cells, in key order.
    ///
    /// # Errors
    /// Returns the same errors as [`scan_cells`].
    pub fn cells(&self) -> Result<Vec<(Bytes, Cell)>> {
        scan_cells(&self.store)
    }

    /// Returns the cell stored under `key`, or an empty cell if the key is absent.
    ///
    /// # Errors
    /// Returns the same errors as [`scan_cells`].
    pub fn cell(&self, key: &[u8]) -> Result<Cell> {
        read_cell(&self.store, key)
    }

    /// Fsyncs all operations since the last sync, or rolls them back if the fsync fails.
    ///
    /// # Errors
    /// Returns the errors of [`Store::sync`]. The changes since the last successful sync are then no longer visible,
    /// but they may have reached the disk and may reappear after a restart.
    pub fn sync(&mut self) -> Result<()> {
        match Store::sync(&self.store) {
            Ok(()) => {
                self.durable = self.store.snapshot()?;
                self.view_before = None;
                Ok(())
            }
            Err(error) => {
                self.discard_unsynced()?;
                Err(error)
            }
        }
    }

    /// Runs one bounded step of the store's background maintenance (flush and compaction).
    ///
    /// # Errors
    /// Returns the errors of [`Store::step`].
    pub fn maintain(&mut self) -> Result<Step> {
        self.store.step(MAINTENANCE_STEP_BYTES)
    }

    /// Executes `op` without an fsync, because the driver syncs once for a group of operations. If the store is
    /// poisoned or full, any operation that writes returns [`StoreResult::Failed`].
    pub fn execute(&mut self, op: StoreOp) -> (StoreResult, Disk) {
        let poisoned = self.store.is_poisoned();
        let done = match self.keys.switches.data_bytes_max() {
            None => self.run_with_any_bug(op),
            Some(bytes_max) => self.run_within_memory(op, bytes_max),
        };
        match done {
            Ok(done) => done,
            // This operation poisoned the store, so its write may or may not be on disk.
            Err(error) if self.store.is_poisoned() != poisoned => {
                (StoreResult::Undurable(error), Disk::Clean)
            }
            Err(error) => (StoreResult::Failed(error), Disk::Clean),
        }
    }

    fn run_with_any_bug(&mut self, op: StoreOp) -> Result<(StoreResult, Disk)> {
        match self.keys.mutant {
            None => self.run_store_op(op),
            Some(bug) => self.run_with_bug(bug, op),
        }
    }

    fn run_store_op(&mut self, op: StoreOp) -> Result<(StoreResult, Disk)> {
        let found = match op {
            StoreOp::Write {
                key,
                value,
                supersedes,
                writer,
            } => return self.write(key, value, &supersedes, writer),
            StoreOp::Update {
                key,
                change,
                writer,
            } => return self.update_crdt(key, &change, writer),
            StoreOp::Remove {
                key,
                removal,
                context,
                writer,
            } => return self.apply_removal(key, &removal, &context, writer),
            StoreOp::Merge(cells) => return self.merge_cells(cells),
            StoreOp::MergeOne(key, cell) => return self.merge_cell(key, &cell),
            StoreOp::Overwrite(cells) => return self.overwrite_cells(cells),
            StoreOp::Hint {
                target,
                key,
                cell,
                at,
            } => return self.store_hint(target, &key, &cell, at),
            StoreOp::DropHints { target, numbers } => return self.drop_hints(target, numbers),
            StoreOp::Purge(keys) => return self.purge_tombstones(keys),
            StoreOp::SetRepairEpoch(epoch) => return self.set_repair_epoch(epoch),
            StoreOp::SetContent(content) => return self.save_rebuild_state(content),
            StoreOp::Adopt(view) => return self.adopt_topology(view),
            StoreOp::DropStrangers => return self.delete_unowned_keys(),
            StoreOp::Import(page, progress) => return self.import_page(page, progress),
            StoreOp::SetMoved(since) => return self.save_ranges_moved(since),
            StoreOp::Register(op) => return self.run_register_op(op),
            StoreOp::Save(key, value) => return self.save_custom_node_record(&key, &value),
            StoreOp::Partition(op) => {
                let (result, disk) =
                    self.partitions
                        .execute(&self.store, &self.keys, &mut self.lru, op)?;
                return Ok((StoreResult::Partition(result), disk));
            }
            StoreOp::Read(key) => match key.strip_prefix(&[keyspace::HINTS]) {
                Some(key) => {
                    let hints = self.hints.read_by_key(&self.store, key)?.into_iter();
                    StoreResult::Hints(hints.map(|(_, hint)| hint).collect())
                }
                None => StoreResult::Cell(read_cell(&self.store, &key)?),
            },
            StoreOp::ReadMany { keys, bytes_max } => self.read_cells(keys, bytes_max)?,
            StoreOp::Scan {
                from,
                to,
                keys_max,
                bytes_max,
            } => pages::read_cell_page(&self.store, &from, &to, keys_max, bytes_max)?,
            StoreOp::Hints {
                target,
                after,
                bytes_max,
            } => StoreResult::Hints(hints::read_hints(&self.store, target, after, bytes_max)?),
            StoreOp::Dead {
                after,
                keys_max,
                now,
            } => pages::scan_deleted_cells(&self.store, after.as_deref(), keys_max, now)?,
            StoreOp::Same { cells, now } => {
                StoreResult::Same(self.unchanged_tombstone_flags(&cells, now)?)
            }
            StoreOp::Tree(op) => StoreResult::Tree(self.run_merkle_tree_op(op)?),
        };
        Ok((found, Disk::Clean))
    }

    fn read_cells(&self, keys: Vec<Bytes>, bytes_max: usize) -> Result<StoreResult> {
        let (mut cells, mut bytes) = (Vec::with_capacity(keys.len()), 0);
        let mut keys = keys.into_iter();
        let mut unread = Vec::new();
        for key in keys.by_ref() {
            let held = StoredCell::read(&self.store, &key)?;
            if held.digest.is_none() {
                continue;
            }
            let more = key.len() + held.bytes;
            if bytes + more > bytes_max && !cells.is_empty() {
                unread.push(key);
                break;
            }
            bytes += more;
            cells.push((key, held.cell));
        }
        unread.extend(keys);
        Ok(StoreResult::Cells {
            cells,
            bytes,
            unread,
        })
    }

    fn unchanged_tombstone_flags(&self, keys: &[(Bytes, u64)], now: Wall) -> Result<Vec<bool>> {
        let here = |(key, digest): &(Bytes, u64)| {
            let held = StoredCell::read(&self.store, key)?;
            Ok(held.digest == Some(*digest) && held.cell.is_dead(now))
        };
        keys.iter().map(here).collect()
    }

    fn run_merkle_tree_op(&mut self, op: TreeOp) -> Result<TreeResult> {
        let (store, keys, trees) = (&self.store, &self.keys, &mut self.trees);
        let diff = &mut **self.diff.get_mut().unwrap_or_else(PoisonError::into_inner);
        Ok(match op {
            TreeOp::Roots {
                peer,
                after,
                groups_max,
            } => trees.shared_roots(peer, after.as_ref(), groups_max),
            TreeOp::Branches {
                peer,
                after,
                upto,
                theirs,
                groups_max,
            } => trees.diff_roots(peer, (after, upto), theirs, groups_max),
            TreeOp::Leaves { theirs, rows_max } => trees.diff_branches(theirs, rows_max, diff),
            TreeOp::Differing { theirs } => {
                TreeResult::Differing(trees.differing_leaves(theirs, diff))
            }
            TreeOp::Keys {
                leaves,
                after,
                upto,
                keys_max,
                looks_max,
            } => {
                let wanted = LeafKeyQuery {
                    leaves: &leaves,
                    after: after.as_deref(),
                    upto: upto.as_deref(),
                    keys_max,
                    looks_max,
                };
                pages::list_keys_in_leaves(store, keys, trees, &wanted)?
            }
            TreeOp::Stream {
                peer,
                why,
                after,
                looks_max,
                bytes_max,
            } => self.read_stream_page((peer, why), after.as_deref(), looks_max, bytes_max)?,
        })
    }

    /// Replaces the table definitions. A new table has no cells yet, so the Merkle trees remain valid.
    pub fn set_tables(&mut self, tables: Arc<Tables>) {
        self.keys.set_tables(tables);
    }

    /// Replaces the comparison that finds the Merkle tree branches and leaves that differ from a peer's.
    pub fn compare_by(&mut self, diff: Box<dyn DiffRows>) {
        self.diff = Mutex::new(diff);
    }

    /// Returns the number and size of the stored hints for each target.
    #[must_use]
    pub fn hint_counts(&self) -> BTreeMap<NodeId, HintCount> {
        self.hints.counts_by_target()
    }
}
