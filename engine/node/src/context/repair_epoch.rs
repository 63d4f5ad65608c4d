//! The repair epoch, a fencing token that prevents cells sent before a tombstone purge from being applied after it (see
//! [`purge`](crate::node::purge)).

use std::collections::BTreeMap;

use bytes::Bytes;

use super::NodeContext;
use super::continuations::Continuation;
use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::limits::REPAIR_EPOCH_MAX;
use crate::causal::Cell;
use crate::messages::{Message, RepairMessage};
use crate::replica::StoreOp;

/// A node's repair epoch, which increases with each tombstone purge. The node rejects cells that were sent in an
/// earlier epoch.
#[derive(Debug)]
pub(crate) struct RepairEpoch {
    number: u64,
    /// Whether `number` is valid. After a disk loss, this is false until a peer reports the repair epoch.
    known: bool,
    /// The tombstones of the current purge round, by key. Each has its digest and a flag that is set if this node has
    /// sent or hinted a different version of the key since the survey.
    pub(crate) watched: BTreeMap<Bytes, (u64, bool)>,
}

impl RepairEpoch {
    pub(crate) fn new(number: u64, known: bool) -> Self {
        Self {
            number,
            known,
            watched: BTreeMap::new(),
        }
    }

    pub(crate) fn number(&self) -> u64 {
        self.number
    }

    pub(crate) fn is_known(&self) -> bool {
        self.known
    }

    /// Marks the repair epoch as known even if no peer reported it. If no peer knows the epoch, then every disk was
    /// lost, and no old data is left that could be resurrected.
    pub(crate) fn assume_known(&mut self) {
        self.known = true;
    }

    /// Advances to `epoch` if it is higher than the current one. The epoch must already be durable.
    pub(crate) fn advance_to(&mut self, epoch: u64) {
        self.number = self.number.max(epoch);
    }

    /// Records that a cell is being copied into a message or a hint. If a purge round is watching the key and the cell
    /// is not its tombstone, this node won't confirm that key's purge.
    pub(crate) fn record_cell_copy(&mut self, key: &Bytes, cell: &Cell) {
        if let Some((digest, other)) = self.watched.get_mut(key) {
            *other |= cell.digest() != *digest;
        }
    }

    /// Records that a cell is being sent to a peer, and returns the repair epoch to put in the message.
    pub(crate) fn record_outgoing_cell(&mut self, key: &Bytes, cell: &Cell) -> u64 {
        self.record_cell_copy(key, cell);
        self.number
    }
}

impl NodeContext {
    /// Returns whether a message with cells was sent in the current repair epoch or a later one. If not, replies with
    /// `Stale`, naming `write` so that the sender resends it. A node that doesn't know its epoch yet rejects all such
    /// messages and omits `write`, because the resends would otherwise loop forever.
    pub(crate) fn admit_epoch_or_reply_stale(
        &mut self,
        from: NodeId,
        epoch: u64,
        write: Option<RequestId>,
    ) -> bool {
        let RepairEpoch { number, known, .. } = self.repair_epoch;
        if epoch >= number && known {
            return true;
        }
        self.stats.stale_refused += 1;
        self.send(from, Message::Stale(number, write.filter(|_| known)));
        false
    }

    /// Recovers the repair epoch from a peer's stream page after a disk loss. Until the node has the epoch, it can't
    /// detect stale cells and accepts only streamed data.
    pub(crate) fn recover_repair_epoch(&mut self, message: &RepairMessage, epoch: u64) {
        let streamed = matches!(
            message,
            RepairMessage::StreamPage { life, settled: true, .. } if *life == self.actor.incarnation
        );
        if !streamed || !self.rebuilding || epoch > REPAIR_EPOCH_MAX {
            return;
        }
        self.repair_epoch.known = true;
        if epoch > self.repair_epoch.number {
            self.repair_epoch.number = epoch;
            self.submit_storage_op(
                StoreOp::SetRepairEpoch(epoch),
                Continuation::RepairEpoch(epoch, None),
            );
        }
    }

    /// Handles a peer's `Stale` rejection. Returns `true` if this node has already reached the peer's repair epoch.
    /// Otherwise persists that epoch, after which the node enters it and resends `write`.
    pub(crate) fn on_stale_rejection(
        &mut self,
        from: NodeId,
        epoch: u64,
        write: Option<RequestId>,
    ) -> bool {
        let here = epoch <= self.repair_epoch.number;
        if !here && epoch <= REPAIR_EPOCH_MAX {
            let resend = write.map(|id| (from, id));
            self.submit_storage_op(
                StoreOp::SetRepairEpoch(epoch),
                Continuation::RepairEpoch(epoch, resend),
            );
        }
        here
    }
}
