//! Invalid designs get a clear error, and every valid one gives a repeatable result.

use kvorum_design::DesignDrawing;
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::run_graph;

use crate::run;

/// Runs a design file in which a client calls a cache and a store. `entries` has dotted keys.
fn run_file(entries: &str) -> Result<LoadResult, String> {
    let text = format!(
        "arrows = ['client -> store', 'client -> cache']\n\
         boxes.client.kind = 'client'\nboxes.cache.kind = 'cache'\nboxes.store.kind = 'store'\n{entries}"
    );
    let graph = DesignDrawing::parse(&text)
        .and_then(|it| it.read())
        .map_err(|it| it.message)?;
    run_graph(&graph, Catalog::built_in()).map_err(|it| it.message)
}

#[test]
fn an_error_names_the_setting_and_the_fix() {
    #[rustfmt::skip]
    let cases = [
        ("boxes.store.nodes = -3", "nodes", "from 1 to 10,000"),
        ("boxes.store.nodes = 4.5", "nodes", "whole number"),
        ("boxes.store.nodes = 2\nboxes.store.replication = 3", "replica", "nodes"),
        ("workload.rate = 1e300", "rate", "from 1 to"),
        ("workload.skew = nan", "skew", "not a number"),
        ("workload.skew = 4", "skew", "from 0 to 3"),
        ("boxes.cache.tll = '1s'", "tll", "did you mean 'ttl'"),
        ("boxes.store.architecture = 'raft'\nboxes.store.election = '10ms'\nboxes.store.layout = 'consensus'\nregions.count = 3", "election", "two round trips"),
        ("workload.rate = 1.5M", "line 5", "workload.rate = \"1.5M\""),
        ("boxes.client.timeout = 200", "timeout", "such as 250ms"),
        ("boxes.cache.ttl = '1M'", "ttl", "minutes or months"),
        ("boxes.store.read = 4", "read", "from 1 to 3"),
        ("boxes.client.budget = '10%'", "budget", "retr"),
        ("boxes.store.hardware = 'tape'", "store.hardware", "nvme"),
        ("workload.events = ['1s: restart balancer']", "workload.events", "doesn't have"),
        ("workload.events = ['5m: fail zone 1']", "workload.events", "after the run"),
        ("workload.events = ['1s: fail node 0']", "workload.events", "from 1"),
        ("workload.events = ['fail zone 1']", "workload.events", "start with a time"),
    ];
    for (entries, setting, advice) in cases {
        let error = run_file(entries).expect_err(entries);
        assert!(
            error.contains(setting) && error.contains(advice),
            "{entries}: {error}"
        );
    }
}

#[test]
fn the_spelling_of_a_design_does_not_change_its_run() {
    let typed = "boxes.store.architecture = 'Raft'\nboxes.store.write = 'QUORUM'\nboxes.store.hardware = 'NVMe'
        boxes.cache.policy = 'Through'\nboxes.cache.ttl = '5 min'
        workload = { rate = '20k QPS', keys = '8.2M', duration = '5 s', events = ['2s-4s: Kill n1'] }";
    let plain = "boxes.store.architecture = 'raft'\nboxes.store.hardware = 'nvme'
        boxes.cache.policy = 'through'\nboxes.cache.ttl = '300s'
        workload = { rate = 20000, keys = 8200000, duration = '5s', events = ['2s..4s: fail node 1'] }";
    let [typed, plain] = [typed, plain].map(|it| run_file(it).unwrap().timeline);
    assert_eq!(typed, plain);
}

#[test]
fn a_seed_repeats_its_run() {
    assert_eq!(run("workload.seed=7"), run("workload.seed=7"));
    assert_ne!(run("workload.seed=7"), run("workload.seed=8"));
}
