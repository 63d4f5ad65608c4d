//! What can be seen of a cluster: what its nodes hold, count and believe, and how keys lie on them.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::cluster::Cluster;
use super::config::PlacementKind;
use super::policy::Conflict;
use crate::base::limits::SAMPLE_KEYS_MAX;
use crate::membership::MemberView;
use crate::node::{Acceptor, Policy, Stats, Table, full_key};
use crate::ring::{Balance, Movement, Placement, Reshape, balance, movement};
use crate::{Error, NodeId, Result};

/// A key is called hot when it has more than this share of a node's requests.
const HOT_SHARE: f64 = 0.1;
/// ... of at least so many requests.
const HOT_REQUESTS_MIN: u64 = 100;

/// What all nodes together have counted since each was started last.
#[derive(Clone, Debug, Default)]
pub struct ClusterStats {
    /// The counters, added up.
    pub total: Stats,
    /// Hints that wait on each node's disk.
    pub hints: BTreeMap<NodeId, u64>,
    /// Keys with more than a tenth of the requests of some node, and how many they had there at least; hottest first.
    pub hot: Vec<(Bytes, u64)>,
}

impl Cluster {
    /// What all nodes that are up have counted.
    #[must_use]
    pub fn stats(&self) -> ClusterStats {
        let mut stats = ClusterStats::default();
        let mut hot: BTreeMap<Bytes, u64> = BTreeMap::new();
        for node in self.nodes() {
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

    /// How one node sees the others; none while it is down.
    #[must_use]
    pub fn view(&self, node: NodeId) -> Option<Vec<MemberView>> {
        let running = self.world.node(node)?;
        Some(running.detector().view(self.now()))
    }

    /// Hints that wait: on which node, for which, how many.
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

    /// The nodes that hold a key, the preferred one first.
    #[must_use]
    pub fn owners(&self, key: &[u8]) -> Vec<NodeId> {
        self.owners_of_full(&full_key(0, key))
    }

    /// The owners of a key that includes its table. A custom placement that failed for the key is called again.
    pub(super) fn owners_of_full(&self, full: &[u8]) -> Vec<NodeId> {
        let key = crate::node::client_key(full);
        if let Some(parts) = self.world.own_parts() {
            parts.retry_placement(key);
        }
        let replication = self.tables.of(full).replication;
        let copies = self.world.shape().copies(full, replication);
        self.placement.owners(key, copies)
    }

    /// How keys are placed.
    #[must_use]
    pub fn placement(&self) -> &dyn Placement {
        &*self.placement
    }

    /// The values that one node's disk holds of a key of the default table, past every quorum.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] when there is no such node, [`Error::Corruption`] when its disk cannot be
    /// read.
    pub fn peek(&self, node: NodeId, key: &[u8]) -> Result<Vec<Bytes>> {
        self.peek_in(node, key, None)
    }

    /// The same of a table, as it shows values; of a register what the node has accepted last.
    ///
    /// # Errors
    /// As [`Cluster::peek`] and [`Cluster::holds_registers`].
    pub fn peek_in(&self, node: NodeId, key: &[u8], table: Option<&str>) -> Result<Vec<Bytes>> {
        let full = full_key(self.table(table)?, key);
        let wall = self.world.wall(node)?;
        let of = self.tables.of(&full);
        if of.is_of_registers() {
            let accepted = self.world.acceptor(node, &full)?;
            return Ok(accepted.state.value_at(wall).cloned().into_iter().collect());
        }
        match of.policy {
            Policy::Crdt(_) => of.shown(&self.world.cell(node, &full)?, wall),
            _ => Ok(self.world.cell(node, &full)?.values(wall)),
        }
    }

    /// Whether the keys of a table, by default the one without a name, are registers, whose owners agree on each
    /// change.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`](crate::Error::InvalidArgument) when there is no such table.
    pub fn holds_registers(&self, table: Option<&str>) -> Result<bool> {
        let table = self.tables.get(self.table(table)?);
        Ok(table.is_some_and(Table::is_of_registers))
    }

    /// How a table, by default the one without a name, joins concurrent writes.
    ///
    /// # Errors
    /// As [`Cluster::holds_registers`].
    pub fn conflict(&self, table: Option<&str>) -> Result<Conflict> {
        Ok(self.conflicts[usize::from(self.table(table)?)])
    }

    /// The nodes that hold a key of a table, the preferred one first.
    ///
    /// # Errors
    /// As [`Cluster::holds_registers`].
    pub fn owners_in(&self, key: &[u8], table: Option<&str>) -> Result<Vec<NodeId>> {
        Ok(self.owners_of_full(&full_key(self.table(table)?, key)))
    }

    /// What each owner of a register has promised and accepted, as it stands on its disk.
    ///
    /// # Errors
    /// As [`Cluster::holds_registers`]; [`Error::Corruption`](crate::Error::Corruption) when a disk cannot be read.
    pub fn acceptors(&self, key: &[u8], table: Option<&str>) -> Result<Vec<(NodeId, Acceptor)>> {
        let full = full_key(self.table(table)?, key);
        let owners = self.owners_in(key, table)?;
        let of = |node| Ok((node, self.world.acceptor(node, &full)?));
        owners.into_iter().map(of).collect()
    }

    /// The roots of a node's Merkle trees: the owners of each group, and its root.
    ///
    /// # Errors
    /// [`Unavailable`](crate::Error::Unavailable) when the node is down.
    pub fn tree_roots(&self, node: NodeId) -> Result<Vec<(Vec<NodeId>, u64)>> {
        self.world.tree_roots(node)
    }

    /// What a change would move of `keys` sample keys, under this cluster's placement or another one.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for a node that is there already, or is not, or too large a sample.
    pub fn weigh(&self, reshape: &Reshape, kind: PlacementKind, keys: u64) -> Result<Movement> {
        let keys = sample(keys)?;
        let before = self
            .config()
            .place(kind, self.placement().members().to_vec())?;
        let after = match reshape {
            Reshape::Join(member) => before.with(*member)?,
            Reshape::Leave(node) => before.without(*node)?,
            _ => return Err(Error::invalid("only a join or a leave can be planned")),
        };
        Ok(movement(&*before, &*after, self.config().replication, keys))
    }

    /// How evenly `keys` sample keys lie on the nodes, first owners only.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for too large a sample.
    pub fn balance(&self, keys: u64) -> Result<Balance> {
        Ok(balance(self.placement(), sample(keys)?))
    }
}

/// The sample that figures are computed over: `key-0`, `key-1`, …
pub fn sample_keys(count: u64) -> impl Iterator<Item = Vec<u8>> {
    (0..count).map(|number| format!("key-{number}").into_bytes())
}

fn sample(keys: u64) -> Result<impl Iterator<Item = Vec<u8>>> {
    if (1..=SAMPLE_KEYS_MAX).contains(&keys) {
        return Ok(sample_keys(keys));
    }
    Err(Error::invalid(format!(
        "keys={keys}: it must be from 1 to {SAMPLE_KEYS_MAX}"
    )))
}
