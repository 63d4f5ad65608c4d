//! The transport to a Python interpreter that runs in the same thread, such as Pyodide in a web worker.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value as Json, json};

use super::program::{PRINTED_BYTES_MAX, PROGRAM_SECONDS_MAX, Ran, timeout_message};
use super::runtime::PYTHON_HARNESS;
use super::{CALL_SECONDS_MAX, MEMORY_MIB_MAX};
use crate::error::ExerciseError;

/// How many times longer Python gets in WebAssembly, where it is slower. With the same time budgets, a check would try
/// fewer cases and catch fewer bugs.
pub(super) const SLOWDOWN: u32 = 2;

/// A Python interpreter that the embedding program provides.
#[derive(Clone, Copy, Debug)]
pub struct EmbeddedPython {
    /// Passes a JSON request to the `Server` in `embedded.py` and returns its response. An error describes how the
    /// interpreter crashed, and means that it can't be used again.
    pub exchange: fn(&str) -> Result<String, String>,
    /// Reads a monotonic clock.
    pub clock: fn() -> Duration,
}

/// The harness's Python modules and limits.
#[derive(Debug, serde::Serialize)]
pub struct HarnessSetup {
    /// The source of each Python module, by its file's name.
    modules: BTreeMap<&'static str, &'static str>,
    call_seconds_max: u32,
    program_seconds_max: u64,
    memory_mib_max: u32,
}

impl EmbeddedPython {
    /// Returns the Python modules that the embedding program must install, and the limits that it must enforce.
    #[must_use]
    pub fn setup() -> HarnessSetup {
        HarnessSetup {
            modules: BTreeMap::from([
                ("kvorum_harness.py", PYTHON_HARNESS),
                ("kvorum_embedded.py", include_str!("embedded.py")),
            ]),
            call_seconds_max: SLOWDOWN * CALL_SECONDS_MAX,
            program_seconds_max: PROGRAM_SECONDS_MAX,
            memory_mib_max: MEMORY_MIB_MAX,
        }
    }

    /// Runs `text` as a program, as [`Harness::run`](super::Harness::run) does for a file.
    ///
    /// # Errors
    /// Returns [`ExerciseError::NoLanguage`] if the interpreter crashed.
    pub fn run(&self, name: &str, text: &str) -> Result<Ran, ExerciseError> {
        let ran = self.send_request(&json!({
            "name": name,
            "text": text,
            "limit_s": PROGRAM_SECONDS_MAX,
            "printed_max": PRINTED_BYTES_MAX,
        }))?;
        Ok(Ran {
            printed: ran["printed"].as_str().unwrap_or_default().to_owned(),
            more: ran["more"].as_u64().unwrap_or(0),
            failure: match ran["status"].as_i64() {
                Some(0) => None,
                Some(status) => Some(format!("The program failed with exit status: {status}.")),
                None => Some(timeout_message()),
            },
        })
    }

    /// Sends a request. Unlike a process, the interpreter can't be restarted during a check, so a crash ends the check.
    pub(super) fn send_request(&self, request: &Json) -> Result<Json, ExerciseError> {
        let response = (self.exchange)(&request.to_string());
        let response = response
            .and_then(|text| serde_json::from_str(&text).map_err(|error| error.to_string()));
        response.map_err(|cause| {
            ExerciseError::NoLanguage(format!(
                "Python stopped while running your code ({cause}). Check for unbounded recursion or a call that exits \
                 the process, and try again."
            ))
        })
    }
}
