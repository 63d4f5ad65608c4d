//! The calls behind the whiteboard's own page, where a design runs outside any interview.

use kvorum::base::internal::units;
use kvorum_design_check::internal::CheckEffort;
use serde::Deserialize;
use serde_json::{Value, json};

use super::file::OlderFile;
use super::form::BoardField;
use super::graph::BoxKind;
use super::request::{BoardRequest, apply_edits, board_json};
use super::{drawn, form, system_form};
use crate::claims::{BoardClaim, is_numeric_parameter, mask_claim_parameters};
use crate::design::{Design, load};
use crate::editor::{LoadReply, parse_runnable};
use crate::{BoardMode, graph_view, scenario};

/// What the page asks for.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum SandboxCall {
    /// Applies the request's edits, and describes the board.
    Edit,
    /// Lists each scenario's reference designs.
    Examples,
    /// Runs the load model.
    Load,
    /// Searches for a counterexample to the claim with this index.
    Claim(usize),
}

pub(super) fn handle_call(
    call: SandboxCall,
    mut request: BoardRequest,
    effort: &CheckEffort,
) -> Result<Value, String> {
    let text = core::mem::take(&mut request.text);
    Ok(match call {
        SandboxCall::Edit if request.has_edits() => {
            if let Some(count) = initial_coordinator_node_count(&text, &request) {
                request
                    .set
                    .entry("coordinator.nodes".to_owned())
                    .or_insert(Some(count));
            }
            board_json(None, &apply_edits(None, &text, request)?)
        }
        SandboxCall::Edit => board_json(None, &text),
        SandboxCall::Examples => {
            json!({ "scenarios": scenario::all().iter().map(examples_json).collect::<Value>() })
        }
        SandboxCall::Load => {
            let runnable = parse_runnable(&text)?;
            let mut reply = json!(LoadReply::new(&runnable)?);
            reply["design"] = runnable.reading_json();
            reply
        }
        SandboxCall::Claim(index) => {
            let runnable = parse_runnable(&text)?;
            let finding = runnable
                .test_claim_with(index, effort, &mut |_| {})
                .ok_or("the design has no such claim")?;
            json!({ "why": finding.explanation(), "finding": kvorum_design_check::internal::finding_json(&finding), "count": runnable.claim_sentences().len() })
        }
    })
}

fn examples_json(scenario: &scenario::Scenario) -> Value {
    let designs = scenario.designs.iter();
    let designs = designs
        .map(|it| json!({ "title": it.title, "text": it.text, "flawed": !it.falls.is_empty() }));
    json!({ "title": scenario.title, "designs": designs.collect::<Value>() })
}

/// If the request draws the first coordinator box, returns a number of nodes that can carry the workload.
fn initial_coordinator_node_count(text: &str, request: &BoardRequest) -> Option<String> {
    request
        .board
        .as_ref()
        .filter(|it| it.has_kind(BoxKind::Coordinator))?;
    let file = OlderFile::parse(text, BoardMode::Sandbox)
        .ok()
        .filter(|it| {
            !it.drawing_synced_to_settings()
                .has_kind(BoxKind::Coordinator)
        })?;
    let rate = units::parse_rate(system_form::field_value(
        &form_fields(text, &file),
        "workload.rate",
    ))
    .ok()?;
    Some(drawn::servers_for_rate(rate))
}

pub(super) fn form_fields(text: &str, file: &OlderFile) -> Vec<BoardField> {
    let Some(scenario) = file.scenario() else {
        return system_form::form_fields(file, None);
    };
    let load = Design::read(text).map_or_else(|_| load::scenario_workload(scenario), |it| it.load);
    let mut fields = form::form_fields(scenario, file, &file.drawing_synced_to_settings());
    fields.extend(system_form::form_fields(
        file,
        Some(&load::store_workload(scenario, load)),
    ));
    fields
}

pub(super) fn workload_json(file: &OlderFile, fields: &[BoardField]) -> Value {
    json!({
        "rate": units::parse_rate(system_form::field_value(fields, "workload.rate")).ok(),
        "seconds": units::parse_seconds(system_form::field_value(fields, "workload.duration")).ok(),
        "events": file.workload_events(),
    })
}

/// Lists each guarantee of a whole system, and then the other claims in the file.
pub(super) fn list_usual_claims(mut unlisted: Vec<&str>) -> Vec<BoardClaim> {
    let mut claims: Vec<BoardClaim> = Vec::new();
    let mut add = |sentence: &str, about, chosen| {
        let parameter = sentence.split(' ').find(|it| is_numeric_parameter(it));
        claims.push(BoardClaim {
            key: format!("graph #{}", claims.len()),
            sentence: sentence.to_owned(),
            parameter: parameter.map(str::to_owned),
            about,
            chosen,
            ..BoardClaim::default()
        });
    };
    for (usual, about) in graph_view::usual_claims() {
        let is_variant = |it: &mut &str| mask_claim_parameters(it) == mask_claim_parameters(&usual);
        let own = unlisted.extract_if(.., is_variant).next();
        add(own.unwrap_or(&usual), about, own.is_some());
    }
    unlisted.into_iter().for_each(|it| add(it, "", true));
    claims
}
