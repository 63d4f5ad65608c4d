//! Follows the changes that a store's replicas apply, and passes them on.

use std::rc::Rc;

use kvorum::NodeId;
use kvorum::node::ReplicationMode;
use kvorum_design::{FlowStep, arrows_of_steps};

use super::{StoreCluster, SubmittedWrite};
use crate::faults::FaultDomain;
use crate::interpreter::WriteEffect;
use crate::run::SystemRun;
use crate::story::RunEvent;

impl StoreCluster {
    /// Returns the leader, unless it has yet to apply a part of the commit log that was already passed on.
    fn find_log_source(&mut self) -> Option<NodeId> {
        let (leader, index) = self.find_leader()?;
        // A promoted primary may never get those entries, and its own log continues without them.
        if index <= self.published_index && self.engine.mode() == ReplicationMode::Raft {
            return None;
        }
        self.published_index = index;
        Some(leader)
    }

    /// Returns the writes that were committed since the last call. With leaders, they come in the order of the commit log,
    /// without any value that was replaced in the meantime. In a leaderless store, each replica has its own log,
    /// which waits while the replica's zone is isolated.
    fn take_changes(&mut self, run: &SystemRun) -> Vec<SubmittedWrite> {
        let (mut changes, has_leaders) = (Vec::new(), self.engine.mode().has_leaders());
        let sources = match has_leaders {
            _ if self.submitted.iter().all(|it| it.is_passed_on) => return changes,
            true => Vec::from_iter(self.find_log_source()),
            false => self.engine.nodes(),
        };
        let (faults, history) = (run.faults.borrow(), run.history.borrow());
        let is_zone = |it: &&FaultDomain| matches!(it, FaultDomain::Zone(_)) && sources.len() > 1;
        let isolated = faults.isolated.as_ref().filter(is_zone);
        for (log, node) in sources.into_iter().enumerate() {
            let is_new = |it: &u64| Some(it) != self.seen[log].last();
            let is_connected = isolated.is_none_or(|it| !it.contains(self.servers[log]));
            let Some(value) = self.peek(node).filter(|it| is_connected && is_new(it)) else {
                continue;
            };
            self.seen[log].push(value);
            let appearances = self.seen[log][1..].iter().filter(|it| **it == value);
            let repeats = appearances.count() as u64;
            for index in 0..self.submitted.len() {
                let write = self.submitted[index].call.write;
                let applied = write.map_or(0, |it| match it.effect {
                    WriteEffect::Increment => it.count_in(value),
                    _ => it.count_in(value) * repeats,
                });
                let attempts = self.submitted.iter().filter(|it| it.call.write == write);
                let passed = attempts.filter(|it| it.is_passed_on);
                if applied > passed.count() as u64 && !self.submitted[index].is_passed_on {
                    self.submitted[index].is_passed_on = true;
                    changes.push(self.submitted[index]);
                }
            }
        }
        // A delete that leaves a sibling never shows in the value, but it is in the log.
        let is_stored = |it| history.stored.contains(&(self.servers[0].index, it));
        for each in self.submitted.iter_mut().filter(|it| !it.is_passed_on) {
            let write = each.call.write.filter(|_| !has_leaders);
            if write.is_some_and(|it| it.effect == WriteEffect::Delete && is_stored(it)) {
                each.is_passed_on = true;
                changes.push(*each);
            }
        }
        changes
    }
}

impl SystemRun {
    /// Passes each new change to the boxes that follow its store, and to the store's other regions.
    pub(crate) fn publish_changes(self: &Rc<Self>) {
        let mut changes = Vec::new();
        for cluster in self.stores.borrow_mut().iter_mut() {
            if self.is_recorded
                && let Some((leader, _)) = cluster.find_leader()
                && cluster.leader.replace(leader) != Some(leader)
            {
                self.record_general(RunEvent::Elected(cluster.servers[leader.0 as usize - 1]));
            }
            let taken = cluster.take_changes(self).into_iter();
            changes.extend(taken.map(|it| (cluster.servers[0], it)));
        }
        for (from, SubmittedWrite { call, clock, .. }) in changes {
            for step in &self.subject.graph.operations[call.operation].flows[from.index] {
                if let FlowStep::Deliver(inner) = step {
                    let arrow = arrows_of_steps(core::slice::from_ref(step))[0];
                    self.deliver_later(from, inner, arrow, call);
                }
            }
            self.copy_to_other_regions(from, call, clock);
        }
    }
}
