//! Store configuration: sizes, durability, the compaction strategy and pluggable components.

use core::fmt::Debug;
use core::sync::atomic::{AtomicU64, Ordering};
use std::sync::Arc;

use crate::base::limits::{CACHE_BYTES_MAX, MEMTABLE_BYTES_MAX};
use crate::base::time::Wall;
use crate::cache::CachePolicy;
use crate::compact::{
    FifoOptions, FifoPicker, LazyLeveled, LazyLeveledOptions, Leveled, LeveledOptions, Picker,
    SizeTiered, SizeTieredOptions, TimeWindow, TimeWindowOptions,
};
use crate::merge::CompactionFilter;
use crate::table::{Compression, FilterChoice};
use crate::wal::Preallocation;
use crate::{Error, Result};

/// How durable a write must be before the store acknowledges it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Durability {
    /// The write is in the process's memory, so a process crash can lose it.
    Memory,
    /// The write is in the OS page cache. It survives a process crash, but not a power failure.
    Os,
    /// The write has been flushed to disk with fsync, so it survives a power failure.
    #[default]
    Fsync,
}

/// The wall clock used to expire values with a TTL. A store reads the time only from the clock in its options.
pub trait Clock: Debug + Send + Sync {
    /// Returns the current wall-clock time.
    fn now(&self) -> Wall;
}

/// A clock that changes only when it is set. By default it stays at the Unix epoch, so values never expire.
///
/// ```
/// use kvorum::base::time::Wall;
/// use kvorum::storage::{Clock, ManualClock};
///
/// let clock = ManualClock::default();
/// clock.set(Wall(1_000));
/// assert_eq!(clock.now(), Wall(1_000));
/// ```
#[derive(Debug, Default)]
pub struct ManualClock(AtomicU64);

impl ManualClock {
    /// Sets the clock's current time to `wall`.
    pub fn set(&self, wall: Wall) {
        self.0.store(wall.0, Ordering::Relaxed);
    }
}

impl Clock for ManualClock {
    fn now(&self) -> Wall {
        Wall(self.0.load(Ordering::Relaxed))
    }
}

/// The compaction strategy, which decides when and how sorted runs are merged.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Compaction {
    /// Leveled compaction: one sorted run per level, each ten times the size of the previous one. It has low read
    /// amplification and higher write amplification.
    Leveled(LeveledOptions),
    /// Size-tiered compaction, which merges runs of similar size. It has low write amplification, and higher read and
    /// space amplification.
    SizeTiered(SizeTieredOptions),
    /// Lazy leveling: tiered compaction in the upper levels, and leveled compaction in the last one (Dayan and Idreos,
    /// "Dostoevsky", SIGMOD 2018).
    LazyLeveled(LazyLeveledOptions),
    /// FIFO compaction, which never merges. It deletes the oldest SSTables based on their age or on the store's total
    /// size.
    Fifo(FifoOptions),
    /// Time-window compaction, for values with a TTL. It uses tiered compaction within each time window, and leaves
    /// past windows alone.
    TimeWindow(TimeWindowOptions),
    /// A compaction picker supplied by the caller.
    Custom(Arc<dyn Picker>),
}

impl Compaction {
    pub(crate) fn build_picker(&self) -> Result<Arc<dyn Picker>> {
        Ok(match self {
            Self::Leveled(options) => Arc::new(Leveled::new(options.clone())?),
            Self::SizeTiered(options) => Arc::new(SizeTiered::new(options.clone())?),
            Self::LazyLeveled(options) => Arc::new(LazyLeveled::new(options.clone())?),
            Self::Fifo(options) => Arc::new(FifoPicker::new(options.clone())),
            Self::TimeWindow(options) => Arc::new(TimeWindow::new(options.clone())?),
            Self::Custom(picker) => Arc::clone(picker),
        })
    }
}

/// The number of Bloom filter bits to allocate per key.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum FilterBits {
    /// Don't build Bloom filters. A lookup must then search each run whose key range contains the key.
    None,
    /// Use this many bits per key at every level.
    Uniform(f64),
    /// Use this many bits per key on average, giving more to smaller levels to minimize the total false positive rate
    /// (Dayan, Athanassoulis, Idreos, "Monkey", SIGMOD 2017).
    Monkey(f64),
}

/// The options for opening a [`Store`](crate::storage::Store). The defaults are suitable for a server.
///
/// Options are not persisted, so a store can be reopened with different ones. Existing SSTables adopt the new settings
/// as compaction rewrites them.
///
/// ```
/// use kvorum::storage::compact::SizeTieredOptions;
/// use kvorum::storage::{Compaction, FilterBits, Options};
///
/// let many_writes = Options {
///     memtable_bytes: 128 << 20,
///     compaction: Compaction::SizeTiered(SizeTieredOptions::default()),
///     filter_bits: FilterBits::Monkey(10.0),
///     ..Options::default()
/// };
/// ```
#[derive(Clone, Debug)]
pub struct Options {
    /// The size, in bytes, at which the active memtable is sealed and queued for flushing.
    pub memtable_bytes: usize,
    /// The maximum number of sealed memtables waiting to be flushed. At this limit, each write first does some flush or
    /// compaction work. Above it, writes block until the oldest memtable is flushed.
    ///
    /// If another thread is already flushing, writes start waiting a quarter of a memtable before the limit. With the
    /// default of 2, memtables then use 1.75 times `memtable_bytes`. With a limit of 1, writes wait for every such
    /// flush.
    pub memtables_sealed_max: usize,
    /// The capacity of the block cache, in bytes.
    pub cache_bytes: usize,
    /// The eviction policy of the block cache.
    pub cache_policy: CachePolicy,
    /// The maximum number of SSTable files to keep open at once.
    pub tables_open_max: usize,
    /// The memory budget, in bytes, for SSTable indexes that are pinned outside the block cache. Indexes that don't fit
    /// are read through the cache.
    pub index_pin_bytes_max: usize,
    /// The size of an SSTable data block before compression, in bytes. A size of 8 KiB or more is halved once the
    /// SSTables exceed both 64 MiB and twice the block cache's capacity.
    pub block_bytes: usize,
    /// The block compression algorithm for [`compress_from_level`](Self::compress_from_level) and deeper levels.
    pub compression: Compression,
    /// The first level whose SSTables are compressed. The levels above it are small and short-lived.
    ///
    /// As an exception, a flush whose keys sort after all existing keys uses the last level's setting, because its
    /// SSTable will move there without being rewritten.
    pub compress_from_level: u8,
    /// The number of Bloom filter bits per key.
    pub filter_bits: FilterBits,
    /// The filter implementation that SSTables use.
    pub filter: FilterChoice,
    /// The compaction strategy.
    pub compaction: Compaction,
    /// An optional filter that compaction calls for each key-value pair that is not visible to any snapshot.
    pub compaction_filter: Option<Arc<dyn CompactionFilter>>,
    /// Controls scan-triggered compaction. For each sorted run beyond the first that a scan seeks in, it earns this
    /// many bytes of compaction work, or 16 times as many if the scan reads from disk.
    ///
    /// A heavily scanned store therefore converges to a single run, if the [`Picker`] supports that. 0 disables
    /// scan-triggered compaction.
    pub seek_merge_bytes: usize,
    /// The number of level 0 runs at which writes are throttled, by making each write do some compaction work.
    pub runs_slow: usize,
    /// The number of level 0 runs at which writes block until compaction has reduced that number.
    pub runs_stop: usize,
    /// The default durability, for writes that don't specify one.
    pub durability: Durability,
    /// Whether to preallocate a WAL segment once its writes are being fsynced individually. Preallocation makes each
    /// fsync cheaper.
    pub log_ahead: Preallocation,
    /// The clock used to expire values with a TTL.
    pub clock: Arc<dyn Clock>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            memtable_bytes: 64 << 20,
            memtables_sealed_max: 2,
            cache_bytes: 256 << 20,
            cache_policy: CachePolicy::default(),
            tables_open_max: 1 << 10,
            index_pin_bytes_max: 64 << 20,
            block_bytes: 8 << 10,
            compression: Compression::Lz4,
            compress_from_level: 2,
            filter_bits: FilterBits::Uniform(10.0),
            filter: FilterChoice::default(),
            compaction: Compaction::Leveled(LeveledOptions::default()),
            compaction_filter: None,
            seek_merge_bytes: 256,
            runs_slow: 12,
            runs_stop: 24,
            durability: Durability::Fsync,
            log_ahead: Preallocation::Zeros,
            clock: Arc::new(ManualClock::default()),
        }
    }
}

impl Options {
    /// Returns options sized for a store of a few hundred kilobytes, such as a simulated node or a test.
    #[must_use]
    pub fn small() -> Self {
        Self {
            memtable_bytes: 256 << 10,
            cache_bytes: 256 << 10,
            tables_open_max: 64,
            index_pin_bytes_max: 64 << 10,
            compaction: Compaction::Leveled(LeveledOptions {
                level_base_bytes: 1 << 20,
                table_bytes: 256 << 10,
                ..LeveledOptions::default()
            }),
            seek_merge_bytes: 0,
            log_ahead: Preallocation::Nothing,
            ..Self::default()
        }
    }

    /// Returns an error if any option is outside its valid range.
    pub(crate) fn validate(&self) -> Result<()> {
        check_range("memtable_bytes", self.memtable_bytes, 1, MEMTABLE_BYTES_MAX)?;
        check_range("memtables_sealed_max", self.memtables_sealed_max, 1, 64)?;
        check_range("cache_bytes", self.cache_bytes, 0, CACHE_BYTES_MAX)?;
        check_range("tables_open_max", self.tables_open_max, 1, 1 << 20)?;
        check_range("block_bytes", self.block_bytes, 64, 1 << 24)?;
        check_range("seek_merge_bytes", self.seek_merge_bytes, 0, 1 << 24)?;
        check_range("runs_slow", self.runs_slow, 2, 1 << 10)?;
        check_range("runs_stop", self.runs_stop, self.runs_slow, 1 << 12)?;
        if let FilterBits::Uniform(bits) | FilterBits::Monkey(bits) = self.filter_bits
            && !(1.0..=64.0).contains(&bits)
        {
            return Err(Error::invalid(format!(
                "filter_bits is {bits}: use 1 to 64 bits per key, or FilterBits::None"
            )));
        }
        Ok(())
    }
}

fn check_range(what: &str, value: usize, low: usize, high: usize) -> Result<()> {
    if (low..=high).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what} is {value}: choose {low} to {high}"
    )))
}
