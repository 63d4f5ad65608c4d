//! Lessons 3, 4 and 8: a single node, implemented as a state machine that performs no I/O.
//!
//! Every driver runs a node through [`Node::handle`]. The inputs are client requests, peer messages, storage
//! completions and timers. The outputs are replies, messages, storage operations and timers. The node never reads a
//! clock, generates a random number, starts a thread or touches a disk.
//!
//! The source is arranged in layers. A layer imports only from the layers above it in this table, and one protocol
//! never imports another. The crate's `tests/layers.rs` enforces both rules.
//!
//! | Folder | Contents |
//! |---|---|
//! | `types` | requests, consistency levels ([`level`]), tables ([`table`]), settings, the topology view, register state |
//! | `facts` | what a node reports about a watched key, such as a change to its copy and the cause |
//! | `replica` | the [`Replica`], which executes storage operations on the local disk and maintains the Merkle trees |
//! | `messages` | every [`Message`] between nodes, and the wire format |
//! | `context` | what the protocols share: the outbox, timers, the clock, a key's replicas and their quorums |
//! | `protocols/leaderless` | quorum reads and writes, scans, hinted handoff, anti-entropy, and the tombstone [`purge`] |
//! | `protocols/paxos` | compare-and-set on registers ([`paxos`]) |
//! | `protocols/partitioned` | the leader-based modes: a Raft group or a primary for each partition |
//! | `protocols/topology` | membership, key placement and topology changes ([`topology`]) |
//! | `protocols/gossip` | drives the failure detector |
//! | `protocols/custom` | runs a custom node in place of all other protocols |
//! | `dispatcher` | the [`Node`], which admits requests and passes each input to a protocol |
//!
//! To add a protocol, give it a folder under `protocols`, variants of `Message`, `NodeTimer` and `Continuation`, and
//! the matching arms in the dispatcher.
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

pub use crate::context::{AdminCommand, Input, Note, Outbox, Output, Rejection, ReplicaNote};
pub use crate::dispatcher::{Boot, Node, Parts};
pub use crate::messages::{
    HintMessage, Message, PartitionMessage, PaxosMessage, ReadMessage, ReadPart, ReadReply,
    RepairMessage, ScanMessage, TimeMessage, TopologyMessage, WIRE_VERSION, WriteMessage,
};
pub use crate::protocols::custom::{NodeAction, OwnNode, WHOLE_TIMER};
pub use crate::protocols::leaderless::{HintStore, HintWindow, RepairStats, ResolveRead, Streams};
pub use crate::protocols::partitioned::HostedReplica;
pub use crate::replica::{
    Content, DiffRows, Disk, Hint, HintCount, Hinted, KeyDigest, Keyspace, MerkleTree, MerkleTrees,
    OwnerGroup, PartitionOp, PartitionResult, PlaceByPlace, Recovered, RegisterOp, Replica,
    StoreOp, StoreResult, StoredPartition, StreamProgress, StreamWhy, TreeOp, TreeResult, TreeRow,
    Writer, read_acceptor, read_cell, read_low_water_mark, read_partition_key, read_partitions,
    read_topology, scan_acceptors, scan_cells, scan_partition,
};
pub use crate::types::{
    Acceptor, Answer, Ballot, CompactionKind, Condition, Edit, FORWARD_TIMEOUT, Hedge, Hints,
    HotKeys, LeaderSettings, Learnt, Level, MergeValues, Page, PartitionCommand, PartitionId,
    PartitionRange, Policy, Promise, Purge, Quorum, ReadRepair, Reads, RegionId, RegionSettings,
    RegisterState, Removal, ReplicationMode, Request, RequestKind, Settings, StampedBy,
    StampedWrite, Stats, StoreSwitches, Table, TableId, Tables, TopologyView, WriteChange,
    client_key, describe_entry, full_key,
};

#[doc(hidden)]
pub use crate::messages::contents;
pub use crate::protocols::leaderless::purge;
pub use crate::protocols::{paxos, topology};
#[doc(hidden)]
pub use crate::types::service_call;
pub use crate::types::{level, table};
