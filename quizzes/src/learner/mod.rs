//! The learner model, which tracks the memory of each item and the ability in each lesson.
//!
//! The model processes answers in order, and predicts the probability of knowing any question at any time. It depends
//! only on the answers, so replaying them from the progress database always gives the same result.

pub mod ability;
mod fsrs;
pub mod memory;

use std::collections::BTreeMap;

pub use crate::challenge::typical_answer_ms;

use ability::{Challenge, Rating};
use memory::{Grade, Memory, RETENTION};
use uuid::Uuid;

use crate::bank::Question;

/// The number of distinct questions that the learner must answer before a lesson counts as started.
pub const ANSWERS_TO_OPEN: u32 = 3;

/// The learner's memory state and answer counts for one item.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ItemState {
    /// The item's FSRS memory state.
    pub memory: Memory,
    /// The number of times that the item has been answered.
    pub answers: u32,
    /// The number of wrong answers that directly followed a correct one.
    pub lapses: u32,
    /// Whether the latest answer was right.
    pub last_right: bool,
}

impl ItemState {
    /// Returns whether the probability of recall has fallen below `RETENTION`, which makes a review due.
    #[must_use]
    pub fn is_due(&self, now_ms: i64) -> bool {
        self.memory.recall(now_ms) < f64::from(RETENTION)
    }

    /// Returns whether the item has ever been answered correctly.
    #[must_use]
    pub fn was_right(&self) -> bool {
        self.last_right || self.lapses > 0
    }

    /// Returns the item's state after another answer. `before` is `None` for the first answer.
    #[must_use]
    pub fn after_answer(before: Option<Self>, right: bool, hints: u32, at_ms: i64) -> Self {
        let memory = Memory::after_answer(
            before.map(|before| before.memory),
            Grade::for_answer(right, hints),
            at_ms,
        );
        let lapsed = before.is_some_and(|before| before.last_right) && !right;
        Self {
            memory,
            answers: before.map_or(0, |before| before.answers) + 1,
            lapses: before.map_or(0, |before| before.lapses) + u32::from(lapsed),
            last_right: right,
        }
    }
}

/// The model of one learner's memory and ability, derived from their answers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Learner {
    /// The items whose id is a UUID, keyed by its number. Choosing a question looks up every candidate several times,
    /// and numbers are much faster to compare than formatted ids.
    questions: BTreeMap<u128, ItemState>,
    /// All other items, such as exercises.
    items: BTreeMap<String, ItemState>,
    course: Rating,
    lessons: BTreeMap<u8, Rating>,
}

/// Returns the number of the UUID in `item`, if `item` is written as a question's id is: in lowercase, with hyphens.
fn parse_question_uuid(item: &str) -> Option<u128> {
    let id = Uuid::try_parse(item).ok()?;
    (id.hyphenated().encode_lower(&mut Uuid::encode_buffer()) == item).then(|| id.as_u128())
}

impl Learner {
    /// Builds the model from the state stored in the progress database.
    pub(crate) fn from_parts(
        items: BTreeMap<String, ItemState>,
        course: Rating,
        lessons: BTreeMap<u8, Rating>,
    ) -> Self {
        let mut learner = Self {
            course,
            lessons,
            ..Self::default()
        };
        for (item, state) in items {
            match parse_question_uuid(&item) {
                Some(key) => learner.questions.insert(key, state),
                None => learner.items.insert(item, state),
            };
        }
        learner
    }

    /// Updates the model with an answer. Only the first answer to a question changes the ability ratings.
    pub fn record_answer(&mut self, question: &Question, right: bool, hints: u32, at_ms: i64) {
        let before = self.state(question).copied();
        if before.is_none() {
            let lesson = self.lesson(question.lesson);
            let challenge = Challenge::estimate_for_question(question);
            let (course, lesson) =
                ability::ratings_after_answer(self.course, lesson, challenge, right);
            self.course = course;
            self.lessons.insert(question.lesson, lesson);
        }
        let after = ItemState::after_answer(before, right, hints, at_ms);
        self.questions.insert(question.id.as_u128(), after);
    }

    /// Returns the state of the item with this id, or `None` if it was never answered.
    #[must_use]
    pub fn item(&self, item: &str) -> Option<&ItemState> {
        match parse_question_uuid(item) {
            Some(key) => self.questions.get(&key),
            None => self.items.get(item),
        }
    }

    /// Returns the state of a question, or `None` if it was never answered.
    #[must_use]
    pub fn state(&self, question: &Question) -> Option<&ItemState> {
        self.questions.get(&question.id.as_u128())
    }

    /// Returns whether the question is due for review. A question that was never answered correctly isn't due until its
    /// lesson has started, because there is nothing to retain yet.
    #[must_use]
    pub fn is_due(&self, question: &Question, now_ms: i64) -> bool {
        let has_begun = self.lesson(question.lesson).answers >= ANSWERS_TO_OPEN;
        self.state(question)
            .is_some_and(|state| state.is_due(now_ms) && (has_begun || state.was_right()))
    }

    /// Returns the learner's rating for the whole course.
    #[must_use]
    pub fn course(&self) -> Rating {
        self.course
    }

    /// Returns a lesson's offset from the course rating.
    #[must_use]
    pub fn lesson(&self, lesson: u8) -> Rating {
        self.lessons.get(&lesson).copied().unwrap_or_default()
    }

    /// Returns the probability that the learner knows a question at `at_ms` without guessing. It comes from the memory
    /// model for an answered question, and from the ability rating for an unseen one.
    #[must_use]
    pub fn probability_known(&self, question: &Question, at_ms: i64) -> f64 {
        match self.state(question) {
            Some(state) => state.memory.recall(at_ms),
            None => Challenge::estimate_for_question(question)
                .probability_known(self.ability(question.lesson)),
        }
    }

    /// Returns the probability of a correct answer at `at_ms`, including lucky guesses.
    #[must_use]
    pub fn probability_correct(&self, question: &Question, at_ms: i64) -> f64 {
        Challenge::estimate_for_question(question)
            .probability_correct(self.probability_known(question, at_ms))
    }

    /// Returns the learner's ability in a lesson, in logits.
    #[must_use]
    pub fn ability(&self, lesson: u8) -> f64 {
        self.course.logits + self.lesson(lesson).logits
    }
}
