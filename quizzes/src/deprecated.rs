//! Deprecated aliases for names that earlier releases used.

// A trait and a tuple struct are re-exported, because a type alias can't stand in for them.
/// The old name of [`crate::AnswerStore`].
#[deprecated(since = "0.2.0", note = "renamed to `AnswerStore`")]
pub use crate::AnswerStore as Ledger;

/// The old name of [`crate::MemoryAnswerStore`].
#[deprecated(since = "0.2.0", note = "renamed to `MemoryAnswerStore`")]
pub use crate::MemoryAnswerStore as ListLedger;
