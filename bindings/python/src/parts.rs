//! Plugs a learner's Python object into a cluster's nodes as a custom component (a "part").

use core::cell::Cell;
use core::time::Duration;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use bytes::Bytes;
use kvorum::base::stop::Stop;
use kvorum::causal::VersionVector;
use kvorum::parts::{Given, ObjectParts, PARTS, PartObject, PartValue, Raised};
use kvorum::sim::OwnParts;
use kvorum_exercise_runner::Language;
use kvorum_exercise_runner::{PluggableExercise, combine_parts};
use pyo3::exceptions::PyException;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{
    PyBool, PyBytes, PyCFunction, PyDict, PyFloat, PyInt, PyList, PyModule, PyString, PyTuple,
    PyType,
};

use crate::convert::extract_bytes;
use crate::errors::{Failure, invalid_argument};
use crate::pieces::Vector;

/// How often a running cluster checks for Ctrl-C.
const SIGNALS_EVERY: Duration = Duration::from_millis(20);

thread_local! {
    /// Whether this thread is inside a method of a user-supplied component. That method must not call the cluster,
    /// because the cluster is blocked waiting for it to return.
    static DECIDING: Cell<bool> = const { Cell::new(false) };
}

/// Returns an error if this thread is inside a method of a user-supplied component, which must not call a cluster.
pub fn reject_reentrant_call() -> PyResult<()> {
    match DECIDING.get() {
        true => Err(invalid_argument(
            "a custom component cannot call a cluster while its own cluster is waiting for it; use the arguments passed \
             to its method",
        )),
        false => Ok(()),
    }
}

/// A shared slot for the Python exception that aborted a run. Keeping the exception preserves the learner's traceback.
#[derive(Clone, Debug, Default)]
pub struct RaisedError(Arc<Mutex<Option<PyErr>>>);

impl RaisedError {
    fn store(&self, error: PyErr) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(error);
    }

    fn take(&self) -> Option<PyErr> {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        kept.take()
    }

    /// Returns a stop signal that polls for Ctrl-C while the cluster runs.
    pub fn stop_signal(&self) -> Stop {
        let (raised, looked) = (self.clone(), Mutex::new(None::<Instant>));
        Stop::with_watcher(move || {
            #[expect(clippy::disallowed_methods, reason = "signals are polled in real time")]
            let now = Instant::now();
            let mut looked = looked.lock().unwrap_or_else(PoisonError::into_inner);
            if looked.is_some_and(|looked| now.duration_since(looked) < SIGNALS_EVERY) {
                return Ok(());
            }
            *looked = Some(now);
            Python::attach(|py| py.check_signals()).map_err(|error| {
                raised.store(error);
                kvorum::Error::Closed
            })
        })
    }

    /// Returns the exception to raise for a failed call. `KeyboardInterrupt` is raised unchanged. An exception from a
    /// user-supplied component becomes the cause of `PartFailed`.
    pub fn to_exception(&self, py: Python<'_>, failure: Failure) -> PyErr {
        let Some(cause) = self.take() else {
            return failure.into();
        };
        if !cause.is_instance_of::<PyException>(py) {
            return cause;
        }
        let error = PyErr::from(failure);
        error.set_cause(py, Some(cause));
        error
    }
}

/// The user-supplied components of a cluster, each with the name of the setting that it was passed as.
pub type GivenParts = Vec<(&'static str, Py<PyAny>)>;

/// Returns the component name if the keyword argument `name=given` supplies a custom component. Returns `None` if
/// `name` is not a component or `given` is a plain setting value, such as a string or a number.
pub fn custom_part_name(name: &str, given: &Bound<'_, PyAny>) -> Option<&'static str> {
    let plain = given.is_none()
        || given.is_instance_of::<PyString>()
        || given.is_instance_of::<PyBool>()
        || given.is_instance_of::<PyInt>()
        || given.is_instance_of::<PyFloat>();
    let kind = PARTS.iter().find(|kind| kind.name == name && !plain)?;
    Some(kind.name)
}

/// Wraps the given Python objects as components of a cluster that uses `stop` as its stop signal.
pub fn wrap_custom_parts(
    py: Python<'_>,
    given: &GivenParts,
    stop: &Stop,
    raised: &RaisedError,
) -> PyResult<Option<Arc<dyn OwnParts>>> {
    let mut hooks = ObjectParts::new(stop.clone());
    let mut parts = Vec::new();
    for (name, object) in given {
        let object = object.bind(py);
        if let Some(solution) = adapt_solution(name, object, stop, raised)? {
            parts.push(solution);
        } else {
            let object = Arc::new(PythonPart::new(py, name, object, raised)?);
            hooks = hooks.with(name, object).map_err(Failure::Engine)?;
        }
    }
    parts.push(Arc::new(hooks));
    Ok((!given.is_empty()).then(|| combine_parts(parts)))
}

/// Adapts `given` if it is a solution to the exercise that belongs to the setting `name`.
fn adapt_solution(
    name: &str,
    given: &Bound<'_, PyAny>,
    stop: &Stop,
    raised: &RaisedError,
) -> PyResult<Option<Arc<dyn OwnParts>>> {
    let hook = PARTS.iter().find(|kind| kind.name == name);
    let Some((exercise, hook)) = PluggableExercise::for_setting(name).zip(hook) else {
        return Ok(None);
    };
    let arguments = (given, name, exercise.class, exercise.methods, hook.methods);
    let module = given.py().import("kvorum._solution")?;
    let host = module.call_method1("host_for", arguments)?;
    if host.is_none() {
        return Ok(None);
    }
    let host = Arc::new(PythonPart {
        object: host.unbind(),
        maker: None,
        raised: raised.clone(),
    });
    let solution = exercise.adapt(Language::Python, host, stop);
    Ok(Some(solution.map_err(Failure::Engine)?))
}

#[derive(Debug)]
struct PythonPart {
    object: Py<PyAny>,
    /// The factory that creates instances of the component. If `None`, `object` itself is called.
    maker: Option<Py<PyAny>>,
    raised: RaisedError,
}

impl PythonPart {
    fn new(
        py: Python<'_>,
        name: &str,
        object: &Bound<'_, PyAny>,
        raised: &RaisedError,
    ) -> PyResult<Self> {
        let kind = PARTS.iter().find(|kind| kind.name == name);
        if kind.is_some_and(|kind| kind.given == Given::Class) && !object.is_callable() {
            return Err(invalid_argument(format!(
                "{name}: each node creates a new instance whenever it starts, so pass the class: {name}={}",
                object.get_type().name()?
            )));
        }
        let maker = match name {
            // Wrap a custom node class in the Python adapter that provides the node's environment.
            "node" => Some(
                parts_module(py)?
                    .getattr("_living")?
                    .call1((object,))?
                    .unbind(),
            ),
            _ => None,
        };
        Ok(Self {
            object: object.clone().unbind(),
            maker,
            raised: raised.clone(),
        })
    }

    fn run_with_gil<T>(&self, work: impl FnOnce(Python<'_>) -> PyResult<T>) -> Result<T, Raised> {
        Python::attach(|py| {
            DECIDING.set(true);
            let done = work(py);
            DECIDING.set(false);
            done.map_err(|error| {
                let words = error.to_string();
                self.raised.store(error);
                Raised(words)
            })
        })
    }
}

impl PartObject for PythonPart {
    fn has(&self, method: &str) -> bool {
        Python::attach(|py| {
            let object = self.object.bind(py);
            // A factory function passes this check, because the methods of its result are unknown until it is called.
            object.hasattr(method).unwrap_or(false)
                || object.is_callable()
                    && !object.is_instance_of::<PyType>()
                    && !object.hasattr("__self__").unwrap_or(false)
        })
    }

    fn call(&self, method: &'static str, arguments: &[PartValue]) -> Result<PartValue, Raised> {
        self.run_with_gil(|py| {
            let arguments = to_python_tuple(py, arguments)?;
            let answer = self.object.bind(py).call_method1(method, arguments)?;
            from_python(&answer)
        })
    }

    fn make(&self, arguments: &[PartValue]) -> Result<Arc<dyn PartObject>, Raised> {
        let object = self.run_with_gil(|py| {
            let maker = self.maker.as_ref().unwrap_or(&self.object).bind(py);
            Ok(maker.call1(to_python_tuple(py, arguments)?)?.unbind())
        })?;
        Ok(Arc::new(Self {
            object,
            maker: None,
            raised: self.raised.clone(),
        }))
    }
}

/// Returns the `kvorum.parts` module, which defines the record types passed to user-supplied components.
fn parts_module(py: Python<'_>) -> PyResult<&Bound<'_, PyModule>> {
    static MODULE: PyOnceLock<Py<PyModule>> = PyOnceLock::new();
    let module = MODULE.get_or_try_init(py, || py.import("kvorum.parts").map(Bound::unbind))?;
    Ok(module.bind(py))
}

fn to_python_tuple<'py>(py: Python<'py>, values: &[PartValue]) -> PyResult<Bound<'py, PyTuple>> {
    let values: PyResult<Vec<_>> = values.iter().map(|value| to_python(py, value)).collect();
    PyTuple::new(py, values?)
}

/// Converts an engine value to a Python object.
fn to_python<'py>(py: Python<'py>, value: &PartValue) -> PyResult<Bound<'py, PyAny>> {
    Ok(match value {
        PartValue::Nothing => py.None().into_bound(py),
        PartValue::Bool(truth) => PyBool::new(py, *truth).to_owned().into_any(),
        PartValue::Int(number) => number.into_pyobject(py)?.into_any(),
        PartValue::Bits(number) => number.into_pyobject(py)?.into_any(),
        PartValue::Float(number) => number.into_pyobject(py)?.into_any(),
        PartValue::Text(text) | PartValue::Other(text) => PyString::new(py, text).into_any(),
        PartValue::Bytes(bytes) => PyBytes::new(py, bytes).into_any(),
        PartValue::List(items) => PyList::new(py, to_python_tuple(py, items)?)?.into_any(),
        PartValue::Record(name, fields) => parts_module(py)?
            .getattr(*name)?
            .call1(to_python_tuple(py, fields)?)?,
        PartValue::Vector(vector) => to_python_version_vector(py, vector.clone())?,
        PartValue::Owners(owners) => {
            let owners = owners.clone();
            let owners = move |arguments: &Bound<'_, PyTuple>, _: Option<&Bound<'_, PyDict>>| {
                let key = arguments.get_item(0)?;
                let nodes = (owners.0)(extract_bytes("key", &key)?);
                Ok::<_, PyErr>(crate::convert::node_names(&nodes))
            };
            PyCFunction::new_closure(py, None, None, owners)?.into_any()
        }
    })
}

fn to_python_version_vector(py: Python<'_>, vector: VersionVector) -> PyResult<Bound<'_, PyAny>> {
    Ok(Bound::new(py, Vector { vector })?.into_any())
}

/// Converts the return value of a user-supplied component's method to an engine value.
fn from_python(given: &Bound<'_, PyAny>) -> PyResult<PartValue> {
    if given.is_none() {
        return Ok(PartValue::Nothing);
    }
    if let Ok(truth) = given.cast::<PyBool>() {
        return Ok(PartValue::Bool(truth.is_true()));
    }
    if given.is_instance_of::<PyInt>() {
        let small = given.extract::<i64>().map(PartValue::Int);
        let large = || given.extract::<u64>().map(PartValue::Bits);
        return Ok(small
            .or_else(|_| large())
            .unwrap_or_else(|_| from_unknown_type(given)));
    }
    if let Ok(number) = given.cast::<PyFloat>() {
        return Ok(PartValue::Float(number.value()));
    }
    if let Ok(text) = given.cast::<PyString>() {
        return Ok(PartValue::Text(text.to_string_lossy().into_owned()));
    }
    if let Ok(bytes) = given.cast::<PyBytes>() {
        return Ok(PartValue::Bytes(Bytes::copy_from_slice(bytes.as_bytes())));
    }
    if let Ok(vector) = given.cast::<Vector>() {
        return Ok(PartValue::Vector(vector.get().vector.clone()));
    }
    if given.is_instance_of::<PyList>() || given.is_instance_of::<PyTuple>() {
        let items: PyResult<Vec<PartValue>> =
            given.try_iter()?.map(|item| from_python(&item?)).collect();
        return Ok(PartValue::List(items?));
    }
    Ok(from_unknown_type(given))
}

fn from_unknown_type(given: &Bound<'_, PyAny>) -> PartValue {
    let shown = given
        .repr()
        .map(|shown| shown.to_string_lossy().into_owned());
    PartValue::Other(shown.unwrap_or_else(|_| "something that cannot be printed".to_owned()))
}
