//! Runs random cluster scenarios with the learner's code until one fails, then shrinks the failing scenario.

use std::time::Duration;

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;
use kvorum::base::shrink::shrink_list;
use kvorum::base::stop::Stop;
use kvorum::draw::{SpacetimeOptions, spacetime_svg, spacetime_text};
use kvorum::script::torture::Ran;

use super::{ClusterTest, Stage};
use crate::check::{
    CheckRunner, FailedCase, FailingCase, FailureCause, SHRINK_TRIES_MAX, lock_harness,
};
use crate::error::ExerciseError;
use crate::failure::{Failure, Run};
use crate::form::Layer;
use crate::harness::Raised;

/// The maximum height of the text diagram that shows the end of a failed run, in lines.
const EVENT_LINES: usize = 12;
/// The width of the text diagram, in columns.
const EVENT_COLUMNS: usize = 76;
/// The time limit for shrinking a failing case.
const SHRINKING: Duration = Duration::from_secs(3);
/// The maximum number of calls to show from an object's history.
const STEPS_SHOWN: usize = 12;

/// A scenario that failed.
struct FailedScenario {
    lines: Vec<String>,
    ran: Ran,
    /// The exception, timeout or invalid result from the learner's code, if one stopped the run.
    miss: Option<FailedCase>,
    remark: Option<String>,
    printed: String,
    more: u64,
}

impl CheckRunner<'_> {
    /// Runs random scenarios with the learner's code and returns the first failure, shrunk to a minimal script.
    pub(crate) fn run_cluster_test(
        &mut self,
        cluster_test: &dyn ClusterTest,
        seed: u64,
    ) -> Result<Option<Failure>, ExerciseError> {
        (self.on_progress)(cluster_test.name());
        let mut rng = Rng::from_seed(hash64_with(seed, cluster_test.name().as_bytes()));
        let end = self.generation_deadline();
        let mut cases = 0;
        let mut fall = None;
        while fall.is_none() && cases < cluster_test.case_count() && !end.is_exhausted() {
            cases += 1;
            // Keep the seed short, because it appears in the script that the learner sees.
            fall =
                self.run_scenario(cluster_test, cluster_test.generate_script(rng.below(1_000)))?;
        }
        self.record_test(cluster_test.name(), Layer::Cluster, cases);
        let Some(fall) = fall else { return Ok(None) };
        let smallest = self.shrink_scenario(cluster_test, fall)?;
        let case = FailingCase::Script(smallest.lines.clone());
        let failure = self.build_scenario_failure(cluster_test, smallest);
        self.save_failing_case(case);
        Ok(Some(failure))
    }

    /// Runs one scenario without shrinking it, and returns its failure.
    pub(crate) fn replay_script(
        &self,
        cluster_test: &dyn ClusterTest,
        lines: &[String],
    ) -> Result<Option<Failure>, ExerciseError> {
        let fall = self.run_scenario(cluster_test, lines.to_vec())?;
        Ok(fall.map(|fall| self.build_scenario_failure(cluster_test, fall)))
    }

    /// Runs one scenario. Returns `None` if it passes, or if it also fails with the engine's built-in component.
    fn run_scenario(
        &self,
        cluster_test: &dyn ClusterTest,
        lines: Vec<String>,
    ) -> Result<Option<FailedScenario>, ExerciseError> {
        let stop = Stop::default();
        let stage = Stage::new(self.harness, stop.clone());
        let malformed = |error| self.malformed_exercise_error(cluster_test, &error);
        let ran = cluster_test.run(&lines, &stage, stop).map_err(malformed)?;
        let mut state = core::mem::take(&mut *stage.lock_state());
        let miss = state.over.take().transpose()?;
        if miss.is_none()
            && (ran.broken.is_none()
                || !cluster_test.passes_with_engine(&lines).map_err(malformed)?)
        {
            return Ok(None);
        }
        Ok(Some(FailedScenario {
            lines,
            ran,
            miss,
            remark: state.remark,
            printed: state.printed,
            more: state.more,
        }))
    }

    fn malformed_exercise_error(
        &self,
        cluster_test: &dyn ClusterTest,
        error: &kvorum::Error,
    ) -> ExerciseError {
        ExerciseError::Malformed {
            exercise: self.exercise.path.to_owned(),
            what: format!("{}: {error}", cluster_test.name()),
        }
    }

    /// Shrinks a failing script by removing lines and settings for as long as it still fails.
    fn shrink_scenario(
        &self,
        cluster_test: &dyn ClusterTest,
        fall: FailedScenario,
    ) -> Result<FailedScenario, ExerciseError> {
        let Some(end) = self.shrinking_deadline(SHRINKING) else {
            return Ok(fall);
        };
        let mut lines = fall.lines.clone();
        let last = fall.ran.script.last().cloned();
        let mut smallest = fall;
        if smallest.miss.as_ref().is_some_and(is_timeout_or_exit) {
            return Ok(smallest);
        }
        let mut fails = |lines: &[String]| -> Result<bool, ExerciseError> {
            if end.is_exhausted() {
                return Ok(false);
            }
            let Some(found) = self.run_scenario(cluster_test, lines.to_vec())? else {
                return Ok(false);
            };
            smallest = found;
            Ok(true)
        };
        let mut without = lines.clone();
        without
            .retain(|line| !cluster_test.is_likely_irrelevant(line) || Some(line) == last.as_ref());
        if fails(&without)? {
            lines = without;
        }
        // Always keep the first line, which creates the cluster.
        lines = shrink_list(lines, 1, SHRINK_TRIES_MAX, &mut fails)?;
        for at in 1..lines.len() {
            let words: Vec<String> = lines[at].split(' ').map(str::to_owned).collect();
            let settings = words.iter().filter(|word| word.contains('='));
            for setting in settings {
                let mut simpler = lines.clone();
                simpler[at] = simpler[at].replacen(&format!(" {setting}"), "", 1);
                if fails(&simpler)? {
                    lines = simpler;
                }
            }
        }
        Ok(smallest)
    }

    /// Replays the failing calls in isolation. If the result differs, adds a hint that the learner's objects may share
    /// state.
    fn replay_in_isolation(&self, miss: &mut FailedCase) {
        let FailureCause::Wrong(wrong, answer) = &mut miss.what else {
            return;
        };
        let replies = lock_harness(self.harness).calls(&miss.steps);
        if let Some(Ok(alone)) = replies
            .ok()
            .and_then(|mut all| all.pop())
            .map(|last| last.answer)
            && alone != *answer
        {
            wrong.why.push_str(&format!(
                " The same calls return {} when this is the only object. Do your objects share state?",
                alone.format_for_report(self.language)
            ));
        }
    }

    fn build_scenario_failure(
        &self,
        cluster_test: &dyn ClusterTest,
        fall: FailedScenario,
    ) -> Failure {
        let options = SpacetimeOptions {
            // End the diagram at the last action. The remaining lines only wait and check assertions.
            to: Some(fall.ran.acted_until),
            max_lines: Some(EVENT_LINES),
            ..SpacetimeOptions::default()
        };
        let trace = fall.ran.cluster.trace();
        let events = spacetime_text(trace, &options, EVENT_COLUMNS);
        let run = Run {
            script: fall.ran.script,
            events: events.lines().map(str::to_owned).collect(),
            picture: spacetime_svg(trace, &SpacetimeOptions::default()),
            kept: self.exercise.card.failure_diagram_path(),
        };
        if let Some(mut miss) = fall.miss {
            let is_small = !is_timeout_or_exit(&miss);
            self.replay_in_isolation(&mut miss);
            let left_out = miss.steps.len().saturating_sub(STEPS_SHOWN);
            let mut failure =
                self.save_case_and_build_failure(Layer::Cluster, cluster_test.name(), miss);
            if left_out > 0 {
                let gap = format!("... {left_out} more calls ...");
                drop(failure.program.splice(1..=left_out, [gap]));
            }
            failure.run = is_small.then_some(run);
            return failure;
        }
        // Keep only the first line of the checker's message, because a diagram may follow it.
        let broken = fall.ran.broken.unwrap_or_default();
        let words = broken.lines().next().unwrap_or_default();
        let words = words.replacen(": failed: ", ": ", 1);
        let words = words.trim_end_matches('.');
        let why = match fall.remark {
            Some(remark) => format!("{words}. {remark}"),
            None => {
                format!("{words}. The same script passes with Kvorum's built-in implementation.")
            }
        };
        Failure {
            run: Some(run),
            printed: fall.printed,
            more: fall.more,
            ..self.build_violation_failure(cluster_test.name(), &why)
        }
    }
}

/// Returns whether the failure was a timeout or a process exit. Such runs are slow to reproduce, so they aren't shrunk
/// and their script isn't shown.
fn is_timeout_or_exit(miss: &FailedCase) -> bool {
    matches!(
        miss.what,
        FailureCause::Raised(Raised::Stuck { .. } | Raised::Gone { .. })
    )
}
