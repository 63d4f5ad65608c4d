//! The calls of the whiteboard component. A file keeps its own text until the first edit.

use kvorum_design::{
    DesignDocument, DrawingFormat, IMPORT_BYTES_MAX, ImportedDesign, gallery, guess_kind,
    import_drawing, unreadable_format,
};
use kvorum_design_check::{CheckResult, ClaimVerdict, ResultBrief, ResultOverview};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use serde::{Deserialize, Serialize};

use super::file::{BoardFile, open_text};
use super::graph_file::{self, GraphSketch};
use super::graph_view::{self, BoardView};
use super::request::requested_effort;
use super::review::{
    DesignReview, ReviewAnswers, ReviewQuestions, ask_about_design, ask_about_import, review_design,
};
use super::{RunnableDesign, TEXT_BYTES_MAX, find_scenario, too_long_message};
use crate::design::SettingEdit;
use crate::scenario::Scenario;

/// A design file, a drawing or the name of a box.
#[derive(Deserialize, Serialize)]
pub(super) struct TextMessage {
    text: String,
}

#[derive(Deserialize)]
pub(super) struct EditRequest {
    /// The design file, which is empty for a new board.
    #[serde(default)]
    text: String,
    /// The interview's scenario, if the board is in an interview.
    #[serde(default)]
    scenario: Option<String>,
    #[serde(default)]
    sketch: Option<GraphSketch>,
    /// The changes of a cure.
    #[serde(default)]
    fix: Vec<SettingEdit>,
}

/// Applies a sketch or a fix to a design file, and describes the result.
pub(super) fn edit(request: &EditRequest) -> Result<BoardView, String> {
    let interview = request.scenario.as_deref().map(find_scenario).transpose()?;
    let text = apply_edits(interview, request)?;
    Ok(graph_view::view(interview, &text))
}

pub(super) fn parse_runnable(text: &str) -> Result<RunnableDesign<'static>, String> {
    RunnableDesign::parse(text, Catalog::built_in()).map_err(|problems| problems.join("\n"))
}

#[derive(Serialize)]
pub(super) struct LoadReply {
    /// The run in sentences.
    summary: Vec<String>,
    /// What the run leaves out.
    notes: Vec<String>,
    load: LoadResult,
}

impl LoadReply {
    pub(super) fn new(runnable: &RunnableDesign<'_>) -> Result<Self, String> {
        let load = runnable.run_load_model().map_err(|it| it.message)?;
        Ok(Self {
            summary: load.summary(),
            notes: load.notes.clone(),
            load,
        })
    }
}

pub(super) fn run_load(TextMessage { text }: &TextMessage) -> Result<LoadReply, String> {
    LoadReply::new(&parse_runnable(text)?)
}

#[derive(Deserialize)]
pub(super) struct ClaimRequest {
    text: String,
    /// One of the file's claims, as it is written there.
    #[serde(default)]
    claim: String,
    /// Whether to leave out the random runs, and to look for no fix.
    #[serde(default)]
    provisional: Option<bool>,
}

#[derive(Serialize)]
pub(super) struct ClaimReply {
    why: String,
    brief: ResultBrief,
    finding: CheckResult,
}

/// A scenario respells its claims, so the claim's own index comes from a file that has only this one.
pub(super) fn check_claim(
    ClaimRequest {
        text,
        claim,
        provisional,
    }: &ClaimRequest,
) -> Result<ClaimReply, String> {
    let mut file = BoardFile::parse(text).map_err(|it| it.message)?;
    graph_file::set_claims(&mut file, std::slice::from_ref(claim));
    let runnable = parse_runnable(text)?;
    let wanted = parse_runnable(&file.text())?.claim_sentences();
    let finding = runnable
        .claim_sentences()
        .iter()
        .position(|it| wanted.contains(it))
        .and_then(|index| {
            runnable.test_claim_with(
                index,
                &requested_effort(*provisional),
                crate::CheckObserver::NONE,
            )
        })
        .ok_or("the design has no such claim")?;
    Ok(ClaimReply {
        why: finding.explanation(),
        brief: finding.brief(),
        finding,
    })
}

#[derive(Deserialize)]
pub(super) struct OverviewRequest {
    /// One entry for each claim. A claim that is still being checked has none, and counts only toward the total.
    briefs: Vec<Option<ResultBrief>>,
}

#[derive(Serialize)]
pub(super) struct OverviewReply {
    /// The count and the worst failure, if any claim fails. The board shows a fix only on request.
    headline: Option<String>,
    /// The claims' positions, in the order in which to show them.
    order: Vec<usize>,
}

/// Sums up the results that the page has collected, one claim at a time.
pub(super) fn sum_up(request: &OverviewRequest) -> Result<OverviewReply, String> {
    let pending = || CheckResult::new(ClaimVerdict::Holds, "").brief();
    let briefs = Vec::from_iter(
        request
            .briefs
            .iter()
            .map(|it| it.clone().unwrap_or_else(pending)),
    );
    let order = ResultOverview::new(briefs.clone()).order();
    let unfixed = ResultOverview::new(order.iter().map(|&it| ResultBrief {
        fix: None,
        ..briefs[it].clone()
    }));
    Ok(OverviewReply {
        headline: (unfixed.status == ClaimVerdict::Fails).then_some(unfixed.headline),
        order,
    })
}

#[derive(Serialize)]
pub(super) struct ImportReply {
    /// Empty unless the text is a Mermaid or Excalidraw drawing.
    import: Option<ImportedDesign>,
}

pub(super) fn import(TextMessage { text }: &TextMessage) -> Result<ImportReply, String> {
    let is_drawing = text.len() > IMPORT_BYTES_MAX
        || DrawingFormat::detect(text).is_some()
        || unreadable_format(text.as_bytes()).is_some();
    let import = is_drawing.then(|| import_drawing(text)).transpose();
    let import = import.map_err(|it| it.message)?;
    Ok(ImportReply { import })
}

pub(super) fn export_mermaid(TextMessage { text }: &TextMessage) -> Result<TextMessage, String> {
    let graph = open_text(text)?;
    let document = DesignDocument::parse(&graph).map_err(|it| it.message)?;
    let text = document.to_mermaid();
    Ok(TextMessage { text })
}

#[derive(Serialize)]
pub(super) struct KindGuess {
    kind: Option<&'static str>,
}

/// Guesses a kind of box from its name.
pub(super) fn guess(TextMessage { text }: &TextMessage) -> Result<KindGuess, String> {
    let kind = guess_kind(text).map(|it| it.name.as_str());
    Ok(KindGuess { kind })
}

#[derive(Serialize)]
pub(super) struct ExampleDesigns {
    designs: Vec<ExampleDesign>,
}

#[derive(Serialize)]
struct ExampleDesign {
    id: &'static str,
    text: &'static str,
    sketch: GraphSketch,
    title: String,
    description: String,
}

pub(super) fn list_examples() -> Result<ExampleDesigns, String> {
    let mut designs = Vec::new();
    for each in gallery() {
        let document = DesignDocument::parse(each.text).map_err(|it| it.message)?;
        designs.push(ExampleDesign {
            id: each.id,
            text: each.text,
            sketch: GraphSketch::new(&document),
            title: document.title.unwrap_or_default(),
            description: document.description.unwrap_or_default(),
        });
    }
    Ok(ExampleDesigns { designs })
}

#[derive(Deserialize)]
pub(super) struct ReviewRequest {
    /// A drawing or a design file.
    text: String,
    #[serde(default)]
    answers: ReviewAnswers,
    /// Whether the drawing goes onto an interview's board, where it gets no review.
    #[serde(default)]
    is_for_interview: bool,
}

#[derive(Serialize)]
pub(super) struct QuestionsReply {
    #[serde(flatten)]
    asked: ReviewQuestions,
    import: Option<ImportedDesign>,
}

/// Applies the answers so far, and lists the questions about the design.
pub(super) fn ask_questions(request: &ReviewRequest) -> Result<QuestionsReply, String> {
    let ask = match request.is_for_interview {
        true => ask_about_import,
        false => ask_about_design,
    };
    let (asked, import) = ask(&request.text, &request.answers, Catalog::built_in())?;
    Ok(QuestionsReply { asked, import })
}

pub(super) fn review(request: &ReviewRequest) -> Result<DesignReview, String> {
    let design = ask_questions(request)?.asked.design;
    review_design(&design, Catalog::built_in(), &mut |_| {})
}

pub fn blank_file_text(interview: Option<&Scenario>) -> String {
    match interview {
        Some(scenario) => format!(
            "scenario = \"{}\"\nclaims = []\narrows = []\n\n[boxes]\n",
            scenario.name()
        ),
        None => "arrows = []\n\n[workload]\nrate = \"10k\"\n\n[boxes]\n".to_owned(),
    }
}

/// Returns a design file after a fix's edits.
pub(super) fn apply_fix(text: &str, edits: &[SettingEdit]) -> Result<String, String> {
    let request = EditRequest {
        text: text.to_owned(),
        scenario: None,
        sketch: None,
        fix: edits.to_vec(),
    };
    apply_edits(None, &request)
}

fn apply_edits(
    interview: Option<&'static Scenario>,
    request: &EditRequest,
) -> Result<String, String> {
    let text = match request.text.trim().is_empty() {
        true => blank_file_text(interview),
        false => request.text.clone(),
    };
    if request.sketch.is_none() && request.fix.is_empty() {
        return Ok(text);
    }
    let unreadable = |message: String| format!("fix the design file first: {message}");
    let text = open_text(&text).map_err(unreadable)?;
    let mut file = BoardFile::parse(&text).map_err(|it| unreadable(it.message))?;
    let document = DesignDocument::parse(&text).map_err(|it| unreadable(it.message))?;
    let old = GraphSketch::new(&document);
    let mut new = request.sketch.clone().unwrap_or_else(|| old.clone());
    request.fix.iter().try_for_each(|it| new.apply_fix(it))?;
    graph_file::write_sketch(&mut file, &old, &new)?;
    Some(file.text())
        .filter(|it| it.len() <= TEXT_BYTES_MAX)
        .ok_or_else(too_long_message)
}
