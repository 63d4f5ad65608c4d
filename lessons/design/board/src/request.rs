//! Passes a request to its handler, which `lessons/page-calls/src/table.rs` names.

use kvorum_design::internal::CourseWords;
use kvorum_design_check::internal::{CheckEffort, RequirementResult};
use kvorum_page_calls::internal::dispatch_call;
use serde::Deserialize;
use serde_json::Value;

use crate::*;

/// Loads the course's words, with which the whiteboard reads a description as the drawing from memory does.
pub type CourseSource = fn() -> &'static CourseWords;

/// Applies the edits in `request` to a design file, and returns the new text with everything that the page shows.
///
/// The request has a `scenario` and the file's `text`, which is empty for a new board. Its optional edits are `board`
/// (all boxes and arrows), `set` (settings by name) and `claims`. The reply has the new `text`, whether the design is
/// `ready` to run, the `problems` if it isn't, and the `board`, `shapes`, `fields` and `claims` to display.
/// Those edits apply to files that describe one store, and they turn a graph of only a client and a store into such a file.
/// The page edits graph files, with requests that have an `action`, and can change in any release.
///
/// Outside an interview, the request has `sandbox` in place of `scenario`. It is `"edit"` for the call above, `"load"` to
/// run the load model, `{"claim": INDEX}` to check one claim, or `"examples"` to list the reference designs.
///
/// # Errors
/// Returns a message if the request is malformed, or if its edits can't be applied. Mistakes in the design are not
/// errors: they are listed in `problems`.
pub fn call(request: &Value) -> Result<Value, String> {
    answer(request, CourseWords::none, None)
}

fn answer(
    request: &Value,
    course: CourseSource,
    provisional: Option<bool>,
) -> Result<Value, String> {
    let Some(action) = request.get("action") else {
        return crate::compat::handle_older_request(request, &requested_effort(provisional));
    };
    let malformed =
        |error: serde_json::Error| format!("the whiteboard request is not valid: {error}");
    dispatch_call!(
        Board,
        action.as_str().unwrap_or_default(),
        request,
        (course),
        malformed
    )
    .ok_or_else(|| format!("the whiteboard has no action {action}"))
}

/// Answers a page's request. With `provisional`, a check leaves out the random runs, and looks for no fix.
///
/// # Errors
/// Returns the errors of [`call`].
pub fn handle_page_call(request: &Value, course: CourseSource) -> Result<Value, String> {
    let provisional = Option::deserialize(&request["provisional"])
        .map_err(|_| "the request's \"provisional\" must be true or false")?;
    answer(request, course, provisional)
}

/// Returns the effort that a request's `provisional` asks for.
pub(crate) fn requested_effort(provisional: Option<bool>) -> CheckEffort {
    match provisional {
        Some(true) => CheckEffort::WithoutRandomRuns,
        _ => CheckEffort::default(),
    }
}
