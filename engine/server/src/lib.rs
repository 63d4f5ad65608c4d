//! # The Kvorum server
//!
//! Runs a node in its own process: with a real disk, TCP connections to its peers, and the Redis protocol for clients. The
//! default table runs the node of `kvorum-keyspace`, and the leaderless tables run the same node as the simulator.
//!
//! ```text
//!  clients --RESP-->  front --LiveTable--+--> raft ------------------> ShardHost
//!  peers <--frames-->                    '--> leaderless --> driver --> Node::handle
//! ```
//!
//! | Layer | Module | Purpose |
//! |---|---|---|
//! | 1 | [`limits`], [`resp`] | all limits; the encoding of requests and replies |
//! | 2 | [`cluster`], `keys` | the data directory, settings and faults; how registers store Redis values |
//! | 2 | `disk` | a Raft node's disk: its health and its injected faults |
//! | 3 | `front` | sockets, client sessions, links to peers, `INFO` and metrics, for every table |
//! | 4 | `leaderless`, [`driver`], [`commands`] | the leaderless tables: a command is a read and a compare-and-set |
//! | 4 | `raft`, [`backup`] | the `raft` table |
//! | 5 | [`process`], [`supervisor`] | one node's process; the process that keeps all nodes running |
//!
//! A node handles all requests on one thread, because handing a request to another thread
//! costs more than processing it.
#![expect(
    clippy::disallowed_methods,
    reason = "this is a driver: clocks, files and threads are its job"
)]

pub mod backup;
pub mod cluster;
pub mod commands;
mod disk;
pub mod driver;
mod front;
mod keys;
mod leaderless;
pub mod limits;
pub mod process;
mod raft;
pub mod resp;
pub mod supervisor;

pub use raft::disk_warning_field;
