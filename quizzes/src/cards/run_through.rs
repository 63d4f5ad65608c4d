//! "Your interview so far": the core cards of the finished units, in the interview's order.

use super::{ANSWER_SECONDS, Branch, Card, core_cards};
use crate::lesson::LESSON_COUNT;
use crate::path::PathProgress;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// The end of a run-through is one of the path's marks, so nothing counts it as an answer.
const END_ITEM: &str = "unit/run-through";

/// The cards of one run-through.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunThrough {
    /// The cards in the interview's order. There are none until a unit with a core card is done.
    pub cards: Vec<&'static Card>,
    /// The time to answer them, in minutes.
    pub minutes: u32,
}

impl RunThrough {
    /// Returns the run-through of a learner who has done the units whose numbers `is_done` accepts.
    pub(crate) fn after(branch: Branch, is_done: impl Fn(u8) -> bool) -> Self {
        let mut cards = core_cards(branch);
        cards.retain(|card| card.unit.is_some_and(&is_done));
        let minutes = (cards.len() as u32 * ANSWER_SECONDS).div_ceil(60);
        Self { cards, minutes }
    }
}

impl PathProgress {
    /// Returns the learner's run-through on `branch`.
    #[must_use]
    pub fn run_through(&self, branch: Branch) -> RunThrough {
        RunThrough::after(branch, |number| self.done.contains_number(number))
    }

    /// Returns whether the learner has done the unit that ends the Raft answer, and so may choose their branch.
    #[must_use]
    pub fn can_switch_branch(&self) -> bool {
        let summary = core_cards(Branch::Raft).pop();
        summary.is_some_and(|card| self.has_reached(card))
    }
}

/// Notes that the learner has reached the end of a run-through, which checks it off in today's plan.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn finish_run_through(store: &dyn StudyStore, at_ms: i64) -> Result<(), RecordError> {
    let mark = Attempt::new(AttemptKind::Poll, END_ITEM, LESSON_COUNT, at_ms);
    store.append(&mark).map(drop)
}

pub(crate) fn ends_run_through(attempt: &Attempt) -> bool {
    attempt.item == END_ITEM
}
