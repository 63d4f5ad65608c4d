//! Runs a learner's own script on a cluster that uses their code.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum::blocking::Cluster;
use kvorum::script::Step;
use kvorum::sim::trace::Trace;

use super::catalogue::Exercise;
use super::check::{CheckAudience, CheckRunner};
use super::error::ExerciseError;
use super::failure::Failure;
use super::harness::Harness;
use super::sheet::Sheet;
use super::whole::NodeOutputLine;
use super::whole::raft::RaftNodeState;

/// The result of running a script with the learner's code.
#[non_exhaustive]
pub struct ScriptOutcome {
    /// The lines that ran, with their results.
    pub steps: Vec<Step>,
    /// The exception or the violated guarantee that ended the run, if any.
    pub failure: Option<Failure>,
    /// What the player shows, or `None` if the learner's file didn't load.
    pub events: Option<ScriptEvents>,
}

/// The events of a script's run.
pub enum ScriptEvents {
    /// A cluster of the engine's nodes, which has recorded its run.
    Recorded(Box<Cluster>),
    /// A run of which there is only a trace.
    Traced(Box<TracedRun>),
}

/// A trace, with the details that the player needs.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct TracedRun {
    /// The events. The label of a message is a short summary of its contents.
    pub trace: Trace,
    /// For each step, the number of events before it and the time at which it started.
    pub starts: Vec<(usize, Mono)>,
    /// The replicas of each key.
    pub replicas: BTreeMap<String, Vec<NodeId>>,
    /// The full contents of each message, by its number, if they are known.
    pub messages: Vec<String>,
    /// If the nodes run Raft, each change of a node's state, with the number of events before it and its time.
    pub raft_states: Vec<(usize, Mono, RaftNodeState)>,
    /// The lines that the nodes printed, if the learner wrote the whole node.
    pub output: Vec<NodeOutputLine>,
}

impl ScriptOutcome {
    /// Returns whether every line had its expected result and no guarantee was violated.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.failure.is_none() && self.steps.iter().all(|step| step.ok)
    }

    /// Marks the last line as the one that failed, if the run ended with a failure.
    fn mark_failed_line(mut self) -> Self {
        if let (Some(failure), Some(last)) = (&self.failure, self.steps.last_mut()) {
            last.ok = false;
            last.detail = Some(failure.summary());
        }
        self
    }
}

impl Exercise {
    /// Returns whether the exercise runs in a simulated cluster that a script can control.
    #[must_use]
    pub fn runs_scripts(&self) -> bool {
        self.ordeal.is_some() || self.cluster_test().is_some()
    }
}

impl Sheet {
    /// Runs `script` with the learner's code. Error messages call the script `name`.
    ///
    /// # Errors
    /// Returns [`ExerciseError::Request`] if the script is invalid, or if the exercise doesn't
    /// [run scripts](Exercise::runs_scripts).
    pub fn run_script(
        &self,
        harness: &Arc<Mutex<Harness>>,
        name: &str,
        script: &str,
    ) -> Result<ScriptOutcome, ExerciseError> {
        let quiet = &mut |_: &str| ();
        let runner = CheckRunner::new(
            self.exercise,
            harness,
            &self.file,
            CheckAudience::Nobody,
            quiet,
        )?;
        if let Some(failure) = runner.load_learner_file(&self.file)? {
            return Ok(ScriptOutcome {
                steps: Vec::new(),
                failure: Some(failure),
                events: None,
            });
        }
        let outcome = match (&self.exercise.part, &self.exercise.front) {
            (_, Some(front)) => runner.run_cache_script(front, name, script),
            (Some(part), None) => runner.run_component_script(part, name, script),
            (None, None) => match runner.run_named_test(name, script)? {
                Some(outcome) => Ok(outcome),
                None => runner.run_scenario_script(name, script),
            },
        };
        outcome.map(ScriptOutcome::mark_failed_line)
    }
}

/// Returns the step of a line that ran without an expectation.
pub(crate) fn step_without_expectation(line: usize, source: &str, printed: &str) -> Step {
    Step {
        line,
        source: source.to_owned(),
        label: None,
        printed: printed.to_owned(),
        expected: None,
        ok: true,
        detail: None,
        picture: None,
    }
}
