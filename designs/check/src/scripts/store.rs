//! One store of a graph, with clients that use it as its callers do.

use core::time::Duration;
use std::sync::LazyLock;

use kvorum_design::{
    BehaviorKind, BoxIndex, DesignGraph, GraphOperation, OperationEffect, ReplicaLevel,
    SettingsByName, StoreArchitecture, StoreOptions,
};
use kvorum_design_search::StoreSize;
use serde::Deserialize;

use super::fault::parse_duration;

/// The test data used when simulating a scenario's designs.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Data {
    /// The key under test. It must end in 0, so that a `load` command, which numbers its keys from 0, can write to it.
    pub key: String,
    /// The key's initial value.
    pub first: String,
    /// The values that the two clients write.
    pub words: [String; 2],
    /// The names of the two clients.
    pub clients: [String; 2],
    /// The one-way network delay between two nodes.
    pub delay: String,
    /// The maximum number of nodes per zone in the simulator.
    #[serde(default = "default_of_two")]
    pub nodes_a_zone: u32,
    /// Whether there are clients in every zone, including zones that have no replica of the key.
    #[serde(default)]
    pub everywhere: bool,
    /// The duration of a lock's lease.
    pub lease: Option<String>,
    /// The number of requests that a rate limiter may admit.
    pub limit: Option<u64>,
}

fn default_of_two() -> u32 {
    2
}

static PLAIN_DATA: LazyLock<Data> = LazyLock::new(|| Data {
    key: "item:10".to_owned(),
    first: "v1".to_owned(),
    words: ["v2", "v3"].map(str::to_owned),
    clients: ["web", "app"].map(str::to_owned),
    delay: "1ms".to_owned(),
    nodes_a_zone: default_of_two(),
    everywhere: false,
    lease: None,
    limit: None,
});

#[derive(Clone, Debug)]
pub struct ScriptedStore<'a> {
    pub options: StoreOptions,
    pub nodes: usize,
    pub zones: usize,
    /// Whether the writes carry idempotency keys.
    pub is_idempotent: bool,
    pub(super) data: &'a Data,
    pub(super) operations: Vec<GraphOperation>,
    /// The weakest level with which each operation reaches the store, as a script names it.
    levels: Vec<String>,
}

impl<'a> ScriptedStore<'a> {
    #[must_use]
    pub fn new(graph: &DesignGraph, index: BoxIndex, data: Option<&'a Data>) -> Self {
        let each = &graph.boxes[index];
        let mut options = each
            .as_store()
            .expect("the caller has chosen a store")
            .clone();
        let inputs = |operation: usize| {
            let arrows = graph.arrows_of_operation(operation).into_iter();
            arrows.filter(|&it| graph.arrows[it].to == index)
        };
        let all = 0..graph.operations.len();
        let uses = |level| {
            all.clone().any(|operation| {
                inputs(operation).any(|it| graph.level(it, operation) == Some(level))
            })
        };
        let counts = graph
            .operations
            .iter()
            .any(|it| it.effect == OperationEffect::Count);
        let has_leaders = options.architecture != StoreArchitecture::Leaderless;
        let uses_paxos = uses(ReplicaLevel::Serial);
        // `durability = "memory"` alone runs on disks that skip fsync. Without a log, nothing at all survives a crash.
        options.is_in_memory &= !each.settings.contains_key("wal");
        let table = all.clone().find_map(|it| graph.table_of_members(index, it));
        if let Some(table) = table.filter(|_| options.split == 1) {
            // The members have separate keys, which stay together unless the table has shards.
            (options.split, options.is_ranged) =
                (table.shards.max(2.0) as usize, table.shards == 1.0);
        }
        options.lease_reads |= uses(ReplicaLevel::Lease);
        options.conflict = match each.chooses_conflict {
            _ if has_leaders => None,
            _ if uses_paxos => Some("cas".to_owned()),
            false if counts => Some("counter".to_owned()),
            _ => options.conflict.take(),
        };
        // A load balancer chooses the node, whichever one the client wants.
        let is_proxy = |arrow| {
            graph.source(arrow).kind() == BehaviorKind::Balancer
                && graph
                    .boxes
                    .iter()
                    .all(|it| it.settings.text("role") != "map")
        };
        options.has_one_writer &= !all.clone().flat_map(inputs).any(is_proxy);
        let level = |operation: usize| {
            let is_read = graph.operations[operation].is_read();
            let parse = |name| {
                options
                    .parse_level(name, is_read)
                    .unwrap_or(ReplicaLevel::Serial)
            };
            let names = inputs(operation).filter_map(|it| graph.level_name(it, operation));
            let strength = |level| match level {
                ReplicaLevel::Count(count) => count,
                _ => usize::MAX,
            };
            let weakest = names.min_by_key(|it| strength(parse(it)));
            let name = weakest.unwrap_or("default");
            match parse(name) {
                ReplicaLevel::Count(1) if is_read && uses_paxos => "local_serial".to_owned(),
                ReplicaLevel::Count(_) if is_read && has_leaders => "replica".to_owned(),
                ReplicaLevel::Count(_) if options.architecture == StoreArchitecture::Raft => {
                    "quorum".to_owned()
                }
                ReplicaLevel::Count(_) if !uses_paxos && (name.contains('_') || name == "any") => {
                    name.to_lowercase()
                }
                ReplicaLevel::Count(count) if !uses_paxos => count.to_string(),
                ReplicaLevel::Leader => "leader".to_owned(),
                ReplicaLevel::Lease => "lease".to_owned(),
                _ => "serial".to_owned(),
            }
        };
        let leads_here = |from| {
            let mut reached = all.clone().flat_map(|it| graph.targets(it, &[from]));
            from == index || reached.any(|it| it == index)
        };
        let nodes = each.machines.nodes.max(options.replication);
        Self {
            nodes,
            zones: each.zones().len().min(nodes),
            is_idempotent: (0..graph.boxes.len())
                .any(|it| graph.boxes[it].common.idempotent && leads_here(it)),
            data: data.unwrap_or(&PLAIN_DATA),
            operations: graph.operations.clone(),
            levels: all.clone().map(level).collect(),
            options,
        }
    }

    #[must_use]
    pub fn operation(&self, name: &str) -> &GraphOperation {
        self.operations
            .iter()
            .find(|it| it.name == name)
            .expect("the operation must be one of the graph's")
    }

    #[must_use]
    pub fn level(&self, operation: &str) -> &str {
        self.operations
            .iter()
            .position(|it| it.name == operation)
            .map_or("quorum", |it| &self.levels[it])
    }

    pub(super) fn size(&self) -> StoreSize<'_> {
        let write = self.usual_operation(false);
        let quorums = (self.operations.iter()).map(|it| self.replicas_needed_for_operation(it));
        StoreSize {
            options: &self.options,
            nodes: self.nodes,
            zones: self.zones,
            write_quorum: write.map_or(1, |it| self.replicas_needed_for_operation(it)),
            largest_quorum: quorums.max().unwrap_or(1),
        }
    }

    /// Returns the shortest one-way delay between two nodes.
    pub(super) fn network_delay(&self) -> Duration {
        parse_duration(&self.data.delay).unwrap_or_default()
    }

    /// Returns the operation whose consistency level is the cluster's default for reads or for writes. For writes, it is
    /// the one that acquires a resource if there is one, because the `lease` command can't choose its own level.
    pub(super) fn usual_operation(&self, reads: bool) -> Option<&GraphOperation> {
        match reads {
            true => self.operation_of_kind(OperationEffect::Read),
            false => self
                .operation_of_kind(OperationEffect::Take)
                .or(self.first_write_operation()),
        }
    }

    /// Returns the levels of the usual read and the usual write, as the settings of an arrow.
    pub(super) fn usual_levels(&self) -> Vec<(&'static str, &str)> {
        let level = |(name, reads)| Some((name, self.level(&self.usual_operation(reads)?.name)));
        [("read", true), ("write", false)]
            .into_iter()
            .filter_map(level)
            .collect()
    }

    pub(super) fn operation_of_kind(&self, effect: OperationEffect) -> Option<&GraphOperation> {
        self.operations.iter().find(|it| it.effect == effect)
    }

    pub(super) fn first_write_operation(&self) -> Option<&GraphOperation> {
        self.operations.iter().find(|it| it.stores_data())
    }

    pub(super) fn has_leaders(&self) -> bool {
        self.options.architecture != StoreArchitecture::Leaderless
    }

    pub(super) fn conflict(&self) -> &str {
        self.options.conflict.as_deref().unwrap_or("siblings")
    }

    pub(super) fn uses_leaderless_consensus(&self) -> bool {
        self.conflict() == "cas"
    }

    pub(super) fn splits_item_across_keys(&self) -> bool {
        self.options.split > 1 && self.operations.iter().any(GraphOperation::accumulates)
    }

    pub(super) fn replicas_needed_for_operation(&self, operation: &GraphOperation) -> usize {
        match self
            .options
            .parse_level(self.level(&operation.name), operation.is_read())
        {
            Ok(ReplicaLevel::Count(count)) => count,
            Ok(ReplicaLevel::Leader | ReplicaLevel::Lease) => 1,
            _ => self.options.replication / 2 + 1,
        }
    }

    /// Returns a store for a run that writes plain values, whatever the design's data type is.
    pub(super) fn with_plain_values(&self) -> Self {
        let mut plain = self.clone();
        if self.uses_leaderless_consensus() {
            plain.levels.fill("quorum".to_owned());
        }
        plain.options.conflict = (!self.has_leaders()).then(|| "lww".to_owned());
        plain
    }
}
