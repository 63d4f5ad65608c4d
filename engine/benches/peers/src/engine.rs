//! The interface that every benchmarked engine implements. Callers are generic over it, so no engine pays for dynamic
//! dispatch.

use std::path::Path;

use crate::keys::Key;

/// A result whose error is a human-readable message, either from an engine or from the validation of its output.
pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// The memory settings with which every engine is opened.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// The size of the block cache, in bytes. For redb, this sizes its page cache.
    pub cache_bytes: usize,
    /// The size of the memtable (write buffer), in bytes, for the engines that have one.
    pub memtable_bytes: usize,
}

/// How durable a write is when the call returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Durability {
    /// The write has been passed to the operating system but not fsynced. redb's guarantee is weaker: it keeps the
    /// write in its own cache.
    Os,
    /// The write has been fsynced to disk.
    Fsync,
}

/// A batch of entries that become visible together. Its buffers are reused from one batch to the next.
#[derive(Default)]
pub struct Batch {
    keys: Vec<Key>,
    values: Vec<u8>,
    value_bytes: usize,
}

impl Batch {
    /// Creates an empty batch for values of `value_bytes` bytes each.
    pub fn new(value_bytes: usize) -> Self {
        Self {
            value_bytes,
            ..Self::default()
        }
    }

    /// Removes all entries but keeps the allocated buffers.
    pub fn clear(&mut self) {
        self.keys.clear();
        self.values.clear();
    }

    /// Adds an entry and returns its value buffer for the caller to fill.
    pub fn add(&mut self, key: Key) -> &mut [u8] {
        self.keys.push(key);
        let from = self.values.len();
        self.values.resize(from + self.value_bytes, 0);
        &mut self.values[from..]
    }

    /// The entries, in the order they were added.
    pub fn entries(&self) -> impl Iterator<Item = (&Key, &[u8])> {
        self.keys
            .iter()
            .zip(self.values.chunks_exact(self.value_bytes))
    }
}

/// A store under test. Every method may be called from many threads at once.
pub trait Engine: Sized + Send + Sync {
    /// A per-thread read handle, used in phases that have no concurrent writes.
    type Reader<'a>: Reader
    where
        Self: 'a;

    /// Opens the store in a folder that exists; creates it if the folder is empty.
    fn open(dir: &Path, settings: &Settings) -> Result<Self>;

    /// Writes one entry.
    fn put(&self, key: &[u8], value: &[u8], durability: Durability) -> Result<()>;

    /// Deletes one key without fsync.
    fn delete(&self, key: &[u8]) -> Result<()>;

    /// Writes a batch without fsync.
    fn write(&self, batch: &Batch) -> Result<()>;

    /// Passes the latest value of a key to `visit`, and returns whether the key exists. The read sees every completed
    /// write.
    fn get(&self, key: &[u8], visit: impl FnOnce(&[u8])) -> Result<bool>;

    /// Returns a reader for a phase without writes. The reader may keep a snapshot open if that is the engine's fastest
    /// way to read.
    fn reader(&self) -> Result<Self::Reader<'_>>;

    /// Makes everything written durable and waits until no background work is left.
    fn settle(&self) -> Result<()>;
}

/// A handle through which one thread reads from an engine.
pub trait Reader {
    /// Passes the value of a key to `visit`, and returns whether the key exists.
    fn get(&mut self, key: &[u8], visit: impl FnOnce(&[u8])) -> Result<bool>;

    /// Visits up to `limit` entries in ascending key order, starting at `from`. Returns the number visited.
    fn scan(&mut self, from: &[u8], limit: usize, visit: impl FnMut(&[u8], &[u8]))
    -> Result<usize>;
}
