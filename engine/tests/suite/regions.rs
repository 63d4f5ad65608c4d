//! Clusters that span regions: consensus, a standby with failover, and active-active.

use core::time::Duration;
use std::collections::BTreeSet;

use kvorum::blocking::{Cluster, ClusterConfig, PutOptions, RegionReport};
use kvorum::node::{RegionId, ReplicationMode};
use kvorum::script::{RunOptions, replay, run};
use proptest::prelude::*;

use crate::scripts::passes;

const CONSENSUS: &str = "nodes=6 regions=3 mode=raft";
const STANDBY: &str = "nodes=6 regions=2 replication=6 mode=primary";
const ACTIVE_ACTIVE: &str =
    "nodes=8 regions=2 replication=6 conflict=lww read=local_quorum write=local_quorum";

fn run_lines(design: &str, lines: &str) -> Cluster {
    passes(&format!("cluster {design} failover=2s seed=7; {lines}"))
}

fn report(design: &str, fault: &str) -> RegionReport {
    let mut cluster = run_lines(design, &format!("traffic 1s; {fault}; traffic 5s; settle"));
    cluster.regions().report().unwrap()
}

/// Returns each region's time to recover, in whole seconds.
fn recoveries(report: &RegionReport) -> Vec<Option<u64>> {
    let regions = report.regions.iter();
    regions
        .map(|it| it.recovery.map(|time| time.as_secs()))
        .collect()
}

#[test]
fn replicas_are_spread_over_regions_and_over_the_zones_within_them() {
    for mode in ["leaderless", "raft", "primary"] {
        let cluster = run_lines(
            &format!("nodes=18 zones=6 regions=2 replication=6 mode={mode}"),
            "settle",
        );
        let (members, regions) = (cluster.config().members(), cluster.config().leaders.regions);
        let mut first_regions = BTreeSet::new();
        for key in 0..40_u8 {
            let owners = cluster.owners(&[key]);
            let zones: BTreeSet<_> = owners
                .iter()
                .map(|node| members[node.0 as usize - 1].zone)
                .collect();
            assert_eq!((owners.len(), zones.len()), (6, 6), "{mode}");
            first_regions.insert(regions.region_of(owners[0]));
        }
        assert_eq!(
            first_regions.len(),
            if mode == "primary" { 1 } else { 2 },
            "{mode}"
        );
    }
    // Three replicas in nine zones must still be in three different regions.
    let cluster = run_lines(
        "nodes=9 zones=9 regions=3 mode=raft partitions=16",
        "settle",
    );
    for key in 0..40_u8 {
        let regions: BTreeSet<_> = cluster
            .owners(&[key])
            .iter()
            .map(|node| node.0 % 3)
            .collect();
        assert_eq!(regions.len(), 3);
    }
}

#[test]
fn only_consensus_waits_for_another_region() {
    let slowest = |design: &str, lines: &str| {
        let puts: String = (0..20).map(|key| format!("; put k{key} v -> ok")).collect();
        let outcome = run_lines(design, &format!("{lines}{puts}"))
            .outcome()
            .unwrap();
        outcome.write_latency.unwrap()
    };
    let round_trip = Duration::from_millis(50);
    assert!(slowest(CONSENSUS, "from region2").0 > round_trip);
    assert!(slowest(STANDBY, "from region1").1 < round_trip);
    assert!(slowest(STANDBY, "from region2").0 > round_trip);
    assert!(slowest(ACTIVE_ACTIVE, "from region1").1 < round_trip);
    assert!(slowest(ACTIVE_ACTIVE, "from region2").1 < round_trip);
}

#[test]
fn a_destroyed_region_loses_data_only_if_replication_is_asynchronous() {
    let consensus = report(CONSENSUS, "wipe region1");
    assert_eq!(consensus.lost_writes, 0);
    assert_eq!(recoveries(&consensus)[0], Some(2));
    assert!(
        recoveries(&consensus)[1..]
            .iter()
            .all(|it| it.is_some_and(|seconds| seconds < 2))
    );

    // Each region writes every 20 ms, so about ten of its writes are on their way at any time.
    let [standby, active] = [STANDBY, ACTIVE_ACTIVE]
        .map(|it| report(&format!("{it} regiondelay=200ms"), "wipe region1"));
    assert!((8..=22).contains(&standby.lost_writes), "{standby}");
    assert!((8..=12).contains(&active.lost_writes), "{active}");
    assert!(
        recoveries(&standby)
            .iter()
            .all(|it| matches!(it, Some(2..=3))),
        "{standby}"
    );
    assert_eq!(recoveries(&active), [Some(2), Some(0)], "{active}");
    assert_eq!(active.regions[1].failed_writes, 0);
}

#[test]
fn a_region_that_only_lost_power_brings_its_writes_back_in_an_active_active_design() {
    let lines = "put k v -> ok; kill region1; from region2; get k -> (nothing); restart region1; run 10s; get k -> v";
    run_lines(ACTIVE_ACTIVE, &format!("{lines}; expect no-lost-writes"));
}

#[test]
fn consensus_across_two_regions_does_not_survive_the_larger_one() {
    let design = "nodes=4 regions=2 mode=raft";
    assert_eq!(recoveries(&report(design, "wipe region1")), [None, None]);
    assert!(
        recoveries(&report(design, "wipe region2"))
            .iter()
            .all(Option::is_some)
    );
}

#[test]
fn each_design_handles_a_region_that_is_cut_off_differently() {
    let cut = "put k 1; run 1s; isolate region1; run 4s";
    let healed = "heal; run 5s; from region1";
    run_lines(
        CONSENSUS,
        &format!(
            "{cut}; get k -> error unavailable; from region2; put k 2 -> ok; {healed}; get k -> 2; expect linearizable"
        ),
    );
    // The old primary doesn't know that it was replaced, so it acknowledges a write that is then discarded.
    let mut standby = run_lines(
        STANDBY,
        &format!(
            "{cut}; from region2; put k 2 -> ok; from region1; put k 3 -> ok; {healed}; get k -> 2"
        ),
    );
    assert_eq!(standby.regions().report().unwrap().lost_writes, 1);
    run_lines(
        ACTIVE_ACTIVE,
        &format!(
            "{cut}; put k 2 -> ok; run 10ms; from region2; get k -> 1; put k 3 -> ok; {healed}; get k -> 3; \
         expect converged within=30s; expect not linearizable"
        ),
    );
}

#[test]
fn a_promoted_standby_outranks_primaries_that_the_old_region_elected_while_it_was_cut_off() {
    let elections = "a: leader k; kill a; run 2s; restart a; run 1s; b: leader k; kill b; run 2s; restart b; run 1s";
    passes(&format!(
        "cluster {STANDBY} partitions=1 failover=off seed=7; isolate region1; {elections}; promote region2; run 2s; \
         from region2; put k new -> ok; heal; run 5s; get k -> new; expect no-lost-writes"
    ));
}

#[test]
fn a_standby_takes_over_only_when_its_region_is_promoted() {
    let mut cluster = passes(&format!(
        "cluster {STANDBY} failover=off seed=7; put k 1; old: leader k; kill old; run 3s; put k 2 -> ok; \
         expect took < 50ms; run 1s; kill region1; run 30s; from region2; get k -> error unavailable; \
         get k read=one -> 2; promote region1 -> error unavailable; promote region2; run 2s; from region1; get k -> 2; \
         kill region2; restart region2; run 3s; new: leader k; kill new; run 3s; put k 3 -> ok"
    ));
    let report = cluster.regions().report().unwrap();
    assert_eq!(
        (report.regions[0].served_by, report.regions[1].is_standby),
        (RegionId(2), false)
    );
}

#[test]
fn each_region_has_its_own_cache() {
    run_lines(
        CONSENSUS,
        "cache leases=on; put k 1; from region2; get k cached=yes -> 1; from region1; put k 2; \
        get k cached=yes -> 2; from region2; get k cached=yes -> 1; cache restart; get k cached=yes -> 2",
    );
}

#[test]
fn impossible_settings_and_commands_are_rejected() {
    for line in [
        "cluster regions=0",
        "cluster nodes=2 regions=3",
        "cluster nodes=6 zones=3 regions=2",
        "cluster nodes=6 regions=4",
        "from r1",
        "from region0",
        "promote n1",
        "kill region1 n2",
    ] {
        assert!(run("", line, &RunOptions::default()).is_err(), "{line}");
    }
    for line in [
        "kill region4",
        "promote region2",
        "join n7",
        "leave n1",
        "copies 5",
    ] {
        run_lines(CONSENSUS, &format!("{line} -> error invalid-argument"));
    }
    for line in ["from region1", "wipe region1", "show regions"] {
        passes(&format!("{line} -> error invalid-argument"));
    }
    // A script that already used such a label keeps its meaning.
    assert!(!passes("region1: node n2; kill region1").is_up(kvorum::NodeId(2)));
}

#[test]
fn calls_from_rust_are_replayed() {
    let mut config = ClusterConfig::default();
    (config.leaders.mode, config.leaders.regions.count) = (ReplicationMode::Primary, 2);
    let mut cluster = Cluster::simulated(config).unwrap();
    cluster.keep_journal();
    cluster.put(b"k", b"1", &PutOptions::default()).unwrap();
    cluster.regions().wipe(RegionId(1)).unwrap();
    cluster.regions().promote(RegionId(2)).unwrap();
    cluster.regions().set_client_region(RegionId(2)).unwrap();
    cluster.run_for(Duration::from_secs(2)).unwrap();
    cluster.put(b"k", b"2", &PutOptions::default()).unwrap();
    let report = cluster.regions().report().unwrap();
    assert_eq!(report.lost_writes, 1);
    let mut copy = passes(&replay(cluster.config(), cluster.journal()));
    assert_eq!(copy.regions().report().unwrap(), report);
}

#[test]
fn random_region_failures_keep_consensus_linearizable_and_every_design_converges() {
    let steps = prop::collection::vec((0..16, 1..4_u32, 1..400), 40);
    proptest!(crate::seeded::cases(24), |(steps in steps, design in 0..3_usize, seed: u16)| {
        let design = [CONSENSUS, STANDBY, ACTIVE_ACTIVE][design];
        let regions = if design == CONSENSUS { 3 } else { 2 };
        let mut lines = format!("cluster {design} failover=500ms seed={seed}; clients retries=2 idempotent=on");
        for (index, (kind, region, pause)) in steps.into_iter().enumerate() {
            let region = RegionId(region.min(regions));
            let line = match kind {
                0 => format!("kill {region}"),
                1 => format!("isolate {region}"),
                2..4 => "heal".to_owned(),
                4..7 => format!("restart {region}"),
                7..12 => format!("from {region}; start r{index}: put k {index}"),
                _ => format!("from {region}; start r{index}: get k"),
            };
            lines += &format!("; {line}; run {pause}ms");
        }
        lines.extend((1..=regions).map(|region| format!("; restart region{region}")));
        lines += "; heal; run 10s; put k last -> ok; expect converged within=60s; from region2; get k -> last";
        if design == CONSENSUS {
            lines += "; expect linearizable; expect no-lost-writes; expect applied-once; expect raft-safe";
        }
        passes(&lines);
    });
}

#[test]
fn a_standby_takes_over_if_the_active_region_loses_its_only_replica() {
    // The nodes restart at once, so no region ever lacks a running majority.
    for wiped in [&[1, 4][..], &[1, 4, 2, 5]] {
        let faults = wiped
            .iter()
            .map(|node| format!("wipe n{node}; restart n{node}; run 300ms; "));
        let faults = String::from_iter(faults);
        run_lines(
            "nodes=6 regions=3 mode=primary",
            &format!("put k v wait=2 -> ok; {faults}run 20s; get k -> v; put k w wait=2 -> ok"),
        );
    }
}
