//! The thread that tells the peers that this node is alive while one long turn keeps it from sending heartbeats.
//!
//! A stopped or crashed process has no watchdog either, so its peers still replace it quickly. The watchdog also
//! reports a stalled disk, and peers with healthy disks then stop waiting. A node that hangs for any other reason is
//! replaced after [`BUSY_TURN_MAX`].

use core::sync::atomic::{AtomicU64, Ordering};
use core::time::Duration;
use std::io;
use std::sync::Arc;
use std::time::Instant;

use kvorum::NodeId;
use kvorum_keyspace::host::DiskTrouble;

use super::links::SharedLinks;
use super::{FrameKind, FrontEnd};
use crate::cluster::ClusterFolder;
use crate::disk::DiskMonitor;
use crate::limits::BUSY_TURN_MAX;

/// An encoded message for every peer, and how often to send it during a long turn.
#[derive(Debug)]
pub(crate) struct BusyNotice {
    pub(crate) body: Vec<u8>,
    pub(crate) encode_disk_trouble: fn(DiskTrouble, &mut Vec<u8>),
    pub(crate) every: Duration,
}

/// Counts the beginnings and the ends of turns, so the count is odd during a turn. Dropping it ends the thread.
#[derive(Debug, Default)]
pub(super) struct TurnWatchdog(Arc<AtomicU64>);

impl TurnWatchdog {
    pub(super) fn start(&self, front: &FrontEnd, notice: BusyNotice) -> io::Result<()> {
        let count = Arc::downgrade(&self.0);
        let node = WatchedNode {
            id: front.id,
            links: front.links.clone(),
            folder: front.folder.clone(),
            disk: Arc::clone(&front.disk),
        };
        let watch = move || {
            let mut seen = SeenTurn {
                count: 0,
                since: Instant::now(),
            };
            while let Some(count) = count.upgrade().map(|count| count.load(Ordering::Relaxed)) {
                let is_long = count == seen.count && count % 2 == 1;
                let is_busy = seen.update_and_check_busy(count, Instant::now());
                if is_long {
                    node.reload_faults();
                    node.send_notices(&notice, is_busy);
                }
                std::thread::sleep(notice.every);
            }
        };
        std::thread::Builder::new()
            .name("watchdog".into())
            .spawn(watch)
            .map(drop)
    }

    /// Runs one turn of the event loop.
    pub(super) fn run_monitored<T>(&self, turn: impl FnOnce() -> T) -> T {
        let count = self.0.load(Ordering::Relaxed);
        self.0.store(count + 1, Ordering::Relaxed);
        let result = turn();
        self.0.store(count + 2, Ordering::Relaxed);
        result
    }
}

struct SeenTurn {
    count: u64,
    since: Instant,
}

impl SeenTurn {
    /// Returns whether the node is in the same turn as at the last call, and hasn't been for too long.
    fn update_and_check_busy(&mut self, count: u64, now: Instant) -> bool {
        if count != self.count {
            *self = Self { count, since: now };
            return false;
        }
        count % 2 == 1 && now - self.since < BUSY_TURN_MAX
    }
}

/// What the watchdog shares with the event loop.
struct WatchedNode {
    id: NodeId,
    links: SharedLinks,
    folder: ClusterFolder,
    disk: Arc<DiskMonitor>,
}

impl WatchedNode {
    /// The event loop can't notice a fault that begins or ends during its turn.
    fn reload_faults(&self) {
        if let Ok(faults) = self
            .folder
            .plan()
            .and_then(|plan| self.folder.faults(&plan))
        {
            self.disk.set_fault(faults.disks.get(&self.id).copied());
            self.links.lock().faults = faults;
        }
    }

    fn send_notices(&self, notice: &BusyNotice, is_busy: bool) {
        let (trouble, mut links) = (self.disk.trouble(), self.links.lock());
        for peer in links.peers() {
            if let Some(trouble) = trouble {
                links.queue_frame(peer, FrameKind::Protocol, |out| {
                    (notice.encode_disk_trouble)(trouble, out)
                });
            }
            if is_busy {
                links.queue_frame(peer, FrameKind::Protocol, |out| {
                    out.extend_from_slice(&notice.body)
                });
            }
        }
        links.flush();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notices_cover_a_long_turn_but_neither_sleep_nor_a_hang() {
        let (start, limit) = (Instant::now(), BUSY_TURN_MAX.as_secs());
        let mut seen = SeenTurn {
            count: 0,
            since: start,
        };
        for (seconds, count, is_busy) in [
            (0, 0, false),
            (1, 1, false),
            (2, 3, false),
            (3, 3, true),
            (limit + 1, 3, true),
            (limit + 2, 3, false),
            (limit + 3, 5, false),
            (limit + 4, 5, true),
        ] {
            assert_eq!(
                seen.update_and_check_busy(count, start + Duration::from_secs(seconds)),
                is_busy,
                "at {seconds}s"
            );
        }
    }
}
