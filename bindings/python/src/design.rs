//! The one native call behind `kvorum.design`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use kvorum_cli::answer_design_call;
use pyo3::prelude::*;

use crate::caught::run_interruptible;

/// Answers a JSON request from ``kvorum.design``.
#[pyfunction]
pub fn _design_call(py: Python<'_>, request: String) -> PyResult<String> {
    let cancel = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&cancel);
    let reply = run_interruptible(py, move || Ok(answer_design_call(&request, &flag)));
    // After Ctrl-C, this stops the search that is still running.
    cancel.store(true, Ordering::Relaxed);
    reply
}
