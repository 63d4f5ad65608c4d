//! One Kvorum node, as a state machine that does no I/O, and the building blocks that it is made of.
//!
//! | Module | Contents |
//! |---|---|
//! | [`node`] | The node: its local replica, its protocols and the dispatcher |
//! | [`ring`] | Partitioning: which nodes store a key |
//! | [`causal`] | Version vectors, hybrid logical clocks and siblings |
//! | [`crdt`] | Counters, sets, maps and registers that merge without conflicts |
//! | [`membership`] | Gossip and failure detection |
//!
//! The private modules are the node's layers, which [`node`] describes and re-exports.

pub mod causal;
mod context;
pub mod crdt;
mod dispatcher;
#[doc(hidden)]
mod facts;
pub mod membership;
mod messages;
pub mod node;
mod protocols;
mod replica;
pub mod ring;
#[cfg(test)]
mod tests;
mod types;

#[doc(inline)]
pub use kvorum_replication as replication;

#[cfg(test)]
#[path = "../../tests/suite/seeded/mod.rs"]
mod seeded;

use kvorum_base::{Error, NodeId, Result, Zone, base};
use kvorum_storage::storage;
#[cfg(test)]
use {kvorum_base::Code, kvorum_storage::vfs};

/// Items that only Kvorum's own crates use.
#[doc(hidden)]
pub mod internal {
    pub use crate::context::fact_buffer;
    pub use crate::dispatcher::unhinted_writes;
    pub use crate::facts::*;
    pub use crate::messages::{FailoverMessage, request_named_by};
    pub use crate::replica::{
        FANOUT, FirstTimestamps, ReplicaUsage, copy_node_records, eviction_count, keys_by_last_use,
        leaf_index, recreate_partitions, replica_usage, scan_partition_locks, stored_client_key,
    };
    pub use crate::ring::even_zones::EvenZones;
    pub use crate::ring::zone_blind::ZoneBlindPlacement;
}
