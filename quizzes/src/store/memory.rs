//! A study store without a database. The static site loads it from a log that the browser keeps, and appends the
//! store's new entries to that log.
//!
//! The log has one JSON object per line. The lines are those of an export, plus a `merged` line after each import.

use std::cell::RefCell;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::derived::DerivedStats;
use super::resets::{ResetChanges, ResetRules};
use super::tally::ImportTally;
use super::transfer::{
    RecordLine, SavedLines, check_attempt_ranges, check_plan_ranges, restored_designs,
};
use super::{
    ANSWER_CHARS_MAX, Attempt, AttemptFilter, AttemptKind, Calibration, Imported, InterviewPlan,
    LessonCount, MisconceptionCount, ParsedExport, RecordError, Reset, StoredAttempt, StudyStore,
    plans, rules,
};
use crate::answer_store::AnswerStore;
use crate::error::QuizError;
use crate::learner::{ItemState, Learner};

/// One line of the log.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum StudyLogEntry {
    Attempt(Attempt),
    Plan(InterviewPlan),
    Reset(Reset),
    /// Ends an import, and lists the resets that it undid.
    Merged {
        undone: Vec<Reset>,
    },
}

/// A [`StudyStore`] in memory. Attempt ids start at 1 and follow the order of the log.
#[derive(Debug, Default)]
pub struct MemoryStudyStore(RefCell<StudyLog>);

#[derive(Debug, Default)]
struct StudyLog {
    attempts: Vec<Attempt>,
    plans: Vec<InterviewPlan>,
    resets: Vec<Reset>,
    /// The number of attempts at the time of the latest import.
    merged: usize,
    stats: DerivedStats,
    /// The lines added since the log was loaded.
    added: Vec<String>,
}

impl MemoryStudyStore {
    /// Loads a log. A line that can't be read, such as one from a newer release, is skipped, so that it can't lock
    /// the learner out of the rest.
    #[must_use]
    pub fn from_log(text: &str) -> Self {
        let mut log = StudyLog::default();
        for entry in text
            .lines()
            .filter_map(|line| serde_json::from_str(line).ok())
        {
            log.apply(entry);
        }
        log.rebuild_stats();
        Self(RefCell::new(log))
    }

    /// Returns the lines to append to the log, which are the changes since the last call.
    pub fn take_added(&self) -> Vec<String> {
        std::mem::take(&mut self.0.borrow_mut().added)
    }
}

impl StudyLog {
    /// Applies an entry. The caller must update the statistics.
    fn apply(&mut self, entry: StudyLogEntry) {
        match entry {
            StudyLogEntry::Attempt(attempt) if check_attempt_ranges(&attempt).is_ok() => {
                self.attempts.push(attempt)
            }
            StudyLogEntry::Plan(plan) if check_plan_ranges(&plan).is_ok() => self.plans.push(plan),
            StudyLogEntry::Attempt(_) | StudyLogEntry::Plan(_) => {}
            StudyLogEntry::Reset(reset) => self.resets.push(reset),
            StudyLogEntry::Merged { undone } => {
                self.resets.retain(|reset| !undone.contains(reset));
                self.merged = self.attempts.len();
            }
        }
    }

    fn append_and_apply(&mut self, mut entry: StudyLogEntry) {
        if let StudyLogEntry::Attempt(attempt) = &mut entry {
            attempt.answer = attempt.answer.chars().take(ANSWER_CHARS_MAX).collect();
        }
        self.added
            .push(serde_json::to_string(&entry).expect("a study log entry must serialize to JSON"));
        self.apply(entry);
    }

    fn reset_rules(&self) -> ResetRules {
        ResetRules::new(self.resets.clone(), &self.attempts)
    }

    /// Returns whether an answer with the same identity is saved, so that `attempt` regrades it.
    fn has_answer(&self, attempt: &Attempt) -> bool {
        let identity = rules::attempt_identity(attempt);
        let mut saved = self.attempts.iter();
        saved.any(|it| rules::attempt_identity(it) == identity)
    }

    fn rebuild_stats(&mut self) {
        self.stats = DerivedStats::default();
        let resets = self.reset_rules();
        for at in rules::replay_order(self.attempts.iter(), self.merged) {
            let attempt = &mut self.attempts[at];
            if !resets.counts(attempt) {
                continue;
            }
            // Lesson pages append their answers without loading the learner model, so those have no forecast yet.
            if attempt.forecast.is_none() {
                attempt.forecast = self
                    .stats
                    .model_slice_for(attempt)
                    .predict_correctness(attempt);
            }
            self.stats.apply_attempt(attempt);
        }
    }
}

impl AnswerStore for MemoryStudyStore {
    fn keep(&self, attempt: &Attempt) -> Result<i64, QuizError> {
        Ok(self.append(attempt)?)
    }

    fn kept(&self, number: i64) -> Result<Option<Attempt>, QuizError> {
        let at = usize::try_from(number.saturating_sub(1)).ok();
        Ok(at.and_then(|at| self.0.borrow().attempts.get(at).cloned()))
    }

    fn latest(&self, kind: AttemptKind, item: &str) -> Result<Option<StoredAttempt>, QuizError> {
        Ok(self.history(kind, item)?.pop())
    }

    fn history(&self, kind: AttemptKind, item: &str) -> Result<Vec<StoredAttempt>, QuizError> {
        Ok(self.attempts(&AttemptFilter {
            kind: Some(kind),
            item: Some(item.to_owned()),
            ..AttemptFilter::default()
        })?)
    }
}

impl StudyStore for MemoryStudyStore {
    fn append(&self, attempt: &Attempt) -> Result<i64, RecordError> {
        let log = &mut *self.0.borrow_mut();
        let mut attempt = attempt.clone();
        // An imported answer can count although it is older than a reset, and its regrade must keep its time.
        if !(log.has_answer(&attempt) && log.reset_rules().counts(&attempt)) {
            for reset in log.resets.iter().filter(|it| it.lesson == attempt.lesson) {
                attempt.at_ms = attempt.at_ms.max(reset.at_ms.saturating_add(1));
            }
        }
        check_attempt_ranges(&attempt).map_err(RecordError::OutOfRange)?;
        if log.has_answer(&attempt) {
            log.append_and_apply(StudyLogEntry::Attempt(attempt));
            log.rebuild_stats();
        } else {
            attempt.forecast = log
                .stats
                .model_slice_for(&attempt)
                .predict_correctness(&attempt);
            log.stats.apply_attempt(&attempt);
            log.append_and_apply(StudyLogEntry::Attempt(attempt));
        }
        Ok(log.attempts.len() as i64)
    }

    fn attempts(&self, filter: &AttemptFilter) -> Result<Vec<StoredAttempt>, RecordError> {
        let log = self.0.borrow();
        let found = (1..)
            .zip(&log.attempts)
            .filter(|(_, attempt)| filter.matches(attempt));
        Ok(found
            .map(|(id, attempt)| StoredAttempt {
                id,
                attempt: attempt.clone(),
            })
            .collect())
    }

    fn plans(&self) -> Result<Vec<InterviewPlan>, RecordError> {
        let mut plans = self.0.borrow().plans.clone();
        plans.sort_by_key(|plan| plan.at_ms);
        Ok(plans)
    }

    fn keep_plan(&self, plan: &InterviewPlan) -> Result<(), RecordError> {
        check_plan_ranges(plan).map_err(RecordError::OutOfRange)?;
        let plan = plans::after_saved_plans(self, *plan)?;
        self.0
            .borrow_mut()
            .append_and_apply(StudyLogEntry::Plan(plan));
        Ok(())
    }

    fn resets(&self) -> Result<Vec<Reset>, RecordError> {
        let mut resets = self.0.borrow().resets.clone();
        resets.sort_by_key(|reset| reset.at_ms);
        Ok(resets)
    }

    fn learner(&self) -> Result<Learner, RecordError> {
        Ok(self.0.borrow().stats.learner())
    }

    fn items(&self, kind: AttemptKind) -> Result<BTreeMap<String, ItemState>, RecordError> {
        Ok(self.0.borrow().stats.item_states(kind))
    }

    fn lesson_counts(&self, kind: AttemptKind) -> Result<Vec<LessonCount>, RecordError> {
        Ok(self.0.borrow().stats.lesson_counts(kind))
    }

    fn exercise_ms(&self, lesson: u8) -> Result<u64, RecordError> {
        let log = self.0.borrow();
        let checks = log.attempts.iter();
        let checks =
            checks.filter(|check| check.kind == AttemptKind::Exercise && check.lesson == lesson);
        Ok(checks.fold(0, |sum, check| check.elapsed_ms.saturating_add(sum)))
    }

    fn weak_misconceptions(&self) -> Result<Vec<MisconceptionCount>, RecordError> {
        Ok(self.0.borrow().stats.weak_misconceptions())
    }

    fn calibration(&self) -> Result<Vec<Calibration>, RecordError> {
        Ok(self.0.borrow().stats.calibration())
    }

    fn merge(&self, export: &ParsedExport) -> Result<Imported, RecordError> {
        let mut saved = SavedLines::from_store(self)?;
        let designs = restored_designs(self, export)?;
        let resets = ResetChanges::for_import(self, export)?;
        let plan_notes = plans::notes_for_import(self, export)?;
        let log = &mut *self.0.borrow_mut();
        let mut tally = ImportTally::default();
        for (_, line) in export.lines.iter().filter(|it| resets.takes(&it.1)) {
            let is_new = saved.insert(line);
            tally.count(line, is_new);
            if is_new {
                log.append_and_apply(match line.clone() {
                    RecordLine::Attempt(attempt) => StudyLogEntry::Attempt(attempt),
                    RecordLine::Plan(plan) => StudyLogEntry::Plan(plan),
                    RecordLine::Reset(reset) => StudyLogEntry::Reset(reset),
                });
            }
        }
        let imported = tally.finish(&resets);
        for entry in designs.into_iter().chain(resets.notes).chain(plan_notes) {
            log.append_and_apply(StudyLogEntry::Attempt(entry));
        }
        let undone = resets.undone;
        if log.merged < log.attempts.len() || !undone.is_empty() {
            log.append_and_apply(StudyLogEntry::Merged { undone });
        }
        log.rebuild_stats();
        Ok(imported)
    }
}
