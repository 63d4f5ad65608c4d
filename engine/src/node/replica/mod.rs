//! What a replica does to its own disk.
//!
//! ```text
//!  StoreOp --> Replica --> one batch into the Store      cells under their keys, hints under f1, itself under f2
//!                 |------> Forest: three XORs a key      in memory; the boot's one scan builds it anew
//!                 '------> StoreResult, and whether there is something to sync
//! ```
//!
//! A full key's first byte is its table, 0 to 239; from 240 on stand the replica's own records, which no peer can
//! reach: hints, what it knows of itself, and its part in registers. Invariants: an operation is one batch, whole or not at all, also across a crash; the forest and the
//! counts of hints are what a boot would find; an operation that failed changed neither.
//!
//! The driver holds the [`Replica`], runs operations in their order, and syncs once for all that it ran. A full disk
//! refuses an operation, and nothing of it is there. After a failed sync the replica stands where the last good one
//! left it, and takes no more changes before it is opened again: nobody is shown, sent or promised what a power cut
//! takes back.

mod boot;
mod cells;
mod change;
mod forest;
mod hints;
mod keyspace;
mod metadata;
mod moving;
mod op;
mod pages;
mod planted;
mod registers;
mod result;
#[cfg(test)]
pub(super) mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;

use crate::base::time::Wall;
use crate::causal::Cell;
use crate::storage::{Snapshot, Step, Store, WriteBatch};

use super::table::Tables;
use super::topology::Shape;
use crate::{NodeId, Result};

pub use boot::Recovered;
pub use cells::{read_cell, scan_cells};
pub(super) use forest::LeafSet;
pub use forest::{DiffRows, Forest, Leaves, MerkleTree, OwnerGroup, PlaceByPlace, TreeRow};
#[cfg(test)]
pub(super) use forest::{FANOUT, leaf_of};
pub use hints::HintCount;
pub use keyspace::Keyspace;
pub(super) use keyspace::register_key;
pub(super) use keyspace::{REGISTERS, is_cell};
pub use moving::read_topology;
pub use op::{
    Content, Disk, Hint, Hinted, KeyDigest, Page, RegisterOp, StoreOp, StreamProgress, StreamWhy,
    TreeOp, TreeResult, Writer,
};
pub use registers::{read_acceptor, read_floor, scan_acceptors};
pub use result::StoreResult;

use cells::StoredCell;
use change::StagedChange;
use hints::HintIndex;
use metadata::Metadata;
use pages::KeysWanted;

/// What one step of a store's upkeep merges, bytes.
const UPKEEP_STEP_BYTES: u64 = 1 << 20;

/// One node's disk, and what it must know of it all the time.
#[derive(Debug)]
pub struct Replica {
    /// A live driver shares it with the threads of its upkeep.
    store: Arc<Store>,
    keys: Keyspace,
    forest: Forest,
    /// What finds the leaves in which it differs from a peer.
    diff: Box<dyn DiffRows>,
    hints: HintIndex,
    metadata: Metadata,
    batch: WriteBatch,
    staged: Vec<StagedChange>,
    scratch: Vec<u8>,
    /// What was written last, for the planted bug `stream-without-tail`; empty without it.
    tail: VecDeque<Bytes>,
    /// What was there at the last good sync, and who owned what if that has changed since: after a bad one it is
    /// all that is left.
    durable: Snapshot,
    shape_before: Option<Shape>,
}

impl Replica {
    /// The disk.
    #[must_use]
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// The epoch that it knows, and who owns what in it.
    #[must_use]
    pub fn shape(&self) -> &Shape {
        self.keys.shape()
    }

    /// The trees over it.
    #[must_use]
    pub fn forest(&self) -> &Forest {
        &self.forest
    }

    /// Every cell, in key order.
    ///
    /// # Errors
    /// As [`scan_cells`].
    pub fn cells(&self) -> Result<Vec<(Bytes, Cell)>> {
        scan_cells(&self.store)
    }

    /// One key's cell; empty when it is not there.
    ///
    /// # Errors
    /// As [`scan_cells`].
    pub fn cell(&self, key: &[u8]) -> Result<Cell> {
        read_cell(&self.store, key)
    }

    /// Makes all that was done since the last time survive a power cut, or undoes it.
    ///
    /// # Errors
    /// As [`Store::sync`]: what was done since the last good sync is not seen any
    /// more. The disk may hold it all the same, and show it to the next life.
    pub fn sync(&mut self) -> Result<()> {
        match Store::sync(&self.store) {
            Ok(()) => {
                self.durable = self.store.snapshot()?;
                self.shape_before = None;
                Ok(())
            }
            Err(error) => {
                self.forget_undurable()?;
                Err(error)
            }
        }
    }

    /// Does a share of the store's upkeep.
    ///
    /// # Errors
    /// As [`Store::step`].
    pub fn maintain(&mut self) -> Result<Step> {
        self.store.step(UPKEEP_STEP_BYTES)
    }

    /// Runs `op`. It does not sync: the driver does, once for all that it ran. A store that is poisoned or full
    /// answers [`StoreResult::Failed`] to whatever would write.
    pub fn execute(&mut self, op: StoreOp) -> (StoreResult, Disk) {
        let poisoned = self.store.is_poisoned();
        let done = match self.keys.mutant {
            None => self.run(op),
            Some(bug) => self.run_with(bug, op),
        };
        match done {
            Ok(done) => done,
            // The disk failed under this very operation, and may hold it.
            Err(error) if self.store.is_poisoned() != poisoned => {
                (StoreResult::Undurable(error), Disk::Clean)
            }
            Err(error) => (StoreResult::Failed(error), Disk::Clean),
        }
    }

    fn run(&mut self, op: StoreOp) -> Result<(StoreResult, Disk)> {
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
            } => return self.update(key, &change, writer),
            StoreOp::Remove {
                key,
                removal,
                context,
                writer,
            } => return self.remove(key, &removal, &context, writer),
            StoreOp::Merge(cells) => return self.merge(cells),
            StoreOp::MergeOne(key, cell) => return self.merge_one(key, &cell),
            StoreOp::Overwrite(cells) => return self.overwrite(cells),
            StoreOp::Hint {
                target,
                key,
                cell,
                at,
            } => return self.hint(target, &key, &cell, at),
            StoreOp::DropHints { target, numbers } => return self.drop_hints(target, numbers),
            StoreOp::Purge(keys) => return self.purge(keys),
            StoreOp::SetRepairEpoch(epoch) => return self.set_repair_epoch(epoch),
            StoreOp::SetContent(content) => return self.set_content(content),
            StoreOp::Adopt(shape) => return self.adopt(shape),
            StoreOp::DropStrangers => return self.drop_strangers(),
            StoreOp::Import(page, progress) => return self.import(page, progress),
            StoreOp::SetMoved(since) => return self.set_moved(since),
            StoreOp::Register(op) => return self.register(op),
            StoreOp::Save(key, value) => return self.save(&key, &value),
            StoreOp::Read(key) => StoreResult::Cell(read_cell(&self.store, &key)?),
            StoreOp::ReadMany { keys, bytes_max } => self.read_many(keys, bytes_max)?,
            StoreOp::Scan {
                from,
                to,
                keys_max,
                bytes_max,
            } => pages::page(&self.store, &from, &to, keys_max, bytes_max)?,
            StoreOp::Hints {
                target,
                after,
                bytes_max,
            } => StoreResult::Hints(hints::read(&self.store, target, after, bytes_max)?),
            StoreOp::Dead {
                after,
                keys_max,
                now,
            } => pages::dead(&self.store, after.as_deref(), keys_max, now)?,
            StoreOp::Same { cells, now } => StoreResult::Same(self.same(&cells, now)?),
            StoreOp::Tree(op) => StoreResult::Tree(self.read_tree(op)?),
        };
        Ok((found, Disk::Clean))
    }

    fn read_many(&self, keys: Vec<Bytes>, bytes_max: usize) -> Result<StoreResult> {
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

    fn same(&self, keys: &[(Bytes, u64)], now: Wall) -> Result<Vec<bool>> {
        let here = |(key, digest): &(Bytes, u64)| {
            let held = StoredCell::read(&self.store, key)?;
            Ok(held.digest == Some(*digest) && held.cell.is_dead(now))
        };
        keys.iter().map(here).collect()
    }

    fn read_tree(&mut self, op: TreeOp) -> Result<TreeResult> {
        let (store, keys, forest) = (&self.store, &self.keys, &mut self.forest);
        let diff = &mut *self.diff;
        Ok(match op {
            TreeOp::Roots {
                peer,
                after,
                groups_max,
            } => forest.roots_with(peer, after.as_ref(), groups_max),
            TreeOp::Branches {
                peer,
                after,
                upto,
                theirs,
                groups_max,
            } => forest.branches_against(peer, (after, upto), theirs, groups_max),
            TreeOp::Leaves { theirs, rows_max } => forest.leaves_against(theirs, rows_max, diff),
            TreeOp::Differing { theirs } => TreeResult::Differing(forest.differing(theirs, diff)),
            TreeOp::Keys {
                leaves,
                after,
                upto,
                keys_max,
                looks_max,
            } => {
                let wanted = KeysWanted {
                    leaves: &leaves,
                    after: after.as_deref(),
                    upto: upto.as_deref(),
                    keys_max,
                    looks_max,
                };
                pages::keys_in(store, keys, forest, &wanted)?
            }
            TreeOp::Stream {
                peer,
                why,
                after,
                looks_max,
                bytes_max,
            } => self.stream((peer, why), after.as_deref(), looks_max, bytes_max)?,
        })
    }

    /// From now on there are these tables. Keys of a table that is new have no cell yet, so the trees stand.
    pub fn set_tables(&mut self, tables: Arc<Tables>) {
        self.keys.set_tables(tables);
    }

    /// From now on `diff` finds the leaves in which this replica differs from a peer.
    pub fn compare_by(&mut self, diff: Box<dyn DiffRows>) {
        self.diff = diff;
    }

    /// What is kept for whom.
    #[must_use]
    pub fn hint_counts(&self) -> BTreeMap<NodeId, HintCount> {
        self.hints.counts()
    }
}
