//! The Python classes for an embedded store on a real disk, and for its scans and snapshots.

use core::ops::Bound as Edge;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use bytes::Bytes;
use kvorum::live::{self, LiveStore, SystemClock};
use kvorum::storage::{self, Condition, Durability, Options, Snapshot, WriteBatch};
use kvorum::{Error, Result};
use pyo3::exceptions::PyKeyError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyTuple};

use crate::caught::run_without_gil;
use crate::convert::{extract_bool, extract_bytes, extract_choice, extract_ttl, extract_unsigned};
use crate::errors::{Failure, invalid_argument};

const DURABILITIES: [(&str, Durability); 3] = [
    ("memory", Durability::Memory),
    ("os", Durability::Os),
    ("fsync", Durability::Fsync),
];

/// An embedded store in a directory on a real disk. This is the storage engine that every node uses. Only one process
/// can open a store at a time, but threads may share it. Call close(), or use it in a ``with`` statement.
///
/// ``durability`` sets when a write returns: 'fsync' once it would survive a power failure, 'os' once it would survive
/// a process crash, and 'memory' immediately. Each write can override this. ``memtable`` and ``cache`` are sizes in
/// bytes.
///
/// >>> with Store("cart.store") as store:
/// ...     store.put("cart", "milk")
/// ...     store["cart"]
/// b'milk'
#[pyclass(frozen, module = "kvorum", name = "Store")]
pub struct PyStore {
    /// The open store, or `None` after `close`.
    store: RwLock<Option<LiveStore>>,
    path: PathBuf,
}

impl PyStore {
    /// Runs `work` on the store without releasing the GIL. Use this for short operations that rarely wait for the disk,
    /// where releasing the GIL would cost more than the operation.
    fn with_store<T>(&self, work: impl FnOnce(&storage::Store) -> Result<T>) -> PyResult<T> {
        let store = self.store.read().unwrap_or_else(PoisonError::into_inner);
        let store = store
            .as_ref()
            .ok_or(Error::Closed)
            .map_err(Failure::Engine)?;
        Ok(work(store).map_err(Failure::Engine)?)
    }

    fn with_store_without_gil<T: Send>(
        &self,
        py: Python<'_>,
        work: impl FnOnce(&storage::Store) -> Result<T> + Send,
    ) -> PyResult<T> {
        run_without_gil(py, || {
            let store = self.store.read().unwrap_or_else(PoisonError::into_inner);
            Ok(work(store.as_ref().ok_or(Error::Closed)?)?)
        })
    }

    fn extract_durability(&self, given: Option<&Bound<'_, PyAny>>) -> PyResult<Durability> {
        match given {
            Some(given) => extract_choice("durability", given, &DURABILITIES),
            None => self.with_store(|store| Ok(store.options().durability)),
        }
    }
}

/// Converts an optional TTL to an expiry time in milliseconds on the system clock.
fn ttl_to_deadline_ms(ttl: Option<&Bound<'_, PyAny>>) -> PyResult<Option<u64>> {
    let Some(ttl) = ttl else {
        return Ok(None);
    };
    Ok(Some(SystemClock::deadline_ms(extract_ttl("ttl", ttl)?)))
}

fn put_with_optional_expiry(batch: &mut WriteBatch, key: &[u8], value: &[u8], until: Option<u64>) {
    match until {
        Some(until) => batch.put_until(key, value, until),
        None => batch.put(key, value),
    };
}

#[pymethods]
impl PyStore {
    #[new]
    #[pyo3(
        signature = (path, *, durability=None, memtable=None, cache=None),
        text_signature = "(path, *, durability='fsync', memtable=67108864, cache=268435456)"
    )]
    fn new(
        py: Python<'_>,
        path: PathBuf,
        durability: Option<&Bound<'_, PyAny>>,
        memtable: Option<&Bound<'_, PyAny>>,
        cache: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<Self> {
        let mut options = Options::default();
        if let Some(durability) = durability {
            options.durability = extract_choice("durability", durability, &DURABILITIES)?;
        }
        if let Some(memtable) = memtable {
            options.memtable_bytes = extract_unsigned("memtable", memtable)?;
        }
        if let Some(cache) = cache {
            options.cache_bytes = extract_unsigned("cache", cache)?;
        }
        let store = run_without_gil(py, || Ok(live::open(&path, options)?))?;
        let store = RwLock::new(Some(store));
        Ok(Self { store, path })
    }

    /// The value of a key, or None.
    fn get<'py>(
        &self,
        py: Python<'py>,
        key: &Bound<'py, PyAny>,
    ) -> PyResult<Option<Bound<'py, PyBytes>>> {
        let value = self.with_store(|store| store.get(extract_key_bytes(key)?))?;
        Ok(value.map(|value| PyBytes::new(py, &value)))
    }

    /// Writes a value. With ``ttl``, the value expires after that many seconds.
    #[pyo3(signature = (key, value, *, ttl=None, durability=None))]
    fn put(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        value: &Bound<'_, PyAny>,
        ttl: Option<&Bound<'_, PyAny>>,
        durability: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let (key, value) = (extract_bytes("key", key)?, extract_bytes("value", value)?);
        let (until, durability) = (
            ttl_to_deadline_ms(ttl)?,
            self.extract_durability(durability)?,
        );
        let mut batch = WriteBatch::with_capacity(key.len() + value.len() + 24);
        put_with_optional_expiry(&mut batch, key, value, until);
        if durability == Durability::Memory {
            return self.with_store(|store| store.write(&batch, durability).map(drop));
        }
        self.with_store_without_gil(py, |store| store.write(&batch, durability).map(drop))
    }

    /// Deletes a key. It is not an error if the key does not exist.
    #[pyo3(signature = (key, *, durability=None))]
    fn delete(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        durability: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let (key, durability) = (
            extract_bytes("key", key)?,
            self.extract_durability(durability)?,
        );
        self.with_store_without_gil(py, |store| store.delete_with(key, durability).map(drop))
    }

    /// Writes several keys atomically. ``changes`` maps each key to its new value, or to None to delete the key.
    ///
    /// ``only_if`` maps keys to the values that they must currently have, where None means that the key must be absent.
    /// If a condition fails, nothing changes, and Conflict is raised naming the first such key. With ``ttl``, the
    /// values expire after that many seconds.
    #[pyo3(signature = (changes, *, only_if=None, ttl=None, durability=None))]
    fn write_batch(
        &self,
        py: Python<'_>,
        changes: BTreeMap<Octets, Option<Octets>>,
        only_if: Option<BTreeMap<Octets, Option<Octets>>>,
        ttl: Option<&Bound<'_, PyAny>>,
        durability: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let (until, durability) = (
            ttl_to_deadline_ms(ttl)?,
            self.extract_durability(durability)?,
        );
        let mut batch = WriteBatch::new();
        for (key, value) in &changes {
            match value {
                Some(value) => put_with_optional_expiry(&mut batch, &key.0, &value.0, until),
                None => drop(batch.delete(&key.0)),
            }
        }
        let conditions = only_if
            .into_iter()
            .flatten()
            .map(|(key, value)| match value {
                Some(value) => Condition::Equals(key.0, value.0),
                None => Condition::Absent(key.0),
            });
        let conditions: Vec<Condition> = conditions.collect();
        self.with_store_without_gil(py, |store| {
            store.write_if(&conditions, &batch, durability).map(drop)
        })
    }

    /// Returns an iterator over (key, value) pairs in key order, from a snapshot taken by this call. Scans from
    /// ``start`` (inclusive) to ``end`` (exclusive), or the keys that begin with ``prefix``. ``reverse`` scans in
    /// descending order.
    #[pyo3(signature = (start=None, end=None, *, prefix=None, reverse=None))]
    fn scan(
        &self,
        start: Option<&Bound<'_, PyAny>>,
        end: Option<&Bound<'_, PyAny>>,
        prefix: Option<&Bound<'_, PyAny>>,
        reverse: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<PyScan> {
        let bounds = ScanBounds::new(start, end, prefix, reverse)?;
        self.with_store(|store| bounds.open_scan(store, None))
    }

    /// Returns a point-in-time snapshot of the store, which does not see later writes. The space used by the snapshot's
    /// data is not reclaimed until the snapshot is closed.
    fn snapshot(slf: &Bound<'_, Self>) -> PyResult<StoreSnapshot> {
        let snapshot = slf.get().with_store(storage::Store::snapshot)?;
        Ok(StoreSnapshot {
            store: slf.clone().unbind(),
            snapshot: Mutex::new(Some(Arc::new(snapshot))),
        })
    }

    /// Fsyncs all writes so far, so that they survive a power failure.
    fn sync(&self, py: Python<'_>) -> PyResult<()> {
        self.with_store_without_gil(py, storage::Store::sync)
    }

    /// Returns the store's current sizes and its counters since it was opened: runs, table_bytes, flushes, cache_hits,
    /// ...
    fn stats(&self) -> PyResult<BTreeMap<&'static str, u64>> {
        self.with_store(|store| Ok(store.stats().name_value_pairs().collect()))
    }

    /// Returns a text summary of the LSM tree: the sorted runs, SSTables and bytes in each level.
    fn levels(&self) -> PyResult<String> {
        self.with_store(|store| Ok(store.levels_text()))
    }

    /// Whether the store is closed.
    #[getter]
    fn closed(&self) -> bool {
        let store = self.store.read().unwrap_or_else(PoisonError::into_inner);
        store.is_none()
    }

    /// Makes all writes durable and releases the directory. Closing the store again has no effect.
    fn close(&self, py: Python<'_>) -> PyResult<()> {
        run_without_gil(py, || {
            let store = self
                .store
                .write()
                .unwrap_or_else(PoisonError::into_inner)
                .take();
            Ok(store.map_or(Ok(()), LiveStore::close)?)
        })
    }

    fn __enter__(slf: Bound<'_, Self>) -> PyResult<Bound<'_, Self>> {
        slf.get().with_store(|_| Ok(()))?;
        Ok(slf)
    }

    #[pyo3(signature = (*_exception))]
    fn __exit__(&self, py: Python<'_>, _exception: &Bound<'_, PyTuple>) -> PyResult<()> {
        self.close(py)
    }

    fn __getitem__<'py>(
        &self,
        py: Python<'py>,
        key: &Bound<'py, PyAny>,
    ) -> PyResult<Bound<'py, PyBytes>> {
        let missing = || PyKeyError::new_err(key.clone().unbind());
        self.get(py, key)?.ok_or_else(missing)
    }

    fn __setitem__(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        value: &Bound<'_, PyAny>,
    ) -> PyResult<()> {
        self.put(py, key, value, None, None)
    }

    fn __delitem__(&self, py: Python<'_>, key: &Bound<'_, PyAny>) -> PyResult<()> {
        self.delete(py, key, None)
    }

    fn __contains__(&self, py: Python<'_>, key: &Bound<'_, PyAny>) -> PyResult<bool> {
        Ok(self.get(py, key)?.is_some())
    }

    fn __repr__(&self) -> String {
        let closed = if self.closed() { ", closed" } else { "" };
        format!("<kvorum.Store {}{closed}>", self.path.display())
    }
}

/// Extracts a key's bytes, reporting a bad argument as an engine error. This is for use inside store closures, which
/// cannot return Python errors.
fn extract_key_bytes<'a>(key: &'a Bound<'_, PyAny>) -> Result<&'a [u8]> {
    extract_bytes("key", key).map_err(|error| Error::invalid(error.value(key.py()).to_string()))
}

/// An owned key or value, extracted from `bytes` or from a `str` encoded as UTF-8.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Octets(Bytes);

impl<'py> FromPyObject<'_, 'py> for Octets {
    type Error = PyErr;

    fn extract(given: Borrowed<'_, 'py, PyAny>) -> PyResult<Self> {
        Ok(Self(Bytes::copy_from_slice(extract_bytes(
            "a key or value",
            &given,
        )?)))
    }
}

/// The key range and direction of a scan.
struct ScanBounds {
    reverse: bool,
    prefix: Option<Bytes>,
    start: Bytes,
    end: Option<Bytes>,
}

impl ScanBounds {
    fn new(
        start: Option<&Bound<'_, PyAny>>,
        end: Option<&Bound<'_, PyAny>>,
        prefix: Option<&Bound<'_, PyAny>>,
        reverse: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<Self> {
        if prefix.is_some() && (start.is_some() || end.is_some()) {
            return Err(invalid_argument(
                "scan() takes either start and end, or prefix, but not both",
            ));
        }
        let read = |name: &str, given: Option<&Bound<'_, PyAny>>| {
            let bytes = given.map(|given| extract_bytes(name, given).map(Bytes::copy_from_slice));
            bytes.transpose()
        };
        Ok(Self {
            reverse: reverse.map_or(Ok(false), |reverse| extract_bool("reverse", reverse))?,
            prefix: read("prefix", prefix)?,
            start: read("start", start)?.unwrap_or_default(),
            end: read("end", end)?,
        })
    }

    fn open_scan(&self, store: &storage::Store, at: Option<&Snapshot>) -> Result<PyScan> {
        let now = store.snapshot()?;
        let at = at.unwrap_or(&now);
        if let Some(prefix) = &self.prefix {
            return Ok(PyScan::new(store.prefix_at(at, prefix)?, self.reverse));
        }
        let end = self.end.as_deref();
        let end = end.map_or(Edge::Unbounded, Edge::Excluded);
        let range = store.range_at(at, Edge::Included(&self.start), end)?;
        Ok(PyScan::new(range, self.reverse))
    }
}

/// An iterator over the (key, value) pairs of a scan, in key order.
#[pyclass(frozen, module = "kvorum", name = "Scan")]
pub struct PyScan {
    range: Mutex<storage::Range>,
    reverse: bool,
}

impl PyScan {
    fn new(range: storage::Range, reverse: bool) -> Self {
        let range = Mutex::new(range);
        Self { range, reverse }
    }
}

#[pymethods]
impl PyScan {
    fn __iter__(slf: Bound<'_, Self>) -> Bound<'_, Self> {
        slf
    }

    fn __next__<'py>(
        &self,
        py: Python<'py>,
    ) -> PyResult<Option<(Bound<'py, PyBytes>, Bound<'py, PyBytes>)>> {
        let mut range = self.range.lock().unwrap_or_else(PoisonError::into_inner);
        let pair = match self.reverse {
            true => range.prev(),
            false => range.next(),
        };
        let pair = pair.map_err(Failure::Engine)?;
        Ok(pair.map(|(key, value)| (PyBytes::new(py, key), PyBytes::new(py, value))))
    }
}

/// A read-only, point-in-time view of a store.
#[pyclass(frozen, module = "kvorum", name = "Snapshot")]
pub struct StoreSnapshot {
    store: Py<PyStore>,
    snapshot: Mutex<Option<Arc<Snapshot>>>,
}

impl StoreSnapshot {
    fn snapshot(&self) -> PyResult<Arc<Snapshot>> {
        let snapshot = self.snapshot.lock().unwrap_or_else(PoisonError::into_inner);
        let none = || Failure::Engine(Error::Closed).into();
        snapshot.clone().ok_or_else(none)
    }
}

#[pymethods]
impl StoreSnapshot {
    /// Returns the value that the key had when the snapshot was taken, or None.
    fn get<'py>(
        &self,
        py: Python<'py>,
        key: &Bound<'py, PyAny>,
    ) -> PyResult<Option<Bound<'py, PyBytes>>> {
        let (key, snapshot) = (extract_bytes("key", key)?, self.snapshot()?);
        let value = self
            .store
            .get()
            .with_store(|store| store.get_at(&snapshot, key))?;
        Ok(value.map(|value| PyBytes::new(py, &value)))
    }

    /// Scans the snapshot. Takes the same arguments as Store.scan().
    #[pyo3(signature = (start=None, end=None, *, prefix=None, reverse=None))]
    fn scan(
        &self,
        start: Option<&Bound<'_, PyAny>>,
        end: Option<&Bound<'_, PyAny>>,
        prefix: Option<&Bound<'_, PyAny>>,
        reverse: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<PyScan> {
        let bounds = ScanBounds::new(start, end, prefix, reverse)?;
        let snapshot = self.snapshot()?;
        let store = self.store.get();
        store.with_store(|store| bounds.open_scan(store, Some(&snapshot)))
    }

    /// Releases the snapshot, so that the store can reclaim the old versions that it kept alive.
    fn close(&self) {
        self.snapshot
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .take();
    }

    fn __enter__(slf: Bound<'_, Self>) -> Bound<'_, Self> {
        slf
    }

    #[pyo3(signature = (*_exception))]
    fn __exit__(&self, _exception: &Bound<'_, PyTuple>) {
        self.close();
    }
}
