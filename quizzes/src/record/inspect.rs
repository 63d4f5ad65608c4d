//! Opens a file without modifying it, and checks that it is a healthy progress database.

use std::fs::{self, OpenOptions};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use rusqlite::Connection;
use rusqlite::config::DbConfig;

use super::migrate::{self, FileOrigin};
use super::{LOCK_WAIT, RecordError};

/// A database up to this size in bytes, or about 25,000 answers, is small enough to check in full at every start.
const CHECKED_WHOLE_BYTES_MAX: i64 = 4 * 1024 * 1024;

/// The number of bytes at the start of a corrupt file that are searched for signs of a progress database.
const LOOKED_AT_BYTES: u64 = 256 * 1024;

/// The suffixes of the files that SQLite creates next to a database: the WAL, its shared-memory index, and the rollback
/// journal.
pub(super) const COMPANIONS: [&str; 3] = ["-wal", "-shm", "-journal"];

/// Returns `path` with `suffix` appended to the file name.
pub(super) fn path_with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    PathBuf::from(name)
}

/// Returns whether the database has a non-empty WAL, which may contain answers.
pub(super) fn has_nonempty_wal(path: &Path) -> bool {
    fs::metadata(path_with_suffix(path, "-wal")).is_ok_and(|log| log.len() > 0)
}

/// Opens and validates the database at `path`, creating an empty file if there is none. Validation doesn't modify the
/// file or its WAL.
///
/// # Errors
/// Returns a [`RecordError`] that explains why the file isn't a healthy progress database.
pub(super) fn open_and_validate(path: &Path) -> Result<Connection, RecordError> {
    let fail = |source| RecordError::from_sqlite(path, source);
    let damaged = |what: &str| {
        reclassify_foreign_file(RecordError::Damaged {
            path: path.to_path_buf(),
            what: what.to_owned(),
        })
    };
    let has_log = has_nonempty_wal(path);
    let was_empty = is_file_missing_or_empty(path);
    // Stop before opening the file, because SQLite deletes the WAL of a zero-length database.
    if has_log && was_empty {
        return Err(damaged(
            "it is empty, but its -wal file still contains data",
        ));
    }
    let connection = Connection::open(path).map_err(fail)?;
    connection.busy_timeout(LOCK_WAIT).map_err(fail)?;
    set_keep_wal_on_close(&connection, has_log).map_err(fail)?;
    validate_database(&connection, path)?;
    // SQLite treats a short text file or a file of zeros as an empty database, and would overwrite it.
    let pages: i64 = connection
        .pragma_query_value(None, "page_count", |row| row.get(0))
        .map_err(fail)?;
    if pages == 0 && !was_empty && !is_file_missing_or_empty(path) {
        return Err(damaged("it is not an SQLite database"));
    }
    set_keep_wal_on_close(&connection, false).map_err(fail)?;
    Ok(connection)
}

/// Returns whether the file at `path` is missing or has zero length.
fn is_file_missing_or_empty(path: &Path) -> bool {
    fs::metadata(path).map_or(true, |file| file.len() == 0)
}

/// Sets whether to leave the WAL untouched when the connection closes. By default, the last connection checkpoints the
/// WAL into the database, even a corrupt one, and then deletes whatever file is at the WAL's path.
pub(super) fn set_keep_wal_on_close(connection: &Connection, keep: bool) -> rusqlite::Result<()> {
    connection
        .set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, keep)
        .map(drop)
}

/// Returns an error unless the connection's file is empty or is a healthy progress database.
pub(super) fn validate_database(connection: &Connection, path: &Path) -> Result<(), RecordError> {
    check_schema_and_integrity(connection, path).map_err(reclassify_foreign_file)
}

fn check_schema_and_integrity(connection: &Connection, path: &Path) -> Result<(), RecordError> {
    let fail = |source| RecordError::from_sqlite(path, source);
    let path_owned = || path.to_path_buf();
    match migrate::classify_database(connection).map_err(fail)? {
        FileOrigin::Empty => return Ok(()),
        FileOrigin::Foreign => return Err(RecordError::Foreign { path: path_owned() }),
        FileOrigin::Newer(found) => {
            return Err(RecordError::Newer {
                path: path_owned(),
                found,
                known: migrate::VERSION,
            });
        }
        FileOrigin::Known => {}
    }
    for check in integrity_check_sql(connection).map_err(fail)? {
        run_integrity_check(connection, path, check)?;
    }
    Ok(())
}

/// Changes a `Damaged` error to `NotARecord` if the file was never a progress database, such as a text file or an
/// image.
fn reclassify_foreign_file(error: RecordError) -> RecordError {
    match error {
        RecordError::Damaged { path, .. } if !looks_like_progress_database(&path) => {
            RecordError::NotARecord { path }
        }
        other => other,
    }
}

/// Returns whether an unreadable file or its WAL looks like a progress database, because it has our application id or a
/// name from our schema. An empty or missing file also counts, because another process has just moved the database
/// away.
fn looks_like_progress_database(path: &Path) -> bool {
    is_file_missing_or_empty(path)
        || [path.to_path_buf(), path_with_suffix(path, "-wal")]
            .iter()
            .any(|path| {
                let mut bytes = Vec::new();
                let file = OpenOptions::new().read(true).open(path);
                // Ignore read errors, and search whatever bytes were read.
                drop(file.and_then(|file| file.take(LOOKED_AT_BYTES).read_to_end(&mut bytes)));
                let has = |part: &[u8]| bytes.windows(part.len()).any(|window| window == part);
                let mark = migrate::APPLICATION_ID.to_be_bytes();
                bytes.starts_with(b"SQLite format 3\0") && bytes.get(68..72) == Some(&mark[4..])
                    || has(b"attempt_never_changes")
            })
}

/// Returns the integrity checks to run at startup. A small database is checked in full, and a large one only in the
/// tables that a session reads. The rest is covered by [`super::Record::check`], and by SQLite as it reads each page.
fn integrity_check_sql(connection: &Connection) -> rusqlite::Result<&'static [&'static str]> {
    const ALL: &[&str] = &["PRAGMA quick_check(1)"];
    const READ_AT_ONCE: &[&str] = &[
        "PRAGMA quick_check('derived_item')",
        "PRAGMA quick_check('derived_rating')",
        "PRAGMA quick_check('derived_state')",
        "PRAGMA quick_check('plan')",
    ];
    let number =
        |pragma: &str| connection.pragma_query_value(None, pragma, |row| row.get::<_, i64>(0));
    let bytes = number("page_count")?.saturating_mul(number("page_size")?);
    let is_long = bytes > CHECKED_WHOLE_BYTES_MAX && migrate::is_schema_current(connection)?;
    Ok(if is_long { READ_AT_ONCE } else { ALL })
}

/// Runs an SQLite integrity check, and returns a `Damaged` error if it finds corruption. `check` is the SQL statement
/// to run, such as `PRAGMA quick_check(1)`.
pub(super) fn run_integrity_check(
    connection: &Connection,
    path: &Path,
    check: &str,
) -> Result<(), RecordError> {
    let verdict: String = connection
        .query_row(check, [], |row| row.get(0))
        .map_err(|source| RecordError::from_sqlite(path, source))?;
    if verdict != "ok" {
        return Err(RecordError::Damaged {
            path: path.to_path_buf(),
            what: format!("it is damaged ({})", verdict.replace('\n', " ")),
        });
    }
    Ok(())
}
