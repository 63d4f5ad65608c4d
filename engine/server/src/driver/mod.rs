//! Gives one [`Node`] real clocks, timers and a disk.
//!
//! Inputs go to the node as they arrive, and its outputs are queued. Each turn of the event loop sends the queued
//! messages, runs all queued storage operations with one fsync, and reports the results to the node. The node
//! acknowledges a write only after that report, so an acknowledgment never precedes its fsync. Messages are sent first so
//! that a key's replicas fsync in parallel.

mod boot;
mod disk;
pub mod frame;
mod refill;
mod resources;
mod tasks;
mod timers;
mod uptime;

use core::cell::{Cell, Ref, RefCell};
use core::time::Duration;
use std::collections::BTreeMap;
use std::io::Write as _;
use std::rc::Rc;
use std::time::{Instant, SystemTime};

use kvorum::base::id::{RequestId, TimerId};
use kvorum::base::time::{Mono, Now, Wall, nanos};
use kvorum::node::{AdminCommand, Answer, Input, Node, Outbox, Output, Request};
use kvorum::{Error, NodeId, Result};
use tokio::sync::oneshot;

use crate::cluster::LivePlan;
use crate::front::{FrameKind, FrontEnd};
pub(crate) use boot::{
    CANNOT_OPEN_STORE, EMPTY, OLD_COPY, REPAIRED, add_recovery_advice, foreign_store_error,
    store_options,
};
use disk::LiveDisk;
pub(crate) use resources::{FileBudget, free_disk_bytes};
pub(crate) use tasks::{LocalTasks, WakeQueue};
use timers::TimerQueue;
use uptime::UptimeClock;

/// The number of low bits of a request ID that hold a counter. The bits above hold the node's incarnation, so a late
/// reply to an earlier incarnation matches no request.
const REQUEST_BITS: u32 = 44;
/// The maximum rounding error, in milliseconds, when adding two times that were truncated to whole milliseconds.
const ROUNDING_MS: u64 = 2;
/// With less free space than this, a replica may be unable to log one large write.
pub(crate) const LOW_DISK_BYTES: u64 = 2 << 20;

/// A node together with its disk and timers. No `RefCell` borrow may be held across an `await`.
#[derive(Debug)]
pub(crate) struct LiveNode {
    pub(crate) id: NodeId,
    pub(crate) incarnation: u32,
    pub(crate) plan: LivePlan,
    pub(crate) front: Rc<FrontEnd>,
    node: RefCell<Node>,
    out: RefCell<Outbox>,
    disk: RefCell<LiveDisk>,
    timers: RefCell<TimerQueue<TimerId>>,
    /// Dropping a sender wakes its task.
    sleepers: RefCell<TimerQueue<oneshot::Sender<()>>>,
    asked: RefCell<BTreeMap<RequestId, oneshot::Sender<Result<Answer>>>>,
    last_request: Cell<u64>,
    uptime: UptimeClock,
    clock: Cell<Now>,
}

impl LiveNode {
    /// Opens the node's store and starts a new incarnation of the node.
    pub(crate) fn boot(front: &Rc<FrontEnd>, plan: LivePlan) -> Result<Self> {
        let id = front.id;
        let (boot, disk) = boot::prepare_boot(&front.folder, &plan, id, front.files)?;
        let (incarnation, mut out) = (boot.incarnation, Outbox::default());
        let now = Now {
            mono: Mono(0),
            wall: Wall(unix_time().as_millis() as u64),
        };
        let peers = plan.nodes().filter(|peer| *peer != id);
        peers.for_each(|peer| front.links.lock().ensure_link(peer));
        Ok(Self {
            id,
            incarnation,
            front: Rc::clone(front),
            uptime: UptimeClock::start(),
            node: Node::boot(boot, now, &mut out).into(),
            out: out.into(),
            disk: disk.into(),
            timers: RefCell::default(),
            sleepers: RefCell::default(),
            asked: RefCell::default(),
            last_request: (u64::from(incarnation as u16) << REQUEST_BITS).into(),
            clock: now.into(),
            plan,
        })
    }

    /// Runs the queued storage operations, and reports their results to the node. This fails only if the disk does.
    pub(crate) fn run_queued_storage_ops(&self) -> Result<()> {
        let mut done = Vec::new();
        self.disk.borrow_mut().run_queued(&mut done)?;
        self.refresh_clock();
        for (op, result) in done {
            self.handle_input(Input::Stored(op, result));
        }
        Ok(())
    }

    /// Returns the time until the next timer, storage operation or periodic fsync is due.
    pub(crate) fn time_until_next_work(&self) -> Duration {
        let disk = self.disk.borrow();
        if !disk.queue.is_empty() {
            return Duration::ZERO;
        }
        let timers = [
            self.timers.borrow().next_deadline(),
            self.sleepers.borrow().next_deadline(),
        ];
        let timer = timers
            .into_iter()
            .flatten()
            .min()
            .map(|due| due.saturating_sub(self.uptime.elapsed()));
        let sync = disk
            .sync_due
            .map(|due| due.saturating_duration_since(Instant::now()));
        timer
            .into_iter()
            .chain(sync)
            .fold(self.plan.config.gossip, Duration::min)
    }

    pub(crate) fn fire_timers(&self) {
        let now = self.clock.get().mono;
        let take_due = || self.timers.borrow_mut().take_due(now);
        for timer in core::iter::from_fn(take_due).flatten() {
            self.handle_input(Input::Timer(timer));
        }
        while self.sleepers.borrow_mut().take_due(now).is_some() {}
    }

    /// Pauses the calling task.
    pub(crate) async fn sleep(&self, pause: Duration) {
        let (sleeper, dropped) = oneshot::channel();
        self.sleepers
            .borrow_mut()
            .arm(sleeper, self.clock.get().mono.after(pause));
        _ = dropped.await;
    }

    /// Reads the system clocks and caches the result, so that many inputs can share one reading.
    pub(crate) fn refresh_clock(&self) -> Now {
        let off_us = self.front.clock_skew_ms().saturating_mul(1000);
        let wall_us = (unix_time().as_micros() as u64).saturating_add_signed(off_us);
        let mono = Mono(nanos(self.uptime.elapsed()));
        self.clock.set(Now {
            mono,
            wall: Wall(wall_us / 1000),
        });
        // Cap the Paxos round at the time that the node trusts. A jump in the system clock would otherwise push all
        // ballots into the future, where the clock could no longer order them.
        let last = self.now();
        let trusted_ms = last.wall.0 + mono.since(last.mono).as_millis() as u64;
        let round = wall_us.min((trusted_ms + ROUNDING_MS) * 1000);
        self.handle_input(Input::Admin(AdminCommand::SkipToRound(round)));
        self.now()
    }

    /// Returns the node's current time, as of the last clock reading.
    pub(crate) fn now(&self) -> Now {
        self.node.borrow().now()
    }

    pub(crate) fn handle_input(&self, input: Input) {
        let (mut node, mut out) = (self.node.borrow_mut(), self.out.borrow_mut());
        node.handle(self.clock.get(), input, &mut out);
        for output in out.drain() {
            self.execute_output(output, node.epoch());
        }
    }

    fn execute_output(&self, output: Output, epoch: u64) {
        match output {
            Output::Reply(id, result) => {
                if let Some(asker) = self.asked.borrow_mut().remove(&id) {
                    // The requester may no longer be waiting for the result.
                    drop(asker.send(result.map_err(|error| self.add_full_disk_hint(error))));
                }
            }
            Output::Cancel(_) => {}
            Output::Note(note) => log(note),
            Output::Send(to, message) => {
                if to != self.id && self.plan.has(to) {
                    let encode = |out: &mut Vec<u8>| frame::encode_message(epoch, &message, out);
                    self.front
                        .links
                        .lock()
                        .queue_frame(to, FrameKind::Protocol, encode);
                }
            }
            Output::Store(id, op) => self.disk.borrow_mut().queue.push((id, op)),
            Output::Arm(timer, at) => self.timers.borrow_mut().arm(timer, at),
        }
    }

    /// Mentions a full disk in the message of a timeout error, because an acceptor that can't write doesn't respond.
    /// The kind of error stays the same, since another replica may have stored the write.
    fn add_full_disk_hint(&self, mut error: Error) -> Error {
        if let Error::Ambiguous { detail } | Error::Unavailable { detail } = &mut error {
            let was_full = self.disk.borrow().last_full;
            let state = if was_full.is_some_and(|at| at.elapsed() <= self.plan.config.timeout) {
                "full"
            } else if free_disk_bytes(&self.front.folder.0)
                .is_some_and(|free| free < LOW_DISK_BYTES)
            {
                // All nodes share this folder, so the other replicas are short of space too.
                "full or almost full"
            } else {
                return error;
            };
            let folder = self.front.folder.0.display();
            *detail =
                format!("the disk that holds {folder} is {state}, so free some space; {detail}");
        }
        error
    }

    /// Submits a client request immediately, without waiting for the future to be polled. The future resolves within
    /// the request's timeout.
    pub(crate) fn submit(&self, request: Request) -> impl Future<Output = Result<Answer>> + use<> {
        self.last_request.update(|last| last + 1);
        let (id, (asker, answer)) = (RequestId(self.last_request.get()), oneshot::channel());
        self.asked.borrow_mut().insert(id, asker);
        self.handle_input(Input::Client(id, request));
        async { answer.await.unwrap_or(Err(Error::Closed)) }
    }

    /// Borrows the node's state machine for inspection.
    pub(crate) fn state_machine(&self) -> Ref<'_, Node> {
        self.node.borrow()
    }

    /// Whether the cluster may have lost acknowledged writes, and the operator hasn't dismissed the warning.
    pub(crate) fn has_data_loss_warning(&self) -> bool {
        self.front.folder.data_loss_warning(&self.plan).is_some()
    }

    pub(crate) fn sync_count(&self) -> u64 {
        self.disk.borrow().syncs
    }

    /// Makes every write durable and closes the WAL.
    pub(crate) fn close(&self) -> Result<()> {
        self.disk.borrow_mut().close()
    }
}

fn unix_time() -> Duration {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default()
}

/// Writes a line to the node's log, prefixed with the Unix time.
pub(crate) fn log(text: impl core::fmt::Display) {
    let line = format!("{:.3} {text}\n", unix_time().as_secs_f64());
    // Ignore write errors, so that a full disk for the log doesn't crash the node.
    drop(std::io::stderr().write_all(line.as_bytes()));
}
