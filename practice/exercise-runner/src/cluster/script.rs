//! Runs a learner's own script on the engine's cluster, with the learner's code inside the nodes or in front of them.

use kvorum::base::stop::Stop;
use kvorum::base::time::Mono;
use kvorum::script::torture::Ran;
use kvorum::script::{self, RunOptions, Session};

use super::{ClusterTest, Front, Part, Stage};
use crate::check::CheckRunner;
use crate::error::ExerciseError;
use crate::failure::Failure;
use crate::form::Layer;
use crate::script_run::{ScriptEvents, ScriptOutcome, TracedRun, step_without_expectation};

fn invalid_request_error(error: impl ToString) -> ExerciseError {
    ExerciseError::Request(error.to_string())
}

impl CheckRunner<'_> {
    /// Runs a script as `kvorum run` does, with the learner's part in every node.
    pub(crate) fn run_component_script(
        &self,
        part: &Part,
        name: &str,
        text: &str,
    ) -> Result<ScriptOutcome, ExerciseError> {
        let text = script::check(name, text).map_err(invalid_request_error)?;
        let stop = Stop::default();
        let stage = Stage::new(self.harness, stop.clone());
        let mut session = Session::recorded(&RunOptions {
            stop: stop.clone(),
            parts: Some((part.made)(&stage)),
            ..RunOptions::default()
        });
        let mut steps = Vec::new();
        for (number, line) in (1..).zip(text.lines()) {
            match session.execute(name, number, line) {
                Ok(step) => steps.extend(step),
                Err(_) if stop.is_stopped() => {}
                Err(error) => return Err(invalid_request_error(error)),
            }
            if stop.is_stopped() {
                break;
            }
        }
        let cluster = session.into_cluster().ok().map(Box::new);
        Ok(ScriptOutcome {
            steps,
            failure: self.take_stopping_failure(&stage, part.name)?,
            events: cluster.map(ScriptEvents::Recorded),
        })
    }

    /// Runs a script's reads and writes through the learner's cache.
    pub(crate) fn run_cache_script(
        &self,
        front: &Front,
        name: &str,
        text: &str,
    ) -> Result<ScriptOutcome, ExerciseError> {
        let text = script::check(name, text).map_err(invalid_request_error)?;
        let mut lines = Vec::new();
        // The run with the cache silently skips lines that it can't execute. Run the script on a cluster without the
        // cache first, so that those lines are reported.
        let mut plain = Session::new(&RunOptions::default());
        for (number, line) in (1..).zip(text.lines()) {
            let code = line.split('#').next().unwrap_or_default();
            let words: Vec<&str> = code.split_whitespace().collect();
            let is_key =
                |key: &str| (key.strip_prefix('k')).is_some_and(|it| it.parse::<u32>().is_ok());
            let is_valid = match words.as_slice() {
                ["get", key] | ["put", key, _] => is_key(key),
                ["get" | "put" | "delete", ..] => false,
                _ => !code.contains("->"),
            };
            if !is_valid {
                return Err(invalid_request_error(format!(
                    "{name}:{number}: a cache takes only `get k1` and `put k1 VALUE`, with numbered keys and no \
                     expected results"
                )));
            }
            let step = plain
                .execute(name, number, line)
                .map_err(invalid_request_error)?;
            let is_request = matches!(words.first(), Some(&("get" | "put")));
            if let Some(step) = step.filter(|step| !step.ok && !is_request) {
                let why = step.detail.unwrap_or(step.printed);
                return Err(invalid_request_error(format!("{name}:{number}: {why}")));
            }
            lines.extend((!words.is_empty()).then(|| words.join(" ")));
        }
        let stop = Stop::default();
        let stage = Stage::new(self.harness, stop.clone());
        let ran: Ran =
            ClusterTest::run(front, &lines, &stage, stop).map_err(invalid_request_error)?;
        let stopped = self.take_stopping_failure(&stage, front.name)?;
        let broken = ran.broken.as_ref();
        let failure = stopped
            .or_else(|| Some(self.build_violation_failure(front.name, &format!("{}.", broken?))));
        // A cache hit leaves no event, so only the two ends of the script have a known place in the trace.
        let trace = ran.cluster.trace().clone();
        let mut starts = vec![(0, Mono(0)); ran.script.len().saturating_sub(1)];
        starts.push((trace.events().len(), ran.cluster.now()));
        let steps = (1..).zip(&ran.script);
        Ok(ScriptOutcome {
            steps: steps
                .map(|(at, line)| step_without_expectation(at, line, ""))
                .collect(),
            failure,
            events: Some(ScriptEvents::Traced(Box::new(TracedRun {
                trace,
                starts,
                replicas: Default::default(),
                messages: Vec::new(),
                raft_states: Vec::new(),
                output: Vec::new(),
            }))),
        })
    }

    /// Returns the exception, timeout or invalid result that stopped a run, if there was one.
    pub(crate) fn take_stopping_failure(
        &self,
        stage: &Stage,
        test: &str,
    ) -> Result<Option<Failure>, ExerciseError> {
        let miss = stage.lock_state().over.take().transpose()?;
        Ok(miss.map(|miss| self.save_case_and_build_failure(Layer::Cluster, test, miss)))
    }
}
