//! The messages for replaying hints to a replica that missed writes.

use bytes::Bytes;

use super::contents::{MessageContents, describe_missed_cells, from_description};
use super::wire;
use crate::causal::Cell;

/// A hinted handoff message between the node that stores hints and the replica that missed the writes.
#[derive(Clone, Debug)]
pub enum HintMessage {
    /// Delivers missed writes to a replica that is reachable again. Carries the sender's repair epoch, the batch
    /// number, and the writes, oldest first.
    Replay(u64, u64, Vec<(Bytes, Cell)>),
    /// Acknowledges that the batch with this number is durable on the replica, except for the cells at the listed
    /// indexes, which the replica rejected for now.
    Replayed(u64, Vec<usize>),
}

impl HintMessage {
    pub(crate) fn trace_contents(&self) -> MessageContents<'_> {
        match self {
            Self::Replay(_, _, cells) => describe_missed_cells(cells),
            Self::Replayed(..) => from_description("hints received"),
        }
    }

    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Replay(..) => "replay",
            Self::Replayed(..) => "replayed",
        }
    }

    /// Returns whether the message is valid in any topology epoch. See
    /// [`Message::is_valid_in_any_epoch`](crate::node::Message::is_valid_in_any_epoch).
    pub(crate) fn is_valid_in_any_epoch(&self) -> bool {
        matches!(self, Self::Replayed(..))
    }
}

wire::enums! {
    HintMessage {
        0 Replay(epoch, batch, cells),
        1 Replayed(batch, refused),
    }
}
