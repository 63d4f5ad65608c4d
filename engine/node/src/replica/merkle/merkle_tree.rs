//! A standalone Merkle tree over keys and values.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::tree::{FANOUT, Tree, entry_hash, leaf_index};
use crate::base::hash::hash64;

/// A Merkle tree, which two replicas compare to find the keys that differ (Merkle 1987; Dynamo 2007, section 4.7). It
/// has one root, 32 branches and 1,024 leaves, like the trees that a node keeps for each replica group.
///
/// ```
/// use kvorum::node::MerkleTree;
///
/// let (mut mine, mut theirs) = (MerkleTree::default(), MerkleTree::default());
/// for number in 0..10_000_u32 {
///     mine.put(&number.to_be_bytes(), b"milk");
///     theirs.put(&number.to_be_bytes(), if number == 7 { b"eggs" } else { b"milk" });
/// }
/// let (keys, hashes) = mine.differing(&theirs);
/// assert!(keys.contains(&7_u32.to_be_bytes().to_vec().into()));
/// assert!(keys.len() < 40 && hashes == 1 + 32 + 32);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MerkleTree {
    tree: Tree,
    /// The hash that each key currently contributes to the tree.
    words: BTreeMap<Bytes, u64>,
}

impl MerkleTree {
    /// Inserts a key or replaces its value, and updates the tree's hashes.
    pub fn put(&mut self, key: &[u8], value: &[u8]) {
        let word = entry_hash(key, hash64(value));
        let before = self.words.insert(Bytes::copy_from_slice(key), word);
        if let Some(before) = before {
            self.tree.xor_into_leaf(leaf_index(key), before);
        }
        self.tree.xor_into_leaf(leaf_index(key), word);
    }

    /// Removes a key from the tree. Returns `false` if the key was not present.
    pub fn remove(&mut self, key: &[u8]) -> bool {
        let before = self.words.remove(key);
        if let Some(before) = before {
            self.tree.xor_into_leaf(leaf_index(key), before);
        }
        before.is_some()
    }

    /// Returns the root hash. Trees with the same keys and values have the same root.
    #[must_use]
    pub fn root(&self) -> u64 {
        self.tree.root()
    }

    /// Returns the number of keys in the tree.
    #[must_use]
    pub fn len(&self) -> usize {
        self.words.len()
    }

    /// Returns whether the tree contains no keys.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    /// Compares two trees from the root down. Returns the keys of either tree that fall in differing leaves, which are
    /// the only keys that need individual comparison, and the number of `other`'s hashes that were examined.
    #[must_use]
    pub fn differing(&self, other: &Self) -> (Vec<Bytes>, usize) {
        if self.root() == other.root() {
            return (Vec::new(), 1);
        }
        let (mine, theirs) = (self.tree.branches(), other.tree.branches());
        let branches = (0..FANOUT).filter(|branch| mine[*branch] != theirs[*branch]);
        let (mut leaves, mut hashes) = (vec![false; FANOUT * FANOUT], 1 + FANOUT);
        for branch in branches {
            hashes += FANOUT;
            let (mine, theirs) = (
                self.tree.leaf_hashes(branch),
                other.tree.leaf_hashes(branch),
            );
            for leaf in (0..FANOUT).filter(|leaf| mine[*leaf] != theirs[*leaf]) {
                leaves[branch * FANOUT + leaf] = true;
            }
        }
        let mut keys: Vec<Bytes> = self
            .words
            .keys()
            .chain(other.words.keys())
            .cloned()
            .collect();
        keys.retain(|key| leaves[usize::from(leaf_index(key))]);
        keys.sort_unstable();
        keys.dedup();
        (keys, hashes)
    }
}
