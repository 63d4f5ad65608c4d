//! Deprecated aliases for names that earlier releases used.

use crate::node::TopologyView;
use crate::sim::World;
use crate::trace::{Recording, Trace};

// An enum is re-exported, because `use` can't import variants through a type alias.
/// The old name of [`crate::trace::RecordingFrame`].
#[deprecated(since = "0.2.0", note = "renamed to `RecordingFrame`")]
pub use crate::trace::RecordingFrame as FilmFrame;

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
    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `begin_recording_segment`")]
    pub fn begin_take(&mut self, number: usize, keys_max: usize) {
        self.begin_recording_segment(number, keys_max);
    }

    #[doc(hidden)]
    #[deprecated(since = "0.2.0", note = "renamed to `end_recording_segment`")]
    pub fn end_take(&mut self) {
        self.end_recording_segment();
    }

    /// The old name of [`Self::topology_view`].
    #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
    #[must_use]
    pub fn shape(&self) -> &TopologyView {
        self.topology_view()
    }
}
