//! A placement by hash slots.

use super::table::CellTable;
use super::{Member, Placement};
use crate::base::id::Nodes;
use crate::base::internal::slot::{SLOTS, slot};
use crate::{NodeId, Result};

/// A placement that hashes keys into 16,384 slots and maps each slot to nodes through a table.
///
/// This is not consistent hashing: a slot moves only when the table is changed. As with
/// [`Partitions`](super::Partitions), a joining node takes slots from the most loaded nodes, and a leaving node's slots
/// are spread over the others.
///
/// Each slot has its own replica list, so that this placement can be compared with the others. Redis instead assigns a
/// slot to one master, whose replicas copy all of its slots.
#[derive(Clone, Debug)]
pub struct Slots {
    pub(super) table: CellTable,
}

impl Slots {
    /// Assigns each slot to `copies` of the members.
    ///
    /// # Errors
    /// Returns `InvalidArgument` if the member list is empty, too long or has duplicates, a weight is out of range, or
    /// `copies` is 0.
    pub fn new(members: Vec<Member>, copies: usize) -> Result<Self> {
        let table = CellTable::new(members, SLOTS, copies)?;
        Ok(Self { table })
    }

    /// Returns the replica list of every slot, each with the primary first.
    #[must_use]
    pub fn lists(&self) -> &[Nodes] {
        self.table.cells()
    }
}

impl Placement for Slots {
    fn name(&self) -> &'static str {
        "slots"
    }

    fn goes_by_past(&self) -> bool {
        true
    }

    fn members(&self) -> &[Member] {
        self.table.members().as_slice()
    }

    fn owners(&self, key: &[u8], copies: usize) -> Vec<NodeId> {
        self.preference(key, copies).into_vec()
    }

    fn preference(&self, key: &[u8], copies: usize) -> Nodes {
        self.table.replicas_for_cell(slot(key), copies)
    }

    fn most_replicas_on(&self, nodes: &[NodeId], copies: usize) -> usize {
        self.table.most_replicas_on(nodes, copies)
    }

    fn with(&self, member: Member) -> Result<Box<dyn Placement>> {
        let table = self.table.with_member(member)?;
        Ok(Box::new(Self { table }))
    }

    fn without(&self, node: NodeId) -> Result<Box<dyn Placement>> {
        let table = self.table.without_member(node)?;
        Ok(Box::new(Self { table }))
    }

    fn table_bytes(&self) -> usize {
        self.table.memory_bytes()
    }
}
