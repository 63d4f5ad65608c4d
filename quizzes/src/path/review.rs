//! Lists the questions that a review asks.
//!
//! A unit that is done is reviewed as a whole, with one of its questions at a time. Any other question, such as one
//! about a deep dive, comes back on its own schedule once the learner has answered it. An interview's report can
//! assign any unit. Once that unit is done, it comes back until one of its questions is answered correctly without a hint.

use std::collections::BTreeSet;

use super::progress::PathProgress;
use super::unit::{Unit, units};
use crate::bank::{Bank, Question};
use crate::learner::Learner;

/// Why a question is due.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ReviewCause {
    /// The question's own recall has fallen.
    Recall,
    /// It is the next question of a unit that isn't learned.
    NotLearned(&'static Unit),
    /// It is the next question of a learned unit that is no longer ready.
    NotReady(&'static Unit),
    /// It is the next question of a ready unit with an earlier miss, or whose latest question is due.
    Fading(&'static Unit),
    /// It is the next question of a unit that an interview's report named.
    Assigned(&'static Unit),
}

/// A question that a review can ask now.
#[derive(Clone, Debug)]
pub(crate) struct DueQuestion<'b> {
    pub question: &'b Question,
    pub cause: ReviewCause,
    /// The question that follows a right answer, if its unit needs two.
    pub then: Option<&'b Question>,
}

impl ReviewCause {
    /// Returns the question's rank in a review, which starts with the highest.
    pub(crate) fn urgency(self) -> u8 {
        match self {
            Self::NotLearned(_) | Self::Assigned(_) => 2,
            Self::NotReady(_) => 1,
            Self::Recall | Self::Fading(_) => 0,
        }
    }

    /// Says why a unit's question is asked now.
    pub(crate) fn explain(self) -> Option<String> {
        match self {
            Self::Recall => None,
            Self::NotLearned(unit) | Self::NotReady(unit) | Self::Fading(unit) => {
                Some(format!("\"{}\" is due for review", unit.title))
            }
            Self::Assigned(unit) => Some(format!(
                "your interview's report suggested \"{}\"",
                unit.title
            )),
        }
    }
}

impl<'b> DueQuestion<'b> {
    /// Returns the `questions` whose own recall has fallen enough for a review.
    pub(crate) fn by_recall(
        questions: impl Iterator<Item = &'b Question>,
        learner: &Learner,
        now_ms: i64,
    ) -> Vec<Self> {
        let due = questions.filter(|question| learner.is_due(question, now_ms));
        Vec::from_iter(due.map(|question| Self {
            question,
            cause: ReviewCause::Recall,
            then: None,
        }))
    }
}

/// Returns a question's short ID as a number, which is faster to look up than its text.
fn parse_short_id(id: &str) -> Option<u32> {
    u32::from_str_radix(id, 16).ok()
}

impl PathProgress {
    /// Returns the `candidates` that are due at `now_ms`.
    pub(crate) fn due_among<'b>(
        &self,
        candidates: &[&'b Question],
        learner: &Learner,
        now_ms: i64,
    ) -> Vec<DueQuestion<'b>> {
        let find = |id: &&str| {
            let (start, mut all) = (parse_short_id(id)?, candidates.iter().copied());
            all.find(|question| question.id.as_fields().0 == start)
        };
        let mut due = Vec::new();
        // The questions that have no schedule of their own.
        let mut unscheduled = BTreeSet::new();
        for unit in units() {
            let (answers, is_done) = (self.answers(unit), self.is_done(unit));
            if is_done {
                unscheduled.extend(unit.counted_questions().filter_map(|id| parse_short_id(id)));
            } else if self.done.was_missed_in_placement(unit) {
                // The learner hasn't met this unit, so the miss left nothing to review.
                unscheduled.extend(parse_short_id(&unit.follow_up));
            }
            if !is_done {
                continue;
            }
            let planned = answers.planned_review(now_ms);
            unscheduled.extend(planned.first().and_then(|id| parse_short_id(id)));
            due.extend(planned.first().and_then(find).map(|question| DueQuestion {
                question,
                cause: match answers.is_ready(now_ms) {
                    _ if answers.is_assigned => ReviewCause::Assigned(unit),
                    true => ReviewCause::Fading(unit),
                    false if answers.is_learned() => ReviewCause::NotReady(unit),
                    false => ReviewCause::NotLearned(unit),
                },
                then: planned.get(1).and_then(find),
            }));
        }
        let others = candidates.iter().copied();
        let others = others.filter(|it| !unscheduled.contains(&it.id.as_fields().0));
        due.extend(DueQuestion::by_recall(others, learner, now_ms));
        due
    }

    /// Returns the questions of `bank` that a review would ask, if every answer were right.
    pub(crate) fn due_questions<'b>(&self, bank: &'b Bank, learner: &Learner) -> Vec<&'b Question> {
        self.due_questions_for(bank, learner, |_| true)
    }

    /// Returns the due questions that the plan makes time for. There, a learned unit returns as its card.
    pub(crate) fn planned_questions<'b>(
        &self,
        bank: &'b Bank,
        learner: &Learner,
    ) -> Vec<&'b Question> {
        let is_learned = |it| matches!(it, ReviewCause::NotReady(_) | ReviewCause::Fading(_));
        self.due_questions_for(bank, learner, |cause| !is_learned(cause))
    }

    fn due_questions_for<'b>(
        &self,
        bank: &'b Bank,
        learner: &Learner,
        is_wanted: impl Fn(ReviewCause) -> bool,
    ) -> Vec<&'b Question> {
        let candidates = Vec::from_iter(bank.questions().iter().filter(|it| !it.is_exam));
        let mut due = self.due_among(&candidates, learner, self.now_ms);
        due.retain(|it| is_wanted(it.cause));
        let questions = due.iter().flat_map(|it| [Some(it.question), it.then]);
        // A question can count for two units, and is asked once.
        let (questions, mut seen) = (questions.flatten(), BTreeSet::new());
        questions.filter(|it| seen.insert(it.id)).collect()
    }
}
