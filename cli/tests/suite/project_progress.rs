//! Tests that the project's checks reach the progress database, the study plan and the player.

use serde_json::Value;

use crate::command::Place;

fn report(place: &Place, words: &[&str]) -> Value {
    serde_json::from_str(&place.run(&[words, &["--json"]].concat()).ends_with(0).out).unwrap()
}

/// Returns the project's attempts in an export.
fn attempts(place: &Place) -> Vec<Value> {
    let export = place.run(&["progress", "export"]).ends_with(0).out;
    let lines = export
        .lines()
        .filter(|line| line.contains(r#""item":"project-"#));
    lines
        .map(|line| serde_json::from_str::<Value>(line).unwrap()["attempt"].clone())
        .collect()
}

#[test]
fn checks_are_recorded_once_and_survive_an_export() {
    let place = Place::new();
    place.run(&["project", "start"]).ends_with(0);
    place
        .run(&["project", "play", "--html", "run.html"])
        .ends_with(2);
    place.run(&["project", "hint", "1"]).ends_with(0);
    for _ in 0..2 {
        place
            .run(&["project", "check"])
            .ends_with(1)
            .says("project play");
    }
    let failed = attempts(&place);
    assert_eq!(failed.len(), 1);
    assert_eq!(failed[0]["right"], false);
    assert_eq!(failed[0]["hints"], 1);
    place
        .run(&["project", "play", "--html", "run.html"])
        .ends_with(0);
    assert!(
        std::fs::read_to_string(place.path("run.html"))
            .unwrap()
            .contains("error 10")
    );

    let reference = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../practice/project/languages/python/reference"
    );
    for file in std::fs::read_dir(reference)
        .unwrap()
        .flatten()
        .filter(|it| it.path().is_file())
    {
        std::fs::copy(
            file.path(),
            place.path("kvorum-project").join(file.file_name()),
        )
        .unwrap();
    }
    place
        .run(&["project", "check", "1", "--only", "--seeds", "1"])
        .ends_with(0);
    assert_eq!(attempts(&place), failed);
    place
        .run(&["project", "check", "2", "--seeds", "1"])
        .ends_with(0);

    let other = Place::new();
    other.write("export.jsonl", place.run(&["progress", "export"]).out);
    other
        .run(&["progress", "import", "export.jsonl"])
        .ends_with(0);
    let stages = &report(&other, &["project", "list"])["stages"];
    assert_eq!(
        [0, 1, 2].map(|at| stages[at]["passed"] == true),
        [true, true, false]
    );
}

#[test]
fn the_plan_includes_the_next_stage_only_on_request() {
    let place = Place::new();
    let plans_stage = |options: &[&str]| {
        let calendar = place
            .run(&[&["plan", "--calendar", "-"], options].concat())
            .ends_with(0)
            .out;
        calendar.replace("\r\n ", "").contains("project")
    };
    assert!(!plans_stage(&[
        "--interview",
        "in 3 weeks",
        "--minutes",
        "120"
    ]));
    assert!(plans_stage(&["--project", "on"]));
    assert!(plans_stage(&[]));
    assert!(!plans_stage(&["--project", "off"]));
}
