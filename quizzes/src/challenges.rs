//! Records attempts at the whiteboard challenges, and tells which of them are passed or due for review.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use super::branches::{
    StoreBranch, branch_of, branch_path, course_order, current_id, successor_ids,
};
use super::provisional::{MarkedAttempts, has_passed};
use crate::learner::ItemState;
use crate::learner::memory::DAY_MS;
use crate::lesson::LESSON_COUNT;
use crate::store::{AT_MS_MAX, Attempt, AttemptKind, RecordError, StudyStore};

const ITEM_PREFIX: &str = "challenge/";
pub(crate) const ASSIGNMENT_PREFIX: &str = "assigned/";
/// The summary of the failed attempt that records a look at the solution.
pub const SOLUTION_SHOWN: &str = "solution shown";
/// Attempts within this time belong to one sitting.
const SITTING_MS: i64 = DAY_MS / 2;

/// One check of a design against a challenge's goal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct ChallengeAttempt {
    /// The challenge's id.
    pub id: String,
    /// The challenge's lesson. Resetting the lesson also resets the challenge.
    pub lesson: u8,
    /// Whether the design met the goal.
    pub passed: bool,
    /// Which numbers the challenge had: 0 the first time, and 1 or more in a review.
    #[serde(default)]
    pub round: u32,
    /// The number of hints that the learner has seen.
    #[serde(default)]
    pub hints: u32,
    /// The time since the challenge was opened, in milliseconds.
    #[serde(default)]
    pub elapsed_ms: u64,
    /// What to remember about the design. It is truncated like any other answer.
    #[serde(default)]
    pub summary: String,
}

/// The learner's progress in one challenge.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ChallengeState {
    /// Whether any attempt has passed, other than in the sitting in which the solution was shown.
    pub is_passed: bool,
    /// Whether the solution was shown, and the learner hasn't passed without it yet.
    pub is_seen: bool,
    /// Whether it is time to retry a seen challenge, or to review a system challenge. The drill reviews the others.
    pub is_due: bool,
    /// The round to offer next, which follows the highest one that was passed.
    pub round: u32,
    /// The number of attempts.
    pub attempts: u32,
    /// The time of the latest pass, in milliseconds since the Unix epoch.
    pub passed_ms: Option<i64>,
    /// The summary of the latest pass of round 0. A review has other numbers, so its design isn't kept.
    pub summary: String,
    /// The positions among all attempts of the first and the latest design that met the goals of round 0.
    #[serde(skip)]
    pub built: Option<(usize, usize)>,
    #[serde(skip)]
    shown_ms: Option<i64>,
    #[serde(skip)]
    pub(crate) memory: Option<ItemState>,
}

/// Saves an attempt.
///
/// # Errors
/// Returns [`RecordError`] if a field is out of range or the write fails.
pub fn record(
    store: &dyn StudyStore,
    attempt: &ChallengeAttempt,
    now_ms: i64,
) -> Result<(), RecordError> {
    store.append(&attempt.to_attempt(now_ms)).map(drop)
}

impl ChallengeAttempt {
    /// Returns the entry for the answer log.
    #[must_use]
    pub fn to_attempt(&self, now_ms: i64) -> Attempt {
        let item = format!("{ITEM_PREFIX}{}", self.id);
        Attempt {
            revision: super::path::PATH_REVISION.to_owned(),
            seed: self.round.into(),
            answer: self.summary.clone(),
            right: self.passed,
            hints: self.hints,
            elapsed_ms: self.elapsed_ms.min(AT_MS_MAX.unsigned_abs()),
            ..Attempt::new(AttemptKind::Mock, item, self.lesson, now_ms)
        }
    }
}

/// Returns the record with which an interview's report puts a challenge into the study plan.
#[must_use]
pub fn assignment(id: &str, at_ms: i64) -> Attempt {
    Attempt::new(
        AttemptKind::Mock,
        format!("{ASSIGNMENT_PREFIX}{id}"),
        LESSON_COUNT,
        at_ms,
    )
}

/// Returns the challenges that the latest report assigned, except those that have been passed since.
pub(crate) fn open_assignments<'a>(
    attempts: impl IntoIterator<Item = &'a Attempt> + Clone,
) -> Vec<&'a str> {
    let (mut open, mut assigned_ms) = (Vec::new(), None);
    let refuted = MarkedAttempts::refuted(attempts.clone());
    for attempt in attempts {
        if let Some(id) = attempt.item.strip_prefix(ASSIGNMENT_PREFIX) {
            if assigned_ms.replace(attempt.at_ms) != Some(attempt.at_ms) {
                open.clear();
            }
            if !open.contains(&current_id(id)) {
                open.push(current_id(id));
            }
        } else if has_passed(attempt, &refuted) {
            open.retain(|id| challenge_id(attempt) != Some(id));
        }
    }
    open
}

/// Returns the state of every attempted challenge, by its id.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn states(
    store: &dyn StudyStore,
    now_ms: i64,
) -> Result<BTreeMap<String, ChallengeState>, RecordError> {
    Ok(states_in(&store.counted_attempts()?, now_ms))
}

/// Returns the id of the challenge that `attempt` is for, if it is for one.
#[must_use]
pub fn challenge_id(attempt: &Attempt) -> Option<&str> {
    let id = attempt.item.strip_prefix(ITEM_PREFIX);
    id.filter(|_| attempt.kind == AttemptKind::Mock)
        .map(current_id)
}

/// Replays the attempts that count, oldest first. A provisional pass counts until the search refutes it.
pub fn states_in<'a>(
    attempts: impl IntoIterator<Item = &'a Attempt> + Clone,
    now_ms: i64,
) -> BTreeMap<String, ChallengeState> {
    let mut states: BTreeMap<String, ChallengeState> = BTreeMap::new();
    let refuted = MarkedAttempts::refuted(attempts.clone());
    for (position, attempt) in attempts.into_iter().enumerate() {
        let Some(id) = challenge_id(attempt) else {
            continue;
        };
        let state = states.entry(id.to_owned()).or_default();
        state.attempts += 1;
        if attempt.answer == SOLUTION_SHOWN {
            state.shown_ms = Some(attempt.at_ms);
            if !state.is_passed {
                (state.is_seen, state.is_due) = (true, now_ms - attempt.at_ms > SITTING_MS);
            }
        }
        // Failed checks are how a learner explores, so only a pass changes the review schedule.
        if !has_passed(attempt, &refuted) {
            continue;
        }
        if attempt.seed == 0 {
            state.summary.clone_from(&attempt.answer);
            state.built = Some((state.built.map_or(position, |it| it.0), position));
        }
        if state
            .shown_ms
            .is_some_and(|it| (attempt.at_ms - it).abs() <= SITTING_MS)
        {
            continue;
        }
        // Improving a passing design in the same sitting isn't a review.
        let is_spaced =
            |before: ItemState| (attempt.at_ms - before.memory.last_ms).abs() > SITTING_MS;
        if state.memory.is_none_or(is_spaced) {
            let after = ItemState::after_answer(state.memory, true, attempt.hints, attempt.at_ms);
            state.memory = Some(after);
            state.is_due = branch_of(id).is_none() && after.is_due(now_ms);
        }
        let round = u32::try_from(attempt.seed).unwrap_or(u32::MAX);
        state.round = state.round.max(round.saturating_add(1));
        (state.is_passed, state.passed_ms) = (true, Some(attempt.at_ms));
        state.is_seen = false;
    }
    states
}
