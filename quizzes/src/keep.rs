//! Grades and saves answers. Every answer is saved before its verdict is returned. If the learner corrects a grade, the
//! correction is appended and the original is kept.

use serde::Serialize;

use crate::answer::AnswerInput;
use crate::answer_store::AnswerStore;
use crate::attempt::{Attempt, AttemptKind};
use crate::challenge::Challenge;
use crate::drawn::DrawnQuestion;
use crate::error::QuizError;
use crate::grade::{AnswerVerdict, DONT_KNOW};

/// The context of an answer, such as its timing and the hints used.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Circumstances {
    /// The time of the answer, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The time from showing the question to receiving the answer, in milliseconds.
    pub elapsed_ms: u64,
    /// The number of hints used before answering.
    pub hints: u32,
    /// The learner's stated confidence from 0 to 100, if they were asked for it.
    pub confidence: Option<u8>,
    /// Whether the answer was part of an exam.
    pub exam: bool,
}

impl Circumstances {
    /// Creates an attempt for `item` with these circumstances. The caller fills in the answer and its grade.
    pub(crate) fn new_attempt(&self, kind: AttemptKind, item: String, lesson: u8) -> Attempt {
        Attempt {
            elapsed_ms: self.elapsed_ms,
            hints: self.hints,
            confidence: self.confidence,
            exam: self.exam,
            ..Attempt::new(kind, item, lesson, self.at_ms)
        }
    }
}

/// The verdict for an answer that has been saved.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RecordedVerdict {
    /// The id of the saved attempt, to pass to [`save_self_assessment()`] or [`regrade_as_correct()`].
    pub attempt: i64,
    /// The grade and feedback.
    #[serde(flatten)]
    pub verdict: AnswerVerdict,
}

/// Grades an answer and saves it. The answer is durable before this function returns, so any answer whose feedback is
/// shown has been saved, both in the terminal and in the book.
///
/// # Errors
/// Returns [`QuizError::Grade`] if the answer can't be graded, and [`QuizError::Record`] if it can't be saved. In both
/// cases, nothing is saved.
pub fn grade_and_save_answer(
    record: &dyn AnswerStore,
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
        misconceptions: misconception_ids(&verdict),
        challenge: Some(Challenge::estimate_for_question(question)),
        ..circumstances.new_attempt(AttemptKind::Quiz, question.id.to_string(), question.lesson)
    })?;
    Ok(RecordedVerdict { attempt, verdict })
}

/// Saves "I don't know" as a wrong answer that reveals no misconception, and returns the attempt's id. Unlike a skip,
/// it counts toward the placement test, so a beginner can finish the test without guessing.
///
/// # Errors
/// Returns [`QuizError::Record`] if the answer can't be saved.
pub fn save_dont_know_answer(
    record: &dyn AnswerStore,
    asked: &DrawnQuestion<'_>,
    circumstances: &Circumstances,
) -> Result<i64, QuizError> {
    let question = asked.question();
    record.keep(&Attempt {
        revision: question.revision.clone(),
        seed: asked.seed(),
        answer: DONT_KNOW.to_owned(),
        challenge: Some(Challenge::estimate_for_question(question)),
        ..circumstances.new_attempt(AttemptKind::Quiz, question.id.to_string(), question.lesson)
    })
}

/// Saves "I don't know", and returns a verdict with the correct answer and its explanation.
///
/// # Errors
/// Returns [`QuizError`] if the question can't be graded or the answer can't be saved.
pub fn save_and_explain_dont_know(
    record: &dyn AnswerStore,
    asked: &DrawnQuestion<'_>,
    circumstances: &Circumstances,
) -> Result<RecordedVerdict, QuizError> {
    let verdict = asked.grade_dont_know()?;
    let attempt = save_dont_know_answer(record, asked, circumstances)?;
    Ok(RecordedVerdict { attempt, verdict })
}

/// Saves the learner's self-assessment of a short answer, which gives it its grade. `had` lists the 1-based
/// numbers of the key points that they made.
///
/// # Errors
/// Returns [`QuizError::Grade`] if a number is out of range, and [`QuizError::NoAnswer`] if `attempt` isn't a saved
/// answer to this question. Also fails if the new grade can't be saved.
pub fn save_self_assessment(
    record: &dyn AnswerStore,
    asked: &DrawnQuestion<'_>,
    attempt: i64,
    had: &[usize],
) -> Result<AnswerVerdict, QuizError> {
    let verdict = asked.grade_self_assessment(had)?;
    let kept = record.kept(attempt)?;
    let kept = kept.filter(|kept| kept.item == asked.question().id.to_string());
    record.keep(&Attempt {
        answer: verdict.answer.clone(),
        right: verdict.right,
        misconceptions: misconception_ids(&verdict),
        ..kept.ok_or(QuizError::NoAnswer)?
    })?;
    Ok(verdict)
}

/// Regrades a wrong answer as correct at the learner's request. Both grades stay in the progress database, but only the
/// new one counts.
///
/// # Errors
/// Returns [`QuizError::NoAnswer`] if `attempt` isn't a saved answer. Also fails if the new grade can't be saved.
pub fn regrade_as_correct(record: &dyn AnswerStore, attempt: i64) -> Result<(), QuizError> {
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

fn misconception_ids(verdict: &AnswerVerdict) -> Vec<String> {
    let shown = verdict.misconceptions.iter();
    shown
        .map(|misconception| misconception.id.clone())
        .collect()
}
