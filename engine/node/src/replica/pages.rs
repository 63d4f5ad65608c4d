//! Paginated scans over the stored cells. Each scan examines a bounded number of keys and uses a key as its cursor, so
//! it resumes correctly regardless of writes between pages.

use core::ops::Bound;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::cells::{all_versions_dead_since, cells_after, cells_in_range};
use super::keyspace::{Keyspace, RECORDS, REGISTERS, parse_register_key};
use super::merkle::{LeafSet, Leaves, MerkleTrees, leaf_index};
use super::op::{KeyDigest, TreeResult};
use super::registers::register_digest;
use super::result::StoreResult;
use crate::Result;
use crate::base::time::Wall;
use crate::causal::Cell;
use crate::storage::Store;
use crate::types::{Acceptor, is_log_key};

fn bound_as_slice(bound: &Bound<Bytes>) -> Bound<&[u8]> {
    match bound {
        Bound::Included(key) => Bound::Included(key),
        Bound::Excluded(key) => Bound::Excluded(key),
        Bound::Unbounded => Bound::Unbounded,
    }
}

/// The progress of a scan: the last key examined and the number of keys examined.
#[derive(Default)]
struct ScanCursor {
    last: Vec<u8>,
    examined: usize,
}

impl ScanCursor {
    fn record_last_key(&mut self, key: &[u8]) {
        self.last.clear();
        self.last.extend_from_slice(key);
        self.examined += 1;
    }

    fn resume_key(&self) -> Option<Bytes> {
        Some(Bytes::copy_from_slice(&self.last))
    }
}

/// Reads a page of cells in key order. Implements [`StoreOp::Scan`](crate::node::StoreOp::Scan).
pub(super) fn read_cell_page(
    store: &Store,
    from: &Bound<Bytes>,
    to: &Bound<Bytes>,
    keys_max: usize,
    bytes_max: usize,
) -> Result<StoreResult> {
    let mut range = cells_in_range(store, bound_as_slice(from), bound_as_slice(to))?;
    let (mut cells, mut bytes, mut more) = (Vec::new(), 0, false);
    while let Some((key, stored)) = range.next()? {
        bytes += key.len() + stored.len();
        if cells.len() == keys_max || (bytes > bytes_max && !cells.is_empty()) {
            more = true;
            break;
        }
        cells.push((Bytes::copy_from_slice(key), Cell::decode(stored)?));
    }
    Ok(StoreResult::Page { cells, more })
}

/// Scans a batch of keys for deleted or expired cells. Implements [`StoreOp::Dead`](crate::node::StoreOp::Dead).
pub(super) fn scan_deleted_cells(
    store: &Store,
    after: Option<&[u8]>,
    keys_max: usize,
    now: Wall,
) -> Result<StoreResult> {
    let mut range = cells_after(store, after, None)?;
    let (mut cells, mut cursor, mut next) = (Vec::new(), ScanCursor::default(), None);
    while let Some((key, stored)) = range.next()? {
        if cursor.examined >= keys_max.max(1) {
            next = cursor.resume_key();
            break;
        }
        cursor.record_last_key(key);
        let cell = Cell::decode(stored)?;
        if let Some(since) = all_versions_dead_since(&cell, now) {
            cells.push((Bytes::copy_from_slice(key), cell.digest(), since));
        }
    }
    Ok(StoreResult::Dead { cells, next })
}

/// The parameters of `list_keys_in_leaves`: the Merkle tree leaves to list, the key range, and the page limits.
pub(super) struct LeafKeyQuery<'a> {
    pub(super) leaves: &'a Leaves,
    pub(super) after: Option<&'a [u8]>,
    pub(super) upto: Option<&'a [u8]>,
    pub(super) keys_max: usize,
    pub(super) looks_max: usize,
}

/// Lists a page of the keys in the given Merkle tree leaves, with their digests. Implements
/// [`TreeOp::Keys`](crate::node::TreeOp::Keys).
pub(super) fn list_keys_in_leaves(
    store: &Store,
    keyspace: &Keyspace,
    trees: &mut MerkleTrees,
    wanted: &LeafKeyQuery<'_>,
) -> Result<TreeResult> {
    let sets: BTreeMap<usize, LeafSet> = trees.leaves_by_group_index(wanted.leaves);
    if sets.is_empty() {
        // This replica has no keys in any of the requested groups, so one empty page covers the whole range.
        return Ok(TreeResult::Keys {
            keys: Vec::new(),
            upto: wanted.upto.map(Bytes::copy_from_slice),
        });
    }
    let mut any = LeafSet::default();
    sets.values().for_each(|set| any.union_with(set));
    let mut keys = Vec::new();
    let (mut cursor, upto) = (
        ScanCursor::default(),
        wanted.upto.map(Bytes::copy_from_slice),
    );
    // Scan two ranges of the store: cells, whose first byte is a table id below `RECORDS`, and then
    // Paxos registers, whose first byte is `REGISTERS`. A register keeps that prefix in the result,
    // so it sorts after every cell, and one pair of `after` and `upto` bounds can page through both
    // ranges.
    for (first, end) in [(0, RECORDS), (REGISTERS, REGISTERS + 1)] {
        let (first, end): (&[u8], &[u8]) = (&[first], &[end]);
        if wanted.after.is_some_and(|after| after >= end)
            || wanted.upto.is_some_and(|upto| upto < first)
        {
            continue;
        }
        let from = wanted.after.filter(|after| *after >= first);
        let to = wanted.upto.filter(|upto| *upto < end);
        let mut range = store.range(
            from.map_or(Bound::Included(first), Bound::Excluded),
            to.map_or(Bound::Excluded(end), Bound::Included),
        )?;
        while let Some((key, stored)) = range.next()? {
            let register = parse_register_key(key);
            if register.is_some_and(is_log_key) {
                continue;
            }
            if keys.len() >= wanted.keys_max.max(1) || cursor.examined >= wanted.looks_max.max(1) {
                return Ok(TreeResult::Keys {
                    keys,
                    upto: cursor.resume_key(),
                });
            }
            cursor.record_last_key(key);
            // Most keys are skipped here, based on their hash alone.
            let full = register.unwrap_or(key);
            let leaf = leaf_index(full);
            if !any.contains(leaf) {
                continue;
            }
            let number = trees.group_index(keyspace, full);
            if !sets.get(&number).is_some_and(|set| set.contains(leaf)) {
                continue;
            }
            // Repair sends no register itself, so only its key counts against the rate limit.
            let (digest, bytes) = match register {
                Some(_) => (register_digest(&Acceptor::decode(stored)?), key.len()),
                None => (
                    Some(Cell::decode(stored)?.digest()),
                    key.len() + stored.len(),
                ),
            };
            keys.extend(digest.map(|digest| KeyDigest {
                key: Bytes::copy_from_slice(key),
                digest,
                bytes,
            }));
        }
    }
    Ok(TreeResult::Keys { keys, upto })
}
