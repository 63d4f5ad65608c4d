//! Describes and displays runs of a simulated Kvorum cluster.
//!
//! | Module | Contents |
//! |---|---|
//! | [`script`] | The language of `.kv` files, and the torture test that generates random scripts |
//! | [`draw`] | Text and SVG diagrams of rings, messages and histories |
//!
//! The other modules implement the language, and [`script`] re-exports their public items.

mod command;
pub mod draw;
mod expected;
mod lease;
mod limits;
mod mode;
mod narration;
mod nearest;
mod nodes;
mod outline;
mod printed;
mod replay;
pub mod script;
mod send;
mod session;
mod step_result;
mod syntax;
#[cfg(test)]
mod tests;
pub mod torture;
pub mod values;
mod variables;
mod verbs;

#[cfg(test)]
#[path = "../../tests/suite/seeded/mod.rs"]
mod seeded;

use kvorum_base::{Code, Error, NodeId, Result, Zone, base};
use kvorum_node::{crdt, node, replication, ring};
use kvorum_sim::{blocking, check, sim};
