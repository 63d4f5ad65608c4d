//! Partitioning and replica placement: which nodes store a key (lesson 2).
//!
//! ```text
//!   key bytes --hash64--> position --placement--> preference list: n4, n1, n7
//! ```
//!
//! A [`Placement`] returns the first N nodes for a key. It is deterministic, so all nodes with the same topology get
//! the same answer. Several strategies are implemented so that they can be compared:
//!
//! | Placement | Memory | When a node joins N nodes | When a node leaves |
//! |---|---|---|---|
//! | [`Modulo`] | none | nearly every key moves | nearly every key moves |
//! | [`Ring`], random tokens | the tokens | about 1/(N+1) of the keys move, all to the new node | only its keys move |
//! | [`Ring`], allocated tokens | the tokens | as above, and shares stay balanced | as above |
//! | [`Partitions`] | one list per partition | 1/(N+1) of the partitions move | only its partitions move |
//! | [`Slots`] | one list per slot | 1/(N+1) of the slots move | only its slots move |
//! | [`Rendezvous`] | none, but N hashes per lookup | same as the ring | same as the ring |
//! | [`Jump`] | none | same as the ring, if the new node has the highest ID | cheap only for the highest ID |
//!
//! [`BoundedLoads`] caps the number of keys per node. A key's location then depends on the other keys, so it is not a
//! placement. [`Strategy`] compares all of these and reports their metrics.
//!
//! [`movement()`] measures how many sample keys a membership change would move, [`plan`] computes the exact ranges that
//! move on a ring, and [`balance`] measures how evenly keys are distributed.

mod allocate;
mod bounded;
pub(crate) mod even_zones;
mod hash_ring;
mod jump;
mod members;
mod modulo;
mod movement;
mod names;
mod partitions;
mod regional;
mod rendezvous;
mod segments;
mod shares;
mod slots;
mod strategies;
mod sweep;
mod table;
mod token;
pub mod topology;
pub(crate) mod zone_blind;

pub use bounded::BoundedLoads;
pub use hash_ring::{Allocation, Ring};
pub use jump::{Jump, jump_hash};
pub use modulo::Modulo;
pub use movement::{Balance, Movement, MovementPlan, RangeMove, balance, movement, plan};
pub use names::NodeNames;
pub use partitions::Partitions;
pub use regional::RegionalPlacement;
pub use rendezvous::Rendezvous;
pub use slots::Slots;

#[doc(inline)]
pub use crate::base::internal::slot::{SLOTS, slot};
pub use strategies::{Figures, PARTITIONS_USUAL, Placed, STRATEGIES, Strategy};
pub use token::Token;
pub use topology::{PendingRanges, Topology, TopologyChange};

use crate::base::id::Nodes;
use crate::{NodeId, Result, Zone};

/// A cluster member, with the attributes that affect replica placement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// The member's node ID.
    pub node: NodeId,
    /// The failure domain (rack or availability zone) that the node is in.
    pub zone: Zone,
    /// The node's share of the data, relative to the other members' weights. It is usually 1.
    pub weight: u32,
}

/// A pluggable strategy that decides which nodes store a key.
///
/// A placement is immutable. Adding or removing a node returns a new placement, and the old one still describes the
/// previous topology.
pub trait Placement: core::fmt::Debug + Send + Sync {
    /// Returns the strategy's name: `ring`, `allocated`, `partitions`, `slots`, `modulo`, `rendezvous` or `jump`.
    fn name(&self) -> &'static str;

    /// Returns the members, sorted by node ID.
    fn members(&self) -> &[Member];

    /// Returns the preference list for `key`: `copies` distinct nodes with the primary replica first, or all members if
    /// there are fewer. A zone is reused only after every zone has been used.
    ///
    /// Each placement defines its own node order for a key. The list takes the first node of each zone in that order,
    /// followed by the skipped nodes in the same order. The primary replica is therefore always the first node in the
    /// order, and a shorter list is always a prefix of a longer one. Unless a cluster has `evenzones=off`, the second node of
    /// each zone comes before any third one, and so on.
    fn owners(&self, key: &[u8], copies: usize) -> Vec<NodeId>;

    /// Returns the same list as `owners`, in a type that stores short lists without allocating. Nodes call this for
    /// every request.
    fn preference(&self, key: &[u8], copies: usize) -> Nodes {
        Nodes::from_vec(self.owners(key, copies))
    }

    /// Returns the most replicas that any one key can have on `nodes`, which are distinct. The result may be too high, but
    /// never too low, because a scan relies on it to know that every key has a read quorum without those nodes.
    fn most_replicas_on(&self, nodes: &[NodeId], copies: usize) -> usize {
        nodes.len().min(copies)
    }

    /// Returns the placement after `member` joins.
    ///
    /// # Errors
    /// Returns `InvalidArgument` if the node is already a member, or if its ID or weight is invalid.
    fn with(&self, member: Member) -> Result<Box<dyn Placement>>;

    /// Returns the placement after `node` leaves.
    ///
    /// # Errors
    /// Returns `InvalidArgument` if the node is not a member or is the last member.
    fn without(&self, node: NodeId) -> Result<Box<dyn Placement>>;

    /// Returns `true` if the placement depends on the history of joins and leaves, and not only on the current members.
    fn goes_by_past(&self) -> bool {
        false
    }

    /// Returns the underlying ring, if this placement has one. Diagrams and exact movement plans need its tokens.
    fn as_ring(&self) -> Option<&Ring> {
        None
    }

    /// Returns the memory used by the placement's lookup tables, in bytes, excluding the member list.
    fn table_bytes(&self) -> usize {
        0
    }
}
