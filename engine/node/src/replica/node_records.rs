//! What a simulated node without a WAL still knows after a crash: who it is, and which cluster it belongs to.
//!
//! Real stores keep this apart from their data, as Redis Cluster does in `nodes.conf`.

use super::keyspace::{METADATA, REGISTERS};
use super::metadata::CUSTOM_NODE;
use super::partitions::PartitionStorage;
use super::{Replica, read_partitions};
use crate::Result;
use crate::storage::WriteBatch;
use crate::types::log_key;

/// Returns a batch that restores the replica's metadata and its votes on the cluster's membership.
///
/// # Errors
/// Returns an error if the store can't be read.
pub fn copy_node_records(replica: &Replica) -> Result<WriteBatch> {
    let mut batch = WriteBatch::new();
    for prefix in [&[METADATA][..], &[REGISTERS, log_key(0)[0]]] {
        let mut records = replica.store.prefix(prefix)?;
        while let Some((key, value)) = records.next()? {
            if !key.starts_with(CUSTOM_NODE) {
                batch.put(key, value);
            }
        }
    }
    Ok(batch)
}

/// Gives a node that has forgotten all of its partitions the empty replicas that it would have in a new cluster.
/// A primary gets a new generation, as Redis gets a new replication ID, so that no replica takes its log for the old one.
///
/// # Errors
/// Returns an error if the store can't be read or written.
pub fn recreate_partitions(replica: &Replica, incarnation: u32) -> Result<()> {
    if !read_partitions(&replica.store)?.is_empty() {
        return Ok(());
    }
    PartitionStorage::create_initial_replicas(
        &replica.store,
        &replica.keys,
        replica.trees.local_node(),
        u64::from(incarnation) << 32,
    )
}
