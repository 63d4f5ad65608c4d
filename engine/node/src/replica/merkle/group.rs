//! Replica groups: the sets of nodes that replicate the same keys.

use core::fmt;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::NodeId;
use crate::replica::keyspace::Keyspace;

/// A replica group: the set of nodes that replicate a key, sorted by node id. Cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct OwnerGroup(Arc<[NodeId]>);

impl OwnerGroup {
    /// Creates a replica group from nodes in any order, removing duplicates.
    #[must_use]
    pub fn new(mut owners: Vec<NodeId>) -> Self {
        owners.sort_unstable();
        owners.dedup();
        Self(owners.into())
    }

    /// Returns the group's nodes, sorted by id.
    #[must_use]
    pub fn nodes(&self) -> &[NodeId] {
        &self.0
    }

    /// Returns whether `node` belongs to this replica group.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        self.0.contains(&node)
    }
}

impl fmt::Display for OwnerGroup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, node) in self.0.iter().enumerate() {
            write!(f, "{}{node}", if index == 0 { "" } else { "+" })?;
        }
        Ok(())
    }
}

const UNKNOWN: u32 = u32::MAX;

/// Maps keys to replica groups. For ring placement it caches the group of each ring segment, so a lookup costs a binary
/// search of the tokens instead of a walk around the ring.
#[derive(Debug, Default)]
pub(super) struct Groups {
    groups: Vec<OwnerGroup>,
    numbers: BTreeMap<OwnerGroup, u32>,
    /// The cached group index for each ring segment, keyed by replication factor.
    segments: BTreeMap<usize, Vec<u32>>,
}

impl Groups {
    /// Returns the index of the key's replica group. Indexes are assigned from 0 in the order in which groups are first
    /// seen.
    pub(super) fn group_index(&mut self, keys: &Keyspace, key: &[u8]) -> usize {
        let Some((ring, segment)) = keys.ring_segment(key) else {
            return self.find_or_add_group(keys, key) as usize;
        };
        let copies = keys.copies(key);
        let known = self
            .segments
            .entry(copies)
            .or_insert_with(|| vec![UNKNOWN; ring.tokens().len()])[segment];
        if known != UNKNOWN {
            return known as usize;
        }
        let number = self.find_or_add_group(keys, key);
        if let Some(segments) = self.segments.get_mut(&copies) {
            segments[segment] = number;
        }
        number as usize
    }

    fn find_or_add_group(&mut self, keys: &Keyspace, key: &[u8]) -> u32 {
        let group = OwnerGroup::new(keys.owners(key));
        if let Some(number) = self.numbers.get(&group) {
            return *number;
        }
        let number = self.groups.len() as u32;
        self.groups.push(group.clone());
        self.numbers.insert(group, number);
        number
    }

    pub(super) fn group(&self, number: usize) -> &OwnerGroup {
        &self.groups[number]
    }

    pub(super) fn index_of_group(&self, group: &OwnerGroup) -> Option<usize> {
        self.numbers.get(group).map(|number| *number as usize)
    }

    /// Returns the replica groups that sort after `after`, in order, with their indexes.
    pub(super) fn groups_after(
        &self,
        after: Option<&OwnerGroup>,
    ) -> impl Iterator<Item = (&OwnerGroup, usize)> {
        use core::ops::Bound;
        let from = after.map_or(Bound::Unbounded, Bound::Excluded);
        let range = self
            .numbers
            .range::<OwnerGroup, _>((from, Bound::Unbounded));
        range.map(|(group, number)| (group, *number as usize))
    }
}
