//! The part of a [`Recording`](super::Recording) that follows the election timers of a leader-based cluster.
//!
//! Every heartbeat restarts a timer, so timers have their own limits and never crowd out other changes.

use std::collections::BTreeMap;

use super::replicas::ChangePlace;
use crate::base::id::NodeId;
use crate::base::time::Mono;
use crate::node::PartitionId;

/// The maximum number of times that one replica's timer is recorded in one segment.
const TAKE_TIMER_CHANGES_MAX: usize = 128;
/// The number of recorded changes above which no more timers are recorded.
const TIMER_CHANGES_MAX: usize = 1 << 13;

/// A restart or a stop of one replica's election timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ElectionTimerChange {
    /// The number of [frames](super::Recording::frames) that precede this change.
    pub frames_before: usize,
    /// The virtual time of the change.
    pub at: Mono,
    /// The node that hosts the replica.
    pub node: NodeId,
    /// The partition.
    pub partition: PartitionId,
    /// The virtual time at which the timer expires. The replica notices that on its next tick. This is `None` if the
    /// timer isn't running, or if the recording has no room to follow it.
    pub deadline: Option<Mono>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ElectionTimerTracker {
    pub(super) changes: Vec<ElectionTimerChange>,
    /// The last recorded deadline of each replica, and the number of its changes in the current segment.
    latest: BTreeMap<(NodeId, PartitionId), (Option<Mono>, usize)>,
}

impl ElectionTimerTracker {
    pub(super) fn end_segment(&mut self) {
        self.latest.values_mut().for_each(|(_, count)| *count = 0);
    }

    /// Records a replica's deadline if it has changed. Past a limit, the timer is recorded as stopped, because an
    /// outdated deadline would look like a timeout.
    pub(super) fn record_deadline_if_changed(
        &mut self,
        (at, frames_before): ChangePlace,
        (node, partition): (NodeId, PartitionId),
        deadline: Option<Mono>,
    ) {
        let (recorded, count) = self.latest.entry((node, partition)).or_default();
        if *recorded == deadline {
            return;
        }
        let has_room = *count < TAKE_TIMER_CHANGES_MAX && self.changes.len() < TIMER_CHANGES_MAX;
        let deadline = deadline.filter(|_| has_room);
        if *recorded != deadline {
            (*recorded, *count) = (deadline, *count + 1);
            self.changes.push(ElectionTimerChange {
                frames_before,
                at,
                node,
                partition,
                deadline,
            });
        }
    }
}
