//! Tests the behavior of Raft mode and primary mode through `Cluster`.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::base::mutant::Mutant;
use kvorum::blocking::{
    CheckKind, Cluster, ClusterConfig, Conflict, GetOptions, LoadPlan, PlacementKind, PutOptions,
};
use kvorum::crdt::Change;
use kvorum::node::ReplicationMode::{self, Leaderless, Primary, Raft};
use kvorum::node::{Condition, Edit, LeaderSettings, Level, MergeValues};
use kvorum::ring::TopologyChange;
use kvorum::script::{RunOptions, replay, run};
use kvorum::sim::{ClockFault, DiskFault, OwnParts};
use kvorum::vfs::{MemoryDisk, Vfs};
use kvorum::{Code, NodeId};

const MODES: [ReplicationMode; 2] = [Raft, Primary];
const CART: &[u8] = b"cart";
const CRASH_SEEDS: u64 = 24;

fn config(mode: ReplicationMode, change: impl FnOnce(&mut ClusterConfig)) -> ClusterConfig {
    let mut config = ClusterConfig {
        seed: 7,
        leaders: LeaderSettings::of(mode),
        ..ClusterConfig::default()
    };
    change(&mut config);
    config
}

fn start_with(mode: ReplicationMode, change: impl FnOnce(&mut ClusterConfig)) -> Cluster {
    Cluster::simulated(config(mode, change)).unwrap()
}

fn start(mode: ReplicationMode) -> Cluster {
    start_with(mode, |_| {})
}

fn ms(count: u64) -> Duration {
    Duration::from_millis(count)
}

fn via(node: NodeId) -> PutOptions {
    PutOptions {
        via: Some(node),
        ..PutOptions::default()
    }
}

/// Returns options for a write that outlasts an election.
fn patient() -> PutOptions {
    PutOptions {
        timeout: Some(ms(5_000)),
        ..PutOptions::default()
    }
}

fn eventual(node: NodeId) -> GetOptions {
    GetOptions {
        via: Some(node),
        read: Some(Level::Count(1)),
        ..GetOptions::default()
    }
}

fn put(cluster: &mut Cluster, key: &[u8], value: &str) {
    let written = cluster.put(key, value.as_bytes(), &patient());
    assert!(written.is_ok(), "{}: {written:?}", cluster.mode());
}

fn read(cluster: &mut Cluster, key: &[u8], options: &GetOptions) -> String {
    String::from_utf8(cluster.get(key, options).unwrap().values.concat()).unwrap()
}

fn get(cluster: &mut Cluster, key: &[u8]) -> String {
    read(cluster, key, &patient().to_read_options())
}

fn key(number: usize) -> Vec<u8> {
    format!("key-{number:02}").into_bytes()
}

fn fill(cluster: &mut Cluster, keys: usize) {
    (0..keys).for_each(|number| put(cluster, &key(number), &number.to_string()));
}

fn assert_filled(cluster: &mut Cluster, keys: usize) {
    for number in 0..keys {
        assert_eq!(get(cluster, &key(number)), number.to_string());
    }
}

/// Returns a node that has no replica of `CART`.
fn bystander(cluster: &Cluster) -> NodeId {
    let owners = cluster.owners(CART);
    let mut nodes = cluster.nodes().into_iter();
    nodes.find(|node| !owners.contains(node)).unwrap()
}

/// Stops the leader of `CART` from sending to its followers, and returns the leader.
fn hold_replication(cluster: &mut Cluster) -> NodeId {
    let owners = cluster.owners(CART);
    for follower in &owners[1..] {
        cluster.hold(owners[0], *follower).unwrap();
    }
    owners[0]
}

/// Runs every checker that must pass at any moment of a run that loses nothing.
#[track_caller]
fn assert_safe(cluster: &Cluster) {
    cluster.check_linearizable_with_stale_reads().unwrap();
    // These apply only to some runs, such as those with sessions or deletes.
    for verdict in [
        cluster.raft_safety(),
        cluster.check_no_lost_writes(),
        cluster.check_applied_once(),
        cluster.check_no_resurrection(),
        cluster.check_stays_absent(),
        cluster.check_sessions(),
        cluster.check_causal(),
    ] {
        if let Err(it) = verdict {
            assert!(it.has_nothing_to_check(), "{it}");
        }
    }
    cluster.check_bounded().unwrap();
    cluster.check_topology().unwrap();
}

#[track_caller]
fn assert_healthy(cluster: &mut Cluster) {
    cluster.settle().unwrap();
    assert_safe(cluster);
    cluster.check_converged().unwrap();
    assert_eq!(cluster.copies_behind().unwrap(), 0);
    cluster.check_scan().unwrap().unwrap();
}

#[test]
fn a_new_cluster_knows_its_leaders_and_spreads_them() {
    for mode in MODES {
        let mut cluster = start_with(mode, |config| config.leaders.partitions = 20);
        let mut led = BTreeMap::new();
        for partition in cluster.partitions().unwrap() {
            assert_eq!(partition.replicas.len(), 3);
            *led.entry(partition.leader.unwrap()).or_insert(0) += 1;
        }
        assert_eq!(led.into_values().collect::<Vec<_>>(), [4; 5], "{mode}");
        for node in cluster.nodes() {
            cluster.put(CART, b"milk", &via(node)).unwrap();
            assert!(cluster.took().unwrap() < ms(25), "{mode} via {node}");
        }
    }
}

#[test]
fn every_kind_of_request_works() {
    for (mode, nodes) in [(Raft, 5), (Primary, 5), (Raft, 1), (Primary, 1)] {
        let mut cluster = start_with(mode, |config| {
            (config.nodes, config.replication) = (nodes, nodes.min(3) as usize);
        });
        let options = PutOptions::default();
        put(&mut cluster, CART, "milk");
        let version = cluster
            .get(CART, &options.to_read_options())
            .unwrap()
            .version;
        let (current, eggs) = ([Condition::Version(version)], Edit::Put("eggs".into()));
        let swapped = cluster.cas(CART, &current, eggs.clone(), &options);
        assert_eq!(swapped.unwrap().version, version + 1);
        let stale = cluster.cas(CART, &current, eggs, &options);
        assert_eq!(stale.unwrap_err().code(), Code::Conflict);
        cluster.delete(CART, &options).unwrap();
        assert_eq!(get(&mut cluster, CART), "");

        cluster.update(b"hits", &Change::Add(2), &options).unwrap();
        let sum = cluster.increment(b"hits", 3, &[], &options).unwrap();
        assert_eq!(sum.values, ["5"]);

        cluster
            .add_table("users", Conflict::default(), None, None)
            .unwrap();
        let users = PutOptions {
            table: Some("users".into()),
            ..options.clone()
        };
        cluster.put(b"hits", b"ann", &users).unwrap();
        assert_eq!(read(&mut cluster, b"hits", &users.to_read_options()), "ann");

        let lease = cluster
            .acquire_lease("lock", "ann", ms(1_000), &options)
            .unwrap();
        let taken = cluster.acquire_lease("lock", "bob", ms(1_000), &options);
        assert_eq!(taken.unwrap_err().code(), Code::Conflict);
        cluster.run_for(ms(1_100)).unwrap();
        let next = cluster
            .acquire_lease("lock", "bob", ms(1_000), &options)
            .unwrap();
        assert!(next.token > lease.token);
        cluster.release_lease(&next, &options).unwrap();

        fill(&mut cluster, 12);
        let page = cluster.scan(
            b"key-03",
            Some(b"key-09"),
            4,
            None,
            &options.to_read_options(),
        );
        let keys: Vec<_> = page.unwrap().rows.into_iter().map(|(key, _)| key).collect();
        assert_eq!(keys, (3..7).map(key).collect::<Vec<_>>());
        let many = cluster
            .get_many(&[b"hits", &key(4)], &options.to_read_options())
            .unwrap();
        let values: Vec<_> = many.into_iter().map(|read| read.unwrap().values).collect();
        assert_eq!(values, [["5"], ["4"]]);

        let plan = LoadPlan {
            operations: 200,
            keys: 20,
            rate: 2_000,
            ..LoadPlan::default()
        };
        assert_eq!(cluster.load(&plan).unwrap().ok, 200);
        assert_healthy(&mut cluster);
        cluster.check_linearizable().unwrap();
    }
}

#[test]
fn reports_show_each_replica_even_if_its_node_is_down() {
    let mut cluster = start(Raft);
    put(&mut cluster, CART, "milk");
    cluster.settle().unwrap();
    let (leader, follower) = (
        cluster.leader(CART).unwrap(),
        cluster.follower(CART).unwrap(),
    );
    cluster.kill(follower).unwrap();
    put(&mut cluster, CART, "eggs");
    let report = cluster.partition_of(CART).unwrap();
    assert_eq!((report.leader, report.keys), (Some(leader), 1));
    let shown = |node| {
        let replica = report.replicas.iter().find(|it| it.node == node).unwrap();
        let log: Vec<_> = replica
            .log
            .iter()
            .map(|entry| entry.text.as_str())
            .collect();
        format!("{}: {}", replica.role, log.join(", "))
    };
    assert_eq!(shown(leader), "leader: no-op, put cart milk, put cart eggs");
    assert_eq!(shown(follower), "down: no-op, put cart milk");
    assert_eq!(cluster.owners(CART)[0], leader);
    assert_ne!(cluster.follower(CART).unwrap(), follower);
    assert_eq!(cluster.peek(leader, CART).unwrap(), ["eggs"]);
    assert!(cluster.peek(bystander(&cluster), CART).unwrap().is_empty());
    assert_eq!(cluster.copies_behind().unwrap(), 2);
    let words = cluster.check_converged().unwrap_err().words;
    assert!(words.contains("differ on key cart"), "{words}");
}

#[test]
fn a_dead_leader_is_replaced_and_catches_up_from_a_snapshot() {
    for mode in MODES {
        let mut cluster = start_with(mode, |config| config.leaders.backlog = 2);
        put(&mut cluster, CART, "milk");
        cluster.settle().unwrap();
        let old = cluster.leader(CART).unwrap();
        cluster.kill(old).unwrap();
        assert_safe(&cluster);
        assert_ne!(cluster.leader(CART).unwrap(), old);
        assert_eq!(get(&mut cluster, CART), "milk");
        fill(&mut cluster, 40);
        put(&mut cluster, CART, "eggs");
        let before = cluster.now();
        cluster.settle().unwrap();
        assert!(cluster.now().since(before) < ms(1_000), "{mode}");
        cluster.restart(old).unwrap();
        assert_healthy(&mut cluster);
        assert_eq!(cluster.peek(old, CART).unwrap(), ["eggs"]);
    }
}

#[test]
fn calls_give_up_when_a_partition_has_no_majority() {
    let mut cluster = start(Raft);
    put(&mut cluster, CART, "milk");
    let owners = cluster.owners(CART);
    cluster.kill(owners[0]).unwrap();
    cluster.kill(owners[1]).unwrap();
    assert_eq!(cluster.leader(CART).unwrap_err().code(), Code::Unavailable);
    assert_eq!(cluster.split(CART).unwrap_err().code(), Code::Unavailable);
    let refused = cluster.put(CART, b"eggs", &PutOptions::default());
    assert_eq!(refused.unwrap_err().code(), Code::Unavailable);
    cluster.settle().unwrap();
    assert_eq!(cluster.owners(CART).len(), 3);
    assert_safe(&cluster);
    cluster.kill(owners[2]).unwrap();
    assert_safe(&cluster);
    owners
        .iter()
        .for_each(|node| cluster.restart(*node).unwrap());
    assert_eq!(get(&mut cluster, CART), "milk");
    assert_healthy(&mut cluster);

    let silent = start_with(Raft, |config| config.loss = 1.0);
    assert_eq!(silent.partition_of(CART).unwrap().leader, None);
}

#[test]
fn a_stale_read_breaks_linearizability_but_a_session_never_gets_one() {
    for mode in MODES {
        let mut cluster = start(mode);
        put(&mut cluster, CART, "milk");
        cluster.settle().unwrap();
        let (leader, follower) = (
            cluster.leader(CART).unwrap(),
            cluster.follower(CART).unwrap(),
        );
        cluster.hold(leader, follower).unwrap();
        let session = Some("ann".to_owned());
        let write = PutOptions {
            session: session.clone(),
            ..via(leader)
        };
        cluster.put(CART, b"eggs", &write).unwrap();
        assert_eq!(read(&mut cluster, CART, &eventual(follower)), "milk");
        assert!(cluster.check_linearizable().is_err());
        let own = GetOptions {
            session,
            ..eventual(follower)
        };
        let ticket = cluster.start_get(CART, &own).unwrap();
        cluster.run_for(ms(20)).unwrap();
        cluster.release(leader, follower).unwrap();
        assert_eq!(cluster.wait(ticket).unwrap().values, ["eggs"]);
        assert_healthy(&mut cluster);
        assert!(cluster.skipped(CheckKind::Sessions).is_empty());
    }
}

#[test]
fn an_expired_key_stays_gone_under_a_leader_with_a_slower_clock() {
    let mut cluster = start(Raft);
    let owners = cluster.owners(CART);
    for follower in &owners[1..] {
        cluster
            .clock(*follower, ClockFault::Behind(ms(3_600_000)))
            .unwrap();
    }
    let expiring = PutOptions {
        ttl: Some(ms(1_000)),
        ..PutOptions::default()
    };
    cluster.put(CART, b"milk", &expiring).unwrap();
    cluster.run_for(ms(900)).unwrap();
    assert_eq!(get(&mut cluster, CART), "milk");
    cluster.run_for(ms(100)).unwrap();
    assert_eq!(get(&mut cluster, CART), "");
    cluster.kill(owners[0]).unwrap();
    assert_eq!(get(&mut cluster, CART), "");
    assert_safe(&cluster);
}

#[test]
fn a_retry_across_a_failover_applies_once() {
    for (mode, mutant) in MODES
        .into_iter()
        .flat_map(|mode| [(mode, None), (mode, Some(Mutant::IgnoreToken))])
    {
        let mut cluster = start_with(mode, |config| config.mutant = mutant);
        let options = PutOptions {
            token: Some(9),
            ..patient()
        };
        cluster.increment(CART, 5, &[], &options).unwrap();
        cluster.settle().unwrap();
        let old = cluster.leader(CART).unwrap();
        cluster.kill(old).unwrap();
        let sum = cluster.increment(CART, 5, &[], &options).unwrap().values;
        assert_eq!(sum == ["5"], mutant.is_none());
        assert_eq!(cluster.check_applied_once().is_ok(), mutant.is_none());
    }
}

#[test]
fn a_forwarded_write_whose_reply_is_lost_applies_once() {
    for (mode, mutant) in MODES
        .into_iter()
        .flat_map(|mode| [(mode, None), (mode, Some(Mutant::ApplyTwice))])
    {
        let mut cluster = start_with(mode, |config| config.mutant = mutant);
        let (leader, gateway) = (cluster.leader(CART).unwrap(), bystander(&cluster));
        cluster.oneway(leader, gateway).unwrap();
        let options = PutOptions {
            via: Some(gateway),
            ..patient()
        };
        let ticket = cluster.start_increment(CART, 1, &[], &options).unwrap();
        cluster.run_for(ms(50)).unwrap();
        cluster.kill(leader).unwrap();
        assert_eq!(
            cluster.wait(ticket).unwrap().values == ["1"],
            mutant.is_none()
        );
        assert_eq!(cluster.check_applied_once().is_ok(), mutant.is_none());
    }
}

#[test]
fn an_ambiguous_write_may_take_effect_after_a_read_has_missed_it() {
    let mut cluster = start(Raft);
    let (leader, gateway) = (cluster.leader(CART).unwrap(), bystander(&cluster));
    cluster.hold(gateway, leader).unwrap();
    let late = cluster.put(CART, b"milk", &via(gateway));
    assert_eq!(late.unwrap_err().code(), Code::Ambiguous);
    assert_eq!(read(&mut cluster, CART, &via(leader).to_read_options()), "");
    cluster.release(gateway, leader).unwrap();
    cluster.settle().unwrap();
    assert_eq!(get(&mut cluster, CART), "milk");
    assert_healthy(&mut cluster);
}

#[test]
fn a_wiped_replica_is_replaced_before_settle_returns() {
    for mode in MODES {
        let mut cluster = start(mode);
        fill(&mut cluster, 20);
        cluster.settle().unwrap();
        for node in cluster.nodes() {
            cluster.wipe(node).unwrap();
            cluster.restart(node).unwrap();
            assert!(cluster.check_converged().is_err());
            cluster.settle().unwrap();
            cluster.check_converged().unwrap();
        }
        assert_filled(&mut cluster, 20);
        assert_healthy(&mut cluster);
    }
}

#[test]
fn a_restored_backup_counts_as_a_lost_disk() {
    for mode in MODES {
        let mut cluster = start(mode);
        put(&mut cluster, CART, "milk");
        let node = cluster.follower(CART).unwrap();
        cluster.disk(node, DiskFault::Backup).unwrap();
        put(&mut cluster, CART, "eggs");
        cluster.settle().unwrap();
        cluster.kill(node).unwrap();
        cluster.disk(node, DiskFault::Restore).unwrap();
        cluster.restart(node).unwrap();
        assert_healthy(&mut cluster);
        assert_eq!(cluster.peek(node, CART).unwrap(), ["eggs"]);
    }
}

#[test]
fn a_leader_whose_disk_fails_is_replaced_and_recovers() {
    for mode in MODES {
        for fault in [DiskFault::Full, DiskFault::FailSync] {
            let mut cluster = start(mode);
            put(&mut cluster, CART, "milk");
            cluster.settle().unwrap();
            let old = cluster.leader(CART).unwrap();
            cluster.disk(old, fault).unwrap();
            // A log file has some space reserved, so a full disk doesn't reject the first bytes.
            for _ in 0..4 {
                put(&mut cluster, CART, &"x".repeat(100_000));
            }
            put(&mut cluster, CART, "eggs");
            assert_ne!(cluster.leader(CART).unwrap(), old, "{mode} {fault}");
            cluster.settle().unwrap();
            assert_safe(&cluster);
            cluster.disk(old, DiskFault::Fine).unwrap();
            if fault == DiskFault::FailSync {
                cluster.kill(old).unwrap();
                cluster.restart(old).unwrap();
            }
            assert_healthy(&mut cluster);
            assert_eq!(cluster.peek(old, CART).unwrap(), ["eggs"]);
        }
    }
}

#[test]
fn joins_leaves_and_replacements_move_the_replicas() {
    for mode in MODES {
        let mut cluster = start_with(mode, |config| config.leaders.partitions = 8);
        fill(&mut cluster, 30);
        let change = |cluster: &mut Cluster, change: TopologyChange| {
            cluster.change_topology(&change, None).unwrap();
            put(cluster, CART, &format!("{change:?}"));
            cluster.run_until_moved(ms(60_000)).unwrap().unwrap();
            cluster.settle().unwrap();
            let partitions = cluster.partitions().unwrap().into_iter();
            let mut nodes: Vec<_> = partitions
                .flat_map(|it| it.replicas)
                .map(|it| it.node.0)
                .collect();
            assert_eq!(nodes.len(), 8 * 3);
            nodes.sort_unstable();
            nodes.dedup();
            nodes
        };
        let join = cluster.prepare_join(NodeId(6), None, None).unwrap();
        assert_eq!(change(&mut cluster, join), [1, 2, 3, 4, 5, 6]);
        assert_eq!(
            change(&mut cluster, TopologyChange::Leave(NodeId(1))),
            [2, 3, 4, 5, 6]
        );
        cluster.kill(NodeId(2)).unwrap();
        let replace = cluster.prepare_replacement(NodeId(2), NodeId(7)).unwrap();
        assert_eq!(change(&mut cluster, replace), [3, 4, 5, 6, 7]);
        assert_filled(&mut cluster, 30);
        assert_healthy(&mut cluster);
    }
}

#[test]
fn a_partition_splits_while_it_serves_requests() {
    let mut cluster = start_with(Raft, |config| config.leaders.partitions = 1);
    let lagging = cluster.follower(CART).unwrap();
    cluster.kill(lagging).unwrap();
    let mut names = Vec::new();
    for _ in 0..3 {
        let start = |number| {
            cluster
                .start_increment(&key(number), 1, &[], &patient())
                .unwrap()
        };
        let tickets: Vec<_> = (0..30).map(start).collect();
        names.push(cluster.split(CART).unwrap());
        tickets
            .into_iter()
            .for_each(|ticket| drop(cluster.wait(ticket).unwrap()));
        assert_safe(&cluster);
    }
    assert_eq!(names[0], "p1.1");
    cluster.restart(lagging).unwrap();
    assert_healthy(&mut cluster);
    let partitions = cluster.partitions().unwrap();
    assert!(
        names
            .iter()
            .all(|name| partitions.iter().any(|it| it.name == *name))
    );
    assert_eq!(
        (partitions.len(), partitions.iter().map(|it| it.keys).sum()),
        (4, 30)
    );
    (0..30).for_each(|number| assert_eq!(get(&mut cluster, &key(number)), "3"));
}

#[test]
fn large_and_hot_partitions_split_by_themselves() {
    for (bytes, rate, splits) in [(4_096, 0, true), (0, 200, true), (0, 0, false)] {
        let mut cluster = start_with(Raft, |config| {
            config.leaders.partitions = 1;
            (config.leaders.split_bytes, config.leaders.split_rate) = (bytes, rate);
        });
        let plan = LoadPlan {
            operations: 1_000,
            keys: 100,
            rate: 400,
            ..LoadPlan::default()
        };
        assert_eq!(cluster.load(&plan).unwrap().errors, 0);
        assert_eq!(cluster.partitions().unwrap().len() > 1, splits);
        assert_healthy(&mut cluster);
    }
}

#[test]
fn leadership_moves_on_request_and_raft_hands_it_back() {
    for mode in MODES {
        let mut cluster = start(mode);
        put(&mut cluster, CART, "milk");
        let (old, new) = (
            cluster.leader(CART).unwrap(),
            cluster.follower(CART).unwrap(),
        );
        let outsider = cluster.transfer(CART, bystander(&cluster));
        assert_eq!(outsider.unwrap_err().code(), Code::InvalidArgument);
        cluster.transfer(CART, new).unwrap();
        assert_eq!(cluster.leader(CART).unwrap(), new);
        assert_eq!(get(&mut cluster, CART), "milk");
        cluster.run_for(ms(12_000)).unwrap();
        assert_eq!(
            cluster.leader(CART).unwrap(),
            if mode == Raft { old } else { new }
        );
        assert_healthy(&mut cluster);
    }
}

#[test]
fn a_failover_loses_unreplicated_writes_and_the_checkers_list_them() {
    let mut cluster = start(Primary);
    put(&mut cluster, CART, "milk");
    cluster.settle().unwrap();
    let old = hold_replication(&mut cluster);
    let session = Some("ann".to_owned());
    let options = PutOptions {
        session,
        ..via(old)
    };
    cluster.put(CART, b"eggs", &options).unwrap();
    cluster.delete(CART, &options).unwrap();
    assert!(cluster.lost_writes().unwrap().is_empty());
    cluster.kill(old).unwrap();
    cluster.leader(CART).unwrap();
    let options = PutOptions {
        session: options.session,
        ..patient()
    };
    assert_eq!(read(&mut cluster, CART, &options.to_read_options()), "milk");
    // These writes reuse the lost versions and go past them.
    for value in ["eggs", "tea", "rice"] {
        put(&mut cluster, CART, value);
    }
    let lost = cluster.lost_writes().unwrap();
    let lost: Vec<_> = lost
        .iter()
        .map(|it| (&it.key[..], it.value.as_deref()))
        .collect();
    assert_eq!(lost, [(CART, Some(&b"eggs"[..])), (CART, None)]);
    let words = cluster.check_no_lost_writes().unwrap_err().words;
    assert!(
        words.starts_with("2 acknowledged writes were lost: 'put cart=eggs'"),
        "{words}"
    );
    assert!(words.contains("; 'delete cart'"), "{words}");
    assert!(cluster.check_linearizable().is_err());
    assert!(cluster.check_no_resurrection().is_err());
    assert!(cluster.check_causal().is_err());
    assert_eq!(
        cluster.check_sessions().unwrap_err().rule,
        "read your writes"
    );
    cluster.check_applied_once().unwrap();
}

#[test]
fn an_isolated_primary_loses_what_it_accepts_but_raft_accepts_nothing() {
    for mode in MODES {
        let mut cluster = start(mode);
        let old = cluster.leader(CART).unwrap();
        cluster.isolate(old).unwrap();
        let mut accepted = 0;
        for _ in 0..10 {
            accepted += usize::from(cluster.increment(CART, 1, &[], &via(old)).is_ok());
            cluster.run_for(ms(150)).unwrap();
        }
        assert_eq!((1..10).contains(&accepted), mode == Primary, "{accepted}");
        cluster.settle().unwrap();
        cluster.heal().unwrap();
        cluster.settle().unwrap();
        assert_eq!(cluster.lost_writes().unwrap().len(), accepted);
        assert_eq!(get(&mut cluster, CART), "");
        cluster.check_converged().unwrap();
        let shortfall = format!("counter cart is 0, but its increments add up to {accepted}");
        assert_eq!(
            cluster.check_applied_once().err().map(|it| it.words),
            (mode == Primary).then_some(shortfall)
        );
    }
}

#[test]
fn wait_withholds_the_acknowledgment_of_an_unreplicated_write() {
    for (wait, level) in [(1, None), (0, Some(Level::Count(2)))] {
        let mut cluster = start_with(Primary, |config| config.leaders.wait = wait);
        let options = PutOptions {
            write: level,
            ..via(cluster.leader(CART).unwrap())
        };
        cluster.put(CART, b"milk", &options).unwrap();
        let old = hold_replication(&mut cluster);
        let unconfirmed = cluster.put(CART, b"eggs", &options);
        assert_eq!(unconfirmed.unwrap_err().code(), Code::Ambiguous);
        cluster.kill(old).unwrap();
        assert_eq!(get(&mut cluster, CART), "milk");
        assert_safe(&cluster);
    }
}

#[test]
fn minreplicas_rejects_writes_while_the_replicas_are_down() {
    for min_replicas in [0, 1] {
        let mut cluster = start_with(Primary, |config| config.leaders.min_replicas = min_replicas);
        put(&mut cluster, CART, "milk");
        let owners = cluster.owners(CART);
        owners[1..]
            .iter()
            .for_each(|node| cluster.kill(*node).unwrap());
        cluster.run_for(ms(1_000)).unwrap();
        let written = cluster.put(CART, b"eggs", &via(owners[0]));
        let rejected = (min_replicas == 1).then_some(Code::Unavailable);
        assert_eq!(written.err().map(|error| error.code()), rejected);
        assert_eq!(get(&mut cluster, CART), ["eggs", "milk"][min_replicas]);
    }
}

#[test]
fn a_slow_clock_breaks_a_lease_but_not_read_index() {
    for (lease_reads, ppm, breaks) in [
        (true, -800_000, true),
        (true, -90_000, false),
        (false, -800_000, false),
    ] {
        let mut cluster = start_with(Raft, |config| config.leaders.lease_reads = lease_reads);
        put(&mut cluster, CART, "milk");
        cluster.run_for(ms(300)).unwrap();
        let (old, other) = (
            cluster.leader(CART).unwrap(),
            cluster.follower(CART).unwrap(),
        );
        cluster.clock(old, ClockFault::Drift { ppm }).unwrap();
        cluster.isolate(old).unwrap();
        let options = PutOptions {
            via: Some(other),
            ..patient()
        };
        cluster.put(CART, b"eggs", &options).unwrap();
        assert_eq!(
            cluster.get(CART, &via(old).to_read_options()).is_ok(),
            breaks
        );
        assert_eq!(cluster.check_linearizable().is_err(), breaks);
        assert_eq!(cluster.raft_safety().is_err(), breaks);
        if let Err(violation) = cluster.raft_safety() {
            assert_eq!(violation.rule, "lease safety");
            assert!(
                violation
                    .words
                    .contains(&format!("The cause is the clock of {old}"))
            );
        }
    }
}

#[test]
fn drift_moves_the_timers_that_are_already_armed_only_in_the_leader_modes() {
    for (mode, took) in [(Raft, 1_000), (Leaderless, 500)] {
        let mut cluster = start(mode);
        let node = bystander(&cluster);
        cluster.isolate(node).unwrap();
        let ticket = cluster
            .start_get(CART, &via(node).to_read_options())
            .unwrap();
        cluster
            .clock(node, ClockFault::Drift { ppm: -500_000 })
            .unwrap();
        cluster.wait(ticket).unwrap_err();
        assert_eq!(cluster.took(), Some(ms(took)));
    }
}

#[test]
fn a_disk_that_lies_is_named_as_the_cause_of_a_violation() {
    let mut violations = 0;
    // A crash keeps a random part of the data that wasn't fsynced, which can be all of it.
    for seed in 0..CRASH_SEEDS {
        let mut cluster = start_with(Raft, |config| {
            (config.seed, config.leaders.partitions) = (seed, 1)
        });
        cluster.settle().unwrap();
        let owners = cluster.owners(CART);
        cluster.kill(owners[2]).unwrap();
        cluster.disk(owners[1], DiskFault::Lie).unwrap();
        fill(&mut cluster, 40);
        cluster.kill(owners[0]).unwrap();
        cluster.kill(owners[1]).unwrap();
        // The disk can also be damaged beyond recovery.
        if cluster.restart(owners[1]).is_err() {
            continue;
        }
        cluster.restart(owners[2]).unwrap();
        let lost = get(&mut cluster, &key(39)).is_empty();
        assert_eq!(cluster.raft_safety().is_err(), lost, "seed {seed}");
        if let Err(violation) = cluster.raft_safety() {
            let (words, cause) = (
                violation.words,
                format!("the disk of {}, which lied", owners[1]),
            );
            assert!(
                words.starts_with("p1 violated leader completeness at "),
                "{words}"
            );
            assert!(words.contains(&cause), "{words}");
            violations += 1;
        }
    }
    assert!(violations > 0);
}

#[test]
fn raft_reports_exactly_the_writes_that_it_loses_without_fsync() {
    let mut losses = 0;
    for seed in 0..CRASH_SEEDS {
        let mut cluster = start_with(Raft, |config| {
            (config.seed, config.leaders.partitions) = (seed, 1);
            config.mutant = Some(Mutant::SkipFsync);
        });
        fill(&mut cluster, 40);
        let owners = cluster.owners(CART);
        owners.iter().for_each(|node| cluster.kill(*node).unwrap());
        if owners.iter().any(|node| cluster.restart(*node).is_err()) {
            continue;
        }
        cluster.settle().unwrap();
        let lost = cluster.lost_writes().unwrap().into_iter();
        let lost: Vec<_> = lost.map(|write| write.key).collect();
        let missing: Vec<_> = (0..40)
            .map(key)
            .filter(|key| get(&mut cluster, key).is_empty())
            .collect();
        assert_eq!(lost, missing, "seed {seed}");
        if !lost.is_empty() {
            assert!(
                !cluster
                    .raft_safety()
                    .unwrap_err()
                    .words
                    .contains("The cause")
            );
            losses += 1;
        }
    }
    assert!(losses > 0);
}

#[test]
fn replacing_two_voters_in_one_step_is_reported() {
    let mut cluster = start_with(Raft, |config| {
        (config.mutant, config.leaders.partitions) = (Some(Mutant::UnsafeMembership), 8);
    });
    let join = cluster.prepare_join(NodeId(6), None, None).unwrap();
    cluster.change_topology(&join, None).unwrap();
    cluster.run_for(ms(5_000)).unwrap();
    assert_eq!(
        cluster.raft_safety().unwrap_err().rule,
        "overlapping majorities"
    );
}

#[test]
fn a_write_is_not_lost_when_only_its_retry_is() {
    let mut cluster = start_with(Primary, |config| config.nodes = 7);
    let (first, gateway) = (cluster.leader(CART).unwrap(), bystander(&cluster));
    cluster.oneway(first, gateway).unwrap();
    let options = PutOptions {
        via: Some(gateway),
        ..patient()
    };
    let ticket = cluster.start_put(CART, b"milk", &options).unwrap();
    cluster.run_for(ms(50)).unwrap();
    cluster.kill(first).unwrap();
    let second = cluster.leader(CART).unwrap();
    hold_replication(&mut cluster);
    cluster.wait(ticket).unwrap();
    cluster.kill(second).unwrap();
    assert_eq!(get(&mut cluster, CART), "milk");
    assert_safe(&cluster);
}

#[test]
fn a_replay_gives_the_same_trace_hash() {
    for mode in MODES {
        let mut cluster = start_with(mode, |config| config.read = Level::Count(1));
        cluster.keep_journal();
        let (odd, options) = (b"a \"key\"", patient());
        cluster
            .add_table("users", Conflict::Cas, None, Some(ms(900)))
            .unwrap();
        put(&mut cluster, odd, "milk");
        cluster
            .cas(CART, &[], Edit::Put("1".into()), &options)
            .unwrap();
        cluster.update(CART, &Change::Add(2), &options).unwrap();
        let follower = cluster.follower(odd).unwrap();
        cluster.transfer(odd, follower).unwrap();
        assert_eq!(cluster.split(odd).is_ok(), mode == Raft);
        cluster.kill(follower).unwrap();
        cluster.leader(odd).unwrap();
        cluster.check_available(None, odd).unwrap().unwrap();
        cluster.delete(odd, &options).unwrap();
        cluster.restart(follower).unwrap();
        cluster.settle().unwrap();
        get(&mut cluster, CART);
        let script = replay(cluster.config(), cluster.journal());
        let replayed = run("replay.kv", &script, &RunOptions::default()).unwrap();
        assert_eq!(
            replayed.cluster.trace_hash(),
            cluster.trace_hash(),
            "{script}"
        );
    }
}

#[test]
fn a_later_cluster_reopens_the_same_disks() {
    for mode in MODES {
        let disk = |node| (NodeId(node), Arc::new(MemoryDisk::new()) as Arc<dyn Vfs>);
        let disks: BTreeMap<_, _> = (1..=5).map(disk).collect();
        let open = || Cluster::on_disks(config(mode, |_| {}), disks.clone()).unwrap();
        let mut cluster = open();
        fill(&mut cluster, 10);
        cluster.settle().unwrap();
        drop(cluster);
        let mut cluster = open();
        assert_filled(&mut cluster, 10);
        if mode == ReplicationMode::Raft {
            cluster.raft_safety().unwrap();
        }
    }
}

#[test]
fn calls_for_another_mode_are_rejected() {
    #[derive(Debug)]
    struct Merging;

    impl MergeValues for Merging {
        fn merge(&self, values: &[bytes::Bytes]) -> bytes::Bytes {
            values.concat().into()
        }
    }

    impl OwnParts for Merging {
        fn merge_values(&self) -> Option<Arc<dyn MergeValues>> {
            Some(Arc::new(Self))
        }
    }

    let (n1, options) = (NodeId(1), PutOptions::default());
    for mode in MODES {
        let mut cluster = start(mode);
        let stop = kvorum::base::stop::Stop::default();
        let errors = [
            cluster.repair(None).err(),
            cluster.purge(None).err(),
            cluster.acceptors(CART, None).err(),
            cluster.tree_roots(n1).err(),
            cluster.balance(10).err(),
            cluster
                .estimate_data_movement(&TopologyChange::Leave(n1), PlacementKind::Ring, 10)
                .err(),
            cluster.world().cells(n1).err(),
            cluster.add_table("carts", Conflict::Lww, None, None).err(),
            cluster
                .add_table("carts", Conflict::Cas, Some(2), None)
                .err(),
            cluster
                .update(CART, &Change::Insert("milk".into()), &options)
                .err(),
            Cluster::with_parts(config(mode, |_| {}), Some(Arc::new(Merging)), stop).err(),
        ];
        for error in errors.map(Option::unwrap) {
            assert!(error.to_string().contains("mode=leaderless"), "{error}");
        }
    }
    let mut cluster = start(Leaderless);
    let errors = [
        cluster.leader(CART).err(),
        cluster.follower(CART).err(),
        cluster.partitions().err(),
        cluster.partition_of(CART).err(),
        cluster.split(CART).err(),
        cluster.transfer(CART, n1).err(),
        cluster.lost_writes().err(),
    ];
    for error in errors.map(Option::unwrap) {
        assert!(error.to_string().contains("needs mode=raft"), "{error}");
    }
}

#[test]
fn invalid_settings_are_rejected_by_name() {
    let rejects = |mode, change: fn(&mut ClusterConfig), expected: &str| {
        let error = config(mode, change).check().unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    };
    rejects(
        Raft,
        |it| it.leaders.partitions = 0,
        "partitions=0 must be between 1 and 1024",
    );
    rejects(Raft, |it| it.leaders.backlog = 0, "backlog=0");
    rejects(
        Raft,
        |it| it.leaders.election = ms(299),
        "300ms to 100s with heartbeat=100ms",
    );
    rejects(
        Raft,
        |it| it.leaders.heartbeat = Duration::MAX,
        "heartbeat must be at most",
    );
    rejects(
        Primary,
        |it| it.leaders.wait = 3,
        "wait=3 must be between 0 and 2",
    );
    rejects(Primary, |it| it.leaders.min_replicas = 3, "minreplicas=3");
    rejects(
        Raft,
        |it| it.leaders.wait = 1,
        "wait= applies only to mode=primary",
    );
    rejects(
        Primary,
        |it| it.leaders.pre_vote = false,
        "prevote= applies only to mode=raft",
    );
    rejects(
        Raft,
        |it| it.conflict = Conflict::Lww,
        "conflict= applies only to mode=leaderless",
    );
    rejects(
        Leaderless,
        |it| it.leaders.partitions = 8,
        "only to mode=raft and mode=primary",
    );
    rejects(
        Primary,
        |it| it.mutant = Some(Mutant::ForgetVote),
        "only to mode=raft",
    );
    rejects(
        Raft,
        |it| it.mutant = Some(Mutant::DropHints),
        "only to mode=leaderless",
    );
}
