//! What becomes of a damaged record: it is moved out of the way, whole, and stays; and what can still be read in it goes
//! into the next one.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use rusqlite::Connection;

use super::home::{Home, LockPurpose, resolved};
use super::inspect::{self, COMPANIONS, beside};
use super::query::{ATTEMPT_COLUMNS, kept};
use super::transfer::RecordLine;
use super::{Record, RecordError, read_only};

/// Answers in a row that cannot be read before the search for later ones ends: a damaged page that points to
/// others takes some thousands along.
const UNREADABLE_MAX: u64 = 10_000;

impl Record {
    /// Moves the damaged record at `path` with its companions, as they are, into a new folder beside it, and
    /// returns where it is; nothing where another process was quicker. Answers that come meanwhile wait, and go
    /// into the record that comes next.
    ///
    /// # Errors
    /// [`RecordError::NotSetAside`]; then the record is where it was. Any other that says that the file is no
    /// damaged record.
    pub fn set_aside(path: &Path) -> Result<Option<PathBuf>, RecordError> {
        let path = resolved(path);
        let home = Home::of(&path);
        let _alone = home.hold(LockPurpose::Move)?;
        match inspect::open(&path) {
            Ok(_) => return Ok(None),
            Err(RecordError::Damaged { .. }) => {}
            Err(other) => return Err(other),
        }
        let name = path.file_name().unwrap_or(path.as_os_str());
        let mut number = 1;
        let folder = loop {
            let folder = beside(&path, &format!(".damaged-{number}"));
            match fs::create_dir(&folder) {
                Ok(()) => break folder,
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
                Err(source) => return Err(not_set_aside(&path, folder, source)),
            }
        };
        // The folder has everything before anything goes from where it was, however this ends.
        for suffix in COMPANIONS.into_iter().chain([""]) {
            let (from, to) = (beside(&path, suffix), beside(&folder.join(name), suffix));
            match keep(&from, &to) {
                Err(error) if suffix.is_empty() || error.kind() != io::ErrorKind::NotFound => {
                    return Err(not_set_aside(&path, folder, error));
                }
                _ => {}
            }
        }
        // The companions go first: left alone, they would be read into the record that comes next.
        for suffix in COMPANIONS.into_iter().chain([""]) {
            match fs::remove_file(beside(&path, suffix)) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(not_set_aside(&path, folder, error));
                }
                _ => {}
            }
        }
        Ok(Some(folder.join(name)))
    }

    /// Takes in every answer, plan and reset that can still be read in the damaged record at `path`, which stays as
    /// it is. Returns the number of answers.
    ///
    /// # Errors
    /// Any [`RecordError`] of a write; then nothing was taken in.
    pub fn salvage(&self, path: &Path) -> Result<u64, RecordError> {
        let copy = read_only::copy_of(path).map_err(|source| RecordError::NotReadable {
            path: path.to_path_buf(),
            source,
        })?;
        let connection = Connection::open(copy.path().join(read_only::COPY));
        let connection = connection.map_err(|source| self.failed(source))?;
        // With it, SQLite also reads a file that lacks its end.
        let opened = connection.pragma_update(None, "writable_schema", true);
        opened.map_err(|source| self.failed(source))?;
        let damaged = Self::of(connection, path);
        let readable = damaged.readable();
        // Half an answer may look like a whole one, until it breaks a rule.
        let taken = self.take(&readable, |_, _| Ok(()))?;
        Ok(taken.answers)
    }

    fn readable(&self) -> Vec<(u64, RecordLine)> {
        let mut lines = Vec::new();
        let (mut id, mut unreadable) = (0, 0);
        let select = format!("SELECT {ATTEMPT_COLUMNS} FROM attempt WHERE id = :id");
        while unreadable < UNREADABLE_MAX {
            id += 1;
            let found = self.rows(&select, &[(":id", &id)], kept);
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

/// A second name for the file takes no room, and what a program still writes to the file arrives there too.
fn keep(from: &Path, to: &Path) -> io::Result<()> {
    match fs::hard_link(from, to) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            fs::copy(from, to)?;
            kvorum::vfs::sync_all(&fs::OpenOptions::new().read(true).open(to)?)
        }
        other => other,
    }
}

fn not_set_aside(path: &Path, to: PathBuf, source: io::Error) -> RecordError {
    RecordError::NotSetAside {
        path: path.to_path_buf(),
        to,
        source,
    }
}
