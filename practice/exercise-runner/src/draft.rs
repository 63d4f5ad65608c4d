//! Optimistic concurrency control for a learner's file, which can be edited both in the browser and in a local editor.
//!
//! Each save names the version that it is based on, so it never silently overwrites a concurrent edit.
#![expect(
    clippy::disallowed_methods,
    reason = "this reads the files that the learner writes"
)]

use std::io::{ErrorKind, Read as _};
use std::path::Path;

use kvorum::base::hash::hash64;

use super::error::ExerciseError;
#[cfg(feature = "live")]
use crate::WholeFile;

/// The maximum size of an editable file, in bytes. The longest reference solution has about 8,000 bytes.
pub const DRAFT_BYTES_MAX: usize = 1 << 16;

/// The contents and version of a file on disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    /// The contents of the file.
    pub text: String,
    /// A hash of `text` that serves as its version.
    pub version: String,
}

/// The outcome of saving a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Saved {
    /// The text is on disk and has this version.
    As(String),
    /// Nothing was written, because the file was changed or deleted after the base version was read. Holds the current
    /// file, if any.
    Changed(Option<Draft>),
}

impl Draft {
    fn from_text(text: String) -> Self {
        let version = format!("{:016x}", hash64(text.as_bytes()));
        Self { text, version }
    }

    /// Reads a file, or returns `None` if it doesn't exist.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the file can't be read, is not UTF-8, or is larger than [`DRAFT_BYTES_MAX`].
    pub fn read(path: &Path) -> Result<Option<Self>, ExerciseError> {
        let file = match std::fs::File::open(path) {
            Ok(file) => file,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(ExerciseError::map_io_error(path)(error)),
        };
        let mut text = String::new();
        file.take(DRAFT_BYTES_MAX as u64 + 1)
            .read_to_string(&mut text)
            .map_err(ExerciseError::map_io_error(path))?;
        check_size(path, &text)?;
        Ok(Some(Self::from_text(text)))
    }

    /// Writes `text` if the file on disk still has `version`. A `version` of `None` means that the file must not exist.
    ///
    /// # Errors
    /// Returns the same errors as [`read`](Self::read), and [`ExerciseError::File`] if the write fails. The file is
    /// unchanged after an error.
    #[cfg(feature = "live")]
    pub fn save(path: &Path, text: &str, version: Option<&str>) -> Result<Saved, ExerciseError> {
        check_size(path, text)?;
        let there = Self::read(path)?;
        let draft = Self::from_text(text.to_owned());
        if there.as_ref() == Some(&draft) {
            return Ok(Saved::As(draft.version));
        }
        if there.as_ref().map(|there| there.version.as_str()) != version {
            return Ok(Saved::Changed(there));
        }
        WholeFile::write(path, text).map_err(ExerciseError::map_io_error(path))?;
        Ok(Saved::As(draft.version))
    }
}

fn check_size(path: &Path, text: &str) -> Result<(), ExerciseError> {
    if text.len() <= DRAFT_BYTES_MAX {
        return Ok(());
    }
    let long = format!("the file is larger than {DRAFT_BYTES_MAX} bytes");
    Err(ExerciseError::map_io_error(path)(std::io::Error::other(
        long,
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn saving_does_not_overwrite_an_unseen_external_edit() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("ring.py");
        assert_eq!(Draft::read(&path).unwrap(), None);
        let Saved::As(first) = Draft::save(&path, "one", None).unwrap() else {
            panic!("nothing was there");
        };
        std::fs::write(&path, "theirs").unwrap();
        let theirs = Draft::read(&path).unwrap();
        let mine = |version: Option<&str>| Draft::save(&path, "mine", version).unwrap();
        assert_eq!(mine(Some(&first)), Saved::Changed(theirs.clone()));
        assert_eq!(mine(None), Saved::Changed(theirs.clone()));
        assert_eq!(std::fs::read_to_string(&path).unwrap(), "theirs");

        let seen = theirs.unwrap().version;
        let Saved::As(mine_now) = mine(Some(&seen)) else {
            panic!("it was seen");
        };
        assert_eq!(std::fs::read_to_string(&path).unwrap(), "mine");
        // Saving text that is already on disk succeeds, even with an outdated version.
        assert_eq!(mine(Some(&first)), Saved::As(mine_now.clone()));
        std::fs::remove_file(&path).unwrap();
        assert_eq!(mine(Some(&mine_now)), Saved::Changed(None));
    }

    #[test]
    fn an_oversized_or_non_utf8_file_is_rejected_and_left_unchanged() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("ring.py");
        let long = "x".repeat(DRAFT_BYTES_MAX + 1);
        assert!(Draft::save(&path, &long, None).is_err());
        assert!(!path.exists());
        for bytes in [long.as_bytes(), b"\xff\xfe"] {
            std::fs::write(&path, bytes).unwrap();
            assert!(Draft::read(&path).is_err());
            assert!(Draft::save(&path, "mine", None).is_err());
            assert_eq!(std::fs::read(&path).unwrap(), bytes);
        }
    }
}
