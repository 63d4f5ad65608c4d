//! Opens the progress database without write access, for example from a read-only disk, a backup or another user's
//! account.

use std::fs;
use std::io;
use std::path::Path;

use rusqlite::Connection;
use tempfile::TempDir;

use super::home::{DatabaseLocation, LockPurpose};
use super::inspect::{COMPANIONS, path_with_suffix};
use super::{Record, RecordError, home, migrate};

/// The file name of the database copy inside its temporary folder.
pub(super) const COPY: &str = "record.sqlite";

impl Record {
    /// Opens the database at `path` for reading. An older schema is migrated, in a temporary copy if the file isn't
    /// writable. If the file doesn't exist, returns an empty in-memory database without creating a file.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the file can't be read or isn't a healthy progress database.
    pub fn open_to_read(path: &Path) -> Result<Self, RecordError> {
        let path = home::resolve_symlinks(path);
        let home = DatabaseLocation::for_database(&path);
        let _held = home.lock(LockPurpose::Use)?;
        if matches!(path.try_exists(), Ok(false)) {
            return open_empty_in_memory(&path);
        }
        match Self::open_without_write_check(&path) {
            Err(RecordError::NotWritable { .. }) => open_temporary_copy(&path),
            other => other,
        }
    }
}

/// Returns an empty in-memory database. It rejects writes, because they would be lost.
fn open_empty_in_memory(path: &Path) -> Result<Record, RecordError> {
    let fail = |source| RecordError::from_sqlite(path, source);
    let mut connection = Connection::open_in_memory().map_err(fail)?;
    migrate::migrate_to_latest(&mut connection).map_err(fail)?;
    connection
        .pragma_update(None, "query_only", true)
        .map_err(fail)?;
    Ok(Record::from_connection(connection, path))
}

/// Opens a temporary copy of a read-only database. SQLite may have to write before it can read, to build the WAL index,
/// recover from a crash or migrate the schema.
fn open_temporary_copy(path: &Path) -> Result<Record, RecordError> {
    let folder = copy_to_temporary_folder(path).map_err(|source| RecordError::NotReadable {
        path: path.to_path_buf(),
        source,
    })?;
    let opened = Record::open_without_write_check(&folder.path().join(COPY))
        .map_err(|error| error.with_path(path))?;
    let fail = |source| RecordError::from_sqlite(path, source);
    let read_only = opened
        .connection
        .borrow()
        .pragma_update(None, "query_only", true);
    read_only.map_err(fail)?;
    Ok(Record {
        copy: Some(folder),
        lacks_log: opened.lacks_log,
        ..Record::from_connection(opened.connection.into_inner(), path)
    })
}

/// Copies a database and its WAL and journal files into a temporary folder, which is deleted when the result is
/// dropped.
pub(super) fn copy_to_temporary_folder(path: &Path) -> io::Result<TempDir> {
    let folder = tempfile::Builder::new()
        .prefix("kvorum-record-")
        .tempdir()?;
    let copy = folder.path().join(COPY);
    for suffix in COMPANIONS.into_iter().chain([""]) {
        match make_writable_copy(
            &path_with_suffix(path, suffix),
            &path_with_suffix(&copy, suffix),
        ) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && !suffix.is_empty() => {}
            other => other?,
        }
    }
    Ok(folder)
}

fn make_writable_copy(from: &Path, to: &Path) -> io::Result<()> {
    let mut source = fs::OpenOptions::new().read(true).open(from)?;
    let mut target = fs::OpenOptions::new()
        .write(true)
        .create_new(true)
        .open(to)?;
    io::copy(&mut source, &mut target).map(drop)
}
