//! Tests the rules by which `Chooser` picks the next question.

use std::collections::BTreeSet;

use kvorum_quiz::choose::{Chooser, QuestionPool, recall_gain, recall_target_ms};
use kvorum_quiz::concepts::is_core;
use kvorum_quiz::learner::Learner;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::{Bank, Question};
use proptest::prelude::*;

use super::desk::Desk;

const NOW_MS: i64 = 1_700_000_000_000;
const FAR_MS: i64 = NOW_MS + 30 * DAY_MS;
const NEAR_MS: i64 = NOW_MS + 3 * DAY_MS;

fn bank() -> Bank {
    Bank::embedded().unwrap()
}

fn practised(bank: &Bank) -> Vec<&Question> {
    let questions = bank.questions().iter();
    questions.filter(|question| !question.is_exam).collect()
}

fn chooser(bank: &Bank, learner: Learner, purpose: QuestionPool, interview_ms: i64) -> Chooser<'_> {
    Chooser::for_learner(practised(bank), learner, purpose, interview_ms, 7)
}

/// Answers up to `count` questions and returns them in order. `right` decides, by position, which answers are correct.
fn answer<'a>(
    chooser: &mut Chooser<'a>,
    count: usize,
    right: impl Fn(usize) -> bool,
) -> Vec<&'a Question> {
    let mut asked = Vec::new();
    for place in 0..count {
        let at_ms = NOW_MS + place as i64 * 60_000;
        let Some(pick) = chooser.next(at_ms) else {
            break;
        };
        chooser.record_answer(pick.question, right(place), 0, at_ms);
        asked.push(pick.question);
    }
    asked
}

#[test]
fn a_beginner_starts_with_early_lessons_and_easier_questions() {
    let bank = bank();
    let asked = answer(
        &mut chooser(&bank, Learner::default(), QuestionPool::Practice, FAR_MS),
        10,
        |_| true,
    );
    assert_eq!(asked[0].lesson, 1);
    assert!(
        asked.iter().all(|question| question.lesson <= 4),
        "{:?}",
        lessons(&asked)
    );
    assert!(asked[..4].iter().all(|question| question.difficulty <= 3));
}

fn lessons(asked: &[&Question]) -> Vec<u8> {
    asked.iter().map(|question| question.lesson).collect()
}

#[test]
fn at_most_two_consecutive_questions_share_a_lesson_and_none_repeats() {
    let bank = bank();
    let count = 60;
    let asked = answer(
        &mut chooser(&bank, Learner::default(), QuestionPool::Practice, FAR_MS),
        count,
        |_| true,
    );
    assert_eq!(asked.len(), count);
    for three in asked.windows(3) {
        assert!(
            three
                .iter()
                .any(|question| question.lesson != three[0].lesson),
            "{:?}",
            lessons(three)
        );
    }
    let distinct: BTreeSet<_> = asked.iter().map(|question| question.id).collect();
    assert_eq!(distinct.len(), count);
}

#[test]
fn a_session_on_any_lesson_includes_a_prediction_question() {
    let bank = bank();
    for lesson in bank.lessons() {
        let mut candidates = practised(&bank);
        candidates.retain(|question| question.lesson == lesson);
        let learner = Learner::default();
        let mut chooser =
            Chooser::for_learner(candidates, learner, QuestionPool::Practice, FAR_MS, 7);
        let asked = answer(&mut chooser, 10, |_| true);
        let kinds: Vec<&str> = asked.iter().map(|asked| asked.body.kind()).collect();
        assert!(kinds.contains(&"predict"), "lesson {lesson}: {kinds:?}");
    }
}

#[test]
fn a_weak_learner_is_asked_easier_new_questions_than_a_strong_one() {
    let bank = bank();
    let mean = |knows: bool| {
        let mut chooser = chooser(&bank, Learner::default(), QuestionPool::Practice, FAR_MS);
        let asked = answer(&mut chooser, 40, |_| knows);
        let later = &asked[20..];
        later
            .iter()
            .map(|question| f64::from(question.difficulty))
            .sum::<f64>()
            / later.len() as f64
    };
    let (weak, strong) = (mean(false), mean(true));
    assert!(weak + 0.5 < strong, "{weak} {strong}");
}

#[test]
fn only_a_review_session_puts_due_questions_before_new_ones() {
    let bank = bank();
    let questions = practised(&bank);
    let mut learner = Learner::default();
    for question in &questions[..6] {
        learner.record_answer(question, true, 0, NOW_MS - 20 * DAY_MS);
    }
    for question in &questions[6..9] {
        learner.record_answer(question, true, 0, NOW_MS - DAY_MS / 2);
    }
    let due: BTreeSet<_> = questions[..6].iter().map(|question| question.id).collect();
    let fresh: BTreeSet<_> = questions[6..9].iter().map(|question| question.id).collect();

    let mut far = chooser(&bank, learner.clone(), QuestionPool::Review, FAR_MS);
    assert_eq!(far.due_count(NOW_MS), 6);
    let pick = far.next(NOW_MS).unwrap();
    assert!(due.contains(&pick.question.id));
    assert!(
        pick.reason
            .starts_with("your estimated recall has fallen to "),
        "{}",
        pick.reason
    );
    assert!((0.25..0.95).contains(&pick.forecast), "{}", pick.forecast);
    // After about 40 right answers, the new questions that are left are worth less than a known one.
    for seed in 0..10 {
        let (pool, learner) = (QuestionPool::Practice, learner.clone());
        let mut practice = Chooser::for_learner(practised(&bank), learner, pool, FAR_MS, seed);
        let asked = answer(&mut practice, 35, |_| true);
        assert!(
            asked.iter().all(|question| !fresh.contains(&question.id)),
            "known, and not due, with seed {seed}"
        );
    }

    // A new question gains more than one that the learner probably still knows, however far away the interview is.
    for interview_ms in [NEAR_MS, FAR_MS] {
        let mut practice = chooser(&bank, learner.clone(), QuestionPool::Practice, interview_ms);
        assert_eq!(practice.next(NOW_MS).unwrap().reason, "new");
    }

    let review = answer(
        &mut chooser(&bank, learner, QuestionPool::Review, FAR_MS),
        40,
        |_| true,
    );
    let reviewed: BTreeSet<_> = review.iter().map(|question| question.id).collect();
    assert_eq!(reviewed, due, "a review asks what is due, and nothing else");
}

#[test]
fn a_core_concept_comes_before_an_equal_question_about_a_detail() {
    let bank = bank();
    let questions = practised(&bank);
    let [core, detail] = [true, false].map(|wanted| {
        *questions
            .iter()
            .find(|it| is_core(&it.anchor) == wanted)
            .unwrap()
    });
    let twin = Question {
        id: detail.id,
        anchor: detail.anchor.clone(),
        ..core.clone()
    };
    for seed in 0..20 {
        let mut chooser = Chooser::for_learner(
            vec![&twin, core],
            Learner::default(),
            QuestionPool::Practice,
            FAR_MS,
            seed,
        );
        assert_eq!(chooser.next(NOW_MS).unwrap().question.id, core.id);
    }
}

#[test]
fn a_missed_core_question_returns_long_before_the_new_ones_run_out() {
    let bank = bank();
    let missed = practised(&bank)
        .into_iter()
        .find(|it| is_core(&it.anchor))
        .unwrap();
    let mut learner = Learner::default();
    learner.record_answer(missed, false, 0, NOW_MS - 5 * DAY_MS);
    let mut later = chooser(&bank, learner, QuestionPool::Practice, NEAR_MS);
    let again = answer(&mut later, practised(&bank).len() / 2, |place| {
        place % 4 != 0
    });
    assert!(again.iter().any(|it| it.id == missed.id));
}

#[test]
fn a_missed_question_in_a_small_pool_repeats_after_at_least_three_others() {
    let bank = bank();
    let few: Vec<&Question> = practised(&bank).into_iter().take(6).collect();
    let mut chooser =
        Chooser::for_learner(few, Learner::default(), QuestionPool::Practice, FAR_MS, 7);
    let asked = answer(&mut chooser, 9, |place| place > 1);
    assert_eq!(asked.len(), 8, "six, and the two that were missed");
    for missed in [0, 1] {
        let back = (missed + 1..asked.len()).find(|&at| asked[at].id == asked[missed].id);
        assert!(back.unwrap() - missed > 3, "{back:?}");
    }
}

#[test]
fn with_repeats_enabled_a_missed_question_is_asked_once_more_after_three_others() {
    let bank = bank();
    let mut chooser = chooser(&bank, Learner::default(), QuestionPool::Practice, FAR_MS)
        .with_missed_questions_repeated();
    let asked = answer(&mut chooser, 12, |place| place != 2);
    assert_eq!(asked[6].id, asked[2].id);
    let times = asked
        .iter()
        .filter(|question| question.id == asked[2].id)
        .count();
    assert_eq!(times, 2);
}

#[test]
fn exams_use_only_reserved_questions_and_practice_never_does() {
    let Desk { bank, record, .. } = &Desk::new();
    let asked = |purpose| {
        let mut chooser = Chooser::new(bank, record, purpose, None, 3, NOW_MS).unwrap();
        answer(&mut chooser, 1000, |_| true)
    };
    let (practice, exam) = (asked(QuestionPool::Practice), asked(QuestionPool::Exam));
    assert!(practice.iter().all(|question| !question.is_exam));
    assert!(exam.iter().all(|question| question.is_exam));
    let in_course = bank.questions().len() - bank.lesson_questions(11).len();
    assert_eq!(practice.len() + exam.len(), in_course);
    let covered: BTreeSet<u8> = exam.iter().map(|question| question.lesson).collect();
    assert_eq!(covered.len(), 10);
    assert!(
        asked(QuestionPool::Review).is_empty(),
        "nothing was answered yet"
    );
}

#[test]
fn the_planning_horizon_is_the_interview_date_or_three_weeks() {
    assert_eq!(recall_target_ms(Some(NEAR_MS), NOW_MS), NEAR_MS);
    let usual = NOW_MS + 21 * DAY_MS;
    assert_eq!(recall_target_ms(None, NOW_MS), usual);
    assert_eq!(
        recall_target_ms(Some(NOW_MS - DAY_MS), NOW_MS),
        usual,
        "it is over"
    );
    assert_eq!(
        recall_target_ms(Some(NOW_MS - 1), NOW_MS),
        NOW_MS,
        "it is today"
    );
}

#[test]
fn review_gain_grows_with_time_since_the_last_answer() {
    let bank = bank();
    let question = practised(&bank)[0];
    let answered = |days_ago: i64| {
        let mut learner = Learner::default();
        learner.record_answer(question, true, 0, NOW_MS - days_ago * DAY_MS);
        recall_gain(&learner, question, NOW_MS, FAR_MS)
    };
    assert!(
        answered(20) > answered(3),
        "{} {}",
        answered(20),
        answered(3)
    );
    assert!(answered(3) > answered(0) && answered(0) >= 0.0);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

    /// The same seed and answers select the same questions, and every forecast is a probability from 0 to 1.
    #[test]
    fn question_selection_is_deterministic_for_the_same_seed_and_answers(seed: u64, answers in prop::collection::vec(any::<bool>(), 1..30), days in 0..60_i64) {
        let bank = bank();
        let session = || {
            let interview_ms = NOW_MS + days * DAY_MS;
            let mut chooser =
                Chooser::for_learner(practised(&bank), Learner::default(), QuestionPool::Practice, interview_ms, seed);
            let mut asked = Vec::new();
            for (place, right) in answers.iter().enumerate() {
                let pick = chooser.next(NOW_MS + place as i64).unwrap();
                prop_assert!((0.0..=1.0).contains(&pick.forecast));
                chooser.record_answer(pick.question, *right, 0, NOW_MS + place as i64);
                asked.push(pick.question.id);
            }
            Ok(asked)
        };
        prop_assert_eq!(session()?, session()?);
    }
}
