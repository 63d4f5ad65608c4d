//! The messages between a read's coordinator and the replicas.

use core::time::Duration;

use bytes::Bytes;

use super::contents::{
    CarriedState, MessageContents, describe_missed_cell, display_key, from_description,
};
use super::wire;
use crate::base::id::RequestId;
use crate::causal::Cell;

/// Whether a read asks a replica for the full cell or only for its digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadPart {
    /// Request the full cell.
    Cell,
    /// Request only a hash of the cell.
    Digest,
}

/// The data that a replica returns for a read.
#[derive(Clone, Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "most replies are full cells, so boxing would add an allocation per read"
)]
pub enum ReadReply {
    /// The full cell, with all of its versions.
    Cell(Cell),
    /// A hash of the replica's cell.
    Digest(u64),
}

/// A message between a read's coordinator and a replica. Variants that push a cell to a replica also carry the sender's
/// repair epoch.
#[derive(Clone, Debug)]
pub enum ReadMessage {
    /// Asks a replica for a key's cell or digest. The duration is how much longer the coordinator will wait.
    Read(RequestId, Bytes, ReadPart, Duration),
    /// A replica's reply to a read.
    Value(RequestId, ReadReply),
    /// The replica can't serve the request, for example because it is overloaded or its disk failed. The coordinator
    /// should try another replica.
    Busy(RequestId),
    /// Blocking read repair: asks a stale replica to merge this cell and acknowledge it. The read waits for the
    /// acknowledgment.
    Mend(RequestId, u64, Bytes, Cell),
    /// Acknowledges that the cell sent by a blocking read repair is durable on the replica.
    Mended(RequestId),
    /// Asynchronous read repair: asks a stale replica to merge this cell, without an acknowledgment.
    Repair(u64, Bytes, Cell),
}

impl ReadMessage {
    pub(crate) fn trace_contents(&self) -> MessageContents<'_> {
        match self {
            Self::Read(_, key, ..) => {
                from_description(format!("send me your value of {}", display_key(key)))
            }
            Self::Value(_, ReadReply::Cell(cell)) if cell.is_empty() => {
                from_description("I have no value")
            }
            Self::Value(request, ReadReply::Cell(cell)) => {
                from_description("I have").with_payload(CarriedState::Reply(*request, cell))
            }
            Self::Value(_, ReadReply::Digest(hash)) => {
                from_description(format!("my digest is {hash:016x}"))
            }
            Self::Busy(_) => from_description("I cannot answer now"),
            Self::Mend(_, _, key, cell) | Self::Repair(_, key, cell) => {
                describe_missed_cell(key, cell)
            }
            Self::Mended(_) => from_description("it is stored on my disk"),
        }
    }

    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Read(_, _, ReadPart::Cell, _) => "read",
            Self::Read(_, _, ReadPart::Digest, _) => "read digest",
            Self::Value(_, ReadReply::Cell(_)) => "value",
            Self::Value(_, ReadReply::Digest(_)) => "digest",
            Self::Busy(_) => "busy",
            Self::Mend(..) | Self::Repair(..) => "read repair",
            Self::Mended(_) => "repaired",
        }
    }
}

wire::enums! {
    ReadMessage {
        0 Read(id, key, part, timeout),
        1 Value(id, reply),
        2 Busy(id),
        3 Mend(id, epoch, key, cell),
        4 Mended(id),
        5 Repair(epoch, key, cell),
    }
    ReadPart { 0 Cell, 1 Digest, }
    ReadReply { 0 Cell(cell), 1 Digest(digest), }
}
