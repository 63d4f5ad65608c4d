//! Passes a request to its handler, which `designs/page-calls/src/table.rs` names.

use kvorum_design_check::{CheckEffort, CheckResult};
use kvorum_page_calls::dispatch_call;
use serde_json::Value;

use crate::*;

/// Answers the call `board/NAME`. With `provisional`, a check leaves out the random runs, and looks for no fix.
///
/// # Errors
/// Returns a message if the request is malformed, or if its edits can't be applied. Mistakes in the design are not
/// errors: they are listed in `problems`.
pub fn call(name: &str, request: &Value) -> Result<Value, String> {
    let malformed =
        |error: serde_json::Error| format!("the whiteboard request is not valid: {error}");
    dispatch_call!(Board, name, request, (), malformed)
        .ok_or_else(|| format!("unknown call board/{name}"))
}

/// Returns the effort that a request's `provisional` asks for.
pub(crate) fn requested_effort(provisional: Option<bool>) -> CheckEffort {
    match provisional {
        Some(true) => CheckEffort::WithoutRandomRuns,
        _ => CheckEffort::default(),
    }
}
