//! One store of a design, as its graph describes it.

use kvorum::blocking::owners_needed;
use kvorum::node::Level;
use kvorum_design::{BoxIndex, DesignGraph, StoreArchitecture, StoreOptions, WrittenSettings};
use kvorum_design_check::{ScriptedStore, format_seconds};

use super::DesignArchitecture;
use crate::scenario::{ClientOperation, OperationKind, Scenario};

/// The names by which a scenario's files refer to the settings of a store, in the order of the template.
pub(crate) const SETTING_NAMES: [&str; 19] = [
    "architecture",
    "partitioning",
    "nodes",
    "zones",
    "replication",
    "partitions",
    "minreplicas",
    "conflict",
    "sloppy",
    "placement",
    "tokens",
    "ttl",
    "purge",
    "grace",
    "durability",
    "retries",
    "writers",
    "fencing",
    "split",
];

/// A store with all of its parts, and the way in which its callers use it.
#[derive(Clone, Debug)]
pub struct DesignStore {
    /// The options as they were drawn, with the conflict policy that runs.
    pub options: StoreOptions,
    pub nodes: usize,
    pub zones: usize,
    pub(super) written: WrittenSettings,
    scripted: ScriptedStore<'static>,
}

impl PartialEq for DesignStore {
    /// Everything else follows from the drawing, which a design compares too.
    fn eq(&self, other: &Self) -> bool {
        self.options == other.options
    }
}

impl DesignStore {
    pub(crate) fn new(graph: &DesignGraph, index: BoxIndex, scenario: &'static Scenario) -> Self {
        let scripted = ScriptedStore::new(graph, index, Some(&scenario.data));
        let drawn = &graph.boxes[index];
        let mut options = drawn.as_store().unwrap_or(&scripted.options).clone();
        options.conflict.clone_from(&scripted.options.conflict);
        Self {
            options,
            nodes: scripted.nodes,
            zones: scripted.zones,
            written: drawn.settings.clone(),
            scripted,
        }
    }

    /// Returns a setting as a scenario's `[given]` and its follow-up conditions spell it. An unknown one is empty.
    #[must_use]
    pub fn setting(&self, name: &str) -> String {
        let store = &self.options;
        let either =
            |is_first, first: &str, second: &str| if is_first { first } else { second }.to_owned();
        match name {
            "architecture" => store.architecture.word().to_owned(),
            "partitioning" => either(store.is_ranged, "range", "hash"),
            "nodes" => self.nodes.to_string(),
            "zones" => self.zones.to_string(),
            "replication" => store.replication.to_string(),
            "partitions" => store.partitions.to_string(),
            "minreplicas" => store.min_replicas.to_string(),
            "conflict" => store.conflict.as_deref().unwrap_or("siblings").to_owned(),
            "sloppy" => either(store.sloppy, "on", "off"),
            "placement" => store.placement.clone(),
            "tokens" => store.virtual_nodes.unwrap_or(16).to_string(),
            "ttl" if store.ttl.is_finite() => format_seconds(store.ttl),
            "purge" => either(store.purges_by_age, "grace", "safe"),
            "grace" => self
                .written
                .get(name)
                .map_or("60s", String::as_str)
                .replace(' ', "")
                .to_ascii_lowercase(),
            "durability" => either(self.syncs_writes(), "synced", "memory"),
            "retries" => either(self.scripted.is_idempotent, "token", "plain"),
            "writers" => either(store.has_one_writer, "one", "any"),
            "fencing" => either(store.fencing, "on", "off"),
            "split" => store.split.to_string(),
            _ => String::new(),
        }
    }

    #[must_use]
    pub fn architecture(&self) -> DesignArchitecture {
        match self.options.architecture {
            StoreArchitecture::Leaderless => DesignArchitecture::Leaderless,
            StoreArchitecture::Raft => DesignArchitecture::Raft,
            StoreArchitecture::Primary => DesignArchitecture::Primary,
        }
    }

    /// Returns whether a replica has a write on disk before it acknowledges it.
    #[must_use]
    pub fn syncs_writes(&self) -> bool {
        self.options.has_wal
    }

    /// Returns whether the store's runs write to disks that skip the fsync, as `durability = "memory"` alone makes them.
    #[must_use]
    pub fn skips_fsync(&self) -> bool {
        self.scripted.options.is_in_memory
    }

    /// Returns the store for a run without the rest of the design.
    #[must_use]
    pub fn scripted(&self) -> &ScriptedStore<'static> {
        &self.scripted
    }

    /// Returns whether the store is leaderless, and every write goes through consensus.
    #[must_use]
    pub fn uses_leaderless_consensus(&self) -> bool {
        self.options.conflict.as_deref() == Some("cas")
    }

    /// Returns the weakest consistency level with which an operation reaches the store, such as `2` or `leader`.
    #[must_use]
    pub fn level(&self, operation: &str) -> &str {
        self.scripted.level(operation)
    }

    /// Returns whether a read in a store with leaders may go to any replica.
    #[must_use]
    pub fn can_read_any_replica(&self, read: &ClientOperation) -> bool {
        self.level(&read.name) == "replica"
    }

    /// Returns the number of replicas that store a write before it is acknowledged, or that look up a read's value.
    #[must_use]
    pub fn replicas_needed(&self, operation: &ClientOperation) -> usize {
        let level = self.level(&operation.name);
        count_replicas_needed(
            self.architecture(),
            self.options.replication,
            operation,
            level,
        )
    }
}

pub(crate) fn count_replicas_needed(
    architecture: DesignArchitecture,
    copies: usize,
    operation: &ClientOperation,
    level: &str,
) -> usize {
    match level {
        // Followers may confirm that the leader still leads, but only one node reads the value.
        _ if operation.kind == OperationKind::Read && architecture.has_leaders() => 1,
        "serial" => copies / 2 + 1,
        "local_serial" => 1,
        level => {
            let named = Level::NAMED.iter().find(|(name, _)| *name == level);
            let count = Level::Count(level.parse().unwrap_or(1));
            owners_needed(named.map_or(count, |(_, level)| *level), copies).max(1)
        }
    }
}
