//! An immutable index of range tombstones.
//!
//! [`RangeDeletes`] is built from possibly overlapping [`RangeDelete`]s, and finds the newest one that covers a key at
//! a given snapshot. The endpoints of the ranges split the key space into *fragments*. All keys in a fragment are
//! covered by the same tombstones:
//!
//! ```text
//! tombstones a-----------------m  @9           @ marks the sequence number
//!                  f-----------------t  @4
//! fragments  a-----f-----------m-----t
//! newest        9        9        4
//! covering      9       9 4       4
//! ```
//!
//! Listing the sequence numbers of each fragment, as RocksDB's fragmented tombstone list does, takes quadratic space
//! when ranges nest. This module stores them in a segment tree over the fragments instead (Bentley 1977). Each range is
//! stored at O(log n) nodes, and the tombstones that cover a fragment are on the path from its leaf to the root.
//!
//! Building the index always takes O(n log n) time and space. A lookup is one binary search over the fragments, and
//! walks the tree only if the fragment's newest tombstone is too new for the snapshot. [`Coverage`] caches the current
//! fragment, so an ordered scan avoids the search as well.
//!
//! Invariants:
//! - Fragment boundaries are strictly ascending, and each node's sequence numbers are descending.
//! - No tombstone has an empty range or sequence number 0, so 0 can mean "not covered".

use std::sync::Arc;

use crate::entry::{RangeDelete, SEQUENCE_MAX, Sequence};

#[cfg(test)]
mod tests;

/// An immutable set of range tombstones. Clones share the same data.
#[derive(Clone, Debug, Default)]
pub struct RangeDeletes {
    /// The fragment index, or `None` if the set is empty. This makes the common empty set free to create, clone and
    /// query.
    fragments: Option<Arc<Fragments>>,
}

#[derive(Debug)]
struct Fragments {
    /// The range tombstones, sorted by start key and then newest first.
    deletes: Vec<RangeDelete>,
    /// The fragment boundaries, in strictly ascending order. Fragment `i` covers the keys `bounds[i]..bounds[i + 1]`.
    bounds: Vec<bytes::Bytes>,
    /// For each fragment, the sequence number of the newest tombstone that covers it, or 0 if there is none.
    newest: Vec<Sequence>,
    /// A flattened segment tree. Node `i` holds the sequence numbers `tree[starts[i]..starts[i + 1]]`, in descending
    /// order. Node 1 is the root, the parent of node `i` is `i / 2`, and the leaf for fragment `f` is node
    /// `newest.len() + f`.
    starts: Vec<usize>,
    tree: Vec<Sequence>,
}

impl RangeDeletes {
    /// Builds a set from range tombstones in any order. Tombstones with an empty range or sequence number 0 are
    /// ignored, because they can't delete anything.
    #[must_use]
    pub fn new(deletes: impl IntoIterator<Item = RangeDelete>) -> Self {
        let deletes: Vec<RangeDelete> = deletes
            .into_iter()
            .filter(|delete| delete.from < delete.to && delete.sequence > 0)
            .collect();
        if deletes.is_empty() {
            return Self::default();
        }
        Self::from_validated_deletes(deletes)
    }

    /// The part of [`Self::new`] that is not generic, so that the sort is compiled only once.
    fn from_validated_deletes(mut deletes: Vec<RangeDelete>) -> Self {
        deletes.sort_unstable_by(|a, b| {
            (&a.from, b.sequence, &a.to).cmp(&(&b.from, a.sequence, &b.to))
        });
        deletes.dedup();
        Self {
            fragments: Some(Arc::new(Fragments::new(deletes))),
        }
    }

    /// Returns the union of several sets of range tombstones. If only one set is non-empty, its index is reused rather
    /// than rebuilt.
    #[must_use]
    pub fn union<'a>(sets: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut some = sets.into_iter().filter(|set| !set.is_empty());
        let Some(first) = some.next() else {
            return Self::default();
        };
        let Some(second) = some.next() else {
            return first.clone();
        };
        let all = [first, second].into_iter().chain(some);
        Self::new(all.flat_map(Self::iter).cloned())
    }

    /// Returns whether the set contains no range tombstones.
    #[inline]
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.fragments.is_none()
    }

    /// Returns the number of range tombstones in the set.
    #[must_use]
    pub fn len(&self) -> usize {
        self.deletes().len()
    }

    /// Iterates over the range tombstones in the order that an SSTable stores them: by start key, then newest first.
    pub fn iter(&self) -> impl Iterator<Item = &RangeDelete> {
        self.deletes().iter()
    }

    fn deletes(&self) -> &[RangeDelete] {
        self.fragments
            .as_deref()
            .map_or(&[], |fragments| &fragments.deletes)
    }

    /// Returns the sequence number of the newest range tombstone that covers `key` and is visible at `snapshot`. That
    /// tombstone deletes every version of `key` with a lower sequence number.
    #[inline]
    #[must_use]
    pub fn covering(&self, key: &[u8], snapshot: Sequence) -> Option<Sequence> {
        let fragments = self.fragments.as_deref()?;
        let sequence =
            fragments.newest_covering_sequence(fragments.count_boundaries_up_to(key), snapshot);
        (sequence > 0).then_some(sequence)
    }

    /// Returns the range tombstones truncated to the key range `from..to`. If `to` is `None`, the range has no upper
    /// bound.
    #[must_use]
    pub fn clip(&self, from: &[u8], to: Option<&[u8]>) -> Self {
        let Some(fragments) = self.fragments.as_deref() else {
            return Self::default();
        };
        let [first, .., last] = fragments.bounds.as_slice() else {
            return Self::default();
        };
        if from <= first.as_ref() && to.is_none_or(|to| last.as_ref() <= to) {
            return self.clone();
        }
        Self::new(self.iter().map(|delete| {
            let mut clipped = delete.clone();
            if clipped.from.as_ref() < from {
                clipped.from = bytes::Bytes::copy_from_slice(from);
            }
            if let Some(to) = to
                && to < clipped.to.as_ref()
            {
                clipped.to = bytes::Bytes::copy_from_slice(to);
            }
            clipped
        }))
    }

    /// Returns an equivalent set without the parts of range tombstones that no reader needs. `snapshots` lists the open
    /// snapshots in ascending order. Where tombstones overlap and no snapshot falls between their sequence numbers,
    /// only the newest is kept.
    #[must_use]
    pub fn condense(&self, snapshots: &[Sequence]) -> Self {
        let mut by_age = self.deletes().to_vec();
        by_age.sort_by_key(|delete| delete.sequence);
        let mut kept = Vec::new();
        let stratum = |delete: &RangeDelete| snapshots.partition_point(|&s| s < delete.sequence);
        for alike in by_age.chunk_by(|a, b| stratum(a) == stratum(b)) {
            Self::new(alike.iter().cloned()).append_newest_tombstones(&mut kept);
        }
        Self::new(kept)
    }

    /// Appends each fragment's newest range tombstone to `kept`, coalescing adjacent fragments that have the same
    /// sequence number.
    fn append_newest_tombstones(&self, kept: &mut Vec<RangeDelete>) {
        let Some(fragments) = self.fragments.as_deref() else {
            return;
        };
        let start = kept.len();
        for (bounds, &sequence) in fragments.bounds.windows(2).zip(&fragments.newest) {
            match kept.get_mut(start..).and_then(<[_]>::last_mut) {
                Some(last) if last.sequence == sequence && last.to == bounds[0] => {
                    last.to = bounds[1].clone();
                }
                _ if sequence > 0 => kept.push(RangeDelete {
                    from: bounds[0].clone(),
                    to: bounds[1].clone(),
                    sequence,
                }),
                _ => {}
            }
        }
    }
}

impl Fragments {
    fn new(deletes: Vec<RangeDelete>) -> Self {
        let mut bounds: Vec<bytes::Bytes> = deletes
            .iter()
            .flat_map(|delete| [delete.from.clone(), delete.to.clone()])
            .collect();
        bounds.sort_unstable();
        bounds.dedup();
        let leaves = bounds.len() - 1;

        let place = |key: &[u8]| bounds.partition_point(|bound| bound.as_ref() < key);
        let mut tiled: Vec<(Sequence, usize, usize)> = deletes
            .iter()
            .map(|delete| (delete.sequence, place(&delete.from), place(&delete.to)))
            .collect();
        tiled.sort_unstable_by(|a, b| b.cmp(a));

        let mut starts = vec![0; 2 * leaves + 2];
        for &(_, from, to) in &tiled {
            for_each_covering_node(leaves, from, to, |node| starts[node + 1] += 1);
        }
        for node in 1..starts.len() {
            starts[node] += starts[node - 1];
        }
        let mut tree = vec![0; starts.last().copied().unwrap_or(0)];
        let mut free = starts.clone();
        for &(sequence, from, to) in &tiled {
            for_each_covering_node(leaves, from, to, |node| {
                tree[free[node]] = sequence;
                free[node] += 1;
            });
        }

        let mut fragments = Self {
            deletes,
            bounds,
            newest: vec![SEQUENCE_MAX; leaves],
            starts,
            tree,
        };
        fragments.newest = (1..=leaves)
            .map(|place| fragments.newest_sequence_from_segment_tree(place, SEQUENCE_MAX))
            .collect();
        fragments
    }

    /// Returns the number of fragment boundaries that are at most `key`. For a result `place`, the key is in fragment
    /// `place - 1` if that exists, and outside all fragments otherwise.
    #[inline]
    fn count_boundaries_up_to(&self, key: &[u8]) -> usize {
        self.bounds.partition_point(|bound| bound.as_ref() <= key)
    }

    /// Returns the sequence number of the newest tombstone that covers fragment `place - 1`, or 0 if there is no such
    /// fragment or tombstone.
    #[inline]
    fn newest_sequence(&self, place: usize) -> Sequence {
        self.newest.get(place.wrapping_sub(1)).copied().unwrap_or(0)
    }

    /// Returns the sequence number of the newest tombstone that covers fragment `place - 1` and is visible at
    /// `snapshot`, or 0 if there is none.
    #[inline]
    fn newest_covering_sequence(&self, place: usize, snapshot: Sequence) -> Sequence {
        let newest = self.newest_sequence(place);
        if newest <= snapshot {
            newest
        } else {
            self.newest_sequence_from_segment_tree(place, snapshot)
        }
    }

    /// The slow path of [`Self::newest_covering_sequence`], which walks the segment tree from the fragment's leaf to the
    /// root.
    fn newest_sequence_from_segment_tree(&self, place: usize, snapshot: Sequence) -> Sequence {
        let mut node = self.newest.len() + place - 1;
        let mut newest = 0;
        while node > 0 {
            let here = &self.tree[self.starts[node]..self.starts[node + 1]];
            let seen = here.partition_point(|&sequence| sequence > snapshot);
            newest = newest.max(here.get(seen).copied().unwrap_or(0));
            node /= 2;
        }
        newest
    }
}

/// Calls `visit` for the O(log n) segment tree nodes that exactly cover the leaf range `from..to`. `leaves` is the
/// total number of leaves.
fn for_each_covering_node(leaves: usize, from: usize, to: usize, mut visit: impl FnMut(usize)) {
    let (mut low, mut high) = (from + leaves, to + leaves);
    while low < high {
        if low % 2 == 1 {
            visit(low);
            low += 1;
        }
        if high % 2 == 1 {
            high -= 1;
            visit(high);
        }
        low /= 2;
        high /= 2;
    }
}

/// A cursor for range tombstone lookups across several sets, optimized for keys in ascending or descending order. Per
/// set, a lookup costs two comparisons if the key is in the same fragment as the previous key, three if it is in an
/// adjacent fragment, and a binary search otherwise.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    steps: Vec<FragmentCursor>,
}

#[derive(Clone, Debug)]
struct FragmentCursor {
    fragments: Arc<Fragments>,
    /// The position of the most recently queried key among the fragments, as returned by [`Fragments::count_boundaries_up_to`].
    place: usize,
    /// The snapshot of the previous lookup. `sequence` caches that lookup's result.
    snapshot: Sequence,
    sequence: Sequence,
}

impl Coverage {
    /// Creates a cursor over the range tombstones in all of `sets`. Doesn't allocate if they are all empty.
    #[must_use]
    pub fn new<'a>(sets: impl IntoIterator<Item = &'a RangeDeletes>) -> Self {
        let fragments = sets.into_iter().filter_map(|set| set.fragments.clone());
        Self {
            steps: fragments
                .map(|fragments| FragmentCursor {
                    fragments,
                    place: 0,
                    snapshot: 0,
                    sequence: 0,
                })
                .collect(),
        }
    }

    /// Returns whether there are no range tombstones to check.
    #[inline]
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns the sequence number of the newest range tombstone that covers `key` and is visible at `snapshot`, or 0
    /// if there is none.
    #[inline]
    pub fn covering(&mut self, key: &[u8], snapshot: Sequence) -> Sequence {
        let mut newest = 0;
        for step in &mut self.steps {
            newest = newest.max(step.newest_covering_sequence(key, snapshot));
        }
        newest
    }
}

impl FragmentCursor {
    #[inline]
    fn newest_covering_sequence(&mut self, key: &[u8], snapshot: Sequence) -> Sequence {
        let moved = self.seek_fragment(key);
        if moved || self.snapshot != snapshot {
            self.snapshot = snapshot;
            self.sequence = self
                .fragments
                .newest_covering_sequence(self.place, snapshot);
        }
        self.sequence
    }

    /// Moves to the fragment that contains `key`, and returns whether the position changed.
    #[inline]
    fn seek_fragment(&mut self, key: &[u8]) -> bool {
        let bounds = self.fragments.bounds.as_slice();
        let below = |place: usize| bounds.get(place).is_none_or(|end| key < end.as_ref());
        let from = |place: usize| {
            place
                .checked_sub(1)
                .is_none_or(|start| bounds[start].as_ref() <= key)
        };
        if !below(self.place) {
            let next = self.place + 1;
            self.place = if below(next) {
                next
            } else {
                self.fragments.count_boundaries_up_to(key)
            };
        } else if !from(self.place) {
            let before = self.place - 1;
            self.place = if from(before) {
                before
            } else {
                self.fragments.count_boundaries_up_to(key)
            };
        } else {
            return false;
        }
        true
    }
}
