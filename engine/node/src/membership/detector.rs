//! The interface that every failure detector implements.

use core::fmt;

use super::gossip::Gossip;
use super::incarnation::{Incarnation, Liveness};
use crate::NodeId;
use crate::base::time::Mono;

/// The maximum number of buffered liveness changes. Beyond this the oldest are dropped, but [`Detector::liveness`]
/// remains correct.
pub const CHANGES_MAX: usize = 1 << 10;

/// Whether a failure detector accounts for problems on its own node before it suspects others (Lifeguard 2017).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Health {
    /// The detector treats missed responses as a possible local problem, and does not blame peers for its own pauses.
    #[default]
    On,
    /// The detector always blames the peer that does not respond in time.
    Off,
}

/// Controls when a new failure detector starts its first protocol period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Phase {
    /// Starts after a random delay of up to one period, which spreads the load of nodes that start together.
    #[default]
    Spread,
    /// Starts immediately, so nodes that start together run in lockstep rounds, as the analysis in the papers assumes.
    Together,
}

/// An outgoing gossip message and its destination.
#[derive(Clone, Debug)]
pub struct Envelope {
    /// The destination node.
    pub to: NodeId,
    /// The message to send.
    pub gossip: Gossip,
}

/// An event reporting that a member's liveness has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// The member whose liveness changed.
    pub node: NodeId,
    /// The member's new liveness.
    pub liveness: Liveness,
    /// The time of the change.
    pub at: Mono,
}

/// One node's view of a cluster member.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MemberView {
    /// The member's node ID.
    pub node: NodeId,
    /// Whether the member is considered alive, suspect or dead.
    pub liveness: Liveness,
    /// The member's latest known incarnation.
    pub incarnation: Incarnation,
    /// The suspicion level: the phi value for phi accrual, or the number of accusers for SWIM. 0 means no suspicion.
    pub suspicion: f64,
}

/// A pluggable failure detector, which tracks whether each member is responding. Its view is local, so two nodes may
/// disagree.
///
/// The caller invokes [`Detector::tick`] at or after [`Detector::next_due`], and sends the messages that are appended
/// to `out`. Any call may change the next due time. The detector reads no external clock or source of randomness.
pub trait Detector: fmt::Debug + Send {
    /// Returns the time at which [`Detector::tick`] should next be called, or `None` if no timer is pending.
    fn next_due(&self) -> Option<Mono>;

    /// Runs any work that is due at `now`, and appends outgoing messages to `out`.
    fn tick(&mut self, now: Mono, out: &mut Vec<Envelope>);

    /// Handles an incoming message. Invalid input is ignored, such as an unknown sender or member, an unsolicited
    /// response or an oversized list.
    fn receive(&mut self, now: Mono, from: NodeId, gossip: Gossip, out: &mut Vec<Envelope>);

    /// Returns the liveness of `node` as of the last call, using a binary search. A node that is not a member is
    /// reported as alive.
    fn liveness(&self, node: NodeId) -> Liveness;

    /// Returns this node's view of every member, including itself, sorted by node ID.
    fn view(&self, now: Mono) -> Vec<MemberView>;

    /// Replaces the member list, keeping the state of the members that remain.
    fn set_members(&mut self, now: Mono, members: &[NodeId]);

    /// Removes and returns the liveness changes since the last call, oldest first. At most [`CHANGES_MAX`] are
    /// returned.
    fn take_changes(&mut self) -> Vec<Change>;
}

/// A disabled failure detector, which reports every member as alive and sends no messages.
#[derive(Clone, Debug)]
pub struct Off {
    members: Vec<NodeId>,
}

impl Off {
    /// Creates a disabled detector for the given members.
    #[must_use]
    pub fn new(members: &[NodeId]) -> Self {
        let mut members = members.to_vec();
        members.sort_unstable();
        members.dedup();
        Self { members }
    }
}

impl Detector for Off {
    fn next_due(&self) -> Option<Mono> {
        None
    }

    fn tick(&mut self, _now: Mono, _out: &mut Vec<Envelope>) {}

    fn receive(&mut self, _: Mono, _: NodeId, _: Gossip, _out: &mut Vec<Envelope>) {}

    fn liveness(&self, _node: NodeId) -> Liveness {
        Liveness::Alive
    }

    fn view(&self, _now: Mono) -> Vec<MemberView> {
        let alive = |&node| MemberView {
            node,
            liveness: Liveness::Alive,
            incarnation: Incarnation::default(),
            suspicion: 0.0,
        };
        self.members.iter().map(alive).collect()
    }

    fn set_members(&mut self, _now: Mono, members: &[NodeId]) {
        *self = Self::new(members);
    }

    fn take_changes(&mut self) -> Vec<Change> {
        Vec::new()
    }
}

/// A bounded buffer of the liveness changes that the node has not collected yet.
#[derive(Clone, Debug, Default)]
pub(super) struct LivenessChanges(Vec<Change>);

impl LivenessChanges {
    pub(super) fn push(&mut self, node: NodeId, liveness: Liveness, at: Mono) {
        if self.0.len() == CHANGES_MAX {
            self.0.remove(0);
        }
        self.0.push(Change { node, liveness, at });
    }

    pub(super) fn take(&mut self) -> Vec<Change> {
        core::mem::take(&mut self.0)
    }
}
