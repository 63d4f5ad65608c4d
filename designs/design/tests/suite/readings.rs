//! `drawings.txt` has each lesson's "What to draw", and published diagrams that a model transcribed box by box.
//! `readings.txt` records how they are read. `BLESS=1` rewrites it, so that a change to a rule can be reviewed as a diff.
#![expect(
    clippy::disallowed_methods,
    reason = "the readings are a file in the repository"
)]

use kvorum_design::{DesignDrawing, find_preset, presets};

use crate::read;

fn describe(text: &str) -> String {
    let reading = read(text).expect(text).reading();
    let mut lines = Vec::from_iter(text.lines().take(1).map(str::to_owned));
    lines.extend(
        reading
            .boxes
            .iter()
            .filter(|it| it.1.contains("store"))
            .map(|(id, about)| format!("{id}: {about}")),
    );
    for operation in reading.operations {
        lines.push(operation.title);
        lines.extend(operation.steps.iter().map(|it| format!("  {}", it.0)));
    }
    lines.extend(reading.notes);
    lines.join("\n") + "\n"
}

#[test]
fn the_lessons_drawings_and_published_diagrams_keep_their_readings() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/suite/readings.txt");
    let actual = include_str!("drawings.txt")
        .split("\n---\n")
        .map(describe)
        .collect::<Vec<_>>()
        .join("\n");
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(path, &actual).unwrap();
    }
    assert!(
        std::fs::read_to_string(path).unwrap() == actual,
        "run this test with BLESS=1, and review the diff"
    );
}

#[test]
fn a_stream_may_invalidate_the_cache_in_front_of_its_store() {
    let text = describe(
        "arrows = ['users -> api -> cache -> db -> stream -> cache']\nboxes = { users = {}, api = {}, cache = {}, db = {}, stream = {} }",
    );
    assert!(
        text.contains("api writes to db")
            && text.contains("Later, stream removes the key from cache"),
        "{text}"
    );
}

#[test]
fn a_write_passes_through_a_cache_that_is_the_only_way_to_its_store() {
    let text = describe(
        "arrows = ['users -> api -> cache -> db', 'api -> queue']\nboxes = { users = {}, api = {}, cache = {}, db = {}, queue = {} }",
    );
    assert!(text.contains("cache writes to db"), "{text}");
}

#[test]
fn the_reading_exposes_a_number_that_was_meant_differently() {
    let graph = read("arrows = ['users -> cache -> raft']\nboxes = { users = {}, cache.capacity = '64B', raft.index.queries = 1 }").unwrap();
    let boxes = format!("{:?}", graph.reading().boxes);
    assert!(
        boxes.contains("64 billion items") && boxes.contains("index.queries = 100%"),
        "{boxes}"
    );
}

#[test]
fn every_preset_has_its_own_names_and_valid_settings() {
    for preset in presets() {
        for name in preset.other_names.iter().chain([&preset.name]) {
            assert_eq!(find_preset(&name.to_uppercase()), Some(preset), "{name}");
        }
        let mut drawing =
            DesignDrawing::parse("arrows = ['users -> api']\nboxes = { users = {}, api = {} }")
                .unwrap();
        drawing.add_box("tested", preset.behavior.word(), &[]);
        drawing.boxes[2].settings = preset.settings.clone();
        drawing.read().expect(&preset.name);
    }
}
