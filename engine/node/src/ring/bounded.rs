//! Consistent hashing with bounded loads: Mirrokni, Thorup and Zadimoghaddam 2018, sections 1 and 2.

use std::collections::{BTreeMap, BTreeSet};

use super::{Member, Placement, Ring, Token};
use crate::base::limits::BOUNDED_KEYS_MAX;
use crate::{Error, NodeId, Result};

/// Consistent hashing with a cap on the number of keys per node. If a key's node is full, the key goes to the next node
/// on the ring that has spare capacity.
///
/// A node's capacity is its weighted share of all keys times 1 + ε, rounded up. A key's location depends on all the
/// other keys, so this type is not a [`Placement`]. It is a stateful table of keys, like the one in a load balancer. It
/// maintains two invariants:
///
/// - No node has more keys than its capacity.
/// - Every node between a key's ring position and its assigned node is full, so a lookup can walk past full nodes.
///
/// Adding or removing a key changes the capacities and may move a few other keys. The paper bounds the expected number
/// at O(1/ε²).
///
/// ```
/// use kvorum::ring::{BoundedLoads, Member, Ring};
/// use kvorum::{NodeId, Zone};
///
/// let members = (1..=5).map(|id| Member { node: NodeId(id), zone: Zone(1), weight: 1 }).collect();
/// let mut loads = BoundedLoads::new(Ring::new(members, 1, 7)?, 25)?;
/// for key in 0..1_000_u32 {
///     loads.insert(&key.to_le_bytes())?;
/// }
/// assert_eq!(loads.capacity(NodeId(1)), 250, "1.25 means of 200 keys");
/// assert!(loads.loads().values().all(|load| *load <= 250));
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Clone, Debug)]
pub struct BoundedLoads {
    ring: Ring,
    slack_percent: u32,
    placed: BTreeMap<Vec<u8>, NodeId>,
    nodes: BTreeMap<NodeId, NodeKeys>,
}

/// The keys that one node holds, and those that overflowed past it.
#[derive(Clone, Debug, Default)]
struct NodeKeys {
    held: BTreeSet<Vec<u8>>,
    /// The keys that skipped this node because it was full, and are held by a later node on the ring.
    passed_on: BTreeSet<Vec<u8>>,
}

impl BoundedLoads {
    /// Creates an empty table over the nodes of `ring`. `slack_percent` is ε as a percentage, typically 25.
    ///
    /// # Errors
    /// Returns `InvalidArgument` if `slack_percent` is 0 or greater than 1,000.
    pub fn new(ring: Ring, slack_percent: u32) -> Result<Self> {
        if !(1..=1_000).contains(&slack_percent) {
            return Err(Error::invalid(format!(
                "a slack of {slack_percent}% is out of range: use 1% to 1000% (25% is typical)"
            )));
        }
        let nodes = ring
            .members()
            .iter()
            .map(|member| (member.node, NodeKeys::default()));
        Ok(Self {
            nodes: nodes.collect(),
            ring,
            slack_percent,
            placed: BTreeMap::new(),
        })
    }

    /// Returns the underlying hash ring.
    #[must_use]
    pub fn ring(&self) -> &Ring {
        &self.ring
    }

    /// Returns the number of keys that have been placed.
    #[must_use]
    pub fn keys(&self) -> u64 {
        self.placed.len() as u64
    }

    /// Returns the maximum number of keys that `node` may currently hold, or 0 if it is not a member.
    #[must_use]
    pub fn capacity(&self, node: NodeId) -> u64 {
        let members = self.ring.members();
        let weight: u64 = members.iter().map(|member| u64::from(member.weight)).sum();
        let own = members.iter().find(|member| member.node == node);
        let own = own.map_or(0, |member| u64::from(member.weight));
        (self.keys() * own * u64::from(100 + self.slack_percent)).div_ceil(100 * weight)
    }

    /// Returns the number of keys on each node.
    #[must_use]
    pub fn loads(&self) -> BTreeMap<NodeId, u64> {
        let nodes = self.nodes.iter();
        nodes
            .map(|(node, keys)| (*node, keys.held.len() as u64))
            .collect()
    }

    /// Returns the node that holds `key`, or `None` if the key has not been placed.
    #[must_use]
    pub fn node_of(&self, key: &[u8]) -> Option<NodeId> {
        self.placed.get(key).copied()
    }

    /// Returns the node that `key` would be assigned to now: the first node clockwise from it with spare capacity.
    #[must_use]
    pub fn candidate(&self, key: &[u8]) -> NodeId {
        let position = Token::of_key(key);
        let has_room = |node: &NodeId| self.is_below_capacity(*node);
        // Try the ring's precomputed preference list first, because one of those nodes almost always has capacity.
        let first = self.ring.preference(key, 5).into_iter().find(has_room);
        first.unwrap_or_else(|| {
            let mut walk = self.ring.walk(position).map(|(_, node)| node);
            walk.find(has_room)
                .expect("total node capacity must exceed the number of keys")
        })
    }

    fn is_below_capacity(&self, node: NodeId) -> bool {
        (self.nodes[&node].held.len() as u64) < self.capacity(node)
    }

    /// Places `key` if it is not already placed, and returns the number of other keys that moved.
    ///
    /// # Errors
    /// Returns `Overloaded` if the table already holds [`BOUNDED_KEYS_MAX`] keys.
    pub fn insert(&mut self, key: &[u8]) -> Result<u64> {
        if self.placed.contains_key(key) {
            return Ok(0);
        }
        if self.placed.len() >= BOUNDED_KEYS_MAX {
            return Err(Error::Overloaded {
                detail: format!("the limit of {BOUNDED_KEYS_MAX} placed keys is reached"),
            });
        }
        // Record the key with a placeholder node so that it counts toward the capacities. `assign_key` then assigns the real
        // node.
        let first = self.ring.owners(key, 1)[0];
        self.placed.insert(key.to_vec(), first);
        self.assign_key(key, self.candidate(key));
        let mut moved = BTreeMap::new();
        self.rebalance(&mut moved);
        moved.remove(key);
        Ok(self.count_moved_keys(&moved))
    }

    /// Removes `key`, and returns the number of other keys that moved.
    pub fn remove(&mut self, key: &[u8]) -> u64 {
        let Some(node) = self.placed.remove(key) else {
            return 0;
        };
        self.unassign_key(key, node);
        let mut moved = BTreeMap::new();
        self.rebalance(&mut moved);
        self.count_moved_keys(&moved)
    }

    /// Adds a node, and returns the number of keys that moved. Every node's capacity shrinks, so some keys also move
    /// between existing nodes.
    ///
    /// # Errors
    /// Returns the same errors as [`Ring::with`].
    pub fn join(&mut self, member: Member) -> Result<u64> {
        self.ring = self.ring.with(member)?;
        self.nodes.insert(member.node, NodeKeys::default());
        for (key, node) in &self.placed {
            let walk = self.ring.walk(Token::of_key(key)).map(|(_, node)| node);
            let met = walk
                .take_while(|met| met != node)
                .any(|met| met == member.node);
            if met {
                let joiner = self
                    .nodes
                    .get_mut(&member.node)
                    .expect("the joining node must have a key set");
                joiner.passed_on.insert(key.clone());
            }
        }
        let mut moved = BTreeMap::new();
        self.rebalance(&mut moved);
        Ok(self.count_moved_keys(&moved))
    }

    /// Removes a node, and returns the number of keys that moved. Every remaining node's capacity grows, so keys that
    /// had overflowed may move back.
    ///
    /// # Errors
    /// Returns the same errors as [`Ring::without`].
    pub fn leave(&mut self, node: NodeId) -> Result<u64> {
        self.ring = self.ring.without(node)?;
        let keys = self
            .nodes
            .remove(&node)
            .expect("the leaving node must have a key set");
        let mut moved = BTreeMap::new();
        for key in keys.held {
            for other in self.nodes.values_mut() {
                other.passed_on.remove(&key);
            }
            self.assign_key(&key, self.candidate(&key));
            moved.insert(key, node);
        }
        self.rebalance(&mut moved);
        Ok(self.count_moved_keys(&moved))
    }

    /// Restores the invariants by moving keys off overfull nodes and back to earlier nodes that now have capacity.
    /// Records each moved key's original node in `moved`.
    fn rebalance(&mut self, moved: &mut BTreeMap<Vec<u8>, NodeId>) {
        let capacities: BTreeMap<NodeId, usize> = self
            .nodes
            .keys()
            .map(|node| (*node, self.capacity(*node) as usize))
            .collect();
        for (node, capacity) in &capacities {
            while self.nodes[node].held.len() > *capacity {
                let last = self.nodes[node]
                    .held
                    .last()
                    .cloned()
                    .expect("a node that is over capacity must hold at least one key");
                self.unassign_key(&last, *node);
                self.assign_key(&last, self.candidate(&last));
                moved.entry(last).or_insert(*node);
            }
        }
        let mut open: BTreeSet<NodeId> = capacities.keys().copied().collect();
        while let Some(node) = open.pop_first() {
            while self.nodes[&node].held.len() < capacities[&node] {
                let Some(key) = self.nodes[&node].passed_on.first().cloned() else {
                    break;
                };
                let from = self.placed[&key];
                self.unassign_key(&key, from);
                self.assign_key(&key, node);
                moved.entry(key).or_insert(from);
                open.insert(from);
            }
        }
    }

    /// Returns how many keys in `moved` ended up on a node other than their original one.
    fn count_moved_keys(&self, moved: &BTreeMap<Vec<u8>, NodeId>) -> u64 {
        let elsewhere = moved
            .iter()
            .filter(|(key, node)| self.placed.get(*key) != Some(*node));
        elsewhere.count() as u64
    }

    /// Assigns `key` to `node`, and records it in the `passed_on` set of every node that it skips.
    fn assign_key(&mut self, key: &[u8], node: NodeId) {
        let walk = self.ring.walk(Token::of_key(key)).map(|(_, met)| met);
        for met in walk.take_while(|met| *met != node) {
            let keys = self
                .nodes
                .get_mut(&met)
                .expect("a ring walk must visit only members");
            keys.passed_on.insert(key.to_vec());
        }
        let keys = self
            .nodes
            .get_mut(&node)
            .expect("a key must be assigned to a ring member");
        keys.held.insert(key.to_vec());
        self.placed.insert(key.to_vec(), node);
    }

    /// Removes `key` from `node` and from the `passed_on` set of every node that it skipped.
    fn unassign_key(&mut self, key: &[u8], node: NodeId) {
        let keys = self
            .nodes
            .get_mut(&node)
            .expect("the node that holds a key must be a ring member");
        keys.held.remove(key);
        let walk = self.ring.walk(Token::of_key(key)).map(|(_, met)| met);
        for met in walk.take_while(|met| *met != node) {
            let keys = self
                .nodes
                .get_mut(&met)
                .expect("a ring walk must visit only members");
            keys.passed_on.remove(key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Zone;

    fn member(node: u32, weight: u32) -> Member {
        Member {
            node: NodeId(node),
            zone: Zone(1),
            weight,
        }
    }

    fn loads(nodes: u32, tokens: u32, seed: u64) -> BoundedLoads {
        let members = (1..=nodes).map(|id| member(id, 1 + id % 2)).collect();
        BoundedLoads::new(Ring::new(members, tokens, seed).unwrap(), 25).unwrap()
    }

    /// Asserts the invariants of `BoundedLoads` for every node and every key.
    fn check(loads: &BoundedLoads) {
        for (node, load) in loads.loads() {
            assert!(load <= loads.capacity(node), "{node} has {load} keys");
        }
        assert_eq!(loads.loads().values().sum::<u64>(), loads.keys());
        for (key, node) in &loads.placed {
            assert!(loads.nodes[node].held.contains(key));
            let walk = loads.ring.walk(Token::of_key(key)).map(|(_, met)| met);
            let before: BTreeSet<NodeId> = walk.take_while(|met| met != node).collect();
            for met in &before {
                assert!(
                    !loads.is_below_capacity(*met),
                    "{met} has room for a key on {node}"
                );
            }
            for (other, keys) in &loads.nodes {
                assert_eq!(keys.passed_on.contains(key), before.contains(other));
            }
        }
    }

    #[test]
    fn no_node_exceeds_its_capacity_and_keys_skip_only_full_nodes() {
        for seed in 1..=5 {
            let mut loads = loads(6, 2, seed);
            for key in 0..400_u32 {
                loads.insert(&key.to_le_bytes()).unwrap();
                if key % 40 == 0 {
                    check(&loads);
                }
            }
            loads.join(member(9, 1)).unwrap();
            check(&loads);
            loads.leave(NodeId(2)).unwrap();
            check(&loads);
            for key in (0..400_u32).step_by(3) {
                loads.remove(&key.to_le_bytes());
            }
            check(&loads);
        }
    }

    #[test]
    fn the_reported_move_count_matches_the_reassigned_keys() {
        let mut loads = loads(6, 2, 7);
        for key in 0..300_u32 {
            let before = loads.placed.clone();
            let moved = loads.insert(&key.to_le_bytes()).unwrap();
            let elsewhere = before
                .iter()
                .filter(|(key, node)| loads.placed[*key] != **node);
            assert_eq!(elsewhere.count() as u64, moved, "key {key}");
        }
        let before = loads.placed.clone();
        let moved = loads.join(member(9, 1)).unwrap();
        let elsewhere = before
            .iter()
            .filter(|(key, node)| loads.placed[*key] != **node);
        assert_eq!(elsewhere.count() as u64, moved);
        assert_eq!(
            loads.insert(&7_u32.to_le_bytes()),
            Ok(0),
            "it is there already"
        );
        assert_eq!(loads.remove(b"a stranger"), 0);
    }

    #[test]
    fn an_out_of_range_capacity_slack_is_rejected() {
        let ring = Ring::new(vec![member(1, 1)], 1, 7).unwrap();
        assert!(BoundedLoads::new(ring.clone(), 0).is_err());
        assert!(BoundedLoads::new(ring, 1_001).is_err());
    }
}
