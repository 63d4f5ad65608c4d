//! Recognizes the questions that earlier releases worded differently, because a journal stores only a question's text.

use std::borrow::Cow;

/// The earlier opening of a question, and its current one.
const OPENINGS: [(&str, &str); 6] = [
    ("We're almost out of time.", "Let's wrap up."),
    (
        "You have a write-ahead log.",
        "Let's look at the write-ahead log, which your storage engine needs.",
    ),
    (
        "Suppose that callers need range scans, such as",
        "Scans aren't required today. Suppose that callers need them later, such as for",
    ),
    (
        "A scan returns",
        "Scans aren't required today, but suppose that we add them. One returns",
    ),
    (
        "Callers want to read",
        "Suppose that callers later want to read",
    ),
    (
        "A caller reads several",
        "Suppose that a caller later reads several",
    ),
];

/// Returns a journal's question as the interviewer would now ask it.
pub(crate) fn current_wording(asked: &str) -> Cow<'_, str> {
    let reworded = OPENINGS
        .iter()
        .find_map(|(old, new)| Some(format!("{new}{}", asked.strip_prefix(old)?)));
    reworded.map_or(asked.into(), Cow::Owned)
}
