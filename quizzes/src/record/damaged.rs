//! Recovers from a corrupt progress database. The damaged files are moved aside intact, and the readable rows are
//! copied into a new database.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use rusqlite::Connection;

use super::home::{DatabaseLocation, LockPurpose, resolve_symlinks};
use super::inspect::{self, COMPANIONS, path_with_suffix};
use super::query::{ATTEMPT_COLUMNS, decode_attempt};
use super::{Record, RecordError, read_only};
use crate::store::ParsedExport;
use crate::store::transfer::RecordLine;

/// Salvage stops after this many consecutive unreadable row ids. One damaged interior page can make thousands of rows
/// unreachable.
const UNREADABLE_MAX: u64 = 10_000;

impl Record {
    /// Moves the damaged database at `path` and its WAL and journal files, unchanged, into a new folder next to it.
    /// Returns the new path, or `None` if another process already moved it. Concurrent writers wait, and then write to
    /// the replacement database.
    ///
    /// # Errors
    /// Returns [`RecordError::NotSetAside`] if the move fails, in which case the database stays in place. Returns
    /// another error if the file has a problem other than corruption.
    pub fn set_aside(path: &Path) -> Result<Option<PathBuf>, RecordError> {
        let path = resolve_symlinks(path);
        let home = DatabaseLocation::for_database(&path);
        let _alone = home.lock(LockPurpose::Move)?;
        match inspect::open_and_validate(&path) {
            Ok(_) => return Ok(None),
            Err(RecordError::Damaged { .. }) => {}
            Err(other) => return Err(other),
        }
        let name = path.file_name().unwrap_or(path.as_os_str());
        let mut number = 1;
        let folder = loop {
            let folder = path_with_suffix(&path, &format!(".damaged-{number}"));
            match fs::create_dir(&folder) {
                Ok(()) => break folder,
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
                Err(source) => return Err(set_aside_error(&path, folder, source)),
            }
        };
        // Put every file in the new folder before deleting any original, so that a crash can't lose one.
        for suffix in COMPANIONS.into_iter().chain([""]) {
            let (from, to) = (
                path_with_suffix(&path, suffix),
                path_with_suffix(&folder.join(name), suffix),
            );
            match link_or_copy(&from, &to) {
                Err(error) if suffix.is_empty() || error.kind() != io::ErrorKind::NotFound => {
                    return Err(set_aside_error(&path, folder, error));
                }
                _ => {}
            }
        }
        // Delete the WAL and journal before the main file. If they were left behind, SQLite would replay them into the
        // next database.
        for suffix in COMPANIONS.into_iter().chain([""]) {
            match fs::remove_file(path_with_suffix(&path, suffix)) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(set_aside_error(&path, folder, error));
                }
                _ => {}
            }
        }
        Ok(Some(folder.join(name)))
    }

    /// Imports every answer, plan, reset and draft that is still readable from the damaged database at `path`, without
    /// modifying it. Returns the number of answers recovered.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails, in which case nothing is imported.
    pub fn salvage(&self, path: &Path) -> Result<u64, RecordError> {
        let copy = read_only::copy_to_temporary_folder(path).map_err(|source| {
            RecordError::NotReadable {
                path: path.to_path_buf(),
                source,
            }
        })?;
        let connection = Connection::open(copy.path().join(read_only::COPY));
        let connection = connection.map_err(|source| self.wrap_error(source))?;
        // With `writable_schema`, SQLite also reads a truncated file.
        let opened = connection.pragma_update(None, "writable_schema", true);
        opened.map_err(|source| self.wrap_error(source))?;
        let damaged = Self::from_connection(connection, path);
        let readable = ParsedExport::from_own_log(damaged.readable_lines());
        // Skip rows that violate a constraint, because a corrupt row can look valid until it is inserted.
        let taken = self.merge_lines(&readable, |_, _| Ok(()))?;
        super::work::update_rows(self, || {
            let mut rows = super::work::read_rows(&damaged, "").unwrap_or_default();
            rows.extend(super::work::read_rows(self, "")?);
            Ok::<_, RecordError>(rows)
        })?;
        Ok(taken.answers)
    }

    fn readable_lines(&self) -> Vec<(u64, RecordLine)> {
        let mut lines = Vec::new();
        let (mut id, mut unreadable) = (0, 0);
        // A damaged file can't be migrated, and one of schema version 3 has no column for the missed points.
        let columns = match self
            .connection
            .borrow()
            .prepare("SELECT missed FROM attempt")
        {
            Ok(_) => ATTEMPT_COLUMNS.to_owned(),
            Err(_) => ATTEMPT_COLUMNS.replace("missed", "'[]'"),
        };
        let select = format!("SELECT {columns} FROM attempt WHERE id = :id");
        while unreadable < UNREADABLE_MAX {
            id += 1;
            let found = self.query_rows(&select, &[(":id", &id)], decode_attempt);
            match found.ok().and_then(|mut rows| rows.pop()) {
                Some(kept) => {
                    unreadable = 0;
                    lines.push((id, RecordLine::Attempt(kept.attempt)));
                }
                None => unreadable += 1,
            }
        }
        let plans = self
            .plans()
            .unwrap_or_default()
            .into_iter()
            .map(RecordLine::Plan);
        let resets = self.resets().unwrap_or_default();
        lines.extend(
            plans
                .chain(resets.into_iter().map(RecordLine::Reset))
                .map(|mark| (0, mark)),
        );
        lines
    }
}

/// Hard-links `from` to `to`, or copies and fsyncs it if linking fails. A hard link needs no disk space, and also
/// captures later writes from a process that still has the file open.
fn link_or_copy(from: &Path, to: &Path) -> io::Result<()> {
    match fs::hard_link(from, to) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            fs::copy(from, to)?;
            kvorum::vfs::sync_all(&fs::OpenOptions::new().read(true).open(to)?)
        }
        other => other,
    }
}

fn set_aside_error(path: &Path, to: PathBuf, source: io::Error) -> RecordError {
    RecordError::NotSetAside {
        path: path.to_path_buf(),
        to,
        source,
    }
}
