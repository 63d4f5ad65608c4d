//! Gives every design the graph that the load run and the search of the whole system interpret.

use kvorum_design::internal::{
    DesignDrawing, DesignGraph, DrawingError, ManagedStore, SettingsByName, SystemClaim,
};
use kvorum_estimator::{Catalog, Inputs};

use super::claim::ClaimMethods as _;
use super::data_services::SERVICE_WORKLOAD;
use super::{Design, DesignStore, SETTING_NAMES, load};
use crate::scenario::{OperationKind, Scenario, ScenarioMethods as _};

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

impl Design {
    /// Fills in what the drawing leaves to its scenario.
    fn complete_drawing(
        &self,
        mut drawing: DesignDrawing,
        catalog: &Catalog,
    ) -> Result<DesignDrawing, DrawingError> {
        drawing.operations.clear();
        add_operations(&mut drawing, self.scenario);
        let boxes = drawing.read()?.boxes;
        for (name, value) in
            load::workload_defaults(&load::store_workload(self.scenario, self.load), catalog)
        {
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
}

/// The internal methods of [`Design`].
pub trait DesignMethods: Sized {
    /// Returns the design as a graph with its scenario's operations, in their order.
    fn to_graph(&self, catalog: &Catalog) -> Result<DesignGraph, DrawingError>;
    /// Returns the graph with its scenario's workload, so that a design can't pass by describing a lighter one.
    fn graph_at_scenario_load(&self) -> Result<DesignGraph, DrawingError>;
    /// Returns the boxes and arrows, without what the scenario supplies.
    fn written_drawing(&self) -> Option<&DesignDrawing>;
    /// Returns the design with other boxes and arrows, or `None` if they are invalid.
    fn with_drawing(&self, drawing: &DesignDrawing) -> Option<Self>;
    /// Returns the main store, or `None` for an older file whose store can't run.
    fn store(&self) -> Option<&DesignStore>;
    /// Returns whether the design has only a client and a store, which the scenario's settings fully describe.
    fn is_store_only(&self) -> bool;
    /// Returns the same as [`Design::inputs`] for another workload.
    fn estimator_inputs_for_load(&self, load: Inputs) -> Inputs;
    /// Returns every claim. Programs may edit the public field [`Design::claims`], so a claim is kept there if it fits.
    fn all_claims(&self) -> impl Iterator<Item = SystemClaim>;
    /// Returns a note on each of a store's listed parts that runs as something else, or not at all.
    fn unrun_notes(&self) -> Vec<String>;
    /// Returns why no run can confirm anything about the whole design, if a free-form box is on a request's path.
    fn free_form_untested_reason(&self) -> Option<String>;
}

impl DesignMethods for Design {
    fn to_graph(&self, catalog: &Catalog) -> Result<DesignGraph, DrawingError> {
        self.complete_drawing(self.drawing.clone()?, catalog)?
            .read()
    }

    fn graph_at_scenario_load(&self) -> Result<DesignGraph, DrawingError> {
        let mut design = self.clone();
        design.load = super::scenario_workload(self.scenario);
        if let Ok(file) = &mut design.drawing {
            file.workload.clear();
            file.events.clear();
        }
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

    fn written_drawing(&self) -> Option<&DesignDrawing> {
        self.drawing.as_ref().ok()
    }

    fn with_drawing(&self, drawing: &DesignDrawing) -> Option<Self> {
        self.clone().with_checked_drawing(drawing.clone()).ok()
    }

    fn store(&self) -> Option<&DesignStore> {
        self.store.as_deref()
    }

    fn is_store_only(&self) -> bool {
        let is_plain = |name: &String| match name.as_str() {
            "read" | "write" | "vnodes" | "idempotent" => true,
            name => {
                name.starts_with("levels.") || name != "retries" && SETTING_NAMES.contains(&name)
            }
        };
        !self.has_machines
            || self.written_drawing().is_some_and(|file| {
                let kinds = Vec::from_iter(file.boxes.iter().map(|it| it.kind.as_str()));
                matches!(kinds[..], ["client", "store"] | ["store", "client"])
                    && file.boxes.iter().all(|it| it.settings.keys().all(is_plain))
                    && file.arrows.iter().all(|it| it.settings.is_empty())
                    && file.regions.is_empty()
                    && file.tables.len() <= 1
                    && file.tables.iter().all(|it| !it.1.contains_key("sort"))
            })
    }

    fn estimator_inputs_for_load(&self, load: Inputs) -> Inputs {
        let read = self.scenario.operation_of_kind(OperationKind::Read);
        self.store().map_or(load, |store| Inputs {
            copies: store.options.replication as f64,
            read_replicas: read.map_or(1, |read| store.replicas_needed(read)) as f64,
            zones: store.zones as f64,
            ..load
        })
    }

    fn all_claims(&self) -> impl Iterator<Item = SystemClaim> {
        self.claims
            .iter()
            .map(|it| it.to_system_claim(self.scenario))
            .chain(self.other_claims.iter().cloned())
    }

    fn unrun_notes(&self) -> Vec<String> {
        let graph = self.to_graph(Catalog::built_in());
        graph.map_or(Vec::new(), |it| it.unrun_notes())
    }

    fn free_form_untested_reason(&self) -> Option<String> {
        let boxes = Some(self.free_form.join(" and ")).filter(|it| !it.is_empty())?;
        Some(format!(
            "This claim depends on {boxes}, whose behavior Kvorum doesn't know."
        ))
    }
}
