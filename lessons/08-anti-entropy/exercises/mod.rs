//! The exercises of lesson 8.

use super::EmbeddedExercise;

#[path = "hint-store/check.rs"]
pub(crate) mod hint_store;
#[path = "merkle/check.rs"]
pub(crate) mod merkle;
#[path = "repair-pair/check.rs"]
mod repair_pair;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("08-anti-entropy/exercises/hint-store", hint_store, part)
        .with_directed_rules(hint_store::directed::rules),
    EmbeddedExercise {
        directed: Some(&[]),
        portability: Some(merkle::directed::portability_test),
        ..folder!("08-anti-entropy/exercises/merkle", merkle, part)
    },
    folder!("08-anti-entropy/exercises/repair-pair", repair_pair)
        .with_directed_rules(repair_pair::directed::rules),
];
