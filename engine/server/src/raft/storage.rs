//! The storage thread, which appends to the log, applies entries and fsyncs, so that a slow disk delays neither
//! heartbeats nor reads. With `--sync second`, the periodic fsync has its own thread, so that no write waits for it.

use core::sync::atomic::{AtomicU8, AtomicU64, Ordering};
use core::time::Duration;
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::Thread;
use std::time::{Instant, SystemTime};

use kvorum::base::time::Mono;
use kvorum::storage::Store;
use kvorum::{Error, Result};
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::shard::WriteQueue;
use mio::Waker;

use crate::cluster::HighWaterFile;
use crate::disk::{DiskMonitor, DiskOperation, NOT_POISONED, spawn_thread};
use crate::driver::log;

/// The interval between fsyncs with `--sync second`, and between attempts while the disk is full.
const SYNC_EVERY: Duration = Duration::from_secs(1);
/// The longest time for which a write that nobody waits for stays in the queue. It usually goes along with the next log
/// entry, which saves waking the thread.
const WRITE_EVERY: Duration = Duration::from_millis(50);
/// The size of the queued writes, in bytes, at which the thread is woken even if nobody waits for them.
const DEFERRED_BYTES_MAX: usize = 128 << 10;
/// The size of the queued writes, in bytes, at which making them takes longer than waking another thread.
const HANDOFF_BYTES_MIN: usize = 16 << 10;
/// The longest time that the last writes and fsync can have taken for the disk to count as fast.
const FAST_DISK_MAX: Duration = Duration::from_millis(2);
/// Preallocating a WAL segment makes small fsyncs faster, but writes the segment twice. It therefore starts only after
/// this many fsyncs in a row, each of at most [`SMALL_SYNC_BYTES_MAX`].
const SMALL_SYNCS_MIN: u64 = 32;
const SMALL_SYNC_BYTES_MAX: usize = 64 << 10;

// The bits of a request to the thread.
const WRITE: u8 = 1;
const SYNC: u8 = 2;
const WAKE_HOST: u8 = 4;
/// Set while the thread works, and after work that was slow.
const BUSY: u8 = 8;

#[derive(Debug)]
struct RecordedMark {
    file: HighWaterFile,
    name: Arc<str>,
    sequence: u64,
    is_failing: bool,
}

/// A node's store and its pending writes, which all of its threads share.
#[derive(Debug)]
pub(super) struct NodeStorage {
    pub(super) store: Arc<Store>,
    pub(super) writes: Arc<WriteQueue>,
    monitor: Arc<DiskMonitor>,
    /// Whether every log entry is fsynced.
    syncs_often: bool,
    small_syncs: AtomicU64,
    mark: Mutex<RecordedMark>,
    synced_at_unix_seconds: AtomicU64,
    request: AtomicU8,
    /// The result of the host's fsync. It asks for one at a time.
    synced: Mutex<Option<Result<()>>>,
    /// Why an fsync has failed. The node must then stop.
    failure: OnceLock<Error>,
}

fn unix_seconds() -> u64 {
    SystemTime::UNIX_EPOCH
        .elapsed()
        .unwrap_or_default()
        .as_secs()
}

impl NodeStorage {
    pub(super) fn new(
        store: &Arc<Store>,
        monitor: &Arc<DiskMonitor>,
        mark: HighWaterFile,
        syncs_often: bool,
    ) -> Self {
        Self {
            store: Arc::clone(store),
            writes: Arc::new(WriteQueue::new(store)),
            monitor: Arc::clone(monitor),
            syncs_often,
            small_syncs: AtomicU64::new(0),
            mark: Mutex::new(RecordedMark {
                file: mark,
                name: "the high-water mark".into(),
                sequence: 0,
                is_failing: false,
            }),
            synced_at_unix_seconds: unix_seconds().into(),
            request: AtomicU8::new(0),
            synced: Mutex::default(),
            failure: OnceLock::new(),
        }
    }

    pub(super) fn last_sync_unix_seconds(&self) -> u64 {
        self.synced_at_unix_seconds.load(Ordering::Relaxed)
    }

    /// Makes the writes that have been queued so far durable.
    pub(super) fn write_and_sync(&self) -> Result<()> {
        self.writes.write_all()?;
        self.sync_urgent_writes()
    }

    fn sync_urgent_writes(&self) -> Result<()> {
        if self.writes.size_bytes() > SMALL_SYNC_BYTES_MAX {
            self.small_syncs.store(0, Ordering::Relaxed);
        }
        self.writes.write_urgent()?;
        // The hint applies only to the current WAL segment.
        if self.syncs_often && self.small_syncs.fetch_add(1, Ordering::Relaxed) >= SMALL_SYNCS_MIN {
            self.store.expect_syncs();
        }
        let sequence = self.store.visible_sequence();
        let result = self.store.sync();
        match &result {
            Ok(()) => self.record_synced(sequence),
            // The store couldn't write its buffer and never reached the fsync, so it is safe to try again.
            Err(Error::DiskFull { .. }) => {}
            Err(why) => _ = self.failure.set(why.clone()),
        }
        result
    }

    /// Records, outside the store, that the writes up to `sequence` are durable, so that the node can detect if its
    /// store is replaced by an older copy. This comes before they are acknowledged. A failure only weakens the detection.
    fn record_synced(&self, sequence: u64) {
        let mark = &mut *self.mark.lock().expect(NOT_POISONED);
        mark.sequence = mark.sequence.max(sequence);
        let result = self
            .monitor
            .run(DiskOperation::Bookkeeping, &mark.name, || {
                mark.file
                    .record_sequence(mark.sequence)
                    .map_err(|why| Error::io(why.to_string()))
            });
        if let Err(why) = &result
            && !mark.is_failing
        {
            log(format_args!("cannot update the high-water mark: {why}"));
        }
        mark.is_failing = result.is_err();
        self.synced_at_unix_seconds
            .store(unix_seconds(), Ordering::Relaxed);
    }

    /// Handles a request. `BUSY` must be set.
    fn handle(&self, request: u8) {
        let started = Instant::now();
        if request & SYNC == 0 {
            // The host learns of an error from the queue.
            drop(self.writes.write_urgent());
        } else {
            let result = self.sync_urgent_writes();
            *self.synced.lock().expect(NOT_POISONED) = Some(result);
        }
        // Buffered writes, which nobody waits for, say nothing about the disk.
        if request & WAKE_HOST != 0 && started.elapsed() <= FAST_DISK_MAX {
            self.request.fetch_and(!BUSY, Ordering::AcqRel);
        }
    }
}

/// The event loop's handle to the threads. They don't keep the store open.
#[derive(Debug)]
pub(super) struct StorageThread {
    pub(super) storage: Arc<NodeStorage>,
    thread: Thread,
    /// When the thread last got a request, or had nothing to write.
    requested_at: Mono,
    /// When to repeat the host's fsync, which couldn't start because a write failed.
    retry_sync_at: Option<Mono>,
}

impl StorageThread {
    pub(super) fn start(storage: Arc<NodeStorage>, waker: Arc<Waker>) -> Result<Self> {
        let shared = Arc::downgrade(&storage);
        let thread = spawn_thread("storage", move || {
            while let Some(storage) = shared.upgrade() {
                if storage.request.load(Ordering::Acquire) & WRITE != 0 {
                    let request = storage.request.swap(BUSY, Ordering::AcqRel);
                    storage.handle(request);
                    if request & WAKE_HOST != 0 {
                        // If the wakeup fails, the event loop sees the result on its next tick.
                        drop(waker.wake());
                    }
                    // Entries are applied while the acknowledgments are on their way.
                    drop(storage.writes.write_all());
                } else {
                    drop(storage);
                    std::thread::park();
                }
            }
        })?;
        if !storage.syncs_often {
            let shared = Arc::downgrade(&storage);
            spawn_thread("fsync", move || {
                // The event loop learns of an error from the queue or from `failure`.
                while shared.upgrade().map(|it| it.write_and_sync()).is_some() {
                    std::thread::sleep(SYNC_EVERY);
                }
            })?;
        }
        Ok(Self {
            storage,
            thread,
            requested_at: Mono(0),
            retry_sync_at: None,
        })
    }

    /// Tells the host if its fsync has ended. Fails if the node must stop.
    pub(super) fn report_to(&mut self, host: &mut ShardHost) -> Result<()> {
        match self.storage.synced.lock().expect(NOT_POISONED).take() {
            Some(Ok(())) => host.synced(),
            Some(Err(why)) => {
                host.sync_is_delayed(why);
                self.retry_sync_at = Some(host.now().after(SYNC_EVERY));
            }
            None => {}
        }
        self.storage.failure.get().cloned().map_or(Ok(()), Err)
    }

    fn take_request(&mut self, host: &mut ShardHost, bytes: usize) -> Option<u8> {
        let (now, is_awaited) = (host.now(), self.storage.writes.take_request());
        let request = if core::mem::take(&mut host.output.wants_sync)
            || self.retry_sync_at.take_if(|at| *at <= now).is_some()
        {
            Some(WRITE | SYNC | WAKE_HOST)
        } else if is_awaited {
            Some(WRITE | WAKE_HOST)
        } else {
            let is_due = bytes > 0 && now.since(self.requested_at) >= WRITE_EVERY;
            (is_due || bytes >= DEFERRED_BYTES_MAX).then_some(WRITE)
        };
        if request.is_some() || bytes == 0 {
            self.requested_at = now;
        }
        request
    }

    /// Starts the work that the last poll has left. If `may_wait` is set, small writes to a fast disk are made on the
    /// calling thread. Returns whether that has happened, in which case the host must be polled again.
    pub(super) fn start_work(&mut self, host: &mut ShardHost, may_wait: bool) -> bool {
        let bytes = self.storage.writes.size_bytes();
        let Some(request) = self.take_request(host, bytes) else {
            return false;
        };
        let storage = &self.storage;
        let runs_here = may_wait
            && request & WAKE_HOST != 0
            && bytes < HANDOFF_BYTES_MIN
            && !storage.store.needs_room()
            && storage
                .request
                .compare_exchange(0, BUSY, Ordering::AcqRel, Ordering::Acquire)
                .is_ok();
        if runs_here {
            storage.handle(request);
        } else {
            storage.request.fetch_or(request, Ordering::AcqRel);
            self.thread.unpark();
        }
        runs_here
    }
}
