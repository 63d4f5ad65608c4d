//! The LSM store: writes are serialized, reads don't wait for writers, and flushes and compactions run in bounded
//! steps.
//!
//! ```text
//!            write ──> WAL segment ──> memtable ─────────────────┐
//!                                        │ sealed when full      │ read view (replaced atomically)
//!   step ──> flush job ──> SSTable in level 0 <── manifest edit  │──> get, range, snapshot
//!   step ──> compaction job: merges SSTables one level down ─────┘
//! ```
//!
//! - Writers share one lock. Each appends to the WAL and then inserts into the memtable, so the WAL is in sequence
//!   number order.
//! - A write with [`Durability::Fsync`] then waits until the WAL is fsynced. The first waiter runs one fsync for all
//!   writes appended so far (group commit). The write becomes visible only once it is durable, so readers never see it
//!   if a power failure could still undo it.
//! - A failed fsync poisons the store. Reads continue, but writes are rejected because the state of the disk is unknown
//!   (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
//! - The store has no background threads. [`Store::step`] does a bounded amount of flush or compaction work, and
//!   several threads can call it at once, each running a different job. A writer that gets too far ahead of compaction
//!   does some of that work itself.
//! - Compactions are triggered by writes, by scans (see `scan_debt.rs`), and on request by large range tombstones (see
//!   `reclaim.rs`).

mod checkpoint;
mod commit;
mod counters;
mod env;
pub(crate) mod explain;
mod formats;
mod inspect;
mod jobs;
mod maintenance;
mod merge_job;
mod open;
mod parked;
mod range;
mod read;
pub(crate) mod reclaim;
mod repair;
mod scan_debt;
pub(crate) mod scrub;
mod snapshot;
mod source;
pub(crate) mod stats;
mod sync;
mod table_options;
#[cfg(test)]
mod tests;
pub(crate) mod unlogged;
mod view;
mod write;
mod write_stall;
mod writer;

use core::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::vfs::Lock;

use commit::TableSet;
use env::StoreEnv;
use jobs::Maintenance;
use snapshot::Snapshots;
use sync::GroupCommit;
use view::Views;
use writer::StoreWriter;

pub use inspect::{Inspection, inspect, scrub};
#[cfg(feature = "live")]
pub(crate) use jobs::JobKinds;
pub use maintenance::Step;
pub use range::Range;
pub use repair::{REPAIRED_FILE, RepairReport, repair};
pub use scrub::{ScrubCursor, ScrubReport};
pub use snapshot::Snapshot;
pub use stats::{LevelStats, StoreStats};
pub use write::Condition;

/// A durable, ordered map from byte strings to byte strings, stored in one directory of a [`Vfs`](crate::vfs::Vfs).
///
/// All methods take `&self`, so threads can share a store through an [`Arc`]. The store doesn't start any threads. Call
/// [`step`](Self::step) to run flushes and compactions, or use [`live::open`](crate::live::open) to get a store with
/// its own thread pool.
///
/// ```
/// use std::sync::Arc;
/// use kvorum::storage::{Options, Store};
/// use kvorum::vfs::MemoryDisk;
///
/// let disk = MemoryDisk::new();
/// let store = Store::open(Arc::new(disk.clone()), Options::small())?;
/// store.put(b"cart", b"milk")?;
/// drop(store);
///
/// let store = Store::open(Arc::new(disk), Options::small())?;
/// assert_eq!(store.get(b"cart")?.as_deref(), Some(b"milk".as_slice()));
/// # Ok::<(), kvorum::Error>(())
/// ```
pub struct Store {
    env: StoreEnv,
    views: Views,
    writer: Mutex<StoreWriter>,
    commits: GroupCommit,
    tables: TableSet,
    maintenance: Maintenance,
    snapshots: Arc<Snapshots>,
    /// The directory lock. It is the last field so that it is dropped last, after all of the store's files are closed.
    _lock: Box<dyn Lock>,
}

/// Locks `mutex`, ignoring poisoning. Every update under these locks is a single step, so a panic in another thread
/// can't leave the data inconsistent.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store")
            .field("visible", &self.visible_sequence())
            .field("levels", &self.views.load().levels)
            .finish_non_exhaustive()
    }
}
