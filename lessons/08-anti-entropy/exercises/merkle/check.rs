//! Checks for the Merkle tree exercise. A comparison must find the same differing leaves as an item-by-item scan, while
//! requesting few hashes.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::rng::Rng;

use crate::{Checks, Done, Example, Language, Step, Value, Wrong, call, properties};

pub(super) mod directed;
pub(crate) mod part;

use directed::{
    identical_trees, items_beside_empty_leaves, leaf_edges, mirrored_children, one_differing_leaf,
    reordered_items, scattered_items, several_peers, weak_hash_collisions,
};

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The leaves have equal widths": 1 of leaf_edges => check_differing_leaves;
        rule "The order of the items doesn't affect the hashes": 1 of reordered_items => check_differing_leaves;
        rule "A leaf's hash covers every position together with its version": 1 of weak_hash_collisions => check_differing_leaves;
        rule "Differences in two children don't cancel out": 1 of mirrored_children => check_differing_leaves;
        rule "A parent's hash covers both children, even if one is empty": 1 of items_beside_empty_leaves => check_differing_leaves;
        rule "Every differing leaf is found through the other tree's hashes, in order": 1 of scattered_items => check_leaves_and_request_count;
        rule "Identical trees need only the root hash": 1 of identical_trees => check_hash_request_count;
        rule "One differing leaf needs only the hashes along its path": 1 of one_differing_leaf => check_hash_request_count;
        rule "A tree can be compared with several other trees": 1 of several_peers => check_differing_leaves;
        rule "The comparison finds exactly the leaves that differ": 150 of generate_similar_trees => check_differing_leaves;
        rule "The comparison requests only the hashes that it needs": 60 of generate_diff_counting_requests => check_hash_request_count;
    },
    adapters: None,
};

const POSITIONS: u64 = 65_536;
const DEPTH_MAX: u64 = 8;
const ITEMS_MAX: usize = 40;
const VERSION_MAX: u64 = i32::MAX as u64;
const A: u64 = 1;
const B: u64 = 2;
const C: u64 = 3;

type Items = Vec<(u64, u64)>;

fn new_tree_step(items: &[(u64, u64)], depth: u64, on: u64) -> Step {
    let items = items.iter();
    let items = items.map(|(position, version)| ((*position).into(), (*version).into()));
    call!("new", Value::Map(items.collect()), depth).on(on)
}

fn diff_step() -> Step {
    call!("diff", Value::Object(B)).on(A)
}

fn examples() -> Vec<Example> {
    type Pair<'a> = (&'a [(u64, u64)], &'a [(u64, u64)]);
    let table: [(&'static str, u64, Pair<'_>, Vec<Step>, Value); 5] = [
        (
            "One replica missed a write",
            2,
            (&[(100, 1), (40_000, 3)], &[(100, 1), (40_000, 2)]),
            vec![diff_step()],
            vec![2].into(),
        ),
        (
            "Comparing identical trees takes only one hash",
            4,
            (&[(100, 1), (40_000, 3)], &[(100, 1), (40_000, 3)]),
            vec![diff_step(), call!("told").on(B)],
            1.into(),
        ),
        (
            "The first and the last leaf differ",
            3,
            (&[(0, 1), (65_535, 1)], &[(0, 2), (65_535, 2)]),
            vec![diff_step()],
            vec![0, 7].into(),
        ),
        (
            "Only the other replica has an item",
            1,
            (&[], &[(32_767, 1)]),
            vec![diff_step()],
            vec![0].into(),
        ),
        (
            "A leaf with several differences is reported once",
            1,
            (&[(40_000, 1), (50_000, 1)], &[(60_000, 1)]),
            vec![diff_step()],
            vec![1].into(),
        ),
    ];
    table
        .map(|(name, depth, (a, b), asked, expected)| Example {
            name,
            steps: [
                vec![new_tree_step(a, depth, A), new_tree_step(b, depth, B)],
                asked,
            ]
            .concat(),
            expected,
        })
        .into()
}

/// Extracts the items (a map from position to version) and the tree depth from a `new` call.
fn parse_items_and_depth(step: &Step) -> Option<(BTreeMap<u64, u64>, u64)> {
    let [Value::Map(pairs), depth] = step.with.as_slice() else {
        return None;
    };
    let number = |value: &Value| u64::try_from(value.int()?).ok();
    let items = pairs
        .iter()
        .map(|(position, version)| Some((number(position)?, number(version)?)));
    Some((items.collect::<Option<_>>()?, number(depth)?))
}

fn is_valid_case(steps: &[Step]) -> bool {
    let count = steps.iter().take_while(|step| step.method == "new").count();
    let (trees, asked) = steps.split_at(count);
    let Some((_, depth)) = trees.first().and_then(parse_items_and_depth) else {
        return false;
    };
    let is_item = |(position, version): (&u64, &u64)| {
        *position < POSITIONS && (1..=VERSION_MAX).contains(version)
    };
    let is_tree = |(on, step): (u64, &Step)| {
        parse_items_and_depth(step).is_some_and(|(items, own_depth)| {
            (step.on, own_depth) == (on, depth)
                && items.len() <= ITEMS_MAX
                && items.iter().all(is_item)
        })
    };
    let is_made = |object: u64| (1..=count as u64).contains(&object);
    let is_counted = asked.iter().any(|step| step.method == "told");
    (B..=C).contains(&(count as u64))
        && (1..=DEPTH_MAX).contains(&depth)
        && (1..).zip(trees).all(is_tree)
        && asked
            .iter()
            .all(|step| match (step.method, step.with.as_slice()) {
                _ if is_counted => *step == diff_step() || *step == call!("told").on(B),
                ("diff", [Value::Object(other)]) => {
                    is_made(step.on) && is_made(*other) && *other != step.on
                }
                _ => false,
            })
}

// Generators for random test cases.

/// Generates two replicas that agree on most items but list them in different orders.
fn generate_similar_trees(rng: &mut Rng) -> Vec<Step> {
    let depth = rng.between(1, DEPTH_MAX);
    if rng.chance(0.1) {
        // Catch hashes that concatenate fields without a separator: position 1 with version 23 would collide with
        // position 12 with version 3.
        let [position, tens, ones] = [0; 3].map(|_| rng.between(1, 9));
        let (a, b) = ((position, 10 * tens + ones), (10 * position + tens, ones));
        return vec![
            new_tree_step(&[a], depth, A),
            new_tree_step(&[b], depth, B),
            diff_step(),
        ];
    }
    let mut common = BTreeMap::new();
    for _ in 0..rng.below(30) {
        common.insert(rng.below(POSITIONS), rng.between(1, 9));
    }
    let mut replica = || {
        let mut items = common.clone();
        for _ in 0..rng.below(3) {
            let known = items.keys().nth(rng.index(items.len().max(1))).copied();
            match (rng.below(3), known) {
                (0, Some(position)) => _ = items.remove(&position),
                (1, Some(position)) => _ = items.insert(position, rng.between(1, 9)),
                _ => _ = items.insert(rng.below(POSITIONS), rng.between(1, 9)),
            }
        }
        let mut items: Items = items.into_iter().collect();
        for at in (1..items.len()).rev() {
            items.swap(at, rng.index(at + 1));
        }
        items
    };
    let (a, b) = (replica(), replica());
    vec![
        new_tree_step(&a, depth, A),
        new_tree_step(&b, depth, B),
        diff_step(),
    ]
}

/// Generates a comparison whose hash requests are counted. It uses few items, because shrinking can't remove a shared
/// item from both trees at once.
fn generate_diff_counting_requests(rng: &mut Rng) -> Vec<Step> {
    let depth = rng.between(1, DEPTH_MAX);
    let [common, other] = [0; 2].map(|_| (rng.below(POSITIONS), rng.between(1, 9)));
    let b = match rng.below(3) {
        0 => vec![common],
        _ => vec![common, other],
    };
    vec![
        new_tree_step(&[common], depth, A),
        new_tree_step(&b, depth, B),
        diff_step(),
        call!("told").on(B),
    ]
}

// Property checks, which validate the results of the learner's code.

/// Returns the items and the depth of the tree with this object number.
fn tree_items_and_depth(done: &[Done], object: u64) -> Option<(BTreeMap<u64, u64>, u64)> {
    parse_items_and_depth(&done.get(object as usize - 1)?.step)
}

/// Returns a map from each leaf in which two trees differ to its first differing position, and the tree depth.
fn differing_leaves_and_depth(
    done: &[Done],
    one: u64,
    other: u64,
) -> Option<(BTreeMap<u64, u64>, u64)> {
    let ((a, depth), (b, _)) = (
        tree_items_and_depth(done, one)?,
        tree_items_and_depth(done, other)?,
    );
    let positions: BTreeSet<u64> = a.keys().chain(b.keys()).copied().collect();
    let mut leaves = BTreeMap::new();
    for position in positions {
        if a.get(&position) != b.get(&position) {
            let leaf = (position << depth) / POSITIONS;
            leaves.entry(leaf).or_insert(position);
        }
    }
    Some((leaves, depth))
}

fn check_differing_leaves(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let [Value::Object(other)] = last.step.with.as_slice() else {
        return Ok(());
    };
    let Some((leaves, depth)) = differing_leaves_and_depth(done, last.step.on, *other) else {
        return Ok(());
    };
    let expected = Value::from(leaves.keys().copied().collect::<Vec<u64>>());
    if last.answer == expected {
        return Ok(());
    }
    let got = last.answer.items().unwrap_or_default();
    let missed = leaves
        .iter()
        .find(|(leaf, _)| !got.contains(&(**leaf).into()));
    let surplus = got
        .iter()
        .find(|got| leaves.keys().all(|leaf| **got != (*leaf).into()));
    let mut why = match (missed, surplus) {
        (Some((leaf, position)), _) => {
            let has = |object: u64| {
                let name = Value::Object(object).code(Language::Python);
                match tree_items_and_depth(done, object)
                    .and_then(|(items, _)| items.get(position).copied())
                {
                    Some(version) => format!("tree {name} has version {version}"),
                    None => format!("tree {name} has no item"),
                }
            };
            format!(
                "Position {position} is in leaf {leaf} of a tree with {} leaves of equal width. At that position, {} \
                 and {}. A leaf's hash must cover each of its positions together with that position's version, and \
                 every other hash must cover both children.",
                1_u64 << depth,
                has(last.step.on),
                has(*other)
            )
        }
        (None, Some(_)) => {
            "In all other leaves, both trees have the same items. The order of the items must not \
                            affect the hashes."
                .to_owned()
        }
        (None, None) => {
            "`diff` must return a list with each differing leaf once, in ascending order."
                .to_owned()
        }
    };
    if before.iter().any(|done| done.step.method == "diff") {
        why.push_str(" A tree may be compared several times, so a comparison must leave nothing behind in either tree.");
    }
    Err(Wrong::answer(expected, why))
}

fn check_leaves_and_request_count(done: &[Done]) -> Result<(), Wrong> {
    check_differing_leaves(done).and_then(|()| check_hash_request_count(done))
}

fn check_hash_request_count(done: &[Done]) -> Result<(), Wrong> {
    let (Some((leaves, depth)), Some(last)) = (differing_leaves_and_depth(done, A, B), done.last())
    else {
        return Ok(());
    };
    let times = done
        .iter()
        .filter(|done| done.step.method == "diff")
        .count() as u64;
    if last.step.method != "told" || times == 0 {
        return Ok(());
    }
    let each = match leaves.len() as u64 {
        0 => 1,
        many => 1 + 2 * depth * many,
    };
    let request_count = last.answer.int().unwrap_or(0);
    // No comparison can identify k leaves with fewer than k hashes.
    if request_count < leaves.len().max(1) as i128 {
        return Err(Wrong::rule(
            "`diff` called `hash_of` too few times to know which leaves differ. The other replica is a remote machine, \
             so you may read it only through `hash_of`.",
        ));
    }
    if request_count <= i128::from(times * each) {
        return Ok(());
    }
    Err(Wrong::rule(match leaves.len() {
        0 => "The trees are identical, so comparing the root hashes is enough. Call `hash_of` only once.".to_owned(),
        many => format!(
            "The trees differ in {many} of {} leaves. If you start at the root and descend only into nodes that \
             differ, you need at most 1 + 2 * {depth} * {many} = {each} hashes.",
            1_u64 << depth
        ),
    }))
}
