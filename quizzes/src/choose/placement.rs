//! The placement test, which asks an easy question from each lesson, followed by a harder one if the answer was
//! correct.

use crate::bank::{Bank, Body, Question};
use crate::learner::Learner;

/// The difficulty of a placement question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// A question that anyone who has heard of the topic can answer.
    Easy,
    /// A question that requires prior knowledge of the lesson's material.
    Hard,
}

/// The minimum difficulty at which a correct answer shows that the learner knows a lesson.
const HARD: u8 = 3;

/// Returns a lesson's placement question: a short single-choice question close to the requested difficulty.
#[must_use]
pub fn placing(bank: &Bank, lesson: u8, depth: Depth) -> Option<&Question> {
    let wanted = match depth {
        Depth::Easy => 1,
        Depth::Hard => HARD,
    };
    let questions = bank.lesson_questions(lesson).into_iter();
    let short =
        questions.filter(|question| !question.is_exam && matches!(question.body, Body::Single(_)));
    short.min_by_key(|question| {
        let off = question.difficulty.abs_diff(wanted);
        (off, question.on_page, question.stem.len(), question.id)
    })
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
