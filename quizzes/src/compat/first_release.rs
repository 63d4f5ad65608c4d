//! The items that only the first release offered, grouped by the module that they belong to.

#![allow(deprecated)]

pub(crate) mod bank {
    #[deprecated(since = "0.3.0", note = "renamed to `AnswerOption`")]
    pub use crate::bank::AnswerOption as Choice;

    #[deprecated(since = "0.3.0", note = "renamed to `KeyPoint`")]
    pub use crate::bank::KeyPoint as Point;

    #[deprecated(since = "0.3.0", note = "renamed to `PrintReading`")]
    pub use crate::bank::PrintReading as Reads;

    #[deprecated(since = "0.3.0", note = "renamed to `PollSide`")]
    pub use crate::bank::PollSide as Side;

    #[deprecated(since = "0.3.0", note = "renamed to `WrongAnswer`")]
    pub use crate::bank::WrongAnswer as Wrong;
}

#[cfg(feature = "study")]
pub(crate) mod choose {
    #[deprecated(since = "0.3.0", note = "renamed to `QuestionPool`")]
    pub use crate::choose::QuestionPool as Purpose;
}

#[cfg(feature = "study")]
pub(crate) mod learner {
    use crate::learner::ability::Rating;

    #[deprecated(since = "0.3.0", note = "renamed to `MemoryOutcomes`")]
    pub use crate::learner::memory::MemoryOutcomes as Outcomes;

    /// Estimates the standard deviation of the ability in a lesson, in logits.
    #[deprecated(since = "0.3.0", note = "use `Readiness`")]
    #[must_use]
    pub fn spread(course: Rating, lesson: Rating) -> f64 {
        let information = 1.0 + 0.2 * f64::from(lesson.answers) + 0.05 * f64::from(course.answers);
        1.0 / information.sqrt()
    }
}

#[cfg(feature = "record")]
pub(crate) mod lint {
    #[deprecated(since = "0.3.0", note = "renamed to `BankFigure`")]
    pub use crate::lint::BankFigure as Figure;
}

#[cfg(feature = "study")]
pub(crate) mod plan {
    #[deprecated(since = "0.3.0", note = "renamed to `StudyBlock`")]
    pub use crate::plan::StudyBlock as Block;

    #[deprecated(since = "0.3.0", note = "renamed to `StudyPlan`")]
    pub use crate::plan::StudyPlan as Outlook;
}

#[cfg(feature = "record")]
pub(crate) mod record {
    use crate::{AttemptKind, Record, RecordError};

    #[deprecated(since = "0.3.0", note = "moved to `kvorum_quiz::record::Calibration`")]
    pub use crate::record::Calibration;

    #[deprecated(since = "0.3.0", note = "renamed to `StoredAttempt`")]
    pub use crate::record::StoredAttempt as Kept;

    #[deprecated(since = "0.3.0", note = "renamed to `InterviewPlan`")]
    pub use crate::record::InterviewPlan as Plan;

    /// The answers whose predicted probability was in one decile.
    #[deprecated(since = "0.3.0", note = "use `Calibration`")]
    #[derive(Clone, Copy, Debug, PartialEq, serde::Serialize)]
    pub struct ForecastCount {
        /// The decile, from 0 to 9.
        pub tenth: u8,
        /// The number of answers.
        pub answers: u32,
        /// The number of correct answers.
        pub right: u32,
        /// The mean predicted probability, from 0 to 1.
        pub foretold: f64,
    }

    /// A summary of the answers to one item.
    #[deprecated(since = "0.3.0", note = "use `Record::attempts`")]
    #[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
    pub struct ItemStanding {
        /// The item's ID.
        pub item: String,
        /// The number of answers.
        pub asked: u32,
        /// Whether the latest answer was correct.
        pub last_right: bool,
        /// The time of the latest answer, in milliseconds since the Unix epoch.
        pub last_ms: i64,
    }

    impl Record {
        /// Returns the answers by decile, in order of increasing predicted probability.
        #[deprecated(since = "0.3.0", note = "use `calibration`")]
        pub fn forecasts(&self) -> Result<Vec<ForecastCount>, RecordError> {
            let sql = "SELECT tenth, answers, right, foretold / answers FROM derived_forecast ORDER BY tenth";
            self.query_rows(sql, &[], |row| {
                Ok(ForecastCount {
                    tenth: row.get(0)?,
                    answers: row.get(1)?,
                    right: row.get(2)?,
                    foretold: row.get(3)?,
                })
            })
        }

        /// Returns a summary of each answered item of `kind`, in order of ID.
        #[deprecated(since = "0.3.0", note = "use `attempts`")]
        pub fn standings(&self, kind: AttemptKind) -> Result<Vec<ItemStanding>, RecordError> {
            let sql = "SELECT item, answers, last_right, last_ms FROM derived_item WHERE kind = :kind ORDER BY item";
            self.query_rows(sql, &[(":kind", &kind.name())], |row| {
                Ok(ItemStanding {
                    item: row.get(0)?,
                    asked: row.get(1)?,
                    last_right: row.get(2)?,
                    last_ms: row.get(3)?,
                })
            })
        }
    }
}

pub(crate) mod root {
    use crate::{AnswerInput, AnswerVerdict, DrawnQuestion, GradeError, Question};

    #[deprecated(since = "0.3.0", note = "renamed to `DrawnQuestion`")]
    pub use crate::DrawnQuestion as Asked;

    #[deprecated(since = "0.3.0", note = "renamed to `PollSide`")]
    pub use crate::bank::PollSide as Choice;

    #[deprecated(since = "0.3.0", note = "renamed to `AnswerVerdict`")]
    pub use crate::AnswerVerdict as Verdict;

    #[deprecated(since = "0.3.0", note = "renamed to `PollRound`")]
    pub use crate::PollRound as When;

    /// Grades an answer to the variant of `question` that `seed` selects.
    #[deprecated(since = "0.3.0", note = "use `DrawnQuestion::grade`")]
    pub fn grade(
        question: &Question,
        input: &AnswerInput,
        seed: u64,
    ) -> Result<AnswerVerdict, GradeError> {
        DrawnQuestion::new(question, seed).grade(input)
    }
}

#[cfg(feature = "record")]
pub(crate) mod simulate {
    #[deprecated(since = "0.3.0", note = "renamed to `ScheduleKind`")]
    pub use crate::simulate::ScheduleKind as Kind;

    #[deprecated(since = "0.3.0", note = "renamed to `ScheduleOutcome`")]
    pub use crate::simulate::ScheduleOutcome as Outcome;
}
