//! The native side of `kvorum.data_services`, and the checks of those services. A method that returns a state gives the
//! fields of the matching Python dataclass, in order.

use std::collections::BTreeMap;

use kvorum::blocking::{FailedCheck, ServiceCheck, ServiceStatus, format_skipped_note};
use pyo3::IntoPyObjectExt;
use pyo3::prelude::*;

use super::requests::ResultKind;
use super::services::to_seconds;
use super::{Cluster, Pending};
use crate::convert::extract_duration;
use crate::errors::Failure;
use crate::log;
use crate::service_command::{parse_command, service_class};

impl Cluster {
    fn service_status(&self, py: Python<'_>) -> PyResult<ServiceStatus> {
        self.with_cluster(py, |cluster| Ok(cluster.services().status()?))
    }

    /// Runs a check, and logs what it skipped.
    fn check_service(
        &self,
        py: Python<'_>,
        name: &str,
        check: ServiceCheck,
        within: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let within = within
            .map(|it| extract_duration("within", it))
            .transpose()?;
        let note = self.with_cluster(py, |cluster| {
            let (verdict, skipped) = cluster
                .services()
                .check_within(check, within.unwrap_or_default())?;
            verdict.map_err(|it| {
                Failure::Check(Box::new(FailedCheck::from_violation(cluster, &it)))
            })?;
            Ok(format_skipped_note(&skipped))
        })?;
        log::warn(py, note.map(|note| format!("{name}: ok, but {note}")))
    }
}

#[pymethods]
impl Cluster {
    /// The transactions across partitions, and their coordinator. Needs ``mode='raft'``.
    #[getter]
    fn transactions<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        service_class(slf.py(), "TransactionsHandle")?.call1((slf,))
    }

    /// The change stream and its consumers. Needs ``mode='raft'``.
    #[getter]
    fn stream<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        service_class(slf.py(), "StreamHandle")?.call1((slf,))
    }

    /// The secondary indexes. Needs ``mode='raft'``.
    #[getter]
    fn indexes<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        service_class(slf.py(), "IndexesHandle")?.call1((slf,))
    }

    /// The large values, which are stored in chunks. Needs ``mode='raft'``.
    #[getter]
    fn blobs<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        service_class(slf.py(), "BlobsHandle")?.call1((slf,))
    }

    /// The live migration to a second cluster. Needs ``mode='raft'``.
    #[getter]
    fn migration<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyAny>> {
        service_class(slf.py(), "MigrationHandle")?.call1((slf,))
    }

    /// Raises CheckFailed unless transactions and single-key writes appear to run one at a time, in real-time order.
    fn check_serializable(&self, py: Python<'_>) -> PyResult<()> {
        self.check_service(py, "serializable", ServiceCheck::Serializable, None)
    }

    /// Raises CheckFailed unless all transactions have released their locks.
    /// With ``within``, it advances virtual time for up to that long, until the check passes.
    #[pyo3(signature = (*, within=None))]
    fn check_unlocked(&self, py: Python<'_>, within: Option<&Bound<'_, PyAny>>) -> PyResult<()> {
        self.check_service(py, "unlocked", ServiceCheck::Unlocked, within)
    }

    /// Raises CheckFailed unless every consumer has received every change since its creation, in order for each key.
    /// With ``within``, it advances virtual time for up to that long, until the check passes.
    #[pyo3(signature = (*, within=None))]
    fn check_stream(&self, py: Python<'_>, within: Option<&Bound<'_, PyAny>>) -> PyResult<()> {
        self.check_service(py, "stream", ServiceCheck::Stream, within)
    }

    /// Raises CheckFailed unless every index agrees with the table.
    /// With ``within``, it advances virtual time for up to that long, until the check passes.
    #[pyo3(signature = (*, within=None))]
    fn check_indexes(&self, py: Python<'_>, within: Option<&Bound<'_, PyAny>>) -> PyResult<()> {
        self.check_service(py, "indexes", ServiceCheck::Indexes, within)
    }

    /// Raises CheckFailed unless every read of a large value, and one more of each, returns one whole upload.
    fn check_blobs(&self, py: Python<'_>) -> PyResult<()> {
        self.check_service(py, "blobs", ServiceCheck::Blobs, None)
    }

    fn _start_service(
        slf: &Bound<'_, Self>,
        verb: &str,
        arguments: &Bound<'_, PyAny>,
    ) -> PyResult<Pending> {
        let command = parse_command(verb, arguments)?;
        let ticket = slf
            .get()
            .with_cluster(slf.py(), |cluster| Ok(cluster.services().start(command)?))?;
        Ok(Pending::new(
            slf,
            ticket,
            verb.to_owned(),
            ResultKind::Service,
        ))
    }

    fn _transactions_state(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        let (coordinator, locks) = self.with_cluster(py, |cluster| {
            let mut services = cluster.services();
            Ok((services.status()?.coordinator, services.locked_keys()?))
        })?;
        let locks = BTreeMap::from_iter(locks.iter().map(|(key, holder)| (&key[..], *holder)));
        (!coordinator.is_down, coordinator.last_transaction, locks).into_py_any(py)
    }

    fn _worker_states(&self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        let workers = self.service_status(py)?.workers;
        let states = workers.iter().map(|(name, it)| {
            let fields = (
                !it.is_down,
                it.is_backfilled,
                it.backfilled_keys,
                it.records,
                it.gaps,
                to_seconds(it.caught_up_at),
                it.queried_partitions,
            );
            (it.display_name(name), fields)
        });
        BTreeMap::from_iter(states).into_py_any(py)
    }

    fn _stream_changes(&self, py: Python<'_>, name: &str) -> PyResult<Py<PyAny>> {
        let changes = self.with_cluster(py, |cluster| {
            Ok(cluster.services().delivered_changes(name)?.to_vec())
        })?;
        let fields = changes.iter().map(|change| {
            let [old, new] = [&change.old, &change.new].map(|it| it.as_ref()?.value.as_deref());
            (&change.key[..], old, new)
        });
        Vec::from_iter(fields).into_py_any(py)
    }

    fn _collected_chunks(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.service_status(py)?.collected_chunks)
    }

    fn _cutover_duration(&self, py: Python<'_>) -> PyResult<Option<f64>> {
        let duration = self.service_status(py)?.cutover_took;
        Ok(duration.map(|it| it.as_secs_f64()))
    }
}
