//! Runs a script on a cluster of the learner's nodes, and reports the result of each line.

use super::{FinalPhase, ScriptLines, format_outcome, heal_and_converge};
use crate::check::{CheckRunner, lock_harness};
use crate::error::ExerciseError;
use crate::form::Layer;
use crate::script_run::{ScriptEvents, ScriptOutcome, TracedRun, step_without_expectation};
use crate::whole::output::OutputRecording;
use crate::whole::scenario::Act;
use crate::whole::script::{ScriptVocabulary, format_script_line};
use crate::whole::world::NodeWorld;

/// The name under which a script's failure is reported.
const TEST: &str = "The script violates no guarantee";

impl CheckRunner<'_> {
    /// Runs the script `text`, which error messages call `name`.
    pub(crate) fn run_scenario_script(
        &self,
        name: &str,
        text: &str,
    ) -> Result<ScriptOutcome, ExerciseError> {
        let Some(profile) = &self.exercise.ordeal else {
            return Err(ExerciseError::Request(format!(
                "exercise {0} doesn't run scripts, so test it with `kvorum exercise check {0}`",
                self.exercise.card.number
            )));
        };
        let parsed = ScriptVocabulary::for_exercise(self.exercise).parse(text);
        let script = parsed
            .map_err(|(line, wrong)| ExerciseError::Request(format!("{name}:{line}: {wrong}")))?;
        let scenario = &script.scenario;
        let (mut lines, mut starts) = (ScriptLines::default(), Vec::new());
        let output = Some(OutputRecording::default());
        let (mut world, mut ended) =
            match NodeWorld::new(lock_harness(self.harness), scenario, profile.judge, output) {
                Ok(world) => (Some(world), Ok(())),
                Err(halt) => (None, Err(halt)),
            };
        let mut steps = Vec::new();
        if let Some(world) = &mut world {
            world.start_raft_recording();
            ended = scenario.acts.iter().try_for_each(|act| {
                starts.push((world.trace.events().len(), world.now));
                lines.apply_and_record(world, act)
            });
            let acts = starts.len();
            let settles = ended.is_ok() && script.then == FinalPhase::Settle;
            if settles {
                starts.push((world.trace.events().len(), world.now));
                lines.then = Some(FinalPhase::Settle);
                ended = heal_and_converge(world, scenario, &mut lines);
            }
            // A request that the script didn't wait for has its result only now.
            for (at, (number, expected)) in script.lines.iter().enumerate().take(acts) {
                let printed = match lines.acts[at] {
                    (_, Some(request)) => format_outcome(&world.asked[request]),
                    (Act::Ask { .. }, None) => "(the node is down)".to_owned(),
                    _ => "ok".to_owned(),
                };
                let mut step = step_without_expectation(
                    *number,
                    &format_script_line(&scenario.acts[at]),
                    &printed,
                );
                step.ok = expected.as_ref().is_none_or(|it| *it == printed);
                step.expected.clone_from(expected);
                steps.push(step);
            }
            steps.extend(
                settles.then(|| step_without_expectation(script.last_line, "settle", "ok")),
            );
            let is_request = !settles && matches!(lines.acts.last(), Some((_, Some(_))));
            if let Some(last) = steps.last_mut().filter(|_| ended.is_err() && !is_request) {
                // The line didn't finish, so it has no result.
                last.printed.clear();
            }
        }
        let events = world.as_mut().map(|world| {
            let (trace, messages) = world.trace_with_message_summaries();
            ScriptEvents::Traced(Box::new(TracedRun {
                trace,
                starts,
                replicas: scenario.owners.clone(),
                messages,
                raft_states: world.recording.take().unwrap_or_default().0,
                output: world.output.take().unwrap_or_default().into_lines(),
            }))
        });
        let miss = match ended {
            Ok(()) => {
                drop(world);
                None
            }
            Err(halt) => lines.into_failure(scenario, world, halt)?,
        };
        Ok(ScriptOutcome {
            steps,
            failure: miss.map(|miss| self.build_node_failure(Layer::Cluster, TEST, miss)),
            events,
        })
    }
}
