//! The exercises of lesson 7.

use super::EmbeddedExercise;

#[path = "dvv-cell/check.rs"]
mod dvv_cell;
#[path = "hlc/check.rs"]
mod hlc;
#[path = "or-set/check.rs"]
mod or_set;
mod vectors;
#[path = "version-vector/check.rs"]
pub(crate) mod version_vector;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!(
        "07-conflicts/exercises/version-vector",
        version_vector,
        part
    )
    .with_directed_rules(version_vector::directed::rules),
    EmbeddedExercise {
        directed: Some(&[]),
        ..folder!("07-conflicts/exercises/dvv-cell", dvv_cell, part)
    },
    folder!("07-conflicts/exercises/hlc", hlc, part).with_directed_rules(hlc::directed::rules),
    folder!("07-conflicts/exercises/or-set", or_set).with_directed_rules(or_set::directed::rules),
];
