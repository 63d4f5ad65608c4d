//! The thread that waits for the disk, so that a slow disk delays neither heartbeats nor reads.

use core::time::Duration;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Instant;

use kvorum::storage::Store;
use kvorum::{Error, Result};
use mio::Waker;

/// If the last fsync took no longer than this, the event loop may run the next one itself. On a fast disk, switching to
/// another thread and back is a large part of the wait.
const FAST_SYNC_MAX: Duration = Duration::from_millis(2);

/// A handle to the thread that waits for the disk. At most one request for each [`SyncReason`] is outstanding.
#[derive(Debug)]
pub(super) struct StoreSyncer {
    store: Arc<Store>,
    requests: Sender<SyncReason>,
    results: Receiver<FinishedSync>,
    outstanding: usize,
    is_disk_fast: bool,
    syncs_often: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncReason {
    /// The host waits for an fsync.
    Host,
    /// The once-per-second fsync is due.
    Timer,
    /// The host waits for [`Store::make_room`].
    Room,
}

#[derive(Debug)]
pub(super) struct FinishedSync {
    pub(super) reason: SyncReason,
    /// After an fsync, this has a sequence number up to which the writes are durable.
    pub(super) result: Result<u64>,
    took: Duration,
}

fn run_sync_request(store: &Store, reason: SyncReason, syncs_often: bool) -> FinishedSync {
    let (started, sequence) = (Instant::now(), store.visible_sequence());
    // Call `expect_syncs` every time, because it applies only to the current WAL segment.
    if syncs_often {
        store.expect_syncs();
    }
    let result = match reason {
        SyncReason::Host | SyncReason::Timer => store.sync(),
        SyncReason::Room => store.make_room(),
    };
    FinishedSync {
        reason,
        result: result.map(|()| sequence),
        took: started.elapsed(),
    }
}

impl StoreSyncer {
    /// Starts the thread. It ends when this value is dropped. `syncs_often` says whether every log entry is fsynced.
    pub(super) fn start(
        store: Arc<Store>,
        waker: Arc<Waker>,
        syncs_often: bool,
    ) -> std::io::Result<Self> {
        let ((requests, asked), (done, results)) = (channel(), channel());
        let shared = Arc::clone(&store);
        std::thread::Builder::new()
            .name("fsync".into())
            .spawn(move || {
                for reason in asked {
                    if done
                        .send(run_sync_request(&shared, reason, syncs_often))
                        .is_err()
                        || waker.wake().is_err()
                    {
                        return;
                    }
                }
            })?;
        Ok(Self {
            store,
            requests,
            results,
            outstanding: 0,
            is_disk_fast: false,
            syncs_often,
        })
    }

    pub(super) fn request(&mut self, reason: SyncReason) -> Result<()> {
        self.outstanding += 1;
        self.requests.send(reason).map_err(|_| Error::Closed)
    }

    /// Runs the host's fsync on the calling thread, unless the last one was slow or the other thread is busy.
    pub(super) fn sync_inline_if_fast(&mut self) -> Option<FinishedSync> {
        let is_fast = self.is_disk_fast && self.outstanding == 0;
        is_fast.then(|| {
            self.record_disk_speed(run_sync_request(
                &self.store,
                SyncReason::Host,
                self.syncs_often,
            ))
        })
    }

    /// Returns the next request that has finished, if any.
    pub(super) fn take_finished(&mut self) -> Option<FinishedSync> {
        let finished = self.results.try_recv().ok()?;
        self.outstanding -= 1;
        Some(self.record_disk_speed(finished))
    }

    fn record_disk_speed(&mut self, finished: FinishedSync) -> FinishedSync {
        self.is_disk_fast = finished.took <= FAST_SYNC_MAX;
        finished
    }
}
