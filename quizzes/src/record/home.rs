//! Locates the progress database, and coordinates moving it with a lock on its folder.
//!
//! A corrupt database may be moved aside while other processes have it open. SQLite's own locks don't help, because
//! they move with the file. SQLite also finds a journal by its path, so even reading the moved file would replay the
//! new database's journal into it and then delete that journal.
//!
//! To prevent this, normal access takes a shared lock on the folder, and moving takes an exclusive one. Before each
//! access, a process also checks that its open file is still the one at the path.

use std::cell::Cell;
use std::env;
use std::fs::{self, File, OpenOptions, TryLockError};
use std::path::{Path, PathBuf};

use super::{LOCK_PAUSE, LOCK_WAIT, RecordError};

/// The name of the database file in the platform's data folder.
const FILE_NAME: &str = "record.sqlite";

/// Returns the default database path: the value of `KVORUM_DB`, or else `record.sqlite` in the platform's data folder.
///
/// # Errors
/// Returns [`RecordError::NoPlace`] if the home folder is unknown.
pub fn default_path() -> Result<PathBuf, RecordError> {
    if let Some(named) = env::var_os("KVORUM_DB").filter(|named| !named.is_empty()) {
        return Ok(PathBuf::from(named));
    }
    let folders =
        directories::ProjectDirs::from("dev", "kvorum", "kvorum").ok_or(RecordError::NoPlace)?;
    Ok(folders.data_local_dir().join(FILE_NAME))
}

/// Resolves symbolic links, so that the WAL and other related files are looked up next to the real database file.
pub(super) fn resolve_symlinks(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_path_buf())
}

/// A file's device and inode numbers, which reveal when a path has come to refer to a different file.
type FileIdentity = (u64, u64);

/// The path, folder and file identity of a database that this process has open.
#[derive(Debug)]
pub(super) struct DatabaseLocation {
    path: PathBuf,
    /// The handle used to lock the folder, or `None` if the folder can't be opened.
    folder: Option<File>,
    file: Cell<Option<FileIdentity>>,
}

/// The reason for locking the database's folder, which determines whether the lock is shared or exclusive.
#[derive(Clone, Copy, Debug)]
pub(super) enum LockPurpose {
    /// A shared lock for opening, reading or writing the database.
    Use,
    /// An exclusive lock for moving the database aside.
    Move,
    /// An exclusive lock for reading a database that was moved. It stops other processes from creating a new database
    /// and journal in the meantime.
    ReadMoved,
}

/// A guard that releases the folder lock when it is dropped.
pub(super) struct FolderLock<'h>(Option<&'h File>);

impl Drop for FolderLock<'_> {
    fn drop(&mut self) {
        if let Some(folder) = self.0 {
            // Ignore errors, because the lock is released anyway when the process exits.
            drop(folder.unlock());
        }
    }
}

impl DatabaseLocation {
    pub(super) fn for_database(path: &Path) -> Self {
        let folder = path
            .parent()
            .filter(|folder| !folder.as_os_str().is_empty());
        let folder = folder.unwrap_or(Path::new("."));
        Self {
            path: path.to_path_buf(),
            folder: OpenOptions::new().read(true).open(folder).ok(),
            file: Cell::new(file_identity(path)),
        }
    }

    pub(super) fn lock(&self, purpose: LockPurpose) -> Result<FolderLock<'_>, RecordError> {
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
                // The file system doesn't support locking, so continue without a lock.
                Err(TryLockError::Error(_)) => return Ok(FolderLock(None)),
            }
        }
        Err(RecordError::Locked {
            path: self.path.clone(),
        })
    }

    /// Returns whether the path no longer refers to the file that this process opened.
    pub(super) fn is_file_moved_or_replaced(&self) -> bool {
        file_identity(&self.path) != self.file.get()
    }

    /// Returns whether the opened file has been moved or deleted, and no new file exists at the path.
    pub(super) fn is_file_missing(&self) -> bool {
        self.file.get().is_some() && file_identity(&self.path).is_none()
    }

    /// Returns whether the opened file has been replaced by a different file at the same path.
    pub(super) fn is_file_replaced(&self) -> bool {
        file_identity(&self.path)
            .zip(self.file.get())
            .is_some_and(|(now, then)| now != then)
    }

    /// Records the file that is now at the path as the one that this process has open.
    pub(super) fn remember_file_identity(&self) {
        self.file.set(file_identity(&self.path));
    }
}

#[cfg(unix)]
fn file_identity(path: &Path) -> Option<FileIdentity> {
    use std::os::unix::fs::MetadataExt as _;
    let file = fs::metadata(path).ok()?;
    Some((file.dev(), file.ino()))
}

/// On other platforms an open file can't be moved, so its identity doesn't need to be tracked.
#[cfg(not(unix))]
fn file_identity(_: &Path) -> Option<FileIdentity> {
    None
}
