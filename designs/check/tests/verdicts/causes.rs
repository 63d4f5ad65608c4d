//! A cause says what happened in the run that is shown, and names no setting that had no part in it.

use kvorum_design_check::ClaimVerdict;

use crate::fixes::diagnose;
use crate::invented_faults::invented_fault;
use crate::{design, explain, search};

/// Each case is a claim, the settings of a store that fails it, words of its cause, and words that the result must not have.
#[track_caller]
fn assert_causes(cases: &[(&str, &str, &str, &str)]) {
    let mut wrong = Vec::new();
    for &(claim, settings, cause, unrelated) in cases {
        let graph = design(
            "users -> db",
            &format!("db = {{ kind = 'store', {settings} }}"),
        );
        let result = diagnose(&graph, claim);
        let (text, summary) = (explain(&result), result.summary());
        // A step's later sentences are the engine's account of its quorum, which isn't a cause.
        let moves = result
            .steps
            .iter()
            .filter_map(|it| it.caption.split(". ").next());
        if result.status != ClaimVerdict::Fails
            || !summary.contains(cause)
            || moves
                .chain([summary.as_str()])
                .any(|it| it.contains(unrelated))
        {
            wrong.push(format!("{claim} / {settings}: {text}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn an_outage_names_what_the_request_could_not_reach() {
    let available = "highly available";
    assert_causes(&[
        (
            "no put is refused",
            "architecture = 'primary'",
            "needs the primary, db node n2, which is on the other side",
            "1 of",
        ),
        (
            available,
            "architecture = 'raft', replication = 2",
            "majority, which is 2 of the 2 replicas",
            "share a zone",
        ),
        (
            available,
            "architecture = 'raft', replication = 4",
            "are down. Those replicas share a zone",
            "to the leader",
        ),
        (
            available,
            "write = 'all'",
            "each put needs 3 of the 3 replicas",
            "each get",
        ),
        (
            "no get is refused",
            "replication = 2, read = 1, write = 1",
            "each get needs 1 of the 2 replicas",
            "each put",
        ),
    ]);
}

#[test]
fn a_lost_write_names_the_replicas_that_had_it() {
    assert_causes(&[
        (
            "durable",
            "write = 1",
            "only db node n1 had v2 when it was destroyed",
            "no leader",
        ),
        (
            "durable",
            "zones = 2",
            "were destroyed. Those replicas share a zone",
            "no leader",
        ),
        (
            "durable",
            "architecture = 'primary'",
            "became the primary without v2, which only db node n1 had",
            "zone",
        ),
        (
            "durable",
            "sloppy = true",
            "fallback nodes count",
            "no leader",
        ),
        (
            "durable",
            "architecture = 'raft', wal = false",
            "has no write-ahead log, so",
            "majority",
        ),
    ]);
}

#[test]
fn a_raft_group_without_a_majority_does_not_lack_a_write_that_a_survivor_has() {
    assert_causes(&[
        (
            "durable",
            "architecture = 'raft', replication = 2",
            "still has v2",
            "lacks",
        ),
        (
            "durable",
            "architecture = 'raft', replication = 4",
            "still have v2",
            "lacks",
        ),
        (
            "durable",
            "architecture = 'raft', zones = 1",
            "all of its replicas were destroyed",
            "still ha",
        ),
    ]);
}

#[test]
fn a_stale_read_names_the_replicas_that_it_asked() {
    let fresh = "no stale reads";
    assert_causes(&[
        (
            fresh,
            "write = 1",
            "asked db node n1 and db node n3, and only db node n2 had v2. With R = 2, W = 1 and N = 3",
            "no leader",
        ),
        (
            fresh,
            "sloppy = true",
            "the fallback nodes that stood in didn't have v2",
            "R = ",
        ),
        (
            fresh,
            "sloppy = true, zoneaware = false",
            "Fallback nodes had counted",
            "R = ",
        ),
        (
            fresh,
            "architecture = 'raft', read = 'replica'",
            "which hadn't applied v2",
            "R = ",
        ),
        (
            "linearizable",
            "nodes = 9",
            "returned that write before a quorum had it",
            "R = ",
        ),
    ]);
}

#[test]
fn a_replica_that_stays_behind_names_the_missing_repair() {
    let (unrepaired, delete) = (
        "parts = ['wal', 'replication', 'zones']",
        "a replica that missed a delete never undoes it",
    );
    let short_grace = "parts = ['Cassandra', 'merkle trees'], grace = '3s'";
    assert_causes(&[
        (
            "eventually consistent",
            unrepaired,
            "has no hinted handoff or anti-entropy",
            "R = ",
        ),
        (
            delete,
            short_grace,
            "The lack of lasting tombstones caused it",
            "anti-entropy",
        ),
        (
            delete,
            "tombstones = false",
            "The lack of lasting tombstones caused it",
            "grace",
        ),
        (
            "a deleted item stays deleted",
            short_grace,
            "The lack of lasting tombstones caused it",
            "waits for",
        ),
    ]);
}

#[test]
fn a_cause_mentions_only_the_faults_of_its_run() {
    let (fresh, healthy) = ("no stale reads", "no stale reads, without failures");
    let (writable, concurrent) = (
        "the store accepts writes on both sides of a partition",
        "the store keeps both of two concurrent edits",
    );
    #[rustfmt::skip]
    let cases = [
        ("architecture = 'raft', replication = 4", "highly available", "Keeping four replicas"),
        ("architecture = 'raft'", writable, "Depending on a leader"),
        ("architecture = 'raft', read = 'replica'", healthy, "Reading from followers"),
        ("architecture = 'primary', nodes = 3", fresh, "Asynchronous replication"),
        ("replication = 2", "highly available", "Keeping only two replicas"),
        ("write = 1", healthy, "The small write quorum"),
        ("conflict = 'lww'", concurrent, "Last write wins"),
    ];
    for (settings, claim, name) in cases {
        let store = format!("db = {{ kind = 'store', {settings} }}");
        let result = diagnose(&design("users -> db", &store), claim);
        let cause = result.account.cause.as_ref().expect(settings);
        assert!(cause.name.starts_with(name), "{settings}: {cause:?}");
        assert_eq!(invented_fault(&result), None, "{}", explain(&result));
    }
}

#[test]
fn a_cart_that_runs_as_a_counter_has_one_cause_and_no_numbers_as_values() {
    let graph = crate::design_with(
        "users -> db",
        "db = { kind = 'redis-cluster', nodes = 6 }",
        "operations = { add = 'add', checkout = 'read' }",
    );
    let result = diagnose(&graph, "no stale reads, even with a zone down");
    let steps = Vec::from_iter(result.steps.iter().map(|it| it.caption.as_str())).join(" ");
    assert!(steps.contains("loses its copy of add request #"), "{steps}");
    let is_number = |word: &&str| word.trim_end_matches(['.', ',']).parse::<u32>().is_ok();
    let words = Vec::from_iter(steps.split(' '));
    let mut values = words
        .windows(2)
        .filter(|it| ["loses", "has", "had"].contains(&it[0]));
    assert!(!values.any(|it| is_number(&it[1])), "{steps}");
    let summary = result.summary();
    assert!(
        summary.contains("Asynchronous replication caused it") && !summary.contains("memory"),
        "{summary}"
    );
}

#[test]
fn a_sloppy_store_accepts_a_delete_wherever_it_accepts_a_put() {
    let graph = crate::store_with_deletes(
        "nodes = 12, sloppy = true, conflict = 'siblings', zoneaware = false, write = 3, read = 1",
    );
    for claim in [
        "no put is refused by the majority",
        "no delete is refused by the majority",
    ] {
        let result = search(&graph, claim);
        assert_eq!(result.status, ClaimVerdict::Holds, "{}", explain(&result));
    }
}
