//! Connects attempts to the progress database: SQL conversion, query filters and the `AnswerStore` implementation.

use rusqlite::types::{FromSql, FromSqlError, FromSqlResult, ValueRef};

use super::Record;
use crate::answer_store::AnswerStore;
pub use crate::attempt::{ANSWER_CHARS_MAX, Attempt, AttemptKind, StoredAttempt};
use crate::error::QuizError;

/// The latest timestamp that an import accepts, in milliseconds since the Unix epoch. This is the end of the year 9999,
/// after which dates can't be represented.
pub const AT_MS_MAX: i64 = 253_402_300_799_999;

impl AttemptKind {
    const ALL: [Self; 4] = [Self::Quiz, Self::Exercise, Self::Poll, Self::Mock];

    /// Returns whether the memory model tracks items of this kind, which is true for everything except polls.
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

/// Selects the attempts to read. The default filter matches all of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AttemptFilter {
    /// Matches only attempts of this kind.
    pub kind: Option<AttemptKind>,
    /// Matches only attempts in this lesson.
    pub lesson: Option<u8>,
    /// Matches only attempts for this item id.
    pub item: Option<String>,
    /// Matches only item ids with this prefix, such as `interview/`.
    pub item_prefix: Option<String>,
}

impl AnswerStore for Record {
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
