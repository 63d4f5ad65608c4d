//! The exercises of lesson 3.

use super::EmbeddedExercise;

#[path = "kth-latency/check.rs"]
mod kth_latency;
#[path = "quorum-write/check.rs"]
mod quorum_write;
mod raft;
#[path = "raft-election/check.rs"]
mod raft_election;
#[path = "raft-replication/check.rs"]
mod raft_replication;
#[path = "resolve-read/check.rs"]
pub(crate) mod resolve_read;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[EmbeddedExercise] = &[
    folder!("03-replication/exercises/quorum-write", quorum_write)
        .with_directed_rules(quorum_write::directed::rules),
    folder!("03-replication/exercises/resolve-read", resolve_read, part)
        .with_directed_rules(resolve_read::directed::rules),
    folder!("03-replication/exercises/kth-latency", kth_latency)
        .with_directed_rules(kth_latency::directed::rules),
    EmbeddedExercise {
        directed: Some(&[]),
        ..folder!(
            "03-replication/exercises/raft-election",
            raft_election,
            node
        )
    },
    EmbeddedExercise {
        directed: Some(&[]),
        ..folder!(
            "03-replication/exercises/raft-replication",
            raft_replication,
            node
        )
    },
];
