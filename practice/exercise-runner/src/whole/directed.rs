//! Directed tests for whole-node exercises: fixed scenarios that each break a node that ignores one rule of the task.

use super::NodeFaultProfile;
use super::run::{FinalPhase, NodeFailureCause, run_scenario};
use super::scenario::Scene;
use crate::check::CheckRunner;
use crate::error::ExerciseError;
use crate::failure::Failure;
use crate::form::Layer;

/// The scenarios for one rule. They don't depend on the seed, and all of them run, however slow the solution is.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DirectedTest {
    /// The expected behavior, as a sentence without a final period.
    pub(crate) name: &'static str,
    /// The rule and what it demands of a node, which a failure report shows after the violation.
    pub(crate) rule: &'static str,
    /// The name of the random stage that this test runs before. The test is reported under that stage's layer.
    pub(crate) before: &'static str,
    pub(crate) scenarios: fn() -> Vec<Scene>,
    pub(crate) then: FinalPhase,
}

impl CheckRunner<'_> {
    /// Runs the scenarios of a directed test and returns the first failure. It isn't shrunk: without the action that
    /// ends a fault, for example, a scenario could fail with a correct node too.
    pub(super) fn run_directed_test(
        &mut self,
        profile: &NodeFaultProfile,
        test: &DirectedTest,
        layer: Layer,
    ) -> Result<Option<Failure>, ExerciseError> {
        (self.on_progress)(test.name);
        let (mut cases, mut found) = (0, None);
        for scenario in (test.scenarios)() {
            cases += 1;
            found = run_scenario(profile, self.harness, &scenario, test.then)?;
            if found.is_some() {
                break;
            }
        }
        self.record_test(test.name, layer, cases);
        Ok(found.map(|mut miss| {
            if let NodeFailureCause::Rule(why) = &mut miss.what {
                *why = format!("{why} This scenario tests {}", test.rule);
            }
            self.build_node_failure(layer, test.name, miss)
        }))
    }
}
