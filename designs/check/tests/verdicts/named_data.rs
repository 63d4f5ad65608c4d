//! A claim is about one kind of data at a time, and an event that a read emits is data too.

use kvorum_design_check::CheckContext;
use kvorum_design_check::ClaimVerdict::{self, Fails, Holds, Unknown};
use kvorum_estimator::Catalog;

use crate::{design_with, explain, search, search_in};

const LINKS: &str = "operations = { redirect = { reads = 'link', emits = 'click' }, shorten = { writes = 'link', kind = 'take' } }";

#[track_caller]
fn assert_verdicts(arrows: &str, boxes: &str, operations: &str, verdicts: &[(&str, ClaimVerdict)]) {
    let graph = design_with(arrows, boxes, operations);
    for &(claim, expected) in verdicts {
        let result = search(&graph, claim);
        assert_eq!(result.status, expected, "{claim}: {}", explain(&result));
    }
}

#[test]
fn other_data_is_no_backup() {
    let arrows = "users -> api -> sql; api -> queue -> worker -> stats";
    assert_verdicts(arrows, "stats = 'raft'", "", &[("durable", Fails)]);
    assert_verdicts(
        arrows,
        "stats = { kind = 'raft', holds = 'all' }",
        "",
        &[("durable", Holds)],
    );
    assert_verdicts(
        arrows,
        "stats = 'raft'",
        LINKS,
        &[("links are durable", Fails), ("clicks are durable", Holds)],
    );
    let emitting = "operations.buy = { writes = 'order', emits = 'receipt' }";
    assert_verdicts(
        arrows,
        "stats = 'raft'",
        emitting,
        &[("durable", Fails), ("receipts are durable", Holds)],
    );
}

#[test]
fn the_store_of_a_key_generator_protects_no_link() {
    let arrows = "users -> api -> keygen -> raft; api -> sql";
    assert_verdicts(
        arrows,
        "keygen = 'service'",
        LINKS,
        &[("durable", Fails), ("mutual exclusion", Fails)],
    );
}

#[test]
fn each_way_to_lose_an_event_is_found() {
    for (arrow, boxes, expected) in [
        ("->", "", Holds),
        ("~>", "", Fails),
        ("->", "queue.durability = 'memory'", Fails),
        ("->", "worker.ack = 'before'", Fails),
    ] {
        let arrows =
            format!("users -> api -> raft; api {arrow} queue: get; queue -> worker -> etcd");
        assert_verdicts(&arrows, boxes, "", &[("no message is lost", expected)]);
    }
}

#[test]
fn an_event_that_is_not_always_sent_is_not_confirmed() {
    for arrows in [
        "users -> api -> raft",
        "users -> cdn -> api -> raft; api -> clicks",
    ] {
        assert_verdicts(
            arrows,
            "clicks = 'raft'",
            LINKS,
            &[("clicks are durable", Unknown)],
        );
    }
}

#[test]
fn a_report_reads_the_events() {
    let operations = LINKS.replace("shorten", "report.reads = 'click', shorten");
    let arrows = "users -> api -> raft; api -> queue -> worker -> clicks; api -> clicks";
    let verdicts = [
        ("no stale reads", Fails),
        ("links are never stale", Holds),
        ("report shows every acknowledged click", Fails),
        ("each click counts once", Fails),
    ];
    assert_verdicts(arrows, "clicks = 'raft'", &operations, &verdicts);
}

#[test]
fn a_backlog_of_events_delays_only_their_readers() {
    let operations = LINKS.replace("shorten", "report.reads = 'click', shorten");
    let arrows = "users -> api -> raft; api -> queue -> worker -> clicks; api -> clicks";
    let graph = design_with(arrows, "clicks = 'raft', worker.nodes = 1", &operations);
    let context = CheckContext {
        catalog: Some(Catalog::built_in()),
        ..CheckContext::default()
    };
    for (read, expected) in [("report", Fails), ("redirect", Holds)] {
        let result = search_in(
            &graph,
            &format!("{read} is at most 1m stale, without failures"),
            &context,
        );
        assert_eq!(result.status, expected, "{}", explain(&result));
    }
}

#[test]
fn two_kinds_of_data_in_one_store_have_separate_keys() {
    let operations = "operations = { browse.reads = 'product', stock.writes = 'product', track.reads = 'order', buy.writes = 'order' }";
    let arrows = "users -> api; api -> raft: browse, stock, track; api -> queue: buy; queue -> worker -> raft";
    let verdicts = [
        ("browse is never stale", Holds),
        ("track is never stale", Fails),
        ("never stale", Fails),
    ];
    assert_verdicts(arrows, "", operations, &verdicts);
}

#[test]
fn each_kind_of_data_has_to_be_kept() {
    let operations =
        "operations = { browse.reads = 'product', stock.writes = 'product', buy.writes = 'order' }";
    let arrows = "users -> api -> products; api -> orders";
    let boxes = "products = 'raft', orders = { kind = 'sql', ttl = '1m' }";
    let verdicts = [
        ("a value is kept for 1h", Fails),
        ("durable", Fails),
        ("products are durable", Holds),
    ];
    assert_verdicts(arrows, boxes, operations, &verdicts);
}

#[test]
fn a_worker_that_records_its_status_can_still_skip_or_repeat_a_job() {
    let arrows = "users -> api -> raft -> queue -> worker -> raft";
    assert_verdicts(
        arrows,
        "",
        "",
        &[("at least once", Holds), ("exactly once", Fails)],
    );
    assert_verdicts(
        arrows,
        "worker.ack = 'before'",
        "",
        &[("at least once", Fails)],
    );
}

/// Checks that the load run refutes a claim about the clicks for this reason, but not one about the links.
#[track_caller]
fn assert_clicks_are_lost(path: &str, boxes: &str, reason: &str) {
    let operations = LINKS.replace("shorten", "report.reads = 'click', shorten");
    let arrows = format!("users -> api -> raft; {path}; api -> clicks");
    let graph = design_with(&arrows, &format!("clicks = 'raft', {boxes}"), &operations);
    let context = CheckContext {
        catalog: Some(Catalog::built_in()),
        ..CheckContext::default()
    };
    for (read, expected) in [("report", Fails), ("redirect", Holds)] {
        let claim = format!("{read} is eventually consistent, without failures");
        let result = search_in(&graph, &claim, &context);
        assert_eq!(result.status, expected, "{}", explain(&result));
        let why = result.example.map(|it| it.why).unwrap_or_default();
        assert_eq!(why.contains(reason), expected == Fails, "{why}");
    }
}

#[test]
fn dropped_events_never_reach_their_readers() {
    assert_clicks_are_lost(
        "api ..> worker -> clicks",
        "worker.nodes = 1",
        "are dropped",
    );
}

#[test]
fn expired_events_never_reach_their_readers() {
    assert_clicks_are_lost(
        "api -> queue -> worker -> clicks",
        "worker.nodes = 1, queue.retention = '2s'",
        "loses messages",
    );
}

#[test]
fn expired_messages_refute_only_the_claims_that_depend_on_them() {
    let context = CheckContext {
        catalog: Some(Catalog::built_in()),
        ..CheckContext::default()
    };
    let queued = "users -> api -> queue -> worker -> db";
    let beside = "users -> api -> raft; api -> queue -> worker -> db";
    let clicks = "users -> api -> raft; api -> queue -> worker -> clicks";
    let puts = "operations.put = 'put'";
    for (arrows, operations, claim, expected) in [
        (queued, puts, "durable", Fails),
        (queued, puts, "at least once", Fails),
        (beside, puts, "durable", Holds),
        (clicks, LINKS, "clicks are durable", Fails),
        (clicks, LINKS, "links are durable", Holds),
    ] {
        let last = arrows.rsplit(' ').next().unwrap();
        let boxes = format!("{last} = 'raft', worker.nodes = 1, queue.retention = '2s'");
        let graph = design_with(arrows, &boxes, operations);
        let result = search_in(&graph, &format!("{claim}, without failures"), &context);
        assert_eq!(result.status, expected, "{claim}: {}", explain(&result));
        let why = result.example.map(|it| it.why).unwrap_or_default();
        assert_eq!(why.contains("loses messages"), expected == Fails, "{why}");
    }
}

/// Returns orders that are tracked by their ID, and listed through an index with these further settings.
fn orders(index: &str) -> String {
    format!(
        "attributes = {{ id = {{}}, customer = {{}} }}
        operations.place = {{ writes = 'order', by = 'id' }}
        operations.track = {{ reads = 'order', by = 'id' }}
        operations.list = {{ reads = 'order', by = 'customer' }}
        tables.index = {{ holds = 'order', store = 'db', partition = 'customer', sort = 'id'{index} }}
        tables.orders = {{ holds = 'order', store = 'db', partition = 'id' }}"
    )
}

const FRESH_LIST: &str = "list shows every acknowledged place, without failures";

#[test]
fn a_global_index_lags_and_its_base_table_does_not() {
    assert_verdicts(
        "users -> db",
        "db = { kind = 'dynamodb', read = 'leader' }",
        &orders(""),
        &[
            (FRESH_LIST, Fails),
            (
                "track shows every acknowledged place, without failures",
                Holds,
            ),
            (
                "list shows every acknowledged place within 5s, without failures",
                Holds,
            ),
            ("monotonic reads", Fails),
            ("stores agree", Holds),
        ],
    );
}

#[test]
fn an_index_is_fresh_in_one_partition_or_in_a_transaction() {
    for (store, index) in [("db = 'sql'", ""), ("db = 'raft'", ", updates = 'atomic'")] {
        assert_verdicts("users -> db", store, &orders(index), &[(FRESH_LIST, Holds)]);
    }
}

#[test]
fn two_separate_writes_can_leave_the_tables_different() {
    let tables = orders(", updates = 'separate'");
    let verdicts = [(FRESH_LIST, Holds), ("stores agree", Fails)];
    assert_verdicts("users -> api -> db", "db = 'raft'", &tables, &verdicts);
}

#[test]
fn each_region_keeps_its_own_index_in_step() {
    assert_verdicts(
        "users -> db",
        "db = { kind = 'dynamodb', layout = 'active-active' }",
        &(orders("") + "\nregions.count = 2"),
        &[("stores agree, without failures", Holds)],
    );
}

#[test]
fn a_conditional_write_guards_only_its_own_primary_key() {
    for (key, expected) in [
        ("partition = 'code'", Holds),
        ("partition = 'owner', sort = 'code'", Unknown),
    ] {
        let data = format!(
            "attributes = {{ code = {{}}, owner = {{}} }}
            operations.shorten = {{ writes = 'link', kind = 'take', by = 'code' }}
            tables.links = {{ holds = 'link', store = 'raft', {key} }}"
        );
        assert_verdicts(
            "users -> raft",
            "",
            &data,
            &[("mutual exclusion, without failures", expected)],
        );
    }
}

#[test]
fn an_index_whose_keys_may_repeat_guards_nothing() {
    for (store, index, expected) in [
        ("postgres", "partition = 'show', sort = 'seat'", Holds),
        ("postgres", "partition = 'show'", Unknown),
        ("dynamodb", "partition = 'show', sort = 'seat'", Unknown),
    ] {
        let data = format!(
            "attributes = {{ show = {{}}, seat.values = 500, booking.grows = true }}
            operations.book = {{ writes = 'ticket', kind = 'take', by = ['show', 'seat'] }}
            tables.tickets = {{ holds = 'ticket', store = 'db', partition = 'show', sort = 'booking' }}
            tables.seats = {{ holds = 'ticket', store = 'db', {index}, updates = 'atomic' }}"
        );
        let verdicts = [("mutual exclusion, without failures", expected)];
        assert_verdicts("users -> db", &format!("db = '{store}'"), &data, &verdicts);
    }
}

#[test]
fn a_sort_key_keeps_concurrent_adds_apart() {
    for (sort, expected) in [("", Fails), (", sort = 'product'", Holds)] {
        let data = format!(
            "attributes = {{ customer = {{}}, product = {{}} }}
            operations.add = {{ writes = 'cart', kind = 'add', by = 'customer' }}
            tables.carts = {{ holds = 'cart', store = 'db', partition = 'customer'{sort} }}"
        );
        assert_verdicts(
            "users -> db",
            "db = { conflict = 'lww' }",
            &data,
            &[("durable, without failures", expected)],
        );
    }
}

#[test]
fn an_index_of_events_lags_too() {
    for (updates, expected) in [("async", Fails), ("atomic", Holds)] {
        let data = orders(&format!(", updates = '{updates}'"))
            .replace("writes = 'order'", "writes = 'payment', emits = 'order'")
            + "\ntables.payments = { holds = 'payment', store = 'db', partition = 'id' }";
        assert_verdicts(
            "users -> db",
            "db = 'raft'",
            &data,
            &[("no stale reads, without failures", expected)],
        );
    }
}
