//! The in-memory layout of a key: one *record*, which heads a linked list of the key's versions, newest first.
//!
//! | Record word | Contents |
//! |---|---|
//! | 0 | The offset of the newest version (32 bits) and the key length (32 bits). This is the only mutable word. |
//! | 1.. | The key, padded to a whole word |
//! | Remaining | The first version written |
//!
//! | Version word | Contents |
//! |---|---|
//! | 0 | The sequence number (56 bits) and flags (8 bits) |
//! | 1 | The offset of the next older version or 0 (32 bits), and the value's length or its index in the large value list (32 bits) |
//! | 2, if flagged | The expiration time |
//! | 2 or 3, if there is an older version | A skip pointer to an older version (32 bits) and the number of older versions (32 bits) |
//! | Remaining | The value, padded to a whole word, unless it is large |
//!
//! Skip pointers (`SkipPointer`) let an old snapshot find its version of a key in logarithmic time. Every 16th version is a
//! *milestone*. Milestones point to earlier milestones as in a skew-binary list (Myers 1983, "An applicative
//! random-access stack"), and every other version points to the most recent milestone before it.

#![expect(
    unsafe_code,
    reason = "readers borrow key and value bytes, which are written before the record is published"
)]

use bytes::Bytes;

use super::append::AppendList;
use super::arena::{Arena, Bump, Offset};
use super::sync::{AtomicU64, Ordering};
use super::words::WORD_BYTES;
use crate::entry::{Entry, EntryKind, NEVER_MS, Sequence};

/// Values of at least this many bytes are allocated outside the arena, so that reads can share them without copying.
pub const LARGE_VALUE_BYTES: usize = 4096;

const PUT: u64 = 1;
const DEADLINE: u64 = 2;
const OLDER: u64 = 4;
const LARGE: u64 = 8;

/// The interval between milestone versions of a key. Only milestones have long-range skip pointers.
const MILESTONE: u32 = 16;

/// Storage for a memtable's keys and their versions.
#[derive(Debug)]
pub struct Records {
    /// The arena that holds the records. The radix tree also allocates its nodes from it.
    pub arena: Arena,
    large: AppendList<Bytes>,
}

/// A new version of a key, to be written to the memtable.
#[derive(Clone, Copy, Debug)]
pub struct NewVersion<'a> {
    /// The sequence number of the write.
    pub sequence: Sequence,
    /// Whether the write is a put or a tombstone.
    pub kind: EntryKind,
    /// The expiration time in milliseconds, or `NEVER_MS` if the value has no TTL.
    pub deadline_ms: u64,
    /// The value to store.
    pub value: &'a [u8],
}

/// The decoded fixed-size header of one version of a key.
#[derive(Clone, Copy, Debug)]
struct VersionHead {
    flags: u64,
    sequence: Sequence,
    older: Offset,
    /// The length of an inline value in bytes, or the index into `Records::large` if the `LARGE` flag is set.
    length: u32,
}

impl VersionHead {
    /// Returns the number of words that precede the value, including the optional expiration time and skip pointer.
    #[inline]
    fn word_count(self) -> usize {
        2 + usize::from(self.flags & DEADLINE != 0) + usize::from(self.flags & OLDER != 0)
    }
}

/// A skip pointer from one version of a key to an older version. `depth` is the number of older versions. A key's
/// oldest version points to itself and has depth 0.
#[derive(Clone, Copy, Debug)]
struct SkipPointer {
    to: Offset,
    depth: u32,
}

impl Records {
    /// Creates empty record storage.
    pub fn new() -> Self {
        Self {
            arena: Arena::new(),
            large: AppendList::new(),
        }
    }

    /// Returns the key of `record`.
    #[inline]
    pub fn key(&self, record: Offset) -> &[u8] {
        let length = self.arena.word(record).load(Ordering::Relaxed) >> 32;
        // SAFETY: The key was written before the record's offset was published, or by this thread. It is never
        // modified, because the tree and the index write only to their own words.
        unsafe { self.arena.bytes(record + 1, length as usize) }
    }

    /// Returns the offset of the newest version of `record`.
    #[inline]
    pub fn newest_version(&self, record: Offset) -> Offset {
        // Acquire ordering ensures that the version's contents are visible once its offset is loaded.
        self.arena.word(record).load(Ordering::Acquire) as Offset
    }

    #[inline]
    fn version_header(&self, version: Offset) -> VersionHead {
        let words = self.arena.words(version, 2);
        let first = words[0].load(Ordering::Relaxed);
        let second = words[1].load(Ordering::Relaxed);
        VersionHead {
            flags: first & 0xff,
            sequence: first >> 8,
            older: second as Offset,
            length: (second >> 32) as u32,
        }
    }

    /// Returns the offset of the next older version, or 0 if `version` is the oldest.
    #[inline]
    pub fn older_version(&self, version: Offset) -> Offset {
        self.version_header(version).older
    }

    /// Returns the sequence number of `version`.
    #[inline]
    pub fn sequence(&self, version: Offset) -> Sequence {
        self.version_header(version).sequence
    }

    fn skip_pointer(&self, version: Offset, head: VersionHead) -> SkipPointer {
        if head.flags & OLDER == 0 {
            return SkipPointer {
                to: version,
                depth: 0,
            };
        }
        let word = self.arena.word(version + head.word_count() as Offset - 1);
        let word = word.load(Ordering::Relaxed);
        SkipPointer {
            to: word as Offset,
            depth: (word >> 32) as u32,
        }
    }

    /// Returns the newest version that is visible at `snapshot`, searching from `version` toward older versions.
    /// Returns 0 if none is visible.
    #[inline]
    pub fn visible_version(&self, version: Offset, snapshot: Sequence) -> Offset {
        let head = self.version_header(version);
        if head.sequence <= snapshot {
            return version;
        }
        let oldest_newer = self.oldest_version_above(version, snapshot);
        self.older_version(oldest_newer)
    }

    /// Returns the oldest version whose sequence number is greater than `floor`, searching from `version` toward older
    /// versions. `version` itself must be newer than `floor`.
    #[cold]
    pub fn oldest_version_above(&self, version: Offset, floor: Sequence) -> Offset {
        let mut version = version;
        loop {
            let head = self.version_header(version);
            let leap = self.skip_pointer(version, head).to;
            if leap != version && self.sequence(leap) > floor {
                version = leap;
            } else if head.older != 0 && self.sequence(head.older) > floor {
                version = head.older;
            } else {
                return version;
            }
        }
    }

    /// Returns the offset of the oldest version of `record`.
    pub fn oldest_version(&self, record: Offset) -> Offset {
        let newest = self.newest_version(record);
        let mut version = newest;
        loop {
            let head = self.version_header(version);
            if head.older == 0 {
                return version;
            }
            let leap = self.skip_pointer(version, head).to;
            version = if leap == version { head.older } else { leap };
        }
    }

    /// Returns the version of `record` that was written right after `version`, or 0 if `version` is the newest.
    pub fn newer_version(&self, record: Offset, version: Offset) -> Offset {
        let newest = self.newest_version(record);
        if newest == version {
            return 0;
        }
        self.oldest_version_above(newest, self.sequence(version))
    }

    /// Returns `version` of `record` as an `Entry` that borrows its key and value without copying.
    #[inline]
    pub fn entry(&self, record: Offset, version: Offset) -> Entry<'_> {
        let head = self.version_header(version);
        Entry {
            key: self.key(record),
            sequence: head.sequence,
            kind: if head.flags & PUT == 0 {
                EntryKind::Delete
            } else {
                EntryKind::Put
            },
            deadline_ms: if head.flags & DEADLINE == 0 {
                NEVER_MS
            } else {
                self.arena.word(version + 2).load(Ordering::Relaxed)
            },
            value: self.value_bytes(version, head),
        }
    }

    #[inline]
    fn value_bytes(&self, version: Offset, head: VersionHead) -> &[u8] {
        if head.flags & LARGE != 0 {
            return self.large_value(head);
        }
        if head.length == 0 {
            // Don't look up an empty value in the arena, because its offset may be just past the end of the chunk.
            return &[];
        }
        // SAFETY: The value was written before the version was published, and it is never modified.
        unsafe {
            self.arena
                .bytes(version + head.word_count() as Offset, head.length as usize)
        }
    }

    fn large_value(&self, head: VersionHead) -> &Bytes {
        self.large
            .get(head.length as usize)
            .expect("a large value must be stored before the version that refers to it")
    }

    /// Returns the value of `version`. Large values are shared by reference count, and small values are copied.
    #[inline]
    pub fn value(&self, version: Offset) -> Bytes {
        let head = self.version_header(version);
        if head.flags & LARGE != 0 {
            self.large_value(head).clone()
        } else if head.length == 0 {
            Bytes::new()
        } else {
            Bytes::copy_from_slice(self.value_bytes(version, head))
        }
    }

    /// Allocates a record for `key` with `write` as its first version. Readers can't see the record until the caller
    /// publishes the returned offset.
    #[inline]
    pub fn create_record(&self, bump: &mut Bump, key: &[u8], write: NewVersion<'_>) -> Offset {
        let key_words = key.len().div_ceil(WORD_BYTES);
        let head = self.build_version_header(write, 0);
        let version_words = head.word_count() + inline_word_count(write.value);
        let record = self.arena.allocate(bump, 1 + key_words + version_words);
        let version = record + 1 + key_words as Offset;
        let first = (key.len() as u64) << 32 | u64::from(version);
        self.arena.word(record).store(first, Ordering::Relaxed);
        // SAFETY: The words were just allocated, and no other thread knows their offset yet.
        unsafe { self.arena.write_bytes(record + 1, key) };
        self.write_version(version, head, write, None);
        record
    }

    /// Adds `write` as the newest version of `record` and publishes it to readers.
    #[inline]
    pub fn add_version(&self, bump: &mut Bump, record: Offset, write: NewVersion<'_>) {
        let older = self.newest_version(record);
        let head = self.build_version_header(write, older);
        let leap = self.compute_skip_pointer(older);
        let version = self
            .arena
            .allocate(bump, head.word_count() + inline_word_count(write.value));
        self.write_version(version, head, write, Some(leap));
        let word = self.arena.word(record);
        let key_length = word.load(Ordering::Relaxed) & !0xffff_ffff;
        // Release ordering ensures that a reader that sees the offset also sees the fully written version.
        word.store(key_length | u64::from(version), Ordering::Release);
    }

    #[inline]
    fn build_version_header(&self, write: NewVersion<'_>, older: Offset) -> VersionHead {
        let mut flags = match write.kind {
            EntryKind::Delete => 0,
            EntryKind::Put => PUT,
        };
        if write.deadline_ms != NEVER_MS {
            flags |= DEADLINE;
        }
        if older != 0 {
            flags |= OLDER;
        }
        let mut length = write.value.len() as u32;
        if write.value.len() >= LARGE_VALUE_BYTES {
            flags |= LARGE;
            length = self.large.push(Bytes::copy_from_slice(write.value)) as u32;
        }
        VersionHead {
            flags,
            sequence: write.sequence,
            older,
            length,
        }
    }

    /// Computes the skip pointer for a new version whose predecessor is `older`.
    #[inline]
    fn compute_skip_pointer(&self, older: Offset) -> SkipPointer {
        let below = self.skip_pointer(older, self.version_header(older));
        let depth = below.depth + 1;
        let milestone = if below.depth.is_multiple_of(MILESTONE) {
            older
        } else {
            below.to
        };
        let to = if depth.is_multiple_of(MILESTONE) {
            self.milestone_skip_target(milestone)
        } else {
            milestone
        };
        SkipPointer { to, depth }
    }

    /// Returns the skip pointer target for a new milestone version, given the previous `milestone`. If the next two
    /// jumps from `milestone` are equally long, the new pointer spans both (the skew-binary rule). Otherwise, it points
    /// to `milestone`.
    #[cold]
    fn milestone_skip_target(&self, milestone: Offset) -> Offset {
        let near = self.skip_pointer(milestone, self.version_header(milestone));
        let middle = self.skip_pointer(near.to, self.version_header(near.to));
        let far = self.skip_pointer(middle.to, self.version_header(middle.to));
        if near.depth - middle.depth == middle.depth - far.depth {
            middle.to
        } else {
            milestone
        }
    }

    #[inline]
    fn write_version(
        &self,
        version: Offset,
        head: VersionHead,
        write: NewVersion<'_>,
        leap: Option<SkipPointer>,
    ) {
        let words = self.arena.words(version, head.word_count());
        let store = |at: usize, word: u64| AtomicU64::store(&words[at], word, Ordering::Relaxed);
        store(0, head.sequence << 8 | head.flags);
        store(1, u64::from(head.length) << 32 | u64::from(head.older));
        if head.flags & DEADLINE != 0 {
            store(2, write.deadline_ms);
        }
        if let Some(leap) = leap {
            store(
                head.word_count() - 1,
                u64::from(leap.depth) << 32 | u64::from(leap.to),
            );
        }
        if head.flags & LARGE == 0 && head.length != 0 {
            // SAFETY: The words were just allocated, and no other thread knows their offset yet.
            unsafe {
                self.arena
                    .write_bytes(version + head.word_count() as Offset, write.value);
            }
        }
    }
}

/// Returns the number of arena words needed for `value`. This is 0 for a large value, which is stored outside the
/// arena.
#[inline]
fn inline_word_count(value: &[u8]) -> usize {
    if value.len() >= LARGE_VALUE_BYTES {
        0
    } else {
        value.len().div_ceil(WORD_BYTES)
    }
}
