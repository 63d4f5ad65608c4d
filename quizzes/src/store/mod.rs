//! The interface to a learner's saved progress, which the scheduler, the plan and the progress report all use.
//!
//! The command implements it with SQLite, as `Record`. The static site uses [`MemoryStudyStore`], which is loaded from
//! a log that the browser keeps. Both apply the same rules to each answer, and both use the same export format.

mod derived;
pub(crate) mod documents;
mod error;
pub(crate) mod header;
mod memory;
pub(crate) mod plans;
pub(crate) mod resets;
mod rows;
pub(crate) mod rules;
pub(crate) mod tally;
pub(crate) mod transfer;

use std::collections::BTreeMap;

pub use error::RecordError;
pub use memory::MemoryStudyStore;
pub use rows::{
    AT_MS_MAX, AttemptFilter, Calibration, DayCount, InterviewPlan, LessonCount,
    MisconceptionCount, PLAN_MINUTES_MAX, Reset,
};
pub use tally::Imported;
pub use transfer::{BadExportLine, IMPORT_LINES_MAX, ParsedExport, export_lines};

use self::resets::ResetRules;
use crate::answer_store::AnswerStore;
pub use crate::attempt::{ANSWER_CHARS_MAX, Attempt, AttemptKind, StoredAttempt};
use crate::learner::{ItemState, Learner};

/// A learner's answers and plans, with the statistics derived from them. A method that fails changes nothing.
pub trait StudyStore: AnswerStore {
    /// Saves an attempt and returns its id. An attempt with the same timestamp, item and seed as an earlier one is a
    /// regrade, and replaces it in every count.
    fn append(&self, attempt: &Attempt) -> Result<i64, RecordError>;

    /// Returns the attempts that match `filter`, in the order that they were saved.
    fn attempts(&self, filter: &AttemptFilter) -> Result<Vec<StoredAttempt>, RecordError>;

    /// Returns every saved interview plan, oldest first.
    fn plans(&self) -> Result<Vec<InterviewPlan>, RecordError>;

    /// Saves an interview plan, which supersedes the previous one.
    fn keep_plan(&self, plan: &InterviewPlan) -> Result<(), RecordError>;

    /// Returns the lesson resets that are still in effect, oldest first.
    fn resets(&self) -> Result<Vec<Reset>, RecordError>;

    /// Returns the learner model: the ability ratings and the memory state of each quiz question.
    fn learner(&self) -> Result<Learner, RecordError>;

    /// Returns the state of every answered item of `kind`, keyed by item id.
    fn items(&self, kind: AttemptKind) -> Result<BTreeMap<String, ItemState>, RecordError>;

    /// Returns the counts of attempts of `kind` for each lesson that has any.
    fn lesson_counts(&self, kind: AttemptKind) -> Result<Vec<LessonCount>, RecordError>;

    /// Returns the total time spent on a lesson's exercises, in milliseconds.
    fn exercise_ms(&self, lesson: u8) -> Result<u64, RecordError>;

    /// Returns the misconceptions that the latest answer to any item still reveals, most frequent first.
    fn weak_misconceptions(&self) -> Result<Vec<MisconceptionCount>, RecordError>;

    /// Returns the calibration buckets, in order of increasing predicted probability.
    fn calibration(&self) -> Result<Vec<Calibration>, RecordError>;

    /// Atomically adds the valid lines of an export, skipping those that are already saved.
    ///
    /// Every answer that counted here still counts, and so does every new one. The export's resets apply only if this
    /// store has no answers. A reset in this store is undone only by the backup that was made just before it.
    fn merge(&self, export: &ParsedExport) -> Result<Imported, RecordError>;

    /// Returns the current interview plan, or `None` if the learner hasn't made one. Each field has its latest change
    /// from any device.
    fn plan(&self) -> Result<Option<InterviewPlan>, RecordError> {
        plans::current_plan(self)
    }

    /// Returns the attempts that count, in timestamp order. Regraded attempts and those that a reset covers are left out.
    fn counted_attempts(&self) -> Result<Vec<Attempt>, RecordError> {
        let saved = self.attempts(&AttemptFilter::default())?;
        let resets = ResetRules::new(self.resets()?, saved.iter().map(|saved| &saved.attempt));
        let standing = rules::replay_order(saved.iter().map(|saved| &saved.attempt), saved.len());
        let standing = standing.into_iter().map(|at| &saved[at].attempt);
        Ok(standing
            .filter(|attempt| resets.counts(attempt))
            .cloned()
            .collect())
    }
}

/// Forwards to a study store behind a reference, smart pointer or lock guard.
impl<T: core::ops::Deref<Target: StudyStore>> StudyStore for T {
    fn append(&self, attempt: &Attempt) -> Result<i64, RecordError> {
        (**self).append(attempt)
    }

    fn attempts(&self, filter: &AttemptFilter) -> Result<Vec<StoredAttempt>, RecordError> {
        (**self).attempts(filter)
    }

    fn plans(&self) -> Result<Vec<InterviewPlan>, RecordError> {
        (**self).plans()
    }

    fn keep_plan(&self, plan: &InterviewPlan) -> Result<(), RecordError> {
        (**self).keep_plan(plan)
    }

    fn resets(&self) -> Result<Vec<Reset>, RecordError> {
        (**self).resets()
    }

    fn learner(&self) -> Result<Learner, RecordError> {
        (**self).learner()
    }

    fn items(&self, kind: AttemptKind) -> Result<BTreeMap<String, ItemState>, RecordError> {
        (**self).items(kind)
    }

    fn lesson_counts(&self, kind: AttemptKind) -> Result<Vec<LessonCount>, RecordError> {
        (**self).lesson_counts(kind)
    }

    fn exercise_ms(&self, lesson: u8) -> Result<u64, RecordError> {
        (**self).exercise_ms(lesson)
    }

    fn weak_misconceptions(&self) -> Result<Vec<MisconceptionCount>, RecordError> {
        (**self).weak_misconceptions()
    }

    fn calibration(&self) -> Result<Vec<Calibration>, RecordError> {
        (**self).calibration()
    }

    fn merge(&self, export: &ParsedExport) -> Result<Imported, RecordError> {
        (**self).merge(export)
    }
}
