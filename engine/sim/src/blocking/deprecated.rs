//! Deprecated aliases for names that earlier releases used.

use core::time::Duration;

use super::{Cluster, Journal, JournalEntry, Ticket};
use crate::ring::TopologyChange;
use crate::{NodeId, Result};

// An enum is re-exported, because `use` can't import variants through a type alias.
/// The old name of [`super::JournalEntry`].
#[deprecated(since = "0.2.0", note = "renamed to `JournalEntry`")]
pub use super::JournalEntry as JournalDeed;

impl Journal {
    /// The old name of [`Self::entries`].
    #[deprecated(since = "0.2.0", note = "renamed to `entries`")]
    #[must_use]
    pub fn deeds(&self) -> &[JournalEntry] {
        self.entries()
    }
}

impl Cluster {
    /// The old name of [`Self::change_topology`].
    #[deprecated(since = "0.2.0", note = "renamed to `change_topology`")]
    pub fn reshape(&mut self, change: &TopologyChange, via: Option<NodeId>) -> Result<u64> {
        self.change_topology(change, via)
    }

    /// The old name of [`Self::start_topology_change`].
    #[deprecated(since = "0.2.0", note = "renamed to `start_topology_change`")]
    pub fn start_reshape(
        &mut self,
        change: &TopologyChange,
        via: Option<NodeId>,
        timeout: Option<Duration>,
    ) -> Result<Ticket> {
        self.start_topology_change(change, via, timeout)
    }
}
