//! Takes a client's request to the node that can execute it, and retries until the request times out.
//!
//! Retrying a write is safe, even across a failover, because the state machine remembers the results of this node's
//! unanswered writes. A write that times out is `Unavailable` only if every attempt was rejected. Otherwise it may still
//! take effect, and it is `Ambiguous`.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;

use super::PartitionIo;
use super::host::ReplicaHost;
use crate::base::id::{Nodes, RequestId, TimerId};
use crate::base::limits::{REQUESTS_PENDING_MAX, SCAN_BYTES_MAX, SCAN_KEYS_MAX};
use crate::base::time::{Mono, Pretty};
use crate::context::{Client, PartitionTimer, expiry_for_write};
use crate::crdt::Change;
use crate::facts::{FactEvent, Refusal};
use crate::messages::{CallId, CallRejection, CallWork, ForwardedCall, PartitionPacket};
use crate::replica::KeyQuery;
use crate::types::service_call::KEY_CALLS;
use crate::types::{
    Answer, Edit, KeyWrite, Level, Page, PartitionId, PartitionRange, ReplicationMode, Request,
    RequestKind, WriteOrigin,
};
use crate::{Error, NodeId, Result};

#[derive(Clone, Copy, Debug)]
struct SentAttempt {
    to: NodeId,
    number: u64,
    at: Mono,
}

/// A request, or one partition's part of a scan, that has no result yet.
#[derive(Clone, Debug)]
struct OpenCall {
    point: PartitionId,
    /// The point at which the next part of a scan starts, if that is in the same initial partition.
    end: Option<PartitionId>,
    work: CallWork,
    /// The replicas that an eventually consistent read must use, or none for any replica.
    pinned: Nodes,
    deadline: TimerId,
    timeout: Duration,
    attempts: usize,
    /// The latest attempt, unless it was rejected.
    unanswered: Option<SentAttempt>,
    /// The last node that was sent an earlier attempt and never answered it.
    silent: Option<NodeId>,
    refusal: Option<(NodeId, CallRejection)>,
}

/// The page of a scan, merged from the pages of all partitions.
#[derive(Debug)]
struct MergedPage {
    rows: BTreeMap<Bytes, Vec<Bytes>>,
    limit: usize,
    /// The last key up to which every partition has reported all of its keys, or `None` if all reached the end.
    complete_to: Option<Bytes>,
}

impl MergedPage {
    fn merge_partition_page(&mut self, page: Page) {
        self.rows.extend(page.rows);
        let (mut bytes, mut last) = (0, None::<&Bytes>);
        let mut cut = None;
        for (count, (key, values)) in (1..).zip(&self.rows) {
            bytes += key.len() + values.iter().map(Bytes::len).sum::<usize>();
            if count > self.limit || bytes > SCAN_BYTES_MAX && last.is_some() {
                cut = last.cloned();
                break;
            }
            last = Some(key);
        }
        self.complete_to = [self.complete_to.take(), page.after, cut]
            .into_iter()
            .flatten()
            .min();
        if let Some(end) = &self.complete_to {
            self.rows.retain(|key, _| key <= end);
        }
    }
}

/// The sequence numbers of this node's writes to one initial partition.
#[derive(Debug, Default)]
struct WriteNumbers {
    next: u64,
    open: BTreeSet<u64>,
}

#[derive(Debug, Default)]
pub(super) struct Gateway {
    calls: BTreeMap<CallId, OpenCall>,
    scans: BTreeMap<RequestId, MergedPage>,
    numbers: BTreeMap<u16, WriteNumbers>,
}

impl Gateway {
    pub(super) fn in_flight_call_count(&self) -> usize {
        self.calls.len()
    }

    pub(super) fn start_request(
        &mut self,
        io: &mut PartitionIo<'_>,
        host: &ReplicaHost,
        id: RequestId,
        mut request: Request,
    ) -> Result<()> {
        let partitions = io.shared.settings.partitions;
        let point = PartitionId::of_key(&request.key, partitions);
        let eventual =
            !request.kind.writes() && matches!(request.level, Level::Count(1) | Level::LocalOne);
        if !eventual && !request.pinned.is_empty() {
            return Err(Error::invalid(
                "to= applies only to an eventually consistent read (read=one), because other requests go to the leader",
            ));
        }
        let read = if eventual {
            CallWork::EventualRead
        } else {
            CallWork::Read
        };
        let mut is_scan = false;
        let work = match core::mem::replace(&mut request.kind, RequestKind::Get) {
            RequestKind::Get => read(KeyQuery::Get(request.key.clone())),
            RequestKind::Scan { to, limit } => {
                let (from, limit) = (request.key.clone(), limit.clamp(1, SCAN_KEYS_MAX));
                let next_table = from.first().map_or(1, |table| table.saturating_add(1));
                let to = to.unwrap_or_else(|| vec![next_table].into());
                let page = MergedPage {
                    rows: BTreeMap::new(),
                    limit,
                    complete_to: None,
                };
                self.scans.insert(id, page);
                is_scan = true;
                read(KeyQuery::Scan { from, to, limit })
            }
            write => self.build_write_call(io, point, write, &request)?,
        };
        let deadline = io.cx.now.mono.after(request.timeout);
        let call = OpenCall {
            point,
            end: None,
            work,
            pinned: request.pinned,
            deadline: io.cx.set_timer(deadline, PartitionTimer::Deadline(id)),
            timeout: request.timeout,
            attempts: 0,
            unanswered: None,
            silent: None,
            refusal: None,
        };
        if !is_scan {
            self.start_call(io, host, id, call);
            return Ok(());
        }
        // Keys are placed by their hashes, so a scan has to ask every partition.
        for first in PartitionId::initial(partitions) {
            let mut next = Some(first);
            while let Some(point) = next {
                let known = io.shared.directory.route_for_point(point);
                next = known.and_then(|known| known.route.range.next());
                self.start_call(
                    io,
                    host,
                    id,
                    OpenCall {
                        point,
                        end: next,
                        ..call.clone()
                    },
                );
            }
        }
        Ok(())
    }

    fn start_call(
        &mut self,
        io: &mut PartitionIo<'_>,
        host: &ReplicaHost,
        request: RequestId,
        mut call: OpenCall,
    ) {
        let id = CallId {
            request,
            start: call.point,
        };
        call.send_if_due(io, host, id);
        self.calls.insert(id, call);
    }

    fn build_write_call(
        &mut self,
        io: &PartitionIo<'_>,
        point: PartitionId,
        kind: RequestKind,
        request: &Request,
    ) -> Result<CallWork> {
        let (cx, settings) = (&*io.cx, &io.shared.settings);
        let (conditions, edit) = match kind {
            RequestKind::Cas { conditions, edit } => (conditions, edit),
            RequestKind::Put { value, .. } => (Vec::new(), Edit::Put(value)),
            RequestKind::Delete { .. } => (Vec::new(), Edit::Delete),
            RequestKind::Update(Change::Add(by)) => (Vec::new(), Edit::Add(by)),
            _ => {
                return Err(Error::invalid(format!(
                    "CRDT sets, maps and registers need mode=leaderless; with mode={}, use put, cas or incr",
                    settings.mode
                )));
            }
        };
        let ttl_ms = expiry_for_write(cx, &request.key, request.ttl)?
            .filter(|_| request.ttl.is_some() || request.key.first() < Some(&KEY_CALLS))
            .map(|deadline| deadline.0 - cx.now.wall.0);
        let copies = io.shared.directory.assigned_nodes(point).len();
        let replicas = match request.level {
            Level::Count(count) => count.saturating_sub(1),
            Level::Quorum | Level::LocalQuorum | Level::EachQuorum => copies / 2,
            Level::All => copies.saturating_sub(1),
            Level::LocalOne | Level::Any => 0,
            Level::Serial | Level::LocalSerial => settings.wait,
        };
        let numbers = self.numbers.entry(point.root).or_default();
        let sequence = numbers.next;
        let oldest = numbers.open.first().copied().unwrap_or(sequence);
        // Replicas keep the result of every write since this node's oldest unanswered write, so limit that range.
        if sequence - oldest >= REQUESTS_PENDING_MAX as u64 {
            return Err(Error::Overloaded {
                detail: format!(
                    "{} is still waiting for a write that it received {REQUESTS_PENDING_MAX} writes ago; try again later",
                    cx.id
                ),
            });
        }
        numbers.next += 1;
        numbers.open.insert(sequence);
        let write = KeyWrite {
            origin: WriteOrigin {
                node: cx.id,
                incarnation: cx.actor.incarnation,
                sequence,
                oldest,
            },
            key: request.key.clone(),
            conditions,
            edit,
            idempotency_key: request.token.map(|token| token.0),
            ttl_ms,
            renews: request.ttl.is_some(),
        };
        Ok(CallWork::Write(Arc::new(write), replicas, request.timeout))
    }

    /// Sends every call again that was rejected, has waited too long, or has a new leader.
    pub(super) fn retry_due_calls(&mut self, io: &mut PartitionIo<'_>, host: &ReplicaHost) {
        for (id, call) in &mut self.calls {
            call.send_if_due(io, host, *id);
        }
    }

    /// Returns the points of the calls that have no leader to go to, were rejected, or had to be sent again.
    pub(super) fn stalled_points(&self) -> impl Iterator<Item = PartitionId> {
        let calls = self.calls.values();
        let stalled = calls.filter(|call| call.unanswered.is_none() || call.attempts > 1);
        stalled.map(|call| call.point)
    }

    pub(super) fn on_reply(
        &mut self,
        io: &mut PartitionIo<'_>,
        host: &ReplicaHost,
        (from, id): (NodeId, CallId),
        range: PartitionRange,
        result: Result<Answer>,
    ) {
        let Some(call) = self.calls.get_mut(&id) else {
            return;
        };
        // If the write was resent to a newer primary, wait for that primary's result. Ignore the old primary's result,
        // because the failover may discard its write.
        if io.shared.settings.mode == ReplicationMode::Primary
            && matches!(call.work, CallWork::Write(..))
            && call.unanswered.is_some_and(|sent| sent.to != from)
        {
            return;
        }
        let (merged, page) = match (self.scans.get_mut(&id.request), result) {
            (Some(merged), Ok(answer)) => (merged, answer.page.unwrap_or_default()),
            (_, result) => return self.finish_request(io, id.request, result),
        };
        if !range.covers(call.point) {
            return;
        }
        merged.merge_partition_page(*page);
        if let Some(next) = range
            .next()
            .filter(|next| call.end.is_none_or(|end| *next < end))
        {
            // The partition has split since this node last heard of it, so the call continues with the next part.
            (call.point, call.unanswered) = (next, None);
            return call.send_if_due(io, host, id);
        }
        if self
            .calls
            .range(call_ids_for_request(id.request))
            .nth(1)
            .is_some()
        {
            self.calls.remove(&id);
            return;
        }
        let page = Page {
            rows: core::mem::take(&mut merged.rows).into_iter().collect(),
            after: merged.complete_to.take(),
        };
        self.finish_request(io, id.request, Ok(Answer::from_page(page)));
    }

    pub(super) fn on_reject(
        &mut self,
        io: &mut PartitionIo<'_>,
        host: &ReplicaHost,
        (from, attempt): (NodeId, u64),
        id: CallId,
        refusal: CallRejection,
    ) {
        let Some(call) = self.calls.get_mut(&id) else {
            return;
        };
        if call
            .unanswered
            .take_if(|sent| (sent.to, sent.number) == (from, attempt))
            .is_none()
        {
            return;
        }
        call.refusal = Some((from, refusal));
        let is_temporary = matches!(refusal, CallRejection::WrongNode | CallRejection::Busy);
        if !is_temporary && !call.may_take_effect() {
            call.report_refusal(io, id.request);
            let detail = format!("{from} {}; try again later", refusal.reason_phrase());
            let error = match refusal {
                CallRejection::OutOfMemory => crate::replica::out_of_memory_error(from),
                CallRejection::Overloaded => Error::Overloaded { detail },
                _ => Error::Unavailable { detail },
            };
            return self.finish_request(io, id.request, Err(error));
        }
        let is_for_leader = !matches!(call.work, CallWork::EventualRead(_));
        if is_for_leader && call.choose_destination(io, host) != Some(from) {
            call.send_if_due(io, host, id);
        }
    }

    pub(super) fn on_deadline(
        &mut self,
        io: &mut PartitionIo<'_>,
        host: &ReplicaHost,
        request: RequestId,
    ) {
        if let Some((_, call)) = self.calls.range(call_ids_for_request(request)).next() {
            call.report_refusal(io, request);
            let error = call.timeout_error(io, host);
            self.finish_request(io, request, Err(error));
        }
    }

    fn finish_request(
        &mut self,
        io: &mut PartitionIo<'_>,
        request: RequestId,
        result: Result<Answer>,
    ) {
        for (_, call) in self
            .calls
            .extract_if(call_ids_for_request(request), |_, _| true)
        {
            io.cx.cancel_timer(call.deadline);
            if let CallWork::Write(write, ..) = &call.work
                && let Some(numbers) = self.numbers.get_mut(&call.point.root)
            {
                numbers.open.remove(&write.origin.sequence);
            }
        }
        self.scans.remove(&request);
        io.cx.reply_to_client(Client::Here, request, result);
    }
}

fn call_ids_for_request(request: RequestId) -> core::ops::RangeInclusive<CallId> {
    let (root, offset) = (u16::MAX, u16::MAX);
    let call = |start| CallId { request, start };
    call(PartitionId::default())..=call(PartitionId { root, offset })
}

impl OpenCall {
    fn may_take_effect(&self) -> bool {
        matches!(self.work, CallWork::Write(..))
            && (self.unanswered.is_some() || self.silent.is_some())
    }

    /// Returns the node for the next attempt, or `None` if the call has to wait for an election.
    fn choose_destination(&self, io: &PartitionIo<'_>, host: &ReplicaHost) -> Option<NodeId> {
        let (cx, directory) = (&*io.cx, &io.shared.directory);
        if !matches!(self.work, CallWork::EventualRead(_)) {
            return directory.live_leader_for_point(cx.now.mono, self.point);
        }
        let mut replicas = self.pinned.clone();
        if replicas.is_empty() {
            if host.partition_containing(self.point).is_some() {
                return Some(cx.id);
            }
            replicas = match directory.route_for_point(self.point) {
                Some(known) => known
                    .route
                    .config
                    .voters
                    .iter()
                    .map(|voter| voter.node)
                    .collect(),
                None => directory.assigned_nodes(PartitionId {
                    offset: 0,
                    ..self.point
                }),
            };
            replicas.retain(|node| *node != cx.id && directory.is_peer_up(cx, *node));
            let is_near = |node: &NodeId| cx.zone_of(*node) == cx.zone_of(cx.id);
            if self.attempts == 0 && replicas.iter().any(is_near) {
                replicas.retain(|node| is_near(node));
            }
        }
        // Different nodes start with different replicas, which spreads the reads.
        let turn = (cx.id.0 as usize + self.attempts).checked_rem(replicas.len())?;
        Some(replicas[turn])
    }

    fn send_if_due(&mut self, io: &mut PartitionIo<'_>, host: &ReplicaHost, id: CallId) {
        let Some(to) = self.choose_destination(io, host) else {
            return;
        };
        let (now, incarnation) = (io.cx.now.mono, io.cx.actor.incarnation);
        if let Some(sent) = self.unanswered {
            let has_new_leader = sent.to != to && !matches!(self.work, CallWork::EventualRead(_));
            if !has_new_leader && now.since(sent.at) < io.shared.settings.heartbeat {
                return;
            }
            self.silent = Some(sent.to);
        }
        let (number, theirs) = io.shared.directory.allocate_attempt_number(to);
        self.unanswered = Some(SentAttempt {
            to,
            number,
            at: now,
        });
        self.attempts += 1;
        io.cx.stats.forwarded += u64::from(to != io.cx.id);
        let call = ForwardedCall {
            call: id,
            attempt: number,
            incarnations: (incarnation, theirs),
            point: self.point,
            work: self.work.clone(),
        };
        io.send(to, PartitionPacket::Forward(call));
    }

    fn report_refusal(&self, io: &mut PartitionIo<'_>, request: RequestId) {
        let key = match &self.work {
            CallWork::Write(write, ..) => &write.key,
            CallWork::Read(KeyQuery::Get(key)) | CallWork::EventualRead(KeyQuery::Get(key)) => key,
            CallWork::Read(_) | CallWork::EventualRead(_) => return,
        };
        let asked = self.unanswered.map(|sent| sent.to).or(self.silent);
        let refusal = match (asked, self.refusal, &self.work) {
            (Some(node), ..) => Refusal::Silent(node),
            (None, Some((node, refusal)), _) => Refusal::Rejected(node, refusal.reason_phrase()),
            (None, None, CallWork::EventualRead(_)) => Refusal::NoReplica,
            (None, None, _) => Refusal::NoLeader,
        };
        io.cx
            .report_fact(key, Some(request), |_| FactEvent::Refused(refusal));
    }

    fn timeout_error(&self, io: &PartitionIo<'_>, host: &ReplicaHost) -> Error {
        let (here, timeout) = (io.cx.id, Pretty(self.timeout));
        let partition = io.shared.directory.partition_for_point(self.point);
        let election = Pretty(io.shared.settings.election);
        let asked = self.unanswered.map(|sent| sent.to).or(self.silent);
        let mut detail = match (asked, self.refusal, &self.work) {
            (Some(node), _, CallWork::Write(..)) => format!(
                "{node}, the leader of {partition}, did not confirm the write within {timeout}, but it may still take \
                 effect; to retry a write safely, give it an idempotency key"
            ),
            (Some(node), _, CallWork::EventualRead(_)) => {
                format!("{node} did not answer a read of {partition} within {timeout}; try again")
            }
            (Some(node), _, _) if self.silent.is_some_and(|earlier| earlier != node) => format!(
                "an election made {node} the leader of {partition}, but it did not answer a read within {timeout}; try again"
            ),
            // This node can't tell a dead leader from a slow one, or see the election until it has a winner.
            (Some(node), _, _) => format!(
                "{node}, the leader of {partition}, did not answer a read within {timeout}; if it has failed, an election \
                 starts after {election} or more, so try again or use a longer timeout"
            ),
            (None, Some((node, refusal)), _) => {
                format!("{node} {}; try again", refusal.reason_phrase())
            }
            (None, None, CallWork::EventualRead(_)) => {
                format!(
                    "{here} could not reach a replica of {partition} within {timeout}; try another node"
                )
            }
            (None, None, _) => format!(
                "{here} found no leader for {partition} within {timeout}; wait for an election, or try another node"
            ),
        };
        if let Some(error) = host.disk_error() {
            detail += &format!(" (the disk of {here} has failed: {error})");
        }
        match self.may_take_effect() {
            true => Error::Ambiguous { detail },
            false => Error::Unavailable { detail },
        }
    }
}
