//! The state of one in-flight write: its replicas, their acknowledgments, and the hints stored for unreachable
//! replicas.

use bytes::Bytes;
use smallvec::SmallVec;

use crate::NodeId;
use crate::base::id::{Nodes, RequestId, TimerId};
use crate::base::time::Mono;
use crate::causal::{Cell, Wrote};
use crate::context::{Client, NodeContext, Quorums, WriteStep, WriteTimer};
use crate::messages::WriteMessage;
use crate::protocols::leaderless::hints::HintQueues;
use crate::replica::StoreOp;
use crate::types::{FORWARD_TIMEOUT, Hints as Keeping, Promise, StampedWrite};

/// The coordinator's state for one in-flight write. The write first waits for the local disk, while `cell` is `None`,
/// and then for acknowledgments. After the client gets its response, the state is kept until the deadline so that slow
/// replicas can get hints.
#[derive(Debug)]
pub(super) struct PendingWrite {
    pub(super) id: RequestId,
    pub(super) client: Client,
    /// The write as it was received. Once the write has a dot, that dot is added to its causal context.
    pub(super) write: StampedWrite,
    pub(super) quorums: Quorums,
    /// The key's current replicas and, during a topology change, its pending replicas.
    pub(super) owners: Nodes,
    /// Whether the client pinned the write to `owners`, deliberately excluding any other replicas.
    pub(super) pinned: bool,
    pub(super) until: Mono,
    pub(super) deadline: TimerId,
    pub(super) sloppy_timer: Option<TimerId>,
    pub(super) cell: Option<Cell>,
    pub(super) wrote: Option<Wrote>,
    /// For a removal that read the key first, whether that read reached a strict quorum.
    pub(super) learnt: Option<Promise>,
    pub(super) acks: Nodes,
    pub(super) hints: SmallVec<[RequestedHint; 2]>,
    pub(super) answered: bool,
}

/// A hint that a write has requested: the unreachable replica (`target`) and the node that stores the hint (`keeper`).
#[derive(Clone, Copy, Debug)]
pub(super) struct RequestedHint {
    pub(super) target: NodeId,
    /// The node that stores the hint: the coordinator itself, or a fallback node from the preference list.
    pub(super) keeper: NodeId,
    pub(super) durable: bool,
}

impl PendingWrite {
    pub(super) fn key(&self) -> &Bytes {
        &self.write.key
    }

    /// Returns the replicas that have not acknowledged the write and for which no hint has been requested.
    pub(super) fn replicas_without_ack_or_hint_request(&self) -> Nodes {
        let covered = |owner: &NodeId| {
            self.acks.contains(owner) || self.hints.iter().any(|other| other.target == *owner)
        };
        let owners = self.owners.iter().copied();
        owners.filter(|owner| !covered(owner)).collect()
    }

    pub(super) fn all_replicas_acked_or_hinted(&self) -> bool {
        self.owners.iter().all(|owner| {
            let kept = |other: &RequestedHint| other.target == *owner && other.durable;
            self.acks.contains(owner) || self.hints.iter().any(kept)
        })
    }

    /// Returns the node that stores each durable hint. A node appears once per hint.
    pub(super) fn hint_holders(&self) -> Nodes {
        let durable = self.hints.iter().filter(|other| other.durable);
        durable.map(|other| other.keeper).collect()
    }

    /// Returns the distinct fallback nodes that store a durable hint. A hint on one of the key's replicas doesn't
    /// count, because it adds no extra copy.
    pub(super) fn fallback_nodes(&self) -> Nodes {
        let mut keepers = Nodes::new();
        for keeper in self.hint_holders() {
            if !self.owners.contains(&keeper) && !keepers.contains(&keeper) {
                keepers.push(keeper);
            }
        }
        keepers
    }

    /// Sends a locally durable write to every other replica. If hints are enabled, a replica that is down gets a hint
    /// instead.
    pub(super) fn replicate(&mut self, cx: &mut NodeContext, hints: &mut HintQueues) {
        let mut down = Nodes::new();
        for &owner in &self.owners {
            if owner == cx.id {
                continue;
            }
            if cx.is_peer_dead(owner) && cx.settings.hints == Keeping::On {
                down.push(owner);
            } else {
                self.send_to_replica(cx, owner);
            }
        }
        if cx.settings.uses_fallback_nodes() {
            let at = cx.now.mono.after(FORWARD_TIMEOUT);
            self.sloppy_timer = Some(cx.set_timer(at, WriteTimer::SloppyTimeout(self.id)));
        }
        for owner in down {
            self.request_hint(cx, hints, owner);
        }
    }

    /// Sends the write's cell to the replica `owner`. Does nothing if the initial local write has not completed yet.
    pub(super) fn send_to_replica(&self, cx: &mut NodeContext, owner: NodeId) {
        let Some(cell) = self.cell.clone() else {
            return;
        };
        let key = self.key().clone();
        if owner == cx.id {
            // A topology change made this node a replica of a write that it coordinates, so store the cell locally.
            cx.submit_storage_op(StoreOp::MergeOne(key, cell), WriteStep::LocalCopy(self.id));
        } else {
            let epoch = cx.repair_epoch.record_outgoing_cell(&key, &cell);
            cx.send(owner, WriteMessage::Put(self.id, epoch, key, cell));
        }
    }

    /// Picks a node to store a hint for the unreachable replica `target`, and requests the hint. With sloppy quorums,
    /// this is the next live node in the preference list, preferably in the target's zone. Otherwise it is this node. A
    /// node that has already failed to store the hint is not asked again.
    pub(super) fn request_hint(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        target: NodeId,
    ) {
        let (key, Some(cell)) = (self.key().clone(), self.cell.clone()) else {
            return;
        };
        let by_me = |other: &RequestedHint| (other.keeper, other.target) == (cx.id, target);
        let tried_here = self.hints.iter().any(by_me);
        // At consistency level ANY, this node stores the hint itself and uses a fallback node only if that fails.
        let sloppy = !self.pinned
            && (cx.settings.uses_fallback_nodes()
                || tried_here && self.quorums.is_hint_sufficient());
        let taken = |node: &NodeId| {
            self.owners.contains(node) || self.hints.iter().any(|other| other.keeper == *node)
        };
        let well = |node: &NodeId| {
            !taken(node) && !cx.is_peer_dead(*node) && !cx.peers.is_unresponsive(*node)
        };
        let keeper = match sloppy {
            true => cx
                .preference_list(&key, cx.view.owners.members().len())
                .into_iter()
                .filter(well)
                .min_by_key(|node| cx.zone_of(*node) != cx.zone_of(target)),
            false => None,
        };
        let Some(keeper) = keeper.or((!tried_here).then_some(cx.id)) else {
            return;
        };
        self.hints.push(RequestedHint {
            target,
            keeper,
            durable: false,
        });
        if keeper == cx.id {
            hints.store_hint(cx, Some(self.id), target, key, cell);
        } else {
            let epoch = cx.repair_epoch.record_outgoing_cell(&key, &cell);
            cx.send(
                keeper,
                WriteMessage::Hold(self.id, epoch, target, key, cell),
            );
        }
    }

    /// Returns the replicas that have not acknowledged the write and still need a hint at the deadline. Excludes
    /// replicas for which this node has already tried to store a hint, whether that attempt is pending or failed.
    pub(super) fn replicas_needing_hint_at_deadline(&self, cx: &NodeContext) -> Nodes {
        let kept = |owner: &NodeId| {
            let sure = |other: &RequestedHint| other.durable || other.keeper == cx.id;
            let mut hints = self.hints.iter();
            hints.any(|other| other.target == *owner && sure(other))
        };
        let silent = |owner: &NodeId| !self.acks.contains(owner) && !kept(owner);
        let owners = self.owners.iter().copied().filter(|_| !self.pinned);
        owners.filter(silent).collect()
    }
}
