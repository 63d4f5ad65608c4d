//! The part of a [`Recording`](super::Recording) that follows the replicas of a leader-based cluster.
//!
//! Every partition has its own limits within a segment, and so do elections and log changes. A busy partition therefore
//! can't crowd out a quiet one, and a thousand writes can't crowd out the election that follows them.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::id::NodeId;
use crate::base::time::Mono;
use crate::node::{HostedReplica, PartitionId, describe_entry};
use crate::replication::{GroupRole, HardState, LogPosition};

/// The number of initial partitions that a recording follows even if no tracked key belongs to them.
const UNUSED_ROOTS_MAX: u16 = 8;
/// The number of followed partitions above which only those of tracked keys are added.
const FOLLOWED_PARTITIONS_MAX: usize = 16;
/// The number of entries at the end of each log that a recording keeps.
const LOG_TAIL_ENTRIES_MAX: u64 = 16;
/// The maximum number of changes to one partition's logs in one segment. The same limit applies to changes of roles.
const TAKE_REPLICA_CHANGES_MAX: usize = 128;
/// The maximum number of messages of each type that one node sends about one partition in one segment.
const TAKE_GROUP_MESSAGES_MAX: usize = 24;

/// A change to one replica of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReplicaChange {
    /// The number of [frames](super::Recording::frames) that precede this change.
    pub frames_before: usize,
    /// The virtual time of the change.
    pub at: Mono,
    /// The node that hosts the replica.
    pub node: NodeId,
    /// The partition.
    pub partition: PartitionId,
    /// The replica's new state, or `None` if the node has deleted or lost the replica.
    pub state: Option<ReplicaSight>,
    /// The position and description of each entry from [`ReplicaSight::first`] onward that the replica's previous state
    /// didn't include.
    pub entries: Vec<(LogPosition, String)>,
}

/// A replica's role and the extent of its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReplicaSight {
    /// The replica's role, or `None` while it isn't running.
    pub role: Option<GroupRole>,
    /// The term and the vote.
    pub hard: HardState,
    /// The number of voters in the group, or 0 if the replica is still waiting for its first snapshot.
    pub voters: usize,
    /// The highest index that the replica knows to be committed.
    pub commit: u64,
    /// The last compacted entry.
    pub base: LogPosition,
    /// The last entry.
    pub last: LogPosition,
}

impl ReplicaSight {
    fn from_replica(replica: &HostedReplica<'_>) -> Self {
        let (status, log) = (replica.replicator.status(), replica.replicator.log());
        Self {
            role: Some(status.role),
            hard: status.hard,
            voters: replica.replicator.config().0.voters.len(),
            commit: status.commit,
            base: log.base(),
            last: log.last(),
        }
    }

    /// Returns the index of the first entry that the recording keeps. It keeps only the end of a long log.
    #[must_use]
    pub fn first(&self) -> u64 {
        let omitted = self.last.index.saturating_sub(LOG_TAIL_ENTRIES_MAX);
        omitted.max(self.base.index) + 1
    }
}

/// What a message about one partition says, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupCaption {
    /// The partition.
    pub partition: PartitionId,
    /// A short label for the message's arrow.
    pub label: &'static str,
    /// A phrase that completes "n1 sends n2", such as `a vote request for term 2`.
    pub phrase: String,
    /// The term of the election, if the message requests or grants a vote.
    pub ballot: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum GroupQuota {
    Roles,
    Logs,
    Messages(NodeId, &'static str),
}

/// Records the changes to the replicas of the followed partitions.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicaTracker {
    pub(super) changes: Vec<ReplicaChange>,
    followed: BTreeSet<PartitionId>,
    /// The last recorded state of each replica, and the positions of its recorded entries.
    latest: BTreeMap<(NodeId, PartitionId), (ReplicaSight, Vec<LogPosition>)>,
    /// The number of items of each kind in the current segment.
    counts: BTreeMap<(PartitionId, GroupQuota), usize>,
}

/// The time of a change, and the number of frames that precede it.
pub(super) type ChangePlace = (Mono, usize);

impl ReplicaTracker {
    pub(super) fn end_segment(&mut self) {
        self.counts.clear();
    }

    fn try_use_quota(&mut self, partition: PartitionId, quota: GroupQuota, most: usize) -> bool {
        let count = self.counts.entry((partition, quota)).or_default();
        *count += 1;
        *count <= most
    }

    pub(crate) fn is_tracking(&self, partition: PartitionId) -> bool {
        self.followed.contains(&partition)
    }

    pub(super) fn try_admit_message(
        &mut self,
        partition: PartitionId,
        from: NodeId,
        label: &'static str,
    ) -> bool {
        let quota = GroupQuota::Messages(from, label);
        self.try_use_quota(partition, quota, TAKE_GROUP_MESSAGES_MAX)
    }

    /// Returns whether `leader` leads a followed partition of which `follower` has a replica.
    pub(super) fn is_leader_of(&self, leader: NodeId, follower: NodeId) -> bool {
        self.partitions_hosted_by(leader).any(|partition| {
            self.latest[&(leader, partition)].0.role == Some(GroupRole::Leader)
                && self.latest.contains_key(&(follower, partition))
        })
    }

    /// Returns the partitions of which `node` had a replica when it was last recorded.
    pub(crate) fn partitions_hosted_by(&self, node: NodeId) -> impl Iterator<Item = PartitionId> {
        let onward = self.latest.range((node, PartitionId::default())..);
        onward.map_while(move |((host, partition), _)| (*host == node).then_some(*partition))
    }

    /// Records `replica` if it has changed. `key_points` are the points of the tracked keys in the hash space.
    pub(super) fn record_if_changed(
        &mut self,
        (at, frames_before): ChangePlace,
        replica: &HostedReplica<'_>,
        key_points: &[PartitionId],
    ) {
        let (node, partition) = (replica.id.node, replica.range.id);
        if !self.is_tracking(partition) {
            let has_room =
                partition.root < UNUSED_ROOTS_MAX && self.followed.len() < FOLLOWED_PARTITIONS_MAX;
            if !has_room && !key_points.iter().any(|point| replica.range.covers(*point)) {
                return;
            }
            self.followed.insert(partition);
        }
        let state = ReplicaSight::from_replica(replica);
        let quota = match self.latest.get(&(node, partition)) {
            Some((old, _)) if *old == state => return,
            Some((old, _)) if (old.role, old.hard) == (state.role, state.hard) => GroupQuota::Logs,
            _ => GroupQuota::Roles,
        };
        if !self.try_use_quota(partition, quota, TAKE_REPLICA_CHANGES_MAX) {
            return;
        }
        let tail = || replica.replicator.log().after(state.first() - 1);
        let positions = tail().map(|entry| entry.position).collect();
        let old = self.latest.insert((node, partition), (state, positions));
        let known = old.map(|(_, positions)| positions).unwrap_or_default();
        let added = tail().filter(|entry| !known.contains(&entry.position));
        self.changes.push(ReplicaChange {
            frames_before,
            at,
            node,
            partition,
            state: Some(state),
            entries: added
                .map(|entry| (entry.position, describe_entry(entry)))
                .collect(),
        });
    }

    /// Records that a replica has stopped running. Its log stays in view, unless the replica `is_gone` from the disk.
    pub(super) fn record_replica_stopped(
        &mut self,
        (at, frames_before): ChangePlace,
        (node, partition): (NodeId, PartitionId),
        is_gone: bool,
    ) {
        let Some((state, _)) = self.latest.get_mut(&(node, partition)) else {
            return;
        };
        let was_running = state.role.take().is_some();
        let state = (!is_gone).then_some(*state);
        if is_gone {
            self.latest.remove(&(node, partition));
        }
        if is_gone || was_running {
            self.changes.push(ReplicaChange {
                frames_before,
                at,
                node,
                partition,
                state,
                entries: Vec::new(),
            });
        }
    }
}
