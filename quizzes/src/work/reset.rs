//! Resets answers in any study store.

use crate::STAFF_CHAPTER;
use crate::store::resets::{backup_note, plan_resets};
use crate::store::transfer::RecordLine;
use crate::store::{ParsedExport, RecordError, Reset, StudyStore};

/// A reset that is about to happen. Its backup is written first, and names it.
#[derive(Debug)]
pub struct PlannedReset {
    /// The reset of each lesson.
    pub resets: Vec<Reset>,
    /// The number of answers that will stop counting.
    pub answers: usize,
}

impl PlannedReset {
    /// Plans to reset one lesson, or all of them. The same answers and time always give the same plan.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the store can't be read.
    pub fn new(
        store: &dyn StudyStore,
        lesson: Option<u8>,
        now_ms: i64,
    ) -> Result<Self, RecordError> {
        let lessons = lesson.map_or(1..=STAFF_CHAPTER, |it| it..=it);
        let (resets, answers) = plan_resets(store, lessons, now_ms)?;
        Ok(Self { resets, answers })
    }

    /// Atomically resets the answers.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails, in which case nothing changes.
    pub fn apply(&self, store: &dyn StudyStore) -> Result<(), RecordError> {
        let resets = self.resets.iter().copied();
        let notes = resets.clone().flat_map(backup_note);
        let lines = (resets.map(RecordLine::Reset)).chain(notes.map(RecordLine::Attempt));
        let lines = ParsedExport::from_own_log(lines.map(|it| (0, it)).collect());
        store.merge(&lines).map(drop)
    }
}
