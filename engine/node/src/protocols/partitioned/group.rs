//! Runs one replica: connects its replication algorithm to the disk, the network and the calls that wait for it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use kvorum_replication::{
    GroupOptions, GroupRole, LogEntry, LogPosition, Payload, Primary, Raft, ReadOutcome, Ready,
    Rejected, ReplicaId, Replicator,
};

use super::{HostedReplica, PartitionIo, StorageContinuation};
use crate::NodeId;
use crate::base::limits::{APPLIED_LOG_BYTES_MAX, REQUESTS_PENDING_MAX};
use crate::base::time::{Mono, Wall};
use crate::causal::{Actor, Dot};
use crate::context::{Note, ReplicaNote};
use crate::facts::{ChangeCause, CountedReplies, FactEvent};
use crate::messages::{
    CallId, CallRejection, CallWork, ForwardedCall, GroupEnvelope, PartitionPacket, Route,
};
use crate::replica::{
    ExpiredValues, KeyQuery, MachineSummary, PartitionTask, ReplicaProgress, ReplicaWork,
    StoredPartition, WriteOutcome,
};
use crate::types::{Answer, LogCommand, PartitionId, ReplicationMode};

/// The node and the attempt that are waiting for a call's result.
#[derive(Clone, Copy, Debug)]
pub(super) struct Caller {
    pub(super) node: NodeId,
    pub(super) call: CallId,
    pub(super) attempt: u64,
}

impl Caller {
    /// Tells the caller that its attempt had no effect.
    pub(super) fn reject(self, io: &mut PartitionIo<'_>, refusal: CallRejection) {
        io.send(
            self.node,
            PartitionPacket::Reject(self.call, self.attempt, refusal),
        );
    }
}

#[derive(Debug)]
pub(super) struct WaitingRead {
    pub(super) caller: Caller,
    pub(super) point: PartitionId,
    pub(super) query: KeyQuery,
    pub(super) expired: ExpiredValues,
}

impl WaitingRead {
    /// Reads the state machine. The disk first applies all entries that are already queued.
    pub(super) fn issue_query(self, io: &mut PartitionIo<'_>, partition: PartitionId) {
        let task = PartitionTask::Query {
            partition,
            point: self.point,
            query: self.query.clone(),
            expired: self.expired,
        };
        io.issue_storage_op(task, StorageContinuation::Query(partition, self));
    }
}

#[derive(Debug)]
struct WaitingProposal {
    caller: Caller,
    key: Bytes,
    position: LogPosition,
    /// The number of other replicas that must have the write, and the time at which it gives up.
    replicas: usize,
    until: Mono,
}

/// The state that a replica has only while it leads one term. When it is dropped, the callers retry its waiting calls.
#[derive(Debug, Default)]
pub(super) struct Leadership {
    term: u64,
    /// The calls that are being executed, so that their retries aren't executed as well.
    serving: BTreeSet<(NodeId, CallId)>,
    proposals: VecDeque<WaitingProposal>,
    /// The applied writes that wait for replicas.
    unreplicated: Vec<(WaitingProposal, WriteOutcome)>,
    /// The reads that wait for confirmation of the leadership, by ticket.
    reads: BTreeMap<u64, WaitingRead>,
    /// The index of the expiry command in flight, and the reads that wait for it.
    pub(super) expiring: Option<u64>,
    after_expiry: Vec<WaitingRead>,
    /// When this replica became the leader, or last tried to hand leadership over.
    pub(super) since: Mono,
    /// The members whose nodes report that they have no such replica, and when they first did.
    pub(super) gone: BTreeMap<ReplicaId, Mono>,
    /// The number of calls for each half of the range since `counted_since`.
    pub(super) traffic: [u64; 2],
    pub(super) counted_since: Mono,
    /// The index of the last split command.
    pub(super) splitting: u64,
    /// The index of the last eviction command.
    evicting: u64,
}

#[derive(Debug)]
pub(super) struct HostedGroup {
    pub(super) id: ReplicaId,
    pub(super) core: Box<dyn Replicator>,
    pub(super) machine: MachineSummary,
    pub(super) leadership: Option<Leadership>,
    ready: Ready,
    next_ticket: u64,
    /// The size of the commands that were applied since the log was last compacted completely.
    applied_bytes: usize,
}

impl HostedGroup {
    pub(super) fn new(io: &PartitionIo<'_>, stored: StoredPartition) -> Self {
        let (settings, now) = (&io.shared.settings, io.cx.now.mono);
        let options = GroupOptions {
            heartbeat: settings.heartbeat,
            election: settings.election,
            pre_vote: settings.pre_vote,
            check_quorum: settings.check_quorum,
            lease_reads: settings.lease_reads,
            min_replicas: settings.min_replicas,
            seed: io.derive_seed(&stored.range.id.to_bytes()) ^ io.shared.loaded_at,
            mutant: io.cx.settings.mutant,
        };
        Self {
            id: stored.id,
            machine: MachineSummary {
                range: stored.range,
                applied: stored.applied,
                config: stored.state.config.clone(),
                keys: stored.keys,
                bytes: stored.bytes,
                next_deadline: stored.next_deadline,
            },
            core: match settings.mode {
                ReplicationMode::Primary => Box::new(
                    Primary::new(stored.id, options, stored.state, now)
                        .with_volatile_log(!io.cx.settings.switches.has_wal),
                ),
                _ => Box::new(Raft::new(stored.id, options, stored.state, now)),
            },
            leadership: None,
            ready: Ready::default(),
            next_ticket: 0,
            applied_bytes: 0,
        }
    }

    pub(super) fn partition(&self) -> PartitionId {
        self.machine.range.id
    }

    /// Returns whether the replica has data. A new replica has none until it has installed a snapshot.
    pub(super) fn is_initialized(&self) -> bool {
        self.machine.applied.index > 0
    }

    pub(super) fn as_hosted_replica(&self) -> HostedReplica<'_> {
        HostedReplica {
            range: self.machine.range,
            id: self.id,
            replicator: &*self.core,
            applied: self.machine.applied,
            keys: self.machine.keys,
            bytes: self.machine.bytes,
        }
    }

    /// Returns the announcement of this partition if this replica leads it.
    pub(super) fn route_if_leader(&self) -> Option<Route> {
        let leadership = self.leadership.as_ref().filter(|_| self.is_initialized())?;
        Some(Route {
            range: self.machine.range,
            term: leadership.term,
            generation: self.id.generation,
            applied: self.machine.applied,
            config: self.machine.config.clone(),
        })
    }

    /// Tells all nodes about a new leader or range now, instead of with the next heartbeat.
    fn announce_route(&self, io: &mut PartitionIo<'_>) {
        if let Some(route) = self.route_if_leader() {
            super::heartbeats::broadcast_routes(io, &[route].into());
        }
    }

    /// Starts a write or a read on the leader.
    pub(super) fn serve_call(
        &mut self,
        io: &mut PartitionIo<'_>,
        caller: Caller,
        call: ForwardedCall,
        fits_in_memory: bool,
    ) {
        let Some(leadership) = &mut self.leadership else {
            return caller.reject(io, CallRejection::WrongNode);
        };
        // Ignore a retry of a call that is still running. A rejection would tell the caller that the call had no
        // effect, but the earlier attempt may still take effect.
        if !leadership.serving.insert((caller.node, caller.call)) {
            return;
        }
        if !fits_in_memory {
            self.remove_active_call(caller);
            return caller.reject(io, CallRejection::OutOfMemory);
        }
        let now = io.cx.now;
        let accepted = match call.work {
            _ if leadership.serving.len() > REQUESTS_PENDING_MAX || io.cx.is_overloaded() => {
                Err(Rejected::Full)
            }
            CallWork::Write(write, replicas, timeout) => {
                let proposed = self
                    .core
                    .propose(now.mono, LogCommand::encode_write(now.wall, &write));
                proposed.map(|position| {
                    leadership.proposals.push_back(WaitingProposal {
                        caller,
                        key: write.key.clone(),
                        position,
                        replicas,
                        until: now.mono.after(timeout),
                    });
                })
            }
            CallWork::Read(query) | CallWork::EventualRead(query) => {
                self.next_ticket += 1;
                self.core.read(now.mono, self.next_ticket).map(|()| {
                    if let KeyQuery::Get(key) = &query
                        && io.shared.settings.mode == ReplicationMode::Raft
                    {
                        io.cx.report_fact(key, Some(caller.call.request), |_| {
                            let has_lease = self.core.holds_lease(now.mono);
                            FactEvent::CheckedLeadership { has_lease }
                        });
                    }
                    let read = WaitingRead {
                        caller,
                        point: call.point,
                        query,
                        expired: ExpiredValues::Report(now.wall),
                    };
                    leadership.reads.insert(self.next_ticket, read);
                })
            }
        };
        let Err(rejected) = accepted else {
            let halves = self.machine.range.halves();
            let is_upper = halves.is_some_and(|(_, upper)| upper.covers(call.point));
            leadership.traffic[usize::from(is_upper)] += 1;
            return;
        };
        self.remove_active_call(caller);
        let refusal = match rejected {
            Rejected::NotLeader => CallRejection::WrongNode,
            Rejected::Busy | Rejected::Invalid => CallRejection::Busy,
            Rejected::Full => CallRejection::Overloaded,
            Rejected::TooFewReplicas => CallRejection::TooFewReplicas,
            Rejected::Isolated => CallRejection::Isolated,
        };
        caller.reject(io, refusal);
    }

    pub(super) fn remove_active_call(&mut self, caller: Caller) {
        if let Some(leadership) = &mut self.leadership {
            leadership.serving.remove(&(caller.node, caller.call));
        }
    }

    /// Executes the work that the replication algorithm has produced.
    pub(super) fn process_ready_work(&mut self, io: &mut PartitionIo<'_>) {
        let (partition, now) = (self.partition(), io.cx.now.mono);
        self.core.ready(now, &mut self.ready);
        self.handle_role_change(io);
        let envelope = |to: ReplicaId, message| GroupEnvelope {
            partition,
            from: self.id.generation,
            to: to.generation,
            message,
        };
        for (to, message) in self.ready.messages.drain(..) {
            io.send(to.node, PartitionPacket::Group(envelope(to, message)));
        }
        for (to, message) in self.ready.heartbeats.drain(..) {
            io.shared
                .heartbeats
                .entry(to.node)
                .or_default()
                .push(envelope(to, message));
        }
        if let Some(request) = self.core.take_failover_request() {
            for member in io.cx.view.topology.clone().members.iter() {
                io.send(
                    member.node,
                    PartitionPacket::FailoverRequest(partition, request.clone()),
                );
            }
        }
        let (write, take_snapshot) = (
            self.ready.write.take(),
            core::mem::take(&mut self.ready.snapshot_wanted),
        );
        if write.is_some() || take_snapshot || !self.ready.committed.is_empty() {
            if let Some(snapshot) = write.as_ref().and_then(|write| write.snapshot.as_ref()) {
                io.cx.add_trace_note(Note::Replica(
                    partition,
                    ReplicaNote::SnapshotInstalled(snapshot.last.index),
                ));
            }
            let cause = match write.as_ref().is_some_and(|write| write.snapshot.is_some()) {
                true => ChangeCause::Snapshot,
                false => ChangeCause::Log,
            };
            let committed = core::mem::take(&mut self.ready.committed);
            let step = StorageContinuation::Advance(
                partition,
                self.id.generation,
                write.as_ref().map(|write| write.id),
            );
            let work = ReplicaWork {
                partition,
                write,
                compact: self.compact_log_if_needed(io.shared.settings.backlog, &committed),
                is_leader: self.leadership.is_some(),
                committed,
                take_snapshot,
            };
            io.issue_storage_op(PartitionTask::Advance(Box::new(work)), step);
            io.cx
                .set_latest_op_cause(cause, self.core.status().leader.map(|it| it.node));
        }
        for (ticket, outcome) in self.ready.reads.drain(..) {
            let Some(leadership) = &mut self.leadership else {
                continue;
            };
            match (leadership.reads.remove(&ticket), outcome) {
                (Some(read), ReadOutcome::Confirmed) => read.issue_query(io, partition),
                (Some(read), ReadOutcome::LostLeadership) => {
                    leadership
                        .serving
                        .remove(&(read.caller.node, read.caller.call));
                    read.caller.reject(io, CallRejection::WrongNode);
                }
                (None, _) => {}
            }
        }
        self.reply_to_replicated_writes(io);
    }

    fn handle_role_change(&mut self, io: &mut PartitionIo<'_>) {
        let (status, partition) = (self.core.status(), self.partition());
        let term = (status.role == GroupRole::Leader).then_some(status.hard.term);
        if term == self.leadership.as_ref().map(|leadership| leadership.term) {
            return;
        }
        self.leadership = term.map(|term| Leadership {
            term,
            since: io.cx.now.mono,
            counted_since: io.cx.now.mono,
            ..Leadership::default()
        });
        let note = match (term, io.shared.settings.mode) {
            (Some(term), ReplicationMode::Raft) => ReplicaNote::Elected(term),
            (Some(epoch), _) => ReplicaNote::Promoted(epoch),
            (None, _) => ReplicaNote::SteppedDown,
        };
        io.cx.add_trace_note(Note::Replica(partition, note));
        self.announce_route(io);
    }

    /// Compacts the log when it holds twice the backlog, or too many bytes. Returns the new base.
    fn compact_log_if_needed(
        &mut self,
        backlog: u64,
        committed: &[LogEntry],
    ) -> Option<LogPosition> {
        let applied = committed.last()?.position.index;
        for entry in committed {
            if let Payload::Command(command) = &entry.payload {
                self.applied_bytes += command.len();
            }
        }
        let held = applied.saturating_sub(self.core.log().base().index);
        let index = if self.applied_bytes > APPLIED_LOG_BYTES_MAX {
            applied
        } else if held >= backlog.saturating_mul(2) {
            applied - backlog
        } else {
            return None;
        };
        self.applied_bytes = 0;
        self.core.compact(index);
        Some(self.core.log().base())
    }

    /// Handles the result of the work that `drive` gave to the disk. Returns the replicas that splits have created.
    pub(super) fn on_replica_work_done(
        &mut self,
        io: &mut PartitionIo<'_>,
        write: Option<u64>,
        progress: ReplicaProgress,
    ) -> Vec<StoredPartition> {
        let now = io.cx.now.mono;
        let before = core::mem::replace(&mut self.machine, progress.summary);
        if let Some(write) = write {
            self.core.persisted(now, write);
        }
        match progress.snapshot {
            Some(Ok(snapshot)) => self.core.offer_snapshot(now, snapshot),
            Some(Err(error)) => io.cx.add_trace_note(Note::Replica(
                self.partition(),
                ReplicaNote::SnapshotFailed(error),
            )),
            None => {}
        }
        let (partition, applied) = (self.partition(), self.machine.applied.index);
        let Some(leadership) = &mut self.leadership else {
            return progress.children;
        };
        if !progress.victims.is_empty() && leadership.evicting <= applied {
            let command = LogCommand::Evict(progress.victims).encode();
            // After a rejection, the next write finds the victims again.
            if let Ok(position) = self.core.propose_maintenance(now, command) {
                leadership.evicting = position.index;
            }
        }
        let mut outcomes = progress.outcomes.into_iter().peekable();
        while let Some(proposal) = leadership
            .proposals
            .pop_front_if(|first| first.position.index <= applied)
        {
            while outcomes
                .next_if(|(position, _)| position.index < proposal.position.index)
                .is_some()
            {}
            match outcomes.next_if(|(position, _)| *position == proposal.position) {
                Some((_, outcome)) => leadership.unreplicated.push((proposal, outcome)),
                None => {
                    // A split moved the key while the entry was being replicated.
                    leadership
                        .serving
                        .remove(&(proposal.caller.node, proposal.caller.call));
                    proposal.caller.reject(io, CallRejection::WrongNode);
                }
            }
        }
        if leadership
            .expiring
            .take_if(|index| *index <= applied)
            .is_some()
        {
            for read in leadership.after_expiry.drain(..) {
                read.issue_query(io, partition);
            }
            self.propose_expiry_if_due(io);
        }
        if before.range != self.machine.range {
            for child in &progress.children {
                io.cx
                    .add_trace_note(Note::Replica(partition, ReplicaNote::Split(child.range.id)));
            }
            // Send heartbeats now, because the followers create their replicas of the new partition only when they
            // learn that the split is committed.
            self.core.tick(now);
            self.announce_route(io);
        }
        progress.children
    }

    /// Replies to each applied write that has reached enough replicas. In Raft mode, a majority already has it.
    fn reply_to_replicated_writes(&mut self, io: &mut PartitionIo<'_>) {
        let Some(leadership) = &mut self.leadership else {
            return;
        };
        let (core, now) = (&*self.core, io.cx.now.mono);
        let confirming = |proposal: &WaitingProposal| {
            let index = proposal.position.index;
            let others = core
                .config()
                .0
                .members()
                .filter(|member| *member != self.id);
            others.filter(move |member| {
                core.progress(now, *member)
                    .is_some_and(|peer| peer.matched >= index)
            })
        };
        let is_replicated = |proposal: &WaitingProposal| {
            proposal.replicas == 0 || confirming(proposal).count() >= proposal.replicas
        };
        let over = |(proposal, _): &mut (WaitingProposal, _)| {
            is_replicated(proposal) || proposal.until <= now
        };
        for (proposal, outcome) in leadership.unreplicated.extract_if(.., over) {
            let Caller { node, call, .. } = proposal.caller;
            leadership.serving.remove(&(node, call));
            if is_replicated(&proposal) {
                io.cx.report_fact(&proposal.key, Some(call.request), |cx| {
                    let majority = match cx.tables.leaders().mode {
                        ReplicationMode::Raft => core.config().0.voters.len() / 2 + 1,
                        _ => 1,
                    };
                    let needed = majority.max(proposal.replicas + 1);
                    let others = confirming(&proposal)
                        .filter(|_| needed > 1)
                        .map(|it| it.node);
                    FactEvent::Counted(Box::new(CountedReplies {
                        is_write: true,
                        replicas: [cx.id].into_iter().chain(others).collect(),
                        needed,
                        ..CountedReplies::default()
                    }))
                });
                // In primary mode, the answer's `dot` carries the term and index of the write's log entry, so that a
                // checker can tell whether a failover discarded the entry.
                let position = match outcome {
                    WriteOutcome::Applied(.., position) => position,
                    _ => proposal.position,
                };
                let actor = Actor {
                    epoch: u32::try_from(position.term).unwrap_or(u32::MAX),
                    ..io.cx.actor
                };
                let counter = position.index;
                let dot = (io.shared.settings.mode == ReplicationMode::Primary)
                    .then_some(Dot { actor, counter });
                let result = outcome.into_result().map(|answer| Answer { dot, ..answer });
                io.send(
                    node,
                    PartitionPacket::Reply(call, self.machine.range, result),
                );
            }
        }
    }

    /// Logs the removal of an expired value that a read has found, and repeats the read afterward. If the leader only hid
    /// the value, it would return after the clock is set back, or under a later leader with a slower clock.
    pub(super) fn propose_expiry_and_retry_read(
        &mut self,
        io: &mut PartitionIo<'_>,
        read: WaitingRead,
    ) {
        let now = match read.expired {
            ExpiredValues::Report(at) => at.max(io.cx.now.wall),
            ExpiredValues::Return | ExpiredValues::Hide(_) => io.cx.now.wall,
        };
        self.propose_expiry(io, now);
        match &mut self.leadership {
            Some(leadership) if leadership.expiring.is_some() => leadership.after_expiry.push(read),
            _ => {
                self.remove_active_call(read.caller);
                read.caller.reject(io, CallRejection::Busy);
            }
        }
    }

    pub(super) fn propose_expiry_if_due(&mut self, io: &PartitionIo<'_>) {
        let now = io.cx.now.wall;
        if self
            .machine
            .next_deadline
            .is_some_and(|deadline| deadline <= now)
        {
            self.propose_expiry(io, now);
        }
    }

    fn propose_expiry(&mut self, io: &PartitionIo<'_>, now: Wall) {
        if let Some(leadership) = self
            .leadership
            .as_mut()
            .filter(|leadership| leadership.expiring.is_none())
        {
            let proposed = self
                .core
                .propose_maintenance(io.cx.now.mono, LogCommand::Expire(now).encode());
            leadership.expiring = proposed.ok().map(|position| position.index);
        }
    }
}
