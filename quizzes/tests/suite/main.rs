//! The quiz's integration tests, linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

mod bank;
mod interviews_count;
mod plan;
mod record;
mod schedule_simulation;
mod session;
