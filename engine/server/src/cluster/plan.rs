//! Parses and validates a live cluster's settings, which are given as pairs such as `nodes=3`.
//!
//! [`LIVE_SETTINGS`] is generated from `engine/sim/src/blocking/settings.rs` by
//! `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use kvorum::base::time::Pretty;
use kvorum::blocking::internal::SWITCH_SPECS;
use kvorum::blocking::{ClusterConfig, Conflict};
use kvorum::node::Level;
use kvorum::script::set_cluster;
use kvorum::script::values::name as node_name;
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::limits::SHARDS_MAX;

use super::PASSWORD_VARIABLE;
use crate::limits::{PROCESSES_MAX, TIMEOUT_MAX};

/// The settings of the scenario language that a live cluster also accepts.
#[rustfmt::skip]
pub const LIVE_SETTINGS: [&str; 15] = [
    "replication", "read", "write", "timeout", "sloppy", "readrepair", "hedge", "hints", "hintwindow",
    "hintrate", "repair", "repairrate", "purgeevery", "grace", "gossip",
];
/// The settings that can't change after the first start, because the stored data depends on them.
const FOUNDING: [&str; 5] = ["format", "id", "nodes", "replication", "table"];
/// The same for a Raft cluster. `nodes` is its size at the first start, and `members` lists its current nodes.
const RAFT_FOUNDING: [&str; 6] = ["format", "id", "members", "nodes", "shards", "table"];
/// The format version of a leaderless cluster's data directory.
const FORMAT: &str = "1";
/// The format version of a Raft cluster's data directory. Raise it, along with the version of backups, whenever the
/// previous release would misread what the nodes store.
const RAFT_FORMAT: &str = "3";
/// The formats that this release opens. Data in Raft's format 2 is also valid in format 3.
const READABLE_FORMATS: [&str; 3] = [FORMAT, "2", RAFT_FORMAT];
const RAFT: &str = "raft";
/// The default request timeout of a Raft cluster. It is long enough for a request to outlast an election.
const RAFT_TIMEOUT: Duration = Duration::from_secs(3);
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
    shards: usize,
    members: BTreeSet<NodeId>,
    /// The nodes that keep running until every Raft group has removed them.
    leaving: BTreeSet<NodeId>,
    words: BTreeMap<String, String>,
}

impl LivePlan {
    /// Compares the only part of a plan that changes while the cluster runs.
    pub(crate) fn has_same_nodes(&self, other: &Self) -> bool {
        self.members == other.members && self.leaving == other.leaving
    }

    /// Builds the configuration of a new cluster, filling in defaults for missing settings.
    pub(super) fn for_new_cluster(mut words: BTreeMap<String, String>, id: u64) -> Result<Self> {
        words.insert("id".into(), id.to_string());
        let table = find_leaderless_only_setting(&words).map_or(RAFT, |_| "cas");
        let is_raft = words.entry("table".into()).or_insert(table.into()) == RAFT;
        let nodes = words.entry("nodes".into()).or_insert("3".into());
        let nodes = nodes.parse().unwrap_or(3).min(PROCESSES_MAX);
        if is_raft {
            words.insert("format".into(), RAFT_FORMAT.into());
            words.insert("members".into(), format_nodes((1..=nodes).map(NodeId)));
            words.entry("shards".into()).or_insert("1".into());
        } else {
            words.insert("format".into(), FORMAT.into());
            let copies = nodes.min(3).to_string();
            words.entry("replication".into()).or_insert(copies);
        }
        Self::from_settings(words)
    }

    /// Builds the configuration for restarting this cluster with `words`. Fails if they change an immutable setting,
    /// or if they drop the password without saying `auth=off`. The result has the current format, so it must be durable
    /// before any node starts.
    pub(super) fn for_restart(&self, mut words: BTreeMap<String, String>) -> Result<Self> {
        if self.requires_password() && !words.contains_key("auth") {
            return Err(Error::invalid(format!(
                "this cluster requires a password; pass --password-file FILE, or set {PASSWORD_VARIABLE}. To let any \
                 client read and change its data instead, pass --remove-password"
            )));
        }
        if self.is_raft() {
            // Both the original command line and one with the current size keep working after a membership change.
            let sizes = [self.config.nodes as usize, self.members.len()];
            if let Some(asked) = words.remove("nodes")
                && !sizes.iter().any(|size| size.to_string() == asked)
            {
                return Err(Error::invalid(format!(
                    "this folder holds a cluster with nodes={}; start it without --nodes, and then change its size \
                     with `kvorum node add` or `kvorum node remove`",
                    self.members.len()
                )));
            }
            words.insert("leaving".into(), format_nodes(self.leaving.iter().copied()));
        }
        for &name in creation_only_settings(&self.words) {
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
        if self.is_raft() {
            words.insert("format".into(), RAFT_FORMAT.into());
        }
        Self::from_settings(words)
    }

    /// Rejects stored settings in an unknown format, in which any other line may have a different meaning.
    pub(super) fn check_format(text: &str) -> Result<()> {
        let mut formats = text.lines().filter_map(|line| line.strip_prefix("format="));
        match formats.find(|format| !READABLE_FORMATS.contains(format)) {
            Some(format) => Err(Error::invalid(format!(
                "this folder has format {format}, but this Kvorum supports formats up to {RAFT_FORMAT}. Nothing in \
                 it was changed. Use the newer Kvorum that wrote it, or choose another folder with --data"
            ))),
            None => Ok(()),
        }
    }

    /// Parses the text that the [`Display`](fmt::Display) implementation writes.
    pub(super) fn parse(text: &str) -> Result<Self> {
        Self::check_format(text)?;
        let words = text.lines().filter_map(|line| line.split_once('='));
        Self::from_settings(
            words
                .map(|(name, value)| (name.into(), value.into()))
                .collect(),
        )
    }

    fn from_settings(mut words: BTreeMap<String, String>) -> Result<Self> {
        // A cluster without a password stores no `auth` line.
        words.retain(|name, value| name != "auth" || value != "off");
        let mut required = creation_only_settings(&words).iter();
        if let Some(name) = required.find(|name| !words.contains_key(**name)) {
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
            shards: 1,
            members: BTreeSet::new(),
            leaving: BTreeSet::new(),
            words: words.clone(),
        };
        if plan.is_raft() {
            plan.config.timeout = RAFT_TIMEOUT;
        }
        for (name, value) in &words {
            plan.apply_setting(name, value)?;
        }
        plan.validate()?;
        if !plan.is_raft() {
            plan.members = (1..=plan.config.nodes).map(NodeId).collect();
        }
        Ok(plan)
    }

    fn apply_setting(&mut self, name: &str, value: &str) -> Result<()> {
        let wrong = |right: &str| Error::invalid(format!("{name}={value}: {right}"));
        match (name, value) {
            ("format", _) | ("table", RAFT) => {}
            ("id", _) => self.id = value.parse().map_err(|_| wrong("it must be a number"))?,
            ("port", _) => self
                .first
                .set_port(value.parse().map_err(|_| wrong("it must be a number"))?),
            ("bind", _) => {
                let address = value.parse().ok().filter(IpAddr::is_loopback);
                let why = "nodes have no TLS, so they listen only on loopback; use 127.0.0.1";
                self.first.set_ip(address.ok_or_else(|| wrong(why))?);
            }
            ("table", _) => {
                let known = TABLES.iter().find(|(word, _)| *word == value);
                self.config.conflict = known
                    .ok_or_else(|| wrong("use raft, cas, lww or siblings"))?
                    .1;
            }
            ("shards", _) if !self.is_raft() => {
                let why = self.leaderless_setting().map_or(String::new(), |name| {
                    format!(", which has no {name}= setting")
                });
                return Err(Error::invalid(format!(
                    "--shards requires --mode raft{why}; this cluster's table type is {}",
                    self.table()
                )));
            }
            ("shards", _) => {
                let shards = value
                    .parse()
                    .ok()
                    .filter(|count| (1..=SHARDS_MAX).contains(count));
                self.shards =
                    shards.ok_or_else(|| wrong(&format!("it must be from 1 to {SHARDS_MAX}")))?;
            }
            ("auth", "on") => {}
            ("members", _) => self.members = parse_nodes(value).map_err(|why| wrong(&why))?,
            ("leaving", _) => self.leaving = parse_nodes(value).map_err(|why| wrong(&why))?,
            ("sync", "always") => self.sync = SyncWhen::Always,
            ("sync", "second") => self.sync = SyncWhen::EverySecond,
            ("faults", "on") => self.takes_faults = true,
            _ if SWITCH_SPECS.iter().any(|spec| spec.setting.name == name) => {
                return Err(wrong("only the simulator has this setting; remove it"));
            }
            _ => set_cluster(&mut self.config, name, value)?,
        }
        Ok(())
    }

    fn validate(&self) -> Result<()> {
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
        let ports = self.nodes().last().map_or(nodes, |last| last.0);
        let problem = if !(1..=PROCESSES_MAX).contains(&nodes) {
            format!("nodes={nodes}: it must be from 1 to {PROCESSES_MAX}")
        } else if port == 0 || port + ports > 1 << 16 {
            format!(
                "port={port}: each node needs its own port, so it must be from 1 to {}",
                (1 << 16) - ports
            )
        } else if timeout > TIMEOUT_MAX {
            format!("timeout: the maximum is {}", Pretty(TIMEOUT_MAX))
        } else if self.is_raft() {
            match self.leaderless_setting() {
                Some(name) => format!(
                    "{name}= doesn't apply to --mode raft, where every node stores every key and a majority \
                     confirms each write; remove it, or use --mode leaderless in a new folder"
                ),
                None if timeout.is_zero() => "timeout: it must be greater than 0".to_owned(),
                None if self.members.is_empty() => "members= lists no node".to_owned(),
                None => return Ok(()),
            }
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
        !self.is_raft() && self.config.conflict == Conflict::Cas
    }

    /// Returns whether the cluster replicates its data with Raft. Of [`config`](Self::config), only `timeout` then
    /// applies, and `nodes` is the size at the first start.
    #[must_use]
    pub fn is_raft(&self) -> bool {
        self.table() == RAFT
    }

    /// Returns the number of Raft groups, which is 1 for the other table types.
    #[must_use]
    pub fn shards(&self) -> usize {
        self.shards
    }

    /// Returns whether clients must authenticate. The password itself is never stored.
    #[must_use]
    pub fn requires_password(&self) -> bool {
        self.words.contains_key("auth")
    }

    /// Returns the name of a given setting that only the `cas`, `lww` and `siblings` tables have, if there is one.
    #[must_use]
    pub fn leaderless_setting(&self) -> Option<&'static str> {
        find_leaderless_only_setting(&self.words)
    }

    /// Returns the table type as given to `--table`: `raft`, `cas`, `lww` or `siblings`.
    #[must_use]
    pub fn table(&self) -> &str {
        &self.words["table"]
    }

    /// Returns the IDs of all nodes in the cluster, including those that are being removed.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (&self.members | &self.leaving).into_iter()
    }

    /// Returns the nodes that should hold the data. Unlike [`nodes`](Self::nodes), this omits those being removed.
    #[must_use]
    pub fn members(&self) -> &BTreeSet<NodeId> {
        &self.members
    }

    /// Returns the nodes that are being removed.
    #[must_use]
    pub fn leaving(&self) -> &BTreeSet<NodeId> {
        &self.leaving
    }

    /// Returns this Raft cluster's configuration with other nodes.
    pub(super) fn with_nodes(
        &self,
        members: &BTreeSet<NodeId>,
        leaving: &BTreeSet<NodeId>,
    ) -> Result<Self> {
        let mut words = self.words.clone();
        words.insert("members".into(), format_nodes(members.iter().copied()));
        words.insert("leaving".into(), format_nodes(leaving.iter().copied()));
        Self::from_settings(words)
    }

    /// Returns whether the cluster has a node with this ID.
    #[must_use]
    pub fn has(&self, node: NodeId) -> bool {
        self.members.contains(&node) || self.leaving.contains(&node)
    }

    /// Returns a node's Redis ID: 40 hexadecimal digits, hashed from the cluster ID and the node ID. Hashing hides the
    /// cluster ID from clients, because a connection that presents it is accepted as a peer.
    pub(crate) fn redis_id(&self, node: NodeId) -> String {
        sha1_smol::Sha1::from(format!("{} {node}", self.id))
            .digest()
            .to_string()
    }

    /// Returns the address on which a node serves clients, peers and Prometheus.
    #[must_use]
    pub fn address(&self, node: NodeId) -> SocketAddr {
        let offset = node.0.saturating_sub(1) as u16;
        SocketAddr::new(self.first.ip(), self.first.port().saturating_add(offset))
    }
}

fn creation_only_settings(words: &BTreeMap<String, String>) -> &'static [&'static str] {
    match words.get("table") {
        Some(table) if table == RAFT => &RAFT_FOUNDING,
        _ => &FOUNDING,
    }
}

fn find_leaderless_only_setting(words: &BTreeMap<String, String>) -> Option<&'static str> {
    // `replication` comes last, because these tables get it by default.
    let mut names = LIVE_SETTINGS.into_iter().rev();
    names.find(|name| *name != "timeout" && words.contains_key(*name))
}

/// Formats nodes as `n1 n2 n3`.
pub(crate) fn format_nodes(nodes: impl IntoIterator<Item = NodeId>) -> String {
    Vec::from_iter(nodes.into_iter().map(|node| node.to_string())).join(" ")
}

fn parse_nodes(text: &str) -> core::result::Result<BTreeSet<NodeId>, String> {
    let parse = |word| match node_name(word)? {
        node @ NodeId(1..=PROCESSES_MAX) => Ok(node),
        _ => Err(format!("the nodes must be n1 to n{PROCESSES_MAX}")),
    };
    text.split_whitespace().map(parse).collect()
}

impl fmt::Display for LivePlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.words
            .iter()
            .try_for_each(|(name, value)| writeln!(f, "{name}={value}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_live_cluster_rejects_the_switches_of_the_simulator() {
        let valid = "format=1\nid=1\nnodes=3\nreplication=3\ntable=lww\n";
        LivePlan::parse(valid).unwrap();
        for spec in SWITCH_SPECS {
            let error = LivePlan::parse(&format!("{valid}{}={}", spec.setting.name, spec.example))
                .unwrap_err();
            assert!(error.to_string().contains("only the simulator"), "{error}");
        }
    }
}
