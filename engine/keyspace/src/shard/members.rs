//! Decides the next membership change of a Raft group. The leader makes one change at a time, until the voters are the
//! nodes that the operator asked for.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_base::NodeId;
use kvorum_base::time::Mono;
use kvorum_replication::{GroupConfig, Raft, ReplicaId, Replicator as _};

use crate::host::DiskTrouble;

/// The number of committed entries that a member can lack and still count as caught up.
const LAG_ENTRIES_MAX: u64 = 64;

/// The nodes that should host a replica, and what they have said about themselves.
#[derive(Debug, Default)]
pub(crate) struct WantedMembers {
    pub(crate) nodes: BTreeSet<NodeId>,
    /// The highest generation that each node has announced. A node's generation grows when it loses its store.
    pub(crate) generations: BTreeMap<NodeId, u64>,
    /// The reachable nodes whose stores are damaged, including this node, each with a description.
    pub(crate) damaged: BTreeMap<NodeId, String>,
    /// The reachable peers that have reported a store without any known damage.
    pub(crate) healthy: BTreeSet<NodeId>,
    /// The nodes whose disks are in trouble, including this node, each with the time of its last report.
    pub(crate) troubled_disks: BTreeMap<NodeId, (DiskTrouble, Mono)>,
}

impl WantedMembers {
    /// Returns whether, as far as `here` knows, `voter` is reachable and has an intact store on a healthy disk.
    pub(super) fn is_fit_to_lead(&self, voter: ReplicaId, here: ReplicaId) -> bool {
        let is_intact = match voter.node == here.node {
            true => voter == here && !self.damaged.contains_key(&here.node),
            false => {
                self.healthy.contains(&voter.node)
                    && self.generations.get(&voter.node) == Some(&voter.generation)
            }
        };
        is_intact && !self.troubled_disks.contains_key(&voter.node)
    }

    /// Returns whether the disk of `node` has stalled while a majority of the voters is fit to lead.
    pub(crate) fn is_sidelined(&self, node: NodeId, here: ReplicaId, voters: &[ReplicaId]) -> bool {
        let fit = voters
            .iter()
            .filter(|voter| self.is_fit_to_lead(**voter, here));
        matches!(
            self.troubled_disks.get(&node),
            Some((DiskTrouble::Stalled, _))
        ) && 2 * fit.count() > voters.len()
    }

    /// Returns the damaged node that `leader` should remove from its groups. All leaders choose the same one, because a
    /// store holds a replica of every shard. A damaged leader removes no node, because it may be unable to refill it.
    pub(crate) fn next_damaged_to_replace(&self, leader: NodeId) -> Option<NodeId> {
        let first = self.damaged.keys().find(|node| self.nodes.contains(node));
        first
            .copied()
            .filter(|_| !self.damaged.contains_key(&leader))
    }
}

#[derive(Debug)]
pub(super) enum MemberChange {
    Reconfigure(GroupConfig),
    HandOver(NodeId),
}

/// Returns what the leader `here` should do next. With `preferred`, it also hands over to the voter at that position, so
/// that the leaders of different shards end up on different nodes.
pub(super) fn next_membership_change(
    raft: &Raft,
    now: Mono,
    here: ReplicaId,
    wanted: &WantedMembers,
    preferred: Option<usize>,
) -> Option<MemberChange> {
    let (config, is_committed) = raft.config();
    if !is_committed || wanted.nodes.is_empty() {
        return None;
    }
    let commit = raft.status().commit;
    let is_caught_up = |id: ReplicaId| {
        let progress = raft
            .progress(now, id)
            .filter(|_| !wanted.is_sidelined(id.node, here, &config.voters));
        id == here
            || progress
                .is_some_and(|p| p.active && p.matched > 0 && p.matched + LAG_ENTRIES_MAX >= commit)
    };
    let is_wanted = |id: &ReplicaId| wanted.nodes.contains(&id.node);
    let changed = |removed: ReplicaId, voter: Option<ReplicaId>, learner: Option<ReplicaId>| {
        let mut config = config.clone();
        config.voters.retain(|id| *id != removed);
        config.learners.retain(|id| *id != removed);
        config.voters.extend(voter);
        config.learners.extend(learner);
        config.voters.sort_unstable();
        config.learners.sort_unstable();
        Some(MemberChange::Reconfigure(config))
    };

    let can_spare = |gone: &ReplicaId| {
        let healthy = config
            .voters
            .iter()
            .filter(|id| *id != gone && is_caught_up(**id));
        2 * healthy.count() >= config.voters.len()
    };

    // A replica whose store is lost never votes again. Its node rejoins below as a new learner.
    let is_lost =
        |id: &ReplicaId| *id != here && wanted.generations.get(&id.node) > Some(&id.generation);
    let unwanted_learner = config.learners.iter().copied().find(|id| !is_wanted(id));
    if let Some(gone) = config.members().find(is_lost).or(unwanted_learner) {
        return changed(gone, None, None);
    }

    let is_damaged = |id: &ReplicaId| wanted.damaged.contains_key(&id.node);
    let can_take_over = |id: &&ReplicaId| wanted.healthy.contains(&id.node) && is_caught_up(**id);
    if is_damaged(&here)
        && let Some(successor) = config.voters.iter().find(can_take_over)
    {
        return Some(MemberChange::HandOver(successor.node));
    }
    // At least half of the nodes remain voters, so with three nodes, one refill ends before the next one starts.
    let replaced = wanted.next_damaged_to_replace(here.node);
    if let Some(gone) = replaced.and_then(|node| config.member_on_node(node))
        && (config.learners.contains(&gone)
            || can_spare(&gone) && 2 * config.voters.len() >= wanted.nodes.len() + 2)
    {
        return changed(gone, None, None);
    }

    for &node in wanted
        .nodes
        .iter()
        .filter(|node| config.member_on_node(**node).is_none() && replaced != Some(**node))
    {
        if let Some(&generation) = wanted.generations.get(&node) {
            let new = ReplicaId { node, generation };
            return changed(new, None, Some(new));
        }
    }
    if let Some(&learner) = config.learners.iter().find(|id| is_caught_up(**id)) {
        return changed(learner, Some(learner), None);
    }

    // Voters are removed only after their replacements can vote, and only if a majority of the others is healthy.
    if !wanted
        .nodes
        .iter()
        .all(|node| config.voters.iter().any(|id| id.node == *node))
    {
        return None;
    }
    let mut unwanted = config
        .voters
        .iter()
        .copied()
        .filter(|id| *id != here && !is_wanted(id));
    // A node that is leaving may have the last intact copy.
    if let Some(gone) = unwanted.find(|id| can_spare(id) && (is_damaged(id) || !is_damaged(&here)))
    {
        return changed(gone, None, None);
    }
    let mut candidates = config.voters.iter().copied().filter(is_wanted);
    let successor = match is_wanted(&here) {
        true => candidates
            .nth(preferred? % wanted.nodes.len())
            .filter(|id| *id != here && is_caught_up(*id) && !is_damaged(id))
            .filter(|id| !wanted.troubled_disks.contains_key(&id.node)),
        false => candidates.find(|id| is_caught_up(*id) && !is_damaged(id)),
    };
    successor.map(|id| MemberChange::HandOver(id.node))
}
