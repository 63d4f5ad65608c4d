//! The learner's progress database, a single SQLite file with an append-only table of answers.
//!
//! Each answer is committed and fsynced before [`Record::append`] returns. The same transaction updates the derived
//! tables, which track how well each item is remembered, the ability in each lesson, and what is due for review.
//! [`Record::rebuild`] can recompute those tables from the answers at any time.
//!
//! Between transactions the file is self-contained, so a plain copy is a valid backup. A file that can't be understood
//! is never written to. The error explains the problem, and [`Record::set_aside`] moves a corrupt database out of the
//! way.

mod attempt;
mod damaged;
mod derive;
mod home;
mod inspect;
mod marks;
mod migrate;
mod query;
mod read_only;
mod transfer;
pub(crate) mod work;

use std::cell::RefCell;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, ErrorCode, Transaction, TransactionBehavior, params};
use tempfile::TempDir;

pub use crate::attempt::{ANSWER_CHARS_MAX, Attempt, AttemptKind, StoredAttempt};
pub use crate::store::{
    AT_MS_MAX, AttemptFilter, Calibration, DayCount, IMPORT_LINES_MAX, Imported, InterviewPlan,
    LessonCount, MisconceptionCount, PLAN_MINUTES_MAX, RecordError, Reset,
};
pub use home::default_path;

use home::{DatabaseLocation, LockPurpose};

/// The timeout for acquiring a lock that another process holds. Saving an answer is one short transaction, so reaching
/// this timeout means that something is stuck.
const LOCK_WAIT: Duration = Duration::from_secs(5);

/// The retry interval for the folder lock, which SQLite's busy timeout doesn't cover.
const LOCK_PAUSE: Duration = Duration::from_millis(10);

/// An open connection to the learner's progress database.
#[derive(Debug)]
pub struct Record {
    connection: RefCell<Connection>,
    path: PathBuf,
    home: DatabaseLocation,
    lacks_log: bool,
    /// The folder of the temporary copy that is open in place of a read-only original. The copy is deleted on drop.
    copy: Option<TempDir>,
}

impl Record {
    /// Opens the database at `path` for writing, creating or migrating it if necessary.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the file can't be used. A file that is corrupt, belongs to another program or comes
    /// from a newer release is left unchanged.
    pub fn open(path: &Path) -> Result<Self, RecordError> {
        let path = home::resolve_symlinks(path);
        let home = DatabaseLocation::for_database(&path);
        let _held = home.lock(LockPurpose::Use)?;
        let record = Self::open_without_write_check(&path)?;
        record.check_writable()?;
        Ok(record)
    }

    /// Opens the database at `path` without checking for write access. It writes only if the schema or the derived
    /// tables are out of date.
    fn open_without_write_check(path: &Path) -> Result<Self, RecordError> {
        create_parent_folder(path)?;
        let has_log = inspect::has_nonempty_wal(path);
        let mut connection = inspect::open_and_validate(path)?;
        prepare_connection(&mut connection)
            .map_err(|source| RecordError::from_sqlite(path, source))?;
        let mut record = Self::from_connection(connection, path);
        record.lacks_log = !has_log && record.is_in_wal_mode()?;
        Ok(record)
    }

    fn from_connection(connection: Connection, path: &Path) -> Self {
        Self {
            connection: RefCell::new(connection),
            path: path.to_path_buf(),
            home: DatabaseLocation::for_database(path),
            lacks_log: false,
            copy: None,
        }
    }

    /// Returns the path of the database file.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns whether this file may be a copy that is missing its latest answers. Releases up to 0.1.0 kept those
    /// answers in a separate WAL file while a quiz was open. This returns true if such a release last wrote the
    /// database and no WAL is present.
    #[must_use]
    pub fn may_be_missing_wal(&self) -> bool {
        self.lacks_log
    }

    /// Runs a full integrity check of every page and index.
    ///
    /// # Errors
    /// Returns [`RecordError::Damaged`] with the first problem found.
    pub fn check(&self) -> Result<(), RecordError> {
        let check = "PRAGMA integrity_check(1)";
        self.with_connection(|connection| {
            inspect::run_integrity_check(connection, &self.path, check)
        })
    }

    /// Saves an answer durably and returns its id. Once this returns, the answer survives a crash or a power failure.
    ///
    /// If a new answer's timestamp isn't after its lesson's latest reset, it is moved to just after the reset. An attempt
    /// with the same timestamp, item and seed as an earlier one is a regrade. Both rows are kept, and the later one
    /// counts.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails. This answer then isn't saved, but earlier answers are unaffected.
    pub fn append(&self, attempt: &Attempt) -> Result<i64, RecordError> {
        self.in_write_transaction(|transaction| {
            save_attempt(transaction, attempt).map_err(|source| self.wrap_error(source))
        })
    }

    fn wrap_error(&self, source: rusqlite::Error) -> RecordError {
        RecordError::from_sqlite(&self.path, source)
    }

    /// Runs `action` in one write transaction. If the database file was moved away after it was opened, this first
    /// reconnects to the file that is now at the path.
    fn in_write_transaction<T>(
        &self,
        action: impl FnOnce(&Connection) -> Result<T, RecordError>,
    ) -> Result<T, RecordError> {
        let _held = self.home.lock(LockPurpose::Use)?;
        if self.home.is_file_moved_or_replaced() {
            self.reconnect()?;
        }
        let connection = self.connection.borrow();
        leave_wal_mode(&connection).map_err(|source| self.wrap_error(source))?;
        let transaction = Transaction::new_unchecked(&connection, TransactionBehavior::Immediate)
            .map_err(|source| self.wrap_error(source))?;
        let done = action(&transaction)?;
        transaction
            .commit()
            .map_err(|source| self.wrap_error(source))?;
        Ok(done)
    }

    /// Runs `look` on the database that is now at the path. If the file was moved away and hasn't been replaced, reads
    /// the moved file instead.
    fn with_connection<T>(
        &self,
        look: impl FnOnce(&Connection) -> Result<T, RecordError>,
    ) -> Result<T, RecordError> {
        // No lock is needed for a private copy, or inside a write transaction, which already holds the folder lock.
        if self.copy.is_some() || !self.connection.borrow().is_autocommit() {
            return look(&self.connection.borrow());
        }
        let mut _held = self.home.lock(LockPurpose::Use)?;
        if self.home.is_file_missing() {
            drop(_held);
            _held = self.home.lock(LockPurpose::ReadMoved)?;
        }
        if self.home.is_file_replaced() {
            self.reconnect()?;
        }
        look(&self.connection.borrow())
    }

    /// Replaces the connection with one to the file that is now at the database's path.
    fn reconnect(&self) -> Result<(), RecordError> {
        let next = Self::open_without_write_check(&self.path)?;
        // Stop the old connection from checkpointing on close, because the WAL at its path now belongs to the new file.
        inspect::set_keep_wal_on_close(&self.connection.borrow(), true)
            .map_err(|source| self.wrap_error(source))?;
        self.connection.swap(&next.connection);
        self.home.remember_file_identity();
        Ok(())
    }

    /// Starts a write and rolls it back, so that missing write permission is reported before the first answer.
    fn check_writable(&self) -> Result<(), RecordError> {
        let connection = self.connection.borrow();
        let tried = Transaction::new_unchecked(&connection, TransactionBehavior::Immediate)
            .and_then(|transaction| {
                transaction.pragma_update(None, "user_version", migrate::VERSION)?;
                transaction.rollback()
            });
        tried.map_err(|source| self.wrap_error(source))
    }

    fn is_in_wal_mode(&self) -> Result<bool, RecordError> {
        is_in_wal_mode(&self.connection.borrow()).map_err(|source| self.wrap_error(source))
    }
}

fn save_attempt(transaction: &Connection, attempt: &Attempt) -> rusqlite::Result<i64> {
    let current = derive::are_derived_tables_current(transaction)?;
    let mut reset = derive::last_reset_time(transaction, attempt.lesson)?;
    // An imported answer can count although it is older than a reset, and its regrade must keep its time.
    if reset >= Some(attempt.at_ms)
        && derive::attempt_exists(transaction, attempt)?
        && derive::read_log(transaction)?.1.counts(attempt)
    {
        reset = None;
    }
    let mut attempt = Attempt {
        at_ms: reset.map_or(attempt.at_ms, |reset| {
            attempt.at_ms.max(reset.saturating_add(1))
        }),
        ..attempt.clone()
    };
    let is_marked_again = derive::attempt_exists(transaction, &attempt)?;
    if !is_marked_again {
        attempt.forecast = derive::predict_correctness(transaction, &attempt)?;
    }
    let id = insert_attempt(transaction, &attempt)?;
    if current && !is_marked_again && reset < Some(attempt.at_ms) {
        derive::apply_attempt(transaction, &attempt)?;
        derive::mark_up_to_date(transaction)?;
    } else {
        derive::rebuild_derived_tables(transaction)?;
    }
    Ok(id)
}

/// Inserts a row into `attempt` and returns its id. The caller must update the derived tables.
fn insert_attempt(connection: &Connection, attempt: &Attempt) -> rusqlite::Result<i64> {
    let answer: String = attempt.answer.chars().take(ANSWER_CHARS_MAX).collect();
    let misconceptions = serde_json::Value::from(attempt.misconceptions.clone()).to_string();
    let missed = serde_json::Value::from(attempt.missed.clone()).to_string();
    connection
        .prepare_cached(
            "INSERT INTO attempt (at_ms, kind, item, revision, lesson, seed, answer, is_right,
                                  elapsed_ms, hints, confidence, misconceptions,
                                  difficulty, guess, forecast, exam, missed)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17)",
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
            missed,
        ])
}

fn create_parent_folder(path: &Path) -> Result<(), RecordError> {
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

/// Sets the connection's durability options, migrates the schema, and brings the derived tables up to date.
fn prepare_connection(connection: &mut Connection) -> rusqlite::Result<()> {
    // `EXTRA` also fsyncs the folder after deleting the journal. Otherwise, a power failure could restore the journal
    // and roll back the last answer.
    connection.pragma_update(None, "synchronous", "extra")?;
    // On macOS, a plain fsync doesn't flush the drive's cache. This pragma has no effect on other systems.
    connection.pragma_update(None, "fullfsync", true)?;
    connection.pragma_update(None, "foreign_keys", true)?;
    // This makes the implicit delete in `INSERT OR REPLACE` fire the triggers that forbid deletes.
    connection.pragma_update(None, "recursive_triggers", true)?;
    // Without these, SQLite allocates 64 KiB for the journal of each insert, and plans some cached queries again for
    // every new parameter.
    connection.pragma_update(None, "temp_store", "memory")?;
    connection.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
    migrate::migrate_to_latest(connection)?;
    derive::rebuild_if_stale(connection)
}

fn is_in_wal_mode(connection: &Connection) -> rusqlite::Result<bool> {
    let mode: String = connection.pragma_query_value(None, "journal_mode", |row| row.get(0))?;
    Ok(mode == "wal")
}

/// Switches a database from WAL mode to a rollback journal. Earlier releases used WAL mode, in which a copy of the main
/// file misses the latest answers.
///
/// The switch is impossible while another process has the database open. In that case, every commit is checkpointed
/// immediately instead.
fn leave_wal_mode(connection: &Connection) -> rusqlite::Result<()> {
    if !is_in_wal_mode(connection)? {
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
