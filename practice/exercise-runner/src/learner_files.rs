//! Finds and completes the learner's files in a folder of exercises.

use std::path::PathBuf;

use crate::{Exercise, ExerciseError, Language, Workshop};

/// The newest format of an exercise, hunt or project folder that this release opens.
const FOLDER_FORMAT: i64 = 1;

/// Creates the missing tasks and tests of the levels that the learner has reached.
///
/// # Errors
/// Returns [`ExerciseError::File`] if a file can't be written.
pub fn write_level_files(
    workshop: &Workshop,
    exercise: &Exercise,
    language: Language,
) -> Result<(), ExerciseError> {
    workshop.write_revealed_level_files(exercise, language)
}

/// Returns the solutions in a workshop's folder, and every other file there that the learner has added or changed.
///
/// # Errors
/// Returns [`ExerciseError::File`] if a folder can't be read, or there are too many files.
pub fn own_files(workshop: &Workshop) -> Result<Vec<PathBuf>, ExerciseError> {
    workshop.own_files()
}

/// Returns the path of the program that runs the learner's solution in a cluster, if it exists.
#[must_use]
pub fn cluster_program(
    workshop: &Workshop,
    exercise: &Exercise,
    language: Language,
) -> Option<PathBuf> {
    workshop.cluster_program(exercise, language)
}

/// Writes the missing programs that run the learner's parts in a cluster, and returns the one that runs all six, if any.
///
/// # Errors
/// Returns [`ExerciseError::File`] if a file can't be written.
pub fn whole_store_program(
    workshop: &Workshop,
    language: Language,
) -> Result<Option<PathBuf>, ExerciseError> {
    workshop.write_cluster_programs(language)?;
    Ok(workshop.whole_store_program(language))
}

/// Returns the language in which the learner has changed an exercise's starter, if any. If they have changed both, it is
/// the one that they used last.
#[must_use]
#[expect(clippy::disallowed_methods, reason = "this reads the learner's files")]
pub fn written_language(workshop: &Workshop, exercise: &Exercise) -> Option<Language> {
    let mut languages = [workshop.settings.language]
        .into_iter()
        .chain(Language::ALL);
    languages.find(|language| {
        let code = std::fs::read(workshop.file(exercise, *language));
        code.is_ok_and(|code| code != exercise.starter(*language).as_bytes())
    })
}

/// Checks the `format` key in the TOML settings of a learner's folder. Without that key, the folder has format 1.
///
/// # Errors
/// Returns a message if the format is newer. Other mistakes in the settings are left to the caller.
pub fn check_folder_format(settings: &str) -> Result<(), String> {
    let settings: toml::Table = toml::from_str(settings).unwrap_or_default();
    match settings.get("format").and_then(toml::Value::as_integer) {
        Some(format) if format > FOLDER_FORMAT => Err(format!(
            "this folder has format {format}, but this Kvorum supports formats up to {FOLDER_FORMAT}. Nothing in it \
             was changed. Use the newer Kvorum that wrote it, or work in another folder"
        )),
        _ => Ok(()),
    }
}
