//! The virtual file system: a trait for a flat directory of files, through which the storage engine does all its I/O.
//!
//! A store may rely only on what POSIX guarantees. Written bytes can be read immediately, but they survive a power
//! failure only after [`File::sync`]. Any subset of the unsynced pages may survive, in any order. Directory entries are
//! made durable separately: creates, links, removes and renames survive only after [`Vfs::sync_dir`]. [`MemoryDisk`]
//! provides exactly these guarantees and no more, so a missing fsync loses data in the simulator before it does in
//! production.
//!
//! | Implementation | Description |
//! |---|---|
//! | [`MemoryDisk`] | An in-memory disk that can simulate power failures, dishonest fsyncs and running out of space |
//! | [`FaultDisk`] | A wrapper around another disk that counts calls and injects faults |
//! | [`ScratchDisk`] | An overlay that leaves another disk unchanged and keeps new files in memory |
//! | [`OsDisk`] | A real directory; requires the `live` feature |
//!
//! ```
//! use kvorum::base::rng::Rng;
//! use kvorum::vfs::{MemoryDisk, Vfs};
//!
//! let disk = MemoryDisk::new();
//! let mut file = disk.open("notes")?;
//! file.append(b"kept")?;
//! file.sync()?;
//! disk.sync_dir()?;
//! file.append(b" or perhaps not")?;
//!
//! disk.crash(&mut Rng::from_seed(7));
//! assert!(disk.open("notes")?.read_all()?.starts_with(b"kept"));
//! # Ok::<(), kvorum::Error>(())
//! ```

mod fault;
mod memory;
mod name;
#[cfg(feature = "live")]
mod os;
pub(crate) mod pages;
mod scratch;
#[cfg(test)]
mod tests;

use core::fmt::Debug;
use std::sync::Arc;

use crate::{Error, Result};

pub use fault::{Call, CallFault, Calls, FaultAt, FaultDisk};
pub use memory::{Crash, MemoryDisk, Names, Syncs, Unsynced};
#[cfg(feature = "live")]
pub use os::{OsDisk, sync_all, sync_data};
pub use scratch::ScratchDisk;

/// A directory of files. Each subdirectory is accessed through its own [`Vfs`].
///
/// File names are not paths. A name must have 1 to 255 bytes, must not contain `/`, `\` or NUL, and must not be `.`,
/// `..` or `LOCK`. Every method rejects an invalid name with [`InvalidArgument`](crate::Error::InvalidArgument) and
/// changes nothing.
///
/// In addition to the errors listed below, every method can return [`Io`](crate::Error::Io), and those that need disk
/// space can return [`DiskFull`](crate::Error::DiskFull).
pub trait Vfs: Debug + Send + Sync {
    /// Opens a file for reading and writing, creating an empty one if it doesn't exist.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn open(&self, name: &str) -> Result<Box<dyn File>>;

    /// Returns whether a file with this name exists.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn exists(&self, name: &str) -> Result<bool>;

    /// Returns the names of all files in sorted order, excluding subdirectories.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn list(&self) -> Result<Vec<String>>;

    /// Unlinks a file. Handles that are already open remain usable until they are dropped.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument), without changing anything, if the file doesn't
    /// exist.
    fn remove(&self, name: &str) -> Result<()>;

    /// Atomically renames the file `from` to `to`, replacing any existing file. Even after a crash, `to` refers to
    /// either the old file or the new one. Open handles keep referring to the same file.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument), without changing anything, if `from` doesn't exist.
    fn rename(&self, from: &str, to: &str) -> Result<()>;

    /// Creates a hard link to the file `from`, named `to`, in the directory `folder`. The directory is created if
    /// needed. The file's data is deleted only when its last link is removed.
    ///
    /// The link is durable after [`sync_dir`](Self::sync_dir) on that directory. A newly created directory also needs
    /// `sync_dir` on this one.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) if `from` doesn't exist, `to` already exists, or the
    /// two are on different file systems. No link is created.
    fn link(&self, from: &str, folder: &str, to: &str) -> Result<()>;

    /// Opens a subdirectory, creating it if it doesn't exist. [`OsDisk`] also accepts an absolute path.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) if `name` is an existing file.
    fn folder(&self, name: &str) -> Result<Arc<dyn Vfs>>;

    /// Takes an advisory lock on this directory, so that only one store uses it at a time. The lock doesn't cover
    /// subdirectories. It is released when the guard is dropped or the process exits.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) if the lock is already held, by this process or
    /// another.
    fn lock(&self) -> Result<Box<dyn Lock>>;

    /// Fsyncs the directory, making all earlier creates, links, removes and renames durable. File contents need a
    /// separate [`File::sync`].
    ///
    /// # Errors
    /// Returns an error if the fsync fails. It is then unknown which changes are durable, and retrying doesn't help.
    fn sync_dir(&self) -> Result<()>;

    /// A read calls this before it takes a lock that another thread may hold during a file operation.
    ///
    /// # Errors
    /// Fails if the calling thread must not wait for the disk.
    #[doc(hidden)]
    fn check_may_wait(&self) -> Result<()> {
        Ok(())
    }
}

/// A guard for a directory lock. Dropping it releases the lock.
pub trait Lock: Debug + Send + Sync {}

/// A hint about how a file will be used, as in `posix_fadvise`. It affects only performance and may be ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FileAdvice {
    /// The file will be read at random offsets, so readahead is not useful.
    Random,
    /// A byte range will be read soon, so the OS can start prefetching it.
    ReadSoon {
        /// The file offset at which the range starts.
        offset: u64,
        /// The length of the range, in bytes.
        bytes: u64,
    },
    /// The file will be fsynced, so the OS can start writing the data that it has so far. This doesn't make it durable.
    SyncLater,
}

/// An open file. Any number of handles may read and [`sync`](Self::sync) concurrently. All writes must go through one
/// handle or its clones ([`try_clone`](Self::try_clone)), and the caller must serialize them.
pub trait File: Debug + Send + Sync {
    /// Appends `bytes` to the end of the file.
    ///
    /// # Errors
    /// Returns an error if the write fails. Part of `bytes` may still have been appended.
    fn append(&mut self, bytes: &[u8]) -> Result<()>;

    /// Writes `bytes` at `offset`, overwriting existing data and extending the file if needed. If the power fails
    /// before the next [`sync`](Self::sync), each overwritten 512-byte sector has either its old or its new contents.
    ///
    /// # Errors
    /// - [`InvalidArgument`](crate::Error::InvalidArgument) if `offset` is past the end of the file. Nothing is
    ///   written.
    /// - Any disk error. Part of `bytes` may still have been written.
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> Result<()>;

    /// Reads from `offset` into `buffer`, and returns the number of bytes read. A short read usually means the end of
    /// the file, but not always; use [`read_exact_at`](Self::read_exact_at) to tell the difference.
    ///
    /// # Errors
    /// Returns an error if the read fails.
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize>;

    /// Fills `buffer` from the OS page cache, without waiting for the disk. Returns `false` if that isn't possible.
    #[doc(hidden)]
    fn read_cached_at(&self, _offset: u64, _buffer: &mut [u8]) -> bool {
        false
    }

    /// Returns the length of the file, in bytes.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn len(&self) -> Result<u64>;

    /// Returns whether the file is empty.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn is_empty(&self) -> Result<bool> {
        Ok(self.len()? == 0)
    }

    /// Truncates the file to `len` bytes. A file that is already shorter is left unchanged.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn truncate(&mut self, len: u64) -> Result<()>;

    /// Fsyncs the file, so that all bytes written before this call, through any handle, survive a power failure.
    ///
    /// # Errors
    /// Returns an error if the fsync fails. The OS may then have discarded the dirty pages, so a successful retry
    /// doesn't prove that they are durable (Rebello et al., "Can Applications Recover from fsync Failures?", 2020).
    fn sync(&self) -> Result<()>;

    /// Returns another handle to the same file, so that one thread can fsync or read while another appends.
    ///
    /// # Errors
    /// Returns an error if the disk operation fails.
    fn try_clone(&self) -> Result<Box<dyn File>>;

    /// Hints how the file will be used. Only `OsDisk` on Linux uses the hint; other implementations ignore it.
    fn advise(&self, _advice: FileAdvice) {}

    /// Reads exactly `buffer.len()` bytes, starting at `offset`.
    ///
    /// # Errors
    /// - [`Corruption`](crate::Error::Corruption) if the file ends too early. `buffer` then holds the bytes that were
    ///   available.
    /// - [`Io`](crate::Error::Io) if a read returns no data before the end of the file.
    fn read_exact_at(&self, offset: u64, buffer: &mut [u8]) -> Result<()> {
        let mut filled = 0;
        while filled < buffer.len() {
            let from = offset.saturating_add(filled as u64);
            let count = self.read_at(from, &mut buffer[filled..])?;
            if count == 0 {
                let len = self.len()?;
                return Err(if from < len {
                    Error::io(format!(
                        "a read at offset {from} returned no data, although the file has {len} bytes"
                    ))
                } else {
                    Error::corruption(format!(
                        "a file of {len} bytes ends before byte {}",
                        offset.saturating_add(buffer.len() as u64)
                    ))
                });
            }
            filled += count;
        }
        Ok(())
    }

    /// Reads the entire file into memory.
    ///
    /// # Errors
    /// Same as [`read_exact_at`](Self::read_exact_at), for example if the file is truncated during the read.
    fn read_all(&self) -> Result<Vec<u8>> {
        let len = usize::try_from(self.len()?)
            .map_err(|_| Error::invalid("the file is too large to read into memory"))?;
        let mut bytes = vec![0; len];
        self.read_exact_at(0, &mut bytes)?;
        Ok(bytes)
    }
}

/// Returns the error for a write that starts past the end of the file, which would leave a hole.
fn write_past_end_error(name: &str, offset: u64, len: u64) -> Error {
    Error::invalid(format!(
        "write to '{name}' at byte {offset}, past its end at {len}"
    ))
}
