//! Answers in the record: how they are read from it, and chosen.

use rusqlite::types::{FromSql, FromSqlError, FromSqlResult, ValueRef};

use super::Record;
pub use crate::attempt::{ANSWER_CHARS_MAX, Attempt, AttemptKind, StoredAttempt};
use crate::error::QuizError;
use crate::ledger::Ledger;

/// The latest time that an import takes: the end of the year 9999, milliseconds since 1970 UTC. Later ones are
/// no dates.
pub const AT_MS_MAX: i64 = 253_402_300_799_999;

impl AttemptKind {
    const ALL: [Self; 4] = [Self::Quiz, Self::Exercise, Self::Poll, Self::Mock];

    /// Whether such items are remembered and forgotten, one by one.
    pub(super) fn has_memory(self) -> bool {
        !matches!(self, Self::Poll)
    }
}

impl FromSql for AttemptKind {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        let name = value.as_str()?;
        Self::ALL
            .into_iter()
            .find(|kind| kind.name() == name)
            .ok_or(FromSqlError::InvalidType)
    }
}

/// Which answers to read; the default is all of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AttemptFilter {
    /// Only this kind.
    pub kind: Option<AttemptKind>,
    /// Only this lesson.
    pub lesson: Option<u8>,
    /// Only this item.
    pub item: Option<String>,
    /// Only items whose names begin so, as `interview/` does.
    pub item_prefix: Option<String>,
}

impl Ledger for Record {
    fn keep(&self, attempt: &Attempt) -> Result<i64, QuizError> {
        Ok(self.append(attempt)?)
    }

    fn kept(&self, number: i64) -> Result<Option<Attempt>, QuizError> {
        Ok(self.attempt(number)?)
    }

    fn latest(&self, kind: AttemptKind, item: &str) -> Result<Option<StoredAttempt>, QuizError> {
        let filter = AttemptFilter {
            kind: Some(kind),
            item: Some(item.to_owned()),
            ..AttemptFilter::default()
        };
        Ok(self.attempts(&filter)?.pop())
    }
}
