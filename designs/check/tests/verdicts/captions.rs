//! A replay has to make sense to the author of the drawing.

use kvorum_design::DesignGraph;
use kvorum_design_check::{CheckContext, CheckResult, Experiment, MoveKind, StoreMove};
use kvorum_estimator::Catalog;

use crate::{design, design_with, explain, search, search_in};

fn primary_with_two_replicas(arrows: &str, settings: &str) -> DesignGraph {
    let boxes = format!(
        "a = {{ kind = 'sql', label = 'Alpha', replication = 3, {settings} }}, \
         b = {{ kind = 'replica', label = 'Beta' }}, c = {{ kind = 'replica', label = 'Gamma' }}"
    );
    design(&format!("users -> api; {arrows}; a -> b; a -> c"), &boxes)
}

/// Returns the boxes that are highlighted for the first caption with these words.
#[track_caller]
fn told<'a>(run: &'a CheckResult, words: &str) -> &'a [String] {
    let step = run.steps.iter().find(|it| it.caption.contains(words));
    &step
        .unwrap_or_else(|| panic!("{words}: {}", explain(run)))
        .boxes
}

#[test]
fn a_drawn_replica_takes_over_in_a_store_with_undrawn_nodes() {
    let graph = primary_with_two_replicas(
        "api -> a",
        "nodes = 18, partitions = 1024, write = 'quorum'",
    );
    let run = search(&graph, "durable");
    let (cut_off, promoted) = (
        told(&run, "Alpha was the primary"),
        told(&run, "becomes the primary"),
    );
    let mut all = [cut_off, promoted].concat();
    all.sort();
    assert_eq!(all, ["a", "b", "c"], "{}", explain(&run));
    assert!(!explain(&run).contains("Alpha #"), "{}", explain(&run));
}

#[test]
fn an_undrawn_node_has_no_drawn_name_or_box() {
    let boxes = "a = { kind = 'node' }, b = { kind = 'node' }, c = { kind = 'node' }, \
                 db = { kind = 'store', nodes = 9, sloppy = true }";
    let run = search(
        &design("users -> db -> a; db -> b; db -> c", boxes),
        "no stale reads",
    );
    for step in run
        .steps
        .iter()
        .filter(|it| it.caption.starts_with("Undrawn") && it.kind == "step")
    {
        assert!(step.boxes == ["users"] && !step.arrow, "{step:?}");
    }
    told(&run, "Undrawn node n");
}

#[test]
fn the_drawn_primary_answers_the_requests_that_need_it() {
    let graph = primary_with_two_replicas("api -> a; api -> cache", "read = 'leader'");
    let run = search(&graph, "at most 1s stale, without failures");
    assert_eq!(told(&run, "Alpha returns v1."), ["api", "a"]);
    assert_eq!(told(&run, "Alpha acknowledges v2."), ["api", "a"]);
}

#[test]
fn a_replica_read_at_the_primary_is_explained() {
    let graph = primary_with_two_replicas("api -> a", "read = 'replica'");
    told(
        &search(&graph, "monotonic reads"),
        "which shares the reads with its replicas in this model, returns v2",
    );
}

#[test]
fn a_server_number_stays_apart_from_a_number_in_the_label() {
    let graph = design("users -> api -> sql", "api.label = 'API 1'");
    told(&search(&graph, "durable"), "API 1 instance #");
}

#[test]
fn a_copy_between_stores_is_no_second_acknowledgment() {
    let graph = design("users -> sql -> raft", "");
    told(
        &search(&graph, "stores agree"),
        "stores a background copy of v2 from sql",
    );
}

#[test]
fn a_request_is_named_after_its_operation() {
    let graph = design_with(
        "users -> db",
        "db.conflict = 'lww'",
        "operations = { shorten = 'take' }",
    );
    let run = search(&graph, "two clients cannot both shorten");
    told(&run, "sends shorten request 1.");
    told(&run, "has already claimed the same key");
    let graph = design_with(
        "users -> api -> raft",
        "",
        "operations = { send = 'count' }",
    );
    told(&search(&graph, "exactly once"), "makes send request");
}

#[test]
fn an_operation_without_errors_gets_no_percentage() {
    let graph = design_with(
        "users -> api: get; users -> slow: put; api -> raft; slow -> raft",
        "slow = { kind = 'api', timeout = '1ms' }",
        "workload = { rate = 100, duration = '5s' }",
    );
    let context = CheckContext {
        catalog: Some(Catalog::built_in()),
        ..CheckContext::default()
    };
    let run = search_in(&graph, "available, without failures", &context);
    let why = run.example.as_ref().map_or("", |it| &it.why);
    assert!(
        why.contains("none of the get requests fail"),
        "{why} {}",
        explain(&run)
    );
}

/// Returns the captions of some moves, each on the node at a position among the key's replicas.
fn play(settings: &str, moves: &[(MoveKind, usize)]) -> Vec<String> {
    let script = format!(
        "cluster nodes=6 zones=3 repair=off hintwindow=10m {settings}\nput cart milk as $c\nrun 1s"
    );
    let mut experiment = Experiment::start(&script, ["put", ""]).expect(settings);
    let replicas = experiment.cluster().owners(b"cart");
    for &(kind, replica) in moves {
        let wanted = StoreMove {
            kind,
            node: kind.has_node().then_some(replicas[replica].0),
            other: None,
            key: None,
            value: (kind == MoveKind::Put).then(|| "eggs".to_owned()),
        };
        experiment.play(&wanted).expect(settings);
    }
    Vec::from_iter(experiment.moves().iter().map(|it| it.caption.clone()))
}

#[test]
fn an_experiment_tells_what_became_of_a_hint_and_who_served_a_read() {
    use MoveKind::{Crash, Day, Get, Put, Wait, Zone};
    let late = play("", &[(Crash, 2), (Day, 0), (Put, 0)]);
    assert!(late[2].contains("outlasted the hint window"), "{late:?}");
    for (grace, expires) in [("grace=1m", true), ("grace=10d", false)] {
        let early = play(grace, &[(Crash, 2), (Wait, 0), (Put, 0), (Day, 0)]);
        assert!(early[2].contains("keeps a hint"), "{early:?}");
        assert_eq!(early[3].contains("expires"), expires, "{early:?}");
    }
    let read = play("sloppy=on", &[(Zone, 0), (Get, 0)]);
    assert!(read[1].contains("and the fallback node"), "{read:?}");
}

#[test]
fn a_second_zone_cut_leaves_the_first_in_place() {
    use MoveKind::{Heal, Put, Zone};
    let cut = play("", &[(Zone, 2), (Zone, 0), (Put, 2), (Put, 1)]);
    let confirms = |caption: &String| caption.contains("which meets W = 2");
    assert!(!cut.iter().any(confirms), "{cut:?}");
    let healed = play("", &[(Zone, 2), (Heal, 0), (Zone, 0), (Put, 2)]);
    assert!(confirms(&healed[3]), "{healed:?}");
}

#[test]
fn a_counterexample_names_the_replicas_that_gave_each_answer() {
    let store = "db = { kind = 'store', parts = ['wal', 'replication', 'zones'] }";
    let run = search(&design("users -> db", store), "eventually consistent");
    told(&run, "confirmed it, which meets W = 1.");
    told(&run, "One reply meets R = 1: n");
    assert!(!run.example.unwrap().why.contains("meets"));
}
