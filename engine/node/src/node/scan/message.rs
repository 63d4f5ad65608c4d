//! The messages between a range scan's coordinator and the other nodes.

use core::time::Duration;

use bytes::Bytes;

use super::{ScanPart, ScanRow};
use crate::base::id::RequestId;
use crate::node::wire;

/// A range scan request from a coordinator, or a node's reply.
#[derive(Clone, Debug)]
pub enum ScanMessage {
    /// Asks a node for its rows in a key range. The fields are the request id, the inclusive start key, the exclusive
    /// end key, the row limit, and how much longer the coordinator will wait.
    Ask(RequestId, Bytes, Option<Bytes>, usize, Duration),
    /// A node's reply: its rows and, if it has more, the last key that the reply covers.
    Part(RequestId, ScanPart),
}

impl ScanMessage {
    /// Returns a short label for this message, for traces and diagrams.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::Ask(..) => "scan",
            Self::Part(..) => "page",
        }
    }
}

wire::enums! {
    ScanMessage {
        0 Ask(id, from, to, limit, patience),
        1 Part(id, part),
    }
    ScanRow { 0 Cell(cell), 1 Register(acceptor), }
}
