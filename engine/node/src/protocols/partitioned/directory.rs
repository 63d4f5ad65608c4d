//! What a node knows about the rest of the cluster: who leads each partition, and which peers it hears from.
//!
//! The directory is only a cache of the leaders' heartbeats. A stale entry can delay a request but can't make it return a
//! wrong result, because the node that receives the request checks its own role and range.

use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};

use super::heartbeats;
use crate::NodeId;
use crate::base::id::Nodes;
use crate::base::limits::FORWARDS_REMEMBERED;
use crate::base::time::Mono;
use crate::context::NodeContext;
use crate::messages::Route;
use crate::ring::Member;
use crate::types::{LeaderSettings, PartitionAssignment, PartitionId, ReplicationMode};

#[derive(Debug)]
pub(super) struct KnownRoute {
    pub(super) route: Route,
    pub(super) leader: NodeId,
    heard: Mono,
}

#[derive(Debug, Default)]
struct KnownPeer {
    incarnation: u32,
    heard: Option<Mono>,
    /// The number of attempts that this node has forwarded to the peer.
    attempts_sent: u64,
    /// Whether each attempt from the peer has arrived, starting with attempt number `first_attempt`.
    arrived: VecDeque<bool>,
    first_attempt: u64,
}

#[derive(Debug)]
pub(super) struct PartitionDirectory {
    routes: BTreeMap<PartitionId, KnownRoute>,
    peers: BTreeMap<NodeId, KnownPeer>,
    assignment: PartitionAssignment,
    mode: ReplicationMode,
    partitions: u32,
    ticks_per_round: u32,
    /// The time without a heartbeat after which a node or a leader counts as down.
    timeout: Duration,
    started: Mono,
    changed: bool,
}

/// Returns the member lists and the replication factor that decide the assignment. During a topology change, they end
/// with the new members, and then those without the members that the change has stopped waiting for.
fn member_history_and_replication(cx: &NodeContext) -> (Vec<Vec<Member>>, usize) {
    let (topology, replication) = (&cx.view.topology, cx.tables.table_for_key(&[0]).replication);
    let mut history = topology.member_history();
    let Some(pending) = &topology.coming else {
        return (history, cx.view.copies(&[0], replication));
    };
    let replication = pending.copies.get(&0).copied().unwrap_or(replication);
    let mut live = pending.members.clone();
    live.retain(|member| !pending.dead.contains(&member.node));
    history.push(pending.members.clone());
    history.extend((live.len() >= replication).then_some(live));
    history.dedup();
    (history, replication)
}

/// Returns the time without a heartbeat after which a node counts as down. It spans as many of that node's heartbeats in
/// a large cluster as in a small one. In primary mode, the nodes whose health matters send one on each tick.
fn silence_timeout(settings: &LeaderSettings, ticks_per_round: u32) -> Duration {
    match settings.mode {
        ReplicationMode::Primary => settings.election,
        _ => settings.election * ticks_per_round,
    }
}

impl PartitionDirectory {
    pub(super) fn new(cx: &NodeContext, settings: &LeaderSettings) -> Self {
        let (history, replication) = member_history_and_replication(cx);
        let is_zone_aware = cx.settings.switches.is_zone_aware;
        let ticks_per_round = heartbeats::ticks_per_round(&cx.view.topology);
        Self {
            routes: BTreeMap::new(),
            peers: BTreeMap::new(),
            assignment: PartitionAssignment::new(history, replication, settings, is_zone_aware),
            mode: settings.mode,
            partitions: settings.partitions,
            ticks_per_round,
            timeout: silence_timeout(settings, ticks_per_round),
            started: cx.now.mono,
            changed: false,
        }
    }

    pub(super) fn adopt_topology(&mut self, cx: &NodeContext, settings: &LeaderSettings) {
        let (history, replication) = member_history_and_replication(cx);
        let is_zone_aware = cx.settings.switches.is_zone_aware;
        if !self.assignment.was_computed_from(&history, replication) {
            self.assignment =
                PartitionAssignment::new(history, replication, settings, is_zone_aware);
        }
        self.ticks_per_round = heartbeats::ticks_per_round(&cx.view.topology);
        self.timeout = silence_timeout(settings, self.ticks_per_round);
    }

    /// Returns the number of ticks within which every node sends a heartbeat to every other node.
    pub(super) fn ticks_per_round(&self) -> u32 {
        self.ticks_per_round
    }

    /// Returns the nodes that should host a partition, preferred leader first.
    pub(super) fn assigned_nodes(&self, partition: PartitionId) -> Nodes {
        self.assignment.nodes_for_partition(partition)
    }

    /// Returns whether a leader or a range has changed since the last call.
    pub(super) fn take_changed_flag(&mut self) -> bool {
        core::mem::take(&mut self.changed)
    }

    /// Records a leader's announcement, unless a newer one is known.
    pub(super) fn record_route(&mut self, now: Mono, leader: NodeId, route: &Route) {
        let fresh = || KnownRoute {
            route: route.clone(),
            leader,
            heard: now,
        };
        let Some(known) = self.routes.get_mut(&route.range.id) else {
            if u32::from(route.range.id.root) < self.partitions {
                self.routes.insert(route.range.id, fresh());
                self.changed = true;
            }
            return;
        };
        let silent = now.since(known.heard) >= self.timeout;
        if (route.term, leader) == (known.route.term, known.leader) {
            known.heard = now;
            self.changed |= silent;
            // A primary that restarts empty has a new generation, and its log starts again.
            if (route.generation, route.applied) > (known.route.generation, known.route.applied) {
                self.changed |= route.range != known.route.range;
                known.route = route.clone();
            }
        } else if route.term > known.route.term
            // Once the known leader is silent, accept another leader of the same term. Accept an older term only in
            // Raft mode: a deposed Raft leader is harmless, but a deposed primary would accept writes and then lose
            // them.
            || silent && (route.term == known.route.term || self.mode == ReplicationMode::Raft)
        {
            *known = fresh();
            self.changed = true;
        }
    }

    /// Returns the last announcement of the partition that contains `point`.
    pub(super) fn route_for_point(&self, point: PartitionId) -> Option<&KnownRoute> {
        let (_, known) = self.routes.range(..=point).next_back()?;
        known.route.range.covers(point).then_some(known)
    }

    /// Returns the partition that contains `point`, or its initial partition if no leader has announced it.
    pub(super) fn partition_for_point(&self, point: PartitionId) -> PartitionId {
        let initial = PartitionId { offset: 0, ..point };
        self.route_for_point(point)
            .map_or(initial, |known| known.route.range.id)
    }

    /// Returns the leader of the partition that contains `point`, if it has announced itself recently.
    pub(super) fn live_leader_for_point(&self, now: Mono, point: PartitionId) -> Option<NodeId> {
        let known = self.route_for_point(point)?;
        (now.since(known.heard) < self.timeout).then_some(known.leader)
    }

    /// Returns whether live leaders cover the whole hash space, each partition's voters are its assigned nodes, and
    /// `also` holds for each route.
    pub(super) fn all_replicas_placed(&self, now: Mono, also: impl Fn(&Route) -> bool) -> bool {
        PartitionId::initial(self.partitions).all(|first| {
            let mut next = Some(first);
            while let Some(partition) = next {
                let Some(KnownRoute { route, heard, .. }) = self.routes.get(&partition) else {
                    return false;
                };
                let (assigned, config) = (self.assigned_nodes(partition), &route.config);
                let in_place = config.learners.is_empty()
                    && config.voters.len() == assigned.len()
                    && config
                        .voters
                        .iter()
                        .all(|voter| assigned.contains(&voter.node));
                if !in_place || now.since(*heard) >= self.timeout || !also(route) {
                    return false;
                }
                next = route.range.next();
            }
            true
        })
    }

    /// Returns what this node knows about a peer, or `None` if the peer has restarted since `incarnation`.
    fn peer_state_if_current(&mut self, node: NodeId, incarnation: u32) -> Option<&mut KnownPeer> {
        let peer = self.peers.entry(node).or_default();
        if incarnation > peer.incarnation {
            *peer = KnownPeer {
                incarnation,
                attempts_sent: peer.attempts_sent,
                ..KnownPeer::default()
            };
        }
        (incarnation == peer.incarnation).then_some(peer)
    }

    /// Records a heartbeat. Returns whether it is the incarnation's first, or `None` if the incarnation has ended.
    pub(super) fn on_heartbeat(
        &mut self,
        now: Mono,
        node: NodeId,
        incarnation: u32,
    ) -> Option<bool> {
        let is_first = self
            .peer_state_if_current(node, incarnation)?
            .heard
            .replace(now)
            .is_none();
        self.changed |= is_first;
        Some(is_first)
    }

    /// Returns whether `node` appears to be up. For one timeout after this node starts, every peer is assumed to be up.
    pub(super) fn is_peer_up(&self, cx: &NodeContext, node: NodeId) -> bool {
        let heard = self.peers.get(&node).and_then(|peer| peer.heard);
        node == cx.id || cx.now.mono.since(heard.unwrap_or(self.started)) < self.timeout
    }

    /// Numbers a new attempt to `node`, and returns that number and the node's last known incarnation.
    pub(super) fn allocate_attempt_number(&mut self, node: NodeId) -> (u64, u32) {
        let peer = self.peers.entry(node).or_default();
        peer.attempts_sent += 1;
        (peer.attempts_sent, peer.incarnation)
    }

    /// Returns whether an attempt is arriving for the first time. If a node accepted the duplicate of an attempt that it
    /// had rejected, a write could take effect after its client had received `Unavailable`.
    pub(super) fn record_attempt_if_new(
        &mut self,
        node: NodeId,
        incarnation: u32,
        attempt: u64,
    ) -> bool {
        let Some(peer) = self.peer_state_if_current(node, incarnation) else {
            return false;
        };
        let oldest = attempt.saturating_sub(FORWARDS_REMEMBERED as u64 - 1);
        if let Some(forgotten) = oldest.checked_sub(peer.first_attempt) {
            peer.arrived
                .drain(..forgotten.min(peer.arrived.len() as u64) as usize);
            peer.first_attempt = oldest;
        }
        let Some(place) = attempt.checked_sub(peer.first_attempt) else {
            return false;
        };
        let place = place as usize;
        if place >= peer.arrived.len() {
            peer.arrived.resize(place + 1, false);
        }
        !core::mem::replace(&mut peer.arrived[place], true)
    }
}
