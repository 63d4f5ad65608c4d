//! Tests how exercise results affect the estimated ability and the choice of quiz questions.

use kvorum_quiz::choose::{Chooser, ExerciseCall, QuestionPool};
use kvorum_quiz::learner::Learner;
use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::{Attempt, AttemptKind, Bank};

use super::desk::Desk;

#[test]
fn a_passed_exercise_raises_the_ability_for_its_lesson() {
    let ready = |checks: &[(bool, u8, u32, bool)]| {
        let Desk { bank, record, .. } = Desk::new();
        for (at, &(right, difficulty, hints, exam)) in (1..).zip(checks) {
            let check = Attempt {
                right,
                hints,
                exam,
                challenge: Some(Challenge {
                    difficulty,
                    guess: 0.0,
                }),
                ..Attempt::new(AttemptKind::Exercise, "ring", 2, at * DAY_MS)
            };
            record.append(&check).unwrap();
        }
        let learner = record.learner().unwrap();
        assert!(
            record.calibration().unwrap().is_empty(),
            "nothing is foretold of exercises"
        );
        let share = |lesson| {
            let questions = bank.lesson_questions(lesson);
            let correct = questions
                .iter()
                .map(|it| learner.probability_correct(it, 9 * DAY_MS));
            correct.sum::<f64>() / questions.len() as f64
        };
        (share(2), share(3))
    };
    let (before, other) = ready(&[]);
    assert_eq!(ready(&[(false, 4, 0, false)]), (before, other));
    let (easy, hard) = (ready(&[(true, 2, 0, false)]), ready(&[(true, 4, 0, false)]));
    assert!(
        before < easy.0 && easy.0 < hard.0,
        "{before} {easy:?} {hard:?}"
    );
    assert_eq!(hard.1, other, "it says nothing of other lessons");
    assert!(ready(&[(true, 4, 2, false)]).0 < hard.0, "hints were taken");
    let again = [
        (true, 4, 0, false),
        (false, 4, 0, false),
        (true, 4, 0, false),
    ];
    assert_eq!(ready(&again), hard, "the first pass counts");
    assert!(
        ready(&[(true, 4, 0, true)]).0 > 0.6,
        "the lesson is tested out"
    );
}

/// The number of eight-question sessions to sample.
const SESSIONS: u64 = 20;

#[test]
fn a_failed_exercise_prioritizes_related_questions() {
    let bank = Bank::embedded().unwrap();
    let call = ExerciseCall {
        lesson: 2,
        concepts: vec!["Virtual nodes".to_owned(), "preference list".to_owned()],
        why: "exercise 2.1 calls for it".to_owned(),
    };
    let asked = |calls: &[ExerciseCall], seed: u64| {
        let questions = bank.questions().iter().filter(|question| !question.is_exam);
        let learner = Learner::default();
        let chooser = Chooser::for_learner(
            questions.collect(),
            learner,
            QuestionPool::Practice,
            30 * DAY_MS,
            seed,
        );
        let mut chooser = chooser.with_exercise_priorities(calls);
        let mut reasons = Vec::new();
        for at_ms in 0..8 {
            let pick = chooser.next(at_ms).unwrap();
            chooser.record_answer(pick.question, true, 0, at_ms);
            reasons.push((call.is_for(pick.question), pick.reason));
        }
        reasons
    };
    let count = |calls: &[ExerciseCall]| {
        let all = (0..SESSIONS).flat_map(|seed| asked(calls, seed));
        all.filter(|(is_called, _)| *is_called).count() as u64
    };
    let (usual, called) = (count(&[]), count(std::slice::from_ref(&call)));
    assert!(called >= usual + SESSIONS, "{usual} {called}");
    let first = &asked(std::slice::from_ref(&call), 7)[0];
    assert!(first.1.contains("exercise 2.1"), "{first:?}");
}
