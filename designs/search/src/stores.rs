//! Runs each store as a small cluster of the real engine.
//!
//! A cluster advances with the run's clock while it has requests or has yet to settle after a fault. In between, it would only
//! exchange heartbeats, so it sleeps. That makes an hour's wait for a cache's TTL as cheap as a second's.

mod changes;
mod lag;
mod placement;
pub(crate) mod replicas;

use core::cell::{RefCell, RefMut};
use core::time::Duration;
use std::collections::BTreeMap;
use std::rc::Rc;

use kvorum::blocking::{
    Cluster, ClusterConfig, Conflict, Context, GetOptions, PutOptions, Read, Ticket,
};
use kvorum::membership::Liveness;
use kvorum::node::{Condition, Edit, Hints, Level, Quorum, ReadRepair, ReplicationMode};
use kvorum::sim::{ClockFault, DiskFault};
use kvorum::{Code, NodeId};
use kvorum_design::{
    ArrowIndex, FlowStep, OperationEffect, ReplicaLevel, StoreArchitecture, StoreOptions,
    SystemGuarantee,
};

use crate::deliveries::SequenceNumber;
use crate::engine_settings::mechanism_settings;
use crate::executor::{FOREVER, Millis, join_all, millis};
use crate::faults::{FaultDomain, MessageFault, REPLICA_LAG, SKEW};
use crate::hot_key::KeyParts;
use crate::interpreter::{
    BoxMessage, CallFailure, CallReply, CallResult, FlowCall, KeyValue, KeyWrite, WriteEffect,
};
use crate::network::BoxServer;
use crate::plans::RunPlan;
use crate::run::SystemRun;
use crate::store_scripts::{StoreScript, mark_time};
use crate::story::RunEvent;
use crate::subject::SearchSubject;

/// The table of a limiter's count.
const LIMITS: &str = "limits";
pub(crate) const REQUEST_TIMEOUT: Millis = 300;
/// A sloppy read turns to fallback nodes after a third of its timeout. With a real timeout, a replica that only lags
/// answers before that, so the same has to be true here.
const SLOPPY_REQUEST_TIMEOUT: Millis = 3 * (2 * REPLICA_LAG + 10);
/// The time after a request in which the other replicas catch up.
const CATCH_UP: Millis = 250;
/// The time that a cluster gets to recover from a fault: in all if it is leaderless, and otherwise in election timeouts.
const LEADERLESS_RECOVERY: Millis = 30_000;
pub(crate) const RECOVERY_ELECTIONS: Millis = 8;
/// How often a recovering cluster is checked for having settled.
const SETTLING_STEP: Millis = 1_000;
/// The number of rounds of gossip in a wait for expiry, and the longest interval that the engine allows.
const ROUNDS_PER_WAIT: Millis = 100;
const TIMER_MAX: Millis = 3_600_000;
/// The hint window, and the age at which a hint expires, in a run whose outage outlasts both.
const SHORT_HINT_WINDOW: Millis = 20_000;
/// The number of times that the final read is tried.
const FINAL_READS_MAX: usize = 6;

#[derive(Clone, Copy)]
pub(crate) struct SubmittedWrite {
    pub(crate) call: FlowCall,
    /// The clock of the node that got the write.
    pub(crate) clock: Millis,
    pub(crate) is_passed_on: bool,
}

pub(crate) struct StoreCluster {
    pub(crate) engine: Cluster,
    servers: Vec<BoxServer>,
    recovery: Millis,
    awake_until: Millis,
    /// The times at which the open requests started.
    pub(crate) open: Vec<Millis>,
    /// The nodes on one side of a network partition, if there is one.
    isolated: Vec<NodeId>,
    /// Whether only its recovery changes the cluster between requests, and nothing else that depends on its clock.
    can_settle: bool,
    /// The interval between fsyncs, which is 0 if each write waits for one.
    fsync_interval: Millis,
    /// When the oldest unsynced write is due for its fsync in the run's time, and the newest in the engine's.
    pending_fsync: Option<(Millis, Millis)>,
    /// Whether anything depends on the changes that the replicas apply.
    pub(crate) is_followed: bool,
    pub(crate) submitted: Vec<SubmittedWrite>,
    /// The values that each node has had, in order. A store with leaders has only the first list, for its commit log.
    seen: Vec<Vec<KeyValue>>,
    /// The last entry of the commit log that was passed on.
    published_index: u64,
    /// The leader that the story has named.
    leader: Option<NodeId>,
    /// A write that has just arrived, and the fault on its message.
    pub(crate) struck_write: Option<(FlowCall, MessageFault)>,
    /// The time of the next refresh, and the value that reads return until then.
    unrefreshed: Option<(Millis, KeyValue)>,
    parts: KeyParts,
    /// The contexts of each part's acknowledged writes, which the application uses if it can't read a newer one.
    contexts: [Vec<Context>; 2],
    /// A put that replaces a later one counts as just newer than that one, as with a Lamport clock.
    recencies: BTreeMap<KeyValue, (KeyValue, u32)>,
    /// The highest timestamp so far. Between regions, the last write wins.
    pub(crate) timestamp: Millis,
    /// The timestamp of the last write that the engine was given. That write wins within the region.
    pub(crate) last_given: Millis,
    /// The commands of the engines that this one has replaced.
    script: StoreScript,
}

fn node_id(server: BoxServer) -> NodeId {
    NodeId(server.slot as u32 + 1)
}

/// Returns whether each member of a set has its own key, so that the members merge as they do in an OR-set.
fn is_set_of_keys(subject: &SearchSubject, at: BoxServer, store: &StoreOptions) -> bool {
    let (graph, mut operations) = (&subject.graph, subject.graph.operations.iter());
    let table = graph.table_of_members(at.index, subject.source.operation);
    table.is_some() || store.split > 1 && operations.any(|it| it.effect == OperationEffect::Add)
}

/// Returns whether the store merges concurrent writes as an OR-set does.
fn is_or_set(subject: &SearchSubject, at: BoxServer, store: &StoreOptions) -> bool {
    matches!(store.conflict.as_deref(), Some("orset" | "map")) || is_set_of_keys(subject, at, store)
}

pub(crate) fn conflict_named(name: &str) -> Conflict {
    let found = Conflict::NAMED.iter().find(|it| it.0 == name);
    found.expect("the engine has each of these policies").1
}

/// Returns the engine's conflict policy for the run's one value or counter.
fn conflict_policy(
    subject: &SearchSubject,
    server: BoxServer,
    store: &StoreOptions,
    uses_paxos: bool,
) -> Conflict {
    let is_chosen = subject.graph.boxes[server.index].chooses_conflict;
    let operation = subject.operation();
    let is_set = operation.effect == OperationEffect::Add;
    conflict_named(match store.conflict.as_deref() {
        _ if uses_paxos => "cas",
        // These increments only trace the deliveries of puts, which don't read the value first.
        _ if subject.counts && !operation.accumulates() => "counter",
        _ if is_set_of_keys(subject, server, store) && subject.counts => "counter",
        _ if is_set_of_keys(subject, server, store) => "siblings",
        Some(name @ ("lww" | "lww-wall" | "cas")) if is_chosen || !subject.counts => name,
        Some("register") => "lww",
        Some("siblings") if !is_set => "siblings",
        _ if subject.counts => "counter",
        _ => "siblings",
    })
}

/// A cluster has to stay awake for its values to expire. Such a run has no faults, so slow timers only make it cheaper.
fn slow_timers(config: &mut ClusterConfig, wait: Millis) {
    let round = Duration::from_millis((wait / ROUNDS_PER_WAIT).min(TIMER_MAX));
    if round <= config.gossip {
        return;
    }
    config.gossip = round;
    match config.leaders.mode.has_leaders() {
        true => (config.leaders.heartbeat, config.leaders.election) = (round / 5, round),
        false => (config.repair, config.purge_every, config.hints) = (round, round, Hints::Off),
    }
}

/// Returns the engine's settings for the cluster whose first node is `first`.
pub(crate) fn cluster_config(
    subject: &SearchSubject,
    first: BoxServer,
    store: &StoreOptions,
    plan: &RunPlan,
) -> kvorum::Result<ClusterConfig> {
    let (graph, servers) = (&subject.graph, Vec::from_iter(subject.peers(first)));
    let arrows = || subject.arrows.iter().copied();
    let inputs = || arrows().filter(|&it| graph.arrows[it].to == first.index);
    let uses = |level| {
        inputs().any(|arrow| {
            (0..graph.operations.len()).any(|it| graph.level(arrow, it) == Some(level))
        })
    };
    let has_ttl =
        store.ttl.is_finite() && matches!(subject.claim.guarantee, SystemGuarantee::Expires(_));
    let mut config = ClusterConfig {
        nodes: servers.len() as u32,
        zones: graph.boxes[first.index].zones().len().min(servers.len()) as u32,
        replication: store.replication,
        ttl: has_ttl.then(|| Duration::from_millis(millis(store.ttl))),
        timeout: Duration::from_millis(REQUEST_TIMEOUT),
        delay_max: Duration::from_millis(1),
        seed: plan.seed,
        ..ClusterConfig::default()
    };
    let (is_leaderless, election) = (
        store.architecture == StoreArchitecture::Leaderless,
        millis(store.election),
    );
    if is_leaderless {
        config.conflict = conflict_policy(subject, first, store, uses(ReplicaLevel::Serial));
        if store.sloppy {
            config.quorum = Quorum::Sloppy;
            config.timeout = Duration::from_millis(SLOPPY_REQUEST_TIMEOUT);
        }
        // The next read can't rely on a repair in the background. A blocking one comes with the store's mechanisms.
        config.readrepair = ReadRepair::Off;
        if plan.outlasts_hints() && store.has_hints {
            config.hint_window = Duration::from_millis(SHORT_HINT_WINDOW);
            config.grace = config.hint_window;
        }
    } else {
        let leaders = &mut config.leaders;
        leaders.mode = if store.architecture == StoreArchitecture::Raft {
            ReplicationMode::Raft
        } else {
            ReplicationMode::Primary
        };
        (
            leaders.partitions,
            leaders.min_replicas,
            leaders.lease_reads,
        ) = (1, store.min_replicas, uses(ReplicaLevel::Lease));
        leaders.election = Duration::from_millis(election);
        leaders.heartbeat = leaders.heartbeat.min(leaders.election / 5);
    }
    if let (SystemGuarantee::Expires(seconds), true) = (subject.claim.guarantee, has_ttl) {
        slow_timers(&mut config, millis(seconds));
    }
    let running = StoreOptions {
        has_hints: store.has_hints && config.hints != Hints::Off,
        ..store.clone()
    };
    let uses_paxos = config.conflict == Conflict::Cas;
    for (name, value) in mechanism_settings(&running, uses_paxos) {
        kvorum::script::set_cluster(&mut config, name, &value)?;
    }
    if is_leaderless && !subject.spans_regions(first.index) {
        config.seed = placement::seed_with_full_size_spread(subject, &servers, &config)?;
    }
    Ok(config)
}

impl StoreCluster {
    /// Starts the cluster whose first node is `first`, and waits for its first election.
    pub(crate) fn start(
        subject: &SearchSubject,
        first: BoxServer,
        store: &StoreOptions,
        plan: &RunPlan,
        is_recorded: bool,
    ) -> kvorum::Result<Self> {
        let (graph, servers) = (&subject.graph, Vec::from_iter(subject.peers(first)));
        let arrows = || subject.arrows.iter().copied();
        let inputs = || arrows().filter(|&it| graph.arrows[it].to == first.index);
        let config = cluster_config(subject, first, store, plan)?;
        let (has_ttl, election) = (config.ttl.is_some(), millis(store.election));
        let is_leaderless = store.architecture == StoreArchitecture::Leaderless;
        let mut engine = Cluster::simulated(config)?;
        if is_recorded {
            engine.keep_journal();
        }
        if inputs().any(|it| {
            graph.arrows[it].is_write_back
                || graph.operations[subject.source.operation].flows[graph.arrows[it].from]
                    .contains(&FlowStep::Count(it))
        }) {
            let conflict = conflict_named(if is_leaderless { "counter" } else { "cas" });
            engine.add_table(LIMITS, conflict, None, None)?;
        }
        let parts = KeyParts::new(subject.splits_value(first.index));
        if !is_leaderless {
            engine.leader(parts.keys[0])?;
            engine.run_for(Duration::from_millis(CATCH_UP))?;
        }
        if store.is_in_memory {
            for node in engine.nodes() {
                engine.record_as_line(
                    || format!("disk {node} lie"),
                    |it| it.disk(node, DiskFault::Lie),
                )?;
            }
        }
        let mut script = StoreScript::default();
        if is_recorded {
            let owners = engine.owners(parts.keys[0]).into_iter();
            script.replicas = owners.map(|it| it.0 as usize - 1).collect();
        }
        Ok(Self {
            engine,
            recovery: if is_leaderless {
                LEADERLESS_RECOVERY
            } else {
                RECOVERY_ELECTIONS * election.max(500)
            },
            awake_until: 0,
            open: Vec::new(),
            isolated: Vec::new(),
            can_settle: is_leaderless && !has_ttl && !plan.depends_on_store_time(),
            fsync_interval: millis(store.fsync_interval),
            pending_fsync: None,
            is_followed: arrows().any(|it| graph.arrows[it].from == first.index)
                || servers.len() < subject.servers[first.index].len(),
            submitted: Vec::new(),
            seen: vec![vec![0]; servers.len()],
            published_index: 0,
            leader: None,
            struck_write: None,
            unrefreshed: None,
            timestamp: 0,
            last_given: 0,
            script,
            parts,
            contexts: Default::default(),
            recencies: BTreeMap::new(),
            servers,
        })
    }

    fn stay_awake_until(&mut self, time: Millis) {
        self.awake_until = self.awake_until.max(time);
    }

    /// Gives the cluster time to react to a fault.
    fn start_recovery(&mut self, now: Millis) {
        self.stay_awake_until(now + self.recovery);
    }

    /// Returns the next time at which the run has to look at the cluster.
    pub(crate) fn next_visit(&self, now: Millis) -> Option<Millis> {
        match self
            .open
            .last()
            .filter(|&&start| now <= start + 2 * REQUEST_TIMEOUT)
        {
            // A request that isn't answered at once is probably waiting for its timeout.
            Some(start) => Some(now + 1 + (now - start) / 8),
            None if self.is_followed => (now < self.awake_until).then_some(now + CATCH_UP),
            None => (now < self.awake_until).then_some(self.awake_until),
        }
    }

    pub(crate) fn advance(&mut self, now: Millis, time: Millis) -> kvorum::Result<()> {
        let is_awake = self.next_visit(now).is_some() || self.engine.config().ttl.is_some();
        let can_settle = self.can_settle && self.open.is_empty();
        let step = if can_settle { SETTLING_STEP } else { TIMER_MAX };
        for start in (0..time).step_by(step as usize).take_while(|_| is_awake) {
            if can_settle && start > 0 && self.has_settled() {
                break;
            }
            self.engine
                .run_for(Duration::from_millis((time - start).min(step)))?;
        }
        // A cluster that slept through its periodic fsync would lose an old write in a power failure.
        if self.pending_fsync.is_some_and(|it| it.0 <= now + time) {
            self.run_until_fsync()?;
        }
        mark_time(&mut self.engine, now + time);
        Ok(())
    }

    /// Runs the engine ahead of the run's clock, unless a request or a TTL would notice that.
    fn run_until_fsync(&mut self) -> kvorum::Result<()> {
        let can_skip = self.open.is_empty() && self.engine.config().ttl.is_none();
        if let Some((_, due)) = self.pending_fsync.take_if(|_| can_skip) {
            let rest = due.saturating_sub(self.engine_time());
            self.engine.run_for(Duration::from_millis(rest))?;
        }
        Ok(())
    }

    fn engine_time(&self) -> Millis {
        Duration::from_nanos(self.engine.now().0).as_millis() as Millis
    }

    /// Notes that a request may have left writes for the next periodic fsync.
    fn await_fsync(&mut self, now: Millis) {
        if self.fsync_interval > 0 {
            let wait = self.fsync_interval + CATCH_UP;
            let oldest = self.pending_fsync.map_or(now + wait, |it| it.0);
            self.pending_fsync = Some((oldest, self.engine_time() + wait));
        }
    }

    /// Returns whether more time would change nothing: the replicas agree, no hint waits, and every node knows which of
    /// the others it can reach.
    fn has_settled(&self) -> bool {
        let engine = &self.engine;
        let is_informed = |node: NodeId| {
            engine.view(node).into_iter().flatten().all(|other| {
                let is_reachable = engine.is_up(other.node)
                    && self.isolated.contains(&node) == self.isolated.contains(&other.node);
                other.liveness
                    == if is_reachable {
                        Liveness::Alive
                    } else {
                        Liveness::Dead
                    }
            })
        };
        engine.nodes().into_iter().all(is_informed) && engine.check_converged().is_ok()
    }

    pub(crate) fn into_script(mut self) -> StoreScript {
        self.script.append(&self.engine);
        self.script.servers = self.servers;
        self.script
    }

    fn recency(&self, value: KeyValue) -> (KeyValue, u32) {
        *self.recencies.get(&value).unwrap_or(&(value, 0))
    }

    /// Decodes a stored value. The application merges siblings by keeping the newest.
    fn decode(&self, values: &[impl AsRef<[u8]>]) -> KeyValue {
        let texts = values.iter().flat_map(|it| str::from_utf8(it.as_ref()));
        let numbers = texts.flat_map(str::parse);
        numbers
            .max_by_key(|&it| (self.recency(it), it))
            .unwrap_or(0)
    }

    fn peek(&self, node: NodeId) -> Option<KeyValue> {
        let peek = |key: &&[u8]| Some(self.decode(&self.engine.peek(node, key).ok()?));
        let values: Option<Vec<_>> = self
            .engine
            .is_up(node)
            .then(|| self.parts.keys.iter().map(peek).collect())?;
        Some(self.parts.combine(&values?))
    }

    /// Hides the write that is about to start from reads, until the next refresh.
    fn schedule_refresh(&mut self, at: BoxServer, now: Millis, interval: Millis) {
        if interval > 0 && self.unrefreshed.is_none_or(|it| it.0 <= now) {
            self.unrefreshed = self
                .peek(self.find_leader().map_or(node_id(at), |it| it.0))
                .map(|it| (now + interval, it));
            self.stay_awake_until(now + interval);
        }
    }

    /// Returns the newest leader, and the index up to which it has applied its commit log.
    fn find_leader(&self) -> Option<(NodeId, u64)> {
        let replicas = self.servers.iter().filter_map(|&it| {
            self.engine
                .world()
                .node(node_id(it))?
                .partition_replicas()
                .next()
        });
        let leaders = replicas.filter(|it| it.replicator.status().leader == Some(it.id));
        leaders
            .max_by_key(|it| it.replicator.status().hard.term)
            .map(|it| (it.id.node, it.applied.index))
    }
}

impl SystemRun {
    fn cluster(&self, server: BoxServer) -> Option<RefMut<'_, StoreCluster>> {
        RefMut::filter_map(self.stores.borrow_mut(), |all| {
            all.iter_mut().find(|it| it.servers.contains(&server))
        })
        .ok()
    }

    pub(crate) fn store_at(&self, server: BoxServer) -> RefMut<'_, StoreCluster> {
        self.cluster(server)
            .expect("every store on a request's path has a cluster")
    }

    /// Applies a fault to a server's cluster, if it is a store node, and gives the cluster time to react.
    fn disturb(
        &self,
        server: BoxServer,
        fault: &dyn Fn(&mut Cluster, NodeId) -> kvorum::Result<()>,
    ) {
        if let Some(mut cluster) = self.cluster(server) {
            cluster.start_recovery(self.executor.now.get());
            self.check_engine(fault(&mut cluster.engine, node_id(server)));
        }
    }

    pub(crate) fn crash_store_node(&self, server: BoxServer, erases: bool) {
        self.disturb(server, &|engine, node| match (erases, engine.is_up(node)) {
            (true, _) => engine.wipe(node),
            (_, true) => engine.kill(node),
            _ => Ok(()),
        });
    }

    /// Empties a store in memory if all of its nodes are down. Its simulated disks would keep a random part of their
    /// unsynced writes, and erased ones would wait forever for a copy.
    fn forget_memory(&self, server: BoxServer) -> kvorum::Result<()> {
        let store = self.subject.store(server.index);
        let Some((store, mut cluster)) =
            store.filter(|it| it.is_in_memory).zip(self.cluster(server))
        else {
            return Ok(());
        };
        // An open request still needs the engine that it was sent to.
        let nodes = Vec::from_iter(cluster.servers.iter().map(|&it| node_id(it)));
        if !cluster.open.is_empty() || nodes.iter().any(|&it| cluster.engine.is_up(it)) {
            return Ok(());
        }
        let (first, plan) = (cluster.servers[0], &self.plan);
        let mut empty = StoreCluster::start(&self.subject, first, store, plan, self.is_recorded)?;
        nodes.iter().try_for_each(|&it| empty.engine.kill(it))?;
        let replaced = core::mem::replace(&mut cluster.engine, empty.engine);
        cluster.script.append(&replaced);
        (cluster.contexts, cluster.published_index) = (empty.contexts, 0);
        Ok(())
    }

    /// Lets every store's periodic fsync pass, so that what it has counts as old data.
    pub(crate) fn fsync_stores(&self) {
        for cluster in self.stores.borrow_mut().iter_mut() {
            self.check_engine(cluster.run_until_fsync());
        }
    }

    pub(crate) fn restart_store_node(&self, server: BoxServer) {
        self.check_engine(self.forget_memory(server));
        self.disturb(server, &|engine, node| {
            match (!engine.is_up(node)).then(|| engine.restart(node)) {
                // What is left of a store in memory may be unreadable, and then the node starts empty.
                Some(Err(_)) if self.store_options(server).is_in_memory => {
                    engine.wipe(node).and_then(|()| engine.restart(node))
                }
                result => result.unwrap_or(Ok(())),
            }
        });
    }

    pub(crate) fn clock_at(&self, server: BoxServer) -> Millis {
        self.executor.now.get() + SKEW * u64::from(self.faults.borrow().skewed == Some(server))
    }

    pub(crate) fn skew_store_node(&self, server: BoxServer) {
        // All regions have to compare the same timestamps, so `note_submission` applies the skew for them.
        // An index keeps the timestamps of its base table.
        if self.subject.has_regional_copies(server.index)
            || self.subject.is_async_index(server.index)
        {
            return;
        }
        self.disturb(server, &|engine, node| {
            let ahead = ClockFault::Ahead(Duration::from_millis(SKEW));
            engine.record_as_line(
                || format!("clock {node} +{SKEW}ms"),
                |it| it.clock(node, ahead),
            )
        });
    }

    /// Removes the lock, as its TTL does while the holder is paused. A holder that keeps running renews its lease, so the
    /// clusters of these runs have no TTL of their own.
    pub(crate) async fn expire_lease(&self, at: BoxServer) {
        let store = self.store_options(at);
        if millis(store.ttl) > crate::faults::PAUSE_MAX {
            return;
        }
        self.executor.sleep(millis(store.ttl)).await;
        let are_over = || self.history.borrow().open_request_count() == 0;
        self.executor.wait(FOREVER, &are_over).await;
        if let Ok(holder @ 1..) = self.read_value(at, "default").await {
            self.history
                .borrow_mut()
                .fenced
                .extend(store.fencing.then_some(holder));
            let expiry = KeyWrite {
                number: holder,
                effect: WriteEffect::Delete,
            };
            self.write_store(at, expiry, &store.write_level, None)
                .await
                .ok();
        }
    }

    fn store_options(&self, at: BoxServer) -> &StoreOptions {
        self.subject
            .store(at.index)
            .expect("only a store has a cluster")
    }

    /// Waits for a cluster's open requests, so that it commits the next write after them.
    pub(crate) async fn wait_for_turn(&self, at: BoxServer) {
        let is_over = |start: &Millis| self.executor.now.get() > start + 2 * REQUEST_TIMEOUT;
        self.executor
            .wait(8 * REQUEST_TIMEOUT, &|| {
                self.store_at(at).open.iter().all(is_over)
            })
            .await;
    }

    /// Cuts the nodes in `isolated` off from the rest of their clusters, or heals the clusters.
    pub(crate) fn partition_stores(&self, isolated: Option<&FaultDomain>) {
        for cluster in self.stores.borrow_mut().iter_mut() {
            let inside: Vec<NodeId> = cluster
                .servers
                .iter()
                .filter(|&&it| isolated.is_some_and(|domain| domain.contains(it)))
                .map(|&it| node_id(it))
                .collect();
            let is_divided = (1..cluster.servers.len()).contains(&inside.len());
            let side = if is_divided {
                inside.clone()
            } else {
                Vec::new()
            };
            if !core::mem::replace(&mut cluster.isolated, side).is_empty() || is_divided {
                cluster.start_recovery(self.executor.now.get());
                self.check_engine(if is_divided {
                    cluster.engine.partition(&[inside])
                } else {
                    cluster.engine.heal()
                });
            }
        }
    }

    pub(crate) async fn outlast_hints(&self) {
        let end = self.executor.now.get() + 2 * SHORT_HINT_WINDOW;
        for cluster in self.stores.borrow_mut().iter_mut() {
            cluster.stay_awake_until(end);
        }
        self.executor.sleep(2 * SHORT_HINT_WINDOW).await;
    }

    /// Wakes each cluster that has a hint to deliver, and returns whether there is one. A slow link alone can send a
    /// write to fallback nodes, and the replicas then lack it until the handoff.
    pub(crate) fn start_handoffs(&self) -> bool {
        let mut has_started = false;
        for cluster in self.stores.borrow_mut().iter_mut() {
            let engine = &cluster.engine;
            let can_deliver = |(holder, replica, _)| engine.is_up(holder) && engine.is_up(replica);
            if cluster.isolated.is_empty() && engine.hints().into_iter().any(can_deliver) {
                cluster.start_recovery(self.executor.now.get());
                has_started = true;
            }
        }
        has_started
    }

    pub(crate) fn are_stores_idle(&self) -> bool {
        self.stores
            .borrow()
            .iter()
            .all(|it| it.next_visit(self.executor.now.get()).is_none())
    }

    pub(crate) async fn wait_for_stores(&self, timeout: Millis) {
        self.executor
            .wait(timeout, &|| self.are_stores_idle())
            .await;
    }

    async fn ask_engine(
        &self,
        at: BoxServer,
        start: &dyn Fn(&mut Cluster) -> kvorum::Result<Ticket>,
    ) -> Result<Read, CallFailure> {
        let (started, now, result) = (
            start(&mut self.store_at(at).engine),
            self.executor.now.get(),
            RefCell::new(None),
        );
        match started {
            Ok(ticket) => {
                self.store_at(at).open.push(now);
                let has_ended = || {
                    result.replace(self.store_at(at).engine.poll(ticket));
                    result.borrow().is_some()
                };
                self.executor.wait(2 * REQUEST_TIMEOUT, &has_ended).await;
                let mut cluster = self.store_at(at);
                if let Some(position) = cluster.open.iter().position(|it| *it == now) {
                    cluster.open.remove(position);
                }
                cluster.stay_awake_until(self.executor.now.get() + CATCH_UP);
                cluster.await_fsync(self.executor.now.get());
            }
            Err(error) => drop(result.replace(Some(Err(error)))),
        }
        match result.take().ok_or(CallFailure::Unanswered)? {
            Err(error) if error.code() == Code::Conflict => Err(CallFailure::Rejected),
            // The engine also gives this code if a level is local to a zone that has no replica.
            Err(error)
                if error.code() == Code::InvalidArgument
                    && self.store_options(at).replication
                        >= self.subject.graph.boxes[at.index].zones().len() =>
            {
                self.check_engine(Err(error));
                Err(CallFailure::Unanswered)
            }
            result => result.map_err(|_| CallFailure::Unanswered),
        }
    }

    async fn read_value(&self, at: BoxServer, level: &str) -> Result<KeyValue, CallFailure> {
        let (keys, mut values) = (self.store_at(at).parts.keys, Vec::new());
        for key in keys {
            let read = self.read_key(at, key, level, None).await?;
            values.push(self.store_at(at).decode(&read.values));
        }
        Ok(self.store_at(at).parts.combine(&values))
    }

    async fn read_key(
        &self,
        at: BoxServer,
        key: &[u8],
        level: &str,
        table: Option<&str>,
    ) -> Result<Read, CallFailure> {
        let options = GetOptions {
            via: Some(node_id(at)),
            read: self.engine_level(at, level, true),
            table: table.map(str::to_owned),
            ..GetOptions::default()
        };
        self.ask_engine(at, &|engine| engine.start_get(key, &options))
            .await
    }

    fn engine_level(&self, at: BoxServer, name: &str, is_read: bool) -> Option<Level> {
        let Ok(ReplicaLevel::Count(count)) = self.store_options(at).parse_level(name, is_read)
        else {
            return None;
        };
        let named = Level::NAMED
            .iter()
            .find(|it| it.0.eq_ignore_ascii_case(name));
        match named.map(|it| it.1) {
            _ if self.store_at(at).engine.config().conflict == Conflict::Cas => {
                (is_read && count == 1).then_some(Level::LocalSerial)
            }
            level @ Some(Level::LocalOne | Level::LocalQuorum | Level::EachQuorum | Level::Any) => {
                level
            }
            _ => Some(Level::Count(count)),
        }
    }

    pub(crate) async fn write_store(
        &self,
        at: BoxServer,
        write: KeyWrite,
        level: &str,
        token: Option<u64>,
    ) -> Result<(), CallFailure> {
        let mut options = PutOptions {
            via: Some(node_id(at)),
            write: self.engine_level(at, level, false),
            token,
            ..PutOptions::default()
        };
        let struck = self
            .store_at(at)
            .struck_write
            .take_if(|it| it.0.write == Some(write));
        let clock = self.clock_at(at);
        let (part, write) = self.store_at(at).parts.place(write, clock, token.is_some());
        let key = self.store_at(at).parts.keys[part];
        let conflict = self.store_at(at).engine.conflict(None).unwrap_or_default();
        let is_counter = conflict == conflict_named("counter");
        let (is_atomic, mut before) = (conflict == Conflict::Cas || is_counter, 0);
        // Without an atomic operation, the application reads, modifies and writes. It also reads to resolve siblings.
        let needs_value =
            !is_atomic && matches!(write.effect, WriteEffect::Increment | WriteEffect::Take);
        let store = self.store_options(at);
        let mut earlier = self.store_at(at).contexts[part].clone();
        let seen = earlier.pop();
        if write.effect == WriteEffect::Delete
            && seen.is_some()
            && conflict == Conflict::Siblings
            && is_or_set(&self.subject, at, store)
        {
            // A removal from an OR-set names each addition that the user has seen, whether or not its replicas have it yet.
            for context in earlier {
                let options = PutOptions {
                    context: Some(context),
                    token: None,
                    ..options.clone()
                };
                self.ask_engine(at, &|engine| engine.start_delete(key, &options))
                    .await?;
            }
            options.context = seen;
        } else if write.effect == WriteEffect::Put
            && matches!(struck, Some((_, MessageFault::Late { .. })))
        {
            // The caller read its context before it sent this write, so the write supersedes nothing that came later.
        } else if needs_value || conflict == Conflict::Siblings {
            match self.read_key(at, key, &store.read_level, None).await {
                // Fallback nodes may know nothing of the key, but the application still has its last context.
                Ok(read)
                    if store.sloppy && read.values.is_empty() && !needs_value && seen.is_some() =>
                {
                    options.context = seen;
                }
                Ok(read) => {
                    let mut cluster = self.store_at(at);
                    (before, options.context) = (cluster.decode(&read.values), Some(read.context));
                    let (newest, count) = cluster.recency(before);
                    let is_repeat = self.history.borrow().stored.contains(&(at.index, write));
                    let replaces =
                        write.effect == WriteEffect::Put && !(is_repeat && token.is_some());
                    if replaces && (newest, count) > cluster.recency(write.number) {
                        cluster.recencies.insert(write.number, (newest, count + 1));
                    }
                }
                Err(failure) if needs_value => return Err(failure),
                Err(_) => options.context = seen,
            }
        }
        // Such an application keeps the idempotency keys in the value, and writes it again if it finds this one.
        let value = if needs_value && token.is_some() && write.count_in(before) > 0 {
            before
        } else {
            write.apply(before)?
        };
        options.token = token.filter(|_| !needs_value);
        let start = |engine: &mut Cluster| match write.effect {
            // Every write to a leaderless register goes through Paxos, even without a condition.
            WriteEffect::Put | WriteEffect::Delete if engine.config().conflict == Conflict::Cas => {
                let edit = match write.effect {
                    WriteEffect::Delete => Edit::Delete,
                    _ => Edit::Put(value.to_string().into()),
                };
                engine.start_cas(key, &[], edit, &options)
            }
            WriteEffect::Delete => engine.start_delete(key, &options),
            WriteEffect::Increment if is_atomic => {
                engine.start_increment(key, value as i64, &[], &options)
            }
            WriteEffect::Take if is_atomic => engine.start_cas(
                key,
                &[Condition::Absent],
                Edit::Put(value.to_string().into()),
                &options,
            ),
            _ => engine.start_put(key, value.to_string().as_bytes(), &options),
        };
        let restore = async {
            if let Some((call, MessageFault::SlowCoordinator)) = struck {
                self.set_replica_lag(&[at], Some(REPLICA_LAG));
                self.executor.sleep(2).await;
                self.set_replica_lag(&[at], None);
                self.stall(call);
            }
            None
        };
        let send = async { Some(self.ask_engine(at, &start).await) };
        let mut late = Vec::new();
        if let Some((_, MessageFault::LateReplicas(delay))) = struck {
            late = self.replicas_beyond_quorum(at, key, level);
            self.set_replica_lag(&late, Some(delay));
        }
        let results = join_all(vec![Box::pin(restore), Box::pin(send)]).await;
        self.set_replica_lag(&late, None);
        let written = results
            .into_iter()
            .flatten()
            .next()
            .expect("the write has a result")?;
        self.store_at(at).contexts[part].push(written.context);
        Ok(())
    }

    pub(crate) async fn serve_store(
        self: &Rc<Self>,
        arrow: ArrowIndex,
        at: BoxServer,
        call: FlowCall,
        message: BoxMessage,
    ) -> CallResult {
        let level = self
            .subject
            .graph
            .level_name(arrow, call.operation)
            .unwrap_or_default();
        let before = self.observe_cluster(at);
        let result = match call.write {
            _ if message == BoxMessage::Count => return self.count_in_store(arrow, at).await,
            None => self.read_value(at, level).await.map(|value| {
                let shown = self
                    .store_at(at)
                    .unrefreshed
                    .filter(|it| self.executor.now.get() < it.0);
                CallReply::with_value(
                    self.subject.is_written[at.index].then_some(shown.map_or(value, |it| it.1)),
                )
            }),
            Some(write) => self.serve_write(at, call, write, level).await,
        };
        self.record_visit((arrow, at, call), before, result);
        self.record(call, RunEvent::Stored(arrow, at, result));
        result
    }

    async fn serve_write(
        &self,
        at: BoxServer,
        call: FlowCall,
        write: KeyWrite,
        level: &str,
    ) -> CallResult {
        let (store, replaces) = (
            self.store_options(at),
            matches!(write.effect, WriteEffect::Put | WriteEffect::Delete),
        );
        let version = call.version.filter(|_| store.is_versioned);
        let fencing_token = call.fencing_token.filter(|_| store.fencing);
        if replaces
            && (version.or(fencing_token).is_some() || self.subject.has_regional_copies(at.index))
        {
            self.wait_for_turn(at).await;
        }
        let is_newer = |it: &SubmittedWrite| {
            replaces && SequenceNumber::is_before(version, it.call.version)
                || SequenceNumber::is_before(fencing_token, it.call.fencing_token)
        };
        if self.store_at(at).submitted.iter().any(is_newer) {
            return Err(CallFailure::Rejected);
        }
        let is_repeat = self.history.borrow().is_repeat(at.index, call);
        self.history.borrow_mut().applied.push((at.index, call));
        if self.note_submission(at, call) {
            self.store_at(at)
                .schedule_refresh(at, self.executor.now.get(), millis(store.refresh));
            // Adding a member to a set twice is the same as adding it once.
            let is_member = !replaces && is_or_set(&self.subject, at, store);
            let token = (call.is_idempotent || is_member).then_some(write.number);
            let position = version
                .filter(|_| !replaces)
                .map(|it| (it.number as u64 + 1) << 40);
            self.write_store(at, write, level, token.or(position))
                .await?;
        }
        self.history.borrow_mut().stored.push((at.index, write));
        Ok(CallReply {
            is_repeat,
            ..CallReply::default()
        })
    }

    async fn count_in_store(&self, arrow: ArrowIndex, at: BoxServer) -> CallResult {
        let store = self.store_options(at);
        let drawn = &self.subject.graph.arrows[arrow].options;
        let [read, write] = [
            (&drawn.read_level, &store.read_level),
            (&drawn.write_level, &store.write_level),
        ]
        .map(|(own, usual)| if own == "default" { usual } else { own });
        let options = PutOptions {
            via: Some(node_id(at)),
            write: self.engine_level(at, write, false),
            table: Some(LIMITS.to_owned()),
            ..PutOptions::default()
        };
        let key = self.store_at(at).parts.keys[0];
        let mut count = self
            .ask_engine(at, &|engine| engine.start_increment(key, 1, &[], &options))
            .await?;
        if count.values.is_empty() {
            count = self.read_key(at, key, read, Some(LIMITS)).await?;
        }
        let count = self.store_at(at).decode(&count.values);
        Ok(CallReply::with_value(Some(count)))
    }

    /// Returns what a cluster holds after the faults, or `None` if it can no longer be read.
    pub(crate) async fn final_store_value(&self, first: BoxServer) -> Option<KeyValue> {
        let store = self.subject.store(first.index)?;
        let level = if store.architecture == StoreArchitecture::Leaderless {
            "all"
        } else {
            "leader"
        };
        for at in self.subject.peers(first).cycle().take(FINAL_READS_MAX) {
            if let Ok(value) = self.read_value(at, level).await {
                return Some(value);
            }
            self.disturb(at, &|_, _| Ok(()));
            self.wait_for_stores(FOREVER).await;
        }
        None
    }
}
