//! Whole scenarios: random ones, injected bugs, and the shrunk failures that random runs have found.

use kvorum::script::torture::Plan;

use crate::{DEFAULT_PLAN, MUTANTS, TableReport, TableScenario};

#[track_caller]
fn passes(scenario: &TableScenario) -> TableReport {
    let report = scenario.run();
    if let Some(failure) = &report.outcomes.failure {
        panic!("{}\n{}", failure.message, failure.script);
    }
    report
}

#[test]
fn random_scenarios_pass_and_most_requests_succeed() {
    let (mut operations, mut acknowledged) = (0, 0);
    for seed in 1..=8 {
        let outcomes = passes(&TableScenario::generate(seed, &DEFAULT_PLAN).unwrap()).outcomes;
        operations += outcomes.operations;
        acknowledged += outcomes.acknowledged;
    }
    assert!(
        acknowledged > 1600.max(operations / 2),
        "{acknowledged} of {operations}"
    );
}

#[test]
fn every_injected_bug_fails_a_scenario_that_passes_without_it() {
    for &mutant in MUTANTS {
        let plan = Plan {
            mutant: Some(mutant),
            ..DEFAULT_PLAN
        };
        let mut scenarios = (1..=200).map(|seed| TableScenario::generate(seed, &plan).unwrap());
        let failing = scenarios.find(|scenario| scenario.run().violated_rule.is_some());
        passes(&TableScenario {
            mutant: None,
            ..failing.unwrap_or_else(|| panic!("{}", mutant.name()))
        });
    }
}

#[test]
fn the_documented_scenario_crashes_the_sender_of_a_snapshot() {
    let (_, rest) = include_str!("../README.md").split_once("```text").unwrap();
    let report = passes(&rest.split_once("```").unwrap().0.parse().unwrap());
    assert_eq!(report.faults["crash"], 1);
    assert!(report.snapshot_pieces > 24);
}

#[test]
fn damage_at_the_end_of_a_scenario_is_repaired_before_the_replicas_are_compared() {
    let script = "table raft nodes=3 shards=1 seed=115
        fill 24
        wipe leader
        run 163ms
        heal
        run 1398ms
        disk-flip leader";
    assert_eq!(passes(&script.parse().unwrap()).faults["disk-flip"], 1);
}

#[test]
fn a_follower_catches_up_if_the_leader_misses_the_end_of_its_snapshot() {
    let script = "table raft nodes=3 shards=1 seed=905
        client subscribe via n3 keys=2 every=80ms
        run 399ms
        kill follower
        run 800ms
        fill 24
        heal
        await-snapshot 8
        start-bulk
        disk-full sender
        run 1082ms";
    // The follower doesn't need a second copy of the data.
    assert!(passes(&script.parse().unwrap()).snapshot_pieces < 2 * 24);
}

#[test]
fn a_restarted_node_that_leads_again_counts_the_subscribers_of_other_nodes() {
    let script = "table raft nodes=3 shards=2 seed=1
        client subscribe via n3 keys=0 every=1s
        client publish via n3 keys=0 every=20ms
        failover 2800ms
        run 2s";
    passes(&script.parse().unwrap());
}
