//! The client requests of a cluster: reads, writes and scans, plus operations on registers, leases, counters and sets.

use bytes::Bytes;
use kvorum::crdt::Change;
use kvorum::node::Edit;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyTuple};

use super::Cluster;
use super::requests::parse_set_arguments;
use crate::convert::{self, extract_bytes, extract_i64, extract_ttl, extract_unsigned};
use crate::errors::invalid_argument;
use crate::lease::PyLease;
use crate::options;
use crate::read::{Context, Read};
use crate::settings;

/// The default limit on the number of rows that a scan returns.
const SCAN_ROWS_USUAL: usize = 1_000;
/// The maximum number of rows that a scan fetches per page.
const PAGE_ROWS: usize = 100;

/// Returns the smallest key that sorts after every key starting with `prefix`, or `None` if there is no such key.
fn prefix_upper_bound(prefix: &[u8]) -> Option<Vec<u8>> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return Some(end);
        }
    }
    None
}

/// One row of a scan result: a key and its values, as Python `bytes` objects.
type Row<'py> = (Bound<'py, PyBytes>, Vec<Bound<'py, PyBytes>>);

impl Cluster {
    fn update_crdt(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        change: Change,
        method: &str,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        let key = extract_bytes("key", key)?;
        let options = options::parse_update_options(method, options)?;
        let context =
            self.with_cluster(py, |cluster| Ok(cluster.update(key, &change, &options)?))?;
        Ok(Context { context })
    }
}

#[pymethods]
impl Cluster {
    /// Writes a value, waits for W acknowledgments, and returns the write's causal context. With ``context``, the write
    /// replaces the versions which that context covers. Without it, the write is concurrent with the existing versions.
    ///
    /// ``write`` is a replica count or a consistency level ('one', 'quorum', 'all', 'local_quorum', 'each_quorum',
    /// 'any', ...). ``ttl`` is the value's time to live, in seconds. ``token`` is an idempotency key: retries with the
    /// same token are applied once. ``to`` restricts the write to the listed replicas. Later reads in the same
    /// ``session`` see this write.
    ///
    /// In the leader-based modes, a write with ``context`` raises Conflict if the key has changed since that context
    /// was read. Raft waits for a majority, or for more replicas if ``write`` asks for them.
    ///
    /// In primary mode, ``wait`` is the number of replicas that must have the write before the primary
    /// acknowledges it, like Redis's WAIT.
    #[pyo3(
        signature = (key, value, **options),
        text_signature = "($self, key, value, *, via=None, write=None, context=None, timeout=None, \
            table=None, ttl=None, token=None, to=None, session=None, wait=None)"
    )]
    fn put(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        value: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        let (key, value) = (extract_bytes("key", key)?, extract_bytes("value", value)?);
        let options = options::parse_write_options("put", options)?;
        let context = self.with_cluster(py, |cluster| Ok(cluster.put(key, value, &options)?))?;
        Ok(Context { context })
    }

    /// Reads a key from R replicas. ``read`` is a replica count or a consistency level, as in put(). ``to`` restricts
    /// the read to the listed replicas. Keys in a 'cas' table are read at 'serial' (the default) or 'local_serial'.
    /// Reads in a ``session`` never return older data than the session has already written or read.
    ///
    /// In the leader-based modes, a read goes through the leader ('strong') by default. With ``read='eventual'``, one
    /// replica answers and the value may be stale. That replica is the one on ``via``, if that node has one.
    #[pyo3(
        signature = (key, **options),
        text_signature = "($self, key, *, via=None, read=None, timeout=None, table=None, to=None, \
            session=None)"
    )]
    fn get(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Read> {
        let key = extract_bytes("key", key)?;
        let options = options::parse_read_options("get", options)?;
        self.with_cluster(py, |cluster| {
            Ok(Read::from_read(cluster.get(key, &options)?, cluster))
        })
    }

    /// Reads several keys concurrently, and returns one Read for each key, in the same order. Takes the options of
    /// get(). The reads are independent, so the result is not a snapshot. If any read fails, this raises the error of
    /// the first such key after all of them have finished. To handle each key's error separately, use ``start.get()``.
    #[pyo3(
        signature = (keys, **options),
        text_signature = "($self, keys, *, via=None, read=None, timeout=None, table=None, to=None, \
            session=None)"
    )]
    fn mget(
        &self,
        py: Python<'_>,
        keys: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Vec<Read>> {
        let keys = convert::extract_keys("keys", keys)?;
        let keys: Vec<&[u8]> = keys.iter().map(Vec::as_slice).collect();
        let options = options::parse_read_options("mget", options)?;
        self.with_cluster(py, |cluster| {
            let reads = cluster.get_many(&keys, &options)?.into_iter();
            reads
                .map(|read| Ok(Read::from_read(read?, cluster)))
                .collect()
        })
    }

    /// Deletes a key by writing a tombstone, and returns the write's causal context. Takes the options of put().
    /// Without ``context``, it reads the key first and deletes the versions that the replicas return.
    #[pyo3(
        signature = (key, **options),
        text_signature = "($self, key, *, via=None, write=None, context=None, timeout=None, \
            table=None, token=None, to=None, session=None, wait=None)"
    )]
    fn delete(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        let key = extract_bytes("key", key)?;
        let options = options::parse_write_options("delete", options)?;
        let context = self.with_cluster(py, |cluster| Ok(cluster.delete(key, &options)?))?;
        Ok(Context { context })
    }

    /// Adds a table with its own settings. Requests select the table with ``table=name``.
    ///
    /// ``conflict`` sets how concurrent writes are resolved: 'siblings', 'lww', 'lww-wall', 'merge', or a CRDT
    /// ('gcounter', 'counter', 'orset', 'map' or 'register'). With 'cas' there are no concurrent writes, because a
    /// key's replicas reach consensus on every change. ``replication`` and ``ttl`` default to the cluster's settings.
    #[pyo3(
        signature = (name, conflict=None, replication=None, ttl=None),
        text_signature = "($self, name, conflict='siblings', replication=None, ttl=None)"
    )]
    fn table(
        &self,
        py: Python<'_>,
        name: &str,
        conflict: Option<&Bound<'_, PyAny>>,
        replication: Option<&Bound<'_, PyAny>>,
        ttl: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let conflict = conflict
            .map(|word| settings::parse_conflict_mode("conflict", word))
            .transpose()?;
        let replication = replication
            .map(|count| extract_unsigned("replication", count))
            .transpose()?;
        let ttl = ttl.map(|span| extract_ttl("ttl", span)).transpose()?;
        self.with_cluster(py, |cluster| {
            Ok(cluster.add_table(name, conflict.unwrap_or_default(), replication, ttl)?)
        })
    }

    /// Adds ``by`` to a counter in a 'counter' table or a (grow-only) 'gcounter' table.
    ///
    /// In a 'cas' table, adds ``by`` to the decimal number in a register, accepts the conditions of cas(), and returns
    /// the new sum and version. A retry returns the result of the first attempt.
    #[pyo3(
        signature = (key, by=None, **options),
        text_signature = "($self, key, by=1, *, if_absent=False, if_exists=False, if_version=..., if_value=..., \
            via=None, write=None, timeout=None, table=None, ttl=None, token=None, to=None, session=None, wait=None)"
    )]
    fn incr(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        by: Option<&Bound<'_, PyAny>>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Read> {
        let key = extract_bytes("key", key)?;
        let by = by.map_or(Ok(1), |by| extract_i64("by", by))?;
        let (conditions, options) = options::parse_incr_options("incr", options)?;
        let read = self.with_cluster(py, |cluster| {
            Ok(cluster.increment(key, by, &conditions, &options)?)
        })?;
        Ok(Read::from_update(read))
    }

    /// Compare-and-set: writes a value to a register (a key in a 'cas' table) if every condition holds, and returns the
    /// new version. The key's replicas reach consensus on the write. With no conditions, the write is unconditional.
    ///
    /// ``if_absent`` requires that the key has no value, and ``if_exists`` that it has one. ``if_version`` requires the
    /// version that a get() returned, and ``if_value`` a specific value. If a condition fails, nothing changes, and
    /// Conflict is raised with the register's current contents.
    ///
    /// ``if_value=None`` requires that the key has no value, so a get()'s value always works as a condition. So does
    /// its version, which also notices a value that changed back. ``if_version=None`` raises InvalidArgument.
    #[pyo3(
        signature = (key, value, **options),
        text_signature = "($self, key, value, *, if_absent=False, if_exists=False, if_version=..., if_value=..., \
            via=None, timeout=None, table=None, ttl=None, token=None, wait=None)"
    )]
    fn cas(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        value: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Read> {
        let (key, value) = (extract_bytes("key", key)?, extract_bytes("value", value)?);
        let edit = Edit::Put(Bytes::copy_from_slice(value));
        let (conditions, options) = options::parse_cas_options("cas", options)?;
        let read = self.with_cluster(py, |cluster| {
            Ok(cluster.cas(key, &conditions, edit, &options)?)
        })?;
        Ok(Read::from_update(read))
    }

    /// Deletes a register's value, with the same conditions as cas(). The register's version keeps increasing.
    #[pyo3(
        signature = (key, **options),
        text_signature = "($self, key, *, if_absent=False, if_exists=False, if_version=..., if_value=..., \
            via=None, timeout=None, table=None, token=None, wait=None)"
    )]
    fn cas_delete(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Read> {
        let key = extract_bytes("key", key)?;
        let (conditions, options) = options::parse_cas_options("cas_delete", options)?;
        let read = self.with_cluster(py, |cluster| {
            Ok(cluster.cas(key, &conditions, Edit::Delete, &options)?)
        })?;
        Ok(Read::from_update(read))
    }

    /// Acquires a lease in a 'cas' table for ``ttl`` seconds. Raises Conflict, which names the holder, if the lease is
    /// taken. If Ambiguous is raised, the lease may have been acquired anyway, and it becomes free after ``ttl``.
    #[pyo3(
        signature = (name, holder, ttl, **options),
        text_signature = "($self, name, holder, ttl, *, via=None, timeout=None, table=None)"
    )]
    fn acquire_lease(
        &self,
        py: Python<'_>,
        name: &str,
        holder: &str,
        ttl: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<PyLease> {
        let ttl = extract_ttl("ttl", ttl)?;
        let options = options::parse_lease_options("acquire_lease", options)?;
        let lease = self.with_cluster(py, |cluster| {
            Ok(cluster.acquire_lease(name, holder, ttl, &options)?)
        })?;
        Ok(PyLease { lease })
    }

    /// Extends a lease to ``ttl`` seconds from now, keeping its fencing token. Raises Conflict if the lease has expired
    /// or has a different holder.
    #[pyo3(
        signature = (lease, ttl, **options),
        text_signature = "($self, lease, ttl, *, via=None, timeout=None, table=None)"
    )]
    fn renew_lease(
        &self,
        py: Python<'_>,
        lease: &PyLease,
        ttl: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<PyLease> {
        let ttl = extract_ttl("ttl", ttl)?;
        let options = options::parse_lease_options("renew_lease", options)?;
        let lease = self.with_cluster(py, |cluster| {
            Ok(cluster.renew_lease(&lease.lease, ttl, &options)?)
        })?;
        Ok(PyLease { lease })
    }

    /// Releases a lease, which makes it available immediately. Raises Conflict if another holder has since acquired it.
    #[pyo3(
        signature = (lease, **options),
        text_signature = "($self, lease, *, via=None, timeout=None, table=None)"
    )]
    fn release_lease(
        &self,
        py: Python<'_>,
        lease: &PyLease,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<()> {
        let options = options::parse_lease_options("release_lease", options)?;
        self.with_cluster(py, |cluster| {
            Ok(cluster.release_lease(&lease.lease, &options)?)
        })
    }

    /// Adds an element to a set in an 'orset' table.
    #[pyo3(
        signature = (key, element, **options),
        text_signature = "($self, key, element, *, via=None, write=None, timeout=None, table=None, \
            token=None, to=None, session=None)"
    )]
    fn add(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        element: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        let element = Bytes::copy_from_slice(extract_bytes("element", element)?);
        self.update_crdt(py, key, Change::Insert(element), "add", options)
    }

    /// Removes an element from a set. A concurrent add that this remove has not observed survives.
    #[pyo3(
        signature = (key, element, **options),
        text_signature = "($self, key, element, *, via=None, write=None, timeout=None, table=None, \
            token=None, to=None, session=None)"
    )]
    fn remove(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        element: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        let element = Bytes::copy_from_slice(extract_bytes("element", element)?);
        self.update_crdt(py, key, Change::Remove(element), "remove", options)
    }

    /// Sets a value. Use ``set(key, value)`` in a 'register' table, and ``set(key, field, value)`` in a 'map' table.
    #[pyo3(
        signature = (key, *words, **options),
        text_signature = "($self, key, *words, via=None, write=None, timeout=None, table=None, token=None, to=None, \
            session=None)"
    )]
    fn set(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        words: &Bound<'_, PyTuple>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        self.update_crdt(py, key, parse_set_arguments(words)?, "set", options)
    }

    /// Removes a field from a map. A concurrent write to the field that this call has not observed survives.
    #[pyo3(
        signature = (key, field, **options),
        text_signature = "($self, key, field, *, via=None, write=None, timeout=None, table=None, token=None, to=None, \
            session=None)"
    )]
    fn unset(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        field: &Bound<'_, PyAny>,
        options: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Context> {
        let field = Bytes::copy_from_slice(extract_bytes("field", field)?);
        self.update_crdt(py, key, Change::Unset { field }, "unset", options)
    }

    /// Holds a lease for the duration of a ``with`` block. Takes the same arguments as acquire_lease().
    ///
    ///     with cluster.lease("report", "ann", ttl=10, table="locks") as lease:
    ///         print(lease.token)
    #[pyo3(
        signature = (name, holder, ttl, **options),
        text_signature = "($self, name, holder, ttl, *, via=None, timeout=None, table=None)"
    )]
    fn lease<'py>(
        slf: &Bound<'py, Self>,
        name: &str,
        holder: &str,
        ttl: &Bound<'py, PyAny>,
        options: Option<&Bound<'py, PyDict>>,
    ) -> PyResult<Bound<'py, PyAny>> {
        let py = slf.py();
        options::parse_lease_options("lease", options)?;
        let options = options.map_or_else(|| PyDict::new(py), Clone::clone);
        let held = py.import("kvorum.requests")?.getattr("Held")?;
        held.call1((slf, name, holder, ttl, options))
    }

    /// Returns up to ``limit`` keys with their values, in key order, skipping keys that have no value. Scans from
    /// ``start`` (inclusive) to ``end`` (exclusive), or the keys that begin with ``prefix``. A scan queries every node.
    #[pyo3(
        signature = (start=None, end=None, *, prefix=None, limit=None, **options),
        text_signature = "($self, start=b'', end=None, *, prefix=None, limit=1000, via=None, read=None, \
            timeout=None, table=None)"
    )]
    fn scan<'py>(
        &self,
        py: Python<'py>,
        start: Option<&Bound<'py, PyAny>>,
        end: Option<&Bound<'py, PyAny>>,
        prefix: Option<&Bound<'py, PyAny>>,
        limit: Option<&Bound<'py, PyAny>>,
        options: Option<&Bound<'py, PyDict>>,
    ) -> PyResult<Vec<Row<'py>>> {
        let mut from = start.map_or(Ok(&[][..]), |start| extract_bytes("start", start))?;
        let mut to = end
            .map(|end| extract_bytes("end", end).map(<[u8]>::to_vec))
            .transpose()?;
        if let Some(prefix) = prefix {
            if start.is_some() || end.is_some() {
                return Err(invalid_argument(
                    "scan() takes either start and end, or prefix, but not both",
                ));
            }
            from = extract_bytes("prefix", prefix)?;
            to = prefix_upper_bound(from);
        }
        let limit = limit.map_or(Ok(SCAN_ROWS_USUAL), |limit| {
            extract_unsigned("limit", limit)
        })?;
        let options = options::parse_read_options("scan", options)?;
        let (mut rows, mut cursor) = (Vec::new(), None);
        while rows.len() < limit {
            let most = PAGE_ROWS.min(limit - rows.len());
            let page = self.with_cluster(py, |cluster| {
                Ok(cluster.scan(from, to.as_deref(), most, cursor.as_ref(), &options)?)
            })?;
            for (key, values) in page.rows {
                let values = values.iter().map(|value| PyBytes::new(py, value)).collect();
                rows.push((PyBytes::new(py, &key), values));
            }
            cursor = page.cursor;
            if cursor.is_none() {
                break;
            }
            py.check_signals()?;
        }
        Ok(rows)
    }
}
