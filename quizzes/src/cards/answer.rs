//! Saves the answer to a card: its score and its missed points, but never its words.
//!
//! A score is saved like a quiz answer, with *hard* stored as correct with one hint, so cards and questions share one
//! memory model.

use std::collections::BTreeSet;

use serde::Serialize;
use uuid::Uuid;

use super::{Card, CardAnswers};
use crate::error::QuizError;
use crate::grade::GradeError;
use crate::keep::Circumstances;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// The time for one spoken answer, in seconds.
pub const ANSWER_SECONDS: u32 = 60;
/// A skip is one of the path's marks, so nothing counts it as an answer.
const SKIP_PREFIX: &str = "unit/skipped-card/";
/// The start of an answer's revision since the units end with cards. Earlier ratings have none.
const REVISION_PREFIX: &str = "card-";

/// The score of a spoken answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SpokenMark {
    /// The answer made fewer than half of the points.
    Again,
    /// The answer made at least half of the points, but not all.
    Hard,
    /// The answer made every point.
    Good,
}

impl SpokenMark {
    const ALL: [Self; 3] = [Self::Again, Self::Hard, Self::Good];

    /// Returns the score's name, which the progress database stores.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Again => "again",
            Self::Hard => "hard",
            Self::Good => "good",
        }
    }

    /// Returns the score for an answer that made `hit` of a card's `of` points.
    #[must_use]
    pub fn for_points(hit: usize, of: usize) -> Self {
        match hit {
            _ if hit >= of => Self::Good,
            _ if 2 * hit >= of => Self::Hard,
            _ => Self::Again,
        }
    }

    /// Parses a score from its name or any non-empty prefix of it, ignoring case.
    #[must_use]
    pub fn from_name(text: &str) -> Option<Self> {
        let text = text.trim().to_lowercase();
        let is_it = |said: &Self| !text.is_empty() && said.name().starts_with(&text);
        Self::ALL.into_iter().find(is_it)
    }
}

/// What an answer has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SavedAnswer {
    /// Its score.
    pub mark: SpokenMark,
    /// Whether it is the day's first answer to its card. No other one counts.
    pub is_counted: bool,
    /// The number of days until the card is due again, which is at least 1.
    pub due_days: u32,
}

/// Saves an answer that made the points with the numbers in `said`, which start at 1.
///
/// # Errors
/// Returns [`QuizError::Grade`] if the card has no point with one of the numbers, and [`QuizError::Record`] if the
/// answer can't be saved.
pub fn save_answer(
    store: &dyn StudyStore,
    card: &Card,
    said: &BTreeSet<usize>,
    circumstances: &Circumstances,
) -> Result<SavedAnswer, QuizError> {
    let count = card.points.len();
    if !said.iter().all(|number| (1..=count).contains(number)) {
        let accepts = format!("points from 1 to {count}");
        return Err(GradeError::DoesNotFit { accepts }.into());
    }
    let missed = (1..).zip(&card.points).filter(|it| !said.contains(&it.0));
    let missed = missed.map(|(_, point)| point.id.clone()).collect();
    let mark = SpokenMark::for_points(said.len(), count);
    Ok(save(store, card, mark, missed, circumstances)?)
}

/// Saves an answer that the learner rated as a whole. Unless it is good, all its points count as missed.
///
/// # Errors
/// Returns [`RecordError`] if the answer can't be saved.
pub fn save_rating(
    store: &dyn StudyStore,
    card: &Card,
    mark: SpokenMark,
    circumstances: &Circumstances,
) -> Result<SavedAnswer, RecordError> {
    save(store, card, mark, Vec::new(), circumstances)
}

fn save(
    store: &dyn StudyStore,
    card: &Card,
    mark: SpokenMark,
    missed: Vec<String>,
    circumstances: &Circumstances,
) -> Result<SavedAnswer, RecordError> {
    let attempt = Attempt {
        revision: format!("{REVISION_PREFIX}{}", card.revision),
        answer: mark.name().to_owned(),
        right: mark != SpokenMark::Again,
        hints: u32::from(mark == SpokenMark::Hard),
        missed,
        ..circumstances.new_attempt(AttemptKind::Mock, card.id.to_string(), card.lesson)
    };
    let mut answers = CardAnswers::from_attempts(&store.counted_attempts()?, attempt.at_ms);
    store.append(&attempt)?;
    Ok(SavedAnswer {
        mark,
        is_counted: answers.add(card.id, &attempt),
        due_days: answers.latest(card).map_or(1, |it| it.interval_days()),
    })
}

/// Notes that the learner has skipped `card`. It is due at once, and what they can say doesn't change.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn skip_card(store: &dyn StudyStore, card: &Card, at_ms: i64) -> Result<(), RecordError> {
    let item = format!("{SKIP_PREFIX}{}", card.id);
    let mark = Attempt::new(AttemptKind::Poll, item, card.lesson, at_ms);
    store.append(&mark).map(drop)
}

/// Returns the ID of the card that `attempt` answers. The items of a mock interview aren't UUIDs.
pub(super) fn answered_card(attempt: &Attempt) -> Option<Uuid> {
    (attempt.kind == AttemptKind::Mock).then(|| attempt.item.parse().ok())?
}

/// Returns the ID of the card that `attempt` skips.
pub(super) fn skipped_card(attempt: &Attempt) -> Option<Uuid> {
    attempt.item.strip_prefix(SKIP_PREFIX)?.parse().ok()
}

/// Returns whether `attempt` shows that the learner has a release whose units end with cards.
pub(crate) fn uses_cards(attempt: &Attempt) -> bool {
    attempt.revision.starts_with(REVISION_PREFIX) || skipped_card(attempt).is_some()
}
