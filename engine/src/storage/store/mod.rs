//! The store: one ordered writer, readers that wait for nobody, and upkeep in steps.
//!
//! ```text
//!            write ──> log segment ──> memtable ──────────────┐
//!                                        │ full: sealed       │ view (swapped whole)
//!   step ──> flush job ──> table in level 0 <── manifest edit │──> get, range, snapshot
//!   step ──> compaction job: tables merged, one level down ───┘
//! ```
//!
//! - Writers take turns under one lock: log first, memtable second, so the log has the order of sequences.
//! - A write at [`Durability::Fsync`] then waits until its sequence is synced. Whoever comes first syncs for all
//!   that were appended by then: group commit. It becomes visible once it is durable, so no reader sees what a
//!   power cut could take back.
//! - A failed sync poisons the store: reads go on, writes are refused, since what the disk holds is unknown
//!   (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
//! - Nothing runs by itself. [`Store::step`] does a bounded share of a flush or of a compaction; many callers
//!   may step at once, each on a job of its own. A writer that gets too far ahead does a share itself.
//! - Merges are asked for by what is written, and by what is scanned (`scan_debt.rs`).

mod brake;
mod checkpoint;
mod commit;
mod counters;
mod env;
mod inspect;
mod jobs;
mod merge_job;
mod open;
mod parked;
mod range;
mod read;
mod repair;
mod scan_debt;
mod scrub;
mod snapshot;
mod source;
mod stats;
mod sync;
mod table_options;
#[cfg(test)]
mod tests;
mod upkeep;
mod view;
mod write;
mod writer;

use core::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::vfs::Lock;

use commit::TableSet;
use env::StoreEnv;
use jobs::Upkeep;
use snapshot::Snapshots;
use sync::GroupCommit;
use view::Views;
use writer::StoreWriter;

pub use inspect::{Inspection, inspect, scrub};
#[cfg(feature = "live")]
pub(crate) use jobs::Duty;
pub use range::Range;
pub use repair::{REPAIRED_FILE, RepairReport, repair};
pub use scrub::ScrubReport;
pub use snapshot::Snapshot;
pub use stats::{LevelStats, StoreStats};
pub use upkeep::Step;
pub use write::Condition;

/// A durable ordered map from bytes to bytes, in one folder of a [`Vfs`](crate::vfs::Vfs).
///
/// All methods take `&self`; share it between threads behind an [`Arc`]. It starts no thread: see
/// [`step`](Self::step), or [`live::open`](crate::live::open) for a store with a pool of its own.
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
    upkeep: Upkeep,
    snapshots: Arc<Snapshots>,
    /// Held last, so that another store can open the folder only after all else is closed.
    _lock: Box<dyn Lock>,
}

/// A panic elsewhere leaves what a lock guards whole: each change under it is one step.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Store")
            .field("visible", &self.visible())
            .field("levels", &self.views.load().levels)
            .finish_non_exhaustive()
    }
}
