//! Persists a newly decided topology and moves the node into its epoch.

use std::collections::BTreeMap;

use super::TopologyProtocol;
use crate::NodeId;
use crate::base::limits::TOPOLOGY_EPOCH_MAX;
use crate::context::{Note, Rejection, TopologyStep, member_zones};
use crate::replica::{HintCount, StoreOp, StoreResult};
use crate::ring::Topology;
use crate::types::TopologyView;

impl TopologyProtocol<'_> {
    /// Handles the result of a storage operation. Returns whether the buffered messages should be checked again.
    pub(crate) fn on_storage_result(&mut self, step: TopologyStep, result: StoreResult) -> bool {
        match step {
            TopologyStep::Adopted(view) => match result.done() {
                Ok(()) if view.epoch() <= self.cx.epoch() => false,
                Ok(()) => {
                    self.enter_epoch(*view);
                    true
                }

                Err(error) => {
                    self.cx
                        .add_trace_note(Note::TaskFailed("topology", error.clone()));
                    self.on_adopt_failed(error);
                    false
                }
            },
            TopologyStep::CleanedUp => match result.dropped() {
                Ok(hints) => {
                    self.on_cleanup_finished(&hints);
                    true
                }
                Err(error) => {
                    self.cx.trace_disk_error(&error);
                    false
                }
            },
        }
    }

    /// Starts adopting a decided topology document, if it is valid and newer than the current one. The node persists
    /// the document before it enters the new epoch.
    pub(super) fn adopt_document(&mut self, document: Topology) {
        let newest = self.state.adopting.unwrap_or(0).max(self.cx.epoch());
        if document.epoch <= newest {
            return;
        }
        if document.epoch > TOPOLOGY_EPOCH_MAX {
            self.cx
                .add_trace_note(Note::Rejected(Rejection::Epoch(document.epoch)));
            return;
        }
        let view = match self.cx.view.for_topology(document) {
            Ok(view) => view,
            Err(error) => {
                self.cx
                    .add_trace_note(Note::Rejected(Rejection::Topology(error)));
                return;
            }
        };
        self.state.adopting = Some(view.epoch());
        self.cx.submit_storage_op(
            StoreOp::Adopt(view.clone()),
            TopologyStep::Adopted(Box::new(view)),
        );
    }

    /// Switches the node to a new topology epoch that is already durable. Discards the Paxos promises from the previous
    /// epoch and restarts in-flight requests against the new replicas.
    fn enter_epoch(&mut self, view: TopologyView) {
        if self.state.adopting == Some(view.epoch()) {
            self.state.adopting = None;
        }
        let before: Vec<NodeId> = self.cx.other_members().collect();
        let since =
            |view: &TopologyView| view.topology.coming.as_ref().map(|pending| pending.since);
        let goes_on = since(&view).is_some() && since(&view) == since(&self.cx.view);
        let same_owners = view.topology.members == self.cx.view.topology.members
            && view.topology.copies == self.cx.view.topology.copies
            && view.topology.coming == self.cx.view.topology.coming;
        let incarnations = &self.cx.view.topology.lives;
        let readmitted = view
            .topology
            .lives
            .iter()
            .filter(|(node, incarnation)| incarnations.get(node) != Some(incarnation));
        self.cx.readmitted = readmitted.map(|(node, _)| *node).collect();
        let skipped_epoch = view.epoch() != self.cx.epoch() + 1;
        self.cx.view = view;
        if !goes_on {
            self.start_unowned_key_cleanup();
        }
        self.cx.zones = member_zones(&self.cx.view, &self.cx.tables);
        // Switch to a new actor id. Each write is identified by a dot: an actor id and a counter. If this node drops a
        // range and later regains it, the node must not reuse a dot that it assigned before.
        self.cx.actor.epoch += 1;
        let members = self.cx.view.topology.current_and_joining_members();
        let members: Vec<NodeId> = members.map(|member| member.node).collect();
        self.cx.detector.set_members(self.cx.now.mono, &members);
        self.host.on_members_changed(self.cx);
        self.cx.add_trace_note(Note::EpochEntered {
            epoch: self.cx.epoch(),
            is_rebalancing: self.cx.view.topology.coming.is_some(),
        });
        self.host.stop_background_work(self.cx);
        self.state.moved.clear();
        self.state.down.clear();
        self.state.ticks = 0;
        self.broadcast_document(&before);
        self.host.restart_requests(self.cx, skipped_epoch);
        self.update_rejoin_for_new_epoch(same_owners);
        self.advance_topology_change();
        self.resolve_proposal();
    }

    /// Starts deleting the keys that this node no longer replicates. Until the cleanup completes, the node accepts no
    /// data that the cleanup might delete.
    pub(super) fn start_unowned_key_cleanup(&mut self) {
        self.cx.cleanup_pending = true;
        self.cx
            .submit_storage_op(StoreOp::DropStrangers, TopologyStep::CleanedUp);
        self.schedule_range_movement_tick();
    }

    /// Handles the completion of the cleanup of keys that this node no longer replicates, and resumes the work that was
    /// waiting for it.
    fn on_cleanup_finished(&mut self, hints: &BTreeMap<NodeId, HintCount>) {
        self.cx.cleanup_pending = false;
        self.host.on_hints_counted(self.cx, hints);
        self.advance_topology_change();
    }
}
