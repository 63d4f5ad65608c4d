//! Validates cells received from peers. A node rejects keys that it doesn't replicate and timestamps that are too far
//! in the future.

use bytes::Bytes;

use super::NodeContext;
use super::continuations::Continuation;
use crate::causal::Cell;
use crate::node::replica::{StoreOp, is_cell};

impl NodeContext {
    /// Merges the valid cells into local storage in the background, without sending an acknowledgment.
    pub(crate) fn take_in(&mut self, mut cells: Vec<(Bytes, Cell)>) {
        cells.retain(|(key, cell)| self.takes(key, cell));
        if !cells.is_empty() {
            self.store(StoreOp::Merge(cells), Continuation::Nothing);
        }
    }

    /// Returns whether to accept a peer's cell: this node must replicate the key, and the cell's timestamp must not be
    /// too far in the future.
    pub(crate) fn takes(&mut self, key: &[u8], cell: &Cell) -> bool {
        if !is_cell(key) || !self.takes_key(key) {
            self.note("refused a key that is not owned here");
            return false;
        }
        if let Err(error) = self.observe_stamp(key, cell.stamp()) {
            self.stats.far_ahead += 1;
            self.note(format!("refused a version: {error}"));
            // Either clock could be wrong. A time query prompts both nodes to check theirs.
            self.ask_time();
            return false;
        }
        true
    }
}
