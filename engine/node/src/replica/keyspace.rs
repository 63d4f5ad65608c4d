//! Interprets stored keys: whether a key holds a cell or an internal record, which nodes replicate it, and how its
//! conflicts are resolved.

use std::sync::Arc;

use crate::base::hash::hash64;
use crate::base::mutant::Mutant;
use crate::causal::Resolve;
use crate::ring::{Placement, Ring};
use crate::types::{Policy, StoreSwitches, Tables, TopologyView, client_key};
use crate::{Error, NodeId, Result};

use super::injected_bugs;

/// The lowest key prefix byte of the replica's internal records. Lower prefix bytes are table ids.
pub(super) const RECORDS: u8 = 0xf0;

/// The key prefix byte of stored hints.
pub(super) const HINTS: u8 = 0xf1;

/// The key prefix byte of stored Paxos acceptor state.
pub(crate) const REGISTERS: u8 = 0xf3;

/// The key prefix byte of the replica's metadata records.
pub(super) const METADATA: u8 = 0xf2;

/// Returns the client's key whose value a node stores under `stored`, or `None` if that is one of the node's own records.
#[must_use]
pub fn stored_client_key(stored: &[u8]) -> Option<&[u8]> {
    match *stored.first()? < RECORDS {
        true => Some(client_key(stored)),
        false => super::partitions::key_of_value_record(stored).map(client_key),
    }
}

/// Maps a table-prefixed key to its table, replicas and conflict policy. The results depend only on the key, not on
/// stored data.
#[derive(Clone, Debug)]
pub struct Keyspace {
    view: TopologyView,
    pub(super) tables: Arc<Tables>,
    pub(super) switches: StoreSwitches,
    pub(super) mutant: Option<Mutant>,
}

impl Keyspace {
    /// Returns whether the clients' data is in partitions, so that there are no cells or registers to scan for. A node
    /// with a damaged SSTable must still be able to enter a new epoch and to help readmit a peer.
    pub(super) fn is_partitioned(&self) -> bool {
        self.tables.leaders().mode.has_leaders()
    }

    /// Creates a keyspace with the given initial placement and tables. `mutant` enables an injected bug, for tests
    /// only.
    #[must_use]
    pub fn new(placement: Arc<dyn Placement>, tables: Arc<Tables>, mutant: Option<Mutant>) -> Self {
        Self {
            view: TopologyView::founding(placement),
            tables,
            switches: StoreSwitches::COMPLETE,
            mutant,
        }
    }

    /// Sets the parts that a simulated store has. By default, it has all of them.
    #[must_use]
    pub fn with_switches(self, switches: StoreSwitches) -> Self {
        Self { switches, ..self }
    }

    /// Returns a copy of this keyspace that uses the topology `view`.
    #[must_use]
    pub fn with_topology_view(&self, view: TopologyView) -> Self {
        Self {
            view,
            ..self.clone()
        }
    }

    /// Returns the current topology, including the placement of keys on replicas.
    #[must_use]
    pub fn topology_view(&self) -> &TopologyView {
        &self.view
    }

    fn replication_factor(&self, key: &[u8]) -> usize {
        self.tables.table_for_key(key).replication
    }

    /// Returns whether `node` is a current or pending replica of the key.
    pub(super) fn is_current_or_pending_replica(&self, node: NodeId, key: &[u8]) -> bool {
        self.view.holds(node, key, self.replication_factor(key))
    }

    /// Returns whether `node` is a current replica of the key.
    pub(super) fn is_current_replica(&self, node: NodeId, key: &[u8]) -> bool {
        self.view
            .owners_of(key, self.replication_factor(key))
            .contains(&node)
    }

    /// Returns whether `node` is a pending replica of the key but not a current one.
    pub(super) fn is_only_pending_replica(&self, node: NodeId, key: &[u8]) -> bool {
        self.view.gains(node, key, self.replication_factor(key))
    }

    /// Replaces the table definitions.
    pub(super) fn set_tables(&mut self, tables: Arc<Tables>) {
        self.tables = tables;
    }

    /// Returns the conflict policy of the key's table.
    pub(super) fn conflict_policy(&self, key: &[u8]) -> &Policy {
        &self.tables.table_for_key(key).policy
    }

    /// Checks that `key` belongs to a table, so that a peer can't overwrite the replica's internal records.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the key is empty or its first byte is not in the range of table ids.
    pub fn validate_key(&self, key: &[u8]) -> Result<()> {
        if is_cell_key(key) {
            return Ok(());
        }
        Err(Error::invalid(
            "a key of no table: its first byte names one, 0 to 239",
        ))
    }

    /// Returns the resolver that decides which of the key's concurrent versions are kept.
    #[must_use]
    pub fn resolve(&self, key: &[u8]) -> &dyn Resolve {
        injected_bugs::conflict_resolver_with_bug(self.mutant, self.tables.resolve(key))
    }

    /// Returns the key's replication factor.
    #[must_use]
    pub fn copies(&self, key: &[u8]) -> usize {
        self.view.copies(key, self.replication_factor(key))
    }

    /// Returns the key's replicas, primary replica first.
    #[must_use]
    pub fn owners(&self, key: &[u8]) -> Vec<NodeId> {
        self.view
            .owners
            .owners(placement_key(key), self.copies(key))
    }

    /// Returns the ring and the key's segment, which is the index of the token that owns the key. All keys in a segment
    /// have the same replicas. Returns `None` if the placement is not a ring.
    pub(super) fn ring_segment(&self, key: &[u8]) -> Option<(&Ring, usize)> {
        let ring = self.view.owners.as_ring()?;
        let (position, tokens) = (hash64(placement_key(key)), ring.tokens());
        let first = tokens.partition_point(|(token, _)| token.0 < position);
        Some((ring, if first == tokens.len() { 0 } else { first }))
    }
}

/// Returns the part of a table-prefixed key that determines its placement: everything after the table id.
fn placement_key(key: &[u8]) -> &[u8] {
    client_key(key)
}

/// Returns the table-prefixed key of a register, if `stored` is the stored key of one.
pub(crate) fn parse_register_key(stored: &[u8]) -> Option<&[u8]> {
    stored.strip_prefix(&[REGISTERS])
}

/// Returns whether a stored key holds a table's cell, as opposed to an internal record.
pub(crate) fn is_cell_key(key: &[u8]) -> bool {
    key.first().is_some_and(|table| *table < RECORDS)
}
