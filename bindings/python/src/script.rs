//! Runs scenario scripts from Python and reports their results.

use std::sync::{Arc, Mutex, PoisonError};

use kvorum::blocking::FailedCheck;
use kvorum::script::{self, RunOptions};
use pyo3::prelude::*;
use pyo3::types::PyList;

use crate::caught::{run_interruptible, run_without_gil};
use crate::convert;
use crate::errors::Failure;
use crate::trace::PyTrace;

/// One executed line of a script.
#[pyclass(frozen, get_all, module = "kvorum", name = "Step")]
pub struct Step {
    /// The line number in the script, starting at 1.
    line: usize,
    /// The line as written, without its expectation and comment.
    source: String,
    /// The ``label:`` prefix of the line, if it has one.
    label: Option<String>,
    /// The line's actual result, in the form used after ``->``. A ``show`` command may print several lines.
    printed: String,
    /// The expected result written after ``->``, if any.
    expected: Option<String>,
    /// False if ``expected`` differs from ``printed``, or if an ``expect`` failed.
    ok: bool,
    /// The error's text if the line gave an error, or what a check that passed has skipped.
    detail: Option<String>,
    /// The title of the diagram that a ``show`` line drew.
    title: Option<String>,
    /// The diagram that a ``show`` line drew, as a standalone SVG document.
    svg: Option<String>,
}

#[pymethods]
impl Step {
    fn _repr_svg_(&self) -> Option<&str> {
        self.svg.as_deref()
    }

    fn __bool__(&self) -> bool {
        self.ok
    }

    fn __repr__(&self) -> String {
        let verdict = if self.ok { "" } else { ", not as expected" };
        let note = self.detail.as_ref().filter(|_| self.printed == "ok");
        let note = note.map_or_else(String::new, |note| format!(" ({note})"));
        format!(
            "<kvorum.Step {}: {} -> {}{note}{verdict}>",
            self.line, self.source, self.printed
        )
    }
}

impl From<&script::Step> for Step {
    fn from(step: &script::Step) -> Self {
        let picture = step.picture.as_ref();
        Self {
            line: step.line,
            source: step.source.clone(),
            label: step.label.clone(),
            printed: step.printed.clone(),
            expected: step.expected.clone(),
            ok: step.ok,
            detail: step.detail.clone(),
            title: picture.map(|picture| picture.title.clone()),
            svg: picture.map(|picture| picture.svg.clone()),
        }
    }
}

/// The result of running a script. A notebook displays it as a space-time diagram.
#[pyclass(frozen, module = "kvorum", name = "Report")]
pub struct Report {
    report: Mutex<script::Report>,
    steps: Py<PyList>,
    passed: bool,
    trace_hash: String,
}

impl Report {
    fn with_report<T: Send>(
        &self,
        py: Python<'_>,
        work: impl FnOnce(&script::Report) -> T + Send,
    ) -> PyResult<T> {
        run_without_gil(py, || {
            let report = self.report.lock().unwrap_or_else(PoisonError::into_inner);
            Ok(work(&report))
        })
    }
}

#[pymethods]
impl Report {
    /// True when every expectation held.
    #[getter]
    fn passed(&self) -> bool {
        self.passed
    }

    fn __bool__(&self) -> bool {
        self.passed
    }

    /// Raises CheckFailed if any expectation failed. The exception lists the failing lines.
    fn raise_for_failure(&self, py: Python<'_>) -> PyResult<()> {
        if self.passed {
            return Ok(());
        }
        let failed = self.with_report(py, |report| {
            let failed = report.steps.iter().filter(|step| !step.ok);
            let lines = failed
                .map(|step| format!("line {}: {} {}", step.line, step.source, step.verdict()));
            FailedCheck {
                rule: "the script's expectations hold",
                words: lines.collect::<Vec<_>>().join("\n"),
                seed: report.cluster.config().seed,
                events: report.cluster.trace().format_last_events(10),
                ..FailedCheck::default()
            }
        })?;
        Err(Failure::Check(Box::new(failed)).into())
    }

    /// The executed lines, in order.
    #[getter]
    fn steps<'py>(&self, py: Python<'py>) -> Bound<'py, PyList> {
        let steps = self.steps.bind(py);
        steps.get_slice(0, steps.len())
    }

    /// The hash of the trace. Identical runs have the same hash in every language binding.
    #[getter]
    fn trace_hash(&self) -> &str {
        &self.trace_hash
    }

    /// The trace of all events in the run.
    #[getter]
    fn trace(&self, py: Python<'_>) -> PyResult<PyTrace> {
        let trace = self.with_report(py, |report| Arc::new(report.cluster.trace().clone()))?;
        Ok(PyTrace { trace })
    }

    /// The space-time diagram of the run, a standalone SVG document.
    fn svg(&self, py: Python<'_>) -> PyResult<String> {
        self.with_report(py, script::Report::svg)
    }

    fn _repr_svg_(&self, py: Python<'_>) -> PyResult<String> {
        self.svg(py)
    }

    fn __repr__(&self, py: Python<'_>) -> String {
        let verdict = if self.passed { "passed" } else { "failed" };
        let steps = self.steps.bind(py).len();
        format!(
            "<kvorum.Report of {steps} steps, {verdict}, trace {}>",
            self.trace_hash
        )
    }
}

/// Parses and runs a scenario script. An invalid script raises ScriptError before anything runs, with ``name`` as the
/// file name in front of the line and column. ``seed`` overrides the seed on the script's ``cluster`` line. A failed
/// expectation does not stop the run; check ``Report.passed`` and ``Step.ok``.
///
/// Ctrl-C raises KeyboardInterrupt immediately and stops the run.
#[pyfunction]
#[pyo3(
    signature = (text, *, name="<script>", seed=None),
    text_signature = "(text, *, name='<script>', seed=None)"
)]
pub fn run_script(
    py: Python<'_>,
    text: &str,
    name: &str,
    seed: Option<&Bound<'_, PyAny>>,
) -> PyResult<Report> {
    let options = RunOptions {
        seed: seed.map(convert::extract_seed).transpose()?,
        ..RunOptions::default()
    };
    let stop = options.stop.clone();
    let (text, name) = (text.to_owned(), name.to_owned());
    let (report, trace_hash) = run_interruptible(py, move || {
        let report = script::run(&name, &text, &options)?;
        let trace_hash = report.trace_hash();
        Ok::<_, Failure>((report, trace_hash))
    })
    // After Ctrl-C nothing will read the result, so tell the worker thread to stop.
    .inspect_err(|_| stop.stop())?;
    let steps = PyList::empty(py);
    for step in &report.steps {
        steps.append(Py::new(py, Step::from(step))?)?;
    }
    Ok(Report {
        passed: report.passed(),
        report: Mutex::new(report),
        steps: steps.unbind(),
        trace_hash,
    })
}
