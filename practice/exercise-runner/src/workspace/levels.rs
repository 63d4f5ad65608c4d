//! Writes the task and the tests of each revealed level into the learner's folder. The solution file is never touched.

use std::path::PathBuf;

use super::test_files::name_tests_for_level;
use super::{Workshop, rename_to_backup, write_if_missing};
use crate::catalogue::Exercise;
use crate::error::ExerciseError;
use crate::language::Language;
use crate::levels::ExerciseLevels;

impl Workshop {
    /// Returns the path of the file that holds the task of a level after the first.
    #[must_use]
    pub fn level_file(&self, exercise: &Exercise, level: usize, language: Language) -> PathBuf {
        let name = format!("level-{level}-{}.md", language.name());
        self.exercise_folder(exercise).join(name)
    }

    /// Returns whether the learner's file is still the starter.
    #[must_use]
    pub fn has_unchanged_starter(&self, exercise: &Exercise, language: Language) -> bool {
        let text = std::fs::read_to_string(self.file(exercise, language));
        text.is_ok_and(|text| text == exercise.starter(language))
    }

    /// Creates the missing files of the revealed levels.
    pub(crate) fn write_revealed_level_files(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        let Some(levels) = ExerciseLevels::for_exercise(exercise) else {
            return Ok(());
        };
        for level in 2..=levels.current(&self.settings) {
            let (title, task) = (levels.title(level), levels.task(level, language));
            let file = self.level_file(exercise, level, language);
            write_if_missing(&file, &format!("# {title}\n\n{task}"))?;

            let path = self.level_tests_path(exercise, level, language);
            write_if_missing(&path, &self.level_tests(exercise, levels, level, language))?;
        }
        Ok(())
    }

    pub(super) fn level_tests(
        &self,
        exercise: &Exercise,
        levels: ExerciseLevels<'_>,
        level: usize,
        language: Language,
    ) -> String {
        let tests = self.example_tests(&levels.as_exercise(level), language);
        name_tests_for_level(exercise, level, language, tests)
    }

    /// Returns to the first level, and removes the tasks and the tests of the others. Tests that the learner has changed
    /// become backups.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if a file can't be removed or renamed.
    pub fn reset_to_first_level(
        &mut self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        let Some(levels) = ExerciseLevels::for_exercise(exercise) else {
            return Ok(());
        };
        levels.reset_to_first_level(&mut self.settings);
        let unchanged = self.unchanged_example_tests(exercise, language);
        let mut generated = Vec::from_iter(self.failure_test(exercise, language));
        for level in 2..=levels.count() {
            generated.extend(Language::ALL.map(|it| self.level_file(exercise, level, it)));
            let tests = self.level_tests_path(exercise, level, language);
            if unchanged.iter().any(|(path, _)| *path == tests) {
                generated.push(tests);
            } else if tests.is_file() {
                rename_to_backup(&tests)?;
            }
        }
        let mut files = generated.iter().filter(|file| file.is_file());
        files.try_for_each(|file| {
            std::fs::remove_file(file).map_err(ExerciseError::map_io_error(file))
        })
    }

    pub(super) fn level_tests_path(
        &self,
        exercise: &Exercise,
        level: usize,
        language: Language,
    ) -> PathBuf {
        let stem = exercise.card.file_stem(language);
        match language {
            Language::Python => self
                .exercise_folder(exercise)
                .join(format!("test_{stem}_level_{level}.py")),
            Language::Java => {
                let folder = self
                    .java_tests_folder()
                    .join(self.read_java_file(exercise).package_folder());
                folder.join(format!("{stem}Level{level}Test.java"))
            }
        }
    }
}
