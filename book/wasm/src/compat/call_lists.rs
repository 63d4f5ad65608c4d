//! The released lists of calls. Their lengths are part of their types, so they can't follow the table of calls.

use crate::Examiner;

/// The names of the released API calls that [`crate::handle_stateless_call`] handles.
pub const PERFORMED: [&str; 5] = ["run", "ring", "tree", "curve", "compare"];

impl Examiner {
    /// The names of the released API calls that the examiner handles.
    pub const CALLS: [&str; 5] = ["answer", "mark", "vote", "predict", "recall"];
}
