//! The exercises of lesson 6.

use super::EmbeddedExercise;

#[path = "merge-member/check.rs"]
mod merge_member;
#[path = "phi-detector/check.rs"]
mod phi_detector;
#[path = "swim-node/check.rs"]
mod swim_node;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("06-gossip/exercises/phi-detector", phi_detector, part)
        .with_directed_rules(phi_detector::directed::rules),
    folder!("06-gossip/exercises/merge-member", merge_member)
        .with_directed_rules(merge_member::directed::rules),
    EmbeddedExercise {
        directed: Some(&[]),
        ..folder!("06-gossip/exercises/swim-node", swim_node)
    },
];
