//! The exercises of lesson 3.

use super::Folder;

#[path = "kth-latency/check.rs"]
mod kth_latency;
#[path = "quorum-write/check.rs"]
mod quorum_write;
#[path = "resolve-read/check.rs"]
mod resolve_read;

/// The exercises of this lesson, in course order.
pub(super) const FOLDERS: &[Folder] = &[
    folder!("03-replication/exercises/quorum-write", quorum_write),
    folder!("03-replication/exercises/resolve-read", resolve_read, part),
    folder!("03-replication/exercises/kth-latency", kth_latency),
];
