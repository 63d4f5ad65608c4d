//! A store's parts reach the command, the whiteboard and the interview.

use kvorum_course::interview::design::Design;
use kvorum_course::interview::design::board;
use kvorum_course::interview::scenario;
use kvorum_design::DesignDrawing;
use kvorum_design_scenarios::design::graph::with_scenario_operations;
use serde_json::{Value, json};

use crate::command::Place;

const STORE: &str = "arrows = ['users -> db']\n[boxes.users]\n[boxes.db]\n";

#[test]
fn the_report_lists_the_parts_with_their_prices_and_notes() {
    let place = Place::new();
    place.write(
        "store.toml",
        format!("{STORE}parts = ['WAL', 'anti-entropy']"),
    );
    place
        .run(&["design", "store.toml"])
        .says("Price: Every write waits for an fsync.")
        .says("The part 'merkle trees' has nothing to do");
    let reply: Value =
        serde_json::from_str(&place.run(&["design", "store.toml", "--json"]).out).unwrap();
    assert_eq!(
        reply["design"]["boxes"][1]["parts"],
        json!(["write-ahead log", "merkle trees"])
    );
}

#[test]
fn an_edit_on_the_whiteboard_keeps_the_parts_and_states_the_version() {
    for list in ["[]", "[\"ring\", \"B-tree\"]"] {
        let text = format!("scenario = 'kv'\n{STORE}parts = {list}");
        let mut view = board::call("edit", &json!({ "text": text })).unwrap();
        view["sketch"]["boxes"][1]["settings"]["nodes"] = "4".into();
        let edited =
            board::call("edit", &json!({ "text": text, "sketch": view["sketch"] })).unwrap();
        let saved = edited["text"].as_str().unwrap();
        assert!(
            saved.contains(list) && saved.contains("version = 2"),
            "{saved}"
        );
        assert_eq!(Design::read(saved).unwrap().store().options.replication, 1);
    }
}

#[test]
fn a_store_opens_in_every_scenario() {
    for each in scenario::all() {
        let given = String::from_iter(
            each.given
                .iter()
                .map(|(name, value)| format!("{name} = '{value}'\n")),
        );
        let text = format!("scenario = '{}'\n{STORE}{given}", each.id);
        let mut drawing = DesignDrawing::parse(&text).unwrap();
        with_scenario_operations(&mut drawing, |it| it.open_store("db")).unwrap();
        let [closed, open] = [text, drawing.to_toml()].map(|it| Design::read(&it).unwrap());
        assert_eq!(
            open.store().setting("conflict"),
            closed.store().setting("conflict"),
            "{}",
            each.id
        );
    }
}
