//! Searches for a seed that makes a learner's node fail.

use std::path::Path;
use std::sync::{Arc, Mutex};

use super::Stage;
use crate::catalogue::Exercise;
use crate::check::{CheckAudience, CheckRunner, Checked};
use crate::error::ExerciseError;
use crate::form::Layer;
use crate::harness::Harness;

/// For each seed, runs the first scenario of every multi-node stage. Returns the first failing seed and its shrunk
/// failure, which `check` reproduces with the same seed. After each passing seed, `go_on` decides whether to continue.
/// A file that doesn't load fails on the first seed.
///
/// # Errors
/// Returns [`ExerciseError`] for problems that the learner's code didn't cause.
pub fn find_first_failing_seed(
    exercise: &Exercise,
    harness: &Arc<Mutex<Harness>>,
    file: &Path,
    seeds: impl IntoIterator<Item = u64>,
    go_on: &mut dyn FnMut() -> bool,
) -> Result<Option<(u64, Checked)>, ExerciseError> {
    let Some(profile) = &exercise.ordeal else {
        return Ok(None);
    };
    let has_network = |stage: &&Stage| stage.layer == Layer::Cluster;
    let quiet = &mut |_: &str| ();
    let mut failure = CheckRunner::new(exercise, harness, file, CheckAudience::Learner, quiet)?
        .load_learner_file(file)?;
    for seed in seeds {
        let mut runner = CheckRunner::new(exercise, harness, file, CheckAudience::Learner, quiet)?;
        for stage in profile.stages.iter().filter(has_network) {
            if failure.is_none() {
                failure = runner.run_stage(profile, stage, seed, 1)?;
            }
        }
        if failure.is_some() {
            return Ok(Some((seed, runner.into_result(failure))));
        }
        if !go_on() {
            break;
        }
    }
    Ok(None)
}
