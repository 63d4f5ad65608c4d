//! Writes the task and the tests of each revealed level into the learner's folder. The solution file is never touched.

use std::path::PathBuf;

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
        let stem = exercise.card.file_stem(language);
        let class = format!("class {stem}Level{level}Test");
        match language {
            Language::Python => tests,
            Language::Java => tests.replace(&format!("class {stem}Test"), &class),
        }
    }

    /// Returns to the first level. The later levels' tests become backups, because they don't fit the starter.
    pub(super) fn reset_to_first_level(
        &mut self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        let Some(levels) = ExerciseLevels::for_exercise(exercise) else {
            return Ok(());
        };
        levels.reset_to_first_level(&mut self.settings);
        let tests =
            (2..=levels.count()).map(|level| self.level_tests_path(exercise, level, language));
        tests
            .filter(|file| file.is_file())
            .try_for_each(|file| rename_to_backup(&file).map(drop))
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
