//! Scores a dimension from the answers to the questions about the candidate's own design. Rules before version 7 do this.

use super::QUESTIONS_PER_PHASE;
use super::{DimensionScore, failures};
use crate::board_question::{AskedQuestion, asked_questions};
use crate::rubric::Dimension;
use crate::stored::convert::EarlierInterview;

/// The fewest questions that give a score. One answer could be luck.
pub(super) const QUESTIONS_MIN: usize = 2;

/// Returns `None` if the candidate answered none of the questions, which says nothing about what they know.
pub(super) fn score_board_answers(
    session: &EarlierInterview,
    dimension: &'static Dimension,
) -> Option<DimensionScore> {
    let mut asked = asked_questions(&session.transcript);
    asked.retain(|it| it.question.dimension == dimension.id);
    if asked.len() < QUESTIONS_MIN || !asked.iter().any(AskedQuestion::is_answered) {
        return None;
    }
    let credit: f64 = asked.iter().map(AskedQuestion::credit).sum();
    let has_failed = !session.transcript.claim_outcomes_by_run().is_empty()
        && !failures::design_meets_requirements(session);
    let (score, remark) = match 1 + (3.0 * credit / asked.len() as f64) as u8 {
        4 if asked.len() < QUESTIONS_PER_PHASE => (3, " A score of 4 takes one more question."),
        4 if dimension.id == "high-level" && has_failed => (
            3,
            " A score of 4 also needs a design that meets the requirements.",
        ),
        score => (score, ""),
    };
    let summary = format!(
        "Right answers about your own design: {credit} of {}.{remark}",
        asked.len()
    );
    let evidence = Vec::from_iter(asked.iter().map(AskedQuestion::to_evidence));
    Some(DimensionScore::checked(dimension, score, summary, evidence))
}
