//! Checks that shrinking can't turn a test case into a false counterexample.
//!
//! Shrinking tries any calls that the exercise's `fits` accepts, including calls that the property never generates. A
//! judge that assumes the generator's pattern then rejects correct results, so the reference solution fails here.

use kvorum::base::rng::Rng;

use super::{CheckRunner, FailedCase, FailureCause, Judge};
use crate::error::ExerciseError;
use crate::form::{Property, Step};

/// The number of generated cases that are shrunk at random, for each property.
const CASES_MAX: u32 = 4;
/// The number of successive simplifications of each case.
const SIMPLIFICATIONS_MAX: usize = 8;
/// The number of attempts to find a simplification that the task allows.
const TRIES_MAX: usize = 50;

impl CheckRunner<'_> {
    /// Runs randomly shrunk cases of `property`, and returns the first one that fails.
    pub(super) fn run_shrunk_cases(
        &self,
        property: &Property,
        rng: &mut Rng,
    ) -> Result<Option<FailedCase>, ExerciseError> {
        for _ in 0..property.cases.min(CASES_MAX) {
            if let Some(miss) = self.run_shrunk_case((property.draw)(rng), &property.judge, rng)? {
                return Ok(Some(miss));
            }
        }
        Ok(None)
    }

    /// Simplifies `steps` at random several times, and returns the first result that fails.
    pub(super) fn run_shrunk_case(
        &self,
        mut steps: Vec<Step>,
        judge: Judge<'_>,
        rng: &mut Rng,
    ) -> Result<Option<FailedCase>, ExerciseError> {
        let fits = self.level_checks().fits;
        for _ in 0..SIMPLIFICATIONS_MAX {
            let mut tries = (0..TRIES_MAX).filter_map(|_| simplify_at_random(&steps, rng));
            let Some(simpler) = tries.find(|steps| fits(steps)) else {
                break;
            };
            steps = simpler;
            if let Some(mut miss) = self.run_case(&steps, judge)? {
                if let FailureCause::Wrong(wrong, _) = &mut miss.what {
                    wrong.why.push_str(
                        " Shrinking can produce this case, so the judge must handle it or `fits` must reject it.",
                    );
                }
                return Ok(Some(miss));
            }
        }
        Ok(None)
    }
}

/// Applies one of the changes that shrinking makes to a random step, or returns `None` if the change doesn't apply.
fn simplify_at_random(steps: &[Step], rng: &mut Rng) -> Option<Vec<Step>> {
    let at = rng.index(steps.len().max(1));
    let step = steps.get(at)?;
    let mut changed = steps.to_vec();
    let choice = rng.index(step.with.len() + 2);
    if let Some(argument) = step.with.get(choice) {
        let simpler = argument.shrink_candidates();
        changed[at].with[choice] = simpler.get(rng.index(simpler.len().max(1)))?.clone();
    } else if choice == step.with.len() {
        changed[at].with.pop()?;
    } else if at + 1 < steps.len() && (at > 0 || step.method != "new") {
        // The last step stays, because a counterexample ends with the call that is judged.
        changed.remove(at);
    } else {
        return None;
    }
    Some(changed)
}
