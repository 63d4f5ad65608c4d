//! The rules by which one answer changes the learner model. Both stores apply them, so they can't disagree.
//!
//! When a rule changes, increment `RULES` in `record/derive.rs`, so that existing databases are rebuilt.

use std::collections::BTreeMap;

use crate::attempt::{Attempt, AttemptKind};
use crate::learner::ItemState;
use crate::learner::ability::{self, Challenge, Proof, Rating};

/// The difficulty assumed for answers saved by older releases, which didn't store it.
const CHALLENGE_UNKNOWN: Challenge = Challenge {
    difficulty: 3,
    guess: 0.25,
};

/// The part of the learner model that one answer reads and changes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ModelSlice {
    /// The state of the answered item, or `None` if it was never answered.
    pub item: Option<ItemState>,
    pub course: Rating,
    /// The offset of the item's lesson from the course rating.
    pub lesson: Rating,
}

impl ModelSlice {
    /// Returns the predicted probability that `attempt` is correct, if it is a quiz answer.
    pub(crate) fn predict_correctness(&self, attempt: &Attempt) -> Option<f64> {
        let challenge = attempt
            .challenge
            .filter(|_| attempt.kind == AttemptKind::Quiz)?;
        let known = match self.item {
            Some(state) => state.memory.recall(attempt.at_ms),
            None => challenge.probability_known(self.course.logits + self.lesson.logits),
        };
        Some(challenge.probability_correct(known).clamp(0.0, 1.0))
    }

    /// Returns the model after `attempt`. Its `item` is `None` for a poll, which the model doesn't track.
    pub(crate) fn after_answer(&self, attempt: &Attempt) -> Self {
        let (course, lesson, right) = (self.course, self.lesson, attempt.right);
        let challenge = attempt.challenge.unwrap_or(CHALLENGE_UNKNOWN);
        let is_first = self.item.is_none();
        let is_first_pass = right && !self.item.is_some_and(|before| before.was_right());
        let (course, lesson) = match attempt.kind {
            AttemptKind::Poll => {
                return Self {
                    item: None,
                    ..*self
                };
            }
            AttemptKind::Quiz if is_first => {
                ability::ratings_after_answer(course, lesson, challenge, right)
            }
            // A spoken answer affects the ability ratings only if it has a difficulty, as mock interview scores do.
            AttemptKind::Mock if is_first && attempt.challenge.is_some() => {
                ability::ratings_after_answer(course, lesson, challenge, right)
            }
            AttemptKind::Exercise if is_first_pass => {
                let proof = Proof {
                    challenge,
                    hints: attempt.hints,
                    tests_out: attempt.exam,
                };
                (
                    course,
                    ability::rating_after_exercise(course, lesson, proof),
                )
            }
            _ => (course, lesson),
        };
        let item = ItemState::after_answer(self.item, right, attempt.hints, attempt.at_ms);
        Self {
            item: Some(item),
            course,
            lesson,
        }
    }
}

/// Returns the calibration bucket of a forecast, from 0 to 9.
pub(crate) fn calibration_bucket(forecast: f64) -> u8 {
    (forecast * 10.0).floor().clamp(0.0, 9.0) as u8
}

/// An answer's time, seed, item and kind.
pub(crate) type AttemptIdentity<'a> = (i64, u64, &'a str, &'static str);

/// Identifies an answer. Nobody answers an item twice in one millisecond, so a second match is a regrade.
pub(crate) fn attempt_identity(attempt: &Attempt) -> AttemptIdentity<'_> {
    (
        attempt.at_ms,
        attempt.seed,
        &attempt.item,
        attempt.kind.name(),
    )
}

/// Returns the indexes of the attempts to replay, in replay order. The first `merged` attempts came from several
/// stores, so they go in timestamp order, and the rest follow in the order saved. A regrade takes the place of the
/// answer that it replaces, so that the result doesn't depend on when the learner corrected the grade.
pub(crate) fn replay_order<'a>(
    attempts: impl Iterator<Item = &'a Attempt>,
    merged: usize,
) -> Vec<usize> {
    let mut places = BTreeMap::new();
    for (at, attempt) in attempts.enumerate() {
        let time = if at < merged { attempt.at_ms } else { i64::MAX };
        places
            .entry(attempt_identity(attempt))
            .or_insert((time, at, at))
            .2 = at;
    }
    let mut places: Vec<(i64, usize, usize)> = places.into_values().collect();
    places.sort_unstable();
    places.into_iter().map(|(_, _, latest)| latest).collect()
}
