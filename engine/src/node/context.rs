//! What all parts of a node share: who it is, its settings, who owns what, what time it is; and the way out.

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

/// Who waits for a request's end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    /// A client of this node.
    Here,
    /// A client of a peer that forwarded the request.
    Through(NodeId),
}

/// A storage operation under way.
#[derive(Debug)]
pub(super) struct Issued {
    /// What follows it.
    pub(super) step: Continuation,
    /// In which epoch alone its result counts, where it counts in one.
    pub(super) counts_in: Option<u64>,
}

/// See the module.
#[derive(Debug)]
pub(super) struct NodeContext {
    pub(super) id: NodeId,
    /// Under which name this node gives dots.
    pub(super) actor: Actor,
    pub(super) settings: Settings,
    pub(super) tables: Arc<Tables>,
    /// When the input came that is handled.
    pub(super) now: Now,
    pub(super) clock: NodeClock,
    pub(super) detector: Box<dyn Detector>,
    pub(super) peers: Peers,
    pub(super) stats: Stats,
    /// The epoch, and who owns what in it.
    pub(super) shape: Shape,
    /// Each member's zone, by node number.
    pub(super) zones: Vec<Zone>,
    pub(super) repair_epoch: RepairEpoch,
    /// After a lost disk, until every peer has streamed what it shares with this node.
    pub(super) rebuilding: bool,
    /// After a lost disk, until the others have taken this node in again: it votes on nothing.
    pub(super) outside: bool,
    /// Until the disk has removed what is not owned here: nothing is taken in that it would remove.
    pub(super) undropped: bool,
    /// Members that were taken in again with this epoch, without what they had before.
    pub(super) anew: Vec<NodeId>,
    operations: PendingOperations<Issued>,
    alarms: Slab<Alarm>,
    events: Vec<PartEvent>,
    out: Outbox,
}

/// What a context is made of that a node does not have from the beginning of each life.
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

    /// Exchanges the outbox with a driver's: before a node works, and after.
    pub(super) fn swap_outbox(&mut self, out: &mut Outbox) {
        core::mem::swap(&mut self.out, out);
    }

    pub(super) fn send(&mut self, to: NodeId, message: impl Into<Message>) {
        self.out.push(Output::Send(to, message.into()));
    }

    /// Sends the same to every other member, also to those to come.
    pub(super) fn send_to_others(&mut self, message: impl Into<Message>) {
        let message = message.into();
        for node in self.others().collect::<Vec<_>>() {
            self.send(node, message.clone());
        }
    }

    /// Tells a client how its request ended.
    pub(super) fn answer(&mut self, client: Client, id: RequestId, result: Result<Answer>) {
        match client {
            Client::Here => self.out.push(Output::Reply(id, result)),
            Client::Through(node) => {
                self.send(node, super::WriteMessage::Outcome(id, Box::new(result)));
            }
        }
    }

    /// Puts a line into the trace.
    pub(super) fn note(&mut self, text: impl Into<String>) {
        self.out.push(Output::Event(text.into()));
    }

    pub(super) fn note_disk(&mut self, error: &Error) {
        self.note(format!("disk: {error}"));
    }

    /// Tells another part, when this one has done its work.
    pub(super) fn raise(&mut self, event: PartEvent) {
        self.events.push(event);
    }

    pub(super) fn next_event(&mut self) -> Option<PartEvent> {
        match self.events.is_empty() {
            true => None,
            false => Some(self.events.remove(0)),
        }
    }

    /// Has the disk do something, and goes on with `step` when it is done.
    pub(super) fn store(&mut self, op: StoreOp, step: impl Into<Continuation>) {
        self.issue(op, step.into(), None);
    }

    /// The same for what tells of keys: in another epoch that answers nothing, and `step` is never taken.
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

    /// How to go on after a storage operation.
    pub(super) fn done(&mut self, op: OpId) -> Option<Continuation> {
        let Issued { step, counts_in } = self.operations.done(op)?;
        let counts = counts_in.is_none_or(|epoch| epoch == self.epoch());
        counts.then_some(step)
    }

    pub(super) fn operations(&self) -> usize {
        self.operations.len()
    }

    /// Whether the disk has so much to do that a peer had better ask somebody else.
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

    /// What a timer that came due was armed for; none where it was cancelled.
    pub(super) fn due(&mut self, timer: TimerId) -> Option<Alarm> {
        self.alarms.remove(timer.0)
    }

    /// A number that no other life of this node takes for one of its own. Done twice, it gives the number back.
    pub(super) fn of_this_life(&self, number: u64) -> u64 {
        number ^ u64::from(self.actor.incarnation).rotate_right(16)
    }

    pub(super) fn is_dead(&self, node: NodeId) -> bool {
        // Who is no member hears of nobody, and holds nothing against anybody.
        node != self.id && self.is_member() && self.detector.liveness(node) == Liveness::Dead
    }
}

/// Each member's zone, by node number.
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
