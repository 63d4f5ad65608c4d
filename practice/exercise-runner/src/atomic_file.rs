//! Atomic file writes, using a temporary file and a rename.

use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use crate::staged_file::create_sibling_temp_file;

/// Whether an existing file may be overwritten.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Existing {
    /// Replace the existing file once the new one is complete.
    Replaced,
    /// Fail if the file exists, because it may be the only copy of some data.
    Kept,
}

/// An atomic file writer. It writes to a temporary file in the same directory, then fsyncs and renames it, so the old
/// file stays intact until the new one is complete.
#[derive(Debug)]
pub struct WholeFile {
    place: PathBuf,
    existing: Existing,
    there: Option<Metadata>,
    part: WriteTarget,
}

#[derive(Debug)]
enum WriteTarget {
    Beside(NamedTempFile),
    /// The destination is written directly, because a temporary file can't be used.
    InPlace(File),
}

impl WholeFile {
    /// Starts writing the file at `path`.
    ///
    /// # Errors
    /// Returns `AlreadyExists` if the file exists and `existing` is `Kept`, or any I/O error. Nothing is changed after
    /// an error.
    pub fn begin(path: &Path, existing: Existing) -> io::Result<Self> {
        // Resolve symlinks, so that the rename replaces the target and keeps the link.
        let place = fs::canonicalize(path).unwrap_or_else(|_| path.to_path_buf());
        let there = fs::metadata(&place).ok();
        if there.is_some() && existing == Existing::Kept {
            return Err(io::ErrorKind::AlreadyExists.into());
        }
        let in_place = || OpenOptions::new().write(true).truncate(true).open(&place);
        let part = match &there {
            // A pipe or a device must be written in place.
            Some(there) if !there.is_file() => WriteTarget::InPlace(in_place()?),
            _ => match create_sibling_temp_file(&place) {
                // The file may be writable even though its directory doesn't allow new files.
                Err(error)
                    if there.is_some() && error.kind() == io::ErrorKind::PermissionDenied =>
                {
                    WriteTarget::InPlace(in_place()?)
                }
                part => WriteTarget::Beside(part?),
            },
        };
        Ok(Self {
            place,
            existing,
            there,
            part,
        })
    }

    /// Atomically writes `contents` to `path`, replacing any existing file.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn write(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
        let mut writer = Self::begin(path, Existing::Replaced)?;
        writer.file().write_all(contents.as_ref())?;
        writer.finish()
    }

    /// Returns the open file that the caller should write to.
    pub fn file(&mut self) -> &mut File {
        match &mut self.part {
            WriteTarget::Beside(part) => part.as_file_mut(),
            WriteTarget::InPlace(file) => file,
        }
    }

    /// Fsyncs the temporary file and renames it to the destination path.
    ///
    /// # Errors
    /// Returns `AlreadyExists` if the mode is `Kept` and the destination was created in the meantime, or any I/O error.
    pub fn finish(self) -> io::Result<()> {
        let WriteTarget::Beside(part) = self.part else {
            return Ok(());
        };
        if let Some(there) = self.there {
            part.as_file().set_permissions(there.permissions())?;
        }
        kvorum::vfs::sync_all(part.as_file())?;
        let named = match self.existing {
            Existing::Replaced => part.persist(&self.place),
            Existing::Kept => part.persist_noclobber(&self.place),
        };
        named.map(drop).map_err(|refused| refused.error)
    }
}
