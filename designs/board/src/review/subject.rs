//! A design under review, which knows whether each of its values is stated or assumed.

use kvorum_design::{
    AUTO_NODES, BehaviorKind, BoxIndex, DesignDrawing, DesignGraph, DrawnBox, GraphBox,
    WrittenSettings, part_table,
};
use kvorum_design_check::{DesignChoice, DesignHarm, DrawingEdits, EditableDesign};
use kvorum_estimator::Catalog;
use kvorum_load_model::validate_graph;

use super::replicas::has_open_replication;
use super::rules::{OTHER_PROBLEM, ProblemRule, problem_rule};
use crate::RunnableDesign;

/// The entries of `[review]`. The last starts the name of each value that was assumed.
pub(super) const PROBLEM: &str = "problem";
pub(super) const ALTERED: &str = "altered";
pub(super) const SOURCE: &str = "source";
pub(super) const ASSUMED: &str = "assumed.";
/// The entry of `[review]` that names the required answers which are missing.
pub const UNANSWERED: &str = "unanswered";

#[derive(Clone)]
pub(super) struct ReviewSubject<'a> {
    pub(super) drawing: DesignDrawing,
    pub(super) graph: DesignGraph,
    pub(super) catalog: &'a Catalog,
    /// The edits that have led to the drawing, unless it is the author's own.
    edits: Option<DrawingEdits>,
}

pub(super) fn problem_of(drawing: &DesignDrawing) -> &str {
    drawing
        .scenario
        .as_ref()
        .or(drawing.review.get(PROBLEM))
        .map_or(OTHER_PROBLEM, |it| it)
}

/// Returns whether a review wrote this value by itself. Once the user changes it, it is stated.
pub(super) fn is_assumed(drawing: &DesignDrawing, name: &str, value: &str) -> bool {
    drawing
        .review
        .get(&format!("{ASSUMED}{name}"))
        .is_some_and(|it| it == value)
}

pub(super) fn mark_value(drawing: &mut DesignDrawing, name: &str, value: &str, is_stated: bool) {
    let key = format!("{ASSUMED}{name}");
    drawing.review.remove(&key);
    drawing
        .review
        .extend((!is_stated).then(|| (key, value.to_owned())));
}

pub(super) fn states_workload(drawing: &DesignDrawing, name: &str) -> bool {
    drawing
        .workload
        .get(name)
        .is_some_and(|it| !is_assumed(drawing, name, it))
}

/// Returns a box's name for use in a sentence. A store that is drawn as its nodes has no label.
pub(super) fn box_name(each: &GraphBox) -> String {
    match each.name() == each.kind().word() {
        true => format!("the {}", each.name()),
        false => format!("\"{}\"", each.name()),
    }
}

pub(super) fn one_setting(name: &str, value: &str) -> WrittenSettings {
    [(name.to_owned(), value.to_owned())].into()
}

impl EditableDesign for ReviewSubject<'_> {
    fn drawing(&self) -> &DesignDrawing {
        &self.drawing
    }

    fn graph(&self) -> &DesignGraph {
        &self.graph
    }

    fn edits(&self) -> DrawingEdits {
        (self.edits.clone()).unwrap_or_else(|| DrawingEdits::new(&self.drawing))
    }

    fn edited(&self, edits: &DrawingEdits) -> Option<Self> {
        let mut edited = Self::new(edits.drawing().clone(), self.catalog).ok()?;
        edited.edits = Some(edits.clone());
        Some(edited)
    }
}

impl<'a> ReviewSubject<'a> {
    pub(super) fn new(drawing: DesignDrawing, catalog: &'a Catalog) -> Result<Self, String> {
        let graph = match drawing.scenario {
            Some(_) => RunnableDesign::parse(&drawing.to_toml(), catalog)
                .map_err(|it| it.join("\n"))?
                .graph()
                .clone(),
            None => drawing.read().map_err(|it| it.message)?,
        };
        validate_graph(&graph, catalog).map_err(|it| it.message)?;
        Ok(Self {
            drawing,
            graph,
            catalog,
            edits: None,
        })
    }

    pub(super) fn problem(&self) -> &'static ProblemRule {
        problem_rule(problem_of(&self.drawing))
    }

    /// Returns whether the design was imported from a drawing, which leaves most of it open.
    pub(super) fn is_sketch(&self) -> bool {
        self.drawing.review.contains_key(SOURCE)
    }

    /// Names the answers that a sketch still needs before it gets a bill, or a check can hold.
    pub(super) fn list_unconfirmed(&self) -> Vec<String> {
        let (drawing, mut missing) = (&self.drawing, Vec::new());
        if !self.is_sketch() {
            return missing;
        }
        if is_assumed(drawing, PROBLEM, problem_of(drawing)) {
            missing.push("the problem".to_owned());
        }
        for index in self.used_boxes() {
            let each = &self.graph.boxes[index];
            if self
                .members(each)
                .any(|it| is_assumed(drawing, &format!("{}.kind", it.id), &it.kind))
            {
                missing.push(format!("what {} is", box_name(each)));
            }
            if has_open_replication(each) && !self.states(index, "architecture") {
                missing.push(format!("how {} replicates", box_name(each)));
            }
        }
        for [name, words] in [["rate", "the request rate"], ["keys", "the amount of data"]] {
            let value = drawing.workload.get(name);
            missing.extend(
                value
                    .filter(|it| is_assumed(drawing, name, it))
                    .map(|_| words.to_owned()),
            );
        }
        missing
    }

    /// Returns whether a choice is open in this problem, and could explain such a failure.
    pub(super) fn suspects(&self, choice: &DesignChoice, harm: DesignHarm) -> bool {
        choice.harms.contains(&harm)
            && !choice.condition.is_empty()
            && choice
                .problem
                .as_ref()
                .is_none_or(|it| it == problem_of(&self.drawing))
            && !self.problem().keeps.contains(&choice.setting)
    }

    /// Returns the drawn boxes that a box consists of.
    pub(super) fn members(&self, each: &GraphBox) -> impl Iterator<Item = &DrawnBox> {
        let boxes = self.drawing.boxes.iter();
        boxes.filter(|it| it.id == each.id || each.parts.contains(&it.id))
    }

    pub(super) fn states(&self, index: BoxIndex, name: &str) -> bool {
        let drawn = &self.graph.drawing.boxes[index];
        let value = drawn.settings.get(name).filter(|it| *it != AUTO_NODES);
        let each = &self.graph.boxes[index];
        if each.is_open() && part_table().has_setting(name) {
            return true;
        }
        // A count that follows from one drawn node says nothing about the others.
        let follows_from_nodes = each.drawn_nodes.len() > 1 || name == "architecture";
        let is_drawn =
            follows_from_nodes || self.members(each).any(|it| it.settings.contains_key(name));
        is_drawn
            && value
                .is_some_and(|it| !is_assumed(&self.drawing, &format!("{}.{name}", drawn.id), it))
    }

    /// Returns the boxes on the operations' paths, in the order in which requests reach them.
    pub(super) fn used_boxes(&self) -> Vec<BoxIndex> {
        let graph = &self.graph;
        let mut used = Vec::from_iter(
            graph
                .operations
                .iter()
                .flat_map(|it| &it.clients)
                .map(|it| it.0),
        );
        used.extend((0..graph.operations.len()).flat_map(|it| graph.reached_boxes(it)));
        graph
            .order
            .iter()
            .copied()
            .filter(|it| used.contains(it))
            .collect()
    }

    /// Returns the first box of a kind that a request reaches.
    pub(super) fn find_used(&self, kind: BehaviorKind) -> Option<BoxIndex> {
        let mut used = self.used_boxes().into_iter();
        used.find(|&it| self.graph.boxes[it].kind() == kind)
    }

    /// Returns the design with some settings of one box changed.
    pub(super) fn with_settings(
        &self,
        index: BoxIndex,
        settings: &WrittenSettings,
        is_stated: bool,
    ) -> Result<Self, String> {
        let (each, mut drawing) = (&self.graph.boxes[index], self.drawing.clone());
        let is_member = |id: &String| *id == each.id || each.parts.contains(id);
        if each.as_store().is_some() {
            let mut pairs = Vec::from_iter(
                settings
                    .iter()
                    .map(|(name, value)| (name.as_str(), value.clone())),
            );
            // The counts of a store's drawn nodes add up, and the first of them gets the setting.
            for (_, value) in pairs
                .iter_mut()
                .filter(|it| it.0 == "nodes" && drawing.box_index(&each.id).is_none())
            {
                if let Ok(count) = value.parse::<usize>() {
                    *value = count
                        .saturating_sub(each.drawn_nodes.len().saturating_sub(1))
                        .max(1)
                        .to_string();
                }
            }
            let pairs = Vec::from_iter(pairs.iter().map(|(name, value)| (*name, value.as_str())));
            drawing
                .set_store_settings(&each.id, &pairs)
                .map_err(|it| it.message)?;
        } else {
            let members = drawing.boxes.iter_mut().filter(|it| is_member(&it.id));
            members.for_each(|it| it.settings.extend(settings.clone()));
        }
        for (name, value) in settings {
            mark_value(
                &mut drawing,
                &format!("{}.{name}", each.id),
                value,
                is_stated || value == AUTO_NODES,
            );
        }
        let changed = Self::new(drawing, self.catalog)?;
        let wanted = settings
            .get("nodes")
            .and_then(|it| it.parse::<usize>().ok());
        let actual = changed
            .graph
            .find_box(&each.id)
            .map(|it| changed.graph.boxes[it].machines.nodes);
        if let Some(count) = wanted.filter(|_| {
            each.as_store().is_some() && !each.drawn_nodes.is_empty() && wanted != actual
        }) {
            return Err(format!(
                "{}.nodes: its drawn nodes can't be scaled to {count} machines; use auto, or draw the store as one box",
                each.id
            ));
        }
        Ok(changed)
    }

    /// Fills in the placeholders of a rule's text.
    pub(super) fn fill(&self, text: &str, index: Option<BoxIndex>) -> String {
        let name = index
            .map(|it| box_name(&self.graph.boxes[it]))
            .unwrap_or_default();
        text.replace("{item}", self.problem().item.as_deref().unwrap_or("write"))
            .replace("{box}", &name)
    }
}
