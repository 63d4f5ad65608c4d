//! Runs a whole Kvorum cluster in one thread, deterministically from a seed, and checks what its clients saw.
//!
//! | Module | Contents |
//! |---|---|
//! | [`sim`] | The simulator: event queue, network, disks, clocks and faults |
//! | [`check`] | Checkers that examine a history of requests, such as the linearizability checker |
//! | [`blocking`] | The client API of a simulated cluster |
//! | [`parts`] | Adapters for components that a learner implements in another language |
//!
//! The other modules implement the simulator, and [`sim`] re-exports their public items.

mod attempts;
pub mod blocking;
mod captions;
pub mod check;
mod clock;
mod clusters;
mod counts;
mod cuts;
mod data_services;
mod delivery;
mod disks;
mod drive;
mod epochs;
mod event_queue;
#[doc(hidden)]
mod facts;
mod faults;
mod groups;
mod host;
mod hosts;
mod lineage;
mod machine_disk;
#[doc(hidden)]
mod narrator;
mod network;
mod own_parts;
pub mod parts;
mod periodic_fsync;
mod post;
mod raft_safety;
mod recorder;
mod refill;
mod regional_services;
mod routing;
mod scrub;
mod services;
pub mod sim;
mod storage_options;
#[cfg(test)]
mod tests;
mod timers;
pub mod trace;
mod world;

#[cfg(test)]
#[path = "../../tests/suite/seeded/mod.rs"]
mod seeded;

use kvorum_base::{Code, Error, NodeId, Result, Zone, base};
use kvorum_node::{causal, crdt, membership, node, replication, ring};
use kvorum_storage::{expiry, storage, vfs};
