//! A part that a store lacks doesn't run, and each part has its price.

use kvorum_load_model::LoadResult;

use crate::{assert_within, at, run_drawn};

fn run_store(text: &str) -> LoadResult {
    run_drawn(&format!(
        "client>lb lb>db lb.healthcheck=100ms rate=5k skew=0 {text}"
    ))
}

#[test]
fn the_log_costs_an_fsync_and_compaction_costs_disk_writes() {
    let run = |text| run_store(&format!("reads=0% size=5KB keys=1M peak=1000 {text}"));
    let (complete, unlogged) = (run(""), run("db.wal=off"));
    assert!(unlogged.overall.p50_ms.map(|it| it + 1.0) < complete.overall.p50_ms);
    for (result, amplification) in [
        (unlogged, 17.0),
        (run("db.compaction=tiered"), 6.8),
        (run("db.compaction=off"), 2.0),
    ] {
        assert_within(
            0.01,
            result.bottleneck.utilization / complete.bottleneck.utilization,
            amplification / 18.0,
            "disk writes",
        );
    }
}

#[test]
fn bloom_filters_and_compaction_save_disk_reads_and_space() {
    let disk = |text| {
        run_store(&format!("reads=100% rate=50k keys=1000M {text}"))
            .bottleneck
            .utilization
    };
    let complete = disk("");
    assert_within(0.01, disk("db.bloom=off") / complete, 4.9, "reads");
    assert!(disk("db.compaction=off") > 10.0 * complete);
    let piled = run_store("reads=0% rate=40k db.compaction=off");
    assert_eq!(
        (piled.bottleneck.resource, piled.overall.error_ratio),
        ("space", 1.0)
    );
    assert!(piled.notes.concat().contains("never frees disk space"));
}

#[test]
fn data_that_outgrows_memory_needs_sstables_or_eviction() {
    let run = |text| run_store(&format!("reads=0% keys=1000M {text}"));
    assert_eq!(run("").overall.error_ratio, 0.0);
    assert_eq!(run("db.sstables=off").overall.error_ratio, 1.0);
    let cache = run("db.sstables=off db.eviction=lru");
    assert_eq!(cache.overall.error_ratio, 0.0);
    assert!(cache.notes.concat().contains("evicts 83% of its keys"));
}

#[test]
fn a_zone_outage_takes_the_quorums_that_placement_left_in_it() {
    for architecture in ["leaderless", "raft"] {
        let errors = |aware| {
            at(
                &run_store(&format!(
                    "db.architecture={architecture} db.zoneaware={aware}; 1s: fail zone 2"
                )),
                4.5,
            )
            .error_ratio
        };
        assert_eq!(errors("on"), 0.0);
        // Of the 84 ways to pick three of nine nodes, 19 have at least two in a given zone.
        assert_within(0.15, errors("off"), 19.0 / 84.0, "errors");
    }
}

#[test]
fn a_sloppy_request_succeeds_when_all_of_its_replicas_are_down() {
    let errors = |sloppy, reads| {
        let store =
            format!("db.zoneaware=off db.read=1 db.write=1 db.sloppy={sloppy} reads={reads}");
        at(
            &run_store(&format!("{store}; 1s: fail zone 2; 1s: fail zone 3")),
            4.5,
        )
        .error_ratio
    };
    // Of the 84 ways to pick three of nine nodes, 20 have none in the remaining zone.
    assert_within(0.15, errors("off", "0%"), 20.0 / 84.0, "strict writes");
    assert_within(0.15, errors("off", "100%"), 20.0 / 84.0, "strict reads");
    assert_eq!(errors("on", "100%"), 0.0);
    assert_eq!(errors("on", "0%"), 0.0);
}

#[test]
fn gossip_matters_only_while_a_node_is_down() {
    let [with, without] =
        ["on", "off"].map(|it| run_store(&format!("db.gossip={it}; 2s: fail db node 2")));
    assert_eq!(at(&with, 1.0).p99_ms, at(&without, 1.0).p99_ms);
    assert!(at(&with, 4.5).p99_ms < Some(10.0) && at(&without, 4.5).p99_ms > Some(20.0));
}

#[test]
fn a_partition_map_saves_a_hop_and_partitioning_spreads_the_load() {
    let run = |text| {
        run_drawn(&format!(
            "client>api api>raft rate=5k skew=0 keys=1000M {text}"
        ))
    };
    let complete = run("");
    assert!(run("raft.partitionmap=on").overall.p50_ms < complete.overall.p50_ms);
    assert_within(
        0.01,
        run("raft.partitioned=off").bottleneck.utilization,
        3.0 * complete.bottleneck.utilization,
        "space",
    );
}
