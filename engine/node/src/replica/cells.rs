//! Converts between cells and their stored bytes.

use core::ops::Bound;

use bytes::Bytes;

use super::keyspace::RECORDS;
use crate::Result;
use crate::base::limits::IDEMPOTENCY_WINDOW_MS;
use crate::base::time::Wall;
use crate::causal::{Cell, Version};
use crate::storage::{Range, Store};

/// A cell read from the store, with its digest and stored size.
#[derive(Debug, Default)]
pub(super) struct StoredCell {
    pub(super) cell: Cell,
    /// The cell's digest, or `None` if the key is not in the store.
    pub(super) digest: Option<u64>,
    /// The size of the encoded cell, in bytes.
    pub(super) bytes: usize,
}

impl StoredCell {
    pub(super) fn read(store: &Store, key: &[u8]) -> Result<Self> {
        match store.get(key)? {
            None => Ok(Self::default()),
            Some(stored) => {
                let cell = Cell::decode_shared(&stored)?;
                Ok(Self {
                    digest: Some(cell.digest()),
                    bytes: stored.len(),
                    cell,
                })
            }
        }
    }

    pub(super) fn from_stored(stored: &[u8]) -> Result<Self> {
        let cell = Cell::decode(stored)?;
        let digest = Some(cell.digest());
        Ok(Self {
            cell,
            digest,
            bytes: stored.len(),
        })
    }
}

/// Clears `out` and serializes `cell` into it.
pub(super) fn encode_cell_into(cell: &Cell, out: &mut Vec<u8>) {
    out.clear();
    cell.encode_into(out);
}

/// Returns the time since which all of a cell's versions have been tombstones or expired, or `None` if a version is
/// still live.
///
/// If the cell holds idempotency keys, the time is no earlier than the end of their retry window. A retry that found
/// the cell purged would be applied a second time and undo the delete.
pub(super) fn all_versions_dead_since(cell: &Cell, now: Wall) -> Option<Wall> {
    let ended = |version: &Version| {
        let deadline = version.deadline.filter(|_| !version.is_delete());
        deadline.unwrap_or(Wall(version.stamp.wall_ms))
    };
    let last = cell.live().versions().map(ended).max();
    let token = cell
        .latest_token_stamp()
        .map(|stamp| Wall(stamp.wall_ms.saturating_add(IDEMPOTENCY_WINDOW_MS)));
    last.max(token).filter(|_| cell.is_dead(now))
}

/// Returns an iterator over the cells with keys greater than `after`, up to and including `upto`.
pub(super) fn cells_after(
    store: &Store,
    after: Option<&[u8]>,
    upto: Option<&[u8]>,
) -> Result<Range> {
    cells_in_range(
        store,
        after.map_or(Bound::Unbounded, Bound::Excluded),
        upto.map_or(Bound::Unbounded, Bound::Included),
    )
}

/// Returns an iterator over the cells between the bounds. It excludes the replica's internal records, which sort after
/// all cells.
pub(super) fn cells_in_range(store: &Store, from: Bound<&[u8]>, to: Bound<&[u8]>) -> Result<Range> {
    const END: Bound<&[u8]> = Bound::Excluded(&[RECORDS]);
    let to = match to {
        Bound::Included(key) | Bound::Excluded(key) if key < [RECORDS].as_slice() => to,
        _ => END,
    };
    store.range(from, to)
}

/// Returns all cells in a store, in key order.
///
/// # Errors
/// Returns [`Error::Corruption`](crate::Error::Corruption) if a stored cell is malformed.
pub fn scan_cells(store: &Store) -> Result<Vec<(Bytes, Cell)>> {
    let mut range = cells_in_range(store, Bound::Unbounded, Bound::Unbounded)?;
    let mut cells = Vec::new();
    while let Some((key, stored)) = range.next()? {
        cells.push((Bytes::copy_from_slice(key), Cell::decode(stored)?));
    }
    Ok(cells)
}

/// Returns the cell stored under `key`, or an empty cell if the key is absent.
///
/// # Errors
/// Returns the same errors as [`scan_cells`].
pub fn read_cell(store: &Store, key: &[u8]) -> Result<Cell> {
    Ok(StoredCell::read(store, key)?.cell)
}
