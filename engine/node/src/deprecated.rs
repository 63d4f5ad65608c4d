//! Deprecated aliases for names that earlier releases used.

use std::time::Duration;

use crate::Result;
use crate::base::id::Nodes;
use crate::dispatcher::Node;
use crate::messages::Message;
use crate::messages::contents::MessageContents;
use crate::replica::{Keyspace, MerkleTrees, Replica, read_low_water_mark};
use crate::storage::Store;
use crate::types::{FORWARD_TIMEOUT, LowWaterMark, TopologyView};

/// The old name of [`NodeAction`](crate::node::NodeAction).
#[deprecated(since = "0.2.0", note = "renamed to `NodeAction`")]
pub use crate::protocols::custom::NodeAction as Deed;

/// The old name of [`MerkleTrees`].
#[deprecated(since = "0.2.0", note = "renamed to `MerkleTrees`")]
pub type Forest = MerkleTrees;

/// The old name of [`FORWARD_TIMEOUT`].
#[deprecated(since = "0.2.0", note = "renamed to `FORWARD_TIMEOUT`")]
pub const FORWARD_PATIENCE: Duration = FORWARD_TIMEOUT;

/// The old name of [`read_low_water_mark`].
#[deprecated(since = "0.2.0", note = "renamed to `read_low_water_mark`")]
pub fn read_floor(store: &Store) -> Result<LowWaterMark> {
    read_low_water_mark(store)
}

impl Keyspace {
    /// The old name of [`Self::topology_view`].
    #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
    #[must_use]
    pub fn shape(&self) -> &TopologyView {
        self.topology_view()
    }

    /// The old name of [`Self::with_topology_view`].
    #[deprecated(since = "0.2.0", note = "renamed to `with_topology_view`")]
    #[must_use]
    pub fn shaped(&self, view: TopologyView) -> Self {
        self.with_topology_view(view)
    }
}

impl Message {
    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `trace_contents`")]
    pub fn contents(&self) -> MessageContents<'_> {
        self.trace_contents()
    }

    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `is_routine_traffic`")]
    pub fn is_routine(&self) -> bool {
        self.is_routine_traffic()
    }

    /// The old name of [`Self::is_maintenance`].
    #[deprecated(since = "0.2.0", note = "renamed to `is_maintenance`")]
    #[must_use]
    pub fn is_upkeep(&self) -> bool {
        self.is_maintenance()
    }
}

impl Node {
    /// The old name of [`Self::topology_view`].
    #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
    #[must_use]
    pub fn shape(&self) -> &TopologyView {
        self.topology_view()
    }
}

impl Replica {
    /// The old name of [`Self::begin_incarnation`].
    #[deprecated(since = "0.2.0", note = "renamed to `begin_incarnation`")]
    pub fn begin_life(&mut self, incarnation: u32) -> Result<()> {
        self.begin_incarnation(incarnation)
    }

    /// The old name of [`Self::merkle_trees`].
    #[deprecated(since = "0.2.0", note = "renamed to `merkle_trees`")]
    #[must_use]
    pub fn forest(&self) -> &MerkleTrees {
        self.merkle_trees()
    }

    /// The old name of [`Self::topology_view`].
    #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
    #[must_use]
    pub fn shape(&self) -> &TopologyView {
        self.topology_view()
    }
}

impl TopologyView {
    /// The old name of [`Self::pending_owners_of`].
    #[deprecated(since = "0.2.0", note = "renamed to `pending_owners_of`")]
    #[must_use]
    pub fn coming_of(&self, key: &[u8], replication: usize) -> Nodes {
        self.pending_owners_of(key, replication)
    }
}
