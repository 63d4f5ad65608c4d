//! Network fault injection: partitions, held links, and delay and loss settings.

use std::collections::BTreeSet;

use crate::network::{LinkConfig, NetworkConfig};
use crate::trace::EventKind;
use crate::world::World;
use crate::{Error, NodeId, Result};

impl World {
    /// Partitions the network into `groups`, replacing any earlier partition. Unlisted nodes form one additional group.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a node is unknown or listed twice, or if there are fewer than two groups.
    pub fn partition(&mut self, groups: &[Vec<NodeId>]) -> Result<()> {
        let named = self.require_distinct_nodes(groups.iter().flatten(), "the partition")?;
        let mut groups: Vec<Vec<NodeId>> = groups
            .iter()
            .filter(|group| !group.is_empty())
            .cloned()
            .collect();
        let nodes = self.hosts.node_ids();
        let rest: Vec<NodeId> = nodes.filter(|node| !named.contains(node)).collect();
        if !rest.is_empty() {
            groups.push(rest);
        }
        if groups.len() < 2 {
            return Err(Error::invalid(
                "a partition needs two groups, such as n1 n2 and n3 n4 n5",
            ));
        }
        self.network.reach.partition(&groups);
        crate::routing::end_region_isolation(self);
        self.trace.push(self.now, EventKind::Partition { groups });
        Ok(())
    }

    /// Drops all messages sent by `from` to `to`. The opposite direction is unaffected.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a node is unknown or both nodes are the same.
    pub fn oneway(&mut self, from: NodeId, to: NodeId) -> Result<()> {
        self.check_link_endpoints(from, to)?;
        self.network.reach.block_one_way(from, to);
        self.trace.push(self.now, EventKind::Oneway { from, to });
        Ok(())
    }

    /// Disconnects a node from all other nodes, in both directions.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist.
    pub fn isolate(&mut self, node: NodeId) -> Result<()> {
        self.find_host(node)?;
        self.network.reach.isolate(node);
        self.trace.push(self.now, EventKind::Isolate { node });
        Ok(())
    }

    /// Partitions `left` from `right` while both can still reach `node`. The two groups can communicate only if that
    /// node relays for them.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a node is unknown or listed twice, or if a group is empty.
    pub fn bridge(&mut self, node: NodeId, left: &[NodeId], right: &[NodeId]) -> Result<()> {
        let named = [&node].into_iter().chain(left).chain(right);
        self.require_distinct_nodes(named, "the bridge")?;
        if left.is_empty() || right.is_empty() {
            return Err(Error::invalid(
                "a bridge is one node between two groups, such as n3 between n1 n2 and n4 n5",
            ));
        }
        self.network.reach.block_between(left, right);
        let (left, right) = (left.to_vec(), right.to_vec());
        self.trace
            .push(self.now, EventKind::Bridge { node, left, right });
        Ok(())
    }

    /// Queues the messages sent by `from` to `to` instead of delivering them, until [`release`](Self::release) or
    /// [`heal`](Self::heal). At most [`HELD_MESSAGES_MAX`](crate::base::limits::HELD_MESSAGES_MAX) messages are held
    /// across all links, and any more are dropped.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a node is unknown or both nodes are the same.
    pub fn hold(&mut self, from: NodeId, to: NodeId) -> Result<()> {
        self.check_link_endpoints(from, to)?;
        self.network.holds.hold(from, to);
        self.trace.push(self.now, EventKind::Hold { from, to });
        Ok(())
    }

    /// Releases a held link and delivers its queued messages immediately, in the order they were sent.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if a node is unknown or the link is not held.
    pub fn release(&mut self, from: NodeId, to: NodeId) -> Result<()> {
        self.check_link_endpoints(from, to)?;
        let Some(held) = self.network.holds.release(from, to) else {
            return Err(Error::invalid(format!(
                "the link from {from} to {to} is not held"
            )));
        };
        self.trace.push(self.now, EventKind::Release { from, to });
        self.release_held_messages(held);
        Ok(())
    }

    /// Ends all network partitions and releases all held links. The delay and loss settings of the network and its
    /// links are unchanged.
    pub fn heal(&mut self) {
        self.network.reach.heal();
        crate::routing::end_region_isolation(self);
        let held = self.network.holds.release_all();
        self.trace.push(self.now, EventKind::Heal);
        self.release_held_messages(held);
    }

    /// Replaces the network-wide delay and fault settings. Per-link overrides stay in effect.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`], and changes nothing, if [`NetworkConfig::check`] fails.
    pub fn network(&mut self, config: NetworkConfig) -> Result<()> {
        config.check()?;
        self.network.set_config(config);
        Ok(())
    }

    /// Returns the network-wide delay and fault settings.
    #[must_use]
    pub fn network_config(&self) -> &NetworkConfig {
        &self.network.config
    }

    /// Overrides the network settings for messages sent by `from` to `to`, replacing any earlier override.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`], and changes nothing, if a node is unknown, both nodes are the same, or
    /// [`LinkConfig::check`] fails.
    pub fn link(&mut self, from: NodeId, to: NodeId, config: LinkConfig) -> Result<()> {
        self.check_link_endpoints(from, to)?;
        config.check()?;
        self.network.set_link(from, to, config);
        Ok(())
    }

    /// Returns the overrides that are set for messages sent by `from` to `to`.
    #[must_use]
    pub fn link_config(&self, from: NodeId, to: NodeId) -> LinkConfig {
        let link = self.network.links.get(&(from, to));
        link.copied().unwrap_or_default()
    }

    fn check_link_endpoints(&self, from: NodeId, to: NodeId) -> Result<()> {
        self.require_distinct_nodes([&from, &to], "the link")
            .map(|_| ())
    }

    /// Collects `nodes` into a set. Fails if a node doesn't exist or is listed twice.
    fn require_distinct_nodes<'a>(
        &self,
        nodes: impl IntoIterator<Item = &'a NodeId>,
        what: &str,
    ) -> Result<BTreeSet<NodeId>> {
        let mut named = BTreeSet::new();
        for &node in nodes {
            self.find_host(node)?;
            if !named.insert(node) {
                return Err(Error::invalid(format!("{node} appears twice in {what}")));
            }
        }
        Ok(named)
    }
}
