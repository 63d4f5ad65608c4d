//! Computes the fraction of a ring that each node owns.

use std::collections::BTreeMap;

use super::allocate::fair_replica_fractions;
use super::sweep::ZoneRule;
use super::{Placement, Ring};
use crate::NodeId;

impl Ring {
    /// Returns the fraction of the ring (0 to 1) for which `node` is the primary replica, or 0 if it is not a member.
    #[must_use]
    pub fn share(&self, node: NodeId) -> f64 {
        self.shares().get(&node).copied().unwrap_or_default()
    }

    /// Returns every member's [`share`](Self::share) of the ring. The shares sum to 1.
    #[must_use]
    pub fn shares(&self) -> BTreeMap<NodeId, f64> {
        self.copy_shares(1)
    }

    /// Returns each member's exact fraction of all replicas for the replication factor `copies`. The fractions sum
    /// to 1.
    #[must_use]
    pub fn copy_shares(&self, copies: usize) -> BTreeMap<NodeId, f64> {
        let members = Placement::members(self).iter();
        let mut held: BTreeMap<_, u128> = members.map(|member| (member.node, 0)).collect();
        let mut all = 0;
        let tokens = self.tokens();
        let mut start = tokens[tokens.len() - 1].0;
        for (index, (end, _)) in tokens.iter().enumerate() {
            // If two tokens have the same position, the second one owns an empty range, so skip it.
            if start != *end || index == 0 {
                for node in self.replicas_at_position(*end, copies.max(1)) {
                    *held.entry(node).or_insert(0) += start.positions_to(*end);
                    all += start.positions_to(*end);
                }
            }
            start = *end;
        }
        let share = |(node, held)| (node, held as f64 / all as f64);
        held.into_iter().map(share).collect()
    }

    /// Returns each member's ideal fraction of all replicas. The fractions sum to 1 and are proportional to weight,
    /// subject to the zone constraints and to a node holding at most one replica of a key.
    #[must_use]
    pub fn fair_shares(&self, copies: usize) -> BTreeMap<NodeId, f64> {
        let members = Placement::members(self);
        let copies = copies.clamp(1, members.len());
        let fair = fair_replica_fractions(
            &self.members,
            &ZoneRule::from_members(&self.members),
            copies,
        );
        let nodes = members.iter().map(|member| member.node);
        nodes
            .zip(fair.into_iter().map(|fair| fair / copies as f64))
            .collect()
    }
}
