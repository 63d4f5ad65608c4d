//! Decides which drawn box each server of a run is, and what the story calls it.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::blocking::internal::NodeNames;
use kvorum_design::{BehaviorKind, BoxIndex, DrawnNode};

use super::{RunEvent, Storyteller};
use crate::executor::Millis;
use crate::faults::LastingFault::{Crash, Destroy, Isolate, Lag, Skew, SlowElection};
use crate::network::BoxServer;

/// Returns the text before the number of a store's node, whose name ends as it does in scripts and pictures.
#[must_use]
pub fn node_name_prefix(store: &str) -> String {
    format!("{store} node n")
}

/// Returns the text before the number of one of a box's servers. It keeps that number apart from one in the box's name.
fn server_name_prefix(name: &str) -> String {
    match name.ends_with(|it: char| it.is_ascii_digit()) {
        true => format!("{name} instance #"),
        false => format!("{name} #"),
    }
}

impl Storyteller<'_> {
    /// A drawing doesn't say which region a node is in, so its nodes count only if there is one region.
    fn drawn_nodes(&self, index: BoxIndex) -> &[DrawnNode] {
        match self.subject.graph.regions_of(index).len() {
            1 => &self.subject.graph.boxes[index].drawn_nodes,
            _ => &[],
        }
    }

    pub(super) fn has_drawn_leader(&self, index: BoxIndex) -> bool {
        self.drawn_nodes(index).first().is_some_and(|it| it.leads)
    }

    /// Returns a server's position among the drawn machines. The engine picks the key's replicas and their first leader,
    /// so those trade places with the servers that would get the drawn names, within a zone if possible.
    fn drawn_position(&self, server: BoxServer) -> usize {
        let index = server.index;
        let mut scripts = self.history.scripts.iter();
        let Some(script) = scripts.find(|it| it.servers.contains(&server)) else {
            return server.slot;
        };
        let mut slots = Vec::from_iter(0..script.servers.len());
        let named = if self.has_drawn_leader(index) {
            let leader = self.leaders_until(server, Millis::MAX).next();
            slots.swap(0, leader.map_or(0, |it| it.slot));
            script.replicas.len()
        } else {
            let nodes = self.drawn_nodes(index).iter();
            nodes.filter(|it| it.machines.len() == 1).count()
        };
        let zones = self.subject.graph.boxes[index].zones().len();
        for from in named..slots.len() {
            let is_replica = |position: usize| script.replicas.contains(&slots[position]);
            let free = (0..named).filter(|&it| is_replica(from) && !is_replica(it));
            if let Some(to) = free.min_by_key(|&it| slots[it] % zones != slots[from] % zones) {
                slots.swap(from, to);
            }
        }
        let position = slots.iter().position(|&it| it == server.slot);
        position.unwrap_or(server.slot)
    }

    /// Returns the box that is drawn for a server alone, or for its group of followers.
    fn drawn_node(&self, server: BoxServer) -> Option<&DrawnNode> {
        let position = self.drawn_position(server);
        let mut nodes = self.drawn_nodes(server.index).iter();
        nodes
            .find(|it| it.machines.contains(&position))
            .filter(|it| it.machines.len() == 1 || self.has_drawn_leader(server.index))
    }

    /// Returns the number that a store's script gives each server that is drawn alone, by the ID of its box.
    pub(super) fn drawn_node_numbers(&self, servers: &[BoxServer]) -> BTreeMap<String, usize> {
        let numbered = servers.iter().filter_map(|&server| {
            let node = self.drawn_node(server)?;
            (node.machines.len() == 1).then(|| (node.id.clone(), server.slot + 1))
        });
        numbered.collect()
    }

    /// Returns whether a box is drawn node by node, but without this server.
    pub(super) fn is_undrawn(&self, server: BoxServer) -> bool {
        let nodes = self.drawn_nodes(server.index);
        self.drawn_node(server).is_none()
            && (self.has_drawn_leader(server.index)
                || nodes.len() > 1 && nodes.iter().all(|it| it.machines.len() == 1))
    }

    /// Returns the IDs of the boxes to highlight for an event in `boxes`. An undrawn node has none.
    pub(super) fn drawn_ids(&self, boxes: &[BoxIndex], event: Option<&RunEvent>) -> Vec<String> {
        use RunEvent::{Cached, Elected, Fault, Replicated, Stored};
        let is_involved = |server: &&BoxServer| match event {
            Some(Stored(_, at, _) | Cached(_, at, ..) | Replicated(at) | Elected(at)) => {
                at == *server
            }
            Some(Fault(Skew(at) | SlowElection(at))) => at == *server,
            Some(Fault(Lag(servers))) => servers.contains(server),
            Some(Fault(Crash(it) | Destroy(it) | Isolate(it))) => it.contains(**server),
            _ => false,
        };
        let mut ids = Vec::new();
        for &index in boxes {
            let whole = &self.subject.graph.boxes[index].id;
            let servers = Vec::from_iter(self.subject.servers[index].iter().filter(is_involved));
            ids.extend(servers.is_empty().then(|| whole.clone()));
            for &server in servers.into_iter().filter(|it| !self.is_undrawn(**it)) {
                let id = self.drawn_node(server).map_or(whole, |it| &it.id);
                ids.extend((!ids.contains(id)).then(|| id.clone()));
            }
        }
        ids
    }

    /// Names the cluster of a store that has these servers.
    pub(super) fn cluster_name(&self, servers: &[BoxServer]) -> String {
        let BoxServer { index, region, .. } = servers[0];
        let (boxes, name) = (&self.subject.graph.boxes, self.name(index));
        let name = match boxes.iter().filter(|it| it.name() == name).count() {
            1 => name,
            _ => &boxes[index].id,
        };
        match servers.len() < self.subject.servers[index].len() {
            true => format!("{name} in region {}", region + 1),
            false => name.to_owned(),
        }
    }

    /// Returns the names of a cluster's nodes. Their numbers are enough if it is the only one, and isn't drawn node by node.
    pub(super) fn node_names(&self, servers: &[BoxServer]) -> NodeNames {
        let is_plain =
            self.history.scripts.len() == 1 && self.drawn_nodes(servers[0].index).is_empty();
        let named = (1..).zip(servers).filter(|_| !is_plain);
        NodeNames(BTreeMap::from_iter(
            named.map(|(number, it)| (NodeId(number), self.server(*it))),
        ))
    }

    pub(crate) fn server(&self, server: BoxServer) -> String {
        if let Some(node) = self.drawn_node(server) {
            let number = self.drawn_position(server) - node.machines.start + 1;
            return match node.machines.len() {
                1 => node.name.clone(),
                _ => format!("{}{number}", server_name_prefix(&node.name)),
            };
        }
        let region = if self.subject.graph.regions.count > 1 {
            format!(" in region {}", server.region + 1)
        } else {
            String::new()
        };
        let (name, number) = (self.name(server.index), server.slot + 1);
        match self.subject.kind(server) {
            BehaviorKind::Client => format!("User {number}{region}"),
            _ if self.subject.servers[server.index].len() == 1 => name.to_owned(),
            _ if self.is_undrawn(server) => format!("Undrawn node n{number}"),
            BehaviorKind::Store => format!("{}{number}{region}", node_name_prefix(name)),
            _ => format!("{}{number}{region}", server_name_prefix(name)),
        }
    }
}
