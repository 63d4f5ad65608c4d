//! Readmits a node that lost its disk.
//!
//! Such a node has also lost its Paxos promises, so it must not vote until the other members agree on a new epoch that
//! readmits it. A new epoch invalidates all promises from earlier epochs, including the lost ones. The node then
//! completes its rebuild from its peers.

use core::time::Duration;

use super::TopologyProtocol;
use crate::context::{Continuation, TopologyTimer};
use crate::messages::TopologyMessage;
use crate::replica::{Content, StoreOp};

/// The interval at which a node that lost its disk retries its request for readmission.
const REJOIN_INTERVAL: Duration = Duration::from_millis(300);

impl TopologyProtocol<'_> {
    /// Requests the newest topology document from all peers, and proposes a new one that readmits this node after a
    /// disk loss.
    pub(crate) fn request_rejoin(&mut self) {
        if !self.cx.awaiting_readmission {
            return;
        }
        let ask = TopologyMessage::Ask(self.cx.epoch());
        self.cx.send_to_others(ask);
        let at = self.cx.now.mono.after(REJOIN_INTERVAL);
        self.cx.set_timer(at, TopologyTimer::Rejoin);
        if self.state.proposal.is_none() && self.cx.is_member() {
            let topology = &self.cx.view.topology;
            let document = topology.rejoined(self.cx.id, self.cx.actor.incarnation);
            self.propose_document(None, document, 8 * REJOIN_INTERVAL);
        }
    }

    /// Checks whether the new epoch readmits this node, and restarts an unfinished rebuild. `same_owners` says whether
    /// key placement is unchanged from the previous epoch.
    pub(super) fn update_rejoin_for_new_epoch(&mut self, same_owners: bool) {
        if self.cx.rebuilding && !self.cx.is_member() {
            // The node is no longer a member, so the cluster doesn't depend on its lost data and there is nothing to
            // rebuild.
            (self.cx.awaiting_readmission, self.cx.rebuilding) = (false, false);
            self.cx.repair_epoch.assume_known();
            let op = StoreOp::SetContent(Content::Whole);
            self.cx.submit_storage_op(op, Continuation::Nothing);
        }
        if self.cx.awaiting_readmission {
            let incarnation = self.cx.view.topology.lives.get(&self.cx.id);
            if incarnation == Some(&self.cx.actor.incarnation) {
                self.cx.awaiting_readmission = false;
            }
        }
        // Data streamed in an earlier epoch must be streamed again. If key placement is unchanged, the cells remain
        // valid and only the Paxos registers are streamed again.
        if self.cx.rebuilding && self.cx.is_member() {
            match same_owners {
                true => self.host.rebuild_registers(self.cx),
                false => self.host.start_rebuild(self.cx),
            }
        }
    }
}
