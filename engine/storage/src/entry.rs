//! The entry type and sort order shared by memtables, SSTables and merges.
//!
//! Entries are sorted by key in ascending order, and then by sequence number in descending order. The newest version of
//! a key therefore comes first, and a seek to `(key, snapshot)` finds the version visible to that snapshot.

use core::cmp::Ordering;

use bytes::Bytes;

/// A sequence number, which orders all writes to a store. Each operation in a batch gets its own.
///
/// 0 is older than every write. Compaction assigns it to bottommost entries once no snapshot needs their original
/// numbers.
pub type Sequence = u64;

/// The highest sequence number that a write can have (2^56 - 1).
pub const SEQUENCE_MAX: Sequence = (1 << 56) - 1;

/// The expiration time, in milliseconds, that marks a value as never expiring.
pub const NEVER_MS: u64 = u64::MAX;

/// The type of an entry: a value or a tombstone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum EntryKind {
    /// A tombstone, which marks the key as deleted.
    Delete = 0,
    /// A value for the key, which is valid until the entry's expiration time.
    Put = 1,
}

/// One version of a key, borrowed from a memtable or an SSTable block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry<'a> {
    /// The entry's key.
    pub key: &'a [u8],
    /// The sequence number of the write that created this entry.
    pub sequence: Sequence,
    /// Whether the entry is a value or a tombstone.
    pub kind: EntryKind,
    /// The expiration time in milliseconds since the Unix epoch, after which the entry acts as a tombstone. It is
    /// [`NEVER_MS`] for tombstones and for values without a TTL.
    pub deadline_ms: u64,
    /// The entry's value, which is empty for a tombstone.
    pub value: &'a [u8],
}

/// The result of a point lookup: the newest version of the key that is visible to the snapshot, which may be a
/// tombstone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundEntry {
    /// The sequence number of the write that created this entry.
    pub sequence: Sequence,
    /// Whether the entry is a value or a tombstone.
    pub kind: EntryKind,
    /// The expiration time in milliseconds since the Unix epoch, as in [`Entry::deadline_ms`].
    pub deadline_ms: u64,
    /// The entry's value. A large value shares memory with its block instead of being copied.
    pub value: Bytes,
}

/// A range tombstone, which deletes all versions of the keys in `from..to` that are older than `sequence`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RangeDelete {
    /// The start of the deleted range (inclusive).
    pub from: Bytes,
    /// The end of the deleted range (exclusive).
    pub to: Bytes,
    /// The sequence number of the write that created this entry.
    pub sequence: Sequence,
}

/// Compares two entries by key in ascending order, and then by sequence number with the newest first.
#[inline]
#[must_use]
pub fn order(a_key: &[u8], a_sequence: Sequence, b_key: &[u8], b_sequence: Sequence) -> Ordering {
    a_key.cmp(b_key).then_with(|| b_sequence.cmp(&a_sequence))
}
