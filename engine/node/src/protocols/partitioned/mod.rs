//! Lessons 3 and 4: the leader-based modes, in which each partition is a replicated log with one leader.
//!
//! ```text
//!  client --put--> any node --forward--> leader --append--> followers, each: fsync, then acknowledge
//!                                        leader: fsync at the same time
//!  client <--ok--- any node <--result--- leader: applies the entry once a majority has it
//! ```
//!
//! That is Raft mode. A primary applies the entry and replies after its own fsync, and its replicas follow later. The
//! algorithms for one group are in [`kvorum_replication`]. This module hosts many groups on one node.
//!
//! | File | Responsibility |
//! |---|---|
//! | `gateway` | takes a client's request to the right node, and retries it until it times out |
//! | `directory` | tracks each partition's leader and each peer's last heartbeat |
//! | `group` | runs one replica: connects its algorithm to the disk, the network and the waiting calls |
//! | `maintenance` | a leader's background work: expiry, splits, moving replicas and spreading leaders |
//! | `host` | routes messages, storage results and ticks to the replicas |
//! | `heartbeats` | combines the groups' heartbeats, and decides which nodes get one on each tick |

mod directory;
mod gateway;
mod group;
mod heartbeats;
mod host;
mod maintenance;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use kvorum_replication::primary::FailoverVote;
use kvorum_replication::{LogPosition, ReplicaId, Replicator};

use crate::base::hash::hash64_with;
use crate::base::id::RequestId;
use crate::base::time::nanos;
use crate::context::{Continuation, NodeContext, PartitionTimer};
use crate::messages::{GroupEnvelope, PartitionMessage, PartitionPacket};
use crate::replica::{PartitionOp, PartitionTask, StoreOp, StoreResult};
use crate::types::{
    LeaderSettings, PartitionCommand, PartitionId, PartitionRange, RegionId, ReplicationMode,
    Request,
};
use crate::{NodeId, Result};
use directory::PartitionDirectory;
use gateway::Gateway;
use group::WaitingRead;
use heartbeats::HeartbeatRound;
use host::ReplicaHost;

/// A view of one partition's replica on a running node.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct HostedReplica<'a> {
    /// The partition and its hash range. The depth may be too low until a new replica has received its snapshot.
    pub range: PartitionRange,
    /// The replica's identity.
    pub id: ReplicaId,
    /// The replica's role, term, log and members.
    pub replicator: &'a dyn Replicator,
    /// The last entry that the state machine has applied.
    pub applied: LogPosition,
    /// The number of keys.
    pub keys: u64,
    /// The total size of the keys and values, in bytes.
    pub bytes: u64,
}

/// The step to run when a storage operation completes.
#[derive(Debug)]
enum StorageContinuation {
    Load,
    /// Offer the new replica to this leader.
    Create(PartitionId, NodeId),
    /// Pass the result, and the id of the finished log write, to the replica of this generation.
    Advance(PartitionId, u64, Option<u64>),
    Query(PartitionId, WaitingRead),
    /// Send this vote, which is now durable.
    Vote(PartitionId, NodeId, FailoverVote),
    Remove,
}

/// The state that the gateway and the replicas share.
#[derive(Debug)]
struct SharedState {
    settings: LeaderSettings,
    directory: PartitionDirectory,
    /// The messages that this node has sent to itself.
    loopback: VecDeque<PartitionPacket>,
    /// The groups' heartbeats that wait to be combined, by node.
    heartbeats: BTreeMap<NodeId, Vec<GroupEnvelope>>,
    round: HeartbeatRound,
    /// One step for each storage operation in flight. Operations complete in order.
    steps: VecDeque<StorageContinuation>,
    next_sequence: u64,
    /// The sequence number of the latest load. The results of earlier operations are ignored.
    loaded_at: u64,
    /// The region in which primaries are elected, and the epoch that they must exceed.
    active_region: RegionId,
    epoch_floor: u64,
}

impl SharedState {
    /// Returns whether `node` is in a standby region, whose replicas follow but never take over by themselves.
    fn is_standby(&self, node: NodeId) -> bool {
        self.settings.mode == ReplicationMode::Primary
            && self.settings.regions.region_of(node) != self.active_region
    }
}

/// Everything that the gateway or a replica needs to handle one input.
struct PartitionIo<'a> {
    cx: &'a mut NodeContext,
    shared: &'a mut SharedState,
}

impl PartitionIo<'_> {
    fn send(&mut self, to: NodeId, packet: PartitionPacket) {
        match to == self.cx.id {
            true => self.shared.loopback.push_back(packet),
            false => self.cx.send(to, PartitionMessage(Box::new(packet))),
        }
    }

    fn issue_storage_op(&mut self, task: PartitionTask, step: StorageContinuation) {
        let sequence = self.shared.next_sequence;
        self.shared.next_sequence += 1;
        self.shared.steps.push_back(step);
        let op = StoreOp::Partition(PartitionOp { sequence, task });
        self.cx
            .submit_storage_op(op, Continuation::Partition(sequence));
    }

    /// Derives a random seed that differs for each node, incarnation and `purpose`.
    fn derive_seed(&self, purpose: &[u8]) -> u64 {
        let actor = u64::from(self.cx.id.0) << 32 | u64::from(self.cx.actor.incarnation);
        hash64_with(
            hash64_with(self.cx.tables.seed(), &actor.to_be_bytes()),
            purpose,
        )
    }
}

/// A node's part in a leader-based mode.
#[derive(Debug)]
pub(crate) struct PartitionedProtocol {
    gateway: Gateway,
    host: ReplicaHost,
    shared: SharedState,
}

impl PartitionedProtocol {
    pub(crate) fn start(cx: &mut NodeContext) -> Self {
        let settings = *cx.tables.leaders();
        let mut node = Self {
            gateway: Gateway::default(),
            host: ReplicaHost::default(),
            shared: SharedState {
                settings,
                directory: PartitionDirectory::new(cx, &settings),
                loopback: VecDeque::new(),
                heartbeats: BTreeMap::new(),
                round: HeartbeatRound::default(),
                steps: VecDeque::new(),
                next_sequence: 0,
                loaded_at: 0,
                active_region: RegionId::default(),
                epoch_floor: 0,
            },
        };
        node.run_to_completion(cx, |_, host, io| {
            host.start_loading_replicas(io);
            heartbeats::broadcast_routes(io, &Arc::default());
            // Nodes that ticked in step would often start elections at the same moment.
            let phase = io.derive_seed(b"tick") % nanos(settings.heartbeat).max(1);
            let first = io
                .cx
                .now
                .mono
                .after(core::time::Duration::from_nanos(phase));
            io.cx.set_timer(first, PartitionTimer::Tick);
        });
        node
    }

    /// Runs `handle`, and then all work that it causes on this node.
    fn run_to_completion<T>(
        &mut self,
        cx: &mut NodeContext,
        handle: impl FnOnce(&mut Gateway, &mut ReplicaHost, &mut PartitionIo<'_>) -> T,
    ) -> T {
        let shared = &mut self.shared;
        let io = &mut PartitionIo { cx, shared };
        let result = handle(&mut self.gateway, &mut self.host, io);
        drain_local_work(&mut self.gateway, &mut self.host, io);
        result
    }

    pub(crate) fn on_request(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        request: Request,
    ) -> Result<()> {
        self.run_to_completion(cx, |gateway, host, io| {
            gateway.start_request(io, host, id, request)
        })
    }

    pub(crate) fn receive(
        &mut self,
        cx: &mut NodeContext,
        from: NodeId,
        message: PartitionMessage,
    ) {
        self.run_to_completion(cx, |gateway, host, io| {
            dispatch_packet(gateway, host, io, from, *message.0)
        });
    }

    pub(crate) fn on_storage_result(
        &mut self,
        cx: &mut NodeContext,
        sequence: u64,
        result: StoreResult,
    ) {
        if sequence >= self.shared.loaded_at {
            self.run_to_completion(cx, |_, host, io| host.on_storage_result(io, result));
        }
    }

    pub(crate) fn on_timer(&mut self, cx: &mut NodeContext, timer: PartitionTimer) {
        self.run_to_completion(cx, |gateway, host, io| match timer {
            PartitionTimer::Deadline(id) => gateway.on_deadline(io, host, id),
            PartitionTimer::Tick => {
                let next = io.cx.now.mono.after(io.shared.settings.heartbeat);
                io.cx.set_timer(next, PartitionTimer::Tick);
                host.tick(io);
                gateway.retry_due_calls(io, host);
                heartbeats::ask_for_leaders(io, gateway.stalled_points());
            }
        });
    }

    pub(crate) fn handle_command(&mut self, cx: &mut NodeContext, command: PartitionCommand) {
        self.run_to_completion(cx, |_, host, io| host.handle_command(io, command));
    }

    /// Recomputes which nodes should host each partition, and which nodes get heartbeats.
    pub(crate) fn on_members_changed(&mut self, cx: &NodeContext) {
        self.shared
            .directory
            .adopt_topology(cx, &self.shared.settings);
        self.shared.round.on_topology_changed();
    }

    /// Returns the number of calls in flight.
    pub(crate) fn in_flight_call_count(&self) -> usize {
        self.gateway.in_flight_call_count()
    }

    pub(crate) fn replicas(&self) -> impl Iterator<Item = HostedReplica<'_>> {
        self.host
            .groups()
            .map(group::HostedGroup::as_hosted_replica)
    }

    /// Returns whether the disk may hold a replica, including one that isn't loaded or is being created.
    pub(crate) fn may_have_replicas(&self) -> bool {
        !self.host.is_loaded_and_empty() || !self.shared.steps.is_empty()
    }

    pub(crate) fn replica(&self, partition: PartitionId) -> Option<HostedReplica<'_>> {
        self.host
            .group(partition)
            .map(group::HostedGroup::as_hosted_replica)
    }

    /// Returns whether every partition has a live leader and is on its assigned nodes, as far as this node knows.
    pub(crate) fn are_partitions_led_and_placed(&self, cx: &NodeContext) -> bool {
        self.shared
            .directory
            .all_replicas_placed(cx.now.mono, |route| {
                let hosted = self.host.group(route.range.id).map(|group| group.id);
                route
                    .config
                    .member_on_node(cx.id)
                    .is_none_or(|listed| hosted == Some(listed))
            })
    }
}

fn dispatch_packet(
    gateway: &mut Gateway,
    host: &mut ReplicaHost,
    io: &mut PartitionIo<'_>,
    from: NodeId,
    packet: PartitionPacket,
) {
    match packet {
        PartitionPacket::Reply(call, range, result) => {
            gateway.on_reply(io, host, (from, call), range, result)
        }
        PartitionPacket::Reject(call, attempt, refusal) => {
            gateway.on_reject(io, host, (from, attempt), call, refusal)
        }
        PartitionPacket::Group(envelope) => host.on_group_message(io, from, envelope),
        PartitionPacket::Heartbeat {
            incarnation,
            routes,
            groups,
            wants_reply,
        } => host.on_heartbeat(io, (from, incarnation), &routes, groups, wants_reply),
        PartitionPacket::Forward(call) => host.on_forwarded_call(io, from, call),
        PartitionPacket::Invite(partition) => host.on_replica_invite(io, from, partition),
        PartitionPacket::Offer(partition, generation) => {
            host.update_group(io, partition, |group, io| {
                group.on_replica_offer(
                    io,
                    ReplicaId {
                        node: from,
                        generation,
                    },
                );
            })
        }
        PartitionPacket::Gone(partition, generation) => {
            host.update_group(io, partition, |group, io| {
                group.on_replica_gone(
                    io,
                    ReplicaId {
                        node: from,
                        generation,
                    },
                );
            })
        }
        PartitionPacket::FailoverRequest(partition, request) => {
            host.on_failover_request(io, from, partition, &request)
        }
        PartitionPacket::FailoverVote(partition, vote) => {
            host.update_group(io, partition, |group, io| {
                group.core.on_failover_vote(io.cx.now.mono, from, vote);
            })
        }
    }
}

/// Delivers the messages that the node sent to itself, and redirects waiting calls if a leader has changed.
fn drain_local_work(gateway: &mut Gateway, host: &mut ReplicaHost, io: &mut PartitionIo<'_>) {
    loop {
        if let Some(packet) = io.shared.loopback.pop_front() {
            dispatch_packet(gateway, host, io, io.cx.id, packet);
        } else if io.shared.directory.take_changed_flag() {
            gateway.retry_due_calls(io, host);
        } else {
            return heartbeats::send_group_heartbeats(io);
        }
    }
}
