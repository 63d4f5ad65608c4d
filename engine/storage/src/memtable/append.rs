//! An append-only list with one writer and concurrent readers. It grows by adding chunks that double its capacity, so
//! elements never move.

use super::sync::{AtomicUsize, OnceLock, Ordering};

/// The number of elements in the first chunk.
const FIRST_CHUNK: usize = 8;
const CHUNKS_MAX: usize = 30;

/// An append-only list that can be read without locking while one thread appends.
#[derive(Debug)]
pub struct AppendList<T> {
    chunks: [OnceLock<Box<[OnceLock<T>]>>; CHUNKS_MAX],
    len: AtomicUsize,
}

impl<T> AppendList<T> {
    /// Creates an empty list.
    pub fn new() -> Self {
        Self {
            chunks: core::array::from_fn(|_| OnceLock::new()),
            len: AtomicUsize::new(0),
        }
    }

    /// Returns the number of elements. Every index below this number can be read.
    #[inline]
    pub fn len(&self) -> usize {
        self.len.load(Ordering::Acquire)
    }

    /// Returns the element at index `at`, or `None` if there is none yet.
    #[inline]
    pub fn get(&self, at: usize) -> Option<&T> {
        let (chunk, place) = chunk_and_index(at);
        self.chunks.get(chunk)?.get()?.get(place)?.get()
    }

    /// Appends `value` and returns its index. Only one thread may append at a time.
    ///
    /// # Panics
    /// May panic if two threads append concurrently.
    pub fn push(&self, value: T) -> usize {
        let at = self.len.load(Ordering::Relaxed);
        let (chunk, place) = chunk_and_index(at);
        let chunk = &self.chunks[chunk];
        if chunk.get().is_none() {
            let room = (0..FIRST_CHUNK.max(at)).map(|_| OnceLock::new()).collect();
            assert!(
                chunk.set(room).is_ok(),
                "the append-only list must have a single writer"
            );
        }
        let slot = &chunk.get().expect("the list chunk must be allocated")[place];
        assert!(
            slot.set(value).is_ok(),
            "the append-only list must have a single writer"
        );
        self.len.store(at + 1, Ordering::Release);
        at
    }
}

/// Splits a list index into a chunk number and an index within that chunk. Chunk 0 holds indexes `0..8`, and chunk `c`
/// holds `8 << (c - 1) .. 8 << c`.
#[inline]
fn chunk_and_index(at: usize) -> (usize, usize) {
    if at < FIRST_CHUNK {
        return (0, at);
    }
    let chunk = (at / FIRST_CHUNK).ilog2() as usize + 1;
    (chunk, at - (FIRST_CHUNK << (chunk - 1)))
}
