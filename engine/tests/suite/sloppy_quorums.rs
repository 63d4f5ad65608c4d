//! A leaderless store with the default rules: Dynamo's sloppy quorums, Cassandra's hint window, and an even spread.

use std::collections::BTreeMap;
use std::time::Duration;

use kvorum::NodeId;
use kvorum::base::limits::ACTORS_MAX;
use kvorum::blocking::{Cluster, ClusterConfig, PlacementKind};
use kvorum::ring::Member;
use kvorum::script::{RunOptions, Session};

const DYNAMO: &str = "sloppy=on repair=off readrepair=off";

/// A script that runs one line at a time, and fails at the first unexpected result.
struct Run(Session, String);

impl Run {
    fn new(settings: &str) -> Self {
        let mut run = Self(Session::new(&RunOptions::default()), settings.to_owned());
        run.check(&format!("cluster {settings}"));
        run
    }

    /// Runs lines that are separated by `; `.
    fn check(&mut self, lines: &str) -> &mut Self {
        for line in lines.split("; ") {
            let step = self.0.execute("test.kv", 1, line).unwrap().unwrap();
            assert!(step.ok, "{}: {line} printed {}", self.1, step.printed);
        }
        self
    }

    fn cluster(&self) -> &Cluster {
        self.0.cluster().unwrap()
    }

    /// Returns the replicas of `key`, and the other nodes.
    fn split_nodes(&self, key: &str) -> (Vec<NodeId>, Vec<NodeId>) {
        let replicas = self.cluster().owners(key.as_bytes());
        let mut others = self.cluster().nodes();
        others.retain(|node| !replicas.contains(node));
        (replicas, others)
    }
}

fn names(nodes: &[NodeId]) -> String {
    Vec::from_iter(nodes.iter().map(NodeId::to_string)).join(" ")
}

/// Cuts a zone off, and uses 20 keys in it from that moment. Each request goes through a node that hasn't learned much yet.
fn check_isolated_zone(nodes: u32, zones: u32, conflict: &str, seed: u32) {
    let settings = format!("nodes={nodes} zones={zones} conflict={conflict} seed={seed} {DYNAMO}");
    let zone = Vec::from_iter(
        (1 + seed % zones..=nodes)
            .step_by(zones as usize)
            .map(NodeId),
    );
    // A zone with one node can only meet a quorum of one.
    let quorum = zone.len().min(2);
    let mut run = Run::new(&format!("{settings} read={quorum} write={quorum}"));
    run.check(&format!("run 1s; partition {} | rest", names(&zone)));
    let (cut, write) = (
        run.cluster().now(),
        if conflict == "orset" { "add" } else { "put" },
    );
    let via = |key: usize| zone[key % zone.len()];
    for (verb, value, shift, result) in [(write, " pen", 0, "ok"), ("get", "", 1, "pen")] {
        for key in 0..20 {
            run.check(&format!(
                "start {verb}{key}: {verb} cart{key}{value} via {}",
                via(key + shift)
            ));
        }
        for key in 0..20 {
            run.check(&format!("wait {verb}{key} -> {result}"));
        }
    }
    let took = run.cluster().now().since(cut);
    assert!(took < Duration::from_secs(2), "{settings}: {took:?}");
    run.check(&format!(
        "delete cart0 via {} -> ok; get cart0 via {} -> (nothing)",
        via(2),
        via(3)
    ));
    // By now, gossip has marked some of the other nodes as dead.
    run.check(&format!(
        "run 20s; {write} late pen via {} -> ok; get late via {} -> pen",
        via(4),
        via(5)
    ));
    run.check("heal; expect converged within=600s; expect no-lost-writes");
    run.check("get cart0 read=all -> (nothing); get late read=all -> pen");
    for key in 1..20 {
        run.check(&format!("get cart{key} read=all -> pen"));
    }
}

#[test]
fn an_isolated_zone_serves_writes_and_reads_within_two_seconds_at_any_size() {
    for nodes in [6, 60, 120] {
        for zones in [3, 5, 6] {
            for (seed, conflict) in (0..).zip(["lww", "orset", "siblings"]) {
                check_isolated_zone(nodes, zones, conflict, seed);
            }
        }
    }
}

#[test]
fn a_side_of_a_partition_without_zones_finds_its_own_fallback_nodes() {
    let mut run = Run::new(&format!("nodes=30 conflict=lww {DYNAMO}"));
    let (_, others) = run.split_nodes("cart");
    let side = &others[..5];
    run.check(&format!(
        "partition {} | rest; put cart pen via {} -> ok",
        names(side),
        side[0]
    ));
    run.check(&format!("run 60s; get cart via {} -> pen", side[1]));
}

#[test]
fn a_sloppy_write_does_not_wait_for_replicas_that_are_known_to_be_dead() {
    for (conflict, writes) in [
        ("lww-wall", "put cart pen; delete cart"),
        ("siblings", "put cart pen; delete cart"),
        ("orset", "add cart pen; remove cart pen; delete cart"),
        ("counter", "incr cart 2"),
        ("map", "set cart pen:2; unset cart pen"),
        ("register", "set cart pen"),
    ] {
        for dead in [2, 3] {
            let mut run = Run::new(&format!("nodes=6 sloppy=on delay=1ms conflict={conflict}"));
            let (replicas, others) = run.split_nodes("cart");
            run.check(&format!("kill {}; run 60s", names(&replicas[..dead])));
            for write in writes.split("; ") {
                run.check(&format!("{write} via {} -> ok", others[0]));
                let took = run.cluster().took().unwrap();
                assert!(
                    took < Duration::from_millis(20),
                    "{write}, {dead} dead: {took:?}"
                );
            }
            let value = match conflict {
                "counter" => "2",
                "register" => "pen",
                _ => "(nothing)",
            };
            run.check(&format!(
                "restart {}; expect converged within=60s",
                names(&replicas[..dead])
            ));
            run.check(&format!("get cart read=all -> {value}"));
        }
    }
}

#[test]
fn a_write_still_asks_dead_replicas_if_no_fallback_node_could_take_it() {
    let mut run = Run::new("nodes=4 sloppy=on conflict=lww write=1");
    let (_, others) = run.split_nodes("cart");
    run.check(&format!(
        "isolate {0}; run 60s; heal; put cart pen write=2 via {0}",
        others[0]
    ));
    run.check("run 10s; get cart read=all -> pen");
}

#[test]
fn a_key_stays_writable_after_more_writes_without_replicas_than_it_can_have_actors() {
    for (conflict, write) in [("lww", "put cart 7"), ("counter", "incr cart")] {
        let mut run = Run::new(&format!("nodes=6 conflict={conflict} {DYNAMO}"));
        let (replicas, others) = run.split_nodes("cart");
        run.check(&format!("partition {} | rest; run 60s", names(&replicas)));
        for _ in 0..=ACTORS_MAX {
            run.check(&format!("{write} via {} -> ok", others[0]));
        }
        let value = if conflict == "lww" { 7 } else { ACTORS_MAX + 2 };
        run.check(&format!(
            "heal; expect converged within=60s; {write} -> ok; get cart read=all -> {value}"
        ));
    }
}

#[test]
fn a_retry_without_replicas_applies_once() {
    let mut run = Run::new(&format!("nodes=6 conflict=counter {DYNAMO}"));
    let (replicas, others) = run.split_nodes("likes");
    run.check(&format!(
        "incr likes token=1; partition {} | rest",
        names(&replicas)
    ));
    for (token, via) in [(1, 0), (2, 0), (2, 0), (2, 1)] {
        run.check(&format!(
            "incr likes token={token} via {} -> ok",
            others[via]
        ));
    }
    run.check("heal; expect converged within=60s; get likes read=all -> 2");
}

#[test]
fn a_read_prefers_slow_replicas_to_fallback_nodes() {
    let mut run = Run::new(&format!("nodes=6 conflict=lww read=1 delay=60ms {DYNAMO}"));
    run.check("put cart pen write=3; run 5s");
    for node in run.cluster().nodes() {
        run.check(&format!("get cart via {node} -> pen"));
    }
}

#[test]
fn only_a_read_that_counted_a_fallback_node_may_be_stale() {
    for (reads, result) in [("on", "(nothing)"), ("off", "error unavailable")] {
        let mut run = Run::new(&format!("nodes=6 sloppy=on sloppyreads={reads}"));
        let (replicas, others) = run.split_nodes("cart");
        run.check(&format!(
            "put cart pen write=3; partition {} | rest",
            names(&replicas)
        ));
        run.check(&format!(
            "get cart via {} -> {result}; get cart via {} -> pen",
            others[0], replicas[0]
        ));
        run.check("expect causal");
    }
}

#[test]
fn a_fallback_node_serves_its_hints_after_a_restart_and_not_after_their_delivery() {
    let mut run = Run::new(&format!("nodes=5 conflict=lww {DYNAMO}"));
    let (replicas, others) = run.split_nodes("cart");
    let (cut, via) = (format!("partition {} | rest", names(&replicas)), others[0]);
    run.check(&format!(
        "{cut}; put cart pen via {via} -> ok; kill {0}; restart {0}",
        names(&others)
    ));
    run.check(&format!(
        "get cart via {via} -> pen; heal; expect converged within=60s"
    ));
    run.check(&format!("{cut}; get cart via {via} -> (nothing)"));
}

/// A fallback node holds the old value while the replicas delete the key and try to purge its tombstone.
#[test]
fn a_deleted_key_does_not_return_through_a_fallback_node_or_a_late_hint() {
    for (purge, stale) in [("safe", "pen"), ("grace", "(nothing)")] {
        let settings = format!("nodes=5 conflict=lww purge={purge} grace=20s purgeevery=1s");
        let mut run = Run::new(&format!(
            "{settings} {}",
            DYNAMO.replace("readrepair=off", "readrepair=blocking")
        ));
        let (replicas, others) = run.split_nodes("cart");
        run.check(&format!(
            "partition {} | rest; put cart pen via {} -> ok",
            names(&replicas),
            others[0]
        ));
        run.check(&format!(
            "run 1s; delete cart write=3 via {} -> ok; run 60s",
            replicas[0]
        ));
        // A read on the other side of the partition may be stale, unless the tombstone could be gone.
        run.check(&format!("get cart via {} -> {stale}", others[0]));
        run.check("heal; run 120s; get cart read=all -> (nothing)");
        // The coordinator's own memory of the key doesn't bring it back either.
        run.check(&format!(
            "partition {} | rest; get cart via {} -> (nothing)",
            names(&replicas),
            others[0]
        ));
    }
}

#[test]
fn a_write_without_replicas_does_not_revive_a_purged_element() {
    for purge in ["safe", "grace"] {
        let mut run = Run::new(&format!(
            "nodes=5 conflict=orset purge={purge} grace=20s purgeevery=1s {DYNAMO}"
        ));
        let (replicas, others) = run.split_nodes("cart");
        let add = |item| {
            format!(
                "partition {} | rest; add cart {item} via {}; heal; run 15s",
                names(&replicas),
                others[0]
            )
        };
        run.check(&add("pen"))
            .check("get cart read=all -> pen; delete cart write=3; run 60s");
        run.check(&add("tea")).check("get cart read=all -> tea");
    }
}

#[test]
fn the_hint_window_starts_with_the_outage() {
    for (settings, early, late) in [
        ("grace=10m", "eggs", "milk"),
        ("grace=10m detector=phi", "eggs", "milk"),
        // Without a failure detector, the coordinator uses its oldest hint.
        ("grace=10m detector=off", "eggs", "milk"),
        ("grace=10m sloppy=on", "eggs", "milk"),
        ("grace=30s", "milk", "milk"),
        ("grace=30s purge=grace", "milk", "milk"),
    ] {
        let mut run = Run::new(&format!(
            "nodes=5 conflict=lww hintwindow=15s readrepair=off repair=off {settings}"
        ));
        let (replicas, _) = run.split_nodes("early");
        let twin = (0..)
            .map(|it| format!("late{it}"))
            .find(|key| run.split_nodes(key).0 == replicas)
            .unwrap();
        let (up, down) = (replicas[0], replicas[2]);
        run.check(&format!(
            "mput early milk {twin} milk write=3; kill {down}; put early eggs via {up}"
        ));
        run.check(&format!(
            "run 55s; put {twin} eggs via {up}; run 2s; restart {down}; run 15s"
        ));
        for (key, value) in [("early", early), (&twin, late)] {
            run.check(&format!("get {key} read=1 to={down} via {down} -> {value}"));
        }
        // A second outage has a window of its own.
        run.check(&format!(
            "kill {down}; run 8s; put {twin} tea via {up}; run 2s; restart {down}; run 15s"
        ));
        run.check(&format!("get {twin} read=1 to={down} via {down} -> tea"));
    }
}

#[test]
fn a_sloppy_store_stays_writable_after_the_hint_window() {
    for dead in [2, 3] {
        let mut run = Run::new(&format!(
            "nodes=6 conflict=lww hintwindow=10s grace=1h {DYNAMO}"
        ));
        let (replicas, others) = run.split_nodes("cart");
        let down = names(&replicas[..dead]);
        run.check(&format!(
            "kill {down}; put cart milk via {0}; run 60s; put cart pen via {0} -> ok",
            others[0]
        ));
        run.check(&format!(
            "get cart via {} -> pen; restart {down}; run 30s",
            others[1]
        ));
        run.check("get cart -> pen; expect no-lost-writes");
    }
}

/// Writes `eggs` while all three replicas are down, and restarts them long after the window and the grace period.
fn outlast_fallback_copies(settings: &str, result: &str) {
    let mut run = Run::new(&format!(
        "nodes=6 zones=3 conflict=lww hintwindow=10s grace=20s {DYNAMO} {settings}"
    ));
    let (replicas, others) = run.split_nodes("cart");
    let (down, up) = (names(&replicas), others[0]);
    run.check(&format!(
        "put cart milk write=3; kill {down}; run 10s; put cart eggs via {up} -> ok; run 2m"
    ));
    if result == "eggs" {
        run.check(&format!("get cart via {up} -> eggs"));
    }
    run.check(&format!("restart {down}; run 30s"));
    for replica in replicas {
        run.check(&format!(
            "get cart read=1 to={replica} via {replica} -> {result}"
        ));
    }
}

#[test]
fn a_fallback_node_keeps_its_copy_until_it_is_delivered() {
    for settings in ["", "purge=off", "detector=off"] {
        outlast_fallback_copies(settings, "eggs");
    }
}

#[test]
fn a_fallback_nodes_copy_expires_with_tombstones_that_are_purged_by_age() {
    outlast_fallback_copies("purge=grace", "milk");
}

#[test]
fn a_late_fallback_copy_brings_back_no_deleted_key() {
    for purge in ["safe", "grace"] {
        let mut run = Run::new(&format!(
            "nodes=6 zones=3 hintwindow=10s grace=20s purge={purge} purgeevery=5s {DYNAMO}"
        ));
        let (replicas, others) = run.split_nodes("cart");
        let (down, holders, up) = (replicas[2], names(&others), replicas[0]);
        run.check(&format!(
            "kill {down}; run 8s; put cart milk write=3 via {up} as $c -> ok; kill {holders}; restart {down}; run 20s"
        ));
        run.check(&format!(
            "delete cart context=$c write=3 via {up} -> ok; run 2m; restart {holders}; run 1m"
        ));
        run.check("get cart read=all -> (nothing)");
    }
}

#[test]
fn a_hint_that_counts_toward_no_quorum_expires_in_a_sloppy_store() {
    Run::new(&format!(
        "nodes=3 conflict=lww hintwindow=10s grace=20s {DYNAMO}"
    ))
    .check(
        "put cart milk write=3; kill n3; put cart eggs via n1 -> ok; run 1m; restart n3; run 30s",
    )
    .check("get cart read=1 to=n3 via n3 -> milk");
}

#[test]
fn the_default_quorums_are_a_majority_of_each_tables_replicas() {
    Run::new("nodes=5 replication=5").check(
        "partition n1 n2 | rest; put cart milk via n3 -> ok; get cart via n1 -> error unavailable",
    );
    Run::new("nodes=5")
        .check("table wide replication=5; table narrow replication=1; put cart milk table=narrow -> ok")
        .check("partition n1 n2 | rest; get cart table=wide via n1 -> error unavailable");
    for nodes in [1, 2] {
        Run::new(&format!("nodes={nodes}")).check("put cart milk -> ok; get cart -> milk");
    }
}

#[test]
fn repair_fails_if_it_reaches_no_peer() {
    let unavailable = "-> error unavailable";
    let mut run = Run::new("nodes=3");
    run.check(&format!(
        "repair n3 -> ok; isolate n3; repair n3 {unavailable}; repair n1 -> ok; repair -> ok"
    ));
    run.check(&format!(
        "kill n2; repair n1 {unavailable}; repair {unavailable}; heal; repair n3 -> ok"
    ));
    Run::new("nodes=1").check("repair -> ok");
}

#[test]
fn every_placement_spreads_replicas_evenly_through_joins_and_leaves() {
    for &(name, kind) in PlacementKind::NAMED {
        for (nodes, zones, copies) in [(12, 3, 5), (7, 3, 6), (9, 2, 4), (13, 3, 7), (12, 3, 3)] {
            let config = ClusterConfig {
                nodes,
                zones,
                replication: copies,
                ..ClusterConfig::default()
            };
            let uneven = config.place(kind, config.members()).unwrap();
            let first = config.place(kind, config.members()).unwrap();
            let node = NodeId(nodes + 1);
            let joined = first
                .with(Member {
                    node,
                    ..config.members()[1]
                })
                .unwrap();
            let left = joined.without(NodeId(1)).unwrap();
            for (placement, key) in [&*first, &*joined, &*left]
                .into_iter()
                .flat_map(|it| (0..100_u8).map(move |key| (it, [key])))
            {
                let owners = placement.owners(&key, copies);
                let mut counts = BTreeMap::new();
                for member in placement.members() {
                    *counts.entry(member.zone).or_insert(0) +=
                        usize::from(owners.contains(&member.node));
                }
                let spread = counts.values().max().unwrap() - counts.values().min().unwrap();
                assert!(
                    spread <= 1 && counts.values().sum::<usize>() == copies,
                    "{name}: {counts:?}"
                );
                // Fallback nodes follow the replicas in the same list.
                let all = placement.owners(&key, placement.members().len());
                assert!(
                    (1..=copies).all(|count| placement.owners(&key, count) == all[..count]),
                    "{name}"
                );
                assert_eq!(placement.preference(&key, copies)[..], owners, "{name}");
                // Up to one replica per zone, the setting moves nothing.
                assert_eq!(
                    first.owners(&key, zones as usize),
                    uneven.owners(&key, zones as usize)
                );
            }
        }
    }
}
