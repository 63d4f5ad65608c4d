//! Decides the next membership change of a Raft group. The leader makes one change at a time, until the voters are the
//! nodes that the operator asked for.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum::replication::{GroupConfig, Raft, ReplicaId, Replicator as _};

/// The number of committed entries that a member can lack and still count as caught up.
const LAG_ENTRIES_MAX: u64 = 64;

/// The nodes that should host a replica, and what they have said about themselves.
#[derive(Debug, Default)]
pub(crate) struct WantedMembers {
    pub(crate) nodes: BTreeSet<NodeId>,
    /// The highest generation that each node has announced. A node's generation grows when it loses its store.
    pub(crate) generations: BTreeMap<NodeId, u64>,
}

#[derive(Debug)]
pub(super) enum MemberChange {
    Reconfigure(GroupConfig),
    HandOver(NodeId),
}

/// Returns what the leader `here` should do next. With `preferred`, it also hands over to the voter at that position, so
/// that the leaders of different shards end up on different nodes.
pub(super) fn next_change(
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
        let progress = raft.progress(now, id);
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

    // A replica whose store is lost never votes again. Its node rejoins below as a new learner.
    let is_lost =
        |id: &ReplicaId| *id != here && wanted.generations.get(&id.node) > Some(&id.generation);
    let unwanted_learner = config.learners.iter().copied().find(|id| !is_wanted(id));
    if let Some(gone) = config.members().find(is_lost).or(unwanted_learner) {
        return changed(gone, None, None);
    }
    for &node in wanted
        .nodes
        .iter()
        .filter(|node| config.on(**node).is_none())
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
    let can_spare = |gone: &ReplicaId| {
        let healthy = config
            .voters
            .iter()
            .filter(|id| *id != gone && is_caught_up(**id));
        2 * healthy.count() >= config.voters.len()
    };
    if let Some(gone) = unwanted.find(can_spare) {
        return changed(gone, None, None);
    }
    let mut candidates = config.voters.iter().copied().filter(is_wanted);
    let successor = match is_wanted(&here) {
        true => candidates
            .nth(preferred? % wanted.nodes.len())
            .filter(|id| *id != here && is_caught_up(*id)),
        false => candidates.find(|id| is_caught_up(*id)),
    };
    successor.map(|id| MemberChange::HandOver(id.node))
}
