//! The on-disk format of registers: this node's Paxos acceptor state for each key.
//!
//! ```text
//! key   = f3  table-prefixed key
//! value = promised  accepted  chosen  state
//! ```

use core::ops::Bound;

use bytes::Bytes;

use super::Replica;
use super::keyspace::{Keyspace, REGISTERS};
use super::merkle::MerkleTrees;
use super::metadata::LOW_WATER_MARK;
use super::op::{Disk, RegisterOp};
use super::result::StoreResult;
use crate::Result;
use crate::base::hash::hash64_with;
use crate::base::time::Wall;
use crate::storage::Store;
use crate::types::{Acceptor, Ballot, LowWaterMark, Vote, is_log_key};

/// Returns the storage key under which a register's acceptor state is stored.
pub(super) fn acceptor_key(key: &[u8]) -> Vec<u8> {
    let mut stored = Vec::with_capacity(key.len() + 1);
    stored.push(REGISTERS);
    stored.extend_from_slice(key);
    stored
}

/// Reads the acceptor state of a register. If nothing is stored, because the register is new or was erased, its
/// promised ballot starts at `mark`. Its version starts at `mark` until it has accepted a state.
///
/// # Errors
/// Returns [`Error::Corruption`](crate::Error::Corruption) if the stored state is malformed.
pub fn read_acceptor(store: &Store, key: &[u8], mark: LowWaterMark) -> Result<Acceptor> {
    Ok(with_low_water_mark(read_stored_acceptor(store, key)?, mark))
}

fn read_stored_acceptor(store: &Store, key: &[u8]) -> Result<Option<Acceptor>> {
    let stored = store.get(&acceptor_key(key))?;
    stored.map(|stored| Acceptor::decode(&stored)).transpose()
}

/// Applies the low-water mark to a register that may have been purged.
///
/// A stored promise was checked against the mark when it was made, and the register hasn't been purged since. Applying
/// a later mark to it would let purges of other keys reject a proposal between its two phases.
fn with_low_water_mark(stored: Option<Acceptor>, mark: LowWaterMark) -> Acceptor {
    let mut acceptor = stored.unwrap_or_else(|| Acceptor {
        promised: mark.ballot,
        ..Acceptor::default()
    });
    if acceptor.accepted.is_none() {
        acceptor.state.version = acceptor.state.version.max(mark.version);
    }
    acceptor
}

/// Returns the digest of a register in the Merkle trees. A register without a value has none, like one that was purged.
pub(super) fn register_digest(acceptor: &Acceptor) -> Option<u64> {
    let state = &acceptor.state;
    let deadline = state.deadline.map_or(0, |deadline| deadline.0);
    let seed = hash64_with(state.version, &deadline.to_le_bytes());
    state.value.as_ref().map(|value| hash64_with(seed, value))
}

/// Adds a stored register to Merkle trees that are being built.
pub(super) fn add_register_to_merkle_trees(
    trees: &mut MerkleTrees,
    keys: &Keyspace,
    key: &[u8],
    stored: &[u8],
) -> Result<()> {
    if !is_log_key(key) {
        trees.apply_digest_change(keys, key, None, register_digest(&Acceptor::decode(stored)?));
    }
    Ok(())
}

/// Returns the acceptor state of every client register, in key order. Excludes the registers that hold topology
/// documents.
///
/// # Errors
/// Returns the same errors as [`read_acceptor`].
pub fn scan_acceptors(store: &Store) -> Result<Vec<(Bytes, Acceptor)>> {
    let mut range = store.range(
        Bound::Included(&[REGISTERS]),
        Bound::Excluded(&[REGISTERS + 1]),
    )?;
    let mut registers = Vec::new();
    while let Some((key, stored)) = range.next()? {
        if !is_log_key(&key[1..]) {
            registers.push((Bytes::copy_from_slice(&key[1..]), Acceptor::decode(stored)?));
        }
    }
    Ok(registers)
}

/// Returns the stored low-water mark for erased registers, or the default if none is stored.
///
/// # Errors
/// Returns the same errors as [`read_acceptor`].
pub fn read_low_water_mark(store: &Store) -> Result<LowWaterMark> {
    let stored = store.get(LOW_WATER_MARK)?;
    Ok(stored
        .map(|bytes| LowWaterMark::decode(&bytes))
        .transpose()?
        .unwrap_or_default())
}

impl Replica {
    pub(super) fn run_register_op(&mut self, op: RegisterOp) -> Result<(StoreResult, Disk)> {
        let key = match (&op, op.key()) {
            (_, Some(key)) => key.clone(),
            (RegisterOp::Dead(after, looks_max, now), _) => {
                let found = self.scan_deleted_registers(after.as_deref(), *looks_max, *now)?;
                return Ok((found, Disk::Clean));
            }
            (
                RegisterOp::Scan {
                    from,
                    to,
                    keys_max,
                    bytes_max,
                },
                _,
            ) => {
                let found = self.scan_registers(from, to, *keys_max, *bytes_max)?;
                return Ok((found, Disk::Clean));
            }
            (_, None) => unreachable!("every register operation except a scan must have a key"),
        };
        self.keys.validate_key(&key)?;
        let stored = read_stored_acceptor(&self.store, &key)?;
        let asks = matches!(op, RegisterOp::Query(_));
        let mut mark = self.metadata.low_water_mark;
        if asks {
            // A reader takes a promise as a sign of an unfinished change, and the mark is not one.
            mark.ballot = Ballot::NONE;
        }
        let mut acceptor = with_low_water_mark(stored, mark);
        let old_digest = if asks {
            None
        } else {
            register_digest(&acceptor)
        };
        let (verdict, dirty) = match op {
            RegisterOp::Query(_) | RegisterOp::Dead(..) | RegisterOp::Scan { .. } => {
                (Vote::Taken, false)
            }
            RegisterOp::Prepare(_, ballot) => {
                let before = acceptor.promised;
                let verdict = acceptor.prepare(ballot);
                (verdict, before != acceptor.promised)
            }
            RegisterOp::Accept(_, ballot, next, state) => {
                let before = (acceptor.accepted, acceptor.promised);
                let verdict = acceptor.accept(ballot, *state, next);
                (verdict, before != (acceptor.accepted, acceptor.promised))
            }
            RegisterOp::Chosen(_, ballot) => {
                let changed = ballot > acceptor.chosen && ballot <= acceptor.accepted;
                if changed {
                    acceptor.chosen = ballot;
                }
                (Vote::Taken, changed)
            }
            RegisterOp::Erase(_, ballot) => {
                return self.erase_register_if_unchanged(&key, ballot, acceptor);
            }
        };
        if dirty {
            self.put_acceptor(&key, old_digest, &acceptor);
        }
        if !asks {
            // Commit even if the batch is empty, so that a poisoned store fails the operation.
            self.commit_staged()?;
        }
        let disk = if dirty { Disk::Dirty } else { Disk::Clean };
        Ok((StoreResult::Voted(verdict, Box::new(acceptor)), disk))
    }

    /// Erases a register, unless another proposal has been promised or accepted since its tombstone was accepted under
    /// `ballot`.
    fn erase_register_if_unchanged(
        &mut self,
        key: &Bytes,
        ballot: Ballot,
        acceptor: Acceptor,
    ) -> Result<(StoreResult, Disk)> {
        let same = acceptor.accepted == ballot && acceptor.promised <= ballot.next();
        if same && !ballot.is_none() {
            return self.delete_register(key, acceptor);
        }
        self.commit_staged()?;
        Ok((
            StoreResult::Voted(Vote::Taken, Box::new(acceptor)),
            Disk::Clean,
        ))
    }

    /// Deletes a register's acceptor state and raises the low-water mark to cover its ballot and version.
    pub(super) fn delete_register(
        &mut self,
        key: &Bytes,
        acceptor: Acceptor,
    ) -> Result<(StoreResult, Disk)> {
        let mut mark = self.metadata.low_water_mark;
        mark.raise(LowWaterMark::after_erasing(
            acceptor.promised,
            &acceptor.state,
        ));
        self.batch.delete(acceptor_key(key));
        self.stage_digest_change(key, register_digest(&acceptor), None);
        self.put_low_water_mark(mark);
        self.commit_staged()?;
        Ok((
            StoreResult::Voted(Vote::Taken, Box::new(acceptor)),
            Disk::Dirty,
        ))
    }

    /// Raises the low-water mark to that of a peer which streams its ranges to this node.
    ///
    /// The peer may have purged a register before this node promised a lower ballot for it. Stored promises don't
    /// follow the low-water mark, so they are raised here.
    pub(super) fn import_low_water_mark(&mut self, theirs: LowWaterMark) -> Result<()> {
        let mut mark = self.metadata.low_water_mark;
        mark.raise(theirs);
        if mark == self.metadata.low_water_mark {
            return Ok(());
        }
        let mut promises = Vec::new();
        let mut range = self.store.range(
            Bound::Included(&[REGISTERS]),
            Bound::Excluded(&[REGISTERS + 1]),
        )?;
        while let Some((key, stored)) = range.next()? {
            let acceptor = Acceptor::decode(stored)?;
            if acceptor.accepted.is_none() && acceptor.promised < theirs.ballot {
                promises.push((Bytes::copy_from_slice(&key[1..]), acceptor));
            }
        }
        drop(range);
        for (key, mut acceptor) in promises {
            acceptor.promised = theirs.ballot;
            self.put_acceptor(&key, None, &acceptor);
        }
        let before = self.metadata.low_water_mark;
        self.put_low_water_mark(mark);
        // After a failure, the next page must raise the promises again.
        self.commit_staged()
            .inspect_err(|_| self.metadata.low_water_mark = before)
    }

    pub(super) fn put_low_water_mark(&mut self, mark: LowWaterMark) {
        let mut bytes = Vec::new();
        mark.encode(&mut bytes);
        self.batch.put(LOW_WATER_MARK, bytes);
        // Updating the in-memory mark before the commit is safe: if the batch fails, a mark that is too high does no
        // harm.
        self.metadata.low_water_mark = mark;
    }

    fn scan_deleted_registers(
        &self,
        after: Option<&[u8]>,
        looks_max: usize,
        now: Wall,
    ) -> Result<StoreResult> {
        let from = after.map(acceptor_key);
        let from = from
            .as_deref()
            .map_or(Bound::Included(&[REGISTERS][..]), Bound::Excluded);
        let mut range = self.store.range(from, Bound::Excluded(&[REGISTERS + 1]))?;
        let (mut dead, mut last, mut examined) = (Vec::new(), None, 0);
        while let Some((key, stored)) = range.next()? {
            if examined >= looks_max {
                return Ok(StoreResult::DeadRegisters { dead, next: last });
            }
            examined += 1;
            let full = Bytes::copy_from_slice(&key[1..]);
            let state = Acceptor::decode(stored)?.state;
            if !is_log_key(&full) && state.dead_since(now).is_some() {
                dead.push((full.clone(), state.to_tombstone()));
            }
            last = Some(full);
        }
        Ok(StoreResult::DeadRegisters { dead, next: None })
    }

    /// Reads a page of acceptor states in key order. Implements [`RegisterOp::Scan`].
    fn scan_registers(
        &mut self,
        from: &[u8],
        to: &[u8],
        keys_max: usize,
        bytes_max: usize,
    ) -> Result<StoreResult> {
        // Commit an empty batch, so that a poisoned store fails the scan.
        self.commit_staged()?;
        let (from, to) = (acceptor_key(from), acceptor_key(to));
        let mut range = self
            .store
            .range(Bound::Included(&from), Bound::Excluded(&to))?;
        let (mut registers, mut bytes, mut more) = (Vec::new(), 0, false);
        while let Some((key, stored)) = range.next()? {
            bytes += key.len() + stored.len();
            if registers.len() == keys_max || (bytes > bytes_max && !registers.is_empty()) {
                more = true;
                break;
            }
            registers.push((Bytes::copy_from_slice(&key[1..]), Acceptor::decode(stored)?));
        }
        Ok(StoreResult::Registers { registers, more })
    }

    pub(super) fn put_acceptor(
        &mut self,
        key: &Bytes,
        old_digest: Option<u64>,
        acceptor: &Acceptor,
    ) {
        if !is_log_key(key) {
            self.stage_digest_change(key, old_digest, register_digest(acceptor));
        }
        acceptor.encode(&mut self.scratch);
        self.batch.put(acceptor_key(key), &self.scratch);
    }
}
