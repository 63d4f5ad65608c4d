//! A Raft node's disk. Every file operation of the store passes through here, on whichever thread it runs.
//!
//! | File | Purpose |
//! |---|---|
//! | `health.rs` | Decides from the operations in progress whether the disk is slow or has stalled |
//! | `monitor.rs` | Tracks the operations, injects faults, and probes a disk that is under suspicion |
//! | `files.rs` | The file system that reports to the monitor |
//! | `store.rs` | Opens a store on that file system |
//! | `loader.rs` | The threads that make the reads that miss the cache |

mod files;
mod health;
mod loader;
mod monitor;
mod store;

use kvorum::{Error, Result};

pub(crate) use self::health::DiskOperation;
pub(crate) use self::loader::LoaderPool;
pub(crate) use self::monitor::{DiskMonitor, disk_waits_of_this_thread};
pub(crate) use self::store::open_monitored_store;

pub(crate) const NOT_POISONED: &str = "a panic aborts the process, so no lock is poisoned";

pub(crate) fn spawn_thread(
    name: &str,
    run: impl FnOnce() + Send + 'static,
) -> Result<std::thread::Thread> {
    let started = std::thread::Builder::new().name(name.to_owned()).spawn(run);
    started
        .map(|handle| handle.thread().clone())
        .map_err(|why| Error::io(format!("cannot start the {name} thread: {why}")))
}
