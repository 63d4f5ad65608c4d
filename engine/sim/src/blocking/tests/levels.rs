//! Tests of which replicas each consistency level waits for when some replicas are down.

use super::*;
use crate::Zone;
use crate::node::level::Need;

/// Every consistency level that four replicas can satisfy.
const LEVELS: [Level; 9] = [
    Level::Count(1),
    Level::Count(2),
    Level::Count(3),
    Level::Quorum,
    Level::All,
    Level::LocalOne,
    Level::LocalQuorum,
    Level::EachQuorum,
    Level::Any,
];

/// Creates a cluster of eight nodes in two zones with a replication factor of 4, and with repair and failure detection
/// disabled.
fn two_zones(change: impl FnOnce(&mut ClusterConfig)) -> Cluster {
    cluster(|config| {
        (config.nodes, config.zones, config.replication) = (8, 2, 4);
        config.readrepair = ReadRepair::Off;
        config.repair = Duration::ZERO;
        config.detector = DetectorKind::Off;
        change(config);
    })
}

/// Finds a key with two replicas in each zone, and returns the key and its replicas.
fn key_of_both(cluster: &Cluster) -> (Vec<u8>, Vec<NodeId>) {
    let keys = (0..).map(|number| format!("cart-{number}").into_bytes());
    let mut keys = keys.map(|key| (cluster.owners(&key), key));
    let of_one = |owners: &[NodeId]| {
        owners
            .iter()
            .filter(|node| zone_of(**node) == Zone(1))
            .count()
    };
    let (owners, key) = keys.find(|(owners, _)| of_one(owners) == 2).unwrap();
    (key, owners)
}

/// Returns a node's zone. Nodes are assigned to the two zones round-robin.
fn zone_of(node: NodeId) -> Zone {
    Zone((node.0 - 1) % 2 + 1)
}

/// Returns a node in `zone` that isn't one of the key's replicas.
fn stranger(owners: &[NodeId], zone: u32) -> NodeId {
    let found = (1..=8)
        .map(NodeId)
        .find(|node| !owners.contains(node) && zone_of(*node) == Zone(zone));
    found.unwrap()
}

fn write_at(level: Level, node: NodeId) -> PutOptions {
    PutOptions {
        write: Some(level),
        ..via(node)
    }
}

fn read_at(level: Level, node: NodeId) -> GetOptions {
    write_at(level, node).to_read_options()
}

#[test]
fn a_request_succeeds_exactly_when_live_replicas_meet_its_consistency_level() {
    for level in LEVELS {
        for up in 0_u32..16 {
            let mut cluster = two_zones(|config| config.hints = Hints::Off);
            let (key, owners) = key_of_both(&cluster);
            let seen = cluster
                .put(&key, b"milk", &write_at(Level::All, owners[0]))
                .unwrap();
            let alive: Vec<NodeId> = (0..4)
                .filter(|bit| up >> bit & 1 == 1)
                .map(|bit| owners[bit])
                .collect();
            for owner in owners.iter().filter(|owner| !alive.contains(owner)) {
                cluster.kill(*owner).unwrap();
            }
            let coordinator = stranger(&owners, 1);
            let need = Need::of(level, &owners, zone_of, Zone(1)).unwrap();
            let met = need.met(alive.iter().copied(), zone_of);
            if level != Level::Any {
                let get = cluster
                    .get(&key, &read_at(level, coordinator))
                    .map(|read| read.values);
                match met {
                    true => assert_eq!(
                        get.unwrap(),
                        values(&["milk"]),
                        "get {level:?} with {alive:?}"
                    ),
                    false => assert_eq!(
                        get.unwrap_err().code(),
                        Code::Unavailable,
                        "{level:?} {alive:?}"
                    ),
                }
            }
            let put = PutOptions {
                context: Some(seen),
                ..write_at(level, coordinator)
            };
            let code = cluster
                .put(&key, b"eggs", &put)
                .map_err(|error| error.code());
            match met {
                true => assert!(
                    code.is_ok(),
                    "put {level:?} with {alive:?} of {owners:?}: {code:?}"
                ),
                false => assert!(
                    matches!(code, Err(Code::Ambiguous | Code::Unavailable)),
                    "put {level:?} with {alive:?} of {owners:?}: {code:?}"
                ),
            }
        }
    }
}

#[test]
fn a_local_quorum_write_via_a_non_replica_is_immediately_readable_in_its_zone() {
    // There is no network partition here. Whichever node coordinates, the write must wait for the replicas in the zone
    // that received the request.
    for seed in 0..20 {
        for zone in [1, 2] {
            let mut cluster = two_zones(|config| config.seed = seed);
            let (key, owners) = key_of_both(&cluster);
            let coordinator = stranger(&owners, zone);
            cluster
                .put(&key, b"milk", &write_at(Level::LocalQuorum, coordinator))
                .unwrap();
            let read = cluster
                .get(&key, &read_at(Level::LocalQuorum, coordinator))
                .unwrap();
            assert_eq!(read.values, values(&["milk"]), "SEED={seed}, zone {zone}");
        }
    }
}
