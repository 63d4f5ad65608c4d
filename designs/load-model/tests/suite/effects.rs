//! Each well-known failure pattern appears, and its usual cure works.

use kvorum_load_model::{LoadResult, MachineTier};

use crate::{assert_within, at, run};

/// Nine nodes that serve 450,000 reads per second.
const READS: &str = "architecture=raft store.hardware=nvme workload.reads=100%";

fn p99(result: &LoadResult) -> f64 {
    result.overall.p99_ms.expect("some requests finish")
}

#[test]
fn latency_rises_near_saturation_until_nodes_are_added() {
    let latency = |more| {
        p99(&run(&format!(
            "workload.reads=0% workload.size=10KB workload.skew=0 {more}"
        )))
    };
    let (calm, busy) = (latency("workload.rate=1k"), latency("workload.rate=4k"));
    assert!(busy > 3.0 * calm);
    assert!(latency("workload.rate=4k nodes=18") < busy / 3.0);
}

#[test]
fn more_nodes_do_not_fix_a_hot_key_but_caching_and_splitting_do() {
    let hot = format!("{READS} workload.rate=200k workload.hotkey=30%");
    let larger = run(&format!("{hot} nodes=90"));
    assert!(larger.overall.error_ratio > 0.25);
    assert!(larger.bottleneck.sentence.contains("hottest key"));
    assert_eq!(
        run(&format!("{hot} cache.nodes=6")).overall.error_ratio,
        0.0
    );

    let hotter = format!("{hot} workload.rate=600k cache.nodes=12 cache.hardware=cache");
    assert!(run(&hotter).overall.error_ratio > 0.05);
    assert_eq!(
        run(&format!("{hotter} cache.hotcopies=6"))
            .overall
            .error_ratio,
        0.0
    );

    let writes = format!("{hot} nodes=90 workload.reads=0%");
    assert!(run(&writes).overall.error_ratio > 0.25);
    assert_eq!(
        run(&format!("{writes} store.hotsplit=10"))
            .overall
            .error_ratio,
        0.0
    );
}

#[test]
fn a_stampede_outlasts_a_cache_restart_unless_misses_are_coalesced_or_shed() {
    let restart = format!(
        "{READS} workload.rate=800k workload.keys=10M workload.skew=0.99 cache.nodes=24; 10s: restart cache;"
    );
    let stuck = run(&restart);
    assert!(at(&stuck, 9.0).hit_ratio.unwrap() > 0.9 && at(&stuck, 59.0).hit_ratio.unwrap() < 0.1);
    assert_eq!(
        (stuck.recovery_seconds, stuck.bottleneck.tier),
        (None, MachineTier::Store)
    );
    for cure in ["cache.coalesce=on", "cache.leases=on", "store.queue=50ms"] {
        assert!(run(&format!("{restart} {cure}")).recovery_seconds.unwrap() < 15.0);
    }
}

#[test]
fn a_retry_storm_outlasts_its_trigger_unless_retries_have_a_budget() {
    let spike = format!("{READS} workload.rate=300k client.retries=3; 10s..15s: spike 2x;");
    let storm = run(&spike);
    assert_eq!(at(&storm, 9.0).error_ratio, 0.0);
    assert!(at(&storm, 59.0).error_ratio > 0.9);
    assert!(storm.bottleneck.sentence.contains("are retries"));
    // Backoff only postpones retries, and new users keep arriving.
    assert_eq!(
        run(&format!("{spike} client.backoff=100ms client.jitter=on")).recovery_seconds,
        None
    );
    for cure in ["client.budget=10%", "client.retries=0", "store.queue=50ms"] {
        assert!(run(&format!("{spike} {cure}")).recovery_seconds.unwrap() < 15.0);
    }
}

#[test]
fn a_zone_outage_overloads_the_other_zones_unless_they_have_headroom() {
    let outage = format!(
        "{READS} workload.rate=360k workload.skew=0 balancer.healthcheck=1s; 10s: fail zone 1;"
    );
    let overloaded = run(&outage);
    assert_within(
        0.01,
        overloaded.bottleneck.utilization,
        0.8 * 1.5,
        "utilization",
    );
    assert_eq!(overloaded.recovery_seconds, None);
    assert!(run(&format!("{outage} nodes=12")).recovery_seconds.unwrap() < 4.0);
}

#[test]
fn fan_out_exposes_rare_pauses_and_hedging_to_another_replica_hides_them() {
    let pauses = format!("{READS} read=replica nodes=100 workload.rate=5k store.paused=0.5%");
    let latency = |more| p99(&run(&format!("{pauses} {more}")));
    assert!(latency("") < 5.0);
    assert!(latency("workload.fanout=100") > 80.0);
    assert!(latency("workload.fanout=100 client.hedge=3ms") < 10.0);
}

#[test]
fn clients_avoid_a_dead_node_only_with_health_checks_or_a_fresh_map() {
    let recovery = |more| run(&format!("{READS}; 10s: fail node 2; {more}")).recovery_seconds;
    assert_eq!(recovery(""), None);
    assert_within(
        0.1,
        recovery("balancer.healthcheck=5s").unwrap(),
        11.0,
        "two checks and a timeout",
    );
    assert_within(
        0.15,
        recovery("metadata.refresh=5s").unwrap(),
        6.7,
        "an election, a refresh and a timeout",
    );
    assert_eq!(recovery("metadata.refresh=5s; 5s: fail metadata"), None);
    assert_eq!(
        run("metadata.refresh=5s; 5s: fail metadata")
            .overall
            .error_ratio,
        0.0
    );
}

#[test]
fn two_zones_cannot_keep_every_majority() {
    let outage = format!("{READS} nodes=8 zones=2 balancer.healthcheck=1s; 0s: fail zone 1");
    assert_within(0.1, run(&outage).overall.error_ratio, 0.5, "errors");
}

#[test]
fn region_designs_trade_latency_for_lost_writes() {
    let regions = |layout| {
        run(&format!(
            "architecture=raft workload.rate=30k regions.count=3 layout={layout}; 20s: fail region 1"
        ))
    };
    let [standby, consensus, active] = ["standby", "consensus", "active-active"].map(regions);
    assert_within(
        0.05,
        standby.unreplicated_writes.unwrap(),
        3000.0,
        "standby",
    );
    assert_within(
        0.05,
        active.unreplicated_writes.unwrap(),
        1000.0,
        "active-active",
    );
    assert_eq!(consensus.unreplicated_writes, None);
    assert!(
        at(&active, 10.0).p99_ms.unwrap() < 10.0 && at(&consensus, 10.0).p50_ms.unwrap() > 50.0
    );
    assert!(at(&standby, 25.0).error_ratio > 0.99 && at(&active, 25.0).error_ratio < 0.4);
    for result in [standby, consensus, active] {
        assert_within(0.1, result.recovery_seconds.unwrap(), 11.0, "recovery");
    }
    assert_eq!(regions("consensus regions.count=2").recovery_seconds, None);
}

#[test]
fn too_few_partitions_or_disks_are_the_bottleneck() {
    assert_within(
        0.01,
        run(&format!("{READS} nodes=90 partitions=1"))
            .bottleneck
            .utilization,
        1.0,
        "one leader",
    );
    assert_eq!(run("workload.keys=2000M").bottleneck.resource, "space");
    assert_eq!(run("workload.keys=1T").bottleneck.resource, "space");
}

#[test]
fn the_fullest_node_decides_whether_the_data_fits() {
    for (layout, sentence) in [
        (
            "nodes=6 partitions=1024",
            "would be storage space: each store node",
        ),
        (
            "nodes=60 partitions=1",
            "doesn't fit: the fullest store node",
        ),
        // The third zone has one node, which stores a replica of every key.
        (
            "nodes=5 partitions=1024",
            "doesn't fit: the fullest store node",
        ),
    ] {
        let result = run(&format!(
            "architecture=raft workload.rate=1k workload.keys=1000M {layout}"
        ));
        assert!(result.bottleneck.sentence.contains(sentence), "{layout}");
    }
}

#[test]
fn any_two_nodes_share_some_keys() {
    for (layout, nodes, without_quorum) in [
        ("zones=3", &[2, 6][..], 1.0 / 9.0),
        ("zones=3", &[4, 5, 6], 7.0 / 27.0),
        ("zones=1", &[4, 5], 1.0 / 12.0),
    ] {
        let faults: String = nodes
            .iter()
            .map(|node| format!("; 0s: fail node {node}"))
            .collect();
        let result = run(&format!(
            "{layout} workload.skew=0 balancer.healthcheck=10ms{faults}"
        ));
        assert_within(0.15, result.overall.error_ratio, without_quorum, layout);
    }
}

#[test]
fn a_small_lasting_problem_is_not_reported_as_healthy() {
    assert_eq!(run("nodes=2000; 5s: fail node 2").recovery_seconds, None);
    let barely = run(&format!("{READS} workload.rate=455k workload.skew=0"));
    assert!(barely.summary().concat().contains("still overloaded"));
}

#[test]
fn a_large_write_does_not_wait_for_the_whole_compaction_of_another() {
    assert!(
        p99(&run(
            "workload.size=10MB workload.rate=1 workload.reads=0% workload.keys=1000"
        )) < 200.0
    );
}
