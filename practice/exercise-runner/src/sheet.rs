//! Records the outcome of a check, both as result files for other tools and as an attempt for the progress database.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::{Attempt, AttemptKind};

use super::catalogue::{Exercise, placement_exercise};
use super::check::Checked;
use super::error::ExerciseError;
use super::failure::{Failure, Happened, PICTURE};
use super::harness::Harness;
use super::language::Language;
use super::levels::ExerciseLevels;
use super::results::to_exercism_json;
use super::workspace::Workshop;
#[cfg(feature = "live")]
use crate::WholeFile;

/// The inputs to a check: the exercise, the learner's file and the random seed.
#[derive(Clone, Debug)]
pub struct Sheet {
    /// The exercise being solved.
    pub exercise: &'static Exercise,
    /// The language of the learner's file.
    pub language: Language,
    /// The path of the learner's file.
    pub file: PathBuf,
    /// The seed for the random test cases.
    pub seed: u64,
}

#[cfg(feature = "live")]
impl Sheet {
    /// Writes the result files for other tools, and returns the attempt to store in the progress database. Returns
    /// `None` if the file is an unmodified starter, the check revealed a level, or the outcome is the same as last time.
    /// After storing the attempt, the caller must [save](Workshop::save_settings) the workshop's settings.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if the result files can't be written.
    pub fn save_results(
        &self,
        checked: &Checked,
        workshop: &mut Workshop,
        now_ms: i64,
    ) -> Result<Option<Attempt>, ExerciseError> {
        let path = workshop.results(self.exercise)?;
        let json = format!("{:#}\n", to_exercism_json(self.exercise, checked));
        let picture = path.with_file_name(PICTURE);
        WholeFile::write(&path, &json).map_err(ExerciseError::map_io_error(path))?;
        if let Some(run) = checked
            .failure
            .as_ref()
            .and_then(|failure| failure.run.as_ref())
        {
            WholeFile::write(&picture, &run.picture)
                .map_err(ExerciseError::map_io_error(picture))?;
        }
        let starter = self.exercise.starter(self.language);
        let is_starter = std::fs::read_to_string(&self.file).is_ok_and(|text| text == starter);
        let reveals_level = ExerciseLevels::for_exercise(self.exercise).is_some_and(|levels| {
            levels.advance(levels.passed_in(checked), &mut workshop.settings, now_ms)
        });
        workshop.write_revealed_level_files(self.exercise, self.language)?;
        let attempt = self.exercise.attempt(checked, self.seed, now_ms);
        Ok(workshop.settings.finalize_attempt(
            attempt,
            checked.outcome(),
            is_starter || reveals_level,
        ))
    }
}

impl Sheet {
    /// Saves the failure in `checked`, which `harness` has just found, as a test in the learner's folder. It also
    /// updates the helpers that the tests use. A file outside an exercise folder gets no test.
    ///
    /// # Errors
    /// Returns [`ExerciseError::File`] if a file can't be written, or the errors of [`check`](crate::check()).
    pub fn save_test(
        &self,
        checked: &Checked,
        harness: &Arc<Mutex<Harness>>,
    ) -> Result<(), ExerciseError> {
        let workshop = Workshop::discover(self.file.parent().unwrap_or(&self.file), self.seed)?;
        if workshop.file(self.exercise, self.language) != self.file {
            return Ok(());
        }
        workshop.update_test_helpers(self.exercise, self.language)?;
        // Don't save a test for a failure in a level that the learner hasn't seen. They get that level's task instead.
        let is_hidden = ExerciseLevels::for_exercise(self.exercise)
            .is_some_and(|levels| levels.passed_in(checked) >= levels.current(&workshop.settings));
        match &checked.failure {
            Some(failure) if !is_hidden && !matches!(failure.happened, Happened::NotLoaded(_)) => {
                let case = self.find_smallest_failing_case(harness, failure)?;
                workshop.write_failure_test(self.exercise, self.language, failure, &case)
            }
            _ => Ok(()),
        }
    }
}

impl Checked {
    /// Returns the name of the failed test, or `passed`.
    #[must_use]
    pub fn outcome(&self) -> &str {
        let failure = self.failure.as_ref();
        failure.map_or("passed", |failure| &failure.test)
    }
}

impl Exercise {
    /// Describes a check as an attempt. [`Settings::finalize_attempt`](crate::Settings::finalize_attempt) adds the hints and the time.
    #[must_use]
    pub fn attempt(&self, checked: &Checked, seed: u64, now_ms: i64) -> Attempt {
        let card = &self.card;
        let headline = checked.failure.as_ref().map(Failure::headline);
        Attempt {
            at_ms: now_ms,
            kind: AttemptKind::Exercise,
            item: card.id.clone(),
            revision: self.revision(),
            lesson: card.lesson(),
            // The progress database stores signed 64-bit integers, so clear the top bit.
            seed: seed & i64::MAX.unsigned_abs(),
            answer: headline.unwrap_or_else(|| "passed".to_owned()),
            right: checked.failure.is_none(),
            elapsed_ms: 0,
            hints: 0,
            misconceptions: Vec::new(),
            confidence: None,
            challenge: Some(Challenge {
                difficulty: card.difficulty,
                guess: 0.0,
            }),
            forecast: None,
            exam: placement_exercise(card.lesson()).is_some_and(|one| one.card.id == card.id),
            missed: Vec::new(),
        }
    }
}
