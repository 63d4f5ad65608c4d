//! Runs a node's queued storage operations in batches, with one fsync per batch (group commit).

use core::time::Duration;
use std::time::Instant;

use kvorum::base::id::OpId;
use kvorum::live::Pool;
use kvorum::node::{Disk, Replica, StoreOp, StoreResult};
use kvorum::{Error, Result};

use super::log;
use super::refill::PendingRefill;
use crate::cluster::{HighWaterFile, SyncWhen};

const SYNC_EVERY: Duration = Duration::from_secs(1);
/// A full disk is logged again only after this long without a rejected write.
const FULL_LOG_PAUSE: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub(super) struct LiveDisk {
    pool: Option<Pool>,
    replica: Replica,
    when: SyncWhen,
    mark: HighWaterFile,
    is_mark_failing: bool,
    refill: Option<PendingRefill>,
    /// The deadline for the next fsync, if there are unsynced writes.
    pub(super) sync_due: Option<Instant>,
    /// The pending storage operations. The node's limit on operations in progress bounds this queue.
    pub(super) queue: Vec<(OpId, StoreOp)>,
    pub(super) syncs: u64,
    /// When the store last rejected a write because the disk was full.
    pub(super) last_full: Option<Instant>,
}

impl LiveDisk {
    pub(super) fn new(
        replica: Replica,
        pool: Pool,
        when: SyncWhen,
        mark: HighWaterFile,
        refill: Option<PendingRefill>,
    ) -> Self {
        Self {
            pool: Some(pool),
            replica,
            when,
            mark,
            is_mark_failing: false,
            refill,
            sync_due: None,
            queue: Vec::new(),
            syncs: 0,
            last_full: None,
        }
    }

    /// Runs the queued operations, fsyncs if needed, and appends their results to `done`.
    ///
    /// # Errors
    /// Fails if the disk has failed. The caller must not deliver any results in that case, because only recovery after
    /// a restart can tell which writes are durable.
    pub(super) fn run_queued(&mut self, done: &mut Vec<(OpId, StoreResult)>) -> Result<()> {
        let (mut has_changed, mut is_refilled) = (false, false);
        for (id, op) in self.queue.drain(..) {
            if let Some(refill) = &mut self.refill {
                refill.salvage_if_needed_before(&op, &mut self.replica)?;
            }
            let ends_refill = PendingRefill::is_completed_by(&op);
            let (result, disk) = self.replica.execute(op);
            is_refilled |= ends_refill && matches!(result, StoreResult::Done);
            if let StoreResult::Failed(why) | StoreResult::Undurable(why) = &result
                && self.replica.store().is_poisoned()
            {
                return Err(Error::clone(why));
            }
            if let StoreResult::Failed(why @ Error::DiskFull { .. }) = &result {
                let before = self.last_full.replace(Instant::now());
                if before.is_none_or(|at| at.elapsed() > FULL_LOG_PAUSE) {
                    log(format_args!("rejecting writes: {why}"));
                }
            }
            has_changed |= disk == Disk::Dirty;
            done.push((id, result));
        }
        let is_due = match (self.when, self.sync_due) {
            (SyncWhen::Always, _) => {
                self.replica.store().expect_syncs();
                has_changed
            }
            (SyncWhen::EverySecond, Some(due)) => due <= Instant::now(),
            (SyncWhen::EverySecond, None) => {
                self.sync_due = has_changed.then(|| Instant::now() + SYNC_EVERY);
                false
            }
        };
        if is_due || is_refilled {
            self.replica.sync()?;
            (self.sync_due, self.syncs) = (None, self.syncs + 1);
        }
        if has_changed {
            self.advance_high_water_mark();
        }
        if let Some(refill) = self.refill.take_if(|_| is_refilled) {
            refill.files.finish_refill()?;
        }
        Ok(())
    }

    /// Records the latest write outside the store before it is acknowledged, so that any older copy of the store is
    /// detected. A failure only weakens that detection, so the node keeps serving.
    fn advance_high_water_mark(&mut self) {
        let result = self
            .mark
            .record_sequence(self.replica.store().visible_sequence());
        if let Err(why) = &result
            && !self.is_mark_failing
        {
            log(format_args!("cannot update the high-water mark: {why}"));
        }
        self.is_mark_failing = result.is_err();
    }

    pub(super) fn close(&mut self) -> Result<()> {
        self.pool = None;
        self.replica.store().close()?;
        let synced = self.mark.sync();
        synced.map_err(|why| Error::io(format!("cannot sync the high-water mark: {why}")))
    }
}
