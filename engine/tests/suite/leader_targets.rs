//! Tests the costs of the leader-based modes in virtual time, and situations that random runs rarely reach.

use core::time::Duration;
use std::collections::BTreeSet;

use kvorum::NodeId;
use kvorum::base::limits::TOPOLOGY_PAST_MAX;
use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
use kvorum::node::{LeaderSettings, ReplicationMode};
use kvorum::ring::TopologyChange;
use kvorum::script::{RunOptions, run};

const CART: &[u8] = b"cart";

fn config(mode: ReplicationMode, seed: u64) -> ClusterConfig {
    ClusterConfig {
        seed,
        leaders: LeaderSettings::of(mode),
        ..ClusterConfig::default()
    }
}

fn passes(script: &str) {
    let report = run("test.kv", script, &RunOptions::default()).unwrap();
    let failed: Vec<_> = report.steps.iter().filter(|step| !step.ok).collect();
    assert!(failed.is_empty(), "{failed:#?}");
}

/// Add `-- --nocapture` to see the percentiles.
#[test]
fn writes_resume_within_two_seconds_of_a_leaders_death() {
    for mode in [ReplicationMode::Raft, ReplicationMode::Primary] {
        let outage = |seed| {
            let mut cluster = Cluster::simulated(config(mode, seed)).unwrap();
            cluster.put(CART, b"milk", &PutOptions::default()).unwrap();
            // Crash at different points of the heartbeat interval.
            cluster.run_for(Duration::from_millis(seed % 200)).unwrap();
            let (leader, died) = (cluster.leader(CART).unwrap(), cluster.now());
            cluster.kill(leader).unwrap();
            let mut attempts = (0..20).map(|_| cluster.put(CART, b"eggs", &PutOptions::default()));
            assert!(attempts.any(|result| result.is_ok()), "{mode}, seed {seed}");
            cluster.now().since(died)
        };
        let mut outages: Vec<Duration> = (0..1_000).map(outage).collect();
        outages.sort();
        let [median, p99, longest] = [499, 989, 999].map(|rank| outages[rank]);
        println!("{mode}: median {median:.2?}, 99th percentile {p99:.2?}, longest {longest:.2?}");
        assert!(p99 <= Duration::from_secs(2), "{mode}: {p99:?}");
    }
}

#[test]
fn a_raft_write_takes_one_round_trip_and_one_fsync() {
    let delay = Duration::from_millis(5);
    // The simulator's longest fsync, and the read that applies the entry.
    let disk = Duration::from_micros(300 + 20);
    let mut cluster = Cluster::simulated(ClusterConfig {
        delay_min: delay,
        delay_max: delay,
        ..config(ReplicationMode::Raft, 7)
    })
    .unwrap();
    cluster.settle().unwrap();
    let options = PutOptions {
        via: Some(cluster.leader(CART).unwrap()),
        ..PutOptions::default()
    };
    for _ in 0..200 {
        cluster.put(CART, b"milk", &options).unwrap();
        let took = cluster.took().unwrap();
        // A follower may first have to finish applying the previous entry.
        let longest = 2 * delay + disk + Duration::from_micros(20);
        assert!((2 * delay..=longest).contains(&took), "{took:?}");
    }
}

#[test]
fn idle_messages_hardly_depend_on_the_number_of_partitions() {
    for mode in [ReplicationMode::Raft, ReplicationMode::Primary] {
        let [few, many] = [4, 256].map(|partitions| {
            let mut config = config(mode, 7);
            config.leaders.partitions = partitions;
            let mut cluster = Cluster::simulated(config).unwrap();
            cluster.run_for(Duration::from_secs(1)).unwrap();
            let before = cluster.world().messages();
            cluster.run_for(Duration::from_secs(3)).unwrap();
            cluster.world().messages() - before
        });
        assert!(few > 0 && many <= 2 * few, "{mode}: {few} and {many}");
    }
}

#[test]
fn idle_messages_grow_with_the_replicas_and_not_with_the_square_of_the_nodes() {
    // Three times the nodes would be nine times the messages if all nodes sent heartbeats to each other.
    // Every node with a replica polls all others in primary mode, so it scales only with a fixed number of partitions.
    for (mode, partitions) in [
        (ReplicationMode::Raft, [4, 4]),
        (ReplicationMode::Raft, [20, 60]),
        (ReplicationMode::Primary, [4, 4]),
    ] {
        let [small, large] = [(20, partitions[0]), (60, partitions[1])].map(|size| {
            let mut config = config(mode, 7);
            (config.nodes, config.leaders.partitions) = size;
            let mut cluster = Cluster::simulated(config).unwrap();
            cluster.run_for(Duration::from_secs(1)).unwrap();
            let before = cluster.world().messages();
            cluster.run_for(Duration::from_secs(2)).unwrap();
            cluster.world().messages() - before
        });
        assert!(
            small > 0 && large <= 5 * small,
            "{mode}: {small} and {large}"
        );
    }
}

/// Here a round of heartbeats takes longer than the election timeout, and than any request may wait.
#[test]
fn a_large_cluster_serves_through_every_node_without_waiting_for_a_round_of_heartbeats() {
    let through_all = |request: &str| -> String {
        let line = |node| format!("{request} via n{node} timeout=300ms -> ok\n");
        (1..=56).map(line).collect()
    };
    let puts = through_all("put k v");
    for mode in ["raft", "primary"] {
        passes(&format!(
            "cluster nodes=56 mode={mode} partitions=1 seed=3
            run 2s
            {puts}
            old: leader k
            kill old
            put k w timeout=2s via follower(k) -> ok
            restart old
            run 50ms
            {puts}
            expect linearizable"
        ));
    }
}

#[test]
fn a_node_that_missed_an_election_in_a_large_cluster_asks_for_the_new_leader() {
    let mut cluster = Cluster::simulated(ClusterConfig {
        nodes: 64,
        ..config(ReplicationMode::Raft, 3)
    })
    .unwrap();
    cluster.put(CART, b"milk", &PutOptions::default()).unwrap();
    let replicas = cluster.owners(CART);
    let mut others = cluster.nodes();
    others.retain(|node| !replicas.contains(node));
    others.truncate(16);
    for node in &others {
        cluster.isolate(*node).unwrap();
    }
    cluster.kill(replicas[0]).unwrap();
    cluster.run_for(Duration::from_secs(2)).unwrap();
    cluster.heal().unwrap();
    let reads = others.iter().map(|node| {
        let options = GetOptions {
            via: Some(*node),
            timeout: Some(Duration::from_millis(300)),
            ..GetOptions::default()
        };
        cluster.start_get(CART, &options).unwrap()
    });
    for read in reads.collect::<Vec<_>>() {
        cluster.wait(read).unwrap();
    }
}

#[test]
fn an_isolated_primary_in_a_large_cluster_stops_serving() {
    passes(
        "cluster nodes=24 mode=primary partitions=1 seed=3
        old: leader k
        run 2s
        isolate old
        run 700ms
        put k v via old -> error unavailable
        heal
        settle
        put k w via old -> ok",
    );
}

#[test]
fn a_read_during_a_failover_waits_for_the_election_or_names_it() {
    for mode in [ReplicationMode::Raft, ReplicationMode::Primary] {
        for seed in 0..10 {
            let read_after_kill = |timeout_ms| {
                let mut cluster = Cluster::simulated(config(mode, seed)).unwrap();
                cluster.put(CART, b"milk", &PutOptions::default()).unwrap();
                cluster.settle().unwrap();
                let leader = cluster.leader(CART).unwrap();
                cluster.kill(leader).unwrap();
                let options = GetOptions {
                    timeout: Some(Duration::from_millis(timeout_ms)),
                    ..GetOptions::default()
                };
                cluster.get(CART, &options).map(|found| found.values)
            };
            assert_eq!(read_after_kill(3_000).unwrap(), [b"milk".as_slice()]);
            for timeout_ms in [50, 500, 600] {
                match read_after_kill(timeout_ms) {
                    Ok(values) => assert_eq!(values, [b"milk".as_slice()]),
                    Err(error) => assert!(error.to_string().contains("election"), "{error}"),
                }
            }
        }
    }
}

/// Returns each replica as its partition's position and its node.
fn replicas(cluster: &Cluster) -> BTreeSet<(usize, NodeId)> {
    let partitions = cluster.partitions().unwrap().into_iter().enumerate();
    partitions
        .flat_map(|(at, it)| it.replicas.into_iter().map(move |it| (at, it.node)))
        .collect()
}

/// Applies a change, and returns the nodes of the replicas that it removed and of those that it added.
fn moves_of(cluster: &mut Cluster, change: &TopologyChange) -> [BTreeSet<NodeId>; 2] {
    let before = replicas(cluster);
    cluster.change_topology(change, None).unwrap();
    let moved = cluster.run_until_moved(Duration::from_secs(60));
    moved.unwrap().unwrap();
    cluster.run_for(Duration::from_secs(3)).unwrap();
    let after = replicas(cluster);
    [before.difference(&after), after.difference(&before)]
        .map(|moved| moved.map(|(_, node)| *node).collect())
}

#[test]
fn a_join_moves_replicas_only_to_the_new_node_and_a_leave_only_from_the_old_one() {
    for mode in [ReplicationMode::Raft, ReplicationMode::Primary] {
        // The second cluster outgrows all-to-all heartbeats with its first join.
        for (nodes, partitions) in [(4, 4), (16, 12)] {
            let mut config = config(mode, 7);
            (config.nodes, config.leaders.partitions) = (nodes, partitions);
            let mut cluster = Cluster::simulated(config).unwrap();
            if mode == ReplicationMode::Raft {
                cluster.split(CART).unwrap();
                cluster.run_for(Duration::from_secs(3)).unwrap();
            }
            for new in [nodes + 2, nodes + 1].map(NodeId) {
                let join = cluster.prepare_join(new, None, None).unwrap();
                assert_eq!(moves_of(&mut cluster, &join)[1], [new].into(), "{mode}");
            }
            let leave = TopologyChange::Leave(NodeId(2));
            assert_eq!(moves_of(&mut cluster, &leave)[0], [NodeId(2)].into());
            // The assignment depends on the history of the members, which must survive a restart.
            let before = replicas(&cluster);
            for node in cluster.nodes().into_iter().filter(|it| *it != NodeId(2)) {
                cluster.kill(node).unwrap();
                cluster.restart(node).unwrap();
            }
            cluster.run_for(Duration::from_secs(5)).unwrap();
            assert_eq!(replicas(&cluster), before);
        }
    }
}

#[test]
fn membership_changes_go_on_when_their_history_is_full() {
    let change =
        |weight| format!("change n1 weight={weight} timeout=2s -> ok\nexpect moved within=60s\n");
    let changes = (change(2) + &change(1)).repeat(TOPOLOGY_PAST_MAX / 2 + 4);
    passes(&format!(
        "cluster nodes=4 mode=raft partitions=2 seed=1
        put k v
        {changes}
        settle
        get k -> v
        expect converged within=60s
        expect raft-safe"
    ));
}

#[test]
fn a_delayed_drained_message_does_not_delete_replicas_that_arrived_later() {
    passes(
        "cluster nodes=5 mode=raft replication=1 partitions=16 seed=1
        mput a 1 b 1 c 1 d 1 e 1 f 1 g 1 h 1 i 1 j 1 k 1 l 1 m 1 n 1 o 1 p 1 q 1 r 1 s 1 t 1
        kill n5
        join n6
        run 3s
        hold n6 n1
        cancel
        run 3s
        join n6
        run 3s
        cancel
        release n6 n1
        restart n5
        run 20s
        scan -> a=1, b=1, c=1, d=1, e=1, f=1, g=1, h=1, i=1, j=1, k=1, l=1, m=1, n=1, o=1, p=1, q=1, r=1, s=1, t=1",
    );
}

#[test]
fn a_scan_asks_the_parts_of_a_split_partition_at_the_same_time() {
    let splits = "split k\n".repeat(10);
    passes(&format!(
        "cluster nodes=3 mode=raft partitions=1 seed=1
        put k v
        {splits}
        network delay=20ms..30ms
        scan -> k=v"
    ));
}

#[test]
fn leadership_does_not_return_to_a_node_whose_disk_is_behind() {
    let writes = "put k v via other(slow) -> ok\nrun 100ms\n".repeat(250);
    passes(&format!(
        "cluster nodes=3 mode=raft partitions=1 seed=1
        slow: leader k
        transfer k to follower(k)
        disk slow slow=2s
        {writes}
        expect not leader k slow"
    ));
}

#[test]
fn a_sole_voter_leads_as_soon_as_it_restarts() {
    passes(
        "cluster nodes=1 replication=1 mode=raft
        put k v
        kill n1
        restart n1
        get k timeout=50ms -> v",
    );
}

#[test]
fn the_replication_factor_cannot_drop_below_what_a_primary_waits_for() {
    for setting in ["wait", "minreplicas"] {
        passes(&format!(
            "cluster nodes=3 mode=primary {setting}=1
            copies 1 -> error invalid-argument
            copies 2 -> ok
            expect moved within=30s
            put k v -> ok"
        ));
    }
}

#[test]
fn a_timeline_shows_plain_writes_as_they_were_typed() {
    let script = "cluster nodes=3 mode=raft\nput cart milk\nincr hits\ndelete cart\nshow timeline";
    let report = run("test.kv", script, &RunOptions::default()).unwrap();
    let shown = &report.steps.last().unwrap().printed;
    for request in ["put cart milk", "incr hits 1", "delete cart"] {
        assert!(
            shown.contains(request) && !shown.contains("cas "),
            "{shown}"
        );
    }
}
