//! Stores mock interview scores in the progress database. Each rubric score is saved as one attempt, so that it counts
//! toward the learner's estimated ability and can be compared with earlier interviews.

use crate::learner::ability::Challenge;
use crate::store::{Attempt, AttemptFilter, AttemptKind, RecordError, StudyStore};

/// The prefix of the item ids for interview scores.
pub(crate) const ITEMS: &str = "interview/";
/// The lesson that interview scores are recorded under.
const LESSON: u8 = 10;
/// The lowest passing score, which corresponds to a hire.
const HIRED: u8 = 3;

/// The score for one rubric dimension of a mock interview.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The interview's start time in milliseconds since the Unix epoch. It groups the scores from the same interview.
    pub begun_ms: i64,
    /// The id of the interview scenario.
    pub scenario: String,
    /// The id of the rubric dimension.
    pub dimension: String,
    /// The score, from 1 to 4.
    pub mark: u8,
    /// The difficulty of the questions, from 1 to 5.
    pub difficulty: u8,
    /// A quote from the candidate that supports the score.
    pub quote: String,
}

/// A past mock interview with its scores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Held {
    /// The interview's start time, in milliseconds since the Unix epoch.
    pub begun_ms: i64,
    /// The id of the interview scenario.
    pub scenario: String,
    /// The scores, as pairs of a rubric dimension's id and its score.
    pub marks: Vec<(String, u8)>,
}

/// Saves a score with the timestamp `at_ms`.
///
/// # Errors
/// Returns [`RecordError`] if the write fails, in which case the score isn't saved.
pub fn save_score(record: &dyn StudyStore, mark: &Mark, at_ms: i64) -> Result<(), RecordError> {
    let item = format!("{ITEMS}{}/{}", mark.scenario, mark.dimension);
    let challenge = Challenge {
        difficulty: mark.difficulty,
        guess: 0.0,
    };
    record.append(&Attempt {
        seed: mark.begun_ms.unsigned_abs(),
        answer: format!("{} {}", mark.mark, mark.quote),
        right: mark.mark >= HIRED,
        challenge: Some(challenge),
        ..Attempt::new(AttemptKind::Mock, item, LESSON, at_ms)
    })?;
    Ok(())
}

/// Returns all scored interviews, oldest first. If a dimension was scored twice, the later score is used.
///
/// # Errors
/// Returns [`RecordError`] if the progress database can't be read.
pub fn scored_interviews(record: &dyn StudyStore) -> Result<Vec<Held>, RecordError> {
    let kept = record.attempts(&AttemptFilter {
        item_prefix: Some(ITEMS.to_owned()),
        ..AttemptFilter::default()
    })?;
    let mut all: Vec<Held> = Vec::new();
    for attempt in kept.into_iter().map(|kept| kept.attempt) {
        let path = attempt.item.strip_prefix(ITEMS).unwrap_or_default();
        let mark = attempt.answer.split(' ').next();
        let (Some((scenario, dimension)), Some(Ok(mark))) =
            (path.split_once('/'), mark.map(str::parse))
        else {
            continue;
        };
        let begun_ms = i64::try_from(attempt.seed).unwrap_or(i64::MAX);
        let is_it = |held: &Held| held.begun_ms == begun_ms && held.scenario == scenario;
        let at = all.iter().position(is_it).unwrap_or_else(|| {
            all.push(Held {
                begun_ms,
                scenario: scenario.to_owned(),
                marks: Vec::new(),
            });
            all.len() - 1
        });
        let marks = &mut all[at].marks;
        marks.retain(|(known, _)| known != dimension);
        marks.push((dimension.to_owned(), mark));
    }
    Ok(all)
}
