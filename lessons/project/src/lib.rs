//! Runs and checks the learner's own key-value store, for `kvorum project`.
//!
//! A node is a [process](process) that speaks a [protocol](protocol) of JSON lines.

mod limits;
pub mod process;
pub mod protocol;
pub mod trace;
