//! The line that sums up the learner's progress.

use std::fmt;

use super::progress::PathProgress;
use super::unit::units;
use crate::bank::Bank;
use crate::cards::cards;
use crate::plan_options::lesson_filter;
use crate::screen_text::count_with_noun;
use crate::store::{RecordError, StudyStore};

/// Reads as "20 done · 15 of 30 learned · 5 questions to review".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PathFigure {
    /// The number of units that are done.
    pub done: usize,
    /// The number of learned units. Only an answer changes it.
    pub learned: usize,
    /// The number of questions that a review asks now, if every answer is right.
    pub due: usize,
    /// The number of the path's cards whose units are done.
    pub answers: usize,
    /// How many of those had every point in their latest counted answer.
    pub can_say: usize,
    /// The number of cards that are due.
    pub due_cards: usize,
}

impl PathProgress {
    /// Sums up this progress, which was loaded from `store`.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the store can't be read.
    pub fn figure(&self, store: &dyn StudyStore, bank: &Bank) -> Result<PathFigure, RecordError> {
        let is_covered = lesson_filter(store, None)?;
        let due = self.due_questions(bank, &store.learner()?);
        let reached = cards().iter().filter(|card| self.has_reached(card));
        Ok(PathFigure {
            answers: reached.clone().count(),
            can_say: reached.filter(|card| self.card_state(card).can_say).count(),
            due_cards: self.due_cards().len(),
            done: units().iter().filter(|unit| self.is_done(unit)).count(),
            learned: self.learned_count(),
            due: due.iter().filter(|it| is_covered(it.lesson)).count(),
        })
    }
}

impl PathFigure {
    /// Returns a line such as "You can say 19 of 22 answers".
    #[must_use]
    pub fn can_say_line(&self) -> String {
        format!(
            "You can say {} of {}",
            self.can_say,
            count_with_noun(self.answers, "answer")
        )
    }
}

impl fmt::Display for PathFigure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.done > self.learned {
            write!(f, "{} done · ", self.done)?;
        }
        write!(f, "{} of {} learned", self.learned, units().len())?;
        match self.due {
            0 => Ok(()),
            due => write!(f, " · {} to review", count_with_noun(due, "question")),
        }
    }
}
