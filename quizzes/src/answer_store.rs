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

    /// Returns the attempts for an item, oldest first. By default, it returns only the most recent one.
    fn history(&self, kind: AttemptKind, item: &str) -> Result<Vec<StoredAttempt>, QuizError> {
        Ok(self.latest(kind, item)?.into_iter().collect())
    }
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
        Ok(self.history(kind, item)?.pop())
    }

    fn history(&self, kind: AttemptKind, item: &str) -> Result<Vec<StoredAttempt>, QuizError> {
        let list = self.0.borrow();
        let found = (1..)
            .zip(list.iter())
            .filter(|(_, kept)| kept.kind == kind && kept.item == item);
        Ok(found
            .map(|(id, kept)| StoredAttempt {
                id,
                attempt: kept.clone(),
            })
            .collect())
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

    fn history(&self, kind: AttemptKind, item: &str) -> Result<Vec<StoredAttempt>, QuizError> {
        (**self).history(kind, item)
    }
}
