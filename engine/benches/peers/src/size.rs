//! The data set sizes and memory budgets at which the benchmark runs.

/// The predefined data set sizes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum SizeName {
    /// A million entries of 100 bytes, which fit in the engine's cache.
    Cached,
    /// A million entries of 1 KiB: twice the engine's cache, but small enough for the OS page cache.
    Large,
    /// 20 million entries of 100 bytes with a 1 GiB memory limit, so most of the data is only on disk.
    Capped,
}

/// The data set size and memory budget, which are the same for every engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Size {
    pub entries: u64,
    pub value_bytes: usize,
    pub cache_bytes: usize,
    pub memtable_bytes: usize,
    /// The memory limit for the process and the page cache of its files combined, in bytes. `None` means unlimited.
    pub memory_bytes: Option<u64>,
}

impl Size {
    pub const fn named(name: SizeName) -> Self {
        let cached = Self {
            entries: 1_000_000,
            value_bytes: 100,
            cache_bytes: 512 << 20,
            memtable_bytes: 64 << 20,
            memory_bytes: None,
        };
        match name {
            SizeName::Cached => cached,
            SizeName::Large => Self {
                value_bytes: 1024,
                ..cached
            },
            SizeName::Capped => Self {
                entries: 20_000_000,
                cache_bytes: 256 << 20,
                memory_bytes: Some(1 << 30),
                ..cached
            },
        }
    }

    /// Scales the entry count and the memory budgets down by `divisor`. The process memory limit shrinks less, because
    /// some of an engine's memory use does not depend on its options.
    pub fn divided_by(self, divisor: usize) -> Self {
        Self {
            entries: self.entries / divisor as u64,
            value_bytes: self.value_bytes,
            cache_bytes: self.cache_bytes / divisor,
            memtable_bytes: self.memtable_bytes / divisor,
            memory_bytes: self
                .memory_bytes
                .map(|bytes| bytes.min(bytes * 3 / 2 / divisor as u64)),
        }
    }
}

impl std::fmt::Display for Size {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (cache, memtable) = (self.cache_bytes >> 20, self.memtable_bytes >> 20);
        write!(f, "{} entries of {} bytes", self.entries, self.value_bytes)?;
        write!(f, ", cache {cache} MiB, memtable {memtable} MiB")?;
        match self.memory_bytes {
            Some(bytes) => write!(f, ", memory capped at {} MiB", bytes >> 20),
            None => Ok(()),
        }
    }
}
