//! Tests of rebuilding a node that lost its disk.

use core::time::Duration;

use proptest::prelude::*;

use super::{TestCluster, Weather};
use crate::NodeId;
use crate::base::rng::Rng;
use crate::node::{Content, Replica};
use crate::replica::tests::fixture::{cell, key, keyspace, merge, open_of};
use crate::seeded::cases;
use crate::vfs::MemoryDisk;

fn fill(replica: &mut Replica, id: u32, keys: u64) {
    let keys_of = keyspace(3);
    for number in 0..keys {
        assert!(keys_of.owners(&key(number)).contains(&NodeId(id)));
        merge(
            replica,
            vec![(key(number), cell(1 + (number % 3) as u32, Some(b"milk")))],
        );
    }
}

fn content(cluster: &mut TestCluster, id: u32) -> Content {
    cluster.side(id).node.protocols.streams.content()
}

/// Restarts n1 on an empty disk, which makes it start streaming from its peers.
fn lose_disk(cluster: &mut TestCluster, incarnation: u32) {
    cluster.boot(1, MemoryDisk::new(), incarnation);
}

proptest! {
    #![proptest_config(cases(16))]

    #[test]
    fn rebuild_completes_despite_message_loss(
        seed in any::<u64>(),
        keys in 0_u64..800,
        lost in 0.0..0.5,
        rate in prop_oneof![Just(0_u64), Just(20_000)],
    ) {
        let mut cluster = TestCluster::new(3, 3, rate);
        cluster.rng = Rng::from_seed(seed);
        (1..=3).for_each(|id| fill(&mut cluster.side(id).replica, id, keys));
        let before = cluster.side(1).replica.cells().unwrap();
        cluster.weather = Weather { lost, twice: 0.2, early: 0.3 };
        lose_disk(&mut cluster, 2);
        cluster.settle();
        let mut ticks = 0;
        while content(&mut cluster, 1) == Content::Rebuilding {
            ticks += 1;
            prop_assert!(ticks < 400);
            cluster.pass(Duration::from_millis(200));
        }
        prop_assert_eq!(cluster.side(1).replica.cells().unwrap(), before);
        prop_assert!(cluster.agree(1, 2) && cluster.agree(1, 3));
    }
}

#[test]
fn rebuild_waits_for_the_last_peer_and_persists_its_status() {
    let mut cluster = TestCluster::new(2, 3, 0);
    fill(&mut cluster.side(2).replica, 2, 500);
    assert_eq!(
        content(&mut cluster, 1),
        Content::Whole,
        "a new node's disk is blank, and whole"
    );
    lose_disk(&mut cluster, 2);
    assert_eq!(
        content(&mut cluster, 1),
        Content::Rebuilding,
        "a later life's blank disk is a lost one"
    );
    cluster.settle();
    for _ in 0..20 {
        cluster.pass(Duration::from_millis(200));
    }
    let left: Vec<NodeId> = cluster
        .side(1)
        .node
        .protocols
        .streams
        .unfinished_peers()
        .collect();
    assert_eq!(left, [NodeId(3)]);
    assert_eq!(
        cluster.side(1).replica.cells().unwrap().len(),
        500,
        "the dead one is not waited for"
    );
    cluster.side(1).replica.sync().unwrap();
    let disk = cluster.side(1).disk.clone();
    cluster.sides.remove(&NodeId(1));
    let (_, found) = open_of(&disk, 1, 3);
    assert_eq!(found.content, Some(Content::Rebuilding));

    cluster.boot(3, MemoryDisk::new(), 1);
    cluster.boot(1, disk.clone(), 3);
    assert!(cluster.side(1).node.is_rebuilding());
    cluster.settle();
    for _ in 0..20 {
        cluster.pass(Duration::from_millis(200));
    }
    assert_eq!(content(&mut cluster, 1), Content::Whole);
    assert!(
        cluster
            .side(1)
            .events
            .contains(&"finished rebuilding its data".to_owned())
    );
    cluster.side(1).replica.sync().unwrap();
    cluster.sides.remove(&NodeId(1));
    assert_eq!(open_of(&disk, 1, 3).1.content, Some(Content::Whole));
}

#[test]
fn a_rebuild_page_is_requested_again_after_a_disk_full_error() {
    let mut cluster = TestCluster::new(2, 2, 0);
    for number in 0..200 {
        let cells = vec![(key(number), cell(2, Some(&[b'v'; 10_000])))];
        merge(&mut cluster.side(2).replica, cells);
    }
    lose_disk(&mut cluster, 2);
    cluster.settle();
    assert_eq!(content(&mut cluster, 1), Content::Whole);
    lose_disk(&mut cluster, 3);
    let disk = cluster.side(1).disk.clone();
    disk.set_capacity_bytes(100_000);
    cluster.settle();
    for _ in 0..5 {
        cluster.pass(Duration::from_millis(200));
    }
    assert_eq!(content(&mut cluster, 1), Content::Rebuilding);
    assert!(
        cluster
            .side(1)
            .events
            .iter()
            .any(|text| text.contains("disk full"))
    );
    disk.set_capacity_bytes(1 << 30);
    for _ in 0..5 {
        cluster.pass(Duration::from_millis(200));
    }
    assert_eq!(content(&mut cluster, 1), Content::Whole);
    assert!(cluster.agree(1, 2));
}

/// Advances time by `seconds`, then returns whether each of n1 to n3 has finished rebuilding.
fn rebuilt_after(cluster: &mut TestCluster, seconds: u64) -> [bool; 3] {
    for _ in 0..seconds * 5 {
        cluster.pass(Duration::from_millis(200));
    }
    [1, 2, 3]
        .map(|id| content(cluster, id) == Content::Whole && !cluster.side(id).node.is_rebuilding())
}

#[test]
fn two_rebuilding_nodes_do_not_deadlock() {
    let mut cluster = TestCluster::new(3, 3, 0);
    (1..=3).for_each(|id| fill(&mut cluster.side(id).replica, id, 300));
    let before = cluster.side(3).replica.cells().unwrap();
    (1..=2).for_each(|id| cluster.boot(id, MemoryDisk::new(), 2));
    assert_eq!(rebuilt_after(&mut cluster, 5), [true; 3]);
    for id in 1..=2 {
        assert_eq!(cluster.side(id).replica.cells().unwrap(), before, "n{id}");
    }
}

#[test]
fn cluster_continues_empty_if_every_disk_is_lost() {
    let mut cluster = TestCluster::new(3, 3, 0);
    (1..=3).for_each(|id| cluster.boot(id, MemoryDisk::new(), 2));
    assert_eq!(rebuilt_after(&mut cluster, 5), [true; 3]);
    // The rebuilt nodes accept and repair new writes as usual.
    merge(
        &mut cluster.side(1).replica,
        vec![(key(1), cell(1, Some(b"milk")))],
    );
    cluster.exchange(1, 2);
    assert!(cluster.agree(1, 2));
}
