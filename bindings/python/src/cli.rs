//! Runs the `kvorum` command inside a Python process.

use std::ffi::OsString;
use std::io::{self, Write as _};

use pyo3::prelude::*;

use crate::caught::run_without_gil;

/// Runs the ``kvorum`` command and returns its exit code. ``args`` starts with the program name.
#[pyfunction]
pub fn cli_main(py: Python<'_>, args: Vec<OsString>) -> PyResult<u8> {
    if let Some(python) = py.import("sys")?.getattr("executable")?.extract()? {
        kvorum_cli::set_python_interpreter(python);
    }
    run_without_gil(py, || {
        let code = kvorum_cli::run(args);
        // Flush Rust's stdout buffer now, because Python does not flush it when the process exits.
        drop(io::stdout().flush());
        Ok(code)
    })
}
