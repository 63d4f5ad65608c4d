//! End-to-end tests of `kvorum challenge`.

use serde_json::Value;

use crate::command::{Place, Ran};

const FIRST: &str = "kvorum-challenges/power-failure.toml";
const SECOND: &str = "kvorum-challenges/double-charge.toml";

#[track_caller]
fn fits(ran: &Ran) {
    let wide = ran.out.lines().find(|line| line.chars().count() > 80);
    assert!(wide.is_none(), "wider than 80 columns: {wide:?}");
}

fn first_status(place: &Place) -> Value {
    let listed = place.run(&["challenge", "list", "--json"]).ends_with(0);
    serde_json::from_str::<Value>(&listed.out).unwrap()["challenges"][0]["status"].take()
}

#[test]
fn a_passing_design_is_recorded_and_carried_to_the_next_challenge() {
    let place = Place::new();
    let (start, check) = (["challenge", "start"], ["challenge", "check"]);
    fits(&place.run(&["challenge", "list"]).says("The power fails"));
    fits(&place.run(&start).ends_with(0).says("missed").says(FIRST));
    assert_eq!(first_status(&place), "new");
    fits(&place.run(&check).ends_with(1).says("challenge hint"));
    assert_eq!(first_status(&place), "begun");

    let own = place.read(FIRST).replace("db", "shop");
    place.write(FIRST, own.replace("memory", "synced"));
    place.run(&start).says("you were working on");
    let passed = place.run(&check).ends_with(0).says("best known");
    fits(&passed.says("Say this in the interview"));
    assert_eq!(first_status(&place), "passed");

    place.run(&start).ends_with(0).says("previous challenge");
    assert!(place.read(SECOND).contains("users -> shop"));
    let verdict = place.run(&["challenge", "check", "--json"]).ends_with(1);
    let verdict: Value = serde_json::from_str(&verdict.out).unwrap();
    assert_eq!(verdict["goals"][0]["status"], "missed");

    let review = place.run(&["challenge", "start", "power-failure", "--review"]);
    review
        .says("30 million")
        .says("power-failure-review-1.toml");
}

#[test]
fn the_first_check_creates_a_new_database_as_the_start_says() {
    let place = Place::new();
    let run = |operation| place.run(&["--db", "new.sqlite", "challenge", operation]);
    run("start").ends_with(0).complains("first result");
    run("check").ends_with(1);
    run("list").says("begun");
}

#[test]
fn hints_come_one_at_a_time_and_end_with_a_solution() {
    let place = Place::new();
    place.run(&["challenge", "start"]).ends_with(0);
    let hint = || place.run(&["challenge", "hint"]).ends_with(0);
    assert!(!hint().says("Hint 1 of 3").out.contains("Hint 2"));
    hint();
    assert!(!hint().says("Hint 3 of 3").out.contains("One solution"));
    let solved = hint();
    place.write(FIRST, solved.out.split_once("One solution").unwrap().1);
    place.run(&["challenge", "check"]).ends_with(0);
}

#[test]
fn bad_input_gets_advice_and_is_not_an_attempt() {
    let place = Place::new();
    let check = || place.run(&["challenge", "check"]).ends_with(2);
    check().complains("kvorum challenge start");
    let misspelled = place.run(&["challenge", "start", "power-failur"]);
    misspelled.ends_with(2).complains("'power-failure'");
    place.run(&["challenge", "start"]).ends_with(0);
    let start = place.read(FIRST);
    place.write(FIRST, start.replace("nodes = 1", "nodes = 3"));
    check().complains("Use one of: 1, 2");
    place.write(FIRST, "arrows = [");
    check().complains(FIRST);
    assert_eq!(first_status(&place), "new");
}
