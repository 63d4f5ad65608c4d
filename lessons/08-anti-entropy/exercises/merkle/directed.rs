//! Directed scenarios for the Merkle tree exercise, with one for each rule of the task.

use kvorum::base::rng::Rng;

use super::{A, B, C, DEPTH_MAX, Items, POSITIONS, VERSION_MAX, diff_step, new_tree_step};
use crate::check::PortabilityTest;
use crate::{Step, Value, call};

fn diff_case(a: &[(u64, u64)], b: &[(u64, u64)], depth: u64) -> Vec<Step> {
    vec![
        new_tree_step(a, depth, A),
        new_tree_step(b, depth, B),
        diff_step(),
    ]
}

fn counted_diff_case(a: &[(u64, u64)], b: &[(u64, u64)], depth: u64) -> Vec<Step> {
    [diff_case(a, b, depth), vec![call!("told").on(B)]].concat()
}

/// Puts an item at the first or the last position of leaves whose neighbors are empty.
pub(super) fn leaf_edges(_: &mut Rng) -> Vec<Step> {
    let width = POSITIONS >> DEPTH_MAX;
    let first = [2, 64, 128, 252].map(|leaf| (leaf * width, 1));
    let last = [0, 31, 191, 255].map(|leaf| (leaf * width + width - 1, 1));
    diff_case(&first, &last, DEPTH_MAX)
}

/// Gives each leaf two different sets of items that one weak hash confuses.
pub(super) fn weak_hash_collisions(_: &mut Rng) -> Vec<Step> {
    const DEPTH: u64 = 4;
    type Leaf<'a> = &'a [(u64, u64)];
    let leaves: [(Leaf<'_>, Leaf<'_>); 13] = [
        // The digits of the position and the version are concatenated. This works only in leaf 0.
        (&[(1, 23)], &[(12, 3)]),
        // The positions and the versions are combined separately.
        (&[(1, 1), (2, 2)], &[(1, 2), (2, 1)]),
        // The positions, or the versions, have the same sum and the same XOR.
        (&[(0, 1), (3, 1)], &[(1, 1), (2, 1)]),
        (&[(1, 1), (2, 6)], &[(1, 2), (2, 5)]),
        // A position is added to its version, or XORed with it.
        (&[(1, 2)], &[(2, 1)]),
        // The hash is 31 * position + version, as in Java's `hashCode`.
        (&[(1, 32)], &[(2, 1)]),
        // The position is left out.
        (&[(1, 1)], &[(2, 1)]),
        // Only the first item, the last item or the highest version counts.
        (&[(1, 9), (2, 1), (3, 9)], &[(1, 9), (2, 2), (3, 9)]),
        // Equal versions cancel out.
        (&[(1, 5), (2, 5)], &[(1, 6), (2, 6)]),
        // The version is truncated, or overlaps the position when both are packed into one number.
        (&[(1, 1)], &[(1, 1 + (1 << 30))]),
        (&[(0, 1 + (1 << 16))], &[(1, 1)]),
        (&[(1, VERSION_MAX)], &[(1, VERSION_MAX - 1)]),
        // An item is confused with an empty leaf.
        (&[], &[(0, 1)]),
    ];
    let (mut a, mut b) = (Items::new(), Items::new());
    for (leaf, (here, there)) in (0..).zip(leaves) {
        let first = leaf * (POSITIONS >> DEPTH);
        let placed = |(offset, version): &(u64, u64)| (first + offset, *version);
        a.extend(here.iter().map(placed));
        b.extend(there.iter().map(placed));
    }
    diff_case(&a, &b, DEPTH)
}

/// Makes the same change in two sibling leaves, or swaps their contents, which a symmetric parent hash can miss.
pub(super) fn mirrored_children(_: &mut Rng) -> Vec<Step> {
    let width = POSITIONS / 4;
    let a = [(5, 1), (width + 5, 2), (2 * width, 1), (3 * width, 1)];
    let b = [(5, 2), (width + 5, 1), (2 * width, 2), (3 * width, 2)];
    diff_case(&a, &b, 2)
}

/// Gives each quarter of the tree the same items in different leaves. If the leaves hash only offsets, then a parent that
/// copies a child's hash when the other child is empty misses the difference.
pub(super) fn items_beside_empty_leaves(_: &mut Rng) -> Vec<Step> {
    const DEPTH: u64 = 4;
    let in_leaves = |items: [(u64, u64); 6]| {
        items.map(|(leaf, version)| (leaf * (POSITIONS >> DEPTH), version))
    };
    let a = in_leaves([(0, 1), (4, 1), (5, 2), (10, 1), (11, 2), (12, 1)]);
    let b = in_leaves([(1, 1), (4, 1), (6, 2), (9, 1), (11, 2), (14, 1)]);
    diff_case(&a, &b, DEPTH)
}

pub(super) fn reordered_items(_: &mut Rng) -> Vec<Step> {
    // The positions collide in a small hash table, so copying the items into one doesn't hide their order.
    let a = [(0, 2), (1_024, 1), (2_048, 1)];
    diff_case(&a, &[a[2], a[1], a[0]], 1)
}

pub(super) fn scattered_items(_: &mut Rng) -> Vec<Step> {
    let items = [60_000, 300, 33_000, 5_000, 20_000, 0].map(|position| (position, 1));
    counted_diff_case(&items, &[], DEPTH_MAX)
}

pub(super) fn identical_trees(_: &mut Rng) -> Vec<Step> {
    counted_diff_case(&[(7, 1)], &[(7, 1)], DEPTH_MAX)
}

/// With one differing leaf, a top-down comparison uses its whole budget.
pub(super) fn one_differing_leaf(_: &mut Rng) -> Vec<Step> {
    counted_diff_case(&[(POSITIONS - 1, 1)], &[], DEPTH_MAX)
}

pub(super) fn several_peers(_: &mut Rng) -> Vec<Step> {
    let with = |on, other| call!("diff", Value::Object(other)).on(on);
    vec![
        new_tree_step(&[(100, 1)], 2, A),
        new_tree_step(&[(100, 2)], 2, B),
        new_tree_step(&[(100, 1), (40_000, 1)], 2, C),
        with(A, B),
        with(A, C),
        with(A, B),
        with(B, A),
        with(C, B),
    ]
}

/// One leaf has several items, which a set would put in another order, and two leaves are empty.
pub(crate) fn portability_test() -> PortabilityTest {
    let items = [1, 2, 3, 4, 5, 6, 40_000].map(|position| (position, 1));
    PortabilityTest {
        name: "The same items produce the same hashes in every process",
        setup: vec![new_tree_step(&items, 2, A)],
        queries: vec![call!("hash_of", 1).on(A)],
        consequence: "Two replicas with the same items would seem to differ.",
    }
}
