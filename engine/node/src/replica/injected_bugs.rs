//! Injected bugs in the storage layer. They alter an operation before it runs, or the changes that reach the Merkle
//! trees. The node's injected bugs are listed in `dispatcher/injected_bugs.rs`.

use std::sync::Arc;

use bytes::Bytes;

use super::cells::StoredCell;
use super::op::{Disk, RegisterOp, StoreOp, StreamWhy, TreeOp, TreeResult};
use super::registers::read_acceptor;
use super::result::StoreResult;
use super::{Replica, cells};
use crate::base::mutant::Mutant;
use crate::causal::{Cell, KeepLatest, Resolve};
use crate::types::{Policy, Table, Tables};
use crate::{Result, crdt};

/// The number of most recently written keys that the injected bug `stream-without-tail` omits from streams.
const TAIL_KEYS: usize = 4;

/// Returns the conflict resolver to use: `right` normally, or last-write-wins if the `DropSibling` bug is enabled.
pub(super) fn conflict_resolver_with_bug(bug: Option<Mutant>, right: &dyn Resolve) -> &dyn Resolve {
    match bug {
        Some(Mutant::DropSibling) => &KeepLatest,
        _ => right,
    }
}

impl Replica {
    /// Runs a storage operation, altered by `bug` if the bug applies to it.
    #[cold]
    pub(super) fn run_with_bug(
        &mut self,
        bug: Mutant,
        mut op: StoreOp,
    ) -> Result<(StoreResult, Disk)> {
        match (bug, &mut op) {
            (
                Mutant::AddTwice,
                StoreOp::Update {
                    key,
                    change: crdt::Change::Add(by),
                    ..
                },
            ) => {
                let states = self.cell(key)?.live().len().max(1);
                *by = by.saturating_mul(states as i64);
            }
            (Mutant::ForgetDeleted, StoreOp::Remove { key, removal, .. })
                if removal.part.is_none()
                    && matches!(self.keys.conflict_policy(key), Policy::Crdt(_)) =>
            {
                let table = self.keys.tables.table_for_key(key).clone();
                return self.run_as_plain_values(table, op);
            }
            (Mutant::EraseAtOnce, StoreOp::Register(RegisterOp::Erase(key, _))) => {
                let acceptor = read_acceptor(&self.store, key, self.metadata.low_water_mark)?;
                if acceptor.state.value.is_none() {
                    return self.delete_register(key, acceptor);
                }
            }
            (
                Mutant::StreamWithoutTail,
                StoreOp::Tree(TreeOp::Stream {
                    why: StreamWhy::Gained,
                    ..
                }),
            ) => {
                let (mut result, disk) = self.run_store_op(op)?;
                self.drop_stream_page_tail(&mut result);
                return Ok((result, disk));
            }
            _ => {}
        }
        self.run_store_op(op)
    }

    /// Applies `bug` after the staged changes are written to the store and before they update the Merkle trees.
    #[cold]
    pub(super) fn after_commit_with_bug(&mut self, bug: Mutant) {
        match bug {
            Mutant::StaleLeaf => self.staged.retain(|staged| staged.old.is_none()),
            Mutant::StreamWithoutTail => {
                let keys = self.staged.iter().map(|staged| staged.key.clone());
                self.tail.extend(keys);
                self.tail.drain(..self.tail.len().saturating_sub(TAIL_KEYS));
            }
            _ => {}
        }
    }

    /// Replaces the stored cells instead of merging with them, for the injected bug `backward-read-repair`.
    pub(super) fn overwrite_cells(
        &mut self,
        cells: Vec<(Bytes, Cell)>,
    ) -> Result<(StoreResult, Disk)> {
        let changed = cells.len();
        for (key, cell) in cells {
            self.keys.validate_key(&key)?;
            let digest = StoredCell::read(&self.store, &key)?.digest;
            self.stage_cell(key, digest, &cell);
            self.commit_staged()?;
        }
        Ok((StoreResult::Merged { news: changed }, Disk::Dirty))
    }

    /// Runs an operation on a key of `table` as if the table held plain values instead of CRDTs.
    fn run_as_plain_values(&mut self, table: Table, op: StoreOp) -> Result<(StoreResult, Disk)> {
        let policy = Policy::Siblings;
        let plain = Arc::new(Tables::new(Table { policy, ..table }));
        let right = core::mem::replace(&mut self.keys.tables, plain);
        let done = self.run_store_op(op);
        self.keys.tables = right;
        done
    }

    fn drop_stream_page_tail(&mut self, result: &mut StoreResult) {
        if let StoreResult::Tree(TreeResult::Stream { page, bytes, .. }) = result {
            for (key, cell) in page
                .cells
                .extract_if(.., |(key, _)| self.tail.contains(key))
            {
                cells::encode_cell_into(&cell, &mut self.scratch);
                *bytes = bytes.saturating_sub(key.len() + self.scratch.len());
            }
        }
    }
}
