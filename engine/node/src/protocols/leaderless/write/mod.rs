//! The write coordinator. It makes a write durable locally, sends it to the other replicas, and responds once the
//! consistency level is met.
//!
//! | Event | Action |
//! |---|---|
//! | The local disk rejects the write. | Ask another replica to coordinate, if the level can be met without this node. |
//! | The write is durable locally. | Send the cell to every other replica. For a replica that is known to be down, store a hint immediately, locally or on a fallback node. |
//! | A replica acknowledges. | Count the acknowledgment, and respond to the client if the level is met. |
//! | The fallback timeout elapses (sloppy quorums). | For each unresponsive replica or fallback node, have the next node in the preference list store a hint, which counts toward the quorum. |
//! | The request times out. | Fail with `Ambiguous` if the client has no response yet. In any case, store a hint for each unresponsive replica. |

mod fallback;
mod forward;
mod pending;
#[cfg(test)]
mod tests;
mod unowned;

use bytes::Bytes;
use smallvec::SmallVec;

use super::hints::HintQueues;
use crate::base::id::{Nodes, RequestId};
use crate::base::mutant::Mutant;
use crate::base::slab::Slab;
use crate::base::time::Pretty;
use crate::causal::{Cell, Context as Seen, Wrote};
use crate::context::{Client, NodeContext, Participants, WriteStep, WriteTimer};
use crate::facts::{FactEvent, Refusal};
use crate::messages::WriteMessage;
use crate::replica::{StoreOp, StoreResult, Writer};
use crate::types::{Answer, Hints, Policy, Promise, Quorum, RequestMap, StampedWrite, WriteChange};
use crate::{Error, NodeId, Result};
use forward::{PendingForward, Reservation};
use pending::PendingWrite;
use unowned::UnownedCells;

/// Tracks the in-flight writes that this node coordinates or has forwarded to a replica.
#[derive(Debug, Default)]
pub(crate) struct WriteCoordinator {
    pending: RequestMap<PendingWrite>,
    forwarded: RequestMap<PendingForward>,
    reserved: Slab<Reservation>,
    unowned: UnownedCells,
}

impl WriteCoordinator {
    /// Returns the number of in-flight writes, both coordinated and forwarded.
    pub(crate) fn len(&self) -> usize {
        self.pending.len() + self.forwarded.len()
    }

    /// Returns the number of reservations for writes that peers are about to forward.
    pub(crate) fn reservation_count(&self) -> usize {
        self.reserved.len()
    }

    pub(crate) fn pending_keys(&self) -> impl Iterator<Item = &Bytes> {
        let forwarded = self.forwarded.values().map(PendingForward::key);
        self.pending
            .values()
            .map(PendingWrite::key)
            .chain(forwarded)
    }

    /// Returns each write with the replicas that would get a hint at its deadline.
    pub(crate) fn unhinted_writes(&self, cx: &NodeContext) -> Vec<(RequestId, NodeId)> {
        let is_hinted =
            |write: &&PendingWrite| cx.settings.hints == Hints::On && write.cell.is_some();
        let writes = self.pending.values().filter(is_hinted);
        let targets = writes.flat_map(|write| {
            let replicas = write.replicas_needing_hint_at_deadline(cx);
            replicas.into_iter().map(|target| (write.id, target))
        });
        targets.collect()
    }

    /// Starts coordinating a write to a key that this node replicates. The first step is the local write, which assigns
    /// the dot.
    pub(crate) fn start_write(
        &mut self,
        cx: &mut NodeContext,
        client: Client,
        id: RequestId,
        write: StampedWrite,
    ) -> Result<()> {
        let quorums = cx.write_quorums(&write)?;
        let owners = quorums.participants();
        let until = cx.now.mono.after(write.timeout);
        let deadline = cx.set_timer(until, WriteTimer::Deadline(id));
        let writer = Writer {
            actor: cx.actor,
            stamp: write.stamp,
            deadline: write.deadline,
            token: write.token,
        };
        let key = write.key.clone();
        let op = match &write.change {
            WriteChange::Value(value) => StoreOp::Write {
                key,
                value: value.clone(),
                supersedes: write.context.seen.clone(),
                writer,
            },
            WriteChange::Crdt(change) => StoreOp::Update {
                key,
                change: change.clone(),
                writer,
            },
            WriteChange::Remove(removal) => StoreOp::Remove {
                key,
                removal: removal.clone(),
                context: write.context.clone(),
                writer,
            },
        };
        cx.submit_storage_op(op, WriteStep::Here(id));
        let pending = PendingWrite {
            id,
            client,
            quorums,
            owners,
            pinned: !write.pinned.is_empty(),
            learnt: write.change.pre_read_quorum_guarantee(),
            write,
            until,
            deadline,
            sloppy_timer: None,
            cell: None,
            wrote: None,
            acks: Nodes::new(),
            hints: SmallVec::new(),
            unhinted: Nodes::new(),
            answered: false,
        };
        self.pending.insert(id, pending);
        Ok(())
    }

    /// Handles a write message from a peer. `has_room` says whether this node has the capacity to coordinate another
    /// request.
    pub(crate) fn receive(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        from: NodeId,
        message: WriteMessage,
        has_room: bool,
    ) {
        match message {
            WriteMessage::Put(id, epoch, key, cell) => {
                on_replicate_request(cx, (from, id), epoch, (key, cell))
            }
            WriteMessage::Ack(id) => self.on_ack(cx, id, from),
            WriteMessage::Hold(id, epoch, target, key, cell) => {
                hints.store_as_fallback(cx, (from, id), epoch, target, (key, cell));
            }
            WriteMessage::Holding(id, target) => self.on_hint_stored(cx, id, from, target),
            WriteMessage::Busy(id) => self.on_fallback_busy(cx, hints, id, from),
            WriteMessage::Ask(id, key) => {
                self.on_coordinate_request(cx, (from, id), &key, has_room)
            }
            WriteMessage::Accept(id, number) => self.on_coordinate_accepted(cx, from, id, number),
            WriteMessage::Forward(id, number, write) => {
                self.on_forwarded_write(cx, (from, id), number, *write);
            }
            WriteMessage::Outcome(id, result) => {
                self.on_forward_result(cx, hints, (from, id), *result)
            }
            WriteMessage::Declined(id, why) => {
                self.on_forward_declined(cx, hints, (from, id), *why)
            }
        }
    }

    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        step: WriteStep,
        result: StoreResult,
    ) {
        match (step, result) {
            (WriteStep::Here(id), StoreResult::Undurable(error)) => self.fail_write(cx, id, error),
            (WriteStep::Here(id), result) => match result.written() {
                Ok((wrote, cell)) => self.on_local_write_durable(cx, hints, id, wrote, cell),
                Err(error) => self.handle_local_rejection(cx, hints, id, error),
            },
            (WriteStep::LocalCopy(id), result) => match result.merged() {
                Ok(_) => self.on_ack(cx, id, cx.id),
                Err(error) => cx.trace_disk_error(&error),
            },
            (WriteStep::For(peer, id), result) => match result.merged() {
                Ok(_) => cx.send(peer, WriteMessage::Ack(id)),
                // Don't reply on a disk error. The coordinator treats this replica as down and continues without it.
                Err(error) => cx.trace_disk_error(&error),
            },
        }
    }

    pub(crate) fn on_timer(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        timer: WriteTimer,
    ) {
        match timer {
            WriteTimer::Deadline(id) => self.on_deadline(cx, hints, id),
            WriteTimer::SloppyTimeout(id) => self.on_sloppy_timeout(cx, hints, id),
            WriteTimer::ForwardDeadline(id) => self.on_forward_deadline(cx, id),
            WriteTimer::Unanswered(id) => self.on_coordinate_request_timeout(cx, hints, id),
            WriteTimer::Reserved(number) => drop(self.take_reservation(cx, number)),
        }
    }

    /// Replicates a write once it is durable on the coordinator. Its dot must not leave this node any earlier.
    fn on_local_write_durable(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        id: RequestId,
        wrote: Wrote,
        cell: Cell,
    ) {
        cx.stats.repeated += u64::from(wrote.repeated);
        let Some(write) = self.pending.get_mut(&id) else {
            return;
        };
        if wrote.repeated {
            cx.report_fact(write.key(), Some(id), |_| FactEvent::Repeated);
        }
        write.set_cell(cx, wrote, cell);
        if write.until <= cx.now.mono {
            // The request timed out while waiting for the local disk, but the write is now durable. Start a new timeout
            // so that each replica still gets the write or a hint.
            write.until = cx.now.mono.after(write.write.timeout);
            write.deadline = cx.set_timer(write.until, WriteTimer::Deadline(id));
        }
        write.replicate(cx, hints);
        self.on_ack(cx, id, cx.id);
    }

    pub(crate) fn on_ack(&mut self, cx: &mut NodeContext, id: RequestId, by: NodeId) {
        let Some(write) = self.pending.get_mut(&id) else {
            return;
        };
        // Don't trust the peer blindly. An acknowledgment counts only if this node has already sent the write,
        // and only if it comes from one of the key's replicas.
        if write.cell.is_some() && write.owners.contains(&by) && !write.acks.contains(&by) {
            write.acks.push(by);
            self.reply_if_quorum_met(cx, id);
        }
    }

    /// Responds to the client once the write's consistency level is met. Stops tracking the write once every replica
    /// has acknowledged it or has a durable hint.
    fn reply_if_quorum_met(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(write) = self.pending.get_mut(&id) else {
            return;
        };
        let as_strict = cx.settings.has(Mutant::SloppyAsStrict);
        let others = match cx.settings.quorum {
            Quorum::Sloppy => write.fallback_nodes(),
            Quorum::Strict if as_strict => write.hint_holders(),
            Quorum::Strict => Nodes::new(),
        };
        let (acks, quorums) = (write.acks.iter().copied(), &write.quorums);
        let zone_of = |node| cx.zone_of(node);
        let strict = quorums.is_met(acks.clone(), &[], zone_of);
        let sloppy = quorums.is_met(acks, &others, zone_of)
            || quorums.is_hint_sufficient() && write.hints.iter().any(|other| other.durable);
        if !write.answered && (strict || sloppy) {
            write.answered = true;
            write.report_count(cx, || match strict {
                true => Nodes::new(),
                false if write.quorums.is_hint_sufficient() => write.hint_holders(),
                false => others,
            });
            let answer = success_response(cx, write, strict || as_strict);
            cx.reply_to_client(write.client, id, Ok(answer));
        }
        if write.answered && write.all_replicas_acked_or_hinted() {
            self.remove_write(cx, id);
        }
    }

    /// Uses fallback nodes for the replicas that have not acknowledged yet. With sloppy quorums, this happens well
    /// before the request's deadline.
    fn on_sloppy_timeout(&mut self, cx: &mut NodeContext, hints: &mut HintQueues, id: RequestId) {
        let Some(write) = self.pending.get_mut(&id) else {
            return;
        };
        write.sloppy_timer = None;
        write.replace_silent_fallback_nodes(cx, hints);
        for owner in write.replicas_without_ack_or_hint_request() {
            cx.peers.record_timeout(owner);
            write.request_hint(cx, hints, owner);
        }
    }

    /// Handles a write's deadline. Fails the request as ambiguous if it has no response yet, and stores a hint for each
    /// replica that has not acknowledged.
    fn on_deadline(&mut self, cx: &mut NodeContext, hints: &mut HintQueues, id: RequestId) {
        let Some(write) = self.pending.get_mut(&id) else {
            return;
        };
        if !write.answered {
            write.answered = true;
            let detail = format!(
                "{} of {} acknowledgments within {}; the write may still take effect, so read before you retry",
                write.acks.len(),
                write.quorums.required_count(),
                Pretty(write.write.timeout)
            );
            cx.stats.timeouts += 1;
            write.report_count(cx, || write.fallback_nodes());
            cx.report_fact(write.key(), Some(id), |_| {
                FactEvent::Refused(Refusal::TooFewReplies)
            });
            cx.reply_to_client(write.client, id, Err(Error::Ambiguous { detail }));
        }
        let Some(cell) = &write.cell else {
            return; // The local write is still pending, and its completion finishes this request.
        };
        for owner in write.replicas_needing_hint_at_deadline(cx) {
            if owner != cx.id {
                cx.peers.record_timeout(owner);
            }
            if hints.admit_new_hint(cx, (id, write.key()), owner) {
                hints.store_hint(cx, None, owner, write.key().clone(), cell.clone());
            }
        }
        self.remove_write(cx, id);
    }

    /// Fails a write whose local copy may or may not have reached the disk. The write must not be forwarded, because
    /// another coordinator would give it a second dot.
    fn fail_write(&mut self, cx: &mut NodeContext, id: RequestId, error: Error) {
        if let Some(write) = self.remove_write(cx, id)
            && !write.answered
        {
            cx.reply_to_client(write.client, id, Err(error));
        }
    }

    /// Handles a local write that failed without storing anything. Passes the write to another replica if the error is
    /// specific to this node's disk and the consistency level can be met without this node. Otherwise returns the error
    /// to the client.
    fn handle_local_rejection(
        &mut self,
        cx: &mut NodeContext,
        hints: &mut HintQueues,
        id: RequestId,
        error: Error,
    ) {
        let Some(write) = self.remove_write(cx, id).filter(|write| !write.answered) else {
            return;
        };
        let mut others = match write.pinned {
            true => write.write.pinned.clone(),
            false => cx.replicas_for_key(write.key()),
        };
        others.retain(|owner| *owner != cx.id);
        let without_me = write.owners.iter().copied();
        let without_me = without_me.filter(|owner| *owner != cx.id);
        let enough = write
            .quorums
            .is_met(without_me, &[], |node| cx.zone_of(node))
            || cx.settings.uses_fallback_nodes() && !write.pinned;
        if others.is_empty() || !enough || !is_local_storage_error(&error) {
            return cx.reply_to_client(write.client, id, Err(error));
        }
        match write.client {
            Client::Through(taker) => {
                cx.send(taker, WriteMessage::Declined(id, Box::new(error)));
            }
            Client::Here => {
                cx.stats.forwarded += 1;
                let write = StampedWrite {
                    timeout: write.until.since(cx.now.mono),
                    ..write.write
                };
                self.forward_to_replica(cx, hints, id, write, others);
            }
        }
    }

    fn remove_write(&mut self, cx: &mut NodeContext, id: RequestId) -> Option<PendingWrite> {
        let write = self.pending.remove(&id)?;
        cx.cancel_timer(write.deadline);
        if let Some(sloppy_timer) = write.sloppy_timer {
            cx.cancel_timer(sloppy_timer);
        }
        Some(write)
    }

    /// Resends a write to a replica that rejected it for carrying an outdated repair epoch.
    pub(crate) fn resend_write(&self, cx: &mut NodeContext, id: RequestId, to: NodeId) {
        let owned = |write: &&PendingWrite| write.owners.contains(&to);
        if let Some(write) = self.pending.get(&id).filter(owned) {
            write.send_to_replica(cx, to);
        }
    }

    /// Handles an acknowledgment from the previous topology epoch. It counts only if the sender is still a replica of
    /// the key and has not lost its disk since.
    pub(crate) fn on_previous_epoch_ack(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        by: NodeId,
    ) {
        let write = self.pending.get(&id);
        let owned = write.is_some_and(|write| cx.replicas_for_key(write.key()).contains(&by));
        if owned && !cx.readmitted.contains(&by) {
            self.on_ack(cx, id, by);
        }
    }

    /// Recomputes the quorums of in-flight writes after a topology change, and sends each write to the replicas that
    /// have not acknowledged it.
    ///
    /// An earlier acknowledgment still counts if its sender remains a replica and has not lost its disk. If this node
    /// skipped an epoch (`skipped_epoch`), it can't tell whether the sender dropped the data in between, so it discards
    /// all acknowledgments.
    pub(crate) fn recompute_quorums(&mut self, cx: &mut NodeContext, skipped_epoch: bool) {
        for id in self.pending.ids().collect::<Vec<_>>() {
            let Some(write) = self.pending.get_mut(&id).filter(|write| !write.pinned) else {
                continue;
            };
            let terms = (write.write.level, write.write.zone);
            // If the new replicas can't satisfy the consistency level, keep the write's previous quorums.
            let Ok(quorums) = cx.quorums_for_key(write.key(), terms, Participants::Both) else {
                continue;
            };
            if !cx.settings.has(Mutant::SkipEpoch) {
                let owners = cx.replicas_for_key(write.key());
                let stands = |node: &NodeId| owners.contains(node) && !cx.readmitted.contains(node);
                write.acks.retain(|node| !skipped_epoch && stands(node));
            }
            write.owners = quorums.participants();
            write.quorums = quorums;
            for owner in write.replicas_without_ack_or_hint_request() {
                write.send_to_replica(cx, owner);
            }
            self.reply_if_quorum_met(cx, id);
        }
    }
}

/// Handles a coordinator's replication request by merging the cell into local storage. The acknowledgment is sent once
/// the cell is durable.
fn on_replicate_request(
    cx: &mut NodeContext,
    (from, id): (NodeId, RequestId),
    epoch: u64,
    (key, cell): (Bytes, Cell),
) {
    if cx.is_overloaded() {
        return cx.send(from, WriteMessage::Busy(id));
    }
    if !cx.admit_epoch_or_reply_stale(from, epoch, Some(id)) || !cx.try_admit_cell(&key, &cell) {
        return;
    }
    cx.submit_storage_op_in_epoch(StoreOp::MergeOne(key, cell), WriteStep::For(from, id));
}

/// Builds the response to a successful write.
fn success_response(cx: &NodeContext, write: &mut PendingWrite, strict: bool) -> Answer {
    // The returned context covers only what the client had already seen, plus this write. It excludes concurrent
    // siblings, which the client has not seen and which its next write must not supersede.
    let stamp = write.cell.as_ref().map(Cell::stamp).unwrap_or_default();
    let dot = write.wrote.map(|wrote| wrote.dot);
    let counts = match cx.tables.table_for_key(write.key()).policy {
        Policy::Crdt(kind) => kind.is_counter(),
        _ => false,
    };
    let live = write.cell.as_ref().map(Cell::live);
    let version = live.zip(dot).and_then(|(live, dot)| live.get(dot));
    let counted = version.and_then(|version| version.value.clone());
    Answer {
        context: Seen {
            seen: core::mem::take(&mut write.write.context.seen),
            stamp,
            counted: counted.filter(|_| counts).unwrap_or_default(),
        },
        dot,
        promise: match strict && write.learnt != Some(Promise::Sloppy) {
            true => Promise::Strict,
            false => Promise::Sloppy,
        },
        ..Answer::default()
    }
}

/// Returns whether an error is caused by this node's storage and not by the request, so that another replica might
/// succeed.
fn is_local_storage_error(error: &Error) -> bool {
    matches!(
        error,
        Error::DiskFull { .. }
            | Error::Io { .. }
            | Error::Corruption { .. }
            | Error::Overloaded { .. }
    )
}
