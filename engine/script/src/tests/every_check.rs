//! Gives every check a run in which it holds, one in which it fails, and one in which it has nothing to check.

use super::*;
use crate::check::CheckVerdict::{self, Fails, Holds, Unknown};
use crate::node::ReplicationMode;

const RAFT: &str = "cluster nodes=3 mode=raft partitions=2";
const EMPTY: &str = "cluster nodes=3";
const DOWN: &str = "cluster nodes=3; kill n1 n2 n3";
const HEALTHY: &str = "cluster nodes=3 mode=raft partitions=1; put k a session=s; delete k; put k b; get k session=s; run 1s";
const SET: &str = "cluster conflict=orset; add k a";
const LOST_DELETE: &str = "cluster nodes=3 mode=primary partitions=1; put k a; run 1s; old: leader k; isolate old; \
                           delete k via old; run 5s; get k via other(old)";

/// Returns a check's arguments, and the scripts after which it holds, fails and is unknown. A script that starts with a
/// semicolon runs on [`RAFT`].
fn scripts_for(check: &str) -> (&'static str, [Option<&'static str>; 3]) {
    let (arguments, scripts) = match check {
        "converged" => ("", [HEALTHY, "cluster nodes=3; kill n3; put k a", EMPTY]),
        "no-lost-writes" => ("", [HEALTHY, LOST_DELETE, "put k a ttl=1s"]),
        "linearizable" => ("k", [HEALTHY, LOST_DELETE, "put other a"]),
        "sessions" => (
            "",
            [
                HEALTHY,
                "cluster nodes=3 mutant=ignore-session; put k a session=s to=n1,n2; get k read=1 to=n3 session=s",
                "put k a",
            ],
        ),
        "causal" => ("", [HEALTHY, LOST_DELETE, "; put k a"]),
        "no-resurrection" | "stays-absent" => ("", [HEALTHY, LOST_DELETE, "put k a"]),
        "applied-once" => (
            "",
            [
                HEALTHY,
                "cluster conflict=counter mutant=ignore-token; incr k token=7; incr k token=7",
                SET,
            ],
        ),
        "unambiguous" => ("", [HEALTHY, "isolate n1; put k a via n1", "get k"]),
        "scan" => (
            "",
            [
                HEALTHY,
                "cluster nodes=6 replication=1 read=1 write=1 mutant=scan-gap; load 60 keys=60 mix=0%",
                EMPTY,
            ],
        ),
        "moved" => ("", [HEALTHY, "cluster nodes=3; kill n3; join n4", DOWN]),
        "stat" => ("writes is 0", [EMPTY, "put k a", DOWN]),
        "member" => ("n3 alive", [EMPTY, "kill n3; run 30s", DOWN]),
        "took" => (
            "< 1s",
            [HEALTHY, "cluster delay=1s timeout=9s; put k a", EMPTY],
        ),
        "available" => (
            "k table=t",
            ["table t", "cluster nodes=3; table t; kill n3", EMPTY],
        ),
        "owners" => (
            "k n1 table=t",
            [
                "cluster nodes=1 replication=1 read=1 write=1; table t",
                "table t",
                EMPTY,
            ],
        ),
        "version" => ("k 1", ["; put k a", HEALTHY, "; kill n1 n2 n3"]),
        "leader" => (
            "k n1",
            [
                "cluster nodes=1 replication=1 mode=raft; put k a",
                "; kill n1",
                EMPTY,
            ],
        ),
        "raft-safe" => (
            "",
            [
                HEALTHY,
                "cluster nodes=3 mode=raft partitions=1 mutant=vote-for-stale-log; old: leader k; stale: follower k; \
                 kill stale; voter: follower k; put k a via old; kill old voter; restart stale; run 2s; \
                 restart voter; leader k",
                EMPTY,
            ],
        ),
        "serializable" => (
            "",
            [
                "; transact put a 1, put b 1",
                "; transact put a 1, put b 1; wipe n1 n2 n3",
                "; put k a",
            ],
        ),
        "unlocked" => (
            "",
            [
                "; transact put a 1, put b 1",
                "; coordinator kill after=prepare; transact put a 1, put b 1",
                "; put k a",
            ],
        ),
        "stream" => (
            "",
            [
                "; consumer create c; put k a; run 1s",
                "; consumer create c; consumer kill c; put k a",
                "; consumer create c",
            ],
        ),
        "indexes" => (
            "",
            [
                "; put k \"name:Ann, city:Oslo\"; index create i field=city; run 2s",
                "; index create i; run 2s; index kill i; put k a",
                "; put k city:Oslo; index create i field=town; run 2s",
            ],
        ),
        "blobs" => (
            "",
            [
                "; blob put v AA",
                "; blobs chunk=1 manifest=first; blob put v AA; blob put v BB crash=1",
                RAFT,
            ],
        ),
        // No script can exceed a limit, so the simulator's tests pass such figures to the checker directly.
        "bounded" => return ("", [Some(HEALTHY), None, Some(DOWN)]),
        // Every cluster has a topology to check.
        "topology" => {
            return (
                "",
                [
                    Some(HEALTHY),
                    Some(
                        "cluster nodes=3; change n1 weight=2; run 10s; wipe n1 n2 n3; restart n1 n2 n3; run 15s; \
                         change n2 weight=3; run 5s",
                    ),
                    None,
                ],
            );
        }
        other => panic!("add the scripts for 'expect {other}' to this table"),
    };
    (arguments, scripts.map(Some))
}

/// Runs a script and then a check, with and without `not`. Returns the check's verdict and its step.
pub(super) fn judge(script: &str, check: &str) -> (CheckVerdict, Step) {
    let cluster = if script.starts_with(';') { RAFT } else { "" };
    let text = format!("{cluster}{script}; expect {check}; expect not {check}").replace("; ", "\n");
    let (report, results) = run_typed("check.kv", &text, &RunOptions::default()).unwrap();
    let (setup, [plain, negated]) = report.steps.split_last_chunk().unwrap();
    assert!(setup.iter().all(|step| step.ok), "{setup:?}");
    // A check that the cluster rejects has no verdict either.
    let verdict = results[setup.len()].verdict().unwrap_or(Unknown);
    assert_eq!(
        (plain.ok, negated.ok),
        (verdict == Holds, verdict == Fails),
        "{text}"
    );
    (verdict, plain.clone())
}

#[test]
fn every_check_reaches_each_verdict() {
    let checks = verbs::find_verb("expect").unwrap().words.iter();
    let mut wrong = Vec::new();
    for check in checks.filter(|it| **it != "not") {
        let (arguments, scripts) = scripts_for(check);
        for (script, expected) in scripts.into_iter().zip([Holds, Fails, Unknown]) {
            let found = script.map(|script| judge(script, &format!("{check} {arguments}")));
            wrong.extend(
                found
                    .filter(|(verdict, _)| *verdict != expected)
                    .map(|(_, step)| (expected, step)),
            );
        }
    }
    assert_eq!(wrong, []);
}

#[test]
fn a_check_that_cannot_cover_its_subject_is_unknown() {
    for (script, check) in [
        (SET, "linearizable"),
        (SET, "linearizable k"),
        ("table t; put k a", "linearizable table=t"),
        (RAFT, "linearizable stale=yes"),
        ("isolate n1; put k a via n1", "linearizable k"),
        ("; blob put v AA; blob get v", "linearizable v"),
        ("; blob put v AA; kill n1 n2 n3", "blobs"),
        (
            "; put k a; index create i; run 2s; kill n1 n2 n3",
            "indexes",
        ),
    ] {
        assert_eq!(judge(script, check).0, Unknown, "{script}; expect {check}");
    }
    assert!(last("expect sessions -> unknown").ok);
    assert!(!last("expect topology -> unknown").ok);
}

#[test]
fn a_transfer_is_serializable_only_if_the_disks_kept_it() {
    let mut halves = 0;
    for seed in 1..=20 {
        let script = format!(
            "cluster nodes=3 mode=raft partitions=4 seed={seed}; mput a 100 b 0; run 1s; disk n1 lie; disk n2 lie; \
             disk n3 lie; transact incr a -30, incr b 30; kill n1 n2 n3; restart n1 n2 n3; run 5s; mget a b; \
             expect serializable"
        );
        let (_, results) = run_typed(
            "bank.kv",
            &script.replace("; ", "\n"),
            &RunOptions::default(),
        )
        .unwrap();
        let [read, check] = results.last_chunk().unwrap();
        if let [a, b] = read.values()[..] {
            halves += usize::from((a == "70") != (b == "30"));
            let expected = if a == "70" && b == "30" { Holds } else { Fails };
            assert_eq!(
                check.verdict(),
                Some(expected),
                "seed {seed}: {read}, {check}"
            );
        }
    }
    assert!(halves > 0);
}

#[test]
fn a_write_that_reuses_an_idempotency_key_was_never_applied() {
    let (_, step) = judge("; put k a token=1; delete k token=1", "linearizable");
    assert!(step.printed.contains("never applied"), "{step:?}");
}

#[test]
fn an_available_key_names_its_replicas_that_are_down() {
    let (verdict, step) = judge("; put k a; kill follower(k)", "available k");
    assert_eq!(verdict, Holds);
    assert!(step.note().unwrap().contains("replicas that are down"));
}

#[test]
fn another_mode_ignores_the_raft_check() {
    let script = override_mode(
        "cluster mode=raft\nexpect raft-safe",
        ReplicationMode::Primary,
    );
    assert_eq!(script.ignored(), ["raft-safe"]);
    assert!(
        script
            .run("mode.kv", &RunOptions::default())
            .unwrap()
            .passed()
    );
}

#[test]
fn damaged_disks_fail_the_check_only_if_a_write_is_lost() {
    let script = "; put k a; run 1s; disk n1 lie; disk n2 lie";
    assert_eq!(judge(script, "no-lost-writes").0, Holds);
    assert_eq!(
        judge(&format!("{script}; wipe n1 n2 n3"), "no-lost-writes").0,
        Fails
    );
}

#[test]
fn a_shrunk_script_keeps_something_to_check_on_a_correct_cluster() {
    let plan = torture::Plan {
        mutant: Some(crate::base::mutant::Mutant::SloppyAsStrict),
        ..torture::Plan::default()
    };
    let script = torture::run_seed(86, &plan)
        .unwrap()
        .failure
        .unwrap()
        .script;
    let healthy = script.replace(" mutant=sloppy-as-strict", "");
    assert!(
        run("healthy.kv", &healthy, &RunOptions::default())
            .unwrap()
            .passed(),
        "{script}"
    );
}

#[test]
fn the_closing_checks_of_the_torture_test_have_something_to_check() {
    for mode in [ReplicationMode::Leaderless, ReplicationMode::Raft] {
        // A script leaves out the checks that had nothing to check.
        let mut missing = vec![
            "no-lost-writes",
            "causal",
            "no-resurrection",
            "sessions",
            "applied-once",
            "stays-absent",
            "linearizable",
            "scan",
        ];
        let is_complete = (1..=20).any(|seed| {
            let script = torture::script_in(mode, seed, &torture::Plan::default()).unwrap();
            missing.retain(|check| !script.contains(&format!("expect {check}")));
            missing.is_empty()
        });
        assert!(is_complete, "{mode}: {missing:?}");
    }
}
