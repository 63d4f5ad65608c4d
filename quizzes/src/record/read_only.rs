//! A record for whoever only reads it: on a read-only disk, from a backup, as another user.

use std::fs;
use std::io;
use std::path::Path;

use rusqlite::Connection;
use tempfile::TempDir;

use super::home::{Home, LockPurpose};
use super::inspect::{COMPANIONS, beside};
use super::{Record, RecordError, home, migrate};

/// The name of a copied record in its folder.
pub(super) const COPY: &str = "record.sqlite";

impl Record {
    /// Opens the record at `path` to read it. One that an earlier release wrote is brought up to date; where it may
    /// not be written, in a copy. Where there is none, an empty one stands in, and no file is made.
    ///
    /// # Errors
    /// Any [`RecordError`].
    pub fn open_to_read(path: &Path) -> Result<Self, RecordError> {
        let path = home::resolved(path);
        let home = Home::of(&path);
        let _held = home.hold(LockPurpose::Use)?;
        if matches!(path.try_exists(), Ok(false)) {
            return stand_in(&path);
        }
        match Self::look(&path) {
            Err(RecordError::NotWritable { .. }) => copied(&path),
            other => other,
        }
    }
}

/// A record without answers that refuses to keep any: it would forget them.
fn stand_in(path: &Path) -> Result<Record, RecordError> {
    let fail = |source| RecordError::from_sqlite(path, source);
    let mut connection = Connection::open_in_memory().map_err(fail)?;
    migrate::climb(&mut connection).map_err(fail)?;
    connection
        .pragma_update(None, "query_only", true)
        .map_err(fail)?;
    Ok(Record::of(connection, path))
}

/// What SQLite has to write before it can read, it writes in a copy: the index of a log, what a kill left half
/// done, an older schema.
fn copied(path: &Path) -> Result<Record, RecordError> {
    let folder = copy_of(path).map_err(|source| RecordError::NotReadable {
        path: path.to_path_buf(),
        source,
    })?;
    let opened = Record::look(&folder.path().join(COPY)).map_err(|error| error.about(path))?;
    let fail = |source| RecordError::from_sqlite(path, source);
    let read_only = opened
        .connection
        .borrow()
        .pragma_update(None, "query_only", true);
    read_only.map_err(fail)?;
    Ok(Record {
        copy: Some(folder),
        lacks_log: opened.lacks_log,
        ..Record::of(opened.connection.into_inner(), path)
    })
}

/// A copy of a record and its companions, gone with the value that is returned.
pub(super) fn copy_of(path: &Path) -> io::Result<TempDir> {
    let folder = tempfile::Builder::new()
        .prefix("kvorum-record-")
        .tempdir()?;
    let copy = folder.path().join(COPY);
    for suffix in COMPANIONS.into_iter().chain([""]) {
        match writable_copy(&beside(path, suffix), &beside(&copy, suffix)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && !suffix.is_empty() => {}
            other => other?,
        }
    }
    Ok(folder)
}

fn writable_copy(from: &Path, to: &Path) -> io::Result<()> {
    let mut source = fs::OpenOptions::new().read(true).open(from)?;
    let mut target = fs::OpenOptions::new()
        .write(true)
        .create_new(true)
        .open(to)?;
    io::copy(&mut source, &mut target).map(drop)
}
