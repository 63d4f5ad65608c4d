//! The entries that the path adds to the answer log.
//!
//! A saved answer doesn't say where it was asked. The path therefore saves a mark before it asks a follow-up, so that
//! meeting the same question in practice doesn't tick off a unit that the learner hasn't seen.

use super::done::DoneUnits;
use super::unit::{Unit, find_unit, units};
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// The revision of a challenge attempt since the challenges became steps of units. Earlier attempts have none.
pub(crate) const PATH_REVISION: &str = "path";
const ITEM_PREFIX: &str = "unit/";
const ASSIGNED_SUFFIX: &str = "/assigned";

/// Where a follow-up was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AskedIn {
    Unit,
    Placement,
    /// The learner checked off the unit without its follow-up.
    Nowhere,
}

impl AskedIn {
    fn name(self) -> &'static str {
        match self {
            Self::Unit => "follow-up",
            Self::Placement => "placement",
            Self::Nowhere => "checked-off",
        }
    }

    fn save_mark(self, store: &dyn StudyStore, unit: &Unit, at_ms: i64) -> Result<(), RecordError> {
        let item = format!("{ITEM_PREFIX}{}/{}", unit.id, self.name());
        let mark = Attempt {
            right: true,
            ..Attempt::new(AttemptKind::Poll, item, unit.lesson, at_ms)
        };
        store.append(&mark).map(drop)
    }
}

/// Returns whether `attempt` is one of the path's marks, and so isn't an answer to anything.
#[must_use]
pub fn is_unit_mark(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.item.starts_with(ITEM_PREFIX)
}

/// Returns what a mark says, if `attempt` is a mark for a unit that still exists.
pub(super) fn read_mark(attempt: &Attempt) -> Option<(&'static Unit, AskedIn)> {
    let item = attempt.item.strip_prefix(ITEM_PREFIX);
    let (id, name) = item.filter(|_| is_unit_mark(attempt))?.split_once('/')?;
    let mut places = [AskedIn::Unit, AskedIn::Placement, AskedIn::Nowhere].into_iter();
    Some((find_unit(id)?, places.find(|it| it.name() == name)?))
}

/// Returns whether `attempt` shows that the learner has reached the end of a lesson's last unit.
pub(crate) fn ends_lesson(attempt: &Attempt) -> bool {
    read_mark(attempt).is_some_and(|(unit, place)| {
        let next = units().get(unit.index() + 1);
        place != AskedIn::Placement && next.is_none_or(|next| next.lesson != unit.lesson)
    })
}

/// Notes that the learner has reached the end of `unit`. The next answer to one of its questions then ticks it off.
///
/// # Errors
/// Returns [`RecordError`] if the store can't be read, or the mark can't be saved.
pub fn mark_follow_up_asked(
    store: &dyn StudyStore,
    unit: &Unit,
    at_ms: i64,
) -> Result<(), RecordError> {
    if DoneUnits::load(store)?.has_reached_end(unit) {
        return Ok(());
    }
    AskedIn::Unit.save_mark(store, unit, at_ms)
}

/// Ticks off `unit` without its follow-up, as `kvorum plan --done` does.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn mark_unit_read(store: &dyn StudyStore, unit: &Unit, at_ms: i64) -> Result<(), RecordError> {
    AskedIn::Nowhere.save_mark(store, unit, at_ms)
}

/// Notes that the placement test is asking the question with this UUID. A right answer then ticks off its unit.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn mark_placement_asked(
    store: &dyn StudyStore,
    question: &str,
    at_ms: i64,
) -> Result<(), RecordError> {
    let mut units = units().iter();
    let unit = units.find(|unit| question.starts_with(&unit.follow_up));
    unit.map_or(Ok(()), |it| AskedIn::Placement.save_mark(store, it, at_ms))
}

/// Returns the mark with which an interview's report brings `unit` back in Review.
#[must_use]
pub fn review_assignment(unit: &Unit, at_ms: i64) -> Attempt {
    let item = format!("{ITEM_PREFIX}{}{ASSIGNED_SUFFIX}", unit.id);
    Attempt::new(AttemptKind::Poll, item, unit.lesson, at_ms)
}

/// Returns the unit that `attempt` assigns, if it is a [`review_assignment`] for one that still exists.
pub(super) fn assigned_unit(attempt: &Attempt) -> Option<&'static Unit> {
    let item = attempt.item.strip_prefix(ITEM_PREFIX)?;
    find_unit(item.strip_suffix(ASSIGNED_SUFFIX)?)
}
