//! The course's data files: the path, the challenges, the interview scenarios and the classifier's weights.
//!
//! Each crate embeds its own files. The study module is checked in, and every rebuild adds megabytes to the history, so
//! it's built with the `external-data` feature and gets the same files from the page instead.

use std::sync::OnceLock;

/// A file's path in the repository, and its contents.
pub type DataFile = (&'static str, &'static [u8]);

static EXTERNAL: OnceLock<Vec<DataFile>> = OnceLock::new();

/// The files that a crate can read.
#[derive(Clone, Copy, Debug)]
pub struct DataFiles(&'static [DataFile]);

impl DataFiles {
    /// Use this in a constant, so that a build with `external-data` leaves out the embedded files.
    #[must_use]
    pub const fn new(embedded: &'static [DataFile]) -> Self {
        Self(if cfg!(feature = "external-data") {
            &[]
        } else {
            embedded
        })
    }

    /// Supplies the files of all crates to a build with `external-data`. Returns false if it already has them.
    #[must_use]
    pub fn install(files: Vec<DataFile>) -> bool {
        EXTERNAL.set(files).is_ok()
    }

    /// Returns every file.
    ///
    /// # Panics
    /// With `external-data`, panics if [`Self::install`] hasn't been called.
    #[must_use]
    pub fn all(self) -> &'static [DataFile] {
        if cfg!(feature = "external-data") {
            EXTERNAL.get().expect("the page must send the data first")
        } else {
            self.0
        }
    }

    /// Returns a file's contents.
    ///
    /// # Panics
    /// Panics if the file doesn't exist.
    #[must_use]
    pub fn bytes(self, path: &str) -> &'static [u8] {
        let file = self.all().iter().find(|(name, _)| *name == path);
        file.unwrap_or_else(|| panic!("{path} is missing")).1
    }

    /// Returns a file's text.
    ///
    /// # Panics
    /// Panics if the file doesn't exist, or isn't UTF-8.
    #[must_use]
    pub fn text(self, path: &str) -> &'static str {
        str::from_utf8(self.bytes(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    /// Returns the relative path and the text of each file under `folder`, which ends with a slash.
    pub fn texts_in(self, folder: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
        let files = self.all().iter();
        files.filter_map(move |(path, _)| Some((path.strip_prefix(folder)?, self.text(path))))
    }
}

/// This crate's files.
pub const QUIZ_DATA: DataFiles = DataFiles::new(&[
    (
        "quizzes/challenges.toml",
        include_bytes!("../challenges.toml"),
    ),
    ("quizzes/path.toml", include_bytes!("../path.toml")),
]);
