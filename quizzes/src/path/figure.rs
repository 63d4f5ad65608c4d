//! The line that sums up the learner's progress.

use std::fmt;

use super::progress::PathProgress;
use super::unit::units;
use crate::bank::Bank;
use crate::plan_options::lesson_filter;
use crate::screen_text::count_with_noun;
use crate::store::{RecordError, StudyStore};

/// Reads as "15 of 30 learned · 5 questions to review".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PathFigure {
    /// The number of learned units. Only an answer changes it.
    pub learned: usize,
    /// The number of questions that a review asks now, if every answer is right.
    pub due: usize,
}

impl PathProgress {
    /// Sums up this progress, which was loaded from `store`.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the store can't be read.
    pub fn figure(&self, store: &dyn StudyStore, bank: &Bank) -> Result<PathFigure, RecordError> {
        let is_covered = lesson_filter(store, None)?;
        let due = self.due_questions(bank, &store.learner()?);
        Ok(PathFigure {
            learned: self.learned_count(),
            due: due.iter().filter(|it| is_covered(it.lesson)).count(),
        })
    }
}

impl fmt::Display for PathFigure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} learned", self.learned, units().len())?;
        match self.due {
            0 => Ok(()),
            due => write!(f, " · {} to review", count_with_noun(due, "question")),
        }
    }
}
