//! Simulates a cluster of the learner's nodes, using the engine's network, clocks and random number generator.
//!
//! ```text
//!   scene --> world --> one call for each 10 ms window that has events --> the learner's process
//!               ^                                                               |
//!               '---------- what each node sent, saved and answered ------------'
//! ```
//!
//! Every message takes at least [`WINDOW`] to arrive, so nodes can't affect each other within one window. All events in
//! a window can therefore be sent to the learner's process in a single call.

mod clients;
mod nodes;

use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};
use std::sync::MutexGuard;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::sim::trace::{EventKind, MessageId, MessagePurpose, Trace};
use kvorum::sim::{Delay, MachineClock, NetworkConfig, Post, Posted};

use self::clients::RequestGuarantee;
use super::history::Asked;
use super::output::OutputRecording;
use super::raft::{RaftObserver, RaftRecording};
use super::scenario::{Act, Scene};
use crate::error::ExerciseError;
use crate::form::Step;
use crate::harness::{Harness, Raised};
use crate::value::Value;

/// The minimum message delay. It is long enough that a run needs only a few calls to the learner's process.
const WINDOW: Duration = Duration::from_millis(10);
/// The healthy network: most messages take up to 20 ms, and one in twenty takes more than 100 ms. No other
/// configuration may have a lower minimum delay.
pub const USUAL: NetworkConfig = NetworkConfig {
    delay_min: WINDOW,
    delay_max: WINDOW,
    delay: Some(Delay::HeavyTail {
        floor: WINDOW,
        cap: Duration::from_millis(200),
    }),
    loss: 0.0,
    duplicate: 0.0,
    reorder: 0.0,
    reorder_by: Duration::ZERO,
};
/// The interval at which each node's timer fires.
const TIMER: Duration = Duration::from_millis(200);

/// The reason that a run stopped before the end of its scenario.
pub(super) enum ScenarioStopReason {
    /// The learner's code threw an exception, timed out or exited.
    Raised(Raised),
    /// The learner's nodes violated a rule, which the string describes.
    Broken(String),
    /// An error occurred that the learner's code didn't cause.
    Failed(ExerciseError),
}

impl From<ExerciseError> for ScenarioStopReason {
    fn from(error: ExerciseError) -> Self {
        Self::Failed(error)
    }
}

/// For each key, the value that each of its replicas stores locally.
pub(super) type StoredValues<'a> = Vec<(&'a str, Vec<(NodeId, Value)>)>;

/// An event to be delivered to a node.
#[derive(Clone, Debug)]
enum NodeInput {
    Message {
        message: MessageId,
        body: Value,
        purpose: MessagePurpose,
    },
    Timer {
        incarnation: u32,
    },
    Resume,
    Request(usize),
}

struct Machine {
    clock: MachineClock,
    incarnation: u32,
    is_up: bool,
    paused_until: Option<Mono>,
    waiting: VecDeque<Posted<NodeInput>>,
}

impl Machine {
    fn is_running(&self) -> bool {
        self.is_up && self.paused_until.is_none()
    }
}

pub(super) struct NodeWorld<'a> {
    harness: MutexGuard<'a, Harness>,
    scenario: &'a Scene,
    post: Post<NodeInput>,
    machines: BTreeMap<NodeId, Machine>,
    pub(super) now: Mono,
    order: u64,
    pub(super) asked: Vec<Asked>,
    guarantees: Vec<RequestGuarantee>,
    judge: fn(&[Asked], usize) -> Result<(), String>,
    pub(super) trace: Trace,
    pub(super) raft: RaftObserver,
    /// Set only for a run that may be played.
    pub(super) recording: Option<RaftRecording>,
    /// Set only for a run that may be played.
    pub(super) output: Option<OutputRecording>,
    messages: u64,
    /// The start of the current one-second rate limit window, and the number of messages sent in it.
    lately: (Mono, u32),
    pub(super) printed: String,
    pub(super) more: u64,
}

impl<'a> NodeWorld<'a> {
    /// Creates a cluster in which every node is up and has an empty disk.
    pub(super) fn new(
        mut harness: MutexGuard<'a, Harness>,
        scenario: &'a Scene,
        judge: fn(&[Asked], usize) -> Result<(), String>,
        output: Option<OutputRecording>,
    ) -> Result<Self, ScenarioStopReason> {
        let nodes: Vec<NodeId> = (1..=scenario.nodes).map(NodeId).collect();
        let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
        let owners = scenario.owners.iter().map(|(key, owners)| {
            let owners: Vec<String> = owners.iter().map(ToString::to_string).collect();
            (key.as_str().into(), owners.into())
        });
        let seed = scenario.seed & u64::from(u32::MAX);
        let with = vec![names.into(), Value::Map(owners.collect()), seed.into()];
        let made = harness.call(&Step::new("new", with), 0)?;
        made.answer.map_err(ScenarioStopReason::Raised)?;
        let network = Post::new(USUAL, Rng::from_seed(scenario.seed));
        let mut world = Self {
            harness,
            scenario,
            post: network.map_err(|wrong| ScenarioStopReason::Broken(wrong.to_string()))?,
            machines: BTreeMap::new(),
            now: Mono(0),
            order: 0,
            asked: Vec::new(),
            guarantees: Vec::new(),
            judge,
            trace: Trace::new(nodes.clone()),
            raft: RaftObserver::default(),
            recording: None,
            output,
            messages: 0,
            lately: (Mono(0), 0),
            printed: String::new(),
            more: 0,
        };
        for node in nodes {
            let machine = Machine {
                clock: MachineClock::default(),
                incarnation: 0,
                is_up: false,
                paused_until: None,
                waiting: VecDeque::new(),
            };
            world.machines.insert(node, machine);
            world.start_node(node)?;
        }
        Ok(world)
    }

    /// Starts to record the state of the nodes, if they run Raft.
    pub(super) fn start_raft_recording(&mut self) {
        let recording = self.recording.insert(RaftRecording::default());
        for node in self.machines.keys() {
            recording.record_state_if_changed(&self.raft, *node, 0, self.now);
        }
    }

    /// Applies one action of the scenario. An action that doesn't apply, such as killing a node that is down, is
    /// ignored.
    pub(super) fn apply_action(&mut self, act: &Act) -> Result<(), ScenarioStopReason> {
        match act {
            Act::Ask { via, step, waits } => self.send_request(*via, step, *waits)?,
            Act::Run(span) => self.run_until(self.now.after(*span))?,
            Act::Kill(node, after) => {
                if self.is_up(*node) {
                    self.send_control_event(*node, "kill", vec![(*after).into()])?;
                }
            }
            Act::Restart(node) => {
                if !self.is_up(*node) {
                    self.trace
                        .push(self.now, EventKind::Restart { node: *node });
                    self.start_node(*node)?;
                }
            }
            Act::Pause(node, span) => {
                let until = self.now.after(*span);
                let machine = self.machines.get_mut(node);
                if let Some(machine) = machine.filter(|machine| machine.is_up) {
                    machine.paused_until = machine.paused_until.max(Some(until));
                    self.post
                        .schedule_local_message(until, *node, NodeInput::Resume);
                    let (node, span) = (*node, *span);
                    self.trace.push(self.now, EventKind::Pause { node, span });
                }
            }
            Act::Isolate(node) => {
                self.post.isolate(*node);
                self.trace
                    .push(self.now, EventKind::Isolate { node: *node });
            }
            Act::Partition(left, right) => {
                let groups = vec![left.clone(), right.clone()];
                self.post.partition(&groups);
                self.trace.push(self.now, EventKind::Partition { groups });
            }
            Act::Heal => {
                self.post.heal();
                self.trace.push(self.now, EventKind::Heal);
            }
            Act::Clock(node, fault) => {
                if let Some(machine) = self.machines.get_mut(node) {
                    machine.clock.apply_fault(self.now, *fault);
                }
                let (node, fault) = (*node, *fault);
                self.trace.push(self.now, EventKind::Clock { node, fault });
            }
            Act::Network(config) => {
                let set = self.post.network(*config);
                set.map_err(|wrong| ScenarioStopReason::Broken(wrong.to_string()))?;
            }
        }
        self.relax_open_request_guarantees();
        Ok(())
    }

    pub(super) fn is_up(&self, node: NodeId) -> bool {
        self.machines
            .get(&node)
            .is_some_and(|machine| machine.is_up)
    }

    /// Returns the time at which the last pause ends, or the current time if no node is paused.
    pub(super) fn last_pause_end_time(&self) -> Mono {
        let pauses = self.machines.values().filter_map(|it| it.paused_until);
        pauses.fold(self.now, Mono::max)
    }

    /// Processes all events up to the time `until`.
    pub(super) fn run_until(&mut self, until: Mono) -> Result<(), ScenarioStopReason> {
        while self.post.next_at().is_some_and(|at| at <= until) {
            self.deliver_next_event_batch(until)?;
        }
        self.now = until;
        self.check_timeouts()
    }

    fn start_node(&mut self, node: NodeId) -> Result<(), ScenarioStopReason> {
        let at = self.now.after(TIMER);
        if let Some(machine) = self.machines.get_mut(&node) {
            machine.incarnation += 1;
            machine.is_up = true;
            let incarnation = machine.incarnation;
            self.post
                .schedule_local_message(at, node, NodeInput::Timer { incarnation });
        }
        self.send_control_event(node, "start", Vec::new())
    }

    /// Delivers the next batch of events that fall within one `WINDOW`, up to `until`.
    fn deliver_next_event_batch(&mut self, until: Mono) -> Result<(), ScenarioStopReason> {
        let Some(first) = self.post.next_at() else {
            return Ok(());
        };
        let end = first.after(WINDOW);
        let mut arrivals = Vec::new();
        while self
            .post
            .next_at()
            .is_some_and(|at| at < end && at <= until)
        {
            let Some((at, posted)) = self.post.pop_next_message() else {
                break;
            };
            self.now = at;
            if let NodeInput::Resume = posted.body {
                self.resume_node(at, posted.to, &mut arrivals);
            } else {
                arrivals.push((at, posted));
            }
        }
        self.deliver_events(arrivals)?;
        self.check_timeouts()
    }

    /// Resumes a node whose pause has ended, and appends its queued events to `arrivals` in order.
    fn resume_node(
        &mut self,
        at: Mono,
        node: NodeId,
        arrivals: &mut Vec<(Mono, Posted<NodeInput>)>,
    ) {
        let machine = self.machines.get_mut(&node);
        if let Some(machine) = machine.filter(|machine| machine.paused_until <= Some(at)) {
            machine.paused_until = None;
            arrivals.extend(machine.waiting.drain(..).map(|posted| (at, posted)));
        }
    }
}
