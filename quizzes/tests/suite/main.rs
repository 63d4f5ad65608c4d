//! The quiz's integration tests, linked as one executable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod adapting_helps;
mod bank;
mod forecast_holds;
mod interviews_count;
mod readiness_holds;
mod record;
mod session;
