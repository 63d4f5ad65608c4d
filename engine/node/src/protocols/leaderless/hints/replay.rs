//! Hint replay: sends stored hints to a reachable target one batch at a time, and applies the hints that peers replay
//! to this node.

use bytes::Bytes;

use super::{
    HintQueue, HintQueues, REPLAY_TIMEOUT, ReplayedBatch, has_outlived_lifetime, is_lasting_copy,
    write_hint,
};
use crate::NodeId;
use crate::base::limits::{HINT_BATCH_BYTES, REPLAY_CELLS_MAX};
use crate::causal::Cell;
use crate::context::{HintStep, HintTimer, NodeContext, Note, Rejection};
use crate::facts::ChangeCause;
use crate::messages::HintMessage;
use crate::replica::{Hint, StoreOp};

impl HintQueues {
    /// Runs a replay pass: retries the hint writes that failed on a full disk, then starts replay to every target that
    /// has hints.
    pub(super) fn run_replay_pass(&mut self, cx: &mut NodeContext) {
        self.armed = false;
        for queue in self.queues.values_mut() {
            for hint in core::mem::take(&mut queue.unwritten) {
                write_hint(cx, hint);
            }
            // Retry the hints that the target rejected in the previous pass.
            if queue.in_flight.is_none() {
                queue.refused_upto = 0;
            }
        }
        for (target, _) in self.counts_by_target().collect::<Vec<_>>() {
            self.replay_to_target(cx, target);
        }
    }

    /// Reads the next batch of hints for `target`, unless the target is down or a batch is already in flight.
    pub(crate) fn replay_to_target(&mut self, cx: &mut NodeContext, target: NodeId) {
        let Some(queue) = self.queues.get_mut(&target) else {
            return;
        };
        let busy = queue.reading || queue.in_flight.is_some();
        if cx.is_peer_dead(target) || queue.count == 0 || busy {
            return;
        }
        queue.reading = true;
        let op = StoreOp::Hints {
            target,
            after: queue.refused_upto,
            bytes_max: HINT_BATCH_BYTES,
        };
        cx.submit_storage_op(op, HintStep::Next(target));
    }

    /// Sends `target` the hints in this batch that the hint policy selects, and deletes the rest.
    pub(super) fn send_hint_batch(
        &mut self,
        cx: &mut NodeContext,
        target: NodeId,
        hints: Vec<Hint>,
    ) {
        if let Some(queue) = self.queues.get_mut(&target)
            && hints.is_empty()
            && queue.refused_upto == 0
        {
            // No hints are left on disk, so reset the count. It came from an operation that ran before the last hints
            // were deleted.
            *queue = HintQueue {
                unwritten: core::mem::take(&mut queue.unwritten),
                ..HintQueue::default()
            };
        }
        let (good, old) = match cx.is_outside_cluster() {
            true => (Vec::new(), hints),
            false => self.select_hints(cx, target, hints),
        };
        if let Some(queue) = self.queues.get_mut(&target) {
            queue.reading = false;
            if queue.refused_upto == 0 {
                queue.first_at = good.first().map(|hint| hint.at).or(queue.first_at);
            }
        }
        if !old.is_empty() {
            cx.stats.hints_dropped += old.len() as u64;
            cx.add_trace_note(Note::HintsExpired {
                target,
                count: old.len(),
                is_by_grace_period: cx.settings.hint_lifetime() != cx.settings.hint_window,
            });
            let cause = match cx.is_outside_cluster() {
                true => ChangeCause::Move,
                false => ChangeCause::HintExpiry,
            };
            self.delete_hints(
                cx,
                (target, cause),
                &hint_sequences_and_sizes(&old),
                good.is_empty(),
            );
        }
        let good = self.reassign_to_owners(cx, target, good);
        let bytes: u64 = good.iter().map(|hint| hint.bytes).sum();
        // If the rate limit is exhausted, leave the hints on disk for the next replay pass.
        if good.is_empty() || !self.bucket.take(cx.now.mono, bytes) {
            return;
        }
        let number = self.batch_next;
        self.batch_next += 1;
        let hints = hint_sequences_and_sizes(&good);
        for hint in &good {
            cx.repair_epoch.record_cell_copy(&hint.key, &hint.cell);
        }
        let cells = good.into_iter().map(|hint| (hint.key, hint.cell)).collect();
        let epoch = cx.repair_epoch.number();
        cx.send(target, HintMessage::Replay(epoch, number, cells));
        let at = cx.now.mono.after(REPLAY_TIMEOUT);
        let timer = cx.set_timer(at, HintTimer::Unanswered(target, number));
        if let Some(queue) = self.queues.get_mut(&target) {
            queue.in_flight = Some(ReplayedBatch {
                number,
                hints,
                timer,
            });
        }
    }

    /// Splits a batch into the hints to send, in their order, and the hints to delete.
    fn select_hints(
        &mut self,
        cx: &mut NodeContext,
        target: NodeId,
        hints: Vec<Hint>,
    ) -> (Vec<Hint>, Vec<Hint>) {
        // The policy would drop a fallback node's old copies as expired, so they bypass it.
        let (mut good, hints): (Vec<Hint>, Vec<Hint>) = hints
            .into_iter()
            .partition(|hint| has_outlived_lifetime(cx, hint) && is_lasting_copy(cx, hint));
        let chosen = self.store.replay(target, &hints, cx.now.wall);
        let mut hints: Vec<Option<Hint>> = hints.into_iter().map(Some).collect();
        let take = |place: usize| hints.get_mut(place)?.take();
        good.extend(chosen.into_iter().filter_map(take));
        let old: Vec<Hint> = hints.into_iter().flatten().collect();
        if cx.settings.keeps_fallback_copies() {
            // This node may have stored a hint as a fallback node, and become one of the key's replicas since.
            let expired = old.iter().filter(|hint| has_outlived_lifetime(cx, hint));
            let cells = expired
                .map(|it| (it.key.clone(), it.cell.clone()))
                .collect();
            cx.merge_in_background(cells, ChangeCause::Hint, cx.id);
        }
        (good, old)
    }

    /// Redirects hints for keys that `target` no longer replicates to the keys' current replicas. Returns the hints
    /// that still belong to `target`.
    fn reassign_to_owners(
        &mut self,
        cx: &mut NodeContext,
        target: NodeId,
        hints: Vec<Hint>,
    ) -> Vec<Hint> {
        let (good, strays): (Vec<Hint>, Vec<Hint>) = hints
            .into_iter()
            .partition(|hint| cx.current_and_pending_owners(&hint.key).contains(&target));
        if strays.is_empty() {
            return good;
        }
        let gone = hint_sequences_and_sizes(&strays);
        self.report_delivered_hints(target, &gone);
        for Hint { key, cell, .. } in strays {
            for owner in cx.current_and_pending_owners(&key) {
                if owner == cx.id {
                    cx.merge_in_background(
                        vec![(key.clone(), cell.clone())],
                        ChangeCause::Hint,
                        owner,
                    );
                } else {
                    self.store_hint(cx, None, owner, key.clone(), cell.clone());
                }
            }
        }
        self.delete_hints(cx, (target, ChangeCause::Move), &gone, good.is_empty());
        good
    }

    /// Handles the target's acknowledgment of a batch. Deletes the hints that are now durable on the target, keeps
    /// those at the `refused` indexes, and starts the next batch.
    pub(super) fn on_replay_ack(
        &mut self,
        cx: &mut NodeContext,
        target: NodeId,
        batch: u64,
        refused: &[usize],
    ) {
        let Some(queue) = self.queues.get_mut(&target) else {
            return;
        };
        let Some(done) = queue.in_flight.take_if(|of| of.number == batch) else {
            return;
        };
        if !refused.is_empty() {
            let numbers = done.hints.iter().map(|(number, _)| *number);
            queue.refused_upto = numbers.max().unwrap_or(0);
        }
        let taken = done.hints.into_iter().enumerate();
        let taken = taken.filter(|(place, _)| !refused.contains(place));
        let taken: Vec<(u64, u64)> = taken.map(|(_, hint)| hint).collect();
        cx.cancel_timer(done.timer);
        cx.stats.hints_replayed += taken.len() as u64;
        self.report_delivered_hints(target, &taken);
        self.delete_hints(cx, (target, ChangeCause::Hint), &taken, false);
        self.replay_to_target(cx, target);
    }

    fn report_delivered_hints(&mut self, target: NodeId, hints: &[(u64, u64)]) {
        let numbers: Vec<u64> = hints.iter().map(|(number, _)| *number).collect();
        self.store.delivered(target, &numbers);
    }

    /// Deletes hints from the target's queue. Pass `skips` if nothing in the batch is sent: no acknowledgment will
    /// arrive to trigger the next batch, so the completion of the delete triggers it instead.
    fn delete_hints(
        &mut self,
        cx: &mut NodeContext,
        (target, cause): (NodeId, ChangeCause),
        hints: &[(u64, u64)],
        skips: bool,
    ) {
        if hints.is_empty() {
            return;
        }
        let mut step = HintStep::Drop(target);
        if let Some(queue) = self.queues.get_mut(&target) {
            let bytes: u64 = hints.iter().map(|(_, bytes)| bytes).sum();
            queue.count = queue.count.saturating_sub(hints.len() as u64);
            queue.bytes = queue.bytes.saturating_sub(bytes);
            if queue.count == 0 {
                queue.first_at = None;
            } else if skips {
                step = HintStep::Skip(target);
            }
        }
        let numbers = hints.iter().map(|(number, _)| *number).collect();
        cx.submit_storage_op(StoreOp::DropHints { target, numbers }, step);
        cx.set_latest_op_cause(cause, None);
    }
}

/// Returns the sequence number and the size in bytes of each hint.
fn hint_sequences_and_sizes(hints: &[Hint]) -> Vec<(u64, u64)> {
    hints.iter().map(|hint| (hint.number, hint.bytes)).collect()
}

/// Applies a batch of hints that a peer replayed to this node, and acknowledges the batch once it is durable. The
/// acknowledgment lists the rejected cells so that the peer can retry them later.
pub(super) fn apply_replayed_hints(
    cx: &mut NodeContext,
    from: NodeId,
    batch: u64,
    cells: Vec<(Bytes, Cell)>,
) {
    if cells.len() > REPLAY_CELLS_MAX {
        return cx.add_trace_note(Note::Rejected(Rejection::HintBatch(cells.len())));
    }
    let (mut taken, mut refused) = (Vec::with_capacity(cells.len()), Vec::new());
    for (place, (key, cell)) in cells.into_iter().enumerate() {
        match cx.try_admit_cell(&key, &cell) {
            true => taken.push((key, cell)),
            false => refused.push(place),
        }
    }
    cx.submit_storage_op(StoreOp::Merge(taken), HintStep::Take(from, batch, refused));
}
