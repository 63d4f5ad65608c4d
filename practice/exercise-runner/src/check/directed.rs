//! Directed tests that consist of fixed calls, so that no rule of a task depends on a lucky seed.

use kvorum::base::rng::Rng;

use super::{CheckAudience, CheckRunner, isolation};
use crate::error::ExerciseError;
use crate::failure::Failure;
use crate::form::{Done, Layer, Step, Wrong};

/// The fixed cases for one rule of a task.
#[derive(Clone, Debug)]
pub(crate) struct DirectedRule {
    /// The rule, as a sentence without a final period.
    pub(crate) name: &'static str,
    pub(super) judge: fn(&[Done]) -> Result<(), Wrong>,
    pub(crate) cases: Vec<Vec<Step>>,
}

/// Creates a rule whose cases `judge` validates after every step, as it would for a property.
pub(crate) fn directed_rule(
    name: &'static str,
    judge: fn(&[Done]) -> Result<(), Wrong>,
    cases: impl IntoIterator<Item = Vec<Step>>,
) -> DirectedRule {
    let cases = cases.into_iter().collect();
    DirectedRule { name, judge, cases }
}

/// Lists calls in the notation of [`examples!`](crate::examples), as in `steps![new(), put("a", 1), get("a")]`.
macro_rules! steps {
    ($($call:ident $(.$method:ident)? ($($argument:expr),* $(,)?)),+ $(,)?) => {
        vec![$($crate::examples!(@ $call $(.$method)? $($argument),*)),+]
    };
}
pub(crate) use steps;

impl CheckRunner<'_> {
    /// Runs the current level's directed rules and returns the first failure, shrunk. They are reported under the layer of
    /// the last property, and skipped if that layer is before `first`.
    pub(super) fn run_directed_rules(
        &mut self,
        first: Layer,
        seed: u64,
    ) -> Result<Option<Failure>, ExerciseError> {
        let last = self.exercise.checks.properties.last();
        let layer = last.map_or(Layer::Properties, |property| property.layer);
        let Some(rules) = self.exercise.rules.filter(|_| layer >= first) else {
            return Ok(None);
        };
        let mut rng = Rng::from_seed(seed);
        let mut rules = rules();
        rules.retain(|rule| self.exercise.level_of_rule(rule).0 == self.level);
        for rule in rules {
            (self.on_progress)(rule.name);
            for (cases, steps) in (1..).zip(&rule.cases) {
                if let Some(miss) = self.run_case(steps, &rule.judge)? {
                    self.record_test(rule.name, layer, cases);
                    let smallest = self.shrink_case(miss, &rule.judge)?;
                    return isolation::rerun_failure_in_isolation(
                        self,
                        layer,
                        rule.name,
                        smallest,
                        &rule.judge,
                    )
                    .map(Some);
                }
            }
            self.record_test(rule.name, layer, rule.cases.len() as u32);
            if self.reader == CheckAudience::Author {
                let steps = rule.cases[rng.index(rule.cases.len())].clone();
                if let Some(miss) = self.run_shrunk_case(steps, &rule.judge, &mut rng)? {
                    return Ok(Some(
                        self.save_case_and_build_failure(layer, rule.name, miss),
                    ));
                }
            }
        }
        Ok(None)
    }
}
