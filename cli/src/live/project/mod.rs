//! `kvorum project serve`: runs a learner's program as a live cluster.
//!
//! ```text
//!  redis-cli --> commands --> gateway --> host <--JSON lines--> the learner's process
//!                                |         |--> files
//!                                '---------'--> peers --TCP--> the other nodes
//! ```
//!
//! The supervisor, the data folder and the faults are those of `kvorum serve`. Each node is a Kvorum process with the
//! learner's program as its child, so killing the node kills both.

mod commands;
mod files;
mod folder;
mod gateway;
mod host;
mod limits;
mod peers;
mod serve;
mod shards;

pub(super) use folder::{ProjectCluster, reject_project_folder};
pub(crate) use host::run_node;
pub(crate) use serve::serve;
