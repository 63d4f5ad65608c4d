//! The `CLUSTER` and `ROLE` commands, which describe the Raft groups in the terms of Redis Cluster.
//!
//! In Redis, a node is either a master or the replica of one master, and client libraries rely on that. Here every node
//! has a replica of every shard. A node that leads any shard is therefore reported as the master of those shards'
//! slots, and every other node as a replica of the first shard's leader.

use core::fmt::Write as _;
use core::ops::Range;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::ring::{SLOTS, slot};
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::session::advertised_leader;
use kvorum_keyspace::shard::{ShardReplica, slots_of_shard};

use super::{RaftAdmin, subcommand, unknown_subcommand_error};

/// A node that is reported as a master.
#[derive(Debug)]
pub(super) struct RedisMaster {
    pub(super) node: NodeId,
    slots: Vec<Range<usize>>,
    pub(super) replicas: Vec<NodeId>,
}

impl RaftAdmin {
    /// Returns the masters, starting with the leader of the first shard.
    pub(super) fn masters(&self, host: &ShardHost) -> Vec<RedisMaster> {
        let (shards, mut masters) = (host.replicas().len(), Vec::<RedisMaster>::new());
        for shard in 0..shards {
            let (node, slots) = (
                advertised_leader(host, shard),
                slots_of_shard(shard, shards),
            );
            match masters.iter_mut().find(|master| master.node == node) {
                Some(master) => master.slots.push(slots),
                None => masters.push(RedisMaster {
                    node,
                    slots: vec![slots],
                    replicas: Vec::new(),
                }),
            }
        }
        let replicas = self
            .plan
            .nodes()
            .filter(|node| masters.iter().all(|master| master.node != *node));
        masters[0].replicas = replicas.collect();
        masters
    }

    pub(super) fn cluster_command(
        &self,
        host: &mut ShardHost,
        words: &[Bytes],
    ) -> Result<Resp, Resp> {
        let (name, masters) = (subcommand(words), self.masters(host));
        let reply = match (&*name, words.get(2..).unwrap_or_default()) {
            ("keyslot", [key]) => return Ok(slot(key).into()),
            ("myid", []) => return Ok(Resp::text(self.plan.redis_id(self.id))),
            ("info", []) => return Ok(Resp::text(self.cluster_info(host, masters.len()))),
            ("nodes", []) => Resp::text(self.cluster_nodes(host, &masters)),
            ("slots", []) => self.cluster_slots(host, &masters),
            ("shards", []) => Resp::array(
                masters
                    .iter()
                    .map(|master| self.cluster_shard_entry(host, master)),
            ),
            _ => {
                return Err(unknown_subcommand_error(
                    words,
                    "INFO, KEYSLOT key, MYID, NODES, SHARDS and SLOTS",
                ));
            }
        };
        host.cluster_clients = true;
        Ok(reply)
    }

    pub(super) fn role_command(&self, host: &ShardHost) -> Resp {
        let (masters, offset) = (
            self.masters(host),
            Resp::Integer(replication_offset(host) as i64),
        );
        if let Some(master) = masters.iter().find(|master| master.node == self.id) {
            let replicas = master
                .replicas
                .iter()
                .filter(|node| host.is_reachable(**node))
                .map(|&node| {
                    let address = self.plan.address(node);
                    Resp::array([
                        Resp::text(address.ip()),
                        Resp::text(address.port()),
                        Resp::text(node_replication_offset(host, node)),
                    ])
                });
            return Resp::array([Resp::text("master"), offset, Resp::array(replicas)]);
        }
        let address = self.plan.address(masters[0].node);
        let state = host.leader(0).map_or("connect", |_| "connected");
        let port = Resp::Integer(address.port().into());
        Resp::array([
            Resp::text("slave"),
            Resp::text(address.ip()),
            port,
            Resp::text(state),
            offset,
        ])
    }

    fn cluster_info(&self, host: &ShardHost, masters: usize) -> String {
        let shards = host.replicas().len();
        let led = (0..shards).filter(|shard| host.leader(*shard).is_some());
        let ok: usize = led.map(|shard| slots_of_shard(shard, shards).len()).sum();
        format!(
            "cluster_state:{}\r\ncluster_slots_assigned:{SLOTS}\r\ncluster_slots_ok:{ok}\r\ncluster_slots_pfail:0\r\n\
             cluster_slots_fail:{}\r\ncluster_known_nodes:{}\r\ncluster_size:{masters}\r\n\
             cluster_current_epoch:{epoch}\r\ncluster_my_epoch:{epoch}\r\n",
            if ok == SLOTS { "ok" } else { "fail" },
            SLOTS - ok,
            self.plan.nodes().count(),
            epoch = cluster_epoch(host),
        )
    }

    fn cluster_nodes(&self, host: &ShardHost, masters: &[RedisMaster]) -> String {
        let line = |node: NodeId, role: &str, master: &str, link: &str| {
            let (address, myself) = (
                self.plan.address(node),
                if node == self.id { "myself," } else { "" },
            );
            let (id, ip, port, epoch) = (
                self.plan.redis_id(node),
                address.ip(),
                address.port(),
                cluster_epoch(host),
            );
            format!("{id} {ip}:{port}@{port} {myself}{role} {master} 0 0 {epoch} {link}")
        };
        let mut text = String::new();
        for master in masters {
            text += &line(master.node, "master", "-", "connected");
            for slots in &master.slots {
                _ = write!(text, " {}-{}", slots.start, slots.end - 1);
            }
            text.push('\n');
            for &node in &master.replicas {
                let (role, link) = match host.is_reachable(node) {
                    true => ("slave", "connected"),
                    false => ("slave,fail", "disconnected"),
                };
                text += &(line(node, role, &self.plan.redis_id(master.node), link) + "\n");
            }
        }
        text
    }

    fn cluster_slots(&self, host: &ShardHost, masters: &[RedisMaster]) -> Resp {
        let described = |&node: &NodeId| {
            let address = self.plan.address(node);
            let port = Resp::Integer(address.port().into());
            Resp::array([
                Resp::text(address.ip()),
                port,
                Resp::text(self.plan.redis_id(node)),
                Resp::Map(Vec::new()),
            ])
        };
        let ranges = masters
            .iter()
            .flat_map(|master| master.slots.iter().map(move |slots| (slots, master)));
        let mut ranges = Vec::from_iter(ranges);
        ranges.sort_by_key(|(slots, _)| slots.start);
        Resp::array(ranges.into_iter().map(|(slots, master)| {
            let replicas = master
                .replicas
                .iter()
                .filter(|node| host.is_reachable(**node));
            let nodes = [&master.node].into_iter().chain(replicas).map(described);
            Resp::array(
                [slots.start, slots.end - 1]
                    .map(Resp::from)
                    .into_iter()
                    .chain(nodes),
            )
        }))
    }

    fn cluster_shard_entry(&self, host: &ShardHost, master: &RedisMaster) -> Resp {
        let described = |&node: &NodeId| {
            let (address, is_master) = (self.plan.address(node), node == master.node);
            Resp::fields([
                ("id", Resp::text(self.plan.redis_id(node))),
                ("port", Resp::Integer(address.port().into())),
                ("ip", Resp::text(address.ip())),
                ("endpoint", Resp::text(address.ip())),
                (
                    "role",
                    Resp::text(if is_master { "master" } else { "replica" }),
                ),
                (
                    "replication-offset",
                    Resp::Integer(node_replication_offset(host, node) as i64),
                ),
                (
                    "health",
                    Resp::text(if is_master || host.is_reachable(node) {
                        "online"
                    } else {
                        "fail"
                    }),
                ),
            ])
        };
        let slots = master
            .slots
            .iter()
            .flat_map(|slots| [slots.start, slots.end - 1]);
        let nodes = [&master.node]
            .into_iter()
            .chain(&master.replicas)
            .map(described);
        Resp::fields([("slots", Resp::array(slots)), ("nodes", Resp::array(nodes))])
    }
}

/// Returns a number that grows with every election, like the epoch of Redis Cluster.
fn cluster_epoch(host: &ShardHost) -> u64 {
    host.replicas()
        .iter()
        .map(|replica| replica.status().hard.term)
        .sum()
}

/// Returns the number of log entries that this node has applied, which stands in for Redis's replication offset.
pub(super) fn replication_offset(host: &ShardHost) -> u64 {
    host.replicas().iter().map(ShardReplica::applied).sum()
}

/// Returns the replication offset of any node. Only a shard's leader knows by how much a member is behind.
pub(super) fn node_replication_offset(host: &ShardHost, node: NodeId) -> u64 {
    let lags = (0..host.replicas().len()).filter_map(|shard| replica_lag(host, shard, node));
    replication_offset(host).saturating_sub(lags.sum())
}

/// Returns the number of committed entries that another member lacks, if this node leads the shard.
pub(super) fn replica_lag(host: &ShardHost, shard: usize, node: NodeId) -> Option<u64> {
    let replica = &host.replicas()[shard];
    let progress = replica.progress(host.now(), replica.members().member_on_node(node)?)?;
    Some(replica.status().commit.saturating_sub(progress.matched))
}
