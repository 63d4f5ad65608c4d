//! Tracks which lessons the learner has finished reading.

use std::collections::BTreeSet;

#[cfg(feature = "study")]
use crate::path::DoneUnits;
#[cfg(feature = "study")]
use crate::store::{RecordError, StudyStore};
use crate::{Attempt, AttemptKind};

/// The end of the item id that marks a lesson as read.
const READ: &str = "/read";
/// The start of a poll vote's revision. The closing votes of 0.5 and earlier lack it, and finished their lessons.
pub(crate) const VOTE_REVISION_PREFIX: &str = "vote/";

/// Returns whether `attempt` only marks a lesson as read, and so isn't an answer to anything.
pub(crate) fn marks_lesson_as_read(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.item.ends_with(READ)
}

/// Returns whether `attempt` shows that the learner reached the end of its lesson.
pub(crate) fn finishes_lesson(attempt: &Attempt) -> bool {
    let is_closing_vote = attempt.kind == AttemptKind::Poll && attempt.item.ends_with("/closing");
    marks_lesson_as_read(attempt)
        || is_closing_vote && !attempt.revision.starts_with(VOTE_REVISION_PREFIX)
}

/// Returns the attempt that marks a lesson as read.
#[must_use]
pub fn lesson_read_attempt(lesson: u8, at_ms: i64) -> Attempt {
    let item = format!("lesson/{lesson}{READ}");
    Attempt {
        right: true,
        ..Attempt::new(AttemptKind::Poll, item, lesson, at_ms)
    }
}

/// Returns the lessons that `attempts` finish. The caller must leave out the attempts that a reset has discarded.
pub fn lessons_finished_in<'a>(attempts: impl IntoIterator<Item = &'a Attempt>) -> BTreeSet<u8> {
    let finishing = attempts
        .into_iter()
        .filter(|attempt| finishes_lesson(attempt));
    finishing.map(|attempt| attempt.lesson).collect()
}

/// Returns the lessons that the learner has marked as read, or whose units they have all done.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read.
#[cfg(feature = "study")]
pub fn finished_lessons(store: &dyn StudyStore) -> Result<BTreeSet<u8>, RecordError> {
    let attempts = store.counted_attempts()?;
    let mut finished = lessons_finished_in(&attempts);
    finished.extend(DoneUnits::from_attempts(&attempts).finished_lessons());
    Ok(finished)
}

/// Marks a lesson as read, unless it is already finished.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
#[cfg(feature = "study")]
pub fn mark_lesson_read(store: &dyn StudyStore, lesson: u8, at_ms: i64) -> Result<(), RecordError> {
    if !finished_lessons(store)?.contains(&lesson) {
        store.append(&lesson_read_attempt(lesson, at_ms))?;
    }
    Ok(())
}
