//! Tables under load, and a comparison of their hot partitions with a simulation of every request.

use kvorum::base::rng::Rng;
use kvorum_design::DesignDrawing;
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::run_graph;

use crate::{assert_within, cost_of, run_drawn, seeds};

const CHAT: &str = "
arrows = ['users -> api -> db']
workload.duration = '5s'
boxes = { users = 'client', api = 'service', db = 'dynamodb' }
attributes = { chat = { values = '600M', skew = 0.5 }, country = { values = 20 }, sent = { grows = true } }
operations.send = { writes = 'message', rate = '40k', size = '300B' }
operations.history = { reads = 'message', by = ['chat'], order = 'sent', items = 50, rate = '10k' }
";

fn run_file(text: &str) -> LoadResult {
    let graph = DesignDrawing::parse(text).expect(text).read().expect(text);
    run_graph(&graph, Catalog::built_in()).expect(text)
}

fn run_chat(keys: &[&str]) -> LoadResult {
    let table = |(index, key)| {
        format!("tables.t{index} = {{ holds = 'message', store = 'db', sort = ['sent'], {key} }}\n")
    };
    run_file(&(CHAT.to_owned() + &String::from_iter(keys.iter().enumerate().map(table))))
}

#[test]
fn a_bad_partition_key_throttles_writes_and_its_scans_fail() {
    assert_eq!(run_chat(&["partition = ['chat']"]).overall.error_ratio, 0.0);
    let bad = run_chat(&["partition = ['country']"]).overall;
    assert_within(0.05, bad.write_error_ratio, 0.5, "writes");
    assert_eq!(bad.read_error_ratio, 1.0);
    let errors = |shards| {
        run_chat(&[
            "partition = ['chat']",
            &format!("partition = ['country'], shards = {shards}"),
        ])
        .overall
        .write_error_ratio
    };
    assert_within(0.05, errors(1), 0.5, "a hot index");
    assert_eq!(errors(3), 0.0);
}

#[test]
fn items_scatters_and_indexes_are_billed() {
    // A page of 50 messages has 15 KB, which is two units for an eventually consistent read.
    let (reads, writes) = (10e3 * 2.0 * 2.628 * 0.125, 40e3 * 2.628 * 0.625);
    for (keys, price) in [
        (&[][..], reads + writes),
        (&["partition = ['chat']"], reads + writes),
        (
            &["partition = ['chat'], shards = 10"],
            10.0 * reads + writes,
        ),
        (
            &[
                "partition = ['chat']",
                "partition = ['country'], shards = 9",
            ],
            reads + 2.0 * writes,
        ),
        (
            &[
                "partition = ['chat']",
                "partition = ['country'], shards = 9, updates = 'atomic'",
            ],
            reads + 4.0 * writes,
        ),
    ] {
        assert_within(
            0.001,
            cost_of(&run_chat(keys), "DynamoDB requests"),
            price,
            &keys.concat(),
        );
    }
}

#[test]
fn a_cache_shields_a_hot_partition() {
    let errors = |arrows: &str| {
        run_file(&format!(
            "arrows = [{arrows}]\nworkload.duration = '5s'
        boxes = {{ users = 'client', api = 'service', cache = 'cache', db = 'dynamodb' }}
        attributes.id = {{ values = '1M', hotkey = '50%' }}
        operations.show = {{ reads = 'product', by = ['id'], rate = '60k' }}
        operations.edit = {{ writes = 'product', by = ['id'], rate = 10 }}
        tables.products = {{ holds = 'product', store = 'db', partition = ['id'] }}"
        ))
        .overall
        .error_ratio
    };
    assert_within(0.05, errors("'users -> api -> db'"), 0.4, "uncached");
    assert_eq!(errors("'users -> api -> db', 'api -> cache'"), 0.0);
}

/// Sends each write to a random partition, whose server takes `limit` per second and queues 100 ms of them. Partitions
/// go to the `servers` in turn. Returns the fraction that are rejected.
fn simulate_each_write(
    weights: &[f64],
    servers: usize,
    rate: f64,
    limit: f64,
    rng: &mut Rng,
) -> f64 {
    let ends = Vec::from_iter(weights.iter().scan(0.0, |sum, it| {
        *sum += it;
        Some(*sum)
    }));
    let (mut free_at, mut now, mut sent, mut rejected) = (vec![0.0_f64; servers], 0.0, 0.0, 0.0);
    while now < 3.0 {
        now -= (1.0 - rng.unit()).ln() / rate;
        let draw = rng.unit() * ends[ends.len() - 1];
        let free = &mut free_at[ends.partition_point(|it| *it < draw) % servers];
        let is_full = *free > now + 0.1;
        *free = free.max(now) + f64::from(!is_full) / limit;
        sent += f64::from(now > 1.0);
        rejected += f64::from(now > 1.0 && is_full);
    }
    rejected / sent
}

#[test]
fn hot_partitions_agree_with_a_simulation_of_every_request() {
    for seed in seeds(12) {
        let mut rng = Rng::from_seed(seed);
        let (values, shards) = ([3, 20, 150, 5000][rng.index(4)], [1, 1, 4][rng.index(3)]);
        let (skew, rate) = (
            [0.0, 0.7, 1.0, 1.5][rng.index(4)],
            [20e3, 60e3, 150e3][rng.index(3)],
        );
        let weights = |shards| {
            Vec::from_iter((0..values * shards).map(|it| ((it / shards + 1) as f64).powf(-skew)))
        };
        let run_table = |store: &str| {
            run_file(&format!("arrows = ['users -> db']\nworkload.duration = '6s'
            boxes = {{ users = 'client', db = {store} }}
            attributes.id = {{ values = {values}, skew = {skew} }}
            operations.add = {{ kind = 'count', writes = 'total', rate = {rate} }}
            tables.totals = {{ holds = 'total', store = 'db', partition = ['id'], shards = {shards} }}"))
        };
        let plain = run_drawn(&format!(
            "client>dynamodb reads=0% keys={values} skew={skew} rate={rate}"
        ));
        // A node's disk takes 250 MB per second, and a write of 1 KB costs 18 KB.
        let nodes = run_table("{ kind = 'raft', nodes = 12, replication = 1, queue = '100ms' }");
        for (name, result, weights, servers, limit) in [
            ("keys", plain, weights(1), values, 1000.0),
            (
                "DynamoDB",
                run_table("'dynamodb'"),
                weights(shards),
                values * shards,
                1000.0,
            ),
            ("nodes", nodes, weights(shards), 12, 250e6 / 18e3),
        ] {
            let (model, real) = (
                result.settled.error_ratio,
                simulate_each_write(&weights, servers, rate, limit, &mut rng),
            );
            println!("SEED={seed}, {name}: {model:.3} against {real:.3}");
            assert!((model - real).abs() <= 0.05, "SEED={seed}, {name}");
        }
    }
}

#[test]
fn throttled_requests_cost_nothing() {
    let (reads, writes) = (3000.0 * 2.628 * 0.125, 1000.0 * 2.628 * 0.625);
    for (result, price) in [
        (
            run_chat(&["partition = ['country']"]),
            reads + 20.0 * writes,
        ),
        (
            run_drawn("client>dynamodb rate=10k reads=0% skew=0 hotkey=90%"),
            2.0 * writes,
        ),
    ] {
        assert_within(0.001, cost_of(&result, "DynamoDB requests"), price, "bill");
        assert!(result.notes.concat().contains("its partitions can serve"));
    }
}

#[test]
fn scans_that_time_out_cost_only_the_pages_that_they_read() {
    for kind in ["dynamodb", "cassandra"] {
        let table = "tables.all = { holds = 'message', store = 'db', partition = ['sent'] }";
        let cost = run_file(&(CHAT.replace("dynamodb", kind) + table)).cost;
        assert!(
            cost.total_usd.max(cost.dynamodb_on_demand_usd) < 400e3,
            "{cost:?}"
        );
    }
}

#[test]
fn splitting_the_hottest_key_spreads_a_tables_writes() {
    let errors = |store| {
        let table = "workload.hotkey = '10%'\ntables.all = { holds = 'message', store = 'db', partition = 'chat', sort = 'sent' }";
        run_file(&(CHAT.replace("'dynamodb'", store) + table))
            .overall
            .write_error_ratio
    };
    assert_within(0.1, errors("'dynamodb'"), 0.075, "one key");
    assert_eq!(errors("{ kind = 'dynamodb', hotsplit = 5 }"), 0.0);
}

#[test]
fn a_batch_cools_a_tables_hot_partition() {
    for (batch, is_overloaded) in [(1, true), (100, false)] {
        let result = run_file(&format!(
            "arrows = ['users -> log -> adder -> db']
            workload.duration = '5s'
            boxes = {{ users = 'client', log = 'sqs', adder = {{ kind = 'worker', batch = {batch} }}, db = 'dynamodb' }}
            attributes.video = {{ hotkey = '50%' }}
            operations.view = {{ writes = 'count', by = 'video', rate = '20k' }}
            tables.counts = {{ holds = 'count', store = 'db', partition = 'video' }}"
        ));
        assert_eq!(result.is_overloaded(), is_overloaded, "{batch}");
    }
}
