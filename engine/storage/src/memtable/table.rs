//! The `Memtable` type, which supports one writer and many concurrent readers.

use std::sync::{Arc, PoisonError};

use super::arena::{Bump, Offset};
use super::cursor::MemtableCursor;
use super::index::{HashIndex, IndexFill};
use super::node::DEPTH_MAX;
use super::radix::{PREFETCHED_KEYS, Radix};
use super::ranges::Ranges;
use super::record::{LARGE_VALUE_BYTES, NewVersion, Records};
use super::sync::{AtomicU64, AtomicUsize, Mutex, MutexGuard, Ordering};
use crate::entry::{Entry, EntryKind, FoundEntry, RangeDelete, SEQUENCE_MAX, Sequence};

/// The assumed size of a key and its value, in bytes. It is used to estimate how large the hash index will grow.
const ENTRY_BYTES_USUAL: usize = 128;

/// The size of a `Bytes` on a 64-bit machine. Every target uses this figure, so that all of them flush at the same point.
const VALUE_HANDLE_BYTES: usize = 32;

/// A sorted, in-memory buffer of the writes since the last flush. The [module documentation](super) describes its
/// design.
#[derive(Debug)]
pub struct Memtable {
    pub(super) records: Records,
    pub(super) tree: Radix,
    index: HashIndex,
    ranges: Ranges,
    counts: MemtableCounts,
    writing: Mutex<WriterState>,
}

/// The memtable statistics that the writer publishes. They have their own cache line, so that updating them doesn't
/// slow down lookups.
#[derive(Debug)]
#[repr(align(128))]
struct MemtableCounts {
    bytes: AtomicUsize,
    entries: AtomicUsize,
    deletes: AtomicUsize,
    sequence_min: AtomicU64,
    sequence_max: AtomicU64,
}

/// The memtable state that only the writer accesses.
#[derive(Debug)]
struct WriterState {
    bump: Bump,
    index: IndexFill,
    /// The memory used outside the arena and the hash index, by large values and range tombstones, in bytes.
    other_bytes: usize,
    entries: usize,
    deletes: usize,
    sequence_min: Sequence,
    sequence_max: Sequence,
}

impl Memtable {
    /// Creates an empty memtable that is expected to grow to `capacity_hint_bytes`. It initially uses only a few KiB.
    #[must_use]
    pub fn new(capacity_hint_bytes: usize) -> Self {
        Self {
            records: Records::new(),
            tree: Radix::new(),
            index: HashIndex::new(capacity_hint_bytes / ENTRY_BYTES_USUAL),
            ranges: Ranges::new(),
            counts: MemtableCounts {
                bytes: AtomicUsize::new(0),
                entries: AtomicUsize::new(0),
                deletes: AtomicUsize::new(0),
                sequence_min: AtomicU64::new(Sequence::MAX),
                sequence_max: AtomicU64::new(0),
            },
            writing: Mutex::new(WriterState {
                bump: Bump::new(),
                index: IndexFill::default(),
                other_bytes: 0,
                entries: 0,
                deletes: 0,
                sequence_min: Sequence::MAX,
                sequence_max: 0,
            }),
        }
    }

    /// Returns a handle for writing to the memtable. Blocks until any existing writer is dropped.
    #[must_use]
    pub fn writer(&self) -> MemtableWriter<'_> {
        MemtableWriter {
            table: self,
            // Ignore lock poisoning, because a writer only panics before it has changed anything.
            writing: self.writing.lock().unwrap_or_else(PoisonError::into_inner),
        }
    }

    /// Prefetches the hash index slot that a [`get`](Self::get) with `hash` will read. This helps when the caller looks
    /// up another key in the meantime.
    #[inline]
    pub fn prefetch(&self, hash: u64) {
        self.index.prefetch(hash);
    }

    /// Speeds up the inserts of the first few `keys`, which come with their hashes. Returns how many it has taken.
    pub(crate) fn prefetch_inserts<'k>(
        &self,
        keys: impl Iterator<Item = (&'k [u8], u64)>,
    ) -> usize {
        let (mut group, mut count) = ([&[][..]; PREFETCHED_KEYS], 0);
        for (key, hash) in keys.take(PREFETCHED_KEYS) {
            self.index.prefetch(hash);
            group[count] = key;
            count += 1;
        }
        // Keys that differ only at their ends share a path, which the first insert loads for the others.
        let [first, last] = [group[0], group[count.saturating_sub(1)]];
        if !last.starts_with(&first[..first.len().saturating_sub(3)]) {
            self.tree.prefetch_paths(&self.records, &group[..count]);
        }
        count
    }

    #[inline]
    fn find_record(&self, key: &[u8], hash: u64) -> Option<Offset> {
        self.index
            .find(hash, |record| self.records.key(record) == key)
    }

    #[inline]
    fn find_visible_version(
        &self,
        key: &[u8],
        hash: u64,
        snapshot: Sequence,
    ) -> Option<(Offset, Offset)> {
        let record = self.find_record(key, hash)?;
        let newest = self.records.newest_version(record);
        match self.records.visible_version(newest, snapshot) {
            0 => None,
            version => Some((record, version)),
        }
    }

    /// Returns the newest version of `key` that is visible at `snapshot`, which may be a tombstone. `hash` must be the
    /// [`hash64`](crate::base::hash::hash64) of the key.
    #[must_use]
    pub fn get(&self, key: &[u8], hash: u64, snapshot: Sequence) -> Option<FoundEntry> {
        let (record, version) = self.find_visible_version(key, hash, snapshot)?;
        let entry = self.records.entry(record, version);
        Some(FoundEntry {
            sequence: entry.sequence,
            kind: entry.kind,
            deadline_ms: entry.deadline_ms,
            value: self.records.value(version),
        })
    }

    /// Like [`get`](Self::get), but passes a borrowed entry to `look` instead of copying the value.
    #[inline]
    pub fn get_with<T>(
        &self,
        key: &[u8],
        hash: u64,
        snapshot: Sequence,
        look: impl FnOnce(Entry<'_>) -> T,
    ) -> Option<T> {
        let (record, version) = self.find_visible_version(key, hash, snapshot)?;
        Some(look(self.records.entry(record, version)))
    }

    /// Returns whether the memtable contains any range tombstones.
    #[inline]
    #[must_use]
    pub fn has_range_deletes(&self) -> bool {
        self.range_delete_count() != 0
    }

    /// Returns the number of range tombstones in the memtable.
    #[inline]
    #[must_use]
    pub fn range_delete_count(&self) -> usize {
        self.ranges.count()
    }

    /// Returns the memtable's range tombstones, oldest first.
    #[must_use]
    pub fn range_deletes(&self) -> Vec<RangeDelete> {
        self.ranges.all_tombstones()
    }

    /// Returns the sequence number of the newest range tombstone that covers `key` and is visible at `snapshot`.
    #[inline]
    #[must_use]
    pub fn covering_delete(&self, key: &[u8], snapshot: Sequence) -> Option<Sequence> {
        if self.has_range_deletes() {
            self.ranges.newest_covering_sequence(key, snapshot)
        } else {
            None
        }
    }

    /// Returns an unpositioned cursor over the memtable's puts and point tombstones. The cursor sees every entry
    /// written before its most recent seek, and may also see newer ones.
    #[must_use]
    pub fn cursor(self: &Arc<Self>) -> MemtableCursor {
        MemtableCursor::new(Arc::clone(self))
    }

    /// Returns the memory used by the keys, values and index structures, in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.counts.bytes.load(Ordering::Relaxed)
    }

    /// Returns the number of puts and point tombstones. Like the other statistics, it is updated when the
    /// `MemtableWriter` is dropped.
    #[must_use]
    pub fn entries(&self) -> usize {
        self.counts.entries.load(Ordering::Relaxed)
    }

    /// Returns the number of point tombstones.
    #[must_use]
    pub fn deletes(&self) -> usize {
        self.counts.deletes.load(Ordering::Relaxed)
    }

    /// Returns the lowest sequence number in the memtable, including range tombstones, or `None` if the memtable is
    /// empty.
    #[must_use]
    pub fn sequence_min(&self) -> Option<Sequence> {
        (!self.is_empty()).then(|| self.counts.sequence_min.load(Ordering::Relaxed))
    }

    /// Returns the highest sequence number in the memtable, including range tombstones, or `None` if the memtable is
    /// empty.
    #[must_use]
    pub fn sequence_max(&self) -> Option<Sequence> {
        (!self.is_empty()).then(|| self.counts.sequence_max.load(Ordering::Relaxed))
    }

    /// Returns whether the memtable has no entries and no range tombstones.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries() == 0 && !self.has_range_deletes()
    }
}

/// A guard that gives exclusive write access to a memtable.
#[derive(Debug)]
pub struct MemtableWriter<'a> {
    table: &'a Memtable,
    writing: MutexGuard<'a, WriterState>,
}

impl MemtableWriter<'_> {
    /// Adds a new version of `key`. `hash` must be the [`hash64`](crate::base::hash::hash64) of the key.
    ///
    /// # Panics
    /// Panics if `sequence` is not higher than all earlier sequence numbers or exceeds [`SEQUENCE_MAX`], if the key is
    /// 16 MiB or longer, or if the memtable would exceed 32 GiB. Also panics if the key was previously inserted with a
    /// different hash. Existing entries are not lost.
    #[inline]
    pub fn insert(
        &mut self,
        key: &[u8],
        hash: u64,
        sequence: Sequence,
        kind: EntryKind,
        deadline_ms: u64,
        value: &[u8],
    ) {
        assert!(key.len() <= DEPTH_MAX, "a key must be smaller than 16 MiB");
        self.extend_sequence_range(sequence);
        let table = self.table;
        let writing = &mut *self.writing;
        let write = NewVersion {
            sequence,
            kind,
            deadline_ms,
            value,
        };
        match table.find_record(key, hash) {
            Some(record) => table.records.add_version(&mut writing.bump, record, write),
            None => {
                let record = table.records.create_record(&mut writing.bump, key, write);
                table.tree.insert(&table.records, &mut writing.bump, record);
                table.index.insert(&mut writing.index, hash, record);
            }
        }
        if value.len() >= LARGE_VALUE_BYTES {
            writing.other_bytes += value.len() + VALUE_HANDLE_BYTES;
        }
        writing.entries += 1;
        writing.deletes += usize::from(kind == EntryKind::Delete);
    }

    /// Adds a range tombstone that deletes all earlier writes to keys in `from..to`. Does nothing if the range is
    /// empty.
    ///
    /// # Panics
    /// Panics if `sequence` is out of order or too large, as [`insert`](Self::insert) does.
    pub fn insert_range_delete(&mut self, from: &[u8], to: &[u8], sequence: Sequence) {
        if from >= to {
            return;
        }
        self.extend_sequence_range(sequence);
        self.writing.other_bytes += self.table.ranges.push(from, to, sequence);
    }

    #[inline]
    fn extend_sequence_range(&mut self, sequence: Sequence) {
        let writing = &mut *self.writing;
        let is_first = writing.sequence_min == Sequence::MAX;
        assert!(
            sequence <= SEQUENCE_MAX && (is_first || sequence > writing.sequence_max),
            "sequence numbers must increase and fit in 56 bits"
        );
        if is_first {
            writing.sequence_min = sequence;
        }
        writing.sequence_max = sequence;
    }
}

impl Drop for MemtableWriter<'_> {
    fn drop(&mut self) {
        let (counts, writing) = (&self.table.counts, &*self.writing);
        let bytes = writing.bump.used_bytes() + writing.index.memory_bytes() + writing.other_bytes;
        counts.bytes.store(bytes, Ordering::Relaxed);
        counts.entries.store(writing.entries, Ordering::Relaxed);
        counts.deletes.store(writing.deletes, Ordering::Relaxed);
        counts
            .sequence_min
            .store(writing.sequence_min, Ordering::Relaxed);
        counts
            .sequence_max
            .store(writing.sequence_max, Ordering::Relaxed);
    }
}
