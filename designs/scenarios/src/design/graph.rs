//! Gives every design the graph that the load run and the search of the whole system interpret.

use kvorum_design::{DesignDrawing, DesignGraph, DrawingError, ManagedStore, SettingsByName};
use kvorum_estimator::{Catalog, Inputs};

use super::data_services::SERVICE_WORKLOAD;
use super::{Design, DesignStore, load};
use crate::scenario::{OperationKind, Scenario};

/// Adds a scenario's attributes and operations. Its first read and its first write stand for all the traffic, and the others are sampled.
pub fn add_operations(drawing: &mut DesignDrawing, scenario: &Scenario) {
    drawing.attributes.clone_from(&scenario.patterns.attributes);
    let usual = [
        scenario.operation_of_kind(OperationKind::Read),
        scenario.first_write_operation(),
    ];
    for operation in &scenario.operations {
        let kind = match operation.kind {
            OperationKind::Read => "read",
            OperationKind::Put => "put",
            OperationKind::Add => "add",
            OperationKind::Delete => "delete",
            OperationKind::Count => "count",
            OperationKind::Take => "take",
        };
        let is_usual = usual.contains(&Some(operation));
        let weight = if is_usual { "1" } else { "0" };
        let mut settings = vec![("kind", kind), ("weight", weight)];
        let patterns = scenario.patterns.operations.iter();
        for (name, value) in patterns
            .filter(|it| it.0 == operation.name)
            .flat_map(|it| &it.1)
        {
            settings.push((name, value));
        }
        drawing.add_operation(&operation.name, &settings);
    }
}

/// Calls `edit` while a file's drawing has its scenario's operations, which decide what a store's parts have to do.
pub fn with_scenario_operations<T>(
    drawing: &mut DesignDrawing,
    edit: impl FnOnce(&mut DesignDrawing) -> T,
) -> T {
    let scenario = drawing.scenario.as_deref().and_then(crate::scenario::find);
    let Some(scenario) = scenario.filter(|_| drawing.operations.is_empty()) else {
        return edit(drawing);
    };
    let attributes = core::mem::take(&mut drawing.attributes);
    add_operations(drawing, scenario);
    let result = edit(drawing);
    drawing.attributes = attributes;
    drawing.operations.clear();
    result
}

/// Fills in what the drawing leaves to its scenario.
pub(super) fn complete_drawing(
    scenario: &Scenario,
    load: Inputs,
    mut drawing: DesignDrawing,
    catalog: &Catalog,
) -> Result<DesignDrawing, DrawingError> {
    drawing.operations.clear();
    add_operations(&mut drawing, scenario);
    let boxes = drawing.read()?.boxes;
    for (name, value) in load::workload_defaults(&load::store_workload(scenario, load), catalog) {
        let (section, key) = name.split_once('.').unwrap_or_default();
        if section == "workload" {
            drawing.workload.set_default(key, value);
            continue;
        }
        for each in &boxes {
            let has_machines = each
                .as_store()
                .is_some_and(|it| it.managed == ManagedStore::None);
            if has_machines
                && !each.settings.contains_key(key)
                && let Some(index) = drawing.box_index(&each.id)
            {
                drawing.boxes[index].settings.set(key, &value);
            }
        }
    }
    Ok(drawing)
}

impl Design {
    /// Returns the design as a graph with its scenario's operations, in their order.
    pub fn to_graph(&self, catalog: &Catalog) -> Result<DesignGraph, DrawingError> {
        complete_drawing(self.scenario, self.load, self.drawing.clone(), catalog)?.read()
    }

    /// Returns the graph with its scenario's workload, so that a design can't pass by describing a lighter one.
    pub fn graph_at_scenario_load(&self) -> Result<DesignGraph, DrawingError> {
        let mut design = self.clone();
        design.load = super::scenario_workload(self.scenario);
        design.drawing.workload.clear();
        design.drawing.events.clear();
        let graph = design.to_graph(Catalog::built_in())?;
        let (mut drawing, main) = (graph.drawing.clone(), graph.main_store());
        for (index, each) in drawing.boxes.iter_mut().enumerate() {
            for name in SERVICE_WORKLOAD {
                if let (Some(_), Some((service, _))) =
                    (each.settings.remove(name), name.split_once('.'))
                {
                    each.settings.set_default(service, "on");
                }
            }
            each.settings
                .retain(|name, _| Some(index) != main || name != "keys" && name != "size");
        }
        for arrow in graph.arrows.iter().filter(|it| it.options.fan_out < 1.0) {
            let onward = (0..graph.operations.len()).flat_map(|it| graph.targets(it, &[arrow.to]));
            if onward.chain([arrow.to]).any(|it| Some(it) == main) {
                drawing.arrows[arrow.drawn].settings.remove("fanout");
            }
        }
        drawing.read()
    }

    /// Returns the boxes and arrows, without what the scenario supplies.
    pub fn written_drawing(&self) -> &DesignDrawing {
        &self.drawing
    }

    /// Returns the design with other boxes and arrows, or `None` if they are invalid.
    pub fn with_drawing(&self, drawing: &DesignDrawing) -> Option<Self> {
        Self::new(
            self.scenario,
            self.claims.clone(),
            self.load,
            drawing.clone(),
        )
        .ok()
    }

    /// Returns the main store.
    pub fn store(&self) -> &DesignStore {
        &self.store
    }

    /// Returns the same as [`Design::inputs`] for another workload.
    pub fn estimator_inputs_for_load(&self, load: Inputs) -> Inputs {
        let read = self.scenario.operation_of_kind(OperationKind::Read);
        let store = self.store();
        Inputs {
            copies: store.options.replication as f64,
            read_replicas: read.map_or(1, |read| store.replicas_needed(read)) as f64,
            zones: store.zones as f64,
            ..load
        }
    }

    /// Returns a note on each of a store's listed parts that runs as something else, or not at all.
    pub fn unrun_notes(&self) -> Vec<String> {
        let graph = self.to_graph(Catalog::built_in());
        graph.map_or(Vec::new(), |it| it.unrun_notes())
    }

    /// Returns why no run can confirm anything about the whole design, if a free-form box is on a request's path.
    pub fn free_form_untested_reason(&self) -> Option<String> {
        let boxes = Some(self.free_form.join(" and ")).filter(|it| !it.is_empty())?;
        Some(format!(
            "This claim depends on {boxes}, whose behavior Kvorum doesn't know."
        ))
    }
}
