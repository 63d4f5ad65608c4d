//! Checks what the answers to cards change: what the learner can say, the board, the learned units and what is due.

use std::collections::BTreeSet;

use kvorum_quiz::cards::{
    Branch, Card, MarkState, SpokenMark, cards, choose_branch, choose_cards, chosen_branch,
    find_card, save_answer, skip_card,
};
use kvorum_quiz::path::{
    PathProgress, Unit, UnitState, UnitStatus, find_question, find_unit, mark_follow_up_asked,
    mark_unit_read, units,
};
use kvorum_quiz::store::{ParsedExport, export_lines};
use kvorum_quiz::{Attempt, AttemptKind, Circumstances, MemoryStudyStore, Record, StudyStore};

use super::follower::{BANK, Follower, START_MS};

fn card(name: &str) -> &'static Card {
    find_card(name).unwrap()
}

fn due(follower: &Follower) -> Vec<&'static str> {
    let due = follower.progress().due_cards().into_iter();
    due.map(|it| it.name.as_str()).collect()
}

fn answer(follower: &mut Follower, question: &str, right: bool) {
    let question = find_question(&BANK, question).unwrap();
    follower.save(Attempt {
        right,
        ..Attempt::new(AttemptKind::Quiz, question.id, question.lesson, 0)
    });
}

fn finish(follower: &Follower, unit: &Unit) {
    mark_unit_read(&follower.store, unit, follower.now_ms).unwrap();
}

fn marks(progress: &PathProgress, card: &Card) -> Vec<MarkState> {
    let states = progress.mark_states(Branch::Dynamo);
    Vec::from_iter(card.points.iter().map(|it| states[it.marks[0].as_str()]))
}

#[test]
fn only_a_days_first_answer_counts_and_time_never_lowers_it() {
    let (mut follower, repair) = (Follower::without_date(), card("repair"));
    finish(&follower, find_unit("anti-entropy").unwrap());
    assert_eq!(marks(&follower.progress(), repair), [MarkState::Unasked; 4]);
    follower.say(repair, 3);
    follower.say(repair, 4);
    let (said, missed) = (MarkState::Said, MarkState::Missed);
    assert_eq!(
        marks(&follower.progress(), repair),
        [said, said, said, missed]
    );
    let line = |it: &Follower| {
        it.progress()
            .figure(&it.store, &BANK)
            .unwrap()
            .can_say_line()
    };
    assert_eq!(line(&follower), "You can say 0 of 1 answer");
    follower.go_to(1);
    follower.say(repair, 4);
    follower.say(repair, 0);
    // A card of an unfinished unit isn't in the line.
    follower.say(card("ring"), card("ring").points.len());
    follower.go_to(400);
    assert_eq!(line(&follower), "You can say 1 of 1 answer");
    assert_eq!(marks(&follower.progress(), repair), [said; 4]);
}

#[test]
fn a_point_that_the_card_lacks_saves_nothing() {
    let store = MemoryStudyStore::default();
    for number in [0, 5] {
        let said = BTreeSet::from([1, number]);
        save_answer(&store, card("repair"), &said, &Circumstances::default()).unwrap_err();
    }
    assert!(store.take_added().is_empty());
}

#[test]
fn an_earlier_releases_good_is_every_point_and_its_other_ratings_are_none() {
    let repair = card("repair");
    for (mark, state) in [
        (SpokenMark::Good, MarkState::Said),
        (SpokenMark::Hard, MarkState::Missed),
        (SpokenMark::Again, MarkState::Missed),
    ] {
        let mut follower = Follower::without_date();
        follower.save(Attempt {
            answer: mark.name().to_owned(),
            right: mark != SpokenMark::Again,
            hints: u32::from(mark == SpokenMark::Hard),
            ..Attempt::new(AttemptKind::Mock, repair.id, 8, 0)
        });
        let progress = follower.progress();
        assert_eq!(marks(&progress, repair), [state; 4]);
        assert_eq!(
            progress.card_state(repair).can_say,
            mark == SpokenMark::Good
        );
    }
}

#[test]
fn misses_come_first_and_oldest_first_and_a_skipped_card_is_due_at_once() {
    let mut follower = Follower::without_date();
    follower.say(card("scope"), card("scope").points.len());
    follower.say(card("repair"), 3);
    follower.say(card("ring"), 0);
    assert!(due(&follower).is_empty());
    skip_card(&follower.store, card("node"), follower.now_ms).unwrap();
    finish(&follower, find_unit("quorums").unwrap());
    assert_eq!(due(&follower), ["node", "coordinator"]);
    follower.go_to(1);
    assert_eq!(due(&follower), ["repair", "ring", "node", "coordinator"]);
    follower.go_to(5);
    follower.say(card("node"), 1);
    assert_eq!(due(&follower), ["repair", "ring", "coordinator", "scope"]);
}

#[test]
fn on_the_day_of_the_interview_the_core_cards_come_first() {
    let mut follower = Follower::new(2, 30);
    for name in ["transaction-costs", "repair"] {
        follower.say(card(name), 0);
    }
    for (day, first) in [
        (1, "transaction-costs"),
        (2, "repair"),
        (3, "transaction-costs"),
    ] {
        follower.go_to(day);
        let picks = choose_cards(&follower.store, &BANK, None, 1, follower.now_ms).unwrap();
        assert_eq!(picks[0].card.name, first, "day {day}");
    }
}

#[test]
fn one_right_question_and_a_whole_card_learn_a_unit_and_a_missed_point_never_lowers_it() {
    let (mut follower, unit) = (Follower::without_date(), find_unit("anti-entropy").unwrap());
    let is_learned = |it: &Follower| it.progress().state(unit) == UnitState::Learned;
    finish(&follower, unit);
    answer(&mut follower, &unit.follow_up, true);
    follower.say(unit.own_card(), 3);
    assert!(!is_learned(&follower));
    follower.go_to(1);
    follower.say(unit.own_card(), 4);
    assert!(is_learned(&follower));
    follower.go_to(2);
    follower.say(unit.own_card(), 0);
    assert!(is_learned(&follower));

    follower.go_to(90);
    assert_ne!(follower.progress().status(unit), UnitStatus::Ready);
    follower.say(unit.own_card(), 4);
    assert_eq!(follower.progress().status(unit), UnitStatus::Ready);
    answer(&mut follower, &unit.follow_up, false);
    assert!(!is_learned(&follower));
}

#[test]
fn a_learned_unit_returns_in_the_plan_as_its_card() {
    let (mut follower, unit) = (Follower::new(44, 30), &units()[0]);
    finish(&follower, unit);
    answer(&mut follower, &unit.follow_up, true);
    follower.say(unit.own_card(), unit.own_card().points.len());
    follower.go_to(10);
    assert_eq!(follower.look().today[0].command, "kvorum speak --count 1");
    assert_eq!(
        follower
            .progress()
            .figure(&follower.store, &BANK)
            .unwrap()
            .due,
        1
    );
}

#[test]
fn a_question_that_moved_counts_for_its_old_unit_only_until_the_first_card() {
    let [new, old] = ["request-path", "operations"].map(|id| find_unit(id).unwrap());
    let moved = Vec::from_iter(old.credited.iter().filter(|it| new.questions.contains(it)));
    for has_cards in [false, true] {
        let mut follower = Follower::without_date();
        if has_cards {
            follower.say(card("scope"), 0);
        }
        moved[..2]
            .iter()
            .for_each(|id| answer(&mut follower, id, true));
        [new, old].iter().for_each(|it| finish(&follower, it));
        let learned = [new, old].map(|it| follower.progress().state(it) == UnitState::Learned);
        assert_eq!(learned, [has_cards, !has_cards]);
    }
}

#[test]
fn a_reader_who_has_no_cards_learns_only_the_unit_that_now_asks_a_moved_question() {
    let [new, old] = ["request-path", "operations"].map(|id| find_unit(id).unwrap());
    let mut follower = Follower::without_date();
    [new, old].iter().for_each(|it| finish(&follower, it));
    for id in &old.credited {
        let question = find_question(&BANK, id).unwrap();
        follower.save(Attempt {
            right: true,
            revision: question.revision.clone(),
            ..Attempt::new(AttemptKind::Quiz, question.id, question.lesson, 0)
        });
    }
    let states = [new, old].map(|it| follower.progress().state(it));
    assert_eq!(states, [UnitState::Learned, UnitState::Done]);
}

#[test]
fn a_moved_question_does_not_tick_off_its_old_unit_after_a_skipped_follow_up() {
    let (mut follower, old) = (Follower::without_date(), find_unit("operations").unwrap());
    follower.say(old.own_card(), 1);
    mark_follow_up_asked(&follower.store, old, follower.now_ms).unwrap();
    answer(&mut follower, &old.credited[0], true);
    assert!(!follower.progress().is_done(old));
}

#[test]
fn ticks_and_the_branch_survive_a_restart_and_a_move_between_the_stores() {
    let mut follower = Follower::without_date();
    units().iter().for_each(|unit| follower.play(unit));
    choose_branch(&follower.store, Branch::Raft, follower.now_ms).unwrap();
    let summary = |store: &dyn StudyStore| {
        let progress = follower.in_zone(|| PathProgress::load(store, &BANK, START_MS).unwrap());
        let states = Vec::from_iter(cards().iter().map(|it| progress.card_state(it)));
        (states, chosen_branch(store).unwrap())
    };
    let export = |store: &dyn StudyStore| {
        ParsedExport::parse(&Vec::from_iter(export_lines(store).unwrap()).join("\n"))
    };
    let expected = summary(&follower.store);
    assert!(expected.0.iter().any(|it| it.missed.len() == 1));
    let reloaded = MemoryStudyStore::from_log(&follower.store.take_added().join("\n"));
    assert_eq!(summary(&reloaded), expected);

    let folder = tempfile::tempdir().unwrap();
    let open = || Record::open(&folder.path().join("record.sqlite")).unwrap();
    open().merge(&export(&reloaded)).unwrap();
    assert_eq!(summary(&open()), expected);
    let browser = MemoryStudyStore::default();
    browser.merge(&export(&open())).unwrap();
    assert_eq!(summary(&browser), expected);
}

#[test]
fn the_run_through_grows_with_the_path_and_the_mock_interview_follows_its_branch() {
    let follower = Follower::new(1, 600);
    let mut sizes = Vec::new();
    for unit in units() {
        assert_eq!(follower.progress().can_switch_branch(), unit.number == 30);
        finish(&follower, unit);
        sizes.push(follower.progress().run_through(Branch::Dynamo).minutes);
    }
    assert_eq!([sizes[0], sizes[14], sizes[27]], [1, 7, 12]);
    for (branch, scenario, minutes) in [(Branch::Dynamo, "cart", 12), (Branch::Raft, "kv", 10)] {
        choose_branch(&follower.store, branch, follower.now_ms).unwrap();
        let today = follower.look().today;
        let at = today.iter().position(|it| it.id == "mock").unwrap();
        assert!(
            today[at]
                .command
                .ends_with(&format!("--scenario {scenario}"))
        );
        assert!(today[at].href.ends_with(&format!("&scenario={scenario}")));
        assert_eq!(
            (&*today[at - 1].id, today[at - 1].minutes),
            ("run-through", minutes)
        );
    }
}
