//! Extension points for replacing built-in node components with custom implementations.

use core::fmt;
use core::time::Duration;
use std::sync::Arc;

use crate::NodeId;
use crate::base::time::Mono;
use crate::causal::{Causality, Stamp, StampClock};
use crate::membership::{Detector, PhiSettings};
use crate::node::{DiffRows, HintStore, MergeValues, OwnNode, ResolveRead};
use crate::ring::{Member, Placement};
use crate::storage::Options;

/// The parameters for creating a failure detector when a node starts.
#[derive(Clone, Debug)]
pub struct DetectorStart<'a> {
    /// The node that the failure detector runs on.
    pub node: NodeId,
    /// The node's incarnation number, which increases on every restart.
    pub life: u32,
    /// The cluster's members, which are all assumed to be alive initially.
    pub members: &'a [NodeId],
    /// The current virtual time.
    pub now: Mono,
    /// The seed for the component's random number generator.
    pub seed: u64,
    /// The [`PhiAccrual`](crate::membership::PhiAccrual) settings derived from the cluster's configuration.
    pub phi: PhiSettings,
}

/// The parameters for starting a [custom node implementation](OwnNode).
#[derive(Clone, Debug)]
pub struct WholeStart {
    /// The id of the node being started.
    pub node: NodeId,
    /// The node's incarnation number, which increases on every restart.
    pub life: u32,
    /// The mapping from keys to their replicas.
    pub placement: Arc<dyn Placement>,
    /// The replication factor, N.
    pub copies: usize,
    /// The seed for the component's random number generator.
    pub seed: u64,
}

/// A factory for custom node components, such as a ring, a clock, a failure detector or a hint store. If a method
/// returns `None`, the node uses the built-in component selected by its settings.
///
/// Components can't return errors. To report a failure, the implementation [aborts the
/// run](crate::base::stop::Stop::abort_operation) and returns any reasonable value until the abort takes effect.
pub trait OwnParts: fmt::Debug + Send + Sync {
    /// Returns the placement that `node` uses to map keys to the cluster's initial `members`. The checkers and diagrams
    /// call this with `n0`, which is not a real node.
    fn placement(&self, _node: NodeId, _members: &[Member]) -> Option<Arc<dyn Placement>> {
        None
    }

    /// Called when a client uses `key`. A custom placement that failed for this key should try again.
    fn retry_placement(&self, _key: &[u8]) {}

    /// Returns the clock for a node's next incarnation. Its timestamps must be greater than `seen`.
    fn clock(&self, _node: NodeId, _seen: Stamp) -> Option<Box<dyn StampClock>> {
        None
    }

    /// Returns the failure detector for a node's next incarnation.
    fn detector(&self, _start: &DetectorStart<'_>) -> Option<Box<dyn Detector>> {
        None
    }

    /// Returns the component that resolves replica responses to reads, for a node's next incarnation.
    fn resolve_read(&self, _node: NodeId) -> Option<Box<dyn ResolveRead>> {
        None
    }

    /// Returns the component that decides which versions of a key are superseded, in tables that keep siblings. All
    /// nodes share it.
    fn causality(&self) -> Option<Arc<dyn Causality>> {
        None
    }

    /// Returns the component that merges concurrent values into one, in the default table.
    fn merge_values(&self) -> Option<Arc<dyn MergeValues>> {
        None
    }

    /// Returns the hint store for a node's next incarnation, which decides which hints to keep and replay. `window` is
    /// the maximum age of a hint.
    fn hint_store(&self, _node: NodeId, _window: Duration) -> Option<Box<dyn HintStore>> {
        None
    }

    /// Returns the component that finds the Merkle tree leaves that differ from a peer's during repair, for a node's
    /// next incarnation.
    fn diff_rows(&self, _node: NodeId) -> Option<Box<dyn DiffRows>> {
        None
    }

    /// Returns a node's storage options, given the defaults in `usual`. Override this to plug in a custom Bloom filter,
    /// for example.
    fn storage(&self, _node: NodeId, usual: Options) -> Options {
        usual
    }

    /// Returns a replacement for all of a node's logic in its next incarnation. The built-in node then only provides
    /// access to the network and the disk.
    fn whole_node(&self, _start: &WholeStart) -> Option<Box<dyn OwnNode>> {
        None
    }

    /// Returns whether the nodes see a request's options, such as its consistency level and TTL. If a custom node
    /// doesn't, the cluster rejects those options.
    fn nodes_receive_options(&self) -> bool {
        true
    }
}
