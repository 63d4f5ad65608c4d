//! Runs a whole-node scenario to completion, and shrinks a scenario that fails.

mod raft;
mod scripted;

use core::time::Duration;
use std::sync::Mutex;

use kvorum::NodeId;
use kvorum::base::shrink::shrink_list;
use kvorum::base::time::Mono;
use kvorum::sim::trace::Trace;

use super::NodeFaultProfile;
use super::history::{Asked, Ended};
use super::scenario::{Act, Scene, format_result};
use super::world::{NodeWorld, ScenarioStopReason, USUAL};
use crate::budget::TimeBudget;
use crate::check::lock_harness;
use crate::error::ExerciseError;
use crate::form::Step;
use crate::harness::{Harness, Raised};
use crate::value::Value;

/// The time allowed for a key's replicas to converge after the last fault.
const SETTLE: Duration = Duration::from_secs(5);
/// The interval between two convergence checks.
const LOOK: Duration = Duration::from_millis(500);
/// The maximum number of attempts when shrinking a failing scenario.
const SHRINK_TRIES_MAX: usize = 400;

/// A failed scenario, with the information needed to report it.
pub(crate) struct NodeScenarioFailure {
    pub(crate) what: NodeFailureCause,
    /// The scenario up to the failure, as script lines.
    pub(crate) script: Vec<String>,
    /// A script that repeats the scenario, without its results.
    pub(crate) scenario: Vec<String>,
    /// The contents of each message in the trace.
    pub(crate) messages: Vec<String>,
    /// The number of actions that ran before the failure. `then` records whether the convergence phase also ran.
    acts: usize,
    then: FinalPhase,
    /// The trace of all events in the run.
    pub(crate) trace: Trace,
    /// The simulated time at which the last action started.
    pub(crate) last: Mono,
    pub(crate) printed: String,
    pub(crate) more: u64,
}

/// The cause of a failure: an error in the learner's code, or a violated rule.
pub(crate) enum NodeFailureCause {
    Raised(Raised),
    Rule(String),
}

/// The phase that follows a scenario's last action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FinalPhase {
    /// End all faults and require the replicas of each key to converge.
    Settle,
    /// End the run without checking convergence.
    Stop,
}

/// Runs a scenario with the learner's nodes and returns the failure, if any.
pub(crate) fn run_scenario(
    profile: &NodeFaultProfile,
    harness: &Mutex<Harness>,
    scenario: &Scene,
    then: FinalPhase,
) -> Result<Option<NodeScenarioFailure>, ExerciseError> {
    let mut lines = ScriptLines::default();
    let mut world = match NodeWorld::new(lock_harness(harness), scenario, profile.judge, None) {
        Ok(world) => world,
        Err(halt) => return lines.into_failure(scenario, None, halt),
    };
    for act in &scenario.acts {
        if let Err(halt) = lines.apply_and_record(&mut world, act) {
            return lines.into_failure(scenario, Some(world), halt);
        }
    }
    if then == FinalPhase::Stop {
        return Ok(None);
    }
    lines.then = Some(FinalPhase::Settle);
    match heal_and_converge(&mut world, scenario, &mut lines) {
        Ok(()) => Ok(None),
        Err(halt) => lines.into_failure(scenario, Some(world), halt),
    }
}

/// The part of a scenario that has run so far, recorded for the failure's script.
#[derive(Default)]
struct ScriptLines {
    /// Each action that ran, with the index of the client request that it made, if any.
    acts: Vec<(Act, Option<usize>)>,
    last: Mono,
    seen: Vec<String>,
    then: Option<FinalPhase>,
}

impl ScriptLines {
    fn apply_and_record(
        &mut self,
        world: &mut NodeWorld<'_>,
        act: &Act,
    ) -> Result<(), ScenarioStopReason> {
        self.last = world.now;
        let act = &world.raft.resolve_leader_placeholder(act);
        let before = world.asked.len();
        let is_request = matches!(act, Act::Ask { via, .. } if world.is_up(*via));
        self.acts.push((act.clone(), is_request.then_some(before)));
        world.apply_action(act)
    }

    fn into_failure(
        self,
        scenario: &Scene,
        world: Option<NodeWorld<'_>>,
        halt: ScenarioStopReason,
    ) -> Result<Option<NodeScenarioFailure>, ExerciseError> {
        let what = match halt {
            ScenarioStopReason::Raised(raised) => NodeFailureCause::Raised(raised),
            ScenarioStopReason::Broken(why) => NodeFailureCause::Rule(why),
            ScenarioStopReason::Failed(error) => return Err(error),
        };
        let answered = |request: usize| world.as_ref()?.asked.get(request).map(format_outcome);
        let line = |(act, request): &(Act, Option<usize>)| {
            let text = act.to_string();
            match (act, request) {
                (_, Some(request)) => {
                    let answer = answered(*request).unwrap_or_default();
                    format!("{text:<32} -> {answer}")
                }
                (Act::Ask { .. }, None) => format!("{text:<32}    # the node is down"),
                (Act::Kill(_, after), None) if *after > 0 => {
                    format!("{text:<32}    # after {after} more sends, saves or replies")
                }
                _ => text,
            }
        };
        let mut script = scenario.script_header();
        script.extend(self.acts.iter().map(line));
        script.extend(self.seen);
        script.extend(world.iter().flat_map(|world| world.raft.describe_nodes()));
        let ((trace, messages), printed, more) = match world {
            Some(mut world) => (
                world.trace_with_message_summaries(),
                world.printed,
                world.more,
            ),
            None => ((Trace::new(Vec::new()), Vec::new()), String::new(), 0),
        };
        let then = self.then.unwrap_or(FinalPhase::Stop);
        Ok(Some(NodeScenarioFailure {
            what,
            script,
            acts: self.acts.len(),
            scenario: scenario.to_script(self.acts.len(), then),
            messages,
            then,
            trace,
            last: self.last,
            printed,
            more,
        }))
    }
}

/// Formats the outcome of a request as it appears after `->`.
fn format_outcome(asked: &Asked) -> String {
    match &asked.ended {
        Ended::Open => "(no answer)".to_owned(),
        Ended::Failed => "failed".to_owned(),
        Ended::Done(answer, _) if asked.step.method == "get" => format_result(answer),
        Ended::Done(..) => "ok".to_owned(),
    }
}

/// Ends all faults and waits for the replicas of each key to converge.
fn heal_and_converge(
    world: &mut NodeWorld<'_>,
    scenario: &Scene,
    lines: &mut ScriptLines,
) -> Result<(), ScenarioStopReason> {
    for node in (1..=scenario.nodes).map(NodeId) {
        if world.is_up(node) {
            world.cancel_pending_kill(node)?;
        } else {
            lines.apply_and_record(world, &Act::Restart(node))?;
        }
    }
    let cuts = |act: &Act| matches!(act, Act::Isolate(_) | Act::Partition(..));
    let last_cut = scenario.acts.iter().rposition(cuts);
    let last_heal = scenario.acts.iter().rposition(|act| *act == Act::Heal);
    if last_cut > last_heal {
        lines.apply_and_record(world, &Act::Heal)?;
    }
    if scenario
        .acts
        .iter()
        .any(|act| matches!(act, Act::Network(_)))
    {
        lines.apply_and_record(world, &Act::Network(USUAL))?;
    }
    lines.last = world.now;
    if world.raft.has_raft_nodes() {
        return raft::wait_for_recovery(world, lines);
    }
    let end = world.last_pause_end_time().after(SETTLE);
    let mut before = Vec::new();
    loop {
        let held = world.fetch_stored_values()?;
        let agree = |held: &[(NodeId, Value)]| held.windows(2).all(|two| two[0].1 == two[1].1);
        let apart = held.iter().find(|(_, held)| !agree(held));
        if apart.is_none() && before == held {
            break;
        }
        if let (Some((key, held)), true) = (apart, world.now >= end) {
            lines.seen.push("run 5s".to_owned());
            for (node, items) in held {
                lines
                    .seen
                    .push(format!("# {node} holds {}", format_result(items)));
            }
            return Err(ScenarioStopReason::Broken(format!(
                "{} s after the last fault, the replicas of {key} still hold different items.",
                SETTLE.as_secs(),
            )));
        }
        before = held;
        world.run_until(world.now.after(LOOK))?;
    }
    for (key, held) in before {
        if let Some((node, items)) = held.into_iter().next() {
            lines.seen = vec![format!(
                "# all replicas of {key} hold {}",
                format_result(&items)
            )];
            world.check_converged_value(node, Step::new("get", vec![key.into()]), items)?;
        }
    }
    Ok(())
}

/// Shrinks a failing scenario by removing actions for as long as it still fails, until the deadline `end`.
pub(crate) fn shrink_scenario(
    profile: &NodeFaultProfile,
    harness: &Mutex<Harness>,
    scenario: &Scene,
    miss: NodeScenarioFailure,
    end: TimeBudget,
) -> Result<NodeScenarioFailure, ExerciseError> {
    let acts = scenario.acts[..miss.acts.min(scenario.acts.len())].to_vec();
    let then = miss.then;
    let mut smallest = miss;
    let fails = |acts: &[Act]| -> Result<bool, ExerciseError> {
        if end.is_exhausted() {
            return Ok(false);
        }
        let fewer = Scene {
            acts: acts.to_vec(),
            ..scenario.clone()
        };
        let found = run_scenario(profile, harness, &fewer, then)?;
        Ok(match found {
            Some(found) => {
                smallest = found;
                true
            }
            None => false,
        })
    };
    shrink_list(acts, 0, SHRINK_TRIES_MAX, fails)?;
    Ok(smallest)
}
