//! Locates and opens the progress database (`Record`), and converts its errors for the command line.

use std::io;
use std::path::{Path, PathBuf};

use kvorum_course::exercise::Workshop;
use kvorum_course::work::{LearnerWork, WorkError};
use kvorum_quiz::{AttemptKind, Bank, QuizError, Record, RecordError, default_path};

use crate::console::numbers::count_with_noun;
use crate::console::terminal::Terminal;
use crate::exit::Stop;

/// Returns the path of the progress database: the value of `--db` or `KVORUM_DB`, or the default location.
///
/// # Errors
/// Returns [`Stop::Environment`] if the default is needed and the home folder is unknown.
pub fn path(db: Option<&Path>) -> Result<PathBuf, Stop> {
    match db {
        Some(named) => Ok(named.to_path_buf()),
        None => default_path().map_err(database_error),
    }
}

/// Prepares `workshop` to record the result of an exercise or a hunt that the database no longer counts, for example
/// after `kvorum progress reset`.
///
/// # Errors
/// [`Stop::Environment`] if the database's path is unknown.
pub fn reconcile(
    db: Option<&Path>,
    workshop: &mut Workshop,
    item: &str,
    passed: bool,
) -> Result<(), Stop> {
    // A database that can't be read counts as empty here. Appending to it then reports the problem.
    let path = path(db)?;
    let read = || Record::open_to_read(&path)?.items(AttemptKind::Exercise);
    let recorded = path.exists().then(read).and_then(Result::ok);
    workshop.reconcile(item, recorded.unwrap_or_default().get(item), passed);
    Ok(())
}

/// Opens the progress database, creating it if necessary. A damaged database is moved aside unchanged, and its readable
/// answers are copied into a new one. It prints a note after a recovery, or if it creates the file that `db` names.
///
/// # Errors
/// Returns [`Stop::Environment`] if the file is locked, comes from a newer release, or isn't a progress database.
pub fn open(db: Option<&Path>, terminal: &mut Terminal) -> Result<Record, Stop> {
    let path = path(db)?;
    if db.is_some() && is_missing(&path) {
        let path = path.display().to_string();
        terminal.note(&format!(
            "{path} does not exist, so Kvorum is creating a new progress database."
        ));
    }
    match Record::open(&path) {
        Err(RecordError::Damaged { what, .. }) => {
            let aside = Record::set_aside(&path).map_err(database_error)?;
            let record = Record::open(&path).map_err(database_error)?;
            if let Some(moved) = aside {
                let saved = record.salvage(&moved).unwrap_or(0);
                let saved = count_with_noun(saved, "answer");
                let folder = moved.parent().unwrap_or(&moved);
                let (path, folder) = (path.display().to_string(), folder.display().to_string());
                terminal.note(&format!(
                    "Your progress database {path} cannot be read: {what}. Kvorum moved it, unchanged, to {folder} \
                     and recovered {saved} into a new database. If you have an earlier export, restore it with \
                     `kvorum progress import`."
                ));
            }
            Ok(record)
        }
        other => other.map_err(database_error),
    }
}

/// Opens the progress database for reading, which works even if the file isn't writable. Prints a note if `db` names a
/// file that doesn't exist.
///
/// # Errors
/// Returns [`Stop::Environment`] if the database can't be read.
pub fn open_to_read(db: Option<&Path>, terminal: &mut Terminal) -> Result<Record, Stop> {
    let path = path(db)?;
    if db.is_some() && is_missing(&path) {
        terminal.note(&missing_database_message(&path));
    }
    Record::open_to_read(&path).map_err(database_error)
}

/// Runs `action` on the work that belongs to `record` and to the current folder.
pub(crate) fn with_work<T>(
    record: &Record,
    db: Option<&Path>,
    action: impl FnOnce(LearnerWork<'_>) -> Result<T, WorkError>,
) -> Result<T, Stop> {
    let (database, folder) = (&path(db)?, &std::env::current_dir().unwrap_or_default());
    action(LearnerWork {
        record,
        database,
        folder,
    })
    .map_err(|it| Stop::Environment(it.to_string()))
}

/// Returns the path of the progress database, for commands that require it to exist.
///
/// # Errors
/// Returns [`Stop::Usage`] if the database doesn't exist.
pub fn existing_path(db: Option<&Path>) -> Result<PathBuf, Stop> {
    let path = path(db)?;
    match is_missing(&path) {
        true => Err(Stop::Usage(missing_database_message(&path))),
        false => Ok(path),
    }
}

fn is_missing(path: &Path) -> bool {
    matches!(path.try_exists(), Ok(false))
}

fn missing_database_message(path: &Path) -> String {
    let path = path.display();
    format!(
        "there is no progress database at {path} yet; Kvorum creates it when it saves your first result"
    )
}

/// Returns the path of the file `name` in the progress database's folder, or `None` if that folder is unknown.
#[must_use]
pub fn sibling_path(db: Option<&Path>, name: &str) -> Option<PathBuf> {
    path(db).ok().map(|record| record.with_file_name(name))
}

/// Loads the built-in question bank.
///
/// # Errors
/// Returns [`Stop::Environment`] if the bank can't be parsed.
pub fn bank() -> Result<Bank, Stop> {
    kvorum_course::course_bank().map_err(|error| quiz_error(error.into()))
}

/// Converts a progress database error to an environment error. The message already tells the user what to do.
pub fn database_error(error: RecordError) -> Stop {
    Stop::Environment(error.to_string())
}

/// Converts a quiz error to the `Stop` with the matching exit code.
#[must_use]
pub fn quiz_error(error: QuizError) -> Stop {
    match error {
        QuizError::Terminal(error) if is_output_closed(&error) => Stop::ReaderGone,
        QuizError::NoQuestions { .. } | QuizError::NoPoll { .. } => Stop::Usage(error.to_string()),
        _ => Stop::Environment(error.to_string()),
    }
}

/// Returns whether the error means that the output pipe or the terminal was closed.
fn is_output_closed(error: &io::Error) -> bool {
    /// The error code `EIO`, which has the same value on every Unix.
    const CLOSED_TERMINAL: i32 = 5;
    error.kind() == io::ErrorKind::BrokenPipe
        || cfg!(unix) && error.raw_os_error() == Some(CLOSED_TERMINAL)
}
