//! # Kvorum, live
//!
//! The node that the simulator drives, in a process of its own: a real disk, TCP to its peers, Redis' protocol for clients.
//!
//! ```text
//!  client --RESP--> front --Request--> driver --Input--> Node::handle
//!                     |                 |  '--- one sync for all that waited ---> its store
//!                  commands             '------ frames -------------------------> its peers
//! ```
//!
//! | floor | module | what it does |
//! |---|---|---|
//! | 1 | [`limits`], [`resp`] | every bound; requests and replies as bytes |
//! | 2 | [`cluster`], `keys` | a cluster's folder, settings and faults; Redis' values in a register |
//! | 3 | [`driver`], [`commands`] | carries out what the node wants; Redis' commands as functions of values |
//! | 4 | `front` | connections, and how a command becomes a read and a compare-and-set |
//! | 5 | [`process`], [`supervisor`] | one node's process, and the one that keeps them all running |
//!
//! A node has one thread, beside those of its store's upkeep: a hop between threads costs more than a request computes.
#![expect(
    clippy::disallowed_methods,
    reason = "this is a driver: clocks, files and threads are its job"
)]

pub mod cluster;
pub mod commands;
pub mod driver;
mod front;
mod keys;
pub mod limits;
pub mod process;
pub mod resp;
pub mod supervisor;
