//! Tests `kvorum quiz lint`. It exits with 0 for a valid bank, 1 if there are findings, and 2 if the bank can't be
//! read.

#[path = "../../../quizzes/tests/suite/bank/small_bank.rs"]
mod small_bank;

use small_bank::{MISCONCEPTIONS, NUMBER, completed};

use crate::command::Place;

/// Returns a prediction question that passes every lint rule.
fn question() -> String {
    completed(NUMBER)
}

fn bank(question: &str) -> Place {
    let place = Place::new();
    std::fs::create_dir_all(place.path("new/bank")).unwrap();
    place.write("new/misconceptions.toml", MISCONCEPTIONS);
    place.write("new/polls.toml", "");
    place.write("new/bank/03-x.toml", question);
    place
}

#[test]
fn a_valid_question_bank_has_no_findings() {
    let ran = bank(&question()).run(&["quiz", "lint", "--bank", "new"]);
    let ran = ran.ends_with(0);
    assert!(ran.out.contains("No findings."), "{}", ran.out);
    assert!(ran.out.contains("questions"), "{}", ran.out);
    assert!(ran.out.lines().all(|line| line.chars().count() <= 80));
    assert!(
        ran.err.is_empty(),
        "no bar where nobody looks on: {}",
        ran.err
    );
}

#[test]
fn findings_exit_with_code_1_in_text_and_json_modes() {
    let place = bank(&question().replace("fair = \"first\"", "fair = \"second\""));
    let ran = place.run(&["quiz", "lint", "--bank", "new"]).ends_with(1);
    assert!(
        ran.out.contains("predict  7a4e2f0c  A counter's key"),
        "{}",
        ran.out
    );
    let ran = place.run(&["quiz", "lint", "--bank", "new", "--json"]);
    let ran = ran.ends_with(1);
    let report: serde_json::Value = serde_json::from_str(&ran.out).unwrap();
    assert_eq!(report["findings"][0]["rule"], "predict");
    assert_eq!(report["whole"], false);
}

#[test]
fn an_unknown_lesson_anchor_is_reported() {
    let place = bank(&question().replace(
        "anchor = \"03-replication\"",
        "anchor = \"03-replication#quorums\"",
    ));
    let ran = place.run(&["quiz", "lint", "--bank", "new"]).ends_with(1);
    assert!(
        ran.out.contains("unknown anchor '03-replication#quorums'"),
        "{}",
        ran.out
    );
}

#[test]
fn an_unreadable_question_bank_file_is_named_in_the_error() {
    Place::new()
        .run(&["quiz", "lint", "--bank", "nowhere"])
        .ends_with(2)
        .complains("misconceptions.toml: it is missing");
    bank(&question().replace("fair =", "fare ="))
        .run(&["quiz", "lint", "--bank", "new"])
        .ends_with(2)
        .complains("03-x.toml");
}

#[test]
fn a_quiz_session_and_the_linter_are_two_commands() {
    Place::new()
        .run(&["quiz", "--lesson", "2", "lint"])
        .ends_with(2)
        .complains("cannot be used with");
}

#[test]
fn the_linter_creates_no_progress_database() {
    let place = bank(&question());
    place.run(&["quiz", "lint", "--bank", "new"]).ends_with(0);
    assert!(!place.record().exists());
}
