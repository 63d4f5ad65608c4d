//! Runs a whole-node scenario to completion, and shrinks a scenario that fails.

mod raft;
mod scripted;

use core::time::Duration;
use std::sync::Mutex;

use kvorum::NodeId;
use kvorum::base::shrink::leave_out;
use kvorum::base::time::Mono;
use kvorum::sim::trace::Trace;

use super::NodeFaultProfile;
use super::history::{Asked, Ended};
use super::scene::{Act, Scene, told};
use super::world::{Halt, NodeWorld, USUAL};
use crate::budget::TimeBudget;
use crate::check::locked;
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
pub(crate) struct BrokenPromise {
    pub(crate) what: Broken,
    /// The scenario up to the failure, as script lines.
    pub(crate) script: Vec<String>,
    /// A script that repeats the scenario, without its results.
    pub(crate) scenario: Vec<String>,
    /// The contents of each message in the trace.
    pub(crate) messages: Vec<String>,
    /// The number of actions that ran before the failure. `then` records whether the convergence phase also ran.
    acts: usize,
    then: Then,
    /// The trace of all events in the run.
    pub(crate) trace: Trace,
    /// The simulated time at which the last action started.
    pub(crate) last: Mono,
    pub(crate) printed: String,
    pub(crate) more: u64,
}

/// The cause of a failure: an error in the learner's code, or a violated rule.
pub(crate) enum Broken {
    Raised(Raised),
    Rule(String),
}

/// The phase that follows a scenario's last action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Then {
    /// End all faults and require the replicas of each key to converge.
    Settle,
    /// End the run without checking convergence.
    Stop,
}

/// Runs a scenario with the learner's nodes and returns the failure, if any.
pub(crate) fn play(
    profile: &NodeFaultProfile,
    harness: &Mutex<Harness>,
    scene: &Scene,
    then: Then,
) -> Result<Option<BrokenPromise>, ExerciseError> {
    let mut lines = ScriptLines::default();
    let mut world = match NodeWorld::new(locked(harness), scene, profile.judge) {
        Ok(world) => world,
        Err(halt) => return lines.miss(scene, None, halt),
    };
    for act in &scene.acts {
        if let Err(halt) = lines.act(&mut world, act) {
            return lines.miss(scene, Some(world), halt);
        }
    }
    if then == Then::Stop {
        return Ok(None);
    }
    lines.then = Some(Then::Settle);
    match settle(&mut world, scene, &mut lines) {
        Ok(()) => Ok(None),
        Err(halt) => lines.miss(scene, Some(world), halt),
    }
}

/// The part of a scenario that has run so far, recorded for the failure's script.
#[derive(Default)]
struct ScriptLines {
    /// Each action that ran, with the index of the client request that it made, if any.
    acts: Vec<(Act, Option<usize>)>,
    last: Mono,
    seen: Vec<String>,
    then: Option<Then>,
}

impl ScriptLines {
    fn act(&mut self, world: &mut NodeWorld<'_>, act: &Act) -> Result<(), Halt> {
        self.last = world.now;
        let act = &world.raft.resolved(act);
        let before = world.asked.len();
        let is_request = matches!(act, Act::Ask { via, .. } if world.is_up(*via));
        self.acts.push((act.clone(), is_request.then_some(before)));
        world.act(act)
    }

    fn miss(
        self,
        scene: &Scene,
        world: Option<NodeWorld<'_>>,
        halt: Halt,
    ) -> Result<Option<BrokenPromise>, ExerciseError> {
        let what = match halt {
            Halt::Raised(raised) => Broken::Raised(raised),
            Halt::Broken(why) => Broken::Rule(why),
            Halt::Failed(error) => return Err(error),
        };
        let answered = |request: usize| world.as_ref()?.asked.get(request).map(result);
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
        let mut script = scene.header();
        script.extend(self.acts.iter().map(line));
        script.extend(self.seen);
        script.extend(world.iter().flat_map(|world| world.raft.states()));
        let ((trace, messages), printed, more) = match world {
            Some(mut world) => (world.labeled_trace(), world.printed, world.more),
            None => ((Trace::new(Vec::new()), Vec::new()), String::new(), 0),
        };
        let then = self.then.unwrap_or(Then::Stop);
        Ok(Some(BrokenPromise {
            what,
            script,
            acts: self.acts.len(),
            scenario: scene.script(self.acts.len(), then),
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
fn result(asked: &Asked) -> String {
    match &asked.ended {
        Ended::Open => "(no answer)".to_owned(),
        Ended::Failed => "failed".to_owned(),
        Ended::Done(answer, _) if asked.step.method == "get" => told(answer),
        Ended::Done(..) => "ok".to_owned(),
    }
}

/// Ends all faults and waits for the replicas of each key to converge.
fn settle(world: &mut NodeWorld<'_>, scene: &Scene, lines: &mut ScriptLines) -> Result<(), Halt> {
    for node in (1..=scene.nodes).map(NodeId) {
        if world.is_up(node) {
            world.spare(node)?;
        } else {
            lines.act(world, &Act::Restart(node))?;
        }
    }
    let cuts = |act: &Act| matches!(act, Act::Isolate(_) | Act::Partition(..));
    let last_cut = scene.acts.iter().rposition(cuts);
    let last_heal = scene.acts.iter().rposition(|act| *act == Act::Heal);
    if last_cut > last_heal {
        lines.act(world, &Act::Heal)?;
    }
    if scene.acts.iter().any(|act| matches!(act, Act::Network(_))) {
        lines.act(world, &Act::Network(USUAL))?;
    }
    lines.last = world.now;
    if world.raft.is_active() {
        return raft::recover(world, lines);
    }
    let end = world.last_resume().after(SETTLE);
    let mut before = Vec::new();
    loop {
        let held = world.held()?;
        let agree = |held: &[(NodeId, Value)]| held.windows(2).all(|two| two[0].1 == two[1].1);
        let apart = held.iter().find(|(_, held)| !agree(held));
        if apart.is_none() && before == held {
            break;
        }
        if let (Some((key, held)), true) = (apart, world.now >= end) {
            lines.seen.push("run 5s".to_owned());
            for (node, items) in held {
                lines.seen.push(format!("# {node} holds {}", told(items)));
            }
            return Err(Halt::Broken(format!(
                "{} s after the last fault, the replicas of {key} still hold different items.",
                SETTLE.as_secs(),
            )));
        }
        before = held;
        world.run(world.now.after(LOOK))?;
    }
    for (key, held) in before {
        if let Some((node, items)) = held.into_iter().next() {
            lines.seen = vec![format!("# all replicas of {key} hold {}", told(&items))];
            world.read(node, Step::new("get", vec![key.into()]), items)?;
        }
    }
    Ok(())
}

/// Shrinks a failing scenario by removing actions for as long as it still fails, until the deadline `end`.
pub(crate) fn smallest(
    profile: &NodeFaultProfile,
    harness: &Mutex<Harness>,
    scene: &Scene,
    miss: BrokenPromise,
    end: TimeBudget,
) -> Result<BrokenPromise, ExerciseError> {
    let acts = scene.acts[..miss.acts.min(scene.acts.len())].to_vec();
    let then = miss.then;
    let mut smallest = miss;
    let fails = |acts: &[Act]| -> Result<bool, ExerciseError> {
        if end.is_spent() {
            return Ok(false);
        }
        let fewer = Scene {
            acts: acts.to_vec(),
            ..scene.clone()
        };
        let found = play(profile, harness, &fewer, then)?;
        Ok(match found {
            Some(found) => {
                smallest = found;
                true
            }
            None => false,
        })
    };
    leave_out(acts, 0, SHRINK_TRIES_MAX, fails)?;
    Ok(smallest)
}
