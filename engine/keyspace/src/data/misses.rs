//! Cache misses. A command that would wait for the disk is undone, and runs again once another thread has made the same
//! reads. Such a *load* only warms the caches and returns no data, so it can't be stale.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use kvorum_base::{Error, Result};
use kvorum_storage::storage::Range;

use super::loader::{BackgroundRead, StoreLoader};
use super::{DataKey, ScanOrder, StoreRegion, prefix_end};
use crate::limits::{
    LOAD_READS_MAX, PARKED_OPERATIONS_MAX, PARKED_OPERATIONS_MIN, PARKED_REPEATS_MAX,
    PARKS_PER_COMMAND_MAX,
};

/// How much of a range the first load reads, in bytes.
const RANGE_LOAD_BYTES_MIN: usize = 16 << 10;
/// A load reads this many times as much of a range as the command has, so that a long scan starts over only a few times.
const RANGE_LOAD_GROWTH: usize = 4;
/// The number of loads from one collection after which the next may read all of it.
const COLLECTION_LOADS_MIN: usize = 8;
/// A collection is loaded whole only if it has at most this many elements for each operation that was undone. A command
/// that needs a few elements of a large collection therefore reads only those.
const ELEMENTS_PER_UNDONE_OPERATION: u64 = 4;
/// Such a load stops at the size of the block cache divided by this number.
const COLLECTION_CACHE_DIVISOR: usize = 4;

/// The key at which a read starts, and its direction if it's a scan.
type ReadStart = (DataKey, Option<bool>);

fn scan_start((from, to): (&[u8], &[u8]), order: ScanOrder) -> ReadStart {
    match order {
        ScanOrder::Ascending => (from.into(), Some(true)),
        ScanOrder::Descending => (to.into(), Some(false)),
    }
}

#[derive(Debug)]
pub(crate) enum CacheMiss {
    Key(DataKey),
    Range {
        bounds: [DataKey; 2],
        order: ScanOrder,
        bytes: usize,
    },
}

impl CacheMiss {
    fn start_and_bytes(&self) -> (ReadStart, usize) {
        match self {
            Self::Key(key) => ((key.clone(), None), 0),
            Self::Range {
                bounds: [from, to],
                order,
                bytes,
            } => (scan_start((from, to), *order), *bytes),
        }
    }

    fn load(&self, region: StoreRegion<'_>) -> Result<()> {
        match self {
            Self::Key(key) => region.get(key).map(drop),
            Self::Range {
                bounds: [from, to],
                order,
                bytes,
            } => {
                let mut reads = CommandReads::default();
                let mut scan = reads.scan(region, (from, to), *order);
                while scan.read_bytes < *bytes && scan.next_pair()?.is_some() {}
                Ok(())
            }
        }
    }
}

/// An attempt to run a command that was undone because of cache misses.
#[derive(Debug)]
pub(crate) struct MissedAttempt {
    pub(super) misses: Vec<CacheMiss>,
    pub(super) operations: u64,
}

/// The loads of one command.
#[derive(Debug, Default)]
pub(crate) struct CommandLoads {
    pub(crate) count: usize,
    count_without_progress: usize,
    latest_operations: u64,
    longest_operations: u64,
    undone_operations: u64,
    /// The reads that have been loaded, each with its length in bytes if it's a scan. If one of them misses the cache
    /// again, the command waits for the disk, so that it always finishes.
    loaded: BTreeMap<ReadStart, usize>,
    latest: Option<BackgroundRead<()>>,
}

impl CommandLoads {
    pub(crate) fn is_loading(&self) -> bool {
        self.latest.as_ref().is_some_and(|it| !it.is_finished())
    }

    pub(crate) fn start(
        &mut self,
        loader: Option<&dyn StoreLoader>,
        region: StoreRegion<'_>,
        MissedAttempt {
            mut misses,
            operations,
        }: MissedAttempt,
    ) {
        self.count += 1;
        self.count_without_progress += usize::from(operations <= self.latest_operations);
        self.latest_operations = operations;
        self.longest_operations = self.longest_operations.max(operations);
        self.undone_operations += operations;
        // Each command of a transaction can ask for the same collection.
        let mut seen = BTreeSet::new();
        misses.retain(|miss| match miss {
            CacheMiss::Key(_) => true,
            CacheMiss::Range { bounds, .. } => {
                seen.insert((bounds.clone(), miss.start_and_bytes()))
            }
        });
        self.loaded
            .extend(misses.iter().map(CacheMiss::start_and_bytes));
        let prefix = region.prefix;
        self.latest = Some(BackgroundRead::start(loader, region.store, move |store| {
            for miss in misses {
                // The command repeats the read, and handles any error.
                drop(miss.load(StoreRegion { store, prefix }));
            }
        }));
    }
}

/// One attempt's reads of the store. By default, they wait for the disk.
#[derive(Debug, Default)]
pub(crate) struct CommandReads<'a> {
    parking: Option<(&'a dyn StoreLoader, &'a CommandLoads)>,
    /// What must be loaded before the next attempt.
    pub(crate) misses: Vec<CacheMiss>,
}

impl<'a> CommandReads<'a> {
    pub(super) fn parkable(loader: Option<&'a dyn StoreLoader>, loads: &'a CommandLoads) -> Self {
        let allowed = PARKED_OPERATIONS_MIN + PARKED_REPEATS_MAX * loads.longest_operations;
        let may_park = loads.count_without_progress < PARKS_PER_COMMAND_MAX
            && loads.undone_operations < allowed.min(PARKED_OPERATIONS_MAX);
        Self {
            parking: loader.zip(may_park.then_some(loads)),
            misses: Vec::new(),
        }
    }

    pub(super) fn stop_parking(&mut self) {
        self.parking = None;
    }

    /// Returns the error that ends the attempt. No client sees it.
    #[cold]
    pub(super) fn record_miss(&mut self, miss: CacheMiss) -> Error {
        if self.misses.len() < LOAD_READS_MAX {
            self.misses.push(miss);
        }
        Error::Overloaded {
            detail: "the data isn't in memory".to_owned(),
        }
    }

    /// After a miss among the `len` elements under `prefix`, adds all of them to the load if the command keeps missing
    /// there. It would otherwise start over once for each block.
    pub(super) fn widen_miss(&mut self, region: StoreRegion<'_>, prefix: DataKey, len: u64) {
        let Some((_, loads)) = self.parking else {
            return;
        };
        let end = prefix_end(&prefix);
        let mut earlier = loads
            .loaded
            .range((prefix.clone(), None)..(end.clone(), None));
        let whole = CacheMiss::Range {
            bounds: [prefix, end],
            order: ScanOrder::Ascending,
            bytes: region.store.options().cache_bytes / COLLECTION_CACHE_DIVISOR,
        };
        let (start, bytes) = whole.start_and_bytes();
        if !self.misses.is_empty()
            && len <= ELEMENTS_PER_UNDONE_OPERATION * loads.undone_operations
            && earlier.nth(COLLECTION_LOADS_MIN - 1).is_some()
            && loads.loaded.get(&start) < Some(&bytes)
        {
            self.record_miss(whole);
        }
    }

    fn loaded_bytes(&self, start: impl FnOnce() -> ReadStart) -> Option<usize> {
        let (_, loads) = self.parking.filter(|(_, loads)| loads.count > 0)?;
        loads.loaded.get(&start()).copied()
    }

    /// Returns `None` after a cache miss.
    fn try_read<T>(&self, is_loaded: bool, read: impl FnOnce() -> T) -> Option<T> {
        let Some((loader, _)) = self.parking.filter(|_| !is_loaded) else {
            return Some(read());
        };
        let (mut read, mut result) = (Some(read), None);
        let is_cached = loader.try_read(&mut || result = read.take().map(|read| read()));
        result.filter(|_| is_cached)
    }

    pub(super) fn get(&mut self, region: StoreRegion<'_>, key: &[u8]) -> Result<Option<Bytes>> {
        let is_loaded = self.loaded_bytes(|| (key.into(), None)).is_some();
        self.try_read(is_loaded, || region.get(key))
            .unwrap_or_else(|| Err(self.record_miss(CacheMiss::Key(key.into()))))
    }

    pub(super) fn scan<'s>(
        &'s mut self,
        region: StoreRegion<'s>,
        bounds: (&'s [u8], &'s [u8]),
        order: ScanOrder,
    ) -> StoreScan<'s, 'a> {
        StoreScan {
            loaded_bytes: self.loaded_bytes(|| scan_start(bounds, order)).unwrap_or(0),
            reads: self,
            region,
            bounds,
            order,
            range: None,
            read_bytes: 0,
        }
    }
}

/// A scan of the stored keys from the first bound up to but not including the second.
pub(super) struct StoreScan<'s, 'a> {
    reads: &'s mut CommandReads<'a>,
    region: StoreRegion<'s>,
    pub(super) bounds: (&'s [u8], &'s [u8]),
    pub(super) order: ScanOrder,
    range: Option<Range>,
    read_bytes: usize,
    loaded_bytes: usize,
}

impl StoreScan<'_, '_> {
    /// Returns the next key, without the region's prefix, and its value.
    pub(super) fn next_pair(&mut self) -> Result<Option<(&[u8], &[u8])>> {
        let (region, (from, to), order) = (self.region, self.bounds, self.order);
        let range = &mut self.range;
        let read = self
            .reads
            .try_read(self.read_bytes < self.loaded_bytes, move || {
                let range = match range {
                    Some(range) => range,
                    unopened => unopened.insert(region.range(from, to)?),
                };
                match order {
                    ScanOrder::Ascending => range.next(),
                    ScanOrder::Descending => range.prev(),
                }
            });
        let Some(pair) = read else {
            return Err(self.reads.record_miss(CacheMiss::Range {
                bounds: [from.into(), to.into()],
                order,
                bytes: RANGE_LOAD_BYTES_MIN.max(RANGE_LOAD_GROWTH * self.read_bytes),
            }));
        };
        Ok(pair?.map(|(key, value)| {
            self.read_bytes += key.len() + value.len();
            (&key[region.prefix.len()..], value)
        }))
    }
}
