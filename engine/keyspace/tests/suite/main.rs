//! The tests of the replicated keyspace, in one binary.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod cluster;
mod collections;
mod faults;
mod reconnects;
mod scripts;
mod sessions;
mod stalls;
mod streams;
mod strings;
