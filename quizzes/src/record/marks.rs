//! Stores the learner's interview plans and lesson resets. Both tables are append-only.

use rusqlite::{Connection, params};

use super::{InterviewPlan, Record, RecordError, Reset, derive};
use crate::store::plans::{after_saved_plans, current_plan};
use crate::store::resets::plan_resets;

/// Methods for interview plans and lesson resets. Reads return a [`RecordError`] if the database can't be read.
impl Record {
    /// Returns the current interview plan, or `None` if the learner hasn't made one.
    pub fn plan(&self) -> Result<Option<InterviewPlan>, RecordError> {
        current_plan(self)
    }

    /// Returns every saved interview plan, oldest first.
    pub fn plans(&self) -> Result<Vec<InterviewPlan>, RecordError> {
        self.query_rows(
            "SELECT at_ms, interview_ms, minutes FROM plan ORDER BY at_ms, id",
            &[],
            |row| {
                Ok(InterviewPlan {
                    at_ms: row.get(0)?,
                    interview_ms: row.get(1)?,
                    minutes: row.get(2)?,
                })
            },
        )
    }

    /// Returns the lesson resets that are still in effect, oldest first.
    pub fn resets(&self) -> Result<Vec<Reset>, RecordError> {
        self.with_connection(|connection| {
            read_resets(connection).map_err(|source| self.wrap_error(source))
        })
    }

    /// Saves an interview plan, which supersedes the previous one.
    ///
    /// # Errors
    /// Returns [`RecordError::Refused`] if the daily minutes are out of range, or another error if the write fails.
    pub fn keep_plan(&self, plan: &InterviewPlan) -> Result<(), RecordError> {
        self.in_write_transaction(|transaction| {
            insert_plan(transaction, &after_saved_plans(self, *plan)?)
                .map_err(|source| self.wrap_error(source))
        })
    }

    /// Resets a lesson's progress, and returns the number of answers affected. They stay in the database but no longer
    /// count.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails, in which case nothing changes.
    pub fn reset_lesson(&mut self, reset: Reset) -> Result<u64, RecordError> {
        self.in_write_transaction(|transaction| {
            let failed = |source| self.wrap_error(source);
            let (resets, answers) = plan_resets(&*self, [reset.lesson].into_iter(), reset.at_ms)?;
            for reset in &resets {
                insert_reset(transaction, reset).map_err(failed)?;
            }
            derive::rebuild_derived_tables(transaction).map_err(failed)?;
            Ok(answers as u64)
        })
    }
}

/// An SQL condition that matches the rows of `reset_mark` that no import has undone.
pub(super) const IN_FORCE: &str = "id NOT IN (SELECT reset FROM reset_undone)";

pub(super) fn insert_plan(connection: &Connection, plan: &InterviewPlan) -> rusqlite::Result<()> {
    connection
        .execute(
            "INSERT INTO plan (at_ms, interview_ms, minutes) VALUES (?1, ?2, ?3)",
            params![plan.at_ms, plan.interview_ms, plan.minutes],
        )
        .map(drop)
}

pub(super) fn insert_reset(connection: &Connection, reset: &Reset) -> rusqlite::Result<()> {
    connection
        .execute(
            "INSERT INTO reset_mark (at_ms, lesson) VALUES (?1, ?2)",
            params![reset.at_ms, reset.lesson],
        )
        .map(drop)
}

pub(super) fn read_resets(connection: &Connection) -> rusqlite::Result<Vec<Reset>> {
    let select =
        format!("SELECT at_ms, lesson FROM reset_mark WHERE {IN_FORCE} ORDER BY at_ms, id");
    let decode = |row: &rusqlite::Row<'_>| {
        Ok(Reset {
            at_ms: row.get(0)?,
            lesson: row.get(1)?,
        })
    };
    connection
        .prepare_cached(&select)?
        .query_map([], decode)?
        .collect()
}

pub(super) fn undo_reset(connection: &Connection, reset: &Reset) -> rusqlite::Result<()> {
    let insert = format!(
        "INSERT INTO reset_undone SELECT id FROM reset_mark WHERE lesson = ?1 AND at_ms = ?2 AND {IN_FORCE}"
    );
    connection
        .execute(&insert, params![reset.lesson, reset.at_ms])
        .map(drop)
}
