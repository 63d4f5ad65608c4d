//! Saves whether the study plan includes the coding round. The choice is an entry in the answer log, like a lesson's
//! read mark, so every store keeps it and an export carries it.

use crate::store::{AttemptFilter, RecordError, StudyStore};
use crate::{Attempt, AttemptKind, LESSON_COUNT};

const ITEM: &str = "plan/coding-round";

/// Returns whether `attempt` only saves this choice, and so isn't a study activity.
pub(crate) fn is_coding_round_choice(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.item == ITEM
}

/// Returns whether the learner has added the coding round to the plan. It is off by default.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn plans_coding_round(store: &dyn StudyStore) -> Result<bool, RecordError> {
    let polls = store.attempts(&AttemptFilter {
        kind: Some(AttemptKind::Poll),
        ..AttemptFilter::default()
    })?;
    let polls = polls.iter().map(|poll| &poll.attempt);
    let choices = polls.filter(|poll| is_coding_round_choice(poll));
    let latest = choices.max_by_key(|choice| choice.at_ms);
    Ok(latest.is_some_and(|choice| choice.right))
}

/// Adds the coding round to the plan, or removes it.
///
/// # Errors
/// Returns [`RecordError`] if the choice can't be saved.
pub fn set_coding_round(
    store: &dyn StudyStore,
    is_planned: bool,
    at_ms: i64,
) -> Result<(), RecordError> {
    if plans_coding_round(store)? != is_planned {
        store.append(&Attempt {
            right: is_planned,
            ..Attempt::new(AttemptKind::Poll, ITEM, LESSON_COUNT, at_ms)
        })?;
    }
    Ok(())
}
