//! Decides from the answers about one unit whether the learner has learned it, and what its review asks next.

use crate::cards::CardAnswer;
use crate::learner::ItemState;
use crate::typed::local_day_number;

/// A learned unit is *ready* while the predicted recall of its latest question or of its card is at least this. Below it, a review
/// takes the unit first. It is uncalibrated.
const READY_RECALL_MIN: f64 = 0.8;

/// The latest answer that counts, to one question.
#[derive(Clone, Copy, Debug)]
struct LatestAnswer {
    question: &'static str,
    /// The learner's date, as the number of days since the Unix epoch.
    day: i64,
    /// Whether it was right without a hint.
    is_unaided: bool,
    state: ItemState,
}

/// The learner's answers about one unit.
#[derive(Clone, Debug)]
pub(super) struct UnitAnswers {
    /// The questions that the unit may ask, in their order.
    askable: Vec<&'static str>,
    /// One entry for each answered question, oldest first.
    latest: Vec<LatestAnswer>,
    /// The latest answer that counts, to its card.
    pub(super) card: Option<CardAnswer>,
    /// Whether an interview's report has named the unit since its last right answer without a hint.
    pub(super) is_assigned: bool,
    /// Whether it counts as learned without being done. Releases before the cards allowed that, so those answers keep it.
    pub(super) has_earlier_credit: bool,
}

impl UnitAnswers {
    pub(super) fn new(askable: Vec<&'static str>) -> Self {
        Self {
            askable,
            latest: Vec::new(),
            card: None,
            is_assigned: false,
            has_earlier_credit: false,
        }
    }

    pub(super) fn can_ask(&self, question: &str) -> bool {
        self.askable.contains(&question)
    }

    /// Adds an answer, unless the same question was already answered that day, when its key was shown.
    pub(super) fn add(&mut self, question: &'static str, right: bool, hints: u32, at_ms: i64) {
        let day = local_day_number(at_ms);
        let before = self.find(question).copied();
        if before.is_some_and(|it| it.day == day) {
            return;
        }
        self.is_assigned &= !right || hints > 0;
        self.latest.retain(|it| it.question != question);
        self.latest.push(LatestAnswer {
            question,
            day,
            is_unaided: right && hints == 0,
            state: ItemState::after_answer(before.map(|it| it.state), right, hints, at_ms),
        });
    }

    fn find(&self, question: &str) -> Option<&LatestAnswer> {
        self.latest.iter().find(|it| it.question == question)
    }

    /// Returns whether the latest answer was right without a hint, and either the one before it was too, or the card
    /// was once said in full. Neither time nor a missed point changes it.
    pub(super) fn is_learned(&self) -> bool {
        let mut unaided = self.latest.iter().rev().map(|it| it.is_unaided);
        let was_said = self.card.as_ref().is_some_and(|it| it.was_ever_complete);
        unaided.next() == Some(true) && (was_said || unaided.next() == Some(true))
    }

    pub(super) fn is_ready(&self, now_ms: i64) -> bool {
        let said = self
            .card
            .iter()
            .filter(|it| it.is_complete)
            .map(|it| it.state);
        let mut states = said.chain(self.latest.last().map(|it| it.state));
        self.is_learned() && states.any(|it| it.memory.recall(now_ms) >= READY_RECALL_MIN)
    }

    /// Returns the questions that can still count on `day`, in the order to ask them: those that were missed, then the
    /// new ones, and then those that were asked longest ago. The latest one isn't among them, because retrying it until
    /// a guess is right would count the unit as learned with an older answer.
    pub(super) fn rotation(&self, day: i64) -> impl Iterator<Item = &'static str> {
        let answered = move |is_unaided: bool| {
            let all = self.latest.iter().rev().skip(1).rev();
            let some = all.filter(move |it| it.is_unaided == is_unaided && it.day != day);
            some.map(|it| it.question)
                .filter(|id| self.askable.contains(id))
        };
        let new = self.askable.iter().filter(|id| self.find(id).is_none());
        answered(false).chain(new.copied()).chain(answered(true))
    }

    /// Returns the question for a review, if the unit isn't ready, one of its questions is still missed, its latest
    /// one is due, or an interview assigned it. After a miss, the unit waits for the next day, so that guessing gets
    /// one try per day.
    pub(super) fn next_review(&self, now_ms: i64) -> Option<&'static str> {
        let today = local_day_number(now_ms);
        let misses = || {
            let missed = self.latest.iter().filter(|it| !it.is_unaided);
            missed.filter(|it| self.askable.contains(&it.question))
        };
        let is_fresh = |it: &LatestAnswer| {
            it.day == today || misses().next().is_none() && !it.state.is_due(now_ms)
        };
        let is_kept_up = self.is_ready(now_ms) && self.latest.last().is_some_and(is_fresh);
        let is_waiting = misses().any(|it| it.day == today);
        self.rotation(today)
            .next()
            .filter(|_| !is_waiting && (!is_kept_up || self.is_assigned))
    }

    /// Returns the questions of today's review, if every answer is right.
    pub(super) fn planned_review(&self, now_ms: i64) -> Vec<&'static str> {
        let (mut ahead, mut questions) = (self.clone(), Vec::new());
        while let Some(question) = ahead.next_review(now_ms) {
            ahead.add(question, true, 0, now_ms);
            questions.push(question);
        }
        questions
    }
}
