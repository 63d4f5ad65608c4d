//! Recovers a replica's in-memory state with one full scan of the store, at startup and after a failed fsync.

use core::ops::Bound;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};

use bytes::Bytes;

use super::cells::StoredCell;
use super::eviction::LruEviction;
use super::hints::{HintCount, HintIndex};
use super::keyspace::{HINTS, Keyspace, METADATA, REGISTERS, is_cell_key};
use super::merkle::{MerkleTrees, PlaceByPlace};
use super::metadata::{IDENTITY, INCARNATION, Metadata};
use super::op::{Content, StoreOp};
use super::partitions::PartitionStorage;
use super::result::StoreResult;
use super::{Replica, cells, hints, registers};
use crate::causal::Stamp;
use crate::storage::{Store, WriteBatch};
use crate::{Error, NodeId, Result};

/// The state that a replica recovered from its disk at startup.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recovered {
    /// The highest timestamp on disk, from which the node's hybrid logical clock continues.
    pub stamp: Stamp,
    /// The number of keys that have a stored cell.
    pub cells: u64,
    /// The number and size of the stored hints for each target.
    pub hints: BTreeMap<NodeId, HintCount>,
    /// The repair epoch last stored by [`StoreOp::SetRepairEpoch`], or 0 if none was
    /// stored.
    pub repair_epoch: u64,
    /// The rebuild status last stored by [`StoreOp::SetContent`]. `None` if the disk is
    /// blank, because it is new or replaces a lost disk.
    pub content: Option<Content>,
    /// The starting epoch of the last topology change for which this node received all of its ranges, or 0 if there is
    /// none.
    pub moved: u64,
    /// The progress of each peer's stream: the starting epoch of the topology change, and the last key received (`None`
    /// if the stream is complete).
    pub progress: BTreeMap<NodeId, (u64, Option<Bytes>)>,
    /// The incarnation that last used this disk, as recorded by [`Replica::begin_incarnation`].
    pub life: Option<u32>,
    /// The key-value pairs that a [custom node](crate::node::OwnNode) saved, in key order.
    pub saved: Vec<(Bytes, Bytes)>,
}

impl Replica {
    /// Opens the replica of node `id` on `store`, scanning the entire store once to recover its state.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if stored data is malformed.
    pub fn open(
        store: impl Into<Arc<Store>>,
        id: NodeId,
        keys: Keyspace,
    ) -> Result<(Self, Recovered)> {
        let store = store.into();
        let StoreSummary {
            trees,
            hints,
            mut metadata,
            mut found,
        } = StoreSummary::scan_store(&store, id, &keys)?;
        if let Some(owner) = metadata.identity.filter(|owner| *owner != id) {
            return Err(Error::invalid(format!(
                "this disk belongs to {owner}, so {id} cannot use it: give {id} its own disk or an empty one"
            )));
        }
        (found.repair_epoch, found.content) = (metadata.repair_epoch, metadata.content);
        (found.moved, found.life) = (metadata.moved, metadata.incarnation);
        found.progress.clone_from(&metadata.progress);
        found.saved = core::mem::take(&mut metadata.saved);
        let dropping = metadata.dropping;
        let mut replica = Self {
            durable: store.snapshot()?,
            view_before: None,
            lru: LruEviction::new(&keys.switches),
            data_bytes_bound: u64::MAX,
            erased_counters: BTreeMap::new(),
            store,
            keys,
            trees,
            diff: Mutex::new(Box::new(PlaceByPlace)),
            hints,
            metadata,
            partitions: PartitionStorage::default(),
            batch: WriteBatch::new(),
            staged: Vec::new(),
            scratch: Vec::new(),
            tail: VecDeque::new(),
        };
        if dropping {
            replica.delete_unowned_keys()?;
            found.hints = replica.hint_counts();
        }
        Ok((replica, found))
    }

    /// Durably records the node's id and new incarnation on the disk. This makes it possible to detect an outdated copy
    /// of the disk, or a disk that belongs to another node.
    ///
    /// # Errors
    /// Returns an error if the write or the fsync fails.
    pub fn begin_incarnation(&mut self, incarnation: u32) -> Result<()> {
        self.batch
            .put(IDENTITY, self.trees.local_node().0.to_be_bytes());
        self.batch.put(INCARNATION, incarnation.to_be_bytes());
        self.commit_staged()?;
        self.sync()
    }
}

impl Replica {
    /// Rolls the replica back to its state at the last successful fsync.
    pub(super) fn discard_unsynced(&mut self) -> Result<()> {
        self.partitions.halt_until_reload();
        self.store.return_to(&self.durable)?;
        if let Some(view) = self.view_before.take() {
            self.keys = self.keys.with_topology_view(view);
        }
        let survey = StoreSummary::scan_store(&self.store, self.trees.local_node(), &self.keys)?;
        (self.trees, self.hints, self.metadata) = (survey.trees, survey.hints, survey.metadata);
        Ok(())
    }

    /// Marks a new node's disk as initialized before its first boot. After that, a blank disk indicates data loss.
    ///
    /// # Errors
    /// Returns an error if the write or the fsync fails.
    pub fn format(&mut self) -> Result<Content> {
        PartitionStorage::create_initial_replicas(
            &self.store,
            &self.keys,
            self.trees.local_node(),
            0,
        )?;
        let (result, _) = self.execute(StoreOp::SetContent(Content::Whole));
        if let StoreResult::Failed(error) = result {
            return Err(error);
        }
        self.sync()?;
        Ok(Content::Whole)
    }
}

/// The state that a replica keeps in memory, rebuilt by scanning the entire store.
struct StoreSummary {
    trees: MerkleTrees,
    hints: HintIndex,
    metadata: Metadata,
    /// The recovered state, except for the fields that the caller fills in from `metadata`.
    found: Recovered,
}

impl StoreSummary {
    fn scan_store(store: &Store, id: NodeId, keys: &Keyspace) -> Result<Self> {
        let (mut trees, mut hints) = (MerkleTrees::new(id), HintIndex::default());
        let (mut metadata, mut found) = (Metadata::default(), Recovered::default());
        let mut range = store.range(Bound::Unbounded, Bound::Unbounded)?;
        while let Some((key, value)) = range.next()? {
            match key.first() {
                Some(&HINTS) => {
                    let (target, number) = hints::parse_hint_key(key)?;
                    let hint = hints::decode_hint(number, value)?;
                    hints.record_stored_hint(target, &hint.key, number, hint.bytes);
                    found.stamp = found.stamp.max(hint.cell.stamp());
                }
                Some(&METADATA) => metadata.load_record(key, value)?,
                Some(&REGISTERS) => {
                    registers::add_register_to_merkle_trees(&mut trees, keys, &key[1..], value)?
                }
                _ if is_cell_key(key) => {
                    let held = StoredCell::from_stored(value)?;
                    trees.apply_digest_change(keys, key, None, held.digest);
                    found.stamp = found.stamp.max(held.cell.stamp());
                    found.cells += 1;
                }
                // Skip keys with an unknown prefix.
                _ => {}
            }
        }
        found.hints = hints.counts_by_target();
        Ok(Self {
            trees,
            hints,
            metadata,
            found,
        })
    }
}

/// Builds the Merkle trees from scratch by scanning all cells and registers in the store.
pub(super) fn build_trees(store: &Store, keys: &Keyspace, here: NodeId) -> Result<MerkleTrees> {
    let mut trees = MerkleTrees::new(here);
    if keys.is_partitioned() {
        return Ok(trees);
    }
    let mut range = cells::cells_in_range(store, Bound::Unbounded, Bound::Unbounded)?;
    while let Some((key, value)) = range.next()? {
        trees.apply_digest_change(keys, key, None, StoredCell::from_stored(value)?.digest);
    }
    let mut range = store.range(
        Bound::Included(&[REGISTERS]),
        Bound::Excluded(&[REGISTERS + 1]),
    )?;
    while let Some((key, value)) = range.next()? {
        registers::add_register_to_merkle_trees(&mut trees, keys, &key[1..], value)?;
    }
    Ok(trees)
}
