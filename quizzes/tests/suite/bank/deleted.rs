//! Checks that a stored answer to a question that has left the bank still counts, and is never asked again.

use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::ProgressReport;
use kvorum_quiz::{Attempt, AttemptKind, MemoryStudyStore, StudyStore};

use super::bank;

const QUESTION: &str = "9d686f78-3dbf-449f-bb3c-0f95e8a1ccd9";
const MISCONCEPTIONS: [&str; 2] = ["hints-count-from-the-outage", "stand-ins-answer-reads"];

#[test]
fn an_answer_to_a_deleted_question_stays_in_the_history_but_is_neither_due_nor_weak() {
    let bank = bank();
    assert!(bank.question(QUESTION.parse().unwrap()).is_none());
    let store = MemoryStudyStore::default();
    let answer = Attempt {
        misconceptions: MISCONCEPTIONS.map(str::to_owned).into(),
        challenge: Some(Challenge {
            difficulty: 3,
            guess: 0.25,
        }),
        ..Attempt::new(AttemptKind::Quiz, QUESTION, 8, 100 * DAY_MS)
    };
    store.append(&answer).unwrap();

    let report = ProgressReport::load(&store, &bank, 110 * DAY_MS).unwrap();
    let answers: u32 = report.history.days.iter().map(|day| day.answers).sum();
    assert_eq!((answers, report.figure.due, report.weak.len()), (1, 0, 0));
}
