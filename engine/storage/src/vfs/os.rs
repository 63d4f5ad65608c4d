//! The `Vfs` implementation backed by a real directory.
//!
//! | Method | System call on Unix |
//! |---|---|
//! | [`File::append`], [`File::write_at`] | `pwrite`: the handle knows where the file ends, so that log segments can be written in place |
//! | [`File::read_at`] | `pread`, until the buffer is full or the file ends |
//! | [`File::sync`] | `fdatasync`: the length is synced where it changed, the times never |
//! | [`Vfs::sync_dir`] | `fsync` of the folder |
//! | both, on Apple's systems | `fcntl` with `F_FULLFSYNC`, by the standard library: `fsync` leaves the bytes in the drive's cache there. Plain `fsync` is used only if the file system doesn't support `F_FULLFSYNC`, as on SMB shares. |
//! | [`File::advise`] | on Linux `posix_fadvise` |
//! | [`Vfs::link`] | `link` |
//! | [`Vfs::lock`] | `flock` on the file `LOCK`, which the OS releases when the process exits |
//!
//! `ENOSPC` and `EDQUOT` map to [`Error::DiskFull`]. Other I/O failures map to [`Error::Io`], with the operation, the
//! path and the OS error message.

#[cfg(target_os = "linux")]
mod advice;
mod file;
mod positioned;
mod sync;
#[cfg(test)]
mod tests;

use std::fs::{self, OpenOptions, TryLockError};
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use crate::vfs::name::{LOCK_NAME, validate_file_name};
use crate::vfs::{File, Lock, Vfs};
use crate::{Error, Result};

use file::OsFile;
pub use sync::{sync_all, sync_data};

/// The maximum number of bytes to read from the lock file, which contains the process ID of the lock's holder.
const HOLDER_BYTES_MAX: u64 = 64;

/// A `Vfs` backed by a directory on a real disk.
///
/// ```
/// use kvorum::vfs::{OsDisk, Vfs};
///
/// let folder = std::env::temp_dir().join(format!("kvorum-doc-{}", std::process::id()));
/// let disk = OsDisk::open(&folder)?;
/// disk.open("a")?.append(b"xyz")?;
/// assert_eq!(disk.list()?, ["a"]);
/// # std::fs::remove_dir_all(folder).expect("the folder is there");
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Clone, Debug)]
pub struct OsDisk {
    path: PathBuf,
    access: Access,
}

/// Whether a directory was opened read-write or read-only.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Access {
    Write,
    Read,
}

impl OsDisk {
    /// Opens the directory at `path`, creating it and its parents if needed. Newly created directories are made
    /// durable.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `path` exists but is not a directory, or any error from the OS.
    pub fn open(path: impl AsRef<Path>) -> Result<Self> {
        let path = path.as_ref();
        let path =
            std::path::absolute(path).map_err(|error| io_error(&error, "find the folder", path))?;
        create_folder_with_parents(&path)?;
        Ok(Self {
            path,
            access: Access::Write,
        })
    }

    /// Opens the existing directory at `path` read-only, which works without write permission.
    ///
    /// Operations that would modify the directory, including opening a file that doesn't exist, fail with
    /// [`Error::InvalidArgument`]. The directory lock is taken in shared mode, so it conflicts only with writers.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the directory doesn't exist, or any error from the OS.
    pub fn read_only(path: impl AsRef<Path>) -> Result<Self> {
        let path = path.as_ref();
        let path =
            std::path::absolute(path).map_err(|error| io_error(&error, "find the folder", path))?;
        if !path.is_dir() {
            let shown = path.display();
            return Err(Error::invalid(format!("there is no folder '{shown}'")));
        }
        Ok(Self {
            path,
            access: Access::Read,
        })
    }

    fn check_writable(&self) -> Result<()> {
        match self.access {
            Access::Write => Ok(()),
            Access::Read => Err(Error::invalid(format!(
                "the folder '{}' was opened read-only",
                self.path.display()
            ))),
        }
    }

    /// Returns the absolute path of the directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    fn file_path(&self, name: &str) -> Result<PathBuf> {
        validate_file_name(name)?;
        Ok(self.path.join(name))
    }

    /// Returns the path of the file `name`, or an error if it doesn't exist or is not a regular file.
    fn existing_file_path(&self, name: &str) -> Result<PathBuf> {
        let path = self.file_path(name)?;
        match fs::symlink_metadata(&path) {
            Ok(found) if found.is_file() => Ok(path),
            Ok(_) => Err(no_such_file_error(&path)),
            Err(error) if error.kind() == ErrorKind::NotFound => Err(no_such_file_error(&path)),
            Err(error) => Err(io_error(&error, "read the metadata of", &path)),
        }
    }

    fn folder_path(&self, name: &str) -> Result<PathBuf> {
        let path = Path::new(name);
        if !path.is_absolute() {
            return self.file_path(name);
        }
        let flat = path.components().all(|part| part != Component::ParentDir);
        if flat && !name.contains('\0') {
            return Ok(path.to_owned());
        }
        Err(Error::invalid(format!(
            "the folder {name:?} has '..' or a NUL in its path"
        )))
    }

    fn acquire_lock(&self) -> Result<OsLock> {
        let path = self.path.join(LOCK_NAME);
        let mut options = OpenOptions::new();
        options.read(true);
        if self.access == Access::Write {
            options.write(true).create(true).truncate(false);
        }
        let mut file = match options.open(&path) {
            Ok(file) => file,
            // A writer always creates the lock file first, so if it is missing, no writer has the directory open.
            Err(error) if self.access == Access::Read && error.kind() == ErrorKind::NotFound => {
                return Ok(OsLock(None));
            }
            Err(error) => return Err(io_error(&error, "open", &path)),
        };
        let locked = match self.access {
            Access::Write => file.try_lock(),
            Access::Read => file.try_lock_shared(),
        };
        match locked {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                let mut holder = String::new();
                // The process ID only improves the error message, so ignore read errors. The holder may not have
                // written it yet.
                let _ = file.take(HOLDER_BYTES_MAX).read_to_string(&mut holder);
                let holder = match holder.trim() {
                    "" => "another process".to_owned(),
                    number => format!("process {number}"),
                };
                return Err(Error::invalid(format!(
                    "folder '{}' is held by {holder}: only one store can have it open at a time",
                    self.path.display()
                )));
            }
            Err(TryLockError::Error(error)) => return Err(io_error(&error, "lock", &path)),
        }
        if self.access == Access::Write {
            file.set_len(0)
                .and_then(|()| writeln!(file, "{}", std::process::id()))
                .map_err(|error| io_error(&error, "write to", &path))?;
        }
        Ok(OsLock(Some(file)))
    }
}

impl Vfs for OsDisk {
    fn open(&self, name: &str) -> Result<Box<dyn File>> {
        let path = match self.access {
            Access::Write => self.file_path(name)?,
            Access::Read => self.existing_file_path(name)?,
        };
        Ok(Box::new(OsFile::open(path, self.access)?))
    }

    fn exists(&self, name: &str) -> Result<bool> {
        let path = self.file_path(name)?;
        match fs::metadata(&path) {
            Ok(found) => Ok(found.is_file()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
            Err(error) => Err(io_error(&error, "read the metadata of", &path)),
        }
    }

    fn list(&self) -> Result<Vec<String>> {
        let failed = |error: io::Error| io_error(&error, "list", &self.path);
        let mut names = Vec::new();
        for entry in fs::read_dir(&self.path).map_err(failed)? {
            let entry = entry.map_err(failed)?;
            // Skip names that the other `Vfs` methods would reject, such as `LOCK`.
            let name = entry.file_name().into_string().ok();
            if let Some(name) = name.filter(|name| validate_file_name(name).is_ok())
                && entry.file_type().map_err(failed)?.is_file()
            {
                names.push(name);
            }
        }
        names.sort();
        Ok(names)
    }

    fn remove(&self, name: &str) -> Result<()> {
        self.check_writable()?;
        let path = self.existing_file_path(name)?;
        fs::remove_file(&path).map_err(|error| io_error(&error, "remove", &path))
    }

    fn rename(&self, from: &str, to: &str) -> Result<()> {
        self.check_writable()?;
        let (from, to) = (self.existing_file_path(from)?, self.file_path(to)?);
        fs::rename(&from, &to).map_err(|error| io_error(&error, "rename over", &to))
    }

    fn link(&self, from: &str, folder: &str, to: &str) -> Result<()> {
        self.check_writable()?;
        validate_file_name(to)?;
        let from = self.existing_file_path(from)?;
        let folder = self.folder_path(folder)?;
        create_folder_with_parents(&folder)?;
        let to = folder.join(to);
        fs::hard_link(&from, &to).map_err(|error| match error.kind() {
            ErrorKind::AlreadyExists => {
                Error::invalid(format!("'{}' already exists", to.display()))
            }
            ErrorKind::CrossesDevices => Error::invalid(format!(
                "'{}' is on a different file system than '{}': a hard link cannot cross file systems",
                to.display(),
                from.display()
            )),
            _ => io_error(&error, "link to", &to),
        })
    }

    fn folder(&self, name: &str) -> Result<Arc<dyn Vfs>> {
        let path = self.folder_path(name)?;
        if self.access == Access::Read {
            return Ok(Arc::new(Self::read_only(path)?));
        }
        create_folder_with_parents(&path)?;
        Ok(Arc::new(Self {
            path,
            access: self.access,
        }))
    }

    fn lock(&self) -> Result<Box<dyn Lock>> {
        Ok(Box::new(self.acquire_lock()?))
    }

    fn sync_dir(&self) -> Result<()> {
        self.check_writable()?;
        sync_folder(&self.path)
    }
}

/// A guard that unlocks the lock file explicitly when dropped. Closing the file isn't enough: a child process that
/// another thread is spawning has a copy of the descriptor until it calls `exec`, and would keep the directory locked
/// until then.
#[derive(Debug)]
struct OsLock(Option<fs::File>);

impl Drop for OsLock {
    fn drop(&mut self) {
        if let Some(file) = &self.0 {
            // Ignore errors: the OS releases the lock when the process exits anyway.
            drop(file.unlock());
        }
    }
}

impl Lock for OsLock {}

/// Creates a directory and any missing parents. Fsyncs the parent of each new directory, since nothing else would make
/// the new entry durable.
fn create_folder_with_parents(path: &Path) -> Result<()> {
    let parent = path.parent();
    match fs::create_dir(path) {
        Ok(()) => parent.map_or(Ok(()), sync_folder),
        Err(_) if path.is_dir() => Ok(()),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Err(Error::invalid(format!(
            "'{}' is not a folder",
            path.display()
        ))),
        Err(error) => match parent {
            Some(parent) if error.kind() == ErrorKind::NotFound && parent != path => {
                create_folder_with_parents(parent)?;
                fs::create_dir(path)
                    .map_err(|error| io_error(&error, "create the folder", path))?;
                sync_folder(parent)
            }
            _ => Err(io_error(&error, "create the folder", path)),
        },
    }
}

#[cfg(unix)]
#[expect(
    clippy::disallowed_methods,
    reason = "this module implements the VFS on the real file system"
)]
fn sync_folder(path: &Path) -> Result<()> {
    fs::File::open(path)
        .and_then(|folder| sync_all(&folder))
        .map_err(|error| io_error(&error, "fsync the folder", path))
}

/// Does nothing. Outside Unix, a directory can't be opened as a file to fsync it, and NTFS journals directory changes
/// itself.
#[cfg(not(unix))]
fn sync_folder(_path: &Path) -> Result<()> {
    Ok(())
}

fn no_such_file_error(path: &Path) -> Error {
    Error::invalid(format!("no file '{}'", path.display()))
}

/// Converts an `io::Error` to the crate's `Error`, adding the operation and path to the message.
fn io_error(error: &io::Error, operation: &str, path: &Path) -> Error {
    let detail = format!("{operation} '{}': {error}", path.display());
    match error.kind() {
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded => Error::disk_full(detail),
        ErrorKind::IsADirectory => Error::invalid(detail),
        // Windows denies access to a directory that is opened as a file.
        ErrorKind::PermissionDenied if cfg!(windows) && operation == "open" && path.is_dir() => {
            Error::invalid(detail)
        }
        _ => Error::io(detail),
    }
}
