//! The counterpart of the live server's storage thread. It does one thing at a time, so a slow fsync holds up the writes
//! behind it, and a crash loses them.

use core::mem::take;
use std::sync::Arc;

use kvorum::Result;
use kvorum::base::rng::Rng;
use kvorum::storage::Store;
use kvorum_keyspace::shard::WriteQueue;

/// The interval at which writes that nobody waits for are made, and failed ones are repeated.
const WRITE_EVERY_MS: u64 = 50;
const SYNC_RETRY_MS: u64 = 1000;
/// One in this many writes takes a millisecond, so that the host also sees a queue that is partly written.
const SLOW_WRITE_ONE_IN: u64 = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StorageStep {
    MakeRoom,
    Write,
    Sync,
}

#[derive(Debug)]
pub(super) struct SimStorage {
    store: Arc<Store>,
    pub(super) writes: Arc<WriteQueue>,
    /// The step in progress, and the time at which it ends.
    step: Option<(StorageStep, u64)>,
    /// When the host's fsync can start.
    pub(super) sync_at_ms: Option<u64>,
    write_at_ms: u64,
    is_awaited: bool,
    /// The result of the host's fsync.
    pub(super) synced: Option<Result<()>>,
}

impl SimStorage {
    pub(super) fn new(store: &Arc<Store>) -> Self {
        Self {
            store: Arc::clone(store),
            writes: Arc::new(WriteQueue::new(store)),
            step: None,
            sync_at_ms: None,
            write_at_ms: 0,
            is_awaited: false,
            synced: None,
        }
    }

    /// Does the work that is due, and returns whether the host must be polled. An fsync takes up to `sync_ms`.
    pub(super) fn advance_to(
        &mut self,
        now_ms: u64,
        sync_ms: u64,
        skips_fsync: bool,
        rng: &mut Rng,
    ) -> bool {
        let mut wakes = false;
        self.is_awaited |= self.writes.take_request();
        loop {
            let wants_sync = self.sync_at_ms.is_some_and(|at| at <= now_ms);
            let (step, ends_ms) = match self.step {
                Some(step) => step,
                None if wants_sync && !self.writes.has_urgent_writes() => {
                    wakes |= take(&mut self.is_awaited);
                    // Any entries are applied right after the fsync.
                    self.write_at_ms = now_ms;
                    (StorageStep::Sync, now_ms + rng.below(sync_ms + 1))
                }
                None if self.writes.size_bytes() == 0 => {
                    // An instant disk delays no write, so that a test can inspect the store.
                    self.write_at_ms = now_ms + sync_ms.min(1) * WRITE_EVERY_MS;
                    return wakes | take(&mut self.is_awaited);
                }
                None if !wants_sync && !self.is_awaited && now_ms < self.write_at_ms => {
                    return wakes;
                }
                // Making room takes several fsyncs.
                None if self.store.needs_room() => {
                    (StorageStep::MakeRoom, now_ms + rng.below(3 * sync_ms + 1))
                }
                None => (
                    StorageStep::Write,
                    now_ms + u64::from(sync_ms > 0 && rng.below(SLOW_WRITE_ONE_IN) == 0),
                ),
            };
            self.step = (now_ms < ends_ms).then_some((step, ends_ms));
            if self.step.is_some() {
                return wakes;
            }
            if step == StorageStep::MakeRoom {
                // If the failure matters, the write reports it too.
                drop(self.store.make_room());
            }
            let result = match step {
                StorageStep::MakeRoom | StorageStep::Write => self.writes.write_next(),
                StorageStep::Sync if skips_fsync => Ok(()),
                StorageStep::Sync => self.store.sync(),
            };
            if result.is_err() {
                (self.write_at_ms, self.is_awaited, wakes) = (now_ms + WRITE_EVERY_MS, false, true);
            }
            if step == StorageStep::Sync || wants_sync && result.is_err() {
                self.sync_at_ms = result.is_err().then_some(now_ms + SYNC_RETRY_MS);
                (self.synced, wakes) = (Some(result), true);
            }
        }
    }
}
