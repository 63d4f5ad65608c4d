//! Runs random puts, gets, deletes, node crashes and network partitions. The cluster must not lose an acknowledged
//! write unless its replication mode allows that, and must converge once the faults end.
//!
//! `SEED=n` replays one seed, and `cargo run --release -- torture --mode all --seeds 1000` runs more seeds.

use std::num::NonZero;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use kvorum::base::mutant::Mutant;
use kvorum::check::linearizable_key;
use kvorum::node::ReplicationMode;
use kvorum::script::torture::{
    Failure, Plan, history_in, run_seed, run_seed_in, script, script_in,
};
use kvorum::script::{RunOptions, run};

use crate::store_support::count;

fn seeds_pass(mode: ReplicationMode) {
    let one: Option<u64> = std::env::var("SEED")
        .ok()
        .map(|seed| seed.parse().expect("SEED is a number"));
    let seeds = one.map_or(0..count(60, 300), |seed| seed..seed + 1);
    for seed in seeds {
        let outcomes = run_seed_in(mode, seed, &Plan::default()).unwrap();
        assert!(outcomes.operations > 0, "SEED={seed} asks nothing");
        if let Some(failure) = outcomes.failure {
            panic!("SEED={seed}: {}\n{}", failure.message, failure.script);
        }
    }
}

#[test]
fn no_seed_loses_an_acknowledged_write_or_fails_to_converge() {
    seeds_pass(ReplicationMode::Leaderless);
}

#[test]
fn raft_stays_linearizable_and_recovers_for_every_seed() {
    seeds_pass(ReplicationMode::Raft);
}

#[test]
fn a_primary_loses_only_the_listed_writes_and_recovers_for_every_seed() {
    seeds_pass(ReplicationMode::Primary);
}

#[test]
fn a_run_is_deterministic_for_a_seed() {
    for seed in 0..20 {
        let run = || run_seed(seed, &Plan::default()).unwrap();
        assert_eq!(run(), run(), "SEED={seed}");
    }
}

#[test]
fn the_script_of_a_leader_based_seed_is_reproducible_and_passes() {
    for mode in [ReplicationMode::Raft, ReplicationMode::Primary] {
        for seed in 0..count(10, 100) {
            let generate = || script_in(mode, seed, &Plan::default()).unwrap();
            let text = generate();
            assert_eq!(text, generate(), "{mode} seed {seed}");
            assert!(text.contains(&format!(" mode={mode} ")), "{text}");
            let report = run("seed.kv", &text, &RunOptions::default()).unwrap();
            let failed: Vec<_> = report.steps.iter().filter(|step| !step.ok).collect();
            assert!(report.passed(), "{mode} seed {seed}: {failed:#?}");
        }
    }
}

#[test]
fn a_raft_bug_implies_raft_mode_and_is_rejected_in_the_others() {
    let plan = Plan {
        mutant: Some(Mutant::ForgetVote),
        ..Plan::default()
    };
    assert!(script(1, &plan).unwrap().contains(" mode=raft "));
    assert!(!script(1, &Plan::default()).unwrap().contains(" mode="));
    let error = script_in(ReplicationMode::Primary, 1, &plan).unwrap_err();
    assert!(error.to_string().contains("use raft mode"), "{error}");
}

/// The number of seeds within which clients must see the effect of each Raft bug.
const VISIBLE_SEEDS: u64 = 30;

#[test]
fn every_raft_bug_breaks_linearizability() {
    for &mutant in Mutant::ALL {
        let plan = Plan {
            mutant: Some(mutant),
            ..Plan::default()
        };
        if plan.modes() == [ReplicationMode::Raft] && !mutant.is_in_services() {
            // A script ends with the first check that failed.
            let is_visible = (1..=VISIBLE_SEEDS).any(|seed| {
                let text = script(seed, &plan).unwrap();
                text.ends_with("expect linearizable stale=yes\n")
            });
            assert!(is_visible, "no client noticed {}", mutant.name());
        }
    }
}

#[test]
fn leases_expose_a_wrong_ttl_in_every_mode() {
    for mutant in [Mutant::ExpireEarly, Mutant::ExpireLate] {
        let plan = Plan {
            mutant: Some(mutant),
            ..Plan::default()
        };
        for &mode in plan.modes() {
            let is_caught = (1..=VISIBLE_SEEDS).any(|seed| {
                let history = history_in(mode, seed, &plan).unwrap();
                let lease = history
                    .operations()
                    .iter()
                    .find(|it| it.key.ends_with(b"short"));
                let violation = lease.and_then(|it| linearizable_key(&history, &it.key).err());
                violation.is_some_and(|it| it.words.contains("TTL"))
                    && script_in(mode, seed, &plan)
                        .unwrap()
                        .lines()
                        .last()
                        .unwrap()
                        .starts_with("expect linearizable")
            });
            assert!(is_caught, "{mode} mode missed {}", mutant.name());
        }
    }
}

/// The number of seeds within which every injected bug must be detected.
const MUTANT_SEEDS: u64 = 500;

#[test]
fn every_mutant_is_caught_and_its_script_passes_without_the_bug() {
    let next = AtomicUsize::new(0);
    let hunt = || {
        while let Some(mutant) = Mutant::ALL.get(next.fetch_add(1, Ordering::Relaxed)) {
            is_found(*mutant);
        }
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(hunt);
        }
    });
}

fn is_found(mutant: Mutant) {
    let plan = Plan {
        mutant: Some(mutant),
        ..Plan::default()
    };
    let found = (1..=MUTANT_SEEDS).find_map(|seed| run_seed(seed, &plan).unwrap().failure);
    let Failure { seed, script, .. } =
        found.unwrap_or_else(|| panic!("{} hides from {MUTANT_SEEDS} seeds", mutant.name()));
    let injected = format!(" mutant={}", mutant.name());
    assert!(script.contains(&injected), "{script}");
    for (text, holds) in [
        (script.clone(), false),
        (script.replace(&injected, ""), true),
    ] {
        let report = run("shrunk.kv", &text, &RunOptions::default()).unwrap();
        assert_eq!(
            report.passed(),
            holds,
            "{} at seed {seed}:\n{text}",
            mutant.name()
        );
    }
}
