//! Reads a graph file that names a scenario, and describes each of its stores as the targeted schedules need it.

use core::time::Duration;
use std::collections::BTreeSet;

use kvorum_design::internal::{
    BehaviorKind, DesignDrawing, DesignGraph, DrawingError, DrawnBox, FlowStep, ReplicaLevel,
    StoreArchitecture, StoreOptions, find_preset,
};
use kvorum_estimator::Catalog;
use kvorum_load_model::SERVICE_SECTIONS;

use super::graph::{free_form_boxes, reached_boxes};
use super::{Claim, Design, ServiceClaim, format_duration, setting};
use crate::scenario::OperationKind;

/// The settings of a store that describe how a scenario's clients use it. Only the targeted schedules run them.
pub(super) const SCENARIO_SETTINGS: [&str; 7] = [
    "fencing",
    "split",
    "writers",
    "purge",
    "grace",
    "placement",
    "partitioning",
];

/// The boxes and arrows of a graph file.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct GraphFile {
    pub(super) drawing: DesignDrawing,
    /// The box, name and value of each of the [`SCENARIO_SETTINGS`], which `drawing` doesn't have.
    scenario_settings: Vec<(String, &'static str, String)>,
}

fn format_seconds(seconds: f64) -> Option<String> {
    Duration::try_from_secs_f64(seconds)
        .ok()
        .map(format_duration)
}

/// Returns the names of the data services that a store has.
pub(super) fn services_of(store: &StoreOptions) -> Vec<&'static str> {
    let services = [
        ("transactions", store.has_transactions),
        ("stream", store.has_stream),
        ("index", store.has_index),
        ("blobs", store.has_blobs),
        ("migration", store.has_migration),
    ];
    services
        .into_iter()
        .filter(|it| it.1)
        .map(|it| it.0)
        .collect()
}

/// A scenario's data has to be in a store. If a drawing has none, its last cache is one that keeps a single copy in memory.
fn use_cache_as_store(drawing: &mut DesignDrawing) {
    let has = |each: &DrawnBox, kind| find_preset(&each.kind).is_some_and(|it| it.behavior == kind);
    if drawing.boxes.iter().any(|it| has(it, BehaviorKind::Store)) {
        return;
    }
    let mut targets = drawing
        .arrows
        .iter()
        .rev()
        .filter_map(|it| drawing.box_index(&it.to));
    if let Some(index) = targets.find(|&it| has(&drawing.boxes[it], BehaviorKind::Cache)) {
        let cache = &mut drawing.boxes[index];
        "redis-cluster".clone_into(&mut cache.kind);
        for (name, value) in [("replication", "1"), ("nodes", "3")] {
            cache
                .settings
                .entry(name.to_owned())
                .or_insert(value.to_owned());
        }
    }
}

/// Returns whether a request that takes `steps`, and misses every cache, always waits for `store`.
fn waits_for(graph: &DesignGraph, operation: usize, steps: &[FlowStep], store: usize) -> bool {
    let leads_there = |arrow: &usize| {
        let target = graph.arrows[*arrow].to;
        target == store
            || waits_for(
                graph,
                operation,
                &graph.operations[operation].flows[target],
                store,
            )
    };
    steps.iter().any(|step| match step {
        FlowStep::Call(arrow) => leads_there(arrow),
        FlowStep::Choose(arrows) => arrows.iter().all(leads_there),
        FlowStep::Parallel(steps) | FlowStep::Lookup(_, steps) => {
            waits_for(graph, operation, steps, store)
        }
        _ => false,
    })
}

impl Design {
    /// Gives a design without any settings those of a graph file.
    pub(super) fn with_drawing(
        mut self,
        mut drawing: DesignDrawing,
        catalog: &Catalog,
    ) -> Result<Self, DrawingError> {
        if !drawing.operations.is_empty() {
            return Err(DrawingError::new(
                "the scenario defines the operations; remove [operations] or the scenario"
                    .to_owned(),
            ));
        }
        (drawing.scenario, drawing.claims) = (None, Vec::new());
        use_cache_as_store(&mut drawing);
        let mut scenario_settings = Vec::new();
        for each in drawing
            .boxes
            .iter_mut()
            .filter(|it| find_preset(&it.kind).is_some_and(|it| it.behavior == BehaviorKind::Store))
        {
            let mut own = self.clone();
            for known in SCENARIO_SETTINGS.into_iter().filter_map(setting::find) {
                if let Some(value) = each.settings.remove(known.name) {
                    let value = setting::normalize_value(known.name, &value);
                    known
                        .validate_value(&value)
                        .map_err(|it| DrawingError::at_box(&each.id, &it))?;
                    own.settings.insert(known.name, value.clone());
                    scenario_settings.push((each.id.clone(), known.name, value));
                }
            }
            if own.splits_item_across_keys() && !own.is_ranged() {
                each.settings
                    .entry("hotsplit".to_owned())
                    .or_insert(own.setting("split").to_owned());
            }
        }
        self.graph_file = Some(GraphFile {
            drawing,
            scenario_settings,
        });
        let graph = self.to_graph(catalog)?;
        self.with_main_store(&graph)
    }

    /// Takes the settings of the graph's main store, which predictions, follow-ups and estimates are about.
    pub(super) fn with_main_store(self, graph: &DesignGraph) -> Result<Self, DrawingError> {
        let main = self.main_store(graph).ok_or_else(|| {
            DrawingError::new(
                "the scenario's writes reach no store; draw an arrow to one".to_owned(),
            )
        })?;
        for (index, operation) in graph.operations.iter().enumerate() {
            if !reached_boxes(graph, index).iter().any(|&it| {
                matches!(
                    graph.boxes[it].kind(),
                    BehaviorKind::Store | BehaviorKind::Cache
                )
            }) {
                return Err(DrawingError::new(format!(
                    "the scenario's operation '{}' reaches no store or cache; draw an arrow for it",
                    operation.name
                )));
            }
        }
        for store in graph.boxes_of_kind(BehaviorKind::Store) {
            if (0..graph.operations.len()).any(|it| reached_boxes(graph, it).contains(&store)) {
                let checked = self.project_store(graph, store).check_compatibility();
                checked.map_err(|(_, message)| {
                    DrawingError::at_box(&graph.boxes[store].id, &message)
                })?;
            }
        }
        let projected = self.project_store(graph, main);
        let free_form = free_form_boxes(graph, &Vec::from_iter(0..graph.operations.len()));
        Ok(Self {
            graph_file: self.graph_file,
            free_form,
            ..projected
        })
    }

    /// Describes one store of a graph as a design of its own, whose clients use it as its callers do.
    fn project_store(&self, graph: &DesignGraph, index: usize) -> Self {
        let (each, mut other) = (&graph.boxes[index], self.with_store_only());
        let store = each.as_store().expect("the caller has chosen a store");
        let nodes = each.machines.nodes.max(store.replication);
        let is_chosen = graph.drawing.boxes[index].settings.contains_key("conflict");
        let counts = self
            .scenario
            .operation_of_kind(OperationKind::Count)
            .is_some();
        let conflict = if counts && !is_chosen {
            Some("counter".to_owned())
        } else {
            store.conflict.clone()
        };
        let has_keys = graph.boxes.iter().enumerate().any(|(from, it)| {
            let mut onward = (0..graph.operations.len())
                .flat_map(|operation| graph.arrows_used(operation, &[from]));
            it.common.idempotent && (from == index || onward.any(|it| graph.arrows[it].to == index))
        });
        other.settings = [("architecture", store.architecture.word().to_owned())].into();
        for (name, value) in [
            ("nodes", Some(nodes.to_string())),
            ("zones", Some(each.zones().len().min(nodes).to_string())),
            ("replication", Some(store.replication.to_string())),
            ("partitions", Some(store.partitions.to_string())),
            ("minreplicas", Some(store.min_replicas.to_string())),
            ("conflict", conflict),
            ("sloppy", store.sloppy.then(|| "on".to_owned())),
            ("tokens", store.virtual_nodes.map(|it| it.to_string())),
            ("ttl", format_seconds(store.ttl)),
            (
                "durability",
                store.is_in_memory.then(|| "memory".to_owned()),
            ),
            ("retries", has_keys.then(|| "token".to_owned())),
        ] {
            if let Some(value) =
                value.filter(|_| setting::find(name).is_some_and(|it| other.uses_setting(it)))
            {
                other.settings.insert(name, value);
            }
        }
        let own = self
            .graph_file
            .iter()
            .flat_map(|it| &it.scenario_settings)
            .filter(|it| graph.find_box(&it.0) == Some(index));
        other.settings.extend(own.map(|it| (it.1, it.2.clone())));
        other.project_levels(graph, index, store.architecture);
        // Serial writes use Paxos, and a read of one replica is then a local one.
        if store.conflict.is_none()
            && store.write_level == "serial"
            && store.architecture == StoreArchitecture::Leaderless
        {
            other.settings.insert("conflict", "cas".to_owned());
            for level in other.levels.values_mut().filter(|it| *it == "1") {
                "local_serial".clone_into(level);
            }
        }
        other.project_sections(graph, index);
        other
    }

    /// Gives each operation the weakest level with which it reaches the store.
    fn project_levels(
        &mut self,
        graph: &DesignGraph,
        store: usize,
        architecture: StoreArchitecture,
    ) {
        self.levels.clear();
        for (index, operation) in graph.operations.iter().enumerate() {
            let senders = Vec::from_iter(operation.clients.iter().map(|it| it.0));
            let arrows = graph.arrows_used(index, &senders).into_iter();
            let levels = arrows
                .filter(|&it| graph.arrows[it].to == store)
                .filter_map(|it| graph.level(it, index));
            let weakest = levels.min_by_key(|it| {
                if let ReplicaLevel::Count(count) = it {
                    *count
                } else {
                    usize::MAX
                }
            });
            let level = match (weakest, architecture, operation.is_read()) {
                (None | Some(ReplicaLevel::Leader), ..) | (_, StoreArchitecture::Raft, false) => {
                    continue;
                }
                (Some(ReplicaLevel::Lease), ..) => "lease".to_owned(),
                (Some(ReplicaLevel::Serial), ..) => "serial".to_owned(),
                (_, StoreArchitecture::Raft | StoreArchitecture::Primary, true) => {
                    "replica".to_owned()
                }
                (Some(ReplicaLevel::Count(count)), ..) => count.to_string(),
            };
            self.levels.insert(operation.name.clone(), level);
        }
    }

    /// Copies the store's services and regions, and the time for which the caches in front of it can keep a value.
    fn project_sections(&mut self, graph: &DesignGraph, index: usize) {
        let (each, regions) = (&graph.boxes[index], graph.regions_of(index).len());
        let Some(store) = each.as_store() else { return };
        let section = |name: &str| (name.to_owned(), toml::Table::new().into());
        self.sections = services_of(store).into_iter().map(section).collect();
        for (name, value) in &each.settings {
            let service = name
                .split_once('.')
                .map(|it| it.0)
                .filter(|it| SERVICE_SECTIONS.contains(it));
            if name == "election" || service.is_some_and(|it| self.has_section(it)) {
                self.set_in_section(name, value);
            }
        }
        self.set_in_section("store.hotsplit", &store.hot_split.to_string());
        if regions > 1 {
            self.set_in_section("regions.count", &regions.to_string());
            self.set_in_section("regions.design", store.layout.word());
            self.set_in_section(
                "regions.failover",
                &format_seconds(graph.regions.failover).unwrap_or_default(),
            );
        }
        let read = graph.operations.iter().position(|it| it.is_read());
        let reached = read.map_or_else(Vec::new, |it| reached_boxes(graph, it));
        let ttl = reached
            .iter()
            .filter_map(|&it| Some(graph.boxes[it].as_cache()?.ttl))
            .reduce(f64::max);
        if let Some(ttl) = ttl.filter(|_| reached.contains(&index)) {
            self.set_in_section("cache.ttl", format_seconds(ttl).as_deref().unwrap_or("off"));
        }
    }

    /// Returns the stores that provide a service. Large values can have their own store, such as an object store, but the
    /// other services are about the data in the main one.
    pub(crate) fn stores_for_service(&self, claim: ServiceClaim) -> Vec<Self> {
        let mut stores = Vec::new();
        if claim == ServiceClaim::NeverTorn
            && self.is_graph_file()
            && let Ok(graph) = &self.to_graph(Catalog::built_in())
        {
            let writes = (0..graph.operations.len()).filter(|&it| !graph.operations[it].is_read());
            let written = BTreeSet::from_iter(writes.flat_map(|it| reached_boxes(graph, it)));
            let holders = written
                .into_iter()
                .filter(|&it| graph.boxes[it].as_store().is_some_and(|it| it.has_blobs));
            stores.extend(holders.map(|it| Self {
                free_form: self.free_form.clone(),
                ..self.project_store(graph, it)
            }));
        }
        if stores.is_empty() {
            vec![self.clone()]
        } else {
            stores
        }
    }

    /// If several client boxes read, returns the name of each with a design in which the others only write. It leaves out a
    /// client that shares a cache with another reader, because that reader could fill it with a stale value.
    pub(crate) fn with_each_reader_alone(&self) -> Vec<(String, Self)> {
        let Some(graph) = self
            .graph_file
            .as_ref()
            .and_then(|_| self.to_graph(Catalog::built_in()).ok())
        else {
            return Vec::new();
        };
        let reads = || {
            graph
                .operations
                .iter()
                .enumerate()
                .filter(|it| it.1.is_read())
        };
        let readers = BTreeSet::from_iter(reads().flat_map(|it| &it.1.clients).map(|it| it.0));
        let caches = |client: usize| {
            let arrows = reads().flat_map(|it| graph.arrows_used(it.0, &[client]));
            BTreeSet::from_iter(
                arrows
                    .map(|it| graph.arrows[it].to)
                    .filter(|&it| graph.boxes[it].as_cache().is_some()),
            )
        };
        let alone = |&reader: &usize| {
            let mut drawing = graph.drawing.clone();
            for &other in readers.iter().filter(|&&it| it != reader) {
                caches(reader).is_disjoint(&caches(other)).then_some(())?;
                let id = &graph.boxes[other].id;
                let sent = graph
                    .operations
                    .iter()
                    .filter(|it| !it.is_read() && it.clients.iter().any(|it| it.0 == other));
                let (writes, index) = (
                    Vec::from_iter(sent.map(|it| it.name.as_str())),
                    drawing.box_index(id)?,
                );
                if writes.is_empty() {
                    drawing.boxes.remove(index);
                    drawing.arrows.retain(|it| it.from != *id && it.to != *id);
                } else {
                    drawing.boxes[index]
                        .settings
                        .insert("operations".to_owned(), writes.join(","));
                }
            }
            let design = self.with_graph_changes(&graph, &drawing.read().ok()?)?;
            Some((graph.boxes[reader].name().to_owned(), design))
        };
        readers
            .iter()
            .filter(|_| readers.len() > 1)
            .filter_map(alone)
            .collect()
    }

    /// Returns the stores for which a counterexample to `claim` is also one for the whole design.
    pub(crate) fn stores_under_test(&self, claim: &Claim) -> Vec<Self> {
        if !self.is_graph_file() {
            return vec![self.clone()];
        }
        let Ok(graph) = &self.to_graph(Catalog::built_in()) else {
            return Vec::new();
        };
        let mut operations = claim.operations(self.scenario);
        if operations.is_empty() {
            operations.extend(
                self.scenario
                    .first_write_operation()
                    .and_then(|it| self.scenario.operation_index(&it.name)),
            );
        }
        let (mut stores, main) = (
            graph.boxes_of_kind(BehaviorKind::Store),
            self.main_store(graph),
        );
        stores.retain(|store| {
            operations
                .iter()
                .all(|&it| reached_boxes(graph, it).contains(store))
        });
        let is_direct = |store| {
            operations.iter().all(|&index| {
                let operation = &graph.operations[index];
                operation
                    .clients
                    .iter()
                    .any(|it| waits_for(graph, index, &operation.flows[it.0], store))
            })
        };
        let applies = |store: usize| match claim {
            // These depend on what the store does with a write, however it arrives.
            Claim::StaysDeleted | Claim::EvenLoad(_) | Claim::FewVersions(..) => true,
            Claim::Ends(_) => Some(store) == main,
            // Another store may keep the write, or refuse the second client.
            Claim::Kept(_) => stores.len() == 1 && is_direct(store),
            Claim::OneWins(_) => stores.iter().copied().find(|&it| is_direct(it)) == Some(store),
            Claim::MinorityRefuses(_) => stores.iter().all(|&it| is_direct(it) == (it == store)),
            Claim::LimitHolds(_) => {
                graph.boxes_of_kind(BehaviorKind::Limiter).is_empty() && Some(store) == main
            }
            _ => is_direct(store),
        };
        stores
            .iter()
            .filter(|&&it| applies(it))
            .map(|&it| self.project_store(graph, it))
            .collect()
    }
}
