//! Lets a level reuse the examples and the random calls of another exercise, which allows more than the level does.

use crate::form::{Example, Step};

/// Returns whether a level allows a sequence of calls.
pub(crate) type Fits = fn(&[Step]) -> bool;

/// Returns `steps` without the calls that `fits` rejects.
pub(crate) fn keep_allowed_calls(steps: Vec<Step>, fits: Fits) -> Vec<Step> {
    let mut kept = Vec::new();
    for step in steps {
        kept.push(step);
        if !fits(&kept) {
            kept.pop();
        }
    }
    kept
}

/// Returns the examples that a level allows, but that the previous level doesn't.
pub(crate) fn examples_new_to_level(
    mut examples: Vec<Example>,
    previous: Fits,
    fits: Fits,
) -> Vec<Example> {
    examples.retain(|it| fits(&it.steps) && !previous(&it.steps));
    examples
}

/// Removes the examples whose behavior one of `earlier` already shows, under the same name.
pub(crate) fn without_repeats(mut examples: Vec<Example>, earlier: &[Example]) -> Vec<Example> {
    examples.retain(|it| earlier.iter().all(|other| other.name != it.name));
    examples
}

/// Returns whether any of the steps calls one of `methods`.
pub(crate) fn calls_any(steps: &[Step], methods: &[&str]) -> bool {
    steps.iter().any(|step| methods.contains(&step.method))
}
