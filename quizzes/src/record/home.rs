//! Where the record's file is, and who may move it away.
//!
//! A damaged record is set aside while other processes may have it open. SQLite's locks do not help there: they go
//! with the file that is moved. And it finds a journal by its name: even to read the moved file would play the next record's
//! journal into it, and delete that. So whoever uses a record and whoever moves it meet at a lock on the folder, and
//! the former looks first whether the file that it has open is still the one at this path.

use std::cell::Cell;
use std::env;
use std::fs::{self, File, OpenOptions, TryLockError};
use std::path::{Path, PathBuf};

use super::{LOCK_PAUSE, LOCK_WAIT, RecordError};

/// The file name in the platform's data folder.
const FILE_NAME: &str = "record.sqlite";

/// The record's file when none is named: `KVORUM_DB`, or `record.sqlite` in the platform's data folder.
///
/// # Errors
/// [`RecordError::NoPlace`] where the platform knows no home folder.
pub fn default_path() -> Result<PathBuf, RecordError> {
    if let Some(named) = env::var_os("KVORUM_DB").filter(|named| !named.is_empty()) {
        return Ok(PathBuf::from(named));
    }
    let folders =
        directories::ProjectDirs::from("dev", "kvorum", "kvorum").ok_or(RecordError::NoPlace)?;
    Ok(folders.data_local_dir().join(FILE_NAME))
}

/// The path without links: what stands beside a record stands beside the file itself.
pub(super) fn resolved(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_path_buf())
}

/// Tells two files apart that had the same name one after the other.
type FileIdentity = (u64, u64);

/// The place of a record that this process has open.
#[derive(Debug)]
pub(super) struct Home {
    path: PathBuf,
    /// None where a folder cannot be locked.
    folder: Option<File>,
    file: Cell<Option<FileIdentity>>,
}

/// What somebody holds the folder for.
#[derive(Clone, Copy, Debug)]
pub(super) enum LockPurpose {
    /// To open, read or write the record; others may, too.
    Use,
    /// To move it, alone.
    Move,
    /// To read a record that was moved away, alone: so that nobody makes the next one, and its journal, meanwhile.
    ReadMoved,
}

/// The folder, held until this is dropped.
pub(super) struct FolderLock<'h>(Option<&'h File>);

impl Drop for FolderLock<'_> {
    fn drop(&mut self) {
        if let Some(folder) = self.0 {
            // It would end with the process at the latest.
            drop(folder.unlock());
        }
    }
}

impl Home {
    pub(super) fn of(path: &Path) -> Self {
        let folder = path
            .parent()
            .filter(|folder| !folder.as_os_str().is_empty());
        let folder = folder.unwrap_or(Path::new("."));
        Self {
            path: path.to_path_buf(),
            folder: OpenOptions::new().read(true).open(folder).ok(),
            file: Cell::new(identity(path)),
        }
    }

    pub(super) fn hold(&self, purpose: LockPurpose) -> Result<FolderLock<'_>, RecordError> {
        let Some(folder) = &self.folder else {
            return Ok(FolderLock(None));
        };
        for _ in 0..LOCK_WAIT.as_millis() / LOCK_PAUSE.as_millis() {
            let tried = match purpose {
                LockPurpose::Use => folder.try_lock_shared(),
                LockPurpose::Move | LockPurpose::ReadMoved => folder.try_lock(),
            };
            match tried {
                Ok(()) => return Ok(FolderLock(Some(folder))),
                Err(TryLockError::WouldBlock) => std::thread::sleep(LOCK_PAUSE),
                // A file system without such locks.
                Err(TryLockError::Error(_)) => return Ok(FolderLock(None)),
            }
        }
        Err(RecordError::Locked {
            path: self.path.clone(),
        })
    }

    /// Whether another file, or none, is at the path by now.
    pub(super) fn is_left(&self) -> bool {
        identity(&self.path) != self.file.get()
    }

    /// Whether there was a file, and none has its place.
    pub(super) fn is_vacant(&self) -> bool {
        self.file.get().is_some() && identity(&self.path).is_none()
    }

    /// Whether there was a file, and another has its place.
    pub(super) fn is_replaced(&self) -> bool {
        identity(&self.path)
            .zip(self.file.get())
            .is_some_and(|(now, then)| now != then)
    }

    /// Takes the file that is at the path for the one that is open.
    pub(super) fn settle(&self) {
        self.file.set(identity(&self.path));
    }
}

#[cfg(unix)]
fn identity(path: &Path) -> Option<FileIdentity> {
    use std::os::unix::fs::MetadataExt as _;
    let file = fs::metadata(path).ok()?;
    Some((file.dev(), file.ino()))
}

/// Elsewhere a file that is open cannot be moved.
#[cfg(not(unix))]
fn identity(_: &Path) -> Option<FileIdentity> {
    None
}
