//! A single Merkle tree with one root, 32 branches and 1,024 leaves.

use crate::base::hash::{hash64, hash64_with};

/// The number of children of each inner node of a Merkle tree.
pub const FANOUT: usize = 32;

/// The number of leaves in a Merkle tree.
pub const LEAVES: usize = FANOUT * FANOUT;

/// The hashes of one Merkle tree node's children: a root's branches or a branch's leaves.
pub type TreeRow = [u64; FANOUT];

/// The multiplier for Fibonacci hashing: an odd number close to 2^64 divided by the golden ratio (Knuth, volume 3,
/// section 6.4).
const SPREAD: u64 = 0x9e37_79b9_7f4a_7c15;

/// Returns the index of the Merkle tree leaf that a key belongs to. The ring partitions keys by the top bits of their
/// hash, so using those bits directly would crowd a replica group's keys into a few leaves. The multiplication mixes
/// the low bits into the top bits.
#[must_use]
pub fn leaf_index(key: &[u8]) -> u16 {
    let mixed = hash64(key).wrapping_mul(SPREAD);
    (mixed >> (u64::BITS - LEAVES.trailing_zeros())) as u16
}

/// Returns the hash that a key with this cell digest contributes, by XOR, to its leaf, its branch and the root.
#[must_use]
pub fn entry_hash(key: &[u8], digest: u64) -> u64 {
    hash64_with(digest, key)
}

/// A Merkle tree in which each node's hash is the XOR of the hashes of all keys below it. Changing a key updates three
/// hashes, and the result doesn't depend on insertion order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tree {
    root: u64,
    branches: TreeRow,
    /// The leaf hashes of each branch. A row is allocated when its first key is added, which keeps sparse trees small.
    leaves: [Option<Box<TreeRow>>; FANOUT],
}

impl Default for Tree {
    fn default() -> Self {
        Self {
            root: 0,
            branches: [0; FANOUT],
            leaves: [const { None }; FANOUT],
        }
    }
}

impl Tree {
    /// XORs `word` into a leaf, its branch and the root. This adds the hash if it is absent and removes it if it is
    /// present.
    pub(super) fn xor_into_leaf(&mut self, leaf: u16, word: u64) {
        let (branch, place) = (usize::from(leaf) / FANOUT, usize::from(leaf) % FANOUT);
        self.root ^= word;
        self.branches[branch] ^= word;
        self.leaves[branch].get_or_insert_with(|| Box::new([0; FANOUT]))[place] ^= word;
    }

    pub(super) fn root(&self) -> u64 {
        self.root
    }

    pub(super) fn branches(&self) -> TreeRow {
        self.branches
    }

    pub(super) fn leaf_hashes(&self, branch: usize) -> TreeRow {
        self.leaves[branch].as_deref().copied().unwrap_or_default()
    }
}

/// A bit set of the leaves of one Merkle tree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LeafSet(pub(crate) [u32; FANOUT]);

impl LeafSet {
    /// Adds a leaf to the set. An out-of-range index is ignored.
    pub fn insert(&mut self, leaf: u16) {
        if let Some(row) = self.0.get_mut(usize::from(leaf) / FANOUT) {
            *row |= 1 << (usize::from(leaf) % FANOUT);
        }
    }

    /// Adds all leaves of `other` to this set.
    pub fn union_with(&mut self, other: &Self) {
        for (mine, theirs) in self.0.iter_mut().zip(other.0) {
            *mine |= theirs;
        }
    }

    /// Returns whether the set contains `leaf`.
    #[must_use]
    pub fn contains(&self, leaf: u16) -> bool {
        let row = self.0.get(usize::from(leaf) / FANOUT);
        row.is_some_and(|row| row & (1 << (usize::from(leaf) % FANOUT)) != 0)
    }

    /// Returns whether the set contains no leaves.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0 == [0; FANOUT]
    }

    /// Returns the number of leaves in the set.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.iter().map(|row| row.count_ones() as usize).sum()
    }
}
