//! Writes a file's new text beside it first, so that a full disk can't damage the old one.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use tempfile::{NamedTempFile, TempPath};

use crate::error::ExerciseError;
use crate::workspace::rename_to_backup;

/// Creates a temporary file in the same directory as `place`. The file is deleted on drop unless it is persisted.
pub(crate) fn create_sibling_temp_file(place: &Path) -> io::Result<NamedTempFile> {
    let mut part = tempfile::Builder::new();
    part.prefix(".kvorum-").suffix(".part");
    #[cfg(unix)]
    part.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    let folder = place
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    part.tempfile_in(folder.unwrap_or(Path::new(".")))
}

/// A complete file that doesn't have its name yet.
#[derive(Debug)]
pub(crate) struct StagedFile(TempPath);

impl StagedFile {
    pub(crate) fn beside(path: &Path, text: impl AsRef<[u8]>) -> Result<Self, ExerciseError> {
        let write = || {
            let mut file = create_sibling_temp_file(path)?;
            file.as_file_mut().write_all(text.as_ref())?;
            Ok(Self(file.into_temp_path()))
        };
        write().map_err(ExerciseError::map_io_error(path))
    }

    /// Moves the file to `path`, and replaces any file there.
    pub(crate) fn move_to(self, path: &Path) -> Result<(), ExerciseError> {
        std::fs::create_dir_all(path.parent().unwrap_or(path))
            .and_then(|()| self.0.persist(path).map_err(|it| it.error))
            .map_err(ExerciseError::map_io_error(path))
    }
}

/// Replaces the text of an existing file, and returns the path at which the old text is kept.
///
/// # Errors
/// Returns [`ExerciseError::File`] if the new text can't be written, in which case the file is unchanged.
pub fn replace_with_backup(path: &Path, text: impl AsRef<[u8]>) -> Result<PathBuf, ExerciseError> {
    let staged = StagedFile::beside(path, text)?;
    let kept = rename_to_backup(path)?;
    staged.move_to(path).map_err(|it| name_backup(it, &kept))?;
    Ok(kept)
}

/// Adds the place of the learner's file to an error that happened after it was renamed.
pub(crate) fn name_backup(error: ExerciseError, kept: &Path) -> ExerciseError {
    match error {
        ExerciseError::File { path, source } => {
            let message = format!(
                "{source}; your previous version is saved as {}",
                kept.display()
            );
            let source = io::Error::new(source.kind(), message);
            ExerciseError::File { path, source }
        }
        other => other,
    }
}
