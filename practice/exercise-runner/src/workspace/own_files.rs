//! Tells the learner's files from those that Kvorum, an editor or a build tool wrote.

use std::ffi::OsStr;
use std::io;
use std::path::{Path, PathBuf};

use super::cluster_program::pom_with_jar;
use super::test_files::{JUNIT_SETTINGS, JUNIT_SETTINGS_FILE, SCRIPT};
use super::{JAVA_PROJECT, PYTHON_PROJECT, Workshop};
use crate::catalogue::{Exercise, exercises};
use crate::error::ExerciseError;
use crate::language::Language;
use crate::levels::ExerciseLevels;

/// The maximum number of files and folders to look at.
const ENTRIES_MAX: usize = 10_000;
/// The names of generated files and folders, wherever they are.
const GENERATED: [&str; 7] = [
    "__pycache__",
    "target",
    "node_modules",
    "kvorum_testing",
    "results.json",
    "failure.svg",
    SCRIPT,
];

/// Returns whether a name is hidden or generated, or that of a backup such as `ring.py.1` or `ring.py.imported-1`.
fn is_skipped_name(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    let suffix = name.rsplit_once('.').map_or("", |it| it.1);
    let is_backup = suffix
        .trim_start_matches("imported-")
        .parse::<u32>()
        .is_ok();
    is_backup || name.starts_with('.') || name.ends_with('~') || GENERATED.contains(&&*name)
}

fn has_text(path: &Path, text: &str) -> bool {
    std::fs::read(path).is_ok_and(|it| it == text.as_bytes())
}

impl Workshop {
    /// Returns the solutions, and every other file that the learner has added or changed.
    pub(crate) fn own_files(&self) -> Result<Vec<PathBuf>, ExerciseError> {
        let (mut folders, mut files, mut count) = (vec![self.root.clone()], Vec::new(), 0);
        while let Some(folder) = folders.pop() {
            let entries = std::fs::read_dir(&folder);
            for entry in entries
                .map_err(ExerciseError::map_io_error(folder))?
                .flatten()
            {
                count += 1;
                let path = entry.path();
                if is_skipped_name(&entry.file_name()) || path.join("pyvenv.cfg").exists() {
                    continue;
                }
                match entry.file_type().is_ok_and(|it| it.is_dir()) {
                    true => folders.push(path),
                    false => files.push(path),
                }
            }
            if count > ENTRIES_MAX {
                let problem = format!(
                    "it has more than {ENTRIES_MAX} files; move the ones that aren't yours"
                );
                return Err(ExerciseError::map_io_error(&self.root)(io::Error::other(
                    problem,
                )));
            }
        }
        let stock = self.stock_paths();
        files.retain(|file| !stock.iter().any(|it| file.starts_with(it)));
        files.sort();
        Ok(files)
    }

    /// Returns the files and folders that Kvorum keeps up to date, or that are still as it wrote them.
    fn stock_paths(&self) -> Vec<PathBuf> {
        let tests = self.java_tests_folder();
        let project = PYTHON_PROJECT.iter().chain(&JAVA_PROJECT);
        let project = project.map(|(name, text)| (self.root.join(name), *text));
        let junit = (tests.with_file_name(JUNIT_SETTINGS_FILE), JUNIT_SETTINGS);
        let [(pom_name, pom)] = JAVA_PROJECT;
        let pom = pom_with_jar(pom).unwrap_or_default();
        let unchanged = project
            .chain([junit, (self.root.join(pom_name), pom.as_str())])
            .filter(|(path, text)| has_text(path, text));
        let mut paths = Vec::from_iter(unchanged.map(|it| it.0));
        paths.extend(["kvorum/Harness.java", "kvorum/Solution.java"].map(|it| tests.join(it)));
        paths.extend(self.unchanged_cluster_programs());
        for exercise in exercises() {
            for language in Language::ALL {
                paths.extend(self.generated_test_paths(exercise, language));
                paths.extend(self.unchanged_paths(exercise, language));
            }
        }
        paths
    }

    fn unchanged_paths(&self, exercise: &Exercise, language: Language) -> Vec<PathBuf> {
        let tests = self.unchanged_example_tests(exercise, language);
        let mut paths = Vec::from_iter(tests.into_iter().map(|it| it.0));
        if let Some(levels) = ExerciseLevels::for_exercise(exercise) {
            paths.extend(
                (2..=levels.count()).map(|level| self.level_file(exercise, level, language)),
            );
        }
        paths
    }
}
