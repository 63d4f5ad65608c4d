//! The one way from an answer to its verdict: judged, then kept, and only then told. A mark that the learner
//! corrects is kept beside the first.

use serde::Serialize;

use crate::answer::AnswerInput;
use crate::attempt::{Attempt, AttemptKind};
use crate::challenge::Challenge;
use crate::drawn::DrawnQuestion;
use crate::error::QuizError;
use crate::grade::AnswerVerdict;
use crate::ledger::Ledger;

/// How an answer came about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Circumstances {
    /// When, milliseconds since 1970 UTC.
    pub at_ms: i64,
    /// From shown to answered, milliseconds.
    pub elapsed_ms: u64,
    /// Hints taken before.
    pub hints: u32,
    /// How sure the learner was, 0 to 100, where it was asked.
    pub confidence: Option<u8>,
    /// Whether it was given in an exam.
    pub exam: bool,
}

impl Circumstances {
    /// An answer that came about so.
    pub(crate) fn attempt(&self, kind: AttemptKind, item: String, lesson: u8) -> Attempt {
        Attempt {
            elapsed_ms: self.elapsed_ms,
            hints: self.hints,
            confidence: self.confidence,
            exam: self.exam,
            ..Attempt::new(kind, item, lesson, self.at_ms)
        }
    }
}

/// A verdict on an answer that is in the record.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RecordedVerdict {
    /// The answer's number in the record, by which [`mark()`] and [`had_that()`] know it.
    pub attempt: i64,
    /// The verdict.
    #[serde(flatten)]
    pub verdict: AnswerVerdict,
}

/// Judges an answer and keeps it. When this returns a verdict, the answer is on the disk; so whoever has
/// seen the feedback has been counted, in the terminal and in the book alike.
///
/// # Errors
/// [`QuizError::Grade`] for an answer that the question cannot judge, [`QuizError::Record`] when it cannot
/// be kept. Either way this answer is not in the record.
pub fn answer(
    record: &dyn Ledger,
    asked: &DrawnQuestion<'_>,
    input: &AnswerInput,
    circumstances: &Circumstances,
) -> Result<RecordedVerdict, QuizError> {
    let verdict = asked.grade(input)?;
    let question = asked.question();
    let attempt = record.keep(&Attempt {
        revision: question.revision.clone(),
        seed: asked.seed(),
        answer: verdict.answer.clone(),
        right: verdict.right,
        misconceptions: ids(&verdict),
        challenge: Some(Challenge::of(question)),
        ..circumstances.attempt(AttemptKind::Quiz, question.id.to_string(), question.lesson)
    })?;
    Ok(RecordedVerdict { attempt, verdict })
}

/// Keeps which points a learner says a short answer made, counted from 1, beside the marks that were proposed.
///
/// # Errors
/// [`QuizError::Grade`] for points that the question does not have, [`QuizError::NoAnswer`] for an answer that
/// is not in the record or not to this question; any other when it cannot be kept.
pub fn mark(
    record: &dyn Ledger,
    asked: &DrawnQuestion<'_>,
    attempt: i64,
    had: &[usize],
) -> Result<AnswerVerdict, QuizError> {
    let verdict = asked.mark(had)?;
    let kept = record.kept(attempt)?;
    let kept = kept.filter(|kept| kept.item == asked.question().id.to_string());
    record.keep(&Attempt {
        answer: verdict.answer.clone(),
        right: verdict.right,
        misconceptions: ids(&verdict),
        ..kept.ok_or(QuizError::NoAnswer)?
    })?;
    Ok(verdict)
}

/// Keeps that a learner had an answer right that was judged wrong. The record keeps both marks; this one counts.
///
/// # Errors
/// [`QuizError::NoAnswer`] for an answer that is not in the record; any other when it cannot be kept.
pub fn had_that(record: &dyn Ledger, attempt: i64) -> Result<(), QuizError> {
    let kept = record.kept(attempt)?.ok_or(QuizError::NoAnswer)?;
    if !kept.right {
        record.keep(&Attempt {
            right: true,
            misconceptions: Vec::new(),
            ..kept
        })?;
    }
    Ok(())
}

fn ids(verdict: &AnswerVerdict) -> Vec<String> {
    let shown = verdict.misconceptions.iter();
    shown
        .map(|misconception| misconception.id.clone())
        .collect()
}
