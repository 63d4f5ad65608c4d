//! `kvorum design` reads Mermaid and Excalidraw, and converts between formats.

use serde_json::Value;

use crate::command::Place;
use crate::design_review::decide;

const FLOWCHART: &str = "graph LR\n  u[Users] --> m[Mystery] --> d[(Postgres)]\n";

#[test]
fn a_flowchart_is_reviewed_and_its_guesses_are_shown() {
    let asked = Place::new()
        .feed(&["design", "-", "--questions"], FLOWCHART)
        .ends_with(0)
        .says("sql           d (\"Postgres\")")
        .says("box?");
    assert!(
        asked.out.starts_with("Imported from Mermaid"),
        "{}",
        asked.out
    );
    let options = format!("design -{}", decide(FLOWCHART, ""));
    let arguments = Vec::from_iter(options.split(' '));
    let ran = Place::new().feed(&arguments, FLOWCHART).ends_with(0);
    let ran = ran
        .says("assumed  Mystery: kind = service")
        .says("--save")
        .says("There is no bill");
    assert!(
        ran.out.lines().all(|it| it.chars().count() <= 80),
        "{}",
        ran.out
    );
}

#[test]
fn a_json_report_has_the_guesses_for_an_excalidraw_scene() {
    let scene = r#"{ "type": "excalidraw", "elements": [
        { "type": "text", "text": "Users", "x": 0, "y": 0, "width": 60, "height": 20 },
        { "type": "text", "text": "User DB", "x": 300, "y": 0, "width": 60, "height": 20 },
        { "type": "arrow", "x": 70, "y": 10, "points": [[0, 0], [220, 0]] }] }"#;
    let ran = Place::new()
        .feed(&["design", "-", "--json"], scene)
        .ends_with(0);
    let report: Value = serde_json::from_str(&ran.out).unwrap();
    assert_eq!(report["import"]["guesses"][1]["kind"], "store");
}

#[test]
fn a_corrected_guess_survives_a_trip_through_mermaid() {
    let place = Place::new();
    place
        .feed(&["design", "-", "--save", "a.toml"], FLOWCHART)
        .ends_with(0);
    let corrected = place.read("a.toml").replace("\"box\"", "\"gateway\"");
    place.write("a.toml", &corrected);
    place
        .run(&["design", "a.toml", "--save", "b.md"])
        .ends_with(0);
    place
        .run(&["design", "b.md", "--save", "c.toml"])
        .ends_with(0);
    assert!(corrected.contains("gateway"));
    assert_eq!(place.read("c.toml"), corrected);
    for (name, advice) in [("a.toml", "already exists"), ("a.png", "end the name with")] {
        place
            .run(&["design", "b.md", "--save", name])
            .ends_with(2)
            .complains(advice);
    }
}

#[test]
fn a_drawing_that_cannot_run_can_still_be_saved() {
    let (place, text) = (Place::new(), "graph LR\nusers\nc --> a");
    place
        .feed(&["design", "-"], text)
        .ends_with(2)
        .complains("--save")
        .complains("go nowhere");
    place
        .feed(&["design", "-", "--save", "a.toml"], text)
        .ends_with(0)
        .says("can't run yet");
    assert!(place.read("a.toml").contains("c -> a"));
}

#[test]
fn an_oversized_drawing_is_rejected() {
    let place = Place::new();
    place.write("big.excalidraw", " ".repeat(9 << 20));
    place
        .run(&["design", "big.excalidraw"])
        .ends_with(2)
        .complains("limit of 8 MiB");
}

#[test]
fn the_fix_for_an_older_file_can_be_followed() {
    let place = Place::new();
    let file = "scenario = 'kv'\nclaims = ['no acknowledged put is lost']\narchitecture = 'primary'\nzones = 3\n";
    place.write("old.toml", file);
    let report = |name| {
        let out = place.run(&["design", name]).ends_with(1).out;
        Vec::from_iter(out.split_whitespace()).join(" ")
    };
    let old = report("old.toml");
    assert!(
        old.contains("add --save new.toml") && !old.contains("minreplicas"),
        "{old}"
    );
    place
        .run(&["design", "old.toml", "--save", "new.toml"])
        .ends_with(0);
    assert!(place.read("new.toml").contains("[boxes]"));
    assert_eq!(place.read("old.toml"), file);
    let new = report("new.toml");
    let claims = new.split(" Load (").next().unwrap();
    assert!(
        old.starts_with(claims) && !new.contains("older format"),
        "{new}"
    );
}
