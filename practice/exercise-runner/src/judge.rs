//! Checks many variants of a solution quickly, for mutation testing.
#![expect(
    clippy::disallowed_methods,
    reason = "this writes each variant into a folder of its own"
)]

use std::path::Path;
use std::sync::{Arc, Mutex};

use super::catalogue::Exercise;
use super::check::{CheckAudience, CheckRunner, Checked, lock_harness};
use super::error::ExerciseError;
use super::failure::Failure;
use super::form::Layer;
use super::harness::Harness;

/// Selects the tests that [`judge`] runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum JudgeScope {
    /// The examples, the directed tests and the growth tests, which don't depend on the seed.
    Directed,
    /// All tests. A failure isn't shrunk.
    All,
    /// All tests, and randomly shrunk cases too. A failure is shrunk.
    Shrunk,
}

/// Checks `code` and returns its first failure. Unlike [`check`](crate::check()), this runs every random case even on
/// a busy machine.
///
/// # Errors
/// Returns [`ExerciseError`] for problems that `code` didn't cause.
pub fn judge(
    exercise: &Exercise,
    harness: &Arc<Mutex<Harness>>,
    code: &str,
    scope: JudgeScope,
    seed: u64,
) -> Result<Option<Failure>, ExerciseError> {
    let reader = match scope {
        JudgeScope::Directed => CheckAudience::Directed,
        JudgeScope::All => CheckAudience::Nobody,
        JudgeScope::Shrunk => CheckAudience::Author,
    };
    Ok(check_code(exercise, harness, code, Layer::Examples, reader, seed)?.failure)
}

/// Checks `code`, skipping the layers before `first`.
pub(crate) fn check_code(
    exercise: &Exercise,
    harness: &Arc<Mutex<Harness>>,
    code: &str,
    first: Layer,
    reader: CheckAudience,
    seed: u64,
) -> Result<Checked, ExerciseError> {
    let quiet = &mut |_: &str| ();
    let runner = CheckRunner::from_text(exercise, harness, code, reader, quiet);
    let name = Path::new(exercise.card.file(runner.language));
    if lock_harness(harness).is_embedded() {
        return runner.check_from_layer(first, name, seed);
    }
    let folder = tempfile::tempdir().map_err(ExerciseError::map_io_error(std::env::temp_dir()))?;
    let file = folder.path().join(name);
    std::fs::write(&file, code).map_err(ExerciseError::map_io_error(&file))?;
    runner.check_from_layer(first, &file, seed)
}
