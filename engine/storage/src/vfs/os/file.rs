//! The `File` implementation backed by a real file.

use core::sync::atomic::{AtomicU64, Ordering};
use std::fs::{self, OpenOptions};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use super::{Access, io_error, positioned};
use crate::vfs::{File, write_past_end_error};
use crate::{Error, Result};

/// A handle to a real file. Clones share the file descriptor and the cached end offset.
#[derive(Debug)]
pub(super) struct OsFile {
    opened: Arc<OpenFile>,
}

#[derive(Debug)]
struct OpenFile {
    file: fs::File,
    path: PathBuf,
    /// The offset of the next append. Caching it is safe because only one handle and its clones write to a file.
    end: AtomicU64,
}

impl OsFile {
    pub(super) fn open(path: PathBuf, access: Access) -> Result<Self> {
        let mut options = OpenOptions::new();
        options.read(true);
        if access == Access::Write {
            options.write(true).create(true).truncate(false);
        }
        let opened = options
            .open(&path)
            .and_then(|file| Ok((file.metadata()?.len(), file)));
        let (end, file) = opened.map_err(|error| io_error(&error, "open", &path))?;
        let end = AtomicU64::new(end);
        Ok(Self {
            opened: Arc::new(OpenFile { file, path, end }),
        })
    }
}

impl OpenFile {
    fn io_error(&self, error: &io::Error, operation: &str) -> Error {
        io_error(error, operation, &self.path)
    }

    fn len(&self) -> Result<u64> {
        let found = self.file.metadata();
        let found = found.map_err(|error| self.io_error(&error, "read the metadata of"))?;
        Ok(found.len())
    }

    /// Writes `bytes` at `offset` and updates the cached end offset. `end` is the current end of the file, and `offset`
    /// must not exceed it.
    fn write(&self, offset: u64, end: u64, bytes: &[u8], operation: &str) -> Result<()> {
        if let Err(error) = positioned::write_all_at(&self.file, bytes, offset) {
            // The write may have partly succeeded, so refresh the cached end offset for the next append.
            if let Ok(len) = self.len() {
                self.end.store(len, Ordering::Relaxed);
            }
            return Err(self.io_error(&error, operation));
        }
        let reached = offset + bytes.len() as u64;
        if reached > end {
            self.end.store(reached, Ordering::Relaxed);
        }
        Ok(())
    }
}

impl File for OsFile {
    fn append(&mut self, bytes: &[u8]) -> Result<()> {
        let end = self.opened.end.load(Ordering::Relaxed);
        self.opened.write(end, end, bytes, "append to")
    }

    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> Result<()> {
        let end = self.opened.end.load(Ordering::Relaxed);
        if offset > end {
            let name = self.opened.path.to_string_lossy();
            return Err(write_past_end_error(&name, offset, end));
        }
        self.opened.write(offset, end, bytes, "write to")
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
        let mut filled = 0;
        while filled < buffer.len() {
            let Some(from) = offset.checked_add(filled as u64) else {
                break;
            };
            // File offsets are signed, and the OS rejects a read that could extend past `i64::MAX`. Treat that as the
            // end of the file.
            if from.saturating_add(buffer.len() as u64) > i64::MAX as u64 {
                break;
            }
            match positioned::read_at(&self.opened.file, &mut buffer[filled..], from) {
                Ok(0) => break,
                Ok(count) => filled += count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(self.opened.io_error(&error, "read from")),
            }
        }
        Ok(filled)
    }

    fn len(&self) -> Result<u64> {
        self.opened.len()
    }

    fn truncate(&mut self, len: u64) -> Result<()> {
        if len < self.opened.len()? {
            let cut = self.opened.file.set_len(len);
            cut.map_err(|error| self.opened.io_error(&error, "truncate"))?;
            self.opened.end.store(len, Ordering::Relaxed);
        }
        Ok(())
    }

    fn sync(&self) -> Result<()> {
        let synced = super::sync_data(&self.opened.file);
        synced.map_err(|error| self.opened.io_error(&error, "sync"))
    }

    #[cfg(target_os = "linux")]
    fn advise(&self, advice: crate::vfs::FileAdvice) {
        super::advice::advise(&self.opened.file, advice);
    }

    #[cfg(target_os = "linux")]
    fn read_cached_at(&self, offset: u64, buffer: &mut [u8]) -> bool {
        super::advice::read_cached_at(&self.opened.file, offset, buffer)
    }

    fn try_clone(&self) -> Result<Box<dyn File>> {
        Ok(Box::new(Self {
            opened: Arc::clone(&self.opened),
        }))
    }
}

#[cfg(test)]
impl OsFile {
    /// Overrides the cached end offset, so that a test can make the next append fail.
    pub(super) fn move_end(&mut self, end: u64) {
        self.opened.end.store(end, Ordering::Relaxed);
    }
}
