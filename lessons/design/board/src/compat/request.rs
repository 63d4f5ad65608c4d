//! The requests with which released programs edit a file in the older format.
//!
//! ```text
//!   an edit to the drawing --> rewrites [board], `zones` and `replication`
//!   an edit to the text    --> the drawing gains or loses zones and replicas until it agrees with the text
//! ```

use std::collections::BTreeMap;

use kvorum_design::internal::DesignDrawing;
use kvorum_design_check::internal::CheckEffort;
use kvorum_estimator::Catalog;
use serde::Deserialize;
use serde_json::{Value, json};

use super::file::{self, OlderFile};
use super::form::{self, BoardField};
use super::graph::{BoardGraph, BoxKind};
use super::{check, convert, layout, sandbox, sections, system, system_form, wiring};
use crate::claims::list_claims;
use crate::design::data_services::SERVICE_WORKLOAD;
use crate::design::{Design, Problem, parse_claim, scenario_workload, service_examples};
use crate::scenario::Scenario;
use crate::{
    BoardMode, BoardProblem, RunnableDesign, TEXT_BYTES_MAX, find_interview_problem, find_scenario,
    graph_file, graph_view, too_long_message,
};

#[derive(Clone, Debug, Deserialize)]
pub(super) struct BoardRequest {
    #[serde(default)]
    scenario: String,
    #[serde(default)]
    pub(super) text: String,
    pub(super) board: Option<BoardGraph>,
    /// The new value of each setting, in script syntax. `None` restores the default.
    #[serde(default)]
    pub(super) set: BTreeMap<String, Option<String>>,
    claims: Option<Vec<String>>,
    /// The faults and spikes of the load run.
    events: Option<Vec<String>>,
    /// Whether to redraw the arrows in front of the store to fit the boxes of `board`.
    #[serde(default)]
    reconnect: bool,
    sandbox: Option<sandbox::SandboxCall>,
}

impl BoardRequest {
    pub(super) fn has_edits(&self) -> bool {
        self.board.is_some()
            || !self.set.is_empty()
            || self.claims.is_some()
            || self.events.is_some()
    }
}

/// Answers a request without an `action`, as [`crate::request::call`] describes it.
pub(crate) fn handle_older_request(request: &Value, effort: &CheckEffort) -> Result<Value, String> {
    let invalid = |error| format!("the whiteboard request is not valid: {error}");
    let request = BoardRequest::deserialize(request).map_err(invalid)?;
    let is_for_editor = matches!(request.sandbox, None | Some(sandbox::SandboxCall::Edit));
    let Some(text) = convert::to_older_file(&request.text).filter(|_| is_for_editor) else {
        return handle_older_call(request, effort);
    };
    let mut reply = handle_older_call(
        BoardRequest {
            text,
            ..request.clone()
        },
        effort,
    )?;
    // Only an edit changes the file's format. Until then, the reply describes it as a graph too.
    if !request.has_edits()
        && let Value::Object(graph) = handle_older_call(request, effort)?
    {
        for (key, value) in graph.into_iter().filter(|it| it.0 != "claims") {
            reply[key] = value;
        }
    }
    Ok(reply)
}

fn handle_older_call(request: BoardRequest, effort: &CheckEffort) -> Result<Value, String> {
    if let Some(call) = request.sandbox {
        return sandbox::handle_call(call, request, effort);
    }
    let scenario = find_scenario(&request.scenario)?;
    let mut text = match request.text.trim().is_empty() {
        true => file::blank_file_text(scenario),
        false => request.text.clone(),
    };
    if request.has_edits() {
        text = apply_edits(Some(scenario), &text, request)?;
    }
    Ok(board_json(Some(scenario), &text))
}

/// Applies a request's edits. `interview` is the interview's scenario, or `None` in the sandbox.
pub(super) fn apply_edits(
    interview: Option<&'static Scenario>,
    text: &str,
    mut request: BoardRequest,
) -> Result<String, String> {
    let mode = interview.map_or(BoardMode::Sandbox, |_| BoardMode::Interview);
    if DesignDrawing::is_graph_file(text) {
        return Err("this file has [boxes], so change its text instead".to_owned());
    }
    let mut file = OlderFile::parse(text, mode)
        .map_err(|problem| format!("fix the design file first: {}", problem.message))?;
    let scenario = interview.or_else(|| file.scenario());
    let events = request.events.take();
    edit_sections(&mut file, scenario, mode, request)?;
    if let Some(events) = &events {
        file.set_workload_events(events);
    }
    let text = file.text();
    match text.len() <= TEXT_BYTES_MAX {
        true => Ok(text),
        false => Err(too_long_message()),
    }
}

/// Applies a request's edits, other than its events, to a file that describes one store.
fn edit_sections(
    file: &mut OlderFile,
    scenario: Option<&Scenario>,
    mode: BoardMode,
    request: BoardRequest,
) -> Result<(), String> {
    if let Some(mut board) = request.board {
        board.validate()?;
        let before = file.drawing_synced_to_settings();
        if request.reconnect {
            wiring::redraw_arrows(&before, &mut board);
            board.validate()?;
        }
        file.set_drawing(&board);
        if let (Some(scenario), BoardMode::Sandbox) = (scenario, mode) {
            update_service_claims(file, scenario, &before);
        }
    }
    file.change_settings(scenario, &request.set);
    if let Some(claims) = &request.claims {
        match scenario {
            Some(scenario) => file.set_claims(scenario, claims),
            None => graph_file::set_claims(file, claims),
        }
    }
    Ok(())
}

/// Gives each service that was just drawn its usual claim, and removes the claims of those that were just deleted.
fn update_service_claims(file: &mut OlderFile, scenario: &Scenario, before: &BoardGraph) {
    for kind in sections::COMPONENTS {
        let section = kind.id_and_title().0;
        let usual = service_examples()
            .find(|it| it.0 == section)
            .map(|it| it.1.text);
        let Some(usual) = usual.filter(|_| before.has_kind(kind) != file.has_key(section)) else {
            continue;
        };
        let is_own = |text: &String| matches!(parse_claim(scenario, text).map(|it| it.guarantee), Ok(kvorum_design::internal::SystemGuarantee::Service(claim)) if claim.service_section() == section);
        let mut claims: Vec<String> = file.claims().into_iter().map(str::to_owned).collect();
        if before.has_kind(kind) {
            claims.retain(|it| !is_own(it));
        } else if !claims.iter().any(is_own) {
            claims.push(usual);
        }
        file.set_claims(scenario, &claims);
    }
}

/// Describes a file for the released editor. `interview` is the interview's scenario, or `None` in the sandbox.
pub(super) fn board_json(interview: Option<&'static Scenario>, text: &str) -> Value {
    let mode = interview.map_or(BoardMode::Sandbox, |_| BoardMode::Interview);
    let file = match OlderFile::parse(text, mode) {
        Ok(file) => file,
        Err(problem) => {
            return json!({
                "text": text, "ready": false, "problems": [problem],
                "board": null, "shapes": [], "fields": [], "claims": [],
            });
        }
    };
    if DesignDrawing::is_graph_file(text) {
        return json!(graph_view::view(interview, text));
    }
    let board = file.drawing_synced_to_settings();
    let runnable = file.to_runnable(text, Catalog::built_in());
    let reading = runnable.as_ref().ok().map(RunnableDesign::reading_json);
    let (fields, problems) = match interview {
        Some(scenario) => interview_fields_and_problems(scenario, text, &file, &board),
        None => (
            sandbox::form_fields(text, &file),
            runnable.err().unwrap_or_default(),
        ),
    };
    let summary = |kind| match interview {
        Some(scenario) => form::box_summary_lines(kind, scenario, &file, &fields),
        None => system_form::box_summary_lines(kind, &file, &fields),
    };
    let claims = match interview.or(file.scenario()) {
        Some(scenario) => list_claims(scenario, text, &file.claims()),
        None => sandbox::list_usual_claims(file.claims()),
    };
    let mut reply = json!({
        "text": text,
        "ready": problems.is_empty(),
        "problems": problems,
        "shapes": layout::lay_out_shapes(&board, mode, &summary),
        "reading": reading,
        "board": board,
        "claims": claims,
        "fields": fields,
    });
    if interview.is_none() {
        reply["workload"] = sandbox::workload_json(&file, &fields);
    }
    reply
}

/// The problems include those that [`Design::read`] finds, each attached to the box that has the setting.
fn interview_fields_and_problems(
    scenario: &'static Scenario,
    text: &str,
    file: &OlderFile,
    board: &BoardGraph,
) -> (Vec<BoardField>, Vec<BoardProblem>) {
    let mut fields = form::form_fields(scenario, file, board);
    // In an interview, the scenario decides the workload.
    let system = system_form::form_fields(file, Some(&scenario_workload(scenario))).into_iter();
    fields.extend(system.filter(|field| {
        !field.name.starts_with("workload.") && !SERVICE_WORKLOAD.contains(&field.name.as_str())
    }));
    let mut problems = check::find_problems(board);
    match (find_interview_problem(scenario, file), Design::read(text)) {
        (Some(problem), _) => problems.push(problem),
        (_, Err(found)) => problems.extend(attach_problems_to_boxes(found, text, board, &fields)),
        _ => {}
    }
    (fields, problems)
}

/// Attaches each problem to the box that has the setting on its line.
pub(super) fn attach_problems_to_boxes(
    found: Vec<Problem>,
    text: &str,
    board: &BoardGraph,
    fields: &[BoardField],
) -> Vec<BoardProblem> {
    let (keys, mut system_lines) = (
        system::load_model_keys(),
        system::keys_with_line_numbers(text),
    );
    system_lines.retain(|(name, _)| keys.contains(&name.split('.').next().unwrap_or_default()));
    let mut problems = Vec::new();
    for problem in found {
        let line = text.lines().nth(problem.line - 1).unwrap_or_default();
        let key = line.split('=').next().unwrap_or_default().trim();
        let mut fields = fields.iter();
        let field = fields.find(|field| field.name.rsplit('.').next() == Some(key));
        let kind = match key {
            "zones" => Some(BoxKind::Zone),
            "replication" => Some(BoxKind::Partition),
            _ => field.map(|field| field.kind),
        };
        let in_section = system_lines.iter().find(|(_, line)| *line == problem.line);
        let kind = in_section
            .map(|(name, _)| sections::owning_box_kind(name))
            .or(kind);
        // A setting that the file omits has no line number. Attach its problem to the partition box, which holds all
        // the settings whose defaults can cause a conflict.
        let is_omitted = kind.is_none() && problem.line == 1 && !line.contains("claims");
        let kind = kind.or(is_omitted.then_some(BoxKind::Partition));
        let (kind, line) = (kind.map(|it| board.kind_shown_for(it)), problem.line);
        let problem = problem_on_kind(board, kind, problem.message);
        problems.push(problem.at_line((!is_omitted).then_some(line)));
    }
    problems
}

/// Returns a problem that concerns the last box of a kind.
pub(super) fn problem_on_kind(
    board: &BoardGraph,
    kind: Option<BoxKind>,
    message: String,
) -> BoardProblem {
    let owner = kind.and_then(|it| board.boxes_of_kind(it).next_back());
    BoardProblem::general(message).at_box(owner.map(|it| it.id.as_str()))
}
