//! The quiz's integration tests, linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod bank;
mod interviews_count;
mod plan;
mod readiness_calibration;
mod record;
mod schedule_simulation;
mod session;
