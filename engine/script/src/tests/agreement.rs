//! Tests that no check passes over a violation that the run knows about.

use proptest::prelude::*;

use super::every_check::judge;
use super::*;
use crate::blocking::CheckKind;
use crate::check::CheckVerdict::{self, Fails, Holds, Unknown};

/// The settings of each kind of store for plain values. All but the last keep one value per key.
const STORES: [&str; 6] = [
    "mode=raft partitions=1",
    "mode=primary partitions=1",
    "conflict=cas",
    "conflict=lww",
    "conflict=lww-wall",
    "conflict=siblings",
];

/// Starts a cluster whose clients retry, and names a node `slow` that can stall without causing a failover.
fn retrying_cluster(store: &str, idempotent: &str) -> String {
    let (slow, fast) = match store.starts_with("mode") {
        true => ("follower k", "leader k"),
        false => ("node n1", "node n2"),
    };
    format!(
        "cluster nodes=3 {store}; run 1s; clients timeout=200ms retries=1 idempotent={idempotent}; slow: {slow}; fast: {fast}"
    )
}

fn assert_verdicts(script: &str, checks: &str, expected: CheckVerdict) {
    for check in checks.split(", ") {
        let (verdict, step) = judge(script, check);
        assert_eq!(verdict, expected, "{script}\n{step:?}");
    }
}

#[test]
fn a_late_attempt_that_restores_a_value_fails_with_or_without_a_read() {
    for (store, read) in STORES
        .into_iter()
        .flat_map(|it| [(it, ""), (it, "; get k")])
    {
        let any = if store == "conflict=cas" {
            "if=any"
        } else {
            ""
        };
        let lines =
            format!("pause slow 1s; put k a {any} via slow; delete k {any} via fast; run 2s{read}");
        let script = |idempotent| format!("{}; {lines}", retrying_cluster(store, idempotent));
        assert_verdicts(
            &script("off"),
            "no-resurrection, causal, applied-once",
            Fails,
        );
        if store.contains("lww") {
            assert_verdicts(&script("on"), "no-resurrection, applied-once", Fails);
        } else if any.is_empty() {
            assert_verdicts(&script("on"), "no-resurrection, applied-once", Holds);
        }
    }
}

#[test]
fn a_late_attempt_of_any_kind_of_write_is_found() {
    const CASES: &str = "
incr k ttl=1m via slow !! applied-once
incr k ttl=1s via slow; run 5s !! applied-once
delete k via slow; put k a via fast !! applied-once, no-lost-writes
incr k via slow; delete k via fast !! no-resurrection
put k a ttl=500ms via slow; run 600ms; get k via fast; run 300ms; get k !! no-resurrection, stays-absent
put k a via slow; put k b session=s via fast; run 2s; get k session=s !! sessions, causal
put k a via slow; transact put k b, put j b timeout=5s !! serializable
";
    let start = retrying_cluster(STORES[0], "off");
    for (lines, checks) in cases_of(CASES) {
        assert_verdicts(
            &format!("{start}; pause slow 1s; {lines}; run 2s"),
            checks,
            Fails,
        );
    }
    let start = retrying_cluster("conflict=orset", "off");
    assert_verdicts(
        &format!("{start}; pause slow 1s; add k a via slow; run 2s"),
        "applied-once",
        Fails,
    );
}

#[test]
fn an_attempt_with_an_unknown_outcome_is_noted() {
    let start = retrying_cluster("conflict=lww", "off");
    let (verdict, step) = judge(
        &format!("{start}; isolate slow; put k a via slow"),
        "applied-once",
    );
    assert_eq!(verdict, Holds);
    assert!(step.note().unwrap().contains("abandoned attempts"));
}

#[test]
fn a_known_violation_fails_even_if_a_fault_explains_it() {
    const CASES: &str = "
cluster nodes=3; put j a write=all; isolate n1; put k a write=1 via n1; wipe n1 !! no-lost-writes
cluster nodes=3; put j a write=all; isolate n1; put k a ttl=1h write=1 via n1; wipe n1 !! no-lost-writes
cluster nodes=3; put k a write=all as $c; isolate n1; delete k context=$c write=1 via n1; wipe n1 !! no-resurrection, causal
cluster nodes=3 conflict=counter; incr k write=all; isolate n1; incr k write=1 via n1; wipe n1 !! no-lost-writes, applied-once
cluster nodes=3 mode=primary; incr k; run 1s; old: leader k; isolate old; incr k via old; run 5s; heal; run 5s !! applied-once
cluster nodes=3 mode=primary; delete k; run 1s; old: leader k; isolate old; incr k via old; run 5s; heal; run 5s !! applied-once
cluster nodes=3 mode=raft; clients retries=1 backoff=2s; coordinator kill after=decision; transact delete a, delete b !! applied-once
cluster nodes=3 mode=raft; clients retries=1 backoff=2s; coordinator kill after=decision; transact incr a, incr b !! serializable
cluster nodes=3 mode=raft; put k a; blobs chunk=1 manifest=first; blob put v AA; blob put v BB crash=1; blob get v !! linearizable, linearizable v, linearizable stale=yes
";
    for (script, checks) in cases_of(CASES) {
        assert_verdicts(&script, checks, Fails);
    }
}

#[test]
fn a_transaction_that_only_rewrites_its_values_is_serializable() {
    let script = "; clients retries=1 backoff=2s; coordinator kill after=decision; transact put a x, put b x; mget a b";
    assert_verdicts(script, "applied-once", Fails);
    assert_verdicts(script, "serializable", Holds);
}

#[test]
fn a_deduplicated_retry_makes_no_read_stale() {
    let script = "; put k a token=1; put k b; put k a token=1; get k -> b";
    assert_verdicts(script, "causal, applied-once, no-lost-writes", Holds);
}

#[test]
fn an_explanation_counts_only_the_replicas_that_took_part() {
    const CASES: &str = "
cluster nodes=6 regions=2 replication=6; isolate region1; put k a write=local_quorum via n1; wipe n1 n3 n5; expect no-lost-writes !! by 2 replicas
cluster nodes=6 regions=2; cache; put k a as $c; get k cached=yes; from region2; put k b context=$c; from region1; get k cached=yes; expect causal !! read through the cache
";
    for (script, words) in cases_of(CASES) {
        let printed = last(&script).printed;
        assert!(printed.contains(words), "{script}\n{printed}");
    }
}

#[test]
fn a_rejected_request_takes_no_time() {
    for request in [
        "put k b",
        "get k via n1",
        "scan",
        "coordinator kill; transact put k b",
        "get k read=9 -> error invalid-argument",
    ] {
        assert_verdicts(
            &format!("; put k a; kill n1 n2 n3; {request}"),
            "took is 0ms",
            Holds,
        );
    }
}

#[test]
fn a_check_has_no_verdict_on_a_node_that_is_down_or_missing() {
    for check in ["version k 1", "scan", "not scan", "stat writes is 0 via n1"] {
        let script = format!("cluster nodes=3 mode=raft\nkill n1 n2 n3\nexpect {check} -> unknown");
        assert!(last(&script).ok, "{script}");
    }
    assert_verdicts(
        "; put k a",
        "leader k n9, owners k n9, member n9 alive",
        Unknown,
    );
}

/// Builds a script in which every write has its own value, and a read follows every step.
fn generate_script(store: &str, idempotent: &str, steps: &[u8], loses_write: bool) -> String {
    let context = if store == "conflict=cas" {
        "if=any"
    } else if store == STORES[5] {
        "context=$c"
    } else {
        ""
    };
    let mut lines = vec![retrying_cluster(store, idempotent)];
    lines.extend(steps.iter().enumerate().map(|(number, step)| match step {
        0 | 1 => format!("pause slow 1s; put k v{number} {context} via slow"),
        2 => format!("pause slow 1s; delete k {context} via slow"),
        3 if store == STORES[0] => format!("transact put k v{number}, incr c"),
        3 | 4 => format!("put k v{number} {context} via fast"),
        5 => format!("delete k {context} via fast"),
        _ => "run 1500ms".to_owned(),
    }));
    lines.push("run 1500ms".to_owned());
    let mut script = lines.join("; get k via fast as $c; ") + "; get k via fast";
    if loses_write {
        script += &format!(
            "; put j a {}; wipe n1 n2 n3",
            context.replace("context=$c", "")
        );
    }
    script.replace("; ", "\n")
}

proptest! {
    #![proptest_config(cases(if std::env::var_os("EXHAUSTIVE").is_some() { 1_000 } else { 40 }))]

    #[test]
    fn the_narrow_checks_agree_with_linearizability_and_the_outcome(
        steps in prop::collection::vec(0..7_u8, 1..7),
        idempotent in prop::sample::select(&["off", "on"][..]),
        loses_write in prop::bool::weighted(0.2),
    ) {
        for store in STORES {
            let script = generate_script(store, idempotent, &steps, loses_write);
            let cluster = run("retries.kv", &script, &RunOptions::default()).unwrap().cluster;
            let outcome = cluster.outcome().unwrap();
            let verdicts = [
                cluster.check_linearizable(),
                cluster.check_no_lost_writes(),
                cluster.check_causal(),
                cluster.check_no_resurrection(),
                cluster.check_applied_once(),
            ];
            let [is_unordered, is_lost, is_stale, is_resurrected, is_repeated] =
                verdicts.each_ref().map(|it| CheckVerdict::from(it) == Fails);
            let case = format!("{script}\n{outcome}\n{verdicts:#?}");
            prop_assert!(is_lost || outcome.lost_writes.is_empty(), "{case}");
            prop_assert!(is_stale || outcome.stale_reads.is_empty(), "{case}");
            prop_assert!(is_lost || !loses_write, "{case}");
            if loses_write {
                continue;
            }
            // A repeated write is the only anomaly that these runs can have.
            prop_assert!(is_unordered || !(is_lost || is_stale || is_resurrected), "{case}");
            let has_note = !cluster.skipped(CheckKind::AppliedOnce).is_empty();
            prop_assert!(is_repeated || !is_unordered || has_note && !is_stale, "{case}");
            prop_assert!(!is_repeated || idempotent == "off" || is_unordered, "{case}");

            let reads = cluster.history().operations().iter().filter(|it| !it.writes());
            let reads: Vec<_> = reads.filter_map(|it| Some(&it.answer()?.values)).collect();
            let has_returned = (0..reads.len()).filter(|at| reads[*at].is_empty()).any(|at| {
                reads[..at].iter().any(|it| !it.is_empty() && reads[at..].contains(it))
            });
            prop_assert!(is_resurrected || !has_returned, "{case}");
        }
    }
}
