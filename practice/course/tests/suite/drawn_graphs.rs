//! Tests that the whiteboard edits design files without losing anything, and checks their claims.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::board;
use kvorum_course::interview::scenario;
use kvorum_design_check::{CheckEffort, run_cancelable};
use serde_json::{Value, json};

const GRAPH: &str = r#"# Counts views.
arrows = ["viewers -> api -> events", "counter -> events", "counter -> db", "api -> db"]

[workload]
events = ["1s: fail db", "2s: fail counter node 1"]

[boxes]
viewers = "client"
api = { kind = "service", nodes = 12 } # Sized for the peak.
events = "kafka"
counter = "worker"

[boxes.db]
kind = "raft"
"#;

pub(crate) fn call(name: &str, text: &str, mut request: Value) -> Value {
    request["text"] = text.into();
    board::call(name, &request).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

pub(crate) fn edit(text: &str, request: Value) -> Value {
    call("edit", text, request)
}

pub(crate) fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap()
}

pub(crate) fn text_of(reply: &Value) -> &str {
    reply["text"].as_str().unwrap()
}

#[test]
fn an_edit_to_a_graph_file_changes_only_its_own_entries() {
    let mut graph = edit(GRAPH, json!({}))["sketch"].take();
    assert_eq!(edit(GRAPH, json!({ "sketch": graph }))["text"], GRAPH);
    graph["boxes"][1]["settings"]["nodes"] = "24".into();
    graph["boxes"][4]["kind"] = "sql".into();
    assert_eq!(
        edit(GRAPH, json!({ "sketch": graph }))["text"],
        GRAPH.replace("12", "24").replace("raft", "sql")
    );

    graph["boxes"][0]["at"] = json!([-300, 8]);
    graph["boxes"].as_array_mut().unwrap().remove(3);
    graph["arrows"]
        .as_array_mut()
        .unwrap()
        .retain(|it| it["from"] != "counter");
    let reply = edit(GRAPH, json!({ "sketch": graph }));
    graph["events"] = json!(["1s: fail db"]);
    assert_eq!((&reply["sketch"], &reply["problems"]), (&graph, &json!([])));
}

#[test]
fn positions_and_notes_are_saved_but_start_no_new_run() {
    let before = edit(GRAPH, json!({}));
    let mut sketch = before["sketch"].clone();
    sketch["boxes"][0]["at"] = json!([40, -7]);
    sketch["notes"] = json!([{ "text": "Two \"lines\"\n[boxes] # here", "at": [1, 2] }]);
    let moved = edit(GRAPH, json!({ "sketch": sketch }));
    assert_eq!(moved["sketch"], sketch);
    assert_eq!(moved["run_text"], before["run_text"]);

    sketch["workload"]["rate"] = "2k".into();
    sketch["claims"] = json!(["durable"]);
    let changed = edit(text_of(&moved), json!({ "sketch": sketch }));
    assert_eq!(
        (&changed["sketch"], &changed["rate"]),
        (&sketch, &json!(2000.0))
    );
    assert_ne!(changed["run_text"], before["run_text"]);
}

fn check(text: &str, claim: &str) -> Value {
    call("check", text, json!({ "claim": claim }))["finding"].take()
}

#[test]
fn a_claim_is_checked_by_its_own_words_and_its_cure_can_be_applied() {
    // Kafka's own durability differs from the generic queue's, so no fix could be verified under its name.
    let graph = GRAPH.replace("\"kafka\"", "\"queue\"");
    let text = format!("claims = ['durable', 'exactly once']\n{graph}");
    let failed = check(&text, "exactly once");
    assert_eq!(failed["status"], "fails");
    let fixed = edit(&text, json!({ "fix": failed["fix"]["changes"] }));
    assert_eq!(check(text_of(&fixed), "exactly once")["status"], "holds");

    let stale = "scenario = 'kv'\nclaims = ['durable', 'get shows every acknowledged put']\n\
        arrows = ['user -> db']\n[boxes]\nuser = {}\ndb = { read = 1, write = 1 }\n";
    for claim in ["durable", "get shows every acknowledged put"] {
        assert_eq!(check(stale, claim)["claim"], claim);
    }
    let missing = json!({ "text": text, "claim": "ordered" });
    assert!(
        board::call("check", &missing)
            .unwrap_err()
            .contains("no such claim")
    );
    for (name, message) in [
        ("prove", "unknown call board/prove"),
        ("load", "missing field `text`"),
    ] {
        assert!(board::call(name, &json!({})).unwrap_err().contains(message));
    }
}

#[test]
fn a_cure_that_reroutes_an_arrow_can_be_applied() {
    let claim = "eventually consistent";
    let text = format!(
        "claims = ['{claim}']\narrows = ['user -> api -> db', 'api -> index']\n\
        [boxes]\nuser = {{}}\napi = {{}}\ndb = 'raft'\nindex = 'raft'\n"
    );
    let failed = check(&text, claim);
    assert_eq!(failed["status"], "fails");
    let fixed = edit(&text, json!({ "fix": failed["fix"]["changes"] }));
    let fixed = text_of(&fixed);
    assert!(fixed.contains("db -> index"), "{fixed}");
    assert_eq!(check(fixed, claim)["status"], "holds");
}

#[test]
fn a_canceled_search_stops_early_and_gives_no_verdict() {
    let text = "scenario = 'kv'\nclaims = ['no acknowledged put is lost']\n\
        arrows = ['user -> api -> db']\n[boxes]\nuser = {}\napi = {}\ndb = 'raft'\n";
    let design = board::RunnableDesign::parse(text, Catalog::built_in()).unwrap();
    let count_runs = |cancels: bool| {
        let (flag, runs) = (Arc::new(AtomicBool::new(false)), AtomicU32::new(0));
        let observer = board::CheckObserver {
            progress: &|_| {
                runs.fetch_add(1, Ordering::Relaxed);
                flag.store(cancels, Ordering::Relaxed);
            },
            ..board::CheckObserver::NONE
        };
        let finding = run_cancelable(&flag, || {
            design.test_claim_with(0, &CheckEffort::default(), observer)
        });
        assert_eq!(finding.is_none(), cancels);
        runs.into_inner()
    };
    let (canceled, whole) = (count_runs(true), count_runs(false));
    assert!(canceled <= 3 && whole > 30, "{canceled} and {whole} runs");
}

#[test]
fn an_invalid_graph_is_still_drawn_and_its_error_names_the_box() {
    for (old, new, id) in [
        ("\"kafka\"", "\"abacus\"", "events"),
        ("api -> db", "api -> nowhere", "api"),
        ("counter -> events", "events -> counter -> api", "counter"),
        ("nodes = 12", "hardware = 'tape'", "api"),
    ] {
        let reply = edit(&GRAPH.replace(old, new), json!({}));
        assert_eq!(reply["problems"][0]["box"], id, "{}", reply["problems"]);
        assert_eq!(list(&reply["sketch"]["boxes"]).len(), 5);
    }
}

#[test]
fn a_new_board_is_empty_and_says_what_to_draw_first() {
    let ids = scenario::all().iter().map(|it| Some(&it.id));
    for id in ids.chain([None]) {
        let reply = edit("", json!({ "scenario": id }));
        assert_eq!(
            (&reply["sketch"]["boxes"], &reply["ready"]),
            (&json!([]), &json!(false)),
            "{id:?}"
        );
        let first = reply["problems"][0]["message"].as_str().unwrap();
        assert!(first.contains("add a client"), "{first}");
        assert_eq!(edit(text_of(&reply), json!({ "scenario": id })), reply);
        for claim in list(&reply["claims"]) {
            assert_eq!(claim["chosen"], false);
            assert!(
                !claim["about"].as_str().unwrap().contains("doesn't know"),
                "{claim}"
            );
        }
    }
}

#[test]
fn a_file_without_boxes_opens_as_an_empty_board_and_keeps_its_text() {
    for text in ["# Mine.\n", "title = 'Mine'\n", "[workload]\nrate = '7k'\n"] {
        let mut sketch = edit(text, json!({}))["sketch"].take();
        assert_eq!(sketch["boxes"], json!([]), "{text}");
        sketch["boxes"] = json!([{ "id": "users", "kind": "client", "settings": {}, "at": null }]);
        let drawn = edit(text, json!({ "sketch": sketch }));
        assert_eq!(drawn["sketch"], sketch);
        assert!(text_of(&drawn).contains(text.trim()), "{drawn}");
    }
}

#[test]
fn bad_input_is_reported_and_the_text_is_kept() {
    let good = "scenario = 'cart'\narrows = ['users -> db']\n[boxes]\nusers = 'client'\ndb = { zones = 3 }\n";
    for (text, wanted) in [
        (good.replace("zones = 3", "zones = = 3"), "extra"),
        (good.replace("cart", "locks"), "set scenario = \"cart\""),
        (good.replace("zones = 3", "zones = 4000000000"), "zones"),
        (format!("{good}#{}", "x".repeat(70_000)), "at most 64 KiB"),
    ] {
        let reply = edit(&text, json!({ "scenario": "cart" }));
        assert_eq!((text_of(&reply), &reply["ready"]), (&*text, &json!(false)));
        let message = reply["problems"][0]["message"].as_str().unwrap();
        assert!(message.contains(wanted), "{message}");
    }
    let fix = json!([{ "key": "boxes.db.nodes", "value": "9" }]);
    for (request, wanted) in [
        (json!(3), "not valid"),
        (json!({ "scenario": "shop" }), "use one of"),
        (
            json!({ "text": "[", "fix": fix }),
            "fix the design file first",
        ),
    ] {
        let error = board::call("edit", &request).unwrap_err();
        assert!(error.contains(wanted), "{error}");
    }
}
