//! Exports and imports the progress database in JSON Lines format, for backups, other machines and other programs.
//!
//! Each line is an object with a single field, which is `attempt`, `plan` or `reset`. An import is merged with the
//! existing data, and duplicate answers are skipped.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, Write};

use kvorum::live::text::{TextError, TextLines};
use rusqlite::Connection;
use serde::{Deserialize, Serialize};

use super::{
    AT_MS_MAX, Attempt, AttemptFilter, InterviewPlan, Record, RecordError, Reset, derive, marks,
};

/// The maximum length of an imported line, in bytes.
const LINE_BYTES_MAX: usize = 64 * 1024;

/// The maximum number of lines in one import. There is a limit because all lines are parsed into memory before any is
/// saved.
pub const IMPORT_LINES_MAX: usize = 1_000_000;

/// One line of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub(super) enum RecordLine {
    Attempt(Attempt),
    Plan(InterviewPlan),
    Reset(Reset),
}

impl RecordLine {
    /// Returns the latest timestamp in this line, in milliseconds since the Unix epoch.
    fn latest_ms(&self) -> i64 {
        match self {
            Self::Attempt(attempt) => attempt.at_ms,
            Self::Plan(plan) => plan.at_ms.max(plan.interview_ms),
            Self::Reset(reset) => reset.at_ms,
        }
    }
}

/// A summary of the changes made by an import.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Imported {
    /// The number of answers added.
    pub answers: u64,
    /// The number of answers skipped because they were already in the database.
    pub known: u64,
    /// The number of plans and resets added.
    pub marks: u64,
    /// The lessons whose reset was undone by the import, so that their earlier answers count again.
    pub restored: Vec<u8>,
}

/// The key for detecting duplicate attempts: timestamp, kind, item, seed, correctness and answer text. Nobody answers
/// an item twice in one millisecond, so equal keys mean the same answer with the same grade.
type Sameness = (i64, &'static str, String, u64, bool, String);

fn sameness(attempt: &Attempt) -> Sameness {
    (
        attempt.at_ms,
        attempt.kind.name(),
        attempt.item.clone(),
        attempt.seed,
        attempt.right,
        attempt.answer.clone(),
    )
}

impl Record {
    /// Writes all attempts, plans and resets to `out`, each group oldest first. Returns the number of lines written.
    ///
    /// # Errors
    /// Returns [`RecordError::NotExported`] if writing to `out` fails, or another [`RecordError`] if the database can't
    /// be read.
    pub fn export(&self, out: &mut dyn Write) -> Result<u64, RecordError> {
        let attempts = self.attempts(&AttemptFilter::default())?;
        let attempts = attempts
            .into_iter()
            .map(|kept| RecordLine::Attempt(kept.attempt));
        let plans = self.plans()?.into_iter().map(RecordLine::Plan);
        let resets = self.resets()?.into_iter().map(RecordLine::Reset);
        let mut lines = 0;
        for line in attempts.chain(plans).chain(resets) {
            let text = serde_json::to_string(&line).expect("these always have a text");
            writeln!(out, "{text}").map_err(RecordError::NotExported)?;
            lines += 1;
        }
        out.flush().map_err(RecordError::NotExported)?;
        Ok(lines)
    }

    /// Atomically imports the output of [`Record::export`]. Answers that counted in the export also count afterward, so
    /// any later reset of their lesson is undone.
    ///
    /// # Errors
    /// Returns [`RecordError::Transfer`] with the number of the first invalid line, or another error if the write
    /// fails. In both cases, nothing is imported.
    pub fn import(&self, lines: &mut dyn BufRead) -> Result<Imported, RecordError> {
        let parsed = self.parse(lines)?;
        self.take(&parsed, |number, broken| {
            Err(self.transfer(format!("line {number}: {broken}")))
        })
    }

    /// Merges numbered lines into the database in one transaction. If a line violates a constraint, `refused` decides
    /// whether to skip it or abort.
    pub(super) fn take(
        &self,
        lines: &[(u64, RecordLine)],
        refused: impl Fn(u64, rusqlite::Error) -> Result<(), RecordError>,
    ) -> Result<Imported, RecordError> {
        // Read the existing rows inside the write transaction, so that another process can't add a duplicate in
        // between.
        self.write(|transaction| {
            let mut there: BTreeSet<Sameness> = self
                .attempts(&AttemptFilter::default())?
                .iter()
                .map(|kept| sameness(&kept.attempt))
                .collect();
            let plans = BTreeSet::from_iter(self.plans()?);
            let resets = BTreeSet::from_iter(self.resets()?);
            let mut imported = Imported::default();
            for (number, line) in lines {
                let (count, taken) = match line {
                    RecordLine::Attempt(attempt) if there.insert(sameness(attempt)) => (
                        &mut imported.answers,
                        super::insert(transaction, attempt).map(drop),
                    ),
                    RecordLine::Attempt(_) => (&mut imported.known, Ok(())),
                    RecordLine::Plan(plan) if !plans.contains(plan) => {
                        (&mut imported.marks, marks::insert_plan(transaction, plan))
                    }
                    RecordLine::Reset(reset) if !resets.contains(reset) => {
                        (&mut imported.marks, marks::insert_reset(transaction, reset))
                    }
                    RecordLine::Plan(_) | RecordLine::Reset(_) => continue,
                };
                match taken.map_err(|source| self.failed(source)) {
                    Ok(()) => *count += 1,
                    Err(RecordError::Refused { source, .. }) => refused(*number, source)?,
                    Err(other) => return Err(other),
                }
            }
            let failed = |source| self.failed(source);
            for (lesson, at_ms) in counting_from(lines) {
                if marks::take_back_resets(transaction, lesson, at_ms).map_err(failed)? {
                    imported.restored.push(lesson);
                }
            }
            merged(transaction).map_err(failed)?;
            Ok(imported)
        })
    }

    fn parse(&self, lines: &mut dyn BufRead) -> Result<Vec<(u64, RecordLine)>, RecordError> {
        let mut lines = TextLines::new(lines);
        let mut parsed = Vec::new();
        let mut number = 0;
        loop {
            number += 1;
            let line = match lines.next_line(LINE_BYTES_MAX) {
                Ok(Some(line)) => line,
                Ok(None) => return Ok(parsed),
                Err(error @ TextError::TooLong { .. }) => {
                    return Err(self.transfer(format!("line {number} is {error}")));
                }
                Err(error) => return Err(self.transfer(error.to_string())),
            };
            if line.trim().is_empty() {
                continue;
            }
            let read: RecordLine = serde_json::from_str(&line).map_err(|error| {
                self.transfer(match error.is_eof() {
                    true => format!(
                        "line {number} ends too early, so the file may be truncated; export it again, or delete \
                         this line"
                    ),
                    false => {
                        let text = error.to_string();
                        let what = text.rsplit_once(" at line ").map_or(&*text, |(what, _)| what);
                        format!("line {number}, column {}: {what}", error.column())
                    }
                })
            })?;
            if read.latest_ms() > AT_MS_MAX {
                return Err(self.transfer(format!(
                    "line {number}: the timestamp is after the year 9999"
                )));
            }
            if parsed.len() == IMPORT_LINES_MAX {
                let what = format!("more than {IMPORT_LINES_MAX} lines: split the file");
                return Err(self.transfer(what));
            }
            parsed.push((number, read));
        }
    }

    fn transfer(&self, what: String) -> RecordError {
        RecordError::Transfer {
            path: self.path.clone(),
            what,
        }
    }
}

/// Returns, for each lesson, the timestamp of the earliest imported answer that isn't hidden by a reset in the same
/// import.
fn counting_from(lines: &[(u64, RecordLine)]) -> BTreeMap<u8, i64> {
    let mut resets = BTreeMap::new();
    for (_, line) in lines {
        if let RecordLine::Reset(Reset { lesson, at_ms }) = line {
            let latest = resets.entry(*lesson).or_insert(*at_ms);
            *latest = (*latest).max(*at_ms);
        }
    }
    let mut first = BTreeMap::new();
    for (_, line) in lines {
        if let RecordLine::Attempt(Attempt { lesson, at_ms, .. }) = line
            && resets.get(lesson).is_none_or(|reset| at_ms > reset)
        {
            let earliest = first.entry(*lesson).or_insert(*at_ms);
            *earliest = (*earliest).min(*at_ms);
        }
    }
    first
}

/// Marks all existing answers as merged and rebuilds the derived tables. Merged answers are replayed in timestamp order
/// instead of insertion order.
fn merged(connection: &Connection) -> rusqlite::Result<()> {
    connection.execute(
        "INSERT OR IGNORE INTO merge_mark SELECT max(id) FROM attempt HAVING max(id) IS NOT NULL",
        [],
    )?;
    derive::rebuild(connection).map(drop)
}

#[cfg(test)]
mod tests {
    use super::RecordLine;
    use crate::record::AttemptKind;

    #[test]
    fn an_attempt_of_an_older_release_reads_without_its_later_fields() {
        let line = r#"{"attempt":{"at_ms":1,"kind":"quiz","item":"a","revision":"r","lesson":2,"seed":3,
            "answer":"x","right":true,"elapsed_ms":4,"hints":0,"misconceptions":[],"confidence":null}}"#;
        let RecordLine::Attempt(attempt) = serde_json::from_str(line).unwrap() else {
            panic!("{line}")
        };
        assert_eq!((attempt.kind, attempt.exam), (AttemptKind::Quiz, false));
        assert_eq!((attempt.challenge, attempt.forecast), (None, None));
    }
}
