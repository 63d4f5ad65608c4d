//! The metrics that the Raft table adds to `INFO` and `/metrics`.

use std::fs;

use kvorum::storage::StoreStats;
use kvorum::{Error, Result};
use kvorum_keyspace::data::KeyCounts;
use kvorum_keyspace::host::ShardHost;
use kvorum_keyspace::limits::DATABASES;
use kvorum_keyspace::session::SessionStats;
use kvorum_keyspace::shard::ShardReplica;

use super::health::stalled_disks;
use super::topology::replica_lag;
use super::{RaftAdmin, is_voter_in_all_shards};
use crate::disk::disk_waits_of_this_thread;
use crate::front::NodeMetric;

impl RaftAdmin {
    #[rustfmt::skip]
    pub(in crate::raft) fn metrics(&self, host: &ShardHost, stats: &SessionStats) -> Result<Vec<NodeMetric>> {
        let (store, counts) = (self.storage.store.stats(), database_key_counts_or_zero(host)?);
        let leaders = || (0..host.replicas().len()).map(|shard| host.leader(shard));
        let disk_bytes = self.watcher.state().store_bytes;
        let reachable = self.plan.nodes().filter(|node| host.is_reachable(*node));
        let problems = host.replicas().iter().filter_map(ShardReplica::problem);
        let mut metrics = vec![
            ("keys", counts.iter().map(|db| db.keys).sum(), "Keys in this node's replicas, in all databases."),
            ("expiring_keys", counts.iter().map(|db| db.expiring).sum(), "Keys that have a TTL."),
            ("memory_bytes", memory_bytes(&store), "Resident memory. Outside Linux, only the memtables and caches."),
            ("memtable_bytes", store.memtable_bytes, "Memory that the store's memtables use."),
            ("disk_bytes", disk_bytes, "Size of the files in this node's store."),
            ("blocked_clients", blocked_client_count(host), "Commands that wait for a key in the shards that this node leads."),
            ("members", self.plan.nodes().count() as u64, "Nodes in the cluster."),
            ("members_up", reachable.count() as u64, "Nodes that this node has heard from recently, including itself."),
            ("shards", host.replicas().len() as u64, "Raft groups in the cluster."),
            ("shards_led", leaders().filter(|node| *node == Some(self.id)).count() as u64, "Shards that this node leads."),
            ("shards_without_leader", leaders().filter(Option::is_none).count() as u64, "Shards whose leader this node doesn't know or can't reach."),
            ("shards_with_problem", problems.count() as u64, "Shards that are stalled by a full disk or too large to copy. The node's log has details."),
            ("damaged", host.damage_description().is_some().into(), "1 if a checksum in this node's store has failed, or an SSTable can't be read."),
            ("disk_stalled", stalled_disks(host).any(|node| node == self.id).into(), "1 if an operation on this node's disk has recently failed or taken too long."),
            ("members_disk_stalled", stalled_disks(host).count() as u64, "Nodes that report a stalled disk, including this node and those that can't serve their own metrics."),
            ("clock_error_ms", host.clock_error_ms().unsigned_abs(), "How far this node's wall clock is from the cluster's time, or 0 if they agree."),
            ("rebuilding", (!is_voter_in_all_shards(host)).into(), "1 if this node isn't a voter of every shard, because it is joining or being refilled."),
            ("possible_data_loss", self.folder.describe_lost_majority(&self.plan).is_some().into(), "1 if so many nodes have lost their stores that no majority is left."),
            ("life", self.incarnation.into(), "The node's incarnation number, which grows with every start."),
            ("generation", host.options().id.generation, "The generation of the node's replicas, which grows when it gets an empty store."),
            ("backups", self.backups.len() as u64, "Backups that are being read from this node."),
            ("failed_commands_total", stats.failed, "Commands that failed because the cluster was unavailable, or whose outcome is unknown."),
            ("leader_changes_total", self.leader_changes, "Times that this node has seen a shard gain a leader."),
            ("scrubs_total", self.scrubber.pass_count(), "Completed passes that verified the store's checksums."),
            ("syncs_total", store.log_syncs, "Fsyncs of the write-ahead log."),
            ("flushes_total", store.flushes, "Memtables flushed to SSTables."),
            ("compactions_total", store.compactions, "Completed compactions."),
            ("queued_write_bytes", self.storage.writes.size_bytes() as u64, "Size of the writes that wait for the storage thread."),
            ("blocking_disk_operations_total", disk_waits_of_this_thread() - self.disk_waits_at_start, "Operations on the store's files that made all clients wait."),
            ("write_stalls_total", store.stalls_slow + store.stalls_stop, "Writes that had to wait for a flush or a compaction."),
        ];
        metrics.extend(self.watcher.state().free_bytes.map(|free| ("disk_free_bytes", free, "Free space on the disk that holds the store.")));
        Ok(metrics.into_iter().map(NodeMetric::new).chain(self.shard_metrics(host)).collect())
    }

    fn shard_metrics(&self, host: &ShardHost) -> Vec<NodeMetric> {
        let mut metrics = Vec::new();
        let mut family = |name: &str, help, samples| {
            metrics.push(NodeMetric {
                name: name.to_owned(),
                help,
                samples,
            })
        };
        let shards = || host.replicas().iter().enumerate();
        let mut per_shard = |name, help, value: &dyn Fn(usize, &ShardReplica) -> u64| {
            let sample =
                |(shard, replica)| (format!("{{shard=\"{shard}\"}}"), value(shard, replica));
            family(name, help, shards().map(sample).collect());
        };
        per_shard(
            "raft_is_leader",
            "1 if this node leads the shard.",
            &|shard, _| (host.leader(shard) == Some(self.id)).into(),
        );
        per_shard("raft_term", "The replica's current term.", &|_, replica| {
            replica.status().hard.term
        });
        per_shard(
            "raft_commit_index",
            "The highest log index known to be committed.",
            &|_, replica| replica.status().commit,
        );
        per_shard(
            "raft_applied_index",
            "The highest log index applied to the data.",
            &|_, replica| replica.applied(),
        );
        per_shard(
            "raft_voters",
            "Members of the shard that vote.",
            &|_, replica| replica.members().voters.len() as u64,
        );
        let lags = shards().flat_map(|(shard, _)| {
            let lag = move |node| {
                Some((
                    format!("{{shard=\"{shard}\",peer=\"{node}\"}}"),
                    replica_lag(host, shard, node)?,
                ))
            };
            self.plan.nodes().filter_map(lag)
        });
        let help = "Committed log entries that a peer lacks. Only the shard's leader reports it.";
        family("replication_lag_entries", help, lags.collect());
        metrics
    }
}

/// Like [`database_key_counts`], but returns zeros if damage hides the counts, so that the node can still report the damage.
pub(super) fn database_key_counts_or_zero(host: &ShardHost) -> Result<[KeyCounts; DATABASES]> {
    match database_key_counts(host) {
        Err(Error::Corruption { .. }) => Ok(Default::default()),
        counts => counts,
    }
}

/// Returns the number of keys in each database, over all of this node's replicas.
pub(super) fn database_key_counts(host: &ShardHost) -> Result<[KeyCounts; DATABASES]> {
    let mut sums = [KeyCounts::default(); DATABASES];
    for replica in host.replicas() {
        for (sum, counts) in sums.iter_mut().zip(replica.counts()?) {
            sum.keys += counts.keys;
            sum.expiring += counts.expiring;
        }
    }
    Ok(sums)
}

pub(super) fn blocked_client_count(host: &ShardHost) -> u64 {
    host.replicas()
        .iter()
        .map(|replica| replica.blocked_commands() as u64)
        .sum()
}

pub(super) fn memory_bytes(store: &StoreStats) -> u64 {
    let resident_kib = || {
        let status = fs::read_to_string("/proc/self/status").ok()?;
        let line = status
            .lines()
            .find_map(|line| line.strip_prefix("VmRSS:"))?;
        line.split_whitespace().next()?.parse::<u64>().ok()
    };
    resident_kib().map_or(
        store.memtable_bytes + store.cache.bytes + store.pinned_bytes,
        |kib| kib << 10,
    )
}
