//! Rebuilds the verdict of a saved answer, so that a page can show an answered question again after a reload.

use serde::Serialize;

use crate::answer_store::AnswerStore;
use crate::attempt::{Attempt, AttemptKind};
use crate::drawn::DrawnQuestion;
use crate::error::QuizError;
use crate::grade::AnswerVerdict;
use crate::keep::RecordedVerdict;

/// The separators between the options of a saved choice, and between the items of a saved ordering.
const SEPARATORS: [&str; 2] = [" | ", " > "];

/// A saved answer with its current grade.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RecalledAnswer {
    /// The verdict, including any correction by the learner.
    #[serde(flatten)]
    pub recorded: RecordedVerdict,
    /// The answer as [`DrawnQuestion::parse`] accepts it, such as `1 3`.
    pub line: String,
    /// The number of hints used.
    pub hints: u32,
    /// Whether the answer counts as correct only because the learner said so.
    pub is_regraded: bool,
}

/// Returns the latest answer to this variant of a question. Returns `None` if there is none, or if the question has
/// been edited since.
///
/// # Errors
/// Returns [`QuizError`] if the store can't be read.
pub fn recall_answer(
    store: &dyn AnswerStore,
    asked: &DrawnQuestion<'_>,
) -> Result<Option<RecalledAnswer>, QuizError> {
    let question = asked.question();
    let history = store.history(AttemptKind::Quiz, &question.id.to_string())?;
    let variant = history.iter().filter(|saved| {
        saved.attempt.seed == asked.seed() && saved.attempt.revision == question.revision
    });
    // A corrected grade has the timestamp of the answer that it corrects.
    let latest_ms = variant.clone().map(|saved| saved.attempt.at_ms).max();
    let mut grades = variant.filter(|saved| Some(saved.attempt.at_ms) == latest_ms);
    let Some(first) = grades.next() else {
        return Ok(None);
    };
    let correction = grades.next_back();
    let last = correction.unwrap_or(first);
    let line = saved_answer_to_input_line(&asked.options(), &first.attempt.answer);
    let Some(verdict) = regrade(asked, &line, correction.map(|saved| &saved.attempt)) else {
        return Ok(None);
    };
    let right = last.attempt.right;
    Ok(Some(RecalledAnswer {
        line,
        hints: first.attempt.hints,
        is_regraded: correction.is_some() && right && !verdict.right,
        recorded: RecordedVerdict {
            attempt: last.id,
            verdict: AnswerVerdict { right, ..verdict },
        },
    }))
}

/// Grades `line` again. For a short answer, `correction` lists the key points that the learner confirmed.
fn regrade(
    asked: &DrawnQuestion<'_>,
    line: &str,
    correction: Option<&Attempt>,
) -> Option<AnswerVerdict> {
    let verdict = asked.grade(&asked.parse(line).ok()?).ok()?;
    let Some(correction) = correction.filter(|_| verdict.is_proposed) else {
        return Some(verdict);
    };
    let made = (1..)
        .zip(&verdict.notes)
        .filter(|(_, note)| correction.answer.contains(&note.about));
    asked
        .grade_self_assessment(&Vec::from_iter(made.map(|(point, _)| point)))
        .ok()
}

/// Converts a saved answer, which names options by their text, to their positions. Other answers stay as they are.
fn saved_answer_to_input_line(options: &[String], saved: &str) -> String {
    let mut positions = Vec::new();
    let mut rest = saved;
    while !rest.is_empty() {
        // An option may contain a separator or start with another option, so the longest match wins.
        let matches = (1..)
            .zip(options)
            .filter_map(|(position, option): (usize, _)| {
                let after = rest.strip_prefix(option.as_str())?;
                let next = SEPARATORS
                    .iter()
                    .find_map(|separator| after.strip_prefix(separator));
                Some((position, next.or(after.is_empty().then_some(""))?))
            });
        let Some((position, next)) = matches.min_by_key(|(_, next)| next.len()) else {
            return saved.to_owned();
        };
        positions.push(position.to_string());
        rest = next;
    }
    positions.join(" ")
}
