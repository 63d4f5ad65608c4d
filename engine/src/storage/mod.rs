//! What a node keeps on its disk: a log-structured merge tree, embeddable on its own as a [`Store`].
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
//! | part | what it is | lesson |
//! |---|---|---|
//! | [`wal`] | the log: every write first | 1, 5 |
//! | [`memtable`] | the newest writes, sorted, in memory | 1, 5 |
//! | [`table`] | an immutable sorted file with an index and a Bloom filter | 5 |
//! | [`cache`] | table blocks in memory | 5, 9 |
//! | [`levels`] | which tables there are, newest first | 5 |
//! | [`compact`] | which of them to merge next | 5 |
//! | [`merge`] | merging them, and what may be forgotten | 5 |
//! | [`manifest`] | the log of changes to the levels | 5 |
//! | [`Store`] | all of it together | 1, 5 |
//!
//! After O'Neil et al., "The Log-Structured Merge-Tree" (1996), in the form that Bigtable gave it (Chang et al.,
//! OSDI 2006, section 5.3 and 5.4) and LevelDB and RocksDB made common. The files of a store are described in
//! `FORMAT.md` beside this module, and what the store costs in `engine/benches/README.md`.

pub mod cache;
pub mod compact;
pub mod cursor;
pub mod describe;
pub mod entry;
mod file_header;
#[doc(hidden)]
pub mod fuzz;
pub mod levels;
pub mod manifest;
pub mod memtable;
pub mod merge;
mod options;
mod store;
mod striped;
pub mod table;
pub mod wal;

pub use options::{Clock, Compaction, Durability, FilterBits, ManualClock, Options};
#[cfg(feature = "live")]
pub(crate) use store::Duty;
pub use store::{
    Condition, Inspection, LevelStats, REPAIRED_FILE, Range, RepairReport, ScrubReport, Snapshot,
    Step, Store, StoreStats, inspect, repair, scrub,
};
pub use wal::{STORED_KEY_BYTES_MAX, WriteBatch};
