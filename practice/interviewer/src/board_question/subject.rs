//! The design that a question is about, at the load that the interview currently requires.

use std::collections::BTreeMap;

use kvorum_design::{
    BoxIndex, DesignDocument, DesignGraph, ManagedStore, OperationEffect, ReplicaLevel,
};
use kvorum_design::{SettingsByName, SystemClaim};
use kvorum_design_check::{CheckEffort, CheckResult, FAULT_TABLE, FaultClass, check};

use super::QuestionRun;
use super::template::TEMPLATES;
use crate::design::Design;
use crate::requirements::format_request_rate;
use crate::session::Session;
use crate::trial::{ClaimVerdict, scenario_context};

#[derive(Clone)]
pub(super) struct QuestionSubject {
    design: Design,
    pub(super) graph: DesignGraph,
    /// The faults that the question doesn't state, and its runs therefore leave out.
    pub(super) unstated_faults: Vec<FaultClass>,
    /// Whether to look for the cause of each counterexample, which takes further runs.
    pub(super) finds_causes: bool,
    /// The positions of the boxes, so that a run looks like the candidate's drawing.
    layout: BTreeMap<String, [i32; 2]>,
}

impl QuestionSubject {
    /// Returns `None` without a design, or if a box of unknown behavior or a part that doesn't run could change the answers.
    pub(super) fn new(session: &Session) -> Option<Self> {
        let design = session.design()?;
        let graph = design.graph_at_scenario_load().ok()?;
        if graph.runs_another_store() {
            return None;
        }
        let mut drawing = graph.drawing;
        let rate = session.requirements().peak_rate();
        drawing.workload.set("rate", format!("{rate:.0}"));
        drawing.workload.set("duration", "5s");
        let document = DesignDocument::parse(session.transcript.design()?);
        design
            .free_form_untested_reason()
            .is_none()
            .then_some(Self {
                graph: drawing.read().ok()?,
                unstated_faults: Vec::new(),
                finds_causes: true,
                layout: document.unwrap_or_default().layout,
                design,
            })
    }

    /// Leaves every fault out of the runs, except those of one of the templates' lists.
    pub(super) fn limit_faults(&mut self, list: &str) {
        let stated = &TEMPLATES.faults[list].only;
        let unstated = FAULT_TABLE
            .iter()
            .filter(|row| stated.iter().all(|it| it != row.id));
        self.unstated_faults = unstated.map(|it| it.kind).collect();
    }

    pub(super) fn designs_store(&self) -> bool {
        self.design.scenario.designs_store()
    }

    /// Returns the read or the write that carries the traffic.
    fn usual_operation(&self, is_read: bool) -> Option<usize> {
        let mut operations = self.graph.operations.iter();
        operations.position(|it| it.is_read() == is_read && !it.clients.is_empty())
    }

    /// Returns the boxes that the traffic reaches.
    pub(super) fn used_boxes(&self) -> Vec<BoxIndex> {
        let operations = [true, false]
            .into_iter()
            .filter_map(|it| self.usual_operation(it));
        let reached = Vec::from_iter(operations.flat_map(|it| self.graph.reached_boxes(it)));
        Vec::from_iter(
            self.graph
                .order
                .iter()
                .copied()
                .filter(|it| reached.contains(it)),
        )
    }

    /// Returns whether a box meets a template's conditions.
    pub(super) fn matches(&self, index: BoxIndex, when: &BTreeMap<String, Vec<String>>) -> bool {
        when.iter().all(|(name, values)| {
            self.property(index, name)
                .is_some_and(|it| values.contains(&it))
        })
    }

    /// Returns a setting of a box, or one of the derived properties that a template can test.
    fn property(&self, index: BoxIndex, name: &str) -> Option<String> {
        let each = &self.graph.boxes[index];
        let is_own = each
            .as_store()
            .is_none_or(|it| it.managed == ManagedStore::None);
        let flag = |found: Option<BoxIndex>| (is_own && found == Some(index)).then_some("yes");
        let value = match name {
            "kind" => each.kind().word(),
            "nodes" => return Some(each.machines.nodes.to_string()),
            "zones" => return Some(each.zones().len().to_string()),
            "replicated" => (each.as_store()?.replication > 1).then_some("yes")?,
            "main" => flag(self.graph.main_store())?,
            _ => match each.settings.get(name) {
                Some(written) => written,
                None => each.kind().find_setting(name)?.default,
            },
        };
        Some(match value.to_lowercase().as_str() {
            "true" => "on".to_owned(),
            "false" => "off".to_owned(),
            other => other.to_owned(),
        })
    }

    pub(super) fn replica_level(&self, index: BoxIndex, is_read: bool) -> Option<ReplicaLevel> {
        let (graph, operation) = (&self.graph, self.usual_operation(is_read)?);
        let mut arrows = graph.arrows_of_operation(operation).into_iter();
        let arrow = arrows.find(|&it| graph.arrows[it].to == index)?;
        graph.level(arrow, operation)
    }

    /// Fills in the placeholders of a template's text. Returns `None` if the design has no value for one.
    pub(super) fn fill(&self, index: BoxIndex, text: &str) -> Option<String> {
        let mut parts = text.split('{');
        let mut filled = parts.next()?.to_owned();
        for part in parts {
            let (name, rest) = part.split_once('}')?;
            filled += &match name {
                "box" => format!("\"{}\"", self.graph.boxes[index].name()),
                "rate" => format_request_rate(self.graph.workload.rate),
                "read" | "write" => self.graph.operations[self.usual_operation(name == "read")?]
                    .name
                    .clone(),
                "take" => {
                    let mut operations = self.graph.operations.iter();
                    operations
                        .find(|it| it.effect == OperationEffect::Take)?
                        .name
                        .clone()
                }
                "readers" | "writers" => match self.replica_level(index, name == "readers")? {
                    ReplicaLevel::Count(count) if name == "readers" => format!("{count} of them"),
                    ReplicaLevel::Count(count) => count.to_string(),
                    ReplicaLevel::Leader | ReplicaLevel::Lease if name == "readers" => {
                        "the leader".to_owned()
                    }
                    _ => "a majority".to_owned(),
                },
                _ => self.property(index, name)?,
            };
            filled += rest;
        }
        Some(filled)
    }

    /// Returns what a question has to say about the boxes, so that its answer follows from what the candidate can see.
    pub(super) fn assumptions(&self, id: &str, boxes: Vec<BoxIndex>) -> Vec<String> {
        let relevant = || {
            TEMPLATES
                .assumption
                .iter()
                .filter(|it| it.questions.iter().any(|it| it == id))
        };
        let lines = boxes.into_iter().map(|index| {
            let own = relevant().filter(|it| self.matches(index, &it.when));
            Vec::from_iter(own.filter_map(|it| self.fill(index, &it.say))).join(" ")
        });
        lines.filter(|it| !it.is_empty()).collect()
    }

    /// Searches the graph for a counterexample. Returns `None` if the result is unknown.
    pub(super) fn search(&self, graph: &DesignGraph, text: &str) -> Option<CheckResult> {
        let result = self.check(graph, text, CheckEffort::default());
        result.filter(|it| it.status != ClaimVerdict::Unknown)
    }

    pub(super) fn check(
        &self,
        graph: &DesignGraph,
        text: &str,
        effort: CheckEffort,
    ) -> Option<CheckResult> {
        let claim = SystemClaim::parse(text, graph).ok()?;
        // A question states its own faults and load, and its replay needs steps on the board.
        let mut context = scenario_context(self.design.scenario);
        context.faults = &[];
        context.forbids_expiry = false;
        context.rules.waived.clone_from(&self.unstated_faults);
        context.effort = effort;
        Some(check(graph, &claim, &context, &mut || {}))
    }

    /// Returns the load run of a variant of the graph, as a file without a scenario.
    pub(super) fn load_run(&self, graph: &DesignGraph) -> QuestionRun {
        let mut drawing = graph.drawing.clone();
        (drawing.scenario, drawing.claims) = (None, Vec::new());
        let mut layout = self.layout.clone();
        let is_complete = drawing.boxes.iter().all(|it| layout.contains_key(&it.id));
        layout.retain(|id, _| is_complete && drawing.box_index(id).is_some());
        let document = DesignDocument {
            drawing,
            layout,
            ..DesignDocument::default()
        };
        QuestionRun {
            design: document.to_toml(),
            script: document.to_toml(),
            ..QuestionRun::default()
        }
    }
}
