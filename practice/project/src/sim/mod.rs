//! A deterministic simulation of a cluster of the learner's processes.
//!
//! This file has the event loop, the network and crashes. Only one process runs at a time, and one seeded generator
//! makes every choice.

pub(crate) mod actions;
mod clients;
pub(crate) mod crash;
mod disk;
mod expectations;
mod links;

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use serde_json::Value;

use self::clients::{ShardPlacement, SimulatedClient};
use self::crash::CrashTrigger;
use self::disk::NodeDisk;
use self::links::LinkFaults;
use crate::limits::{RUN_EVENTS_MAX, RUN_OUTPUT_BYTES_MAX};
use crate::process::NodeProcess;
use crate::protocol::{Effect, Event, KVORUM, Layout, StateReport, node_name, printable_excerpt};
use crate::rules::history::ClientHistory;
use crate::rules::raft::{GroupMonitor, MemberState};
use crate::rules::{PROTOCOL, RuleResult, require};
use crate::timeline::{LineKind, Timeline};
use crate::trace::{Record, Step, Trace};

pub(crate) const DELAY_MS_MAX: u64 = 10;
const FAULTY_DELAY_MS_MAX: u64 = 700;
/// The probability that a faulty network loses a message. It duplicates and delays messages equally often.
const FAULT_PROBABILITY: f64 = 0.15;
/// How long a node stays down after a [`CrashTrigger`].
const REBOOT_MS: u64 = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NetworkQuality {
    Reliable,
    /// Reliable, and every message has the shortest delay.
    Fast,
    Duplicating,
    Faulty,
}

#[derive(Clone, Debug)]
struct InFlightMessage {
    src: String,
    node: usize,
    body: Value,
    cause: Option<(usize, usize)>,
}

#[derive(Debug)]
enum QueuedEvent {
    Message(InFlightMessage),
    Timer(usize, String),
    Reboot(usize),
    ClientTimeout(usize),
    ClientRetry(usize),
}

/// An event's time, and a sequence number that breaks ties.
type QueueKey = (u64, u64);

#[derive(Debug, Default)]
struct SimulatedNode {
    is_up: bool,
    is_paused: bool,
    /// Which side of the network partition the node is on.
    is_split_off: bool,
    disk: NodeDisk,
    timers: BTreeMap<String, QueueKey>,
    /// The messages and timers that came due during a pause.
    held: Vec<QueuedEvent>,
    trigger: Option<CrashTrigger>,
}

#[derive(Debug)]
pub(crate) struct ProjectSim<'a> {
    stage: u8,
    layout: &'a Layout,
    processes: &'a mut [NodeProcess],
    rng: Rng,
    now_ms: u64,
    queue: BTreeMap<QueueKey, QueuedEvent>,
    scheduled: u64,
    output_bytes: usize,
    network: NetworkQuality,
    links: LinkFaults,
    nodes: Vec<SimulatedNode>,
    /// The node that each of a scenario's slots refers to.
    slots: Vec<usize>,
    groups: Vec<GroupMonitor>,
    clients: Vec<SimulatedClient>,
    shards: Vec<ShardPlacement>,
    history: ClientHistory,
    records: Vec<Record>,
    timeline: Timeline,
    pub(crate) messages: usize,
    pub(crate) fsyncs: usize,
}

/// Returns a step's state reports as one, because only the state at the end of a step counts.
fn merge_reports(effects: &[Effect]) -> Option<StateReport> {
    let reports = effects.iter().filter_map(|effect| match effect {
        Effect::State(report) => Some(report.clone()),
        _ => None,
    });
    reports.reduce(|earlier, mut later| {
        let [start, end] =
            [&earlier, &later].map(|it| it.log_from.unwrap_or(it.snapshot_index + 1));
        let from = start.max(later.snapshot_index + 1);
        if from < end
            && let Some(kept) = earlier
                .entries
                .get((from - start) as usize..(end - start) as usize)
        {
            later.entries = [kept, &later.entries].concat();
            later.log_from = Some(from);
        }
        later
    })
}

impl<'a> ProjectSim<'a> {
    /// Creates a cluster whose nodes are all down.
    pub(crate) fn new(
        stage: u8,
        layout: &'a Layout,
        processes: &'a mut [NodeProcess],
        seed: u64,
    ) -> Self {
        Self {
            stage,
            layout,
            processes,
            rng: Rng::from_seed(seed),
            now_ms: 0,
            queue: BTreeMap::new(),
            scheduled: 0,
            output_bytes: 0,
            network: NetworkQuality::Reliable,
            links: LinkFaults::default(),
            nodes: (0..layout.node_count())
                .map(|_| SimulatedNode::default())
                .collect(),
            slots: (0..layout.node_count()).collect(),
            groups: (0..layout.groups)
                .map(|group| GroupMonitor::new(stage, layout.group_members(group)))
                .collect(),
            clients: Vec::new(),
            shards: layout
                .shards
                .iter()
                .map(|owner| ShardPlacement::new(*owner))
                .collect(),
            history: ClientHistory::new(stage),
            records: Vec::new(),
            timeline: Timeline::default(),
            messages: 0,
            fsyncs: 0,
        }
    }

    pub(crate) fn into_trace_and_timeline(self) -> (Trace, Timeline) {
        (
            Trace {
                layout: self.layout.clone(),
                records: self.records,
            },
            self.timeline,
        )
    }

    /// A single node doesn't have to run Raft, so its reports aren't checked.
    fn is_replicated(&self) -> bool {
        self.layout.group_size > 1
    }

    fn reported_state(&self, node: usize) -> &MemberState {
        &self.groups[self.layout.group_for_node(node)].members[&node]
    }

    fn add_to_timeline(&mut self, text: &str) {
        self.timeline.add(self.now_ms, LineKind::Routine, text);
    }

    fn add_milestone(&mut self, text: &str) {
        self.timeline.add(self.now_ms, LineKind::Milestone, text);
    }

    /// Ends the timeline with the latest step, in which a rule was broken.
    fn add_failed_step(&mut self) {
        let Some(Record::Step(Step { event, cause, .. })) = self.records.last() else {
            return;
        };
        let field = |name: &str| printable_excerpt(event.body[name].as_str().unwrap_or_default());
        let input = match cause.map(|(record, _)| &self.records[record]) {
            Some(Record::Step(sender)) => format!(
                "`{}`, which {} sent at {} ms",
                field("type"),
                event.src,
                sender.event.now_ms
            ),
            _ if event.is_init() => "`init`".to_owned(),
            _ if event.src == KVORUM => format!("the timer `{}`", field("name")),
            _ => format!("`{}` from {}", field("type"), event.src),
        };
        self.add_milestone(&format!(
            "The check fails as {} handles {input}",
            event.dest
        ));
    }

    fn schedule(&mut self, after_ms: u64, event: QueuedEvent) -> QueueKey {
        self.scheduled += 1;
        let key = (self.now_ms + after_ms, self.scheduled);
        self.queue.insert(key, event);
        key
    }

    /// Runs until `is_done` holds or `span_ms` has passed, and returns whether it holds.
    fn run_until(&mut self, span_ms: u64, is_done: impl Fn(&Self) -> bool) -> RuleResult<bool> {
        let deadline = self.now_ms + span_ms;
        while !is_done(self) {
            let Some(next) = self
                .queue
                .first_entry()
                .filter(|next| next.key().0 <= deadline)
            else {
                self.now_ms = deadline;
                return Ok(false);
            };
            self.now_ms = next.key().0;
            let event = next.remove();
            self.dispatch(event)?;
        }
        Ok(true)
    }

    fn run_for(&mut self, span_ms: u64) -> RuleResult {
        self.run_until(span_ms, |_| false).map(drop)
    }

    fn dispatch(&mut self, event: QueuedEvent) -> RuleResult {
        match event {
            QueuedEvent::Message(message) if self.should_hold(&message) => {
                self.links.held.push(message)
            }
            QueuedEvent::Message(InFlightMessage { node, .. }) | QueuedEvent::Timer(node, _)
                if self.nodes[node].is_paused =>
            {
                self.nodes[node].held.push(event)
            }
            QueuedEvent::Message(InFlightMessage {
                src,
                node,
                body,
                cause,
            }) => {
                if self.nodes[node].is_up {
                    self.run_step_and_apply_effects(
                        node,
                        Event::message(&src, node, self.now_ms, body),
                        cause,
                    )?;
                }
            }
            QueuedEvent::Timer(node, name) => {
                self.nodes[node].timers.remove(&name);
                self.run_step_and_apply_effects(
                    node,
                    Event::timer(node, self.now_ms, &name),
                    None,
                )?;
            }
            QueuedEvent::Reboot(node) => self.start_node(node)?,
            QueuedEvent::ClientTimeout(client) => self.on_unknown_outcome(client),
            QueuedEvent::ClientRetry(client) => self.send_attempt(client),
        }
        Ok(())
    }

    /// Runs a step in the node's process, and records it even if the process fails.
    fn run_and_record_step(
        &mut self,
        node: usize,
        event: Event,
        cause: Option<(usize, usize)>,
    ) -> RuleResult<Vec<Effect>> {
        let result = self.processes[node].deliver_event(&event);
        let effects = result.clone().unwrap_or_default();
        self.records.push(Record::Step(Step {
            event,
            cause,
            executed: effects.len(),
            effects,
        }));
        let effects = result?;
        self.output_bytes += self.processes[node].output_bytes;
        require!(
            self.scheduled <= RUN_EVENTS_MAX && self.output_bytes <= RUN_OUTPUT_BYTES_MAX,
            PROTOCOL,
            "The nodes flooded the simulation with {} messages and timers, and {} MiB of effects. Look for a very \
             short timer, or for replies that each trigger more messages.",
            self.scheduled,
            self.output_bytes >> 20
        );
        Ok(effects)
    }

    fn run_step_and_apply_effects(
        &mut self,
        node: usize,
        event: Event,
        cause: Option<(usize, usize)>,
    ) -> RuleResult {
        let has_crashed = self
            .run_step_until_crash(node, event, cause)
            .inspect_err(|_| self.add_failed_step())?;
        if has_crashed {
            let loses_all = self.nodes[node].trigger.take() == Some(CrashTrigger::MissingFsync);
            let when = match self.records.last() {
                Some(Record::Step(step)) => format!(" while handling {}", step.event.body["type"]),
                _ => String::new(),
            };
            self.crash_node(node, &when, loses_all)?;
            self.schedule(REBOOT_MS, QueuedEvent::Reboot(node));
        }
        Ok(())
    }

    /// Runs and checks a step, and returns whether it triggered a crash.
    fn run_step_until_crash(
        &mut self,
        node: usize,
        event: Event,
        cause: Option<(usize, usize)>,
    ) -> RuleResult<bool> {
        let (record, is_init) = (self.records.len(), event.is_init());
        let mut effects = self.run_and_record_step(node, event, cause)?;
        let (trigger, snapshot_index) = (
            self.nodes[node].trigger,
            self.reported_state(node).snapshot_index,
        );
        let cut = trigger.and_then(|trigger| {
            trigger.effect_count_before_crash(&effects, snapshot_index, &mut self.rng)
        });
        let is_complete = cut.is_none_or(|cut| cut == effects.len());
        if self.is_replicated() {
            self.check_report(node, merge_reports(&effects), is_init, is_complete)?;
        }
        if let (Some(cut), Record::Step(step)) = (cut, &mut self.records[record]) {
            step.executed = cut;
            effects.truncate(cut);
        }
        for (at, effect) in effects.into_iter().enumerate() {
            self.execute_effect(node, effect, (record, at), is_complete)?;
        }
        Ok(cut.is_some())
    }

    fn check_report(
        &mut self,
        node: usize,
        report: Option<StateReport>,
        is_init: bool,
        is_complete: bool,
    ) -> RuleResult {
        let group = &mut self.groups[self.layout.group_for_node(node)];
        let verdict = match &report {
            _ if is_init => group.on_node_start(node, report.as_ref()),
            Some(report) if is_complete => group.on_report(node, report),
            Some(report) => group.on_interrupted_step(node, report),
            None => Ok(()),
        };
        for (kind, text) in group.changes.drain(..) {
            self.timeline.add(self.now_ms, kind, &text);
        }
        verdict?;
        let (state, limit) = (self.reported_state(node), self.layout.log_entries_max);
        let entries = state.commit_index as u64 - state.snapshot_index;
        require!(
            self.stage < 6 || entries <= limit,
            "Bounded log",
            "{} has {entries} committed entries after its snapshot, but `log_entries_max` is {limit}.",
            node_name(node)
        );
        Ok(())
    }

    fn execute_effect(
        &mut self,
        node: usize,
        effect: Effect,
        cause: (usize, usize),
        is_reported: bool,
    ) -> RuleResult {
        self.nodes[node].disk.execute(&effect)?;
        if let Effect::SetTimer { name, .. } | Effect::CancelTimer { name } = &effect
            && let Some(key) = self.nodes[node].timers.remove(name)
        {
            self.queue.remove(&key);
        }
        match effect {
            Effect::SetTimer { name, after_ms } => self.set_timer(node, name, after_ms),
            Effect::Fsync { .. } => self.fsyncs += 1,
            Effect::Send { dest, body } => {
                let Some(peer) = self.layout.find_node(&dest) else {
                    return self.on_reply(node, &dest, &body, is_reported);
                };
                self.messages += 1;
                if self.nodes[node].is_split_off == self.nodes[peer].is_split_off
                    && !self.links.is_cut(node, peer)
                {
                    self.transmit(InFlightMessage {
                        src: node_name(node),
                        node: peer,
                        body,
                        cause: Some(cause),
                    });
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn set_timer(&mut self, node: usize, name: String, after_ms: u64) {
        let key = self.schedule(after_ms, QueuedEvent::Timer(node, name.clone()));
        self.nodes[node].timers.insert(name, key);
    }

    fn sample_network_fault(&mut self) -> bool {
        self.network == NetworkQuality::Faulty && self.rng.chance(FAULT_PROBABILITY)
    }

    fn transmit(&mut self, message: InFlightMessage) {
        // Duplicating every message would make any exchange of requests and replies grow exponentially.
        let is_duplicated = self.network == NetworkQuality::Duplicating && self.rng.chance(0.5)
            || self.sample_network_fault();
        let copies = usize::from(!self.sample_network_fault()) + usize::from(is_duplicated);
        for copy in core::iter::repeat_n(message, copies) {
            let delay_max = if self.sample_network_fault() {
                FAULTY_DELAY_MS_MAX
            } else if self.network == NetworkQuality::Fast {
                1
            } else {
                DELAY_MS_MAX
            };
            let delay = self.rng.between(1, delay_max);
            self.schedule(delay, QueuedEvent::Message(copy));
        }
    }

    fn build_init_event(&mut self, node: usize) -> Event {
        Event::init(
            self.layout,
            node,
            self.now_ms,
            self.rng.next_u64(),
            &self.nodes[node].disk.files,
        )
    }

    fn start_node(&mut self, node: usize) -> RuleResult {
        if core::mem::replace(&mut self.nodes[node].is_up, true) {
            return Ok(());
        }
        if self.records.len() >= self.nodes.len() {
            self.add_milestone(&format!("{} restarts", node_name(node)));
        }
        let event = self.build_init_event(node);
        self.run_step_and_apply_effects(node, event, None)
    }

    /// Crashes a node. Its unsynced bytes get random damage, unless it `loses_all` of them.
    fn crash_node(&mut self, node: usize, when: &str, loses_all: bool) -> RuleResult {
        let host = &mut self.nodes[node];
        if !host.is_up {
            return Ok(());
        }
        (host.is_up, host.is_paused) = (false, false);
        host.held.clear();
        for key in core::mem::take(&mut host.timers).values() {
            self.queue.remove(key);
        }
        let damage = host.disk.damage_unsynced_data(&mut self.rng, loses_all);
        let separator = if damage.is_empty() { "" } else { ": " };
        self.add_milestone(&format!(
            "{} crashes{when}{separator}{damage}",
            node_name(node)
        ));
        self.records.push(Record::Crash {
            at_ms: self.now_ms,
            node,
            damage,
        });
        if !self.is_replicated() {
            (0..self.clients.len()).for_each(|client| self.on_unknown_outcome(client));
            return Ok(());
        }
        // Only the program can read its files, and the checks need to know now which votes and entries survived. So it
        // runs a recovery whose effects are discarded. That step stays in the trace only if it fails.
        let event = self.build_init_event(node);
        self.run_and_record_step(node, event, None)
            .and_then(|effects| self.check_report(node, merge_reports(&effects), true, true))
            .inspect_err(|_| self.add_failed_step())?;
        self.records.pop();
        Ok(())
    }
}
