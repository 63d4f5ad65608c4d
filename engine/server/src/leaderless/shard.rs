//! The `CLUSTER` command, which presents the cluster to Redis Cluster clients as one shard that owns all slots.
//!
//! Every node accepts any request and sees all keys. If every node were reported as a master, a client would send
//! `SCAN` or `DBSIZE` to each one and count every key several times. The first node that is up is therefore reported as
//! the master, and the others as replicas.

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::membership::Liveness;
use kvorum::ring::{SLOTS, slot};

use super::about::unknown_subcommand_error;
use crate::commands::CommandResult;
use crate::commands::words::lowercase_argument;
use crate::driver::LiveNode;
use crate::resp::Resp;

/// Returns the members that this node considers to be up, including itself.
pub(super) fn members_up(node: &LiveNode) -> Vec<NodeId> {
    let is_up = |other: NodeId| {
        node.front.links.lock().is_connected(other)
            && node.state_machine().detector().liveness(other) != Liveness::Dead
    };
    node.plan
        .nodes()
        .filter(|other| *other == node.id || is_up(*other))
        .collect()
}

/// Returns the member that this node reports as the master of the shard.
pub(super) fn reported_master(node: &LiveNode) -> NodeId {
    members_up(node)[0]
}

pub(super) fn cluster_command(node: &LiveNode, words: &[Bytes]) -> CommandResult {
    let up = members_up(node);
    let all_slots = [0, SLOTS - 1].map(Resp::from);
    Ok(match (&*lowercase_argument(&words[1]), &words[2..]) {
        ("keyslot", [key]) => slot(key).into(),
        ("myid", []) => Resp::text(node.plan.redis_id(node.id)),
        ("info", []) => Resp::text(cluster_info(node, &up)),
        ("nodes", []) => Resp::text(
            node.plan
                .nodes()
                .map(|member| cluster_nodes_line(node, member, &up))
                .collect::<String>(),
        ),
        ("slots", []) => {
            let members = up.iter().map(|&member| {
                let address = node.plan.address(member);
                let port = Resp::Integer(address.port().into());
                Resp::array([
                    Resp::text(address.ip()),
                    port,
                    Resp::text(node.plan.redis_id(member)),
                ])
            });
            Resp::array([Resp::array(all_slots.into_iter().chain(members))])
        }
        ("shards", []) => {
            let members = Resp::array(
                node.plan
                    .nodes()
                    .map(|member| shard_node_entry(node, member, &up)),
            );
            Resp::array([Resp::fields([
                ("slots", Resp::array(all_slots)),
                ("nodes", members),
            ])])
        }
        _ => return Err(unknown_subcommand_error(words)),
    })
}

fn cluster_info(node: &LiveNode, up: &[NodeId]) -> String {
    let config = &node.plan.config;
    let needed = kvorum::blocking::owners_needed(config.write, config.replication);
    let every_key_has_a_quorum = config.nodes as usize - up.len() <= config.replication - needed;
    let (state, served) = if every_key_has_a_quorum {
        ("ok", SLOTS)
    } else {
        ("fail", 0)
    };
    format!(
        "cluster_state:{state}\r\ncluster_slots_assigned:{SLOTS}\r\ncluster_slots_ok:{served}\r\n\
         cluster_known_nodes:{}\r\ncluster_size:1\r\ncluster_current_epoch:{}\r\n",
        config.nodes,
        node.state_machine().epoch(),
    )
}

fn cluster_nodes_line(node: &LiveNode, member: NodeId, up: &[NodeId]) -> String {
    let (own, address, epoch) = (
        node.plan.redis_id(member),
        node.plan.address(member),
        node.state_machine().epoch(),
    );
    let myself = if member == node.id { "myself," } else { "" };
    let state = match up.iter().position(|other| *other == member) {
        Some(0) => format!("master - 0 0 {epoch} connected 0-{}", SLOTS - 1),
        Some(_) => format!("slave {} 0 0 {epoch} connected", node.plan.redis_id(up[0])),
        None => format!(
            "slave,fail {} 0 0 {epoch} disconnected",
            node.plan.redis_id(up[0])
        ),
    };
    format!(
        "{own} {}:{port}@{port} {myself}{state}\n",
        address.ip(),
        port = address.port()
    )
}

fn shard_node_entry(node: &LiveNode, member: NodeId, up: &[NodeId]) -> Resp {
    let address = node.plan.address(member);
    Resp::fields([
        ("id", Resp::text(node.plan.redis_id(member))),
        ("port", Resp::Integer(address.port().into())),
        ("ip", Resp::text(address.ip())),
        ("endpoint", Resp::text(address.ip())),
        (
            "role",
            Resp::text(if member == up[0] { "master" } else { "replica" }),
        ),
        ("replication-offset", Resp::Integer(0)),
        (
            "health",
            Resp::text(if up.contains(&member) {
                "online"
            } else {
                "failed"
            }),
        ),
    ])
}
