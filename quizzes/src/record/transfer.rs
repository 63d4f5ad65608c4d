//! Exports and imports the progress database in JSON Lines format, for backups, other machines and other programs.

use std::io::{BufRead, Write};

use kvorum::live::text::{TextError, TextLines};
use rusqlite::Connection;

use super::{IMPORT_LINES_MAX, Imported, Record, RecordError, derive, marks};
use crate::store::resets::ResetChanges;
use crate::store::tally::ImportTally;
use crate::store::transfer::{
    FORMAT_ADVICE, LINE_BYTES_MAX, RecordLine, SPLIT_ADVICE, SavedLines, restored_designs,
};
use crate::store::{ParsedExport, export_lines, plans};

impl Record {
    /// Writes all attempts, plans and resets to `out`, each group oldest first. Returns the number of lines written.
    ///
    /// # Errors
    /// Returns [`RecordError::NotExported`] if writing to `out` fails, or another [`RecordError`] if the database can't
    /// be read.
    pub fn export(&self, out: &mut dyn Write) -> Result<u64, RecordError> {
        let mut lines = 0;
        for text in export_lines(self)? {
            writeln!(out, "{text}").map_err(RecordError::NotExported)?;
            lines += 1;
        }
        out.flush().map_err(RecordError::NotExported)?;
        Ok(lines)
    }

    /// Atomically imports the output of [`Record::export`] or of `kvorum progress export`. No answer stops counting, as
    /// [`StudyStore::merge`](crate::StudyStore::merge) explains.
    ///
    /// # Errors
    /// Returns [`RecordError::Transfer`] with the number of the first invalid line, or another error if the write
    /// fails. In both cases, nothing is imported.
    pub fn import(&self, lines: &mut dyn BufRead) -> Result<Imported, RecordError> {
        self.merge_lines_atomically(&self.parse_export_lines(lines)?)
    }

    /// Merges numbered lines into the database, or none of them if one violates a constraint.
    pub(super) fn merge_lines_atomically(
        &self,
        export: &ParsedExport,
    ) -> Result<Imported, RecordError> {
        self.merge_lines(export, |number, broken| {
            Err(self.transfer_error(format!("line {number}: {broken}")))
        })
    }

    /// Merges numbered lines into the database in one transaction. If a line violates a constraint, `refused` decides
    /// whether to skip it or abort.
    pub(super) fn merge_lines(
        &self,
        export: &ParsedExport,
        refused: impl Fn(u64, rusqlite::Error) -> Result<(), RecordError>,
    ) -> Result<Imported, RecordError> {
        // Read the existing rows inside the write transaction, so that another process can't add a duplicate in
        // between.
        self.in_write_transaction(|transaction| {
            let mut saved = SavedLines::from_store(self)?;
            let designs = restored_designs(self, export)?;
            let resets = ResetChanges::for_import(self, export)?;
            let plan_notes = plans::notes_for_import(self, export)?;
            let mut tally = ImportTally::default();
            for (number, line) in export.lines.iter().filter(|it| resets.takes(&it.1)) {
                let is_new = saved.insert(line);
                let taken = match line {
                    _ if !is_new => Ok(()),
                    RecordLine::Attempt(attempt) => {
                        super::insert_attempt(transaction, attempt).map(drop)
                    }
                    RecordLine::Plan(plan) => marks::insert_plan(transaction, plan),
                    RecordLine::Reset(reset) => marks::insert_reset(transaction, reset),
                };
                match taken.map_err(|source| self.wrap_error(source)) {
                    Ok(()) => tally.count(line, is_new),
                    Err(RecordError::Refused { source, .. }) => refused(*number, source)?,
                    Err(other) => return Err(other),
                }
            }
            let failed = |source| self.wrap_error(source);
            for entry in designs.iter().chain(&resets.notes).chain(&plan_notes) {
                match super::insert_attempt(transaction, entry).map_err(failed) {
                    // The line that it is about was rejected for the same reason, and has been reported.
                    Ok(_) | Err(RecordError::Refused { .. }) => {}
                    Err(other) => return Err(other),
                }
            }
            for reset in &resets.undone {
                marks::undo_reset(transaction, reset).map_err(failed)?;
            }
            mark_merged_and_rebuild(transaction).map_err(failed)?;
            Ok(tally.finish(&resets))
        })
    }

    pub(super) fn parse_export_lines(
        &self,
        lines: &mut dyn BufRead,
    ) -> Result<ParsedExport, RecordError> {
        let mut lines = TextLines::new(lines);
        let mut export = ParsedExport::default();
        let mut number = 0;
        loop {
            number += 1;
            let line = match lines.next_line(LINE_BYTES_MAX) {
                Ok(Some(line)) => line,
                Ok(None) => break,
                Err(error @ TextError::TooLong { .. }) => {
                    return Err(
                        self.transfer_error(format!("line {number} is {error}; {FORMAT_ADVICE}"))
                    );
                }
                Err(error) => return Err(self.transfer_error(error.to_string())),
            };
            if line.trim().is_empty() {
                continue;
            }
            let read = export.read_line(number, &line);
            let read = read.map_err(|what| self.transfer_error(what))?;
            if export.lines.len() == IMPORT_LINES_MAX {
                let what = format!("more than {IMPORT_LINES_MAX} lines: {SPLIT_ADVICE}");
                return Err(self.transfer_error(what));
            }
            export.lines.extend(read.map(|it| (number, it)));
        }
        let length = export.check_length();
        length.map_err(|cut| self.transfer_error(cut.error))?;
        Ok(export)
    }

    fn transfer_error(&self, what: String) -> RecordError {
        RecordError::Transfer {
            path: self.path.clone(),
            what,
        }
    }
}

/// Marks all existing answers as merged and rebuilds the derived tables. Merged answers are replayed in timestamp order
/// instead of insertion order.
fn mark_merged_and_rebuild(connection: &Connection) -> rusqlite::Result<()> {
    connection.execute(
        "INSERT OR IGNORE INTO merge_mark SELECT max(id) FROM attempt HAVING max(id) IS NOT NULL",
        [],
    )?;
    derive::rebuild_derived_tables(connection).map(drop)
}
