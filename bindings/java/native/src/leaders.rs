//! Implements the operations that inspect and control the partitions of a leader-based cluster.

use kvorum::NodeId;
use kvorum::blocking::{Cluster, LostWrite, PartitionReport, ReplicaReport};

use crate::failure::Failure;
use crate::op::Op;
use crate::request::Request;
use crate::response::Response;

/// Performs an operation for which [`Op::is_leader_op`] holds.
pub(crate) fn handle_leader_op(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let response = Response::new();
    Ok(match op {
        Op::Mode => response.put_str(&cluster.mode().to_string()),
        Op::Leader => write_node(response, cluster.leader(request.read_key()?)?),
        Op::Follower => write_node(response, cluster.follower(request.read_key()?)?),
        Op::Partitions => response.put_list(cluster.partitions()?, write_partition),
        Op::PartitionOf => write_partition(response, cluster.partition_of(request.read_key()?)?),
        Op::Split => response.put_str(&cluster.split(request.read_key()?)?),
        Op::Transfer => {
            cluster.transfer(request.read_key()?, request.read_node()?)?;
            response
        }
        _ => response.put_list(cluster.lost_writes()?, write_lost_write),
    })
}

fn write_node(response: Response, node: NodeId) -> Response {
    response.put_str(&node.to_string())
}

/// Encodes a partition in the field order of `dev.kvorum.PartitionReport`.
fn write_partition(response: Response, partition: PartitionReport) -> Response {
    response
        .put_str(&partition.name)
        .put_option(partition.leader, write_node)
        .put_number(partition.term)
        .put_number(partition.keys)
        .put_number(partition.bytes)
        .put_list(partition.replicas, write_replica)
}

/// Encodes a replica in the field order of `dev.kvorum.ReplicaReport`.
fn write_replica(response: Response, replica: ReplicaReport) -> Response {
    write_node(response, replica.node)
        .put_str(&replica.role)
        .put_number(replica.term)
        .put_option(replica.vote, write_node)
        .put_number(replica.commit)
        .put_number(replica.applied)
        .put_number(replica.snapshot)
        .put_list(replica.log, |response, entry| {
            response
                .put_number(entry.index)
                .put_number(entry.term)
                .put_str(&entry.text)
        })
}

/// Encodes a lost write in the field order of `dev.kvorum.LostWrite`.
fn write_lost_write(response: Response, lost: LostWrite) -> Response {
    response
        .put_bytes(&lost.key)
        .put_option(lost.value.as_deref(), Response::put_bytes)
        .put_number(lost.version)
        .put_number(lost.acknowledged.0)
}
