//! Fills in the placeholders of a fault file or a story. `roles` lists those of a fault, and `requirements.toml` those of a story.

use core::cmp::Reverse;

use kvorum::blocking::Cluster;
use kvorum::{NodeId, Zone};
use kvorum_design::join_with_and;

/// What each placeholder stands for.
#[derive(Debug)]
pub(super) struct Placeholders {
    pub(super) words: Vec<(&'static str, String)>,
    pub(super) nodes: Vec<(&'static str, Vec<NodeId>)>,
}

impl Placeholders {
    /// Returns `None` if a placeholder in the line has no nodes. A caption or an explanation lists nodes as a sentence does.
    pub(super) fn fill(&self, template: &str) -> Option<String> {
        let mut line = template.to_owned();
        for (place, word) in &self.words {
            line = line.replace(place, word);
        }
        for (place, nodes) in self.nodes.iter().filter(|(it, _)| template.contains(it)) {
            let names = match template.starts_with(['#', '?']) {
                _ if nodes.is_empty() => return None,
                true => join_with_and(&node_names(nodes)),
                false => node_names(nodes).join(" "),
            };
            line = line.replace(place, &names);
        }
        Some(line)
    }
}

pub(super) fn node_names(nodes: &[NodeId]) -> Vec<String> {
    nodes.iter().map(NodeId::to_string).collect()
}

pub(super) fn select(nodes: &[NodeId], keep: impl Fn(NodeId) -> bool) -> Vec<NodeId> {
    nodes.iter().copied().filter(|it| keep(*it)).collect()
}

pub(super) fn zone_of(cluster: &Cluster, node: NodeId) -> Zone {
    let member = cluster.topology().members.iter().find(|it| it.node == node);
    member.map_or(Zone(1), |it| it.zone)
}

/// Returns those of `nodes` that share a zone with `node`.
pub(super) fn in_zone_of(cluster: &Cluster, node: NodeId, nodes: &[NodeId]) -> Vec<NodeId> {
    select(nodes, |it| zone_of(cluster, it) == zone_of(cluster, node))
}

/// Returns all nodes of the zone that has the most of these replicas.
pub(super) fn fullest_zone(cluster: &Cluster, replicas: &[NodeId]) -> Vec<NodeId> {
    let crowding = |it: &&NodeId| Reverse(in_zone_of(cluster, **it, replicas).len());
    let node = replicas.iter().min_by_key(crowding);
    node.map_or_else(Vec::new, |it| in_zone_of(cluster, *it, &cluster.nodes()))
}

pub(super) fn replicas_in_fullest_zone(cluster: &Cluster, key: &str) -> usize {
    let replicas = cluster.owners(key.as_bytes());
    let beside = |it: &NodeId| in_zone_of(cluster, *it, &replicas).len();
    replicas.iter().map(beside).max().unwrap_or(0)
}
