//! The `Cluster` type: creating a simulated cluster, adding tables and advancing virtual time.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::cache::CacheHandle;
use super::data_services::ServicesHandle;
use super::journal::Journal;
use super::planned::{self, ScheduledActions};
use super::policy::Conflict;
use super::regions::RegionsHandle;
use super::routing::{BalancerHandle, ClientsHandle, MetadataHandle};
use super::sessions::Sessions;
use super::settings::ClusterConfig;
use super::tickets::Tickets;
use crate::base::limits::RUN_SECONDS_MAX;
use crate::base::stop::Stop;
use crate::base::time::{ExactMicros, Mono};
use crate::check::History;
use crate::node::{AdminCommand, RegionId, TableId, Tables};
use crate::ring::Placement;
use crate::sim::{OwnParts, World, WorldConfig};
use crate::trace::{Trace, TraceKeep};
use crate::vfs::Vfs;
use crate::{Error, NodeId, Result};

/// The settings, journal and trace of a cluster that has shut down.
#[derive(Clone, Debug)]
pub struct EndedRun {
    /// The settings that the cluster was created with.
    pub config: ClusterConfig,
    /// The requests and commands that the cluster received.
    pub journal: Journal,
    /// The events that occurred during the run.
    pub trace: Trace,
}

/// A simulated cluster that you can send requests to, inject faults into and inspect.
///
/// ```
/// use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
///
/// let mut cluster = Cluster::simulated(ClusterConfig { seed: 7, ..ClusterConfig::default() })?;
/// let seen = cluster.put(b"cart", b"milk", &PutOptions::default())?;
/// cluster.put(b"cart", b"eggs", &PutOptions { context: Some(seen), ..PutOptions::default() })?;
/// assert_eq!(cluster.get(b"cart", &GetOptions::default())?.values, [b"eggs".as_slice()]);
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Debug)]
pub struct Cluster {
    pub(super) config: ClusterConfig,
    pub(super) placement: Arc<dyn Placement>,
    pub(super) tables: Arc<Tables>,
    /// Each table's conflict resolution strategy, indexed by table ID.
    pub(super) conflicts: Vec<Conflict>,
    pub(super) world: World,
    pub(super) history: History,
    pub(super) sessions: Sessions,
    /// The nodes that lost their disk, each with the time of its most recent loss.
    pub(super) lost: BTreeMap<NodeId, Mono>,
    /// The nodes whose disk lied about fsync or flipped a bit.
    pub(super) spoiled: BTreeSet<NodeId>,
    /// The tables that a client has scanned. The history doesn't record what a scan returned.
    pub(super) scanned: BTreeSet<TableId>,
    pub(super) tickets: Tickets,
    pub(super) journal: Journal,
    pub(super) planned: ScheduledActions,
    /// The region that was last killed, wiped or isolated, and when.
    pub(super) region_failure: Option<(RegionId, Mono)>,
}

impl Cluster {
    /// Starts recording this cluster's requests and commands in the journal.
    pub fn keep_journal(&mut self) {
        self.journal.enable();
    }

    /// Returns the journal of requests and commands received since recording was turned on.
    #[must_use]
    pub fn journal(&self) -> &Journal {
        &self.journal
    }

    #[doc(hidden)]
    pub fn journal_mut(&mut self) -> &mut Journal {
        &mut self.journal
    }

    /// Runs `work` and records it in the journal as the single script line `line`, instead of call by call.
    pub fn record_as_line<T>(
        &mut self,
        line: impl FnOnce() -> String,
        work: impl FnOnce(&mut Self) -> T,
    ) -> T {
        self.journal.begin_line(line);
        let done = work(self);
        self.journal.end_line();
        done
    }

    /// Creates a cluster of simulated nodes with virtual time, a seeded network and in-memory disks. In the
    /// leader-based modes, time advances until every node knows the first leaders.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] for invalid settings, such as a replication factor above the number of nodes.
    pub fn simulated(config: ClusterConfig) -> Result<Self> {
        Self::stoppable(config, Stop::default())
    }

    /// Like [`Cluster::simulated`], but stores each node's data on the given disk, so that a later cluster can reopen
    /// it. A node without an entry in `disks` gets an in-memory disk.
    ///
    /// # Errors
    /// Same as [`Cluster::simulated`]. Also fails if a disk can't be opened.
    pub fn on_disks(config: ClusterConfig, disks: BTreeMap<NodeId, Arc<dyn Vfs>>) -> Result<Self> {
        let world = config.to_world_config()?;
        let (placement, tables) = placement_and_tables(&world);
        Self::from_world(config, placement, tables, World::on_disks(world, disks)?)
    }

    /// Like [`Cluster::simulated`], but takes a `stop` handle that can shut the cluster down while it runs.
    ///
    /// # Errors
    /// Same as [`Cluster::simulated`].
    pub fn stoppable(config: ClusterConfig, stop: Stop) -> Result<Self> {
        Self::with_parts(config, None, stop)
    }

    /// Like [`Cluster::stoppable`], but replaces some built-in node components with the custom ones in `own`.
    ///
    /// # Errors
    /// Same as [`Cluster::simulated`]. Also rejects a component that the cluster's mode would never call.
    pub fn with_parts(
        config: ClusterConfig,
        own: Option<Arc<dyn OwnParts>>,
        stop: Stop,
    ) -> Result<Self> {
        let mut world = WorldConfig {
            stop,
            ..config.to_world_config()?
        };
        if let Some(own) = &own {
            super::unused_parts::reject_unused_custom_parts(&**own, &config, &world)?;
        }
        let founding = world.placement.members();
        if let Some(placement) = own
            .as_ref()
            .and_then(|own| own.placement(NodeId(0), founding))
        {
            world.placement = placement;
        }
        if let Some(causality) = own.as_ref().and_then(|own| own.causality()) {
            let tables = Tables::clone(&world.settings.tables);
            world.settings.tables = Arc::new(tables.with_causality(causality));
        }
        if let Some(merge) = own.as_ref().and_then(|own| own.merge_values()) {
            let tables = Tables::clone(&world.settings.tables);
            world.settings.tables = Arc::new(tables.with_value_merger(merge));
        }
        let idle = (own.as_deref())
            .map(|own| super::idle_settings::describe_idle_components(own, &config));
        world.parts = own;
        let (placement, tables) = placement_and_tables(&world);
        let mut cluster = Self::from_world(config, placement, tables, World::new(world)?)?;
        if let Some(idle) = idle {
            cluster.journal.record_custom_parts();
            for note in idle {
                cluster.world.warn(&note);
            }
        }
        Ok(cluster)
    }

    fn from_world(
        config: ClusterConfig,
        placement: Arc<dyn Placement>,
        tables: Arc<Tables>,
        world: World,
    ) -> Result<Self> {
        let mut cluster = Self {
            conflicts: vec![config.default_conflict_policy()],
            history: History::for_mode(config.leaders.mode),
            config,
            placement,
            tables,
            world,
            sessions: Sessions::default(),
            lost: BTreeMap::new(),
            spoiled: BTreeSet::new(),
            scanned: BTreeSet::new(),
            tickets: Tickets::default(),
            journal: Journal::default(),
            planned: ScheduledActions::default(),
            region_failure: None,
        };
        for note in super::idle_settings::describe_ineffective_settings(&cluster.config) {
            cluster.world.warn(&note);
        }
        cluster.await_first_leaders()?;
        Ok(cluster)
    }

    /// Shuts the cluster down and returns its settings, journal and trace.
    #[must_use]
    pub fn into_run(self) -> EndedRun {
        EndedRun {
            config: self.config,
            journal: self.journal,
            trace: self.world.into_trace(),
        }
    }

    /// Returns a handle with which to put a cache in front of this cluster and read through it.
    pub fn cache(&mut self) -> CacheHandle<'_> {
        CacheHandle(self)
    }

    /// Returns a handle with which to put a load balancer in front of this cluster.
    pub fn balancer(&mut self) -> BalancerHandle<'_> {
        BalancerHandle(self)
    }

    /// Returns a handle with which to give the clients a partition map from a metadata service.
    pub fn metadata(&mut self) -> MetadataHandle<'_> {
        MetadataHandle(self)
    }

    /// Returns a handle with which to set the clients' timeouts, retries and hedged reads.
    pub fn clients(&mut self) -> ClientsHandle<'_> {
        ClientsHandle(self)
    }

    /// Returns a handle with which to choose the clients' region, fail a region and measure the damage.
    pub fn regions(&mut self) -> RegionsHandle<'_> {
        RegionsHandle(self)
    }

    /// Returns a handle for transactions, the change stream, indexes, large values and migrations, in Raft mode.
    pub fn services(&mut self) -> ServicesHandle<'_> {
        ServicesHandle(self)
    }

    /// Returns the cluster's settings.
    #[must_use]
    pub fn config(&self) -> &ClusterConfig {
        &self.config
    }

    /// Adds a table on all nodes at once. `replication` and `ttl` default to the cluster's settings. In the leader-based
    /// modes, every table holds registers and has the cluster's replication factor, so `conflict` must be
    /// [`Conflict::Cas`] or the default.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the name is taken or a setting is invalid, and [`Error::Overloaded`] if
    /// there are too many tables.
    pub fn add_table(
        &mut self,
        name: &str,
        conflict: Conflict,
        replication: Option<usize>,
        ttl: Option<Duration>,
    ) -> Result<()> {
        let replication = replication.unwrap_or(self.config.replication);
        if replication != self.config.replication {
            self.world
                .require_leaderless_mode("a table's own replication=")?;
        }
        if ![Conflict::Cas, Conflict::default()].contains(&conflict) {
            self.world.require_leaderless_mode("conflict=")?;
        }
        let has_leaders = self.mode().has_leaders();
        let conflict = if has_leaders { Conflict::Cas } else { conflict };
        let nodes = self.config.nodes as usize;
        super::validation::check_within_replication(
            "replication",
            replication,
            nodes,
            "number of nodes",
        )?;
        super::validation::check_ttl(ttl)?;
        super::switches::check_switches(&self.config, conflict)?;
        let mut tables = (*self.tables).clone();
        tables.add(conflict.to_table(name, replication, ttl.or(self.config.ttl)))?;
        self.tables = Arc::new(tables);
        self.conflicts.push(conflict);
        self.world.set_tables(&self.tables);
        let own = (!has_leaders).then_some((conflict, replication));
        self.journal
            .record_line(|| format_table_line(name, own, ttl));
        Ok(())
    }

    /// Returns the table names in creation order. The default table has no name and isn't listed.
    #[must_use]
    pub fn tables(&self) -> Vec<&str> {
        self.tables.names().skip(1).collect()
    }

    /// Returns the ID of the named table, or of the default table if `name` is `None`.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if no table has that name.
    pub fn table(&self, name: Option<&str>) -> Result<TableId> {
        let Some(name) = name else {
            return Ok(0);
        };
        self.tables.id(name).filter(|id| *id > 0).ok_or_else(|| {
            let names = self.tables().join(", ");
            Error::invalid(match names.is_empty() {
                true => format!("there is no table '{name}': create it first with 'table'"),
                false => format!("there is no table '{name}': the tables are {names}"),
            })
        })
    }

    /// Runs the simulation for `span` of virtual time.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `span` exceeds [`RUN_SECONDS_MAX`] or the clock would pass
    /// [`TIME_SECONDS_MAX`](crate::base::limits::TIME_SECONDS_MAX). Returns [`Error::Closed`] if the cluster is stopped
    /// during the call.
    pub fn run_for(&mut self, span: Duration) -> Result<()> {
        Self::check_run_duration(span)?;
        let from = self.now();
        let ran = planned::run_until(self, from.after(span));
        // Record the elapsed time before checking for errors, because an interrupted run has still advanced the clock.
        self.journal.record_run(self.now().since(from));
        ran?;
        self.record_finished_requests();
        Ok(())
    }

    /// Rejects a duration that is too long for a single `run_for` call.
    #[doc(hidden)]
    pub fn check_run_duration(span: Duration) -> Result<()> {
        if span > Duration::from_secs(RUN_SECONDS_MAX) {
            return Err(Error::invalid(format!(
                "run: at most {RUN_SECONDS_MAX}s at a time"
            )));
        }
        Ok(())
    }

    /// Runs the simulation until every request has finished and none of their messages are in flight. In the
    /// leader-based modes, this also waits for elections and for the replicas to catch up; see [`World::settle`].
    ///
    /// # Errors
    /// Returns [`Error::Overloaded`] if the cluster doesn't settle.
    pub fn settle(&mut self) -> Result<()> {
        self.journal.record_line(|| "settle".to_owned());
        planned::run_until_idle(self)?;
        self.record_finished_requests();
        Ok(())
    }

    /// Starts anti-entropy repair between `node` and each of its peers. With `None`, every node that is up does so.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) if the node doesn't exist or is down, or if the
    /// cluster isn't leaderless. Returns [`Error::Unavailable`] if every peer is down or cut off, so nothing is repaired.
    pub fn repair(&mut self, node: Option<NodeId>) -> Result<()> {
        self.world.require_leaderless_mode("repair")?;
        self.journal
            .record_line(|| format_node_command("repair", node));
        self.send_admin_command(node, &AdminCommand::Repair)?;
        let members = self.topology().current_and_joining_members();
        let members = Vec::from_iter(members.map(|member| member.node));
        let reaches_a_peer = |from: NodeId| {
            let links = &self.world.network.reach;
            let is_open = |from, to| self.is_up(to) && links.blocking_fault(from, to).is_none();
            members
                .iter()
                .any(|&to| to != from && is_open(from, to) && is_open(to, from))
        };
        let (subject, is_reached) = match node {
            Some(node) => (format!("{node} can't reach any peer"), reaches_a_peer(node)),
            None => (
                "no node can reach a peer".to_owned(),
                members.iter().copied().any(reaches_a_peer),
            ),
        };
        match is_reached || members.len() < 2 {
            true => Ok(()),
            false => Err(Error::Unavailable {
                detail: format!(
                    "{subject}, so nothing is repaired; heal the network or restart a peer first"
                ),
            }),
        }
    }

    /// Starts a tombstone purge on `node`, or on every node that is up if `node` is `None`.
    ///
    /// # Errors
    /// Returns [`InvalidArgument`](crate::Error::InvalidArgument) for the same reasons as [`Cluster::repair`].
    pub fn purge(&mut self, node: Option<NodeId>) -> Result<()> {
        self.world.require_leaderless_mode("purge")?;
        self.journal
            .record_line(|| format_node_command("purge", node));
        self.send_admin_command(node, &AdminCommand::Purge)
    }

    fn send_admin_command(&mut self, node: Option<NodeId>, command: &AdminCommand) -> Result<()> {
        let nodes = match node {
            Some(node) => vec![node],
            None => self
                .nodes()
                .into_iter()
                .filter(|node| self.is_up(*node))
                .collect(),
        };
        nodes
            .into_iter()
            .try_for_each(|node| self.world.command(node, command.clone()))
    }

    /// Returns the latency of the most recently awaited request, or `None` if no request has been awaited yet.
    /// A request that was rejected before it was sent has a latency of zero.
    #[must_use]
    pub fn took(&self) -> Option<Duration> {
        self.tickets.took
    }

    /// Returns the current virtual time.
    #[must_use]
    pub fn now(&self) -> Mono {
        self.world.now()
    }

    /// Returns the IDs of all nodes, including those that are down. The nodes of a migration's new cluster aren't
    /// among them; see [`World::all_nodes`] and [`World::serving_nodes`].
    #[must_use]
    pub fn nodes(&self) -> Vec<NodeId> {
        self.world.nodes()
    }

    /// Picks the node that receives a request: `via` if it is given, and otherwise the first member that is up.
    pub(super) fn pick_coordinator(&self, via: Option<NodeId>) -> Result<NodeId> {
        match via {
            Some(node) => self.world.find_host(node).map(|_| node),
            None => self
                .world
                .serving_nodes()
                .into_iter()
                .find(|node| self.world.is_up(*node) && self.topology().has(*node))
                .ok_or_else(|| Error::Unavailable {
                    detail: "every node is down; restart one".to_owned(),
                }),
        }
    }

    /// Returns whether the node is running.
    #[must_use]
    pub fn is_up(&self, node: NodeId) -> bool {
        self.world.is_up(node)
    }

    /// Returns the history of client requests and their responses.
    #[must_use]
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the trace of simulation events.
    #[must_use]
    pub fn trace(&self) -> &Trace {
        self.world.trace()
    }

    /// Sets whether the trace stores future events or only updates its hash.
    pub fn keep_trace(&mut self, keep: TraceKeep) {
        self.world.keep_trace(keep);
    }

    /// Returns the hash of the trace. Identical runs have the same hash on every machine and in every language binding.
    #[must_use]
    pub fn trace_hash(&self) -> String {
        self.trace().hash()
    }

    /// Puts a remark into the trace, for the reader of its picture. It doesn't change the trace hash.
    pub fn note(&mut self, text: &str) {
        self.world.add_unhashed_note(text);
    }

    #[doc(hidden)]
    pub fn world_mut(&mut self) -> &mut World {
        &mut self.world
    }

    /// Returns the underlying simulator, for inspection.
    #[must_use]
    pub fn world(&self) -> &World {
        &self.world
    }
}

/// Formats a script command that targets one node, or all nodes if `node` is `None`.
fn format_node_command(verb: &str, node: Option<NodeId>) -> String {
    node.map_or_else(|| verb.to_owned(), |node| format!("{verb} {node}"))
}

/// Formats the script line that creates a table. Only a leaderless table has its `own` conflict policy and replication
/// factor.
fn format_table_line(name: &str, own: Option<(Conflict, usize)>, ttl: Option<Duration>) -> String {
    let own = own.map_or_else(String::new, |(conflict, replication)| {
        let named = Conflict::NAMED.iter().find(|(_, known)| *known == conflict);
        let conflict = named.map_or("", |(name, _)| name);
        format!(" conflict={conflict} replication={replication}")
    });
    let ttl = ttl.map_or_else(String::new, |ttl| format!(" ttl={}", ExactMicros(ttl)));
    format!("table {name}{own}{ttl}")
}

fn placement_and_tables(world: &WorldConfig) -> (Arc<dyn Placement>, Arc<Tables>) {
    (
        Arc::clone(&world.placement),
        Arc::clone(&world.settings.tables),
    )
}
