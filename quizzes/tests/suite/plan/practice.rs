//! Checks that practice stays with the units that are done, and never takes a unit off the path.

use std::collections::BTreeSet;

use kvorum_quiz::choose::{Chooser, QuestionPool};
use kvorum_quiz::path::{UnitState, find_question, find_unit, mark_unit_read, units};
use kvorum_quiz::syllabus::{LessonPart, Syllabus, mark_deep_dive_read};
use kvorum_quiz::{Attempt, AttemptKind, Question};

use super::follower::{BANK, Follower, ids};

/// Returns the short IDs of all the questions that practice can ask now.
fn askable(follower: &Follower, lesson: Option<u8>) -> BTreeSet<String> {
    let (store, now_ms) = (&follower.store, follower.now_ms);
    follower.in_zone(|| {
        let pool = QuestionPool::Practice;
        let mut chooser = Chooser::new(&BANK, store, pool, lesson, 1, now_ms).unwrap();
        let count = chooser.candidate_count();
        let mut asked = BTreeSet::new();
        while let Some(pick) = chooser.next(now_ms) {
            assert!(asked.insert(short_id(pick.question)));
            let is_right = !chooser.is_on_path();
            chooser.record_answer(pick.question, is_right, 0, now_ms);
        }
        assert_eq!(asked.len(), count);
        asked
    })
}

fn short_id(question: &Question) -> String {
    question.id.to_string()[..8].to_owned()
}

fn answer_correctly(follower: &mut Follower, id: &str) {
    let question = find_question(&BANK, id).unwrap();
    follower.save(Attempt {
        right: true,
        ..Attempt::new(AttemptKind::Quiz, question.id, question.lesson, 0)
    });
}

#[test]
fn practice_asks_about_the_units_that_are_done_until_their_questions_run_out() {
    let (mut follower, first) = (Follower::without_date(), &units()[0]);
    let everything = askable(&follower, None);
    let lesson = askable(&follower, Some(2));
    follower.play(first);
    let asked = askable(&follower, None);
    assert!(asked.len() >= 2 && asked.iter().all(|id| first.questions.contains(id)));
    assert_eq!(askable(&follower, Some(2)), lesson);

    asked
        .iter()
        .for_each(|id| answer_correctly(&mut follower, id));
    assert!(askable(&follower, None).is_empty());
    assert_eq!(follower.look().next_unit(), Some(&units()[1]));
    follower.go_to(1);
    assert!(askable(&follower, None).is_superset(&asked));

    for unit in units() {
        mark_unit_read(&follower.store, unit, follower.now_ms).unwrap();
    }
    assert_eq!(askable(&follower, None), everything);
}

#[test]
fn a_deep_dive_joins_the_practice_once_it_is_read() {
    let mut follower = Follower::without_date();
    follower.play(&units()[0]);
    let mut questions = BANK.questions().iter().filter(|it| !it.is_exam);
    let found = questions.find_map(|it| match Syllabus::for_bank(&BANK).part_for(&it.anchor) {
        LessonPart::DeepDive(id) => Some((it, id)),
        _ => None,
    });
    let (question, dive) = found.unwrap();
    assert!(!askable(&follower, None).contains(&short_id(question)));
    mark_deep_dive_read(&follower.store, &dive, question.lesson, follower.now_ms).unwrap();
    assert!(askable(&follower, None).contains(&short_id(question)));
}

#[test]
fn a_unit_that_was_only_practiced_stays_on_the_path_and_keeps_only_its_earlier_credit() {
    let unit = find_unit("hot-keys").unwrap();
    for is_before_the_cards in [false, true] {
        let mut follower = Follower::without_date();
        if !is_before_the_cards {
            follower.say(units()[0].own_card(), 0);
        }
        for id in &unit.questions[..2] {
            answer_correctly(&mut follower, id);
        }
        follower.go_to(1);
        follower.say(units()[0].own_card(), 0);
        let progress = follower.progress();
        assert_eq!(progress.state(unit), UnitState::New);
        assert_eq!(progress.learned_count(), usize::from(is_before_the_cards));
        assert!(ids(follower.look().days().flatten()).contains(&"unit/hot-keys".to_owned()));

        mark_unit_read(&follower.store, unit, follower.now_ms).unwrap();
        assert_eq!(follower.progress().state(unit), UnitState::Learned);
    }
}
