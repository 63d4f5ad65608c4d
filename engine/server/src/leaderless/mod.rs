//! The `cas`, `lww` and `siblings` tables, which turn client commands into requests to the simulator's node.
//!
//! | File | Purpose |
//! |---|---|
//! | `turns` | connects the node to the front end |
//! | `session`, `transaction` | one client's commands and their dispatch |
//! | `queue` | batches the commands for one register into one read and one compare-and-set |
//! | `across`, `keyspace` | commands on several registers, and on the whole keyspace |
//! | `moves` | two-phase commit for commands that move data between two registers |
//! | `watch` | how `EXEC` detects a change to a watched key |
//! | `table` | builds the read and write requests that are sent to the node |
//! | `about`, `shard`, `metrics` | server information, cluster topology and metrics |

mod about;
mod across;
mod keyspace;
mod metrics;
mod moves;
mod queue;
mod session;
mod shard;
mod table;
mod transaction;
mod turns;
mod watch;

use core::cell::{Cell, RefCell};

pub(crate) use self::turns::LeaderlessTable;
use crate::driver::{LiveNode, LocalTasks};

/// The state that all commands of a node share.
#[derive(Debug)]
struct SharedCommandState {
    node: LiveNode,
    tasks: LocalTasks,
    queues: queue::RegisterQueues,
    moves: moves::ActiveKeyMoves,
    cursors: RefCell<keyspace::ScanCursors>,
    errors: Cell<u64>,
}

impl SharedCommandState {
    fn new(node: LiveNode) -> Self {
        Self {
            tasks: LocalTasks::default(),
            queues: queue::RegisterQueues::new(),
            moves: moves::ActiveKeyMoves::new(&node),
            cursors: keyspace::ScanCursors::new(&node).into(),
            errors: Cell::default(),
            node,
        }
    }
}
