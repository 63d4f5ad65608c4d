//! The read coordinator. It contacts as many replicas as the consistency level requires, asking the first for the full
//! cell and the others for a digest. It responds once enough replicas agree or their cells have been merged.
//!
//! | Event | Action |
//! |---|---|
//! | Enough replies arrive and all match. | Respond to the client. |
//! | Enough replies arrive, but digests differ. | Fetch the full cell from each replica that differs. |
//! | The hedge delay elapses, or a replica's disk fails. | Contact one more replica. |
//! | Enough cells arrive, and they differ. | Merge them and respond. Send read repair to stale replicas, before responding if read repair is blocking. |
//! | A replica can't apply a blocking read repair. | Repair another replica, so that the result is durable on as many replicas as the level requires. |
//! | Too few replicas are reachable (sloppy reads). | Ask fallback nodes for the writes that they hold, and count their replies. |
//! | The request has a session token. | Contact every replica. Respond once the result covers the token or all replicas have replied. |
//! | The request times out. | Fail with `Unavailable`. |

mod fallback;
mod pending;
#[cfg(test)]
mod tests;

use core::fmt;
use core::time::Duration;

use bytes::Bytes;

use crate::base::id::{Nodes, RequestId};
use crate::base::mutant::Mutant;
use crate::causal::Cell;
use crate::context::{Client, NodeContext, Participants, ProtocolEvent, ReadStep, ReadTimer};
use crate::facts::{ChangeCause, FactEvent};
use crate::messages::{ReadMessage, ReadPart, ReadReply};
use crate::replica::{StoreOp, StoreResult, read_hints_of_key};
use crate::types::{Answer, Level, Promise, ReadRepair, Request, RequestMap};
use crate::{Error, NodeId, Result};
use fallback::{FallbackReads, cell_from_result};
use pending::{BlockingRepair, PendingRead};

/// A pluggable policy that resolves the replies to a read. It picks the result for the client and the replicas that
/// need read repair.
pub trait ResolveRead: fmt::Debug + Send {
    /// Resolves a read from the cells of a quorum of replicas, given in arrival order. Returns the index of the cell
    /// for the client and the nodes to repair with that cell. Returns `None` to let the engine merge the cells instead.
    fn resolve(&mut self, replies: &[(NodeId, &Cell)]) -> Option<(usize, Nodes)>;
}

/// Tracks the in-flight reads that this node coordinates.
#[derive(Debug)]
pub(crate) struct ReadCoordinator {
    pending: RequestMap<PendingRead>,
    resolver: Option<Box<dyn ResolveRead>>,
}

impl ReadCoordinator {
    /// Creates a read coordinator. If `resolver` is set, it resolves replies instead of the built-in merge.
    pub(crate) fn new(resolver: Option<Box<dyn ResolveRead>>) -> Self {
        Self {
            pending: RequestMap::default(),
            resolver,
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.pending.len()
    }

    pub(crate) fn pending_keys(&self) -> impl Iterator<Item = &Bytes> {
        self.pending.values().map(PendingRead::key)
    }

    pub(crate) fn start_read(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        request: Request,
    ) -> Result<()> {
        let quorums = cx.read_quorums(&request)?;
        let until = cx.now.mono.after(request.timeout);
        let mut read = PendingRead {
            id,
            quorums,
            owners: Nodes::new(),
            fallbacks: FallbackReads::for_request(cx, &request),
            request,
            asked: 0,
            fetched: Nodes::new(),
            replies: Default::default(),
            blocking_repair: None,
            started: cx.now.mono,
            until,
            deadline: cx.set_timer(until, ReadTimer::Deadline(id)),
            hedge: None,
            sloppy_timer: None,
            promise: Promise::Strict,
        };
        read.contact_quorum(cx);
        self.pending.insert(id, read);
        Ok(())
    }

    pub(crate) fn receive(&mut self, cx: &mut NodeContext, from: NodeId, message: ReadMessage) {
        match message {
            ReadMessage::Read(id, key, part, left) => {
                on_read_request(cx, (from, id), key, part, left)
            }
            ReadMessage::Value(id, reply) => self.on_replica_reply(cx, id, from, reply),
            ReadMessage::Busy(id) => self.on_replica_busy(cx, id),
            ReadMessage::Mend(id, epoch, key, cell) => {
                if !cx.admit_epoch_or_reply_stale(from, epoch, None) {
                    return;
                }
                if cx.try_admit_cell(&key, &cell) {
                    cx.submit_storage_op_in_epoch(
                        StoreOp::MergeOne(key, cell),
                        ReadStep::RepairFor(from, id),
                    );
                } else {
                    cx.send(from, ReadMessage::Busy(id));
                }
            }
            ReadMessage::Mended(id) => self.on_read_repair_ack(cx, id, from),
            ReadMessage::Repair(epoch, key, cell) => {
                if cx.admit_epoch_or_reply_stale(from, epoch, None) {
                    cx.merge_in_background(vec![(key, cell)], ChangeCause::ReadRepair, from);
                }
            }
        }
    }

    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        step: ReadStep,
        result: StoreResult,
    ) {
        match step {
            ReadStep::Here(id) => match cell_from_result(cx, result) {
                Ok(cell) => self.on_replica_reply(cx, id, cx.id, ReadReply::Cell(cell)),
                Err(error) => self.on_disk_failed(cx, id, &error),
            },
            ReadStep::RepairHere(id) => match result.merged() {
                Ok(_) => self.on_read_repair_ack(cx, id, cx.id),
                Err(error) => self.on_disk_failed(cx, id, &error),
            },
            ReadStep::For(peer, id, part, until) => match cell_from_result(cx, result) {
                // The coordinator has already timed out, so don't reply.
                Ok(_) if cx.now.mono > until => {}
                Ok(cell) => {
                    let reply = match part {
                        ReadPart::Cell => ReadReply::Cell(cell),
                        ReadPart::Digest => ReadReply::Digest(cell.digest()),
                    };
                    cx.send(peer, ReadMessage::Value(id, reply));
                }
                Err(error) => reply_busy_after_disk_error(cx, peer, id, &error),
            },
            ReadStep::RepairFor(peer, id) => match result.merged() {
                Ok(_) => cx.send(peer, ReadMessage::Mended(id)),
                Err(error) => reply_busy_after_disk_error(cx, peer, id, &error),
            },
        }
    }

    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext, timer: ReadTimer) {
        match timer {
            ReadTimer::Deadline(id) => self.on_deadline(cx, id),
            ReadTimer::Hedge(id) => self.send_hedged_read(cx, id),
            ReadTimer::SloppyTimeout(id) => self.on_sloppy_timeout(cx, id),
        }
    }

    fn on_disk_failed(&mut self, cx: &mut NodeContext, id: RequestId, error: &Error) {
        cx.trace_disk_error(error);
        self.on_replica_busy(cx, id);
    }

    /// Asks the next fallback nodes. The read that precedes a removal also settles for a single reply, so that the removal
    /// uses the reachable nodes instead of waiting for the others until its deadline.
    fn on_sloppy_timeout(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(read) = self.pending.get_mut(&id) else {
            return;
        };
        read.sloppy_timer = None;
        let terms = (Level::Count(1), cx.zone_of(cx.id));
        if read.should_settle_for_one_reply(cx)
            && let Ok(quorums) = cx.quorums_for_key(read.key(), terms, Participants::Both)
        {
            (read.quorums, read.promise) = (quorums, Promise::Sloppy);
            for _ in read.asked..read.owners.len() {
                read.contact_next_replica(cx);
            }
            self.resolve_if_quorum_met(cx, id);
        }
        let read = self.pending.get_mut(&id);
        if let Some(read) = read.filter(|read| read.blocking_repair.is_none()) {
            read.contact_fallback_nodes(cx);
        }
    }

    /// Restarts all in-flight reads after a topology change, discarding the replies from the previous replicas.
    pub(crate) fn restart_pending_reads(&mut self, cx: &mut NodeContext) {
        for id in self.pending.ids().collect::<Vec<_>>() {
            let Some(read) = self.pending.get_mut(&id) else {
                continue;
            };
            let stays = !read.request.pinned.is_empty() || read.promise == Promise::Sloppy;
            if let (Ok(quorums), false) = (cx.read_quorums(&read.request), stays) {
                read.quorums = quorums;
            }
            read.asked = 0;
            read.fetched.clear();
            read.replies.clear();
            read.blocking_repair = None;
            read.fallbacks.iter_mut().for_each(FallbackReads::restart);
            for timer in [read.hedge.take(), read.sloppy_timer.take()]
                .into_iter()
                .flatten()
            {
                cx.cancel_timer(timer);
            }
            read.contact_quorum(cx);
        }
    }

    /// Sends a hedged request to one more replica, because the replicas contacted so far are slow or down.
    fn send_hedged_read(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(read) = self.pending.get_mut(&id) else {
            return;
        };
        read.hedge = None;
        if read.blocking_repair.is_some() {
            read.repair_next_replica(cx);
        } else {
            for node in read.unresponsive_replicas() {
                cx.peers.record_timeout(node);
            }
            cx.stats.hedges += 1;
            cx.report_fact(read.key(), Some(id), |_| FactEvent::Hedged);
            read.contact_next_replica(cx);
        }
        read.set_hedge_timer(cx);
    }

    /// Contacts another replica after one reported that it is overloaded or that its disk failed.
    fn on_replica_busy(&mut self, cx: &mut NodeContext, id: RequestId) {
        if let Some(read) = self.pending.get_mut(&id) {
            match read.blocking_repair.is_some() {
                true => read.repair_next_replica(cx),
                false => read.contact_next_replica(cx),
            }
        }
    }

    fn on_replica_reply(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        by: NodeId,
        reply: ReadReply,
    ) {
        let Some(read) = self.pending.get_mut(&id) else {
            return;
        };
        if let ReadReply::Cell(cell) = &reply {
            // Ignore the error: a read returns a version even if its timestamp is too far ahead. The local clock just
            // doesn't advance to it.
            let _ = cx.observe_stamp(read.key(), cell.stamp());
        }
        let is_replica = read.owners.contains(&by);
        if !is_replica && !read.is_fallback_node(by) || read.blocking_repair.is_some() {
            return;
        }
        if is_replica && by != cx.id {
            cx.peers.record_latency(cx.now.mono.since(read.started));
        }
        match read.replies.iter_mut().find(|(node, _)| *node == by) {
            // A full cell replaces the replica's earlier reply, but a digest never does.
            Some((_, known)) => {
                if matches!(reply, ReadReply::Cell(_)) {
                    *known = reply;
                }
            }
            None => read.replies.push((by, reply)),
        }
        self.resolve_if_quorum_met(cx, id);
    }

    /// Resolves a read once the cells of a quorum are known. If a quorum has replied but some digests don't match,
    /// fetches those cells.
    fn resolve_if_quorum_met(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(read) = self.pending.get_mut(&id) else {
            return;
        };
        let zone_of = |node| cx.zone_of(node);
        let replied = read.replies.iter().map(|(node, _)| *node);
        let fallbacks = read.counted_fallback_nodes(cx);
        if read
            .quorums
            .is_met(read.replicas_with_known_data(), &fallbacks, zone_of)
        {
            self.merge_and_respond(cx, id);
        } else if read.quorums.is_met(replied, &fallbacks, zone_of) {
            read.fetch_mismatched_cells(cx);
        }
    }

    /// Merges the cells received so far and responds to the client. With blocking read repair, repairs the stale
    /// replicas first.
    fn merge_and_respond(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(read) = self.pending.get_mut(&id) else {
            return;
        };
        let resolve = cx.tables.resolve(read.key());
        let mut cells = read.received_cells();
        let mut merged = cells.next().cloned().unwrap_or_default();
        for cell in cells {
            merged.merge(cell, resolve);
        }
        // If all replicas have replied and none has the session's version, that version was deleted and purged. This
        // doesn't hold with sloppy quorums, where a fallback node may still have it.
        let all = !cx.settings.uses_fallback_nodes()
            && read.request.pinned.is_empty()
            && read.replies.len() == read.owners.len();
        let session_satisfied = all || merged.seen().includes(&read.request.floor.seen);
        if !session_satisfied && !cx.settings.has(Mutant::IgnoreSession) {
            // The session has seen a newer version. Wait for a replica that has it, or for the timeout.
            return;
        }
        let digest = merged.digest();
        let (mut fresh, mut stale) = (Nodes::new(), Nodes::new());
        for (node, reply) in &read.replies {
            let same = match reply {
                ReadReply::Cell(cell) => cell.digest() == digest,
                ReadReply::Digest(other) => *other == digest,
            };
            if same { &mut fresh } else { &mut stale }.push(*node);
        }
        if let Some(resolver) = &mut self.resolver {
            let replies = read.known_cells();
            // If the custom resolver returns an out-of-range index, keep the built-in merge.
            if let Some((place, lacking)) = resolver.resolve(&replies)
                && let Some((_, cell)) = replies.get(place)
            {
                merged = (*cell).clone();
                let nodes = replies.iter().map(|(node, _)| *node);
                (stale, fresh) = nodes.partition(|node| lacking.contains(node));
            }
        }
        stale.retain(|node| !read.is_fallback_node(*node));
        if cx.settings.read_repair == ReadRepair::Blocking && !stale.is_empty() {
            read.start_blocking_repair(cx, &merged, &stale);
            read.blocking_repair = Some(BlockingRepair {
                merged,
                fresh,
                sent: stale,
            });
            return;
        }
        self.complete_read(cx, id, merged, &stale);
    }

    /// Records that a replica has applied a blocking read repair, and responds to the client once a quorum holds the
    /// merged cell.
    fn on_read_repair_ack(&mut self, cx: &mut NodeContext, id: RequestId, by: NodeId) {
        let Some(read) = self.pending.get_mut(&id) else {
            return;
        };
        let fallbacks = read.counted_fallback_nodes(cx);
        let Some(blocking_repair) = &mut read.blocking_repair else {
            return;
        };
        if blocking_repair.sent.contains(&by) && !blocking_repair.fresh.contains(&by) {
            blocking_repair.fresh.push(by);
        }
        let fresh = blocking_repair.fresh.iter().copied();
        if read
            .quorums
            .is_met(fresh, &fallbacks, |node| cx.zone_of(node))
        {
            let merged = blocking_repair.merged.clone();
            self.complete_read(cx, id, merged, &[]);
        }
    }

    fn complete_read(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        merged: Cell,
        stale: &[NodeId],
    ) {
        if cx.settings.read_repair == ReadRepair::Async
            && let Some(read) = self.pending.get(&id)
        {
            read.send_read_repair(cx, &merged, stale);
        }
        let Some(read) = self.remove_read(cx, id) else {
            return;
        };
        read.report_count(cx);
        let promise = match read.counted_fallback_nodes(cx).is_empty() {
            true => read.promise,
            false => Promise::Sloppy,
        };
        if cx.needs_pre_read(&read.request) {
            let request = Request {
                timeout: read.until.since(cx.now.mono),
                ..read.request
            };
            return cx.raise_event(ProtocolEvent::Learnt(
                id,
                Box::new((request, merged, promise)),
            ));
        }
        let answer = cx.visible_values(read.key(), &merged).and_then(|values| {
            Ok(Answer {
                values,
                context: cx.client_context(read.key(), &merged)?,
                promise,
                ..Answer::default()
            })
        });
        cx.reply_to_client(Client::Here, id, answer);
    }

    fn remove_read(&mut self, cx: &mut NodeContext, id: RequestId) -> Option<PendingRead> {
        let read = self.pending.remove(&id)?;
        cx.cancel_timer(read.deadline);
        for timer in [read.hedge, read.sloppy_timer].into_iter().flatten() {
            cx.cancel_timer(timer);
        }
        Some(read)
    }

    fn on_deadline(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(read) = self.remove_read(cx, id) else {
            return;
        };
        for node in read.unresponsive_replicas() {
            cx.peers.record_timeout(node);
        }
        cx.stats.timeouts += 1;
        read.report_count(cx);
        cx.report_fact(read.key(), Some(id), |_| {
            FactEvent::Refused(read.timeout_reason())
        });
        let detail = read.timeout_message();
        cx.reply_to_client(Client::Here, id, Err(Error::Unavailable { detail }));
    }
}

/// Handles a coordinator's read request by reading the key from local storage or, on a fallback node, its hints.
/// Replies `Busy` if this node is overloaded or rebuilding.
fn on_read_request(
    cx: &mut NodeContext,
    (from, id): (NodeId, RequestId),
    key: Bytes,
    part: ReadPart,
    left: Duration,
) {
    if cx.is_overloaded() || !cx.serves_reads() {
        return cx.send(from, ReadMessage::Busy(id));
    }
    let until = cx.now.mono.after(left);
    let is_fallback = cx.settings.uses_fallback_nodes() && !cx.is_current_or_pending_replica(&key);
    let op = match is_fallback {
        true => read_hints_of_key(&key),
        false => StoreOp::Read(key),
    };
    cx.submit_storage_op_in_epoch(op, ReadStep::For(from, id, part, until));
}

fn reply_busy_after_disk_error(cx: &mut NodeContext, peer: NodeId, id: RequestId, error: &Error) {
    cx.trace_disk_error(error);
    cx.send(peer, ReadMessage::Busy(id));
}
