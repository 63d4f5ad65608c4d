//! Non-blocking client requests, which let several requests be in flight at once.

use std::sync::OnceLock;

use bytes::Bytes;
use kvorum::Error;
use kvorum::blocking::{self, ServiceReply, Ticket};
use kvorum::crdt::Change;
use kvorum::node::Edit;
use pyo3::exceptions::PyTypeError;
use pyo3::prelude::*;
use pyo3::types::{PyDict, PyTuple};

use super::Cluster;
use crate::convert::{extract_bytes, extract_i64};
use crate::errors::Failure;
use crate::options;
use crate::read::{Context, Read};
use crate::service_command::reply_to_python;

/// An in-flight request, returned by the methods of ``cluster.start``. The request makes progress whenever any call on
/// the cluster advances virtual time.
#[pyclass(frozen, generic, module = "kvorum", name = "Pending")]
pub struct Pending {
    cluster: Py<Cluster>,
    ticket: Ticket,
    what: String,
    tells: ResultKind,
    /// The engine returns an outcome only once, so it is kept here.
    outcome: OnceLock<kvorum::Result<PendingReply>>,
    result: OnceLock<Py<PyAny>>,
}

/// The kind of result that a pending request returns to Python when it finishes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ResultKind {
    Values,
    Context,
    Change,
    Service,
}

/// What the engine returned for a request that succeeded.
#[derive(Clone)]
enum PendingReply {
    Values(Read),
    Store(blocking::Read),
    Service(ServiceReply),
}

impl ResultKind {
    fn to_python(self, py: Python<'_>, reply: PendingReply) -> PyResult<Py<PyAny>> {
        Ok(match (reply, self) {
            (PendingReply::Service(reply), _) => reply_to_python(py, &reply)?,
            (PendingReply::Store(blocking::Read { context, .. }), Self::Context) => {
                Py::new(py, Context { context })?.into_any()
            }
            (PendingReply::Store(read), _) => Py::new(py, Read::from_update(read))?.into_any(),
            (PendingReply::Values(read), _) => Py::new(py, read)?.into_any(),
        })
    }
}

impl Pending {
    pub(super) fn new(
        cluster: &Bound<'_, Cluster>,
        ticket: Ticket,
        what: String,
        tells: ResultKind,
    ) -> Self {
        Self {
            cluster: cluster.clone().unbind(),
            ticket,
            what,
            tells,
            outcome: OnceLock::new(),
            result: OnceLock::new(),
        }
    }

    fn wait(&self, cluster: &mut blocking::Cluster) -> kvorum::Result<PendingReply> {
        let outcome = match self.tells {
            ResultKind::Service => cluster
                .services()
                .wait(self.ticket)
                .map(PendingReply::Service),
            ResultKind::Values => cluster
                .wait(self.ticket)
                .map(|read| PendingReply::Values(Read::from_read(read, cluster))),
            _ => cluster.wait(self.ticket).map(PendingReply::Store),
        };
        match outcome {
            // Ctrl-C stops the wait, but not the request.
            Err(Error::Closed) => outcome,
            // If another thread got the cluster's lock first, it has stored the real outcome.
            _ => self.outcome.get_or_init(|| outcome).clone(),
        }
    }
}

#[pymethods]
impl Pending {
    /// Advances virtual time until the request finishes, then returns or raises exactly as the blocking call would. Can
    /// be called more than once.
    fn result(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        if let Some(message) = self.result.get() {
            return Ok(message.clone_ref(py));
        }
        let reply = match self.outcome.get() {
            Some(outcome) => outcome.clone().map_err(Failure::from)?,
            None => self
                .cluster
                .get()
                .with_cluster(py, |cluster| Ok(self.wait(cluster)?))?,
        };
        let message = self.tells.to_python(py, reply)?;
        Ok(self.result.get_or_init(|| message).clone_ref(py))
    }

    fn __repr__(&self) -> String {
        format!("<kvorum.Pending {}>", self.what)
    }
}

/// Unpacks exactly `N` positional arguments, or raises `TypeError` if the count is different.
fn unpack_arguments<'py, const N: usize>(
    verb: &str,
    given: &Bound<'py, PyTuple>,
) -> PyResult<[Bound<'py, PyAny>; N]> {
    let given: Vec<Bound<'py, PyAny>> = given.iter().collect();
    let count = given.len();
    given.try_into().map_err(|_| {
        PyTypeError::new_err(format!(
            "start.{verb}() takes {N} arguments, but got {count}"
        ))
    })
}

/// Converts the arguments of `set` into a CRDT update. One argument assigns a register, and two set a field of a map.
pub fn parse_set_arguments(words: &Bound<'_, PyTuple>) -> PyResult<Change> {
    let bytes = |name: &str, given: &Bound<'_, PyAny>| {
        Ok::<_, PyErr>(Bytes::copy_from_slice(extract_bytes(name, given)?))
    };
    match words.len() {
        1 => Ok(Change::Assign(bytes("value", &words.get_item(0)?)?)),
        2 => Ok(Change::Set {
            field: bytes("field", &words.get_item(0)?)?,
            value: bytes("value", &words.get_item(1)?)?,
        }),
        _ => Err(PyTypeError::new_err(
            "set() takes a key and a value or, for a map, a key, a field and a value",
        )),
    }
}

#[pymethods]
impl Cluster {
    /// Starts requests without waiting for them. ``start.put(...)`` takes the same arguments as put() and returns a
    /// Pending immediately, as do get, delete, cas, cas_delete, incr, add, remove, set and unset. Call ``result()`` on
    /// the Pending to wait for the outcome.
    ///
    ///     ann = cluster.start.put("seat", "ann", via="n1")
    ///     bob = cluster.start.put("seat", "bob", via="n4")
    ///     ann.result(), bob.result()
    #[getter]
    fn start<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        let module = slf.py().import("kvorum.requests")?;
        module.getattr("Start")?.call1((slf,))
    }

    /// Starts the request named by ``verb`` without waiting for it.
    fn _send(
        slf: &Bound<'_, Self>,
        verb: &str,
        key: &Bound<'_, PyAny>,
        words: &Bound<'_, PyTuple>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Pending> {
        let (py, cluster) = (slf.py(), slf.get());
        let shown = key.str()?.to_string();
        let key = extract_bytes("key", key)?;
        let bytes = |name: &str, given: &Bound<'_, PyAny>| {
            Ok::<_, PyErr>(Bytes::copy_from_slice(extract_bytes(name, given)?))
        };
        let change = |change: Change| {
            let options = options::parse_update_options(verb, options)?;
            cluster.with_cluster(py, |cluster| {
                Ok(cluster.start_update(key, &change, &options)?)
            })
        };
        let (ticket, tells) = match verb {
            "get" => {
                let [] = unpack_arguments(verb, words)?;
                let options = options::parse_read_options("get", options)?;
                (
                    cluster.with_cluster(py, |cluster| Ok(cluster.start_get(key, &options)?))?,
                    ResultKind::Values,
                )
            }
            "cached get" => {
                let [] = unpack_arguments(verb, words)?;
                let options = options::parse_read_options("cache.start_get", options)?;
                (
                    cluster.with_cluster(py, |cluster| {
                        Ok(cluster.cache().start_get(key, &options)?)
                    })?,
                    ResultKind::Values,
                )
            }
            "put" => {
                let [value] = unpack_arguments(verb, words)?;
                let (value, options) = (
                    extract_bytes("value", &value)?,
                    options::parse_write_options("put", options)?,
                );
                (
                    cluster
                        .with_cluster(py, |cluster| Ok(cluster.start_put(key, value, &options)?))?,
                    ResultKind::Context,
                )
            }
            "delete" => {
                let [] = unpack_arguments(verb, words)?;
                let options = options::parse_write_options("delete", options)?;
                (
                    cluster.with_cluster(py, |cluster| Ok(cluster.start_delete(key, &options)?))?,
                    ResultKind::Context,
                )
            }
            "cas" | "cas_delete" => {
                let edit = match verb {
                    "cas" => {
                        let [value] = unpack_arguments(verb, words)?;
                        Edit::Put(bytes("value", &value)?)
                    }
                    _ => {
                        let [] = unpack_arguments(verb, words)?;
                        Edit::Delete
                    }
                };
                let (conditions, options) = options::parse_cas_options(verb, options)?;
                let sent = cluster.with_cluster(py, |cluster| {
                    Ok(cluster.start_cas(key, &conditions, edit, &options)?)
                })?;
                (sent, ResultKind::Change)
            }
            "incr" => {
                let by = match words.is_empty() {
                    true => 1,
                    false => extract_i64("by", &unpack_arguments::<1>(verb, words)?[0])?,
                };
                let (conditions, options) = options::parse_incr_options("incr", options)?;
                let sent = cluster.with_cluster(py, |cluster| {
                    Ok(cluster.start_increment(key, by, &conditions, &options)?)
                })?;
                (sent, ResultKind::Change)
            }
            "add" => (
                change(Change::Insert(bytes(
                    "element",
                    &unpack_arguments::<1>(verb, words)?[0],
                )?))?,
                ResultKind::Context,
            ),
            "remove" => (
                change(Change::Remove(bytes(
                    "element",
                    &unpack_arguments::<1>(verb, words)?[0],
                )?))?,
                ResultKind::Context,
            ),
            "set" => (change(parse_set_arguments(words)?)?, ResultKind::Context),
            "unset" => {
                let field = bytes("field", &unpack_arguments::<1>(verb, words)?[0])?;
                (change(Change::Unset { field })?, ResultKind::Context)
            }
            _ => {
                return Err(PyTypeError::new_err(format!(
                    "there is no request '{verb}'"
                )));
            }
        };
        Ok(Pending::new(slf, ticket, format!("{verb} {shown}"), tells))
    }
}
