//! One node of the cluster. It hosts a replica of every shard, and takes its clients' work to the leaders.
//!
//! The node's *driver*, which is the live server or a simulation, runs this loop:
//!
//! 1. Wait for input, but no longer than [`ShardHost::wake_at`]. Then call [`ShardHost::set_unverified_time`].
//! 2. Pass in whatever has happened, with [`ShardHost::submit`], [`ShardHost::receive`] and [`ShardHost::synced`].
//! 3. Call [`ShardHost::poll`]. Everything since the last call shares one log entry and one fsync.
//! 4. Empty the [`HostOutput`], send [`ShardHost::take_health_reports`], and check [`ShardHost::should_replace_store`].
//!
//! One turn of this loop can take seconds. During such a turn, another thread should send [`ShardHost::busy_notice`].

mod background;
mod clock;
mod disk_health;
mod health;
mod message;
mod notice;
mod report;
mod requests;
mod subscriptions;

use core::cell::Cell;
use core::ops::Range;
use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use kvorum_base::mutant::Mutant;
use kvorum_base::rng::Rng;
use kvorum_base::time::Mono;
use kvorum_base::{Error, NodeId, Result};
use kvorum_replication::{GroupOptions, ReplicaId};
use kvorum_storage::storage::Store;

use self::clock::MajorityClock;
pub use self::disk_health::{DiskTrouble, disk_notice};
pub use self::message::{HOST_WIRE_VERSION, HostMessage};
use self::notice::Notice;
pub use self::report::HealthReport;
pub use self::requests::WorkAnswer;
use self::requests::{ClientRequest, ForwardedWork, RequestTarget};
pub use self::subscriptions::{ClusterSubscriptions, SubscriptionKey};
use crate::commands::{LuaScripts, ScriptClock};
use crate::data::CommandContext;
use crate::data::loader::StoreLoader;
use crate::limits::{DEFERRED_FORWARDS_MAX, WORK_OPERATIONS_MAX};
use crate::shard::{
    ClientWork, ReplicaSettings, ShardOutput, ShardReplica, TransferMessage, WantedMembers,
    WorkOrigin, WorkResult,
};

/// The number of ticks between two reports of all subscriptions. The reports repair the effect of lost messages.
const SUBSCRIPTION_REPORT_TICKS: u64 = 20;
/// How long a node waits after `Store::make_room` has failed before it asks the driver to try again.
const ROOM_RETRY_AFTER: Duration = Duration::from_secs(1);

/// The settings of a node.
#[derive(Clone, Copy, Debug)]
pub struct HostOptions {
    /// The node and the generation of its replicas. A founding member has generation 0. A node that has lost any part of
    /// its store must start with an empty store and a generation higher than all its earlier ones.
    pub id: ReplicaId,
    /// The number of shards, from 1 to [`SHARDS_MAX`](crate::limits::SHARDS_MAX). It never changes.
    pub shards: usize,
    /// The interval between heartbeats.
    pub heartbeat: Duration,
    /// The minimum time without a leader before a replica starts an election.
    pub election: Duration,
    /// How long a request can wait for a leader and its answer.
    pub timeout: Duration,
    /// Whether a log entry counts as stored only after an fsync. Otherwise the driver should fsync once per second.
    pub fsyncs_entries: bool,
    /// How much of the log to keep for slow followers, as a percentage of the limits. Tests lower it to force snapshots.
    /// The pieces of snapshots, the parts of large batches and the row cache get smaller by the same factor.
    pub kept_log_percent: usize,
    /// A random number that differs each time the node starts.
    pub seed: u64,
}

/// The work that a node hands to its driver.
#[derive(Debug, Default)]
pub struct HostOutput {
    /// The answers for clients.
    pub answers: Vec<WorkAnswer>,
    /// The messages for other nodes.
    pub messages: Vec<(NodeId, HostMessage)>,
    /// The published messages that this node has applied, each with its channel.
    pub published: Vec<[Bytes; 2]>,
    /// Whether this node has caught up from a snapshot, and so may never see some published messages.
    pub skipped_messages: bool,
    /// Whether the driver must call [`Store::sync`], on any thread, and then [`ShardHost::synced`]. The node asks for one
    /// fsync at a time. If it fails, the driver must stop the node.
    pub wants_sync: bool,
    /// Whether the driver must call [`Store::make_room`], on any thread, and then [`ShardHost::made_room`]. Until then
    /// the node writes nothing, but it still sends heartbeats and answers reads.
    pub wants_room: bool,
}

impl HostOutput {
    fn send_transfer(
        &mut self,
        shard: usize,
        from: ReplicaId,
        to: ReplicaId,
        message: TransferMessage,
    ) {
        let generations = [from.generation, to.generation];
        let notice = Notice::Transfer {
            shard,
            generations,
            message,
        };
        self.messages.push((to.node, notice.to_message()));
    }
}

/// The time and the services that commands use.
#[derive(Debug)]
struct HostServices {
    node: NodeId,
    now: Mono,
    clock: MajorityClock,
    subscriptions: ClusterSubscriptions,
    scripts: LuaScripts,
    loader: Option<Arc<dyn StoreLoader>>,
    turn_operations: Cell<u64>,
}

impl HostServices {
    fn set_time(&mut self, now: Mono, wall_ms: u64, is_trusted: bool) {
        self.now = now;
        self.clock
            .set_local_time(now.0 / 1_000_000, wall_ms, is_trusted);
    }

    fn with_command_context<T>(&self, run: impl FnOnce((Mono, CommandContext<'_>)) -> T) -> T {
        let subscribers = &|channel: &[u8]| self.subscriptions.receiver_count(channel);
        run((
            self.now,
            CommandContext {
                now_ms: self.clock.corrected_time_ms(),
                is_time_known: self.clock.is_known(),
                node: self.node,
                loader: self.loader.as_deref(),
                slots: None,
                subscribers,
                scripts: &self.scripts,
                clock: self.scripts.clock,
                turn_operations: &self.turn_operations,
            },
        ))
    }
}

/// One node of the cluster.
#[derive(Debug)]
pub struct ShardHost {
    /// The pending work for the driver.
    pub output: HostOutput,
    /// Whether any node has served a client that uses the Redis Cluster protocol. Once set, it spreads to the other nodes.
    pub cluster_clients: bool,
    /// A problem that only the driver can see, such as a full disk. It is prepended to the reason in the error of every
    /// failed request.
    pub likely_cause: Option<String>,
    options: HostOptions,
    store: Arc<Store>,
    services: HostServices,
    replicas: Vec<ShardReplica>,
    from_replicas: ShardOutput,
    members: WantedMembers,
    heard_at: BTreeMap<NodeId, Mono>,
    /// The peers that have sent no Raft message on their current connection. A leader among them may have restarted.
    reconnected: BTreeSet<NodeId>,
    started_at: Mono,
    next_tick: Mono,
    ticks: u64,
    are_reports_due: bool,
    /// The damage that the driver has reported, which no scrub of the SSTables clears.
    reported_damage: Option<String>,
    /// The number of log writes that the fsync in progress covers.
    syncing: Option<u64>,
    synced: u64,
    sync_problem: Option<Error>,
    is_making_room: bool,
    room_retry_at: Mono,

    /// The requests that have been sent to a leader, by ticket. Each client has at most one request, which bounds the
    /// sizes of `sent` and `waiting`.
    sent: BTreeMap<u64, (ClientRequest, RequestTarget)>,
    /// The requests that wait for a leader, each with the earliest time for its next attempt.
    waiting: VecDeque<(ClientRequest, Mono)>,
    /// The forwarded work that arrived while this node was busy.
    deferred: VecDeque<ForwardedWork>,
    /// Whether `deferred` goes before `waiting` in the next turn. They alternate, so that neither starves.
    deferred_goes_first: bool,
    /// The numbers of the requests that this process has started.
    request_numbers: Range<u64>,
    /// Whether a slow command has held up requests since the last tick.
    was_held_up: bool,
    pub(crate) is_backup_postponed: bool,
}

impl ShardHost {
    /// Supplies a real clock, which stops a script that takes much longer than its counted work suggests, and any command
    /// that reaches its time limit. Without one, the node stays deterministic.
    pub fn set_script_clock(&mut self, clock: ScriptClock) {
        self.services.scripts.clock = Some(clock);
    }

    /// Loads the replicas from the store. See [`create_shards`](crate::shard::create_shards) for a new cluster.
    ///
    /// # Errors
    /// Fails if the store can't be read or fsynced.
    pub fn open(store: &Arc<Store>, options: HostOptions, now: Mono) -> Result<Self> {
        Self::open_with_mutant(store, options, now, None)
    }

    /// Like [`open`](Self::open), but injects a bug, to show that a checker finds it.
    #[doc(hidden)]
    pub fn open_with_mutant(
        store: &Arc<Store>,
        options: HostOptions,
        now: Mono,
        mutant: Option<Mutant>,
    ) -> Result<Self> {
        // After a process crash, the store may hold writes that were never fsynced. Raft assumes that all of it is durable.
        store.sync()?;
        let mut rng = Rng::from_seed(options.seed);
        // Start at a random number, so that no request is mistaken for one of this node's previous process.
        let first_request = kvorum_base::hash::hash64(&options.seed.to_le_bytes())
            >> (65 - WorkOrigin::REQUEST_BITS);
        let mut open = |shard| {
            let raft = GroupOptions {
                heartbeat: options.heartbeat,
                election: options.election,
                pre_vote: true,
                check_quorum: true,
                lease_reads: false,
                min_replicas: 0,
                seed: rng.next_u64(),
                mutant,
            };
            let HostOptions {
                id,
                shards,
                fsyncs_entries,
                kept_log_percent,
                ..
            } = options;
            let settings = ReplicaSettings {
                id,
                shards,
                raft,
                fsyncs_entries,
                kept_log_percent,
            };
            ShardReplica::open(Arc::clone(store), shard, settings, now)
        };
        Ok(Self {
            output: HostOutput::default(),
            cluster_clients: false,
            likely_cause: None,
            options,
            store: Arc::clone(store),
            services: HostServices {
                node: options.id.node,
                now,
                clock: MajorityClock::new(options.seed),
                subscriptions: ClusterSubscriptions::default(),
                scripts: LuaScripts::default(),
                loader: None,
                turn_operations: Cell::new(0),
            },
            replicas: (0..options.shards).map(&mut open).collect::<Result<_>>()?,
            from_replicas: ShardOutput::default(),
            members: WantedMembers::default(),
            heard_at: BTreeMap::new(),
            reconnected: BTreeSet::new(),
            started_at: now,
            next_tick: now,
            ticks: 0,
            are_reports_due: false,
            reported_damage: None,
            syncing: None,
            synced: 0,
            sync_problem: None,
            is_making_room: false,
            room_retry_at: now,
            sent: BTreeMap::new(),
            waiting: VecDeque::new(),
            deferred: VecDeque::new(),
            deferred_goes_first: false,
            request_numbers: first_request..first_request,
            was_held_up: false,
            is_backup_postponed: false,
        })
    }

    /// Returns the node's settings.
    #[must_use]
    pub fn options(&self) -> &HostOptions {
        &self.options
    }

    /// Returns this node's replica of each shard.
    #[must_use]
    pub fn replicas(&self) -> &[ShardReplica] {
        &self.replicas
    }

    /// Returns the subscriptions of all reachable nodes.
    #[must_use]
    pub fn subscriptions(&self) -> &ClusterSubscriptions {
        &self.services.subscriptions
    }

    /// Returns the monotonic time of the last [`set_time`](Self::set_time).
    #[must_use]
    pub fn now(&self) -> Mono {
        self.services.now
    }

    /// Sets the monotonic clock, and the wall clock in milliseconds of Unix time. The node trusts both.
    pub fn set_time(&mut self, now: Mono, wall_ms: u64) {
        self.services.set_time(now, wall_ms, true);
    }

    /// Sets the nodes that should be the voters of every shard. The leaders add and remove members until they are.
    pub fn set_members(&mut self, nodes: impl IntoIterator<Item = NodeId>) {
        self.members.nodes = nodes.into_iter().collect();
    }

    /// Records how many of this node's clients are subscribed to a channel or a pattern.
    pub fn set_subscribers(&mut self, key: SubscriptionKey, count: u64) {
        self.broadcast(|| HostMessage::Subscriptions {
            complete: false,
            counts: vec![(key.clone(), count)],
        });
        self.services
            .subscriptions
            .set_subscriber_count(self.options.id.node, key, count);
    }

    /// Returns whether this node has heard from `node` within the election timeout.
    #[must_use]
    pub fn is_reachable(&self, node: NodeId) -> bool {
        self.has_heard_from(node, self.options.election)
    }

    fn has_heard_from(&self, node: NodeId, within: Duration) -> bool {
        node == self.options.id.node
            || self
                .heard_at
                .get(&node)
                .is_some_and(|at| self.now().since(*at) < within)
    }

    /// Returns the leader of a shard, if this node knows one and can reach it.
    #[must_use]
    pub fn leader(&self, shard: usize) -> Option<NodeId> {
        let leader = self.replicas[shard].status().leader?.node;
        self.is_reachable(leader).then_some(leader)
    }

    /// Returns whether this node can reach neither a leader of the shard nor a majority of its voters. Waiting is then
    /// pointless, so work for the shard fails at once.
    #[must_use]
    pub fn is_isolated(&self, shard: usize) -> bool {
        let voters = &self.replicas[shard].members().voters;
        self.leader(shard).is_none()
            && self.now().since(self.started_at) >= self.options.timeout
            && !voters.is_empty()
            && 2 * voters
                .iter()
                .filter(|id| self.is_reachable(id.node))
                .count()
                <= voters.len()
    }

    /// Returns the time by which the driver must call [`poll`](Self::poll) again.
    #[must_use]
    pub fn wake_at(&self) -> Mono {
        let is_due = |(request, at): &(ClientRequest, Mono)| {
            *at <= self.now() && self.target_node(request).is_some()
        };
        match self.replicas.iter().any(ShardReplica::has_background_work)
            || self.waiting.iter().any(is_due)
            || !self.deferred.is_empty()
        {
            true => self.now(),
            false => self.next_tick,
        }
    }

    /// Starts a client's work, which must have at least one step. Exactly one [`WorkAnswer`] follows, unless the work is
    /// canceled. The client must not submit more work before that, which keeps its commands in order.
    pub fn submit(&mut self, client: u64, shard: usize, work: ClientWork) {
        let deadline = self.now().after(self.options.timeout);
        self.request_numbers.end += 1;
        let request = ClientRequest {
            number: self.request_numbers.end - 1,
            client,
            shard,
            work,
            deadline,
            resend_at: deadline,
            progressed_at: self.now(),
            is_in_doubt: false,
            blocked_since: None,
            has_lost_contact: false,
        };
        match self.has_queued_work() {
            true => self.waiting.push_back((request, self.now())),
            false => self.send_request(request),
        }
    }

    /// Forgets the work of a client that has disconnected. If it waits for a key, it stops waiting.
    pub fn cancel(&mut self, client: u64) {
        self.waiting.retain(|(request, _)| request.client != client);
        let found = self
            .sent
            .iter()
            .find(|(_, (request, _))| request.client == client);
        if let Some((&ticket, &(_, to))) = found {
            self.sent.remove(&ticket);
            self.send_cancel(to.node, ticket);
        }
    }

    /// Handles a message from another node.
    pub fn receive(&mut self, from: NodeId, mut message: HostMessage) {
        let now = self.now();
        let notice = Notice::take_from(&mut message);
        match notice {
            Some(Ok(Notice::Busy)) if self.is_sidelined(from) => return,
            // A node whose event loop is blocked sends this too, so it doesn't make the node reachable.
            Some(Ok(Notice::Disk(_))) => {}
            _ => _ = self.heard_at.insert(from, now),
        }
        match notice {
            Some(Ok(notice)) => return self.on_notice(from, notice),
            // Every notice is repeated, so a malformed one can be treated as lost.
            Some(Err(_)) => return,
            None => {}
        }
        match message {
            HostMessage::Alive {
                generation,
                cluster_clients,
            } => {
                let known = self.members.generations.entry(from).or_default();
                *known = generation.max(*known);
                self.cluster_clients |= cluster_clients;
            }
            HostMessage::Raft {
                shard,
                generations: [generation, to],
                message,
            } => {
                if self.reconnected.remove(&from) {
                    // The connection to the peer may still have been down when the peer reconnected.
                    self.report_subscriptions(from);
                }
                // Check the generation, so that a message for a replica that this node has lost doesn't reach the
                // replica that replaced it.
                if let Some(replica) = self
                    .replicas
                    .get_mut(shard)
                    .filter(|_| to == self.options.id.generation)
                {
                    replica.on_raft_message(
                        now,
                        ReplicaId {
                            node: from,
                            generation,
                        },
                        message,
                        &mut self.from_replicas.results,
                    );
                }
            }
            HostMessage::Forward {
                ticket,
                shard,
                waited,
                work,
            } => {
                let origin = WorkOrigin { node: from, ticket };
                self.on_forwarded_work(ForwardedWork {
                    origin,
                    shard,
                    waited,
                    work,
                });
            }
            HostMessage::Result(ticket, result) => self.on_work_result(from, ticket, result),
            HostMessage::Cancel(ticket) => {
                self.deferred
                    .retain(|work| work.origin != WorkOrigin { node: from, ticket });
                self.replicas
                    .iter_mut()
                    .for_each(|replica| replica.cancel_blocked(WorkOrigin { node: from, ticket }));
            }
            HostMessage::Subscriptions { complete, counts } => {
                let subscriptions = &mut self.services.subscriptions;
                subscriptions.retain_nodes(|node| !complete || node != from);
                counts
                    .into_iter()
                    .for_each(|(key, count)| subscriptions.set_subscriber_count(from, key, count));
            }
        }
    }

    /// Returns the message that tells a peer that this node is alive but busy. While one turn takes longer than the
    /// heartbeat interval, the driver should send it to every peer at that interval. The peers then start no election, and
    /// their requests keep waiting, unless this node's disk has stalled.
    #[must_use]
    pub fn busy_notice() -> HostMessage {
        Notice::Busy.to_message()
    }

    fn on_notice(&mut self, from: NodeId, notice: Notice) {
        let now = self.now();
        match notice {
            Notice::Busy => {
                self.was_held_up = true;
                // A node that has restarted is no longer the leader that this node remembers.
                if !self.reconnected.contains(&from) {
                    self.replicas
                        .iter_mut()
                        .for_each(|replica| replica.on_peer_busy(now, from));
                }
            }
            Notice::Disk(trouble) => _ = self.members.troubled_disks.insert(from, (trouble, now)),
            Notice::Finished(finished) => {
                self.replicas
                    .iter_mut()
                    .for_each(|replica| replica.forget_finished_requests(from, &finished));
            }
            Notice::Transfer {
                shard,
                generations: [generation, to],
                message,
            } => {
                let (here, from) = (
                    self.options.id,
                    ReplicaId {
                        node: from,
                        generation,
                    },
                );
                if let Some(replica) = self
                    .replicas
                    .get_mut(shard)
                    .filter(|_| to == here.generation)
                    && let Some(answer) = replica.on_transfer_message(now, from, message)
                {
                    self.output.send_transfer(shard, here, from, answer);
                }
            }
        }
    }

    /// Reports that a peer has opened a new connection, which means that it has restarted or lost messages. This node
    /// retries the work that it has sent to the peer. It also tells the peer to retry the peer's own
    /// blocked or deferred work, which has had no effect yet.
    pub fn peer_reconnected(&mut self, peer: NodeId) {
        for (request, _) in self.sent.values_mut().filter(|(_, to)| to.node == peer) {
            request.has_lost_contact = true;
        }
        self.reconnected.insert(peer);
        // A peer that has restarted may lead before the next periodic report.
        self.report_subscriptions(peer);
        let results = &mut self.from_replicas.results;
        for replica in &mut self.replicas {
            replica.requeue_blocked(peer, results);
        }
        let of_peer = self.deferred.iter().filter(|work| work.origin.node == peer);
        results.extend(of_peer.map(|work| (work.origin, WorkResult::Retry)));
        self.deferred.retain(|work| work.origin.node != peer);
    }

    /// Reports that a peer has closed its connection, which usually means that it has crashed. Until the peer is heard
    /// from again, this node neither forwards work to it nor names it to cluster clients.
    pub fn peer_disconnected(&mut self, peer: NodeId) {
        self.heard_at.remove(&peer);
        self.peer_reconnected(peer);
    }

    /// Reports that the fsync that [`HostOutput::wants_sync`] asked for has finished.
    pub fn synced(&mut self) {
        self.sync_problem = None;
        self.synced = self.syncing.take().unwrap_or(self.synced);
        for replica in &mut self.replicas {
            replica.on_synced(self.services.now, self.synced, &mut self.from_replicas);
        }
    }

    /// Reports that the fsync couldn't start because the disk is full. The driver tries again later, and until then the
    /// errors for clients give this reason.
    pub fn sync_is_delayed(&mut self, why: Error) {
        self.sync_problem = Some(why);
    }

    /// Reports that the call that [`HostOutput::wants_room`] asked for has ended, and whether it succeeded.
    pub fn made_room(&mut self, succeeded: bool) {
        self.is_making_room = false;
        if !succeeded {
            self.room_retry_at = self.now().after(ROOM_RETRY_AFTER);
        }
    }

    /// Handles timeouts, proposes and applies log entries, and fills the [`HostOutput`].
    ///
    /// # Errors
    /// Fails if the store does, for any reason other than a full disk or a damaged SSTable. The driver must then stop
    /// the node.
    pub fn poll(&mut self) -> Result<()> {
        let (now, here) = (self.now(), self.options.id);
        if now >= self.next_tick {
            self.next_tick = now.after(self.options.heartbeat);
            self.tick();
        }
        self.deferred_goes_first ^= !self.is_operation_budget_spent();
        if self.deferred_goes_first {
            self.run_deferred();
        }
        for _ in 0..self.waiting.len() {
            match self.waiting.pop_front() {
                Some((request, at)) if at <= now => self.send_request(request),
                later => self.waiting.extend(later),
            }
        }
        self.run_deferred();
        self.was_held_up |= self.is_operation_budget_spent();
        self.services.turn_operations.set(0);
        self.from_replicas.ignores_room = now < self.room_retry_at;
        for (shard, replica) in self.replicas.iter_mut().enumerate() {
            self.services.with_command_context(|context| {
                replica.process_pending_work(context, &mut self.from_replicas)
            })?;
            for (to, message) in self.from_replicas.transfers.drain(..) {
                self.output.send_transfer(shard, here, to, message);
            }
            for (to, message) in self.from_replicas.messages.drain(..) {
                let generations = [here.generation, to.generation];
                self.output.messages.push((
                    to.node,
                    HostMessage::Raft {
                        shard,
                        generations,
                        message,
                    },
                ));
            }
        }
        self.was_held_up |= core::mem::take(&mut self.from_replicas.is_busy);
        let mut results = core::mem::take(&mut self.from_replicas.results);
        for (WorkOrigin { node, ticket }, result) in results.drain(..) {
            match node == here.node {
                true => self.on_work_result(node, ticket, result),
                false => self
                    .output
                    .messages
                    .push((node, HostMessage::Result(ticket, result))),
            }
        }
        self.from_replicas.results = results;
        self.output.skipped_messages |= core::mem::take(&mut self.from_replicas.skipped_messages);
        self.output
            .published
            .append(&mut self.from_replicas.published);
        if self.syncing.is_none() && self.from_replicas.writes > self.synced {
            self.syncing = Some(self.from_replicas.writes);
            self.output.wants_sync = true;
        }
        if core::mem::take(&mut self.from_replicas.wants_room) && !self.is_making_room {
            (self.is_making_room, self.output.wants_room) = (true, true);
        }
        Ok(())
    }

    fn tick(&mut self) {
        self.ticks += 1;
        let HostOptions {
            id,
            heartbeat,
            election,
            timeout,
            ..
        } = self.options;
        let (now, cluster_clients) = (self.now(), self.cluster_clients);
        self.broadcast(|| HostMessage::Alive {
            generation: id.generation,
            cluster_clients,
        });
        if self.ticks.is_multiple_of(SUBSCRIPTION_REPORT_TICKS) {
            for peer in self.broadcast_recipients() {
                self.report_subscriptions(peer);
            }
        }
        self.heard_at.retain(|_, at| now.since(*at) < election);
        self.tick_health();
        self.tick_disk_health();
        let is_reachable = |node| node == id.node || self.heard_at.contains_key(&node);
        self.services.subscriptions.retain_nodes(is_reachable);
        // A leader repeats `WorkResult::Blocked` for each blocked request several times per request timeout. Each of
        // these reminders extends the request's deadline.
        let reminds = self
            .ticks
            .is_multiple_of((timeout.div_duration_f64(heartbeat) as u64 / 4).max(1));
        for replica in &mut self.replicas {
            let results = &mut self.from_replicas.results;
            self.services.with_command_context(|context| {
                replica.tick(context, &self.members, &is_reachable, reminds, results)
            });
        }
        self.retry_or_expire_requests();
        let finished = Notice::Finished(self.finished_requests());
        self.broadcast(|| finished.to_message());
        self.on_notice(id.node, finished);
    }

    fn report_subscriptions(&mut self, peer: NodeId) {
        let report = HostMessage::Subscriptions {
            complete: true,
            counts: self.services.subscriptions.for_node(self.options.id.node),
        };
        self.output.messages.push((peer, report));
    }

    fn broadcast(&mut self, message: impl Fn() -> HostMessage) {
        let nodes = self.broadcast_recipients().into_iter();
        self.output
            .messages
            .extend(nodes.map(|node| (node, message())));
    }

    /// Returns the desired members, the current members, and all nodes heard from recently. The last group
    /// matters to a new node, which has no other way to know of a leader that is about to be removed.
    fn broadcast_recipients(&self) -> BTreeSet<NodeId> {
        let mut nodes = self.members.nodes.clone();
        nodes.extend(
            self.replicas
                .iter()
                .flat_map(|replica| replica.members().members())
                .map(|id| id.node),
        );
        nodes.extend(self.heard_at.keys());
        nodes.remove(&self.options.id.node);
        nodes
    }

    /// Returns whether commands have used up this turn's budget of operations. If so, heartbeats must be sent before
    /// another command runs.
    fn is_operation_budget_spent(&self) -> bool {
        self.services.turn_operations.get() >= WORK_OPERATIONS_MAX
    }

    fn has_queued_work(&self) -> bool {
        !self.waiting.is_empty() || !self.deferred.is_empty()
    }

    fn on_forwarded_work(&mut self, work: ForwardedWork) {
        if !self.is_operation_budget_spent() && !self.has_queued_work() {
            self.run_forwarded(&work);
        } else if self.deferred.len() < DEFERRED_FORWARDS_MAX {
            self.deferred.push_back(work);
        } else {
            self.from_replicas
                .results
                .push((work.origin, WorkResult::Retry));
        }
    }

    fn run_deferred(&mut self) {
        while !self.is_operation_budget_spent()
            && let Some(work) = self.deferred.pop_front()
        {
            self.run_forwarded(&work);
        }
    }

    fn run_forwarded(&mut self, work: &ForwardedWork) {
        let results = &mut self.from_replicas.results;
        if let Some(replica) = self.replicas.get_mut(work.shard) {
            self.services.with_command_context(|context| {
                replica.run_work(context, work.origin, &work.work, work.waited, results)
            });
        }
    }
}
