//! What the Raft table adds to `INFO`: fields that Redis tools read, and the section `Raft` with one line per shard.

use bytes::Bytes;
use kvorum::replication::ReplicaId;
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::session::SessionStats;

use super::RaftAdmin;
use super::metrics::{blocked_client_count, database_key_counts_or_zero, memory_bytes};
use super::topology::{node_replication_offset, replica_lag, replication_offset};
use crate::front::{info_field, replica_info_fields};

impl RaftAdmin {
    pub(super) fn info_command(
        &self,
        host: &ShardHost,
        stats: &SessionStats,
        asked: &[Bytes],
    ) -> Result<Resp, Resp> {
        let fields = |title: &str| {
            Ok(Some(match title {
                "Clients" => info_field("blocked_clients", blocked_client_count(host)),
                "Memory" => self.memory_section(),
                "Persistence" => self.persistence_section(),
                "Replication" => self.replication_section(host),
                "Raft" => self.raft_section(host),
                "Keyspace" => keyspace_section(host)?,
                _ => return Ok(None),
            }))
        };
        Ok(self
            .front
            .info_command(stats, asked, &|| self.metrics(host, stats), &fields)?)
    }

    fn memory_section(&self) -> String {
        let bytes = memory_bytes(&self.storage.store.stats());
        [
            info_field("used_memory", bytes),
            info_field(
                "used_memory_human",
                format_args!("{:.2}M", bytes as f64 / f64::from(1 << 20)),
            ),
            info_field("used_memory_rss", bytes),
            info_field("maxmemory", 0),
            info_field("maxmemory_policy", "noeviction"),
        ]
        .concat()
    }

    fn persistence_section(&self) -> String {
        [
            info_field("rdb_bgsave_in_progress", 0),
            info_field("rdb_last_save_time", self.storage.last_sync_unix_seconds()),
            info_field("aof_enabled", 1),
            info_field("aof_rewrite_in_progress", 0),
        ]
        .concat()
    }

    /// Reports the same roles as `CLUSTER NODES` does.
    fn replication_section(&self, host: &ShardHost) -> String {
        let (masters, offset) = (self.masters(host), replication_offset(host));
        let Some(master) = masters.iter().find(|master| master.node == self.id) else {
            let address = self.plan.address(masters[0].node);
            return [
                replica_info_fields(address, host.leader(0).is_some()),
                info_field("slave_repl_offset", offset),
                info_field("connected_slaves", 0),
            ]
            .concat();
        };
        let replicas = Vec::from_iter(
            master
                .replicas
                .iter()
                .filter(|node| host.is_reachable(**node)),
        );
        let mut text =
            info_field("role", "master") + &info_field("connected_slaves", replicas.len());
        for (number, &node) in replicas.into_iter().enumerate() {
            let (address, offset) = (self.plan.address(node), node_replication_offset(host, node));
            let value = format!(
                "ip={},port={},state=online,offset={offset},lag=0",
                address.ip(),
                address.port()
            );
            text += &info_field(format_args!("slave{number}"), value);
        }
        text + &info_field("master_repl_offset", offset)
    }

    fn raft_section(&self, host: &ShardHost) -> String {
        let joined =
            |ids: &[ReplicaId]| Vec::from_iter(ids.iter().map(ReplicaId::to_string)).join("+");
        let mut text = String::new();
        for (shard, replica) in host.replicas().iter().enumerate() {
            let (status, members) = (replica.status(), replica.members());
            let mut value = format!(
                "leader={},term={},commit={},applied={},voters={},learners={}",
                host.leader(shard)
                    .map_or("none".to_owned(), |node| node.to_string()),
                status.hard.term,
                status.commit,
                replica.applied(),
                joined(&members.voters),
                joined(&members.learners),
            );
            for node in self.plan.nodes() {
                value
                    .extend(replica_lag(host, shard, node).map(|lag| format!(",lag_{node}={lag}")));
            }
            text += &info_field(format_args!("shard{shard}"), value);
        }
        let problem = host.replicas().iter().find_map(|replica| replica.problem());
        text.extend(
            problem.map(|problem| {
                info_field("problem", problem.to_string().replace(['\r', '\n'], " "))
            }),
        );
        for (name, warning) in self.warning_info_fields(host) {
            text += &info_field(name, warning.replace(['\r', '\n'], " "));
        }
        text
    }
}

fn keyspace_section(host: &ShardHost) -> kvorum::Result<String> {
    let used = database_key_counts_or_zero(host)?
        .into_iter()
        .enumerate()
        .filter(|(_, counts)| counts.keys > 0);
    let lines = used.map(|(db, counts)| {
        format!(
            "db{db}:keys={},expires={},avg_ttl=0\r\n",
            counts.keys, counts.expiring
        )
    });
    Ok(lines.collect())
}
