//! Runs a scenario script.

use kvorum::base::limits::SCRIPT_BYTES_MAX;
use kvorum::script::{self, RunOptions, ScriptError, Step};

use crate::failure::Failure;
use crate::request::{Request, TEXT_BYTES_MAX};
use crate::response::Response;

/// Runs a scenario script. The request holds the script's name, its text and an optional seed.
///
/// The response starts with a flag that says whether the script was valid. If so, the pass/fail result, the steps, the
/// trace hash and the diagram follow. Otherwise the error and its location follow.
pub(crate) fn run(request: &mut Request<'_>) -> Result<Response, Failure> {
    let name = request.text("script name", TEXT_BYTES_MAX)?;
    let text = request.text("script", SCRIPT_BYTES_MAX)?;
    // Any 64-bit pattern is a valid seed, so read the `long` without a sign check.
    let seed = request.option(Request::handle)?;
    let response = Response::new();
    let report = match script::run(
        name,
        text,
        &RunOptions {
            seed,
            ..RunOptions::default()
        },
    ) {
        Ok(report) => report,
        Err(error) => return Ok(write_error(response.flag(false), &error)),
    };
    let response = response
        .flag(true)
        .flag(report.passed())
        .list(&report.steps, write_step)
        .text(&report.trace_hash())
        .text(&report.svg());
    Ok(response)
}

/// The fields of `dev.kvorum.Step`, followed by the note that Java logs.
pub(crate) fn write_step(response: Response, step: &Step) -> Response {
    response
        .number(step.line as u64)
        .text(&step.source)
        .option(step.label.as_deref(), Response::text)
        .text(&step.printed)
        .option(step.expected.as_deref(), Response::text)
        .flag(step.ok)
        .option(step.picture.as_ref(), |response, picture| {
            response.text(&picture.title).text(&picture.svg)
        })
        .option(step.note(), Response::text)
}

pub(crate) fn write_error(response: Response, error: &ScriptError) -> Response {
    response
        .text(&error.to_string())
        .text(&error.file)
        .number(error.line as u64)
        .number(error.column as u64)
        .text(&error.message)
}
