//! The tests of the replicated keyspace, in one binary.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod clocks;
mod cluster;
mod collections;
mod damage;
mod failover;
mod faults;
mod memory;
mod pubsub;
mod reconnects;
mod scripts;
mod sessions;
mod snapshots;
mod stalls;
mod streams;
mod strings;
