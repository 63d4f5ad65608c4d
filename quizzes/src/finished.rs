//! Tracks which lessons the learner has finished reading.

use std::collections::BTreeSet;

use crate::store::{Attempt, AttemptFilter, AttemptKind, RecordError, StudyStore, rules};

/// The end of the item id that marks a lesson as read.
const READ: &str = "/read";

/// Returns whether `attempt` only marks a lesson as read, and so isn't an answer to anything.
pub(crate) fn is_read_mark(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.item.ends_with(READ)
}

/// Returns whether `attempt` shows that the learner reached the end of its lesson.
pub(crate) fn finishes_lesson(attempt: &Attempt) -> bool {
    is_read_mark(attempt) || attempt.kind == AttemptKind::Poll && attempt.item.ends_with("/closing")
}

/// Returns the lessons that the learner has marked as read, or whose closing poll they have answered.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
pub fn finished_lessons(store: &dyn StudyStore) -> Result<BTreeSet<u8>, RecordError> {
    let resets = store.resets()?;
    let polls = store.attempts(&AttemptFilter {
        kind: Some(AttemptKind::Poll),
        ..AttemptFilter::default()
    })?;
    let polls = polls.iter().map(|poll| &poll.attempt);
    let finishing = polls.filter(|poll| finishes_lesson(poll) && !rules::is_reset(&resets, poll));
    Ok(finishing.map(|poll| poll.lesson).collect())
}

/// Marks a lesson as read, unless it is already finished.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn mark_lesson_read(store: &dyn StudyStore, lesson: u8, at_ms: i64) -> Result<(), RecordError> {
    if !finished_lessons(store)?.contains(&lesson) {
        let item = format!("lesson/{lesson}{READ}");
        store.append(&Attempt {
            right: true,
            ..Attempt::new(AttemptKind::Poll, item, lesson, at_ms)
        })?;
    }
    Ok(())
}
