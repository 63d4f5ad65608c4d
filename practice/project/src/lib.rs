//! Runs and checks the learner's own key-value store, for `kvorum project`.
//!
//! A node is a [`process`] that speaks a [`protocol`] of JSON lines. [`check`] runs a cluster of them in a deterministic
//! simulation, through the scenarios of one of the [`stages`]. A failure has a [`trace`], from which one node can [`replay`].

#[cfg(test)]
use kvorum_lessons as _;

pub mod check;
pub mod cost;
pub mod error;
mod limits;
pub mod process;
pub mod protocol;
pub mod replay;
mod rules;
mod scenarios;
mod sim;
pub mod stages;
mod timeline;
pub mod trace;
pub mod workspace;

pub use check::{node_to_replay, skip_determinism_check, summary_lines};
