//! The Python classes for the result of a read, and for the causal context that a later write passes back.

use bytes::Bytes;
use kvorum::base::hash::hash64_with;
use kvorum::blocking;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyTuple};

use crate::convert::extract_bytes;
use crate::errors::{Failure, invalid_argument};
use crate::vectors::{describe_context, describe_siblings};

/// The causal context of a key: opaque bytes that record which versions a client has seen. Pass it to the next write of
/// that key. Use ``bytes(context)`` and ``Context(data)`` to store it in a cookie or a file.
#[pyclass(frozen, eq, module = "kvorum", name = "Context")]
#[derive(PartialEq, Eq)]
pub struct Context {
    pub context: blocking::Context,
}

#[pymethods]
impl Context {
    #[new]
    #[pyo3(signature = (data, /))]
    fn new(data: &Bound<'_, PyAny>) -> PyResult<Self> {
        let bytes = Bytes::copy_from_slice(extract_bytes("data", data)?);
        Ok(Self {
            context: blocking::Context(bytes),
        })
    }

    fn __bytes__<'py>(&self, py: Python<'py>) -> Bound<'py, PyBytes> {
        PyBytes::new(py, &self.context.0)
    }

    fn __hash__(&self) -> u64 {
        hash64_with(0, &self.context.0)
    }

    fn __reduce__<'py>(
        slf: &Bound<'py, Self>,
    ) -> PyResult<(Bound<'py, PyAny>, Bound<'py, PyTuple>)> {
        let py = slf.py();
        Ok((
            slf.get_type().into_any(),
            (slf.get().__bytes__(py),).into_pyobject(py)?,
        ))
    }

    fn __repr__(&self) -> String {
        format!("<kvorum.Context {}>", describe_context(&self.context.0))
    }
}

/// The result of a get() or of an update. A get() result is truthy if the key has a value. An update result is always
/// truthy, because a failed update raises an exception. ``len()`` is 2 or more if concurrent writes left siblings.
/// ``int()`` returns the stored number, or the new sum after incr().
#[pyclass(frozen, module = "kvorum", name = "Read")]
#[derive(Clone)]
pub struct Read {
    read: blocking::Read,
    /// Whether this is the result of a successful update rather than of a read.
    is_change: bool,
    vectors: Vec<String>,
}

impl Read {
    /// Wraps the result of a read.
    pub fn from_read(read: blocking::Read, cluster: &blocking::Cluster) -> Self {
        let vectors = describe_siblings(&read, cluster.history());
        Self {
            read,
            is_change: false,
            vectors,
        }
    }

    /// Wraps the result of a successful update.
    pub fn from_update(read: blocking::Read) -> Self {
        Self {
            read,
            is_change: true,
            vectors: Vec::new(),
        }
    }
}

#[pymethods]
impl Read {
    /// The key's values: a single value, or the siblings in byte order. Empty if the key has no value.
    #[getter]
    fn values<'py>(&self, py: Python<'py>) -> Vec<Bound<'py, PyBytes>> {
        self.read
            .values
            .iter()
            .map(|value| PyBytes::new(py, value))
            .collect()
    }

    /// The version vector of each sibling, as text. Empty without siblings, or if the recent history doesn't have an
    /// acknowledged write for each of them.
    #[getter]
    fn vectors(&self) -> Vec<String> {
        self.vectors.clone()
    }

    /// The causal context. Pass it to the next write of the key, so that the write replaces the versions that this read
    /// saw.
    #[getter]
    fn context(&self) -> Context {
        Context {
            context: self.read.context.clone(),
        }
    }

    /// The register's version, which counts its changes. It is 0 for a key that was never written or is not a register.
    #[getter]
    fn version(&self) -> u64 {
        self.read.version
    }

    /// The key's single value, or None if it has none. Raises Conflict if there are siblings, because only the caller
    /// can decide which of ``values`` to keep or how to merge them.
    #[getter]
    fn value<'py>(&self, py: Python<'py>) -> PyResult<Option<Bound<'py, PyBytes>>> {
        match self.read.values.as_slice() {
            [] => Ok(None),
            [value] => Ok(Some(PyBytes::new(py, value))),
            siblings => Err(Failure::Engine(kvorum::Error::Conflict {
                detail: format!(
                    "{} siblings: pick one of .values or merge them, then write the result with \
                     context=read.context; or use last-write-wins with conflict=\"lww\" on the cluster or table",
                    siblings.len()
                ),
            })
            .into()),
        }
    }

    fn __len__(&self) -> usize {
        self.read.values.len()
    }

    fn __bool__(&self) -> bool {
        self.is_change || !self.read.values.is_empty()
    }

    fn __int__(&self, py: Python<'_>) -> PyResult<i64> {
        let Some(value) = self.value(py)? else {
            return Err(invalid_argument(match self.is_change {
                true => "an update of a CRDT counter does not return the total; read it with get()",
                false => "cannot convert to an integer: the key has no value",
            }));
        };
        let text = core::str::from_utf8(value.as_bytes()).ok();
        let number = text.and_then(|text| text.parse().ok());
        number.ok_or_else(|| {
            invalid_argument(format!(
                "'{}' is not an integer",
                value.as_bytes().escape_ascii()
            ))
        })
    }

    /// Supports pickling by saving the values, the context, the version, the ``is_change`` flag and the vectors.
    fn __reduce__<'py>(
        slf: &Bound<'py, Self>,
    ) -> PyResult<(Bound<'py, PyAny>, Bound<'py, PyTuple>)> {
        let (py, read) = (slf.py(), slf.get());
        let made = py.import("kvorum._native")?.getattr("_read")?;
        let of = (
            read.values(py),
            read.context(),
            read.version(),
            read.is_change,
            read.vectors(),
        );
        Ok((made, of.into_pyobject(py)?))
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let mut shown = Vec::new();
        for (at, value) in self.values(py).iter().enumerate() {
            shown.push(match self.vectors.get(at) {
                Some(vector) => format!("{} {vector}", value.repr()?),
                None => value.repr()?.to_string(),
            });
        }
        Ok(format!("<kvorum.Read [{}]>", shown.join(", ")))
    }
}

/// Reconstructs a pickled [`Read`].
#[pyfunction]
#[pyo3(signature = (values, context, version, is_change, vectors=None))]
pub fn _read(
    values: Vec<Vec<u8>>,
    context: &Context,
    version: u64,
    is_change: bool,
    vectors: Option<Vec<String>>,
) -> Read {
    let read = blocking::Read {
        values: values.into_iter().map(Bytes::from).collect(),
        context: context.context.clone(),
        version,
    };
    Read {
        read,
        is_change,
        vectors: vectors.unwrap_or_default(),
    }
}
