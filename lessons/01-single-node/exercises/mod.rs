//! The exercises of lesson 1.

use super::EmbeddedExercise;

#[path = "durable-round/check.rs"]
mod durable_round;
#[path = "log-kv/check.rs"]
mod log_kv;
#[path = "versioned-map/check.rs"]
mod versioned_map;
#[path = "wal-codec/check.rs"]
mod wal_codec;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("01-single-node/exercises/wal-codec", wal_codec)
        .with_directed_rules(wal_codec::directed::rules),
    folder!("01-single-node/exercises/versioned-map", versioned_map)
        .with_directed_rules(versioned_map::directed::rules),
    folder!("01-single-node/exercises/log-kv", log_kv).with_directed_rules(log_kv::directed::rules),
    folder!(
        "01-single-node/exercises/durable-round",
        durable_round,
        levels,
        races
    )
    .with_directed_rules(durable_round::rules),
];
