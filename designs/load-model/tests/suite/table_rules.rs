//! Tests of the rules that real stores have for tables: which keys may repeat, and what a partition can take.

use kvorum_design::{AccessKind, DesignDrawing, DesignGraph};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::TableProblemKind::{self, Filter, Hot, Large, Split};
use kvorum_load_model::{TableProblem, review_tables, run_graph};

use crate::assert_within;

const TICKETS: &str = "
attributes = { id.values = '10M', team.values = 1000, priority.values = 5 }
operations.open = { writes = 'item', by = ['id'], rate = 100, size = '100B' }
operations.list = { reads = 'item', by = ['team'], order = 'priority', items = 10, rate = 1 }
";
const BY_ID: &str = "partition = 'id'";

/// Returns a design whose store has a table for each of `keys`.
fn parse(store: &str, data: &str, keys: &[&str]) -> Result<DesignGraph, String> {
    let mut text = format!(
        "arrows = ['users -> db']\nworkload.duration = '6s'\nboxes = {{ users = 'client', db = {{ kind = {store} }} }}\n{data}\n"
    );
    for (index, keys) in keys.iter().enumerate() {
        text += &format!("tables.t{index} = {{ holds = 'item', store = 'db', {keys} }}\n");
    }
    DesignDrawing::parse(&text)
        .and_then(|it| it.read())
        .map_err(|it| it.message)
}

fn dynamodb(data: &str, keys: &[&str]) -> DesignGraph {
    parse("'dynamodb'", data, keys).expect("the design must be valid")
}

fn problems(graph: &DesignGraph) -> Vec<TableProblem> {
    let tables = review_tables(graph, Catalog::built_in()).into_iter();
    tables.flat_map(|it| it.problems).collect()
}

fn kinds(graph: &DesignGraph) -> Vec<TableProblemKind> {
    problems(graph).iter().map(|it| it.kind).collect()
}

fn run(graph: &DesignGraph) -> LoadResult {
    run_graph(graph, Catalog::built_in()).expect("the design must run")
}

#[test]
fn only_an_index_that_the_store_maintains_may_repeat_keys() {
    for (store, updates, is_valid) in [
        ("'dynamodb'", "auto", true),
        ("'dynamodb'", "async", true),
        ("'dynamodb'", "atomic", false),
        ("'dynamodb'", "separate", false),
        ("'cassandra'", "async", true),
        ("'cassandra'", "separate", false),
        ("'postgres'", "auto", true),
        ("'spanner'", "atomic", true),
    ] {
        let index = format!("partition = 'team', sort = 'priority', updates = '{updates}'");
        for keys in [[BY_ID, &index], [&index, BY_ID]] {
            match parse(store, TICKETS, &keys) {
                Ok(graph) => assert!(
                    is_valid && graph.tables.iter().all(|it| it.items == 10e6),
                    "{store} {keys:?}"
                ),
                Err(message) => assert!(
                    !is_valid && message.contains("overwrite"),
                    "{store} {keys:?}: {message}"
                ),
            }
        }
    }
    let neither = parse(
        "'dynamodb'",
        TICKETS,
        &["partition = 'team'", "partition = 'priority'"],
    );
    assert!(neither.unwrap_err().contains("overwrite"));
}

#[test]
fn an_index_without_a_sort_key_has_every_item_in_no_order() {
    let graph = dynamodb(TICKETS, &[BY_ID, "partition = 'team'"]);
    let list = &graph.operations[1].accesses[0];
    assert_eq!(
        (list.kind, list.partitions, list.items.round()),
        (AccessKind::Query, 1.0, 10e3)
    );
    let [problem] = &problems(&graph)[..] else {
        panic!("{:?}", problems(&graph));
    };
    // A challenge shows the text, and withholds the advice.
    assert!(
        problem.kind == Filter
            && !problem.text.contains("priority")
            && problem.advice.contains("priority")
    );
    let index = review_tables(&graph, Catalog::built_in()).remove(1);
    assert_within(
        0.001,
        index.largest_partition_bytes,
        10e3 * 100.0,
        "one team",
    );
    let teams = &index.columns[0].values;
    assert!(teams.windows(2).any(|it| it[0] == it[1]), "{teams:?}");
    assert_eq!(
        kinds(&dynamodb(
            TICKETS,
            &[BY_ID, "partition = 'team', sort = 'priority'"]
        )),
        []
    );
}

#[test]
fn a_local_index_limits_the_size_and_shares_the_writes_of_a_partition_key() {
    let sales = |tenants: u32, rate: u32, store: &str, updates: &str| {
        let data = format!(
            "attributes = {{ tenant.values = {tenants}, time.grows = true, amount.values = 99 }}
            operations.save = {{ writes = 'item', by = ['tenant', 'time'], rate = {rate}, size = '100B' }}"
        );
        let index = format!("partition = 'tenant', sort = 'amount', updates = '{updates}'");
        parse(
            store,
            &data,
            &["partition = 'tenant', sort = 'time'", &index],
        )
        .unwrap()
    };
    // A key gains 6.3 GB per year in the table, and as much again in the index.
    let large = problems(&sales(10, 20, "'dynamodb'", "atomic"));
    assert!(
        large.len() == 1 && large[0].text.contains("10 GB"),
        "{large:?}"
    );
    assert_eq!(kinds(&sales(20, 20, "'dynamodb'", "atomic")), []);
    assert_eq!(kinds(&sales(10, 20, "'dynamodb'", "async")), []);
    assert_eq!(kinds(&sales(10, 20, "'postgres'", "atomic")), []);

    let [local, global] =
        ["atomic", "async"].map(|it| sales(2, 1600, "'dynamodb', ttl = '1h'", it));
    assert_eq!((kinds(&local), kinds(&global)), (vec![Hot], vec![]));
    assert_within(
        0.05,
        run(&local).settled.error_ratio,
        1.0 - 1000.0 / 1600.0,
        "local",
    );
    assert_eq!(run(&global).settled.error_ratio, 0.0);
}

#[test]
fn a_dynamodb_table_needs_a_sort_key_for_a_local_index_and_has_at_most_five() {
    let index = "partition = 'id', sort = 'priority'";
    assert!(dynamodb(TICKETS, &[BY_ID, index]).tables[1].can_lag());
    let keys = [&["partition = 'id', sort = 'team'"][..], &[index; 6]].concat();
    assert!(parse("'dynamodb'", TICKETS, &keys[..6]).is_ok());
    assert!(
        parse("'dynamodb'", TICKETS, &keys)
            .unwrap_err()
            .contains("at most 5 local")
    );
}

#[test]
fn a_partition_on_machines_is_hot_only_if_it_strains_them() {
    for (store, rate, is_hot) in [
        ("'cassandra', nodes = 12", 2, false),
        ("'cassandra', nodes = 12", 500, false),
        ("'cassandra', nodes = 12", 20_000, true),
        ("'cassandra', nodes = 12", 200_000, true),
        ("'raft', nodes = 3", 10_000, false),
        ("'raft', nodes = 3", 200_000, true),
    ] {
        let data = format!(
            "attributes.flag.values = 2\noperations.save = {{ writes = 'item', by = 'flag', rate = {rate}, size = '1KB' }}"
        );
        let graph = parse(store, &data, &["partition = 'flag'"]).unwrap();
        assert_eq!(kinds(&graph).contains(&Hot), is_hot, "{store} {rate}");
        let says_overloaded = problems(&graph)
            .iter()
            .any(|it| it.text.contains("overload"));
        assert_eq!(
            says_overloaded,
            run(&graph).is_overloaded(),
            "{store} {rate}"
        );
    }
}

#[test]
fn a_large_partition_gets_the_advice_that_fits_its_key() {
    let data = "attributes = { sensor.values = 10, time.grows = true }
        operations.save = { writes = 'item', by = ['sensor', 'time'], rate = '2k' }";
    for (more, advice) in [
        ("", "Add a time bucket."),
        (", shards = 4", "Add a time bucket."),
        (
            ", bucket = '7d'",
            "Shorten the time bucket, or add shard suffixes.",
        ),
        (
            ", bucket = '7d', shards = 4",
            "Shorten the time bucket, or use more shard suffixes.",
        ),
    ] {
        let keys = format!("partition = 'sensor', sort = 'time'{more}");
        let found = problems(&parse("'cassandra', ttl = '30d'", data, &[&keys]).unwrap());
        assert_eq!(
            Vec::from_iter(found.iter().map(|it| (it.kind, it.advice.as_str()))),
            [(Large, advice)]
        );
    }
}

#[test]
fn dynamodb_splits_a_busy_partition_key_only_if_the_sort_key_spreads_its_requests() {
    let lookups = |address: &str, rate: u32, more: &str| {
        format!(
            "attributes = {{ all.values = 1, address = {{ {address} }}, owner.values = 50 }}
            operations.find = {{ reads = 'item', by = ['all', 'address'], rate = {rate}, size = '100B' }}
            operations.load = {{ writes = 'item', by = ['all', 'address'], rate = 1 }}\n{more}"
        )
    };
    let (table, many) = ("partition = 'all', sort = 'address'", "values = '200k'");
    let local_index = "partition = 'all', sort = 'owner'";
    for (data, keys, kind, errors) in [
        (lookups(many, 9000, ""), &[table][..], Split, 0.0),
        (
            lookups(many, 9000, ""),
            &[table, local_index],
            Hot,
            1.0 / 3.0,
        ),
        (lookups("values = 1", 9000, ""), &[table], Hot, 1.0 / 3.0),
    ] {
        let graph = dynamodb(&data, keys);
        assert_eq!(kinds(&graph), [kind], "{data}");
        assert!(
            (run(&graph).overall.error_ratio - errors).abs() < 0.02,
            "{data}"
        );
    }
    let spike = dynamodb(
        &lookups(many, 4500, "workload.events = ['1s..6s: spike 2x']"),
        &[table],
    );
    assert!(
        run(&spike).overall.error_ratio > 0.25,
        "a split takes longer than a spike"
    );

    let votes = "attributes = { show.values = 1, voter.values = '10M', time.grows = true }
        operations.vote = { writes = 'item', by = ['voter', 'time'], rate = 2000, size = '100B' }";
    for (keys, kind) in [
        ("partition = 'show', sort = ['voter', 'time']", Split),
        ("partition = 'show', sort = ['time', 'voter']", Hot),
    ] {
        let graph = dynamodb(votes, &[keys]);
        assert_eq!(kinds(&graph), [kind]);
        assert_eq!(run(&graph).settled.error_ratio > 0.45, kind == Hot);
    }
}

#[test]
fn a_table_beyond_dynamodbs_default_quota_gets_a_note() {
    let quota_notes = |rate: &str, keys: &[&str]| {
        let data = format!(
            "attributes = {{ id.values = '10M', user.values = '1M' }}
            operations.save = {{ writes = 'item', by = 'id', rate = '{rate}', size = '2KB' }}"
        );
        let notes = run(&dynamodb(&data, keys)).notes.into_iter();
        Vec::from_iter(notes.filter(|it| it.contains("default quota is 40,000")))
    };
    assert!(quota_notes("20k", &[BY_ID, "partition = 'user'"]).is_empty());
    assert_eq!(quota_notes("21k", &[BY_ID, "partition = 'user'"]).len(), 2);
    assert!(quota_notes("21k", &[])[0].starts_with("'db' needs 42,000 write units"));
}

#[test]
fn sqs_rejects_a_large_message_and_a_long_retention() {
    for (queue, size, error) in [
        ("'sqs', retention = '14d'", "1MiB", None),
        (
            "'sqs'",
            "20MB",
            Some("at most 1 MiB, but 'put' sends 20 MB"),
        ),
        ("'sqs-fifo'", "2MB", Some("at most 1 MiB")),
        ("'sqs', retention = '300d'", "1KB", Some("at most 14 days")),
        ("'kafka', retention = '300d'", "2MB", None),
    ] {
        let text = format!(
            "arrows = ['users -> jobs -> worker -> files']
            boxes = {{ users = 'producer', jobs = {{ kind = {queue} }}, worker = 'worker', files = {{ kind = 's3', size = '50MB' }} }}
            workload = {{ rate = 5, size = '{size}', duration = '5s' }}"
        );
        let graph = DesignDrawing::parse(&text).unwrap().read().unwrap();
        match (run_graph(&graph, Catalog::built_in()), error) {
            (Ok(_), None) => {}
            (Err(found), Some(wanted)) => assert!(found.message.contains(wanted), "{found}"),
            (found, _) => panic!("{queue} {size}: {:?}", found.err()),
        }
    }
}
