//! Deprecated aliases for names that earlier releases used.

use super::World;
use super::trace::{Recording, Trace};
use crate::node::TopologyView;

// An enum is re-exported, because `use` can't import variants through a type alias.
/// The old name of [`super::trace::RecordingFrame`].
#[deprecated(since = "0.2.0", note = "renamed to `RecordingFrame`")]
pub use super::trace::RecordingFrame as FilmFrame;

/// The old name of [`Recording`].
#[deprecated(since = "0.2.0", note = "renamed to `Recording`")]
pub type Film = Recording;

impl Trace {
    /// The old name of [`Self::recording`].
    #[deprecated(since = "0.2.0", note = "renamed to `recording`")]
    #[must_use]
    pub fn film(&self) -> Option<&Recording> {
        self.recording()
    }
}

impl World {
    /// The old name of [`Self::topology_view`].
    #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
    #[must_use]
    pub fn shape(&self) -> &TopologyView {
        self.topology_view()
    }
}
