//! The calls of the whiteboard and the open store.

use kvorum_labs::Declined;
use serde_json::Value;

use crate::malformed;

/// Handles the call `board/NAME`.
///
/// # Errors
/// Returns [`Declined`] if the call is unknown or malformed, or if its edits can't be applied.
pub fn handle_board_call(name: &str, sent: &Value) -> Result<Value, Declined> {
    kvorum_design_board::call(name, sent).map_err(malformed)
}
