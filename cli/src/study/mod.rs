//! The commands for studying, the path that `kvorum` plays without a command, and their access to the progress database.

pub(crate) mod challenge;
pub mod cheatsheet;
mod course_progress;
pub mod exercise;
pub mod hunt;
pub mod interview;
pub mod learn;
pub mod maintenance;
mod path;
pub mod plan;
pub mod progress;
pub(crate) mod project;
pub mod quiz;
pub mod read;
pub mod record;
pub(crate) mod scenario_folder;
pub mod speak;
mod transfer;
mod watching;
pub mod welcome;
