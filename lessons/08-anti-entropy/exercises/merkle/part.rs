//! Plugs the learner's Merkle tree into the anti-entropy repair of a simulated cluster.
//!
//! The engine's trees have a root, 32 branches and 32 leaves per branch. If two roots differ, repair compares the
//! branches, and then the leaves of each differing branch. Every step therefore compares two rows of 32 hashes. The
//! adapter builds a learner's tree from each row, with one hash per leaf, and `diff` decides which children to descend
//! into.

use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::NodeId;
use kvorum::node::{DiffRows, PlaceByPlace, TreeRow};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

use crate::{Object, Part, Stage, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster that uses your Merkle trees converges with little repair traffic",
    ordeal: FaultProfile {
        settings: "hints=off readrepair=off repair=500ms",
        steps: 30,
        kills: true,
        cuts: true,
        loss: true,
        clocks: false,
        moves: false,
    },
    then: &[
        // Check that repair retries after its messages are lost.
        "kill n3",
        "load 30 keys=300 size=4 mix=0%",
        "network loss=50%",
        "restart n3",
        "run 30s",
        "network loss=0%",
        "expect converged within=60s",
        // Check that repair traffic stays low when a replica misses only a few writes.
        "load 300 keys=300 size=4 mix=0%",
        "expect converged within=60s",
        "kill n1",
        "load 10 keys=300 size=4 mix=0%",
        "restart n1",
        "expect converged within=60s",
        "expect stat repair_tree_bytes < 8000 via n1",
    ],
    cases: 4,
    made: |stage| Arc::new(Trees(stage.clone())),
};

/// The depth of the learner's trees, which gives one leaf for each of the 32 hashes in a row.
const DEPTH: u32 = 5;
/// The number of key positions that each leaf covers.
const LEAF_POSITIONS: usize = 65_536 >> DEPTH;
/// The highest version number, which must fit in a Java `int`.
const VERSION_MAX: u64 = i32::MAX as u64;
/// The maximum number of trees that a node caches.
const TREES_MAX: usize = 256;

#[derive(Debug)]
struct Trees(Stage);

impl OwnParts for Trees {
    fn diff_rows(&self, node: NodeId) -> Option<Box<dyn DiffRows>> {
        Some(Box::new(LearnerTrees {
            node,
            stage: self.0.clone(),
            trees: BTreeMap::new(),
        }))
    }
}

/// One node's cache of the learner's trees, keyed by the row of hashes. A tree is reused while its hashes are
/// unchanged, because a failed repair may be retried.
#[derive(Debug)]
struct LearnerTrees {
    node: NodeId,
    stage: Stage,
    trees: BTreeMap<TreeRow, Object>,
}

fn build_learner_tree(stage: &Stage, hashes: &TreeRow) -> Object {
    let items = hashes.iter().enumerate().filter(|(_, hash)| **hash != 0);
    let items = items.map(|(place, hash)| {
        let version = (hash ^ hash >> 32) & VERSION_MAX;
        ((place * LEAF_POSITIONS).into(), version.max(1).into())
    });
    stage.create_object(vec![call!("new", Value::Map(items.collect()), DEPTH)])
}

impl DiffRows for LearnerTrees {
    fn differing(&mut self, mine: &TreeRow, theirs: &TreeRow) -> Vec<usize> {
        if self.trees.len() >= TREES_MAX && !self.trees.contains_key(mine) {
            self.trees.clear();
        }
        let own = self
            .trees
            .entry(*mine)
            .or_insert_with(|| build_learner_tree(&self.stage, mine));
        let other = build_learner_tree(&self.stage, theirs);
        let (node, count) = (self.node, mine.len());
        let found = own.call_read_only(call!("diff", other.to_argument()), |answer| {
            let leaf = |leaf: &Value| {
                let leaf = usize::try_from(leaf.int()?).ok();
                leaf.filter(|leaf| *leaf < count)
            };
            let leaves = answer.items().map(|leaves| leaves.iter().map(leaf));
            let leaves: Option<Vec<usize>> = leaves.and_then(Iterator::collect);
            let in_order = leaves.filter(|leaves| leaves.is_sorted_by(|one, next| one < next));
            in_order.ok_or_else(|| {
                Wrong::rule(format!(
                    "{node} called `diff` on trees with {count} leaves. It must return a list of leaf numbers in \
                     ascending order."
                ))
            })
        });
        let due = PlaceByPlace.differing(mine, theirs);
        let Some(found) = found else {
            return due;
        };
        let missed = due.iter().find(|leaf| !found.contains(leaf));
        let needless = found.iter().find(|leaf| !due.contains(leaf));
        let wrong = missed.map(|leaf| format!("missed leaf {leaf}, which differs"));
        let wrong =
            wrong.or(needless.map(|leaf| format!("returned leaf {leaf}, which does not differ")));
        if let Some(wrong) = wrong {
            let remark =
                format!("When {node} compared its tree with another node's tree, `diff` {wrong}.");
            self.stage.record_diagnostic(|| remark);
        }
        found
    }
}
