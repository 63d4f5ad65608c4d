//! Runs the script `test NAME`, which repeats one of a Raft exercise's single-node tests so that it can be played.

use kvorum::base::rng::Rng;

use super::{CheckRunner, check_example_result, find_first_failing_reply, lock_harness};
use crate::catalogue::Exercise;
use crate::error::ExerciseError;
use crate::failure::Failure;
use crate::form::{Done, Layer, Step, Wrong};
use crate::script_run::{ScriptEvents, ScriptOutcome, step_without_expectation};
use crate::whole::single_node::{RaftPart, SingleNodeRecorder};

const KEYWORD: &str = "test ";

type BoxedJudge = Box<dyn Fn(&[Done]) -> Result<(), Wrong>>;

struct NamedTest {
    name: &'static str,
    layer: Layer,
    steps: Vec<Step>,
    judge: BoxedJudge,
}

impl Exercise {
    /// Returns whether a check saves a script for this failure, which the player can show.
    #[must_use]
    pub fn can_play(&self, failure: &Failure) -> bool {
        failure.run.is_some() || self.named_test_script(failure).is_some()
    }

    /// Returns the script that repeats the failed test, if it is a single-node test of a Raft exercise.
    pub(crate) fn named_test_script(&self, failure: &Failure) -> Option<Vec<String>> {
        RaftPart::for_exercise(self)?;
        let test = self.named_tests().find(|it| it.name == failure.test)?;
        Some(vec![
            "# Your code runs on n1, and the test plays the other nodes.".to_owned(),
            format!("{KEYWORD}{}", test.name),
        ])
    }

    fn named_tests(&self) -> impl Iterator<Item = NamedTest> {
        let examples = (self.checks.examples)().into_iter().map(|it| NamedTest {
            name: it.name,
            layer: Layer::Examples,
            steps: it.steps.clone(),
            judge: Box::new(move |done| check_example_result(&it, done)),
        });
        // These scenarios don't depend on the seed.
        examples.chain(self.checks.properties.iter().map(|it| NamedTest {
            name: it.name,
            layer: it.layer,
            steps: (it.draw)(&mut Rng::from_seed(0)),
            judge: Box::new(it.judge),
        }))
    }
}

impl CheckRunner<'_> {
    /// Runs the test that `script` names. Returns `None` if it is an ordinary script.
    pub(crate) fn run_named_test(
        &self,
        file: &str,
        script: &str,
    ) -> Result<Option<ScriptOutcome>, ExerciseError> {
        let lines = script.lines().map(str::trim);
        let lines = Vec::from_iter(lines.filter(|it| !it.is_empty() && !it.starts_with('#')));
        let name = lines.iter().find_map(|line| line.strip_prefix(KEYWORD));
        let Some((name, part)) = name.zip(RaftPart::for_exercise(self.exercise)) else {
            return Ok(None);
        };
        if lines.len() > 1 {
            return Err(ExerciseError::Request(format!(
                "{file}: `test` must be the script's only command; move the others to another script"
            )));
        }
        let Some(test) = self.exercise.named_tests().find(|it| it.name == name) else {
            let names = self.exercise.named_tests().map(|it| it.name);
            return Err(ExerciseError::Request(format!(
                "{file}: there is no single-node test \"{name}\"; use one of these:\n  {}",
                Vec::from_iter(names).join("\n  ")
            )));
        };
        let replies = lock_harness(self.harness).calls(&test.steps)?;
        let miss = find_first_failing_reply(&test.steps, replies.clone(), &*test.judge);
        let calls = miss.as_ref().map_or(&test.steps, |miss| &miss.steps);
        let sources = self.exercise.card.format_calls(calls, self.language);
        let mut recorder = SingleNodeRecorder::new(part, self.language);
        let mut steps = Vec::new();
        for ((call, reply), source) in calls.iter().zip(&replies).zip(sources) {
            let result = recorder.record_call(call, reply);
            steps.push(step_without_expectation(steps.len() + 1, &source, &result));
        }
        Ok(Some(ScriptOutcome {
            steps,
            failure: miss.map(|miss| Failure {
                // The steps already list the calls.
                program: Vec::new(),
                ..self.save_case_and_build_failure(test.layer, test.name, miss)
            }),
            events: Some(ScriptEvents::Traced(Box::new(recorder.into_traced_run()))),
        }))
    }
}
