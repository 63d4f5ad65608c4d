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
pub(crate) fn run_scenario(request: &mut Request<'_>) -> Result<Response, Failure> {
    let name = request.read_str("script name", TEXT_BYTES_MAX)?;
    let text = request.read_str("script", SCRIPT_BYTES_MAX)?;
    // Any 64-bit pattern is a valid seed, so read the `long` without a sign check.
    let seed = request.read_option(Request::read_handle)?;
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
        Err(error) => return Ok(write_error(response.put_bool(false), &error)),
    };
    let response = response
        .put_bool(true)
        .put_bool(report.passed())
        .put_list(&report.steps, write_step)
        .put_str(&report.trace_hash())
        .put_str(&report.svg());
    Ok(response)
}

/// The fields of `dev.kvorum.Step`, followed by the note that Java logs.
pub(crate) fn write_step(response: Response, step: &Step) -> Response {
    response
        .put_number(step.line as u64)
        .put_str(&step.source)
        .put_option(step.label.as_deref(), Response::put_str)
        .put_str(&step.printed)
        .put_option(step.expected.as_deref(), Response::put_str)
        .put_bool(step.ok)
        .put_option(step.picture.as_ref(), |response, picture| {
            response.put_str(&picture.title).put_str(&picture.svg)
        })
        .put_option(step.note(), Response::put_str)
}

pub(crate) fn write_error(response: Response, error: &ScriptError) -> Response {
    response
        .put_str(&error.to_string())
        .put_str(&error.file)
        .put_number(error.line as u64)
        .put_number(error.column as u64)
        .put_str(&error.message)
}
