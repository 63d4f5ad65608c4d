//! Stores a memtable's range tombstones in write order and finds the newest one that covers a key.
//!
//! A *skyline* is a sorted list of disjoint key ranges (fragments), each labeled with the newest tombstone that covers
//! it. Tombstone number `n`, counting from 1, stores the skyline of tombstones `n - l + 1 ..= n`, where `l` is the
//! lowest set bit of `n`. The first `n` tombstones are then described by one skyline per set bit of `n`, as in a
//! Fenwick tree (Fenwick 1994, "A new data structure for cumulative frequency tables").
//!
//! Sequence numbers increase, so a snapshot always sees the first `n` tombstones for some `n`. A lookup searches their
//! skylines from newest to oldest and stops at the first match. An insert takes amortized O(log n) time and a lookup
//! takes O(log^2 n). Neither blocks the other.

use bytes::Bytes;

use super::append::AppendList;
use super::sync::{AtomicUsize, Ordering};
use crate::entry::{RangeDelete, Sequence};

/// The range tombstones of one memtable.
#[derive(Debug)]
pub struct Ranges {
    deletes: AppendList<SkylineLayer>,
    /// The number of range tombstones. Reads check this first, so they can skip the search when it is 0.
    count: AtomicUsize,
}

#[derive(Debug)]
struct SkylineLayer {
    delete: RangeDelete,
    skyline: Box<[Fragment]>,
}

/// A key range, with the sequence number of the newest range tombstone that covers it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Fragment {
    from: Bytes,
    to: Bytes,
    sequence: Sequence,
}

/// The sizes of a [`SkylineLayer`] and a [`Fragment`] on a 64-bit machine. Every target uses these figures, because the
/// memtable's size decides when it is flushed, and a simulation must run the same way in WebAssembly.
const LAYER_BYTES: usize = 88;
const FRAGMENT_BYTES: usize = 72;

impl Ranges {
    /// Creates an empty set of range tombstones.
    pub fn new() -> Self {
        Self {
            deletes: AppendList::new(),
            count: AtomicUsize::new(0),
        }
    }

    /// Returns the number of range tombstones.
    #[inline]
    pub fn count(&self) -> usize {
        self.count.load(Ordering::Acquire)
    }

    /// Adds a range tombstone and returns the memory it uses, in bytes. `sequence` must be higher than all earlier
    /// ones, and only one thread may call this at a time.
    pub fn push(&self, from: &[u8], to: &[u8], sequence: Sequence) -> usize {
        let delete = RangeDelete {
            from: Bytes::copy_from_slice(from),
            to: Bytes::copy_from_slice(to),
            sequence,
        };
        let before = self.deletes.len();
        let number = before + 1;
        let mut skyline = vec![Fragment {
            from: delete.from.clone(),
            to: delete.to.clone(),
            sequence,
        }];
        // Merge in the fragment lists (skylines) of the preceding tombstones that this Fenwick tree node covers.
        let mut older = before;
        while older > number & before {
            let layer = self
                .deletes
                .get(older - 1)
                .expect("every earlier range tombstone must be in the list");
            skyline = overlay_fragments(&skyline, &layer.skyline);
            older &= older - 1;
        }
        let bytes = from.len() + to.len() + LAYER_BYTES + skyline.len() * FRAGMENT_BYTES;
        self.deletes.push(SkylineLayer {
            delete,
            skyline: skyline.into_boxed_slice(),
        });
        self.count.store(number, Ordering::Release);
        bytes
    }

    /// Returns the sequence number of the newest range tombstone that covers `key` and is visible at `snapshot`.
    pub fn newest_covering_sequence(&self, key: &[u8], snapshot: Sequence) -> Option<Sequence> {
        let mut number = self.visible_count(snapshot);
        while number != 0 {
            let layer = self.deletes.get(number - 1)?;
            let after = layer
                .skyline
                .partition_point(|fragment| fragment.from.as_ref() <= key);
            if let Some(fragment) = after.checked_sub(1).map(|at| &layer.skyline[at])
                && key < fragment.to.as_ref()
            {
                return Some(fragment.sequence);
            }
            number &= number - 1;
        }
        None
    }

    /// Returns the number of range tombstones that are visible at `snapshot`.
    fn visible_count(&self, snapshot: Sequence) -> usize {
        let sequence = |at: usize| self.deletes.get(at).map(|layer| layer.delete.sequence);
        let (mut low, mut high) = (0, self.count());
        if high == 0 || sequence(high - 1) <= Some(snapshot) {
            return high;
        }
        while low < high {
            let middle = low.midpoint(high);
            if sequence(middle) <= Some(snapshot) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    /// Returns all range tombstones, oldest first.
    pub fn all_tombstones(&self) -> Vec<RangeDelete> {
        let layers = (0..self.count()).filter_map(|at| self.deletes.get(at));
        layers.map(|layer| layer.delete.clone()).collect()
    }
}

/// Merges two sorted lists of disjoint fragments into one. Where they overlap, `newer` takes precedence.
fn overlay_fragments(newer: &[Fragment], older: &[Fragment]) -> Vec<Fragment> {
    let mut merged = Vec::with_capacity(newer.len() + older.len());
    let mut newer = newer.iter().peekable();
    for fragment in older {
        // `from` is the start of the part of the older fragment that hasn't been processed yet.
        let mut from = fragment.from.clone();
        while from < fragment.to {
            let Some(over) = newer.peek() else { break };
            if over.from < fragment.to && from < over.from {
                merged.push(Fragment {
                    from: from.clone(),
                    to: over.from.clone(),
                    sequence: fragment.sequence,
                });
            }
            if over.from >= fragment.to {
                break;
            }
            from = from.max(over.to.clone());
            if over.to <= fragment.to {
                merged.extend(newer.next().cloned());
            }
        }
        if from < fragment.to {
            merged.push(Fragment {
                from,
                to: fragment.to.clone(),
                sequence: fragment.sequence,
            });
        }
    }
    merged.extend(newer.cloned());
    merged
}
