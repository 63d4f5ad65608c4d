//! What a node takes in of the cells that peers send: nothing that is foreign, or from a broken clock.

use bytes::Bytes;

use super::context::NodeContext;
use super::pending::Continuation;
use super::replica::{StoreOp, is_cell};
use crate::causal::Cell;

impl NodeContext {
    /// Takes cells in without anybody waiting for it.
    pub(super) fn take_in(&mut self, mut cells: Vec<(Bytes, Cell)>) {
        cells.retain(|(key, cell)| self.takes(key, cell));
        if !cells.is_empty() {
            self.store(StoreOp::Merge(cells), Continuation::Nothing);
        }
    }

    /// Whether a peer's cell belongs here and carries a believable stamp.
    pub(super) fn takes(&mut self, key: &[u8], cell: &Cell) -> bool {
        if !is_cell(key) || !self.takes_key(key) {
            self.note("refused a key that is not owned here");
            return false;
        }
        if let Err(error) = self.heed(key, cell.stamp()) {
            self.stats.far_ahead += 1;
            self.note(format!("refused a version: {error}"));
            // Whoever of the two is wrong hears of it.
            self.ask_time();
            return false;
        }
        true
    }
}
