//! The front end that all tables share. It owns the sockets, the client sessions and the links to peers, and reaches
//! the data through [`LiveTable`].
//!
//! | File | Purpose |
//! |---|---|
//! | `event_loop.rs` | The main loop |
//! | `sockets.rs` | Incoming connections, from clients and peers |
//! | `links.rs`, `link.rs` | The outgoing connections to peers |
//! | `watchdog.rs` | The thread that tells the peers that a busy node is alive |
//! | `delay.rs` | The injected delay for a client's replies |
//! | `report.rs`, `latency.rs` | `INFO`, `/metrics` and the latency histogram |

mod delay;
mod event_loop;
mod latency;
mod link;
mod links;
mod report;
mod sockets;
mod watchdog;

use core::cell::RefCell;
use core::net::SocketAddr;
use core::time::Duration;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use kvorum::base::time::{Mono, nanos};
use kvorum::{NodeId, Result};
use kvorum_keyspace::session::{ClientSessions, SessionStats};
use mio::Waker;

pub(crate) use self::event_loop::{reschedule_if_due, serve};
pub(crate) use self::link::FrameKind;
use self::links::SharedLinks;
use self::report::ClientMetrics;
pub(crate) use self::report::{NodeMetric, info_field, replica_info_fields};
pub(crate) use self::watchdog::BusyNotice;
use crate::cluster::{ClusterFolder, LiveFaults, LivePlan};
use crate::disk::DiskMonitor;
use crate::driver::FileBudget;

/// One kind of table: the Raft table, or a leaderless one.
///
/// Each turn of the event loop calls [`begin_turn`](Self::begin_turn), passes in the input from peers and clients, and
/// calls [`finish_turn`](Self::finish_turn). An error from either of the two stops the node.
pub(crate) trait LiveTable: Sized {
    /// The version of the messages between nodes.
    const WIRE_VERSION: u32;

    /// Opens the node's store.
    fn open(front: &Rc<FrontEnd>, plan: LivePlan) -> Result<Self>;

    /// Returns what to tell the peers during a long turn, if anything.
    fn busy_notice(&self) -> Option<BusyNotice>;

    /// Returns how long the node can sleep if no input arrives.
    fn idle_time(&self) -> Duration;

    fn begin_turn(&mut self, now: Mono) -> Result<()>;

    /// Handles input from a peer. An error closes that connection.
    fn on_peer(&mut self, peer: NodeId, input: PeerInput) -> Result<()>;

    /// Starts the commands that a client has sent.
    fn advance(&mut self, sessions: &mut ClientSessions, client: u64);

    /// Ends a client's session.
    fn disconnect(&mut self, sessions: &mut ClientSessions, client: u64);

    /// Sends messages, writes to the disk and passes replies to the sessions, whose ids are added to `changed`.
    fn finish_turn(&mut self, sessions: &mut ClientSessions, changed: &mut Vec<u64>) -> Result<()>;

    /// Returns the metrics that only this kind of table has.
    fn metrics(&self, stats: &SessionStats) -> Result<Vec<NodeMetric>>;

    /// Makes every write durable and closes the store.
    fn close(self) -> Result<()>;
}

/// An event on a peer's connection to this node.
#[derive(Debug)]
pub(crate) enum PeerInput {
    Connected,
    /// The body of a frame, whose checksum is valid.
    Frame(Bytes),
    Disconnected,
}

/// The part of the front end that a table can use.
#[derive(Debug)]
pub(crate) struct FrontEnd {
    pub(crate) id: NodeId,
    pub(crate) folder: ClusterFolder,
    pub(crate) files: FileBudget,
    pub(crate) links: SharedLinks,
    pub(crate) disk: Arc<DiskMonitor>,
    /// Lets another thread start a turn.
    pub(crate) waker: Arc<Waker>,
    /// The plan when the node started. Only the members can change after that.
    plan: LivePlan,
    started: Instant,
    faults: RefCell<LiveFaults>,
    figures: RefCell<ClientMetrics>,
}

impl FrontEnd {
    /// Returns the time since the node started.
    pub(crate) fn now(&self) -> Mono {
        Mono(nanos(self.started.elapsed()))
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.plan.address(self.id)
    }

    /// Rereads the faults that `kvorum fault` has injected.
    pub(crate) fn reload_faults(&self, plan: &LivePlan) -> Result<()> {
        let faults = self.folder.faults(plan)?;
        self.links.lock().faults.clone_from(&faults);
        self.disk.set_fault(faults.disks.get(&self.id).copied());
        self.faults.replace(faults);
        Ok(())
    }

    pub(crate) fn has_faults(&self, faults: &LiveFaults) -> bool {
        *self.faults.borrow() == *faults
    }

    /// Returns the injected error of this node's wall clock.
    pub(crate) fn clock_skew_ms(&self) -> i64 {
        self.faults
            .borrow()
            .clock_ms
            .get(&self.id)
            .copied()
            .unwrap_or(0)
    }

    fn reply_delay(&self) -> Option<Duration> {
        self.faults.borrow().slow_clients.get(&self.id).copied()
    }

    /// Returns whether the node must drop a reply. That fault applies only once.
    fn take_reply_drop(&self) -> bool {
        self.faults.borrow_mut().drop_reply.remove(&self.id) && self.folder.take_reply_drop(self.id)
    }
}
