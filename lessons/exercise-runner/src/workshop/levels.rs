//! Writes the task and the tests of each revealed level into the learner's folder. The solution file is never touched.

use std::path::PathBuf;

use super::{JAVA, Workshop, back_up, write_new};
use crate::catalogue::Exercise;
use crate::error::ExerciseError;
use crate::language::Language;
use crate::levels::ExerciseLevels;

impl Workshop {
    /// Returns the path of the file that holds the task of a level after the first.
    #[must_use]
    pub fn level_file(&self, exercise: &Exercise, level: usize, language: Language) -> PathBuf {
        let name = format!("level-{level}-{}.md", language.name());
        self.folder(exercise).join(name)
    }

    /// Creates the missing files of the revealed levels.
    pub(crate) fn write_levels(
        &self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        let Some(levels) = ExerciseLevels::of(exercise) else {
            return Ok(());
        };
        let source = self.source(exercise, language);
        for level in 2..=levels.current(&self.settings) {
            let (title, task) = (levels.title(level), levels.task(level, language));
            let file = self.level_file(exercise, level, language);
            write_new(&file, &format!("# {title}\n\n{task}"))?;

            let part = levels.as_exercise(level);
            let mut tests = part.tests(language);
            if language == Language::Java {
                // A test that calls a missing method would keep Maven from compiling any test, so wait for the methods.
                let steps = (part.checks.examples)().into_iter().flat_map(|it| it.steps);
                let mut methods = steps.map(|step| step.method).filter(|it| *it != "new");
                if !methods.all(|name| source.contains(&format!(" {}(", language.named(name)))) {
                    continue;
                }
                let stem = exercise.card.stem(language);
                let class = format!("class {stem}Level{level}Test");
                tests = tests.replace(&format!("class {stem}Test"), &class);
            }
            write_new(&self.level_tests(exercise, level, language), &tests)?;
        }
        Ok(())
    }

    /// Returns to the first level. The later levels' tests become backups, because they don't fit the starter.
    pub(super) fn hide_levels(
        &mut self,
        exercise: &Exercise,
        language: Language,
    ) -> Result<(), ExerciseError> {
        let Some(levels) = ExerciseLevels::of(exercise) else {
            return Ok(());
        };
        levels.start_over(&mut self.settings);
        let tests = (2..=levels.count()).map(|level| self.level_tests(exercise, level, language));
        tests
            .filter(|file| file.is_file())
            .try_for_each(|file| back_up(&file).map(drop))
    }

    fn level_tests(&self, exercise: &Exercise, level: usize, language: Language) -> PathBuf {
        let stem = exercise.card.stem(language);
        match language {
            Language::Python => self
                .folder(exercise)
                .join(format!("test_{stem}_level_{level}.py")),
            Language::Java => self
                .root
                .join(JAVA)
                .join(format!("src/test/java/{stem}Level{level}Test.java")),
        }
    }

    /// Returns the learner's code, or nothing if the file can't be read.
    fn source(&self, exercise: &Exercise, language: Language) -> String {
        std::fs::read_to_string(self.file(exercise, language)).unwrap_or_default()
    }
}
