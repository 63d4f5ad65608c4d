//! Runs one failing case again, either in the harness or in the process of the learner's test.

use std::path::Path;
use std::sync::{Arc, Mutex};

use serde_json::Value as Json;

use super::{CheckAudience, CheckRunner, lock_harness};
use crate::catalogue::Exercise;
use crate::error::ExerciseError;
use crate::failure::{Failure, Happened};
use crate::form::{Checks, Done, Example, Layer, Step, Wrong};
use crate::growth::check_growth;
use crate::harness::Harness;
use crate::races::replay_race;
use crate::sheet::Sheet;
use crate::value::Value;

/// The inputs that reproduce a failure.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum FailingCase {
    Example(Example),
    /// The calls that violate the property called `rule`.
    Calls {
        rule: String,
        steps: Vec<Step>,
    },
    /// The lines of a cluster script.
    Script(Vec<String>),
    /// The adapter call that runs calls on several threads, under one schedule.
    Race(Step),
    Growth,
    /// Results that differ between two processes, which a test in one process can't reproduce.
    TwoProcesses,
    /// All checks with this seed, for a failure that no single case reproduces.
    Seed(u64),
}

impl FailingCase {
    /// Parses the first message from a learner's test.
    fn from_json(request: &Json) -> Option<Self> {
        if let Some(script) = request["script"].as_str() {
            let lines = script.trim().lines().map(|line| line.trim().to_owned());
            return Some(Self::Script(lines.collect()));
        }
        if let Some(rule) = request["rule"].as_str() {
            let steps = request["calls"].as_array()?.iter().map(parse_step);
            let (rule, steps) = (rule.to_owned(), steps.collect::<Option<_>>()?);
            return Some(Self::Calls { rule, steps });
        }
        if let Some(race) = request.get("race") {
            return parse_step(race).map(Self::Race);
        }
        match request["growth"] == true {
            true => Some(Self::Growth),
            false => request["seed"].as_u64().map(Self::Seed),
        }
    }
}

/// Parses a call. Its names are leaked, which is harmless because the process handles only one request.
fn parse_step(order: &Json) -> Option<Step> {
    let mut method = String::new();
    for c in order["call"].as_str()?.chars() {
        method.extend(c.is_ascii_uppercase().then_some('_'));
        method.push(c.to_ascii_lowercase());
    }
    Some(Step {
        method: method.leak(),
        with: parse_arguments(&order["with"])?,
        may_raise: order["may_raise"] == true,
        on: order["on"].as_u64()?,
    })
}

fn parse_arguments(list: &Json) -> Option<Vec<Value>> {
    list.as_array()?.iter().map(parse_argument).collect()
}

/// The inverse of [`Value::to_json`].
fn parse_argument(json: &Json) -> Option<Value> {
    let pairs = |pairs: &Json| -> Option<Vec<(Value, Value)>> {
        let pair = |pair: &Json| Some((parse_argument(&pair[0])?, parse_argument(&pair[1])?));
        pairs.as_array()?.iter().map(pair).collect()
    };
    let tagged = json.as_object().and_then(|object| object.iter().next());
    Some(match tagged.map(|(tag, inside)| (tag.as_str(), inside)) {
        Some(("map", inside)) => Value::Map(pairs(inside)?),
        Some(("lookup", inside)) => Value::Lookup(pairs(inside)?),
        Some(("object", number)) => Value::Object(number.as_u64()?),
        Some(("record", inside)) => Value::Record(
            inside[0].as_str()?.to_owned().leak(),
            parse_arguments(&inside[1])?,
        ),
        None if json.is_array() => Value::List(parse_arguments(json)?),
        _ => Value::from_json(json),
    })
}

/// Runs the case that a learner's test asks for in `request`, with a harness from [`Harness::attached`]. Returns the
/// failure, if there is one.
///
/// # Errors
/// Returns [`ExerciseError::Request`] if the request, its calls or its script are invalid.
pub fn run_attached(
    exercise: &Exercise,
    harness: Harness,
    file: &Path,
    request: &str,
) -> Result<Option<Failure>, ExerciseError> {
    let case = serde_json::from_str(request).ok();
    let case = case
        .as_ref()
        .and_then(FailingCase::from_json)
        .ok_or_else(|| {
            let what = "invalid request; this command is for the tests in your exercise folder";
            ExerciseError::Request(what.to_owned())
        })?;
    let (harness, quiet) = (Arc::new(Mutex::new(harness)), &mut |_: &str| ());
    CheckRunner::new(exercise, &harness, file, CheckAudience::Nobody, quiet)?
        .replay_failing_case(&case, file)
}

impl Sheet {
    /// Returns the smallest case that reproduces `failure`, which `harness` has just found, in a fresh process.
    pub(crate) fn find_smallest_failing_case(
        &self,
        harness: &Arc<Mutex<Harness>>,
        failure: &Failure,
    ) -> Result<FailingCase, ExerciseError> {
        let found = lock_harness(harness).failing_case.take();
        let mut examples = self
            .exercise
            .checks_for_all_levels()
            .flat_map(|it| (it.examples)());
        let case = match (found, failure.layer) {
            (_, Layer::Growth) => return Ok(FailingCase::Growth),
            (Some(FailingCase::TwoProcesses), _) => return Ok(FailingCase::TwoProcesses),
            (Some(FailingCase::Calls { rule, .. }), Layer::Examples) => {
                let example = examples.find(|example| example.name == rule);
                example.map(FailingCase::Example)
            }
            (found, _) => found,
        };
        let Some(case) = case else {
            return Ok(FailingCase::Seed(self.seed));
        };
        if matches!(failure.happened, Happened::Stuck | Happened::Gone(_)) {
            return Ok(case);
        }
        // Loading the file again discards any state that earlier cases left in it.
        let quiet = &mut |_: &str| ();
        let mut runner = CheckRunner::new(
            self.exercise,
            harness,
            &self.file,
            CheckAudience::Nobody,
            quiet,
        )?;
        match runner.replay_failing_case(&case, &self.file) {
            Ok(Some(_)) => Ok(case),
            Ok(None) | Err(ExerciseError::Request(_)) => Ok(FailingCase::Seed(self.seed)),
            Err(error) => Err(error),
        }
    }
}

impl CheckRunner<'_> {
    /// Loads the learner's file and runs one case.
    fn replay_failing_case(
        &mut self,
        case: &FailingCase,
        file: &Path,
    ) -> Result<Option<Failure>, ExerciseError> {
        if let Some(failure) = self.load_learner_file(file)? {
            return Ok(Some(failure));
        }
        match case {
            FailingCase::Example(example) => self.run_example(example),
            FailingCase::Calls { rule, steps } => self.replay_calls(rule, steps),
            FailingCase::Script(lines) => match self.exercise.cluster_test() {
                Some(play) => self.replay_script(play, lines),
                None => Ok(self
                    .run_scenario_script("the script", &lines.join("\n"))?
                    .failure),
            },
            FailingCase::Race(race) => replay_race(self, race),
            FailingCase::Growth => check_growth(self, file),
            FailingCase::TwoProcesses => self.run_portability_test(),
            FailingCase::Seed(seed) => self.run_tests_except_growth(Layer::Examples, *seed),
        }
    }

    fn replay_calls(&self, rule: &str, steps: &[Step]) -> Result<Option<Failure>, ExerciseError> {
        let Some((judge, checks)) = self.exercise.find_rule(rule) else {
            let rules = self.exercise.named_rules();
            let names = rules.iter().map(|(name, ..)| format!("\"{name}\""));
            return Err(ExerciseError::Request(format!(
                "there is no rule \"{rule}\"; use one of {}",
                Vec::from_iter(names).join(", ")
            )));
        };
        if !(checks.fits)(steps) {
            let what = "the rule can't judge these calls; keep to the constraints in the task";
            return Err(ExerciseError::Request(what.to_owned()));
        }
        let miss = self.run_case(steps, &judge)?;
        Ok(miss.map(|miss| self.save_case_and_build_failure(Layer::Properties, rule, miss)))
    }
}

type RuleJudge = fn(&[Done]) -> Result<(), Wrong>;

impl Exercise {
    /// Returns the properties and the directed rules, each with the checks of its level.
    fn named_rules(&self) -> Vec<(&'static str, RuleJudge, &Checks)> {
        let properties = self.checks_for_all_levels().flat_map(|checks| {
            checks
                .properties
                .iter()
                .map(move |it| (it.name, it.judge, checks))
        });
        let directed = self.rules.iter().flat_map(|rules| rules());
        let directed = directed.map(|it| (it.name, it.judge, self.level_of_rule(&it).1));
        properties.chain(directed).collect()
    }

    fn find_rule(&self, name: &str) -> Option<(RuleJudge, &Checks)> {
        let mut rules = self.named_rules().into_iter();
        rules.find_map(|(known, judge, checks)| (known == name).then_some((judge, checks)))
    }
}
