//! Connects to the nodes of a running cluster, and reads their state from `INFO`.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::time::Instant;

use kvorum::NodeId;
use kvorum_server::cluster::{ClusterFolder, ClusterPassword, LivePlan, PASSWORD_VARIABLE};
use kvorum_server::disk_warning_field;
use kvorum_server::resp::RespClient;

use super::to_cli_error;
use crate::exit::Stop;

/// How long a node gets to check the password before the next node is asked.
const PASSWORD_CHECK_TIMEOUT: Duration = Duration::from_secs(2);

/// A cluster whose supervisor is running.
pub(super) struct RunningCluster {
    pub folder: ClusterFolder,
    pub plan: LivePlan,
    password: Option<ClusterPassword>,
}

impl RunningCluster {
    /// Finds the cluster that is running in `data`. Fails if there is none, or if its password is missing or wrong.
    pub(super) fn find(data: &Path, password_file: Option<&Path>) -> Result<Self, Stop> {
        super::project::reject_project_folder(data)?;
        Self::find_including_project(data, password_file)
    }

    /// Like [`Self::find`], but also accepts a cluster of the learner's own nodes.
    pub(super) fn find_including_project(
        data: &Path,
        password_file: Option<&Path>,
    ) -> Result<Self, Stop> {
        let folder = ClusterFolder(data.to_owned());
        if !folder.is_served() {
            return Err(Stop::Environment(format!(
                "no cluster is running in {}; start one with `kvorum serve`, or pass its folder with --data",
                data.display()
            )));
        }
        let mut cluster = Self {
            plan: folder.plan().map_err(to_cli_error)?,
            folder,
            password: None,
        };
        if cluster.plan.requires_password() {
            let advice = format!("pass --password-file FILE, or set {PASSWORD_VARIABLE}");
            let password = ClusterPassword::read(password_file).map_err(to_cli_error)?;
            let missing = || Stop::Usage(format!("this cluster requires a password; {advice}"));
            cluster.password = Some(password.ok_or_else(missing)?);
            for node in cluster.plan.nodes() {
                match cluster.connect(node, PASSWORD_CHECK_TIMEOUT) {
                    Ok(_) => break,
                    Err(why) if why.kind() == io::ErrorKind::PermissionDenied => {
                        return Err(Stop::Usage(format!(
                            "{node} rejected the password in {}; use the one that the cluster was started with",
                            ClusterPassword::source(password_file)
                        )));
                    }
                    Err(_) => {}
                }
            }
        }
        Ok(cluster)
    }

    pub(super) fn connect(&self, node: NodeId, timeout: Duration) -> io::Result<RespClient> {
        // While a node is down, another process could listen on its port, and must not get the password.
        if self.folder.pid(node).is_none() {
            return Err(io::Error::new(io::ErrorKind::NotConnected, "it is down"));
        }
        RespClient::connect_with(self.plan.address(node), timeout, self.password.as_ref())
    }

    /// Returns a reading of each node that responds.
    pub(super) fn query_all_nodes(&self, timeout: Duration) -> NodeReadings {
        let read = |node| {
            let fields = self.connect(node, timeout).ok()?.info().ok()?;
            let requests = 1 + u64::from(self.password.is_some());
            Some((
                node,
                NodeReading {
                    at: Instant::now(),
                    fields,
                    requests,
                },
            ))
        };
        self.plan.nodes().filter_map(read).collect()
    }
}

pub(super) type NodeReadings = BTreeMap<NodeId, NodeReading>;

/// A node's reply to the `INFO` command, with the time that it arrived.
pub(super) struct NodeReading {
    pub at: Instant,
    pub fields: BTreeMap<String, String>,
    /// The number of commands that it took to get this reading.
    pub requests: u64,
}

impl NodeReading {
    pub(super) fn numeric_field(&self, name: &str) -> u64 {
        let value = self.fields.get(name);
        value.and_then(|value| value.parse().ok()).unwrap_or(0)
    }
}

/// Returns whether a node, or any of its peers, reports that its disk has stalled.
pub(super) fn has_stalled_disk(readings: &NodeReadings, node: NodeId) -> bool {
    let field = disk_warning_field(node);
    readings
        .values()
        .any(|reading| reading.fields.contains_key(&field))
}

/// What the leader of a shard reports about it.
pub(super) struct ShardReading<'a> {
    pub leader: NodeId,
    fields: BTreeMap<&'a str, &'a str>,
}

impl ShardReading<'_> {
    fn numeric_field(&self, name: &str) -> Option<u64> {
        self.fields.get(name)?.parse().ok()
    }

    fn node_set_field(&self, name: &str) -> BTreeSet<NodeId> {
        let names = self
            .fields
            .get(name)
            .into_iter()
            .flat_map(|list| list.split('+'));
        names.filter_map(|name| name.parse().ok()).collect()
    }

    pub(super) fn voters(&self) -> BTreeSet<NodeId> {
        self.node_set_field("voters")
    }

    pub(super) fn learners(&self) -> BTreeSet<NodeId> {
        self.node_set_field("learners")
    }

    /// Returns the number of committed entries that a node lacks, or `None` if it isn't a member.
    pub(super) fn lag_in_entries(&self, node: NodeId) -> Option<u64> {
        match node == self.leader {
            true => Some(0),
            false => self.numeric_field(&format!("lag_{node}")),
        }
    }
}

/// Returns the report of a shard's leader. If two nodes claim to lead it, the one with the higher term does.
pub(super) fn shard_leader_reading(
    readings: &NodeReadings,
    shard: usize,
) -> Option<ShardReading<'_>> {
    let claims = readings.iter().filter_map(|(&leader, reading)| {
        let line = reading.fields.get(&format!("shard{shard}"))?;
        let fields: BTreeMap<_, _> = line
            .split(',')
            .filter_map(|field| field.split_once('='))
            .collect();
        (*fields.get("leader")? == leader.to_string()).then_some(ShardReading { leader, fields })
    });
    claims.max_by_key(|claim| claim.numeric_field("term"))
}
