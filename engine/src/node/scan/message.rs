//! What the coordinator of a range scan and the other nodes say to each other.

use core::time::Duration;

use bytes::Bytes;

use super::{ScanPart, ScanRow};
use crate::base::id::RequestId;
use crate::node::wire;

/// See the module.
#[derive(Clone, Debug)]
pub enum ScanMessage {
    /// To every node: your cells between these keys, so many at most. The asker waits so long.
    Ask(RequestId, Bytes, Option<Bytes>, usize, Duration),
    /// From a node: these, and where more begin, if there are more.
    Part(RequestId, ScanPart),
}

impl ScanMessage {
    /// One word for pictures and traces.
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
