//! Runs the test stages of a whole-node exercise and builds the failure report.

use std::time::Duration;

use kvorum::draw::{SpacetimeOptions, spacetime_svg, spacetime_text};

use super::messages::format_last_messages;
use super::run::{
    FinalPhase, NodeFailureCause, NodeScenarioFailure, run_scenario, shrink_scenario,
};
use super::{NodeFaultProfile, Stage};
use crate::check::{CheckRunner, FailingCase};
use crate::error::ExerciseError;
use crate::failure::{Failure, Happened, Run};
use crate::form::Layer;
use crate::harness::Raised;

/// The time limit for shrinking a failing scenario.
const SHRINKING: Duration = Duration::from_secs(8);
/// The maximum height of a failed run's text diagram, in lines.
const EVENTS_LINES_MAX: usize = 18;
/// The width of a failed run's text diagram, in columns.
const EVENTS_COLUMNS: usize = 76;

impl CheckRunner<'_> {
    /// Runs the scenarios of each stage in order and returns the first failure.
    pub(crate) fn run_fault_profile(
        &mut self,
        profile: &NodeFaultProfile,
        seed: u64,
    ) -> Result<Option<Failure>, ExerciseError> {
        let directed = self.exercise.directed.unwrap_or_default();
        for stage in profile.stages {
            for test in directed.iter().filter(|test| test.before == stage.name) {
                if let Some(failure) = self.run_directed_test(profile, test, stage.layer)? {
                    return Ok(Some(failure));
                }
            }
            if self.skips_random_cases() {
                continue;
            }
            if let Some(failure) = self.run_stage(profile, stage, seed, stage.cases)? {
                return Ok(Some(failure));
            }
        }
        Ok(None)
    }

    /// Runs up to `cases_max` scenarios of a stage and returns the first failure.
    pub(super) fn run_stage(
        &mut self,
        profile: &NodeFaultProfile,
        stage: &Stage,
        seed: u64,
        cases_max: u32,
    ) -> Result<Option<Failure>, ExerciseError> {
        (self.on_progress)(stage.name);
        let mut rng = stage.scenario_rng(seed);
        let end = self.generation_deadline();
        let mut cases = 0;
        let mut found = None;
        while found.is_none() && cases < cases_max && (cases == 0 || !end.is_exhausted()) {
            cases += 1;
            let scenario = (stage.draw)(&mut rng);
            found = run_scenario(profile, self.harness, &scenario, FinalPhase::Settle)?
                .map(|miss| (scenario, miss));
        }
        self.record_test(stage.name, stage.layer, cases);
        let Some((scenario, miss)) = found else {
            return Ok(None);
        };
        let miss = match self.shrinking_deadline(SHRINKING) {
            Some(end) => shrink_scenario(profile, self.harness, &scenario, miss, end)?,
            None => miss,
        };
        Ok(Some(self.build_node_failure(stage.layer, stage.name, miss)))
    }

    pub(super) fn build_node_failure(
        &self,
        layer: Layer,
        test: &str,
        miss: NodeScenarioFailure,
    ) -> Failure {
        let (method, (happened, line)) = match miss.what {
            NodeFailureCause::Raised(raised) => (
                outermost_method(&raised),
                self.describe_error_with_line(raised),
            ),
            NodeFailureCause::Rule(why) => {
                let why = self.language.convert_inline_code(&why);
                (String::new(), (Happened::Broken(why), None))
            }
        };
        let options = SpacetimeOptions {
            max_lines: Some(EVENTS_LINES_MAX),
            ..SpacetimeOptions::default()
        };
        // Show only the events since the last action, because the end of a long run matters most.
        let end = SpacetimeOptions {
            from: Some(miss.last),
            ..options.clone()
        };
        let events = spacetime_text(&miss.trace, &end, EVENTS_COLUMNS);
        let mut events: Vec<String> = events.lines().map(str::to_owned).collect();
        let sent = format_last_messages(&miss.trace, &miss.messages, EVENTS_COLUMNS);
        if !sent.is_empty() {
            events.push("The last messages:".to_owned());
            events.extend(sent);
        }
        self.save_failing_case(FailingCase::Script(miss.scenario));
        Failure {
            layer,
            test: test.to_owned(),
            file: self.learner_file_name(),
            line,
            method,
            happened,
            program: Vec::new(),
            run: Some(Run {
                script: miss.script,
                events,
                picture: spacetime_svg(&miss.trace, &options),
                kept: self.exercise.card.failure_diagram_path(),
            }),
            printed: miss.printed,
            more: miss.more,
        }
    }
}

/// Returns the name of the outermost learner method on the stack when the error occurred.
fn outermost_method(raised: &Raised) -> String {
    let frames = match raised {
        Raised::Exception { frames, .. } | Raised::Stuck { frames } => frames.as_slice(),
        Raised::Gone { .. } => &[],
    };
    let first = frames.first().map(|frame| frame.function.clone());
    first.unwrap_or_else(|| "a node".to_owned())
}
