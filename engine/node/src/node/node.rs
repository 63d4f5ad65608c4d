//! The `Node` type, which owns the components and dispatches each input to one of them.

use super::clock::{NodeClock, TimeAlarm};
use super::context::{Client, ContextParts, NodeContext};
use super::gossip::GossipTimer;
use super::hints::{HintQueues, HintStore};
use super::io::{AdminCommand, Input, Outbox};
use super::message::Message;
use super::paxos::RegisterProposer;
use super::pending::{Alarm, Continuation, PartEvent};
use super::planted;
use super::purge::{AtWork, PurgeAlarm, Purger};
use super::read::{ReadCoordinator, ResolveRead};
use super::repair::{Repair, RepairMessage, Streams};
use super::repair_epoch::RepairEpoch;
use super::replica::{Content, Recovered, StoreResult};
use super::request::WaitingWrite;
use super::scan::ScanCoordinator;
use super::settings::Settings;
use super::stats::{HotKeys, Stats};
use super::topology::{Reshaping, Shape};
use super::whole::{OwnNode, WholeNode};
use super::write::WriteCoordinator;
use crate::NodeId;
use crate::base::bucket::TokenBucket;
use crate::base::limits::{OPERATIONS_PENDING_MAX, REQUESTS_PENDING_MAX};
use crate::base::time::Now;
use crate::causal::{Actor, StampClock};
use crate::membership::Detector;

/// The pluggable components of a node. Key placement is configured through the `Shape` instead, and conflict resolution
/// through the tables.
#[derive(Debug)]
pub struct Parts {
    /// The source of write timestamps.
    pub clock: Box<dyn StampClock>,
    /// The failure detector.
    pub detector: Box<dyn Detector>,
    /// A custom resolver for read replies, or `None` to use the built-in merge.
    pub reads: Option<Box<dyn ResolveRead>>,
    /// The policy that decides which hints are stored and which are replayed.
    pub hints: Box<dyn HintStore>,
    /// A custom node that replaces all of the built-in logic, if any.
    pub whole: Option<Box<dyn OwnNode>>,
}

/// The configuration and recovered state that a node starts with.
#[derive(Debug)]
pub struct Boot {
    /// The node's id.
    pub id: NodeId,
    /// The node's incarnation number. It starts at 1 and must be different for every boot.
    pub incarnation: u32,
    /// The node's settings.
    pub settings: Settings,
    /// The node's pluggable components.
    pub parts: Parts,
    /// The state recovered from the node's disk.
    pub recovered: Recovered,
    /// The topology stored on the node's disk (see [`read_topology`](super::read_topology)), or the cluster's initial
    /// topology if none is stored.
    pub shape: Shape,
}

/// One node of a cluster. Each of its components owns its own state and works on the shared context.
#[derive(Debug)]
pub struct Node {
    pub(super) cx: NodeContext,
    pub(super) writes: WriteCoordinator,
    pub(super) reads: ReadCoordinator,
    pub(super) scans: ScanCoordinator,
    pub(super) registers: RegisterProposer,
    pub(super) hints: HintQueues,
    pub(super) repair: Repair,
    pub(super) streams: Streams,
    pub(super) purge: Purger,
    pub(super) topology: Reshaping,
    pub(super) gossip: GossipTimer,
    pub(super) admission: TokenBucket,
    pub(super) hot: HotKeys,
    pub(super) waiting: Vec<WaitingWrite>,
    whole: Option<WholeNode>,
}

impl Node {
    /// Starts a new incarnation of a node and appends its initial outputs to `out`.
    pub fn boot(boot: Boot, now: Now, out: &mut Outbox) -> Self {
        let Boot {
            id,
            incarnation,
            settings,
            parts,
            mut recovered,
            shape,
        } = boot;
        let saved = core::mem::take(&mut recovered.saved);
        // A blank disk is expected in the first incarnation. In any later incarnation it means that the disk was lost.
        let rebuilding = shape.owners.members().len() > 1
            && match recovered.content {
                Some(content) => content == Content::Rebuilding,
                None => incarnation > 1,
            };
        let mut node = Self {
            writes: WriteCoordinator::default(),
            reads: ReadCoordinator::new(parts.reads),
            scans: ScanCoordinator::default(),
            registers: RegisterProposer::default(),
            hints: HintQueues::new(parts.hints, &recovered, &settings, incarnation),
            repair: Repair::new(settings.repair_rate),
            streams: Streams::default(),
            purge: Purger::default(),
            topology: Reshaping::new(&recovered),
            gossip: GossipTimer::default(),
            admission: TokenBucket::new(settings.admit_rate, settings.admit_burst),
            hot: HotKeys::default(),
            waiting: Vec::new(),
            whole: parts.whole.map(WholeNode::new),
            cx: NodeContext::new(
                ContextParts {
                    actor: Actor::new(id, incarnation),
                    settings,
                    shape,
                    clock: NodeClock::new(parts.clock, now),
                    detector: parts.detector,
                    repair_epoch: RepairEpoch::new(recovered.repair_epoch, !rebuilding),
                    rebuilding,
                },
                now,
            ),
        };
        node.cx.swap_outbox(out);
        match &mut node.whole {
            Some(whole) => whole.start(&mut node.cx, &saved),
            None => node.begin(incarnation),
        }
        node.cx.swap_outbox(out);
        node
    }

    fn begin(&mut self, incarnation: u32) {
        self.repair.schedule(&mut self.cx);
        self.hints.schedule(&mut self.cx);
        self.purge.schedule(&mut self.cx);
        self.gossip.schedule(&mut self.cx);
        if self.cx.rebuilding {
            self.streams.start_rebuild(&mut self.cx);
        }
        self.ask_to_rejoin();
        self.look_at_move();
        if incarnation > 1 {
            self.cx.doubt_clock();
        }
    }

    /// Handles one input and appends the resulting outputs to `out`.
    pub fn handle(&mut self, now: Now, input: Input, out: &mut Outbox) {
        self.cx.swap_outbox(out);
        self.cx.set_now(now);
        match input {
            Input::Client(id, request) => {
                if let Some(whole) = &mut self.whole {
                    whole.on_request(&mut self.cx, id, &request);
                } else if let Err(error) = self.admit(id, request) {
                    self.cx.answer(Client::Here, id, Err(error));
                }
            }
            Input::Peer(from, epoch, message) => {
                self.cx.peers.heard(from);
                self.hear(from, epoch, message);
            }
            Input::Stored(op, result) => {
                if let Some(step) = self.cx.done(op) {
                    match self.cx.settings.mutant {
                        None => self.on_stored(step, result),
                        Some(bug) => planted::inputs::on_stored(self, bug, step, result),
                    }
                }
            }
            Input::Timer(timer) => {
                if let Some(alarm) = self.cx.due(timer) {
                    match self.cx.settings.mutant {
                        None => self.on_alarm(alarm),
                        Some(bug) => planted::inputs::on_alarm(self, bug, alarm),
                    }
                }
            }
            Input::Admin(command) => self.command(command),
        }
        self.go_on();
        self.cx.swap_outbox(out);
    }

    fn command(&mut self, command: AdminCommand) {
        match command {
            AdminCommand::Repair => self.repair.start_with_everybody(&mut self.cx),
            AdminCommand::Purge => self.purge.start(&mut self.cx),
            AdminCommand::Tables(tables) => self.cx.tables = tables,
            AdminCommand::SkipToRound(round) => self.registers.skip_to(round),
        }
    }

    /// Handles a peer's message that has passed the topology epoch check, then dispatches any events that it raised.
    pub(super) fn receive(&mut self, from: NodeId, message: Message) {
        match self.cx.settings.mutant {
            None => self.deliver(from, message),
            Some(bug) => planted::inputs::deliver(self, bug, from, message),
        }
        self.go_on();
    }

    /// Dispatches a peer's message to the component that handles it.
    pub(super) fn deliver(&mut self, from: NodeId, message: Message) {
        let has_room = self.has_room();
        let (cx, hints) = (&mut self.cx, &mut self.hints);
        match message {
            Message::Write(message) => self.writes.receive(cx, hints, from, message, has_room),
            Message::Read(message) => self.reads.receive(cx, from, message),
            Message::Hint(message) => hints.receive(cx, from, message),
            Message::Scan(message) => {
                self.scans.receive(cx, &mut self.registers, from, message);
            }
            Message::Paxos(message) => self.registers.receive(cx, from, message),
            Message::Repair(epoch, message) => self.on_repair(from, epoch, message),
            Message::Purge(message) => self.purge.receive(cx, from, message),
            Message::Stale(epoch, write) => {
                if cx.told_stale(from, epoch, write)
                    && let Some(id) = write
                {
                    self.writes.send_again(cx, id, from);
                }
            }
            Message::Topology(message) => self.on_topology(from, message),
            Message::Gossip(gossip) => self.gossip.receive(cx, hints, from, gossip),
            Message::Time(message) => cx.on_time(from, message),
            Message::Own(message) => {
                if let Some(whole) = &mut self.whole {
                    whole.on_message(cx, from, &message);
                }
            }
        }
    }

    /// Dispatches a repair message, rejecting cells from an earlier repair epoch. Pages streamed to a rebuilding node
    /// are exempt from that check, because they answer requests from its current incarnation.
    fn on_repair(&mut self, from: NodeId, epoch: u64, message: RepairMessage) {
        let cx = &mut self.cx;
        cx.heed_epoch(&message, epoch);
        let streamed = cx.rebuilding && matches!(message, RepairMessage::StreamPage { .. });
        if !message.carries_cells() || streamed || cx.fresh(from, epoch, None) {
            match message {
                RepairMessage::StreamPage {
                    life,
                    after,
                    page,
                    sum,
                    next,
                    ..
                } if life == cx.actor.incarnation => {
                    self.streams.on_page(cx, from, after, (page, sum), next);
                }
                message => self.repair.receive(cx, from, message),
            }
        }
    }

    /// Passes the result of a storage operation to the component that issued it.
    pub(super) fn on_stored(&mut self, step: Continuation, result: StoreResult) {
        let (cx, hints) = (&mut self.cx, &mut self.hints);
        match step {
            Continuation::Write(step) => self.writes.on_stored(cx, hints, step, result),
            Continuation::Read(step) => self.reads.on_stored(cx, step, result),
            Continuation::Scan(step) => self.scans.on_stored(cx, &mut self.registers, step, result),
            Continuation::Hint(step) => {
                if let Some(fate) = hints.on_stored(cx, step, result) {
                    self.writes.on_own_hint(cx, hints, fate);
                }
            }
            Continuation::Register(step) => self.registers.on_stored(cx, step, result),
            Continuation::Repair(step) => self.repair.on_stored(cx, step, result),
            Continuation::Stream(step) => self.streams.on_stored(cx, step, result),
            Continuation::Purge(step) => {
                let work = AtWork {
                    writes: &self.writes,
                    reads: &self.reads,
                    hints,
                };
                self.purge.on_stored(cx, step, result, &work);
            }
            Continuation::Topology(step) => self.on_topology_stored(step, result),
            Continuation::RepairEpoch(epoch, resend) => match result.done() {
                Ok(()) => {
                    cx.repair_epoch.enter(epoch);
                    if let Some((peer, id)) = resend {
                        self.writes.send_again(cx, id, peer);
                    }
                }
                Err(error) => cx.note_disk(&error),
            },
            Continuation::Saved => {
                if let Some(whole) = &mut self.whole {
                    whole.on_saved(cx, result);
                }
            }
            Continuation::Nothing => {
                if let StoreResult::Failed(error) | StoreResult::Undurable(error) = result {
                    cx.note_disk(&error);
                }
            }
        }
    }

    /// Dispatches a timer that has fired to the component that set it.
    pub(super) fn on_alarm(&mut self, alarm: Alarm) {
        let (cx, hints) = (&mut self.cx, &mut self.hints);
        match alarm {
            Alarm::Write(alarm) => self.writes.on_alarm(cx, hints, alarm),
            Alarm::Read(alarm) => self.reads.on_alarm(cx, alarm),
            Alarm::ScanDeadline(id) => {
                if !self.scans.on_deadline(cx, id) {
                    self.registers.on_page_deadline(cx, id);
                }
            }
            Alarm::Hint(alarm) => hints.on_alarm(cx, alarm),
            Alarm::Register(alarm) => self.registers.on_alarm(cx, alarm),
            Alarm::Repair => self.repair.on_timer(cx),
            Alarm::Stream => self.streams.on_timer(cx),
            Alarm::Purge(PurgeAlarm::Look) => {
                self.purge.start(cx);
                self.registers.look_for_dead(cx);
                self.purge.schedule(cx);
            }
            Alarm::Purge(PurgeAlarm::Resume) => self.purge.resume(cx),
            Alarm::Purge(PurgeAlarm::Round(epoch)) => self.purge.on_round_deadline(cx, epoch),
            Alarm::Topology(alarm) => self.on_topology_alarm(alarm),
            Alarm::Gossip => self.gossip.on_alarm(cx, hints),
            Alarm::Whole(alarm) => {
                if let Some(whole) = &mut self.whole {
                    whole.on_alarm(cx, alarm);
                }
            }
            Alarm::Time(TimeAlarm::Asked) => cx.clock.stop_asking(),
            Alarm::Time(TimeAlarm::Unsure) => self.trust_clock(),
        }
    }

    /// Dispatches the events that components have raised, until none are left.
    fn go_on(&mut self) {
        while let Some(event) = self.cx.next_event() {
            match event {
                PartEvent::Learnt(id, learnt) => {
                    let (request, cell, promise) = *learnt;
                    if let Err(error) = self.remove_learnt(id, request, (cell, promise)) {
                        self.cx.answer(Client::Here, id, Err(error));
                    }
                }
                PartEvent::Decided(id, result) => self.on_decided(id, *result),
                PartEvent::Rebuilt => self.look_at_move(),
                PartEvent::Gained(since) => self.on_gained(since),
                PartEvent::TimeKnown => self.trust_clock(),
                PartEvent::RegistersDiffer(keys) => self.registers.catch_up(&mut self.cx, keys),
            }
        }
    }

    /// Returns the number of requests in flight on this node.
    fn under_way(&self) -> usize {
        let plain = self.writes.len() + self.reads.len() + self.scans.len();
        plain + self.registers.len() + self.waiting.len()
    }

    /// Returns whether this node has the capacity to coordinate another request.
    pub(super) fn has_room(&self) -> bool {
        self.under_way() < REQUESTS_PENDING_MAX
    }

    /// Returns this node's topology epoch, which every outgoing message carries.
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.cx.epoch()
    }

    /// Returns the time that the node used for its last input. If the local wall clock is wrong, this is the majority's
    /// time.
    #[must_use]
    pub fn now(&self) -> Now {
        self.cx.now
    }

    /// Returns this node's current topology, including the placement of keys on replicas.
    #[must_use]
    pub fn shape(&self) -> &Shape {
        &self.cx.shape
    }

    /// Returns whether a custom [`OwnNode`] replaces the built-in logic.
    #[must_use]
    pub fn is_own(&self) -> bool {
        self.whole.is_some()
    }

    /// Returns the node's counters since it last started.
    #[must_use]
    pub fn stats(&self) -> Stats {
        let repair = self.repair.stats();
        Stats {
            repairs: repair.begun,
            repair_bytes: repair.cell_bytes_sent,
            repair_differing_bytes: repair.differing_bytes,
            repair_tree_bytes: repair.tree_bytes_sent,
            ..self.cx.stats.clone()
        }
    }

    /// Returns the keys that clients request most often from this node.
    #[must_use]
    pub fn hot_keys(&self) -> &HotKeys {
        &self.hot
    }

    /// Returns the failure detector, which holds this node's view of which peers are up.
    #[must_use]
    pub fn detector(&self) -> &dyn Detector {
        &*self.cx.detector
    }

    /// Returns whether this node lost its disk and has not finished streaming its data back.
    #[must_use]
    pub fn is_rebuilding(&self) -> bool {
        self.cx.rebuilding
    }

    /// Returns the number of hints that this node stores for each target.
    pub fn hint_counts(&self) -> impl Iterator<Item = (NodeId, u64)> + '_ {
        self.hints.counts()
    }

    /// Returns the name, current size and limit of each bounded queue, so that callers can check the limits.
    #[must_use]
    pub fn bounds(&self) -> [(&'static str, usize, usize); 3] {
        [
            ("requests", self.under_way(), 2 * REQUESTS_PENDING_MAX),
            (
                "operations",
                self.cx.operations(),
                2 * OPERATIONS_PENDING_MAX,
            ),
            ("reserved", self.writes.reserved(), REQUESTS_PENDING_MAX),
        ]
    }
}
