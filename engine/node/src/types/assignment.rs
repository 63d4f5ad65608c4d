//! Decides which nodes should host each partition, and which of them should lead it.
//!
//! Every node computes the same assignment from the history of the cluster's members, so no placement service is needed.
//! A new cluster uses rendezvous hashing with bounded loads: it takes the (partition, node) pairs in order of their
//! hashes, and skips a node once it has its share. Running that again for other members would move replicas between nodes
//! that haven't changed, so each change edits the previous assignment instead. Only the replicas of a node that leaves
//! get new nodes, and a node that joins takes its share from the fullest ones.

use core::cmp::Ordering;

use super::partition::{LeaderSettings, PartitionId, ReplicationMode};
use crate::NodeId;
use crate::base::hash::hash64_with;
use crate::base::id::Nodes;
use crate::ring::Member;

/// The nodes that should host each partition.
#[derive(Clone, Debug)]
pub(crate) struct PartitionAssignment {
    history: Vec<Vec<Member>>,
    replication: usize,
    /// The assignment within each region that has replicas.
    regions: Vec<RegionAssignment>,
    /// Whether the regions take turns at leading. Otherwise, the first region leads every partition.
    rotates_regions: bool,
}

impl PartitionAssignment {
    /// `history` has each list of members that the cluster has had, oldest first.
    pub(crate) fn new(
        history: Vec<Vec<Member>>,
        replication: usize,
        settings: &LeaderSettings,
        is_zone_aware: bool,
    ) -> Self {
        let regions = settings.regions;
        let assign = |is_local: &dyn Fn(&Member) -> bool, replicas| {
            let local = |members: &Vec<Member>| members.iter().copied().filter(is_local).collect();
            let mut lists = history.iter().map(local);
            let founders = lists.next().unwrap_or_default();
            let mut assignment =
                RegionAssignment::new(founders, replicas, settings.partitions, is_zone_aware);
            lists.for_each(|members| assignment.change_members(members));
            assignment
        };
        let in_region = |region| {
            let replicas = regions.replica_count_in_region(region, replication);
            (replicas > 0).then(|| assign(&|it| regions.region_of(it.node) == region, replicas))
        };
        Self {
            regions: match regions.is_multi_region() {
                true => regions.all_regions().filter_map(in_region).collect(),
                false => vec![assign(&|_| true, replication)],
            },
            rotates_regions: settings.mode == ReplicationMode::Raft,
            replication,
            history,
        }
    }

    /// Returns whether this assignment was computed from these inputs.
    pub(crate) fn was_computed_from(&self, history: &[Vec<Member>], replication: usize) -> bool {
        self.history == history && self.replication == replication
    }

    /// Returns the nodes that should host a partition, preferred leader first.
    pub(crate) fn nodes_for_partition(&self, partition: PartitionId) -> Nodes {
        let first = usize::from(partition.root) * usize::from(self.rotates_regions);
        let (before, after) = self.regions.split_at(first % self.regions.len().max(1));
        let regions = after.iter().chain(before);
        regions
            .flat_map(|it| it.nodes_for_partition(partition))
            .collect()
    }
}

fn rendezvous_score(partition: PartitionId, node: NodeId) -> u64 {
    hash64_with(u64::from(node.0), &partition.to_bytes())
}

/// The assignment within one region. It refers to a member by its index in `members`.
#[derive(Clone, Debug)]
struct RegionAssignment {
    members: Vec<Member>,
    replication: usize,
    /// The members that host each initial partition, preferred leader first.
    placed: Vec<Vec<usize>>,
    /// The preferred leader of each initial partition when the cluster was new.
    first_leaders: Vec<Option<NodeId>>,
    is_zone_aware: bool,
}

impl RegionAssignment {
    fn new(members: Vec<Member>, replication: usize, partitions: u32, is_zone_aware: bool) -> Self {
        let mut assignment = Self {
            members,
            replication,
            placed: Vec::new(),
            first_leaders: Vec::new(),
            is_zone_aware,
        };
        let mut placed = assignment.place_partitions(partitions);
        assignment.spread_leaders(&mut placed);
        let leader = |chosen: &Vec<usize>| Some(assignment.members[*chosen.first()?].node);
        assignment.first_leaders = placed.iter().map(leader).collect();
        assignment.placed = placed;
        assignment
    }

    fn replica_count(&self) -> usize {
        self.replication.min(self.members.len())
    }

    fn nodes_for_partition(&self, partition: PartitionId) -> Nodes {
        let root = usize::from(partition.root);
        let Some(initial) = self.placed.get(root) else {
            return Nodes::new();
        };
        if partition.offset == 0 {
            return self.to_node_ids(initial);
        }
        // A split should spread the load, so the new partition avoids the leader of the initial partition. The ranking
        // uses the first such leader, because replicas would move between old nodes if a join could reorder them.
        let mut ranked: Vec<usize> = (0..self.members.len()).collect();
        ranked.sort_by_key(|member| {
            let node = self.members[*member].node;
            (
                self.first_leaders[root] == Some(node),
                rendezvous_score(partition, node),
            )
        });
        let mut chosen = Vec::new();
        while chosen.len() < self.replica_count() {
            let free = ranked.iter().filter(|member| !chosen.contains(*member));
            let best = free.min_by_key(|member| self.count_in_same_zone(&chosen, **member));
            chosen.extend(best);
        }
        if chosen.len() > 1 && chosen.first() == initial.first() {
            chosen.swap(0, 1);
        }
        self.to_node_ids(&chosen)
    }

    fn to_node_ids(&self, members: &[usize]) -> Nodes {
        members.iter().map(|at| self.members[*at].node).collect()
    }

    fn count_in_same_zone(&self, chosen: &[usize], member: usize) -> usize {
        let zones = chosen.iter().map(|other| self.members[*other].zone);
        zones
            .filter(|zone| self.is_zone_aware && *zone == self.members[member].zone)
            .count()
    }

    /// Chooses the replicas of each initial partition in a new cluster.
    fn place_partitions(&self, partitions: u32) -> Vec<Vec<usize>> {
        let mut pairs = Vec::new();
        for partition in PartitionId::initial(partitions) {
            for (member, of) in self.members.iter().enumerate() {
                pairs.push((
                    rendezvous_score(partition, of.node),
                    usize::from(partition.root),
                    member,
                ));
            }
        }
        pairs.sort();
        let weights: u64 = self.members.iter().map(|of| u64::from(of.weight)).sum();
        let replicas = u64::from(partitions) * self.replica_count() as u64;
        let share =
            |member: usize| replicas * u64::from(self.members[member].weight) / weights.max(1);
        let mut placed = vec![Vec::new(); partitions as usize];
        let mut loads = vec![0; self.members.len()];
        // Separate zones matter more than even loads, so the limit on a node's load is relaxed first.
        for per_zone in 1..=self.replica_count() {
            let mut excess = 0;
            loop {
                let mut waiting_for_room = false;
                for &(_, partition, member) in &pairs {
                    let chosen = &mut placed[partition];
                    if chosen.len() == self.replica_count()
                        || chosen.contains(&member)
                        || self.count_in_same_zone(chosen, member) >= per_zone
                    {
                        continue;
                    }
                    if loads[member] >= share(member) + excess {
                        waiting_for_room = true;
                        continue;
                    }
                    chosen.push(member);
                    loads[member] += 1;
                }
                if !waiting_for_room {
                    break;
                }
                excess += 1 + excess / 4;
            }
        }
        placed
    }

    /// Edits the assignment for a new list of members. A member whose zone or weight changes leaves and joins again.
    fn change_members(&mut self, members: Vec<Member>) {
        let old = core::mem::replace(&mut self.members, members);
        let index_now = |member: &Member| self.members.iter().position(|it| it == member);
        let indexes: Vec<Option<usize>> = old.iter().map(index_now).collect();
        let joined: Vec<usize> = (0..self.members.len())
            .filter(|member| !indexes.contains(&Some(*member)))
            .collect();
        let mut placed = core::mem::take(&mut self.placed);
        let mut loads = vec![0; self.members.len()];
        for chosen in &mut placed {
            *chosen = chosen.iter().filter_map(|at| indexes[*at]).collect();
            chosen.iter().for_each(|member| loads[*member] += 1);
        }
        // A node that replaces another one inherits its replicas and needs no more.
        let attributes = |member: &Member| (member.zone, member.weight);
        let left = old.iter().zip(&indexes).filter(|(_, now)| now.is_none());
        let is_replacement = left
            .map(|(member, _)| attributes(member))
            .eq(joined.iter().map(|at| attributes(&self.members[*at])));
        let heirs = if is_replacement { &joined[..] } else { &[] };
        self.fill_vacancies(&mut placed, &mut loads, heirs);
        for member in joined.iter().filter(|_| !is_replacement) {
            self.give_share_to(*member, &mut placed, &mut loads);
        }
        self.spread_leaders(&mut placed);
        self.placed = placed;
    }

    /// Compares two members' loads relative to their weights. Each argument is a member and its number of replicas.
    fn compare_loads(&self, one: (usize, u64), other: (usize, u64)) -> Ordering {
        let weight = |member: usize| u64::from(self.members[member].weight);
        (one.1 * weight(other.0)).cmp(&(other.1 * weight(one.0)))
    }

    /// Adds members to each partition that has too few. Separate zones come first, then `heirs`, and then even loads.
    fn fill_vacancies(&self, placed: &mut [Vec<usize>], loads: &mut [u64], heirs: &[usize]) {
        let partitions = PartitionId::initial(placed.len() as u32);
        for (partition, chosen) in partitions.zip(placed) {
            while chosen.len() < self.replica_count() {
                let rank = |it: usize| (self.count_in_same_zone(chosen, it), !heirs.contains(&it));
                let score = |it: usize| rendezvous_score(partition, self.members[it].node);
                let free = (0..self.members.len()).filter(|it| !chosen.contains(it));
                let best = free.min_by(|&one, &other| {
                    let by_load =
                        || self.compare_loads((one, loads[one] + 1), (other, loads[other] + 1));
                    rank(one)
                        .cmp(&rank(other))
                        .then_with(by_load)
                        .then_with(|| score(one).cmp(&score(other)))
                });
                let best = best.expect("a partition with a vacancy must lack some member");
                chosen.push(best);
                loads[best] += 1;
            }
        }
    }

    /// Compares the zones that a partition would have if `new` replaced `donor` with those that it has. `Less` means that
    /// fewer replicas would share a zone.
    fn compare_zones_after_move(&self, chosen: &[usize], donor: usize, new: usize) -> Ordering {
        let beside = |member| {
            self.count_in_same_zone(chosen, member) - self.count_in_same_zone(&[donor], member)
        };
        beside(new).cmp(&beside(donor))
    }

    /// Moves replicas from the other members to one that has joined, and makes no other move.
    fn give_share_to(&self, new: usize, placed: &mut [Vec<usize>], loads: &mut [u64]) {
        let mut order: Vec<PartitionId> = PartitionId::initial(placed.len() as u32).collect();
        order.sort_by_cached_key(|it| rendezvous_score(*it, self.members[new].node));
        // For each donor, the partitions that it could give up without crowding a zone.
        let mut offers = vec![Vec::new(); self.members.len()];
        for root in order.iter().map(|it| usize::from(it.root)) {
            let chosen = &mut placed[root];
            if chosen.contains(&new) {
                continue;
            }
            let zones = |at: usize| self.compare_zones_after_move(chosen, chosen[at], new);
            let load = |at: usize| (chosen[at], loads[chosen[at]]);
            let crowding = |at: usize| self.count_in_same_zone(chosen, chosen[at]);
            // Separate zones matter more than even loads, so a move that relieves a crowded zone always happens.
            let crowded = (0..chosen.len()).filter(|at| zones(*at).is_lt());
            let fullest = crowded.max_by(|&one, &other| {
                let by_load = self.compare_loads(load(one), load(other));
                crowding(one).cmp(&crowding(other)).then(by_load)
            });
            if let Some(at) = fullest {
                loads[core::mem::replace(&mut chosen[at], new)] -= 1;
                loads[new] += 1;
                continue;
            }
            for at in (0..chosen.len()).filter(|at| zones(*at).is_eq()) {
                offers[chosen[at]].push(root);
            }
        }
        let weights: u64 = self.members.iter().map(|of| u64::from(of.weight)).sum();
        let weighted = loads.iter().sum::<u64>() * u64::from(self.members[new].weight);
        let share = (weighted + weights / 2) / weights.max(1);
        loop {
            let donors = (0..offers.len()).filter(|it| !offers[*it].is_empty());
            let fullest = donors.max_by(|&one, &other| {
                self.compare_loads((one, loads[one]), (other, loads[other]))
            });
            let Some(donor) = fullest else {
                return;
            };
            // Beyond its share, the new member takes a replica only if that makes the loads more even.
            let load = loads[new] + u64::from(loads[new] >= share);
            if self
                .compare_loads((new, load), (donor, loads[donor]))
                .is_ge()
            {
                return;
            }
            let chosen = offers[donor].pop().map(|root| &mut placed[root]);
            if let Some(chosen) = chosen.filter(|chosen| !chosen.contains(&new))
                && let Some(replica) = chosen.iter_mut().find(|it| **it == donor)
            {
                *replica = new;
                loads[donor] -= 1;
                loads[new] += 1;
            }
        }
    }

    /// Reorders each partition's replicas until no node leads two partitions more than another replica's node does.
    fn spread_leaders(&self, placed: &mut [Vec<usize>]) {
        let mut leads = vec![0_usize; self.members.len()];
        for leader in placed.iter().filter_map(|chosen| chosen.first()) {
            leads[*leader] += 1;
        }
        let mut moved = true;
        while core::mem::take(&mut moved) {
            for chosen in placed.iter_mut() {
                let least = (0..chosen.len()).min_by_key(|at| leads[chosen[*at]]);
                if let Some(least) = least.filter(|at| leads[chosen[*at]] + 1 < leads[chosen[0]]) {
                    leads[chosen[0]] -= 1;
                    leads[chosen[least]] += 1;
                    chosen.swap(0, least);
                    moved = true;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::Zone;

    const CHILD: PartitionId = PartitionId {
        root: 0,
        offset: 0x8000,
    };

    fn members(nodes: impl IntoIterator<Item = u32>, zones: u32) -> Vec<Member> {
        let member = |node| Member {
            node: NodeId(node),
            zone: Zone(node % zones + 1),
            weight: 1,
        };
        nodes.into_iter().map(member).collect()
    }

    /// Returns the nodes of each initial partition, and then those of `CHILD`.
    fn assigned(history: &[Vec<Member>], partitions: u32) -> Vec<Nodes> {
        let settings = LeaderSettings {
            partitions,
            ..LeaderSettings::default()
        };
        let assignment = PartitionAssignment::new(history.to_vec(), 3, &settings, true);
        let all = PartitionId::initial(partitions).chain([CHILD]);
        all.map(|it| assignment.nodes_for_partition(it)).collect()
    }

    /// Returns the node of each replica that is in `after` but not in `before`.
    fn arrivals(before: &[Nodes], after: &[Nodes]) -> Vec<u32> {
        let pairs = before.iter().zip(after);
        let moved = pairs.flat_map(|(old, new)| new.iter().filter(|node| !old.contains(node)));
        moved.map(|node| node.0).collect()
    }

    /// Returns the difference between the most and the fewest initial partitions for which a member is `counted`.
    fn spread(placed: &[Nodes], of: &[Member], counted: fn(&Nodes, NodeId) -> bool) -> usize {
        let initial = &placed[..placed.len() - 1];
        let load = |it: &Member| initial.iter().filter(|on| counted(on, it.node)).count();
        of.iter().map(load).max().unwrap() - of.iter().map(load).min().unwrap()
    }

    fn assert_zones_are_separate(placed: &[Nodes], zones: u32) {
        for on in placed {
            let nodes: BTreeSet<NodeId> = on.iter().copied().collect();
            let used: BTreeSet<u32> = on.iter().map(|node| node.0 % zones).collect();
            assert_eq!((nodes.len(), used.len()), (3, zones.min(3) as usize));
        }
    }

    #[test]
    fn replicas_and_leaders_are_spread_evenly_over_nodes_and_zones() {
        for (nodes, zones, partitions) in
            [(3, 1, 1), (5, 1, 4), (5, 1, 256), (6, 3, 16), (9, 3, 64)]
        {
            let all = members(1..=nodes, zones);
            let placed = assigned(core::slice::from_ref(&all), partitions);
            assert!(spread(&placed, &all, |on, it| on.contains(&it)) <= 2);
            assert!(spread(&placed, &all, |on, it| on[0] == it) <= 1);
            assert_zones_are_separate(&placed, zones);
            assert_ne!(placed[partitions as usize][0], placed[0][0]);
        }
    }

    #[test]
    fn a_join_moves_replicas_only_to_the_new_node_and_keeps_the_loads_even() {
        for (zones, partitions) in [1, 2, 3, 4].into_iter().flat_map(|it| [(it, 4), (it, 256)]) {
            // Zones of equal size start with even loads.
            let founders = 3_u32.next_multiple_of(zones);
            let mut history = vec![members(1..=founders, zones)];
            let mut placed = assigned(&history, partitions);
            for new in founders + 1..=12 {
                history.push(members(1..=new, zones));
                let before = core::mem::replace(&mut placed, assigned(&history, partitions));
                let moved = arrivals(&before, &placed);
                assert!(!moved.is_empty() && moved.iter().all(|node| *node == new));
                assert_zones_are_separate(&placed, zones);
                assert_ne!(placed[partitions as usize][0], placed[0][0]);
                if new.is_multiple_of(zones) {
                    let all = members(1..=new, zones);
                    let replicas = spread(&placed, &all, |on, it| on.contains(&it));
                    let leaders = spread(&placed, &all, |on, it| on[0] == it);
                    assert!(
                        replicas <= 2 && leaders <= 2,
                        "{new} nodes, {zones} zones, {partitions} partitions: {replicas}, {leaders}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_leave_or_a_replacement_moves_only_the_old_nodes_replicas() {
        for (zones, gone) in [(1, 2), (3, 1), (3, 6)] {
            let (all, rest) = (members(1..=6, zones), (1..=6).filter(|it| *it != gone));
            let before = assigned(core::slice::from_ref(&all), 64);
            let had = before.iter().filter(|on| on.contains(&NodeId(gone)));
            let after = assigned(&[all.clone(), members(rest.clone(), zones)], 64);
            assert_eq!(arrivals(&after, &before), vec![gone; had.count()]);
            assert_zones_are_separate(&after, zones);

            let replaced = members(rest.chain([gone + 6]), zones);
            let after = assigned(&[all, replaced], 64);
            let heir = |node: &NodeId| if node.0 == gone { gone + 6 } else { node.0 };
            for (old, new) in before[..64].iter().zip(&after) {
                let expected: BTreeSet<u32> = old.iter().map(heir).collect();
                assert_eq!(expected, new.iter().map(|node| node.0).collect());
            }
        }
    }

    #[test]
    fn a_new_node_takes_a_share_that_fits_its_weight_and_its_zone() {
        let old = members(1..=6, 1);
        let moved_to = |zone, weight| {
            let (node, zone) = (NodeId(7), Zone(zone));
            let all = [&old[..], &[Member { node, zone, weight }]].concat();
            let before = assigned(core::slice::from_ref(&old), 64);
            arrivals(&before[..64], &assigned(&[old.clone(), all], 64)).len()
        };
        assert_eq!(moved_to(1, 2), 64 * 3 * 2 / 8);
        // The only node of a second zone gets a replica of every partition.
        assert_eq!(moved_to(2, 1), 64);
    }
}
