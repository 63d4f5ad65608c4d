//! `kvorum progress check` and `rebuild`: maintenance commands for the progress database.

use std::io::Write as _;
use std::path::Path;

use crate::console::numbers::count_with_noun;
use crate::console::terminal::{Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::study::record;

/// Checks the progress database for corruption.
///
/// # Errors
/// Returns [`Stop::Environment`] if the database can't be used.
pub(crate) fn check_database(
    json: bool,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let path = record::existing_path(db)?.display().to_string();
    let record = record::open_to_read(db, terminal)?;
    record.check().map_err(record::database_error)?;
    let answers = record.count().map_err(record::database_error)?;
    if json {
        terminal.print_json(&serde_json::json!({
            "path": path,
            "answers": answers,
            "wal_missing": record.may_be_missing_wal(),
        }))?;
        return Ok(Exit::Done);
    }
    let answers = count_with_noun(answers, "answer");
    writeln!(terminal, "{}: healthy, {answers}", printable(&path))?;
    if record.may_be_missing_wal() {
        writeln!(
            terminal,
            "If you copied this database while a quiz was running, its latest answers are\nmissing. They \
             are in the file ending in -wal next to the original. Copy both."
        )?;
    }
    Ok(Exit::Done)
}

/// Rebuilds the derived tables of the progress database from the saved answers.
///
/// # Errors
/// Returns [`Stop::Environment`] if the database can't be used.
pub(crate) fn rebuild_database(db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let path = record::existing_path(db)?.display().to_string();
    let mut record = record::open(db, terminal)?;
    let answers = record.rebuild().map_err(record::database_error)?;
    let answers = count_with_noun(answers, "answer");
    writeln!(terminal, "{}: rebuilt from {answers}", printable(&path))?;
    Ok(Exit::Done)
}
