//! Hinted handoff: a node stores the writes that a replica missed until that replica is reachable again (Dynamo 2007,
//! section 4.6; Cassandra stores hints on the coordinator).
//!
//! The hints for each target are replayed in the order in which they were written, one batch at a time, and limited to
//! a configured number of bytes per second. A hint is deleted only after the target has made it durable. If the target
//! rejects a hint, for example because of clock skew, the hint is retried in the next replay pass, after all other
//! hints.
//!
//! While the local disk is full, a limited number of hints wait in memory. A hint is dropped and counted if it has
//! expired or if there is no room for it at all. A replica that has been down for longer than the hint window gets no
//! new hints. Anti-entropy with Merkle trees must then repair the replica.
//!
//! A hint on a fallback node counts toward W, so it [doesn't expire](Settings::keeps_fallback_copies).
//!
//! A [`HintStore`] decides which hints are stored, for how long, and in which order they are replayed.

mod replay;
mod store;
#[cfg(test)]
mod tests;

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use crate::base::bucket::TokenBucket;
use crate::base::id::{RequestId, TimerId};
use crate::base::limits::{HINT_BYTES_MAX, HINTS_PER_TARGET_MAX, HINTS_UNWRITTEN_MAX};
use crate::base::time::Wall;
use crate::causal::Cell;
use crate::context::{HintStep, HintTimer, NodeContext, Note, UnwrittenHint};
use crate::facts::{FactEvent, HintFate};
use crate::messages::{HintMessage, WriteMessage};
use crate::replica::{Hint, HintCount, Hinted, Recovered, StoreOp, StoreResult};
use crate::types::{Hints as Keeping, Settings};
use crate::{Error, NodeId};

pub use store::{HintStore, HintWindow};

/// The interval between two checks for hints that can be replayed.
const REPLAY_INTERVAL: Duration = Duration::from_secs(1);

/// The timeout for a target to acknowledge a batch of hints.
const REPLAY_TIMEOUT: Duration = Duration::from_secs(2);

/// The outcome of storing a hint for a write that this node coordinates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HintOutcome {
    Kept,
    /// The hint's target was this node, so the write was merged into the local replica.
    Merged,
    Refused,
}

/// A batch of hints that has been sent to its target but not acknowledged yet.
#[derive(Debug)]
struct ReplayedBatch {
    /// The batch number, which is unique across restarts. A late acknowledgment of an earlier attempt must not be
    /// mistaken for an acknowledgment of a later attempt that carried more hints.
    number: u64,
    /// The sequence number and the size in bytes of each hint in the batch.
    hints: Vec<(u64, u64)>,
    timer: TimerId,
}

/// The state of the hints stored for one target node.
#[derive(Debug, Default)]
struct HintQueue {
    count: u64,
    bytes: u64,
    /// When the oldest hint was written, if this node has learned that since it last started.
    first_at: Option<Wall>,
    in_flight: Option<ReplayedBatch>,
    /// Whether a batch is being read from disk.
    reading: bool,
    /// The sequence number of the last hint in the latest batch that the target partly rejected. The current replay
    /// pass continues after it.
    refused_upto: u64,
    /// Hints that are waiting in memory because the disk is full.
    unwritten: Vec<UnwrittenHint>,
}

impl HintQueue {
    /// Returns the number of hints on disk plus the number waiting in memory for disk space.
    fn pending_count(&self) -> u64 {
        self.count + self.unwritten.len() as u64
    }

    fn is_full(&self) -> bool {
        self.count >= HINTS_PER_TARGET_MAX as u64 || self.bytes >= HINT_BYTES_MAX
    }
}

/// The hint queues of this node, one per target.
#[derive(Debug)]
pub(crate) struct HintQueues {
    /// The policy that decides which hints are stored and which are replayed.
    store: Box<dyn HintStore>,
    queues: BTreeMap<NodeId, HintQueue>,
    batch_next: u64,
    /// Whether the timer for the next replay pass is set.
    armed: bool,
    bucket: TokenBucket,
}

impl HintQueues {
    pub(crate) fn new(
        store: Box<dyn HintStore>,
        recovered: &Recovered,
        settings: &Settings,
        incarnation: u32,
    ) -> Self {
        let mut hints = Self {
            store,
            queues: BTreeMap::new(),
            batch_next: u64::from(incarnation) << 32,
            armed: false,
            bucket: TokenBucket::new(settings.hint_rate, settings.hint_rate),
        };
        hints.set_counts(&recovered.hints);
        hints
    }

    /// Sets each queue's hint count and size to the totals that the storage layer reported.
    pub(crate) fn set_counts(&mut self, kept: &BTreeMap<NodeId, HintCount>) {
        for (target, kept) in kept {
            let queue = self.queues.entry(*target).or_default();
            (queue.count, queue.bytes) = (kept.count as u64, kept.bytes);
        }
    }

    /// Returns the number of pending hints for each target that has any.
    pub(crate) fn counts_by_target(&self) -> impl Iterator<Item = (NodeId, u64)> + '_ {
        let queues = self.queues.iter();
        queues
            .map(|(node, queue)| (*node, queue.pending_count()))
            .filter(|(_, waiting)| *waiting > 0)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.counts_by_target().next().is_none()
    }

    pub(crate) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: HintMessage) {
        match message {
            HintMessage::Replay(epoch, batch, cells) => {
                if cx.admit_epoch_or_reply_stale(from, epoch, None) {
                    replay::apply_replayed_hints(cx, from, batch, cells);
                }
            }
            HintMessage::Replayed(batch, refused) => self.on_replay_ack(cx, from, batch, &refused),
        }
    }

    /// Handles the result of a storage operation on hints. If a locally coordinated write is waiting for the hint,
    /// returns that write's id, the hint's target and the outcome.
    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        step: HintStep,
        result: StoreResult,
    ) -> Option<(RequestId, NodeId, HintOutcome)> {
        match step {
            HintStep::Keep(hint) => {
                let (write, target) = (hint.write, hint.target);
                let outcome = match result.kept() {
                    Ok(Some(hinted)) => {
                        self.on_hint_durable(cx, target, hinted);
                        HintOutcome::Kept
                    }
                    Ok(None) => HintOutcome::Merged,
                    Err(error) => {
                        self.on_hint_write_failed(cx, *hint, &error);
                        HintOutcome::Refused
                    }
                };
                return write.map(|id| (id, target, outcome));
            }
            HintStep::KeepFor(peer, id, target) => match result.hinted() {
                Ok(hinted) => {
                    self.on_hint_durable(cx, target, hinted);
                    cx.send(peer, WriteMessage::Holding(id, target));
                }
                Err(error) => {
                    report_dropped_hint(cx, &error);
                    cx.send(peer, WriteMessage::Busy(id));
                }
            },
            HintStep::Next(target) => match result.hints() {
                Ok(hints) => self.send_hint_batch(cx, target, hints),
                Err(error) => self.on_replay_storage_error(cx, target, &error),
            },
            HintStep::Drop(target) => {
                if let Err(error) = result.done() {
                    self.on_replay_storage_error(cx, target, &error);
                }
            }
            // Read the next batch only if the delete succeeded. Otherwise the read would return the same batch again.
            HintStep::Skip(target) => match result.done() {
                Ok(()) => self.replay_to_target(cx, target),
                Err(error) => self.on_replay_storage_error(cx, target, &error),
            },
            HintStep::Take(peer, batch, refused) => match result.merged() {
                Ok(_) => cx.send(peer, HintMessage::Replayed(batch, refused)),
                Err(error) => cx.trace_disk_error(&error),
            },
        }
        None
    }

    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext, timer: HintTimer) {
        match timer {
            HintTimer::Scan => {
                self.run_replay_pass(cx);
                self.schedule_replay(cx);
            }
            HintTimer::Unanswered(target, batch) => {
                if let Some(queue) = self.queues.get_mut(&target)
                    && queue.in_flight.take_if(|of| of.number == batch).is_some()
                {
                    cx.peers.record_timeout(target);
                }
            }
        }
    }

    /// Returns whether the hint window starts with the outage, and has closed for `target`. As in Cassandra, the outage
    /// starts when the failure detector marks the replica as dead, or with its oldest pending hint if that is earlier.
    pub(crate) fn is_window_closed(&self, cx: &NodeContext, target: NodeId) -> bool {
        let window = cx.settings.hint_window;
        let is_long_dead = |since| cx.is_peer_dead(target) && cx.now.mono.since(since) > window;
        let is_old = |at| HintWindow(window).has_elapsed(at, cx.now.wall);
        cx.settings.hints_from_outage
            && (cx.peers.dead_since(target).is_some_and(is_long_dead)
                || self.oldest_hint_time(target).is_some_and(is_old))
    }

    /// Returns whether a write that `target` missed may get a hint, and reports it if not.
    pub(crate) fn admit_new_hint(
        &self,
        cx: &mut NodeContext,
        (id, key): (RequestId, &Bytes),
        target: NodeId,
    ) -> bool {
        let is_closed = cx.settings.hints == Keeping::On && self.is_window_closed(cx, target);
        if is_closed {
            report_refused_hint(cx, (Some(id), key), target, HintFate::PastWindow);
        }
        !is_closed
    }

    fn oldest_hint_time(&self, target: NodeId) -> Option<Wall> {
        self.queues.get(&target).and_then(|queue| queue.first_at)
    }

    /// Stores a hint for `target`, a replica that missed a write. `write` is the request that is waiting for the hint
    /// to become durable, if any.
    pub(crate) fn store_hint(
        &mut self,
        cx: &mut NodeContext,
        write: Option<RequestId>,
        target: NodeId,
        key: Bytes,
        cell: Cell,
    ) {
        if cx.settings.hints == Keeping::Off {
            return;
        }
        let refused = if self.is_full(target) {
            Some(HintFate::NoRoom)
        } else if target != cx.id && !self.should_store_hint(cx, target, &key, &cell) {
            Some(HintFate::PastWindow)
        } else {
            None
        };
        if let Some(fate) = refused {
            return report_refused_hint(cx, (write, &key), target, fate);
        }
        cx.repair_epoch.record_cell_copy(&key, &cell);
        let hint = UnwrittenHint {
            write,
            target,
            key,
            cell,
            at: cx.now.wall,
        };
        write_hint(cx, hint);
    }

    /// Stores a hint as a fallback node for `target`, at a coordinator's request. Replies `Busy` if this node can't
    /// store the hint.
    pub(crate) fn store_as_fallback(
        &mut self,
        cx: &mut NodeContext,
        (from, id): (NodeId, RequestId),
        epoch: u64,
        target: NodeId,
        (key, cell): (Bytes, Cell),
    ) {
        let is_full = cx.is_overloaded() || self.is_full(target);
        if is_full || !cx.current_and_pending_owners(&key).contains(&target) {
            return cx.send(from, WriteMessage::Busy(id));
        }
        if !cx.admit_epoch_or_reply_stale(from, epoch, None) {
            return;
        }
        if cx.observe_stamp(&key, cell.stamp()).is_err()
            || !self.should_store_hint(cx, target, &key, &cell)
        {
            return cx.send(from, WriteMessage::Busy(id));
        }
        cx.repair_epoch.record_cell_copy(&key, &cell);
        let op = StoreOp::Hint {
            target,
            key,
            cell,
            at: cx.now.wall,
        };
        cx.submit_storage_op(op, HintStep::KeepFor(from, id, target));
    }

    /// Returns whether the hints for `target` have reached the count or size limit.
    fn is_full(&self, target: NodeId) -> bool {
        self.queues.get(&target).is_some_and(HintQueue::is_full)
    }

    /// Asks the hint policy whether to store a hint of this write for `target`.
    fn should_store_hint(
        &mut self,
        cx: &NodeContext,
        target: NodeId,
        key: &[u8],
        cell: &Cell,
    ) -> bool {
        // A window that starts with the outage is the coordinator's to enforce, so the policy must not apply its own.
        let is_policy_window = !cx.settings.hints_from_outage;
        let oldest = self.oldest_hint_time(target).filter(|_| is_policy_window);
        self.store.add(target, (key, cell), oldest, cx.now.wall)
    }

    /// Records that a hint is durable, and schedules its replay.
    fn on_hint_durable(&mut self, cx: &mut NodeContext, target: NodeId, hinted: Hinted) {
        let queue = self.queues.entry(target).or_default();
        queue.count += 1;
        queue.bytes += hinted.bytes;
        queue.first_at.get_or_insert(cx.now.wall);
        self.schedule_replay(cx);
        cx.stats.hints_stored += 1;
    }

    /// Handles a failed hint write. If the disk is full, keeps the hint in memory to retry later, up to a limit.
    /// Otherwise drops the hint.
    fn on_hint_write_failed(&mut self, cx: &mut NodeContext, hint: UnwrittenHint, error: &Error) {
        let queue = self.queues.entry(hint.target).or_default();
        let has_room = queue.unwritten.len() < HINTS_UNWRITTEN_MAX;
        if has_room && matches!(error, Error::DiskFull { .. }) {
            queue.unwritten.push(hint);
            self.schedule_replay(cx);
        } else {
            report_dropped_hint(cx, error);
        }
    }

    /// Handles a storage error during hint replay. The next replay pass retries the read.
    fn on_replay_storage_error(&mut self, cx: &mut NodeContext, target: NodeId, error: &Error) {
        if let Some(queue) = self.queues.get_mut(&target) {
            queue.reading = false;
        }
        cx.add_trace_note(Note::HintsUnreadable(target, error.clone()));
    }

    pub(crate) fn schedule_replay(&mut self, cx: &mut NodeContext) {
        // A draining member may hold the only copy of some writes, so it replays its hints even if hinted handoff is
        // disabled.
        let wanted = cx.settings.hints != Keeping::Off || cx.is_handing_off();
        if self.armed || self.is_empty() || !wanted {
            return;
        }
        self.armed = true;
        cx.set_timer(cx.now.mono.after(REPLAY_INTERVAL), HintTimer::Scan);
    }
}

/// Returns whether a hint is too old to be delivered or read.
pub(crate) fn is_hint_expired(cx: &NodeContext, hint: &Hint) -> bool {
    has_outlived_lifetime(cx, hint) && !is_lasting_copy(cx, hint)
}

/// Returns whether this node holds a hint as a fallback node, and must keep it however old it gets. A hint on one of
/// the key's replicas adds no copy, so it has never counted toward W.
fn is_lasting_copy(cx: &NodeContext, hint: &Hint) -> bool {
    cx.settings.keeps_fallback_copies() && !cx.is_replica_for_key(&hint.key)
}

fn has_outlived_lifetime(cx: &NodeContext, hint: &Hint) -> bool {
    HintWindow(cx.settings.hint_lifetime()).has_elapsed(hint.at, cx.now.wall)
}

fn report_refused_hint(
    cx: &mut NodeContext,
    (write, key): (Option<RequestId>, &Bytes),
    target: NodeId,
    fate: HintFate,
) {
    let note = match fate {
        HintFate::NoRoom => Note::HintQueueFull(target),
        _ => Note::HintWindowEnded(target),
    };
    cx.report_fact(key, write, |_| FactEvent::Hint { target, fate });
    cx.stats.hints_dropped += 1;
    cx.add_trace_note(note);
}

fn report_dropped_hint(cx: &mut NodeContext, error: &Error) {
    cx.stats.hints_dropped += 1;
    cx.add_trace_note(Note::HintDropped(error.clone()));
}

fn write_hint(cx: &mut NodeContext, hint: UnwrittenHint) {
    let (target, key, cell) = (hint.target, hint.key.clone(), hint.cell.clone());
    let op = match target == cx.id {
        // The hint is for this node, whose disk was full when the write first arrived. Apply the write directly.
        true => StoreOp::MergeOne(key, cell),
        false => StoreOp::Hint {
            target,
            key,
            cell,
            at: hint.at,
        },
    };
    cx.submit_storage_op(op, HintStep::Keep(Box::new(hint)));
}
