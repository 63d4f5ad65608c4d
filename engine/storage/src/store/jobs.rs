//! Schedules flush and compaction jobs. A job can be paused after any entry. Between steps it is parked in a queue
//! here, and the next thread to call `step` resumes it.

use core::fmt;
use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Condvar, Mutex, OnceLock, PoisonError};

use super::merge_job::{MergeJob, MergeProgress};
use super::view::SealedMemtable;
use super::{Store, lock};
use crate::cache::Listener;
use crate::compact::{
    CompactionPlan, PickState, Picker, RangeClaim, TABLE_BYTES, TableLevels, plan_range,
};
use crate::describe::{FileId, RunId};
use crate::{Error, Result};

/// The kinds of background job that a caller is willing to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JobKinds {
    /// Both flushes and compactions, with flushes taking priority.
    All,
    Flushes,
    Merges,
}

/// The store's flush and compaction scheduler: the jobs in progress, and the picker that chooses new compactions.
pub(super) struct Maintenance {
    picker: Arc<dyn Picker>,
    jobs: Mutex<Jobs>,
    /// Signaled whenever a thread finishes a step of a job.
    job_done: Condvar,
    listener: OnceLock<Listener>,
}

/// The flush and compaction jobs in progress, and the SSTables and key ranges they have reserved.
#[derive(Debug, Default)]
struct Jobs {
    /// Jobs that are paused between steps, in FIFO order.
    parked: VecDeque<MaintenanceJob>,
    /// The number of jobs that threads are currently running in `step`.
    running: usize,
    /// The SSTables that are inputs of a compaction in progress.
    busy: BTreeSet<FileId>,
    /// The output key ranges reserved by compactions in progress, each with the run ID allocated to that compaction.
    claims: Vec<(RunId, RangeClaim)>,
    /// Whether a flush is in progress. Memtables are flushed one at a time, oldest first.
    flushing: bool,
}

/// A flush or compaction in progress: the merge itself, and the destination of its output.
#[derive(Debug)]
pub(super) struct MaintenanceJob {
    pub(super) merge: MergeJob,
    pub(super) target: JobTarget,
}

/// The destination of a job's output SSTables.
#[derive(Clone, Debug)]
pub(super) enum JobTarget {
    /// The output goes to level 0 and replaces this sealed memtable.
    Flush(Arc<SealedMemtable>),
    Compact {
        plan: CompactionPlan,
        /// The run ID to use if the compaction's output needs a new sorted run.
        fresh: RunId,
    },
}

/// The outcome of trying to start a manual compaction of a key range.
#[expect(
    clippy::large_enum_variant,
    reason = "only one value is created per compaction, so its size doesn't matter"
)]
pub(super) enum RangeJob {
    /// No job is needed: either there is nothing to compact, or the plan only moved or dropped SSTables and is already
    /// done.
    Needless,
    /// The compaction can't start yet because a job in progress is using some of its SSTables.
    Blocked,
    Begun(MaintenanceJob),
}

impl Maintenance {
    pub(super) fn new(picker: Arc<dyn Picker>) -> Self {
        Self {
            picker,
            jobs: Mutex::default(),
            job_done: Condvar::new(),
            listener: OnceLock::new(),
        }
    }

    pub(super) fn set_listener(&self, listener: Listener) -> Result<()> {
        self.listener
            .set(listener)
            .map_err(|_| Error::invalid("a background pool or listener was already attached to this store: reopen the store to attach another"))
    }

    /// Notifies the listener, if there is one, that a flush or compaction may be due.
    pub(super) fn notify_listener(&self) {
        if let Some(listener) = self.listener.get() {
            listener();
        }
    }

    /// Returns whether any thread is currently running a flush or compaction.
    pub(super) fn has_running_job(&self) -> bool {
        lock(&self.jobs).running > 0
    }

    /// Blocks until another thread finishes a step of a job. Returns immediately if no job is running.
    pub(super) fn wait_for_job_step(&self) {
        let jobs = lock(&self.jobs);
        if jobs.running > 0 {
            drop(
                self.job_done
                    .wait(jobs)
                    .unwrap_or_else(PoisonError::into_inner),
            );
        }
    }

    /// If another thread is running a flush, blocks until any job finishes a step and returns true. Otherwise returns
    /// false immediately.
    pub(super) fn wait_for_step_if_flushing(&self) -> bool {
        let jobs = lock(&self.jobs);
        let is_running = jobs.flushing && !jobs.parked.iter().any(MaintenanceJob::is_flush);
        if is_running {
            drop(self.job_done.wait(jobs));
        }
        is_running
    }

    /// Returns a job for the caller to run, either by resuming a parked job or by starting a new one. Returns `None` if
    /// no work is available.
    pub(super) fn resume_or_start_job(
        &self,
        store: &Store,
        duty: JobKinds,
    ) -> Result<Option<MaintenanceJob>> {
        store.env.check_writable()?;
        loop {
            let mut jobs = lock(&self.jobs);
            // Flushes take priority, because writers stall on full memtables sooner than on too many level 0 runs.
            if duty != JobKinds::Merges
                && !jobs.flushing
                && let Some(sealed) = store.views.load().sealed.last().cloned()
            {
                jobs.flushing = true;
                jobs.running += 1;
                drop(jobs);
                return self.begin_flush(store, sealed).map(Some);
            }
            let parked = |flushes| jobs.parked.iter().position(|job| job.is_flush() == flushes);
            let next = match duty {
                JobKinds::All => parked(true).or_else(|| parked(false)),
                JobKinds::Flushes => parked(true),
                JobKinds::Merges => parked(false),
            };
            if let Some(job) = next.and_then(|at| jobs.parked.remove(at)) {
                jobs.running += 1;
                return Ok(Some(job));
            }
            if duty == JobKinds::Flushes {
                return Ok(None);
            }
            let picked =
                jobs.with_compaction_state(store, |levels, state| self.picker.pick(levels, state));
            let Some(plan) = picked.or_else(|| self.pick_compaction_for_scans(store, &jobs)) else {
                return Ok(None);
            };
            if let Some(job) = jobs.begin_compaction(store, plan)? {
                return Ok(Some(job));
            }
        }
    }

    /// Picks a compaction that is only needed to speed up scans, provided the accumulated scan debt covers its cost in
    /// bytes.
    fn pick_compaction_for_scans(&self, store: &Store, jobs: &Jobs) -> Option<CompactionPlan> {
        let debt = &store.env.scan_debt;
        let owed = debt.bytes();
        if owed == 0 {
            return None;
        }
        jobs.with_compaction_state(store, |levels, state| {
            let plan = self.picker.pick_for_scans(levels, state);
            let cost = match &plan {
                Some(plan @ CompactionPlan::Merge { .. }) => {
                    plan.tables(levels).map(|(_, table)| table.bytes).sum()
                }
                Some(_) => 0,
                // There is nothing left to compact, so clear the debt. Otherwise it would trigger compactions of runs
                // that are written later.
                None if state.busy.is_empty() => owed,
                None => 0,
            };
            (cost <= owed).then(|| debt.reduce(cost)).and(plan)
        })
    }

    fn begin_flush(&self, store: &Store, sealed: Arc<SealedMemtable>) -> Result<MaintenanceJob> {
        // A flush drops versions that newer ones shadow, so first fsync the WAL to make the memtable's newest write
        // visible to readers.
        let newest = sealed.memtable.sequence_max().unwrap_or(0);
        if store.visible_sequence() < newest
            && let Err(why) = store.commits.sync_to_sequence(store, newest)
        {
            let mut jobs = lock(&self.jobs);
            jobs.flushing = false;
            jobs.running -= 1;
            self.job_done.notify_all();
            return Err(why);
        }
        Ok(MaintenanceJob {
            merge: MergeJob::for_flush(store, &sealed),
            target: JobTarget::Flush(sealed),
        })
    }

    /// Starts a manual compaction that merges the SSTables overlapping `from..to`, if there are any, down to `level`.
    pub(super) fn begin_range_compaction(
        &self,
        store: &Store,
        from: &[u8],
        to: Option<&[u8]>,
        level: u8,
    ) -> Result<RangeJob> {
        let mut jobs = lock(&self.jobs);
        let plan = jobs.with_compaction_state(store, |levels, state| {
            let plan = plan_range(levels, from, to, level, TABLE_BYTES)?;
            Some((state.can_start_plan(levels, &plan), plan))
        });
        match plan {
            None => Ok(RangeJob::Needless),
            Some((false, _)) => Ok(RangeJob::Blocked),
            Some((true, plan)) => {
                let job = jobs.begin_compaction(store, plan)?;
                Ok(job.map_or(RangeJob::Needless, RangeJob::Begun))
            }
        }
    }

    /// Hands a job back to the scheduler after a step. An unfinished job is parked; a finished or failed job releases
    /// its reservations.
    pub(super) fn return_job_after_step(
        &self,
        store: &Store,
        job: MaintenanceJob,
        outcome: &Result<MergeProgress>,
    ) {
        let done = outcome.as_ref().map_or(true, |progress| progress.done);
        let mut jobs = lock(&self.jobs);
        jobs.running -= 1;
        if done {
            jobs.release_reservations(&job);
            drop(jobs);
            // Delete the output of a failed job, unless the store is poisoned. In that case a manifest edit that lists
            // these files may have reached the disk, so leave them for the next open to sort out.
            if outcome.is_err() && !store.env.is_poisoned() {
                job.merge.discard_outputs(store);
            }
        } else {
            jobs.parked.push_back(job);
            drop(jobs);
        }
        self.job_done.notify_all();
    }
}

impl Jobs {
    /// Calls `decide` with the current levels and the reservations of the jobs in progress, and returns its result.
    fn with_compaction_state<R>(
        &self,
        store: &Store,
        decide: impl FnOnce(&TableLevels, &PickState<'_>) -> R,
    ) -> R {
        let claims: Vec<RangeClaim> = self.claims.iter().map(|(_, claim)| claim.clone()).collect();
        let view = store.views.load();
        let levels = view.levels.map(|table| Arc::clone(table.meta()));
        let snapshots = store.snapshots.live_sequences();
        let state = PickState {
            busy: &self.busy,
            claims: &claims,
            now_ms: store.env.now_ms(),
            oldest_snapshot: snapshots
                .first()
                .copied()
                .unwrap_or_else(|| store.visible_sequence()),
        };
        decide(&levels, &state)
    }

    /// Starts a compaction job for `plan`. A plan that only moves or drops SSTables is applied immediately, and `None`
    /// is returned.
    fn begin_compaction(
        &mut self,
        store: &Store,
        plan: CompactionPlan,
    ) -> Result<Option<MaintenanceJob>> {
        if !matches!(plan, CompactionPlan::Merge { .. }) {
            store.tables.apply_trivial_plan(store, &plan)?;
            return Ok(None);
        }
        let view = store.views.load_full();
        let fresh = store.env.allocate_file_id();
        let merge = MergeJob::for_compaction(store, &view, &plan)?;
        self.busy.extend(plan.files());
        let picture = view.levels.map(|table| Arc::clone(table.meta()));
        self.claims
            .extend(plan.claim(&picture).map(|claim| (fresh, claim)));
        self.running += 1;
        Ok(Some(MaintenanceJob {
            merge,
            target: JobTarget::Compact { plan, fresh },
        }))
    }

    /// Releases the SSTables, key ranges or flush slot that `job` had reserved.
    fn release_reservations(&mut self, job: &MaintenanceJob) {
        match &job.target {
            JobTarget::Flush(_) => self.flushing = false,
            JobTarget::Compact { plan, fresh } => {
                for table in plan.files() {
                    self.busy.remove(&table);
                }
                self.claims.retain(|(run, _)| run != fresh);
            }
        }
    }
}

impl MaintenanceJob {
    fn is_flush(&self) -> bool {
        matches!(self.target, JobTarget::Flush(_))
    }

    /// Runs the job for about `budget_bytes` of input, and commits its output if the job finishes.
    pub(super) fn run_step_and_commit_if_done(
        &mut self,
        store: &Store,
        budget_bytes: u64,
    ) -> Result<MergeProgress> {
        let progress = self.merge.run_merge_step(store, budget_bytes)?;
        if progress.done {
            store.tables.commit_job_output(store, self)?;
        }
        Ok(progress)
    }
}

impl fmt::Debug for Maintenance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Upkeep")
            .field("picker", &self.picker)
            .field("jobs", &self.jobs)
            .finish_non_exhaustive()
    }
}
