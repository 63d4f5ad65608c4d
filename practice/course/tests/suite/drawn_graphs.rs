//! Tests that the whiteboard runs a drawing as it is drawn, and that it edits graph files without losing anything.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use kvorum_design_check::internal::run_cancelable;
use kvorum_lessons::estimate::Catalog;
use kvorum_lessons::interview::design::board;
use kvorum_lessons::interview::scenario;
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

fn call(text: &str, mut request: Value) -> Value {
    request["text"] = text.into();
    board::call(&request).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn edit(text: &str, mut request: Value) -> Value {
    request["action"] = "edit".into();
    call(text, request)
}

/// Makes the page's first edit, which changes nothing but converts an older file.
fn convert(text: &str, scenario: Option<&str>) -> Value {
    let opened = edit(text, json!({ "scenario": scenario }));
    assert_eq!(opened["text"], text, "opening a file leaves it as it is");
    let request = json!({ "scenario": scenario, "sketch": opened["sketch"] });
    let converted = edit(text, request);
    assert_eq!(converted["sketch"], opened["sketch"]);
    assert!(text_of(&converted).contains("[boxes]"));
    converted
}

fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap()
}

fn text_of(reply: &Value) -> &str {
    reply["text"].as_str().unwrap()
}

/// Draws arrows such as `client>cache`, with their boxes and one zone.
fn draw(settings: &str, arrows: &str) -> Value {
    let mut boxes = vec![json!({ "id": "zone", "kind": "zone" })];
    for id in arrows.split([' ', '>']) {
        let kind = id.split('-').next().unwrap();
        if boxes.iter().all(|it| it["id"] != id) {
            boxes.push(
                json!({ "id": id, "kind": kind, "zone": (kind == "replica").then_some("zone") }),
            );
        }
    }
    let arrows = arrows.split(' ').filter_map(|it| it.split_once('>'));
    let arrows = Vec::from_iter(arrows.map(|(from, to)| json!({ "from": from, "to": to })));
    call(
        settings,
        json!({ "sandbox": "edit", "board": { "boxes": boxes, "arrows": arrows } }),
    )
}

/// Returns the arrows that requests follow, in alphabetical order.
fn followed_arrows(reply: &Value) -> String {
    assert_eq!(reply["problems"], json!([]), "{}", text_of(reply));
    let steps = list(&reply["reading"]["operations"])
        .iter()
        .flat_map(|it| list(&it["steps"]));
    let arrows = steps
        .flat_map(|it| list(&it["arrows"]))
        .map(|it| format!("{}>{}", it[0], it[1]).replace('"', ""));
    Vec::from_iter(std::collections::BTreeSet::from_iter(arrows)).join(" ")
}

#[test]
fn requests_follow_the_drawn_arrows_before_and_after_conversion() {
    #[rustfmt::skip]
    let cases = [
        ("", "client>coordinator coordinator>replica-1 coordinator>replica-2 replica-2>coordinator coordinator>client", "client>coordinator coordinator>store"),
        ("", "partition client>coordinator coordinator>replica-1 coordinator>replica-2", "client>coordinator coordinator>store"),
        ("", "client>cache cache>partition partition>replica", "cache>store client>cache"),
        ("", "client>cache client>partition partition>cache partition>replica", "client>cache client>store"),
        ("", "client>box box>partition partition>box partition>replica", "box>store client>box"),
        ("", "client>cache client>replica client-2>replica", "client-2>store client>cache client>store"),
        ("architecture = 'raft'", "client>cache client>partition partition>replica partition>stream stream>index stream>cache", "client>cache client>store store>cache"),
        ("architecture = 'raft'", "client>balancer balancer>replica client>transactions transactions>replica", "balancer>store client>balancer"),
        ("[coordinator]", "client>balancer balancer>coordinator coordinator>cache cache>coordinator coordinator>replica", "balancer>store client>balancer client>cache"),
    ];
    for (settings, drawn, followed) in cases {
        for scenario in ["", "scenario = 'kv'\n"] {
            let reply = draw(&format!("{scenario}{settings}"), drawn);
            assert_eq!(followed_arrows(&reply), followed, "{drawn}");
            let converted = convert(text_of(&reply), None);
            assert_eq!(followed_arrows(&converted), followed, "{drawn}");
        }
    }
}

#[test]
fn a_converted_reference_design_keeps_its_reading_and_is_ready_for_its_interview() {
    for scenario in scenario::all() {
        for sample in &scenario.designs {
            let text =
                crate::older_designs::older_text(&scenario.id, &sample.id).unwrap_or(sample.text);
            let mut before = call(text, json!({ "scenario": scenario.id }));
            let mut after = convert(text, Some(&scenario.id));
            assert_eq!(after["problems"], json!([]), "{}", text_of(&after));
            // The reading of an older file lacks the fields that only pages use.
            for reply in [&mut before, &mut after] {
                for operation in reply["reading"]["operations"].as_array_mut().unwrap() {
                    let fields = operation.as_object_mut().unwrap();
                    fields.retain(|name, _| {
                        !["name", "fraction", "percent"].contains(&name.as_str())
                    });
                }
            }
            assert_eq!(after["reading"], before["reading"], "{}", text_of(&after));
        }
    }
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

#[test]
fn an_older_drawing_keeps_its_notes_labels_and_positions() {
    let text = r#"# Mine.
zones = 1
replication = 1
[board]
version = 2
boxes = [
  { id = "client", kind = "client", label = "Shoppers", at = [5, 6] },
  { id = "partition", kind = "partition", label = "Carts", at = [7, 300] },
  { id = "zone", kind = "zone" },
  { id = "replica", kind = "replica", zone = "zone" },
  { id = "note", kind = "note", label = "100M users", at = [400, 0] },
  { id = "box", kind = "box", label = "Billing" },
]
arrows = [{ from = "client", to = "partition", label = "HTTPS" }, { from = "partition", to = "replica" }]
"#;
    let converted = convert(text, None);
    for part in [
        "# Mine.",
        "Shoppers",
        "Carts",
        "100M users",
        "Billing",
        "HTTPS",
        "[5, 6]",
        "[7, 300]",
    ] {
        assert!(
            text_of(&converted).contains(part),
            "{part} in {}",
            text_of(&converted)
        );
    }
}

fn check(text: &str, claim: &str) -> Value {
    call(text, json!({ "action": "check", "claim": claim }))["finding"].take()
}

#[test]
fn a_claim_is_checked_by_its_own_words_and_its_cure_can_be_applied() {
    let text = format!("claims = ['durable', 'exactly once']\n{GRAPH}");
    let failed = check(&text, "exactly once");
    assert_eq!(failed["status"], "fell");
    let fixed = edit(&text, json!({ "fix": failed["cure"]["changes"] }));
    assert_eq!(check(text_of(&fixed), "exactly once")["status"], "held");

    let stale = "scenario = 'kv'\nclaims = ['durable', 'get shows every acknowledged put']\n\
        arrows = ['user -> db']\n[boxes]\nuser = {}\ndb = { read = 1, write = 1 }\n";
    for claim in ["durable", "get shows every acknowledged put"] {
        assert_eq!(check(stale, claim)["claim"], claim);
    }
    let missing = json!({ "action": "check", "text": text, "claim": "ordered" });
    assert!(board::call(&missing).unwrap_err().contains("no such claim"));
    for (request, message) in [
        (json!({ "action": "prove" }), "no action \"prove\""),
        (json!({ "action": "load" }), "missing field `text`"),
    ] {
        assert!(board::call(&request).unwrap_err().contains(message));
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
    assert_eq!(failed["status"], "fell");
    let fixed = edit(&text, json!({ "fix": failed["cure"]["changes"] }));
    let fixed = text_of(&fixed);
    assert!(fixed.contains("db -> index"), "{fixed}");
    assert_eq!(check(fixed, claim)["status"], "held");
}

#[test]
fn a_canceled_search_stops_early_and_gives_no_verdict() {
    let text = "scenario = 'kv'\nclaims = ['no acknowledged put is lost']\n\
        arrows = ['user -> api -> db']\n[boxes]\nuser = {}\napi = {}\ndb = 'raft'\n";
    let design = board::RunnableDesign::parse(text, Catalog::built_in()).unwrap();
    let count_runs = |cancels: bool| {
        let (flag, mut runs) = (Arc::new(AtomicBool::new(false)), 0);
        let finding = run_cancelable(&flag, || {
            design.test_claim(0, &mut |_| {
                runs += 1;
                flag.store(cancels, Ordering::Relaxed);
            })
        });
        assert_eq!(finding.is_none(), cancels);
        runs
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
