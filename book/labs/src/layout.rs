//! Describes a cluster's members and the placement of its keys, for the picture of an open store.

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::storage_usage;
use kvorum::node::{PartitionId, client_key};
use kvorum::ring::Token;
use kvorum_scene::internal::{RING_POSITIONS, ring_position};
use serde_json::Value;

use crate::placement::layout_json;

/// The number of points in the hash range of an initial partition.
const PARTITION_POINTS: u64 = 1 << 16;

fn numbers_json(numbers: &[u64]) -> Value {
    numbers.iter().copied().collect()
}

fn nodes_json(nodes: &[NodeId]) -> Value {
    nodes.iter().map(|node| node.0).collect()
}

/// Returns the position on the ring that is `points` after `point`.
fn partition_position(cluster: &Cluster, point: PartitionId, points: u64) -> u64 {
    let total = u64::from(cluster.config().leaders.partitions) * PARTITION_POINTS;
    (u64::from(point.root) * PARTITION_POINTS + u64::from(point.offset) + points)
        * RING_POSITIONS as u64
        / total
}

pub(crate) fn cluster_layout_json(cluster: &Cluster) -> Value {
    let (mut members, mut usage) = (Vec::new(), Vec::new());
    for member in cluster.topology().current_and_joining_members() {
        let node = u64::from(member.node.0);
        members.push(numbers_json(&[node, member.zone.0.into()]));
        if let Ok(used) = storage_usage(cluster, member.node) {
            usage.push(numbers_json(&[node, used.keys, used.memory_bytes]));
        }
    }
    let mut layout = Value::Null;
    for (name, list) in [
        ("members", members),
        ("usage", usage),
        ("partitions", partitions_json(cluster)),
        ("keys", recorded_keys_json(cluster)),
        ("tokens", Vec::new()),
        ("sample", Vec::new()),
    ] {
        layout[name] = Value::Array(list);
    }
    layout["memory_limit"] = cluster.config().leaders.switches.memory_bytes.into();
    if !cluster.mode().has_leaders() {
        let mut ring = layout_json(cluster.placement());
        layout["tokens"] = ring["tokens"].take();
        layout["sample"] = ring["keys"].take();
    }
    layout
}

fn partitions_json(cluster: &Cluster) -> Vec<Value> {
    let mut partitions = Vec::new();
    for partition in &cluster.partitions().unwrap_or_default() {
        let (range, mut described) = (partition.range, Value::Null);
        described["name"] = partition.name.as_str().into();
        described["start"] = partition_position(cluster, range.id, 0).into();
        described["end"] =
            partition_position(cluster, range.id, PARTITION_POINTS >> range.depth).into();
        described["replicas"] = partition.replicas.iter().map(|it| it.node.0).collect();
        described["leader"] = partition.leader.map(|node| node.0).into();
        partitions.push(described);
    }
    partitions
}

fn recorded_keys_json(cluster: &Cluster) -> Vec<Value> {
    let mut keys = Vec::new();
    for full in cluster.trace().recording().map_or(&[][..], |it| it.keys()) {
        let (key, mut described) = (client_key(full), Value::Null);
        let point = PartitionId::of_key(full, cluster.config().leaders.partitions);
        described["position"] = match cluster.mode().has_leaders() {
            true => partition_position(cluster, point, 0).into(),
            false => ring_position(Token::of_key(key)).into(),
        };
        described["owners"] = nodes_json(&cluster.owners(key));
        keys.push(described);
    }
    keys
}

#[cfg(test)]
mod tests {
    use kvorum::base::stop::Stop;
    use serde_json::{Value, json};

    fn layouts(script: &str) -> Vec<Value> {
        let request = json!({ "script": script, "still": false, "open": true });
        let ran = crate::handle_stateless_call("run", &request, &Stop::default()).unwrap();
        let steps = ran["steps"].as_array().unwrap().iter();
        steps.map(|step| step["layout"].clone()).collect()
    }

    #[test]
    fn a_step_has_a_layout_only_if_it_changes_it() {
        let found = layouts(
            "cluster nodes=1 tokens=2 wal=off sstables=off\nput cart milk\nget cart\nkill n1\nrestart n1\njoin n2",
        );
        assert_eq!(found[1]["usage"], json!([[1, 1, 8]]));
        assert_eq!(found[1]["keys"][0]["owners"], json!([1]));
        assert!(found[2].is_null());
        assert_eq!(found[4]["usage"], json!([[1, 0, 0]]));
        assert_eq!(found[5]["members"], json!([[1, 1], [2, 1]]));
    }

    #[test]
    fn the_arcs_of_partitions_cover_the_ring_and_contain_their_keys() {
        let found =
            layouts("cluster nodes=6 mode=raft partitions=3\nsplit cart\nrun 30s\nput cart milk");
        let (key, mut end) = (&found[3]["keys"][0], Some(0));
        let arcs = found[3]["partitions"].as_array().unwrap();
        for arc in arcs {
            let start = std::mem::replace(&mut end, arc["end"].as_u64());
            assert_eq!(arc["start"].as_u64(), start);
            if (start..end).contains(&key["position"].as_u64()) {
                assert_eq!(arc["leader"], key["owners"][0]);
            }
        }
        assert_eq!((arcs.len(), end), (4, Some(10_000)));
    }
}
