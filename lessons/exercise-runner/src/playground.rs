//! The playground: a scratch file in each language for experimenting with the Kvorum bindings.

use std::path::PathBuf;

use super::error::ExerciseError;
use super::harness::Ran;
use super::host::jar;
use super::language::Language;
use super::workshop::{Workshop, write_new};

/// The name of the playground's subfolder in the learner's exercise folder.
const FOLDER: &str = "playground";
/// The path of the built JAR in a clone of this repository.
const LIBRARY: &str = "bindings/java/target/kvorum.jar";

impl Workshop {
    /// Returns the path of the playground file for `language`.
    #[must_use]
    pub fn playground(&self, language: Language) -> PathBuf {
        let name = match language {
            Language::Python => "playground.py",
            Language::Java => "Playground.java",
        };
        self.root().join(FOLDER).join(name)
    }

    /// Creates the playground file if it is missing, and returns its path.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the file can't be written.
    pub fn start_playground(&self, language: Language) -> Result<PathBuf, ExerciseError> {
        let file = self.playground(language);
        let text = match language {
            Language::Python => include_str!("project/playground.py"),
            Language::Java => include_str!("project/Playground.java"),
        };
        write_new(&file, text)?;
        Ok(file)
    }

    /// The JAR of the bindings: the one that started this command, or else the one built in an enclosing clone.
    #[must_use]
    pub fn library(&self) -> Option<PathBuf> {
        let mut above = self.root().ancestors().map(|folder| folder.join(LIBRARY));
        jar().or_else(|| above.find(|library| library.is_file()))
    }
}

impl Ran {
    /// Returns instructions for building the bindings if the program failed because they are missing.
    #[must_use]
    pub fn advice(&self, language: Language) -> Option<String> {
        let (missing, build) = match language {
            Language::Python => ("No module named 'kvorum'", "pip install ./bindings/python"),
            Language::Java => (
                "package dev.kvorum does not exist",
                "mvn -q -f bindings/java/pom.xml package",
            ),
        };
        self.printed.contains(missing).then(|| {
            format!("The Kvorum bindings are missing. To build them, run `{build}` in a clone of the repository.")
        })
    }
}
