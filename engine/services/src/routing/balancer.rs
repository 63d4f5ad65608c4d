//! A round-robin load balancer with health checks.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum_base::{Error, NodeId, Result};
use kvorum_node::node::RegionId;

use super::{ClusterView, validate_interval};
use crate::events::GatewayEvent;

/// The number of health checks in a row that a node must miss before it gets no more requests.
const MISSES_MAX: u32 = 2;

/// The settings of a [`LoadBalancer`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BalancerSettings {
    /// The interval between health checks.
    pub health_check: Duration,
}

impl Default for BalancerSettings {
    fn default() -> Self {
        Self {
            health_check: Duration::from_secs(2),
        }
    }
}

/// Spreads each region's requests over its nodes. A node is dropped after two missed health checks, and returns after
/// one that it answers.
#[derive(Debug, Default)]
pub struct LoadBalancer {
    settings: BalancerSettings,
    is_down: bool,
    misses: BTreeMap<NodeId, u32>,
    requests: BTreeMap<NodeId, u64>,
    turns: BTreeMap<RegionId, usize>,
}

impl LoadBalancer {
    /// Creates a load balancer that assumes that every node is healthy.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the interval is out of range.
    pub fn new(settings: BalancerSettings) -> Result<Self> {
        validate_interval("healthcheck", settings.health_check)?;
        Ok(Self {
            settings,
            ..Self::default()
        })
    }

    /// Returns the settings.
    #[must_use]
    pub fn settings(&self) -> &BalancerSettings {
        &self.settings
    }

    /// Crashes or restarts the load balancer. Either way, it forgets the results of its health checks.
    pub fn set_running(&mut self, is_up: bool) {
        self.is_down = !is_up;
        self.misses.clear();
    }

    /// Returns whether the load balancer is running.
    #[must_use]
    pub fn is_up(&self) -> bool {
        !self.is_down
    }

    /// Returns whether the load balancer sends requests to `node`.
    #[must_use]
    pub fn is_healthy(&self, node: NodeId) -> bool {
        self.misses.get(&node).is_none_or(|it| *it < MISSES_MAX)
    }

    /// Returns the number of attempts that the load balancer has sent to `node`.
    #[must_use]
    pub fn request_count_for_node(&self, node: NodeId) -> u64 {
        self.requests.get(&node).copied().unwrap_or(0)
    }

    /// Checks every member once, and returns each change.
    pub fn check_nodes(&mut self, cluster: &dyn ClusterView) -> Vec<GatewayEvent> {
        let mut events = Vec::new();
        for node in cluster.members().into_iter().filter(|_| !self.is_down) {
            let misses = self.misses.entry(node).or_default();
            let was_healthy = *misses < MISSES_MAX;
            *misses = match cluster.is_responsive(node) {
                true => 0,
                false => MISSES_MAX.min(*misses + 1),
            };
            match (was_healthy, *misses < MISSES_MAX) {
                (true, false) => events.push(GatewayEvent::BalancerDroppedNode {
                    node,
                    misses: MISSES_MAX.into(),
                }),
                (false, true) => events.push(GatewayEvent::BalancerRestoredNode { node }),
                _ => {}
            }
        }
        events
    }

    pub(super) fn retain_healthy(&self, nodes: &mut Vec<NodeId>) -> Result<()> {
        nodes.retain(|node| self.is_healthy(*node));
        let detail = match (self.is_down, nodes.is_empty()) {
            (true, _) => "the load balancer is down; restart it, or choose a node with via",
            (false, true) => {
                "the load balancer has no healthy node; restart one, and wait for a health check"
            }
            (false, false) => return Ok(()),
        };
        Err(Error::Unavailable {
            detail: detail.to_owned(),
        })
    }

    pub(super) fn next_round_robin(&mut self, region: RegionId) -> usize {
        let turn = self.turns.entry(region).or_default();
        core::mem::replace(turn, turn.wrapping_add(1))
    }

    pub(super) fn record_request(&mut self, node: NodeId) {
        *self.requests.entry(node).or_default() += 1;
    }
}
