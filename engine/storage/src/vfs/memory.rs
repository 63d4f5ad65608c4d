//! An in-memory disk that can simulate power failures.
//!
//! Each file and directory has two states: the cached state that the running system sees, and the durable state on the
//! simulated disk. A crash discards the cached state and rebuilds it from the durable state, plus a subset of the
//! unsynced changes chosen by a seeded random number generator.
//!
//! | Unsynced change | Possible state after a crash |
//! |---|---|
//! | Append | Any subset of the appended 4 KiB pages survives |
//! | Overwrite | Any of the affected 512-byte sectors may have its old contents |
//! | Truncation | The truncated bytes may come back |
//! | Directory change | Any of the pending changes may be lost |
//!
//! A failed fsync doesn't write its pages, but still marks them clean. Such a page reaches the disk only if it is
//! written to again.
//!
//! An append copies only the new bytes, and an fsync copies nothing, so a test can afford thousands of these disks.

mod crash;
mod device;
mod file;
mod folder;
mod inode;
#[cfg(test)]
mod tests;

use core::fmt;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::base::rng::Rng;
use crate::vfs::name::validate_file_name;
use crate::vfs::{File, Lock, Vfs};
use crate::{Error, Result};

pub use crash::{Crash, Names, Unsynced};
use device::{Device, SyncOutcome};
use file::MemoryFile;
use folder::{MemoryFolder, SharedFolder, SharedInode};

/// A handle to an in-memory disk. Clones refer to the same disk, which outlives any store opened on it. The simulator
/// can therefore kill a node, [`crash`](Self::crash) its disk, and open a new store on the data that survived.
///
/// ```
/// use kvorum::vfs::{MemoryDisk, Vfs};
///
/// let disk = MemoryDisk::new();
/// disk.open("a")?.append(b"xyz")?;
/// assert_eq!((disk.bytes(), disk.synced_bytes()), (3, 0));
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Clone)]
pub struct MemoryDisk {
    folder: SharedFolder,
    device: Arc<Device>,
    /// The disk generation in which this subdirectory handle was opened; a crash or wipe invalidates it. It is `None`
    /// for the root directory, whose handles stay valid.
    generation: Option<u64>,
}

/// Whether a simulated fsync that reports success actually makes data durable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Syncs {
    /// A successful fsync makes the data durable.
    #[default]
    Honest,
    /// An fsync reports success without making the data durable, like a drive that falsely claims to have a
    /// battery-backed cache. A later honest fsync still persists the data.
    Lying,
}

/// Locks `mutex`, ignoring poisoning. Every update under these locks is a single step, so a panic in another thread
/// can't leave the disk's state inconsistent.
pub(in crate::vfs) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Default for MemoryDisk {
    fn default() -> Self {
        Self::with_capacity_bytes(u64::MAX)
    }
}

impl MemoryDisk {
    /// Creates an empty disk with unlimited capacity.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates an empty disk that can hold `bytes` bytes of file data.
    ///
    /// A write that exceeds the capacity stores as much as fits and returns [`Error::DiskFull`]. Creating a file on a
    /// full disk returns the same error. Removing or truncating a file frees space immediately.
    #[must_use]
    pub fn with_capacity_bytes(bytes: u64) -> Self {
        Self {
            folder: SharedFolder::default(),
            device: Arc::new(Device::new(bytes)),
            generation: None,
        }
    }

    /// Changes the disk's capacity. Existing files are kept even if they exceed the new capacity.
    pub fn set_capacity_bytes(&self, bytes: u64) {
        self.device.set_capacity_bytes(bytes);
    }

    /// Simulates a power failure by calling [`crash_with`](Self::crash_with) with the most random settings. Any subset
    /// of the unsynced pages ([`Unsynced::Random`]) and directory changes ([`Names::Reordered`]) may survive.
    pub fn crash(&self, rng: &mut Rng) {
        let crash = Crash {
            unsynced: Unsynced::Random,
            names: Names::Reordered,
        };
        self.crash_with(crash, rng);
    }

    /// Simulates a power failure and restart. Fsynced data always survives. `crash` and `rng` decide which unsynced
    /// changes survive, and those become durable.
    ///
    /// All locks are released, and existing file and subdirectory handles return [`Error::Closed`] from then on.
    pub fn crash_with(&self, crash: Crash, rng: &mut Rng) {
        let mut folder = lock(&self.folder);
        self.device.increment_generation();
        let mut aftermath = crash::CrashRecovery::new(crash, rng);
        let after = aftermath.recover_folder_tree(&mut folder);
        self.device.set_used_bytes(aftermath.surviving_bytes());
        *folder = after;
    }

    /// Erases all data, as if the disk were replaced with an empty one. Existing file and subdirectory handles return
    /// [`Error::Closed`] from then on.
    pub fn wipe(&self) {
        let mut folder = lock(&self.folder);
        self.device.increment_generation();
        self.device.set_used_bytes(0);
        *folder = MemoryFolder::default();
    }

    /// Makes the next file or directory fsync fail.
    ///
    /// As on a real system, the dirty pages are marked clean without being written. They remain readable until a crash,
    /// but a later successful fsync won't persist such a page unless it has been written to again.
    pub fn fail_next_sync(&self) {
        self.device.fail_next_sync();
    }

    /// Sets whether fsyncs really make data durable (the default) or only pretend to.
    pub fn set_syncs(&self, behaviour: Syncs) {
        self.device.set_sync_behavior(behaviour);
    }

    /// Simulates bit rot by flipping one random bit among the files in this directory, in both the cached and the
    /// durable copy. Returns false, and does nothing, if all files are empty.
    pub fn flip_bit(&self, rng: &mut Rng) -> bool {
        let folder = lock(&self.folder);
        let files = folder.now.files.values();
        let mut byte = rng.below(files.clone().map(|file| lock(file).len()).sum());
        let bit = rng.below(8) as u32;
        for file in files {
            let mut file = lock(file);
            if byte < file.len() {
                file.flip_bit(byte as usize, bit);
                return true;
            }
            byte -= file.len();
        }
        false
    }

    /// Returns the total size of all files on the disk in bytes, including unsynced data.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.device.used_bytes()
    }

    /// Returns the number of bytes that are guaranteed to survive a crash: fsynced data in files whose directory
    /// entries are also fsynced.
    #[must_use]
    pub fn synced_bytes(&self) -> u64 {
        let mut files = BTreeMap::new();
        lock(&self.folder).collect_durable_files(&mut files);
        files.values().map(|file| lock(file).durable_len()).sum()
    }

    /// Returns the number of successful file and directory fsyncs since the disk was created.
    #[must_use]
    pub fn syncs(&self) -> u64 {
        self.device.sync_count()
    }

    fn with_locked_folder<T>(&self, act: impl FnOnce(&mut MemoryFolder) -> Result<T>) -> Result<T> {
        let mut folder = lock(&self.folder);
        if self
            .generation
            .is_some_and(|generation| generation != self.device.generation())
        {
            return Err(Error::Closed);
        }
        act(&mut folder)
    }

    fn get_or_create_subfolder(&self, name: &str) -> Result<Self> {
        validate_file_name(name)?;
        self.with_locked_folder(|folder| {
            Ok(Self {
                folder: folder.get_or_create_subfolder(name, &self.device)?,
                device: Arc::clone(&self.device),
                generation: Some(self.device.generation()),
            })
        })
    }
}

impl Vfs for MemoryDisk {
    fn open(&self, name: &str) -> Result<Box<dyn File>> {
        validate_file_name(name)?;
        self.with_locked_folder(|folder| {
            if !folder.now.files.contains_key(name) {
                folder.add_file_entry(name, &SharedInode::default(), &self.device)?;
            }
            let file = Arc::clone(folder.file(name)?);
            let device = Arc::clone(&self.device);
            let generation = device.generation();
            let file: Box<dyn File> = Box::new(MemoryFile::new(name, file, device, generation));
            Ok(file)
        })
    }

    fn exists(&self, name: &str) -> Result<bool> {
        validate_file_name(name)?;
        self.with_locked_folder(|folder| Ok(folder.now.files.contains_key(name)))
    }

    fn list(&self) -> Result<Vec<String>> {
        self.with_locked_folder(|folder| Ok(folder.now.files.keys().cloned().collect()))
    }

    fn remove(&self, name: &str) -> Result<()> {
        validate_file_name(name)?;
        self.with_locked_folder(|folder| folder.remove(name, &self.device))
    }

    fn rename(&self, from: &str, to: &str) -> Result<()> {
        validate_file_name(from)?;
        validate_file_name(to)?;
        self.with_locked_folder(|folder| folder.rename(from, to, &self.device))
    }

    fn link(&self, from: &str, folder: &str, to: &str) -> Result<()> {
        validate_file_name(from)?;
        validate_file_name(to)?;
        let file = self.with_locked_folder(|here| here.file(from).cloned())?;
        let there = self.get_or_create_subfolder(folder)?;
        there.with_locked_folder(|there| there.add_file_entry(to, &file, &self.device))
    }

    fn folder(&self, name: &str) -> Result<Arc<dyn Vfs>> {
        Ok(Arc::new(self.get_or_create_subfolder(name)?))
    }

    fn lock(&self) -> Result<Box<dyn Lock>> {
        self.with_locked_folder(|folder| {
            if folder.holder.strong_count() > 0 {
                return Err(Error::invalid(
                    "this folder is held by a store that is open in this process",
                ));
            }
            let held = Arc::new(());
            folder.holder = Arc::downgrade(&held);
            let held: Box<dyn Lock> = Box::new(MemoryLock { _held: held });
            Ok(held)
        })
    }

    fn sync_dir(&self) -> Result<()> {
        self.with_locked_folder(|folder| {
            match self.device.record_sync_or_fail("the folder") {
                Ok(SyncOutcome::Truly) => folder.sync(),
                Ok(SyncOutcome::InWordOnly) => {}
                Err(error) => {
                    folder.pending.clear();
                    return Err(error);
                }
            }
            Ok(())
        })
    }
}

#[derive(Debug)]
struct MemoryLock {
    _held: Arc<()>,
}

impl Lock for MemoryLock {}

impl fmt::Debug for MemoryDisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let folder = lock(&self.folder);
        let files = folder
            .now
            .files
            .iter()
            .map(|(name, file)| (name, lock(file).len()));
        f.debug_map().entries(files).finish()
    }
}
