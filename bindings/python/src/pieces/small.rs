//! Small standalone components: a Bloom filter, a hybrid logical clock, a cache, a failure detector and a Merkle tree.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use kvorum::NodeId;
use kvorum::base::hash::hash64;
use kvorum::base::time::{Mono, Wall, nanos};
use kvorum::causal::{Hlc, Stamp, StampClock};
use kvorum::expiry::NEVER_MS;
use kvorum::expiry::cache::{ByteCache, CacheConfig, MaxmemoryPolicy};
use kvorum::membership::{self, PhiSettings};
use kvorum::node;
use kvorum::storage::table::filter::BlockedBloom;
use pyo3::prelude::*;
use pyo3::types::PyBytes;

use crate::convert::{
    extract_bytes, extract_choice, extract_duration, extract_seed, extract_ttl, extract_unsigned,
    float,
};
use crate::errors::{Failure, invalid_argument};

fn lock<T>(of: &Mutex<T>) -> MutexGuard<'_, T> {
    of.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A Bloom filter built from ``keys``. ``key in filter`` is true for all of those keys, and for a small fraction of
/// other keys (false positives).
///
/// >>> filter = BloomFilter(["milk", "eggs"])
/// >>> "milk" in filter
/// True
#[pyclass(frozen, module = "kvorum", name = "BloomFilter")]
pub struct PyBloomFilter {
    filter: BlockedBloom,
}

#[pymethods]
impl PyBloomFilter {
    #[new]
    #[pyo3(signature = (keys, bits_per_key=None), text_signature = "(keys, bits_per_key=10.0)")]
    fn new(keys: &Bound<'_, PyAny>, bits_per_key: Option<&Bound<'_, PyAny>>) -> PyResult<Self> {
        let bits = bits_per_key.map_or(Ok(10.0), |bits| float("bits_per_key", bits))?;
        if !(1.0..=64.0).contains(&bits) {
            return Err(invalid_argument(format!(
                "bits_per_key must be from 1 to 64, not {bits}"
            )));
        }
        let hashes = keys
            .try_iter()?
            .map(|key| Ok(hash64(extract_bytes("a key", &key?)?)));
        let hashes: PyResult<Vec<u64>> = hashes.collect();
        let filter = BlockedBloom::build(&hashes?, bits);
        Ok(Self { filter })
    }

    fn __contains__(&self, key: &Bound<'_, PyAny>) -> PyResult<bool> {
        Ok(self.filter.may_contain(hash64(extract_bytes("key", key)?)))
    }

    /// The size of the filter in memory, in bytes.
    #[getter]
    fn size(&self) -> usize {
        self.filter.bytes()
    }
}

/// A hybrid logical clock (HLC). It stays close to the wall clock, but never falls behind a timestamp that it has
/// observed. A timestamp is a pair of wall-clock milliseconds and a logical counter.
///
/// >>> clock = HybridClock()
/// >>> clock.observe((1_000, 4), now_ms=990)
/// >>> clock.stamp(now_ms=991)
/// (1000, 5)
#[pyclass(frozen, module = "kvorum", name = "HybridClock")]
pub struct PyHybridClock {
    clock: Mutex<Hlc>,
}

#[pymethods]
impl PyHybridClock {
    #[new]
    fn new() -> Self {
        let clock = Mutex::default();
        Self { clock }
    }

    /// Returns a timestamp for a local event. ``now_ms`` is this machine's wall-clock time.
    fn stamp(&self, now_ms: &Bound<'_, PyAny>) -> PyResult<(u64, u32)> {
        let now = Wall(extract_unsigned("now_ms", now_ms)?);
        let stamp = lock(&self.clock).stamp(now, NodeId(0));
        Ok((stamp.wall_ms, stamp.logical))
    }

    /// Advances the clock to a timestamp received from another node. Rejects a timestamp more than a minute in the
    /// future.
    fn observe(&self, seen: (u64, u32), now_ms: &Bound<'_, PyAny>) -> PyResult<()> {
        let seen = Stamp {
            wall_ms: seen.0,
            logical: seen.1,
            node: NodeId(0),
        };
        let now = Wall(extract_unsigned("now_ms", now_ms)?);
        Ok(lock(&self.clock)
            .observe(seen, now)
            .map_err(Failure::Engine)?)
    }
}

/// A cache of ``size`` bytes with an eviction policy such as 'allkeys-lru', 'allkeys-lfu', 'volatile-ttl',
/// 'allkeys-s3-fifo' or 'allkeys-w-tinylfu'. ``Cache.POLICIES`` lists them all. The cache has no clock: pass the
/// current time as ``now``, in seconds.
#[pyclass(frozen, module = "kvorum", name = "Cache")]
pub struct PyCache {
    cache: Mutex<ByteCache>,
}

/// Converts the optional `now` argument from seconds to milliseconds. The default is 0.
fn extract_now_ms(now: Option<&Bound<'_, PyAny>>) -> PyResult<u64> {
    let now = now.map_or(Ok(Duration::ZERO), |now| extract_duration("now", now))?;
    Ok(nanos(now) / 1_000_000)
}

#[pymethods]
impl PyCache {
    /// The names of all eviction policies.
    #[classattr]
    #[pyo3(name = "POLICIES")]
    fn policies() -> Vec<&'static str> {
        MaxmemoryPolicy::ALL.map(MaxmemoryPolicy::name).to_vec()
    }

    #[new]
    #[pyo3(
        signature = (size, policy=None, *, seed=None),
        text_signature = "(size, policy='allkeys-lru', *, seed=0)"
    )]
    fn new(
        size: &Bound<'_, PyAny>,
        policy: Option<&Bound<'_, PyAny>>,
        seed: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<Self> {
        let named = MaxmemoryPolicy::ALL.map(|policy| (policy.name(), policy));
        let config = CacheConfig {
            budget_bytes: extract_unsigned("size", size)?,
            policy: policy.map_or(Ok(MaxmemoryPolicy::AllKeysLru), |it| {
                extract_choice("policy", it, &named)
            })?,
            seed: seed.map_or(Ok(0), self::extract_seed)?,
            ..CacheConfig::default()
        };
        let cache = Mutex::new(ByteCache::new(config).map_err(Failure::Engine)?);
        Ok(Self { cache })
    }

    /// The value of a key, or None.
    #[pyo3(signature = (key, *, now=None), text_signature = "($self, key, *, now=0.0)")]
    fn get<'py>(
        &self,
        py: Python<'py>,
        key: &Bound<'py, PyAny>,
        now: Option<&Bound<'py, PyAny>>,
    ) -> PyResult<Option<Bound<'py, PyBytes>>> {
        let (key, now) = (extract_bytes("key", key)?, extract_now_ms(now)?);
        Ok(lock(&self.cache)
            .get(key, now)
            .map(|value| PyBytes::new(py, value)))
    }

    /// Stores a value, evicting other entries if necessary. With ``ttl``, the value expires after that many seconds.
    #[pyo3(signature = (key, value, *, ttl=None, now=None), text_signature = "($self, key, value, *, ttl=None, now=0.0)")]
    fn put(
        &self,
        key: &Bound<'_, PyAny>,
        value: &Bound<'_, PyAny>,
        ttl: Option<&Bound<'_, PyAny>>,
        now: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<()> {
        let (key, value, now) = (
            extract_bytes("key", key)?,
            extract_bytes("value", value)?,
            extract_now_ms(now)?,
        );
        let ttl = ttl.map(|ttl| extract_ttl("ttl", ttl)).transpose()?;
        let deadline = ttl.map_or(NEVER_MS, |ttl| now.saturating_add(nanos(ttl) / 1_000_000));
        let stored = lock(&self.cache).put(key, value, deadline, now);
        stored.map_err(Failure::Engine)?;
        Ok(())
    }

    /// Removes a key. Returns False if the key was not cached.
    #[pyo3(signature = (key, *, now=None), text_signature = "($self, key, *, now=0.0)")]
    fn delete(&self, key: &Bound<'_, PyAny>, now: Option<&Bound<'_, PyAny>>) -> PyResult<bool> {
        let (key, now) = (extract_bytes("key", key)?, extract_now_ms(now)?);
        Ok(lock(&self.cache).delete(key, now))
    }

    /// Returns the cache's statistics: hits, misses, evictions, refused, entries and bytes.
    fn stats(&self) -> BTreeMap<&'static str, u64> {
        let stats = lock(&self.cache).stats();
        [
            ("hits", stats.hits),
            ("misses", stats.misses),
            ("evictions", stats.evictions),
            ("refused", stats.refused),
            ("entries", stats.entries),
            ("bytes", stats.bytes),
        ]
        .into()
    }
}

/// A phi accrual failure detector for one peer. The suspicion level, phi, grows while no heartbeat arrives, and the
/// peer is marked down when phi reaches ``threshold``. Times are in seconds.
#[pyclass(frozen, module = "kvorum", name = "PhiDetector")]
pub struct PyPhiDetector {
    detector: Mutex<membership::PhiDetector>,
}

fn extract_instant(name: &str, given: &Bound<'_, PyAny>) -> PyResult<Mono> {
    Ok(Mono::default().after(extract_duration(name, given)?))
}

#[pymethods]
impl PyPhiDetector {
    #[new]
    #[pyo3(
        signature = (now=None, *, threshold=None, mean_min=None),
        text_signature = "(now=0.0, *, threshold=8.0, mean_min=1.0)"
    )]
    fn new(
        now: Option<&Bound<'_, PyAny>>,
        threshold: Option<&Bound<'_, PyAny>>,
        mean_min: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<Self> {
        let usual = PhiSettings::default();
        let settings = PhiSettings {
            threshold: threshold.map_or(Ok(usual.threshold), |it| float("threshold", it))?,
            mean_min: mean_min.map_or(Ok(usual.mean_min), |it| extract_duration("mean_min", it))?,
            ..usual
        };
        settings.check().map_err(Failure::Engine)?;
        let now = now.map_or(Ok(Mono::default()), |now| extract_instant("now", now))?;
        let detector = Mutex::new(membership::PhiDetector::new(&settings, now));
        Ok(Self { detector })
    }

    /// Records a heartbeat from the peer at time ``now``.
    fn heartbeat(&self, now: &Bound<'_, PyAny>) -> PyResult<()> {
        lock(&self.detector).heartbeat(extract_instant("now", now)?);
        Ok(())
    }

    /// Returns the suspicion level at time ``now``. 0 means no suspicion, and higher values mean that the peer is more
    /// likely to be down.
    fn phi(&self, now: &Bound<'_, PyAny>) -> PyResult<f64> {
        Ok(lock(&self.detector).phi(extract_instant("now", now)?))
    }

    /// The time, in seconds, at which the peer will be marked down unless another heartbeat arrives.
    #[getter]
    fn convict_at(&self) -> f64 {
        let at = lock(&self.detector).convict_at();
        Duration::from_nanos(at.0).as_secs_f64()
    }
}

/// A Merkle tree over keys and values. Two trees can find the keys on which they differ by comparing a few hashes.
///
/// >>> mine = MerkleTree({"cart": "milk", "wishlist": "tea"})
/// >>> theirs = MerkleTree({"cart": "eggs", "wishlist": "tea"})
/// >>> mine.differing(theirs)
/// [b'cart']
#[pyclass(frozen, module = "kvorum", name = "MerkleTree")]
pub struct PyMerkleTree {
    tree: Mutex<node::MerkleTree>,
}

#[pymethods]
impl PyMerkleTree {
    #[new]
    #[pyo3(signature = (items=None, /))]
    fn new(items: Option<&Bound<'_, PyAny>>) -> PyResult<Self> {
        let made = Self {
            tree: Mutex::default(),
        };
        if let Some(items) = items {
            for pair in items.call_method0("items")?.try_iter()? {
                let (key, value) = pair?.extract::<(Bound<'_, PyAny>, Bound<'_, PyAny>)>()?;
                made.put(&key, &value)?;
            }
        }
        Ok(made)
    }

    /// Sets the value of a key.
    fn put(&self, key: &Bound<'_, PyAny>, value: &Bound<'_, PyAny>) -> PyResult<()> {
        let (key, value) = (extract_bytes("key", key)?, extract_bytes("value", value)?);
        lock(&self.tree).put(key, value);
        Ok(())
    }

    /// Removes a key. Returns False if the key was not in the tree.
    fn remove(&self, key: &Bound<'_, PyAny>) -> PyResult<bool> {
        Ok(lock(&self.tree).remove(extract_bytes("key", key)?))
    }

    /// The root hash. Trees with the same contents have the same root hash.
    #[getter]
    fn root(&self) -> u64 {
        lock(&self.tree).root()
    }

    /// Returns the keys in the leaves whose hashes differ between the two trees. Only these keys need to be compared
    /// individually.
    fn differing<'py>(&self, py: Python<'py>, other: &Self) -> Vec<Bound<'py, PyBytes>> {
        // Take the two locks one at a time, so that two threads comparing in opposite directions cannot deadlock.
        let other = lock(&other.tree).clone();
        let (keys, _) = lock(&self.tree).differing(&other);
        keys.iter().map(|key| PyBytes::new(py, key)).collect()
    }

    fn __len__(&self) -> usize {
        lock(&self.tree).len()
    }
}
