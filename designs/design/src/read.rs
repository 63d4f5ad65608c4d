//! Checks a drawing, and gives its boxes, arrows and operations their types.

use kvorum::blocking::RealStore;

use crate::close_up::{DrawnNodes, StoreParts, merge_close_ups};
use crate::data::{read_data, read_pattern};
use crate::drawing::{
    ARROWS_MAX, AUTO_NODES_MAX, BOXES_MAX, DesignDrawing, DrawingError, DrawnArrow, DrawnBox,
    NAME_CHARACTERS_MAX, OPERATIONS_MAX, SettingsByName, WrittenSettings,
};
use crate::graph::{DesignGraph, GraphArrow, GraphBox, GraphOperation};
use crate::level::ReplicaLevel;
use crate::options::{
    ArrowOptions, BalancerRole, BehaviorKind, BoxBehavior, CachingPolicy, CallOptions,
    CommonOptions, MachineOptions, ManagedStore, OperationOptions, RegionOptions,
    StoreArchitecture, StoreCompaction, StoreLayout, StoreOptions, WorkloadOptions,
};
use crate::part::{DrawnStore, PARTS_SETTING, list_drawn_parts};
use crate::product::BoxProduct;
use crate::recent::RecentResults;
use crate::setting::{OptionSpec, check_names, suggest};
use crate::zookeeper::ENSEMBLE_KIND;
use crate::{direction, flow, homes};

/// The most replicas of a key with a primary, and in the other architectures.
const PRIMARY_REPLICAS_MAX: usize = 16;
const QUORUM_REPLICAS_MAX: usize = 9;
const OPEN_LIMITER_TIMEOUT: &str = "200ms";

/// The number of graphs to remember. A design is read again for each of its requirements.
const RECENT_GRAPHS_MAX: usize = 8;

static RECENT_GRAPHS: RecentResults<DesignDrawing, DesignGraph> =
    RecentResults::new(RECENT_GRAPHS_MAX);

/// A setting, whether it has an effect, and what it needs in order to have one.
type Precondition = (&'static str, bool, &'static str);

/// The settings that turn a store's mechanisms on and off. Version 1 of the file format has none of them.
pub(crate) const MECHANISM_SETTINGS: [&str; 17] = [
    "wal",
    "fsync",
    "sstables",
    "compaction",
    "bloom",
    "tombstones",
    "eviction",
    "partitioned",
    "partitionmap",
    "splitting",
    "zoneaware",
    "evenzones",
    "failfast",
    "gossip",
    "hints",
    "readrepair",
    "antientropy",
];

/// A drawing in which each store is one box.
pub(crate) struct MergedDrawing {
    pub(crate) drawing: DesignDrawing,
    parts: StoreParts,
    nodes: DrawnNodes,
    notes: Vec<String>,
}

impl MergedDrawing {
    /// Returns the ID of a box, followed by those of the boxes that were merged into it.
    pub(crate) fn members(&self, id: &String) -> Vec<String> {
        let others = self.parts.get(id).into_iter().flatten();
        [id].into_iter().chain(others).cloned().collect()
    }
}

impl DrawnArrow {
    fn error(&self, message: &str) -> DrawingError {
        DrawingError::at_arrow(&self.from, &self.to, message)
    }
}

impl DesignDrawing {
    pub(crate) fn merge_stores(&self) -> Result<MergedDrawing, DrawingError> {
        self.check_limits()?;
        let mut settled = self.clone();
        let notes = settled.settle_zookeepers();
        let (drawing, parts, nodes) = merge_close_ups(&settled, &self.arrow_ends()?)?;
        let mut merged = MergedDrawing {
            drawing,
            parts,
            nodes,
            notes,
        };
        for index in 0..merged.drawing.boxes.len() {
            let members = merged.members(&merged.drawing.boxes[index].id);
            merged
                .notes
                .extend(list_drawn_parts(self, &mut merged.drawing, index, &members));
        }
        Ok(merged)
    }

    /// Returns the IDs of the drawn boxes, with those together that run as one store or cache.
    #[must_use]
    pub fn merged_boxes(&self) -> Vec<Vec<String>> {
        let Ok(merged) = self.merge_stores() else {
            return self.boxes.iter().map(|it| vec![it.id.clone()]).collect();
        };
        let drawn = |each: &DrawnBox| {
            let mut members = merged.members(&each.id);
            members.retain(|it| self.box_index(it).is_some());
            members
        };
        merged.drawing.boxes.iter().map(drawn).collect()
    }

    /// Reads the drawing as an interviewer would, or returns the first reason why it has no sensible reading.
    pub fn read(&self) -> Result<DesignGraph, DrawingError> {
        if let Some(graph) = RECENT_GRAPHS.get(self) {
            return Ok(graph);
        }
        Ok(RECENT_GRAPHS.insert(self.clone(), self.derive_graph()?))
    }

    fn derive_graph(&self) -> Result<DesignGraph, DrawingError> {
        let MergedDrawing {
            mut drawing,
            mut parts,
            mut nodes,
            mut notes,
        } = self.merge_stores()?;
        notes.extend(drawing.add_missing_client());
        let in_section =
            |name: &'static str| move |message| DrawingError::new(format!("{name}: {message}"));
        check_names(&self.workload, &[WorkloadOptions::SPECS]).map_err(in_section("workload"))?;
        check_names(&self.regions, &[RegionOptions::SPECS]).map_err(in_section("regions"))?;
        let workload = WorkloadOptions::parse(&self.workload).map_err(in_section("workload"))?;
        let mut regions = RegionOptions::parse(&self.regions).map_err(in_section("regions"))?;
        if !self.regions.contains_key("count") {
            let named = self
                .boxes
                .iter()
                .filter_map(|it| CommonOptions::parse(&it.settings).ok()?.region);
            regions.count = named.max().unwrap_or(1);
        }
        let mut graph = DesignGraph {
            operations: self.read_operations().map_err(in_section("operations"))?,
            drawing: Self::default(),
            boxes: Vec::new(),
            arrows: Vec::new(),
            order: Vec::new(),
            attributes: Vec::new(),
            tables: Vec::new(),
            notes,
            workload,
            regions,
        };
        for drawn in &drawing.boxes {
            let mut counted = drawn.clone();
            counted
                .settings
                .retain(|name, _| name != "nodes" || !drawn.sizes_itself());
            let mut read = read_box(&mut graph, &drawing, &counted)
                .map_err(|it| DrawingError::at_box(&drawn.id, &it))?;
            read.parts = parts.remove(&drawn.id).unwrap_or_default();
            read.drawn_nodes = nodes.remove(&drawn.id).unwrap_or_default();
            if drawn.sizes_itself() {
                allow_sizing(&mut read);
            }
            read.drawn_nodes
                .retain(|it| it.machines.end <= read.machines.nodes);
            graph.boxes.push(read);
        }
        for (index, (drawn, ends)) in drawing.arrows.iter().zip(drawing.arrow_ends()?).enumerate() {
            if drawn.is_unused() {
                continue;
            }
            let read = read_arrow(&graph, drawn, index, ends);
            graph.arrows.push(read.map_err(|it| drawn.error(&it))?);
        }
        if graph.boxes.is_empty() {
            return Err(DrawingError::new(
                "the design has no store; add a client, a store and an arrow between them. In a file, write \
                 arrows = [\"users -> db\"] and then [boxes], with users = \"client\" and db = \"store\"",
            ));
        }
        graph.drawing = drawing;
        read_data(&mut graph)?;
        direction::orient_arrows(&mut graph)?;
        for arrow in 0..graph.arrows.len() {
            let call = read_call(&graph, arrow);
            graph.arrows[arrow].call = call.map_err(|it| {
                DrawingError::at_arrow(&graph.source(arrow).id, &graph.target(arrow).id, &it)
            })?;
        }
        homes::assign_roles(&mut graph)?;
        flow::derive_flows(&mut graph)?;
        for index in 0..graph.boxes.len() {
            let unrun = graph.unrun_zookeeper_parts(index);
            let each = &mut graph.boxes[index];
            (graph.notes).extend(unrun.iter().map(|it| it.note(each.name())));
            each.unrun.extend(unrun);
        }
        Ok(graph)
    }

    /// If no client sends anything, adds one that calls the boxes at which the arrows start. Returns a note about that.
    fn add_missing_client(&mut self) -> Option<String> {
        let senders = || {
            self.boxes
                .iter()
                .filter(|each| self.arrows.iter().any(|it| it.from == each.id))
        };
        let kind = |each: &DrawnBox| each.preset().ok().map(|it| it.behavior);
        let is_entry = |each: &&DrawnBox| {
            !matches!(kind(each), Some(BehaviorKind::Worker | BehaviorKind::Store))
                && self.arrows.iter().all(|it| it.to != each.id)
        };
        let is_unfinished = |each: &DrawnBox| {
            kind(each) == Some(BehaviorKind::Client)
                && self.arrows.iter().all(|it| it.to != each.id)
        };
        let entries: Vec<String> = senders().filter(is_entry).map(|it| it.id.clone()).collect();
        if entries.is_empty()
            || self.boxes.iter().any(is_unfinished)
            || senders().any(|it| kind(it) == Some(BehaviorKind::Client))
        {
            return None;
        }
        let id = ["client", "caller", "sender"]
            .into_iter()
            .find(|it| self.box_index(it).is_none())?;
        self.add_box(id, "client", &[]);
        entries.iter().for_each(|it| self.add_arrow(id, it, &[]));
        Some(format!(
            "No drawn client sends requests, so they start at {}.",
            entries.join(", ")
        ))
    }

    fn check_limits(&self) -> Result<(), DrawingError> {
        if let Some(extra) = self.boxes.get(BOXES_MAX) {
            return Err(DrawingError::at_box(
                &extra.id,
                &format!(
                    "a design can have {BOXES_MAX} boxes; draw identical servers as one box with nodes"
                ),
            ));
        }
        if let Some(extra) = self.arrows.get(ARROWS_MAX) {
            let message = format!("a design can have {ARROWS_MAX} arrows; remove some");
            return Err(extra.error(&message));
        }
        let labels = self
            .boxes
            .iter()
            .map(|it| &it.settings)
            .chain(self.arrows.iter().map(|it| &it.settings))
            .filter_map(|it| it.get("label"));
        let mut names = self
            .boxes
            .iter()
            .map(|it| &it.id)
            .chain(self.operations.iter().map(|it| &it.0))
            .chain(labels);
        if let Some(name) = names
            .find(|it| it.contains(char::is_control) || it.chars().count() > NAME_CHARACTERS_MAX)
        {
            return Err(DrawingError::new(format!(
                "the name '{name:.40}' must be one line of at most {NAME_CHARACTERS_MAX} characters"
            )));
        }
        match self
            .boxes
            .iter()
            .enumerate()
            .find(|(index, it)| it.id.is_empty() || self.box_index(&it.id) != Some(*index))
        {
            Some((_, repeated)) => Err(DrawingError::at_box(
                &repeated.id,
                "each box needs its own ID; rename it",
            )),
            None => Ok(()),
        }
    }

    fn arrow_ends(&self) -> Result<Vec<(usize, usize)>, DrawingError> {
        let find = |arrow: &DrawnArrow, id: &str| {
            self.box_index(id).ok_or_else(|| {
                let similar =
                    kvorum::script::nearest(id, self.boxes.iter().map(|it| it.id.as_str()));
                let advice = similar.map_or("add it to [boxes]".to_owned(), |it| {
                    format!("did you mean '{it}'?")
                });
                arrow.error(&format!("there is no box '{id}'; {advice}"))
            })
        };
        self.arrows
            .iter()
            .map(|it| Ok((find(it, &it.from)?, find(it, &it.to)?)))
            .collect()
    }

    /// Returns the operations. Each has its weight as its fraction, until the flows show which ones a client sends.
    pub fn read_operations(&self) -> Result<Vec<GraphOperation>, String> {
        if self.operations.is_empty() {
            let mut usual = Self::default();
            usual.add_operation("get", &[("kind", "read")]);
            usual.add_operation("put", &[]);
            return usual.read_operations();
        }
        if self.operations.len() > OPERATIONS_MAX {
            return Err(format!(
                "a design can have {OPERATIONS_MAX} operations; combine some"
            ));
        }
        let read = |(name, written): &(String, WrittenSettings)| {
            let (OperationOptions { effect, weight }, pattern) =
                read_pattern(self, written).map_err(|it| format!("{name}: {it}"))?;
            Ok(GraphOperation {
                name: name.clone(),
                effect,
                pattern,
                accesses: Vec::new(),
                fraction: weight,
                clients: Vec::new(),
                flows: Vec::new(),
                roles: Vec::new(),
                leads_to_event: Vec::new(),
            })
        };
        self.operations.iter().map(read).collect()
    }
}

impl DesignGraph {
    /// Returns whether a list such as `reads, delete` names each operation.
    pub fn select_operations(&self, list: &str) -> Result<Vec<bool>, String> {
        select_operations(&self.operations, list)
    }
}

pub(crate) fn select_operations(
    operations: &[GraphOperation],
    list: &str,
) -> Result<Vec<bool>, String> {
    let names: Vec<&str> = operations.iter().map(|it| it.name.as_str()).collect();
    let mut selected = vec![false; names.len()];
    for word in list
        .split([',', '/', '+', '&'])
        .flat_map(|it| it.split(" and "))
        .map(|it| it.trim().to_lowercase())
    {
        let named = names.iter().position(|it| it.to_lowercase() == word);
        for (index, operation) in operations.iter().enumerate() {
            selected[index] |= match (named, word.as_str()) {
                (Some(named), _) => named == index,
                (_, "all") => true,
                (_, "read" | "reads") => operation.is_read(),
                (_, "write" | "writes") => !operation.is_read(),
                _ => {
                    return Err(format!(
                        "there is no operation '{word}'; {}",
                        suggest(&word, &[&names[..], &["reads", "writes", "all"]].concat())
                    ));
                }
            };
        }
    }
    Ok(selected)
}

fn read_box(
    graph: &mut DesignGraph,
    drawing: &DesignDrawing,
    drawn: &DrawnBox,
) -> Result<GraphBox, String> {
    let preset = drawn.preset().map_err(|it| it.message)?;
    let is_open = drawn.settings.contains_key(PARTS_SETTING);
    let (mut settings, own, unrun) = if is_open {
        let store = DrawnStore::new(drawing, drawn)
            .ok_or("only a store has parts; set kind = \"store\", or remove them")?;
        let expanded = store.expand()?;
        graph.notes.extend(expanded.notes);
        (expanded.defaults, expanded.written, expanded.unrun)
    } else {
        (preset.settings.clone(), drawn.settings.clone(), Vec::new())
    };
    let (kind, mut written, mut levels) = (
        preset.behavior,
        WrittenSettings::new(),
        WrittenSettings::new(),
    );
    for (name, value) in &own {
        match name.split_once('.').filter(|_| kind == BehaviorKind::Store) {
            Some(("levels", list)) => {
                let selected = graph
                    .operations
                    .iter()
                    .zip(graph.select_operations(list)?)
                    .filter(|it| it.1);
                levels
                    .extend(selected.map(|(operation, _)| (operation.name.clone(), value.clone())));
                continue;
            }
            Some((option, _)) => drop(written.entry(option.to_owned()).or_insert("on".to_owned())),
            None => {}
        }
        written.insert(name.clone(), value.clone());
    }
    check_names(&written, &kind.tables())?;
    settings.extend(written.clone());
    let (mut common, mut machines) = (
        CommonOptions::parse(&settings)?,
        MachineOptions::parse(&settings)?,
    );
    let mut behavior = kind.parse_options(&settings)?;
    CallOptions::parse(&settings)?;
    graph.select_operations(&common.operations)?;
    if !settings.contains_key("nodes") {
        machines.nodes = kind.default_nodes().max(common.zones);
    }
    let regions = common.region.map_or(graph.regions.count, |_| 1);
    if let BoxBehavior::Store(store) = &mut behavior {
        let spans_regions = store.layout == StoreLayout::Consensus;
        let spanned = if spans_regions { regions } else { 1 };
        let nodes = machines.nodes * spanned;
        match (
            store.replication > nodes,
            written.contains_key("replication"),
            written.contains_key("nodes"),
        ) {
            (false, ..) => {}
            (_, false, _) => store.replication = nodes,
            (_, _, false) => machines.nodes = store.replication,
            _ => {
                return Err(
                    "each replica needs its own node; add nodes, or lower the replication factor"
                        .to_owned(),
                );
            }
        }
        // A database that isn't sharded has only one use for further nodes, which is to serve reads.
        if store.architecture == StoreArchitecture::Primary
            && store.partitions == 1
            && !is_open
            && ["replication", "partitions", "write"]
                .iter()
                .all(|it| !written.contains_key(*it))
            && store.parse_level(&store.read_level, true)? == ReplicaLevel::Count(1)
        {
            store.replication = machines.nodes.min(PRIMARY_REPLICAS_MAX);
        }
        // Every node of an ensemble votes.
        let is_etcd = preset.like == Some(RealStore::Etcd)
            && store.architecture == StoreArchitecture::Raft
            && store.replication > 1
            && (store.partitions == 1 || !store.is_partitioned);
        let is_ensemble = preset.name == ENSEMBLE_KIND && !is_open || is_etcd;
        if is_ensemble && !written.contains_key("replication") {
            store.replication = machines.nodes.min(QUORUM_REPLICAS_MAX);
        }
        // A preset's sloppy quorum gives way to the written settings that rule it out.
        let can_be_sloppy = store.has_hints
            && store.architecture == StoreArchitecture::Leaderless
            && store.is_partitioned
            && store.replication > 1;
        if store.sloppy && !can_be_sloppy && !written.contains_key("sloppy") {
            store.sloppy = false;
            settings.remove("sloppy");
        }
        settle_durability(store, &written)?;
        // So does its periodic fsync.
        let can_defer_fsync = store.has_wal && store.architecture == StoreArchitecture::Leaderless;
        if !can_defer_fsync && !written.contains_key("fsync") {
            store.fsync_interval = 0.0;
            settings.remove("fsync");
        }
        if !store.is_partitioned {
            let used = store.replication.div_ceil(spanned);
            if settings.contains_key("nodes") && used < machines.nodes {
                graph.notes.push(format!(
                    "Nothing partitions the keys of {}, so it uses only {used} of its {} nodes. A hash ring would use them all.",
                    drawn.id, machines.nodes
                ));
            }
            (machines.nodes, store.partitions, store.has_splitting) = (used, 1, false);
            // Every node is a replica, so spreading the nodes over zones would be zone-aware placement.
            if !store.is_zone_aware && !written.contains_key("zones") {
                common.zones = 1;
            }
        }
        if store.architecture != StoreArchitecture::Leaderless
            && store.placement == "modulo"
            && written.contains_key("partitions")
            && store.partitions > machines.nodes
        {
            graph.notes.push(format!(
                "{} has more shards than nodes, so its hash mod N runs as fixed partitions. N stays {} when a node joins.",
                drawn.id, store.partitions
            ));
            "partitions".clone_into(&mut store.placement);
        }
        // With range partitioning, an item's keys are adjacent, so they stay on the same replicas.
        if graph.splits_items(store) && !store.is_ranged && !settings.contains_key("hotsplit") {
            store.hot_split = store.split;
        }
        store.parse_level(&store.read_level, true)?;
        store.parse_level(&store.write_level, false)?;
    }
    let read = GraphBox {
        id: drawn.id.clone(),
        parts: Vec::new(),
        drawn_nodes: Vec::new(),
        preset,
        product: BoxProduct::of_box(drawing, drawn, kind),
        behavior,
        common,
        machines,
        node_range: None,
        levels,
        chooses_conflict: if is_open { &settings } else { &written }.contains_key("conflict"),
        is_open,
        unrun,
        settings,
    };
    let mut preconditions = box_preconditions(&read, regions);
    preconditions.push((
        "region",
        read.common.region <= Some(graph.regions.count),
        "a higher count in [regions]",
    ));
    check_preconditions(&written, &kind.tables(), &preconditions)?;
    Ok(read)
}

/// Sets the counts that a box can size itself to. The lowest one tolerates the same faults as the usual count.
fn allow_sizing(each: &mut GraphBox) {
    let drawn = each.drawn_nodes.iter().map(|it| it.machines.end);
    let (mut least, mut most) = (
        drawn.fold(each.zones().len().max(3), usize::max),
        AUTO_NODES_MAX,
    );
    match &each.behavior {
        BoxBehavior::Store(it) if !it.is_partitioned => most = each.machines.nodes,
        // A sloppy quorum needs fallback nodes.
        BoxBehavior::Store(it) if it.sloppy => least = least.max(each.machines.nodes),
        BoxBehavior::Store(it) => {
            least = least.max(it.replication);
            if it.has_fixed_partitions() {
                most = most.min(it.partitions * it.replication);
            }
        }
        BoxBehavior::Cache(it) => least = least.max(it.hot_copies),
        BoxBehavior::Service(it) => most = it.nodes_max.unwrap_or(most),
        _ => {}
    }
    each.machines.nodes = each.machines.nodes.max(least).min(most);
    each.node_range = Some(least.min(most)..=most);
}

/// Makes `durability = "memory"` mean the same as having neither a write-ahead log nor SSTables.
fn settle_durability(store: &mut StoreOptions, written: &WrittenSettings) -> Result<(), String> {
    for (name, is_on) in [("wal", store.has_wal), ("sstables", store.has_sstables)] {
        if store.is_in_memory && is_on && written.contains_key(name) {
            return Err(format!(
                "{name} = \"on\" needs durability = \"synced\"; change one of the two"
            ));
        }
    }
    if !store.is_in_memory && !store.has_wal && written.contains_key("durability") {
        return Err("durability = \"synced\" needs wal = \"on\"; change one of the two".to_owned());
    }
    store.is_in_memory |= !store.has_wal && !store.has_sstables;
    store.has_wal &= !store.is_in_memory;
    store.has_sstables &= !store.is_in_memory;
    Ok(())
}

fn mechanism_preconditions(store: &StoreOptions) -> Vec<Precondition> {
    let uses_paxos = store.conflict.as_deref() == Some("cas");
    let mut all = Vec::from(
        ["partitionmap", "placement", "partitioning", "vnodes"]
            .map(|name| (name, store.is_partitioned, "a partitioned store")),
    );
    all.extend(["purge", "grace"].map(|name| (name, store.has_tombstones, "tombstones")));
    all.extend([
        (
            "compaction",
            store.has_sstables || store.compaction == StoreCompaction::Off,
            "SSTables",
        ),
        ("eviction", !store.has_sstables, "a store without SSTables"),
        ("sloppy", store.has_hints, "hints"),
        ("fsync", store.has_wal, "a write-ahead log"),
        (
            "conflict",
            !uses_paxos || store.has_tombstones,
            "tombstones",
        ),
        (
            "conflict",
            !uses_paxos || !store.evicts,
            "a store without eviction",
        ),
    ]);
    all
}

fn box_preconditions(read: &GraphBox, regions: usize) -> Vec<Precondition> {
    let nodes = read.machines.nodes;
    let mut all = vec![("pause", read.machines.paused > 0.0, "paused above 0%")];
    let without_machines = |has_machines, need| {
        MachineOptions::SPECS
            .iter()
            .map(move |it| (it.name, has_machines, need))
    };
    match &read.behavior {
        BoxBehavior::Balancer(it) => all.push((
            "refresh",
            it.role != BalancerRole::Proxy,
            "role = \"dns\" or \"map\"",
        )),
        BoxBehavior::Service(it) => all.extend([
            ("startup", it.nodes_max.is_some(), "autoscale"),
            (
                "autoscale",
                it.nodes_max >= Some(nodes),
                "to be at least nodes",
            ),
        ]),
        BoxBehavior::Cache(it) => {
            all.extend(without_machines(!it.is_local, "scope = \"shared\""));
            all.extend([
                (
                    "invalidate",
                    it.policy == CachingPolicy::Aside,
                    "policy = \"aside\"",
                ),
                (
                    "hotcopies",
                    it.hot_copies <= nodes,
                    "at least as many nodes",
                ),
            ]);
        }
        BoxBehavior::Store(it) => {
            let [leaderless, raft, primary] =
                [0, 1, 2].map(|index| it.architecture == StoreArchitecture::ALL[index]);
            let spans_regions = it.layout == StoreLayout::Consensus;
            let (is_own, own_store) = (
                it.managed == ManagedStore::None,
                "a store that isn't managed",
            );
            all.extend(without_machines(is_own, own_store));
            all.extend([
                ("election", !leaderless, "an architecture with leaders"),
                (
                    "partitions",
                    !leaderless || it.has_fixed_partitions(),
                    "an architecture with leaders, or placement = \"partitions\"",
                ),
            ]);
            all.extend(
                [
                    "sloppy",
                    "conflict",
                    "vnodes",
                    "placement",
                    "purge",
                    "grace",
                    "writers",
                    "tombstones",
                    "gossip",
                    "hints",
                    "readrepair",
                    "antientropy",
                    "fsync",
                    "evenzones",
                    "failfast",
                ]
                .map(|name| (name, leaderless, "architecture = \"leaderless\"")),
            );
            let for_own = ["disk", "diskrate", "iops", "zonereads", "replication"];
            all.extend(for_own.map(|name| (name, is_own, own_store)));
            all.extend(MECHANISM_SETTINGS.map(|name| (name, is_own, own_store)));
            all.extend(mechanism_preconditions(it));
            let for_raft = [
                "splitting",
                "leasereads",
                "transactions",
                "stream",
                "index",
                "blobs",
                "migration",
            ];
            all.extend(for_raft.map(|name| (name, raft, "architecture = \"raft\"")));
            all.extend([
                (
                    "replication",
                    primary || it.replication <= QUORUM_REPLICAS_MAX,
                    "architecture = \"primary\"",
                ),
                ("minreplicas", primary, "architecture = \"primary\""),
                (
                    "minreplicas",
                    it.min_replicas < it.replication,
                    "more replicas",
                ),
                ("layout", regions > 1, "at least two regions"),
                ("layout", raft || !spans_regions, "architecture = \"raft\""),
                (
                    "lag",
                    regions > 1 && !spans_regions,
                    "asynchronous replication between regions",
                ),
            ]);
        }
        _ => {}
    }
    all
}

/// Rejects a setting that was changed from its default but would have no effect.
fn check_preconditions(
    written: &WrittenSettings,
    tables: &[&[OptionSpec]],
    all: &[Precondition],
) -> Result<(), String> {
    for (name, _, need) in all.iter().filter(|it| !it.1) {
        for spec in tables
            .iter()
            .copied()
            .flatten()
            .filter(|it| it.name == *name)
        {
            let (_, value) = spec.value(written)?;
            if value != spec.default {
                return Err(format!(
                    "{name} = \"{value}\" needs {need}; change one of the two"
                ));
            }
        }
    }
    Ok(())
}

fn read_arrow(
    graph: &DesignGraph,
    arrow: &DrawnArrow,
    drawn: usize,
    (from, to): (usize, usize),
) -> Result<GraphArrow, String> {
    check_names(&arrow.settings, &[ArrowOptions::SPECS, CallOptions::SPECS])?;
    let mut options = ArrowOptions::parse(&arrow.settings)?;
    let only = match options.operations.as_str() {
        "auto" => graph.select_operations(&options.label).ok(),
        list => Some(graph.select_operations(list)?),
    };
    options.is_reply |= only.is_none()
        && matches!(
            options.label.to_lowercase().as_str(),
            "reply" | "response" | "ack"
        );
    Ok(GraphArrow {
        from,
        to,
        drawn,
        options,
        is_write_back: false,
        only,
        call: CallOptions::parse(&arrow.settings)?,
    })
}

/// Checks the settings of an arrow whose direction is known, and returns them over its caller's defaults.
fn read_call(graph: &DesignGraph, arrow: usize) -> Result<CallOptions, String> {
    let written = &graph.drawing.arrows[graph.arrows[arrow].drawn].settings;
    let mut settings = graph.source(arrow).settings.clone();
    settings.extend(written.clone());
    // A limiter that fails open has to give up on its count before its own caller gives up.
    let fails_open =
        matches!(&graph.source(arrow).behavior, BoxBehavior::Limiter(it) if it.fails_open);
    if fails_open
        && matches!(
            graph.target(arrow).kind(),
            BehaviorKind::Cache | BehaviorKind::Store
        )
    {
        settings.set_default("timeout", OPEN_LIMITER_TIMEOUT);
    }
    let mut call = CallOptions::parse(&settings)?;
    // By default, a consumer has time for its job before the message is delivered again.
    if graph.source(arrow).kind().has_log() && !settings.contains_key("timeout") {
        call.timeout += graph
            .target(arrow)
            .time_and_concurrency()
            .map_or(0.0, |it| it.0);
    }
    let preconditions = [
        ("backoff", call.retries > 0, "at least one retry"),
        ("budget", call.retries > 0, "at least one retry"),
        ("jitter", call.backoff > 0.0, "a backoff delay"),
        ("hedge", call.hedge < call.timeout, "a longer timeout"),
    ];
    // An arrow may turn off the retries of its caller.
    check_preconditions(
        if written.contains_key("retries") {
            written
        } else {
            &settings
        },
        &[CallOptions::SPECS],
        &preconditions,
    )?;
    let levels = ["read", "write"].map(|name| {
        (
            name,
            graph.target(arrow).as_store().is_some(),
            "a store at the end of the arrow",
        )
    });
    check_preconditions(written, &[ArrowOptions::SPECS], &levels)?;
    for operation in 0..graph.operations.len() {
        graph.parse_level(arrow, operation).transpose()?;
    }
    Ok(call)
}
