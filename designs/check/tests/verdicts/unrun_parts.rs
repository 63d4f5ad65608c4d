//! A verdict is about the store that the user meant, or else it is "not tested".

use kvorum_design::DesignGraph;
use kvorum_design_check::ClaimVerdict::{self, Fails, Holds, Unknown};
use kvorum_design_check::{
    CheckContext, CheckEffort, StoreStory, check_requirement, measure_figure, store_figures,
    store_requirements,
};
use kvorum_estimator::Catalog;

use crate::requirements::store;
use crate::{design, design_with, search_in};

const DYNAMODB: &str = "nodes = 9, parts = ['Multi-Paxos', 'B-trees', 'write-ahead log', 'partition map', 'three zones', 'leases', 'splitting']";

fn story(graph: &DesignGraph, id: &str) -> StoreStory {
    let requirement = store_requirements().iter().find(|it| it.id == id);
    check_requirement(
        graph,
        0,
        requirement.expect(id),
        &CheckEffort::WithoutRandomRuns,
    )
    .story
    .expect(id)
}

/// Lists the requirements that have this status.
fn with_status(graph: &DesignGraph, status: ClaimVerdict) -> String {
    let ids = store_requirements().iter().map(|it| it.id.as_str());
    Vec::from_iter(ids.filter(|it| story(graph, it).status == status)).join(" ")
}

fn provisional() -> CheckContext<'static> {
    CheckContext {
        effort: CheckEffort::WithoutRandomRuns,
        catalog: Some(Catalog::built_in()),
        ..CheckContext::default()
    }
}

#[test]
fn an_equivalent_runs_and_the_verdict_says_so() {
    let graph = store(DYNAMODB);
    assert_eq!(
        [Fails, Unknown].map(|it| with_status(&graph, it)),
        ["writable retry", ""]
    );
    for (id, expected) in [
        ("failover", "'Multi-Paxos' ran as Raft."),
        ("writable", "'Multi-Paxos' ran as Raft."),
        ("overwrites", "'B-trees' ran as storage on disk."),
    ] {
        let summary = story(&graph, id).summary;
        assert!(summary.ends_with(expected), "{summary}");
    }
    let claimed = search_in(
        &graph,
        "a write outlives the node that acknowledged it",
        &provisional(),
    );
    assert_eq!(claimed.summary().matches("ran as Raft").count(), 1);
    for engine in ["Bitcask", "InnoDB"] {
        let graph = store(&format!("parts = ['{engine}']"));
        assert_eq!(
            ["power", "memory", "overwrites", "disk"].map(|it| story(&graph, it).status),
            [Holds, Holds, Holds, Fails]
        );
    }
}

#[test]
fn a_figure_of_another_store_is_not_shown() {
    let hidden = |settings| {
        let figures = store_figures(&store(settings), 0).into_iter();
        Vec::from_iter(figures.filter(|it| it.value.is_none()).map(|it| it.id))
    };
    let (own, mut other) = (hidden("parts = ['LSM tree']"), hidden("parts = ['B-tree']"));
    other.retain(|it| !own.contains(it));
    assert_eq!(other, ["searches", "disk-writes", "filter-memory"]);
    let figures = store_figures(&store("parts = ['LSM tree', 'CRAQ']"), 0);
    assert!(figures.iter().all(|it| it.value.is_none()));
    let result = measure_figure(&store("parts = ['B-tree']"), 0, "searches", 1.0)
        .expect("the figure exists");
    assert_eq!(result.status, Unknown);
}

#[test]
fn without_an_equivalent_only_the_affected_checks_are_not_tested() {
    let replicated = "disk zone failover fresh writable edits clock minute day delete retry";
    for (parts, untested, failed) in [
        (
            "'WAL', 'hash mod N', 'chain replication'",
            replicated,
            "memory overwrites join",
        ),
        (
            "'LSM tree', 'ring', 'Reed-Solomon'",
            &format!("scale join {replicated}"),
            "",
        ),
        // Cassandra uses Paxos only for conditional writes, so this isn't a Raft store.
        ("'Cassandra', 'Paxos'", replicated, "power"),
        ("'Cassandra', 'Raft'", replicated, ""),
        (
            "'LSM tree', 'replica set', 'primary', 'Raft'",
            replicated,
            "scale join",
        ),
        (
            "'Redis Cluster', 'AOF', 'RDB'",
            "overwrites",
            "memory failover fresh writable retry",
        ),
        (
            "'Cassandra', 'lightweight transactions'",
            "edits clock retry",
            "power writable day",
        ),
        (
            "'Cassandra', 'rebalancing', 'timeouts', 'snapshots'",
            "",
            "power writable edits clock day retry",
        ),
    ] {
        let graph = store(&format!("nodes = 9, parts = [{parts}]"));
        assert_eq!(
            [Unknown, Fails].map(|it| with_status(&graph, it)),
            [untested, failed],
            "{parts}"
        );
    }
}

#[test]
fn an_unknown_word_leaves_every_check_of_its_store_untested() {
    for entry in ["merkel tree", "no replication", "cache with TTLs"] {
        let graph = store(&format!("parts = ['Dynamo', '{entry}']"));
        for requirement in store_requirements() {
            let result = story(&graph, &requirement.id);
            assert!(
                result.status == Unknown
                    && result.summary.contains(entry)
                    && result.script.is_empty(),
                "{result:?}"
            );
        }
        for claim in ["durable", "linearizable", "p99 under 1s", "p99 under 1us"] {
            let result = search_in(&graph, claim, &provisional());
            assert_eq!(
                (result.status, result.example, result.claim.as_str()),
                (Unknown, None, claim)
            );
        }
    }
}

#[test]
fn a_log_that_is_synced_later_leaves_the_power_failure_untested() {
    let power = |entry| {
        story(
            &store(&format!("parts = ['{entry}', 'periodic compaction']")),
            "power",
        )
        .status
    };
    assert_eq!(
        ["fsync", "periodic fsync", "commit log in the background"].map(power),
        [Holds, Unknown, Unknown]
    );
}

#[test]
fn a_verdict_names_every_entry_that_blocks_it() {
    let graph = store("parts = ['pmem', 'hedged reads', 'CRAQ']");
    let summary = story(&graph, "disk").summary;
    assert!(
        summary.contains("leave out 'pmem' and 'CRAQ',"),
        "{summary}"
    );
}

#[test]
fn a_claim_that_never_reaches_the_store_gets_its_verdict() {
    let graph = design_with(
        "users -> a: save; users -> b: note",
        "a = { kind = 'store', parts = [] }, b = { kind = 'store', parts = ['EPaxos'] }",
        "operations = { save = {}, note = {} }",
    );
    let status = |claim| search_in(&graph, claim, &provisional()).status;
    assert_eq!(
        ["save is durable", "note is durable"].map(status),
        [Fails, Unknown]
    );
}

#[test]
fn an_entry_that_could_only_help_withdraws_only_a_failure() {
    let graph = design(
        "users -> db",
        "db = { kind = 'store', parts = ['Cassandra', 'hedged reads'] }",
    );
    let status = |claim| search_in(&graph, claim, &provisional()).status;
    assert_eq!(
        ["p99 under 1s", "p99 under 1us"].map(status),
        [Holds, Unknown]
    );
}

#[test]
fn hash_mod_n_with_leaders_fails_only_the_join() {
    for leader in ["primary", "Raft"] {
        let with = |placement, more| {
            store(&format!(
                "nodes = 9, parts = ['LSM tree', 'replicas', 'zones', '{leader}', '{placement}'] {more}"
            ))
        };
        let (modulo, fixed) = (with("hash mod N", ""), with("fixed partitions", ""));
        assert_eq!(
            with_status(&modulo, Fails),
            format!("join {}", with_status(&fixed, Fails))
        );
        // A key stays if both remainders are equal, and one in ten goes to the new shard. That leaves 8 in 10.
        let caption = story(&modulo, "join")
            .steps
            .pop()
            .expect("a story has steps")
            .caption;
        assert!(
            caption.contains("from 9 to 10")
                && ["79%", "80%", "81%"].iter().any(|it| caption.contains(it)),
            "{caption}"
        );
        assert_eq!(
            story(&with("hash mod N", ", partitions = 4"), "join").status,
            Fails
        );
        assert_eq!(
            story(&with("hash mod N", ", partitions = 256"), "join").status,
            Holds
        );
    }
}

#[test]
fn a_leaderless_store_cannot_outgrow_its_fixed_partitions() {
    let join = |count| {
        story(
            &store(&format!(
                "nodes = 12, parts = ['Riak', 'fixed partitions'], partitions = {count}"
            )),
            "join",
        )
        .status
    };
    assert_eq!([64, 4].map(join), [Holds, Fails]);
}

#[test]
fn cassandra_without_quorums_has_stale_reads() {
    let fresh = |levels| story(&store(&format!("parts = ['Cassandra'], {levels}")), "fresh").status;
    assert_eq!(
        ["read = 1, write = 1", "read = 1, write = 3"].map(fresh),
        [Fails, Holds]
    );
}

#[test]
fn only_a_session_guarantee_of_zookeeper_is_excused() {
    let status = |settings: &str, claim| {
        let graph = design("users -> db", &format!("db = {{ {settings} }}"));
        search_in(&graph, claim, &CheckContext::default()).status
    };
    assert_eq!(status("kind = 'zookeeper'", "no stale reads"), Fails);
    assert_eq!(
        status("kind = 'zookeeper', read = 'leader'", "monotonic reads"),
        Holds
    );
    assert_eq!(
        status("kind = 'etcd', read = 'replica'", "monotonic reads"),
        Fails
    );
}

#[test]
fn a_ttl_with_its_time_sets_the_ttl() {
    for (entry, seconds) in [
        ("TTL 90d", 90.0 * 86_400.0),
        ("a TTL of 12 hours", 12.0 * 3_600.0),
        ("30s TTL", 30.0),
    ] {
        let graph = store(&format!("parts = ['{entry}']"));
        let each = &graph.boxes[graph.main_store().unwrap()];
        assert!(each.unrun.is_empty(), "{entry}");
        assert_eq!(each.as_store().map(|it| it.ttl), Some(seconds));
    }
}
