//! Node fault injection: crashes, restarts, pauses, disk loss and clock faults.

use core::time::Duration;

use kvorum_node::internal::ChangeCause;

use crate::base::id::RequestId;
use crate::base::limits::RUN_SECONDS_MAX;
use crate::base::time::{Mono, Wall};
use crate::clock::{ClockFault, DRIFT_PPM_MAX};
use crate::counts::FaultKind;
use crate::event_queue::{EventSlot, SimEvent};
use crate::recorder;
use crate::refill;
use crate::replication::raft::CLOCK_DRIFT_PERCENT_MAX;
use crate::trace::{EventKind, StoreCause};
use crate::world::World;
use crate::{Error, NodeId, Result};

/// How the error ends that a client gets when its coordinator crashes during a write.
pub(crate) const COORDINATOR_CRASHED: &str =
    "crashed during the write; the write may still take effect";

const PPM_PER_PERCENT: u64 = 10_000;

impl World {
    /// Crashes a node immediately. Its in-flight writes fail as ambiguous, and its in-flight reads fail as unavailable.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist or is already down.
    pub fn kill(&mut self, node: NodeId) -> Result<()> {
        self.stop_process(node)?;
        self.counts.increment(FaultKind::Kill);
        self.fail_node_requests(node, &node.to_string());
        Ok(())
    }

    /// Stops a node as a crash would. The caller must fail its requests with [`Self::fail_node_requests`].
    pub(crate) fn stop_process(&mut self, node: NodeId) -> Result<()> {
        let host = self.host_mut(node)?;
        let Some(process) = &host.process else {
            return Err(Error::invalid(format!("{node} is already down")));
        };
        let changes = process.work.pending_write_count();
        let has_unsynced_writes = process.work.fsync_due.is_some();
        let counted = process.node.stats();
        let timers: Vec<EventSlot> = process
            .timers
            .queued_slots()
            .chain(process.health.next_check)
            .collect();
        let has_wal = host.switches.has_wal;
        let waiting = core::mem::take(&mut host.waiting);
        recorder::snapshot_store(self, node, StoreCause::Boundary);
        self.note_crash(node);
        if let Some(host) = self.hosts.get_mut(node) {
            host.past.add(&counted);
            host.crash(&mut self.counts);
        }
        for slot in timers {
            self.event_queue.cancel(slot);
        }
        self.unsettled -= changes;
        if has_unsynced_writes {
            self.add_notice(&format!(
                "{node} crashes before its periodic fsync, and loses the writes since the last one"
            ));
        }
        self.cluster_of_mut(node).raft.record_crash(node, has_wal);
        self.trace.push(self.now, EventKind::Kill { node });
        recorder::snapshot_store(self, node, StoreCause::Crash);
        self.observe_node(node, ChangeCause::Crash);
        for due in waiting {
            if let SimEvent::Arrive(arrival) = due {
                self.lose_message(&arrival, FaultKind::Down);
            }
        }
        Ok(())
    }

    /// Fails all in-flight client requests of a node that crashed. Each error starts with `subject`.
    pub(crate) fn fail_node_requests(&mut self, node: NodeId, subject: &str) {
        let open: Vec<(RequestId, bool)> = self
            .outstanding
            .iter()
            .filter(|(_, request)| request.node == node)
            .map(|(id, request)| (*id, request.writes))
            .collect();
        for (id, writes) in open {
            let error = if writes {
                Error::Ambiguous {
                    detail: format!("{subject} {COORDINATOR_CRASHED}"),
                }
            } else {
                Error::Unavailable {
                    detail: format!("{subject} died with the read under way"),
                }
            };
            self.finish_request(id, Err(error));
        }
    }

    /// Restarts a node from the contents of its disk. In Raft mode, a node whose store is damaged sets it aside and
    /// starts empty, provided that its peers can refill it.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist or is already up. Returns [`Error::Corruption`],
    /// [`Error::Io`] or [`Error::DiskFull`] if its disk can't be read or written, in which case the node stays down.
    pub fn restart(&mut self, node: NodeId) -> Result<()> {
        if self.host_mut(node)?.process.is_some() {
            return Err(Error::invalid(format!("{node} is already up")));
        }
        let opened = match self.recover_replica(node) {
            Ok(opened) => opened,
            Err(error) => {
                if let Some(kind) = self.host_mut(node)?.disk.fault_causing_error(&error) {
                    self.counts.increment(kind);
                }
                let (Error::Corruption { detail }, true) =
                    (&error, refill::is_monitored_for_damage(self, node))
                else {
                    return Err(error);
                };
                refill::restart_damaged_node(self, node, detail)?;
                self.counts.increment(FaultKind::Restart);
                return Ok(());
            }
        };
        self.counts.increment(FaultKind::Restart);
        self.trace.push(self.now, EventKind::Restart { node });
        self.boot_node(node, opened)
    }

    /// Freezes a node for `span`, like a long garbage collection pause or a suspended process.
    ///
    /// Up to [`PAUSED_INPUTS_MAX`](crate::base::limits::PAUSED_INPUTS_MAX) messages, timers, disk completions and
    /// requests are queued, and are delivered in order when the node resumes. Pausing the node again extends the pause
    /// if the new one ends later.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist or is down, or if `span` exceeds
    /// [`RUN_SECONDS_MAX`].
    pub fn pause(&mut self, node: NodeId, span: Duration) -> Result<()> {
        let until = self.now.after(span);
        let host = self.host_mut(node)?;
        if host.process.is_none() {
            return Err(Error::invalid(format!("{node} is down")));
        }
        if span > Duration::from_secs(RUN_SECONDS_MAX) {
            return Err(Error::invalid(format!("pause: at most {RUN_SECONDS_MAX}s")));
        }
        host.paused_until = host.paused_until.max(Some(until));
        self.event_queue.push(until, SimEvent::Resume { node });
        self.trace.push(self.now, EventKind::Pause { node, span });
        Ok(())
    }

    /// Replaces a node's disk with an empty one, killing the node first if it is up. On a caller-provided disk, this
    /// deletes the files.
    ///
    /// [`restart`](Self::restart) then starts the node with no data and a new incarnation. The incarnation counter
    /// belongs to the machine, so it survives the wipe.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist. Also returns any error from deleting the files of
    /// a caller-provided disk, in which case some files may already be gone.
    pub fn wipe(&mut self, node: NodeId) -> Result<()> {
        if self.host_mut(node)?.process.is_some() {
            self.kill(node)?;
        }
        self.host_mut(node)?.disk.wipe()?;
        self.counts.increment(FaultKind::Wipe);
        self.trace.push(self.now, EventKind::Wipe { node });
        recorder::snapshot_store(self, node, StoreCause::Wipe);
        self.observe_node(node, ChangeCause::Wipe);
        Ok(())
    }

    /// Injects a fault into a node's wall clock, whether the node is up or down. The clock belongs to the machine, so
    /// the fault persists across restarts.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`], and changes nothing, if the node doesn't exist or the drift exceeds
    /// [`DRIFT_PPM_MAX`].
    pub fn clock(&mut self, node: NodeId, fault: ClockFault) -> Result<()> {
        let now = self.now;
        let host = self.host_mut(node)?;
        if let ClockFault::Drift { ppm } = fault
            && !(-DRIFT_PPM_MAX..=DRIFT_PPM_MAX).contains(&ppm)
        {
            return Err(Error::invalid(format!(
                "a drift of {ppm}ppm is out of range: it must be from -{DRIFT_PPM_MAX} to {DRIFT_PPM_MAX}"
            )));
        }
        host.clock.apply_fault(now, fault);
        match fault {
            ClockFault::Ahead(_) | ClockFault::Behind(_) => {
                self.counts.increment(FaultKind::ClockJump)
            }
            ClockFault::Drift { ppm } if ppm != 0 => self.counts.increment(FaultKind::ClockDrift),
            ClockFault::Drift { .. } | ClockFault::Fine => {}
        }
        self.trace.push(now, EventKind::Clock { node, fault });
        match fault {
            _ if !self.leader_settings().mode.has_leaders() => Ok(()),
            ClockFault::Drift { ppm } => self.set_monotonic_drift(node, ppm),
            ClockFault::Fine => self.set_monotonic_drift(node, 0),
            ClockFault::Ahead(_) | ClockFault::Behind(_) => Ok(()),
        }
    }

    /// Changes the rate of a node's monotonic clock, and moves its timers to the times at which they now expire.
    fn set_monotonic_drift(&mut self, node: NodeId, ppm: i32) -> Result<()> {
        let now = self.now;
        let host = self.host_mut(node)?;
        host.mono.set_drift(now, ppm);
        let process = host.process.as_ref();
        let deadlines = process.map(|process| process.timers.deadlines());
        for (timer, at) in deadlines.unwrap_or_default() {
            self.set_timer(node, timer, at);
        }
        if u64::from(ppm.unsigned_abs()) > CLOCK_DRIFT_PERCENT_MAX * PPM_PER_PERCENT {
            self.cluster_of_mut(node).raft.record_clock_drift(node);
        }
        Ok(())
    }

    /// Returns the current reading of a node's monotonic clock. It differs from [`World::now`] only after
    /// [drift](ClockFault::Drift) in a leader-based mode.
    #[must_use]
    pub fn monotonic(&self, node: NodeId) -> Mono {
        let host = self.hosts.get(node);
        host.map_or(self.now, |host| host.mono.reading_at(self.now))
    }

    /// Returns the current reading of a node's wall clock.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist.
    pub fn wall(&self, node: NodeId) -> Result<Wall> {
        Ok(self.find_host(node)?.clock.wall(self.now))
    }
}
