//! Traces the clockwise walk around the ring that finds a key's replicas, recording why each token was chosen or
//! skipped.

use std::collections::BTreeSet;

use crate::NodeId;
use crate::ring::{Ring, Token};

/// Whether a token visited during the ring walk added a replica to the preference list and, if not, why.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenRole {
    /// The token's node is a replica, at this 1-based position in the preference list.
    Owner(usize),
    /// The token was skipped because the walk had already visited its node.
    SameNode,
    /// The token was skipped because its node's zone already had a replica and other zones were still available.
    SameZone,
}

/// One token visited during the walk around the ring.
#[derive(Clone, Copy, Debug)]
pub(super) struct WalkStep {
    pub token: Token,
    pub node: NodeId,
    pub met: TokenRole,
}

/// The walk around the ring from a key's position to the token of its last replica.
#[derive(Clone, Debug)]
pub(super) struct KeyWalk {
    pub position: Token,
    pub owners: Vec<NodeId>,
    pub steps: Vec<WalkStep>,
}

impl KeyWalk {
    pub(super) fn new(ring: &Ring, key: &[u8], copies: usize) -> Self {
        let position = Token::of_key(key);
        let owners = ring.owners_at(position, copies);
        let mut met: BTreeSet<NodeId> = BTreeSet::new();
        let mut steps = Vec::new();
        let mut missing: BTreeSet<_> = owners.iter().copied().collect();
        for (token, node) in ring.walk(position) {
            if missing.is_empty() {
                break;
            }
            let place = owners.iter().position(|owner| *owner == node);
            let what = match (met.insert(node), place) {
                (false, _) => TokenRole::SameNode,
                (true, Some(index)) => TokenRole::Owner(index + 1),
                (true, None) => TokenRole::SameZone,
            };
            missing.remove(&node);
            steps.push(WalkStep {
                token,
                node,
                met: what,
            });
        }
        Self {
            position,
            owners,
            steps,
        }
    }

    /// Describes how many tokens the walk skipped, and why. Returns an empty string if it skipped none.
    pub(super) fn describe_skipped_tokens(&self) -> String {
        let count = |met: TokenRole| self.steps.iter().filter(|step| step.met == met).count();
        let reasons = [
            (count(TokenRole::SameNode), "on a node already chosen"),
            (count(TokenRole::SameZone), "in a zone already used"),
        ];
        let parts: Vec<String> = reasons
            .iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, why)| format!("{count} {why}"))
            .collect();
        match parts.is_empty() {
            true => String::new(),
            false => format!("virtual nodes skipped: {}", parts.join(", ")),
        }
    }

    /// Formats a preference list with each node's zone, for example `n4 (z1), n1 (z2)`.
    pub(super) fn format_preference_list(
        ring: &dyn crate::ring::Placement,
        owners: &[NodeId],
    ) -> String {
        let named = |node: &NodeId| {
            let member = ring.members().iter().find(|member| member.node == *node);
            match member {
                Some(member) => format!("{node} ({})", member.zone),
                None => node.to_string(),
            }
        };
        owners.iter().map(named).collect::<Vec<_>>().join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Zone;
    use crate::ring::Member;

    #[test]
    fn a_ring_walk_finds_every_replica_and_explains_skipped_vnodes() {
        let member = |id: u32| Member {
            node: NodeId(id),
            zone: Zone(1 + id % 2),
            weight: 1,
        };
        let ring = Ring::new((1..=6).map(member).collect(), 8, 7).unwrap();
        let mut reasons = BTreeSet::new();
        for key in 0..50_u8 {
            let walk = KeyWalk::new(&ring, &[key], 3);
            let mut found: Vec<(usize, NodeId)> = Vec::new();
            for step in &walk.steps {
                match step.met {
                    TokenRole::Owner(place) => found.push((place, step.node)),
                    other => drop(reasons.insert(format!("{other:?}"))),
                }
            }
            found.sort_unstable();
            let expected: Vec<_> = walk.owners.iter().copied().enumerate().collect();
            assert_eq!(found.len(), expected.len());
            for ((place, node), (index, owner)) in found.into_iter().zip(expected) {
                assert_eq!((place, node), (index + 1, owner));
            }
        }
        assert_eq!(
            reasons.len(),
            2,
            "both reasons come up in 50 keys: {reasons:?}"
        );
    }
}
