//! How the nodes outvote a wrong clock and replace a damaged store.
//!
//! A bad block doesn't make a running node forget its votes or its log, so the node can leave in good order:
//!
//! 1. It reports the damage, and hands the shards that it leads to healthy voters. It keeps voting.
//! 2. Each healthy leader removes it from the group, once the other voters can do without it.
//! 3. When every leader has committed that change, the driver restarts the node with an empty store and a higher
//!    generation, and the leaders refill it.
//!
//! Raft itself thus decides when a store can go. If no voter is healthy, every node keeps its store, and the leader
//! serves the keys that it can still read. A node that still has its store is healthy again after a scrub finds no damage.

use std::collections::BTreeSet;

use kvorum_base::NodeId;
use kvorum_base::time::Mono;
use kvorum_storage::storage::internal::current_corruption;

use super::{HealthReport, ShardHost};
use crate::data::damage::describe_damage;
use crate::shard::ShardReplica;

impl ShardHost {
    /// Like [`set_time`](Self::set_time), but the node follows the wall clock only while a majority of the nodes agrees
    /// with it. The driver must deliver the reports from [`take_health_reports`](Self::take_health_reports).
    pub fn set_unverified_time(&mut self, now: Mono, wall_ms: u64) {
        self.services.set_time(now, wall_ms, false);
    }

    /// Returns by how many milliseconds the wall clock is ahead of the time that this node uses, or 0 if they agree.
    #[must_use]
    pub fn clock_error_ms(&self) -> i64 {
        self.services.clock.wall_clock_error_ms()
    }

    /// Returns whether the node has had to guess the time, because no majority of the clocks has agreed since it started.
    #[must_use]
    pub fn is_time_guessed(&self) -> bool {
        self.services.clock.is_guessed()
    }

    /// Describes the damage in this node's store, with the names of the node and the file.
    #[must_use]
    pub fn damage_description(&self) -> Option<&str> {
        self.members
            .damaged
            .get(&self.options.id.node)
            .map(String::as_str)
    }

    /// Reports damage that [`Store::first_corruption`](kvorum_storage::storage::Store::first_corruption) doesn't cover, such as
    /// in the manifest.
    pub fn set_damaged(&mut self, detail: &str) {
        self.reported_damage
            .get_or_insert_with(|| detail.to_owned());
        self.check_store_for_damage();
    }

    /// Returns whether the store is damaged and every shard has removed this node. The driver should then restart the
    /// node with an empty store and a higher generation.
    #[must_use]
    pub fn should_replace_store(&self) -> bool {
        let is_released = |replica: &ShardReplica| replica.is_marked_removed(self.now());
        self.damage_description().is_some() && self.replicas.iter().all(is_released)
    }

    /// Returns the reports that are due, each with its recipient. The driver calls this after [`poll`](Self::poll).
    pub fn take_health_reports(&mut self) -> Vec<(NodeId, HealthReport)> {
        if !core::mem::take(&mut self.are_reports_due) {
            return Vec::new();
        }
        let report = |peer| HealthReport {
            clock: self.services.clock.reading_for(peer),
            damage: self.damage_description().map(str::to_owned),
            released: (self.replicas.iter().enumerate())
                .filter(|_| {
                    self.members.next_damaged_to_replace(self.options.id.node) == Some(peer)
                })
                .filter_map(|(shard, replica)| {
                    Some((shard, replica.log_end_if_node_removed(peer)?))
                })
                .collect(),
        };
        self.broadcast_recipients()
            .into_iter()
            .map(|peer| (peer, report(peer)))
            .collect()
    }

    /// Handles a report from another node.
    pub fn receive_health_report(&mut self, from: NodeId, report: HealthReport) {
        self.services.clock.receive_reading(from, report.clock);
        if !self.services.clock.is_known() {
            self.update_majority_clock();
        }
        if let Some(damage) = report.damage {
            self.members.healthy.remove(&from);
            self.members.damaged.insert(from, damage);
        } else {
            self.members.healthy.insert(from);
            self.members.damaged.remove(&from);
        }
        for (shard, leader_last) in report.released {
            if let Some(replica) = self.replicas.get_mut(shard) {
                replica.mark_removed(self.services.now, leader_last);
            }
        }
    }

    pub(super) fn tick_health(&mut self) {
        self.are_reports_due = true;
        self.update_majority_clock();
        let here = self.options.id.node;
        self.members
            .healthy
            .retain(|node| self.heard_at.contains_key(node));
        self.members
            .damaged
            .retain(|node, _| *node == here || self.heard_at.contains_key(node));
        self.check_store_for_damage();
    }

    pub(super) fn check_store_for_damage(&mut self) {
        let (here, now) = (self.options.id.node, self.now());
        if let Some(detail) =
            current_corruption(&self.store).or_else(|| self.reported_damage.clone())
        {
            self.members
                .damaged
                .insert(here, describe_damage(here, &detail));
        } else if !self.replicas.iter().any(|it| it.is_marked_removed(now)) {
            // A replacement that has begun continues, so that a replica never rejoins while it counts as removed.
            self.members.damaged.remove(&here);
        }
    }

    fn update_majority_clock(&mut self) {
        let has_leader = self
            .replicas
            .iter()
            .any(|replica| replica.status().leader.is_some());
        let voters = self
            .replicas
            .iter()
            .flat_map(|replica| &replica.members().voters);
        let mut peers: BTreeSet<_> = voters.map(|id| id.node).collect();
        // A node with an empty store knows no voters yet, and can't lead.
        if !peers.is_empty() {
            peers.extend(&self.members.nodes);
            peers.remove(&self.options.id.node);
            self.services.clock.adopt_majority_time(&peers, has_leader);
        }
    }
}
