//! Passes a request to its handler, which `lessons/page-calls/src/table.rs` names.

use kvorum_design_check::internal::{RequirementResult, provisionally};
use kvorum_page_calls::internal::dispatch_call;
use serde::Deserialize;
use serde_json::Value;

use crate::*;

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
    let Some(action) = request.get("action") else {
        return crate::compat::handle_older_request(request);
    };
    let malformed =
        |error: serde_json::Error| format!("the whiteboard request is not valid: {error}");
    dispatch_call!(
        Board,
        action.as_str().unwrap_or_default(),
        request,
        (),
        malformed
    )
    .ok_or_else(|| format!("the whiteboard has no action {action}"))
}

/// Answers a page's request. With `provisional`, a check runs only the short sweep, and looks for no fix.
///
/// # Errors
/// Returns the errors of [`call`].
pub fn handle_page_call(request: &Value) -> Result<Value, String> {
    match Option::deserialize(&request["provisional"]) {
        Ok(Some(true)) => provisionally(|| call(request)),
        Ok(_) => call(request),
        Err(_) => Err("the request's \"provisional\" must be true or false".to_owned()),
    }
}
