//! The changes that a leader has made and its store may still lack. Reads see them on top of the stored data.

use core::cmp::Ordering;
use core::ops::Bound;
use std::collections::VecDeque;

use bytes::Bytes;
use kvorum_base::Result;
use smallvec::SmallVec;

use super::changes::{CHANGE_OVERHEAD_BYTES, ChangeBatch};
use super::key_writes::KeyWrites;
use super::misses::StoreScan;
use super::region::DataKey;
use crate::limits::BATCHES_IN_FLIGHT_MAX;

/// The capacity that the undo log keeps after a large command.
const UNDO_ENTRIES_KEPT: usize = 1 << 12;

/// The number of applied batches above which they are merged, so that a slow disk doesn't make lookups slower.
const UNWRITTEN_BATCHES_MAX: usize = 3;

/// The direction of a scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScanOrder {
    /// From the lowest key to the highest.
    Ascending,
    /// From the highest key to the lowest.
    Descending,
}

impl ScanOrder {
    fn compare(self, one: &[u8], other: &[u8]) -> Ordering {
        match self {
            Self::Ascending => one.cmp(other),
            Self::Descending => other.cmp(one),
        }
    }

    fn next_in_order<I: DoubleEndedIterator>(self, items: &mut I) -> Option<I::Item> {
        match self {
            Self::Ascending => items.next(),
            Self::Descending => items.next_back(),
        }
    }
}

/// A state of the open batch that [`ChangeOverlay::roll_back`] can return to.
#[derive(Clone, Copy, Debug)]
pub(super) struct OverlaySavepoint {
    undo: usize,
    dropped: usize,
    messages: usize,
    bytes: usize,
}

#[derive(Debug, Default)]
pub(crate) struct ChangeOverlay {
    /// The batch that receives new changes.
    open: ChangeBatch,
    /// The batches that are in the Raft log and not yet applied, oldest first.
    sealed: VecDeque<ChangeBatch>,
    /// The applied batches that wait for the storage thread, oldest first, each with its last log index.
    unwritten: VecDeque<(u64, KeyWrites)>,
    /// The keys that the current command has written, each with its previous state in the open batch.
    undo: Vec<(DataKey, Option<Option<Bytes>>)>,
}

impl ChangeOverlay {
    /// Returns an upper bound on the size of the open batch, in bytes. It is 0 only if the batch is empty.
    pub(crate) fn open_batch_bytes(&self) -> usize {
        self.open.bytes
    }

    /// Returns whether every change has been applied.
    pub(crate) fn is_empty(&self) -> bool {
        self.open.bytes == 0 && self.sealed.is_empty()
    }

    pub(crate) fn open_batch(&self) -> &ChangeBatch {
        &self.open
    }

    /// Starts a new batch, after the open one was proposed.
    pub(crate) fn seal_batch(&mut self) {
        self.clear_undo_log();
        self.sealed.push_back(core::mem::take(&mut self.open));
    }

    /// Records that the oldest sealed batch, which ends at the log index `index`, has been applied.
    pub(crate) fn mark_applied(&mut self, index: u64) {
        let writes = self.sealed.pop_front().unwrap_or_default().writes;
        match self.unwritten.get_mut(UNWRITTEN_BATCHES_MAX - 1) {
            Some((last, merged)) => {
                *last = index;
                merged.extend(writes);
            }
            None => self.unwritten.push_back((index, writes)),
        }
    }

    /// Removes the oldest applied batch, if it ends at or before the log index `written`.
    pub(super) fn take_written_batch(&mut self, written: u64) -> Option<KeyWrites> {
        let (_, writes) = self.unwritten.pop_front_if(|(last, _)| *last <= written)?;
        Some(writes)
    }

    fn unwritten_newest_first(&self) -> impl Iterator<Item = &KeyWrites> {
        self.unwritten.iter().rev().map(|(_, writes)| writes)
    }

    /// Like [`latest_change`](Self::latest_change), but for the applied batches.
    pub(super) fn unwritten_change(&self, key: &[u8], hash: u64) -> Option<&Option<Bytes>> {
        self.unwritten_newest_first()
            .find_map(|writes| writes.get(key, hash))
    }

    fn batches_newest_first(&self) -> impl Iterator<Item = &ChangeBatch> {
        [&self.open].into_iter().chain(self.sealed.iter().rev())
    }

    /// Returns `None` if no unapplied batch has changed the key, and `Some(None)` if the key was deleted.
    pub(super) fn latest_change(&self, key: &[u8], hash: u64) -> Option<&Option<Bytes>> {
        self.batches_newest_first()
            .find_map(|batch| batch.writes.get(key, hash))
    }

    pub(crate) fn write(&mut self, key: DataKey, value: Option<Bytes>) {
        self.open.bytes += CHANGE_OVERHEAD_BYTES + key.len() + value.as_ref().map_or(0, Bytes::len);
        let previous = self.open.writes.insert(DataKey::from_slice(&key), value);
        self.undo.push((key, previous));
    }

    pub(super) fn drop_prefix(&mut self, prefix: DataKey) {
        self.open.bytes += CHANGE_OVERHEAD_BYTES + prefix.len();
        self.open.dropped.push(prefix);
    }

    pub(super) fn publish(&mut self, channel: Bytes, message: Bytes) {
        self.open.bytes += 2 * CHANGE_OVERHEAD_BYTES + channel.len() + message.len();
        self.open.messages.push([channel, message]);
    }

    pub(super) fn savepoint(&self) -> OverlaySavepoint {
        OverlaySavepoint {
            undo: self.undo.len(),
            dropped: self.open.dropped.len(),
            messages: self.open.messages.len(),
            bytes: self.open.bytes,
        }
    }

    pub(super) fn roll_back(&mut self, mark: OverlaySavepoint) {
        for (key, previous) in self.undo.drain(mark.undo..).rev() {
            match previous {
                Some(value) => self.open.writes.insert(key, value),
                None => self.open.writes.remove(&key),
            };
        }
        self.open.dropped.truncate(mark.dropped);
        self.open.messages.truncate(mark.messages);
        self.open.bytes = mark.bytes;
    }

    /// Invalidates all marks.
    pub(super) fn clear_undo_log(&mut self) {
        self.undo.clear();
        self.undo.shrink_to(UNDO_ENTRIES_KEPT);
    }

    /// Merges the overlay with the store, and calls `visit` for each key in the scan's bounds until it returns `false`.
    pub(super) fn scan(
        &self,
        mut store: StoreScan<'_, '_>,
        visit: &mut dyn FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<()> {
        let ((from, to), order) = (store.bounds, store.order);
        if from >= to {
            return Ok(());
        }
        let bounds = (Bound::Included(from), Bound::Excluded(to));
        let mut batches: SmallVec<[_; 1 + BATCHES_IN_FLIGHT_MAX + UNWRITTEN_BATCHES_MAX]> = self
            .batches_newest_first()
            .map(|batch| &batch.writes)
            .chain(self.unwritten_newest_first())
            .map(|writes| writes.sorted().range::<[u8], _>(bounds))
            .map(|mut rest| (order.next_in_order(&mut rest), rest))
            .collect();
        loop {
            let stored = store.next_pair()?;
            let mut is_replaced = false;
            // Among equal keys, `min_by` returns the first, which comes from the newest batch.
            while let Some((key, value)) = batches
                .iter()
                .filter_map(|(head, _)| *head)
                .min_by(|a, b| order.compare(a.0, b.0))
                && stored.is_none_or(|(stored, _)| order.compare(key, stored).is_le())
            {
                for (head, rest) in &mut batches {
                    if head.is_some_and(|(other, _)| other == key) {
                        *head = order.next_in_order(rest);
                    }
                }
                is_replaced |= stored.is_some_and(|(stored, _)| stored == &key[..]);
                if value.as_ref().is_some_and(|value| !visit(key, value)) {
                    return Ok(());
                }
            }
            match stored {
                Some((key, value)) if is_replaced || visit(key, value) => {}
                _ => return Ok(()),
            }
        }
    }
}
