//! The storage operations that write. Each stages its changes, writes them as one atomic batch, and only then updates
//! the Merkle trees.

use bytes::Bytes;

use super::cells::StoredCell;
use super::metadata::{CONTENT, CUSTOM_NODE, REPAIR_EPOCH, encode_rebuild_state};
use super::op::{Content, Disk, Hinted, Writer};
use super::removal::apply_removal_to_cell;
use super::result::StoreResult;
use super::{Replica, cells, hints};
use crate::base::time::Wall;
use crate::causal::{Cell, Context, Merged, Version, VersionVector};
use crate::storage::{Durability, WriteBatch};
use crate::types::{Policy, Removal};
use crate::{Error, NodeId, Result, crdt};

/// The largest write batch, in bytes, whose buffer is kept for reuse. Larger buffers are freed.
const BATCH_BYTES_KEPT: usize = 1 << 20;

/// A change to one key that is in the write batch but has not been applied to the Merkle trees yet.
#[derive(Debug)]
pub(super) struct StagedChange {
    pub(super) key: Bytes,
    pub(super) old: Option<u64>,
    new: Option<u64>,
}

/// Returns the version that holds the merged states of `cell`, with `change` applied under the write's new dot. `seen` is
/// what that version will supersede.
pub(crate) fn crdt_version_after_update(
    policy: &Policy,
    cell: &Cell,
    seen: &VersionVector,
    change: &crdt::Change,
    writer: Writer,
) -> Result<Version> {
    let Policy::Crdt(kind) = *policy else {
        return Err(Error::invalid("this table holds plain values: put them"));
    };
    // Treat state that has expired by the write's timestamp as deleted, so that the CRDT starts empty.
    let mut state = crdt::merged_state(kind, cell, Wall(writer.stamp.wall_ms))?;
    let origin = crdt::Origin {
        dot: cell.next_dot(writer.actor, seen)?,
        stamp: writer.stamp,
        token: writer.token,
    };
    state.apply(change, &origin)?;
    Ok(Version {
        value: Some(state.encode().into()),
        stamp: writer.stamp,
        deadline: writer.deadline,
    })
}

impl Replica {
    pub(super) fn write(
        &mut self,
        key: Bytes,
        value: Option<Bytes>,
        supersedes: &VersionVector,
        writer: Writer,
    ) -> Result<(StoreResult, Disk)> {
        self.keys.validate_key(&key)?;
        let held = StoredCell::read(&self.store, &key)?;
        let version = Version {
            value,
            stamp: writer.stamp,
            deadline: writer.deadline,
        };
        let extended = self.with_erased_versions(&key, &held.cell, supersedes, writer);
        self.write_version(
            key,
            held,
            version,
            extended.as_ref().unwrap_or(supersedes),
            writer,
        )
    }

    /// Adds the versions that this node wrote before it erased the key to `seen`, if there are any. A new version would
    /// otherwise reuse one of their dots, and a replica that still has the old version would ignore it.
    fn with_erased_versions(
        &self,
        key: &Bytes,
        cell: &Cell,
        seen: &VersionVector,
        writer: Writer,
    ) -> Option<VersionVector> {
        let counter = *self.erased_counters.get(key)?;
        cell.local_actor().is_none().then(|| {
            let mut seen = seen.clone();
            seen.see_up_to(writer.actor, counter);
            seen
        })
    }

    fn write_version(
        &mut self,
        key: Bytes,
        held: StoredCell,
        version: Version,
        supersedes: &VersionVector,
        writer: Writer,
    ) -> Result<(StoreResult, Disk)> {
        let StoredCell {
            mut cell, digest, ..
        } = held;
        let resolve = self.keys.resolve(&key);
        let wrote = cell.write(writer.actor, supersedes, version, writer.token, resolve)?;
        if !wrote.repeated {
            self.stage_cell(key, digest, &cell);
        }
        // Commit even if the batch is empty, so that a poisoned store fails the operation.
        self.commit_staged()?;
        let disk = match wrote.repeated {
            true => Disk::Clean,
            false => Disk::Dirty,
        };
        Ok((StoreResult::Written(wrote, cell), disk))
    }

    /// Applies a CRDT update. Merges the key's stored states, applies `change` under the write's new dot, and stores
    /// the result as one version that supersedes them.
    pub(super) fn update_crdt(
        &mut self,
        key: Bytes,
        change: &crdt::Change,
        writer: Writer,
    ) -> Result<(StoreResult, Disk)> {
        self.keys.validate_key(&key)?;
        let held = StoredCell::read(&self.store, &key)?;
        let seen = self
            .with_erased_versions(&key, &held.cell, held.cell.seen(), writer)
            .unwrap_or_else(|| held.cell.seen().clone());
        let policy = self.keys.conflict_policy(&key);
        let version = crdt_version_after_update(policy, &held.cell, &seen, change, writer)?;
        self.write_version(key, held, version, &seen, writer)
    }

    pub(super) fn apply_removal(
        &mut self,
        key: Bytes,
        removal: &Removal,
        context: &Context,
        writer: Writer,
    ) -> Result<(StoreResult, Disk)> {
        self.keys.validate_key(&key)?;
        let StoredCell {
            mut cell, digest, ..
        } = StoredCell::read(&self.store, &key)?;
        let kept = (self.keys.conflict_policy(&key), self.keys.resolve(&key));
        let (wrote, learnt) = apply_removal_to_cell(&mut cell, kept, removal, context, writer)?;
        // Even a retried removal must be written if its read brought in new versions, because this replica's
        // acknowledgment covers them too.
        let disk = match wrote.repeated && learnt == Merged::Nothing {
            true => Disk::Clean,
            false => Disk::Dirty,
        };
        if disk == Disk::Dirty {
            self.stage_cell(key, digest, &cell);
        }
        self.commit_staged()?;
        Ok((StoreResult::Written(wrote, cell), disk))
    }

    pub(super) fn merge_cells(
        &mut self,
        mut cells: Vec<(Bytes, Cell)>,
    ) -> Result<(StoreResult, Disk)> {
        for (key, _) in &cells {
            self.keys.validate_key(key)?;
        }
        // Sort by key so that multiple cells for the same key are merged before anything is written.
        cells.sort_by(|(a, _), (b, _)| a.cmp(b));
        let merged = self.stage_merges(cells);
        if let Err(error) = merged {
            self.discard_staged();
            return Err(error);
        }
        self.commit_merges()
    }

    pub(super) fn merge_cell(&mut self, key: Bytes, other: &Cell) -> Result<(StoreResult, Disk)> {
        self.keys.validate_key(&key)?;
        let StoredCell {
            mut cell, digest, ..
        } = StoredCell::read(&self.store, &key)?;
        if cell.merge(other, self.keys.resolve(&key)) == Merged::News {
            self.stage_cell(key, digest, &cell);
        }
        self.commit_merges()
    }

    fn commit_merges(&mut self) -> Result<(StoreResult, Disk)> {
        let changed = self.staged.len();
        // Commit even if the batch is empty. A poisoned store must fail the operation, because data that it can read
        // but couldn't make durable must not be acknowledged.
        self.commit_staged()?;
        let disk = if changed == 0 {
            Disk::Clean
        } else {
            Disk::Dirty
        };
        Ok((StoreResult::Merged { news: changed }, disk))
    }

    fn stage_merges(&mut self, cells: Vec<(Bytes, Cell)>) -> Result<()> {
        let mut cells = cells.into_iter().peekable();
        while let Some((key, other)) = cells.next() {
            let StoredCell {
                mut cell, digest, ..
            } = StoredCell::read(&self.store, &key)?;
            let resolve = self.keys.resolve(&key);
            let mut changed = cell.merge(&other, resolve) == Merged::News;
            while let Some((_, other)) = cells.next_if(|(next, _)| *next == key) {
                changed |= cell.merge(&other, resolve) == Merged::News;
            }
            if changed {
                self.stage_cell(key, digest, &cell);
            }
        }
        Ok(())
    }

    pub(super) fn purge_tombstones(
        &mut self,
        mut keys: Vec<(Bytes, u64)>,
    ) -> Result<(StoreResult, Disk)> {
        keys.sort();
        keys.dedup();
        for (key, _) in &keys {
            self.keys.validate_key(key)?;
        }
        let same = self.unchanged_tombstone_flags(&keys, Wall(u64::MAX))?;
        let going = keys.into_iter().zip(same).filter(|(_, same)| *same);
        for ((key, digest), _) in going {
            self.batch.delete(&key);
            self.staged.push(StagedChange {
                key,
                old: Some(digest),
                new: None,
            });
        }
        let count = self.staged.len();
        self.commit_staged()?;
        let disk = if count == 0 { Disk::Clean } else { Disk::Dirty };
        Ok((StoreResult::Purged(count), disk))
    }

    pub(super) fn store_hint(
        &mut self,
        target: NodeId,
        key: &Bytes,
        cell: &Cell,
        at: Wall,
    ) -> Result<(StoreResult, Disk)> {
        self.keys.validate_key(key)?;
        let mut value = Vec::new();
        cells::encode_cell_into(cell, &mut self.scratch);
        hints::encode_hint(at, key, &self.scratch, &mut value);
        let bytes = (hints::hint_key(target, 0).len() + value.len()) as u64;
        let number = self.hints.next_sequence(target, bytes)?;
        self.batch.put(hints::hint_key(target, number), value);
        self.commit_staged()?;
        self.hints.record_stored_hint(target, key, number, bytes);
        Ok((StoreResult::Hinted(Hinted { number, bytes }), Disk::Dirty))
    }

    pub(super) fn drop_hints(
        &mut self,
        target: NodeId,
        mut numbers: Vec<u64>,
    ) -> Result<(StoreResult, Disk)> {
        numbers.sort();
        numbers.dedup();
        let mut dropped = Vec::with_capacity(numbers.len());
        for number in numbers {
            if let Some(value) = self.store.get(&hints::hint_key(target, number))? {
                let key = hints::decode_hinted_key(&value)?.to_vec();
                dropped.push((key, number, (hints::KEY_BYTES + value.len()) as u64));
            }
        }
        for (_, number, _) in &dropped {
            self.batch.delete(hints::hint_key(target, *number));
        }
        self.commit_staged()?;
        for (key, number, bytes) in &dropped {
            self.hints.record_dropped_hint(target, key, *number, *bytes);
        }
        let disk = if dropped.is_empty() {
            Disk::Clean
        } else {
            Disk::Dirty
        };
        Ok((StoreResult::Done, disk))
    }

    pub(super) fn set_repair_epoch(&mut self, epoch: u64) -> Result<(StoreResult, Disk)> {
        self.batch.put(REPAIR_EPOCH, epoch.to_be_bytes());
        self.commit_staged()?;
        self.metadata.repair_epoch = epoch;
        Ok((StoreResult::Done, Disk::Dirty))
    }

    pub(super) fn save_rebuild_state(&mut self, content: Content) -> Result<(StoreResult, Disk)> {
        self.batch.put(CONTENT, [encode_rebuild_state(content)]);
        self.commit_staged()?;
        self.metadata.content = Some(content);
        Ok((StoreResult::Done, Disk::Dirty))
    }

    pub(super) fn save_custom_node_record(
        &mut self,
        key: &[u8],
        value: &[u8],
    ) -> Result<(StoreResult, Disk)> {
        self.batch.put([CUSTOM_NODE, key].concat(), value);
        self.commit_staged()?;
        Ok((StoreResult::Done, Disk::Dirty))
    }

    pub(super) fn stage_cell(&mut self, key: Bytes, old: Option<u64>, cell: &Cell) {
        if !self.keys.switches.has_tombstones && cell.live().versions().all(Version::is_delete) {
            return self.stage_erasure(&key, old, cell);
        }
        cells::encode_cell_into(cell, &mut self.scratch);
        self.batch.put(&key, &self.scratch);
        let new = Some(cell.digest());
        self.staged.push(StagedChange { key, old, new });
    }

    /// Has the next commit remove a cell without leaving a tombstone.
    pub(super) fn stage_erasure(&mut self, key: &Bytes, old: Option<u64>, cell: &Cell) {
        if let Some(actor) = cell.local_actor() {
            let counter = self.erased_counters.entry(key.clone()).or_default();
            *counter = cell.seen().highest(actor).max(*counter);
        }
        if old.is_some() {
            self.batch.delete(key);
            self.stage_digest_change(key, old, None);
        }
    }

    /// Has the next commit update the Merkle trees for a register.
    pub(super) fn stage_digest_change(&mut self, key: &Bytes, old: Option<u64>, new: Option<u64>) {
        if old != new {
            self.staged.push(StagedChange {
                key: key.clone(),
                old,
                new,
            });
        }
    }

    fn discard_staged(&mut self) {
        self.staged.clear();
        if self.batch.record_bytes() > BATCH_BYTES_KEPT {
            (self.batch, self.scratch) = (WriteBatch::new(), Vec::new());
        }
        self.batch.clear();
    }

    /// Writes the staged batch atomically and updates the Merkle trees. Doesn't fsync the store.
    pub(super) fn commit_staged(&mut self) -> Result<()> {
        // Hand the batch to the OS now, so that a full disk fails here, before any in-memory state changes.
        let written = self.store.write(&self.batch, Durability::Os);
        if written.is_ok() {
            if let Some(bug) = self.keys.mutant {
                self.after_commit_with_bug(bug);
            }
            for StagedChange { key, old, new } in &self.staged {
                self.trees.apply_digest_change(&self.keys, key, *old, *new);
            }
        }
        self.discard_staged();
        written.map(|_| ())
    }
}
