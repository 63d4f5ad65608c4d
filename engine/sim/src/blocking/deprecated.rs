//! Deprecated aliases for names that earlier releases used.

use core::time::Duration;

use super::{Cluster, GetOptions, Journal, JournalEntry, LoadPlan, PutOptions, Ticket};
use crate::base::time::Mono;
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

impl LoadPlan {
    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `validate`")]
    pub fn check(&self) -> Result<()> {
        self.validate()
    }
}

impl PutOptions {
    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `to_read_options`")]
    pub fn for_read(&self) -> GetOptions {
        self.to_read_options()
    }
}

impl Cluster {
    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `check_run_duration`")]
    pub fn check_run(span: Duration) -> Result<()> {
        Self::check_run_duration(span)
    }

    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `abandon_request`")]
    pub fn give_up(&mut self, ticket: Ticket) {
        self.abandon_request(ticket);
    }

    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `schedule_action_at`")]
    pub fn plan_at(
        &mut self,
        at: Mono,
        action: impl FnOnce(&mut Self) -> Result<()> + Send + Sync + 'static,
    ) -> Result<()> {
        self.schedule_action_at(at, action)
    }

    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `describe_skipped_down_nodes`")]
    pub fn skipped_down(&self, what: &str) -> Vec<String> {
        self.describe_skipped_down_nodes(what)
    }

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
