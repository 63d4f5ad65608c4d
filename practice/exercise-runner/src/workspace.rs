//! Manages the learner's exercise folder, `kvorum-exercises`, which contains a Python project and a Java project that
//! the learner owns.
//!
//! ```text
//!   kvorum-exercises/
//!     pyproject.toml  conftest.py           `pytest` runs in every folder
//!     2.1-ring/       ring.py  test_ring.py  test_failure_2_1.py  results.json
//!                     in_cluster.py          runs this part in a cluster
//!     in_cluster.py                          runs all six parts
//!     kvorum_testing/                        helpers for the Python tests
//!     java/           pom.xml                `mvn test -Dtest=RingTest`
//!       src/main/java/  Ring.java
//!       src/test/java/  RingTest.java  RingFailureTest.java  RingInCluster.java  StoreInCluster.java  kvorum/
//!     playground/     playground.py  Playground.java
//!     .kvorum/                               settings and caches
//! ```
#![expect(
    clippy::disallowed_methods,
    reason = "this writes the files that the learner asked for"
)]

mod cluster_program;
mod levels;
mod own_files;
mod packages;
mod test_files;

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use kvorum_quiz::Attempt;
use kvorum_quiz::learner::ItemState;
use serde::{Deserialize, Serialize};

use super::catalogue::Exercise;
use super::error::ExerciseError;
use super::host::{launcher_jar_path, relaunch_command};
use super::language::Language;
use super::learner_files::check_folder_format;
use super::staged_file::{StagedFile, name_backup};

/// The name of the learner's exercise folder.
pub const WORKSHOP: &str = "kvorum-exercises";
/// The name of the subfolder that holds Kvorum's settings and caches.
const KEPT: &str = ".kvorum";
/// The name of the subfolder that holds the Maven project for all Java exercises.
const JAVA: &str = "java";
/// The file in [`KEPT`] that holds the path of the JAR. `conftest.py` reads it to run the full check.
const JAR_PATH: &str = "jar-path";
/// The file in [`KEPT`] from which the tests read the command that runs Kvorum, with one argument on each line.
const COMMAND: &str = "command";
/// The exclusive upper bound on a learner's seed, which keeps it easy to type.
const SEEDS: u64 = 10_000;

/// The project files shared by both languages, as path and contents. The language-specific files follow.
const PROJECT: [(&str, &str); 1] = [(".gitignore", include_str!("project/gitignore"))];
const PYTHON_PROJECT: [(&str, &str); 2] = [
    ("pyproject.toml", include_str!("project/pyproject.toml")),
    ("conftest.py", include_str!("project/conftest.py")),
];
const JAVA_PROJECT: [(&str, &str); 1] = [("java/pom.xml", include_str!("project/pom.xml"))];

/// The learner's exercise folder and its settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Workshop {
    root: PathBuf,
    /// The settings stored in `.kvorum/settings.toml`.
    pub settings: Settings,
}

/// The learner's latest choices and work in progress, which persist between commands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Settings {
    /// The most recently used language.
    pub language: Language,
    /// The seed for this learner's random test cases.
    pub seed: u64,
    /// The id of the exercise that was started last.
    pub exercise: Option<String>,
    /// The number of hints shown since the last pass, keyed by exercise id.
    pub hints: BTreeMap<String, u32>,
    /// Work that is not yet in the progress database, keyed by exercise id.
    pub work: BTreeMap<String, Work>,
}

/// Tracks the learner's working time and latest check result for one exercise. The time accumulates until a check is
/// saved as an attempt in the progress database, and then restarts from zero.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Work {
    /// The time of the learner's last activity, in milliseconds since the Unix epoch.
    pub last_ms: i64,
    /// The working time so far, in milliseconds.
    pub spent_ms: u64,
    /// The outcome of the latest check: the name of the failed test, or `passed`.
    pub outcome: Option<String>,
}

/// The idle timeout, in milliseconds. A longer gap between activities doesn't count as working time.
const AWAY_MS: u64 = 30 * 60 * 1000;

impl Work {
    /// Records activity at `now_ms` and updates the working time. Returns whether the learner had been idle.
    pub fn record_activity(&mut self, now_ms: i64) -> bool {
        let since_ms = now_ms.abs_diff(self.last_ms);
        let was_away = since_ms > AWAY_MS;
        if !was_away {
            self.spent_ms += since_ms;
        }
        self.last_ms = now_ms;
        was_away
    }

    /// Records the outcome of a check. If it counts as a new attempt, returns the working time in milliseconds since
    /// the previous one. A repeated outcome counts only if the learner was idle in between.
    pub fn record_outcome(&mut self, now_ms: i64, outcome: &str) -> Option<u64> {
        let was_away = self.record_activity(now_ms);
        if !was_away && self.outcome.as_deref() == Some(outcome) {
            return None;
        }
        self.outcome = Some(outcome.to_owned());
        Some(core::mem::take(&mut self.spent_ms))
    }
}

impl Settings {
    /// Returns the settings of a new learner, whose test cases are derived from `seed`.
    #[must_use]
    pub fn seeded(seed: u64) -> Self {
        Self {
            seed: seed % SEEDS,
            ..Self::default()
        }
    }

    /// Counts one more hint for `item`, and returns all of `hints` that have been revealed.
    pub fn reveal_hint<'a>(&mut self, item: &str, hints: &'a [String]) -> &'a [String] {
        let taken = self.hints.entry(item.to_owned()).or_default();
        let shown = hints.len().min((*taken as usize).saturating_add(1));
        *taken = (*taken).max(shown as u32);
        &hints[..shown]
    }

    /// Does the work of [`Workshop::reconcile`].
    pub fn reconcile(&mut self, item: &str, recorded: Option<&ItemState>, passed: bool) {
        if recorded.is_none_or(|state| state.last_right != passed)
            && let Some(work) = self.work.get_mut(item)
        {
            work.outcome = None;
        }
    }

    /// Adds the hints taken and the working time to `attempt`, and returns it if it should be recorded. It shouldn't be
    /// if the learner checked the unmodified starter, or if `outcome` is the same as last time.
    pub fn finalize_attempt(
        &mut self,
        attempt: Attempt,
        outcome: &str,
        is_starter: bool,
    ) -> Option<Attempt> {
        let work = self.work.entry(attempt.item.clone()).or_default();
        if is_starter {
            work.record_activity(attempt.at_ms);
            return None;
        }
        let elapsed_ms = work.record_outcome(attempt.at_ms, outcome)?;
        let hints = match attempt.right {
            true => self.hints.remove(&attempt.item),
            false => self.hints.get(&attempt.item).copied(),
        };
        Some(Attempt {
            hints: hints.unwrap_or(0),
            elapsed_ms,
            ..attempt
        })
    }
}

impl Workshop {
    /// Finds the exercise folder in `from` or one of its ancestors. If there is none, returns a workshop to be created
    /// in `from`, whose test cases use `seed`.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the settings can't be read, or if the folder has a newer format.
    pub fn discover(from: &Path, seed: u64) -> Result<Self, ExerciseError> {
        Self::discover_named(WORKSHOP, from, seed)
    }

    /// Finds a workshop folder with a custom name, for activities other than exercises, such as bug hunts.
    ///
    /// # Errors
    /// Returns the same errors as [`Workshop::discover`].
    pub fn discover_named(folder: &str, from: &Path, seed: u64) -> Result<Self, ExerciseError> {
        let found = from.ancestors().find_map(|above| {
            let is_it = above.file_name().is_some_and(|name| name == folder);
            let root = if is_it {
                above.to_owned()
            } else {
                above.join(folder)
            };
            root.is_dir().then_some(root)
        });
        let root = found.unwrap_or_else(|| from.join(folder));
        let path = root.join(KEPT).join("settings.toml");
        let settings = match std::fs::read_to_string(&path) {
            Ok(text) => {
                check_folder_format(&text)
                    .map_err(std::io::Error::other)
                    .map_err(ExerciseError::map_io_error(path))?;
                toml::from_str(&text).unwrap_or_default()
            }
            Err(error) if error.kind() == ErrorKind::NotFound => Settings::seeded(seed),
            Err(error) => return Err(ExerciseError::map_io_error(path)(error)),
        };
        Ok(Self { root, settings })
    }

    /// Returns the path of the workshop's folder.
    #[must_use]
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the directory for Kvorum's internal files, such as compiled classes. It is safe to delete.
    #[must_use]
    pub fn internal_dir(&self) -> PathBuf {
        self.root.join(KEPT)
    }

    /// Returns the path of the learner's file for an exercise. A Java file that already exists next to the Python file
    /// is used instead of the Maven project's path.
    #[must_use]
    pub fn file(&self, exercise: &Exercise, language: Language) -> PathBuf {
        let name = exercise.card.file(language);
        let beside = self.exercise_folder(exercise).join(name);
        match language {
            Language::Java if !beside.is_file() => self.java_source_path(exercise),
            _ => beside,
        }
    }

    /// Returns the language in which to continue an exercise. This is the most recently used language, unless the
    /// exercise was started only in the other one.
    #[must_use]
    pub fn language(&self, exercise: &Exercise) -> Language {
        let usual = self.settings.language;
        let mut all = [usual].into_iter().chain(Language::ALL);
        let started = all.find(|language| self.file(exercise, *language).is_file());
        started.unwrap_or(usual)
    }

    /// Reveals the next hint and returns all hints revealed so far. The hint count is recorded with the next check.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the settings can't be saved.
    pub fn hint<'a>(&mut self, exercise: &'a Exercise) -> Result<&'a [String], ExerciseError> {
        self.next_hint(&exercise.card.id, exercise.hints(&self.settings))
    }

    /// Reveals the next of `hints` for the item called `id`, and returns all hints revealed so far.
    ///
    /// # Errors
    /// Returns the same errors as [`Workshop::hint`].
    pub fn next_hint<'a>(
        &mut self,
        id: &str,
        hints: &'a [String],
    ) -> Result<&'a [String], ExerciseError> {
        let shown = self.settings.reveal_hint(id, hints);
        self.save_settings()?;
        Ok(shown)
    }

    /// Makes sure that the result of a check is recorded if the progress database doesn't have it.
    ///
    /// A result that repeats the previous one is normally skipped. However, the database may no longer count the
    /// previous result, for example after `kvorum progress reset`. Call this before concluding a check. `recorded` is
    /// the item's state in the database, and `passed` is the new result.
    pub fn reconcile(&mut self, item: &str, recorded: Option<&ItemState>, passed: bool) {
        self.settings.reconcile(item, recorded, passed);
    }

    /// Returns the path of the exercise's subfolder.
    fn exercise_folder(&self, exercise: &Exercise) -> PathBuf {
        self.root.join(exercise.card.folder())
    }

    /// Returns the path of the exercise's `results.json`, which is the same for both languages, and creates its folder.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the folder can't be created.
    pub fn results(&self, exercise: &Exercise) -> Result<PathBuf, ExerciseError> {
        let folder = self.exercise_folder(exercise);
        std::fs::create_dir_all(&folder).map_err(ExerciseError::map_io_error(&folder))?;
        Ok(folder.join("results.json"))
    }

    /// Returns the exercise whose folder contains the path `from`.
    #[must_use]
    pub fn exercise_at(&self, from: &Path) -> Option<&'static Exercise> {
        let inside = from.strip_prefix(&self.root).ok()?;
        let folder = inside.iter().next()?.to_str()?;
        let mut all = super::exercises().iter();
        all.find(|exercise| exercise.card.folder() == folder)
    }

    /// Creates the starter, test and project files for an exercise, without overwriting existing files. Returns the
    /// path of the learner's file and whether it was just created.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if a file can't be written.
    pub fn start(
        &mut self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(PathBuf, bool), ExerciseError> {
        let file = self.file(exercise, language);
        self.settings.language = language;
        self.settings.exercise = Some(exercise.card.id.clone());
        self.save_settings()?;
        let is_new = write_if_missing(&file, &exercise.starter(language))?;
        if self.supports_tests(exercise, language) {
            let project: &[_] = match language {
                Language::Python => &PYTHON_PROJECT,
                Language::Java => &JAVA_PROJECT,
            };
            for (name, text) in PROJECT.iter().chain(project) {
                write_if_missing(&self.root.join(name), text)?;
            }
            self.write_example_tests(exercise, language)?;
            self.update_test_helpers(exercise, language)?;
        }
        Ok((file, is_new))
    }

    /// Restarts an exercise from the starter. Renames the learner's file to an unused backup name and returns that
    /// path.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if a file can't be renamed or written. The error names the backup if there is one.
    pub fn reset(
        &mut self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<PathBuf, ExerciseError> {
        let file = self.file(exercise, language);
        let starter = StagedFile::beside(&file, exercise.starter(language))?;
        if let (Language::Java, Ok(source)) = (language, std::fs::read_to_string(&file)) {
            self.back_up_outdated_test(exercise, &source)?;
        }
        let kept = rename_to_backup(&file)?;
        // A Java starter may belong in another package than the learner's file.
        starter
            .move_to(&self.file(exercise, language))
            .and_then(|()| self.reset_to_first_level(exercise, language))
            .and_then(|()| self.start(exercise, language))
            .map_err(|it| name_backup(it, &kept))?;
        Ok(kept)
    }

    /// Saves the settings to disk.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if they can't be written.
    pub fn save_settings(&self) -> Result<(), ExerciseError> {
        let kept = self.internal_dir();
        std::fs::create_dir_all(&kept).map_err(ExerciseError::map_io_error(&kept))?;
        write_if_missing(&kept.join(".gitignore"), "*\n")?;
        if let Some(jar) = launcher_jar_path() {
            let path = kept.join(JAR_PATH);
            std::fs::write(&path, jar.to_string_lossy().as_bytes())
                .map_err(ExerciseError::map_io_error(path))?;
        }
        if let Some(command) = relaunch_command() {
            let lines = command.iter().map(|word| format!("{}\n", word.display()));
            test_files::write_if_changed(&kept.join(COMMAND), &String::from_iter(lines))?;
        }
        let path = kept.join("settings.toml");
        let text = toml::to_string(&self.settings).unwrap_or_default();
        StagedFile::beside(&path, &text)?.move_to(&path)
    }
}

/// Renames a file to an unused name such as `ring.py.1`, and returns the new path.
///
/// # Errors
/// Returns [`ExerciseError::File`] if the file can't be renamed.
pub fn rename_to_backup(file: &Path) -> Result<PathBuf, ExerciseError> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let beside = |number: u32| file.with_file_name(format!("{name}.{number}"));
    let mut free = (1..).map(beside).filter(|path| !path.exists());
    let kept = free.next().unwrap_or_else(|| beside(0));
    std::fs::rename(file, &kept).map_err(ExerciseError::map_io_error(file))?;
    Ok(kept)
}

/// Creates a file and its parent directories unless the file already exists. Returns whether the file was created.
pub(super) fn write_if_missing(path: &Path, text: &str) -> Result<bool, ExerciseError> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).map_err(ExerciseError::map_io_error(folder))?;
    }
    match OpenOptions::new().write(true).create_new(true).open(path) {
        Ok(mut file) => file
            .write_all(text.as_bytes())
            .map(|()| true)
            .map_err(|error| {
                // The next call would take a partial file for the learner's own.
                drop(std::fs::remove_file(path));
                ExerciseError::map_io_error(path)(error)
            }),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(false),
        Err(error) => Err(ExerciseError::map_io_error(path)(error)),
    }
}

#[cfg(test)]
mod tests {
    use super::super::find;
    use super::*;

    #[test]
    fn idle_time_is_not_counted_as_work() {
        let mut work = Work::default();
        let minute = 60_000;
        let was_away = [100, 110, 130, 500, 501].map(|at| work.record_activity(at * minute));
        assert_eq!(was_away, [true, false, false, true, false]);
        assert_eq!(work.spent_ms, 31 * 60_000);
    }

    #[test]
    fn the_exercise_directory_is_found_from_inside_or_above_and_edits_are_preserved() {
        let place = tempfile::tempdir().unwrap();
        let mut workshop = Workshop::discover(place.path(), 7).unwrap();
        let ring = find("2.1").unwrap();
        let (file, is_new) = workshop.start(ring, Language::Python).unwrap();
        assert!(is_new);
        std::fs::write(&file, "mine").unwrap();
        for from in [place.path(), file.parent().unwrap()] {
            let mut again = Workshop::discover(from, 8).unwrap();
            assert_eq!(again, workshop);
            assert_eq!(
                again.start(ring, Language::Python).unwrap(),
                (file.clone(), false)
            );
        }
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "mine");
        let kept = [1, 2].map(|_| workshop.reset(ring, Language::Python).unwrap());
        assert_eq!(std::fs::read_to_string(&kept[0]).unwrap(), "mine");
        let starter = ring.starter(Language::Python);
        assert_eq!(std::fs::read_to_string(&kept[1]).unwrap(), starter);
        assert_eq!(std::fs::read_to_string(&file).unwrap(), starter);
        let old = workshop.exercise_folder(ring).join("Ring.java");
        std::fs::write(&old, "begun before there was a project").unwrap();
        assert_eq!(workshop.start(ring, Language::Java).unwrap(), (old, false));
        let at = |from: &Path| {
            workshop
                .exercise_at(from)
                .map(|exercise| exercise.card.id.as_str())
        };
        assert_eq!(at(file.parent().unwrap()), Some("ring"));
        assert_eq!(at(place.path()), None);
    }
}
