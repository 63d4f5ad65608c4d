//! Layer 5: the protocols, which never import each other.
//!
//! Each owns its state, works on the shared context, and gets its inputs from the dispatcher through `receive`,
//! `on_storage_result` and `on_timer`. A protocol that needs another one's help returns the work to the dispatcher,
//! raises a `ProtocolEvent`, or declares a trait that the dispatcher implements, as `topology` does.

pub(crate) mod custom;
pub(crate) mod gossip;
pub(crate) mod leaderless;
pub(crate) mod partitioned;
pub mod paxos;
pub mod topology;
