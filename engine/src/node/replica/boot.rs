//! The one scan of a boot, which a failed sync repeats.

use core::ops::Bound;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;

use super::Replica;
use super::cells::{self, StoredCell};
use super::forest::{Forest, PlaceByPlace};
use super::hints::{self, HintCount, HintIndex};
use super::keyspace::{HINTS, Keyspace, METADATA, REGISTERS, is_cell};
use super::metadata::{IDENTITY, LIFE, Metadata};
use super::op::{Content, StoreOp};
use super::registers;
use super::result::StoreResult;
use crate::causal::Stamp;
use crate::storage::{Store, WriteBatch};
use crate::{Error, NodeId, Result};

/// What a replica found on its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recovered {
    /// The highest stamp: the node's clock goes on from there.
    pub stamp: Stamp,
    /// Keys that have a cell.
    pub cells: u64,
    /// The hints that it keeps.
    pub hints: BTreeMap<NodeId, HintCount>,
    /// As [`StoreOp::SetRepairEpoch`](super::StoreOp::SetRepairEpoch) left it, at first 0.
    pub repair_epoch: u64,
    /// As [`StoreOp::SetContent`](super::StoreOp::SetContent) left it; none on a disk that is new, or was lost.
    pub content: Option<Content>,
    /// The last move of which all is here: the epoch in which it began, or 0.
    pub moved: u64,
    /// How far each peer's stream came: of which move, and the last key; none is all of it.
    pub progress: BTreeMap<NodeId, (u64, Option<Bytes>)>,
    /// In which life the disk was opened last, by [`Replica::begin_life`].
    pub life: Option<u32>,
    /// What a [node of one's own](crate::node::OwnNode) has saved, in key order.
    pub saved: Vec<(Bytes, Bytes)>,
}

impl Replica {
    /// The replica of node `id` on `store`. It reads all of it once.
    ///
    /// # Errors
    /// [`Error::Corruption`](crate::Error::Corruption) when stored bytes make no sense.
    pub fn open(
        store: impl Into<Arc<Store>>,
        id: NodeId,
        keys: Keyspace,
    ) -> Result<(Self, Recovered)> {
        let store = store.into();
        let Survey {
            forest,
            hints,
            mut metadata,
            mut found,
        } = Survey::of(&store, id, &keys)?;
        if let Some(owner) = metadata.identity.filter(|owner| *owner != id) {
            return Err(Error::invalid(format!(
                "this is the disk of {owner}, and {id} was to use it: one disk is one node's; give {id} an empty one"
            )));
        }
        (found.repair_epoch, found.content) = (metadata.repair_epoch, metadata.content);
        (found.moved, found.life) = (metadata.moved, metadata.life);
        found.progress.clone_from(&metadata.progress);
        found.saved = core::mem::take(&mut metadata.saved);
        let dropping = metadata.dropping;
        let mut replica = Self {
            durable: store.snapshot()?,
            shape_before: None,
            store,
            keys,
            forest,
            diff: Box::new(PlaceByPlace),
            hints,
            metadata,
            batch: WriteBatch::new(),
            staged: Vec::new(),
            scratch: Vec::new(),
            tail: VecDeque::new(),
        };
        if dropping {
            replica.drop_strangers()?;
            found.hints = replica.hint_counts();
        }
        Ok((replica, found))
    }

    /// Marks the disk with its node and the life that begins, so that a copy of it from an earlier life, or one for
    /// another node, is known for what it is.
    ///
    /// # Errors
    /// What the disk reports.
    pub fn begin_life(&mut self, life: u32) -> Result<()> {
        self.batch.put(IDENTITY, self.forest.here().0.to_be_bytes());
        self.batch.put(LIFE, life.to_be_bytes());
        self.commit()?;
        self.sync()
    }
}

impl Replica {
    /// Goes back to what the last good sync has left.
    pub(super) fn forget_undurable(&mut self) -> Result<()> {
        self.store.return_to(&self.durable)?;
        if let Some(shape) = self.shape_before.take() {
            self.keys = self.keys.shaped(shape);
        }
        let survey = Survey::of(&self.store, self.forest.here(), &self.keys)?;
        (self.forest, self.hints, self.metadata) = (survey.forest, survey.hints, survey.metadata);
        Ok(())
    }

    /// Marks a new node's disk, before its first life begins: from then on a blank disk is a lost one.
    ///
    /// # Errors
    /// What the disk reports.
    pub fn format(&mut self) -> Result<Content> {
        let (result, _) = self.execute(StoreOp::SetContent(Content::Whole));
        if let StoreResult::Failed(error) = result {
            return Err(error);
        }
        self.sync()?;
        Ok(Content::Whole)
    }
}

/// What a replica knows of its disk all the time, found by reading all of it.
struct Survey {
    forest: Forest,
    hints: HintIndex,
    metadata: Metadata,
    /// Without what the metadata says.
    found: Recovered,
}

impl Survey {
    fn of(store: &Store, id: NodeId, keys: &Keyspace) -> Result<Self> {
        let (mut forest, mut hints) = (Forest::new(id), HintIndex::default());
        let (mut metadata, mut found) = (Metadata::default(), Recovered::default());
        let mut range = store.range(Bound::Unbounded, Bound::Unbounded)?;
        while let Some((key, value)) = range.next()? {
            match key.first() {
                Some(&HINTS) => {
                    let (target, number) = hints::named_by(key)?;
                    let hint = hints::decode(number, value)?;
                    hints.add(target, number, (key.len() + value.len()) as u64);
                    found.stamp = found.stamp.max(hint.cell.stamp());
                }
                Some(&METADATA) => metadata.take(key, value)?,
                Some(&REGISTERS) => registers::add_to_trees(&mut forest, keys, &key[1..], value)?,
                _ if is_cell(key) => {
                    let held = StoredCell::of(value)?;
                    forest.apply(keys, key, None, held.digest);
                    found.stamp = found.stamp.max(held.cell.stamp());
                    found.cells += 1;
                }
                // Of a kind that is not known here.
                _ => {}
            }
        }
        found.hints = hints.counts();
        Ok(Self {
            forest,
            hints,
            metadata,
            found,
        })
    }
}

/// The trees over a store, from nothing.
pub(super) fn plant(store: &Store, keys: &Keyspace, here: NodeId) -> Result<Forest> {
    let mut forest = Forest::new(here);
    let mut range = cells::range(store, Bound::Unbounded, Bound::Unbounded)?;
    while let Some((key, value)) = range.next()? {
        forest.apply(keys, key, None, StoredCell::of(value)?.digest);
    }
    let mut range = store.range(
        Bound::Included(&[REGISTERS]),
        Bound::Excluded(&[REGISTERS + 1]),
    )?;
    while let Some((key, value)) = range.next()? {
        registers::add_to_trees(&mut forest, keys, &key[1..], value)?;
    }
    Ok(forest)
}
