//! The switches with which a simulation removes parts of the store, to show what each part is for.

use core::time::Duration;

/// How a node merges its SSTables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompactionKind {
    /// Leveled compaction.
    Leveled,
    /// Size-tiered compaction.
    Tiered,
    /// SSTables are never merged.
    Off,
}

/// The parts that a simulated store has. A live server always uses [`Self::COMPLETE`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoreSwitches {
    /// Whether writes go to a write-ahead log.
    pub has_wal: bool,
    /// The interval between a leaderless replica's fsyncs. With zero, it fsyncs each write before it acknowledges it.
    pub fsync_every: Duration,
    /// Whether a full memtable is flushed to an SSTable.
    pub has_sstables: bool,
    /// How SSTables are merged.
    pub compaction: CompactionKind,
    /// Whether SSTables have Bloom filters.
    pub has_bloom: bool,
    /// Whether a leaderless replica remembers a delete.
    pub has_tombstones: bool,
    /// Whether a key's replicas are placed in different zones.
    pub is_zone_aware: bool,
    /// The memory that each node has for data, in bytes. 0 means no limit.
    pub memory_bytes: u64,
    /// Whether a node that is out of memory evicts its least recently used keys.
    pub evicts: bool,
}

impl StoreSwitches {
    /// A store with all of its parts and no memory limit.
    pub const COMPLETE: Self = Self {
        has_wal: true,
        fsync_every: Duration::ZERO,
        has_sstables: true,
        compaction: CompactionKind::Leveled,
        has_bloom: true,
        has_tombstones: true,
        is_zone_aware: true,
        memory_bytes: 0,
        evicts: false,
    };

    /// Returns the limit on the size of a node's keys and values, if they must all fit in memory.
    pub(crate) fn data_bytes_max(&self) -> Option<u64> {
        (!self.has_sstables && self.memory_bytes > 0).then_some(self.memory_bytes)
    }
}
