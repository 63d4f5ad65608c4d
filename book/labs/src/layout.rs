//! Describes a cluster's members and the placement of its keys, for the picture of an open store.

use kvorum::blocking::Cluster;
use kvorum::blocking::internal::storage_usage;
use kvorum::node::{PartitionId, client_key};
use kvorum::ring::Token;
use kvorum_scene::{RING_POSITIONS, ring_position};
use serde::Serialize;

use crate::placement::{KeyLayout, RingPoint};

/// The number of points in the hash range of an initial partition.
const PARTITION_POINTS: u64 = 1 << 16;

/// Where the keys are after a script line.
#[derive(Serialize)]
pub(crate) struct ClusterLayout {
    /// Each node and its zone.
    members: Vec<(u32, u32)>,
    /// Each node, its number of keys, and the bytes that it has in memory.
    usage: Vec<(u32, u64, u64)>,
    memory_limit: u64,
    partitions: Vec<PartitionLayout>,
    /// The keys that the script names.
    keys: Vec<RecordedKeyLayout>,
    tokens: Vec<RingPoint>,
    sample: Vec<RingPoint>,
}

#[derive(Serialize)]
struct PartitionLayout {
    name: String,
    start: u64,
    end: u64,
    replicas: Vec<u32>,
    leader: Option<u32>,
}

#[derive(Serialize)]
struct RecordedKeyLayout {
    position: u64,
    owners: Vec<u32>,
}

/// Returns the position on the ring that is `points` after `point`.
fn partition_position(cluster: &Cluster, point: PartitionId, points: u64) -> u64 {
    let total = u64::from(cluster.config().leaders.partitions) * PARTITION_POINTS;
    (u64::from(point.root) * PARTITION_POINTS + u64::from(point.offset) + points)
        * RING_POSITIONS as u64
        / total
}

impl ClusterLayout {
    pub(crate) fn new(cluster: &Cluster) -> Self {
        let (mut members, mut usage) = (Vec::new(), Vec::new());
        for member in cluster.topology().current_and_joining_members() {
            members.push((member.node.0, member.zone.0));
            if let Ok(used) = storage_usage(cluster, member.node) {
                usage.push((member.node.0, used.keys, used.memory_bytes));
            }
        }
        let ring = (!cluster.mode().has_leaders()).then(|| KeyLayout::new(cluster.placement()));
        let (tokens, sample) = ring.map(|it| (it.tokens, it.keys)).unwrap_or_default();
        Self {
            members,
            usage,
            memory_limit: cluster.config().switches.memory_bytes,
            partitions: list_partitions(cluster),
            keys: list_recorded_keys(cluster),
            tokens,
            sample,
        }
    }
}

fn list_partitions(cluster: &Cluster) -> Vec<PartitionLayout> {
    let mut partitions = Vec::new();
    for partition in cluster.partitions().unwrap_or_default() {
        let range = partition.range;
        partitions.push(PartitionLayout {
            name: partition.name,
            start: partition_position(cluster, range.id, 0),
            end: partition_position(cluster, range.id, PARTITION_POINTS >> range.depth),
            replicas: partition.replicas.iter().map(|it| it.node.0).collect(),
            leader: partition.leader.map(|node| node.0),
        });
    }
    partitions
}

fn list_recorded_keys(cluster: &Cluster) -> Vec<RecordedKeyLayout> {
    let mut keys = Vec::new();
    for full in cluster.trace().recording().map_or(&[][..], |it| it.keys()) {
        let key = client_key(full);
        let point = PartitionId::of_key(full, cluster.config().leaders.partitions);
        keys.push(RecordedKeyLayout {
            position: match cluster.mode().has_leaders() {
                true => partition_position(cluster, point, 0),
                false => ring_position(Token::of_key(key)).into(),
            },
            owners: cluster.owners(key).iter().map(|node| node.0).collect(),
        });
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
