//! Which machines of a store or a cache each of its drawn boxes stands for.

use core::ops::Range;

use crate::graph::GraphBox;

/// A drawn node, replica or shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnNode {
    pub id: String,
    /// The label, or the ID if there is none.
    pub name: String,
    /// The positions of its machines, counted from 0. A leader comes just before its followers.
    pub machines: Range<usize>,
    /// Whether it is drawn as the box that the replicas follow.
    pub leads: bool,
}

impl GraphBox {
    /// Returns the box that is drawn for exactly the machine at this position, counted from 0.
    #[must_use]
    pub fn drawn_node(&self, position: usize) -> Option<&DrawnNode> {
        self.drawn_nodes
            .iter()
            .find(|it| it.machines == (position..position + 1))
    }

    #[must_use]
    pub fn node_name(&self, position: usize) -> Option<&str> {
        self.drawn_node(position).map(|it| it.name.as_str())
    }
}
