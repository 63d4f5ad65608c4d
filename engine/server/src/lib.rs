//! # The Kvorum server
//!
//! Runs the same node as the simulator, but in its own process: with a real disk, TCP connections to its peers, and the
//! Redis protocol for clients.
//!
//! ```text
//!  client --RESP--> front --Request--> driver --Input--> Node::handle
//!                     |                 |  '--- one fsync per batch ---> local store
//!                  commands             '------ frames ----------------> peers
//! ```
//!
//! | Layer | Module | Purpose |
//! |---|---|---|
//! | 1 | [`limits`], [`resp`] | all limits; the encoding of requests and replies |
//! | 2 | [`cluster`], `keys` | the data directory, settings and faults; how registers store Redis values |
//! | 3 | [`driver`], [`commands`] | performs the node's I/O; Redis commands as functions of values |
//! | 4 | `front` | client connections; turns a command into a read and a compare-and-set |
//! | 4 | `raft`, [`backup`] | drives the `raft` table, which replaces `keys`, `driver`, `commands` and `front` |
//! | 5 | [`process`], [`supervisor`] | one node's process; the process that keeps all nodes running |
//!
//! Apart from its store's flush and compaction threads, a node is single-threaded, because handing a request to another
//! thread costs more than processing it.
#![expect(
    clippy::disallowed_methods,
    reason = "this is a driver: clocks, files and threads are its job"
)]

pub mod backup;
pub mod cluster;
pub mod commands;
pub mod driver;
mod front;
mod keys;
pub mod limits;
pub mod process;
mod raft;
pub mod resp;
pub mod supervisor;
