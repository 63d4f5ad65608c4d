//! The design API behind the Python and Java packages, as one JSON call.
//!
//! Python makes the call in its own process. Java's native library holds only the engine, so Java sends each call as a
//! line to `kvorum design-calls`. A call has no state, because a design is the text of its file.

mod check;
mod edit;
mod records;
pub(super) mod requirements;

use std::io::{self, Write as _};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use kvorum_book::design_page;
use kvorum_course::estimate::{Catalog, estimate_on_hardware, format_quantity};
use kvorum_design_board::{self as board, ReviewAnswers, RunnableDesign, ask_about_design};
use serde::{Deserialize, Serialize};
use serde_json::json;

use self::edit::DesignEdit;
use self::records::{CapacityEstimate, ClaimResult, EstimateStep, LoadRun};
use super::estimate::prepare_inputs;
use crate::args::EstimateArgs;
use crate::console::numbers::format_with_commas;
use crate::exit::{Exit, Stop};

#[derive(Deserialize)]
struct DesignRequest {
    /// The design file.
    #[serde(default)]
    text: String,
    /// The text of a catalog that replaces the built-in one.
    catalog: Option<String>,
    #[serde(flatten)]
    call: DesignCall,
}

#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
enum DesignCall {
    Parse,
    Example {
        name: String,
    },
    Edit(DesignEdit),
    Parts {
        id: String,
    },
    Mermaid,
    RunLoad,
    CheckClaims,
    /// Returns only the `results` of `ReportRequirements`.
    CheckRequirements {
        twists: i64,
    },
    ReportRequirements {
        twists: i64,
    },
    Questions {
        answers: ReviewAnswers,
    },
    Review {
        answers: ReviewAnswers,
    },
    Page {
        results: Vec<ClaimResult>,
    },
    Estimate {
        inputs: Box<EstimateArgs>,
        hardware: Option<String>,
    },
}

/// Answers a request with one line of JSON, which has either a `result` or an `error`. Setting `cancel` ends a search early.
#[must_use]
pub fn answer_design_call(request: &str, cancel: &Arc<AtomicBool>) -> String {
    // The caller never sees the JSON, so an error must not have a position in it.
    serde_json::from_str(request)
        .and_then(serde_json::from_value)
        .map_err(|error| format!("invalid arguments: {error}"))
        .and_then(|request| dispatch(request, cancel))
        .unwrap_or_else(|message| json!({ "error": message }).to_string())
}

/// Runs `kvorum design-calls`, which answers each line of its input until the input ends.
pub(crate) fn serve_design_calls() -> Result<Exit, Stop> {
    for line in io::stdin().lines() {
        let reply = answer_design_call(&line?, &Arc::default()) + "\n";
        io::stdout().write_all(reply.as_bytes())?;
    }
    Ok(Exit::Done)
}

fn dispatch(request: DesignRequest, cancel: &Arc<AtomicBool>) -> Result<String, String> {
    let text = request.text.as_str();
    let own_catalog = request.catalog.as_deref().map(Catalog::parse).transpose()?;
    let catalog = own_catalog.as_ref().unwrap_or(Catalog::built_in());
    match request.call {
        DesignCall::Parse => reply(&edit::parse_any_format(text)?),
        DesignCall::Example { name } => reply(&edit::find_example(&name)?),
        DesignCall::Edit(change) => reply(&edit::apply_edit(text, change)?),
        DesignCall::Parts { id } => reply(&edit::list_parts(text, &id)?),
        DesignCall::Mermaid => reply(&edit::parse_document(text)?.to_mermaid()),
        DesignCall::RunLoad => reply(&run_load(text, catalog)?),
        DesignCall::CheckClaims => reply(&check::check_claims(text, catalog, cancel)?),
        DesignCall::CheckRequirements { twists } => {
            reply(&check::check_requirements(text, catalog, twists, cancel)?.results)
        }
        DesignCall::ReportRequirements { twists } => {
            reply(&check::check_requirements(text, catalog, twists, cancel)?)
        }
        DesignCall::Questions { answers } => reply(&ask_about_design(text, &answers, catalog)?.0),
        DesignCall::Review { answers } => reply(&check::review(text, &answers, catalog, cancel)?),
        DesignCall::Page { results } => reply(&render_page(text, catalog, &results)?),
        DesignCall::Estimate { inputs, hardware } => {
            reply(&estimate_capacity(&inputs, hardware.as_deref(), catalog)?)
        }
    }
}

fn reply(result: &impl Serialize) -> Result<String, String> {
    let json = serde_json::to_string(result).map_err(|error| error.to_string())?;
    Ok(format!("{{\"result\":{json}}}"))
}

fn parse_runnable<'a>(text: &str, catalog: &'a Catalog) -> Result<RunnableDesign<'a>, String> {
    super::design_input::parse_design(text, catalog).map_err(|problems| problems.join("\n"))
}

fn run_load(text: &str, catalog: &Catalog) -> Result<LoadRun, String> {
    let runnable = parse_runnable(text, catalog)?;
    let mut result = runnable.run_load_model().map_err(|error| error.message)?;
    let (warnings, notes) = (runnable.warnings(), result.notes.clone());
    let as_note = |note| format!("Note: {note}");
    let mut lines = Vec::from_iter(warnings.iter().map(as_note).chain(result.summary()));
    let dollars = format_with_commas(result.cost.total_usd as u64);
    lines.push(format!("The design costs ${dollars} per month."));
    lines.extend(notes.iter().map(as_note));
    result.notes = [warnings, notes].concat();
    Ok(LoadRun {
        is_overloaded: result.is_overloaded(),
        description: lines.join("\n"),
        svg: result.to_svg(),
        result,
    })
}

fn render_page(text: &str, catalog: &Catalog, results: &[ClaimResult]) -> Result<String, String> {
    let mut view = board::call("edit", &json!({ "text": text }))?;
    // The whiteboard knows only the built-in catalog, so it would mark the caller's own hardware as a mistake.
    if let Ok(runnable) = parse_runnable(text, catalog) {
        (view["problems"], view["reading"]) = (json!([]), runnable.reading_json());
    }
    let outcomes = results.iter().filter_map(|result| {
        let example = result.counterexample.as_ref()?;
        let steps = Some(&example.steps).filter(|it| !it.is_empty());
        let script = example.script.as_ref().filter(|_| steps.is_none());
        let why = match example.description.contains(&result.summary) {
            true => example.description.clone(),
            false => format!("{} {}", result.summary, example.description),
        };
        (steps.is_some() || script.is_some()).then(|| {
            json!({
                "claim": result.claim, "held": false, "why": why, "steps": steps,
                "script": script, "fix": result.fix.as_ref().map(|it| &it.text),
            })
        })
    });
    design_page(&view, &Vec::from_iter(outcomes))
}

fn estimate_capacity(
    args: &EstimateArgs,
    hardware: Option<&str>,
    catalog: &Catalog,
) -> Result<CapacityEstimate, String> {
    let spell_input = |name: &str| name.replace('-', "_");
    let (inputs, hardware) = prepare_inputs(args, hardware, catalog, spell_input)?;
    let sheet = estimate_on_hardware(&inputs, hardware)?;
    let lines = sheet.steps.iter().map(|step| {
        let value = format_quantity(step.value, step.unit);
        format!("{}: {value} = {}\n", step.name, step.formula)
    });
    let steps = sheet.steps.iter().map(|step| EstimateStep {
        name: step.name,
        formula: step.formula,
        value: step.value,
        unit: step.unit,
    });
    Ok(CapacityEstimate {
        nodes: sheet.nodes as u64,
        deciding_factor: sheet.decisive,
        hardware: hardware.name.clone(),
        miss_rate: inputs.miss_rate,
        steps: steps.collect(),
        description: format!(
            "{}You need {}. The deciding factor is: {}.",
            String::from_iter(lines),
            format_quantity(sheet.nodes, "nodes"),
            sheet.decisive
        ),
    })
}
