//! Methods that inspect a cluster: stored data, statistics, membership views and key placement.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::cluster::Cluster;
use super::config::PlacementKind;
use super::policy::Conflict;
use crate::base::limits::SAMPLE_KEYS_MAX;
use crate::membership::MemberView;
use crate::node::{Acceptor, Policy, Stats, Table, full_key};
use crate::ring::{Balance, Movement, Placement, TopologyChange, balance, movement};
use crate::{Error, NodeId, Result};

/// A key is hot if it receives more than this fraction of a node's requests.
const HOT_SHARE: f64 = 0.1;
/// The minimum number of requests that a node must have served before its hot keys are reported.
const HOT_REQUESTS_MIN: u64 = 100;

/// Cluster-wide statistics. Each node counts from its most recent start.
#[derive(Clone, Debug, Default)]
pub struct ClusterStats {
    /// The sum of the counters of all running nodes.
    pub total: Stats,
    /// The number of pending hints on each node's disk.
    pub hints: BTreeMap<NodeId, u64>,
    /// The keys that received more than 10% of some node's requests, hottest first. Each has a lower bound on its
    /// request count at those nodes.
    pub hot: Vec<(Bytes, u64)>,
}

impl Cluster {
    /// Returns the combined statistics of all running nodes.
    #[must_use]
    pub fn stats(&self) -> ClusterStats {
        let mut stats = ClusterStats::default();
        let mut hot: BTreeMap<Bytes, u64> = BTreeMap::new();
        for node in self.world.all_nodes() {
            let Some(running) = self.world.node(node) else {
                continue;
            };
            stats.total.add(&running.stats());
            let waiting: u64 = running.hint_counts().map(|(_, count)| count).sum();
            stats.hints.insert(node, waiting);
            if running.hot_keys().total() >= HOT_REQUESTS_MIN {
                for (key, count) in running.hot_keys().above(HOT_SHARE) {
                    *hot.entry(key).or_default() += count;
                }
            }
        }
        stats.hot = hot.into_iter().collect();
        stats.hot.sort_by(|a, b| (b.1, &a.0).cmp(&(a.1, &b.0)));
        stats
    }

    /// Returns how a node's failure detector sees the other members, or `None` if the node is down.
    #[must_use]
    pub fn view(&self, node: NodeId) -> Option<Vec<MemberView>> {
        let running = self.world.node(node)?;
        Some(running.detector().view(self.world.monotonic(node)))
    }

    /// Returns the pending hints as tuples of (storing node, target node, number of hints).
    #[must_use]
    pub fn hints(&self) -> Vec<(NodeId, NodeId, u64)> {
        let mut hints = Vec::new();
        for node in self.nodes() {
            if let Some(running) = self.world.node(node) {
                hints.extend(
                    running
                        .hint_counts()
                        .map(|(target, count)| (node, target, count)),
                );
            }
        }
        hints
    }

    /// Returns the replicas of a key in preference order. In the leader-based modes, the leader comes first.
    #[must_use]
    pub fn owners(&self, key: &[u8]) -> Vec<NodeId> {
        self.owners_of_prefixed_key(&full_key(0, key))
    }

    /// The owners of a key that includes its table. A custom placement that failed for the key is called again.
    pub(crate) fn owners_of_prefixed_key(&self, full: &[u8]) -> Vec<NodeId> {
        if self.mode().has_leaders() {
            return self.partition_members(full);
        }
        let key = crate::node::client_key(full);
        if let Some(parts) = self.world.custom_parts() {
            parts.retry_placement(key);
        }
        let replication = self.tables.table_for_key(full).replication;
        let copies = self.world.topology_view().copies(full, replication);
        self.placement.owners(key, copies)
    }

    /// Returns the placement that maps keys to nodes. In the leader-based modes it places whole partitions, so use
    /// [`Cluster::owners`] to find a key.
    #[must_use]
    pub fn placement(&self) -> &dyn Placement {
        &*self.placement
    }

    /// Reads a key of the default table directly from one node's disk, bypassing quorums.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist, and [`Error::Corruption`] if its disk can't be
    /// read.
    pub fn peek(&self, node: NodeId, key: &[u8]) -> Result<Vec<Bytes>> {
        self.peek_in(node, key, None)
    }

    /// Reads a key of `table` directly from one node's disk, and formats the values as a get would. For a register,
    /// this returns the value that the node accepted last or, in the leader-based modes, applied last.
    ///
    /// # Errors
    /// Same as [`Cluster::peek`] and [`Cluster::holds_registers`].
    pub fn peek_in(&self, node: NodeId, key: &[u8], table: Option<&str>) -> Result<Vec<Bytes>> {
        let full = full_key(self.table(table)?, key);
        let wall = self.world.wall(node)?;
        if self.mode().has_leaders() {
            let state = self
                .world
                .applied_key_state(node, &full)?
                .unwrap_or_default();
            return Ok(state.value_at(wall).cloned().into_iter().collect());
        }
        let of = self.tables.table_for_key(&full);
        if of.is_of_registers() {
            let accepted = self.world.acceptor(node, &full)?;
            return Ok(accepted.state.value_at(wall).cloned().into_iter().collect());
        }
        match of.policy {
            Policy::Crdt(_) => of.visible_values(&self.world.cell(node, &full)?, wall),
            _ => Ok(self.world.cell(node, &full)?.values(wall)),
        }
    }

    /// Returns whether a table's keys are registers, whose replicas use consensus for every change. `None` selects the
    /// default table.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if the table doesn't exist.
    pub fn holds_registers(&self, table: Option<&str>) -> Result<bool> {
        let table = self.tables.get(self.table(table)?);
        Ok(table.is_some_and(Table::is_of_registers))
    }

    /// Returns how a table resolves concurrent writes. `None` selects the default table.
    ///
    /// # Errors
    /// Same as [`Cluster::holds_registers`].
    pub fn conflict(&self, table: Option<&str>) -> Result<Conflict> {
        Ok(self.conflicts[usize::from(self.table(table)?)])
    }

    /// Returns the replicas of a key in `table`, in preference order.
    ///
    /// # Errors
    /// Same as [`Cluster::holds_registers`].
    pub fn owners_in(&self, key: &[u8], table: Option<&str>) -> Result<Vec<NodeId>> {
        Ok(self.owners_of_prefixed_key(&full_key(self.table(table)?, key)))
    }

    /// Reads a register's Paxos acceptor state (promised and accepted) from the disk of each replica.
    ///
    /// # Errors
    /// Same as [`Cluster::holds_registers`]. Also returns [`Error::Corruption`](crate::Error::Corruption) if a disk
    /// can't be read.
    pub fn acceptors(&self, key: &[u8], table: Option<&str>) -> Result<Vec<(NodeId, Acceptor)>> {
        self.world.require_leaderless_mode("reading Paxos state")?;
        let full = full_key(self.table(table)?, key);
        let owners = self.owners_in(key, table)?;
        let of = |node| Ok((node, self.world.acceptor(node, &full)?));
        owners.into_iter().map(of).collect()
    }

    /// Returns the root hash of each of a node's Merkle trees, paired with the replica set that the tree covers.
    ///
    /// # Errors
    /// Returns [`Unavailable`](crate::Error::Unavailable) if the node is down.
    pub fn tree_roots(&self, node: NodeId) -> Result<Vec<(Vec<NodeId>, u64)>> {
        self.world.tree_roots(node)
    }

    /// Estimates how much data a join or leave would move under the placement algorithm `kind`, using a sample of
    /// `keys` keys. The cluster isn't changed.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the joining node is already a member, the leaving node isn't a member, the
    /// sample is too large or the cluster isn't leaderless.
    pub fn estimate_data_movement(
        &self,
        change: &TopologyChange,
        kind: PlacementKind,
        keys: u64,
    ) -> Result<Movement> {
        self.world
            .require_leaderless_mode("estimating key movement")?;
        if self.config.leaders.regions.is_multi_region() {
            return Err(crate::ring::RegionalPlacement::fixed_membership_error());
        }
        let keys = checked_sample_keys(keys)?;
        let before = self
            .config()
            .place(kind, self.placement().members().to_vec())?;
        let after = match change {
            TopologyChange::Join(member) => before.with(*member)?,
            TopologyChange::Leave(node) => before.without(*node)?,
            _ => return Err(Error::invalid("only a join or a leave can be planned")),
        };
        Ok(movement(&*before, &*after, self.config().replication, keys))
    }

    /// Measures how evenly a sample of `keys` keys is spread across the nodes. Only primary replicas are counted.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the sample is too large or the cluster isn't leaderless.
    pub fn balance(&self, keys: u64) -> Result<Balance> {
        self.world
            .require_leaderless_mode("measuring key balance")?;
        Ok(balance(self.placement(), checked_sample_keys(keys)?))
    }
}

/// Returns the sample keys used for placement statistics: `key-0`, `key-1`, and so on.
pub fn sample_keys(count: u64) -> impl Iterator<Item = Vec<u8>> {
    (0..count).map(|number| format!("key-{number}").into_bytes())
}

fn checked_sample_keys(keys: u64) -> Result<impl Iterator<Item = Vec<u8>>> {
    if (1..=SAMPLE_KEYS_MAX).contains(&keys) {
        return Ok(sample_keys(keys));
    }
    Err(Error::invalid(format!(
        "keys={keys} must be between 1 and {SAMPLE_KEYS_MAX}"
    )))
}
