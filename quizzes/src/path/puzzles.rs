//! Records the "Show me" puzzles in the answer log, and chooses the one that a review offers.

use super::progress::PathProgress;
use super::unit::{Unit, UnitPuzzle, units};
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};
use crate::typed::local_day_number;

const ITEM_PREFIX: &str = "puzzle/";
/// A review offers no puzzle once the learner has finished this many that day.
const PUZZLES_PER_DAY_MAX: usize = 2;

/// How a puzzle went the first time on the latest day that it was finished.
#[derive(Clone, Copy, Debug)]
pub(super) struct PuzzleResult {
    /// The learner's date, as the number of days since the Unix epoch.
    pub day: i64,
    pub is_unaided: bool,
}

/// Returns the puzzle with this ID, and its unit.
#[must_use]
pub fn find_puzzle(id: &str) -> Option<(&'static Unit, &'static UnitPuzzle)> {
    let mut units = units().iter();
    units.find_map(|unit| Some((unit, unit.puzzles.iter().find(|it| it.id == id)?)))
}

/// Returns the puzzle that `attempt` finished, if it is about one that still exists.
pub(super) fn puzzle_of(attempt: &Attempt) -> Option<(&'static Unit, &'static UnitPuzzle)> {
    let id = attempt.item.strip_prefix(ITEM_PREFIX);
    find_puzzle(id.filter(|_| attempt.kind == AttemptKind::Poll)?)
}

/// Saves the end of a puzzle. The learner model ignores a poll, so no release takes it for a question of the bank.
///
/// # Errors
/// Returns [`RecordError`] if the attempt can't be saved.
pub fn record_puzzle(
    store: &dyn StudyStore,
    id: &str,
    is_won: bool,
    hints: u32,
    at_ms: i64,
) -> Result<(), RecordError> {
    let Some((unit, _)) = find_puzzle(id) else {
        return Ok(());
    };
    let item = format!("{ITEM_PREFIX}{id}");
    let attempt = Attempt {
        right: is_won,
        hints,
        ..Attempt::new(AttemptKind::Poll, item, unit.lesson, at_ms)
    };
    store.append(&attempt).map(drop)
}

impl PathProgress {
    /// Returns whether the learner has won this puzzle without a hint.
    #[must_use]
    pub fn has_solved(&self, puzzle: &str) -> bool {
        self.puzzles.get(puzzle).is_some_and(|it| it.is_unaided)
    }

    /// Returns an unsolved puzzle of a unit that was done before today. The choice changes daily, so that skipping one
    /// puzzle doesn't hide the others.
    #[must_use]
    pub fn due_puzzle(&self) -> Option<&'static str> {
        let today = local_day_number(self.now_ms);
        let is_today = |id: &str| self.puzzles.get(id).is_some_and(|it| it.day == today);
        if self.puzzles.keys().filter(|id| is_today(id)).count() >= PUZZLES_PER_DAY_MAX {
            return None;
        }
        let was_done = |unit: &&Unit| {
            self.done_at_ms(unit)
                .is_some_and(|ms| local_day_number(ms) < today)
        };
        let puzzles = units().iter().filter(was_done).flat_map(|it| &it.puzzles);
        let ids = puzzles.map(|it| it.id.as_str());
        let due = Vec::from_iter(ids.filter(|id| !self.has_solved(id) && !is_today(id)));
        let at = today.unsigned_abs().checked_rem(due.len() as u64)?;
        Some(due[at as usize])
    }
}
