//! The simulator's main loop, which runs the nodes on virtual time.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum_node::internal::FirstTimestamps;

use kvorum_node::internal::FactEvent;

use crate::base::id::RequestId;
use crate::base::limits::{PAUSED_INPUTS_MAX, TIME_SECONDS_MAX};
use crate::base::rng::Rng;
use crate::base::stop::Stop;
use crate::base::time::{Mono, format_instant};
use crate::causal::Cell;
use crate::check::{SkewRecord, Verdict};
use crate::clusters::{ClusterId, HostedCluster};
use crate::counts::FaultCounts;
use crate::drive::{request_digest, response_digest};
use crate::event_queue::{EventQueue, SimEvent};
use crate::facts::FactLog;
use crate::groups::SettleDetector;
use crate::host::Host;
use crate::hosts::Hosts;
use crate::lineage::Lineage;
use crate::machine_disk::MachineDisk;
use crate::membership::Health;
use crate::network::{Network, NetworkConfig};
use crate::node::{
    Acceptor, Answer, Node, Outbox, Request, Settings, Stats, read_acceptor, read_cell,
    read_low_water_mark, scan_acceptors, scan_cells,
};
use crate::own_parts::OwnParts;
use crate::recorder;
use crate::refill;
use crate::ring::Placement;
use crate::services::{self, ServiceHost};
use crate::trace::ReportedEvent;
use crate::trace::{EventKind, Trace, TraceKeep};
use crate::vfs::Vfs;
use crate::{Error, NodeId, Result};

/// The virtual time after which [`World::settle`] gives up. It is longer than any reasonable request timeout in a
/// simulation.
pub(crate) const SETTLE_MAX: Duration = Duration::from_secs(3_600);

/// The maximum number of notices that wait for [`World::take_notices`]. Later ones appear only in the trace.
const NOTICES_MAX: usize = 16;

/// The default memtable size of a simulated node, in bytes.
pub const MEMTABLE_BYTES_USUAL: usize = 256 << 10;

/// The failure detector that the nodes use.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DetectorKind {
    /// The SWIM protocol, implemented by [`Swim`](crate::membership::Swim).
    #[default]
    Swim,
    /// The phi accrual failure detector, implemented by [`PhiAccrual`](crate::membership::PhiAccrual).
    Phi,
    /// No failure detection; see [`Off`](crate::membership::Off).
    Off,
}

/// The configuration of a simulated cluster.
#[derive(Clone, Debug)]
pub struct WorldConfig {
    /// The initial nodes, and the mapping from keys to their replicas.
    pub placement: Arc<dyn Placement>,
    /// The settings shared by all nodes.
    pub settings: Settings,
    /// The failure detector that the nodes use.
    pub detector: DetectorKind,
    /// The interval between the failure detector's probes or heartbeats.
    pub gossip: Duration,
    /// Whether a node's failure detector accounts for its own slowness before suspecting other nodes.
    pub health: Health,
    /// The network's delay and fault settings.
    pub network: NetworkConfig,
    /// The memtable size, in bytes, at which a node flushes to an SSTable. The node's block cache has the same size.
    pub memtable_bytes: usize,
    /// The seed for all randomness in the simulation.
    pub seed: u64,
    /// A handle that lets another thread stop the simulation.
    pub stop: Stop,
    /// Custom implementations that replace built-in node components.
    pub parts: Option<Arc<dyn OwnParts>>,
}

fn one_line_note(text: &str) -> EventKind {
    let text = text.replace(char::is_control, "\u{fffd}");
    EventKind::Note { text }
}

/// The result of a completed client request.
#[derive(Clone, Debug)]
pub struct EndedRequest {
    /// The virtual time at which the request completed.
    pub at: Mono,
    /// The response or the error that the client received.
    pub result: Result<Answer>,
}

#[derive(Debug)]
pub(crate) struct OutstandingRequest {
    pub(crate) node: NodeId,
    pub(crate) writes: bool,
    render: fn(&Answer) -> String,
}

/// A deterministic simulation of a cluster, including its network and disks. A migration adds a second cluster to it.
#[derive(Debug)]
pub struct World {
    pub(crate) clusters: Vec<HostedCluster>,
    /// The cluster that has the default table. Methods that name no node or key describe this one.
    pub(crate) serving: ClusterId,
    stop: Stop,
    pub(crate) now: Mono,
    /// The number of calls to [`World::step`] so far.
    steps: u64,
    pub(crate) hosts: Hosts,
    pub(crate) network: Network,
    pub(crate) event_queue: EventQueue,
    pub(crate) message_next: u64,
    pub(crate) request_next: u64,
    pub(crate) first_timestamps: FirstTimestamps,
    pub(crate) outstanding: BTreeMap<RequestId, OutstandingRequest>,
    pub(crate) services: ServiceHost,
    pub(crate) ended: Vec<(RequestId, EndedRequest)>,
    /// The number of in-flight request messages plus the number of writes that are not yet durable. [`World::settle`]
    /// waits for this to reach zero.
    pub(crate) unsettled: usize,
    pub(crate) trace: Trace,
    /// Present once a key is watched.
    pub(crate) facts: Option<Box<FactLog>>,
    pub(crate) counts: FaultCounts,
    /// The random number generator for fault details, such as which bit flips.
    pub(crate) faults_rng: Rng,
    /// A buffer for node outputs. It is empty between inputs and is kept to reuse its allocation.
    pub(crate) out: Outbox,
    pub(crate) lineage: Lineage,
    notices: Vec<String>,
    /// The clock skew that nodes have experienced since it was last moved to the history.
    pub(crate) skew: SkewRecord,
}

impl World {
    /// Creates a simulation at time zero, with every node up and every disk empty.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the network settings are invalid, or any error from opening an empty disk.
    pub fn new(config: WorldConfig) -> Result<Self> {
        Self::on_disks(config, BTreeMap::new())
    }

    /// Like [`new`](Self::new), but runs some nodes on caller-provided disks, which may hold data from an earlier
    /// simulation. Killing such a node acts like a process crash rather than a power failure.
    ///
    /// # Errors
    /// Returns the same errors as [`new`](Self::new), or any error from opening a provided disk.
    pub fn on_disks(
        config: WorldConfig,
        mut disks: BTreeMap<NodeId, Arc<dyn Vfs>>,
    ) -> Result<Self> {
        config.network.check()?;
        let mut rng = Rng::from_seed(config.seed);
        let mut network = Network::new(config.network, rng.fork());
        let leaders = *config.settings.tables.leaders();
        network.regions = leaders.regions;
        let nodes: Vec<NodeId> = config
            .placement
            .members()
            .iter()
            .map(|member| member.node)
            .collect();
        let hosts = nodes
            .iter()
            .map(|node| {
                let disk = disks
                    .remove(node)
                    .map_or_else(MachineDisk::in_memory, MachineDisk::from_disk);
                Host::new(*node, ClusterId::FIRST, rng.fork(), disk, &config)
            })
            .collect();
        let mut world = Self {
            lineage: Lineage::default(),
            notices: Vec::new(),
            skew: SkewRecord::default(),
            stop: config.stop.clone(),
            clusters: vec![HostedCluster::new(config, 0)],
            serving: ClusterId::FIRST,
            now: Mono(0),
            steps: 0,
            hosts: Hosts::new(hosts),
            network,
            event_queue: EventQueue::default(),
            message_next: 0,
            request_next: 0,
            first_timestamps: FirstTimestamps::default(),
            outstanding: BTreeMap::new(),
            ended: Vec::new(),
            services: ServiceHost::new(&leaders),
            unsettled: 0,
            facts: None,
            trace: Trace::new(nodes.clone()),
            counts: FaultCounts::default(),
            faults_rng: rng.fork(),
            out: Outbox::default(),
        };
        for node in nodes {
            let opened = world.recover_replica(node)?;
            world.boot_node(node, opened)?;
        }
        crate::routing::schedule_region_check(&mut world);
        Ok(world)
    }

    /// Returns the current virtual time.
    #[must_use]
    pub fn now(&self) -> Mono {
        self.now
    }

    /// Returns the first cluster's nodes, including those that are down. Also see [`World::all_nodes`].
    #[must_use]
    pub fn nodes(&self) -> Vec<NodeId> {
        self.nodes_of(ClusterId::FIRST)
    }

    /// Returns whether `node` is up.
    #[must_use]
    pub fn is_up(&self, node: NodeId) -> bool {
        self.hosts
            .get(node)
            .is_some_and(|host| host.process.is_some())
    }

    /// Returns the number of storage operations that a node has run across all its incarnations, which measures its
    /// load.
    #[must_use]
    pub fn storage_operation_count(&self, node: NodeId) -> u64 {
        self.hosts.get(node).map_or(0, |host| host.operations)
    }

    /// Returns how many times each kind of fault has taken effect so far.
    #[must_use]
    pub fn faults(&self) -> &FaultCounts {
        &self.counts
    }

    /// Returns the number of scheduled events, plus the messages on held links and the inputs queued for paused nodes.
    #[must_use]
    pub fn pending(&self) -> usize {
        let waiting: usize = self.hosts.iter().map(|host| host.waiting.len()).sum();
        self.event_queue.len() + self.network.holds.held_message_count() + waiting
    }

    /// Sets whether the trace stores its events from now on.
    pub fn keep_trace(&mut self, keep: TraceKeep) {
        self.trace.set_keep(keep);
    }

    /// Returns the trace of the run so far.
    #[must_use]
    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// The custom components, if there are any.
    pub(crate) fn custom_parts(&self) -> Option<&dyn OwnParts> {
        self.cluster(ClusterId::FIRST).config.parts.as_deref()
    }

    /// Ends the simulation and returns its trace.
    #[must_use]
    pub fn into_trace(self) -> Trace {
        self.trace
    }

    /// Adds a note to the trace. Control characters are replaced, so that a line break can't make the note look like
    /// another event.
    pub fn note(&mut self, text: &str) {
        self.trace.push(self.now, one_line_note(text));
    }

    /// Adds a service's event to the trace as a note, and to the recording as data.
    pub(crate) fn report(&mut self, event: &dyn ReportedEvent) {
        self.trace.attach_to_next_note(event);
        self.note(&event.to_string());
    }

    /// Like [`add_notice`](Self::add_notice), for a service's event.
    pub(crate) fn report_notice(&mut self, event: &dyn ReportedEvent) {
        self.trace.attach_to_next_note(event);
        self.add_notice(&event.to_string());
    }

    /// Like [`note`](Self::note), for text that only describes the run and so must not change its hash.
    pub(crate) fn add_unhashed_note(&mut self, text: &str) {
        self.trace.push_unhashed(self.now, one_line_note(text));
    }

    /// Reports that the cluster has defended itself against a fault, which the results of requests wouldn't show.
    pub(crate) fn add_notice(&mut self, text: &str) {
        self.add_unhashed_note(text);
        if self.notices.len() < NOTICES_MAX {
            self.notices
                .push(format!("At {}, {text}.", format_instant(self.now)));
        }
    }

    /// Reports a setting or option that has no effect. It doesn't appear in the trace.
    pub(crate) fn warn(&mut self, text: &str) {
        let notice = format!("{text}.");
        if self.notices.len() < NOTICES_MAX && !self.notices.contains(&notice) {
            self.notices.push(notice);
        }
    }

    /// Removes and returns the first 16 notices since the last call. A notice says that a node has ignored a wrong clock
    /// or found damage in its store, that a region has failed over, or that a setting has no effect. Notices don't affect
    /// the trace's hash.
    pub fn take_notices(&mut self) -> Vec<String> {
        core::mem::take(&mut self.notices)
    }

    /// Submits a client request to a node. A paused node receives it when it resumes. `text` and `render` format the
    /// request and its response for the trace, and are called only if the trace stores them.
    ///
    /// # Errors
    /// Returns [`Error::Unavailable`] if the node is down, [`Error::Closed`] if the simulation was stopped,
    /// [`Error::InvalidArgument`] if virtual time has run out, or [`Error::Overloaded`] if a paused node's queue is
    /// full. The request is not submitted in these cases.
    pub fn submit(
        &mut self,
        node: NodeId,
        mut request: Request,
        text: fn(&Request) -> String,
        render: fn(&Answer) -> String,
    ) -> Result<RequestId> {
        self.check_not_stopped()?;
        self.check_time_limit(self.now.after(request.timeout))?;
        self.check_accepts_requests(node)?;
        let id = RequestId(self.request_next);
        self.request_next += 1;
        let outstanding = OutstandingRequest {
            node,
            writes: request.kind.writes(),
            render,
        };
        self.outstanding.insert(id, outstanding);
        if recorder::is_drawn(self, node) {
            recorder::record_request(self, id, &request);
        }
        if let Some(log) = self.fact_log() {
            log.note_request(node, id, &request);
        }
        let text = match self.trace.will_keep_next_event() {
            true => text(&request),
            false => String::new(),
        };
        self.trace.push(
            self.now,
            EventKind::Call {
                request: id,
                node,
                digest: request_digest(&request),
                text,
            },
        );
        self.first_timestamps.mark_retry(&mut request);
        self.process_event(SimEvent::Request {
            node,
            request: id,
            body: request,
        });
        Ok(id)
    }

    pub(crate) fn check_accepts_requests(&self, node: NodeId) -> Result<()> {
        let host = self.find_host(node)?;
        if host.process.is_none() {
            return Err(Error::Unavailable {
                detail: format!("{node} is down; ask another node"),
            });
        }
        if host.waiting.len() >= PAUSED_INPUTS_MAX {
            return Err(Error::Overloaded {
                detail: format!("{node} is paused, and {PAUSED_INPUTS_MAX} inputs wait for it"),
            });
        }
        Ok(())
    }

    /// Removes and returns the requests that completed since the last call.
    pub fn take_ended(&mut self) -> Vec<(RequestId, EndedRequest)> {
        core::mem::take(&mut self.ended)
    }

    /// Advances virtual time to the next event and processes it. Returns false if no event is scheduled.
    ///
    /// # Errors
    /// Returns the same errors as [`World::check_not_stopped`], without processing an event.
    pub fn step(&mut self) -> Result<bool> {
        self.steps += 1;
        self.stop.check_at(self.steps)?;
        let Some((at, due)) = self.event_queue.pop() else {
            return Ok(false);
        };
        assert!(at >= self.now, "simulated time must not move backward");
        self.now = at;
        self.process_event(due);
        Ok(true)
    }

    /// Returns the time of the next scheduled event, if any.
    pub(crate) fn next_event_time(&mut self) -> Option<Mono> {
        self.event_queue.next_event_time()
    }

    pub(crate) fn is_settled(&self) -> bool {
        self.unsettled == 0 && !self.has_open_requests()
    }

    pub(crate) fn has_open_requests(&self) -> bool {
        self.outstanding
            .keys()
            .any(|id| !self.services.is_data_service_request(*id))
            || self.services.waiting_users > 0
    }

    /// Returns an error if `until` is beyond the maximum virtual time of a run.
    pub(crate) fn check_time_limit(&self, until: Mono) -> Result<()> {
        if until <= Mono(0).after(Duration::from_secs(TIME_SECONDS_MAX)) {
            return Ok(());
        }
        Err(Error::invalid(
            "a run ends after 100 years of virtual time; start a new cluster",
        ))
    }

    /// Checks that the simulation has not been stopped.
    ///
    /// # Errors
    /// Returns [`Error::Closed`] if it was stopped. If the run was aborted by an error, returns that error once, as
    /// [`Stop::check`] does.
    pub fn check_not_stopped(&self) -> Result<()> {
        self.stop.check()
    }

    /// Processes all events up to and including time `until`, and then advances the clock to `until`.
    ///
    /// # Errors
    /// Returns [`Error::Closed`] if the simulation is stopped in the meantime. Returns [`Error::InvalidArgument`],
    /// without processing any event, if `until` exceeds [`TIME_SECONDS_MAX`].
    pub fn run_until(&mut self, until: Mono) -> Result<()> {
        self.check_time_limit(until)?;
        while self
            .event_queue
            .next_event_time()
            .is_some_and(|at| at <= until)
        {
            self.step()?;
        }
        self.now = self.now.max(until);
        Ok(())
    }

    /// Runs until no request is outstanding, no request message is in flight, and every write is durable. Messages on
    /// held links are not awaited, because only the caller can release them. Messages queued for a paused node are
    /// awaited, because the pause will end.
    ///
    /// In the leader-based modes, this also waits until every partition has a leader, lost replicas are replaced and
    /// every replica that its leader can reach has applied the whole log. If faults prevent that, it returns after 10
    /// election timeouts without progress, or after 200 in all.
    ///
    /// # Errors
    /// Returns [`Error::Overloaded`] if the cluster doesn't settle within an hour of virtual time, or [`Error::Closed`]
    /// if the simulation is stopped in the meantime.
    pub fn settle(&mut self) -> Result<()> {
        if self.leader_settings().mode.has_leaders() {
            let mut settling = SettleDetector::new(self);
            while let Some(until) = settling.next_deadline(self)? {
                self.run_until(until)?;
            }
            return Ok(());
        }
        let until = self.now.after(SETTLE_MAX);
        while !self.is_settled() {
            if self.now > until || !self.step()? {
                return Err(not_settled_error());
            }
        }
        Ok(())
    }

    /// Returns the first violation of Raft's safety properties in this run. The other modes never report one.
    ///
    /// # Errors
    /// Returns a violation that names the property, the partition, the nodes and the time.
    pub fn raft_safety(&self) -> Verdict {
        self.clusters.iter().try_for_each(|it| it.raft.verdict())
    }

    pub(crate) fn lineage(&self) -> &Lineage {
        &self.lineage
    }

    /// Returns all cells on a node's disk in key order, whether the node is up or down.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist or the cluster isn't leaderless, or
    /// [`Error::Corruption`] if its disk can't be read.
    pub fn cells(&self, node: NodeId) -> Result<Vec<(bytes::Bytes, Cell)>> {
        self.require_leaderless_mode("reading version vectors")?;
        let host = self.find_host(node)?;
        Ok(match &host.process {
            Some(process) => process.replica.cells()?,
            None => scan_cells(&host.open_store_copy()?)?,
        })
    }

    /// Returns the cell that a node's disk holds for `key`.
    ///
    /// # Errors
    /// Returns the same errors as [`World::cells`].
    pub fn cell(&self, node: NodeId, key: &[u8]) -> Result<Cell> {
        self.require_leaderless_mode("reading version vectors")?;
        let host = self.find_host(node)?;
        match &host.process {
            Some(process) => process.replica.cell(key),
            None => read_cell(&host.open_store_copy()?, key),
        }
    }

    /// Returns a node's Paxos acceptor state for every register, in key order.
    ///
    /// # Errors
    /// Returns the same errors as [`World::cells`].
    pub fn acceptors(&self, node: NodeId) -> Result<Vec<(bytes::Bytes, Acceptor)>> {
        self.require_leaderless_mode("reading Paxos state")?;
        let host = self.find_host(node)?;
        match &host.process {
            Some(process) => scan_acceptors(process.replica.store()),
            None => scan_acceptors(&host.open_store_copy()?),
        }
    }

    /// Returns a node's Paxos acceptor state for the register `key`.
    ///
    /// # Errors
    /// Returns the same errors as [`World::cells`].
    pub fn acceptor(&self, node: NodeId, key: &[u8]) -> Result<Acceptor> {
        self.require_leaderless_mode("reading Paxos state")?;
        let host = self.find_host(node)?;
        match &host.process {
            Some(process) => read_acceptor(
                process.replica.store(),
                key,
                read_low_water_mark(process.replica.store())?,
            ),
            None => {
                let store = host.open_store_copy()?;
                read_acceptor(&store, key, read_low_water_mark(&store)?)
            }
        }
    }

    /// Returns a running node for inspection, or `None` if it is down or doesn't exist.
    #[must_use]
    pub fn node(&self, node: NodeId) -> Option<&Node> {
        Some(&self.hosts.get(node)?.process.as_ref()?.node)
    }

    /// Returns a node's statistics, summed over all its incarnations.
    #[must_use]
    pub fn stats(&self, node: NodeId) -> Stats {
        let Some(host) = self.hosts.get(node) else {
            return Stats::default();
        };
        let mut stats = host.past.clone();
        if let Some(process) = &host.process {
            stats.add(&process.node.stats());
        }
        stats
    }

    /// Returns the number of messages sent so far.
    #[must_use]
    pub fn messages(&self) -> u64 {
        self.message_next
    }

    /// Returns the replica set and the root hash of each of a node's Merkle trees.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist or the cluster isn't leaderless, or
    /// [`Error::Unavailable`] if the node is down.
    pub fn tree_roots(&self, node: NodeId) -> Result<Vec<(Vec<NodeId>, u64)>> {
        self.require_leaderless_mode("reading Merkle trees")?;
        let process = self
            .find_host(node)?
            .process
            .as_ref()
            .ok_or_else(|| Error::Unavailable {
                detail: format!("{node} is down, so its Merkle trees are unavailable"),
            })?;
        let roots = process.replica.merkle_trees().roots();
        Ok(roots
            .into_iter()
            .map(|(group, root)| (group.nodes().to_vec(), root))
            .collect())
    }

    pub(crate) fn find_host(&self, node: NodeId) -> Result<&Host> {
        self.hosts
            .get(node)
            .ok_or_else(|| unknown_node_error(node, self))
    }

    pub(crate) fn host_mut(&mut self, node: NodeId) -> Result<&mut Host> {
        self.find_host(node)?;
        self.hosts.get_mut(node).ok_or(Error::Closed)
    }

    pub(crate) fn finish_request(&mut self, id: RequestId, mut result: Result<Answer>) {
        if let Err(error) = &mut result {
            refill::add_damage_to_error(self, error);
        }
        // A request that already failed because its node crashed must not complete a second time.
        if let Some(request) = self.outstanding.remove(&id) {
            let text = match &result {
                _ if !self.trace.will_keep_next_event() => String::new(),
                Ok(answer) => (request.render)(answer),
                Err(error) => format!("error {}", error.code().name()),
            };
            if recorder::is_drawn(self, request.node) {
                recorder::record_response(self, request.writes, &result);
            }
            let what = EventKind::Answer {
                request: id,
                node: request.node,
                digest: response_digest(&result),
                text,
            };
            self.trace.push(self.now, what);
            if let Some(log) = self.fact_log() {
                let result = result
                    .as_ref()
                    .map(|it| it.values.clone())
                    .map_err(Error::code);
                log.note_request_event(request.node, id, || FactEvent::Answered(result));
            }
            if let Some(result) = services::route_result_to_service(self, id, result) {
                let at = self.now;
                self.ended.push((id, EndedRequest { at, result }));
            }
        }
    }
}

pub(crate) fn not_settled_error() -> Error {
    Error::Overloaded {
        detail: format!("not settled after {SETTLE_MAX:?}"),
    }
}

fn unknown_node_error(node: NodeId, world: &World) -> Error {
    let ranges = world.cluster_ids().into_iter().filter_map(|id| {
        let nodes = world.nodes_of(id);
        Some(format!("{} to {}", nodes.first()?, nodes.last()?))
    });
    let ranges = ranges.collect::<Vec<_>>().join(" and ");
    Error::invalid(format!("there is no {node}: the nodes are {ranges}"))
}
