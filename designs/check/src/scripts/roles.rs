//! Chooses the nodes that a fault targets and the nodes that the two clients contact.

use core::cmp::Reverse;

use kvorum::NodeId;
use kvorum::blocking::Cluster;

use super::fault::{InterviewFault, format_duration};
use super::placeholders::{Placeholders, in_zone_of, select, zone_of};
use super::run_spec::{ContactNodeChoice, RunSpec};
use super::setup::SmallCluster;
use super::store::ScriptedStore;
use crate::finding::SimulatedNode;

/// The nodes that fill the placeholders in a fault's script, for one run.
///
/// | Placeholder | Nodes |
/// |---|---|
/// | `{near}`, `{far}` | the nodes that the first and the second client contact |
/// | `{other}` | the victim, which is each of the key's replicas in turn |
/// | `{leader}` | the leader of the key's partition before the fault |
/// | `{rack}`, `{other rack}` | the victim's zone, and a different zone |
/// | `{region}` | the victim's region, in a run in which each zone is a region |
/// | `{far side}`, `{near side}` | the victim's zone (or only the victim, if there is one zone), and all other nodes |
/// | `{some replicas}` | a varying number of replicas with all nodes that aren't replicas. `{near side}` is the rest. |
/// | `{write quorum}` | the leader, with as many followers as a write waits for. `{near side}` is the rest. |
/// | `{all}`, `{new}` | every node, and a node that hasn't joined yet |
/// | `{failover}` | no nodes, but the time that the cluster gets to fail over or recover |
#[derive(Debug)]
pub(super) struct NodeRoles {
    /// The nodes that the first and the second client contact at the start.
    pub(super) contacts: [NodeId; 2],
    pub(super) owners: Vec<NodeId>,
    pub(super) all: Vec<NodeId>,
    pub(super) layout: Vec<SimulatedNode>,
    pub(super) placeholders: Placeholders,
}

impl NodeRoles {
    pub(super) fn for_run(
        cluster: &Cluster,
        key: &str,
        design: &ScriptedStore<'_>,
        fault: &InterviewFault,
        run_spec: &RunSpec,
        setup: &SmallCluster,
    ) -> Self {
        let members = cluster.placement().members();
        let all: Vec<NodeId> = members.iter().map(|member| member.node).collect();
        let owners = cluster.owners(key.as_bytes());
        let leader = owners.first().copied().filter(|_| design.has_leaders());
        let copies_beside = |node| in_zone_of(cluster, node, &owners).len();
        let bystanders = select(&all, |node| !owners.contains(&node));

        // The most damaging victims come first: the leader, and then the replicas in the fullest zone.
        let mut victims = owners.clone();
        victims.sort_by_key(|node| (Some(*node) != leader, Reverse(copies_beside(*node))));
        victims.extend(select(&all, |node| copies_beside(node) == 0));
        let mut victim = victims[run_spec.victim % victims.len()];
        let rack = in_zone_of(cluster, victim, &all);
        let far_side = if fault.script_contains("{some replicas}") {
            let count = (run_spec.victim + 1) % owners.len();
            let side = [&victims[..count], &bystanders].concat();
            victim = side.first().copied().unwrap_or(victim);
            side
        } else if fault.script_contains("{write quorum}") {
            owners[..design.size().write_quorum].to_vec()
        } else if rack.len() == all.len() || fault.script_contains("{leader}") {
            vec![victim]
        } else {
            rack.clone()
        };

        let spared = |first: &[NodeId]| {
            let mut nodes = first.iter().chain(&all).copied();
            nodes.find(|node| !far_side.contains(node))
        };
        let contacts = run_spec.spots.map(|spot| match spot {
            ContactNodeChoice::Victim => victim,
            ContactNodeChoice::Peer => spared(&owners).unwrap_or(victim),
            ContactNodeChoice::Bystander => spared(&bystanders).unwrap_or(victim),
            ContactNodeChoice::Any(index) => all[index % all.len()],
        });
        let elsewhere = select(&all, |node| !rack.contains(&node));
        let other = elsewhere.get(run_spec.seed as usize % elsewhere.len().max(1));
        let layout = all.iter().map(|&node| SimulatedNode {
            node: node.to_string(),
            zone: zone_of(cluster, node).to_string(),
            replica: owners.contains(&node),
            leader: Some(node) == leader,
        });
        let other_rack = other.map_or_else(Vec::new, |it| in_zone_of(cluster, *it, &all));
        let region = zone_of(cluster, victim).to_string().replace('z', "region");
        let placeholders = Placeholders {
            words: vec![
                ("{failover}", format_duration(setup.failover)),
                ("{region}", region),
            ],
            nodes: vec![
                ("{near side}", select(&all, |it| !far_side.contains(&it))),
                ("{far side}", far_side.clone()),
                ("{some replicas}", far_side.clone()),
                ("{write quorum}", far_side),
                ("{near}", vec![contacts[0]]),
                ("{far}", vec![contacts[1]]),
                ("{other}", vec![victim]),
                ("{leader}", vec![owners[0]]),
                ("{rack}", rack),
                ("{other rack}", other_rack),
                ("{all}", all.clone()),
                ("{new}", vec![NodeId(all.len() as u32 + 1)]),
            ],
        };
        Self {
            layout: layout.collect(),
            contacts,
            owners,
            all,
            placeholders,
        }
    }
}
