//! Says which track an exercise belongs to.

use kvorum_quiz::path::units;

use crate::{Exercise, PluggableExercise};

/// Returns the exercises of the track "Write your store", whose solutions run in the engine, in the path's order.
#[must_use]
pub fn store_track() -> Vec<&'static Exercise> {
    let numbers = units().iter().flat_map(|unit| &unit.exercises);
    let on_path = numbers.filter_map(|number| crate::find(number));
    on_path.filter(|one| is_pluggable(one)).collect()
}

fn is_pluggable(exercise: &Exercise) -> bool {
    PluggableExercise::for_exercise(exercise).is_some()
}

/// Returns whether the exercise covers its lesson's material, and isn't only a common interview question.
#[must_use]
pub fn is_in_lesson(exercise: &Exercise) -> bool {
    exercise.is_in_lesson()
}

/// Returns whether the exercise belongs to the [`store_track`] or to the coding round.
#[must_use]
pub fn is_on_a_track(exercise: &Exercise) -> bool {
    exercise.is_coding_round() || is_pluggable(exercise)
}
