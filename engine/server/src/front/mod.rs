//! Where Redis' clients meet the node.
//!
//! | file | what it does |
//! |---|---|
//! | `connection` | bytes in, bytes out, replies in the order of their requests |
//! | `session`, `transaction` | what a connection remembers; who carries out which command |
//! | `queue` | commands on one register: one read and one compare-and-set for all that wait |
//! | `across`, `keyspace` | commands on several registers, and on all |
//! | `table` | the node's requests behind them |
//! | `about`, `shard`, `metrics` | what the node tells of itself |

mod about;
mod across;
mod connection;
mod keyspace;
mod metrics;
mod queue;
mod session;
mod shard;
mod table;
mod transaction;

use core::cell::RefCell;

use crate::driver::LiveNode;
pub(crate) use connection::{TOO_MANY_CLIENTS, serve_client};

/// What all connections of a node share.
#[derive(Debug)]
pub(crate) struct FrontEnd {
    pub(crate) node: LiveNode,
    queues: queue::RegisterQueues,
    cursors: RefCell<keyspace::ScanCursors>,
    counts: RefCell<metrics::ClientCounts>,
}

impl FrontEnd {
    pub(crate) fn new(node: LiveNode) -> Self {
        Self {
            queues: queue::RegisterQueues::new(),
            cursors: keyspace::ScanCursors::of(&node).into(),
            counts: RefCell::default(),
            node,
        }
    }
}
