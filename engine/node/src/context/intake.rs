//! Validates cells received from peers. A node rejects keys that it doesn't replicate and timestamps that are too far
//! in the future.

use bytes::Bytes;

use super::continuations::Continuation;
use super::{NodeContext, Note, Rejection};
use crate::NodeId;
use crate::causal::Cell;
use crate::facts::ChangeCause;
use crate::replica::{StoreOp, is_cell_key};

impl NodeContext {
    /// Merges the valid cells into local storage in the background, without sending an acknowledgment.
    pub(crate) fn merge_in_background(
        &mut self,
        mut cells: Vec<(Bytes, Cell)>,
        cause: ChangeCause,
        sender: NodeId,
    ) {
        cells.retain(|(key, cell)| self.try_admit_cell(key, cell));
        if !cells.is_empty() {
            self.submit_storage_op(StoreOp::Merge(cells), Continuation::Nothing);
            self.set_latest_op_cause(cause, Some(sender));
        }
    }

    /// Returns whether to accept a peer's cell: this node must replicate the key, and the cell's timestamp must not be
    /// too far in the future.
    pub(crate) fn try_admit_cell(&mut self, key: &[u8], cell: &Cell) -> bool {
        if !is_cell_key(key) || !self.accepts_key(key) {
            self.add_trace_note(Note::Rejected(Rejection::ForeignKey));
            return false;
        }
        if let Err(error) = self.observe_stamp(key, cell.stamp()) {
            self.stats.far_ahead += 1;
            self.add_trace_note(Note::Rejected(Rejection::Version(error)));
            // Either clock could be wrong. A time query prompts both nodes to check theirs.
            self.query_peer_clocks();
            return false;
        }
        true
    }
}
