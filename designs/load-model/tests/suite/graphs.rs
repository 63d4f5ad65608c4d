//! Each behavior and each kind of step has its effect on a drawn design.

use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::validate_graph;

use crate::{assert_within, at, box_load, cost_of, drawing, run_drawn};

const PIPELINE: &str =
    "client>api api>queue queue>worker worker>raft rate=10k reads=0% raft.nodes=12 duration=30s";

fn throughput(result: &LoadResult, id: &str) -> f64 {
    let series = &box_load(result, id).throughput;
    series.iter().sum::<f64>() / series.len() as f64
}

#[test]
fn a_queue_hides_an_outage_and_its_backlog_drains() {
    let result = run_drawn(&format!("{PIPELINE}; 10s..15s: fail raft"));
    assert_eq!(result.overall.error_ratio, 0.0);
    assert_within(0.01, box_load(&result, "queue").queue[59], 50e3, "backlog");
    assert!(result.summary().concat().contains("has drained") && !result.is_overloaded());
    assert_within(0.001, throughput(&result, "raft"), 10e3, "stored");
}

#[test]
fn a_slow_consumer_falls_behind_until_it_batches_or_the_queue_is_full() {
    let busy = format!("{PIPELINE} rate=30k raft.nodes=3 duration=5s skew=0");
    let behind = run_drawn(&busy);
    assert!(behind.is_overloaded() && behind.overall.error_ratio == 0.0);
    assert_eq!(behind.bottleneck.id, "raft");
    assert_within(
        0.01,
        throughput(
            &run_drawn(&format!(
                "{busy} worker.batch=100 keys=2 queue.ordering=none"
            )),
            "raft",
        ),
        600.0,
        "batches",
    );
    let full = run_drawn(&format!("{busy} queue.capacity=10k"));
    assert_within(0.05, full.backlogs[0].peak, 10e3, "backlog");
    assert_within(
        0.05,
        full.settled.throughput,
        throughput(&full, "raft"),
        "accepted",
    );
}

#[test]
fn ordering_limits_one_key_and_a_dead_partition_keeps_its_messages() {
    let hot = format!("{PIPELINE} hotkey=20% duration=5s");
    assert!(run_drawn(&hot).is_overloaded());
    assert!(!run_drawn(&format!("{hot} queue.ordering=none")).is_overloaded());
    let partial = run_drawn(&format!(
        "{PIPELINE} skew=0 raft.replication=1 duration=24s; 0s: fail raft node 2"
    ));
    assert_within(
        0.05,
        partial.backlogs[0].last,
        20e3,
        "a twelfth of the keys",
    );
}

#[test]
fn an_early_acknowledgment_or_a_crash_of_memory_loses_messages() {
    let lost =
        |text: &str| run_drawn(&format!("{text}; duration=5s; 1s..3s: fail raft")).backlogs[0].lost;
    assert_eq!(lost(&format!("{PIPELINE}; 2s: restart queue")), 0.0);
    assert_within(
        0.02,
        lost(&format!("{PIPELINE} worker.ack=before")),
        20e3,
        "early",
    );
    assert_within(
        0.02,
        lost(&format!(
            "{PIPELINE} queue.durability=memory; 2s: restart queue"
        )),
        10e3,
        "queue",
    );
    assert_within(
        0.02,
        lost("client>api api>cache api>raft cache.policy=behind; 2s: restart cache"),
        5e3,
        "write-behind",
    );
}

#[test]
fn a_limiter_protects_what_is_behind_it() {
    let limited =
        "client>limiter limiter>redis limiter>api api>db limiter.limit=5k limiter.nodes=3 rate=4k";
    let spike = run_drawn(&format!("{limited}; 1s: spike 5x"));
    assert!(
        box_load(&spike, "api")
            .throughput
            .iter()
            .all(|it| *it < 5001.0)
    );
    assert_within(
        0.001,
        box_load(&spike, "redis").throughput[100],
        20e3,
        "counted",
    );
    assert_within(0.05, spike.settled.limited_ratio, 0.75, "rejected");
    let admitted =
        |more| box_load(&run_drawn(&format!("{limited} rate=20k {more}")), "api").throughput[119];
    assert_within(
        0.001,
        admitted("limiter.counters=local"),
        15e3,
        "local counters",
    );
    assert_eq!(admitted("; 0s: fail redis"), 0.0);
    assert_within(
        0.001,
        admitted("limiter.failure=open; 0s: fail redis"),
        20e3,
        "failing open",
    );
    let queued = run_drawn(&format!("{limited} rate=20k reads=0% limiter>queue"));
    assert_eq!(queued.overall.error_ratio, 0.0);
    assert_within(0.001, throughput(&queued, "queue"), 15e3, "overflow");
}

#[test]
fn retries_multiply_across_layers_and_a_late_one_outlasts_an_outage() {
    let chain = "client>api api>web web>db rate=1k web.timeout=10ms";
    let nested = run_drawn(&format!(
        "{chain} client.retries=2 api.retries=2; 0s: fail db"
    ));
    assert_within(
        0.02,
        box_load(&nested, "web").throughput[60],
        9e3,
        "attempts",
    );
    let patient = run_drawn(&format!(
        "{chain} web.retries=1 web.backoff=600ms; 1s..1.5s: fail db"
    ));
    assert_eq!(patient.overall.error_ratio, 0.0);
    assert_within(
        0.05,
        patient.overall.p99_ms.unwrap(),
        615.0,
        "a timeout and a backoff",
    );
    let abandoned = run_drawn(&format!(
        "{chain} client.timeout=5ms api.retries=3; 0s: fail db"
    ));
    assert_within(
        0.05,
        box_load(&abandoned, "web").throughput[60],
        4e3,
        "retries without a caller",
    );
}

#[test]
fn a_second_cache_layer_sees_only_the_misses_of_the_first() {
    let shared = "client>api api>cache api>db reads=100% skew=1 cache.capacity=10k";
    let (one, two) = (
        run_drawn(shared),
        run_drawn(&format!(
            "{shared} api>local-cache local-cache.capacity=10k"
        )),
    );
    assert_within(
        0.02,
        throughput(&two, "cache"),
        throughput(&one, "db"),
        "misses",
    );
    assert!(throughput(&two, "db") > 0.9 * throughput(&two, "cache"));
    let hits = |nodes| {
        let text = format!(
            "client>api api>local-cache api>db rate=5k reads=100% keys=5k skew=0 local-cache.ttl=1s api.nodes={nodes}"
        );
        run_drawn(&text).overall.hit_ratio.unwrap()
    };
    assert_within(0.02, hits(1), 0.5, "one process");
    assert_within(0.02, hits(9), 0.1, "nine processes");
}

#[test]
fn a_write_fails_while_a_running_cache_is_unreachable_unless_it_fails_open() {
    let errors = |more| {
        run_drawn(&format!("client>api api>cache api>db {more}"))
            .settled
            .write_error_ratio
    };
    assert_eq!(
        [
            "; 0s: isolate cache",
            "cache.failure=open; 0s: isolate cache",
            "; 0s: fail cache"
        ]
        .map(errors),
        [1.0, 0.0, 0.0]
    );
}

#[test]
fn autoscaling_helps_only_after_its_startup_delay() {
    let result = run_drawn(
        "client>api api>db rate=20k api.nodes=3 api.queue=50ms api.autoscale=30 api.startup=2s; 1s: spike 3x",
    );
    assert!(at(&result, 2.5).error_ratio > 0.35 && result.settled.error_ratio == 0.0);
    assert_eq!(box_load(&result, "api").machines, 8);
    assert_within(0.001, cost_of(&result, "Servers"), 3.0 * 281.92, "bill");
}

#[test]
fn a_pinned_box_is_far_from_other_regions_and_fails_with_its_zone() {
    let far = run_drawn("client>api api>db client.region=1 api.region=1 db.region=2");
    assert_within(0.1, far.overall.p50_ms.unwrap(), 52.0, "latency");
    assert!(cost_of(&far, "Cross-region traffic") > 3000.0);
    let errors = |zone| {
        run_drawn(&format!(
            "client>lb lb>api api>dynamodb api.zone=2; 0s: fail zone {zone}"
        ))
        .settled
        .error_ratio
    };
    assert_eq!([1, 2].map(errors), [0.0, 1.0]);
}

#[test]
fn a_balancer_stops_choosing_a_dead_box() {
    let result =
        run_drawn("client>lb lb>api lb>web api>db web>db lb.healthcheck=500ms; 1s: fail web");
    assert_within(0.05, result.recovery_seconds.unwrap(), 2.0, "recovery");
    assert_within(
        0.001,
        box_load(&result, "api").throughput[119],
        50e3,
        "all requests",
    );
}

#[test]
fn a_dashed_arrow_adds_load_but_no_latency_or_errors() {
    let result =
        run_drawn("client>api api>db api>s3,async=on,fanout=3 rate=1k reads=0%; 2.5s: fail s3");
    assert!(result.overall.error_ratio == 0.0 && result.overall.p99_ms.unwrap() < 15.0);
    assert_within(0.01, throughput(&result, "s3"), 1500.0, "writes");
    assert_within(
        0.001,
        cost_of(&result, "Object requests"),
        3000.0 * 2.628 * 5.0,
        "bill",
    );
}

#[test]
fn an_operation_without_traffic_still_has_a_latency() {
    let result = run_drawn("client>api api>db api>s3,label=put reads=100%");
    let [get, put] = [0, 1].map(|it| &result.operations[it].overall);
    assert!(get.p99_ms.unwrap() < 10.0 && put.p50_ms.unwrap() > 80.0);
    assert_eq!((put.throughput, result.overall.write_p99_ms), (0.0, None));
}

#[test]
fn requests_that_are_still_retrying_are_not_reported_as_served() {
    let result = run_drawn(
        "client>raft rate=5k duration=10s client.retries=5 client.backoff=2s; 2s: fail raft",
    );
    let summary = result.summary().concat();
    assert!(summary.contains("still waiting or retrying"), "{summary}");
}

#[test]
fn dynamodb_throttles_a_hot_key_and_bills_by_request() {
    let hot = "client>dynamodb rate=4k reads=0% skew=0 hotkey=50%";
    let throttled = run_drawn(hot);
    assert_within(0.05, throttled.overall.error_ratio, 0.25, "throttled");
    assert_eq!(throttled.bottleneck.resource, "key");
    let split = run_drawn(&format!("{hot} dynamodb.hotsplit=4"));
    assert_eq!(split.overall.error_ratio, 0.0);
    let price = 4000.0 * 2.628 * 0.625;
    assert_within(0.001, split.cost.total_usd, price + 110.0 * 0.25, "bill");
    for (option, factor) in [("transactions.fraction=100%", 2.0), ("index=on", 3.0)] {
        assert_within(
            0.001,
            cost_of(
                &run_drawn(&format!("{hot} dynamodb.hotsplit=4 dynamodb.{option}")),
                "DynamoDB requests",
            ),
            factor * price,
            option,
        );
    }
}

#[test]
fn an_error_names_the_box_and_the_fix() {
    for (more, setting, advice) in [
        ("; 1s: fail dv", "workload.events", "the parts are api, db"),
        ("; 1s: fail db node 10", "workload.events", "doesn't have"),
        ("; 1s: fail client", "workload.events", "names a client"),
        (
            "; 1s: rebuild api node 1",
            "workload.events",
            "replicated store",
        ),
        ("api.hardware=tape", "api.hardware", "nvme"),
        ("db.disk=100TB", "db.disk", "at most 70.4 TB"),
        ("db.hardware=nvme db.iops=9k", "db.iops", "local disk"),
        ("db.managed=dynamodb size=1MB", "db.managed", "400 KB"),
    ] {
        let graph = drawing(&format!("client>api api>db {more}"))
            .read()
            .unwrap();
        let error = validate_graph(&graph, Catalog::built_in()).unwrap_err();
        assert!(
            error.setting == setting && error.message.contains(advice),
            "{error}"
        );
    }
}

#[test]
fn the_bottleneck_names_its_box_after_the_machines() {
    let result = run_drawn(
        "client>api api>raft api.nodes=1 api.zones=1 raft.nodes=30 rate=50k skew=0 duration=5s",
    );
    let sentence = result.bottleneck.sentence;
    assert!(sentence.contains("of the servers in 'api',"), "{sentence}");
}

#[test]
fn a_drawn_node_fails_alone() {
    let errors = |target: &str| {
        at(&run_drawn(&format!("client>coordinator coordinator>ring coordinator>node coordinator>storage-node storage-node.nodes=2 \
             node.label=Alpha node.replication=3 rate=1k; 1s: fail {target}")), 4.0).error_ratio
    };
    assert_eq!(["alpha", "store node 2"].map(errors), [0.0; 2]);
    assert_eq!(["storage-node", "store node 2..3"].map(errors), [1.0; 2]);
}
