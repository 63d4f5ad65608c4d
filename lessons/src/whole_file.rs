//! Files that are written whole, or not at all.

use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

/// Whether a file that is there already may be replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Existing {
    /// By the new one, once that is whole.
    Replaced,
    /// It may be all that is left of something.
    Kept,
}

/// A file that is written beside its place, and gets its name when all of it is on the disk: whatever happens before,
/// what was there is there.
#[derive(Debug)]
pub struct WholeFile {
    place: PathBuf,
    existing: Existing,
    there: Option<Metadata>,
    part: Part,
}

#[derive(Debug)]
enum Part {
    Beside(NamedTempFile),
    /// What takes no file beside it is written to.
    InPlace(File),
}

impl WholeFile {
    /// Begins a file.
    ///
    /// # Errors
    /// `AlreadyExists` for one that is there and is kept, and those of the system. Nothing was changed then.
    pub fn begin(path: &Path, existing: Existing) -> io::Result<Self> {
        // A link stays one.
        let place = fs::canonicalize(path).unwrap_or_else(|_| path.to_path_buf());
        let there = fs::metadata(&place).ok();
        if there.is_some() && existing == Existing::Kept {
            return Err(io::ErrorKind::AlreadyExists.into());
        }
        let in_place = || OpenOptions::new().write(true).truncate(true).open(&place);
        let part = match &there {
            // A pipe or a device.
            Some(there) if !there.is_file() => Part::InPlace(in_place()?),
            _ => match beside(&place) {
                // One may write to a file in a folder that takes no other.
                Err(error)
                    if there.is_some() && error.kind() == io::ErrorKind::PermissionDenied =>
                {
                    Part::InPlace(in_place()?)
                }
                part => Part::Beside(part?),
            },
        };
        Ok(Self {
            place,
            existing,
            there,
            part,
        })
    }

    /// Writes a text in place of what is there.
    ///
    /// # Errors
    /// Those of the system.
    pub fn write(path: &Path, text: &str) -> io::Result<()> {
        let mut whole = Self::begin(path, Existing::Replaced)?;
        whole.file().write_all(text.as_bytes())?;
        whole.finish()
    }

    /// Where to write to.
    pub fn file(&mut self) -> &mut File {
        match &mut self.part {
            Part::Beside(part) => part.as_file_mut(),
            Part::InPlace(file) => file,
        }
    }

    /// Gives it its name.
    ///
    /// # Errors
    /// `AlreadyExists` where another file was made meanwhile that is kept, and those of the system.
    pub fn finish(self) -> io::Result<()> {
        let Part::Beside(part) = self.part else {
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

/// A file in the same folder, gone unless it is given a name.
fn beside(place: &Path) -> io::Result<NamedTempFile> {
    let mut part = tempfile::Builder::new();
    part.prefix(".kvorum-").suffix(".part");
    #[cfg(unix)]
    part.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    let folder = place
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    part.tempfile_in(folder.unwrap_or(Path::new(".")))
}
