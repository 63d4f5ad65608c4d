//! Runs the learner's own programs: the playground, which is a scratch file in each language, and their own test in an
//! exercise's file.

use std::path::{Path, PathBuf};

use super::error::ExerciseError;
use super::harness::{Harness, Ran};
use super::host::launcher_jar_path;
use super::language::Language;
use super::workspace::{Workshop, write_if_missing};

/// The name of the playground's subfolder in the learner's exercise folder.
const FOLDER: &str = "playground";
/// The path of the built JAR in a clone of this repository.
const LIBRARY: &str = "bindings/java/target/kvorum.jar";

/// Returns the playground's first program, which uses the Kvorum bindings only if `has_bindings` is true.
#[must_use]
pub fn playground_starter(language: Language, has_bindings: bool) -> &'static str {
    match (language, has_bindings) {
        (Language::Python, true) => include_str!("project/playground.py"),
        (Language::Java, true) => include_str!("project/Playground.java"),
        (Language::Python, false) => include_str!("project/standalone/playground.py"),
        (Language::Java, false) => include_str!("project/standalone/Playground.java"),
    }
}

/// Returns the sentences that say how to add a test to an exercise's file, and the code to add.
#[must_use]
pub fn own_test_advice(language: Language) -> (String, &'static str) {
    let (place, code) = match language {
        Language::Python => (
            "at the end of the file",
            "if __name__ == \"__main__\":\n    print(\"Call your code here\")",
        ),
        Language::Java => (
            "inside the file's first class",
            "public static void main(String[] args) {\n    System.out.println(\"Call your code here\");\n}",
        ),
    };
    let text =
        format!("To try your code, add a test {place}, and press Run. The checks skip that test.");
    (text, code)
}

/// Runs an exercise's file as a program. A Java file without a `main` method prints nothing, as a Python file would.
///
/// # Errors
/// Returns the errors of [`Harness::run`].
#[expect(clippy::disallowed_methods, reason = "this reads the learner's file")]
pub fn run_own_test(
    harness: &Harness,
    file: &Path,
    library: Option<&Path>,
) -> Result<Ran, ExerciseError> {
    let code = std::fs::read(file).map_err(ExerciseError::map_io_error(file))?;
    let code = String::from_utf8_lossy(&code);
    let words = Vec::from_iter(
        code.split(|c: char| !c.is_alphanumeric())
            .filter(|it| !it.is_empty()),
    );
    let has_main = words.windows(2).any(|pair| pair == ["void", "main"]);
    match harness.language() == Language::Java && !has_main {
        true => Ok(Ran {
            printed: String::new(),
            more: 0,
            failure: None,
        }),
        false => harness.run(file, library),
    }
}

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

    /// Creates the playground file if it is missing, and returns its path. The first program uses the Kvorum bindings
    /// if they are installed, and otherwise only the standard library, so that it runs either way.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the file can't be written.
    pub fn start_playground(&self, language: Language) -> Result<PathBuf, ExerciseError> {
        let file = self.playground(language);
        if !file.exists() {
            write_if_missing(
                &file,
                playground_starter(language, self.has_bindings(language)),
            )?;
        }
        Ok(file)
    }

    fn has_bindings(&self, language: Language) -> bool {
        if language == Language::Java {
            return self.bindings_jar().is_some();
        }
        // Only the interpreter that will run the program knows whether the package is there and works.
        let try_starter = || {
            let folder = tempfile::tempdir().ok()?;
            let file = folder.path().join("playground.py");
            write_if_missing(&file, playground_starter(language, true)).ok()?;
            let harness = Harness::start(language, folder.path()).ok()?;
            harness.run(&file, None).ok()
        };
        try_starter().is_some_and(|ran| ran.failure.is_none())
    }

    /// The JAR of the bindings: the one that started this command, or else the one built in an enclosing clone.
    #[must_use]
    pub fn bindings_jar(&self) -> Option<PathBuf> {
        let mut above = self.root().ancestors().map(|folder| folder.join(LIBRARY));
        launcher_jar_path().or_else(|| above.find(|library| library.is_file()))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_program_runs_whether_or_not_the_bindings_are_installed() {
        let folder = tempfile::tempdir().unwrap();
        let workshop = Workshop::discover(folder.path(), 1).unwrap();
        for language in Language::ALL {
            let file = workshop.start_playground(language).unwrap();
            let harness = Harness::start(language, &workshop.internal_dir()).unwrap();
            let ran = harness
                .run(&file, workshop.bindings_jar().as_deref())
                .unwrap();
            assert_eq!(ran.failure, None, "{}", ran.printed);
            assert!(!ran.printed.is_empty());
        }
    }
}
