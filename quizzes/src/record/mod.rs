//! The learner's record: one SQLite file, whose answers are only ever added to.
//!
//! In go answers, one at a time, each committed and synced before [`Record::append`] returns; out come the
//! answers again, and everything that follows from them: how well each item is remembered, the ability in
//! each lesson, what is due. Those tables are folded from the answers in the same transaction and can be
//! folded again at any time ([`Record::rebuild`]). Between two answers the file is whole by itself, so any copy
//! of it is a record too. A file that cannot be understood is never written to: the error says what it is, and
//! [`Record::set_aside`] moves a damaged record out of the way.

mod attempt;
mod damaged;
mod derive;
mod error;
mod home;
mod inspect;
mod marks;
mod migrate;
mod query;
mod read_only;
mod transfer;

use std::cell::RefCell;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::{Connection, ErrorCode, Transaction, TransactionBehavior, params};
use tempfile::TempDir;

pub use attempt::{
    ANSWER_CHARS_MAX, AT_MS_MAX, Attempt, AttemptFilter, AttemptKind, StoredAttempt,
};
pub use error::RecordError;
pub use home::default_path;
pub use marks::{InterviewPlan, PLAN_MINUTES_MAX, Reset};
pub use query::{Calibration, DayCount, LessonCount, MisconceptionCount};
pub use transfer::{IMPORT_LINES_MAX, Imported};

use home::{Home, LockPurpose};

/// How long a write waits for another process's write. One answer is one short transaction, so a wait
/// this long means that something is stuck.
const LOCK_WAIT: Duration = Duration::from_secs(5);

/// The pause between two tries where SQLite itself does not wait.
const LOCK_PAUSE: Duration = Duration::from_millis(10);

/// The learner's record, open.
#[derive(Debug)]
pub struct Record {
    connection: RefCell<Connection>,
    path: PathBuf,
    home: Home,
    lacks_log: bool,
    /// What is open instead of a file that may not be written; it goes with this value.
    copy: Option<TempDir>,
}

impl Record {
    /// Opens the record at `path`, makes it when there is none, and brings an older one up to date.
    ///
    /// # Errors
    /// Any [`RecordError`]. A file that is damaged, foreign or from a later release is left as it is.
    pub fn open(path: &Path) -> Result<Self, RecordError> {
        let path = home::resolved(path);
        let home = Home::of(&path);
        let _held = home.hold(LockPurpose::Use)?;
        let record = Self::look(&path)?;
        record.try_to_write()?;
        Ok(record)
    }

    /// Opens the record at `path`, and writes only what brings an older one up to date.
    fn look(path: &Path) -> Result<Self, RecordError> {
        make_folder(path)?;
        let has_log = inspect::has_log(path);
        let mut connection = inspect::open(path)?;
        settle(&mut connection).map_err(|source| RecordError::from_sqlite(path, source))?;
        let mut record = Self::of(connection, path);
        record.lacks_log = !has_log && record.expects_log()?;
        Ok(record)
    }

    fn of(connection: Connection, path: &Path) -> Self {
        Self {
            connection: RefCell::new(connection),
            path: path.to_path_buf(),
            home: Home::of(path),
            lacks_log: false,
            copy: None,
        }
    }

    /// The file.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Whether this may be a copy without its latest answers. Releases up to 0.1.0 kept those in a log beside the
    /// record while a quiz was open; this record was last written by one of them, and no log is there.
    #[must_use]
    pub fn lacks_log(&self) -> bool {
        self.lacks_log
    }

    /// Reads every page and every index of the file.
    ///
    /// # Errors
    /// [`RecordError::Damaged`] for the first thing that is not as it must be.
    pub fn check(&self) -> Result<(), RecordError> {
        let check = "PRAGMA integrity_check(1)";
        self.read(|connection| inspect::check_pages(connection, &self.path, check))
    }

    /// Keeps one answer. When this returns, the answer is on the disk: neither a kill nor a power cut
    /// takes it back. An answer that an earlier reset of its lesson would cover is dated just after it. One
    /// with the time, item and seed of an earlier one is that answer, marked again: both stay, and the later
    /// mark counts.
    ///
    /// # Errors
    /// Any [`RecordError`]: then this answer is not kept, and the earlier ones still are.
    pub fn append(&self, attempt: &Attempt) -> Result<i64, RecordError> {
        self.write(|transaction| keep(transaction, attempt).map_err(|source| self.failed(source)))
    }

    fn failed(&self, source: rusqlite::Error) -> RecordError {
        RecordError::from_sqlite(&self.path, source)
    }

    /// Writes in one transaction, whole or not at all, into the file that is at the record's path: where it was
    /// moved away since it was opened, that is another one.
    fn write<T>(
        &self,
        deed: impl FnOnce(&Connection) -> Result<T, RecordError>,
    ) -> Result<T, RecordError> {
        let _held = self.home.hold(LockPurpose::Use)?;
        if self.home.is_left() {
            self.follow()?;
        }
        let connection = self.connection.borrow();
        join_log(&connection).map_err(|source| self.failed(source))?;
        let transaction = Transaction::new_unchecked(&connection, TransactionBehavior::Immediate)
            .map_err(|source| self.failed(source))?;
        let done = deed(&transaction)?;
        transaction.commit().map_err(|source| self.failed(source))?;
        Ok(done)
    }

    /// Reads the file that is at the record's path or, while there is none, the one that was.
    fn read<T>(
        &self,
        look: impl FnOnce(&Connection) -> Result<T, RecordError>,
    ) -> Result<T, RecordError> {
        // Nobody moves a copy, and a write holds the folder already.
        if self.copy.is_some() || !self.connection.borrow().is_autocommit() {
            return look(&self.connection.borrow());
        }
        let mut _held = self.home.hold(LockPurpose::Use)?;
        if self.home.is_vacant() {
            drop(_held);
            _held = self.home.hold(LockPurpose::ReadMoved)?;
        }
        if self.home.is_replaced() {
            self.follow()?;
        }
        look(&self.connection.borrow())
    }

    /// Opens what is at the record's path now.
    fn follow(&self) -> Result<(), RecordError> {
        let next = Self::look(&self.path)?;
        // A log of the same name is no longer that of the file that is closed here.
        inspect::keep_log(&self.connection.borrow(), true).map_err(|source| self.failed(source))?;
        self.connection.swap(&next.connection);
        self.home.settle();
        Ok(())
    }

    /// Begins to write, and leaves it: so that who may not write learns it before the first answer.
    fn try_to_write(&self) -> Result<(), RecordError> {
        let connection = self.connection.borrow();
        let tried = Transaction::new_unchecked(&connection, TransactionBehavior::Immediate)
            .and_then(|transaction| {
                transaction.pragma_update(None, "user_version", migrate::VERSION)?;
                transaction.rollback()
            });
        tried.map_err(|source| self.failed(source))
    }

    fn expects_log(&self) -> Result<bool, RecordError> {
        expects_log(&self.connection.borrow()).map_err(|source| self.failed(source))
    }
}

fn keep(transaction: &Connection, attempt: &Attempt) -> rusqlite::Result<i64> {
    let current = derive::is_current(transaction)?;
    let reset = derive::last_reset(transaction, attempt.lesson)?;
    let mut attempt = Attempt {
        at_ms: reset.map_or(attempt.at_ms, |reset| {
            attempt.at_ms.max(reset.saturating_add(1))
        }),
        ..attempt.clone()
    };
    let is_marked_again = derive::is_there(transaction, &attempt)?;
    if !is_marked_again {
        attempt.forecast = derive::forecast(transaction, &attempt)?;
    }
    let id = insert(transaction, &attempt)?;
    if current && !is_marked_again {
        derive::fold(transaction, &attempt)?;
        derive::settled(transaction)?;
    } else {
        derive::rebuild(transaction)?;
    }
    Ok(id)
}

/// Adds a row; the tables that follow from it are the caller's to fold.
fn insert(connection: &Connection, attempt: &Attempt) -> rusqlite::Result<i64> {
    let answer: String = attempt.answer.chars().take(ANSWER_CHARS_MAX).collect();
    let misconceptions = serde_json::Value::from(attempt.misconceptions.clone()).to_string();
    connection
        .prepare_cached(
            "INSERT INTO attempt (at_ms, kind, item, revision, lesson, seed, answer, is_right,
                                  elapsed_ms, hints, confidence, misconceptions,
                                  difficulty, guess, forecast, exam)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16)",
        )?
        .insert(params![
            attempt.at_ms,
            attempt.kind.name(),
            attempt.item,
            attempt.revision,
            attempt.lesson,
            attempt.seed,
            answer,
            attempt.right,
            attempt.elapsed_ms,
            attempt.hints,
            attempt.confidence,
            misconceptions,
            attempt.challenge.map(|challenge| challenge.difficulty),
            attempt.challenge.map(|challenge| challenge.guess),
            attempt.forecast,
            attempt.exam,
        ])
}

fn make_folder(path: &Path) -> Result<(), RecordError> {
    if path.is_dir() || path.file_name().is_none() {
        return Err(RecordError::NotAFile {
            path: path.to_path_buf(),
        });
    }
    match path.parent() {
        Some(folder) if !folder.as_os_str().is_empty() => {
            fs::create_dir_all(folder).map_err(|source| RecordError::Folder {
                folder: folder.to_path_buf(),
                source,
            })
        }
        _ => Ok(()),
    }
}

/// Sets how the file is written, then climbs to this build's schema.
fn settle(connection: &mut Connection) -> rusqlite::Result<()> {
    // With less, a power cut may bring the journal of the last answer back, which takes the answer away.
    connection.pragma_update(None, "synchronous", "extra")?;
    // On macOS a plain fsync stops at the drive's cache. Elsewhere this changes nothing.
    connection.pragma_update(None, "fullfsync", true)?;
    connection.pragma_update(None, "foreign_keys", true)?;
    // With it, the delete that INSERT OR REPLACE does also meets the trigger that forbids deletes.
    connection.pragma_update(None, "recursive_triggers", true)?;
    migrate::climb(connection)?;
    derive::catch_up(connection)
}

fn expects_log(connection: &Connection) -> rusqlite::Result<bool> {
    let mode: String = connection.pragma_query_value(None, "journal_mode", |row| row.get(0))?;
    Ok(mode == "wal")
}

/// Earlier releases kept the latest answers in a log beside the record, which copies of it forget. Here log and
/// record become one file. While another process has the record open that cannot be; then every write goes on
/// from the log into the record at once.
fn join_log(connection: &Connection) -> rusqlite::Result<()> {
    if !expects_log(connection)? {
        return Ok(());
    }
    connection.pragma_update(None, "wal_autocheckpoint", 1)?;
    connection.busy_timeout(Duration::ZERO)?;
    let joined = connection.pragma_update_and_check(None, "journal_mode", "delete", |row| {
        row.get::<_, String>(0)
    });
    connection.busy_timeout(LOCK_WAIT)?;
    match joined {
        Err(refused) if refused.sqlite_error_code() != Some(ErrorCode::DatabaseBusy) => {
            Err(refused)
        }
        _ => Ok(()),
    }
}
