//! Finds the things on the candidate's board that an interviewer would point at.

use kvorum_design::{BoxBehavior, DesignGraph, DrawnArrow, DrawnBox, GraphBox, HOLDS_SETTING};
use kvorum_estimator::Catalog;
use kvorum_load_model::{review_tables, run_or_reuse};
use serde::Deserialize;

use crate::measure;
use crate::session::Session;

/// A design is comfortable without a box if its busiest resource stays below this utilization.
const COMFORTABLE_UTILIZATION: f64 = 0.7;

/// Something about a design or its run that a question can ask about.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum BoardFinding {
    UnneededBox,
    SinglePointOfFailure,
    Bottleneck,
    WrongPrediction,
    TableKey,
    NamedProduct,
    ClosedStore,
}

impl BoardFinding {
    /// Describes the finding, or returns `None` if it doesn't apply.
    pub(super) fn describe(self, session: &Session) -> Option<String> {
        let graph = || session.design()?.to_graph(Catalog::built_in()).ok();
        match self {
            Self::NamedProduct => Some(format!("You mentioned {}", session.drawn_product()?)),
            Self::ClosedStore => session.describe_closed_store(),
            Self::UnneededBox => describe_unneeded_box(&graph()?),
            Self::SinglePointOfFailure => {
                let graph = graph()?;
                let mut optional = optional_boxes(&graph);
                let (_, name) = optional.find(|(each, _)| each.machines.nodes == 1)?;
                Some(format!("You have only one {name} node."))
            }
            Self::Bottleneck => {
                let graph = graph().filter(|it| !it.runs_another_store())?;
                let bottleneck = run_or_reuse(&graph, Catalog::built_in()).ok()?.bottleneck;
                (bottleneck.utilization >= COMFORTABLE_UTILIZATION).then_some(bottleneck.sentence)
            }
            Self::TableKey => {
                let graph = session.design()?.graph_at_scenario_load().ok()?;
                let tables = review_tables(&graph, Catalog::built_in()).into_iter();
                tables.flat_map(|it| it.problems).next().map(|it| it.text)
            }
            Self::WrongPrediction => {
                let runs = measure::runs(session);
                let mut predictions = runs.iter().flat_map(|run| &run.predictions);
                let wrong = predictions.find(|one| one.given.is_some() && !one.right)?;
                Some(wrong.sentence())
            }
        }
    }
}

/// Returns the shared cache and the coordinator tier, each with that name, unless the design has several.
fn optional_boxes(graph: &DesignGraph) -> impl Iterator<Item = (&GraphBox, &'static str)> {
    let name_of = |each: &GraphBox| match &each.behavior {
        _ if each.settings.contains_key(HOLDS_SETTING) => None,
        BoxBehavior::Cache(cache) if !cache.is_local => Some("cache"),
        BoxBehavior::Service(service) if service.coordinates => Some("coordinator tier"),
        _ => None,
    };
    ["cache", "coordinator tier"]
        .into_iter()
        .filter_map(move |name| {
            let mut named = graph.boxes.iter().filter(|it| name_of(it) == Some(name));
            let only = named.next().filter(|_| named.next().is_none())?;
            Some((only, name))
        })
}

/// Returns the graph in which a box's callers send their requests straight to the boxes behind it.
fn without_box(graph: &DesignGraph, id: &str) -> Option<DesignGraph> {
    let mut drawing = graph.drawing.clone();
    drawing.remove_box(id);
    for inward in graph.drawing.arrows.iter().filter(|it| it.to == id) {
        for outward in graph.drawing.arrows.iter().filter(|it| it.from == id) {
            let is_same = |it: &DrawnArrow| it.from == inward.from && it.to == outward.to;
            if inward.from != outward.to && !drawing.arrows.iter().any(is_same) {
                drawing.arrows.push(DrawnArrow {
                    from: inward.from.clone(),
                    ..outward.clone()
                });
            }
        }
    }
    drawing.read().ok()
}

/// Runs the load without each optional box, and describes the first one that isn't missed.
fn describe_unneeded_box(graph: &DesignGraph) -> Option<String> {
    // A box that sizes itself would grow to hide the loss.
    if graph.runs_another_store() || graph.drawing.boxes.iter().any(DrawnBox::sizes_itself) {
        return None;
    }
    optional_boxes(graph).find_map(|(each, name)| {
        let without = without_box(graph, &each.id)?;
        let main = without.main_store()?;
        (0..without.operations.len()).all(|it| without.reaches(it, main)).then_some(())?;
        let load = run_or_reuse(&without, Catalog::built_in()).ok()?;
        // Storage space is the same with and without the box, so only the request load counts.
        let tiers = load.boxes.iter();
        let busiest = tiers.flat_map(|tier| &tier.utilization).copied().fold(0.0, f64::max);
        (busiest < COMFORTABLE_UTILIZATION && load.overall.error_ratio == 0.0).then(|| {
            format!(
                "Without the {name}, no requests fail, and the busiest machine peaks at {:.0}% utilization.",
                busiest * 100.0
            )
        })
    })
}
