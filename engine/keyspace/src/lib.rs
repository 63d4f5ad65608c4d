//! Redis commands on a keyspace that Raft replicates.
//!
//! The leader runs each command against its own data and replicates the command's *effects* as a batch of writes. That
//! makes `SPOP`, `TIME` and Lua scripts safe to replicate. It holds the reply until everything that the reply depends on
//! is committed.
//!
//! ```text
//!  client --> session --Work--> host --------> leader --> commands --> data --> batch of changes
//!                                 '-forwards->    |                                   |
//!                                                 '--- holds the reply <-- commit <-- Raft
//! ```
//!
//! | Layer | Module | Purpose |
//! |---|---|---|
//! | 1 | [`limits`], [`resp`] | all limits; the encoding of requests and replies |
//! | 2 | [`data`] | how keys, collections and deadlines are stored; changes that aren't committed yet |
//! | 3 | [`commands`] | the Redis commands and Lua scripts, as functions of the data |
//! | 4 | [`shard`] | one replica of one Raft group: its log, its snapshots, and the leader's work |
//! | 5 | [`host`] | one node: it hosts a replica of every shard, and routes work to the leaders |
//! | 6 | [`session`] | client connections: pipelines, transactions, subscriptions and redirects |
//!
//! This crate opens no socket, reads no clock and starts no thread, and it reaches the disk only through a
//! [`Store`](kvorum_storage::storage::Store). The live server and the simulation tests therefore run the same code.

pub mod commands;
pub mod data;
pub mod host;
pub mod limits;
pub mod resp;
pub mod session;
pub mod shard;
