//! The values that a study store saves and returns, besides the attempts themselves.

use serde::{Deserialize, Serialize};

use crate::attempt::{Attempt, AttemptKind};

/// The latest timestamp that an import accepts, in milliseconds since the Unix epoch. This is the end of the year 9999,
/// after which dates can't be represented.
pub const AT_MS_MAX: i64 = 253_402_300_799_999;

/// The maximum daily study time, in minutes.
pub const PLAN_MINUTES_MAX: u32 = 24 * 60;

/// The learner's interview date and daily study time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InterviewPlan {
    /// The time at which the plan was saved, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The time of the interview, in milliseconds since the Unix epoch.
    pub interview_ms: i64,
    /// The daily study time in minutes, from 1 to [`PLAN_MINUTES_MAX`].
    pub minutes: u32,
}

/// A reset of one lesson's progress. Earlier answers stay in the database but no longer count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reset {
    /// The time of the reset, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The number of the lesson that was reset.
    pub lesson: u8,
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

impl AttemptFilter {
    pub(crate) fn matches(&self, attempt: &Attempt) -> bool {
        let (item, prefix) = (self.item.as_ref(), self.item_prefix.as_ref());
        self.kind.is_none_or(|kind| kind == attempt.kind)
            && self.lesson.is_none_or(|lesson| lesson == attempt.lesson)
            && item.is_none_or(|item| *item == attempt.item)
            && prefix.is_none_or(|prefix| attempt.item.starts_with(prefix))
    }
}

/// The answer counts for one lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LessonCount {
    /// The lesson number.
    pub lesson: u8,
    /// The total number of answers.
    pub asked: u32,
    /// The number of correct answers.
    pub right: u32,
    /// The number of distinct items answered.
    pub distinct: u32,
    /// The number of items answered correctly at least once.
    pub ever_known: u32,
    /// The time of the latest answer, in milliseconds since the Unix epoch.
    pub last_ms: i64,
}

/// The answer counts for one day.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct DayCount {
    /// The date, as the number of days since the Unix epoch. A trend uses the learner's time zone, and the database's
    /// own counts use UTC.
    pub day: i64,
    /// The total number of answers.
    pub answers: u32,
    /// The number of correct answers.
    pub right: u32,
}

/// One calibration bucket, which compares predicted and actual results. Each bucket covers 20 percentage points of
/// predicted probability.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Calibration {
    /// The mean predicted probability of a correct answer, from 0 to 1.
    pub foretold: f64,
    /// The fraction of the answers that were actually correct.
    pub right: f64,
    /// The number of answers in this bucket.
    pub answers: u32,
}

/// How often the learner's answers have revealed one misconception.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MisconceptionCount {
    /// The misconception's id.
    pub misconception: String,
    /// The total number of answers that revealed the misconception.
    pub shown: u32,
    /// The number of items whose latest answer still reveals the misconception.
    pub open: u32,
}
