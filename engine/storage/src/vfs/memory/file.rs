//! A handle to a file on a [`MemoryDisk`](super::MemoryDisk).

use core::fmt;
use std::sync::Arc;

use super::device::{Device, SyncOutcome};
use super::folder::SharedInode;
use super::inode::Inode;
use super::lock;
use crate::vfs::{File, write_past_end_error};
use crate::{Error, Result};

#[derive(Clone)]
pub(super) struct MemoryFile {
    name: String,
    file: SharedInode,
    device: Arc<Device>,
    generation: u64,
}

impl MemoryFile {
    pub(super) fn new(name: &str, file: SharedInode, device: Arc<Device>, generation: u64) -> Self {
        Self {
            name: name.to_owned(),
            file,
            device,
            generation,
        }
    }

    fn with_inode<T>(&self, act: impl FnOnce(&mut Inode) -> Result<T>) -> Result<T> {
        let mut file = lock(&self.file);
        if self.generation != self.device.generation() {
            return Err(Error::Closed);
        }
        act(&mut file)
    }

    /// Reserves up to `wanted` bytes of disk space for `file`, and returns the number of bytes granted. An unlinked
    /// file doesn't count toward the disk's capacity.
    fn reserve_space(&self, file: &Inode, wanted: usize) -> usize {
        if file.has_hard_links() {
            self.device.reserve_space(wanted as u64) as usize
        } else {
            wanted
        }
    }

    fn check_complete_write(&self, all: bool) -> Result<()> {
        if all {
            Ok(())
        } else {
            Err(self
                .device
                .disk_full_error(&format!("write to '{}'", self.name)))
        }
    }
}

impl File for MemoryFile {
    fn append(&mut self, bytes: &[u8]) -> Result<()> {
        self.with_inode(|file| {
            let room = self.reserve_space(file, bytes.len());
            file.append(&bytes[..room]);
            self.check_complete_write(room == bytes.len())
        })
    }

    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> Result<()> {
        self.with_inode(|file| {
            let len = file.bytes().len();
            let start = usize::try_from(offset).unwrap_or(usize::MAX);
            if start > len {
                return Err(write_past_end_error(&self.name, offset, len as u64));
            }
            let longer = bytes.len().saturating_sub(len - start);
            let room = self.reserve_space(file, longer);
            file.write_at(start, &bytes[..bytes.len() - (longer - room)]);
            self.check_complete_write(room == longer)
        })
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
        self.with_inode(|file| {
            let offset = usize::try_from(offset).unwrap_or(usize::MAX);
            let rest = file.bytes().get(offset..).unwrap_or_default();
            let count = rest.len().min(buffer.len());
            buffer[..count].copy_from_slice(&rest[..count]);
            Ok(count)
        })
    }

    fn len(&self) -> Result<u64> {
        self.with_inode(|file| Ok(file.len()))
    }

    fn truncate(&mut self, len: u64) -> Result<()> {
        self.with_inode(|file| {
            if file.has_hard_links() {
                self.device.release_space(file.len().saturating_sub(len));
            }
            file.truncate(usize::try_from(len).unwrap_or(usize::MAX));
            Ok(())
        })
    }

    fn sync(&self) -> Result<()> {
        self.with_inode(|file| {
            match self.device.record_sync_or_fail("a file") {
                Ok(SyncOutcome::Truly) => file.sync(),
                Ok(SyncOutcome::InWordOnly) => {}
                Err(error) => {
                    file.simulate_failed_fsync();
                    return Err(error);
                }
            }
            Ok(())
        })
    }

    fn try_clone(&self) -> Result<Box<dyn File>> {
        self.with_inode(|_| Ok(()))?;
        Ok(Box::new(self.clone()))
    }
}

impl fmt::Debug for MemoryFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MemoryFile")
            .field("name", &self.name)
            .field("bytes", &lock(&self.file).len())
            .finish()
    }
}
