//! Waiting, bytes, batches and hardware all have a price.

use crate::{assert_within, at, box_load, cost_of, run_drawn};

#[test]
fn a_slow_dependency_exhausts_its_callers() {
    let design = "client>api,timeout=60s api>db api>external,label=put,timeout=60s api.nodes=3 external.nodes=60 rate=20k reads=50% duration=60s";
    assert_eq!(
        run_drawn(&format!("{design} external.time=300ms"))
            .overall
            .error_ratio,
        0.0
    );
    let slow = run_drawn(&format!("{design} external.time=20s"));
    assert_within(
        0.05,
        slow.settled.read_error_ratio,
        1.0 - 30e3 / 200e3,
        "reads",
    );
    assert_eq!(
        (&slow.bottleneck.id[..], slow.bottleneck.resource),
        ("api", "concurrency")
    );
}

#[test]
fn workers_finish_long_jobs_at_the_rate_of_littles_law() {
    let result = run_drawn(
        "client>sqs sqs>worker rate=200 reads=0% worker.nodes=4 worker.time=2s worker.concurrency=50 duration=20s",
    );
    assert_within(
        0.01,
        box_load(&result, "worker").throughput[119],
        4.0 * 50.0 / 2.0,
        "jobs",
    );
    assert_eq!(result.bottleneck.resource, "concurrency");
    assert!(
        result
            .summary()
            .concat()
            .contains("oldest message waits about 10 s")
    );
}

#[test]
fn a_caller_and_a_cache_pay_for_the_bytes_behind_them() {
    let busy = |more| {
        box_load(
            &run_drawn(&format!(
                "client>api api.nodes=1 rate=1k reads=100% skew=0 {more}"
            )),
            "api",
        )
        .utilization[60]
    };
    assert_within(
        0.01,
        busy("api>dynamodb,fanout=20 size=10KB"),
        200e6 / 300e6,
        "fan-out",
    );
    assert_within(
        0.01,
        busy("api>s3 s3.size=200KB"),
        200e6 / 300e6,
        "large items",
    );
    let cached = run_drawn(
        "client>api api>cache api>s3 s3.size=1MB s3.keys=288k rate=100 reads=100% skew=0",
    );
    assert_within(0.02, cached.overall.hit_ratio.unwrap(), 0.5, "hits");
}

#[test]
fn a_batch_merges_only_equal_keys_but_an_object_holds_any() {
    let writes = |store, keys| {
        let text = format!(
            "client>sqs sqs>aggregator aggregator>{store} rate=10k reads=0% skew=0 keys={keys}"
        );
        box_load(&run_drawn(&text), store).throughput[60]
    };
    assert_within(0.001, writes("raft", "100M"), 10e3, "distinct");
    assert_within(
        0.001,
        writes("raft", "100"),
        10e3 * (1.0 - 0.99_f64.powi(100)),
        "repeated",
    );
    assert_within(0.001, writes("s3", "100M"), 100.0, "objects");
    let slow = run_drawn("client>sqs sqs>aggregator aggregator>raft rate=10 reads=0%");
    assert_within(
        0.02,
        slow.backlogs[0].wait_seconds,
        120.0,
        "filling a batch",
    );
}

#[test]
fn a_cache_profile_makes_no_other_program_faster() {
    for (id, durability) in [
        ("api", "synced"),
        ("postgres", "synced"),
        ("postgres", "memory"),
    ] {
        let [plain, cache, threaded] = ["ssd", "cache", "threaded"].map(|it| {
            box_load(
                &run_drawn(&format!(
                    "client>api api>postgres reads=100% keys=1M {id}.hardware={it} postgres.durability={durability}"
                )),
                id,
            )
            .utilization[60]
        });
        assert_within(0.001, cache, plain, id);
        assert_within(0.001, threaded, plain, id);
    }
}

#[test]
fn a_queue_is_full_when_its_memory_is() {
    let result = run_drawn(
        "client>queue queue>worker queue.nodes=1 queue.durability=memory rate=500 reads=0% size=1MB duration=2m; 0s: fail worker",
    );
    assert_within(0.01, result.backlogs[0].peak, 48e3, "messages");
    assert_eq!(result.settled.error_ratio, 1.0);
    assert!(result.bottleneck.sentence.contains("fills up"));
}

#[test]
fn dynamodb_takes_twice_its_previous_peak_and_bills_every_part_of_a_key() {
    let spike =
        run_drawn("client>dynamodb rate=5k reads=0% skew=0; 1s..2s: spike 1.9x; 3s: spike 10x");
    assert_eq!(
        (at(&spike, 1.5).error_ratio, spike.bottleneck.resource),
        (0.0, "quota")
    );
    assert_within(0.05, spike.settled.error_ratio, 0.8, "throttled");
    let bill = |parts| {
        cost_of(
            &run_drawn(&format!(
                "client>dynamodb rate=4k reads=100% skew=0 hotkey=50% dynamodb.hotsplit={parts}"
            )),
            "DynamoDB requests",
        )
    };
    assert_within(0.01, bill(50), 25.5 * bill(1), "bill");
}

#[test]
fn the_report_names_the_real_limit_and_what_has_no_effect() {
    for (design, expected) in [
        (
            "client>kafka kafka>worker worker>raft reads=0% hotkey=20%",
            "The bottleneck is the ordering",
        ),
        (
            "client>s3,timeout=20ms",
            "The timeout from 'client' to 's3'",
        ),
        (
            "client>limiter limiter>api limiter.limit=5k",
            "200% of the rate limit",
        ),
        ("client>sql sql.nodes=9", "only 3 of its 9 nodes"),
        ("client>cache,hedge=10ms client>db", "hedge has no effect"),
        ("client>s3 s3.stream=on", "leave out its setting stream"),
        (
            "client>raft raft.election=10ms raft.paused=1%",
            "depose a healthy leader",
        ),
    ] {
        let result = run_drawn(&format!("{design} rate=10k"));
        assert!(
            (result.bottleneck.sentence + &result.notes.concat()).contains(expected),
            "{design}"
        );
    }
}

#[test]
fn dropped_dashed_calls_are_counted() {
    let design = "client>api api>dynamodb,async=on rate=1k reads=0%";
    assert!(run_drawn(design).dropped.is_empty());
    let result = run_drawn(&format!("{design}; 1s..3s: fail dynamodb"));
    assert_eq!(result.overall.error_ratio, 0.0);
    assert_within(0.02, result.dropped[0].count, 2000.0, "calls");
    assert!(result.summary().concat().contains("are dropped"));
}

#[test]
fn partitions_bound_the_consumers_and_old_messages_expire() {
    let design = "client>kafka kafka>worker rate=1k reads=0% skew=0 worker.time=100ms worker.concurrency=10 duration=20s";
    assert!(
        !run_drawn(&format!("{design} kafka.partitions=12 kafka.retention=1s")).is_overloaded()
    );
    let few = run_drawn(&format!("{design} kafka.partitions=4 kafka.retention=2s"));
    assert_within(
        0.01,
        box_load(&few, "worker").throughput[119],
        400.0,
        "jobs",
    );
    assert!(few.is_overloaded() && few.bottleneck.sentence.contains("number of partitions"));
    let outage = run_drawn(&format!("{design} kafka.retention=2s; 1s..6s: fail worker"));
    assert_within(0.02, outage.backlogs[0].lost, 3000.0, "expired");
}

#[test]
fn health_checks_shorter_than_a_pause_get_a_note() {
    for (interval, paused, has_note) in [("10ms", 1, true), ("2s", 1, false), ("10ms", 0, false)] {
        let design =
            format!("client>lb lb>api api>db lb.healthcheck={interval} api.paused={paused}%");
        let notes = run_drawn(&design).notes.concat();
        assert_eq!(notes.contains("remove healthy"), has_note, "{design}");
    }
}

#[test]
fn autoscaling_adds_machines_for_open_requests() {
    let result = run_drawn(
        "client>api rate=4k api.nodes=3 api.time=100ms api.concurrency=50 api.autoscale=40 api.startup=1s; 1s: spike 2x",
    );
    assert_within(0.001, cost_of(&result, "Servers"), 10.0 * 281.92, "bill");
    assert_eq!(box_load(&result, "api").machines, 20);
    assert!(at(&result, 1.5).error_ratio > 0.2 && result.settled.error_ratio == 0.0);
}

#[test]
fn further_sql_nodes_serve_replica_reads() {
    for nodes in [3, 9, 16] {
        let result = run_drawn(&format!(
            "client>sql sql.nodes={nodes} sql.read=replica rate=100k reads=100% keys=1M skew=0"
        ));
        assert_within(
            0.01,
            result.bottleneck.utilization,
            2.0 / f64::from(nodes),
            "processors",
        );
    }
}

#[test]
fn a_hedge_hides_a_services_pauses_and_adds_load() {
    let [plain, late, early] = ["off", "10ms", "0"].map(|it| {
        run_drawn(&format!(
            "client>api,hedge={it} api>db api.paused=3% rate=10k reads=100%"
        ))
    });
    assert!(plain.overall.p99_ms > Some(50.0) && late.overall.p99_ms < Some(20.0));
    assert_within(
        0.03,
        box_load(&late, "db").throughput[60],
        10.3e3,
        "late hedges",
    );
    assert_within(
        0.001,
        box_load(&early, "db").throughput[60],
        20e3,
        "early hedges",
    );
}

#[test]
fn a_hedge_to_an_object_store_is_billed() {
    let [plain, hedged] =
        ["off", "10ms"].map(|it| run_drawn(&format!("client>s3,hedge={it} rate=1k reads=100%")));
    assert!(hedged.overall.p99_ms.unwrap() < 0.85 * plain.overall.p99_ms.unwrap());
    let bill = |it| cost_of(it, "Object requests");
    assert_within(0.001, bill(&hedged), 2.0 * bill(&plain), "bill");
}

#[test]
fn a_workers_retries_outlast_a_short_outage_and_multiply_slow_calls() {
    let design = "client>sqs sqs>worker worker>dynamodb rate=1k reads=0% skew=0 worker.ack=before";
    for (retries, lost) in [(0, 2000.0), (1, 1000.0), (3, 0.0)] {
        let result = run_drawn(&format!(
            "{design} worker.retries={retries}; 1s..3s: fail dynamodb"
        ));
        assert_within(0.02, result.backlogs[0].lost, lost, "lost messages");
    }
    let slow = run_drawn(&format!("{design} worker.retries=2 worker.timeout=1ms"));
    assert_within(
        0.01,
        box_load(&slow, "dynamodb").throughput[60],
        3000.0,
        "calls",
    );
}

#[test]
fn dynamodb_bills_its_stream_a_local_index_and_a_migration() {
    let run = |more| {
        run_drawn(&format!(
            "client>dynamodb rate=10k reads=50% skew=0 keys=95M {more}"
        ))
    };
    let bill = |more| cost_of(&run(more), "DynamoDB requests");
    // The items fill 11 partitions, and a month has 2.628 million seconds.
    for (with, without, price) in [
        ("dynamodb.stream=on", "", 11.0 * 4.0 * 2.628 * 0.2),
        (
            "dynamodb.index.scope=local",
            "dynamodb.index=on",
            10.0 * 25.0 * 2.628 * 0.125,
        ),
        ("dynamodb.migration=on", "", (5000.0 * 2.628 + 95.0) * 0.625),
    ] {
        assert_within(0.05, bill(with) - bill(without), price, with);
    }
    assert_eq!(run("hotkey=10% dynamodb.index=on").overall.error_ratio, 0.0);
    assert!(
        run("hotkey=10% dynamodb.index.scope=local")
            .overall
            .write_error_ratio
            > 0.02
    );
}

#[test]
fn a_detector_that_is_faster_than_a_pause_fails_requests() {
    let design = "client>lb lb>api api>raft rate=5k duration=20s";
    for (paused, detector, errors) in [
        (
            "raft.paused=5% raft.pause=200ms",
            "raft.election=10ms",
            0.05,
        ),
        (
            "api.paused=10% api.pause=200ms",
            "lb.healthcheck=10ms",
            0.01,
        ),
    ] {
        let run = |more| {
            run_drawn(&format!("{design} {paused} {more}"))
                .overall
                .error_ratio
        };
        assert_eq!(run(""), 0.0);
        assert_within(0.15, run(detector), errors, detector);
    }
}
