//! Where answers are kept: the learner's record, or a list that a page keeps in its browser.

use std::cell::RefCell;

use crate::attempt::{ANSWER_CHARS_MAX, Attempt, AttemptKind, StoredAttempt};
use crate::error::QuizError;

/// What keeps answers. Its errors are those of its disk.
pub trait Ledger {
    /// Keeps an answer, and returns its number.
    fn keep(&self, attempt: &Attempt) -> Result<i64, QuizError>;

    /// The answer of this number.
    fn kept(&self, number: i64) -> Result<Option<Attempt>, QuizError>;

    /// The last answer to an item.
    fn latest(&self, kind: AttemptKind, item: &str) -> Result<Option<StoredAttempt>, QuizError>;
}

/// Answers in memory, numbered from 1.
#[derive(Debug, Default)]
pub struct ListLedger(pub RefCell<Vec<Attempt>>);

impl Ledger for ListLedger {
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

/// A record behind a lock or a pointer.
impl<T: core::ops::Deref<Target: Ledger>> Ledger for T {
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
