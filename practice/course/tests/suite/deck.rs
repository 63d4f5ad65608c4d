//! Checks the deck of cards against the path and the board, and that its generator rejects each kind of mistake.

use kvorum_course::follow_up_cards;
use kvorum_quiz::cards::{Branch, Card, cards, core_cards, find_card};
use kvorum_quiz::path::{UnitStep, find_unit, units};

use crate::path_units::deck_with;

fn names<'c>(cards: impl IntoIterator<Item = &'c Card>) -> String {
    Vec::from_iter(cards.into_iter().map(|it| it.name.as_str())).join(" ")
}

#[track_caller]
fn rejects(old: &str, new: &str, message: &str) {
    let error = deck_with(old, new).err().unwrap_or_default();
    assert!(error.contains(message), "expected {message}, got {error}");
}

#[test]
fn a_point_must_be_taught_by_a_required_step_before_its_card_is_asked() {
    let anchor = "anchor = \"01-single-node#replaying-the-log\"";
    for (other, why) in [
        ("05-lsm-tree#sstables", "a later unit"),
        ("01-single-node#periodic-fsync", "an optional step"),
        ("01-single-node#nowhere", "no step"),
    ] {
        let error = deck_with(anchor, &format!("anchor = \"{other}\"")).expect_err(why);
        let start = format!("card 'power-failure': point 'replay' needs {other}");
        assert!(error.starts_with(&start), "{error}");
    }
    rejects("card=one-server", "card=repair", "up to unit 'one-server'");
}

#[test]
fn a_card_of_the_two_hour_path_uses_only_that_path() {
    let (short, long) = (
        "03-replication#why-replicate-data",
        "02-consistent-hashing#hot-keys",
    );
    rejects(short, long, "no required step of the two-hour path");
    assert!(deck_with("03-replication#committing-a-write", long).is_ok());
}

#[test]
fn a_mark_belongs_to_exactly_one_point() {
    let marks = "marks = [\"merkle-trees\"]";
    rejects(
        marks,
        "marks = []",
        "'merkle-trees' of the Dynamo board belongs to no point",
    );
    let twice = "marks = [\"merkle-trees\", \"gossip\"]";
    rejects(
        marks,
        twice,
        "'gossip' belongs to two points, of 'conflicts' and 'repair'",
    );
    let foreign = "marks = [\"merkle-trees\", \"learner\"]";
    rejects(marks, foreign, "'learner', which the Dynamo board lacks");
    rejects(" mark=merkle-trees", "", "in both the text and the drawing");
    rejects(
        "merkle-trees = ",
        "merkle = ",
        "'merkle-trees' has no label",
    );
}

#[test]
fn every_shape_of_a_finished_board_but_the_client_depends_on_a_mark() {
    let client = "box client c 50,20 92x34 \"Client\"";
    let line = format!("{client}\nbox plain x 1,1 9x9 \"Stray\"");
    rejects(client, &line, "give it mark= or for=");
}

#[test]
fn a_card_has_its_own_name_and_id_and_a_unit_names_one_that_exists() {
    rejects("card=zones", "card=regions", "no card is named 'regions'");
    rejects(
        "name = \"ttl\"",
        "name = \"ring\"",
        "two cards are named 'ring'",
    );
    let [ring, zones] = ["ring", "zones"].map(|it| find_card(it).unwrap().id.to_string());
    rejects(&ring, &zones, "have the same UUID");
    rejects(&ring, "ring", "'ring' isn't a UUID");
    rejects(
        "id = \"share\"",
        "id = \"ring\"",
        "two points have the same id",
    );
}

#[test]
fn each_branch_has_its_core_cards_in_the_order_of_the_interview() {
    let [dynamo, raft] = Branch::ALL.map(core_cards);
    assert_eq!(
        names(dynamo.clone()),
        "scope fork size api node ring zones coordinator conflicts flaw repair dynamo-summary"
    );
    assert_eq!(
        names(raft.clone()),
        "scope fork size api node map leader invariant replace raft-summary"
    );
    assert!(raft.iter().all(|it| it.unit.is_some()));
    let by_unit = |last| dynamo.iter().filter(|it| it.unit.unwrap() <= last).count();
    assert_eq!([1, 15, 28].map(by_unit), [1, 7, 12]);
}

#[test]
fn each_unit_has_a_new_card_and_the_path_has_39() {
    assert_eq!(cards().iter().filter(|it| it.unit.is_some()).count(), 39);
    for unit in units() {
        let card = unit.own_card();
        assert_eq!((card.unit, card.lesson), (Some(unit.number), unit.lesson));
        let closes = !["scope", "operations"].contains(&unit.id.as_str());
        assert_eq!(unit.closing_card(), closes.then_some(card), "{}", unit.id);
    }
}

#[test]
fn the_worked_interview_asks_the_whole_answer_again_and_then_changes_the_question() {
    let played = |id| names(find_unit(id).unwrap().required_cards());
    assert_eq!(played("scope"), "scope fork size api node");
    assert_eq!(
        played("whole-answer"),
        "ring zones coordinator conflicts alternatives flaw repair gray-failures dynamo-summary"
    );
    assert_eq!(
        played("request-path"),
        "map leader invariant raft-alternatives replace raft-summary"
    );
    assert_eq!(
        played("operations"),
        "huge-values past-versions search second-region threads"
    );
    let steps = units().iter().flat_map(|it| &it.steps);
    let openings = steps.filter(|it| {
        matches!(
            it,
            UnitStep::Card {
                is_opening: true,
                ..
            }
        )
    });
    assert_eq!(openings.count(), 5);
}

#[test]
fn every_card_is_played_or_offered_by_a_unit_or_listed_by_its_lesson() {
    for card in cards() {
        let mut probes = units().iter().flat_map(|it| &it.probes);
        let (_, heading) = card.anchor.split_once('#').unwrap();
        let is_reachable = card.unit.is_some()
            || follow_up_cards(card.lesson).any(|it| it == card)
            || probes.any(|it| it.card == card.name)
            || units()
                .iter()
                .flat_map(|it| &it.optional)
                .any(|it| it == heading);
        assert!(is_reachable, "{}", card.name);
    }
}

/// Stored ratings refer to these IDs.
#[test]
fn every_prompt_of_a_release_is_still_a_card() {
    for id in include_str!("released-cards.txt").lines() {
        assert!(find_card(id).is_some(), "{id}");
    }
}
