//! The tests of the replicated keyspace, in one binary.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_keyspace_sim::cluster;

mod clocks;
mod collections;
mod damage;
mod disk_health;
mod failover;
mod faults;
mod memory;
mod parking;
mod pubsub;
mod reclaim;
mod reconnects;
mod redo;
mod scripts;
mod sessions;
mod snapshots;
mod stalls;
mod streams;
mod strings;
mod write_queue;
