//! Persists a newly decided topology and moves the node into its epoch.

use std::collections::BTreeMap;

use super::{Shape, TopologyStep};
use crate::NodeId;
use crate::base::limits::TOPOLOGY_EPOCH_MAX;
use crate::node::Node;
use crate::node::context::zones;
use crate::node::replica::{HintCount, StoreOp, StoreResult};
use crate::ring::Topology;

impl Node {
    pub(in crate::node) fn on_topology_stored(&mut self, step: TopologyStep, result: StoreResult) {
        match step {
            TopologyStep::Adopted(shape) => match result.done() {
                Ok(()) => self.enter(*shape),
                Err(error) => {
                    self.cx.note(format!("topology: {error}"));
                    self.not_adopted(error);
                }
            },
            TopologyStep::StrangersDropped => match result.dropped() {
                Ok(hints) => self.on_strangers_dropped(&hints),
                Err(error) => self.cx.note_disk(&error),
            },
        }
    }

    /// Starts adopting a decided topology document, if it is valid and newer than the current one. The node persists
    /// the document before it enters the new epoch.
    pub(super) fn adopt(&mut self, document: Topology) {
        let newest = self.topology.adopting.unwrap_or(0).max(self.cx.epoch());
        if document.epoch <= newest {
            return;
        }
        if document.epoch > TOPOLOGY_EPOCH_MAX {
            self.cx.note(format!(
                "refused a topology of epoch {}: the last is {TOPOLOGY_EPOCH_MAX}",
                document.epoch
            ));
            return;
        }
        let shape = match self.cx.shape.of(document) {
            Ok(shape) => shape,
            Err(error) => {
                self.cx.note(format!("refused a topology: {error}"));
                return;
            }
        };
        self.topology.adopting = Some(shape.epoch());
        self.cx.store(
            StoreOp::Adopt(shape.clone()),
            TopologyStep::Adopted(Box::new(shape)),
        );
    }

    /// Switches the node to a new topology epoch that is already durable. Discards the Paxos promises from the previous
    /// epoch and restarts in-flight requests against the new replicas.
    fn enter(&mut self, shape: Shape) {
        if shape.epoch() <= self.cx.epoch() {
            return;
        }
        if self.topology.adopting == Some(shape.epoch()) {
            self.topology.adopting = None;
        }
        let before: Vec<NodeId> = self.cx.others().collect();
        let since = |shape: &Shape| shape.topology.coming.as_ref().map(|coming| coming.since);
        let goes_on = since(&shape).is_some() && since(&shape) == since(&self.cx.shape);
        let same_owners = shape.topology.members == self.cx.shape.topology.members
            && shape.topology.copies == self.cx.shape.topology.copies
            && shape.topology.coming == self.cx.shape.topology.coming;
        let lives = &self.cx.shape.topology.lives;
        let anew = shape
            .topology
            .lives
            .iter()
            .filter(|(node, life)| lives.get(node) != Some(life));
        self.cx.anew = anew.map(|(node, _)| *node).collect();
        let all_anew = shape.epoch() != self.cx.epoch() + 1;
        self.cx.shape = shape;
        if !goes_on {
            self.remove_strangers();
        }
        self.cx.zones = zones(&self.cx.shape);
        // Switch to a new actor id. If this node drops a range and later regains it, it must not reuse a dot that it
        // assigned before.
        self.cx.actor.epoch += 1;
        let members = self.cx.shape.topology.everybody();
        let members: Vec<NodeId> = members.map(|member| member.node).collect();
        self.cx.detector.set_members(self.cx.now.mono, &members);
        self.gossip.schedule(&mut self.cx);
        self.cx.note(format!(
            "enters epoch {}: {}",
            self.cx.epoch(),
            match self.cx.shape.topology.coming {
                Some(_) => "ranges move",
                None => "stable",
            }
        ));
        self.repair.forget();
        self.purge.stop(&mut self.cx);
        self.topology.moved.clear();
        self.topology.away.clear();
        self.topology.ticks = 0;
        self.spread_document(&before);
        self.registers.restart_proposals(&mut self.cx);
        self.registers.restart_queries(&mut self.cx);
        self.writes.recheck(&mut self.cx, all_anew);
        self.reads.restart(&mut self.cx);
        self.writes.offer_anew(&mut self.cx, &mut self.hints);
        self.scans.restart(&mut self.cx);
        self.look_at_rejoin(same_owners);
        self.look_at_move();
        self.look_at_proposal();
        self.take_parked();
    }

    /// Starts deleting the keys that this node no longer replicates. Until the cleanup completes, the node accepts no
    /// data that the cleanup might delete.
    pub(super) fn remove_strangers(&mut self) {
        self.cx.undropped = true;
        self.cx
            .store(StoreOp::DropStrangers, TopologyStep::StrangersDropped);
        self.tick_move();
    }

    /// Handles the completion of the cleanup of keys that this node no longer replicates, and resumes the work that was
    /// waiting for it.
    fn on_strangers_dropped(&mut self, hints: &BTreeMap<NodeId, HintCount>) {
        self.cx.undropped = false;
        self.hints.counted(hints);
        self.hints.schedule(&mut self.cx);
        self.look_at_move();
        self.take_parked();
    }
}
