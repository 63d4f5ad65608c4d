//! A simulated machine, with its disk, its clock and the node process that runs on it.

use core::time::Duration;
use std::collections::VecDeque;
use std::sync::Arc;

use kvorum_node::internal::copy_node_records;

use crate::base::id::OpId;
use crate::base::limits::DISK_QUEUE_MAX;
use crate::base::rng::Rng;
use crate::base::time::{Mono, Now, nanos};
use crate::clock::{MachineClock, MonotonicClock};
use crate::clusters::ClusterId;
use crate::counts::{FaultCounts, FaultKind};
use crate::event_queue::SimEvent;
use crate::machine_disk::MachineDisk;
use crate::node::{Disk, Node, Replica, Stats, StoreOp, StoreResult, StoreSwitches};
use crate::periodic_fsync::can_defer_fsync;
use crate::scrub::StoreHealth;
use crate::storage::internal::disable_wal;
use crate::storage::{Durability, Options, Step, Store};
use crate::storage_options::storage_options;
use crate::timers::Timers;
use crate::trace::{ShownRecord, StoreTracker};
use crate::vfs::{Unsynced, Vfs};
use crate::world::WorldConfig;
use crate::{Error, NodeId, Result};

/// The simulated latency of one disk read.
const DISK_READ: Duration = Duration::from_micros(20);
/// The minimum simulated latency of a write and its fsync.
const DISK_SYNC_MIN: Duration = Duration::from_micros(80);
/// The maximum simulated latency of a write and its fsync.
const DISK_SYNC_MAX: Duration = Duration::from_micros(300);

/// The number of writes between rounds of flush and compaction. If maintenance falls behind, the store throttles its
/// writers itself.
const MAINTENANCE_INTERVAL_WRITES: usize = 16;
/// The maximum number of flush or compaction steps in one maintenance round.
const MAINTENANCE_STEPS_MAX: usize = 4;

/// The in-memory state of one incarnation of a node, which is lost when the node crashes.
#[derive(Debug)]
pub(crate) struct HostProcess {
    pub(crate) node: Node,
    pub(crate) replica: Replica,
    pub(crate) timers: Timers,
    pub(crate) work: DiskWork,
    pub(crate) health: StoreHealth,
    /// How far the wall clock was ahead of the time that the node uses when that was last announced, in milliseconds.
    pub(crate) ignored_skew_ms: i64,
}

/// A node's pending disk operations. The disk runs all queued operations as one batch with a single fsync (group
/// commit). Operations that arrive during a batch wait for the next one.
#[derive(Debug, Default)]
pub(crate) struct DiskWork {
    /// The operations waiting for the next batch.
    pub(crate) queue: VecDeque<(OpId, StoreOp)>,
    /// The operations in the current batch, which have been applied but not yet fsynced.
    pub(crate) batch: Vec<AppliedStorageOp>,
    pub(crate) busy: bool,
    /// Whether the current batch is acknowledged without an fsync, because fsyncs are periodic.
    pub(crate) defers_fsync: bool,
    /// The time of the next periodic fsync, if acknowledged writes are waiting for one.
    pub(crate) fsync_due: Option<Mono>,
    /// The time that the current batch takes on a healthy disk.
    healthy_latency: Duration,
    /// The number of reads and fsyncs in the current batch, and the delay that a slow disk adds to each.
    calls: u32,
    pub(crate) delay: Duration,
    /// The number of queued operations that may modify the store.
    pub(crate) changes_queued: usize,
    /// The number of operations in the current batch that may modify the store.
    pub(crate) changes_under_way: usize,
}

impl DiskWork {
    pub(crate) fn is_fsync_due(&self, now: Mono) -> bool {
        self.fsync_due.is_some_and(|due| due <= now)
    }

    fn latency(&self) -> Duration {
        self.healthy_latency
            .saturating_add(self.delay.saturating_mul(self.calls))
    }

    /// Lowers the delay for the part of the current batch that would have taken `remaining`, and returns its new duration.
    pub(crate) fn reduce_delay(&mut self, delay: Duration, remaining: Duration) -> Duration {
        let before = u128::from(nanos(self.latency()).max(1));
        self.delay = delay;
        let scaled = u128::from(nanos(remaining)) * u128::from(nanos(self.latency())) / before;
        u64::try_from(scaled).map_or(remaining, Duration::from_nanos)
    }

    /// Returns the number of queued or running operations that may modify the store.
    pub(crate) fn pending_write_count(&self) -> usize {
        self.changes_queued + self.changes_under_way
    }
}

/// Whether a storage operation may modify the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DiskEffect {
    Nothing,
    Maybe,
}

/// A storage operation that has been applied, with the result to report when its batch completes.
#[derive(Debug)]
pub(crate) struct AppliedStorageOp {
    pub(crate) op: OpId,
    pub(crate) result: StoreResult,
    pub(crate) disk: Disk,
}

#[derive(Debug)]
pub(crate) struct Host {
    pub(crate) id: NodeId,
    pub(crate) cluster: ClusterId,
    pub(crate) incarnation: u32,
    /// The topology epoch in which the node was last observed.
    pub(crate) epoch: u64,
    pub(crate) process: Option<Box<HostProcess>>,
    pub(crate) operations: u64,
    /// The statistics accumulated by the node's previous incarnations.
    pub(crate) past: Stats,
    pub(crate) clock: MachineClock,
    pub(crate) mono: MonotonicClock,
    pub(crate) disk: MachineDisk,
    /// The time at which the node's pause ends, if it is paused. `waiting` holds the events queued until then.
    pub(crate) paused_until: Option<Mono>,
    pub(crate) waiting: VecDeque<SimEvent>,
    /// Whether a crash or a failed fsync has ever lost writes that were waiting for a periodic fsync.
    pub(crate) has_lost_unsynced_writes: bool,
    /// Whether the last round of flush and compaction failed.
    maintenance_failing: bool,
    /// The number of writes since the last round of flush and compaction.
    writes_since_maintenance: usize,
    rng: Rng,
    options: Options,
    pub(crate) switches: StoreSwitches,
}

impl Host {
    pub(crate) fn new(
        id: NodeId,
        cluster: ClusterId,
        rng: Rng,
        disk: MachineDisk,
        config: &WorldConfig,
    ) -> Self {
        Self {
            id,
            cluster,
            incarnation: 0,
            epoch: 0,
            process: None,
            operations: 0,
            past: Stats::default(),
            clock: MachineClock::default(),
            mono: MonotonicClock::default(),
            disk,
            paused_until: None,
            waiting: VecDeque::new(),
            has_lost_unsynced_writes: false,
            maintenance_failing: false,
            writes_since_maintenance: 0,
            rng,
            options: storage_options(config, id),
            switches: config.settings.switches,
        }
    }

    pub(crate) fn now(&self, mono: Mono) -> Now {
        Now {
            mono: self.mono.reading_at(mono),
            wall: self.clock.wall(mono),
        }
    }

    /// Opens the store on this machine's disk.
    pub(crate) fn open_store(&self) -> Result<Store> {
        self.open_store_on_disk(self.disk.vfs())
    }

    /// Opens the store on a copy of the disk, to show what a restart would find. Recovery truncates torn WAL tails, so
    /// using a copy keeps the real disk unchanged.
    pub(crate) fn open_store_copy(&self) -> Result<Store> {
        self.open_store_on_disk(Arc::new(self.disk.copy_to_memory()?))
    }

    fn open_store_on_disk(&self, disk: Arc<dyn Vfs>) -> Result<Store> {
        let mut store = Store::open(disk, self.options.clone()).map_err(|why| match why {
            Error::Corruption { detail } => {
                Error::corruption(format!("the disk of {}: {detail}", self.id))
            }
            Error::Io { detail } => Error::io(format!("the disk of {}: {detail}", self.id)),
            other => other,
        })?;
        if !self.switches.has_wal {
            disable_wal(&mut store);
            store.write(&self.disk.node_records, Durability::Os)?;
        }
        Ok(store)
    }

    /// Increments the node's incarnation number and returns the new value.
    pub(crate) fn increment_incarnation(&mut self) -> Result<u32> {
        self.incarnation = self.disk.allocate_incarnation(self.incarnation)?;
        Ok(self.incarnation)
    }

    /// Simulates a power failure. Data that was not fsynced may be lost or torn. A batch in progress is treated as
    /// fully written but not yet fsynced. Writes that are waiting for a periodic fsync are all lost, because an
    /// operating system keeps dirty pages in memory for many seconds.
    pub(crate) fn crash(&mut self, counts: &mut FaultCounts) {
        let unsynced = match self.process.take_if(|it| it.work.fsync_due.is_some()) {
            Some(_) => Unsynced::Percent(0),
            None => Unsynced::Random,
        };
        self.has_lost_unsynced_writes |= unsynced != Unsynced::Random;
        if let Some(process) = self.process.take_if(|_| !self.switches.has_wal) {
            // A node that can't read its records restarts like one that lost its disk.
            self.disk.node_records = copy_node_records(&process.replica).unwrap_or_default();
        }
        if let Some(process) = self.process.take()
            && process
                .work
                .batch
                .iter()
                .any(|done| done.disk == Disk::Dirty)
        {
            self.disk.lose_power();
            // Push the batch's bytes to the disk. The fsync itself fails, and there is no node left to report that to.
            let _ = process.replica.store().sync();
        }
        let bytes_lost = self.disk.crash(unsynced, &mut self.rng);
        counts.add(FaultKind::BytesLost, bytes_lost);
        self.paused_until = None;
        self.maintenance_failing = false;
    }

    /// Queues a storage operation for the next batch. Returns false if the queue is full.
    pub(crate) fn queue_storage_op(
        &mut self,
        op: OpId,
        store_op: StoreOp,
        changes: DiskEffect,
    ) -> bool {
        let Some(process) = self.process.as_mut() else {
            return true;
        };
        if process.work.queue.len() >= DISK_QUEUE_MAX {
            return false;
        }
        self.operations += 1;
        process.work.changes_queued += usize::from(changes == DiskEffect::Maybe);
        process.work.queue.push_back((op, store_op));
        true
    }

    /// Applies all queued operations as one batch, and returns the simulated time until the batch completes. Returns
    /// `None` if the queue is empty or the disk is busy. If the run is recorded, `tracker` gets the new WAL records.
    /// `observe` is called after each operation.
    pub(crate) fn start_storage_batch(
        &mut self,
        counts: &mut FaultCounts,
        mut tracker: Option<&mut StoreTracker>,
        mut observe: impl FnMut(OpId, &Replica),
    ) -> Option<Duration> {
        let HostProcess { replica, work, .. } = &mut **self.process.as_mut()?;
        if work.busy || work.queue.is_empty() {
            return None;
        }
        work.busy = true;
        work.changes_under_way = core::mem::take(&mut work.changes_queued);
        let (mut reads, mut dirty) = (0, Disk::Clean);
        // A disk that is about to fail must report that to the writes themselves.
        work.defers_fsync = self.switches.has_wal
            && !self.switches.fsync_every.is_zero()
            && !self.disk.rejects_writes();
        for (op, store_op) in work.queue.drain(..) {
            let can_defer = can_defer_fsync(&store_op);
            let before = tracker.is_some().then(|| {
                (
                    ShownRecord::from_op(&store_op),
                    replica.store().visible_sequence(),
                )
            });
            let (result, disk) = replica.execute(store_op);
            observe(op, replica);
            work.defers_fsync &= can_defer || disk == Disk::Clean;
            if let (Some(tracker), Some((record, sequence))) = (&mut tracker, before)
                && replica.store().visible_sequence() > sequence
            {
                tracker.record_append(self.id, record, replica.store().visible_sequence());
            }
            if let StoreResult::Failed(error) | StoreResult::Undurable(error) = &result
                && let Some(kind) = self.disk.fault_causing_error(error)
            {
                counts.increment(kind);
            }
            match disk {
                Disk::Dirty if self.switches.has_wal => dirty = Disk::Dirty,
                // Without a WAL, a write waits only for the read of the key's current version.
                Disk::Clean | Disk::Dirty => reads += 1,
            }
            work.batch.push(AppliedStorageOp { op, result, disk });
        }
        let mut takes = DISK_READ * reads;
        let mut calls = if self.switches.has_sstables { reads } else { 0 };
        let slow = self.disk.extra_latency();
        if dirty == Disk::Dirty && !work.defers_fsync {
            let (low, high) = (nanos(DISK_SYNC_MIN), nanos(DISK_SYNC_MAX));
            takes += Duration::from_nanos(self.rng.between(low, high));
            calls += 1;
        }
        if !slow.is_zero() {
            counts.add(FaultKind::DiskSlow, u64::from(calls));
        }
        (work.healthy_latency, work.calls, work.delay) = (takes, calls, slow);
        Some(work.latency())
    }

    /// Fsyncs the store when a batch completes, which makes the batch's changes durable.
    pub(crate) fn sync_store(&mut self, counts: &mut FaultCounts) -> Result<()> {
        let process = self.process.as_mut().ok_or(Error::Closed)?;
        if !self.switches.has_wal {
            // There is nothing to fsync, but the replica must release its snapshot so that compaction can drop old versions.
            return process.replica.sync();
        }
        if self.disk.has_lying_fsync() {
            counts.increment(FaultKind::DiskLie);
        }
        let has_unsynced_writes = process.work.fsync_due.take().is_some();
        process.replica.sync().inspect_err(|error| {
            self.has_lost_unsynced_writes |= has_unsynced_writes;
            if let Some(kind) = self.disk.fault_causing_error(error) {
                counts.increment(kind);
            }
        })?;
        process.health.synced_sequence = process.replica.store().visible_sequence();
        Ok(())
    }

    /// Counts `changes` more writes, and runs flush and compaction once enough have accumulated. Returns an error only
    /// when maintenance first starts to fail. The writes themselves are already durable, so the error must not be
    /// reported as their result.
    pub(crate) fn run_maintenance_if_due(
        &mut self,
        changes: usize,
        counts: &mut FaultCounts,
    ) -> Option<Error> {
        self.writes_since_maintenance += changes;
        if self.writes_since_maintenance < MAINTENANCE_INTERVAL_WRITES {
            return None;
        }
        self.writes_since_maintenance = 0;
        let process = self.process.as_mut()?;
        for _ in 0..MAINTENANCE_STEPS_MAX {
            match process.replica.maintain() {
                Ok(Step::Worked { .. }) => {}
                Ok(Step::Idle | Step::Busy) => break,
                Err(error) => {
                    if let Some(kind) = self.disk.fault_causing_error(&error) {
                        counts.increment(kind);
                    }
                    let is_first_failure = !core::mem::replace(&mut self.maintenance_failing, true);
                    return is_first_failure.then_some(error);
                }
            }
        }
        self.maintenance_failing = false;
        None
    }
}
