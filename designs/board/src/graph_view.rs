//! Describes a design file for the page: its drawing, its problems, how it was read, and the claims to choose from.

use std::collections::BTreeMap;

use kvorum_design::{CLAIM_WORDINGS, SystemGuarantee};
use kvorum_design::{DesignDocument, DesignDrawing, DesignGraph, WrittenSettings};
use kvorum_estimator::Catalog;
use serde::Serialize;

use super::claims::BoardClaim;
use super::data_view::{DataChoices, data_choices};
use super::file::BoardFile;
use super::graph_file::GraphSketch;
use super::graph_forms::{BoardKind, FormField};
use super::reading::BoardReading;
use super::{BoardProblem, RunnableDesign, claims, find_interview_problem, graph_forms};
use crate::design::open_design_file;
use crate::scenario::Scenario;

/// The claim about latency that a design without a scenario is offered.
const LATENCY_CLAIM: &str = "p99 under 50ms";

/// Everything that the page shows of a design file.
#[derive(Default, Serialize)]
pub(super) struct BoardView {
    text: String,
    /// The file to run, which doesn't change with positions or notes.
    run_text: String,
    title: Option<String>,
    ready: bool,
    problems: Vec<BoardProblem>,
    /// Empty if the file can't be read.
    sketch: Option<GraphSketch>,
    data: Option<DataChoices>,
    /// The box of the run that each drawn box is, or is part of.
    runs_as: BTreeMap<String, String>,
    /// The numbers of each drawn node in its store, such as `2` or `4..6`.
    node_numbers: Option<BTreeMap<String, String>>,
    reading: Option<BoardReading>,
    rate: Option<f64>,
    seconds: Option<f64>,
    claims: Vec<BoardClaim>,
    kinds: BTreeMap<String, BoardKind>,
    forms: BTreeMap<String, Vec<FormField>>,
    /// The store settings that the scenario dictates.
    given: WrittenSettings,
}

/// Describes a design file. `interview` is the interview's scenario, if there is one.
pub(super) fn view(interview: Option<&Scenario>, text: &str) -> BoardView {
    describe_file(interview, text).unwrap_or_else(|problem| BoardView {
        text: text.to_owned(),
        problems: vec![problem],
        kinds: graph_forms::describe_kinds(&DesignDrawing::default()),
        ..BoardView::default()
    })
}

fn describe_file(interview: Option<&Scenario>, text: &str) -> Result<BoardView, BoardProblem> {
    let file = BoardFile::parse(text)?;
    let graph_text = open_design_file(text).map_err(|mut problems| problems.swap_remove(0))?;
    let document =
        DesignDocument::parse(&graph_text).map_err(|it| BoardProblem::general(it.message))?;
    let (runnable, mut problems) = match RunnableDesign::read(text, Catalog::built_in()) {
        Ok(runnable) => (Some(runnable), Vec::new()),
        Err(problems) => (None, problems),
    };
    problems.extend(interview.and_then(|it| find_interview_problem(it, &file)));

    let graph = runnable.as_ref().map(RunnableDesign::graph);
    let sketch = GraphSketch::new(&document);
    let runs_as = sketch
        .boxes
        .iter()
        .filter_map(|it| {
            Some((
                it.id.clone(),
                graph?.boxes[graph?.find_box(&it.id)?].id.clone(),
            ))
        })
        .collect();
    let scenario = interview.or(file.scenario());
    let effective = graph.map_or(&document.drawing, |it| &it.drawing);
    let mut forms = graph_forms::describe_forms(effective, scenario.is_some());
    if interview.is_some() {
        graph_forms::leave_services_undecided(&mut forms);
    }
    Ok(BoardView {
        text: text.to_owned(),
        run_text: document.drawing.to_toml(),
        title: document.title,
        ready: problems.is_empty(),
        problems,
        sketch: Some(sketch),
        data: Some(data_choices(&document.drawing)),
        runs_as,
        node_numbers: graph.map(node_numbers),
        reading: runnable.as_ref().map(BoardReading::new),
        rate: graph.map(|it| it.workload.rate),
        seconds: graph.map(|it| it.workload.duration),
        claims: claim_choices(scenario, &graph_text, &file.claims()),
        kinds: graph_forms::describe_kinds(&document.drawing),
        forms,
        given: scenario.map(|it| it.given.clone()).unwrap_or_default(),
    })
}

/// Returns the machines of each drawn node as an event names them, such as `2` or `4..6`.
fn node_numbers(graph: &DesignGraph) -> BTreeMap<String, String> {
    let nodes = graph.boxes.iter().flat_map(|it| &it.drawn_nodes);
    nodes
        .map(|it| match (it.machines.start + 1, it.machines.end) {
            (first, last) if first == last => (it.id.clone(), first.to_string()),
            (first, last) => (it.id.clone(), format!("{first}..{last}")),
        })
        .collect()
}

/// Lists a scenario's own claims, and then the guarantees of a whole system.
fn claim_choices(scenario: Option<&Scenario>, text: &str, written: &[&str]) -> Vec<BoardClaim> {
    let choice = |sentence: &str, about| BoardClaim {
        key: sentence.to_owned(),
        sentence: sentence.to_owned(),
        about,
        chosen: written.contains(&sentence),
        ..BoardClaim::default()
    };
    let mut choices = scenario.map_or_else(Vec::new, |it| claims::list_claims(it, text, written));
    for (sentence, about) in usual_claims() {
        match choices.iter_mut().find(|it| it.sentence == sentence) {
            Some(known) => known.about = about,
            None => choices.push(choice(&sentence, about)),
        }
    }
    let about = "In the load run, 99% of the requests finish within this time.";
    choices.extend(scenario.is_none().then(|| choice(LATENCY_CLAIM, about)));
    choices
}

/// Returns the claims that the board suggests for any design, each with its meaning.
fn usual_claims() -> impl Iterator<Item = (String, &'static str)> {
    use SystemGuarantee::{EvenLoad, FewVersions, Latency, Retained, Service, Store};
    let general = CLAIM_WORDINGS.iter().filter(|it| {
        !matches!(
            it.guarantee,
            Retained(_) | Latency(_) | EvenLoad(_) | FewVersions(_) | Service(_) | Store(_)
        )
    });
    general.map(|it| (it.sentences[0].replace("TIME", "5s"), it.meaning))
}
