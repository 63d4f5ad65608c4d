//! Hinted handoff: writes that an owner missed, kept until it is back (Dynamo 2007, section 4.6; Cassandra keeps
//! them on the coordinator).
//!
//! Hints of one target are replayed in the order in which they were written, one batch at a time, so many bytes a
//! second; each hint stays until the target has it on its disk. What the target refuses, as for a clock that is wrong,
//! is tried again at the next look, after all others. While a disk is full some wait in memory for room on it. A hint
//! that is older than the window, or that finds no room at all, is dropped, and counted: the Merkle repair is then the only
//! way. A [`HintStore`] decides what is kept, for how long, and what is replayed in which order.

mod message;
mod replay;
mod store;
#[cfg(test)]
mod tests;

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::WriteMessage;
use super::context::NodeContext;
use super::replica::{HintCount, Hinted, Recovered, StoreOp, StoreResult};
use super::settings::{Hints as Keeping, Settings};
use crate::base::bucket::TokenBucket;
use crate::base::id::{RequestId, TimerId};
use crate::base::limits::{HINT_BYTES_MAX, HINTS_PER_TARGET_MAX, HINTS_UNWRITTEN_MAX};
use crate::base::time::Wall;
use crate::causal::Cell;
use crate::{Error, NodeId};

pub use message::HintMessage;
pub use store::{HintStore, HintWindow};

/// Pause between two looks for hints that can be replayed.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// How long a target may take to acknowledge a batch.
const REPLAY_PATIENCE: Duration = Duration::from_secs(2);

/// A hint on its way to the disk.
#[derive(Debug)]
pub(super) struct UnwrittenHint {
    /// The write that counts on it, if it is still under way then.
    write: Option<RequestId>,
    target: NodeId,
    key: Bytes,
    cell: Cell,
    at: Wall,
}

/// What became of a hint that a write of this node counts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HintFate {
    Kept,
    /// It was for this node itself, which has its own copy now.
    Merged,
    Refused,
}

/// What follows a storage operation on hints.
#[derive(Debug)]
pub(super) enum HintStep {
    Keep(Box<UnwrittenHint>),
    /// A peer's write counts on a hint for that target.
    KeepFor(NodeId, RequestId, NodeId),
    /// The next hints for a target are read.
    Next(NodeId),
    /// Hints for a target are forgotten.
    Drop(NodeId),
    /// A whole batch is forgotten unsent, and more hints wait.
    Skip(NodeId),
    /// A batch of a peer is taken in, but for these places.
    Take(NodeId, u64, Vec<usize>),
}

#[derive(Clone, Copy, Debug)]
pub(super) enum HintAlarm {
    Look,
    /// A target has left this batch unanswered.
    Unanswered(NodeId, u64),
}

/// Hints that their target has not acknowledged yet.
#[derive(Debug)]
struct ReplayedBatch {
    /// No two batches have one number, in all lives of a node: an acknowledgement that comes late, of an earlier try, must
    /// not pass for one of a later try that held more.
    number: u64,
    /// Number and size of each hint.
    hints: Vec<(u64, u64)>,
    timer: TimerId,
}

/// The hints kept for one node.
#[derive(Debug, Default)]
struct HintQueue {
    count: u64,
    bytes: u64,
    /// When the oldest hint was written, as far as this life knows.
    first_at: Option<Wall>,
    under_way: Option<ReplayedBatch>,
    /// A batch is being read from the disk.
    reading: bool,
    /// Hints up to this number were refused at this look.
    refused_upto: u64,
    /// Hints for which the disk has no room.
    unwritten: Vec<UnwrittenHint>,
}

impl HintQueue {
    /// Hints on the disk, and those that wait for it.
    fn waiting(&self) -> u64 {
        self.count + self.unwritten.len() as u64
    }

    fn is_full(&self) -> bool {
        self.count >= HINTS_PER_TARGET_MAX as u64 || self.bytes >= HINT_BYTES_MAX
    }
}

/// The hints kept for every node.
#[derive(Debug)]
pub(super) struct HintQueues {
    /// Which are kept, and what is replayed of them.
    store: Box<dyn HintStore>,
    queues: BTreeMap<NodeId, HintQueue>,
    batch_next: u64,
    /// Whether the next look is armed.
    armed: bool,
    bucket: TokenBucket,
}

impl HintQueues {
    pub(super) fn new(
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
        hints.counted(&recovered.hints);
        hints
    }

    /// The disk has counted what it keeps.
    pub(super) fn counted(&mut self, kept: &BTreeMap<NodeId, HintCount>) {
        for (target, kept) in kept {
            let queue = self.queues.entry(*target).or_default();
            (queue.count, queue.bytes) = (kept.count as u64, kept.bytes);
        }
    }

    /// How many hints wait for each node.
    pub(super) fn counts(&self) -> impl Iterator<Item = (NodeId, u64)> + '_ {
        let queues = self.queues.iter();
        queues
            .map(|(node, queue)| (*node, queue.waiting()))
            .filter(|(_, waiting)| *waiting > 0)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.counts().next().is_none()
    }

    pub(super) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: HintMessage) {
        match message {
            HintMessage::Replay(epoch, batch, cells) => {
                if cx.fresh(from, epoch, None) {
                    replay::take_in(cx, from, batch, cells);
                }
            }
            HintMessage::Replayed(batch, refused) => self.on_replayed(cx, from, batch, &refused),
        }
    }

    /// Takes what the disk gave. Where a write of this node counts on it, it is told.
    pub(super) fn on_stored(
        &mut self,
        cx: &mut NodeContext,
        step: HintStep,
        result: StoreResult,
    ) -> Option<(RequestId, NodeId, HintFate)> {
        match step {
            HintStep::Keep(hint) => {
                let (write, target) = (hint.write, hint.target);
                let fate = match result.kept() {
                    Ok(Some(hinted)) => {
                        self.on_kept(cx, target, hinted);
                        HintFate::Kept
                    }
                    Ok(None) => HintFate::Merged,
                    Err(error) => {
                        self.on_not_written(cx, *hint, &error);
                        HintFate::Refused
                    }
                };
                return write.map(|id| (id, target, fate));
            }
            HintStep::KeepFor(peer, id, target) => match result.hinted() {
                Ok(hinted) => {
                    self.on_kept(cx, target, hinted);
                    cx.send(peer, WriteMessage::Holding(id, target));
                }
                Err(error) => {
                    dropped(cx, &error);
                    cx.send(peer, WriteMessage::Busy(id));
                }
            },
            HintStep::Next(target) => match result.hints() {
                Ok(hints) => self.send(cx, target, hints),
                Err(error) => self.on_unreadable(cx, target, &error),
            },
            HintStep::Drop(target) => {
                if let Err(error) = result.done() {
                    self.on_unreadable(cx, target, &error);
                }
            }
            // Not before it is gone: a disk that refuses to drop it would give the same batch again.
            HintStep::Skip(target) => match result.done() {
                Ok(()) => self.replay_to(cx, target),
                Err(error) => self.on_unreadable(cx, target, &error),
            },
            HintStep::Take(peer, batch, refused) => match result.merged() {
                Ok(_) => cx.send(peer, HintMessage::Replayed(batch, refused)),
                Err(error) => cx.note_disk(&error),
            },
        }
        None
    }

    pub(super) fn on_alarm(&mut self, cx: &mut NodeContext, alarm: HintAlarm) {
        match alarm {
            HintAlarm::Look => {
                self.look(cx);
                self.schedule(cx);
            }
            HintAlarm::Unanswered(target, batch) => {
                if let Some(queue) = self.queues.get_mut(&target)
                    && queue.under_way.take_if(|of| of.number == batch).is_some()
                {
                    cx.peers.left_unanswered(target);
                }
            }
        }
    }

    /// Keeps a write for an owner that has missed it. `write` waits for it, if any does.
    pub(super) fn keep(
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
            Some("there are as many as may be")
        } else if target != cx.id && !self.wants(cx, target, &key, &cell) {
            Some("it has been away for longer than the window")
        } else {
            None
        };
        if let Some(why) = refused {
            cx.stats.hints_dropped += 1;
            return cx.note(format!("keeps no hint for {target}: {why}"));
        }
        cx.repair_epoch.kept_for_later(&key, &cell);
        let hint = UnwrittenHint {
            write,
            target,
            key,
            cell,
            at: cx.now.wall,
        };
        write_hint(cx, hint);
    }

    /// A coordinator asks this node to stand in for an owner.
    pub(super) fn keep_for(
        &mut self,
        cx: &mut NodeContext,
        (from, id): (NodeId, RequestId),
        epoch: u64,
        target: NodeId,
        (key, cell): (Bytes, Cell),
    ) {
        let is_full = cx.is_swamped() || self.is_full(target);
        if is_full || !cx.holders(&key).contains(&target) {
            return cx.send(from, WriteMessage::Busy(id));
        }
        if !cx.fresh(from, epoch, None) {
            return;
        }
        if cx.heed(&key, cell.stamp()).is_err() || !self.wants(cx, target, &key, &cell) {
            return cx.send(from, WriteMessage::Busy(id));
        }
        cx.repair_epoch.kept_for_later(&key, &cell);
        let op = StoreOp::Hint {
            target,
            key,
            cell,
            at: cx.now.wall,
        };
        cx.store(op, HintStep::KeepFor(from, id, target));
    }

    /// Whether there are as many hints for `target` as may be.
    fn is_full(&self, target: NodeId) -> bool {
        self.queues.get(&target).is_some_and(HintQueue::is_full)
    }

    /// Whether a hint of a write is kept for `target`.
    fn wants(&mut self, cx: &NodeContext, target: NodeId, key: &[u8], cell: &Cell) -> bool {
        let oldest = self.queues.get(&target).and_then(|queue| queue.first_at);
        self.store.add(target, (key, cell), oldest, cx.now.wall)
    }

    /// A hint is durable.
    fn on_kept(&mut self, cx: &mut NodeContext, target: NodeId, hinted: Hinted) {
        let queue = self.queues.entry(target).or_default();
        queue.count += 1;
        queue.bytes += hinted.bytes;
        queue.first_at.get_or_insert(cx.now.wall);
        self.schedule(cx);
        cx.stats.hints_stored += 1;
    }

    /// The disk did not take a hint. Where it is full it may have room later.
    fn on_not_written(&mut self, cx: &mut NodeContext, hint: UnwrittenHint, error: &Error) {
        let queue = self.queues.entry(hint.target).or_default();
        let has_room = queue.unwritten.len() < HINTS_UNWRITTEN_MAX;
        if has_room && matches!(error, Error::DiskFull { .. }) {
            queue.unwritten.push(hint);
            self.schedule(cx);
        } else {
            dropped(cx, error);
        }
    }

    /// The disk did not give a batch: the next look asks again.
    fn on_unreadable(&mut self, cx: &mut NodeContext, target: NodeId, error: &Error) {
        if let Some(queue) = self.queues.get_mut(&target) {
            queue.reading = false;
        }
        cx.note(format!("hints for {target}: {error}"));
    }

    pub(super) fn schedule(&mut self, cx: &mut NodeContext) {
        // What this node was given alone goes to its owners whatever the settings say.
        let wanted = cx.settings.hints != Keeping::Off || cx.hands_over();
        if self.armed || self.is_empty() || !wanted {
            return;
        }
        self.armed = true;
        cx.arm(cx.now.mono.after(LOOK_EVERY), HintAlarm::Look);
    }
}

fn dropped(cx: &mut NodeContext, error: &Error) {
    cx.stats.hints_dropped += 1;
    cx.note(format!("dropped a hint: {error}"));
}

fn write_hint(cx: &mut NodeContext, hint: UnwrittenHint) {
    let (target, key, cell) = (hint.target, hint.key.clone(), hint.cell.clone());
    let op = match target == cx.id {
        // Of a write that others took in while the disk here had no room for it.
        true => StoreOp::MergeOne(key, cell),
        false => StoreOp::Hint {
            target,
            key,
            cell,
            at: hint.at,
        },
    };
    cx.store(op, HintStep::Keep(Box::new(hint)));
}
