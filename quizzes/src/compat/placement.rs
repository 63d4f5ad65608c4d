//! The items of the placement test that had an easy and a hard question for each lesson.

use crate::bank::{Bank, Question};
use crate::internal::path::units;
use crate::learner::Learner;

/// The minimum difficulty at which a correct answer shows that the learner knows a lesson.
const HARD: u8 = 3;

/// The difficulty of a placement question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// The easiest one.
    Easy,
    /// The hardest one.
    Hard,
}

/// Returns the easiest or the hardest follow-up of a lesson's units. For a lesson without any, it chooses among the
/// practice questions.
#[must_use]
pub fn placement_question(bank: &Bank, lesson: u8, depth: Depth) -> Option<&Question> {
    let own = units().iter().filter(|unit| unit.lesson == lesson);
    let mut questions = Vec::from_iter(own.filter_map(|unit| unit.find_follow_up(bank)));
    if questions.is_empty() {
        questions = bank.lesson_questions(lesson);
        questions.retain(|question| !question.is_exam);
    }
    match depth {
        Depth::Easy => questions.into_iter().min_by_key(|it| it.difficulty),
        Depth::Hard => questions.into_iter().max_by_key(|it| it.difficulty),
    }
}

/// Returns whether the learner can skip reading a lesson. This requires at least two answered questions, at least 80%
/// of them correct, including a hard one.
#[must_use]
pub fn is_known(learner: &Learner, bank: &Bank, lesson: u8) -> bool {
    let (mut met, mut right, mut is_proved) = (0, 0, false);
    for question in bank.lesson_questions(lesson) {
        if let Some(state) = learner.state(question) {
            met += 1;
            right += u32::from(state.last_right);
            is_proved |= state.last_right && question.difficulty >= HARD;
        }
    }
    is_proved && met >= 2 && 5 * right >= 4 * met
}
