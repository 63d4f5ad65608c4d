//! Lessons 2, 4, 6 and 8: consensus on cluster membership and key placement, and the movement of ranges.
//!
//! ```text
//!   operator      any member            members                       nodes that gain ranges
//!     | join n6 --> | proposes document 5 --> decided once a majority accepts
//!     |             |  epoch 5, Moving ------> persist it, then adopt it --------> stream from every replica
//!     | <-- ok ---- |                         writes need old and new quorums        |
//!     |             | <------------------------------------------------- moved ------'
//!     |             | proposes document 6, Stable: the new replicas own their keys
//! ```
//!
//! A topology document describes the cluster in one epoch. Each epoch's document is decided in its own Paxos register
//! ([`paxos`](crate::node::paxos)), whose acceptors are the members of the previous epoch. Two nodes therefore never
//! disagree about a key's replicas in the same epoch.
//!
//! Every message carries its sender's epoch. If the sender is behind, the receiver rejects the message and sends the
//! newest document. If the sender is ahead, the receiver requests the document and buffers the message.
//!
//! | Item | Responsibility |
//! |---|---|
//! | [`TopologyView`] | a topology document with the key placements computed from it |
//! | `adopt` | persists a new document and restarts the work that it affects |
//! | `epoch_check` | distributes documents and handles messages from other epochs |
//! | `change` | runs and completes a topology change |
//! | `down_members` | completes a topology change while a member is down |
//! | `rejoin` | readmits a node that lost its disk |
//!
//! Cassandra's CEP-21 and Scylla's topology coordinator keep a similar log for the same reason: with gossiped
//! ownership, two coordinators could count different quorums.

mod adopt;
mod change;
mod down_members;
mod epoch_check;
mod rejoin;
#[cfg(test)]
mod tests;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;

use crate::NodeId;
use crate::base::id::{RequestId, TimerId};
use crate::base::time::Mono;
use crate::context::NodeContext;
use crate::messages::Message;
use crate::replica::{HintCount, Recovered};
use crate::ring::Topology;

pub use crate::messages::TopologyMessage;
pub use crate::types::{TopologyView, is_log_key, log_epoch, log_key};

/// A node's state for proposing, adopting and carrying out topology changes.
#[derive(Debug, Default)]
pub(crate) struct TopologyState {
    /// The epoch of the topology document that is being written to disk, if any.
    adopting: Option<u64>,
    /// Messages that this node can't handle yet, as (sender, sender's epoch, message). A message waits until this node
    /// has entered that epoch and has finished deleting the keys that it no longer replicates.
    pub(crate) buffered: VecDeque<(NodeId, u64, Message)>,
    /// When this node last sent each peer a topology document or a request for one, for rate limiting.
    last_sent: BTreeMap<NodeId, Mono>,
    /// The nodes that have received all of their new ranges in the current topology change.
    moved: BTreeSet<NodeId>,
    /// When this node first saw each member as down during the current topology change.
    down: BTreeMap<NodeId, Mono>,
    /// The starting epoch of the last topology change for which this node received all of its ranges.
    moved_here: u64,
    /// The progress of each peer's stream as recovered at boot: the starting epoch of the topology change, and the key
    /// after which to resume.
    progress: BTreeMap<NodeId, (u64, Option<Bytes>)>,
    /// The topology document that this node is currently proposing, if any.
    proposal: Option<ProposedDocument>,
    timer: Option<TimerId>,
    /// The number of times that the progress timer has fired in this epoch.
    ticks: u32,
}

impl TopologyState {
    pub(crate) fn new(recovered: &Recovered) -> Self {
        Self {
            moved_here: recovered.moved,
            progress: recovered.progress.clone(),
            ..Self::default()
        }
    }
}

/// A topology document that this node has proposed, and the request that is waiting for the decision.
#[derive(Debug)]
struct ProposedDocument {
    document: Topology,
    request: RequestId,
}

/// The topology protocol, with everything that it needs to handle one input.
pub(crate) struct TopologyProtocol<'a> {
    pub(crate) cx: &'a mut NodeContext,
    pub(crate) state: &'a mut TopologyState,
    pub(crate) host: &'a mut dyn TopologyHost,
}

/// The work that the topology protocol needs from the other protocols. The dispatcher implements this trait.
pub(crate) trait TopologyHost {
    /// Proposes `document` in the Paxos register `key`. The outcome arrives as `ProtocolEvent::Decided`.
    fn propose_document(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        key: Bytes,
        document: Vec<u8>,
        timeout: Duration,
    );

    /// Cancels a proposal that is no longer needed.
    fn cancel_proposal(&mut self, cx: &mut NodeContext, id: RequestId);

    /// Reschedules the failure detector, whose list of members has been replaced.
    fn on_members_changed(&mut self, cx: &mut NodeContext);

    /// Abandons the previous epoch's repair exchanges and its round of tombstone purging.
    fn stop_background_work(&mut self, cx: &mut NodeContext);

    /// Restarts in-flight requests against the new replicas. If the node has skipped an epoch, any replica may have
    /// lost its data in between.
    fn restart_requests(&mut self, cx: &mut NodeContext, skipped_epoch: bool);

    /// Handles an acknowledgment of a write that was sent in the previous epoch.
    fn on_earlier_ack(&mut self, cx: &mut NodeContext, id: RequestId, from: NodeId);

    /// Replaces the hint counts after the cleanup of keys that this node no longer replicates. The cleanup may have
    /// turned some of those keys into hints.
    fn on_hints_counted(&mut self, cx: &mut NodeContext, hints: &BTreeMap<NodeId, HintCount>);

    /// Returns whether any write is in flight.
    fn has_writes(&self) -> bool;

    /// Returns whether this node still holds data for other nodes: hints, or replicas after it has left the cluster.
    fn has_data_to_hand_off(&self, cx: &NodeContext) -> bool;

    /// Returns whether the partitions of a leader-based mode are on the nodes of the new topology.
    fn partitions_have_moved(&self, cx: &NodeContext) -> bool;

    /// Starts streaming the ranges that this node gains in the change that began in epoch `since`.
    fn start_receiving_ranges(
        &mut self,
        cx: &mut NodeContext,
        since: u64,
        left: BTreeMap<NodeId, Option<Bytes>>,
    );

    /// Returns whether this node is streaming ranges for the change that began in epoch `since`.
    fn is_receiving_ranges(&self, since: u64) -> bool;

    /// Stops waiting for streams from the nodes in `down`.
    fn skip_down_peers(&mut self, cx: &mut NodeContext, down: &[NodeId]);

    /// Cancels the streaming of gained ranges.
    fn cancel_range_streaming(&mut self);

    /// Starts streaming all of this node's data back after a disk loss.
    fn start_rebuild(&mut self, cx: &mut NodeContext);

    /// Streams only the Paxos registers again during a rebuild.
    fn rebuild_registers(&mut self, cx: &mut NodeContext);
}
