//! Implements the operations on an embedded store on a real disk. The most frequent ones normally use the fast path in
//! [`scratch`](crate::scratch).

use core::cell::RefCell;
use core::ops::Bound;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use bytes::Bytes;
use kvorum::Error;
use kvorum::live::{self, LiveStore, SystemClock};
use kvorum::storage::{self, Condition, Durability, Options, Snapshot, WriteBatch};

use crate::failure::Failure;
use crate::op::Op;
use crate::registry::Registry;
use crate::request::{Request, TEXT_BYTES_MAX};
use crate::response::Response;

/// The durability levels, in the order of the constants of `dev.kvorum.Durability`.
const DURABILITIES: [Durability; 3] = [Durability::Memory, Durability::Os, Durability::Fsync];

/// The maximum size of a request field, in bytes. The store enforces its own, lower limits.
const FIELD_BYTES_MAX: usize = 1 << 24;

/// The open stores, by handle. A store's slot becomes `None` when the store is closed.
static STORES: Registry<HeldStore> = Registry::new();
static SNAPSHOTS: Registry<Snapshot> = Registry::new();
static SCANS: Registry<Mutex<OpenScan>> = Registry::new();

/// An open scan, which yields key-value pairs in ascending or descending key order.
pub(crate) struct OpenScan {
    range: storage::Range,
    reverse: bool,
    /// A pair that was read but did not fit in the caller's buffer. The next call returns it first.
    parked: Option<(Bytes, Bytes)>,
}

type HeldStore = RwLock<Option<LiveStore>>;

thread_local! {
    /// The store that this thread used last, with its handle. Caching it avoids contention on the registry's lock and
    /// on the reference count. A closed store is just `None`, so a stale entry holds no resources.
    static LAST: RefCell<(u64, Arc<HeldStore>)> = RefCell::default();
}

/// Runs `work` on the open store with handle `number`. `work` must not call this function again, because the
/// thread-local cache stays borrowed.
pub(crate) fn with_store<T>(
    number: u64,
    work: impl FnOnce(&LiveStore) -> kvorum::Result<T>,
) -> Result<T, Failure> {
    LAST.with_borrow_mut(|last| {
        if last.0 != number {
            *last = (number, STORES.find_by_handle(number)?);
        }
        let store = last.1.read().unwrap_or_else(PoisonError::into_inner);
        Ok(work(store.as_ref().ok_or(Error::Closed)?)?)
    })
}

/// Locks the open scan with handle `number` and runs `work` on it.
pub(crate) fn with_scan<T>(
    number: u64,
    work: impl FnOnce(&mut OpenScan) -> kvorum::Result<T>,
) -> Result<T, Failure> {
    let scan = SCANS.find_by_handle(number)?;
    let mut scan = scan.lock().unwrap_or_else(PoisonError::into_inner);
    Ok(work(&mut scan)?)
}

impl OpenScan {
    /// Passes key-value pairs to `take` until the scan ends or `take` returns `false`. A rejected pair is kept for the
    /// next call. Returns `true` if a pair was rejected, and `false` if the scan ended.
    pub(crate) fn for_each_while(
        &mut self,
        mut take: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> kvorum::Result<bool> {
        if let Some((key, value)) = &self.parked {
            if !take(key, value) {
                return Ok(true);
            }
            self.parked = None;
        }
        loop {
            let pair = match self.reverse {
                true => self.range.prev()?,
                false => self.range.next()?,
            };
            let Some((key, value)) = pair else {
                return Ok(false);
            };
            if !take(key, value) {
                self.parked = Some((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
                return Ok(true);
            }
        }
    }
}

pub(crate) fn handle_store_op(op: Op, request: &mut Request<'_>) -> Result<Response, Failure> {
    if op == Op::StoreOpen {
        let path = request.read_str("path", TEXT_BYTES_MAX)?;
        let options = Options {
            durability: request.read_enum(&DURABILITIES)?,
            memtable_bytes: request.read_number("memtable")?,
            cache_bytes: request.read_number("cache")?,
            ..Options::default()
        };
        let store = live::open(Path::new(path), options)?;
        return Ok(Response::new().put_number(STORES.register(RwLock::new(Some(store)))));
    }
    let number = request.read_handle()?;
    Ok(match op {
        Op::StoreClose => {
            if let Ok(store) = STORES.find_by_handle(number) {
                let store = store.write().unwrap_or_else(PoisonError::into_inner).take();
                STORES.unregister(number);
                store.map_or(Ok(()), LiveStore::close)?;
            }
            Response::new()
        }
        Op::StoreGet => {
            let snapshot = request.read_option(Request::read_handle)?;
            let key = request.read_bytes("key", FIELD_BYTES_MAX)?;
            let value = match snapshot {
                Some(snapshot) => {
                    let snapshot = SNAPSHOTS.find_by_handle(snapshot)?;
                    with_store(number, |store| store.get_at(&snapshot, key))?
                }
                None => with_store(number, |store| store.get(key))?,
            };
            Response::new().put_option(value, |response, value| response.put_bytes(&value))
        }
        Op::StoreWrite => {
            let durability = request.read_option(|request| request.read_enum(&DURABILITIES))?;
            let conditions = request.read_list(read_condition)?;
            let mut batch = WriteBatch::new();
            request.read_list(|request| read_change_into_batch(request, &mut batch))?;
            with_store(number, |store| {
                let durability = durability.unwrap_or(store.options().durability);
                store.write_if(&conditions, &batch, durability)
            })?;
            Response::new()
        }
        Op::StoreSync => {
            with_store(number, |store| store.sync())?;
            Response::new()
        }
        Op::StoreStats => {
            let stats: Vec<(&str, u64)> = with_store(number, |store| {
                Ok(store.stats().name_value_pairs().collect())
            })?;
            Response::new().put_list(stats, |response, (name, count)| {
                response.put_str(name).put_number(count)
            })
        }
        Op::StoreLevels => {
            Response::new().put_str(&with_store(number, |store| Ok(store.levels_text()))?)
        }
        Op::SnapshotOpen => {
            let snapshot = with_store(number, |store| store.snapshot())?;
            Response::new().put_number(SNAPSHOTS.register(snapshot))
        }
        Op::SnapshotClose => {
            SNAPSHOTS.unregister(number);
            Response::new()
        }
        Op::ScanOpen => Response::new().put_number(open_scan(number, request)?),
        Op::ScanNext => {
            let mut pair = None;
            with_scan(number, |scan| {
                scan.for_each_while(|key, value| {
                    let is_first = pair.is_none();
                    if is_first {
                        pair = Some((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
                    }
                    is_first
                })
            })?;
            Response::new().put_option(pair, |response, (key, value)| {
                response.put_bytes(&key).put_bytes(&value)
            })
        }
        _ => {
            SCANS.unregister(number);
            Response::new()
        }
    })
}

fn read_condition(request: &mut Request<'_>) -> Result<Condition, Failure> {
    let key = Bytes::copy_from_slice(request.read_bytes("key", FIELD_BYTES_MAX)?);
    let value = request.read_option(|request| request.read_bytes("value", FIELD_BYTES_MAX))?;
    Ok(match value {
        Some(value) => Condition::Equals(key, Bytes::copy_from_slice(value)),
        None => Condition::Absent(key),
    })
}

fn read_change_into_batch(
    request: &mut Request<'_>,
    batch: &mut WriteBatch,
) -> Result<(), Failure> {
    let key = request.read_bytes("key", FIELD_BYTES_MAX)?;
    let value = request.read_option(|request| request.read_bytes("value", FIELD_BYTES_MAX))?;
    let ttl = request.read_option(|request| request.read_duration("ttl"))?;
    match (value, ttl) {
        (None, _) => batch.delete(key),
        (Some(value), None) => batch.put(key, value),
        (Some(value), Some(ttl)) => batch.put_until(key, value, SystemClock::deadline_ms(ttl)),
    };
    Ok(())
}

fn open_scan(number: u64, request: &mut Request<'_>) -> Result<u64, Failure> {
    let snapshot = request.read_option(Request::read_handle)?;
    let prefix = request.read_option(|request| request.read_bytes("prefix", FIELD_BYTES_MAX))?;
    let start = request.read_bytes("start", FIELD_BYTES_MAX)?;
    let end = request.read_option(|request| request.read_bytes("end", FIELD_BYTES_MAX))?;
    let reverse = request.read_bool()?;
    let snapshot = snapshot
        .map(|snapshot| SNAPSHOTS.find_by_handle(snapshot))
        .transpose()?;
    let range = with_store(number, |store| {
        let now = match &snapshot {
            None => Some(store.snapshot()?),
            Some(_) => None,
        };
        let Some(at) = now.as_ref().or(snapshot.as_deref()) else {
            return Err(Error::Closed);
        };
        match prefix {
            Some(prefix) => store.prefix_at(at, prefix),
            None => {
                let end = end.map_or(Bound::Unbounded, Bound::Excluded);
                store.range_at(at, Bound::Included(start), end)
            }
        }
    })?;
    Ok(SCANS.register(Mutex::new(OpenScan {
        range,
        reverse,
        parked: None,
    })))
}
