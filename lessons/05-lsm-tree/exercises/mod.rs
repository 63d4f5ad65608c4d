//! The exercises of lesson 5.

use super::EmbeddedExercise;

#[path = "bloom/check.rs"]
pub(crate) mod bloom;
#[path = "merge-runs/check.rs"]
mod merge_runs;
#[path = "mini-lsm/check.rs"]
mod mini_lsm;
#[path = "snapshot-store/check.rs"]
pub(super) mod snapshot_store;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("05-lsm-tree/exercises/bloom", bloom, part)
        .with_directed_rules(bloom::directed::rules)
        .with_portability_test(bloom::directed::portability_test),
    folder!("05-lsm-tree/exercises/merge-runs", merge_runs)
        .with_directed_rules(merge_runs::directed::rules),
    folder!("05-lsm-tree/exercises/mini-lsm", mini_lsm)
        .with_directed_rules(mini_lsm::directed::rules),
    folder!(
        "05-lsm-tree/exercises/snapshot-store",
        snapshot_store,
        growth
    )
    .with_directed_rules(snapshot_store::directed::rules),
];
