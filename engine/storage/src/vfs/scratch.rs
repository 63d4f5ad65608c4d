//! An in-memory overlay that lets a store be opened on a read-only directory.

use core::fmt;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use super::memory::lock;
use super::{File, Lock, MemoryDisk, Vfs};
use crate::{Error, Result};

/// An overlay that exposes the files of another disk without ever modifying them.
///
/// New files are created in memory and are lost when the overlay is dropped. Removing a file of the underlying disk
/// only hides it. This lets a store be opened on a read-only directory, even though opening a store writes files.
///
/// ```
/// use std::sync::Arc;
/// use kvorum::storage::{Options, Store};
/// use kvorum::vfs::{MemoryDisk, ScratchDisk, Vfs};
///
/// let disk = MemoryDisk::new();
/// Store::open(Arc::new(disk.clone()), Options::small())?.put(b"cart", b"milk")?;
/// let before = disk.list()?;
/// let scratch = ScratchDisk::over(Arc::new(disk.clone()));
/// let store = Store::open(Arc::new(scratch), Options::small())?;
/// assert_eq!(store.get(b"cart")?.as_deref(), Some(b"milk".as_slice()));
/// assert_eq!(disk.list()?, before);
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Debug)]
pub struct ScratchDisk {
    below: Arc<dyn Vfs>,
    above: MemoryDisk,
    /// The names of files on the underlying disk that have been removed through the overlay.
    hidden: Mutex<BTreeSet<String>>,
}

impl ScratchDisk {
    /// Creates an overlay on top of the disk `below`.
    #[must_use]
    pub fn over(below: Arc<dyn Vfs>) -> Self {
        Self {
            below,
            above: MemoryDisk::new(),
            hidden: Mutex::default(),
        }
    }

    fn is_underlying_file_visible(&self, name: &str) -> Result<bool> {
        Ok(!lock(&self.hidden).contains(name) && self.below.exists(name)?)
    }
}

fn read_only_error(what: &str) -> Error {
    Error::invalid(format!("{what} is read-only"))
}

impl Vfs for ScratchDisk {
    fn open(&self, name: &str) -> Result<Box<dyn File>> {
        if self.above.exists(name)? || !self.is_underlying_file_visible(name)? {
            return self.above.open(name);
        }
        let file = self.below.open(name)?;
        let name = name.to_owned();
        Ok(Box::new(ReadFile { name, file }))
    }

    fn exists(&self, name: &str) -> Result<bool> {
        Ok(self.above.exists(name)? || self.is_underlying_file_visible(name)?)
    }

    fn list(&self) -> Result<Vec<String>> {
        let mut names: BTreeSet<_> = self.below.list()?.into_iter().collect();
        names.retain(|name| !lock(&self.hidden).contains(name));
        names.extend(self.above.list()?);
        Ok(names.into_iter().collect())
    }

    fn remove(&self, name: &str) -> Result<()> {
        let shown = self.is_underlying_file_visible(name)?;
        if self.above.exists(name)? || !shown {
            self.above.remove(name)?;
        }
        if shown {
            lock(&self.hidden).insert(name.to_owned());
        }
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> Result<()> {
        if !self.above.exists(from)? && self.is_underlying_file_visible(from)? {
            return Err(read_only_error(&format!("'{from}'")));
        }
        self.above.rename(from, to)
    }

    fn link(&self, from: &str, _folder: &str, _to: &str) -> Result<()> {
        Err(read_only_error(&format!("'{from}'")))
    }

    fn folder(&self, name: &str) -> Result<Arc<dyn Vfs>> {
        Err(read_only_error(&format!("the folder above '{name}'")))
    }

    fn lock(&self) -> Result<Box<dyn Lock>> {
        self.below.lock()
    }

    fn sync_dir(&self) -> Result<()> {
        Ok(())
    }
}

/// A read-only handle to a file on the underlying disk.
struct ReadFile {
    name: String,
    file: Box<dyn File>,
}

impl ReadFile {
    fn reject_write(&self) -> Result<()> {
        Err(read_only_error(&format!("'{}'", self.name)))
    }
}

impl File for ReadFile {
    fn append(&mut self, _bytes: &[u8]) -> Result<()> {
        self.reject_write()
    }

    fn write_at(&mut self, _offset: u64, _bytes: &[u8]) -> Result<()> {
        self.reject_write()
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
        self.file.read_at(offset, buffer)
    }

    fn len(&self) -> Result<u64> {
        self.file.len()
    }

    fn truncate(&mut self, _len: u64) -> Result<()> {
        self.reject_write()
    }

    fn sync(&self) -> Result<()> {
        Ok(())
    }

    fn try_clone(&self) -> Result<Box<dyn File>> {
        Ok(Box::new(Self {
            name: self.name.clone(),
            file: self.file.try_clone()?,
        }))
    }
}

impl fmt::Debug for ReadFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ReadFile").field(&self.file).finish()
    }
}
