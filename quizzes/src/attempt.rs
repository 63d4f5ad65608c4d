//! The representation of one saved answer in the progress database.

use serde::{Deserialize, Serialize};

use crate::challenge::Challenge;

/// The kind of activity that an attempt belongs to. The progress database stores all kinds in the same format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AttemptKind {
    /// A quiz question, in the terminal or in the book.
    Quiz,
    /// One run of an exercise's tests.
    Exercise,
    /// A poll that opens or closes a lesson.
    Poll,
    /// A spoken answer to a card, or one score from a mock interview.
    Mock,
}

impl AttemptKind {
    /// Returns the name that the progress database stores for this kind.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Quiz => "quiz",
            Self::Exercise => "exercise",
            Self::Poll => "poll",
            Self::Mock => "mock",
        }
    }
}

/// One answer from the learner. The caller supplies the timestamps, so that tests and the book's server can use their
/// own clocks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Attempt {
    /// The time of the answer, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The kind of activity.
    pub kind: AttemptKind,
    /// The id of the item: a question's UUID, an exercise's id, or a path such as `interview/cart/failures`. Editing
    /// the item's text doesn't change its id.
    pub item: String,
    /// Identifies the version of the item's text that the learner saw.
    pub revision: String,
    /// The item's lesson number, starting at 1.
    pub lesson: u8,
    /// The seed that chose the question's parameters and option order. It must be below 2^63.
    pub seed: u64,
    /// The answer as text, truncated to [`ANSWER_CHARS_MAX`] characters.
    pub answer: String,
    /// Whether the answer was correct.
    pub right: bool,
    /// The time from showing the question to receiving the answer, in milliseconds.
    pub elapsed_ms: u64,
    /// The number of hints used before answering.
    pub hints: u32,
    /// The ids of the misconceptions that the answer revealed.
    pub misconceptions: Vec<String>,
    /// The learner's stated confidence from 0 to 100, if they were asked for it.
    pub confidence: Option<u8>,
    /// The item's difficulty and the probability of guessing it, if known.
    #[serde(default)]
    pub challenge: Option<Challenge>,
    /// The predicted probability of a correct answer, from 0 to 1. [`super::Record::append`] fills it in.
    #[serde(default)]
    pub forecast: Option<f64>,
    /// Whether the answer was part of an exam. For an exercise, whether passing it lets the learner test out of the
    /// lesson.
    #[serde(default)]
    pub exam: bool,
    /// The IDs of the points that a card's answer missed. It is empty if the learner only rated the whole answer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missed: Vec<String>,
}

impl Attempt {
    /// Creates an attempt at `at_ms` with all other fields empty. The caller sets the fields that apply.
    #[must_use]
    pub fn new(kind: AttemptKind, item: impl Into<String>, lesson: u8, at_ms: i64) -> Self {
        Self {
            at_ms,
            kind,
            item: item.into(),
            revision: String::new(),
            lesson,
            seed: 0,
            answer: String::new(),
            right: false,
            elapsed_ms: 0,
            hints: 0,
            misconceptions: Vec::new(),
            confidence: None,
            challenge: None,
            forecast: None,
            exam: false,
            missed: Vec::new(),
        }
    }
}

/// The maximum number of characters saved per answer, so that a huge paste can't bloat the progress database.
pub const ANSWER_CHARS_MAX: usize = 4000;

/// A saved attempt with its id in the progress database.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct StoredAttempt {
    /// The attempt's id. Attempts that were saved later have higher ids.
    pub id: i64,
    /// The saved attempt.
    #[serde(flatten)]
    pub attempt: Attempt,
}
