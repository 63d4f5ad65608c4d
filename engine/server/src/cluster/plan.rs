//! Parses and validates a live cluster's settings, which are given as pairs such as `nodes=3`.
//!
//! [`LIVE_SETTINGS`] is generated from `engine/sim/src/blocking/settings.rs` by
//! `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.

use core::fmt;
use core::time::Duration;
use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use kvorum::base::cold::ColdCollect;
use kvorum::base::time::Pretty;
use kvorum::blocking::{ClusterConfig, Conflict};
use kvorum::node::Level;
use kvorum::script::set_cluster;
use kvorum::{Error, NodeId, Result};

use crate::limits::{PROCESSES_MAX, TIMEOUT_MAX};

/// The settings of the scenario language that a live cluster also accepts.
#[rustfmt::skip]
pub const LIVE_SETTINGS: [&str; 15] = [
    "replication", "read", "write", "timeout", "sloppy", "readrepair", "hedge", "hints", "hintwindow",
    "hintrate", "repair", "repairrate", "purgeevery", "grace", "gossip",
];
/// The settings that can't change after the first start, because the stored data depends on them.
const FOUNDING: [&str; 5] = ["format", "id", "nodes", "replication", "table"];
/// The format version of the cluster's data directory.
const FORMAT: &str = "1";
const TABLES: [(&str, Conflict); 3] = [
    ("cas", Conflict::Cas),
    ("lww", Conflict::Lww),
    ("siblings", Conflict::Siblings),
];

/// When a node fsyncs its WAL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyncWhen {
    /// Fsyncs before acknowledging any write.
    Always,
    /// Fsyncs once per second. Recent writes survive a process crash, but not a power failure.
    EverySecond,
}

/// The configuration that all processes of a live cluster share.
#[derive(Clone, Debug)]
pub struct LivePlan {
    /// A random cluster ID, chosen at the first start. Nodes reject peers from a cluster with a different ID.
    pub id: u64,
    /// The settings that are passed to each node.
    pub config: ClusterConfig,
    /// When the nodes fsync their WALs.
    pub sync: SyncWhen,
    /// Whether `kvorum fault` is allowed to inject faults.
    pub takes_faults: bool,
    /// The address of `n1`. The other nodes listen on the consecutive ports after it.
    first: SocketAddr,
    words: BTreeMap<String, String>,
}

impl LivePlan {
    /// Builds the configuration of a new cluster, filling in defaults for missing settings.
    pub(super) fn founded(mut words: BTreeMap<String, String>, id: u64) -> Result<Self> {
        words.insert("format".into(), FORMAT.into());
        words.insert("id".into(), id.to_string());
        words.entry("table".into()).or_insert("cas".into());
        let nodes = words.entry("nodes".into()).or_insert("3".into());
        let copies = nodes.parse().unwrap_or(3).min(3);
        words
            .entry("replication".into())
            .or_insert(copies.to_string());
        Self::of(words)
    }

    /// Builds the configuration for restarting this cluster with `words`. Fails if they change an immutable setting.
    pub(super) fn resumed(&self, mut words: BTreeMap<String, String>) -> Result<Self> {
        for name in FOUNDING {
            let founded = &self.words[name];
            if let Some(asked) = words.insert(name.into(), founded.clone())
                && asked != *founded
            {
                return Err(Error::invalid(format!(
                    "this folder holds a cluster with {name}={founded}; to use {name}={asked}, choose another \
                     folder with --data"
                )));
            }
        }
        Self::of(words)
    }

    /// Parses the text that the [`Display`](fmt::Display) implementation writes.
    pub(super) fn parse(text: &str) -> Result<Self> {
        let words = text.lines().filter_map(|line| line.split_once('='));
        Self::of(
            words
                .map(|(name, value)| (name.into(), value.into()))
                .cold_map(),
        )
    }

    fn of(words: BTreeMap<String, String>) -> Result<Self> {
        if let Some(name) = FOUNDING.iter().find(|name| !words.contains_key(**name)) {
            return Err(Error::invalid(format!("{name}= is missing")));
        }
        let mut plan = Self {
            id: 0,
            config: ClusterConfig {
                read: Level::Quorum,
                write: Level::Quorum,
                timeout: Duration::from_secs(1),
                purge_every: Duration::from_secs(10),
                // Pin these values, so that a change to the simulator's defaults can't relocate stored keys.
                tokens: 16,
                seed: 0,
                ..ClusterConfig::default()
            },
            sync: SyncWhen::Always,
            takes_faults: false,
            first: (Ipv4Addr::LOCALHOST, 7379).into(),
            words: words.clone(),
        };
        for (name, value) in &words {
            plan.set(name, value)?;
        }
        plan.check()?;
        Ok(plan)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<()> {
        let wrong = |right: &str| Error::invalid(format!("{name}={value}: {right}"));
        match (name, value) {
            ("format", FORMAT) => {}
            ("format", _) => {
                return Err(wrong(
                    "this folder was written by a later release; use that release",
                ));
            }
            ("id", _) => self.id = value.parse().map_err(|_| wrong("it must be a number"))?,
            ("port", _) => self
                .first
                .set_port(value.parse().map_err(|_| wrong("it must be a number"))?),
            ("bind", _) => {
                let address = value.parse().ok().filter(IpAddr::is_loopback);
                let why = "nodes have no TLS or passwords, so they listen only on loopback; use 127.0.0.1";
                self.first.set_ip(address.ok_or_else(|| wrong(why))?);
            }
            ("table", _) => {
                let known = TABLES.iter().find(|(word, _)| *word == value);
                self.config.conflict = known.ok_or_else(|| wrong("use cas, lww or siblings"))?.1;
            }
            ("sync", "always") => self.sync = SyncWhen::Always,
            ("sync", "second") => self.sync = SyncWhen::EverySecond,
            ("faults", "on") => self.takes_faults = true,
            _ => set_cluster(&mut self.config, name, value)?,
        }
        Ok(())
    }

    fn check(&self) -> Result<()> {
        let ClusterConfig {
            nodes,
            read,
            write,
            timeout,
            ..
        } = self.config;
        let port = u32::from(self.first.port());
        let of_quorums = ["read", "write", "sloppy"]
            .into_iter()
            .find(|name| self.words.contains_key(*name));
        let is_plain = |level| matches!(level, Level::Count(_) | Level::Quorum | Level::All);
        let problem = if !(1..=PROCESSES_MAX).contains(&nodes) {
            format!("nodes={nodes}: it must be from 1 to {PROCESSES_MAX}")
        } else if port == 0 || port + nodes > 1 << 16 {
            format!(
                "port={port}: each node needs its own port, so it must be from 1 to {}",
                (1 << 16) - nodes
            )
        } else if timeout > TIMEOUT_MAX {
            format!("timeout: the maximum is {}", Pretty(TIMEOUT_MAX))
        } else if let Some(name) = of_quorums.filter(|_| self.has_registers()) {
            format!(
                "{name}= requires --table lww or siblings, because registers always use a majority"
            )
        } else if !is_plain(read) || !is_plain(write) {
            "in a live cluster, read= and write= must be a number, quorum or all".to_owned()
        } else {
            return self.config.check();
        };
        Err(Error::invalid(problem))
    }

    /// Returns whether the cluster uses a `cas` table, in which a key's replicas use consensus for every change.
    #[must_use]
    pub fn has_registers(&self) -> bool {
        self.config.conflict == Conflict::Cas
    }

    /// Returns the table type as given to `--table`: `cas`, `lww` or `siblings`.
    #[must_use]
    pub fn table(&self) -> &str {
        &self.words["table"]
    }

    /// Returns the IDs of all nodes in the cluster.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.config.nodes).map(NodeId)
    }

    /// Returns whether the cluster has a node with this ID.
    #[must_use]
    pub fn has(&self, node: NodeId) -> bool {
        (1..=self.config.nodes).contains(&node.0)
    }

    /// Returns the address on which a node serves clients, peers and Prometheus.
    #[must_use]
    pub fn address(&self, node: NodeId) -> SocketAddr {
        SocketAddr::new(self.first.ip(), self.first.port() + (node.0 - 1) as u16)
    }
}

impl fmt::Display for LivePlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.words
            .iter()
            .try_for_each(|(name, value)| writeln!(f, "{name}={value}"))
    }
}
