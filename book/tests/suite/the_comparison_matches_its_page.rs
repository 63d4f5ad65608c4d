//! Tests each claim that `text/architectures.md` makes about the results of the comparison, on several seeds.

use kvorum::base::stop::Stop;
use kvorum_labs::handle_stateless_call;
use serde::Deserialize;
use serde_json::{Value, json};

/// The figures of one architecture.
#[derive(Debug, Deserialize)]
struct ComparedFigures {
    script: String,
    /// The p50 and the p99.
    latency_ms: [f64; 2],
    /// For all clients, and for the clients of the worst node.
    unavailable_ms: [f64; 2],
    failed: usize,
    stale: usize,
    lost: usize,
}

/// Runs the comparison on each seed. `check` gets the leaderless, Raft and primary results, and their HTML.
fn for_each_seed(mut sent: Value, check: impl Fn([ComparedFigures; 3], &str)) {
    let seeds = match (std::env::var("SEED"), std::env::var_os("FULL")) {
        (Ok(seed), _) => vec![seed.parse().unwrap()],
        (_, Some(_)) => (0..50).collect(),
        _ => vec![7, 8],
    };
    for seed in seeds {
        sent["seed"] = json!(seed);
        println!("{sent}");
        let mut answer = handle_stateless_call("compare", &sent, &Stop::default()).unwrap();
        let runs = serde_json::from_value(answer["runs"].take()).unwrap();
        println!("{runs:?}");
        check(runs, answer["html"].as_str().unwrap());
    }
}

/// Counts the lanes that have a mark of this kind. The legend has one more.
fn lanes_with(html: &str, mark: &str) -> usize {
    html.matches(&format!("class=\"mark-{mark}\"")).count() - 1
}

#[test]
fn only_the_primary_loses_writes_in_a_partition() {
    for_each_seed(json!({}), |[leaderless, raft, primary], html| {
        assert!(leaderless.unavailable_ms[0] < 1.0 && leaderless.unavailable_ms[1] > 3_500.0);
        assert!((400.0..2_000.0).contains(&raft.unavailable_ms[0]));
        assert!(raft.unavailable_ms[1] > 3_500.0);
        assert!(primary.unavailable_ms[0] < raft.unavailable_ms[0]);
        assert_eq!(
            [leaderless.lost, leaderless.stale, raft.lost, raft.stale],
            [0; 4]
        );
        assert!(primary.lost > 10 && primary.stale > 0);
        assert_eq!(
            (lanes_with(html, "lost"), lanes_with(html, "fault")),
            (1, 3)
        );
    });
}

#[test]
fn wait_prevents_that_loss_and_small_quorums_trade_freshness_for_availability() {
    let sent = json!({ "wait": 1, "read": 1, "write": 1 });
    for_each_seed(sent, |[leaderless, _, primary], _| {
        assert_eq!([leaderless.failed, leaderless.lost, primary.lost], [0; 3]);
        assert!(leaderless.stale > 100 && primary.failed > 100);
    });
}

#[test]
fn a_crash_pauses_only_the_clusters_that_have_a_leader() {
    for_each_seed(
        json!({ "fault": "crash" }),
        |[leaderless, raft, primary], _| {
            assert!(leaderless.failed <= 2 && leaderless.unavailable_ms[1] < 1.0);
            for run in [&raft, &primary] {
                assert!((400.0..2_000.0).contains(&run.unavailable_ms[0]));
                assert!(run.latency_ms[1] > 100.0);
            }
            assert!(leaderless.lost == 0 && raft.lost == 0 && primary.lost <= 1);
        },
    );
}

#[test]
fn waiting_for_every_replica_exposes_all_clients_to_one_bad_replica() {
    let every = |fault| json!({ "fault": fault, "write": 3, "wait": 2 });
    for_each_seed(every("crash"), |[leaderless, _, primary], _| {
        assert!(leaderless.unavailable_ms[0] > 3_900.0 && primary.unavailable_ms[0] > 3_900.0);
    });
    for_each_seed(every("slow"), |_, html| {
        assert_eq!(lanes_with(html, "slow"), 3 + 1 + 3);
    });
    for_each_seed(json!({ "fault": "slow" }), |runs, html| {
        assert_eq!(lanes_with(html, "slow"), 1 + 1 + 1);
        assert!(runs.iter().all(|run| run.failed == 0));
    });
}

#[test]
fn latency_follows_the_round_trips_and_weak_reads_are_stale_without_a_fault() {
    for_each_seed(json!({ "fault": "none" }), |runs, html| {
        let [leaderless, raft, primary] = runs.each_ref().map(|run| run.latency_ms[0]);
        assert!(raft > 1.5 * leaderless && raft > 1.5 * primary);
        assert!(
            runs.iter()
                .all(|run| run.failed + run.stale + run.lost == 0)
        );
        assert_eq!((lanes_with(html, "ok"), lanes_with(html, "fault")), (9, 0));
    });
    let sent = json!({ "fault": "none", "wait": 1, "consistency": "eventual", "read": 1 });
    for_each_seed(sent, |[leaderless, raft, primary], _| {
        assert!((primary.latency_ms[0] / raft.latency_ms[0] - 1.0).abs() < 0.2);
        assert!((1..90).contains(&leaderless.stale) && raft.stale > 300);
    });
    let sent = json!({ "fault": "none", "read": 1, "write": 1 });
    for_each_seed(sent, |[leaderless, ..], _| assert!(leaderless.stale > 850));
}

#[test]
fn the_scripts_differ_only_in_their_cluster_and_print_the_same_figures() {
    for_each_seed(json!({}), |runs, _| {
        let body = |run: &ComparedFigures| run.script.split_once('\n').unwrap().1.to_owned();
        for run in &runs {
            assert_eq!(body(run), body(&runs[0]));
            let options = kvorum::script::RunOptions::default();
            let report = kvorum::script::run("compare.kv", &run.script, &options).unwrap();
            let printed = &report.steps.last().unwrap().printed;
            assert!(printed.contains(&format!("stale reads       {} of", run.stale)));
            assert!(printed.contains(&format!("lost writes       {} of", run.lost)));
        }
    });
}

#[test]
fn bad_input_is_rejected_with_the_allowed_values() {
    for (sent, message) in [
        (json!({ "fault": "fire" }), "none, crash, partition, slow"),
        (json!({ "read": 0 }), "from 1 to 3"),
        (json!({ "write": 4 }), "from 1 to 3"),
        (json!({ "wait": 3 }), "from 0 to 2"),
        (json!({ "seed": 10_000 }), "from 0 to 9999"),
        (json!({ "consistency": "all" }), "strong or eventual"),
        (json!({ "nodes": 5 }), "unknown field"),
    ] {
        let rejected = handle_stateless_call("compare", &sent, &Stop::default()).unwrap_err();
        assert!(rejected.message.contains(message), "{rejected:?}");
    }
}
