//! Recognizes the questions that earlier releases worded differently, because a journal stores only a question's text.

use std::borrow::Cow;
use std::sync::LazyLock;

use crate::condition::is_same_question;
use crate::talk::Talk;

/// The earlier opening of a question, and its current one.
const OPENINGS: [(&str, &str); 10] = [
    (
        "Is there anything else you'd like to clarify before we get to the numbers?",
        "Which requirement decides your design, and what's out of scope? You can still ask me more first.",
    ),
    ("Let's estimate the scale. Which number", "Which number"),
    ("Draw the architecture. Then walk", "Walk"),
    (
        "I'm going to inject some failures into your design. Which of your claims do you expect to break first, and under which failure?",
        "Talk me through the failures. What do users see when a node crashes, when a zone is cut off, and when a disk turns slow?",
    ),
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

/// Returns the strong answer to a question that only an earlier release asked.
pub(crate) fn retired_strong_answer(asked: &str) -> Option<&'static str> {
    static RETIRED: LazyLock<Talk> =
        LazyLock::new(|| crate::data::parse_shared_file("retired-questions.toml"));
    let (asked, mut all) = (current_wording(asked), RETIRED.asks.iter());
    all.find(|it| is_same_question(&it.say, &asked))
        .map(|it| it.strong.as_str())
}
