//! Checks a drawing against its scenario, and finds its main store.

use std::collections::BTreeSet;

use kvorum_design::{
    BehaviorKind, DesignDrawing, DrawingError, DrawnBox, SettingsByName, SystemClaim, find_preset,
};
use kvorum_estimator::{Catalog, Inputs};

use super::graph::complete_drawing;
use super::store_check::check_store;
use super::{Design, DesignStore, scenario_workload};
use crate::scenario::Scenario;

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
        cache.settings.set_default("replication", "1");
        cache.settings.set_default("nodes", "3");
    }
}

impl Design {
    /// Builds a design from the boxes and arrows of its file.
    pub(super) fn from_file(
        scenario: &'static Scenario,
        claims: Vec<SystemClaim>,
        mut drawing: DesignDrawing,
    ) -> Result<Self, DrawingError> {
        for (name, own) in [
            ("operations", &drawing.operations),
            ("attributes", &drawing.attributes),
        ] {
            if !own.is_empty() {
                let advice = format!("remove [{name}] or the scenario");
                return Err(DrawingError::new(format!(
                    "the scenario defines the {name}; {advice}"
                )));
            }
        }
        (drawing.scenario, drawing.claims) = (None, Vec::new());
        use_cache_as_store(&mut drawing);
        Self::new(scenario, claims, scenario_workload(scenario), drawing)
    }

    pub(super) fn new(
        scenario: &'static Scenario,
        claims: Vec<SystemClaim>,
        load: Inputs,
        drawing: DesignDrawing,
    ) -> Result<Self, DrawingError> {
        let graph =
            &complete_drawing(scenario, load, drawing.clone(), Catalog::built_in())?.read()?;
        let main = graph.main_store().ok_or_else(|| {
            DrawingError::new("the scenario's writes reach no store; draw an arrow to one")
        })?;
        for (index, operation) in graph.operations.iter().enumerate() {
            let mut reached = graph.reached_boxes(index).into_iter();
            if !reached.any(|it| graph.boxes[it].kind().holds_values()) {
                return Err(DrawingError::new(format!(
                    "the scenario's operation '{}' reaches no store or cache; draw an arrow for it",
                    operation.name
                )));
            }
        }
        for store in graph.boxes_of_kind(BehaviorKind::Store) {
            if graph.is_reached(store) {
                let drawn = DesignStore::new(graph, store, scenario);
                check_store(scenario, &drawn)
                    .map_err(|message| DrawingError::at_box(&graph.boxes[store].id, &message))?;
            }
        }
        let boxes = graph.boxes.iter().enumerate();
        let free_form = boxes.filter(|(index, it)| it.preset.is_opaque && graph.is_reached(*index));
        Ok(Self {
            store: Box::new(DesignStore::new(graph, main, scenario)),
            free_form: free_form
                .map(|(_, it)| format!("the box \"{}\"", it.name()))
                .collect(),
            scenario,
            claims,
            load,
            drawing,
        })
    }

    /// If several client boxes read, returns the name of each with a design in which the others only write. It leaves out a
    /// client that shares a cache with another reader, because that reader could fill it with a stale value.
    pub(crate) fn with_each_reader_alone(&self) -> Vec<(String, Self)> {
        let Ok(graph) = self.to_graph(Catalog::built_in()) else {
            return Vec::new();
        };
        let clients = graph.reads().flat_map(|it| &graph.operations[it].clients);
        let readers = BTreeSet::from_iter(clients.map(|it| it.0));
        let caches = |client: usize| {
            let reached = graph.reads().flat_map(|it| graph.targets(it, &[client]));
            BTreeSet::from_iter(reached.filter(|&it| graph.boxes[it].as_cache().is_some()))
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
                let writes = Vec::from_iter(sent.map(|it| it.name.as_str()));
                let index = drawing.box_index(id)?;
                if writes.is_empty() {
                    drawing.remove_box(id);
                } else {
                    drawing.boxes[index]
                        .settings
                        .set("operations", writes.join(","));
                }
            }
            let design = self.with_drawing(&drawing)?;
            Some((graph.boxes[reader].name().to_owned(), design))
        };
        readers
            .iter()
            .filter(|_| readers.len() > 1)
            .filter_map(alone)
            .collect()
    }
}
