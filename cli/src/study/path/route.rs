//! The order of a unit's steps. Teach me moves a challenge behind the steps that explain it.

use kvorum_quiz::path::{Unit, UnitStep};

/// Returns whether the step is a text to read.
pub(super) fn is_reading(step: &UnitStep) -> bool {
    matches!(step, UnitStep::Section { .. } | UnitStep::Summary)
}

fn is_challenge(step: &UnitStep, wanted: &str) -> bool {
    matches!(step, UnitStep::Challenge { id, .. } if id == wanted)
}

/// Returns the number of steps that explain a challenge. They end with its `until`, or else before the next challenge,
/// the drawing or the follow-up.
pub(super) fn count_explaining_steps(unit: &Unit, challenge: &str) -> usize {
    let mut steps = unit
        .steps
        .iter()
        .skip_while(|it| !is_challenge(it, challenge));
    let Some(UnitStep::Challenge { until, .. }) = steps.next() else {
        return 0;
    };
    let later = Vec::from_iter(steps.take_while(|it| !matches!(it, UnitStep::Challenge { .. })));
    let is_last =
        |it: &&UnitStep| matches!(it, UnitStep::Section { id } if Some(id) == until.as_ref());
    later
        .iter()
        .position(is_last)
        .map_or(later.len(), |it| it + 1)
}

/// Returns the steps in the order to play them. `taught` has the challenges for which the learner chose Teach me.
pub(super) fn order_steps<'u>(unit: &'u Unit, taught: &[String]) -> Vec<&'u UnitStep> {
    let mut steps = Vec::from_iter(&unit.steps);
    for (at, step) in unit.steps.iter().enumerate() {
        if let Some(id) = taught.iter().find(|id| is_challenge(step, id)) {
            steps[at..=at + count_explaining_steps(unit, id)].rotate_left(1);
        }
    }
    steps
}
