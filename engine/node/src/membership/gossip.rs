//! The messages that failure detectors exchange.

use super::incarnation::{Incarnation, MemberState};
use crate::NodeId;
use crate::base::limits::NODES_MAX;

/// The maximum number of queued membership updates piggybacked on one message. Two more records may precede them: the
/// recipient's own state and the state of an indirect probe's target, if those nodes are not considered alive.
pub const UPDATES_PER_MESSAGE_MAX: usize = 16;
/// The maximum number of records in one message: the queued updates, plus one for the recipient and one for the probe
/// target.
pub const RECORDS_PER_MESSAGE_MAX: usize = UPDATES_PER_MESSAGE_MAX + 2;

/// A gossiped update about one member's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Update {
    /// The member that the update describes.
    pub node: NodeId,
    /// The member's reported state.
    pub state: MemberState,
    /// The node that originated the report. Suspicions from different accusers count as independent confirmations.
    pub accuser: NodeId,
}

/// The membership information that is piggybacked on every SWIM message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct News {
    /// The sender's current incarnation. A message is direct evidence that its sender is alive at this incarnation.
    pub incarnation: Incarnation,
    /// The membership updates, at most [`RECORDS_PER_MESSAGE_MAX`] of them.
    pub updates: Vec<Update>,
}

/// A node's heartbeat: a counter that it increments once per period and that restarts with each incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Heartbeat {
    /// The node that this heartbeat belongs to.
    pub node: NodeId,
    /// The node's generation number, which increases with every restart.
    pub life: u32,
    /// The heartbeat counter within this generation.
    pub beat: u64,
}

/// A message between two failure detectors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Gossip {
    /// A SWIM probe, sent directly or by a helper on behalf of another node. The recipient responds with an `Ack`.
    Ping {
        /// The sequence number, which the response echoes.
        sequence: u64,
        /// The piggybacked membership updates.
        news: News,
    },
    /// The SWIM response to a `Ping`, sent by the target or relayed by a helper.
    Ack {
        /// The sequence number of the request being answered.
        sequence: u64,
        /// The piggybacked membership updates.
        news: News,
    },
    /// A SWIM indirect probe, which asks a helper to ping `target` on the sender's behalf.
    PingReq {
        /// The sequence number, which the response echoes.
        sequence: u64,
        /// The node that the helper should ping.
        target: NodeId,
        /// The piggybacked membership updates.
        news: News,
    },
    /// A SWIM helper's report that the target did not respond. It shows the prober that its own connection to the
    /// helper works.
    Nack {
        /// The sequence number of the request being answered.
        sequence: u64,
        /// The piggybacked membership updates.
        news: News,
    },
    /// The first half of a phi accrual exchange: the latest heartbeat that the sender knows for each member.
    Offer(Vec<Heartbeat>),
    /// The reply to an `Offer`: the heartbeats that are newer than the offered ones.
    Newer(Vec<Heartbeat>),
}

impl Gossip {
    /// Returns a one-word name for the message type, used in diagrams and traces.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Ping { .. } => "ping",
            Self::Ack { .. } => "ack",
            Self::PingReq { .. } => "ping-req",
            Self::Nack { .. } => "nack",
            Self::Offer(_) | Self::Newer(_) => "gossip",
        }
    }

    /// Returns the number of membership updates or heartbeats in the message.
    #[must_use]
    pub fn records(&self) -> usize {
        match self {
            Self::Ping { news, .. }
            | Self::Ack { news, .. }
            | Self::PingReq { news, .. }
            | Self::Nack { news, .. } => news.updates.len(),
            Self::Offer(beats) | Self::Newer(beats) => beats.len(),
        }
    }

    /// Returns the message size in bytes, assuming fixed-width fields. Network load measurements use this size.
    #[must_use]
    pub fn size_bytes(&self) -> usize {
        const NODE: usize = 4;
        const INCARNATION: usize = 8;
        /// The size of a SWIM message header: a tag, a sequence number, the sender's incarnation and a record count.
        const PROBE: usize = 1 + 8 + INCARNATION + 1;
        const UPDATE: usize = NODE + INCARNATION + 1 + NODE;
        const HEARTBEAT: usize = NODE + 4 + 8;
        match self {
            Self::Ping { .. } | Self::Ack { .. } | Self::Nack { .. } => {
                PROBE + UPDATE * self.records()
            }
            Self::PingReq { .. } => PROBE + NODE + UPDATE * self.records(),
            Self::Offer(_) | Self::Newer(_) => 2 + HEARTBEAT * self.records(),
        }
    }

    /// Returns `true` if the message has more records than a correct detector would ever send.
    pub(super) fn is_oversize(&self) -> bool {
        let limit = match self {
            Self::Offer(_) | Self::Newer(_) => NODES_MAX as usize,
            _ => RECORDS_PER_MESSAGE_MAX,
        };
        self.records() > limit
    }
}
