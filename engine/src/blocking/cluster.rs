//! The cluster.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::config::ClusterConfig;
use super::journal::Journal;
use super::planned::{self, PlannedActs};
use super::policy::Conflict;
use super::sessions::Sessions;
use super::tickets::Tickets;
use crate::base::limits::RUN_SECONDS_MAX;
use crate::base::stop::Stop;
use crate::base::time::{ExactMicros, Mono};
use crate::check::History;
use crate::node::{AdminCommand, TableId, Tables};
use crate::ring::Placement;
use crate::sim::trace::{Trace, TraceKeep};
use crate::sim::{OwnParts, World, WorldConfig};
use crate::vfs::Vfs;
use crate::{Error, NodeId, Result};

/// What is left of a cluster that has ended.
#[derive(Clone, Debug)]
pub struct EndedRun {
    /// Its settings.
    pub config: ClusterConfig,
    /// What was asked of it.
    pub journal: Journal,
    /// What happened.
    pub trace: Trace,
}

/// A cluster to run, break and look into.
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
    /// How each table joins concurrent writes, by its id.
    pub(super) conflicts: Vec<Conflict>,
    pub(super) world: World,
    pub(super) history: History,
    pub(super) sessions: Sessions,
    /// The nodes that lost their disk, and when they did last.
    pub(super) lost: BTreeMap<NodeId, Mono>,
    /// The nodes whose disk lied, or lost a bit.
    pub(super) spoiled: BTreeSet<NodeId>,
    /// The tables that a client has scanned. The history doesn't record scans.
    pub(super) scanned: BTreeSet<TableId>,
    pub(super) tickets: Tickets,
    pub(super) journal: Journal,
    pub(super) planned: PlannedActs,
}

impl Cluster {
    /// From now on it is kept what is asked of this cluster.
    pub fn keep_journal(&mut self) {
        self.journal.keep();
    }

    /// What was asked since.
    #[must_use]
    pub fn journal(&self) -> &Journal {
        &self.journal
    }

    pub(crate) fn journal_mut(&mut self) -> &mut Journal {
        &mut self.journal
    }

    /// Does several things that stand in the journal as one line.
    pub fn as_line<T>(
        &mut self,
        line: impl FnOnce() -> String,
        work: impl FnOnce(&mut Self) -> T,
    ) -> T {
        self.journal.begin_line(line);
        let done = work(self);
        self.journal.end_line();
        done
    }

    /// A cluster of simulated nodes: virtual time, seeded network, memory disks.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for settings that make no sense, like N above the nodes.
    pub fn simulated(config: ClusterConfig) -> Result<Self> {
        Self::stoppable(config, Stop::default())
    }

    /// As [`Cluster::simulated`], with its nodes on disks that are given: what they hold outlives the cluster,
    /// and nodes find it again in the next one. A node without one has a disk in memory.
    ///
    /// # Errors
    /// As [`Cluster::simulated`], and what opening a disk reports.
    pub fn on_disks(config: ClusterConfig, disks: BTreeMap<NodeId, Arc<dyn Vfs>>) -> Result<Self> {
        let world = config.world()?;
        let (placement, tables) = parts(&world);
        Ok(Self::of(
            config,
            placement,
            tables,
            World::on_disks(world, disks)?,
        ))
    }

    /// As [`Cluster::simulated`], with a switch that closes the cluster while it runs.
    ///
    /// # Errors
    /// As [`Cluster::simulated`].
    pub fn stoppable(config: ClusterConfig, stop: Stop) -> Result<Self> {
        Self::with_parts(config, None, stop)
    }

    /// As [`Cluster::stoppable`], with nodes of which some parts are not built in.
    ///
    /// # Errors
    /// As [`Cluster::simulated`].
    pub fn with_parts(
        config: ClusterConfig,
        own: Option<Arc<dyn OwnParts>>,
        stop: Stop,
    ) -> Result<Self> {
        let mut world = WorldConfig {
            stop,
            ..config.world()?
        };
        let founding = world.placement.members();
        if let Some(placement) = own
            .as_ref()
            .and_then(|own| own.placement(NodeId(0), founding))
        {
            world.placement = placement;
        }
        if let Some(causality) = own.as_ref().and_then(|own| own.causality()) {
            let tables = Tables::clone(&world.settings.tables);
            world.settings.tables = Arc::new(tables.told_by(causality));
        }
        if let Some(merge) = own.as_ref().and_then(|own| own.merge_values()) {
            let tables = Tables::clone(&world.settings.tables);
            world.settings.tables = Arc::new(tables.merged_by(merge));
        }
        let has_parts = own.is_some();
        world.parts = own;
        let (placement, tables) = parts(&world);
        let mut cluster = Self::of(config, placement, tables, World::new(world)?);
        if has_parts {
            cluster.journal.note_parts();
        }
        Ok(cluster)
    }

    fn of(
        config: ClusterConfig,
        placement: Arc<dyn Placement>,
        tables: Arc<Tables>,
        world: World,
    ) -> Self {
        Self {
            conflicts: vec![config.conflict],
            config,
            placement,
            tables,
            world,
            history: History::default(),
            sessions: Sessions::default(),
            lost: BTreeMap::new(),
            spoiled: BTreeSet::new(),
            scanned: BTreeSet::new(),
            tickets: Tickets::default(),
            journal: Journal::default(),
            planned: PlannedActs::default(),
        }
    }

    /// Ends the cluster, and hands out what is worth a look afterwards.
    #[must_use]
    pub fn into_run(self) -> EndedRun {
        EndedRun {
            config: self.config,
            journal: self.journal,
            trace: self.world.into_trace(),
        }
    }

    /// The settings.
    #[must_use]
    pub fn config(&self) -> &ClusterConfig {
        &self.config
    }

    /// Adds a table, on every node at once. `replication` and `ttl` are the cluster's where they are not given.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for a name that is taken or settings that make no sense,
    /// [`Error::Overloaded`] for too many tables.
    pub fn add_table(
        &mut self,
        name: &str,
        conflict: Conflict,
        replication: Option<usize>,
        ttl: Option<Duration>,
    ) -> Result<()> {
        let replication = replication.unwrap_or(self.config.replication);
        let nodes = self.config.nodes as usize;
        super::settings::within_copies("replication", replication, nodes, "number of nodes")?;
        super::settings::check_ttl(ttl)?;
        let mut tables = (*self.tables).clone();
        tables.add(conflict.table(name, replication, ttl.or(self.config.ttl)))?;
        self.tables = Arc::new(tables);
        self.conflicts.push(conflict);
        self.world.set_tables(&self.tables);
        self.journal
            .note_line(|| table_text(name, conflict, replication, ttl));
        Ok(())
    }

    /// The table names, in the order in which they were added; the default table has none.
    #[must_use]
    pub fn tables(&self) -> Vec<&str> {
        self.tables.names().skip(1).collect()
    }

    /// The number of a table; of the default one without a name.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] where there is none of the name.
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

    /// Lets virtual time pass.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for more than [`RUN_SECONDS_MAX`], or past
    /// [`TIME_SECONDS_MAX`](crate::base::limits::TIME_SECONDS_MAX); [`Error::Closed`] when the cluster was
    /// stopped on the way.
    pub fn run_for(&mut self, span: Duration) -> Result<()> {
        Self::check_run(span)?;
        let from = self.now();
        let ran = planned::run_until(self, from.after(span));
        // What was broken off has run for a while.
        self.journal.note_run(self.now().since(from));
        ran?;
        self.collect();
        Ok(())
    }

    /// Refuses a stretch of time that is past the limit, whatever the cluster.
    pub(crate) fn check_run(span: Duration) -> Result<()> {
        if span > Duration::from_secs(RUN_SECONDS_MAX) {
            return Err(Error::invalid(format!(
                "run: at most {RUN_SECONDS_MAX}s at a time"
            )));
        }
        Ok(())
    }

    /// Runs until no request is open and nothing of one is in flight.
    ///
    /// # Errors
    /// [`Error::Overloaded`] when that does not come about.
    pub fn settle(&mut self) -> Result<()> {
        self.journal.note_line(|| "settle".to_owned());
        planned::settle(self)?;
        self.collect();
        Ok(())
    }

    /// Lets one node, or all that are up, compare with every peer now.
    ///
    /// # Errors
    /// [`InvalidArgument`](crate::Error::InvalidArgument) when there is no such node, or it is down.
    pub fn repair(&mut self, node: Option<NodeId>) -> Result<()> {
        self.journal.note_line(|| of_one("repair", node));
        self.command(node, &AdminCommand::Repair)
    }

    /// Lets one node, or all that are up, look for tombstones that can go.
    ///
    /// # Errors
    /// As [`Cluster::repair`].
    pub fn purge(&mut self, node: Option<NodeId>) -> Result<()> {
        self.journal.note_line(|| of_one("purge", node));
        self.command(node, &AdminCommand::Purge)
    }

    fn command(&mut self, node: Option<NodeId>, command: &AdminCommand) -> Result<()> {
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

    /// How long the request took that was waited for last; none before there was one.
    #[must_use]
    pub fn took(&self) -> Option<Duration> {
        self.tickets.took
    }

    /// The virtual time.
    #[must_use]
    pub fn now(&self) -> Mono {
        self.world.now()
    }

    /// The nodes, up or down.
    #[must_use]
    pub fn nodes(&self) -> Vec<NodeId> {
        self.world.nodes()
    }

    /// The node that a request goes to: this one, or the first member that is up.
    pub(super) fn via(&self, via: Option<NodeId>) -> Result<NodeId> {
        let nodes = self.world.nodes();
        match via {
            Some(node) if nodes.contains(&node) => Ok(node),
            Some(node) => Err(Error::invalid(format!(
                "there is no {node}: the nodes are n1 to n{}",
                nodes.len()
            ))),
            None => nodes
                .into_iter()
                .find(|node| self.world.is_up(*node) && self.topology().has(*node))
                .ok_or_else(|| Error::Unavailable {
                    detail: "every node is down; restart one".to_owned(),
                }),
        }
    }

    /// Whether a node is up.
    #[must_use]
    pub fn is_up(&self, node: NodeId) -> bool {
        self.world.is_up(node)
    }

    /// What clients asked and were told.
    #[must_use]
    pub fn history(&self) -> &History {
        &self.history
    }

    /// What happened, step by step.
    #[must_use]
    pub fn trace(&self) -> &Trace {
        self.world.trace()
    }

    /// From now on the trace keeps its events, or only its hash.
    pub fn keep_trace(&mut self, keep: TraceKeep) {
        self.world.keep_trace(keep);
    }

    /// The hash of what happened: equal for equal runs, on every machine and in every language.
    #[must_use]
    pub fn trace_hash(&self) -> String {
        self.trace().hash()
    }

    /// Puts a remark into the trace, for the reader of its picture. It doesn't change the trace hash.
    pub fn note(&mut self, text: &str) {
        self.world.annotate(text);
    }

    pub(crate) fn world_mut(&mut self) -> &mut World {
        &mut self.world
    }

    /// The world under the cluster, to look into.
    #[must_use]
    pub fn world(&self) -> &World {
        &self.world
    }
}

/// A command to one node, or to all.
fn of_one(verb: &str, node: Option<NodeId>) -> String {
    node.map_or_else(|| verb.to_owned(), |node| format!("{verb} {node}"))
}

/// A table as a script adds it.
fn table_text(name: &str, conflict: Conflict, replication: usize, ttl: Option<Duration>) -> String {
    let named = Conflict::NAMED.iter().find(|(_, known)| *known == conflict);
    let conflict = named.map_or("", |(name, _)| name);
    let ttl = ttl.map_or_else(String::new, |ttl| format!(" ttl={}", ExactMicros(ttl)));
    format!("table {name} conflict={conflict} replication={replication}{ttl}")
}

fn parts(world: &WorldConfig) -> (Arc<dyn Placement>, Arc<Tables>) {
    (
        Arc::clone(&world.placement),
        Arc::clone(&world.settings.tables),
    )
}
