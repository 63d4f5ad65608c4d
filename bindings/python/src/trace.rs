//! The Python `Trace` class, which holds the events of a run and draws them as a space-time diagram.

use std::sync::Arc;

use kvorum::base::time::Mono;
use kvorum::draw::{self, SpacetimeOptions};
use kvorum::sim::trace;
use pyo3::prelude::*;

use crate::caught::{run_interruptible, run_without_gil};
use crate::convert::{extract_duration, extract_unsigned};

/// The default width of a text diagram, in columns.
pub const WIDTH_COLUMNS: usize = 100;

/// An immutable copy of a run's events. ``str()`` gives one line per event, and a notebook displays the trace as a
/// space-time diagram.
#[pyclass(frozen, module = "kvorum", name = "Trace")]
pub struct PyTrace {
    pub trace: Arc<trace::Trace>,
}

fn extract_spacetime_options(
    upkeep: bool,
    start: Option<&Bound<'_, PyAny>>,
    end: Option<&Bound<'_, PyAny>>,
    max_messages: Option<&Bound<'_, PyAny>>,
    from: Option<Mono>,
) -> PyResult<SpacetimeOptions> {
    let instant =
        |name, given| extract_duration(name, given).map(|span| Mono::default().after(span));
    let mut options = SpacetimeOptions {
        upkeep,
        from: start
            .map(|start| instant("start", start))
            .transpose()?
            .or(from),
        to: end.map(|end| instant("end", end)).transpose()?,
        ..SpacetimeOptions::default()
    };
    if let Some(max_messages) = max_messages {
        options.max_messages = extract_unsigned("max_messages", max_messages)?;
    }
    Ok(options)
}

impl PyTrace {
    /// Returns the virtual time at which the final `last` events begin, or `None` if `last` is not given.
    fn start_of_last_events(&self, last: Option<&Bound<'_, PyAny>>) -> PyResult<Option<Mono>> {
        let last = last
            .map(|last| extract_unsigned("last", last))
            .transpose()?;
        Ok(last.and_then(|last| self.trace.start_time_of_last_events(last)))
    }
}

#[pymethods]
impl PyTrace {
    /// The hash of the trace, as 16 hexadecimal digits. Identical runs have the same hash in every language binding.
    #[getter]
    fn hash(&self) -> String {
        self.trace.hash()
    }

    /// The total number of events in the run. The trace stores only the first ``len()`` of them.
    #[getter]
    fn count(&self) -> u64 {
        self.trace.count()
    }

    /// Draws the space-time diagram as a standalone SVG document. It covers ``start`` to ``end``, in seconds of virtual
    /// time, and shows at most ``max_messages`` messages. ``upkeep=True`` includes background messages, such as repair.
    /// ``last=50`` draws only the last 50 client requests and faults.
    #[pyo3(
        signature = (*, upkeep=false, start=None, end=None, max_messages=None, last=None),
        text_signature = "($self, *, upkeep=False, start=None, end=None, max_messages=200, last=None)"
    )]
    fn svg(
        &self,
        py: Python<'_>,
        upkeep: bool,
        start: Option<&Bound<'_, PyAny>>,
        end: Option<&Bound<'_, PyAny>>,
        max_messages: Option<&Bound<'_, PyAny>>,
        last: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<String> {
        let options = extract_spacetime_options(
            upkeep,
            start,
            end,
            max_messages,
            self.start_of_last_events(last)?,
        )?;
        let trace = Arc::clone(&self.trace);
        run_interruptible(py, move || Ok(draw::spacetime_svg(&trace, &options)))
    }

    /// Draws the space-time diagram as text, 40 to 400 columns wide. The other arguments are the same as for svg().
    #[pyo3(
        signature = (*, width=None, upkeep=false, start=None, end=None, max_messages=None, last=None),
        text_signature = "($self, *, width=100, upkeep=False, start=None, end=None, max_messages=200, last=None)"
    )]
    #[expect(
        clippy::too_many_arguments,
        reason = "the parameters are Python keyword arguments"
    )]
    fn text(
        &self,
        py: Python<'_>,
        width: Option<&Bound<'_, PyAny>>,
        upkeep: bool,
        start: Option<&Bound<'_, PyAny>>,
        end: Option<&Bound<'_, PyAny>>,
        max_messages: Option<&Bound<'_, PyAny>>,
        last: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<String> {
        let options = extract_spacetime_options(
            upkeep,
            start,
            end,
            max_messages,
            self.start_of_last_events(last)?,
        )?;
        let width = width.map_or(Ok(WIDTH_COLUMNS), |width| extract_unsigned("width", width))?;
        let trace = Arc::clone(&self.trace);
        run_interruptible(py, move || {
            Ok(draw::spacetime_text(&trace, &options, width))
        })
    }

    fn _repr_svg_(&self, py: Python<'_>) -> PyResult<String> {
        self.svg(py, false, None, None, None, None)
    }

    /// Returns the same object, because a trace is immutable.
    fn __copy__(slf: Bound<'_, Self>) -> Bound<'_, Self> {
        slf
    }

    fn __deepcopy__<'py>(slf: Bound<'py, Self>, _memo: &Bound<'py, PyAny>) -> Bound<'py, Self> {
        slf
    }

    fn __len__(&self) -> usize {
        self.trace.events().len()
    }

    fn __str__(&self, py: Python<'_>) -> PyResult<String> {
        run_without_gil(py, || Ok(self.trace.to_string()))
    }

    fn __repr__(&self) -> String {
        format!(
            "<kvorum.Trace of {} events, hash {}>",
            self.trace.count(),
            self.trace.hash()
        )
    }
}
