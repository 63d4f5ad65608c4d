//! Deprecated aliases for names that earlier releases used.

use super::{PendingRanges, Topology, TopologyChange};
use crate::Result;

// An enum is re-exported, because `use` can't import variants through a type alias.
/// The old name of [`super::TopologyChange`].
#[deprecated(since = "0.2.0", note = "renamed to `TopologyChange`")]
pub use super::TopologyChange as Reshape;

/// The old name of [`PendingRanges`].
#[deprecated(since = "0.2.0", note = "renamed to `PendingRanges`")]
pub type Coming = PendingRanges;

impl Topology {
    /// The old name of [`Self::with_change`].
    #[deprecated(since = "0.2.0", note = "renamed to `with_change`")]
    pub fn reshaped(&self, change: &TopologyChange, copies_max: usize) -> Result<Self> {
        self.with_change(change, copies_max)
    }
}
