//! A deterministic cluster simulator with a virtual clock. The same seed always produces a byte-identical run.
//!
//! The [`World`] holds every node with its disk and clock, the network between them, and a single event queue. It
//! delivers inputs to the nodes in virtual time order and derives every delay, message loss and torn write from the
//! seed, so the seed alone reproduces a run. The network, each machine and the fault injector have separate random
//! number generators, so that using one doesn't change the sequence of another.
//!
//! | fault | methods | types |
//! |---|---|---|
//! | message loss, duplication, delay and reordering | [`World::network`], [`World::link`] | [`NetworkConfig`], [`LinkConfig`], [`Delay`] |
//! | loss or delay of one specific message | [`World::drop_message`], [`World::delay_message`] | |
//! | held links | [`World::hold`], [`World::release`] | |
//! | network partitions | [`World::partition`], [`World::oneway`], [`World::isolate`], [`World::bridge`], [`World::heal`] | |
//! | node crashes, pauses and disk loss | [`World::kill`], [`World::restart`], [`World::pause`], [`World::wipe`] | |
//! | slow, full or corrupt disks; ignored or failed fsyncs | [`World::disk`] | [`DiskFault`] |
//! | clock skew and drift | [`World::clock`] | [`ClockFault`] |
//!
//! [`World::faults`] reports how often each fault took effect. In Raft mode, [`World::raft_safety`] reports the first
//! violation of Raft's safety properties.
//!
//! [`Post`] provides the simulated network by itself, for nodes implemented outside the engine, such as a learner's
//! own.

pub use crate::trace;

pub use crate::clock::{ClockFault, DRIFT_PPM_MAX, MachineClock};
pub use crate::counts::{FaultCounts, FaultKind};
pub use crate::disks::DiskFault;
pub(crate) use crate::faults::COORDINATOR_CRASHED;
pub(crate) use crate::groups::{
    GroupDetail, GroupFacts, ReplicaData, ReplicaFacts, SettleDetector, index_of_group_containing,
};
pub(crate) use crate::lineage::BranchPoint;
pub use crate::network::{Delay, LinkConfig, NetworkConfig};
pub use crate::own_parts::{DetectorStart, OwnParts, WholeStart};
pub use crate::post::{Post, Posted};
pub(crate) use crate::routing::{
    WorldView, activate_region, drop_outbound_messages, install_balancer,
};
pub(crate) use crate::services::{submit_to_services, with_router};
pub use crate::world::{DetectorKind, EndedRequest, MEMTABLE_BYTES_USUAL, World, WorldConfig};
