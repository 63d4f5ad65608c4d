//! The storage engine of a node: a log-structured merge tree (LSM tree). It can also be embedded on its own, as a
//! [`Store`].
//!
//! ```
//! use std::sync::Arc;
//! use kvorum::storage::{Durability, Options, Store, WriteBatch};
//! use kvorum::vfs::MemoryDisk;
//!
//! let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
//! let mut batch = WriteBatch::new();
//! batch.put("cart", "milk").delete("wishlist");
//! store.write(&batch, Durability::Fsync)?;
//! assert_eq!(store.get(b"cart")?.as_deref(), Some(b"milk".as_slice()));
//! # Ok::<(), kvorum::Error>(())
//! ```
//!
//! | Component | Purpose | Lessons |
//! |---|---|---|
//! | [`wal`] | The write-ahead log (WAL), which records every write first | 1, 5 |
//! | [`memtable`] | A sorted in-memory buffer of recent writes | 1, 5 |
//! | [`table`] | SSTables: immutable sorted files with an index and a Bloom filter | 5 |
//! | [`cache`] | The block cache, which keeps SSTable blocks in memory | 5, 9 |
//! | [`levels`] | The arrangement of SSTables in levels and sorted runs | 5 |
//! | [`compact`] | Compaction strategies, which pick the SSTables to merge next | 5 |
//! | [`merge`] | Merging sorted inputs and dropping obsolete versions | 5 |
//! | [`manifest`] | The log of changes to the set of SSTables | 5 |
//! | [`Store`] | The key-value API that ties these components together | 1, 5 |
//!
//! The design follows O'Neil et al., "The Log-Structured Merge-Tree" (1996), in the form introduced by Bigtable (Chang
//! et al., OSDI 2006, sections 5.3 and 5.4) and popularized by LevelDB and RocksDB. See `FORMAT.md` in this directory
//! for the file formats, and `engine/benches/README.md` for performance measurements.

#[doc(hidden)]
pub use crate::fuzz;
pub use crate::{
    cache, compact, cursor, describe, entry, levels, manifest, memtable, merge, table, wal,
};

pub use crate::options::{Clock, Compaction, Durability, FilterBits, ManualClock, Options};
#[cfg(feature = "live")]
pub(crate) use crate::store::JobKinds;
pub use crate::store::{
    Condition, Inspection, LevelStats, REPAIRED_FILE, Range, RepairReport, ScrubCursor,
    ScrubReport, Snapshot, Step, Store, StoreStats, inspect, repair, scrub,
};
pub use crate::wal::{STORED_KEY_BYTES_MAX, WriteBatch};

/// What Kvorum's other crates need beyond the public API. It can change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::crc32::crc32;
    pub use crate::store::reclaim::reclaim_deleted_ranges;
    pub use crate::store::scrub::current_corruption;
    pub use crate::store::stats::filter_bytes;
    pub use crate::store::unlogged::{disable_wal, write_unlogged};
    pub use crate::vfs::pages::{prefer_huge_pages, prefetch};
}
