//! Checks that the torture scenarios combine every pair of features that users can run together.

use std::collections::BTreeSet;

use kvorum::node::ReplicationMode::{self, Leaderless, Primary, Raft};
use kvorum::script::torture::{Plan, services};

/// The most seeds within which every pair has to appear.
const SEEDS_MAX: u64 = 1_500;

/// Each feature, with the start of a command that uses it and a part of that command. The first seven work in every mode.
const FEATURES: [(&str, &str, &str); 14] = [
    ("key TTLs", "put ", " ttl="),
    ("cluster TTL", "cluster ", " ttl="),
    ("regions", "cluster ", " regions="),
    ("cache", "get ", " cached=yes"),
    ("balancer", "balancer ", "healthcheck="),
    ("metadata", "metadata ", "refresh="),
    ("retries", "clients ", "retries="),
    ("splits", "split ", ""),
    ("transactions", "transact ", ""),
    ("stream", "consumer create ", ""),
    ("indexes", "index create ", ""),
    ("large values", "blob put ", ""),
    ("migration", "migration start ", "method=stream"),
    ("dual writes", "migration start ", "method=dual-writes"),
];
/// The pairs that the engine rejects, as `feature_pairs` shows.
const REJECTED: [[&str; 2]; 3] = [
    ["cluster TTL", "transactions"],
    ["transactions", "dual writes"],
    ["migration", "dual writes"],
];

fn assert_every_pair_runs(mode: ReplicationMode, features: &[(&str, &str, &str)]) {
    let names = || features.iter().map(|it| it.0);
    let pairs = names()
        .enumerate()
        .flat_map(|(index, first)| names().skip(index + 1).map(move |second| [first, second]));
    let mut missing = BTreeSet::from_iter(pairs.filter(|it| !REJECTED.contains(it)));
    let plan = Plan {
        steps: 20,
        ..Plan::default()
    };
    for seed in 0..SEEDS_MAX {
        // The script has the lines that really ran, each with its error if it failed.
        let script = services::script_in(mode, seed, &plan).unwrap();
        let ran = script.lines().filter(|it| !it.contains("-> error"));
        let commands = Vec::from_iter(ran.map(|it| it.split_once(": ").map_or(it, |it| it.1)));
        let is_used = |name: &&str| {
            let (_, start, part) = features.iter().find(|it| it.0 == *name).unwrap();
            commands
                .iter()
                .any(|it| it.starts_with(start) && it.contains(part))
        };
        missing.retain(|pair| !pair.iter().all(is_used));
        if missing.is_empty() {
            return;
        }
    }
    panic!("no {mode} scenario combines these features: {missing:?}");
}

#[test]
fn the_scenarios_combine_every_pair_of_features_that_can_run() {
    assert_every_pair_runs(Raft, &FEATURES);
    assert_every_pair_runs(Primary, &FEATURES[..7]);
    assert_every_pair_runs(Leaderless, &FEATURES[..7]);
}
