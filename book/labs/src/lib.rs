//! The stateless JSON API through which the book's pages call the engine.
//!
//! `kvorum learn` links this crate natively. The static site loads the same crate as WebAssembly, which is compiled by
//! the `build` script in this directory.
//!
//! `designs/page-calls/src/table.rs` lists the calls.

#[cfg(test)]
use kvorum_lessons as _;

pub mod buffer;
mod chart;
mod compare;
mod curve;
mod events;
mod examiner;
pub mod guesses;
pub mod html;
mod layout;
mod narration;
#[cfg(any(feature = "exports", test))]
mod page;
mod placement;
pub mod recorded;
mod ring;
mod run;
mod scene;
pub mod steps;
mod tree;
mod tree_picture;

use kvorum::base::stop::Stop;
use kvorum_page_calls::dispatch_call;
use kvorum_quiz::{ScriptQuery, StepOutput};
use kvorum_scene::{ScenePlay, SceneRun};
use serde::de::DeserializeOwned;
use serde_json::Value;

pub use examiner::{AskedLine, Examiner, PAGE_SEED};
pub use run::PAGE_SCRIPT_BYTES_MAX;

pub use crate::events::typed_json;

/// The error returned by an API call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declined {
    /// The HTTP status code that classifies the error.
    pub status: u16,
    /// The message shown to the reader.
    pub message: String,
}

impl Declined {
    /// The request has the wrong shape.
    pub const MALFORMED: u16 = 400;
    /// The call, or something that it names, doesn't exist.
    pub const UNKNOWN: u16 = 404;
    /// The request exceeds a size limit.
    pub const TOO_LARGE: u16 = 413;
    /// The request is well formed, but can't be carried out.
    pub const IMPOSSIBLE: u16 = 422;
    /// The call failed through no fault of the caller.
    pub const BROKEN: u16 = 500;

    /// Creates an error with one of the status codes above.
    pub fn new(status: u16, message: impl ToString) -> Self {
        Self {
            status,
            message: message.to_string(),
        }
    }

    /// Creates an error with the status [`Self::IMPOSSIBLE`].
    pub fn impossible(message: impl ToString) -> Self {
        Self::new(Self::IMPOSSIBLE, message)
    }
}

impl From<kvorum::Error> for Declined {
    fn from(error: kvorum::Error) -> Self {
        Self::impossible(error)
    }
}

/// Handles an API call that doesn't use the progress database. Another thread can cancel a running script through
/// `stop`.
///
/// # Errors
/// Returns [`Declined`] if the call is unknown, is malformed or exceeds a limit.
pub fn handle_stateless_call(call: &str, sent: &Value, stop: &Stop) -> Result<Value, Declined> {
    handle_lab_call(call, sent, stop)?.ok_or_else(|| unknown_call_error(call))
}

/// Returns `None` if the call isn't one of the labs'.
fn handle_lab_call(call: &str, sent: &Value, stop: &Stop) -> Result<Option<Value>, Declined> {
    Ok(dispatch_call!(Labs, call, sent, (stop), malformed_error))
}

/// Runs a prediction's script for the plan module, which has no simulator.
fn find_step_output(_: &Stop, query: &ScriptQuery) -> Result<Option<StepOutput>, Declined> {
    query.run().map_err(Declined::impossible)
}

fn unknown_call_error(call: &str) -> Declined {
    Declined::new(Declined::UNKNOWN, format!("unknown call {call}"))
}

fn malformed_error(error: serde_json::Error) -> Declined {
    Declined::new(Declined::MALFORMED, error)
}

/// Deserializes a request.
///
/// # Errors
/// Returns [`Declined::MALFORMED`] if the request has the wrong shape.
pub fn read<T: DeserializeOwned>(sent: &Value) -> Result<T, Declined> {
    T::deserialize(sent).map_err(malformed_error)
}

fn check_range(what: &str, value: usize, least: usize, most: usize) -> Result<(), Declined> {
    match (least..=most).contains(&value) {
        true => Ok(()),
        false => Err(Declined::impossible(format!(
            "{what}: {value} is out of range; use a value from {least} to {most}"
        ))),
    }
}
