//! The storage interface for answers. It is implemented by the progress database and by an in-memory list for use in
//! the browser.

use std::cell::RefCell;

use crate::attempt::{ANSWER_CHARS_MAX, Attempt, AttemptKind, StoredAttempt};
use crate::error::QuizError;

/// An append-only store for answers. Its methods fail only if the underlying storage does.
pub trait AnswerStore {
    /// Saves an attempt and returns its id.
    fn keep(&self, attempt: &Attempt) -> Result<i64, QuizError>;

    /// Returns the attempt with the id `number`, if it exists.
    fn kept(&self, number: i64) -> Result<Option<Attempt>, QuizError>;

    /// Returns the most recent attempt for an item.
    fn latest(&self, kind: AttemptKind, item: &str) -> Result<Option<StoredAttempt>, QuizError>;
}

/// An in-memory answer store, with ids starting at 1.
#[derive(Debug, Default)]
pub struct MemoryAnswerStore(pub RefCell<Vec<Attempt>>);

impl AnswerStore for MemoryAnswerStore {
    fn keep(&self, attempt: &Attempt) -> Result<i64, QuizError> {
        let mut list = self.0.borrow_mut();
        list.push(Attempt {
            answer: attempt.answer.chars().take(ANSWER_CHARS_MAX).collect(),
            ..attempt.clone()
        });
        Ok(list.len() as i64)
    }

    fn kept(&self, number: i64) -> Result<Option<Attempt>, QuizError> {
        let place = usize::try_from(number.saturating_sub(1)).ok();
        Ok(place.and_then(|place| self.0.borrow().get(place).cloned()))
    }

    fn latest(&self, kind: AttemptKind, item: &str) -> Result<Option<StoredAttempt>, QuizError> {
        let list = self.0.borrow();
        let place = list
            .iter()
            .rposition(|kept| kept.kind == kind && kept.item == item);
        Ok(place.map(|place| StoredAttempt {
            id: place as i64 + 1,
            attempt: list[place].clone(),
        }))
    }
}

/// Forwards to an answer store behind a reference, smart pointer or lock guard.
impl<T: core::ops::Deref<Target: AnswerStore>> AnswerStore for T {
    fn keep(&self, attempt: &Attempt) -> Result<i64, QuizError> {
        (**self).keep(attempt)
    }

    fn kept(&self, number: i64) -> Result<Option<Attempt>, QuizError> {
        (**self).kept(number)
    }

    fn latest(&self, kind: AttemptKind, item: &str) -> Result<Option<StoredAttempt>, QuizError> {
        (**self).latest(kind, item)
    }
}
