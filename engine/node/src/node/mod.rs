//! Lessons 3, 4 and 8: a single node, implemented as a state machine that performs no I/O.
//!
//! Every driver runs a node through [`Node::handle`]. The inputs are client requests, peer messages, storage
//! completions and timers. The outputs are replies, messages, storage operations and timers. The node never reads a
//! clock, generates a random number, starts a thread or touches a disk.
//!
//! A node consists of components. Each has its own folder or file with its state, messages, pending work and tests. A
//! component gets its inputs through `receive`, `on_stored` and `on_alarm`, and works on the shared `context`.
//! Components interact by calling each other or by raising a `PartEvent`.
//!
//! | Component | Responsibility |
//! |---|---|
//! | `node`, `request` | dispatches inputs and client requests to the other components |
//! | `write` | coordinates writes or forwards them to a replica; finds fallback nodes |
//! | `read` | coordinates reads: digests, hedged requests, read repair, session tokens |
//! | `scan` | range scans across all nodes |
//! | `hints` | hinted handoff: stores and replays hints |
//! | [`paxos`] | compare-and-set on registers |
//! | `repair` | anti-entropy with Merkle trees; streaming for rebuilds and topology changes |
//! | [`purge`] | decides when a tombstone can be removed safely |
//! | [`topology`] | membership, key placement and topology changes |
//! | `gossip` | drives the failure detector |
//! | `replica` | executes storage operations on the local disk |
//! | `whole` | runs a custom node in place of all other components |
//!
//! | Shared module | Contents |
//! |---|---|
//! | `context` | the node's identity, settings and outbox |
//! | `ownership`, `quorums`, [`level`] | a key's replicas, and which responses form a quorum |
//! | `clock` | the current time, corrected for clock skew; timestamps |
//! | `repair_epoch`, `intake` | validation of cells received from peers |
//! | `remove` | the read that precedes a delete |
//! | `planted` | hooks for injected bugs |
//! | `wire` | message serialization |
//! | [`table`], `settings`, `stats` | tables, settings, counters |
//!
//! This is the path of a write when the client contacts one of the key's replicas:
//!
//! ```text
//!  client --put--> replica --Write--> local disk       assigns a dot and makes the version durable
//!                  replica --put----> other replicas, each: Merge --> its disk --ack--> replica
//!  client <--ok--- replica                             once the consistency level is met
//! ```
//!
//! Any other node first forwards the request to a replica (Dynamo 2007, section 4.5). Only a replica assigns dots
//! (unique version ids), because only a replica stores all of its own earlier dots for the key. The forwarding node
//! asks the replicas in turn whether they will coordinate, and sends the write only to the first that accepts. If two
//! replicas coordinated the write, it would get two dots, and a delete that had seen one would leave the other.
//!
//! A driver must guarantee the following:
//!
//! - It formats a new node's disk before the node first boots ([`Replica::format`]).
//! - It runs a node's storage operations in order and delivers their completions in the same order.
//! - It delivers [`Input::Stored`] only once the operation's change is durable.
//! - It never passes the same incarnation to [`Node::boot`] twice.
//! - It never reuses a request id after a restart, because late replies from peers would match the new request.
//! - It tags each outgoing message with the value that [`Node::epoch`] returns after the node has handled the input
//!   that produced the message.

mod clock;
#[doc(hidden)]
pub mod contents;
mod context;
mod gossip;
mod hints;
mod intake;
mod io;
pub mod level;
mod message;
#[expect(clippy::module_inception, reason = "the node itself, among its parts")]
mod node;
mod operations;
mod ownership;
pub mod paxos;
mod peers;
mod pending;
mod planted;
pub mod purge;
mod quorums;
mod read;
mod remove;
mod repair;
mod repair_epoch;
mod replica;
mod request;
mod requests;
mod scan;
mod settings;
mod stats;
pub mod table;
#[cfg(test)]
mod tests;
pub mod topology;
mod whole;
mod wire;
mod write;

pub use clock::TimeMessage;
pub use hints::{HintMessage, HintStore, HintWindow};
pub use io::{AdminCommand, Answer, Input, Outbox, Output, Page, Promise, Request, RequestKind};
pub use level::Level;
pub use message::Message;
pub use node::{Boot, Node, Parts};
pub use paxos::{Acceptor, Ballot, Condition, Edit, PaxosMessage, RegisterState};
pub use read::{ReadMessage, ReadPart, ReadReply, ResolveRead};
pub use remove::{Learnt, Removal};
pub use repair::{RepairMessage, RepairStats, Streams};
pub use replica::{
    Content, DiffRows, Disk, Forest, Hint, HintCount, Hinted, KeyDigest, Keyspace, MerkleTree,
    OwnerGroup, PlaceByPlace, Recovered, RegisterOp, Replica, StoreOp, StoreResult, StreamProgress,
    StreamWhy, TreeOp, TreeResult, TreeRow, Writer, read_acceptor, read_cell, read_floor,
    read_topology, scan_acceptors, scan_cells,
};
pub use scan::ScanMessage;
pub use settings::{Hedge, Hints, Purge, Quorum, ReadRepair, Reads, Settings};
pub use stats::{HotKeys, Stats};
pub use table::{MergeValues, Policy, StampedBy, Table, TableId, Tables, client_key, full_key};
pub use topology::{Shape, TopologyMessage};
pub use whole::{Deed, OwnNode, WHOLE_TIMER};
pub use wire::WIRE_VERSION;
pub use write::{FORWARD_PATIENCE, StampedWrite, WriteChange, WriteMessage};
