//! The material for self-assessment: the candidate's answers in a phase, next to the model answer and its key points.

use serde::Serialize;

use super::board_question::asked_questions;
use super::model_answer::{self, AnswerPoint};
use super::phase::Phase;
use super::probe;
use super::rubric::Dimension;
use super::score::{self, DimensionScore};
use super::session::Session;
use super::transcript::{Answer, Event};

/// Everything that the candidate sees in order to assess one rubric dimension.
#[derive(Clone, Debug, Serialize)]
pub struct PhaseReview {
    /// The id of the rubric dimension.
    pub dimension: &'static str,
    /// The dimension's display name.
    pub name: &'static str,
    /// The phase that the answers come from.
    pub phase: Phase,
    /// What the candidate said in that phase, by question.
    pub answers: Vec<ReviewedAnswer>,
    /// The model answer for the whole phase.
    pub model_answer: &'static str,
    /// The key points to tick.
    pub points: Vec<ReviewPoint>,
    /// The ids of the ticked points, or `None` until the candidate has used the checklist.
    pub covered: Option<Vec<String>>,
    /// Whether the ticks decide the score.
    pub counts: bool,
    /// An explanation of what the ticks do.
    pub note: &'static str,
    /// The score so far, if there is one.
    pub score: Option<DimensionScore>,
}

/// A question, with the candidate's answer and a strong one.
#[derive(Clone, Debug, Serialize)]
pub struct ReviewedAnswer {
    /// The interviewer's question.
    pub ask: String,
    /// The candidate's messages while the question was open, one per line.
    pub text: String,
    /// A strong answer, unless a language model or an earlier release asked the question.
    pub strong: Option<&'static str>,
}

/// A key point of a model answer.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ReviewPoint {
    /// The id that the tick is recorded under.
    pub id: &'static str,
    /// The point, as the candidate would confirm it.
    pub text: &'static str,
}

pub(crate) fn key_points(session: &Session, dimension: &Dimension) -> Vec<&'static AnswerPoint> {
    let points = model_answer::for_phase(session.scenario, Phase::for_dimension(&dimension.id))
        .points
        .iter();
    points
        .filter(|point| point.dimension == dimension.id)
        .collect()
}

/// Returns whether the candidate said, estimated or drew anything that could cover a dimension's key points.
#[must_use]
pub fn has_evidence_for_checklist(session: &Session, dimension: &str) -> bool {
    let is_answer = |it: &Answer<'_>| {
        (dimension == "communication" || it.phase == Phase::for_dimension(dimension))
            && it.text.chars().any(char::is_alphanumeric)
            && !session.is_conversational_remark(it.text)
    };
    let mut current = None;
    let is_evidence = |event: &Event| match event {
        Event::Phase { phase } => {
            current = Some(*phase);
            false
        }
        Event::Estimated { .. } => matches!(dimension, "estimation" | "communication"),
        Event::Designed { .. } => dimension == "high-level" && current == Some(Phase::HighLevel),
        _ => false,
    };
    session.transcript.events().any(is_evidence)
        || session.transcript.answers().iter().any(is_answer)
}

/// Returns the review of one dimension, or `None` while it would give answers away.
#[must_use]
pub fn review_dimension(session: &Session, id: &str) -> Option<PhaseReview> {
    let phase = Phase::for_dimension(id);
    let dimension = session
        .dimensions()
        .find(|one| one.id == id && session.can_reveal_answer(phase))?;
    let at_board = asked_questions(&session.transcript);
    let mut answers: Vec<ReviewedAnswer> = Vec::new();
    for answer in session
        .transcript
        .answers()
        .iter()
        .filter(|one| one.phase == phase)
    {
        // A review repeats a question with its options, but without the instruction to answer it.
        let mut questions = at_board.iter().map(|it| &it.question);
        let ask = match questions.find(|it| it.full_text() == answer.ask) {
            Some(question) => question.text_with_options(),
            None => answer.ask.to_owned(),
        };
        match answers.last_mut().filter(|last| last.ask == ask) {
            Some(last) => last.text += &format!("\n{}", answer.text),
            None => answers.push(ReviewedAnswer {
                ask,
                text: answer.text.to_owned(),
                strong: probe::strong_answer(session, answer.ask),
            }),
        }
    }
    let covered = session.transcript.find_last(|event| match event {
        Event::Assessed {
            dimension,
            covered,
            score: Some(_),
        } if dimension == id => Some(covered.clone()),
        _ => None,
    });
    let score = score::score_dimension(session, dimension);
    let counts = has_evidence_for_checklist(session, id);
    let note = match counts {
        true => {
            "Tick only what you said. Your ticks give your own score, which the report keeps apart from anyone else's."
        }
        false => "You gave no answer in this phase, so there's nothing to tick.",
    };
    let points = key_points(session, dimension).into_iter();
    Some(PhaseReview {
        dimension: &dimension.id,
        name: &dimension.name,
        phase,
        answers,
        model_answer: &model_answer::for_phase(session.scenario, phase).answer,
        points: points
            .map(|point| ReviewPoint {
                id: &point.id,
                text: &point.text,
            })
            .collect(),
        covered: covered.flatten(),
        counts,
        note,
        score: score.score.is_some().then_some(score),
    })
}
