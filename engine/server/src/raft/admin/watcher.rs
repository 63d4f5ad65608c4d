//! The thread that polls the cluster's folder, so that a file system that blocks doesn't stop the event loop.

use core::time::Duration;
use std::fs;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};

use kvorum::{NodeId, Result};

use crate::cluster::{ClusterFolder, LiveFaults, LivePlan};
use crate::disk::{NOT_POISONED, spawn_thread};
use crate::driver::free_disk_bytes;

const POLL_EVERY: Duration = Duration::from_millis(50);
/// Listing the store costs a system call per file, so it happens only once in this many polls.
const POLLS_PER_LISTING: u64 = 20;

#[derive(Debug)]
pub(super) struct FolderState {
    /// The settings, if they were readable in the last poll and nobody has taken them since.
    pub(super) settings: Option<(LivePlan, LiveFaults)>,
    pub(super) free_bytes: Option<u64>,
    pub(super) store_bytes: u64,
}

/// A handle to the thread, which ends when the handle is dropped.
#[derive(Debug)]
pub(super) struct FolderWatcher(Arc<Mutex<FolderState>>);

fn total_file_bytes(path: &Path) -> u64 {
    let files = fs::read_dir(path).into_iter().flatten().flatten();
    files
        .filter_map(|file| Some(file.metadata().ok()?.len()))
        .sum()
}

impl FolderWatcher {
    pub(super) fn start(folder: ClusterFolder, id: NodeId) -> Result<Self> {
        let store = folder.store(id);
        let mut store_bytes = total_file_bytes(&store);
        let state = Arc::new(Mutex::new(FolderState {
            settings: None,
            free_bytes: free_disk_bytes(&store),
            store_bytes,
        }));
        let shared = Arc::downgrade(&state);
        spawn_thread("folder-watcher", move || {
            for (poll, state) in (1_u64..).zip(core::iter::from_fn(|| shared.upgrade())) {
                if poll.is_multiple_of(POLLS_PER_LISTING) {
                    store_bytes = total_file_bytes(&store);
                }
                let with_faults = |plan| folder.faults(&plan).map(|faults| (plan, faults));
                let polled = FolderState {
                    settings: folder.plan().and_then(with_faults).ok(),
                    free_bytes: free_disk_bytes(&store),
                    store_bytes,
                };
                *state.lock().expect(NOT_POISONED) = polled;
                std::thread::sleep(POLL_EVERY);
            }
        })?;
        Ok(Self(state))
    }

    pub(super) fn state(&self) -> MutexGuard<'_, FolderState> {
        self.0.lock().expect(NOT_POISONED)
    }
}
