//! The helper's side of an indirect probe: pings sent on behalf of other nodes.

use std::collections::VecDeque;

use crate::NodeId;
use crate::base::time::Mono;

/// A ping that this node has sent on behalf of another node.
#[derive(Clone, Copy, Debug)]
pub(super) struct RelayedPing {
    /// The node that requested the indirect probe.
    pub(super) asker: NodeId,
    /// The sequence number in the requester's `PingReq`, which the reply must echo.
    pub(super) asker_sequence: u64,
    /// The node being pinged.
    pub(super) target: NodeId,
    /// The sequence number of the ping that this node sent to the target.
    pub(super) sequence: u64,
    /// The time at which the relayed ping times out.
    pub(super) due: Mono,
}

/// The queue of in-flight relayed pings. A node runs one probe at a time, so a new request replaces the requester's
/// previous one. All entries have the same timeout, so the queue is ordered by deadline.
#[derive(Clone, Debug, Default)]
pub(super) struct RelayedPingQueue(VecDeque<RelayedPing>);

impl RelayedPingQueue {
    pub(super) fn push(&mut self, relay: RelayedPing) {
        self.0.retain(|other| other.asker != relay.asker);
        self.0.push_back(relay);
    }

    /// Removes and returns the relayed ping that matches an ack from `target` with the given sequence number.
    pub(super) fn take_acked(&mut self, target: NodeId, sequence: u64) -> Option<RelayedPing> {
        let answers = |relay: &RelayedPing| relay.sequence == sequence && relay.target == target;
        let at = self.0.iter().position(answers)?;
        self.0.remove(at)
    }

    pub(super) fn next_deadline(&self) -> Option<Mono> {
        self.0.front().map(|relay| relay.due)
    }

    /// Removes and returns the oldest relayed ping if it has timed out.
    pub(super) fn pop_due(&mut self, now: Mono) -> Option<RelayedPing> {
        self.0.pop_front_if(|relay| relay.due <= now)
    }

    /// Postpones every deadline that is earlier than `now` to `now`.
    pub(super) fn postpone_to(&mut self, now: Mono) {
        for relay in &mut self.0 {
            relay.due = relay.due.max(now);
        }
    }
}
