//! Lessons 3, 4 and 8: one node, as a state machine without input or output.
//!
//! [`Node::handle`] is the only code path, whoever drives it. In go a client's request, a peer's message,
//! the completion of a storage operation or a timer; out come replies, messages, storage operations and
//! timers. It reads no clock, draws nothing at random, starts no thread and touches no disk.
//!
//! A node is the sum of its parts. Each is a folder, or a file, of its own with its state, its messages, what it waits for
//! and its tests; it is told of every input by `receive`, `on_stored` and `on_alarm`, and works on the `context` that all
//! share. What one part wants of another is a call of that part's, or an `Event` for it.
//!
//! | part | what it does |
//! |---|---|
//! | `node`, `request` | the table: which part an input is for, and a client's request |
//! | `write` | coordinates writes, or has an owner coordinate them; stands in for owners |
//! | `read` | coordinates reads: digests, hedges, read repair, session floors |
//! | `scan` | range scans over all nodes |
//! | `hints` | hinted handoff: keeping, and replaying |
//! | [`paxos`] | registers: compare-and-set |
//! | `repair` | Merkle trees and anti-entropy; streams that fill a node |
//! | [`purge`] | when a tombstone may go |
//! | [`topology`] | who owns what, and how that changes |
//! | `gossip` | drives the failure detector |
//! | `replica` | the disk: what storage operations do |
//! | `whole` | a node of one's own, in the place of all others |
//!
//! | shared | what it knows |
//! |---|---|
//! | `context` | who this node is, its settings, the way out |
//! | `ownership`, `quorums`, [`level`] | who owns a key, and whose answers are enough |
//! | `clock` | what time it is, also where this node's clock is wrong; stamps |
//! | `repair_epoch`, `intake` | what is taken in of a peer's cells |
//! | `remove` | what a delete must learn first |
//! | `planted` | where planted bugs get in |
//! | `wire` | messages as bytes |
//! | [`table`], `settings`, `stats` | tables, settings, counters |
//!
//! A write, with the client at a node that owns the key:
//!
//! ```text
//!  client --put--> owner --Write--> its disk        a dot is given, the version is durable
//!                  owner --put----> the other owners, each: Merge --> its disk --ack--> owner
//!  client <--ok--- owner                             when the level is met
//! ```
//!
//! At any other node the request is forwarded to an owner first (Dynamo 2007, section 4.5): only an owner
//! gives dots, since it alone holds all of its own earlier dots of the key. Owners are asked in turn whether
//! they will coordinate, and the first that accepts is sent the write, alone: written by two, it would have
//! two dots, and a delete that has seen one would leave the other.
//!
//! Duties of a driver: it marks a new node's disk before its first life ([`Replica::format`]); storage operations of one
//! node run in order, and their completions come in that order; [`Input::Stored`] comes only once the operation's change is
//! durable; an incarnation is never passed to [`Node::boot`] twice, nor a request's number used again in a later life, to
//! which peers' late answers would fit; and each message bears the epoch that [`Node::epoch`]
//! tells when the node has handled what led to it.

mod clock;
pub(crate) mod contents;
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
