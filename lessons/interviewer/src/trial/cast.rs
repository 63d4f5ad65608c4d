//! Chooses the nodes that a fault targets and the nodes that the two clients contact.

use kvorum::blocking::Cluster;
use kvorum::{NodeId, Zone};

use crate::scenario::Data;

/// The nodes that fill the placeholders in a fault's script, for one cluster and one key.
///
/// | Placeholder | Nodes |
/// |---|---|
/// | `{near}`, `{far}` | the two clients' coordinators, preferably replicas of the key in different zones |
/// | `{other}` | another replica, which neither client contacts |
/// | `{rack}` | the zone with the most replicas of the key |
/// | `{far side}`, `{near side}` | the zone of `{far}`, and all other zones |
/// | `{all}`, `{new}` | every node, and a node that hasn't joined yet |
#[derive(Debug)]
pub(super) struct Cast {
    pub(super) near: NodeId,
    pub(super) far: NodeId,
    pub(super) owners: Vec<NodeId>,
    other: NodeId,
    rack: Vec<NodeId>,
    far_side: Vec<NodeId>,
    all: Vec<NodeId>,
}

impl Cast {
    pub(super) fn of(cluster: &Cluster, data: &Data) -> Self {
        let members = cluster.placement().members();
        let all: Vec<NodeId> = members.iter().map(|member| member.node).collect();
        let zone = |node: NodeId| {
            let member = members.iter().find(|member| member.node == node);
            member.map_or(Zone(1), |member| member.zone)
        };
        let owners = cluster.owners(data.key.as_bytes());
        let owned = |of: NodeId| {
            owners
                .iter()
                .filter(|owner| zone(**owner) == zone(of))
                .count()
        };
        // If several zones have equally many replicas, fail the second replica's zone, which leaves the first and last
        // for the clients.
        let places = owners.iter().enumerate();
        let struck = places.max_by_key(|(place, owner)| (owned(**owner), *place == 1));
        let struck = struck.map_or(Zone(1), |(_, owner)| zone(*owner));
        let (rack, left): (Vec<_>, Vec<_>) =
            all.iter().copied().partition(|node| zone(*node) == struck);
        // Prefer surviving replicas as coordinators, then other surviving nodes, then any node.
        let lives = |node: &&NodeId| left.contains(node);
        let asked: Vec<NodeId> = owners
            .iter()
            .filter(lives)
            .chain(&left)
            .chain(&owners)
            .chain(&all)
            .copied()
            .collect();
        let near = asked[0];
        let others = || asked.iter().copied().filter(|node| *node != near);
        let elsewhere = others().find(|node| zone(*node) != zone(near) && zone(*node) != struck);
        let without = || others().find(|node| owned(*node) == 0);
        let bare = data.everywhere.then(without).flatten();
        let far = bare
            .or(elsewhere)
            .or_else(|| others().next())
            .unwrap_or(near);
        let far_side = match zone(far) == zone(near) {
            true => vec![far],
            false => all
                .iter()
                .copied()
                .filter(|node| zone(*node) == zone(far))
                .collect(),
        };
        let other = owners.iter().find(|node| ![near, far].contains(node));
        Self {
            other: other.copied().unwrap_or(far),
            near,
            far,
            owners,
            rack,
            far_side,
            all,
        }
    }

    /// Replaces the placeholders in a script line with node names. Returns `None` if a placeholder matches no nodes.
    pub(super) fn fill(&self, line: &str) -> Option<String> {
        let near_side = self.all.iter().filter(|node| !self.far_side.contains(node));
        let places = [
            ("{near side}", near_side.copied().collect()),
            ("{far side}", self.far_side.clone()),
            ("{near}", vec![self.near]),
            ("{far}", vec![self.far]),
            ("{other}", vec![self.other]),
            ("{rack}", self.rack.clone()),
            ("{all}", self.all.clone()),
            ("{new}", vec![NodeId(self.all.len() as u32 + 1)]),
        ];
        let mut filled = line.to_owned();
        for (place, nodes) in places {
            if filled.contains(place) {
                if nodes.is_empty() {
                    return None;
                }
                let names: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
                filled = filled.replace(place, &names.join(" "));
            }
        }
        Some(filled)
    }
}
