//! The learner's place on the path.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::done::{DoneUnits, units_by_question, units_for_answer};
use super::marks::assigned_unit;
use super::puzzles::{PuzzleResult, puzzle_of};
use super::readiness::UnitAnswers;
use super::unit::{Unit, find_question, short_id, units};
use crate::bank::{Bank, Question};
use crate::cards::{CardAnswers, uses_cards};
use crate::challenges::states_in;
use crate::learner::memory::is_in_future;
use crate::plan_options::is_plan_option;
use crate::store::documents::is_document;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};
use crate::typed::local_day_number;

/// What the path shows for a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum UnitState {
    /// It isn't done, so it stays on the path, whatever the learner answered in practice.
    New,
    /// It is done, but not learned.
    Done,
    /// It is done. Its latest question was right without a hint, and so was the one before, or its card was once said
    /// in full.
    Learned,
}

/// A unit's `status` in `kvorum progress --json`. Unlike [`UnitState`], it fades with time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum UnitStatus {
    /// It is neither done nor ready.
    New,
    /// It is done, but not ready.
    #[serde(rename = "needs_review")]
    NeedsReview,
    /// It is learned, and was last asked not long ago.
    Ready,
}

/// The learner's progress on the path at one moment.
#[derive(Clone, Debug)]
pub struct PathProgress {
    pub(crate) now_ms: i64,
    is_new: bool,
    passed_challenges: BTreeSet<String>,
    pub(crate) done: DoneUnits,
    pub(crate) cards: CardAnswers,
    /// One entry for each unit.
    answers: Vec<UnitAnswers>,
    /// The finished puzzles, by their IDs.
    pub(super) puzzles: BTreeMap<&'static str, PuzzleResult>,
}

/// Returns the unit's questions, except for those of the exam, and those about optional steps that are new.
fn askable_questions(
    unit: &'static Unit,
    bank: &Bank,
    answered: &BTreeSet<&str>,
) -> Vec<&'static str> {
    let is_askable = |id: &&str| {
        find_question(bank, id).is_some_and(|question| {
            let is_met = !unit.omits(&question.anchor) || answered.contains(id);
            *id == unit.follow_up || is_met && !question.is_exam
        })
    };
    let ids = unit.questions.iter().map(String::as_str);
    ids.filter(is_askable).collect()
}

fn keep_earlier_credit(answers: &mut [UnitAnswers]) {
    for unit in answers {
        unit.has_earlier_credit = unit.is_learned();
    }
}

impl PathProgress {
    /// Reads the learner's progress as of `now_ms`.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the store can't be read.
    pub fn load(store: &dyn StudyStore, bank: &Bank, now_ms: i64) -> Result<Self, RecordError> {
        let attempts = store.counted_attempts()?;
        Ok(Self::from_attempts(&attempts, bank, now_ms))
    }

    /// Replays the attempts that count, oldest first.
    pub(crate) fn from_attempts(attempts: &[Attempt], bank: &Bank, now_ms: i64) -> Self {
        let quiz = || attempts.iter().filter(|it| it.kind == AttemptKind::Quiz);
        let answered = BTreeSet::from_iter(quiz().map(|it| short_id(&it.item)));
        let unanswered = |unit| UnitAnswers::new(askable_questions(unit, bank, &answered));
        let mut answers = Vec::from_iter(units().iter().map(unanswered));
        let index = units_by_question();
        // An answer from a clock that was far ahead is really older than the others.
        let is_ahead = |it: &&Attempt| is_in_future(it.at_ms, now_ms);
        let mut puzzles = BTreeMap::<_, PuzzleResult>::new();
        let on_time = attempts.iter().filter(|it| !is_ahead(it));
        let mut has_cards = false;
        for it in attempts.iter().filter(is_ahead).chain(on_time) {
            if !has_cards && uses_cards(it) {
                has_cards = true;
                keep_earlier_credit(&mut answers);
            }
            if let Some((unit, puzzle)) = puzzle_of(it) {
                let (id, day) = (puzzle.id.as_str(), local_day_number(it.at_ms));
                if puzzles.get(id).is_none_or(|before| before.day != day) {
                    let is_unaided = it.right && it.hints == 0;
                    puzzles.insert(id, PuzzleResult { day, is_unaided });
                }
                if !puzzle.is_warm_up {
                    answers[unit.index()].add(id, it.right, it.hints, it.at_ms);
                }
            } else if let Some(unit) = assigned_unit(it) {
                answers[unit.index()].is_assigned = true;
            } else if it.kind == AttemptKind::Quiz
                && let Some((id, units)) = index.get_key_value(short_id(&it.item))
            {
                // Each moved question was also reworded, which dates the answers of a learner who has no cards.
                let is_earlier = !has_cards
                    && units.len() > 1
                    && find_question(bank, id).is_none_or(|now| now.revision != it.revision);
                for unit in units_for_answer(id, units, is_earlier) {
                    answers[unit.index()].add(id, it.right, it.hints, it.at_ms);
                }
            }
        }
        if !has_cards {
            keep_earlier_credit(&mut answers);
        }
        let cards = CardAnswers::from_attempts(attempts, now_ms);
        for (unit, answers) in units().iter().zip(&mut answers) {
            answers.card = cards.latest(unit.own_card()).cloned();
        }
        let states = states_in(attempts, now_ms).into_iter();
        let passed = states.filter_map(|(id, state)| state.is_passed.then_some(id));
        Self {
            now_ms,
            is_new: attempts
                .iter()
                .all(|it| is_document(it) || is_plan_option(it)),
            passed_challenges: passed.collect(),
            done: DoneUnits::from_attempts(attempts),
            cards,
            answers,
            puzzles,
        }
    }

    /// Adds an answer that was given after the progress was loaded. It doesn't tick off a unit.
    pub(crate) fn record_answer(&mut self, asked: &Question, right: bool, hints: u32, at_ms: i64) {
        let uuid = asked.id.to_string();
        for unit in units() {
            if let Some(id) = unit.questions.iter().find(|id| *id == short_id(&uuid)) {
                self.answers[unit.index()].add(id, right, hints, at_ms);
            }
        }
    }

    pub(super) fn answers(&self, unit: &Unit) -> &UnitAnswers {
        &self.answers[unit.index()]
    }

    /// Returns whether the learner has studied nothing yet. Settings and saved designs don't count.
    #[must_use]
    pub fn is_new(&self) -> bool {
        self.is_new
    }

    /// Returns whether the learner has done some of the units, but not all.
    pub(crate) fn is_under_way(&self) -> bool {
        let done = units().iter().filter(|unit| self.is_done(unit));
        (1..units().len()).contains(&done.count())
    }

    /// Returns whether `question` is one that a finished unit may ask.
    pub(crate) fn has_unlocked(&self, question: &Question) -> bool {
        let uuid = question.id.to_string();
        let mut done = units().iter().filter(|unit| self.is_done(unit));
        done.any(|unit| self.answers(unit).can_ask(short_id(&uuid)))
    }

    /// Returns what the path shows for `unit`.
    #[must_use]
    pub fn state(&self, unit: &Unit) -> UnitState {
        match self.is_done(unit) {
            true if self.is_learned(unit) => UnitState::Learned,
            true => UnitState::Done,
            false => UnitState::New,
        }
    }

    /// Returns whether `unit` counts as learned. It must be done too, unless it was learned before the first card.
    #[must_use]
    pub fn is_learned(&self, unit: &Unit) -> bool {
        let answers = self.answers(unit);
        answers.is_learned() && (self.is_done(unit) || answers.has_earlier_credit)
    }

    /// Returns the `status` of `unit` in `kvorum progress --json`.
    #[must_use]
    pub fn status(&self, unit: &Unit) -> UnitStatus {
        if self.is_learned(unit) && self.answers(unit).is_ready(self.now_ms) {
            UnitStatus::Ready
        } else if self.is_done(unit) {
            UnitStatus::NeedsReview
        } else {
            UnitStatus::New
        }
    }

    /// Returns whether `unit` is ticked off, so that the path goes on with a later one.
    #[must_use]
    pub fn is_done(&self, unit: &Unit) -> bool {
        self.done.contains(unit)
    }

    /// Returns when `unit` was first ticked off, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn done_at_ms(&self, unit: &Unit) -> Option<i64> {
        self.done.done_at_ms(unit)
    }

    /// Returns whether the learner has passed the challenge with this ID.
    #[must_use]
    pub fn has_passed(&self, challenge: &str) -> bool {
        self.passed_challenges.contains(challenge)
    }

    /// Returns the number of units whose status is [`UnitStatus::Ready`].
    #[must_use]
    pub fn ready_count(&self) -> usize {
        let all = units().iter().map(|unit| self.status(unit));
        all.filter(|it| *it == UnitStatus::Ready).count()
    }

    /// Returns the number of learned units.
    #[must_use]
    pub fn learned_count(&self) -> usize {
        units().iter().filter(|it| self.is_learned(it)).count()
    }
}
