//! Gives every design the graph that the load run and the search of the whole system interpret.

use kvorum_design::internal::{
    BehaviorKind, DesignDrawing, DesignGraph, DrawingError, ManagedStore,
};
use kvorum_estimator::Catalog;
use kvorum_load_model::SystemDesign;
use kvorum_load_model::internal::to_drawing;

use super::data_services::SERVICE_WORKLOAD;
use super::{Design, load, setting, system};
use crate::scenario::{OperationKind, Scenario};

/// Adds a scenario's operations. Its first read and its first write stand for all the traffic, and the others are sampled.
pub(super) fn add_operations(drawing: &mut DesignDrawing, scenario: &Scenario) {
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
        let weight = if usual.contains(&Some(operation)) {
            "1"
        } else {
            "0"
        };
        drawing.add_operation(&operation.name, &[("kind", kind), ("weight", weight)]);
    }
}

/// Returns the boxes that an operation's requests and messages can reach.
pub(crate) fn reached_boxes(graph: &DesignGraph, operation: usize) -> Vec<usize> {
    let clients = Vec::from_iter(graph.operations[operation].clients.iter().map(|it| it.0));
    let mut reached = Vec::new();
    for arrow in graph.arrows_used(operation, &clients) {
        let target = graph.arrows[arrow].to;
        reached.extend((!reached.contains(&target)).then_some(target));
    }
    reached
}

/// Describes the free-form boxes that any of `operations` reaches.
pub(super) fn free_form_boxes(graph: &DesignGraph, operations: &[usize]) -> Vec<String> {
    let reached = Vec::from_iter(operations.iter().flat_map(|&it| reached_boxes(graph, it)));
    let boxes = graph.boxes.iter().enumerate();
    boxes
        .filter(|(index, it)| it.preset.is_opaque && reached.contains(index))
        .map(|(_, it)| format!("the box \"{}\"", it.name()))
        .collect()
}

pub(super) fn describe_free_form(boxes: &[String]) -> Option<String> {
    (!boxes.is_empty()).then(|| {
        format!(
            "This claim depends on {}, whose behavior Kvorum doesn't know.",
            boxes.join(" and ")
        )
    })
}

impl Design {
    /// Returns the design as a graph with its scenario's operations, in their order.
    pub(crate) fn to_graph(&self, catalog: &Catalog) -> Result<DesignGraph, DrawingError> {
        match &self.graph_file {
            Some(file) => self.complete_drawing(file.drawing.clone(), catalog)?.read(),
            None => self.draw_sections(catalog)?.read(),
        }
    }

    /// Fills in what a graph file leaves to its scenario.
    fn complete_drawing(
        &self,
        mut drawing: DesignDrawing,
        catalog: &Catalog,
    ) -> Result<DesignDrawing, DrawingError> {
        drawing.operations.clear();
        add_operations(&mut drawing, self.scenario);
        let boxes = drawing.read()?.boxes;
        for (name, value) in
            system::workload_defaults(&load::store_workload(self.scenario, self.load), catalog)
        {
            let (section, key) = name.split_once('.').unwrap_or_default();
            if section == "workload" {
                drawing.workload.entry(key.to_owned()).or_insert(value);
                continue;
            }
            for each in boxes.iter().filter(|it| {
                it.as_store()
                    .is_some_and(|it| it.managed == ManagedStore::None)
            }) {
                if let Some(index) = drawing
                    .box_index(&each.id)
                    .filter(|_| !each.settings.contains_key(key))
                {
                    drawing.boxes[index]
                        .settings
                        .insert(key.to_owned(), value.clone());
                }
            }
        }
        Ok(drawing)
    }

    fn draw_sections(&self, catalog: &Catalog) -> Result<DesignDrawing, DrawingError> {
        let (system, _) =
            system::to_system_design(self, catalog).map_err(|it| DrawingError::new(it.message))?;
        let mut drawing = to_drawing(&system);
        add_operations(&mut drawing, self.scenario);
        for each in &mut drawing.boxes {
            if each.id == "client" && self.setting("retries") == "token" {
                each.settings
                    .insert("idempotent".to_owned(), "on".to_owned());
            }
            if each.id != "store" {
                continue;
            }
            for name in ["conflict", "ttl"] {
                if setting::find(name).is_some_and(|it| self.uses_setting(it))
                    && !self.setting(name).is_empty()
                {
                    each.settings
                        .insert(name.to_owned(), self.setting(name).to_owned());
                }
            }
            for operation in &self.scenario.operations {
                let usual = if operation.kind == OperationKind::Read {
                    "read"
                } else {
                    "write"
                };
                let level = system::load_model_consistency_level(self, operation);
                // A graph's `cas` allows only serial reads. Without it, the serial writes still use Paxos.
                if self.level(&operation.name) == "local_serial" {
                    each.settings.remove("conflict");
                }
                if each.settings.get(usual) != Some(&level) {
                    each.settings
                        .insert(format!("levels.{}", operation.name), level);
                }
            }
        }
        self.board.apply(&mut drawing);
        Ok(drawing)
    }

    /// Returns the graph with its scenario's workload, so that a design can't pass by describing a lighter one.
    pub(crate) fn graph_at_scenario_load(&self) -> Result<DesignGraph, DrawingError> {
        let mut design = self.clone();
        design.sections.remove("workload");
        design.load = super::scenario_workload(self.scenario);
        if let Some(file) = &mut design.graph_file {
            file.drawing.workload.clear();
            file.drawing.events.clear();
        }
        let graph = design.to_graph(Catalog::built_in())?;
        let (mut drawing, main) = (graph.drawing.clone(), self.main_store(&graph));
        for (index, each) in drawing.boxes.iter_mut().enumerate() {
            for name in SERVICE_WORKLOAD {
                if let (Some(_), Some((service, _))) =
                    (each.settings.remove(name), name.split_once('.'))
                {
                    each.settings
                        .entry(service.to_owned())
                        .or_insert("on".to_owned());
                }
            }
            each.settings
                .retain(|name, _| Some(index) != main || name != "keys" && name != "size");
        }
        for arrow in graph.arrows.iter().filter(|it| it.options.fan_out < 1.0) {
            let onward =
                (0..graph.operations.len()).flat_map(|it| graph.arrows_used(it, &[arrow.to]));
            if onward
                .map(|it| graph.arrows[it].to)
                .chain([arrow.to])
                .any(|it| Some(it) == main)
            {
                drawing.arrows[arrow.drawn].settings.remove("fanout");
            }
        }
        drawing.read()
    }

    /// Returns the store that holds the scenario's data: the first that its writes reach, unless more operations use another.
    pub(crate) fn main_store(&self, graph: &DesignGraph) -> Option<usize> {
        let write = self
            .scenario
            .operation_index(&self.scenario.first_write_operation()?.name)?;
        let stores = reached_boxes(graph, write)
            .into_iter()
            .filter(|&it| graph.boxes[it].kind() == BehaviorKind::Store);
        stores.rev().max_by_key(|store| {
            (0..graph.operations.len())
                .filter(|&it| reached_boxes(graph, it).contains(store))
                .count()
        })
    }

    /// Returns the settings of the system around the store.
    pub(crate) fn surrounding_system_settings(&self) -> SystemDesign {
        let mut system = SystemDesign::default();
        system::apply_settings(&self.sections, &mut system)
            .expect("the reader has checked the sections");
        system
    }

    /// Returns whether the design has a box or an arrow that the schedules for a single store don't run.
    pub(crate) fn has_other_boxes(&self) -> bool {
        let system = self.surrounding_system_settings();
        self.is_graph_file()
            || !self.board.is_usual()
            || ["balancer", "metadata", "cache"]
                .into_iter()
                .any(|it| system.has_section(it))
            || system.get("coordinator.nodes") != Some("0")
            || system.get("store.hotsplit") != Some("1")
    }

    /// Returns whether the design describes nothing but its store's protocol.
    pub(crate) fn is_store_only(&self) -> bool {
        let has_values =
            |(_, value): (_, &toml::Value)| value.as_table().is_none_or(|it| !it.is_empty());
        !self.has_other_boxes()
            && self.free_form.is_empty()
            && !self.sections.iter().any(has_values)
    }

    pub(crate) fn is_graph_file(&self) -> bool {
        self.graph_file.is_some()
    }

    /// Returns why no run can confirm anything about the whole design, if a free-form box is on a request's path.
    pub(crate) fn free_form_untested_reason(&self) -> Option<String> {
        describe_free_form(&self.free_form)
    }

    /// Returns the design with the changes from `before` to `after`, or `None` if its file can't express them.
    pub(crate) fn with_graph_changes(
        &self,
        before: &DesignGraph,
        after: &DesignGraph,
    ) -> Option<Self> {
        let mut other = self.clone();
        let mut changes = Vec::new();
        for (old, new) in before.drawing.boxes.iter().zip(&after.drawing.boxes) {
            let changed = new
                .settings
                .iter()
                .filter(|(name, value)| old.settings.get(*name) != Some(*value));
            changes.extend(changed.map(|(name, value)| (new.id.as_str(), name.as_str(), value)));
        }
        if let Some(file) = &mut other.graph_file {
            file.drawing.clone_from(&after.drawing);
            return other.with_main_store(after).ok();
        }
        for (id, name, value) in changes {
            match (id, name) {
                ("client", "idempotent") => other = other.with_setting("retries", "token")?,
                ("store", "read" | "write") => {
                    for operation in self
                        .scenario
                        .operations
                        .iter()
                        .filter(|it| (it.kind == OperationKind::Read) == (name == "read"))
                    {
                        other = other.with_consistency_level(&operation.name, value)?;
                    }
                }
                ("store", _) | (_, "zones") => {
                    other = other.with_setting(setting::find(name)?.name, value)?
                }
                _ => other.set_in_section(&format!("{id}.{name}"), value)?,
            }
        }
        (before.drawing.arrows == after.drawing.arrows).then_some(other)
    }

    /// Sets a setting such as `cache.ttl`. Returns `None`, and changes nothing, if it isn't valid.
    pub(super) fn set_in_section(&mut self, name: &str, value: &str) -> Option<()> {
        SystemDesign::default().set(name, value).ok()?;
        let (table, key) = match name.split_once('.') {
            Some((section, key)) => (
                self.sections
                    .entry(section)
                    .or_insert(toml::Table::new().into())
                    .as_table_mut()?,
                key,
            ),
            None => (&mut self.sections, name),
        };
        table.insert(key.to_owned(), value.into());
        Some(())
    }
}
