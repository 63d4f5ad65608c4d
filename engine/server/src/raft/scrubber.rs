//! The thread that verifies the store's checksums, so that damage is found while the other replicas are still intact.
//! Between its reads, it frees the space of deleted databases and collections.

use core::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use core::time::Duration;
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use kvorum::storage::internal::reclaim_deleted_ranges;
use kvorum::storage::{ScrubCursor, inspect};
use kvorum::vfs::{OsDisk, Vfs};
use kvorum::{Error, Result};

use super::storage::NodeStorage;
use crate::driver::log;
use crate::limits::SCRUB_BYTES_PER_SECOND_MAX;

const STEP_BYTES: u64 = 256 << 10;
/// The pause between two passes. The first pass begins when the node starts.
const PASS_INTERVAL: Duration = Duration::from_secs(300);
/// The interval between two checks for space to free.
const RECLAIM_INTERVAL: Duration = Duration::from_secs(10);
/// The least space that is worth an extra flush and compaction, in bytes.
const RECLAIM_BYTES_MIN: u64 = 16 << 20;

#[derive(Debug, Default)]
struct ScrubProgress {
    passes: AtomicU64,
    /// Damage in the WAL or the manifest. The store itself remembers a damaged SSTable.
    damage: OnceLock<String>,
    is_stopped: AtomicBool,
}

/// A handle to the thread, which ends when the handle is dropped.
#[derive(Debug)]
pub(super) struct StoreScrubber {
    requests: SyncSender<()>,
    progress: Arc<ScrubProgress>,
}

impl StoreScrubber {
    pub(super) fn start(storage: &Arc<NodeStorage>, path: &Path) -> Result<Self> {
        let ((requests, requested), progress) = (sync_channel(1), Arc::default());
        let mut worker = ScrubWorker {
            storage: Arc::clone(storage),
            disk: Arc::new(OsDisk::read_only(path)?),
            progress: Arc::clone(&progress),
            requested,
            is_pass_requested: false,
            reclaimed_at: Instant::now(),
        };
        std::thread::Builder::new()
            .name("scrub".into())
            .spawn(move || worker.run())
            .map_err(|why| Error::io(format!("cannot start the scrub thread: {why}")))?;
        Ok(Self { requests, progress })
    }

    /// Asks for a flush of the memtable now, and for a pass as soon as any current pass has ended.
    pub(super) fn request_pass(&self) {
        // If the queue is full, a pass has already been requested.
        _ = self.requests.try_send(());
    }

    pub(super) fn pass_count(&self) -> u64 {
        self.progress.passes.load(Ordering::Relaxed)
    }

    pub(super) fn detected_damage(&self) -> Option<&str> {
        self.progress.damage.get().map(String::as_str)
    }
}

impl Drop for StoreScrubber {
    fn drop(&mut self) {
        self.progress.is_stopped.store(true, Ordering::Relaxed);
    }
}

struct ScrubWorker {
    storage: Arc<NodeStorage>,
    disk: Arc<dyn Vfs>,
    progress: Arc<ScrubProgress>,
    requested: Receiver<()>,
    is_pass_requested: bool,
    reclaimed_at: Instant,
}

impl ScrubWorker {
    fn run(&mut self) {
        // The first pass skips the WAL and the manifest, which the store has just read.
        loop {
            self.scrub_tables();
            self.progress.passes.fetch_add(1, Ordering::Relaxed);
            let ended_at = Instant::now();
            while !core::mem::take(&mut self.is_pass_requested) {
                if self.progress.is_stopped.load(Ordering::Relaxed) {
                    return;
                }
                if ended_at.elapsed() >= PASS_INTERVAL {
                    self.scrub_logs(false);
                    break;
                }
                self.pause(RECLAIM_INTERVAL);
            }
        }
    }

    /// Waits for up to `duration`, and does the work that can't wait for the end of a pass.
    fn pause(&mut self, duration: Duration) {
        match self.requested.recv_timeout(duration) {
            Ok(()) => {
                self.is_pass_requested = true;
                self.scrub_logs(true);
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return,
        }
        if self.reclaimed_at.elapsed() >= RECLAIM_INTERVAL {
            // The next check tries again. The node reports a full disk or a damaged file in other ways.
            drop(reclaim_deleted_ranges(
                &self.storage.store,
                RECLAIM_BYTES_MIN,
            ));
            self.reclaimed_at = Instant::now();
        }
    }

    fn scrub_tables(&mut self) {
        let mut cursor = ScrubCursor::default();
        while !self.progress.is_stopped.load(Ordering::Relaxed) {
            let bytes = match self.storage.store.scrub_step(&mut cursor, STEP_BYTES) {
                Ok(None) => return,
                Ok(Some(bytes)) => bytes,
                Err(why) => {
                    log(format_args!("scrub: {why}"));
                    STEP_BYTES
                }
            };
            self.pause(Duration::from_micros(
                bytes * 1_000_000 / SCRUB_BYTES_PER_SECOND_MAX,
            ));
        }
    }

    /// Checks the WAL and the manifest. The memtables still hold everything in the WAL, so a flush repairs it.
    fn scrub_logs(&self, always_flushes: bool) {
        let found = self.find_log_damage();
        if (always_flushes || found.is_some())
            && let Err(why) = self
                .storage
                .writes
                .write_all()
                .and_then(|()| self.storage.store.flush())
        {
            log(format_args!("scrub: cannot flush the memtable: {why}"));
        }
        if let Some(found) = found {
            match self.find_log_damage() {
                Some(remaining) => _ = self.progress.damage.set(remaining),
                None => log(format_args!(
                    "scrub: a flush has replaced a damaged file ({found})"
                )),
            }
        }
    }

    fn find_log_damage(&self) -> Option<String> {
        let find = || match inspect(&self.disk) {
            Err(Error::Corruption { detail }) => Some(summarize_damage(&detail).to_owned()),
            _ => None,
        };
        // A write in progress can look like damage, but not twice in the same place.
        find().filter(|first| find().as_ref() == Some(first))
    }
}

/// Shortens a storage error to the place of the damage. Its evidence varies between reads, and its advice is meant for
/// the owner of a store without replicas.
pub(super) fn summarize_damage(detail: &str) -> &str {
    let ends = [", although", ": nothing was", ";"];
    let end = ends.iter().filter_map(|end| detail.find(end)).min();
    &detail[..end.unwrap_or(detail.len())]
}
