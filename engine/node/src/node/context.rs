//! The state that all components of a node share: its identity, settings, topology and clock, and the outbox that
//! collects its outputs.

use std::sync::Arc;

use super::clock::NodeClock;
use super::io::{Answer, Outbox, Output};
use super::message::Message;
use super::operations::PendingOperations;
use super::peers::Peers;
use super::pending::{Alarm, Continuation, PartEvent};
use super::planted;
use super::repair_epoch::RepairEpoch;
use super::replica::StoreOp;
use super::settings::Settings;
use super::stats::Stats;
use super::table::Tables;
use super::topology::Shape;
use crate::base::id::{OpId, RequestId, TimerId};
use crate::base::limits::OPERATIONS_PENDING_MAX;
use crate::base::slab::Slab;
use crate::base::time::{Mono, Now};
use crate::causal::Actor;
use crate::membership::{Detector, Liveness};
use crate::{Error, NodeId, Result, Zone};

/// The client that is waiting for a request's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    /// A client connected to this node.
    Here,
    /// A client of a peer that forwarded the request.
    Through(NodeId),
}

/// A storage operation that has been issued but has not completed.
#[derive(Debug)]
pub(super) struct Issued {
    /// The step to run when the operation completes.
    pub(super) step: Continuation,
    /// If set, the result is discarded unless the node is still in this topology epoch.
    pub(super) counts_in: Option<u64>,
}

/// The state that all components of a node share. Components also use it to send messages, issue storage operations and
/// set timers.
#[derive(Debug)]
pub(super) struct NodeContext {
    pub(super) id: NodeId,
    /// The actor id that this node uses in the dots (unique version ids) that it assigns to writes.
    pub(super) actor: Actor,
    pub(super) settings: Settings,
    pub(super) tables: Arc<Tables>,
    /// The time at which the current input arrived.
    pub(super) now: Now,
    pub(super) clock: NodeClock,
    pub(super) detector: Box<dyn Detector>,
    pub(super) peers: Peers,
    pub(super) stats: Stats,
    /// The current topology: its epoch and the placement of keys on replicas.
    pub(super) shape: Shape,
    /// The zone of each member, indexed by node id.
    pub(super) zones: Vec<Zone>,
    pub(super) repair_epoch: RepairEpoch,
    /// Whether this node lost its disk and is still streaming its data back from its peers.
    pub(super) rebuilding: bool,
    /// Whether this node lost its disk and the cluster has not readmitted it yet. Such a node doesn't vote in Paxos.
    pub(super) outside: bool,
    /// Whether the cleanup of keys that this node no longer replicates is still pending. Until it completes, the node
    /// accepts no data that the cleanup would delete.
    pub(super) undropped: bool,
    /// The members that were readmitted in this topology epoch after losing their data.
    pub(super) anew: Vec<NodeId>,
    operations: PendingOperations<Issued>,
    alarms: Slab<Alarm>,
    events: Vec<PartEvent>,
    out: Outbox,
}

/// The inputs to `NodeContext::new`: the fields that don't start from a default value at each boot.
#[derive(Debug)]
pub(super) struct ContextParts {
    pub(super) actor: Actor,
    pub(super) settings: Settings,
    pub(super) shape: Shape,
    pub(super) clock: NodeClock,
    pub(super) detector: Box<dyn Detector>,
    pub(super) repair_epoch: RepairEpoch,
    pub(super) rebuilding: bool,
}

impl NodeContext {
    pub(super) fn new(of: ContextParts, now: Now) -> Self {
        Self {
            id: of.actor.node,
            actor: of.actor,
            tables: Arc::clone(&of.settings.tables),
            settings: of.settings,
            now,
            clock: of.clock,
            detector: of.detector,
            peers: Peers::default(),
            stats: Stats::default(),
            zones: zones(&of.shape),
            shape: of.shape,
            repair_epoch: of.repair_epoch,
            rebuilding: of.rebuilding,
            outside: of.rebuilding,
            undropped: false,
            anew: Vec::new(),
            operations: PendingOperations::default(),
            alarms: Slab::default(),
            events: Vec::new(),
            out: Outbox::default(),
        }
    }

    /// Swaps the context's outbox with the driver's. Called once before and once after the node handles an input.
    pub(super) fn swap_outbox(&mut self, out: &mut Outbox) {
        core::mem::swap(&mut self.out, out);
    }

    pub(super) fn send(&mut self, to: NodeId, message: impl Into<Message>) {
        self.out.push(Output::Send(to, message.into()));
    }

    /// Sends `message` to every other member, including members that are joining.
    pub(super) fn send_to_others(&mut self, message: impl Into<Message>) {
        let message = message.into();
        for node in self.others().collect::<Vec<_>>() {
            self.send(node, message.clone());
        }
    }

    /// Sends a request's result to its client, directly or through the peer that forwarded the request.
    pub(super) fn answer(&mut self, client: Client, id: RequestId, result: Result<Answer>) {
        match client {
            Client::Here => self.out.push(Output::Reply(id, result)),
            Client::Through(node) => {
                self.send(node, super::WriteMessage::Outcome(id, Box::new(result)));
            }
        }
    }

    /// Adds a line to the trace.
    pub(super) fn note(&mut self, text: impl Into<String>) {
        self.out.push(Output::Event(text.into()));
    }

    pub(super) fn note_disk(&mut self, error: &Error) {
        self.note(format!("disk: {error}"));
    }

    /// Queues an event for another component. The node dispatches it after the current component returns.
    pub(super) fn raise(&mut self, event: PartEvent) {
        self.events.push(event);
    }

    pub(super) fn next_event(&mut self) -> Option<PartEvent> {
        match self.events.is_empty() {
            true => None,
            false => Some(self.events.remove(0)),
        }
    }

    /// Issues a storage operation. The node runs `step` when the operation completes.
    pub(super) fn store(&mut self, op: StoreOp, step: impl Into<Continuation>) {
        self.issue(op, step.into(), None);
    }

    /// Issues a storage operation whose result is valid only in the current topology epoch. If the epoch changes before
    /// the operation completes, `step` never runs.
    pub(super) fn store_in_epoch(&mut self, op: StoreOp, step: impl Into<Continuation>) {
        self.issue(op, step.into(), Some(self.epoch()));
    }

    fn issue(&mut self, mut op: StoreOp, step: Continuation, counts_in: Option<u64>) {
        let mut issued = Issued { step, counts_in };
        if let Some(bug) = self.settings.mutant {
            planted::operations::issue(self, bug, &mut op, &mut issued);
        }
        let id = self.operations.issue(issued);
        self.out.push(Output::Store(id, op));
    }

    /// Marks a storage operation as complete and returns the step to run next. Returns `None` if the operation is
    /// unknown or its topology epoch has ended.
    pub(super) fn done(&mut self, op: OpId) -> Option<Continuation> {
        let Issued { step, counts_in } = self.operations.done(op)?;
        let counts = counts_in.is_none_or(|epoch| epoch == self.epoch());
        counts.then_some(step)
    }

    pub(super) fn operations(&self) -> usize {
        self.operations.len()
    }

    /// Returns whether the queue of storage operations is full, in which case peers should use another replica.
    pub(super) fn is_swamped(&self) -> bool {
        self.operations.len() >= OPERATIONS_PENDING_MAX
    }

    pub(super) fn arm(&mut self, at: Mono, alarm: impl Into<Alarm>) -> TimerId {
        let id = TimerId(self.alarms.insert(alarm.into()));
        self.out.push(Output::Arm(id, at));
        id
    }

    pub(super) fn cancel(&mut self, timer: TimerId) {
        if self.alarms.remove(timer.0).is_some() {
            self.out.push(Output::Cancel(timer));
        }
    }

    /// Removes a timer that has fired and returns its purpose, or `None` if the timer was canceled.
    pub(super) fn due(&mut self, timer: TimerId) -> Option<Alarm> {
        self.alarms.remove(timer.0)
    }

    /// Tags `number` with this node's incarnation, so that it can't be mistaken for a number issued before a restart.
    /// Applying the function twice returns the original number.
    pub(super) fn of_this_life(&self, number: u64) -> u64 {
        number ^ u64::from(self.actor.incarnation).rotate_right(16)
    }

    pub(super) fn is_dead(&self, node: NodeId) -> bool {
        // A non-member receives no gossip, so it doesn't consider any node down.
        node != self.id && self.is_member() && self.detector.liveness(node) == Liveness::Dead
    }
}

/// Returns the zone of each member, indexed by node id.
pub(super) fn zones(shape: &Shape) -> Vec<Zone> {
    let mut zones = Vec::new();
    for member in shape.topology.everybody() {
        let place = member.node.0 as usize;
        if place >= zones.len() {
            zones.resize(place + 1, Zone(0));
        }
        zones[place] = member.zone;
    }
    zones
}
