//! Runs several of the learner's parts in one cluster.

use core::time::Duration;
use std::sync::Arc;

use kvorum::NodeId;
use kvorum::causal::{Causality, Stamp, StampClock};
use kvorum::membership::Detector;
use kvorum::node::{DiffRows, HintStore, MergeValues, OwnNode, ResolveRead};
use kvorum::ring::{Member, Placement};
use kvorum::sim::{DetectorStart, OwnParts, WholeStart};
use kvorum::storage::Options;

/// Combines parts that replace different components. The engine supplies the components that none of them replaces.
#[must_use]
pub fn combine_parts(parts: Vec<Arc<dyn OwnParts>>) -> Arc<dyn OwnParts> {
    Arc::new(Combined(parts))
}

#[derive(Debug)]
struct Combined(Vec<Arc<dyn OwnParts>>);

impl OwnParts for Combined {
    fn placement(&self, node: NodeId, members: &[Member]) -> Option<Arc<dyn Placement>> {
        self.0.iter().find_map(|it| it.placement(node, members))
    }

    fn retry_placement(&self, key: &[u8]) {
        self.0.iter().for_each(|it| it.retry_placement(key));
    }

    fn clock(&self, node: NodeId, seen: Stamp) -> Option<Box<dyn StampClock>> {
        self.0.iter().find_map(|it| it.clock(node, seen))
    }

    fn detector(&self, start: &DetectorStart<'_>) -> Option<Box<dyn Detector>> {
        self.0.iter().find_map(|it| it.detector(start))
    }

    fn resolve_read(&self, node: NodeId) -> Option<Box<dyn ResolveRead>> {
        self.0.iter().find_map(|it| it.resolve_read(node))
    }

    fn causality(&self) -> Option<Arc<dyn Causality>> {
        self.0.iter().find_map(|it| it.causality())
    }

    fn merge_values(&self) -> Option<Arc<dyn MergeValues>> {
        self.0.iter().find_map(|it| it.merge_values())
    }

    fn hint_store(&self, node: NodeId, window: Duration) -> Option<Box<dyn HintStore>> {
        self.0.iter().find_map(|it| it.hint_store(node, window))
    }

    fn diff_rows(&self, node: NodeId) -> Option<Box<dyn DiffRows>> {
        self.0.iter().find_map(|it| it.diff_rows(node))
    }

    fn storage(&self, node: NodeId, usual: Options) -> Options {
        let parts = self.0.iter();
        parts.fold(usual, |options, it| it.storage(node, options))
    }

    fn whole_node(&self, start: &WholeStart) -> Option<Box<dyn OwnNode>> {
        self.0.iter().find_map(|it| it.whole_node(start))
    }

    fn nodes_receive_options(&self) -> bool {
        self.0.iter().all(|it| it.nodes_receive_options())
    }
}
