//! Decides which nodes get a heartbeat on each tick, and sends them.
//!
//! A heartbeat combines the heartbeats of all groups that two nodes share, and lists the partitions that its sender leads.
//! In a small cluster, every node sends one to every other node on each tick. That is quadratic, so in a large cluster
//! a node sends one on each tick only to its groups' replicas, and to a few other nodes in turn. A *round* is the number
//! of ticks that it takes to reach them all. Three rules keep requests and failovers from waiting for a round:
//!
//! - A node tells all others at once when it starts, when the topology changes, and when the groups that it leads change.
//! - A node whose call makes no progress may have missed that news, so it asks the partition's replicas for a heartbeat.
//! - In primary mode, all nodes vote in a failover, and a primary serves only while it hears from a majority of them.
//!   A node with a replica therefore asks every node for a heartbeat on each tick.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::PartitionIo;
use super::host::learn_route;
use crate::NodeId;
use crate::messages::{PartitionPacket, Route};
use crate::ring::Topology;
use crate::types::{PartitionId, ReplicationMode};

/// The size of the largest cluster in which every heartbeat goes to all nodes.
const MESH_NODES_MAX: u32 = 16;
/// The number of nodes, besides its groups' replicas, to which a node of a larger cluster sends each heartbeat.
const FANOUT_NODES: u32 = 8;

/// Returns the nodes that get heartbeats, including those that are leaving.
fn recipients(topology: &Topology) -> impl Iterator<Item = NodeId> {
    let draining = topology.draining.iter().copied();
    let leaving = draining.filter(|node| !topology.is_current_or_pending_member(*node));
    let members = topology.current_and_joining_members();
    members.map(|member| member.node).chain(leaving)
}

/// Returns the number of ticks within which every node sends a heartbeat to every other node.
pub(super) fn ticks_per_round(topology: &Topology) -> u32 {
    match recipients(topology).count() as u32 {
        0..=MESH_NODES_MAX => 1,
        nodes => nodes.div_ceil(FANOUT_NODES),
    }
}

/// A node's place in its round, and what it has told the other nodes.
#[derive(Debug, Default)]
pub(super) struct HeartbeatRound {
    turn: u32,
    /// The routes of the previous tick.
    announced: Arc<[Route]>,
    has_new_topology: bool,
}

impl HeartbeatRound {
    pub(super) fn on_topology_changed(&mut self) {
        self.has_new_topology = true;
    }

    /// Records this tick's routes, and returns whether every node needs a heartbeat now.
    fn record_routes(&mut self, routes: &Arc<[Route]>) -> bool {
        let is_same = |(old, new): (&Route, &Route)| {
            (old.range, old.term, &old.config) == (new.range, new.term, &new.config)
        };
        let old = core::mem::replace(&mut self.announced, Arc::clone(routes));
        core::mem::take(&mut self.has_new_topology)
            || old.len() != routes.len()
            || !old.iter().zip(routes.iter()).all(is_same)
    }
}

/// Returns whether this node asks all others for a heartbeat on each tick. If so, it needn't answer their requests.
pub(super) fn polls_all_nodes(io: &PartitionIo<'_>, has_replicas: bool) -> bool {
    has_replicas
        && io.shared.settings.mode == ReplicationMode::Primary
        && io.shared.directory.ticks_per_round() > 1
}

/// Sends one tick's heartbeats. `routes` are the partitions that this node leads.
pub(super) fn send_on_tick(io: &mut PartitionIo<'_>, routes: &Arc<[Route]>, has_replicas: bool) {
    let (ticks, topology) = (
        io.shared.directory.ticks_per_round(),
        Arc::clone(&io.cx.view.topology),
    );
    let wants_reply = polls_all_nodes(io, has_replicas);
    if ticks == 1 || wants_reply || io.shared.round.record_routes(routes) {
        return send_to_each(io, recipients(&topology), routes, wants_reply);
    }
    let round = &mut io.shared.round;
    round.turn = (round.turn + 1) % ticks;
    // The offset keeps all nodes from choosing the same recipients on the same tick.
    let first = (round.turn + io.cx.id.0 % ticks) % ticks;
    let in_turn = recipients(&topology)
        .skip(first as usize)
        .step_by(ticks as usize);
    let mut nodes: Vec<NodeId> = io.shared.heartbeats.keys().copied().collect();
    nodes.extend(in_turn.filter(|node| !io.shared.heartbeats.contains_key(node)));
    send_to_each(io, nodes.into_iter(), routes, false);
}

/// Sends `routes` and the pending group heartbeats to every other node.
pub(super) fn broadcast_routes(io: &mut PartitionIo<'_>, routes: &Arc<[Route]>) {
    let topology = Arc::clone(&io.cx.view.topology);
    send_to_each(io, recipients(&topology), routes, false);
}

/// Asks the replicas of the partitions that contain `points` for a heartbeat, unless they send one on each tick anyway.
pub(super) fn ask_for_leaders(io: &mut PartitionIo<'_>, points: impl Iterator<Item = PartitionId>) {
    let directory = &io.shared.directory;
    if directory.ticks_per_round() == 1 || io.shared.settings.mode == ReplicationMode::Primary {
        return;
    }
    let partitions: BTreeSet<_> = points.map(|it| directory.partition_for_point(it)).collect();
    let mut nodes = BTreeSet::new();
    for partition in partitions {
        nodes.extend(directory.assigned_nodes(partition));
        if let Some(known) = directory.route_for_point(partition) {
            nodes.extend(known.route.config.members().map(|member| member.node));
        }
    }
    send_to_each(io, nodes.into_iter(), &Arc::default(), true);
}

/// Sends the remaining group heartbeats, which are mostly replies, as one message for each node.
pub(super) fn send_group_heartbeats(io: &mut PartitionIo<'_>) {
    while let Some(node) = io.shared.heartbeats.keys().next().copied() {
        send_heartbeat(io, node, Arc::default(), false);
    }
}

fn send_to_each(
    io: &mut PartitionIo<'_>,
    nodes: impl Iterator<Item = NodeId>,
    routes: &Arc<[Route]>,
    wants_reply: bool,
) {
    let here = io.cx.id;
    for route in routes.iter() {
        learn_route(io, here, route);
    }
    for node in nodes.filter(|node| *node != here) {
        send_heartbeat(io, node, Arc::clone(routes), wants_reply);
    }
}

pub(super) fn send_heartbeat(
    io: &mut PartitionIo<'_>,
    to: NodeId,
    routes: Arc<[Route]>,
    wants_reply: bool,
) {
    let heartbeat = PartitionPacket::Heartbeat {
        incarnation: io.cx.actor.incarnation,
        routes,
        groups: io.shared.heartbeats.remove(&to).unwrap_or_default(),
        wants_reply,
    };
    io.send(to, heartbeat);
}
