//! Where Redis' clients meet the node.
//!
//! | file | what it does |
//! |---|---|
//! | `connection` | bytes in, bytes out, replies in the order of their requests |
//! | `output` | unread replies, and the limit on their total size |
//! | `session`, `transaction` | what a connection remembers; who carries out which command |
//! | `queue` | commands on one register: one read and one compare-and-set for all that wait |
//! | `across`, `keyspace` | commands on several registers, and on all |
//! | `moves` | two-phase commit for commands that move data between two registers |
//! | `watch` | how `EXEC` detects a change to a watched key |
//! | `table` | the node's requests behind them |
//! | `about`, `shard`, `metrics` | what the node tells of itself |

mod about;
mod across;
mod connection;
mod keyspace;
mod metrics;
mod moves;
mod output;
mod queue;
mod session;
mod shard;
mod table;
mod transaction;
mod watch;

use core::cell::RefCell;

use crate::driver::LiveNode;
pub(crate) use connection::{TOO_MANY_CLIENTS, reject_client, serve_client};
pub(crate) use moves::sweep_move_records;

/// What all connections of a node share.
#[derive(Debug)]
pub(crate) struct FrontEnd {
    pub(crate) node: LiveNode,
    queues: queue::RegisterQueues,
    moves: moves::Moves,
    cursors: RefCell<keyspace::ScanCursors>,
    counts: RefCell<metrics::ClientCounts>,
    unread: RefCell<output::UnreadReplies>,
}

impl FrontEnd {
    pub(crate) fn new(node: LiveNode) -> Self {
        Self {
            queues: queue::RegisterQueues::new(),
            moves: moves::Moves::new(&node),
            cursors: keyspace::ScanCursors::of(&node).into(),
            counts: RefCell::default(),
            unread: RefCell::default(),
            node,
        }
    }
}
