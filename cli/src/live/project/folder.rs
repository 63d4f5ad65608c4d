//! The file that marks a data folder as a learner's cluster, and what `kvorum fault` needs to know about that cluster.

use std::io;
use std::path::Path;

use kvorum::NodeId;
use kvorum_project::protocol::Layout;
use kvorum_server::cluster::{ClusterFolder, LiveFaults};
use serde::{Deserialize, Serialize};

use super::files::{read_json, write_json_atomically};
use super::shards::ShardMove;
use crate::exit::Stop;
use crate::live::access::NodeReadings;

const MARKER: &str = "project.json";
const FAULTS: [&str; 8] = [
    "kill",
    "restart",
    "cut",
    "oneway",
    "isolate",
    "partition",
    "slow",
    "heal",
];

/// The first stage that has each feature.
pub(super) const WAL_STAGE: u8 = 2;
pub(super) const ELECTION_STAGE: u8 = 3;
pub(super) const REPLICATION_STAGE: u8 = 4;
pub(super) const RETRY_STAGE: u8 = 5;
pub(super) const SHARDING_STAGE: u8 = 7;
pub(super) const MOVE_STAGE: u8 = 8;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::live) struct ProjectCluster {
    /// The stage whose contract the program meets.
    pub stage: u8,
    pub layout: Layout,
}

impl ProjectCluster {
    /// Returns `None` unless the folder holds a learner's cluster.
    pub(in crate::live) fn read(folder: &ClusterFolder) -> Result<Option<Self>, Stop> {
        read_json(&folder.0.join(MARKER)).map_err(environment_error)
    }

    pub(super) fn write(&self, folder: &ClusterFolder) -> Result<(), Stop> {
        write_json_atomically(&folder.0.join(MARKER), self).map_err(environment_error)
    }

    /// Rejects a fault that the nodes wouldn't apply.
    pub(in crate::live) fn reject_unsupported_fault(line: &str) -> Result<(), Stop> {
        match line.split_whitespace().next() {
            Some(word) if !FAULTS.contains(&word) => Err(Stop::Usage(format!(
                "a cluster of your own nodes doesn't support the fault '{word}'; use one of {}",
                FAULTS.join(", ")
            ))),
            _ => Ok(()),
        }
    }

    /// Returns the leader of the key's group and the group's other running nodes, if the leader can reach a majority
    /// that is in its term.
    pub(in crate::live) fn find_leader(
        &self,
        folder: &ClusterFolder,
        key: &[u8],
        readings: &NodeReadings,
        faults: &LiveFaults,
    ) -> Result<Option<(NodeId, Vec<NodeId>)>, Stop> {
        let shard = self.layout.shard_for_key(&String::from_utf8_lossy(key));
        let latest =
            ShardMove::read_latest(folder, &self.layout, shard).map_err(environment_error)?;
        let members = self
            .layout
            .group_members(latest.owner_group())
            .map(node_id_from_index);
        let running = Vec::from_iter(members.filter(|node| readings.contains_key(node)));
        let term = |node: &NodeId| readings[node].numeric_field("term");
        let leader = running.iter().find(|leader| {
            let role = readings[*leader].fields.get("role");
            let follows = |node: &&NodeId| {
                term(node) == term(leader) && !faults.is_link_cut(**node, **leader)
            };
            // A single node doesn't have to run Raft.
            role.map_or(self.layout.group_size == 1, |role| role == "leader")
                && 2 * running.iter().filter(follows).count() > self.layout.group_size
        });
        Ok(leader.map(|leader| {
            (
                *leader,
                running
                    .iter()
                    .copied()
                    .filter(|node| node != leader)
                    .collect(),
            )
        }))
    }
}

/// Keeps the commands that read Kvorum's own file formats away from a learner's files.
pub(in crate::live) fn reject_project_folder(data: &Path) -> Result<(), Stop> {
    match data.join(MARKER).exists() {
        false => Ok(()),
        true => Err(Stop::Usage(format!(
            "{} holds a cluster of your own nodes, which works only with `kvorum project serve` and `kvorum fault`; \
             choose another folder with --data",
            data.display()
        ))),
    }
}

/// Converts the protocol's index of a node, which starts at 0.
pub(super) fn node_id_from_index(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}

pub(super) fn environment_error(error: io::Error) -> Stop {
    Stop::Environment(error.to_string())
}
