//! Measures the memory and the disk that a node uses.

use bytes::Bytes;
use kvorum_node::internal::replica_usage;
use kvorum_storage::internal::{TableSight, without_read_statistics};

use super::cluster::Cluster;
use crate::storage::internal::filter_bytes;
use crate::storage::wal::log_file_id;
use crate::{Error, NodeId, Result};

/// A running node's storage. The counters start when the node does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StorageUsage {
    /// The number of keys that have a value.
    pub keys: u64,
    /// The size of the memtables, the block cache and the SSTables' filters and indexes. Without SSTables, it is the size
    /// of the keys and values.
    pub memory_bytes: u64,
    /// The size of the WAL and the SSTables.
    pub disk_bytes: u64,
    /// The bytes written by the WAL, flushes and compactions.
    pub disk_written_bytes: u64,
    /// The number of SSTables.
    pub sstables: u64,
    /// The number of times that a lookup searched an SSTable, because no Bloom filter ruled it out.
    pub sstables_searched: u64,
    /// The size of the Bloom filters.
    pub filter_bytes: u64,
    /// The number of evicted keys.
    pub evictions: u64,
}

impl StorageUsage {
    /// Returns each figure with its name in scripts.
    #[must_use]
    pub fn named(&self) -> [(&'static str, u64); 8] {
        [
            ("keys", self.keys),
            ("memory_bytes", self.memory_bytes),
            ("disk_bytes", self.disk_bytes),
            ("disk_written_bytes", self.disk_written_bytes),
            ("sstables", self.sstables),
            ("sstables_searched", self.sstables_searched),
            ("filter_bytes", self.filter_bytes),
            ("evictions", self.evictions),
        ]
    }
}

/// Measures a node's storage, without advancing time.
///
/// # Errors
/// Returns an error if the node doesn't exist, is down or can't read its disk.
pub fn storage_usage(cluster: &Cluster, node: NodeId) -> Result<StorageUsage> {
    let host = cluster.world.find_host(node)?;
    let process = host.process.as_ref().ok_or_else(|| Error::Unavailable {
        detail: format!("{node} is down, so it has no statistics"),
    })?;
    let (store, disk) = (process.replica.store(), host.disk.vfs());
    let (stats, data) = (store.stats(), replica_usage(&process.replica)?);
    let mut disk_bytes = stats.table_bytes();
    for name in disk.list()? {
        if host.switches.has_wal && log_file_id(&name).is_some() {
            disk_bytes += disk.open(&name)?.len()?;
        }
    }
    Ok(StorageUsage {
        keys: data.keys,
        memory_bytes: match host.switches.has_sstables {
            true => stats.memtable_bytes + stats.cache.bytes + stats.pinned_bytes,
            false => data.bytes,
        },
        disk_bytes,
        disk_written_bytes: stats.log_bytes + stats.flush_bytes + stats.compaction_write_bytes,
        sstables: stats.levels.iter().map(|level| level.tables).sum(),
        sstables_searched: stats.reads.searches,
        filter_bytes: filter_bytes(store)?,
        evictions: data.evictions,
    })
}

/// Returns whether a node's memtable has a table-prefixed key, and what a lookup of it does with each SSTable.
///
/// # Errors
/// Returns an error if the node doesn't exist or can't read its disk.
pub fn explain_lookup(
    cluster: &Cluster,
    node: NodeId,
    key: Option<&[u8]>,
) -> Result<(bool, Vec<TableSight>)> {
    cluster.world.with_store(node, |store| {
        without_read_statistics(store, || {
            kvorum_storage::internal::explain_lookup(store, key)
        })
    })
}

/// Returns a running node's evicted keys, and then its others from the least recently used, each with whether it is evicted.
/// A node that never evicts has none.
#[must_use]
pub fn keys_by_last_use(cluster: &Cluster, node: NodeId) -> Vec<(Bytes, bool)> {
    let host = cluster.world.find_host(node).ok();
    let process = host.and_then(|it| it.process.as_ref());
    process.map_or(Vec::new(), |it| {
        kvorum_node::internal::keys_by_last_use(&it.replica)
    })
}
