//! A sorted run: tables that are disjoint, ordered by key.
//!
//! A point lookup asks a run for the one table that may hold its key, and does so for every run, so the
//! search must not follow a pointer for each comparison (a table's description is two pointers away). Beside
//! the tables stand, in arrays of their own, the first 8 bytes of every bound **behind the prefix that all
//! bounds share**, as big-endian numbers: a binary search over one cache line for each 8 tables. Only where
//! 8 bytes tie are whole bounds compared, and those lie in one buffer.
//!
//! That makes a search about four times as fast as one through the descriptions (`engine/benches/README.md`).

use crate::storage::describe::{FileId, RunId, TableMeta};
use crate::storage::entry::Sequence;
use crate::storage::levels::{Describe, RunPlace};
use crate::{Error, Result};

/// Disjoint tables, ordered by key, each held as a `T`. Never empty.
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
    /// A run of `tables`, in any order.
    ///
    /// # Errors
    /// [`Error::Corruption`] when there is none, one has an empty range, or two overlap.
    pub fn new(place: RunPlace, mut tables: Vec<T>) -> Result<Self> {
        if tables.is_empty() {
            return Err(Error::corruption(format!("run {} is empty", place.run)));
        }
        tables.sort_by(|a, b| a.meta().smallest.cmp(&b.meta().smallest));
        for table in tables.iter().map(Describe::meta) {
            if table.smallest >= table.end {
                return Err(Error::corruption(format!(
                    "file {} has an empty range: {:?} to {:?}",
                    table.id, table.smallest, table.end
                )));
            }
        }
        for pair in tables.windows(2) {
            let (a, b) = (pair[0].meta(), pair[1].meta());
            if a.end > b.smallest {
                return Err(Error::corruption(format!(
                    "files {} and {} of run {} in level {} overlap at {:?}",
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
    /// Its level and number.
    #[must_use]
    pub fn place(&self) -> RunPlace {
        self.place
    }

    /// Its level.
    #[must_use]
    pub fn level(&self) -> u8 {
        self.place.level
    }

    /// Its number.
    #[must_use]
    pub fn id(&self) -> RunId {
        self.place.run
    }

    /// Its tables, ordered by key.
    #[inline]
    #[must_use]
    pub fn tables(&self) -> &[T] {
        &self.tables
    }

    /// The tables' files, in the same order.
    #[must_use]
    pub fn ids(&self) -> &[FileId] {
        &self.ids
    }

    /// Its files, bytes.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Its entries, tombstones included.
    #[must_use]
    pub fn entries(&self) -> u64 {
        self.entries
    }

    /// Whether any of its tables has a range delete.
    #[must_use]
    pub fn has_range_deletes(&self) -> bool {
        self.has_range_deletes
    }

    /// The lowest sequence in it.
    #[must_use]
    pub fn sequence_min(&self) -> Sequence {
        self.sequence_min
    }

    /// The highest sequence in it.
    #[must_use]
    pub fn sequence_max(&self) -> Sequence {
        self.sequence_max
    }

    /// The first key that it touches.
    #[must_use]
    pub fn smallest(&self) -> &[u8] {
        self.bounds.smallest(0)
    }

    /// The end of what it touches, exclusive.
    #[must_use]
    pub fn end(&self) -> &[u8] {
        self.bounds.end(self.tables.len() - 1)
    }

    /// The one table whose range holds `key`.
    #[inline]
    #[must_use]
    pub fn table_for(&self, key: &[u8]) -> Option<&T> {
        self.tables.get(self.bounds.spanning(key)?)
    }

    /// How many tables end at or before `key`: the index of the first one that may hold a key at or after
    /// it. A forward seek starts there.
    #[must_use]
    pub fn seek(&self, key: &[u8]) -> usize {
        self.bounds.ended(key)
    }

    /// How many tables start before `key`: one more than the index of the last one that may hold a key
    /// before it. A backward seek starts there.
    #[must_use]
    pub fn seek_before(&self, key: &[u8]) -> usize {
        self.bounds.started(key)
    }

    /// The tables that touch a key of `from..to`; to the end where `to` is none.
    #[must_use]
    pub fn touching(&self, from: &[u8], to: Option<&[u8]>) -> &[T] {
        &self.tables[self.range_touching(from, to)]
    }

    /// As [`touching`](Self::touching), as indexes into [`tables`](Self::tables).
    #[must_use]
    pub fn range_touching(&self, from: &[u8], to: Option<&[u8]>) -> core::ops::Range<usize> {
        let start = self.seek(from);
        if to.is_some_and(|to| to <= from) {
            return start..start;
        }
        let end = to.map_or(self.tables.len(), |to| self.seek_before(to));
        start..end.max(start)
    }

    pub(super) fn map<U>(&self, hold: impl FnMut(&T) -> U) -> SortedRun<U> {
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

/// The bounds of a run's tables, laid out for searching.
#[derive(Clone, Debug, PartialEq, Eq)]
struct TableBounds {
    /// Every bound begins with the first so many bytes of the first one.
    shared: usize,
    /// Of each table's end, the 8 bytes behind the shared ones.
    end_heads: Box<[u64]>,
    /// The same of each table's smallest key.
    smallest_heads: Box<[u64]>,
    /// Smallest and end of each table, whole, one behind the other.
    keys: Box<[u8]>,
    /// Where each of them ends in `keys`.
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
        // The bounds are sorted, so what the outermost two share, all share.
        let (first, last) = (bounds.smallest(0), bounds.end(tables - 1));
        bounds.shared = first.iter().zip(last).take_while(|(a, b)| a == b).count();
        let behind = |bound: &[u8]| head(&bound[bounds.shared..]);
        let end_heads = (0..tables).map(|table| behind(bounds.end(table))).collect();
        let smallest_heads = (0..tables)
            .map(|table| behind(bounds.smallest(table)))
            .collect();
        bounds.end_heads = end_heads;
        bounds.smallest_heads = smallest_heads;
        bounds
    }

    fn bound(&self, at: usize) -> &[u8] {
        let start = if at == 0 { 0 } else { self.cuts[at - 1] };
        &self.keys[start..self.cuts[at]]
    }

    fn smallest(&self, table: usize) -> &[u8] {
        self.bound(2 * table)
    }

    fn end(&self, table: usize) -> &[u8] {
        self.bound(2 * table + 1)
    }

    /// The table whose range holds `key`.
    #[inline]
    fn spanning(&self, key: &[u8]) -> Option<usize> {
        let rest = key.strip_prefix(&self.keys[..self.shared])?;
        let head = head(rest);
        let table = self.ended_behind(head, key);
        let smallest_head = *self.smallest_heads.get(table)?;
        let begun = smallest_head < head || (smallest_head == head && self.smallest(table) <= key);
        begun.then_some(table)
    }

    /// How many tables end at or before `key`.
    fn ended(&self, key: &[u8]) -> usize {
        match self.place_of_prefix(key) {
            core::cmp::Ordering::Less => 0,
            core::cmp::Ordering::Greater => self.end_heads.len(),
            core::cmp::Ordering::Equal => self.ended_behind(head(&key[self.shared..]), key),
        }
    }

    /// How many tables start before `key`.
    fn started(&self, key: &[u8]) -> usize {
        match self.place_of_prefix(key) {
            core::cmp::Ordering::Less => 0,
            core::cmp::Ordering::Greater => self.smallest_heads.len(),
            core::cmp::Ordering::Equal => {
                let head = head(&key[self.shared..]);
                count_before(&self.smallest_heads, head, |table| {
                    self.smallest(table) < key
                })
            }
        }
    }

    /// How many tables end at or before `key`, which begins with the shared bytes and then with `head`.
    #[inline]
    fn ended_behind(&self, head: u64, key: &[u8]) -> usize {
        count_before(&self.end_heads, head, |table| self.end(table) <= key)
    }

    /// Whether `key` lies before, after, or within what begins with the shared bytes.
    fn place_of_prefix(&self, key: &[u8]) -> core::cmp::Ordering {
        let shared = &self.keys[..self.shared];
        key[..key.len().min(self.shared)].cmp(shared)
    }
}

/// How many of the sorted bounds lie before a key: those whose head is lower, and of those whose head ties
/// the ones that `before` says.
#[inline]
fn count_before(heads: &[u64], head: u64, before: impl Fn(usize) -> bool) -> usize {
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

/// The first 8 bytes as a number that sorts as they do; zeros stand in for what is missing.
#[inline]
fn head(bytes: &[u8]) -> u64 {
    if let Some(first) = bytes.first_chunk::<8>() {
        return u64::from_be_bytes(*first);
    }
    let mut padded = [0; 8];
    padded[..bytes.len()].copy_from_slice(bytes);
    u64::from_be_bytes(padded)
}
