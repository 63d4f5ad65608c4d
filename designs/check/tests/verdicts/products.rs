//! A product's name gets no verdict from rules that the product doesn't have.

use kvorum_design::{DesignGraph, find_preset};
use kvorum_design_check::ClaimVerdict::{self, Fails, Holds, Unknown};
use kvorum_design_check::{CheckContext, CheckEffort, FaultClass};

use crate::{design, design_with, explain, search_in};

fn assert_verdict(graph: &DesignGraph, claim: &str, status: ClaimVerdict, words: &str) {
    let context = CheckContext {
        effort: CheckEffort::WithoutRandomRuns,
        ..CheckContext::default()
    };
    let result = search_in(graph, claim, &context);
    let text = explain(&result);
    let boxes = &graph.drawing.boxes;
    assert!(
        result.status == status && text.contains(words),
        "{boxes:?} / {claim}: {text}"
    );
}

fn assert_verdicts(cases: &[(&str, &str, ClaimVerdict, &str)]) {
    for &(store, claim, status, words) in cases {
        let graph = design("users -> db", &format!("db = {{ kind = {store} }}"));
        assert_verdict(&graph, claim, status, words);
    }
}

const POWER: &str = "the store survives a power failure";
const ZONE: &str = "the store serves requests with a zone down";
const AVAILABLE: &str = "highly available";

#[test]
fn cassandra_follows_its_own_rules_until_a_setting_overrules_them() {
    let day = "a replica catches up after a long outage";
    assert_verdicts(&[
        ("'cassandra'", POWER, Fails, ""),
        ("'cassandra', fsync = 0", POWER, Holds, ""),
        ("'cassandra'", day, Fails, ""),
        ("'cassandra', antientropy = true", day, Holds, ""),
        ("'cassandra', nodes = 30, replication = 5", ZONE, Fails, ""),
        (
            "'cassandra', nodes = 12, replication = 5",
            AVAILABLE,
            Fails,
            "",
        ),
        // No zone has a third node.
        ("'cassandra', nodes = 6, replication = 5", ZONE, Holds, ""),
        (
            "'cassandra', nodes = 12, replication = 5, evenzones = true",
            ZONE,
            Holds,
            "",
        ),
    ]);
}

#[test]
fn a_periodic_fsync_loses_only_recent_writes() {
    let graph = design("users -> db", "db = { kind = 'store', fsync = '10s' }");
    assert_verdict(&graph, "durable", Fails, "and now have v1");
    let regions = design_with(
        "users -> db",
        "db = { kind = 'cassandra', layout = 'active-active' }",
        "regions.count = 2",
    );
    assert_verdict(&regions, "eventually consistent", Unknown, "fsync = 0");
}

#[test]
fn a_check_on_which_a_product_differs_is_not_tested() {
    let (fresh, durable) = ("no stale reads", "durable, even with a zone down");
    assert_verdicts(&[
        ("'elasticsearch'", AVAILABLE, Unknown, "in-sync"),
        ("'opensearch'", ZONE, Unknown, "in-sync"),
        (
            "'search', label = 'Elasticsearch'",
            AVAILABLE,
            Unknown,
            "in-sync",
        ),
        ("'search'", AVAILABLE, Fails, ""),
        ("'elasticsearch', write = 'all'", AVAILABLE, Fails, ""),
        (
            "'mongodb'",
            "a read that follows a write sees it",
            Unknown,
            "two primaries",
        ),
        ("'postgres'", ZONE, Unknown, "failover manager"),
        (
            "'sql', label = 'Postgres'",
            ZONE,
            Holds,
            "'Postgres' ran as a generic store with a primary",
        ),
        (
            "'postgres'",
            durable,
            Fails,
            "'Postgres' ran as a generic store with a primary",
        ),
        ("'rds'", durable, Unknown, "synchronous standby"),
        (
            "'sql', label = 'Amazon Aurora'",
            durable,
            Unknown,
            "synchronously",
        ),
        ("'riak'", POWER, Unknown, "Bitcask"),
        ("'consul'", fresh, Unknown, "default mode"),
        ("'consul'", POWER, Holds, "'Consul' ran as Kvorum's etcd"),
        (
            "'spanner'",
            POWER,
            Holds,
            "'Spanner' ran as a generic Raft store",
        ),
    ]);
    let graph = design("producer -> kafka -> worker -> raft", "");
    assert_verdict(&graph, "durable", Unknown, "fsync");
    assert_verdict(&graph, "durable, without failures", Holds, "");
}

#[test]
fn only_mongodb_has_a_rule_against_promoting_a_replica_that_is_behind() {
    assert_verdicts(&[
        (
            "'sql', write = 2",
            "durable",
            Fails,
            "a replica that is behind",
        ),
        (
            "'mongodb'",
            "durable",
            Holds,
            "never votes for a candidate that is behind",
        ),
    ]);
}

#[test]
fn each_difference_names_known_faults_and_settings() {
    let file: toml::Table = toml::from_str(include_str!("../../../design/products.toml")).unwrap();
    let store = find_preset("store").unwrap().behavior;
    for entry in file["difference"].as_array().unwrap() {
        let list = |key: &str| {
            entry[key]
                .as_array()
                .unwrap()
                .iter()
                .map(|it| it.as_str().unwrap())
        };
        assert!(
            list("faults").all(|id| FaultClass::named(id).is_some_and(|it| it.row().id == id)),
            "{entry}"
        );
        assert!(
            list("unless").all(|it| store.find_setting(it).is_some()),
            "{entry}"
        );
    }
}
