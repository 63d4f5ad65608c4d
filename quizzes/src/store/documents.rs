//! Stores a text that isn't an answer, such as a day's plan or a design, as entries in the answer log. Every store and
//! every release can keep such entries, so a new kind of document needs no migration.

use super::{ANSWER_CHARS_MAX, Attempt, AttemptKind};

/// A document belongs to no lesson, so it has a number that no reset applies to.
pub(crate) const NO_LESSON: u8 = 99;

/// Returns whether `attempt` is a part of a document, and so isn't a study activity.
pub(crate) fn is_document(attempt: &Attempt) -> bool {
    attempt.kind == AttemptKind::Poll && attempt.lesson == NO_LESSON
}

/// Returns the entries that hold `text`. A long text takes several, which are numbered by their seeds.
pub(crate) fn split(item: &str, text: &str, at_ms: i64) -> Vec<Attempt> {
    let characters = Vec::from_iter(text.chars());
    let parts = (0..).zip(characters.chunks(ANSWER_CHARS_MAX));
    let entries = parts.map(|(seed, part)| Attempt {
        seed,
        answer: String::from_iter(part),
        ..Attempt::new(AttemptKind::Poll, item, NO_LESSON, at_ms)
    });
    entries.collect()
}
