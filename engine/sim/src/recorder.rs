//! Inspects nodes and messages, and writes text descriptions of them to the [`Recording`] for the player.
//! Recording never affects the run.

use core::time::Duration;

use crate::base::id::RequestId;
use crate::base::time::{Mono, Wall};
use crate::captions::{message_caption, message_partition};
use crate::causal::Cell;
use crate::clusters::ClusterId;
use crate::facts::watch_key;
use crate::membership::Liveness;
use crate::node::contents::{CarriedState, display_bytes};
use crate::node::{
    Answer, Message, Note, PartitionId, Policy, RegisterState, Request, RequestKind,
    read_partitions,
};
use crate::replication::internal::VoteRefusal;
use crate::replication::{GroupMessage, RaftMessage};
use crate::trace::internal::{ClientRequest, NodeNote, ResponseEvent, ScriptNote, ServiceRequest};
use crate::trace::{Cargo, MessageId, NodeSight, Recording, ShownVersion, StoreCause, StoreSight};
use crate::world::World;
use crate::{NodeId, Result};

/// Starts the recording. In the leader-based modes, it begins with the replicas that the cluster already has.
pub(crate) fn start_recording(world: &mut World) {
    let (is_new, leaders) = (world.trace.recording().is_none(), *world.leader_settings());
    let recording = world.trace.start_recording();
    if is_new && leaders.mode.has_leaders() {
        recording.start_tracking_replicas(leaders.partitions);
        snapshot_all_nodes(world);
    }
    if is_new {
        snapshot_stores(world);
    }
}

/// Returns whether the player draws a node.
pub(crate) fn is_drawn(world: &World, node: NodeId) -> bool {
    world.cluster_id_of(node) == ClusterId::FIRST
}

/// Records the stores of all running nodes.
pub(crate) fn snapshot_stores(world: &mut World) {
    for node in world.nodes() {
        if world.is_up(node) {
            snapshot_store(world, node, StoreCause::Boundary);
        }
    }
}

/// Records the store of `node`. For a node that is down, this is what recovery finds on a copy of its disk.
pub(crate) fn snapshot_store(world: &mut World, node: NodeId, cause: StoreCause) {
    let recording = world.trace.recording();
    if recording.is_none_or(Recording::are_stores_full) || !is_drawn(world, node) {
        return;
    }
    let sight = match cause {
        StoreCause::Wipe => Ok(StoreSight::default()),
        _ => world.with_store(node, |store| Ok(StoreSight::from_store(store))),
    };
    if let Some(recording) = world.trace.recording_mut() {
        recording.record_store_snapshot(world.now, node, cause, sight.ok());
    }
}

/// Records a client request just before it is submitted to a node.
pub(crate) fn record_request(world: &mut World, id: RequestId, request: &Request) {
    let of_key = !matches!(
        request.kind,
        RequestKind::Scan { .. } | RequestKind::Reshape(_)
    );
    let Some(recording) = world.trace.recording_mut() else {
        return;
    };
    let tracks_new_key = match ServiceRequest::from_request(request) {
        Some(ServiceRequest::StreamPoll) => return recording.omit_stream_poll(id),
        Some(call) => {
            recording.attach_to_next_event(&call);
            recording.try_record_service_call(id, &request.key)
        }
        None => {
            recording.attach_to_next_event(&ClientRequest::from_request(request));
            recording.try_record_request(id, &request.key, of_key)
        }
    };
    // Reading a copy can call a learner's own parts, whose replays list every call.
    if recording.is_worth_watching(&request.key)
        && world.cluster(ClusterId::FIRST).config.parts.is_none()
    {
        watch_key(world, request.key.clone());
    }
    if tracks_new_key {
        snapshot_all_nodes(world);
    }
}

/// Records a response just before it enters the trace.
pub(crate) fn record_response(world: &mut World, is_write: bool, result: &Result<Answer>) {
    if let Some(recording) = world.trace.recording_mut() {
        recording.attach_to_next_event(&ResponseEvent::from_result(is_write, result));
    }
}

/// Adds a node's note to the trace, and its typed form to the recording.
pub(crate) fn report_node_note(world: &mut World, node: NodeId, note: &Note) {
    let is_drawn = is_drawn(world, node);
    let paused = world.trace.recording.take_if(|_| !is_drawn);
    if let Some(recording) = world.trace.recording_mut() {
        recording.attach_to_next_event(&NodeNote::new(node, note));
    }
    world.note(&format!("{node}: {note}"));
    world.trace.recording = paused.or(world.trace.recording.take());
}

/// Adds a script line to the trace as a note that doesn't change the hash.
pub fn echo_script_line(world: &mut World, source: &str) {
    if let Some(recording) = world.trace.recording_mut() {
        recording.attach_to_next_event(&ScriptNote::LineEchoed);
    }
    world.add_unhashed_note(source);
}

/// Records the contents of a message just before it is sent.
pub(crate) fn record_message(
    world: &mut World,
    id: MessageId,
    from: NodeId,
    to: NodeId,
    message: &Message,
) {
    if !is_drawn(world, from) {
        return;
    }
    // Count routine messages separately, so that heartbeat acks don't use up the recording quota for write acks.
    let is_routine = is_routine_traffic(world, message);
    let kind = if is_routine {
        "routine"
    } else {
        message.label()
    };
    let has_leaders = world.leader_settings().mode.has_leaders();
    let admits = |recording: &mut Recording| match has_leaders {
        true => {
            let partition = message_partition(message).map(|(partition, _)| partition);
            let is_heartbeat = matches!(message, Message::Partition(it) if it.is_heartbeat());
            is_heartbeat && recording.try_admit_heartbeat(from, to)
                || recording.try_admit_leader_mode_message(from, kind, partition, is_routine)
        }
        false => recording.try_admit_message(kind),
    };
    if !world.trace.recording_mut().is_some_and(admits) {
        return;
    }
    let cargo = NodeObserver::for_node(world, from).map(|lens| lens.message_payload(message));
    let refusal = vote_refusal(world, from, to, message);
    if let (Some(cargo), Some(recording)) = (cargo, world.trace.recording_mut()) {
        let caption = message_caption(message);
        recording.record_message(id, cargo, caption);
        recording.origins.record_message(id, message, refusal);
    }
}

/// Returns the voter's own reason, if a message refuses a vote.
fn vote_refusal(world: &World, from: NodeId, to: NodeId, message: &Message) -> Option<VoteRefusal> {
    let (partition, Some(GroupMessage::Raft(RaftMessage::Vote { granted: false, .. }))) =
        message_partition(message)?
    else {
        return None;
    };
    let mut replicas = world.node(from)?.partition_replicas();
    let voter = replicas.find(|it| it.range.id == partition)?;
    let (candidate, reason) = voter.replicator.latest_vote_refusal()?;
    (candidate == to).then_some(reason)
}

/// In the leader-based modes, the topology protocol counts as routine too, because the partitions' own messages show
/// how replicas move.
fn is_routine_traffic(world: &World, message: &Message) -> bool {
    message.is_routine_traffic()
        || world.leader_settings().mode.has_leaders() && !matches!(message, Message::Partition(_))
        || is_stream_poll_message(world, message)
}

/// Returns whether a message is part of a read while the only open requests are polls of the change stream.
fn is_stream_poll_message(world: &World, message: &Message) -> bool {
    let polls = world
        .trace
        .recording()
        .and_then(Recording::pending_stream_polls);
    polls.is_some_and(|polls| {
        world
            .outstanding
            .iter()
            .all(|(id, it)| polls.contains(id) || !is_drawn(world, it.node))
    }) && matches!(
        message.label(),
        "forward" | "result" | "rejected" | "heartbeat" | "heartbeat-ack"
    )
}

pub(crate) fn snapshot_all_nodes(world: &mut World) {
    for node in world.nodes() {
        snapshot_node(world, node);
    }
}

/// Records the current state of `node`. A node that is down keeps its last recorded state.
pub(crate) fn snapshot_node(world: &mut World, node: NodeId) {
    if !is_drawn(world, node) {
        return snapshot_services(world);
    }
    if world.leader_settings().mode.has_leaders() {
        snapshot_replicas(world, node);
    }
    let lens = NodeObserver::for_node(world, node)
        .filter(|lens| lens.recording.can_record_node_snapshot());
    let (sight, now) = (lens.and_then(|lens| lens.snapshot()), world.now);
    if let (Some(sight), Some(recording)) = (sight, world.trace.recording_mut()) {
        recording.record_node_snapshot(now, node, sight);
    }
    snapshot_services(world);
}

/// Records the transactions' locks, and the values of the tracked keys in a migration's new cluster.
fn snapshot_services(world: &mut World) {
    let recording = world.trace.recording_mut().filter(|it| !it.is_full());
    let (Some(host), Some(recording)) = (&world.services.data, recording) else {
        return;
    };
    recording.record_lock_changes(world.now, host.history.locked_keys());
    let Some(target) = host.target else {
        return recording.forget_migrated_values();
    };
    let Some(mut recording) = world.trace.recording.take() else {
        return;
    };
    for index in 0..recording.keys().len() {
        let key = recording.keys()[index].clone();
        let point = PartitionId::of_key(&key, world.cluster(target).leader_settings().partitions);
        let running = world
            .nodes_of(target)
            .into_iter()
            .filter_map(|it| world.node(it));
        let newest = running
            .flat_map(|node| node.partition_replicas())
            .filter(|replica| replica.range.covers(point))
            .map(|replica| (replica.applied.index, replica.id.node))
            .max();
        if let Some((applied, node)) = newest {
            let read = || world.applied_key_state(node, &key).ok()??.value;
            recording.record_migrated_value(world.now, index, applied, read);
        }
    }
    world.trace.recording = Some(recording);
}

fn snapshot_replicas(world: &mut World, node: NodeId) {
    let now = world.now;
    let Some(host) = world.hosts.get(node) else {
        return;
    };
    let (Some(process), Some(recording)) = (&host.process, world.trace.recording_mut()) else {
        return;
    };
    let replicas = process.node.partition_replicas();
    let missing = recording.record_replicas(now, node, replicas, |reading| {
        host.mono.time_of_reading(reading)
    });
    if missing.is_empty() {
        return;
    }
    // `missing` lists the replicas that the recording shows on this node but that aren't running.
    // Each was either deleted or not loaded yet, because a node loads its replicas some time after
    // it starts. Read the disk to tell which: a deleted replica disappears from the recording, and
    // any other is shown as stopped.
    let stored = world.with_store(node, read_partitions);
    for partition in missing {
        let is_gone = stored
            .as_ref()
            .is_ok_and(|stored| stored.iter().all(|it| it.range.id != partition));
        if let Some(recording) = world.trace.recording_mut() {
            recording.record_replica_stopped(now, node, partition, is_gone);
        }
    }
}

/// A read-only view of the simulation from one node, using that node's wall clock.
struct NodeObserver<'w> {
    world: &'w World,
    recording: &'w Recording,
    node: NodeId,
    wall: Wall,
}

impl<'w> NodeObserver<'w> {
    fn for_node(world: &'w World, node: NodeId) -> Option<Self> {
        let recording = world.trace.recording()?;
        let wall = world.wall(node).ok()?;
        Some(Self {
            world,
            recording,
            node,
            wall,
        })
    }

    fn snapshot(&self) -> Option<NodeSight> {
        let running = self.world.node(self.node)?;
        let members = running.detector().view(self.world.now).into_iter();
        // Elections don't use the failure detector, so its suspicions would mislead a reader who is watching one.
        let is_leaderless = !self.world.leader_settings().mode.has_leaders();
        let doubted = members.filter(|member| is_leaderless && member.liveness != Liveness::Alive);
        Some(NodeSight {
            holds: match self.recording.cached_versions(self.node) {
                Some(holds) => holds.to_vec(),
                None => self
                    .recording
                    .keys()
                    .iter()
                    .map(|key| self.stored_versions(key))
                    .collect(),
            },
            hints: running
                .hint_counts()
                .filter(|(_, count)| *count > 0)
                .collect(),
            doubts: doubted
                .map(|member| (member.node, member.liveness))
                .collect(),
        })
    }

    fn stored_versions(&self, key: &[u8]) -> Vec<ShownVersion> {
        let (world, node) = (self.world, self.node);
        let held = match world
            .cluster(ClusterId::FIRST)
            .config
            .settings
            .tables
            .table_for_key(key)
            .is_of_registers()
        {
            _ if world.leader_settings().mode.has_leaders() => {
                world.applied_key_state(node, key).map(|held| {
                    held.map(|it| self.register_versions(&it))
                        .unwrap_or_default()
                })
            }
            true => world
                .acceptor(node, key)
                .map(|held| self.register_versions(&held.state)),
            false => world
                .cell(node, key)
                .map(|cell| self.cell_versions(key, &cell)),
        };
        held.unwrap_or_else(|error| {
            vec![ShownVersion {
                value: Some("(unreadable)".to_owned()),
                name: error.code().name().to_owned(),
                deadline: None,
            }]
        })
    }

    fn cell_versions(&self, key: &[u8], cell: &Cell) -> Vec<ShownVersion> {
        let table = self
            .world
            .cluster(ClusterId::FIRST)
            .config
            .settings
            .tables
            .table_for_key(key);
        if matches!(table.policy, Policy::Crdt(_)) && !cell.is_empty() {
            let values = table.visible_values(cell, self.wall).unwrap_or_default();
            let values: Vec<String> = values.iter().map(|value| display_bytes(value)).collect();
            return vec![ShownVersion {
                value: (!values.is_empty()).then(|| values.join(", ")),
                name: cell.seen().to_string(),
                deadline: None,
            }];
        }
        let versions = cell.deduplicated_versions().map(|(dot, version)| {
            let value = version.value.as_deref().filter(|_| !version.is_delete());
            ShownVersion {
                value: value.map(display_bytes),
                name: dot.to_string(),
                deadline: value
                    .and(version.deadline)
                    .map(|wall| self.to_virtual_time(wall)),
            }
        });
        versions.collect()
    }

    fn register_versions(&self, state: &RegisterState) -> Vec<ShownVersion> {
        let version = (state.version > 0).then(|| ShownVersion {
            value: state.value.as_deref().map(display_bytes),
            name: state.version.to_string(),
            deadline: state.deadline.map(|wall| self.to_virtual_time(wall)),
        });
        version.into_iter().collect()
    }

    /// Returns the virtual time at which this node's wall clock will show `wall`, to the millisecond.
    fn to_virtual_time(&self, wall: Wall) -> Mono {
        let now_ms = self.world.now.0 / 1_000_000;
        let at_ms = now_ms.saturating_add(wall.0).saturating_sub(self.wall.0);
        Mono(0).after(Duration::from_millis(at_ms))
    }

    fn message_payload(&self, message: &Message) -> Cargo {
        let contents = message.trace_contents();
        let versions = contents.carried.map(|carried| match carried {
            CarriedState::Cell(key, cell) => self.cell_versions(key, cell),
            CarriedState::Reply(request, cell) => self.cell_versions(
                &self.recording.key_of(request).cloned().unwrap_or_default(),
                cell,
            ),
            CarriedState::Register(state) => self.register_versions(state),
        });
        Cargo {
            text: contents.text,
            versions: versions.unwrap_or_default(),
            is_routine: is_routine_traffic(self.world, message),
            repairs: contents.repairs,
        }
    }
}
