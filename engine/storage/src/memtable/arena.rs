//! The memtable's arena: a bump allocator over chunks of 64-bit words. Each chunk is twice as large as the previous
//! one, and all are freed together when the memtable is dropped.
//!
//! Allocations are addressed by [`Offset`], a 32-bit word index that is half the size of a pointer. Chunk `c` holds the
//! offsets `F << c .. F << (c + 1)`, where `F` is [`FIRST_CHUNK_WORDS`]. An offset's highest set bit therefore
//! identifies its chunk without a search, and offset 0 can serve as null. An allocation that doesn't fit in the current
//! chunk starts the next chunk that is large enough.

#![expect(
    unsafe_code,
    reason = "the arena passes WordChunk's safety requirements for byte access on to its callers"
)]

use super::sync::{AtomicU64, OnceLock};
use super::words::{FIRST_CHUNK_WORDS, WORD_BYTES, WordChunk};

/// An address in the arena, counted in 64-bit words. 0 means null.
pub type Offset = u32;

/// The number of chunks that 32-bit word offsets can address, for a total of 32 GiB.
const CHUNKS_MAX: usize = 32 - FIRST_CHUNK_WORDS.trailing_zeros() as usize;

/// A bump allocator that holds a memtable's records and tree nodes in chunks that never move.
#[derive(Debug)]
pub struct Arena {
    chunks: [OnceLock<WordChunk>; CHUNKS_MAX],
}

/// The arena's allocation position, which is owned by the single writer.
#[derive(Debug)]
pub struct Bump {
    /// The offset of the next free word.
    next: usize,
    /// The offset just past the end of the current chunk.
    end: usize,
    /// The total number of words allocated.
    used: usize,
}

impl Bump {
    /// Creates the allocation state for an empty arena.
    pub const fn new() -> Self {
        Self {
            next: FIRST_CHUNK_WORDS,
            end: FIRST_CHUNK_WORDS,
            used: 0,
        }
    }

    /// Returns the total number of bytes allocated from the arena.
    pub const fn used_bytes(&self) -> usize {
        self.used * WORD_BYTES
    }
}

impl Arena {
    /// Creates an empty arena. Chunks are allocated on demand.
    pub fn new() -> Self {
        Self {
            chunks: core::array::from_fn(|_| OnceLock::new()),
        }
    }

    /// Allocates `count` contiguous zeroed words and returns their offset.
    ///
    /// # Panics
    /// Panics if the arena would exceed 32 GiB.
    #[inline]
    pub fn allocate(&self, bump: &mut Bump, count: usize) -> Offset {
        if count > bump.end - bump.next {
            self.allocate_next_chunk(bump, count);
        }
        let at = bump.next;
        bump.next += count;
        bump.used += count;
        at as Offset
    }

    #[cold]
    fn allocate_next_chunk(&self, bump: &mut Bump, count: usize) {
        // Each chunk's length equals its starting offset, so `bump.end` is both the start and the length of the next
        // chunk.
        let mut length = bump.end;
        while length < count {
            length *= 2;
        }
        assert!(
            length <= 1 << 31,
            "a memtable must hold less than 32 GiB of keys and values"
        );
        let (chunk, _) = chunk_and_index(length as Offset);
        let fresh = self.chunks[chunk].set(WordChunk::zeroed(length)).is_ok();
        assert!(fresh, "an arena chunk must be allocated only once");
        bump.next = length;
        bump.end = length * 2;
    }

    /// Returns the word at offset `at`.
    #[inline]
    pub fn word(&self, at: Offset) -> &AtomicU64 {
        let (words, start) = self.chunk_containing(at);
        words.word(start)
    }

    /// Returns `count` words starting at offset `at`. They must belong to a single allocation.
    #[inline]
    pub fn words(&self, at: Offset, count: usize) -> &[AtomicU64] {
        let (words, start) = self.chunk_containing(at);
        words.slice(start, count)
    }

    /// Returns the `len` bytes that start at word offset `at`.
    ///
    /// # Safety
    /// The caller must meet the requirements of [`WordChunk::bytes`].
    #[inline]
    pub unsafe fn bytes(&self, at: Offset, len: usize) -> &[u8] {
        let (words, start) = self.chunk_containing(at);
        // SAFETY: The caller guarantees that nothing writes to these words while the returned slice is alive.
        unsafe { words.bytes(start, len) }
    }

    /// Copies `bytes` into the arena at word offset `at`.
    ///
    /// # Safety
    /// The caller must meet the requirements of [`WordChunk::write_bytes`].
    #[inline]
    pub unsafe fn write_bytes(&self, at: Offset, bytes: &[u8]) {
        let (words, start) = self.chunk_containing(at);
        // SAFETY: The caller guarantees exclusive access to these words.
        unsafe { words.write_bytes(start, bytes) }
    }

    /// Prefetches `lines` CPU cache lines, starting at offset `at`.
    #[inline]
    pub fn prefetch(&self, at: Offset, lines: usize) {
        let (chunk, start) = chunk_and_index(at);
        if let Some(words) = self.chunks.get(chunk).and_then(OnceLock::get) {
            for line in 0..lines {
                words.prefetch(start + line * 8);
            }
        }
    }

    #[inline]
    fn chunk_containing(&self, at: Offset) -> (&WordChunk, usize) {
        let (chunk, start) = chunk_and_index(at);
        let words = self.chunks[chunk]
            .get()
            .expect("an arena offset must point into an allocated chunk");
        (words, start)
    }
}

/// Splits an offset into a chunk index and a word index within that chunk. An offset below the first chunk yields an
/// out-of-range chunk index.
#[inline]
fn chunk_and_index(at: Offset) -> (usize, usize) {
    let highest = 31 - (at | 1).leading_zeros();
    let chunk = (highest as usize).wrapping_sub(FIRST_CHUNK_WORDS.trailing_zeros() as usize);
    (chunk, (at ^ (1 << highest)) as usize)
}
