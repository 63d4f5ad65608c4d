//! Periodic fsync, as in Cassandra's default commit log. A replica acknowledges a write as soon as it has appended it
//! to the WAL, so a power failure loses the writes since the last fsync.
//!
//! Only plain data and hints wait. Paxos and the node's own records are fsynced at once, because the protocols are
//! unsafe if a node forgets them. They share the WAL with the data, so their fsync also covers the waiting writes.

use core::time::Duration;

use crate::NodeId;
use crate::base::time::{Mono, nanos};
use crate::event_queue::SimEvent;
use crate::node::StoreOp;
use crate::world::World;

/// Returns whether `op` can be acknowledged before its fsync.
pub(crate) fn can_defer_fsync(op: &StoreOp) -> bool {
    matches!(
        op,
        StoreOp::Write { .. }
            | StoreOp::Update { .. }
            | StoreOp::Remove { .. }
            | StoreOp::Merge(_)
            | StoreOp::MergeOne(..)
            | StoreOp::Overwrite(_)
            | StoreOp::Hint { .. }
            | StoreOp::DropHints { .. }
    )
}

/// Returns the first multiple of `interval` after `now`.
pub(crate) fn next_fsync_time(now: Mono, interval: Duration) -> Mono {
    let interval_ns = nanos(interval).max(1);
    now.after(Duration::from_nanos(interval_ns - now.0 % interval_ns))
}

impl World {
    /// Schedules an fsync for the writes that a node has just acknowledged, unless one is scheduled already.
    pub(crate) fn schedule_periodic_fsync(&mut self, node: NodeId) {
        let Some(host) = self.hosts.get_mut(node) else {
            return;
        };
        let Some(process) = host.process.as_mut() else {
            return;
        };
        let due = next_fsync_time(self.now, host.switches.fsync_every);
        if process.work.fsync_due.is_none() {
            process.work.fsync_due = Some(due);
            self.event_queue.push(due, SimEvent::Fsync { node });
        }
    }

    /// Runs a node's periodic fsync as an empty batch. If the disk is busy, the batch in progress ends with it instead.
    pub(crate) fn run_periodic_fsync(&mut self, node: NodeId) {
        let now = self.now;
        let Some(host) = self.hosts.get(node) else {
            return;
        };
        let work = host.process.as_ref().map(|process| &process.work);
        if work.is_some_and(|work| !work.busy && work.is_fsync_due(now)) {
            self.complete_disk_batch(node, host.incarnation);
        }
    }
}
