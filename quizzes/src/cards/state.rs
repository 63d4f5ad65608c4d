//! Replays the answers to the cards, to tell which ones the learner can say and which are due.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use uuid::Uuid;

use super::answer::{answered_card, skipped_card};
use super::{Branch, Card, board, cards};
use crate::learner::ItemState;
use crate::learner::memory::is_in_future;
use crate::path::{PathProgress, units};
use crate::store::Attempt;
use crate::typed::local_day_number;

/// The learner's progress on one card.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CardState {
    /// Whether they have ever answered it.
    pub is_answered: bool,
    /// Whether an answer has counted today, so that another one won't.
    pub is_answered_today: bool,
    /// Whether their latest counted answer made every point. Time never changes it.
    pub can_say: bool,
    /// The numbers of the points that this answer missed, starting at 1.
    pub missed: Vec<usize>,
    /// Whether a review would ask it now.
    pub is_due: bool,
}

/// How a board draws a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum MarkState {
    /// Its card has no answer yet.
    Unasked,
    /// Its point was ticked, so it is solid.
    Said,
    /// Its point was missed, so it is dashed.
    Missed,
}

/// Why a card is due. A review takes the causes in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum DueCause {
    Missed,
    Skipped,
    /// Its unit is done, but it has no answer.
    Unanswered,
    Faded,
}

/// The latest answer that counts, to one card.
#[derive(Clone, Debug)]
pub(crate) struct CardAnswer {
    /// The learner's date, as the number of days since the Unix epoch.
    day: i64,
    pub is_complete: bool,
    /// Whether this answer or an earlier one made every point.
    pub was_ever_complete: bool,
    missed: Vec<String>,
    pub state: ItemState,
}

impl CardAnswer {
    /// Returns the number of days from this answer until its card is due.
    pub(super) fn interval_days(&self) -> u32 {
        match self.is_complete {
            true => (self.state.memory.stability_days.round() as u32).max(1),
            false => 1,
        }
    }

    /// If the answer names none of the card's points, it was only rated, or the points have changed since.
    fn missed_numbers(&self, card: &Card) -> Vec<usize> {
        let numbered = || (1..).zip(&card.points);
        let named = numbered().filter(|(_, point)| self.missed.contains(&point.id));
        let named = Vec::from_iter(named.map(|(number, _)| number));
        match named.is_empty() && !self.is_complete {
            true => numbered().map(|(number, _)| number).collect(),
            false => named,
        }
    }
}

/// The learner's answers to all cards.
#[derive(Clone, Debug, Default)]
pub(crate) struct CardAnswers {
    latest: BTreeMap<Uuid, CardAnswer>,
    /// The cards that were skipped, and haven't been answered since.
    skipped: BTreeSet<Uuid>,
}

impl CardAnswers {
    /// Replays the attempts that count, oldest first.
    pub(crate) fn from_attempts(attempts: &[Attempt], now_ms: i64) -> Self {
        let mut answers = Self::default();
        // An answer from a clock that was far ahead is really older than the others.
        let is_ahead = |it: &&Attempt| is_in_future(it.at_ms, now_ms);
        let on_time = attempts.iter().filter(|it| !is_ahead(it));
        for attempt in attempts.iter().filter(is_ahead).chain(on_time) {
            if let Some(id) = answered_card(attempt) {
                answers.add(id, attempt);
            }
            answers.skipped.extend(skipped_card(attempt));
        }
        answers
    }

    /// Adds an answer, and returns whether it counts. A day's second one doesn't, because the points were just shown.
    pub(super) fn add(&mut self, id: Uuid, attempt: &Attempt) -> bool {
        self.skipped.remove(&id);
        let (day, before) = (local_day_number(attempt.at_ms), self.latest.get(&id));
        if before.is_some_and(|it| it.day == day) {
            return false;
        }
        let (right, hints) = (attempt.right, attempt.hints);
        let is_complete = right && hints == 0;
        let answer = CardAnswer {
            day,
            is_complete,
            was_ever_complete: is_complete || before.is_some_and(|it| it.was_ever_complete),
            missed: attempt.missed.clone(),
            state: ItemState::after_answer(before.map(|it| it.state), right, hints, attempt.at_ms),
        };
        self.latest.insert(id, answer);
        true
    }

    pub(crate) fn latest(&self, card: &Card) -> Option<&CardAnswer> {
        self.latest.get(&card.id)
    }
}

impl PathProgress {
    /// Returns the learner's progress on `card`.
    #[must_use]
    pub fn card_state(&self, card: &Card) -> CardState {
        let answer = self.cards.latest(card);
        CardState {
            is_answered: answer.is_some(),
            is_answered_today: answer.is_some_and(|it| it.day == local_day_number(self.now_ms)),
            can_say: answer.is_some_and(|it| it.is_complete),
            missed: answer.map_or_else(Vec::new, |it| it.missed_numbers(card)),
            is_due: self.due_cause(card).is_some(),
        }
    }

    /// Returns the state of each mark on a branch's board, by the mark's name.
    #[must_use]
    pub fn mark_states(&self, branch: Branch) -> BTreeMap<&'static str, MarkState> {
        let is_on_board = |name: &&String| board(branch).marks.iter().any(|it| it.name == **name);
        let mut marks = BTreeMap::new();
        for card in cards()
            .iter()
            .filter(|it| it.branch.is_none_or(|own| own == branch))
        {
            let state = self.card_state(card);
            for (number, point) in (1..).zip(&card.points) {
                let mark = match state.is_answered {
                    false => MarkState::Unasked,
                    true if state.missed.contains(&number) => MarkState::Missed,
                    true => MarkState::Said,
                };
                let names = point.marks.iter().filter(is_on_board);
                marks.extend(names.map(|name| (name.as_str(), mark)));
            }
        }
        marks
    }

    /// Returns the cards that are due, in the order to ask them: those with a miss, oldest first, then those that were
    /// skipped or never answered, and then the faded ones.
    #[must_use]
    pub fn due_cards(&self) -> Vec<&'static Card> {
        let due = cards().iter().filter_map(|card| {
            let last_ms = self.cards.latest(card).map(|it| it.state.memory.last_ms);
            Some(((self.due_cause(card)?, last_ms), card))
        });
        let mut due = Vec::from_iter(due);
        due.sort_by_key(|(order, _)| *order);
        due.into_iter().map(|(_, card)| card).collect()
    }

    pub(super) fn due_cause(&self, card: &Card) -> Option<DueCause> {
        let is_old = |it: &&CardAnswer| it.day != local_day_number(self.now_ms);
        let answer = self.cards.latest(card);
        match answer.filter(is_old) {
            Some(answer) if !answer.is_complete => Some(DueCause::Missed),
            _ if self.cards.skipped.contains(&card.id) => Some(DueCause::Skipped),
            Some(answer) => answer.state.is_due(self.now_ms).then_some(DueCause::Faded),
            None => (answer.is_none() && self.has_reached(card)).then_some(DueCause::Unanswered),
        }
    }

    /// Returns whether `card` is one of the path's, and its unit is done.
    pub(crate) fn has_reached(&self, card: &Card) -> bool {
        let unit = units().iter().find(|it| Some(it.number) == card.unit);
        unit.is_some_and(|unit| self.is_done(unit))
    }
}
