//! What nodes say to each other about tombstones that may go.

use bytes::Bytes;

use crate::node::wire;

/// A key's tombstone: the full key, and its cell's digest.
pub type Tombstone = (Bytes, u64);

/// What nodes say about tombstones.
#[derive(Clone, Debug)]
pub enum PurgeMessage {
    /// To every node: can these go? The round's epoch, which is to come.
    Survey(u64, Vec<Tombstone>),
    /// From a node: these can.
    Surveyed(u64, Vec<bool>),
    /// To every node: go on to this epoch.
    Advance(u64),
    /// From a node: done, and durable.
    Advanced(u64),
    /// To every node: can they still?
    Confirm(u64),
    /// From a node: these can.
    Confirmed(u64, Vec<bool>),
    /// To every owner: remove these.
    Purge(u64, Vec<Tombstone>),
}

impl PurgeMessage {
    /// One or two words for pictures and traces.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Survey(..) => "survey",
            Self::Surveyed(..) => "surveyed",
            Self::Advance(_) => "advance",
            Self::Advanced(_) => "advanced",
            Self::Confirm(_) => "confirm",
            Self::Confirmed(..) => "confirmed",
            Self::Purge(..) => "purge",
        }
    }
}

wire::enums! {
    PurgeMessage {
        0 Survey(epoch, tombstones),
        1 Surveyed(epoch, can_go),
        2 Advance(epoch),
        3 Advanced(epoch),
        4 Confirm(epoch),
        5 Confirmed(epoch, can_go),
        6 Purge(epoch, tombstones),
    }
}
