//! Lets a topology change complete while a member is down.
//!
//! A node that gains ranges streams them from every current replica. If a member stays down for a long time, the change
//! proceeds without it, provided that no data is lost as a result:
//!
//! | The member that is down | The topology change |
//! |---|---|
//! | It stays in the cluster and gains no ranges, and no key has a quorum of its replicas down. | Proceeds without it, because another replica supplies every write that a quorum acknowledged. |
//! | It is leaving, joining or gaining ranges, or more replicas are down. | Waits. Otherwise data that only this member has would be lost, or it would own ranges that it doesn't have. |
//!
//! The members agree on this decision through Paxos, as for any new epoch. Writes that reached only the down member
//! (W=1) remain on its disk. When it comes back, it converts the keys that it no longer replicates into hints, and
//! stays `draining` until their new replicas have them.

use core::time::Duration;
use std::collections::BTreeSet;
use std::sync::Arc;

use super::TopologyProtocol;
use super::change::TICK;
use crate::NodeId;
use crate::base::time::Mono;
use crate::ring::plan;

/// How long a member must be down before a topology change proceeds without it. Most members return sooner, which
/// avoids having to hand off their data later.
const DOWN_MEMBER_TIMEOUT: Duration = Duration::from_secs(60);

impl TopologyProtocol<'_> {
    /// Proposes to continue the topology change without the members that have been down for `DOWN_MEMBER_TIMEOUT`. Only
    /// the first live member makes this proposal.
    pub(super) fn propose_skipping_down_members(&mut self) {
        let topology = Arc::clone(&self.cx.view.topology);
        let Some(pending) = &topology.coming else {
            return;
        };
        let members: Vec<NodeId> = topology.members.iter().map(|member| member.node).collect();
        for node in &members {
            if self.cx.is_peer_dead(*node) && !pending.dead.contains(node) {
                self.state.down.entry(*node).or_insert(self.cx.now.mono);
            } else {
                self.state.down.remove(node);
            }
        }
        let long = |since: &Mono| self.cx.now.mono.since(*since) >= DOWN_MEMBER_TIMEOUT;
        let down = self.state.down.iter();
        let down: Vec<NodeId> = down
            .filter(|(_, since)| long(since))
            .map(|(node, _)| *node)
            .collect();
        let first = members
            .iter()
            .find(|node| **node == self.cx.id || !self.cx.is_peer_dead(**node));
        let busy =
            self.state.proposal.is_some() || self.cx.rebuilding || self.cx.awaiting_readmission;
        if down.is_empty() || busy || first != Some(&self.cx.id) {
            return;
        }
        if !self.can_complete_without(&down) {
            // The check is expensive, so reset the timers and repeat it only after another `DOWN_MEMBER_TIMEOUT`.
            self.state.down.clear();
            return;
        }
        if let Some(document) = topology.without_waiting(&down) {
            self.propose_document(None, document, 10 * TICK);
        }
    }

    /// Returns whether the topology change can safely complete without the members in `down`. They must stay in the
    /// cluster and gain no ranges, no replication factor may be changing, and fewer than a quorum of any key's replicas
    /// may be down.
    fn can_complete_without(&self, down: &[NodeId]) -> bool {
        let topology = &self.cx.view.topology;
        let (Some(pending), Some(placement)) = (&topology.coming, &self.cx.view.coming) else {
            return false;
        };
        // Only ring placement lets us enumerate the ranges that move. With any other placement, keep waiting.
        let (Some(before), Some(after)) = (self.cx.view.owners.as_ring(), placement.as_ring())
        else {
            return false;
        };
        let stay = |node: &NodeId| pending.members.iter().any(|member| member.node == *node);
        let gains = |copies| {
            let moves = plan(before, after, copies).moves;
            moves.iter().any(|moved| down.contains(&moved.to))
        };
        // At most N/2 members may be down, one fewer than a quorum. Members that went down only recently count too.
        let silent = self.state.down.len() + pending.dead.len();
        down.iter().all(stay)
            && self
                .old_and_new_replication_factors()
                .into_iter()
                .all(|(old, new)| old == new && silent <= old / 2 && !gains(old))
    }

    /// Returns the distinct pairs of a table's replication factor before and after the current topology change.
    fn old_and_new_replication_factors(&self) -> BTreeSet<(usize, usize)> {
        let tables = (0..self.cx.tables.len()).filter_map(|id| {
            let table = self.cx.tables.get(id as u8)?;
            let old = self.cx.view.copies(&[id as u8], table.replication);
            let pending = self.cx.view.topology.coming.as_ref()?;
            let new = pending.copies.get(&(id as u8)).copied();
            Some((old, new.unwrap_or(table.replication)))
        });
        tables.collect()
    }
}
