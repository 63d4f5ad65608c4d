//! Layer 4: the state that all protocols of a node share: its identity, settings, topology and clock, and the outbox
//! that collects its outputs.

mod clock;
mod continuations;
mod facts;
mod injected_bugs;
mod intake;
mod io;
mod note;
mod operations;
mod ownership;
mod peers;
mod quorums;
mod removal;
mod repair_epoch;
mod timers;

use std::sync::Arc;

use crate::base::id::{OpId, RequestId, TimerId};
use crate::base::limits::OPERATIONS_PENDING_MAX;
use crate::base::slab::Slab;
use crate::base::time::{Mono, Now};
use crate::causal::{Actor, Cell};
use crate::membership::{Detector, Liveness};
use crate::messages::{Message, WriteMessage};
use crate::replica::StoreOp;
use crate::types::{Answer, Promise, Request, Settings, Stats, Tables, TopologyView};
use crate::{Error, NodeId, Result, Zone};
pub use note::{Note, Rejection, ReplicaNote};
use operations::PendingOperations;
use peers::PeerObservations;

pub(crate) use clock::{NodeClock, expiry_for_write};
pub(crate) use continuations::{
    AfterPage, Continuation, HintStep, NextExchangeStep, PaxosStep, PurgeStage, PurgeStep,
    ReadStep, RegisterStep, RepairStep, ScanStep, StreamStep, TopologyStep, UnwrittenHint,
    WriteStep,
};
pub use io::{AdminCommand, Input, Outbox, Output, fact_buffer};
pub(crate) use quorums::{Participants, Quorums};
pub(crate) use repair_epoch::RepairEpoch;
pub(crate) use timers::{
    ClockTimer, CustomNodeTimer, HintTimer, NodeTimer, PartitionTimer, PurgeTimer, ReadTimer,
    RegisterTimer, TopologyTimer, WriteTimer,
};

/// The client that is waiting for a request's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Client {
    /// A client connected to this node.
    Here,
    /// A client of a peer that forwarded the request.
    Through(NodeId),
}

/// A storage operation that has been issued but has not completed.
#[derive(Debug)]
pub(crate) struct IssuedStorageOp {
    /// The step to run when the operation completes.
    pub(crate) step: Continuation,
    /// If set, the result is discarded unless the node is still in this topology epoch.
    pub(crate) counts_in: Option<u64>,
}

/// The state that all protocols of a node share. Protocols also use it to send messages, issue storage operations and
/// set timers.
#[derive(Debug)]
pub(crate) struct NodeContext {
    pub(crate) id: NodeId,
    /// The actor id that this node uses in the dots (unique version ids) that it assigns to writes.
    pub(crate) actor: Actor,
    pub(crate) settings: Settings,
    pub(crate) tables: Arc<Tables>,
    /// The time at which the current input arrived.
    pub(crate) now: Now,
    pub(crate) clock: NodeClock,
    pub(crate) detector: Box<dyn Detector>,
    pub(crate) peers: PeerObservations,
    pub(crate) stats: Stats,
    /// The current topology: its epoch and the placement of keys on replicas.
    pub(crate) view: TopologyView,
    /// The zone of each member, indexed by node id.
    pub(crate) zones: Vec<Zone>,
    pub(crate) repair_epoch: RepairEpoch,
    /// Whether this node lost its disk and is still streaming its data back from its peers.
    pub(crate) rebuilding: bool,
    /// Whether this node lost its disk and the cluster has not readmitted it yet. Such a node doesn't vote in Paxos.
    pub(crate) awaiting_readmission: bool,
    /// Whether the cleanup of keys that this node no longer replicates is still pending. Until it completes, the node
    /// accepts no data that the cleanup would delete.
    pub(crate) cleanup_pending: bool,
    /// The members that were readmitted in this topology epoch after losing their data.
    pub(crate) readmitted: Vec<NodeId>,
    operations: PendingOperations<IssuedStorageOp>,
    timers: Slab<NodeTimer>,
    events: Vec<ProtocolEvent>,
    out: Outbox,
}

/// The inputs to `NodeContext::new`: the fields that don't start from a default value at each boot.
#[derive(Debug)]
pub(crate) struct ContextParts {
    pub(crate) actor: Actor,
    pub(crate) settings: Settings,
    pub(crate) view: TopologyView,
    pub(crate) clock: NodeClock,
    pub(crate) detector: Box<dyn Detector>,
    pub(crate) repair_epoch: RepairEpoch,
    pub(crate) rebuilding: bool,
}

impl NodeContext {
    pub(crate) fn new(of: ContextParts, now: Now) -> Self {
        let zones = member_zones(&of.view, &of.settings.tables);
        Self {
            id: of.actor.node,
            actor: of.actor,
            tables: Arc::clone(&of.settings.tables),
            settings: of.settings,
            now,
            clock: of.clock,
            detector: of.detector,
            peers: PeerObservations::default(),
            stats: Stats::default(),
            zones,
            view: of.view,
            repair_epoch: of.repair_epoch,
            rebuilding: of.rebuilding,
            awaiting_readmission: of.rebuilding,
            cleanup_pending: false,
            readmitted: Vec::new(),
            operations: PendingOperations::default(),
            timers: Slab::default(),
            events: Vec::new(),
            out: Outbox::default(),
        }
    }

    /// Swaps the context's outbox with the driver's. Called once before and once after the node handles an input.
    pub(crate) fn swap_outbox(&mut self, out: &mut Outbox) {
        core::mem::swap(&mut self.out, out);
    }

    pub(crate) fn send(&mut self, to: NodeId, message: impl Into<Message>) {
        self.out.push(Output::Send(to, message.into()));
    }

    /// Sends `message` to every other member, including members that are joining.
    pub(crate) fn send_to_others(&mut self, message: impl Into<Message>) {
        let message = message.into();
        for node in self.other_members().collect::<Vec<_>>() {
            self.send(node, message.clone());
        }
    }

    /// Sends a request's result to its client, directly or through the peer that forwarded the request.
    pub(crate) fn reply_to_client(
        &mut self,
        client: Client,
        id: RequestId,
        result: Result<Answer>,
    ) {
        match client {
            Client::Here => self.out.push(Output::Reply(id, result)),
            Client::Through(node) => {
                self.send(node, WriteMessage::Outcome(id, Box::new(result)));
            }
        }
    }

    /// Adds a line to the trace.
    pub(crate) fn add_trace_note(&mut self, note: Note) {
        self.out.push(Output::Note(note));
    }

    pub(crate) fn trace_disk_error(&mut self, error: &Error) {
        self.add_trace_note(Note::DiskFailed(error.clone()));
    }

    /// Queues an event for another protocol. The node dispatches it after the current protocol returns.
    pub(crate) fn raise_event(&mut self, event: ProtocolEvent) {
        self.events.push(event);
    }

    pub(crate) fn pop_event(&mut self) -> Option<ProtocolEvent> {
        match self.events.is_empty() {
            true => None,
            false => Some(self.events.remove(0)),
        }
    }

    /// Issues a storage operation. The node runs `step` when the operation completes.
    pub(crate) fn submit_storage_op(&mut self, op: StoreOp, step: impl Into<Continuation>) {
        self.issue_storage_op(op, step.into(), None);
    }

    /// Issues a storage operation whose result is valid only in the current topology epoch. If the epoch changes before
    /// the operation completes, `step` never runs.
    pub(crate) fn submit_storage_op_in_epoch(
        &mut self,
        op: StoreOp,
        step: impl Into<Continuation>,
    ) {
        self.issue_storage_op(op, step.into(), Some(self.epoch()));
    }

    fn issue_storage_op(&mut self, mut op: StoreOp, step: Continuation, counts_in: Option<u64>) {
        let mut issued = IssuedStorageOp { step, counts_in };
        if let Some(bug) = self.settings.mutant {
            injected_bugs::alter_storage_op(self, bug, &mut op, &mut issued);
        }
        let cause = self
            .out
            .facts
            .is_some()
            .then(|| self.cause_of_step(&issued.step));
        let id = self.operations.issue(issued);
        if let Some(cause) = cause {
            self.report_op_cause(id, cause);
        }
        self.out.push(Output::Store(id, op));
    }

    /// Marks a storage operation as complete and returns the step to run next. Returns `None` if the operation is
    /// unknown or its topology epoch has ended.
    pub(crate) fn complete_storage_op(&mut self, op: OpId) -> Option<Continuation> {
        let IssuedStorageOp { step, counts_in } = self.operations.complete(op)?;
        let counts = counts_in.is_none_or(|epoch| epoch == self.epoch());
        counts.then_some(step)
    }

    pub(crate) fn pending_op_count(&self) -> usize {
        self.operations.len()
    }

    /// Returns whether the queue of storage operations is full, in which case peers should use another replica.
    pub(crate) fn is_overloaded(&self) -> bool {
        self.operations.len() >= OPERATIONS_PENDING_MAX
    }

    pub(crate) fn set_timer(&mut self, at: Mono, timer: impl Into<NodeTimer>) -> TimerId {
        let id = TimerId(self.timers.insert(timer.into()));
        self.out.push(Output::Arm(id, at));
        id
    }

    pub(crate) fn cancel_timer(&mut self, timer: TimerId) {
        if self.timers.remove(timer.0).is_some() {
            self.out.push(Output::Cancel(timer));
        }
    }

    /// Removes a timer that has fired and returns its purpose, or `None` if the timer was canceled.
    pub(crate) fn take_fired_timer(&mut self, timer: TimerId) -> Option<NodeTimer> {
        self.timers.remove(timer.0)
    }

    /// Tags `number` with this node's incarnation, so that it can't be mistaken for a number issued before a restart.
    /// Applying the function twice returns the original number.
    pub(crate) fn tag_with_incarnation(&self, number: u64) -> u64 {
        number ^ u64::from(self.actor.incarnation).rotate_right(16)
    }

    pub(crate) fn is_peer_dead(&self, node: NodeId) -> bool {
        // A non-member receives no gossip, so it doesn't consider any node down.
        node != self.id && self.is_member() && self.detector.liveness(node) == Liveness::Dead
    }
}

/// Returns the zone of each member, indexed by node id. With several regions, each region counts as one zone, so that
/// the local consistency levels cover the coordinator's whole region.
pub(crate) fn member_zones(view: &TopologyView, tables: &Tables) -> Vec<Zone> {
    let (mut zones, regions) = (Vec::new(), tables.leaders().regions);
    for member in view.topology.current_and_joining_members() {
        let place = member.node.0 as usize;
        if place >= zones.len() {
            zones.resize(place + 1, Zone(0));
        }
        zones[place] = match regions.is_multi_region() {
            true => Zone(regions.region_of(member.node).0),
            false => member.zone,
        };
    }
    zones
}

/// Defines an enum that wraps the protocols' own types, with a `From` impl for each wrapped type.
macro_rules! wrapper_enum {
    ($(#[$doc:meta])* $visible:vis enum $name:ident {
        $($(#[$part_doc:meta])* $part:ident($type:ty),)+
        $(; $($rest:tt)*)?
    }) => {
        $(#[$doc])*
        #[derive(Debug)]
        $visible enum $name {
            $($(#[$part_doc])* $part($type),)+
            $($($rest)*)?
        }

        $(impl From<$type> for $name {
            fn from(part: $type) -> Self {
                Self::$part(part)
            }
        })+
    };
}

use wrapper_enum;

/// An event that one protocol raises when it finishes work that another protocol is waiting for.
#[derive(Debug)]
pub(crate) enum ProtocolEvent {
    /// The read that precedes a removal has completed. Carries the request, the merged cell, and whether the read
    /// quorum was strict.
    Learnt(RequestId, Box<(Request, Cell, Promise)>),
    /// A proposal of a topology document has completed, with the chosen document or an error.
    Decided(RequestId, Box<Result<Answer>>),
    /// The node has finished rebuilding its data after a disk loss.
    Rebuilt,
    /// The node has received all of its new ranges for the topology change that began in this epoch.
    Gained(u64),
    /// The time query has completed, so delayed writes can be timestamped.
    TimeKnown,
    /// Anti-entropy found that two replicas differ on these registers.
    RegistersDiffer(Vec<bytes::Bytes>),
}
