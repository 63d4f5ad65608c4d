//! Parts of a node that are not built in.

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

/// What a failure detector begins a node's life with.
#[derive(Clone, Debug)]
pub struct DetectorStart<'a> {
    /// Whose it is.
    pub node: NodeId,
    /// Which of its lives.
    pub life: u32,
    /// All are taken to be alive.
    pub members: &'a [NodeId],
    /// The time.
    pub now: Mono,
    /// The seed of what is left to chance.
    pub seed: u64,
    /// What the cluster's settings come to for [`PhiAccrual`](crate::membership::PhiAccrual).
    pub phi: PhiSettings,
}

/// What a [node of one's own](OwnNode) begins a life with.
#[derive(Clone, Debug)]
pub struct WholeStart {
    /// Who it is.
    pub node: NodeId,
    /// Which of its lives.
    pub life: u32,
    /// Who owns which key.
    pub placement: Arc<dyn Placement>,
    /// N: copies of each key.
    pub copies: usize,
    /// The seed of what is left to chance.
    pub seed: u64,
}

/// Makes parts for nodes: a ring, a clock, a failure detector or a store for hints of one's own. What it does not make is
/// built in, as the settings say.
///
/// A part that fails cannot say so: whoever made it [breaks off](crate::base::stop::Stop::break_off) what runs, and answers
/// with anything that makes sense until that takes effect.
pub trait OwnParts: fmt::Debug + Send + Sync {
    /// Which of `members`, those that the cluster is founded with, own a key: as `node` works it out by itself. `n0` is
    /// none of them: what is checked and drawn asks for it.
    fn placement(&self, _node: NodeId, _members: &[Member]) -> Option<Arc<dyn Placement>> {
        None
    }

    /// Called when a client uses `key`. A custom placement that failed for this key should try again.
    fn retry_placement(&self, _key: &[u8]) {}

    /// The clock of a node's next life, whose stamps lie above `seen`.
    fn clock(&self, _node: NodeId, _seen: Stamp) -> Option<Box<dyn StampClock>> {
        None
    }

    /// The failure detector of a node's next life.
    fn detector(&self, _start: &DetectorStart<'_>) -> Option<Box<dyn Detector>> {
        None
    }

    /// What a node makes of the answers to its reads, from its next life on.
    fn resolve_read(&self, _node: NodeId) -> Option<Box<dyn ResolveRead>> {
        None
    }

    /// What tells the versions of a key that stand from those that were replaced, in tables that keep siblings. Every node
    /// goes by it.
    fn causality(&self) -> Option<Arc<dyn Causality>> {
        None
    }

    /// What makes one value of several concurrent ones, in the default table.
    fn merge_values(&self) -> Option<Arc<dyn MergeValues>> {
        None
    }

    /// Which hints a node keeps in its next life, and what it replays of them; `window` is how long one may wait.
    fn hint_store(&self, _node: NodeId, _window: Duration) -> Option<Box<dyn HintStore>> {
        None
    }

    /// What finds the leaves in which a node's next life differs from a peer, when it repairs.
    fn diff_rows(&self, _node: NodeId) -> Option<Box<dyn DiffRows>> {
        None
    }

    /// How a node keeps what is on its disk, given how it usually would: a Bloom filter of one's own.
    fn storage(&self, _node: NodeId, usual: Options) -> Options {
        usual
    }

    /// All that a node does in its next life, the built-in node being no more than its way to the network and the disk.
    fn whole_node(&self, _start: &WholeStart) -> Option<Box<dyn OwnNode>> {
        None
    }
}
