//! The exercises of lesson 2.

use super::EmbeddedExercise;

#[path = "jump-hash/check.rs"]
mod jump_hash;
#[path = "plan-moves/check.rs"]
mod plan_moves;
#[path = "ring/check.rs"]
pub(crate) mod ring;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("02-consistent-hashing/exercises/ring", ring, part)
        .with_directed_rules(ring::directed::rules),
    folder!("02-consistent-hashing/exercises/jump-hash", jump_hash)
        .with_directed_rules(jump_hash::directed::rules),
    folder!("02-consistent-hashing/exercises/plan-moves", plan_moves)
        .with_directed_rules(plan_moves::directed::rules),
];
