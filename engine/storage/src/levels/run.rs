//! A sorted run: a list of non-overlapping SSTables in key order.
//!
//! A point lookup searches each run for the one SSTable that may contain the key. An SSTable's metadata is two pointers
//! away, so the search avoids reading it. Instead, the run keeps separate arrays with the first 8 bytes of each key
//! bound **after the prefix that all bounds share**, as big-endian integers. One cache line then covers 8 SSTables in
//! the binary search. Full bounds are compared only when those 8 bytes are equal, and they are stored in one contiguous
//! buffer.
//!
//! This is several times faster than searching through the metadata (see `engine/benches/README.md`).

use crate::describe::{FileId, RunId, TableMeta};
use crate::entry::Sequence;
use crate::levels::{Describe, RunPlace};
use crate::{Error, Result};

/// A nonempty list of non-overlapping SSTables in key order. Each SSTable is represented by a `T`.
#[derive(Debug, PartialEq, Eq)]
pub struct SortedRun<T> {
    place: RunPlace,
    tables: Box<[T]>,
    bounds: TableBounds,
    ids: Box<[FileId]>,
    bytes: u64,
    entries: u64,
    has_range_deletes: bool,
    sequence_min: Sequence,
    sequence_max: Sequence,
}

impl<T: Describe> SortedRun<T> {
    /// Creates a sorted run from `tables`, which may be given in any order.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if `tables` is empty, an SSTable has an empty key range, or two SSTables overlap.
    pub fn new(place: RunPlace, mut tables: Vec<T>) -> Result<Self> {
        if tables.is_empty() {
            return Err(Error::corruption(format!(
                "sorted run {} is empty",
                place.run
            )));
        }
        tables.sort_by(|a, b| a.meta().smallest.cmp(&b.meta().smallest));
        for table in tables.iter().map(Describe::meta) {
            if table.smallest >= table.end {
                return Err(Error::corruption(format!(
                    "SSTable {} has an empty key range: {:?} to {:?}",
                    table.id, table.smallest, table.end
                )));
            }
        }
        for pair in tables.windows(2) {
            let (a, b) = (pair[0].meta(), pair[1].meta());
            if a.end > b.smallest {
                return Err(Error::corruption(format!(
                    "SSTables {} and {} of sorted run {} in level {} overlap at key {:?}",
                    a.id, b.id, place.run, place.level, b.smallest
                )));
            }
        }
        let metas = || tables.iter().map(Describe::meta);
        Ok(Self {
            place,
            bounds: TableBounds::new(metas()),
            ids: metas().map(|meta| meta.id).collect(),
            bytes: metas().fold(0, |sum, meta| sum.saturating_add(meta.bytes)),
            entries: metas().fold(0, |sum, meta| sum.saturating_add(meta.entries)),
            has_range_deletes: metas().any(|meta| meta.range_deletes > 0),
            sequence_min: metas().map(|meta| meta.sequence_min).min().unwrap_or(0),
            sequence_max: metas().map(|meta| meta.sequence_max).max().unwrap_or(0),
            tables: tables.into_boxed_slice(),
        })
    }
}

impl<T> SortedRun<T> {
    /// Returns the run's level and ID.
    #[must_use]
    pub fn place(&self) -> RunPlace {
        self.place
    }

    /// Returns the level that contains this run.
    #[must_use]
    pub fn level(&self) -> u8 {
        self.place.level
    }

    /// Returns the run's ID.
    #[must_use]
    pub fn id(&self) -> RunId {
        self.place.run
    }

    /// Returns the run's SSTables in key order.
    #[inline]
    #[must_use]
    pub fn tables(&self) -> &[T] {
        &self.tables
    }

    /// Returns the file IDs of the run's SSTables, in key order.
    #[must_use]
    pub fn ids(&self) -> &[FileId] {
        &self.ids
    }

    /// Returns the total size of the run's SSTable files, in bytes.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the number of entries in the run, including tombstones.
    #[must_use]
    pub fn entries(&self) -> u64 {
        self.entries
    }

    /// Returns whether any SSTable in the run contains a range tombstone.
    #[must_use]
    pub fn has_range_deletes(&self) -> bool {
        self.has_range_deletes
    }

    /// Returns the lowest sequence number in the run.
    #[must_use]
    pub fn sequence_min(&self) -> Sequence {
        self.sequence_min
    }

    /// Returns the highest sequence number in the run.
    #[must_use]
    pub fn sequence_max(&self) -> Sequence {
        self.sequence_max
    }

    /// Returns the inclusive lower bound of the run's key range.
    #[must_use]
    pub fn smallest(&self) -> &[u8] {
        self.bounds.smallest_key(0)
    }

    /// Returns the exclusive upper bound of the run's key range.
    #[must_use]
    pub fn end(&self) -> &[u8] {
        self.bounds.end_key(self.tables.len() - 1)
    }

    /// Returns the SSTable whose key range contains `key`, if there is one.
    #[inline]
    #[must_use]
    pub fn table_for(&self, key: &[u8]) -> Option<&T> {
        self.tables.get(self.bounds.index_of_table_containing(key)?)
    }

    /// Returns the index of the first SSTable that may contain a key at or after `key`, which is where a forward seek
    /// starts. This equals the number of SSTables that end at or before `key`.
    #[must_use]
    pub fn seek(&self, key: &[u8]) -> usize {
        self.bounds.count_tables_ending_by(key)
    }

    /// Returns the number of SSTables that start before `key`. A backward seek starts in the last of those SSTables.
    #[must_use]
    pub fn seek_before(&self, key: &[u8]) -> usize {
        self.bounds.count_tables_starting_before(key)
    }

    /// Returns the SSTables that overlap the key range `from..to`. If `to` is `None`, the range has no upper bound.
    #[must_use]
    pub fn touching(&self, from: &[u8], to: Option<&[u8]>) -> &[T] {
        &self.tables[self.range_touching(from, to)]
    }

    /// Like [`touching`](Self::touching), but returns the overlapping SSTables as a range of indexes into
    /// [`tables`](Self::tables).
    #[must_use]
    pub fn range_touching(&self, from: &[u8], to: Option<&[u8]>) -> core::ops::Range<usize> {
        let start = self.seek(from);
        if to.is_some_and(|to| to <= from) {
            return start..start;
        }
        let end = to.map_or(self.tables.len(), |to| self.seek_before(to));
        start..end.max(start)
    }

    pub(super) fn map_tables<U>(&self, hold: impl FnMut(&T) -> U) -> SortedRun<U> {
        SortedRun {
            place: self.place,
            tables: self.tables.iter().map(hold).collect(),
            bounds: self.bounds.clone(),
            ids: self.ids.clone(),
            bytes: self.bytes,
            entries: self.entries,
            has_range_deletes: self.has_range_deletes,
            sequence_min: self.sequence_min,
            sequence_max: self.sequence_max,
        }
    }
}

/// The key bounds of a run's SSTables, in a cache-friendly layout for binary search.
#[derive(Clone, Debug, PartialEq, Eq)]
struct TableBounds {
    /// The length, in bytes, of the prefix that all key bounds in the run share.
    shared: usize,
    /// For each SSTable, the first 8 bytes of its end key after the shared prefix, as a big-endian integer.
    end_heads: Box<[u64]>,
    /// For each SSTable, the first 8 bytes of its smallest key after the shared prefix, as a big-endian integer.
    smallest_heads: Box<[u64]>,
    /// The full smallest key and end key of each SSTable, concatenated in order.
    keys: Box<[u8]>,
    /// The end offset of each bound in `keys`.
    cuts: Box<[usize]>,
}

impl TableBounds {
    fn new<'a>(metas: impl Iterator<Item = &'a TableMeta>) -> Self {
        let mut keys = Vec::new();
        let mut cuts = Vec::new();
        for meta in metas {
            for bound in [&meta.smallest, &meta.end] {
                keys.extend_from_slice(bound);
                cuts.push(keys.len());
            }
        }
        let mut bounds = Self {
            shared: 0,
            end_heads: Box::default(),
            smallest_heads: Box::default(),
            keys: keys.into_boxed_slice(),
            cuts: cuts.into_boxed_slice(),
        };
        let tables = bounds.cuts.len() / 2;
        // The bounds are sorted, so the common prefix of the first and last is common to all of them.
        let (first, last) = (bounds.smallest_key(0), bounds.end_key(tables - 1));
        bounds.shared = first.iter().zip(last).take_while(|(a, b)| a == b).count();
        let behind = |bound: &[u8]| first_eight_bytes_as_u64(&bound[bounds.shared..]);
        let end_heads = (0..tables)
            .map(|table| behind(bounds.end_key(table)))
            .collect();
        let smallest_heads = (0..tables)
            .map(|table| behind(bounds.smallest_key(table)))
            .collect();
        bounds.end_heads = end_heads;
        bounds.smallest_heads = smallest_heads;
        bounds
    }

    fn bound_key(&self, at: usize) -> &[u8] {
        let start = if at == 0 { 0 } else { self.cuts[at - 1] };
        &self.keys[start..self.cuts[at]]
    }

    fn smallest_key(&self, table: usize) -> &[u8] {
        self.bound_key(2 * table)
    }

    fn end_key(&self, table: usize) -> &[u8] {
        self.bound_key(2 * table + 1)
    }

    /// Returns the index of the SSTable whose key range contains `key`, if there is one.
    #[inline]
    fn index_of_table_containing(&self, key: &[u8]) -> Option<usize> {
        let rest = key.strip_prefix(&self.keys[..self.shared])?;
        let head = first_eight_bytes_as_u64(rest);
        let table = self.count_tables_ending_by_key_head(head, key);
        let smallest_head = *self.smallest_heads.get(table)?;
        let begun =
            smallest_head < head || (smallest_head == head && self.smallest_key(table) <= key);
        begun.then_some(table)
    }

    /// Returns the number of SSTables that end at or before `key`.
    fn count_tables_ending_by(&self, key: &[u8]) -> usize {
        match self.compare_with_prefix(key) {
            core::cmp::Ordering::Less => 0,
            core::cmp::Ordering::Greater => self.end_heads.len(),
            core::cmp::Ordering::Equal => self.count_tables_ending_by_key_head(
                first_eight_bytes_as_u64(&key[self.shared..]),
                key,
            ),
        }
    }

    /// Returns the number of SSTables that start before `key`.
    fn count_tables_starting_before(&self, key: &[u8]) -> usize {
        match self.compare_with_prefix(key) {
            core::cmp::Ordering::Less => 0,
            core::cmp::Ordering::Greater => self.smallest_heads.len(),
            core::cmp::Ordering::Equal => {
                let head = first_eight_bytes_as_u64(&key[self.shared..]);
                count_bounds_before(&self.smallest_heads, head, |table| {
                    self.smallest_key(table) < key
                })
            }
        }
    }

    /// Returns the number of SSTables that end at or before `key`. The key must start with the shared prefix, and
    /// `head` must be its next 8 bytes.
    #[inline]
    fn count_tables_ending_by_key_head(&self, head: u64, key: &[u8]) -> usize {
        count_bounds_before(&self.end_heads, head, |table| self.end_key(table) <= key)
    }

    /// Compares `key` with the prefix that all bounds share. Returns `Equal` if the key starts with that prefix.
    fn compare_with_prefix(&self, key: &[u8]) -> core::cmp::Ordering {
        let shared = &self.keys[..self.shared];
        key[..key.len().min(self.shared)].cmp(shared)
    }
}

/// Returns the number of bounds that sort before a key, by binary search. `heads` holds an 8-byte prefix of each bound,
/// and `head` is the key's. When the prefixes are equal, `before(index)` compares the full keys.
#[inline]
fn count_bounds_before(heads: &[u64], head: u64, before: impl Fn(usize) -> bool) -> usize {
    let mut low = heads.partition_point(|&other| other < head);
    if heads.get(low) != Some(&head) {
        return low;
    }
    let mut high = heads.partition_point(|&other| other <= head);
    while low < high {
        let middle = low + (high - low) / 2;
        if before(middle) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    low
}

/// Returns the first 8 bytes as a big-endian integer, which preserves their sort order. Shorter input is padded with
/// zeros.
#[inline]
fn first_eight_bytes_as_u64(bytes: &[u8]) -> u64 {
    if let Some(first) = bytes.first_chunk::<8>() {
        return u64::from_be_bytes(*first);
    }
    let mut padded = [0; 8];
    padded[..bytes.len()].copy_from_slice(bytes);
    u64::from_be_bytes(padded)
}
