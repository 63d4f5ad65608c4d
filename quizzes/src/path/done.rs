//! Finds the units that the learner has done. A unit is done after any of these:
//!
//! - The path asked its follow-up, and the learner then answered one of its questions, right or wrong.
//! - The placement test asked its follow-up, and the answer was right.
//! - The learner checked it off, read its lesson to the end, or tested out of it.
//! - It has challenges, and the learner passed them all before they became steps of the unit.

use std::collections::{BTreeMap, BTreeSet};

use super::marks::{AskedIn, read_mark};
use super::unit::{Unit, short_id, units};
use crate::cards::uses_cards;
use crate::challenges::states_in;
use crate::finished::finishes_lesson;
use crate::plan::ShortReading;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};

/// The units that the learner has done.
#[derive(Clone, Debug, Default)]
pub(crate) struct DoneUnits {
    /// When each unit was first done, by its number.
    done_ms: BTreeMap<u8, i64>,
    /// The numbers of the units whose follow-up the path has asked.
    reached_end: BTreeSet<u8>,
    /// The numbers of the units whose follow-up was missed in the placement test, and hasn't been asked since.
    missed_in_placement: BTreeSet<u8>,
}

/// Returns the units that each question counts for, by the question's ID.
pub(super) fn units_by_question() -> BTreeMap<&'static str, Vec<&'static Unit>> {
    let mut index: BTreeMap<&str, Vec<&Unit>> = BTreeMap::new();
    for unit in units() {
        for id in unit.counted_questions() {
            index.entry(id).or_default().push(unit);
        }
    }
    index
}

/// Returns those of a question's `units` that an answer counts for. If the question moved when the cards came, that is
/// its old unit for an answer that `is_earlier` than the move, and its new unit otherwise.
pub(super) fn units_for_answer<'u>(
    question: &'u str,
    units: &'u [&'static Unit],
    is_earlier: bool,
) -> impl Iterator<Item = &'static Unit> + 'u {
    let is_old = move |unit: &Unit| unit.credited.iter().any(|it| it == question);
    let has_moved = units.iter().any(|it| is_old(it)) && !units.iter().all(|it| is_old(it));
    let units = units.iter().copied();
    units.filter(move |it| !has_moved || is_old(it) == is_earlier)
}

fn covers_whole_lesson(attempt: &Attempt) -> bool {
    match attempt.kind {
        AttemptKind::Exercise => attempt.exam && attempt.right && attempt.hints == 0,
        AttemptKind::Poll => {
            let text = ShortReading::from_attempt(attempt);
            finishes_lesson(attempt) || matches!(text, Some(ShortReading::Essentials(_)))
        }
        AttemptKind::Quiz | AttemptKind::Mock => false,
    }
}

impl DoneUnits {
    pub(crate) fn load(store: &dyn StudyStore) -> Result<Self, RecordError> {
        Ok(Self::from_attempts(&store.counted_attempts()?))
    }

    /// Replays the attempts that count, oldest first.
    pub(crate) fn from_attempts(attempts: &[Attempt]) -> Self {
        let mut done = Self::default();
        let index = units_by_question();
        // The unit whose follow-up the placement test has just shown.
        let mut placing = None;
        let mut has_cards = false;
        for attempt in attempts {
            has_cards |= uses_cards(attempt);
            match read_mark(attempt) {
                Some((unit, AskedIn::Placement)) => placing = Some(unit.number),
                Some((unit, AskedIn::Unit)) => {
                    done.reached_end.insert(unit.number);
                }
                Some((unit, AskedIn::Nowhere)) => done.tick_off(unit, attempt.at_ms),
                None if attempt.kind == AttemptKind::Quiz => {
                    let placed = placing.take();
                    let id = short_id(&attempt.item);
                    let units = index.get(id).map_or(&[][..], Vec::as_slice);
                    for unit in units_for_answer(id, units, !has_cards) {
                        done.add_answer(unit, attempt, placed == Some(unit.number));
                    }
                }
                None if covers_whole_lesson(attempt) => {
                    for unit in units().iter().filter(|it| it.lesson == attempt.lesson) {
                        done.tick_off(unit, attempt.at_ms);
                    }
                }
                None => {}
            }
        }
        done.credit_earlier_passes(attempts);
        done
    }

    fn add_answer(&mut self, unit: &Unit, answer: &Attempt, is_placing: bool) {
        let is_follow_up = short_id(&answer.item) == unit.follow_up;
        let is_placement = is_placing && is_follow_up;
        if is_placement && !answer.right {
            self.missed_in_placement.insert(unit.number);
        } else if is_follow_up {
            self.missed_in_placement.remove(&unit.number);
        }
        if self.has_reached_end(unit) || is_placement && answer.right {
            self.tick_off(unit, answer.at_ms);
        }
    }

    fn credit_earlier_passes(&mut self, attempts: &[Attempt]) {
        let earlier = attempts.iter().filter(|it| it.revision.is_empty());
        // The time only decides what is due, which isn't read here.
        let states = states_in(earlier, 0);
        for unit in units() {
            let passes = unit.challenges().map(|id| states.get(id)?.passed_ms);
            let passes: Option<Vec<i64>> = passes.collect();
            if let Some(last_ms) = passes.into_iter().flatten().max() {
                self.tick_off(unit, last_ms);
            }
        }
    }

    fn tick_off(&mut self, unit: &Unit, at_ms: i64) {
        let first_ms = self.done_ms.entry(unit.number).or_insert(at_ms);
        *first_ms = at_ms.min(*first_ms);
    }

    pub(crate) fn done_at_ms(&self, unit: &Unit) -> Option<i64> {
        self.done_ms.get(&unit.number).copied()
    }

    pub(crate) fn contains(&self, unit: &Unit) -> bool {
        self.contains_number(unit.number)
    }

    pub(crate) fn contains_number(&self, number: u8) -> bool {
        self.done_ms.contains_key(&number)
    }

    /// Returns the lessons whose units are all done.
    pub(crate) fn finished_lessons(&self) -> BTreeSet<u8> {
        let lessons = units().chunk_by(|one, next| one.lesson == next.lesson);
        let finished = lessons.filter(|lesson| lesson.iter().all(|unit| self.contains(unit)));
        finished.map(|lesson| lesson[0].lesson).collect()
    }

    pub(super) fn has_reached_end(&self, unit: &Unit) -> bool {
        self.reached_end.contains(&unit.number)
    }

    pub(super) fn was_missed_in_placement(&self, unit: &Unit) -> bool {
        self.missed_in_placement.contains(&unit.number)
    }
}
