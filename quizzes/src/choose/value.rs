//! Scores a question by how much asking it now would increase recall on the day of the interview.

use crate::bank::Question;
use crate::learner::ability::Challenge;
use crate::learner::memory::Memory;
use crate::learner::{Learner, typical_answer_ms};

/// The target probability of a correct answer. Harder questions discourage the learner, and easier ones teach little.
const AIM: f64 = 0.775;
/// The width and the minimum weight of the bell curve that penalizes a question's distance from [`AIM`].
const AIM_USUAL: (f64, f64) = (0.25, 0.6);
/// A stricter width and minimum weight for new questions before the final days, which should match the learner's level
/// closely.
const AIM_NEW: (f64, f64) = (0.15, 0.1);

/// Returns how much asking `question` at `now_ms` increases the probability that the learner recalls it at
/// `interview_ms`.
#[must_use]
pub fn recall_gain(learner: &Learner, question: &Question, now_ms: i64, interview_ms: i64) -> f64 {
    let challenge = Challenge::estimate_for_question(question);
    let known = learner.probability_known(question, now_ms);
    let right = challenge.probability_correct(known);
    let before = learner.state(question).map(|state| state.memory);
    let outcomes = Memory::outcomes(before, now_ms);
    let (after_right, after_miss) = (
        outcomes.good.recall(interview_ms),
        outcomes.again.recall(interview_ms),
    );
    let with = right * after_right + (1.0 - right) * after_miss;
    let without = match before {
        Some(memory) => memory.recall(interview_ms),
        // Assume that prior knowledge fades at the same rate as a question that was just answered correctly.
        None => known * after_right,
    };
    with - without
}

/// Returns the value of asking a question now. This is its gain in recall per minute of study, weighted by how close
/// the probability of a correct answer is to `AIM`.
#[must_use]
pub fn question_value(
    learner: &Learner,
    question: &Question,
    is_new: bool,
    now_ms: i64,
    interview_ms: i64,
) -> f64 {
    let minutes = typical_answer_ms(question) as f64 / 60_000.0;
    let (width, floor) = if is_new { AIM_NEW } else { AIM_USUAL };
    let off = (learner.probability_correct(question, now_ms) - AIM) / width;
    let fit = floor + (1.0 - floor) * (-0.5 * off * off).exp();
    recall_gain(learner, question, now_ms, interview_ms) / minutes * fit
}
