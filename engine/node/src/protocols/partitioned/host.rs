//! Routes messages, storage results and ticks to a node's replicas, and creates and removes those replicas.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use kvorum_replication::primary::{FailoverRequest, FailoverView, PrimaryMessage, decide_failover};
use kvorum_replication::{GroupMessage, HardState, LogPosition, ReplicaId};

use super::group::{Caller, HostedGroup, WaitingRead};
use super::{PartitionIo, StorageContinuation, heartbeats};
use crate::base::limits::EARLY_MESSAGES_MAX;
use crate::base::time::Mono;
use crate::context::{Note, ReplicaNote};
use crate::facts::{CountedReplies, FactEvent};
use crate::messages::{
    CallRejection, CallWork, ForwardedCall, GroupEnvelope, PartitionPacket, Route,
};
use crate::replica::{
    ExpiredValues, KeyQuery, PartitionTask, QueryResult, StoreResult, StoredPartition, TaskResult,
};
use crate::types::{Edit, PartitionCommand, PartitionId, PartitionRange, ReplicationMode};
use crate::{Error, NodeId};

/// How long a node in primary mode waits to reload its replicas after a disk error, in election timeouts. A primary that
/// came back before the failover had finished would resume its role on the same failing disk.
const PRIMARY_RELOAD_ELECTIONS: u32 = 4;

#[derive(Debug, Default)]
pub(super) struct ReplicaHost {
    groups: BTreeMap<PartitionId, HostedGroup>,
    /// Whether `groups` holds all replicas that are on the disk.
    is_loaded: bool,
    /// The last disk error, and when to load the replicas again if that hasn't been started.
    failure: Option<(Error, Option<Mono>)>,
    /// Messages for replicas that don't exist, kept until the next tick in case a split or a load creates them.
    early: VecDeque<(NodeId, GroupEnvelope)>,
    failover_votes: BTreeMap<PartitionId, HardState>,
    /// The number of replicas that this incarnation has tried to create.
    created: u32,
}

impl ReplicaHost {
    pub(super) fn groups(&self) -> impl Iterator<Item = &HostedGroup> {
        self.groups.values()
    }

    pub(super) fn group(&self, partition: PartitionId) -> Option<&HostedGroup> {
        self.groups.get(&partition)
    }

    /// Returns whether the node has read its disk and has no replicas.
    pub(super) fn is_loaded_and_empty(&self) -> bool {
        self.is_loaded && self.groups.is_empty()
    }

    pub(super) fn disk_error(&self) -> Option<&Error> {
        self.failure.as_ref().map(|(error, _)| error)
    }

    /// Returns the partition whose local replica contains `point`. A replica that hasn't applied a split yet overlaps
    /// the new partition, so the replicas are checked in reverse order to find the new partition first.
    pub(super) fn partition_containing(&self, point: PartitionId) -> Option<PartitionId> {
        let mut candidates = self
            .groups
            .range(PartitionId { offset: 0, ..point }..=point);
        let found = candidates
            .rfind(|(_, group)| group.is_initialized() && group.machine.range.covers(point));
        found.map(|(partition, _)| *partition)
    }

    /// Passes an input to a replica, if it exists, and executes the work that follows.
    pub(super) fn update_group(
        &mut self,
        io: &mut PartitionIo<'_>,
        partition: PartitionId,
        input: impl FnOnce(&mut HostedGroup, &mut PartitionIo<'_>),
    ) {
        if let Some(group) = self.groups.get_mut(&partition) {
            input(group, io);
            group.process_ready_work(io);
        }
    }

    pub(super) fn start_loading_replicas(&mut self, io: &mut PartitionIo<'_>) {
        io.issue_storage_op(PartitionTask::Load, StorageContinuation::Load);
    }

    /// Drops all replicas after a disk error, as a crash would. The node keeps forwarding requests to other nodes.
    fn unload_all_replicas(&mut self, io: &mut PartitionIo<'_>, error: Error) {
        if self.is_loaded || self.failure.is_none() {
            io.cx.trace_disk_error(&error);
        }
        let first = self.failure.take().filter(|_| !self.is_loaded);
        let elections = match io.shared.settings.mode {
            ReplicationMode::Primary => PRIMARY_RELOAD_ELECTIONS,
            _ => 1,
        };
        let wait = io.shared.settings.election * elections;
        let retry_at = io.cx.now.mono.after(wait);
        self.failure = Some((first.map_or(error, |(first, _)| first), Some(retry_at)));
        self.is_loaded = false;
        self.groups.clear();
        io.shared.steps.clear();
        io.shared.loaded_at = io.shared.next_sequence;
    }

    fn open_replica(&mut self, io: &mut PartitionIo<'_>, stored: StoredPartition, campaigns: bool) {
        let partition = stored.range.id;
        self.groups.insert(partition, HostedGroup::new(io, stored));
        self.update_group(io, partition, |group, io| {
            if campaigns {
                group.core.campaign(io.cx.now.mono);
            }
        });
    }

    fn delete_replica(&mut self, io: &mut PartitionIo<'_>, partition: PartitionId) {
        self.groups.remove(&partition);
        io.cx
            .add_trace_note(Note::Replica(partition, ReplicaNote::Deleted));
        let known = io.shared.directory.route_for_point(partition);
        let range = known.map(|known| known.route.range);
        let range = range.filter(|range| range.id == partition);
        let unsplit = PartitionRange {
            id: partition,
            depth: 0,
        };
        let task = PartitionTask::Remove(range.unwrap_or(unsplit));
        io.issue_storage_op(task, StorageContinuation::Remove);
    }

    fn deliver_early_messages(&mut self, io: &mut PartitionIo<'_>) {
        for (from, envelope) in core::mem::take(&mut self.early) {
            self.on_group_message(io, from, envelope);
        }
    }

    pub(super) fn on_storage_result(&mut self, io: &mut PartitionIo<'_>, result: StoreResult) {
        let result = match result {
            StoreResult::Partition(result) => *result.0,
            failed => return self.unload_all_replicas(io, failed.into_error()),
        };
        match (io.shared.steps.pop_front(), result) {
            (
                Some(StorageContinuation::Advance(partition, generation, write)),
                TaskResult::Advanced(progress),
            ) => {
                let group = self.groups.get_mut(&partition);
                let (children, leads) =
                    match group.filter(|group| group.id.generation == generation) {
                        Some(group) => {
                            let children = group.on_replica_work_done(io, write, progress);
                            group.process_ready_work(io);
                            (children, group.leadership.is_some())
                        }
                        None => (progress.children, false),
                    };
                for child in children {
                    self.open_replica(io, child, leads);
                    self.deliver_early_messages(io);
                }
            }
            (Some(StorageContinuation::Query(partition, read)), TaskResult::Queried(found)) => {
                self.on_query_result(io, partition, read, found)
            }
            (Some(StorageContinuation::Load), TaskResult::Loaded(replicas, votes)) => {
                (self.is_loaded, self.failover_votes) = (true, votes);
                for stored in replicas {
                    let is_preferred = io.shared.directory.assigned_nodes(stored.range.id).first()
                        == Some(&io.cx.id);
                    let is_new_cluster =
                        stored.state.hard.term == 0 && io.cx.actor.incarnation == 1;
                    let is_sole_voter = stored.state.config.voters[..] == [stored.id];
                    self.open_replica(io, stored, is_preferred && is_new_cluster || is_sole_voter);
                }
                self.deliver_early_messages(io);
            }
            (Some(StorageContinuation::Create(partition, leader)), result) => {
                if let TaskResult::Created(stored) = result {
                    self.open_replica(io, stored, false);
                }
                self.offer_replica(io, leader, partition);
            }
            (Some(StorageContinuation::Remove), TaskResult::Removed(children)) => {
                for child in children {
                    self.open_replica(io, child, false);
                }
            }
            (Some(StorageContinuation::Vote(partition, to, vote)), _) => {
                io.send(to, PartitionPacket::FailoverVote(partition, vote))
            }
            _ => {}
        }
    }

    fn on_query_result(
        &mut self,
        io: &mut PartitionIo<'_>,
        partition: PartitionId,
        read: WaitingRead,
        found: QueryResult,
    ) {
        let caller = read.caller;
        match found {
            QueryResult::Expired => {
                return self.update_group(io, partition, |group, io| {
                    group.propose_expiry_and_retry_read(io, read)
                });
            }
            QueryResult::Moved => caller.reject(io, CallRejection::WrongNode),
            QueryResult::Found(range, result) => {
                if let KeyQuery::Get(key) = &read.query {
                    io.cx.report_fact(key, Some(caller.call.request), |cx| {
                        FactEvent::Counted(Box::new(CountedReplies {
                            replicas: [cx.id].into_iter().collect(),
                            needed: 1,
                            ..CountedReplies::default()
                        }))
                    });
                }
                io.send(
                    caller.node,
                    PartitionPacket::Reply(caller.call, range, result),
                );
            }
        }
        if let Some(group) = self.groups.get_mut(&partition) {
            group.remove_active_call(caller);
        }
    }

    pub(super) fn tick(&mut self, io: &mut PartitionIo<'_>) {
        let now = io.cx.now.mono;
        if let Some((_, retry_at)) = &mut self.failure {
            if retry_at.take_if(|at| *at <= now).is_some() {
                self.start_loading_replicas(io);
            } else if self.is_loaded {
                self.failure = None;
            }
        }
        let members = self.failover_voters(io);
        let reachable = members
            .iter()
            .filter(|node| io.shared.directory.is_peer_up(io.cx, **node))
            .count();
        let has_left = !io.cx.view.topology.accepts_messages_from(io.cx.id);
        let mut unwanted = Vec::new();
        for (partition, group) in &mut self.groups {
            if has_left || group.core.status().diverged || is_removed_from_group(io, group) {
                unwanted.push(*partition);
                continue;
            }
            group.core.set_cluster(now, &members, reachable);
            group.core.skip_epochs(io.shared.epoch_floor);
            if group.leadership.is_some() || !io.shared.is_standby(io.cx.id) {
                group.core.tick(now);
            }
            group.run_leader_maintenance(io);
            group.process_ready_work(io);
        }
        for partition in unwanted {
            self.delete_replica(io, partition);
        }
        for (from, envelope) in core::mem::take(&mut self.early) {
            if self.is_loaded && !self.recipient_awaits_split(&envelope) {
                io.send(from, PartitionPacket::Gone(envelope.partition, envelope.to));
            }
        }
        if !has_left {
            heartbeats::send_on_tick(io, &self.led_partition_routes(), !self.groups.is_empty());
        }
    }

    /// Returns the nodes that vote in the failovers of this node's replicas. Only the nodes of one region vote, so that a
    /// failover works while the other regions are unreachable.
    fn failover_voters(&self, io: &PartitionIo<'_>) -> Vec<NodeId> {
        if io.shared.settings.mode != ReplicationMode::Primary || self.groups.is_empty() {
            return Vec::new();
        }
        let regions = io.shared.settings.regions;
        let members = io.cx.view.topology.members.iter();
        members
            .map(|member| member.node)
            .filter(|node| regions.region_of(*node) == regions.region_of(io.cx.id))
            .collect()
    }

    /// Returns whether a local replica will create the message's recipient when it reaches a split. If the recipient were
    /// reported as gone, its group would remove a healthy voter.
    fn recipient_awaits_split(&self, envelope: &GroupEnvelope) -> bool {
        let child = envelope.partition;
        let mut parents = self.groups.range(PartitionId { offset: 0, ..child }..child);
        !self.groups.contains_key(&child)
            && parents.any(|(_, parent)| {
                let range = parent.machine.range;
                parent.id.generation == envelope.to
                    && (parent.is_initialized() || range.depth > 0)
                    && range.covers(child)
            })
    }

    fn led_partition_routes(&self) -> Arc<[Route]> {
        self.groups()
            .filter_map(HostedGroup::route_if_leader)
            .collect()
    }

    pub(super) fn on_heartbeat(
        &mut self,
        io: &mut PartitionIo<'_>,
        (from, incarnation): (NodeId, u32),
        routes: &[Route],
        groups: Vec<GroupEnvelope>,
        wants_reply: bool,
    ) {
        let now = io.cx.now.mono;
        let Some(is_first) = io.shared.directory.on_heartbeat(now, from, incarnation) else {
            return;
        };
        for route in routes {
            learn_route(io, from, route);
            if io.shared.settings.mode == ReplicationMode::Primary {
                let primary = ReplicaId {
                    node: from,
                    generation: route.generation,
                };
                self.update_group(io, route.range.id, |group, _| {
                    group.core.observe_primary(now, route.term, primary)
                });
            }
        }
        for envelope in groups {
            self.on_group_message(io, from, envelope);
        }
        // A sender that has just started can't forward requests until it knows the leaders.
        if is_first || wants_reply && !heartbeats::polls_all_nodes(io, !self.groups.is_empty()) {
            heartbeats::send_heartbeat(io, from, self.led_partition_routes(), false);
        }
    }

    pub(super) fn on_group_message(
        &mut self,
        io: &mut PartitionIo<'_>,
        node: NodeId,
        envelope: GroupEnvelope,
    ) {
        let group = self.groups.get_mut(&envelope.partition);
        let Some(group) = group.filter(|group| group.id.generation == envelope.to) else {
            if self.early.len() < EARLY_MESSAGES_MAX {
                self.early.push_back((node, envelope));
            }
            return;
        };
        let from = ReplicaId {
            node,
            generation: envelope.from,
        };
        if let Some(leadership) = &mut group.leadership {
            leadership.gone.remove(&from);
        }
        group.core.step(io.cx.now.mono, from, envelope.message);
        group.process_ready_work(io);
    }

    /// Returns whether the node has room for a call's value. As in Redis, only a leader enforces the memory limit.
    fn fits_in_memory(&self, io: &PartitionIo<'_>, work: &CallWork) -> bool {
        let switches = &io.cx.settings.switches;
        let (Some(limit), CallWork::Write(write, ..)) = (switches.data_bytes_max(), work) else {
            return true;
        };
        let added = match &write.edit {
            Edit::Put(value) => write.key.len() + value.len(),
            Edit::Add(_) => write.key.len(),
            Edit::Delete => return true,
        };
        let used: u64 = self.groups().map(|group| group.machine.bytes).sum();
        switches.evicts || used + added as u64 <= limit
    }

    pub(super) fn on_forwarded_call(
        &mut self,
        io: &mut PartitionIo<'_>,
        from: NodeId,
        call: ForwardedCall,
    ) {
        // Ignore an attempt that is addressed to an earlier incarnation of this node. A rejection could be wrong,
        // because this node may have accepted a duplicate of the attempt before it restarted.
        let (theirs, ours) = call.incarnations;
        if from != io.cx.id
            && (ours != io.cx.actor.incarnation
                || !io
                    .shared
                    .directory
                    .record_attempt_if_new(from, theirs, call.attempt))
        {
            return;
        }
        let caller = Caller {
            node: from,
            call: call.call,
            attempt: call.attempt,
        };
        let Some(partition) = self.partition_containing(call.point) else {
            return caller.reject(io, CallRejection::WrongNode);
        };
        let CallWork::EventualRead(query) = call.work else {
            let fits = self.fits_in_memory(io, &call.work);
            return self.update_group(io, partition, |group, io| {
                group.serve_call(io, caller, call, fits)
            });
        };
        if io.cx.is_overloaded() {
            return caller.reject(io, CallRejection::Overloaded);
        }
        let read = WaitingRead {
            caller,
            point: call.point,
            query,
            expired: match io.shared.settings.mode {
                ReplicationMode::Raft => ExpiredValues::Return,
                _ => ExpiredValues::Hide(io.cx.now.wall),
            },
        };
        read.issue_query(io, partition);
    }

    /// Creates an empty replica for a leader that wants to add this node. The node chooses the replica's identity itself,
    /// so a delayed message can never bring a lost replica back without its votes.
    pub(super) fn on_replica_invite(
        &mut self,
        io: &mut PartitionIo<'_>,
        leader: NodeId,
        partition: PartitionId,
    ) {
        if self.groups.contains_key(&partition) {
            return self.offer_replica(io, leader, partition);
        }
        let is_assigned = io
            .shared
            .directory
            .assigned_nodes(partition)
            .contains(&io.cx.id);
        if let Some(created) = self
            .created
            .checked_add(1)
            .filter(|_| is_assigned && self.is_loaded && !io.cx.is_overloaded())
        {
            self.created = created;
            let id = ReplicaId {
                node: io.cx.id,
                generation: u64::from(io.cx.actor.incarnation) << 32 | u64::from(created),
            };
            io.issue_storage_op(
                PartitionTask::Create(partition, id),
                StorageContinuation::Create(partition, leader),
            );
        }
    }

    fn offer_replica(&self, io: &mut PartitionIo<'_>, leader: NodeId, partition: PartitionId) {
        if let Some(group) = self.group(partition) {
            io.send(
                leader,
                PartitionPacket::Offer(partition, group.id.generation),
            );
        }
    }

    pub(super) fn on_failover_request(
        &mut self,
        io: &mut PartitionIo<'_>,
        from: NodeId,
        partition: PartitionId,
        request: &FailoverRequest,
    ) {
        let is_known =
            partition.offset == 0 && u32::from(partition.root) < io.shared.settings.partitions;
        // A node that lost its disk has forgotten its votes, so it must not vote until it is readmitted.
        if !is_known || !self.is_loaded || io.cx.awaiting_readmission {
            return;
        }
        let directory = &io.shared.directory;
        let view = FailoverView {
            term: directory
                .route_for_point(partition)
                .map_or(0, |known| known.route.term),
            primary_alive: directory
                .live_leader_for_point(io.cx.now.mono, partition)
                .is_some(),
            position: self
                .group(partition)
                .and_then(|group| group.core.position_for_failover()),
        };
        let last = self.failover_votes.entry(partition).or_default();
        let vote = decide_failover(last, request, view);
        match vote.granted {
            true => io.issue_storage_op(
                PartitionTask::SaveFailoverVote(partition, *last),
                StorageContinuation::Vote(partition, from, vote),
            ),
            false => io.send(from, PartitionPacket::FailoverVote(partition, vote)),
        }
    }

    pub(super) fn handle_command(&mut self, io: &mut PartitionIo<'_>, command: PartitionCommand) {
        match command {
            PartitionCommand::Activate(region, epoch_floor) => {
                (io.shared.active_region, io.shared.epoch_floor) = (region, epoch_floor);
            }
            PartitionCommand::Split(range) => {
                self.update_group(io, range.id, |group, io| group.propose_split(io, range))
            }
            PartitionCommand::Transfer(partition, node) => {
                self.update_group(io, partition, |group, io| {
                    if let Some(successor) = group.core.config().0.member_on_node(node) {
                        // The operator repeats the command until it has taken effect.
                        let _ = group.core.transfer(io.cx.now.mono, successor);
                    }
                })
            }
        }
    }
}

/// Returns whether the group has removed this replica for good, so that its data can be deleted.
fn is_removed_from_group(io: &PartitionIo<'_>, group: &HostedGroup) -> bool {
    let directory = &io.shared.directory;
    let known = directory.route_for_point(group.partition());
    let Some(route) = known
        .map(|known| &known.route)
        .filter(|route| route.range.id == group.partition())
    else {
        return false;
    };
    // Find the log position as of which the announced members are current. A replica whose log goes further may have
    // been added after the announcement. A primary's announcement supersedes all entries of earlier epochs at once,
    // while a Raft leader first has to commit an entry of its own term.
    let current_at = match io.shared.settings.mode {
        ReplicationMode::Raft => route.applied,
        _ => route.applied.max(LogPosition {
            term: route.term,
            index: 0,
        }),
    };
    route.config.member_on_node(group.id.node) != Some(group.id)
        && group.leadership.is_none()
        // A primary that restarted empty keeps its epoch, so its predecessor's log can go further than its own.
        && (group.core.log().last() <= current_at || group.core.awaits_resynchronization())
        && !directory
            .assigned_nodes(group.partition())
            .contains(&group.id.node)
}

/// Records a leader's announcement. If the sender is a deposed primary whose successor has gone silent, tells the
/// sender that it was superseded, as Redis Cluster's `UPDATE` message does. This node won't send requests to a deposed
/// primary, so the sender must step down to allow another failover.
pub(super) fn learn_route(io: &mut PartitionIo<'_>, leader: NodeId, route: &Route) {
    let (now, partition) = (io.cx.now.mono, route.range.id);
    let directory = &mut io.shared.directory;
    directory.record_route(now, leader, route);
    if io.shared.settings.mode == ReplicationMode::Primary
        && let Some(newer) = directory.route_for_point(partition)
        && newer.route.term > route.term
        && directory.live_leader_for_point(now, partition).is_none()
    {
        let superseded = PrimaryMessage::Superseded {
            epoch: newer.route.term,
            primary: ReplicaId {
                node: newer.leader,
                generation: newer.route.generation,
            },
        };
        let envelope = GroupEnvelope {
            partition,
            // The sender needs no replica for this message.
            from: 0,
            to: route.generation,
            message: GroupMessage::Primary(superseded),
        };
        io.send(leader, PartitionPacket::Group(envelope));
    }
}
