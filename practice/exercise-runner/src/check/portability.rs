//! Checks that results are equal in every process. An exercise needs this only if its task lets the learner choose a
//! hash. If the task specifies the hash, the other tests compare exact results.

use super::{CheckRunner, FailedCase, FailingCase, FailureCause, lock_harness};
use crate::error::ExerciseError;
use crate::failure::Failure;
use crate::form::{Layer, Step, Wrong};
use crate::value::Value;

const ADVICE: &str = "{{Python's `hash` of a string or of bytes changes with every process, and so do `id` and the order \
    of a set of strings|The default `hashCode` of an array, an enum or a plain object changes with every process}}. \
    Use `hash64`, and no random seed.";

/// Fixed calls whose results must not depend on the process that makes them.
#[derive(Clone, Debug)]
pub(crate) struct PortabilityTest {
    /// The rule, as a sentence without a final period.
    pub(crate) name: &'static str,
    /// The calls that build an object.
    pub(crate) setup: Vec<Step>,
    /// The calls whose results are compared. They must not change the object.
    pub(crate) queries: Vec<Step>,
    /// What would go wrong in a store, as a sentence.
    pub(crate) consequence: &'static str,
}

impl CheckRunner<'_> {
    /// Runs the exercise's portability test, if it has one.
    pub(super) fn run_portability_test(&mut self) -> Result<Option<Failure>, ExerciseError> {
        let Some(test) = self.exercise.portability.map(|test| test()) else {
            return Ok(None);
        };
        (self.on_progress)(test.name);
        let steps = [&test.setup[..], &test.queries].concat();
        let here = lock_harness(self.harness).calls(&steps)?;
        let Some(there) = lock_harness(self.harness).calls_in_other_process(&steps)? else {
            return Ok(None);
        };
        self.record_test(test.name, Layer::Properties, 1);
        for (at, (here, there)) in here.into_iter().zip(there).enumerate() {
            let what = match (here.answer, there.answer) {
                (Err(raised), _) | (_, Err(raised)) => FailureCause::Raised(raised),
                (Ok(here), Ok(there)) if at >= test.setup.len() && here != there => {
                    FailureCause::Wrong(self.explain_difference(&test, &there), here)
                }
                _ => continue,
            };
            let miss = FailedCase {
                steps: [&steps[..at.min(test.setup.len())], &steps[at..=at]].concat(),
                what,
                printed: here.printed,
                more: here.more,
            };
            let failure = self.save_case_and_build_failure(Layer::Properties, test.name, miss);
            self.save_failing_case(FailingCase::TwoProcesses);
            return Ok(Some(failure));
        }
        Ok(None)
    }

    fn explain_difference(&self, test: &PortabilityTest, there: &Value) -> Wrong {
        Wrong::rule(format!(
            "In another process, the same calls returned {}. {} {}",
            there.format_for_report(self.language),
            test.consequence,
            self.language.adapt_text(ADVICE)
        ))
    }
}
