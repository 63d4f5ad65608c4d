//! An operation goes only where its data is.

use kvorum_design::{DesignDrawing, DesignGraph, DrawingError, guess_kind};

const LINKS: &str = "operations = { redirect = { reads = 'link', emits = 'click' }, shorten = { writes = 'link', kind = 'take' }, disable.writes = 'link' }";
const SHOP: &str =
    "operations = { browse.reads = 'product', stock.writes = 'product', buy.writes = 'order' }";

/// Reads arrows that are separated by semicolons. A box without an entry gets the kind that its ID suggests.
fn draw(arrows: &str, rest: &str) -> Result<DesignGraph, DrawingError> {
    let arrows = Vec::from_iter(arrows.split(';'));
    let mut drawing = DesignDrawing::parse(&format!("arrows = {arrows:?}\n{rest}"))?;
    for id in drawing
        .arrows
        .clone()
        .into_iter()
        .flat_map(|it| [it.from, it.to])
    {
        if drawing.box_index(&id).is_none() {
            drawing.add_box(&id, guess_kind(&id).map_or("service", |it| &it.name), &[]);
        }
    }
    drawing.read()
}

/// Checks the boxes behind the API that each operation reaches.
#[track_caller]
fn assert_paths(arrows: &str, rest: &str, expected: &[&str]) {
    let graph = draw(&format!("users -> api; {arrows}"), rest).expect(arrows);
    let path = |operation| {
        let reached = graph.reached_boxes(operation).into_iter().skip(1);
        let mut ids = Vec::from_iter(reached.map(|it| graph.boxes[it].id.as_str()));
        ids.sort_unstable();
        ids.join(" ")
    };
    assert_eq!(
        Vec::from_iter((0..graph.operations.len()).map(path)),
        expected,
        "{arrows}"
    );
}

#[test]
fn only_a_new_item_needs_an_id() {
    assert_paths(
        "api -> db; api -> keygen -> sql",
        LINKS,
        &["db", "db keygen sql", "db"],
    );
    assert_paths(
        "api -> db; api -> id-generator",
        "",
        &["db", "db id-generator"],
    );
    assert_paths("api -> db; api -> keygen: get", "", &["db keygen", "db"]);
}

#[test]
fn each_kind_of_data_goes_to_its_own_store() {
    assert_paths(
        "api -> products-db; api -> orders-db",
        SHOP,
        &["products-db", "products-db", "orders-db"],
    );
    assert_paths(
        "api -> db; api -> orders-db: writes",
        SHOP,
        &["db", "db", "orders-db"],
    );
    let stated = format!("{SHOP}\nboxes.sql.holds = 'order'");
    assert_paths(
        "api -> a -> db; a -> cache; api -> b -> sql",
        &stated,
        &["a cache db", "a cache db", "b sql"],
    );
    assert_paths("api -> db; api -> user-db", LINKS, &["db", "db", "db"]);
}

#[test]
fn a_read_goes_to_the_table_that_fits_it() {
    let rest = "attributes = { id = {}, email = {} }
        operations = { get = { reads = 'user', by = 'id' }, find = { reads = 'user', by = 'email' }, put.writes = 'user' }
        tables.main = { holds = 'user', store = 'db', partition = 'id' }
        tables.emails = { holds = 'user', store = 'sql', partition = 'email' }";
    assert_paths(
        "api -> db -> sql; api -> sql; api -> raft",
        rest,
        &["db", "sql", "db sql"],
    );
    let error = draw("users -> db; users -> sql: find", rest).unwrap_err();
    assert!(
        error.message.contains("'user', but put doesn't reach it"),
        "{error}"
    );
}

#[test]
fn an_event_reaches_only_its_own_consumers() {
    let arrows = "api -> db; api -> kafka -> analytics-worker -> sql; kafka -> indexer -> index";
    let written = "db index indexer kafka";
    assert_paths(
        arrows,
        LINKS,
        &["analytics-worker db kafka sql", written, written],
    );
    assert_paths(
        "api -> db; api -> clicks-db",
        LINKS,
        &["clicks-db db", "db", "db"],
    );
}

#[test]
fn archives_and_monitoring_serve_no_reads() {
    assert_paths(
        "api -> db; api -> archive-store; api -> prometheus",
        "",
        &["db", "archive-store db"],
    );
    assert_paths("api -> db -> worker -> datadog", "", &["db", "db worker"]);
    assert_paths(
        "api -> db; api -> sql",
        "boxes.sql.holds = 'other'",
        &["db", "db"],
    );
}

#[test]
fn a_guess_is_shown_and_can_be_overruled() {
    let arrows = "api -> db; api -> stats-db";
    let notes = draw(arrows, "").unwrap().notes.concat();
    assert!(
        notes.contains("assumes") && notes.contains("stats-db has analytics"),
        "{notes}"
    );
    assert_paths(
        arrows,
        "boxes.stats-db = { kind = 'db', holds = 'all' }",
        &["db stats-db"; 2],
    );
    assert_paths(
        "api ~> user-cache; api -> db: writes",
        LINKS,
        &["user-cache", "db user-cache", "db user-cache"],
    );
    assert_paths(
        "api -> click-api -> links-db; click-api -> cache",
        LINKS,
        &["cache click-api links-db"; 3],
    );
    assert_paths("api -> monitoring-db", "", &["monitoring-db"; 2]);
    assert_paths("api -> clicks-db", LINKS, &["clicks-db"; 3]);
}

#[test]
fn a_status_is_written_back_once() {
    for arrows in [
        "users -> api -> db -> scheduler -> queue -> worker -> db",
        "users -> api -> db -> worker; worker -> db: mark as done",
        "users -> api -> db; api -> queue -> worker; worker -> db: update status",
    ] {
        let put = draw(arrows, "")
            .unwrap()
            .reading()
            .operations
            .remove(1)
            .steps;
        assert!(put[1].0.starts_with("api writes to db"), "{put:?}");
        assert_eq!(put.last().unwrap().0, "worker records the status in db.");
    }
}

#[test]
fn data_without_a_home_is_named() {
    for (holds, advice) in [
        ("product", "buy reaches no box that holds 'order'"),
        ("ordr", "did you mean 'order'?"),
    ] {
        let error = draw(
            "users -> db",
            &format!("{SHOP}\nboxes.db.holds = '{holds}'"),
        )
        .unwrap_err();
        assert!(error.message.contains(advice), "{error}");
    }
}
