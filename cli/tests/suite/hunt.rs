//! End-to-end tests of `kvorum hunt`, with scripts that miss the bug, expect too much, and find the bug.

use kvorum_course::hunt::hunts;
use serde_json::Value;

use crate::command::{Place, Ran};

const FILE: &str = "kvorum-hunts/1-morning-after.kv";

/// Asserts that no output line is wider than 80 columns.
#[track_caller]
fn fits(ran: &Ran) {
    let wide = ran.out.lines().find(|line| line.chars().count() > 80);
    assert!(wide.is_none(), "wider than 80 columns: {wide:?}");
}

#[test]
fn a_hunt_is_solved_by_a_script_that_exposes_the_bug_and_passes_without_it() {
    let place = Place::new();
    place
        .run(&["hunt", "check"])
        .ends_with(2)
        .complains("kvorum hunt start 1");
    place
        .run(&["hunt", "check", "1"])
        .ends_with(2)
        .complains("kvorum hunt start 1");
    let listed = place.run(&["hunt"]).ends_with(0).says("0 of 14 found");
    fits(&listed.says("the easiest one left"));
    let start = ["hunt", "start", "1"];
    fits(&place.run(&start).ends_with(0).says(FILE).says("04:12"));
    place
        .run(&start)
        .ends_with(0)
        .says("already exists, so it was left unchanged");
    let sheet = place.read(FILE);
    assert!(
        sheet.lines().all(|line| line.chars().count() <= 80),
        "{sheet}"
    );

    // The starter script doesn't expose the bug, and running it isn't recorded as an attempt.
    let nothing = place.run(&["hunt", "check"]).ends_with(1);
    fits(
        &nothing
            .says("passes on the broken cluster too")
            .says("Last events"),
    );
    assert!(!place.record().exists(), "the first script is no try");

    place.write(FILE, "cluster nodes=3 seed=7\nput a b\nkill n1\nget a\n");
    let claims = place.run(&["hunt", "check"]).ends_with(1);
    fits(&claims.says("doesn't check anything yet"));

    let too_much = "cluster nodes=3 seed=7\nput a b\nkill n1 n2\nget a -> b\n";
    place.write(FILE, too_much);
    let refuted = place.run(&["hunt", "check"]).ends_with(1);
    let refuted = refuted.says("also fails on a healthy cluster");
    fits(&refuted.says("returned error unavailable"));

    place.write(FILE, "cluster nodes=3 mutant=skip-fsync\n");
    place
        .run(&["hunt", "check"])
        .ends_with(2)
        .complains("1-morning-after.kv:1:17: ")
        .complains("remove 'mutant='");

    let hint = place.run(&["hunt", "hint"]).ends_with(0).says("1. ");
    assert!(!hint.out.contains("2. "), "one at a time");
    fits(&hint);
    place
        .run(&["hunt", "solution"])
        .ends_with(2)
        .complains("--show-me");
    let solution = place.run(&["hunt", "solution", "--show-me"]).ends_with(0);
    place.write(FILE, &solution.out);

    // Finding the bug counts even if the root cause question goes unanswered.
    let found = place.run(&["hunt", "check"]).ends_with(0).says(": found");
    fits(
        &found
            .says("What is wrong with this cluster?")
            .says("To answer: "),
    );
    let answered = place.feed(&["hunt", "check", "1"], "x\n1\n2\n3\n4\n");
    let answered = answered.ends_with(0).says("Type a number from 1 to 4");
    fits(
        &answered
            .says("Yes. ")
            .says("In real systems:")
            .says("Next: 2 "),
    );
    let listed = place.run(&["hunt"]).ends_with(0);
    fits(&listed.says("1 of 14 found").says("kvorum hunt start 2"));
    place.run(&["hunt", "solution", "1"]).ends_with(0);

    let progress = place.run(&["progress", "--json"]).ends_with(0);
    let progress: Value = serde_json::from_str(&progress.out).unwrap();
    let lessons = progress["lessons"].as_array().unwrap();
    let fifth = lessons.iter().find(|lesson| lesson["lesson"] == 5).unwrap();
    assert_eq!(fifth["exercises_passed"], 1);
}

#[test]
fn a_raft_hunt_asks_for_a_raft_cluster() {
    let place = Place::new();
    let file = "kvorum-hunts/11-back-online.kv";
    fits(&place.run(&["hunt", "start", "11"]).ends_with(0).says(file));
    place.write(file, "cluster nodes=3\nput a b\nkill n1\nget a -> b\n");
    let leaderless = place.run(&["hunt", "check"]).ends_with(2);
    leaderless.complains("needs a `cluster` line with mode=raft");
    place.write(file, &hunts()[10].solution);
    fits(&place.run(&["hunt", "check"]).ends_with(0).says(": found"));
}

#[test]
fn hunt_trace_writes_a_diagram_for_every_hunt() {
    let place = Place::new();
    for hunt in hunts() {
        let trace = ["hunt", "trace", &hunt.id];
        let traced = place.run(&trace).ends_with(0).says("Diagram: ");
        fits(&traced);
        let svg = format!("kvorum-hunts/{}-{}.svg", hunt.number, hunt.id);
        assert!(place.read(&svg).starts_with("<svg"), "{svg}");
    }
    let trace = ["hunt", "trace", "1", "--svg", "here.svg"];
    place.run(&trace).ends_with(0).says("here.svg");
    place
        .run(&["hunt", "trace", "15"])
        .ends_with(2)
        .complains("no hunt '15'");
}

#[test]
fn a_find_is_recorded_again_after_a_progress_reset() {
    let place = Place::new();
    place.run(&["hunt", "start", "1"]).ends_with(0);
    let solution = place.run(&["hunt", "solution", "--show-me"]).ends_with(0);
    place.write(FILE, &solution.out);
    place.run(&["hunt", "check"]).ends_with(0);
    let lesson = hunts()[0].lesson.to_string();
    place
        .run(&["progress", "reset", "--lesson", &lesson])
        .ends_with(0);
    place.run(&["hunt"]).says("0 of 14 found");
    place.run(&["hunt", "check", "1"]).ends_with(0);
    place.run(&["hunt"]).says("1 of 14 found");
}
