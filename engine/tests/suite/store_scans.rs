//! Tests the two side effects of a scan. The cursor that it caches for the next scan must not change any result or keep
//! obsolete files alive. The cost of its seeks accumulates until it triggers a compaction.

use core::ops::Bound;
use std::sync::Arc;

use kvorum::storage::compact::SizeTieredOptions;
use kvorum::storage::{Compaction, Durability, Options, Store, WriteBatch};
use kvorum::vfs::{MemoryDisk, Vfs};

const KEYS: u32 = 900;
const SEEK_BYTES: u64 = 64;

fn options() -> Options {
    Options {
        seek_merge_bytes: SEEK_BYTES as usize,
        ..Options::small()
    }
}

/// Writes and flushes three sorted runs, each of which spans the whole key range.
fn write_three_runs(store: &Store) {
    for run in 0..3 {
        for number in (run..KEYS).step_by(3) {
            store.put(&number.to_be_bytes(), &[7; 100]).unwrap();
        }
        store.flush().unwrap();
    }
    store.settle().unwrap();
}

fn three_runs(disk: &MemoryDisk, options: Options) -> Store {
    let store = Store::open(Arc::new(disk.clone()), options).unwrap();
    write_three_runs(&store);
    assert_eq!(store.stats().runs(), 3);
    store
}

/// Returns the first ten keys at or after `from`.
fn scan(store: &Store, from: u32) -> Vec<u32> {
    let from = from.to_be_bytes();
    let range = store.range(Bound::Included(&from), Bound::Unbounded);
    let mut range = range.unwrap();
    let mut next = || {
        Some(u32::from_be_bytes(
            range.next().unwrap()?.0.try_into().ok()?,
        ))
    };
    (0..10).map_while(|_| next()).collect()
}

/// Repeats a scan until compaction leaves a single sorted run, up to `limit` times. Returns the number of scans after
/// which several runs still remained.
fn scans_until_merged(store: &Store, limit: u64) -> u64 {
    let scans = (0..limit).take_while(|_| {
        assert_eq!(scan(store, 100), Vec::from_iter(100..110));
        store.settle().unwrap();
        store.stats().runs() > 1
    });
    scans.count() as u64
}

#[test]
fn scans_trigger_compaction_exactly_when_their_seek_cost_reaches_the_threshold() {
    let store = three_runs(&MemoryDisk::new(), options());
    // Each scan is charged for seeking in two extra runs. The first scan misses the cache, so it counts as 16 scans.
    let price = store.stats().table_bytes().div_ceil(2 * SEEK_BYTES);
    assert_eq!(scans_until_merged(&store, 10_000), price - 16);
    assert_eq!(store.stats().compactions, 1);
}

#[test]
fn uncached_scans_trigger_compaction_sooner() {
    let uncached = Options {
        cache_bytes: 0,
        ..options()
    };
    let store = three_runs(&MemoryDisk::new(), uncached);
    let price = store.stats().table_bytes().div_ceil(2 * 16 * SEEK_BYTES);
    assert_eq!(scans_until_merged(&store, 10_000), price - 1);
}

#[test]
fn excess_seek_cost_does_not_carry_over_to_the_next_compaction() {
    let store = three_runs(&MemoryDisk::new(), options());
    (0..20_000).for_each(|_| drop(scan(&store, 100)));
    store.settle().unwrap();
    assert_eq!(store.stats().runs(), 1);
    write_three_runs(&store);
    assert_eq!(store.stats().runs(), 4);
}

#[test]
fn gets_never_trigger_compaction_and_scans_do_only_when_enabled() {
    let store = three_runs(&MemoryDisk::new(), options());
    for number in (0..KEYS).cycle().take(20_000) {
        store.get(&number.to_be_bytes()).unwrap().unwrap();
    }
    store.settle().unwrap();
    assert_eq!(store.stats().runs(), 3);
    let tiered = Options {
        compaction: Compaction::SizeTiered(SizeTieredOptions::default()),
        ..options()
    };
    for options in [tiered, Options::small()] {
        let store = three_runs(&MemoryDisk::new(), options);
        assert_eq!(scans_until_merged(&store, 2_000), 2_000);
    }
}

#[test]
fn a_scan_that_reuses_a_cached_cursor_sees_newer_writes() {
    let store = three_runs(&MemoryDisk::new(), Options::small());
    assert_eq!(scan(&store, KEYS - 1), [KEYS - 1]);
    // The cached cursor does not include the memtable, because the memtable was empty when the cursor was built.
    store.put(&KEYS.to_be_bytes(), b"new").unwrap();
    assert_eq!(scan(&store, KEYS - 1), [KEYS - 1, KEYS]);
    let before = store.snapshot().unwrap();
    let mut batch = WriteBatch::new();
    batch.delete_range(1_u32.to_be_bytes(), KEYS.to_be_bytes());
    store.write(&batch, Durability::Os).unwrap();
    assert_eq!(scan(&store, 0), [0, KEYS]);
    let mut old = store.prefix_at(&before, &5_u32.to_be_bytes()).unwrap();
    assert!(old.next().unwrap().is_some());
    assert!(old.next().unwrap().is_none());
    drop(old);
    assert_eq!(scan(&store, 0), [0, KEYS]);
}

#[test]
fn a_cached_cursor_does_not_pin_obsolete_sstables() {
    let disk = MemoryDisk::new();
    let store = three_runs(&disk, Options::small());
    let tables = || {
        store.settle().unwrap();
        let names = disk.list().unwrap();
        names.iter().filter(|name| name.ends_with(".kvt")).count()
    };
    scan(&store, 0);
    let mut held = store.prefix(b"").unwrap();
    scan(&store, 0);
    store.compact(b"", None).unwrap();
    assert_eq!(tables(), 4);
    assert!(held.next().unwrap().is_some());
    drop(held);
    assert_eq!(tables(), 1);
}
