//! What a leaderless table adds to `INFO` and `/metrics`.

use bytes::Bytes;
use kvorum_keyspace::session::SessionStats;

use super::SharedCommandState;
use super::shard::{members_up, reported_master};
use crate::commands::CommandResult;
use crate::front::{NodeMetric, info_field, replica_info_fields};

#[rustfmt::skip]
pub(super) fn collect_metrics(shared: &SharedCommandState) -> Vec<NodeMetric> {
    let (node, core) = (&shared.node, shared.node.state_machine());
    let mut metrics = Vec::from([
        ("life", node.incarnation.into(), "The node's incarnation number, which increases with each start."),
        ("epoch", core.epoch(), "The epoch of the node's topology."),
        ("members_up", members_up(node).len() as u64, "The number of members that this node considers up."),
        ("hints", core.hint_counts().map(|(_, count)| count).sum(), "The number of hints stored for other nodes."),
        ("rebuilding", core.is_rebuilding().into(), "1 while the node refills its store from other replicas."),
        ("possible_data_loss", node.has_data_loss_warning().into(), "1 if acknowledged writes may have been lost."),
        ("errors_total", shared.errors.get(), "The number of commands that the table answered with an error."),
        ("syncs_total", node.sync_count(), "The number of fsyncs of the write-ahead log."),
    ].map(NodeMetric::new));
    metrics.extend(core.stats().described().map(|(name, value, help)| NodeMetric::new((format!("{name}_total"), value, help))));
    metrics
}

pub(super) fn info_command(
    shared: &SharedCommandState,
    stats: &SessionStats,
    asked: &[Bytes],
) -> CommandResult {
    let node = &shared.node;
    // The role is the same as in `CLUSTER NODES`.
    let replication = || match reported_master(node) {
        master if master == node.id => info_field("role", "master"),
        master => replica_info_fields(node.plan.address(master), true),
    };
    let fields = |title: &str| Ok((title == "Replication").then(replication));
    Ok(node
        .front
        .info_command(stats, asked, &|| Ok(collect_metrics(shared)), &fields)?)
}
