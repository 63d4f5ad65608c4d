//! The Merkle trees over a replica's keys (Merkle 1987; Dynamo 2007, section 4.7), with one tree per replica group.
//!
//! ```text
//!  a key changes: old digest, new digest --> its group's tree: one XOR each into leaf, branch and root
//!
//!                    root                 for group n1+n2+n4: all keys that these three nodes replicate
//!            /        |        \
//!        branch 0    ...    branch 31     the XOR of its leaves
//!        /  |  \            /  |  \
//!      leaf 0 ...         ... leaf 1023   the XOR of hash(key, cell digest) over its keys
//! ```
//!
//! Two nodes compare the trees of the groups that both belong to. Equal roots mean equal keys and cells. Invariant: the
//! trees always equal the trees that a full scan of the store would build. They exist only in memory and are rebuilt at
//! startup.
//!
//! Updating a key costs four hashes of the key and a search of the ring's tokens, which is a small fraction of the cost
//! of a write. A tree takes at most 8.5 KiB.

mod difference;
mod group;
mod merkle_tree;
mod tree;

use std::collections::BTreeMap;
use std::sync::Arc;

use super::keyspace::Keyspace;
use super::op::TreeResult;
use crate::NodeId;
use group::Groups;
use tree::{Tree, entry_hash};

pub use difference::{DiffRows, PlaceByPlace};
pub use group::OwnerGroup;
pub use merkle_tree::MerkleTree;
#[cfg(test)]
pub use tree::LEAVES;
pub use tree::{FANOUT, LeafSet, TreeRow, leaf_index};

/// A set of Merkle tree leaves for each of several replica groups. Cheap to clone.
pub type Leaves = Arc<[(OwnerGroup, LeafSet)]>;

/// A node's in-memory Merkle trees, one for each replica group that the node belongs to.
#[derive(Debug)]
pub struct MerkleTrees {
    here: NodeId,
    groups: Groups,
    /// The trees, indexed by replica group. A group that excludes this node has no tree, because no peer compares that
    /// group with this node.
    trees: Vec<Option<Tree>>,
}

impl MerkleTrees {
    pub(super) fn new(here: NodeId) -> Self {
        Self {
            here,
            groups: Groups::default(),
            trees: Vec::new(),
        }
    }

    /// Updates the key's Merkle tree after its cell's digest changed from `old` to `new`. `None` means that the key is
    /// absent.
    pub(super) fn apply_digest_change(
        &mut self,
        keys: &Keyspace,
        key: &[u8],
        old: Option<u64>,
        new: Option<u64>,
    ) {
        if old == new {
            return;
        }
        let number = self.groups.group_index(keys, key);
        if number >= self.trees.len() {
            self.trees.resize(number + 1, None);
        }
        let (here, group) = (self.here, self.groups.group(number));
        let tree = match &mut self.trees[number] {
            Some(tree) => tree,
            none if group.contains(here) => none.insert(Tree::default()),
            None => return,
        };
        let word = |digest: Option<u64>| digest.map_or(0, |digest| entry_hash(key, digest));
        tree.xor_into_leaf(leaf_index(key), word(old) ^ word(new));
    }

    pub(super) fn local_node(&self) -> NodeId {
        self.here
    }

    /// Returns the index of the key's replica group.
    pub(super) fn group_index(&mut self, keys: &Keyspace, key: &[u8]) -> usize {
        self.groups.group_index(keys, key)
    }

    /// Returns `leaves` keyed by replica group index, omitting the groups in which this node has never seen a key.
    pub(super) fn leaves_by_group_index(&self, leaves: &Leaves) -> BTreeMap<usize, LeafSet> {
        let known = leaves.iter().filter_map(|(group, set)| {
            let number = self.groups.index_of_group(group)?;
            Some((number, *set))
        });
        known.collect()
    }

    /// Returns the nonzero root hash of each replica group that this node belongs to. Two replicas with the same cells
    /// have the same roots, regardless of write order.
    #[must_use]
    pub fn roots(&self) -> BTreeMap<OwnerGroup, u64> {
        let all = self.groups.groups_after(None);
        all.filter(|(group, _)| group.contains(self.here))
            .map(|(group, number)| (group.clone(), self.root_hash(number)))
            .filter(|(_, root)| *root != 0)
            .collect()
    }

    fn tree_at_index(&self, number: usize) -> Option<&Tree> {
        self.trees.get(number)?.as_ref()
    }

    fn root_hash(&self, number: usize) -> u64 {
        self.tree_at_index(number).map_or(0, Tree::root)
    }

    fn tree_for_group(&self, group: &OwnerGroup) -> Option<&Tree> {
        self.tree_at_index(self.groups.index_of_group(group)?)
    }

    fn shared_groups_after(
        &self,
        peer: NodeId,
        after: Option<&OwnerGroup>,
    ) -> impl Iterator<Item = (&OwnerGroup, usize)> {
        let groups = self.groups.groups_after(after);
        groups.filter(move |(group, _)| group.contains(self.here) && group.contains(peer))
    }

    /// Returns the root hashes of the replica groups shared with `peer`. Implements
    /// [`TreeOp::Roots`](crate::node::TreeOp::Roots).
    pub(super) fn shared_roots(
        &self,
        peer: NodeId,
        after: Option<&OwnerGroup>,
        groups_max: usize,
    ) -> TreeResult {
        let mut roots: Vec<_> = self
            .shared_groups_after(peer, after)
            .map(|(group, number)| (group.clone(), self.root_hash(number)))
            .take(groups_max.max(1) + 1)
            .collect();
        let mut upto = None;
        if roots.len() > groups_max.max(1) {
            roots.pop();
            upto = roots.last().map(|(group, _)| group.clone());
        }
        TreeResult::Roots { roots, upto }
    }

    /// Returns the branch hashes of the trees whose roots differ from `theirs`. Implements
    /// [`TreeOp::Branches`](crate::node::TreeOp::Branches).
    pub(super) fn diff_roots(
        &self,
        peer: NodeId,
        span: (Option<OwnerGroup>, Option<OwnerGroup>),
        theirs: Vec<(OwnerGroup, u64)>,
        groups_max: usize,
    ) -> TreeResult {
        let (after, upto) = span;
        let within = |group: &OwnerGroup| {
            after.as_ref().is_none_or(|after| group > after)
                && upto.as_ref().is_none_or(|upto| group <= upto)
        };
        let shared = |group: &OwnerGroup| group.contains(self.here) && group.contains(peer);
        let named = theirs.into_iter().filter(|(group, _)| shared(group));
        let mut roots: BTreeMap<OwnerGroup, u64> =
            named.filter(|(group, _)| within(group)).collect();
        for (group, _) in self.shared_groups_after(peer, after.as_ref()) {
            if within(group) {
                roots.entry(group.clone()).or_insert(0);
            }
        }
        let mut branches = Vec::new();
        for (group, theirs) in roots {
            let tree = self.tree_for_group(&group);
            if tree.map_or(0, Tree::root) == theirs {
                continue;
            }
            if branches.len() == groups_max.max(1) {
                let upto = branches
                    .last()
                    .map(|(group, _): &(OwnerGroup, TreeRow)| group.clone());
                return TreeResult::Branches { branches, upto };
            }
            branches.push((group, tree.map_or([0; FANOUT], Tree::branches)));
        }
        TreeResult::Branches { branches, upto }
    }

    /// Returns the leaf hashes of the branches that differ from `theirs`. Implements
    /// [`TreeOp::Leaves`](crate::node::TreeOp::Leaves).
    pub(super) fn diff_branches(
        &self,
        theirs: Vec<(OwnerGroup, TreeRow)>,
        rows_max: usize,
        diff: &mut dyn DiffRows,
    ) -> TreeResult {
        let mut leaves = Vec::new();
        let mut last: Option<OwnerGroup> = None;
        for (group, theirs) in theirs {
            let tree = self.tree_for_group(&group);
            let ours = tree.map_or([0; FANOUT], Tree::branches);
            let differing = differing_indexes(diff, &ours, &theirs);
            if last.is_some() && leaves.len() + differing.len() > rows_max {
                return TreeResult::Leaves { leaves, upto: last };
            }
            leaves.extend(differing.into_iter().map(|branch| {
                let row = tree.map_or([0; FANOUT], |tree| tree.leaf_hashes(branch));
                (group.clone(), branch as u8, row)
            }));
            last = Some(group);
        }
        TreeResult::Leaves { leaves, upto: None }
    }

    /// Returns the leaves whose hashes differ from `theirs`. Implements
    /// [`TreeOp::Differing`](crate::node::TreeOp::Differing).
    pub(super) fn differing_leaves(
        &self,
        theirs: Vec<(OwnerGroup, u8, TreeRow)>,
        diff: &mut dyn DiffRows,
    ) -> Leaves {
        let mut sets: BTreeMap<OwnerGroup, LeafSet> = BTreeMap::new();
        for (group, branch, theirs) in theirs {
            let branch = usize::from(branch);
            if branch >= FANOUT {
                continue;
            }
            let tree = self.tree_for_group(&group);
            let ours = tree.map_or([0; FANOUT], |tree| tree.leaf_hashes(branch));
            for place in differing_indexes(diff, &ours, &theirs) {
                let set = sets.entry(group.clone()).or_default();
                set.insert((branch * FANOUT + place) as u16);
            }
        }
        sets.into_iter().collect()
    }
}

/// Returns the indexes at which two rows of hashes differ. Drops out-of-range indexes, because `diff` may be a custom
/// implementation.
fn differing_indexes(diff: &mut dyn DiffRows, mine: &TreeRow, theirs: &TreeRow) -> Vec<usize> {
    let mut places = diff.differing(mine, theirs);
    places.retain(|place| *place < FANOUT);
    places
}

impl PartialEq for MerkleTrees {
    /// Compares all hashes of both sets of trees. Empty trees and rows count as equal to ones that were never
    /// allocated.
    fn eq(&self, other: &Self) -> bool {
        let words = |side: &Self| -> BTreeMap<OwnerGroup, Vec<u64>> {
            let trees = side
                .groups
                .groups_after(None)
                .filter_map(|(group, number)| {
                    let tree = side.tree_at_index(number)?;
                    let mut words = vec![tree.root()];
                    words.extend(tree.branches());
                    (0..FANOUT).for_each(|branch| words.extend(tree.leaf_hashes(branch)));
                    let some = words.iter().any(|word| *word != 0);
                    some.then(|| (group.clone(), words))
                });
            trees.collect::<BTreeMap<_, _>>()
        };
        self.here == other.here && words(self) == words(other)
    }
}
