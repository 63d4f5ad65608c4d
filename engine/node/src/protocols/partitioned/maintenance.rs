//! A leader's background work: removing expired keys, splitting, moving replicas and spreading leaders.
//!
//! A replica moves in four steps, each a committed membership change (Ongaro 2014, section 4.2.1):
//!
//! ```text
//!  the new node creates an empty replica -> add it as a learner -> promote it once caught up -> remove the old voter
//! ```
//!
//! The leader keeps no plan. On every tick, it compares the members with the assigned nodes and takes the next step, so a
//! new leader continues where the last one stopped.

use core::time::Duration;

use kvorum_replication::{GroupConfig, Payload, ReplicaId, ReplicatedLog};

use super::PartitionIo;
use super::group::HostedGroup;
use crate::base::mutant::Mutant;
use crate::messages::PartitionPacket;
use crate::types::{LogCommand, PartitionRange, ReplicationMode};

/// How long a Raft leader stays in office before it hands leadership back to the partition's preferred leader. The delay
/// keeps a node that restarts repeatedly from causing an election each time.
const LEADER_TENURE_MIN: Duration = Duration::from_secs(10);
/// The interval over which a leader measures the request rate.
const TRAFFIC_WINDOW: Duration = Duration::from_secs(1);
/// The smallest share of the requests that each half of a hot partition must get. Splitting doesn't help a single hot key.
const HALF_TRAFFIC_PERCENT_MIN: u64 = 20;
/// The maximum number of committed entries that a replica can lack and still count as caught up.
const CAUGHT_UP_LAG_MAX: u64 = 64;

impl HostedGroup {
    pub(super) fn run_leader_maintenance(&mut self, io: &mut PartitionIo<'_>) {
        if self.leadership.is_some() {
            self.propose_expiry_if_due(io);
            self.split_if_large_or_hot(io);
            self.move_replicas_toward_assignment(io);
        }
    }

    fn split_if_large_or_hot(&mut self, io: &PartitionIo<'_>) {
        let (settings, now) = (&io.shared.settings, io.cx.now.mono);
        let Some(leadership) = &mut self.leadership else {
            return;
        };
        let is_large = settings.split_bytes > 0
            && self.machine.bytes > settings.split_bytes
            && self.machine.keys > 1;
        let mut is_hot = false;
        let window = now.since(leadership.counted_since);
        if window >= TRAFFIC_WINDOW {
            let [lower, upper] = core::mem::take(&mut leadership.traffic);
            leadership.counted_since = now;
            let rate = u128::from(lower + upper) * 1_000 / window.as_millis();
            is_hot = settings.split_rate > 0
                && rate > u128::from(settings.split_rate)
                && lower.min(upper) * 100 >= (lower + upper) * HALF_TRAFFIC_PERCENT_MIN;
        }
        if is_large || is_hot {
            self.propose_split(io, self.machine.range);
        }
    }

    /// Proposes to halve `range`. A primary can't split, because a failover could lose the split and leave two partitions
    /// that claim the same keys.
    pub(super) fn propose_split(&mut self, io: &PartitionIo<'_>, range: PartitionRange) {
        let applied = self.machine.applied.index;
        let Some(leadership) = self
            .leadership
            .as_mut()
            .filter(|leadership| leadership.splitting <= applied)
        else {
            return;
        };
        let is_possible =
            io.shared.settings.mode == ReplicationMode::Raft && range.halves().is_some();
        if is_possible
            && range == self.machine.range
            && let Ok(position) = self
                .core
                .propose(io.cx.now.mono, LogCommand::Split(range).encode())
        {
            leadership.splitting = position.index;
            leadership.traffic = [0; 2];
        }
    }

    /// Takes the next step toward the assigned nodes.
    fn move_replicas_toward_assignment(&mut self, io: &mut PartitionIo<'_>) {
        let (partition, now) = (self.partition(), io.cx.now.mono);
        let (config, is_committed) = self.core.config();
        let is_unsafe = io.cx.settings.has(Mutant::UnsafeMembership);
        let Some(leadership) = self
            .leadership
            .as_mut()
            .filter(|_| is_committed || is_unsafe)
        else {
            return;
        };
        let assigned = io.shared.directory.assigned_nodes(partition);
        let is_assigned = |member: &ReplicaId| assigned.contains(&member.node);
        let progress =
            |member: &ReplicaId| self.core.progress(now, *member).filter(|peer| peer.active);
        let is_active = |member: &ReplicaId| *member == self.id || progress(member).is_some();
        let commit = self.core.status().commit;
        let is_caught_up = |member: &ReplicaId| {
            progress(member)
                .is_some_and(|peer| peer.matched > 0 && peer.matched + CAUGHT_UP_LAG_MAX >= commit)
        };

        // A node also reports a replica as gone while its disk is still creating it, so wait a while.
        leadership
            .gone
            .retain(|gone, _| config.member_on_node(gone.node) == Some(*gone));
        let timeout = io.shared.settings.election;
        let is_gone = |member: &ReplicaId| {
            leadership
                .gone
                .get(member)
                .is_some_and(|since| now.since(*since) >= timeout)
        };
        let useless = config.members().find(is_gone).or(config
            .learners
            .iter()
            .copied()
            .find(|learner| !is_assigned(learner)));
        if let Some(member) = useless {
            return self.propose_membership_change(io, config_without_member(config, member));
        }

        // Until a learner's log has the entry that adds the learner to the group, its node may mistake it for a removed
        // replica and delete it.
        let is_ready = |learner: &ReplicaId| {
            let matched = progress(learner).map_or(0, |peer| peer.matched);
            is_caught_up(learner) && matched >= last_config_index(self.core.log())
        };
        if let Some(learner) = config.learners.iter().copied().find(is_ready) {
            let mut next = config_without_member(config, learner);
            next.voters.push(learner);
            if is_unsafe {
                next.voters
                    .retain(|voter| is_assigned(voter) || *voter == self.id);
            }
            return self.propose_membership_change(io, next);
        }

        let mut complete = config.learners.is_empty();
        for node in assigned
            .iter()
            .filter(|node| config.member_on_node(**node).is_none())
        {
            complete = false;
            if io.shared.directory.is_peer_up(io.cx, *node) {
                io.send(*node, PartitionPacket::Invite(partition));
            }
        }
        if !complete {
            return;
        }

        // Remove the voters that are down first, and never remove one that the remaining majority would need.
        let surplus = config
            .voters
            .iter()
            .filter(|voter| !is_assigned(voter) && **voter != self.id);
        if let Some(voter) = surplus.min_by_key(|voter| is_active(voter)) {
            let next = config_without_member(config, *voter);
            if 2 * next.voters.iter().filter(|voter| is_active(voter)).count() > next.voters.len() {
                self.propose_membership_change(io, next);
            }
            return;
        }

        // Redis Cluster doesn't fail back either, so a primary hands over only when its node must give up the partition,
        // or its region has become a standby.
        let may_rebalance = io.shared.settings.mode == ReplicationMode::Raft
            && now.since(leadership.since) >= LEADER_TENURE_MIN;
        let may_lead =
            |member: &ReplicaId| is_assigned(member) && !io.shared.is_standby(member.node);
        let successors = match may_lead(&self.id) {
            false => &assigned[..],
            true if may_rebalance => &assigned[..1],
            true => return,
        };
        let mut successors = successors
            .iter()
            .filter_map(|node| config.member_on_node(*node))
            .filter(may_lead);
        // Writes pause until the successor has the whole log, so it must not be behind already.
        let has_all_committed =
            |member: &ReplicaId| progress(member).is_some_and(|peer| peer.matched >= commit);
        let is_fit = |member: &ReplicaId| match may_lead(&self.id) {
            true => has_all_committed(member),
            false => is_caught_up(member),
        };
        if let Some(successor) = successors.find(|member| *member != self.id && is_fit(member)) {
            leadership.since = now;
            // A rejected transfer is tried again later.
            let _ = self.core.transfer(now, successor);
        }
    }

    fn propose_membership_change(&mut self, io: &PartitionIo<'_>, mut config: GroupConfig) {
        config.voters.sort_unstable();
        config.learners.sort_unstable();
        // A rejected change is tried again on the next tick.
        let _ = self.core.reconfigure(io.cx.now.mono, config);
    }

    /// Adds a replica that an invited node has created.
    pub(super) fn on_replica_offer(&mut self, io: &PartitionIo<'_>, replica: ReplicaId) {
        let (config, _) = self.core.config();
        let is_assigned = io
            .shared
            .directory
            .assigned_nodes(self.partition())
            .contains(&replica.node);
        if is_assigned && config.member_on_node(replica.node).is_none() {
            let mut next = config.clone();
            next.learners.push(replica);
            self.propose_membership_change(io, next);
        }
    }

    pub(super) fn on_replica_gone(&mut self, io: &PartitionIo<'_>, replica: ReplicaId) {
        let is_member = self.core.config().0.member_on_node(replica.node) == Some(replica);
        if let Some(leadership) = self.leadership.as_mut().filter(|_| is_member) {
            leadership.gone.entry(replica).or_insert(io.cx.now.mono);
        }
    }
}

/// Returns the index of the latest membership change, or the log's base if that entry has been compacted.
fn last_config_index(log: &ReplicatedLog) -> u64 {
    let mut entries = log.after(0).rev();
    let change = entries.find(|entry| matches!(entry.payload, Payload::Config(_)));
    change.map_or(log.base(), |entry| entry.position).index
}

fn config_without_member(config: &GroupConfig, member: ReplicaId) -> GroupConfig {
    let mut next = config.clone();
    next.voters.retain(|voter| *voter != member);
    next.learners.retain(|learner| *learner != member);
    next
}
