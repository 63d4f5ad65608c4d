//! Tests that a store's memory use is bounded by its options, regardless of how much data it holds.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use kvorum::live::{self, PoolOptions};
use kvorum::storage::{Durability, Options, Store, StoreStats};
use kvorum::vfs::{Calls, FaultDisk, MemoryDisk, OsDisk};

fn value(number: u32, bytes: usize) -> Vec<u8> {
    let word = number.to_le_bytes();
    word.into_iter().cycle().take(bytes).collect()
}

fn fill(store: &Store, count: u32, value_bytes: impl Fn(u32) -> usize) {
    for number in 0..count {
        let (key, value) = (number.to_be_bytes(), value(number, value_bytes(number)));
        store.put_with(&key, &value, Durability::Os).unwrap();
    }
}

/// Writes `count` values of 1 KiB, drops the store without closing it, and reopens it with `threads` background
/// threads. Returns the resulting numbers of memtable entries and flushes.
fn reopened(folder: &Path, count: u32, threads: usize) -> (u64, u64) {
    let disk = Arc::new(OsDisk::open(folder).unwrap());
    fill(
        &Store::open(disk, Options::default()).unwrap(),
        count,
        |_| 1024,
    );
    let pool = PoolOptions {
        threads,
        ..PoolOptions::default()
    };
    let store = live::open_with(folder, Options::default(), pool).unwrap();
    for number in 0..count {
        let found = store.get(&number.to_be_bytes()).unwrap().unwrap();
        assert_eq!(found, value(number, 1024));
    }
    // Wait for the background pool to flush, since this thread runs no background steps. The time limit only prevents a
    // failing test from hanging.
    let is_flushing = |stats: StoreStats| count > 1_000 && stats.flushes == 0;
    let waits = (0..threads * 30_000).take_while(|_| is_flushing(store.stats()));
    waits.for_each(|_| std::thread::sleep(Duration::from_millis(1)));
    (store.stats().memtable_entries, store.stats().flushes)
}

#[test]
fn opening_a_store_flushes_a_long_wal_to_an_sstable_but_not_a_short_one() {
    for threads in [0, 1, 2] {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(
            reopened(&folder.path().join("long"), 5_000, threads),
            (0, 1)
        );
        assert_eq!(
            reopened(&folder.path().join("short"), 100, threads),
            (100, 0)
        );
    }
}

#[test]
fn the_read_cost_of_open_and_first_get_does_not_grow_with_store_size() {
    let cost = |count| {
        let memory = MemoryDisk::new();
        let store = Store::open(Arc::new(memory.clone()), Options::small()).unwrap();
        fill(&store, count, |_| 100);
        store.flush().unwrap();
        store.settle().unwrap();
        store.close().unwrap();
        drop(store);
        let disk = FaultDisk::over_memory(&memory);
        let store = Store::open(Arc::new(disk.clone()), Options::small()).unwrap();
        store.get(&[0; 4]).unwrap().unwrap();
        let reads = disk.calls(Calls::All) - disk.calls(Calls::Changing);
        (reads, store.stats().pinned_bytes)
    };
    assert_eq!(cost(100_000), cost(10_000));
}

#[test]
fn reads_are_correct_while_the_cache_evicts_blocks_of_mixed_sizes() {
    const CACHE_BYTES: usize = 16 << 20;
    const COUNT: u32 = 10_000;
    let value_bytes = |number: u32| (number as usize * 37) % 10_000;
    for compress_from_level in [0, 9] {
        let options = Options {
            cache_bytes: CACHE_BYTES,
            compress_from_level,
            ..Options::default()
        };
        let store = Store::open(Arc::new(MemoryDisk::new()), options).unwrap();
        fill(&store, COUNT, value_bytes);
        store.flush().unwrap();
        let get = |number: u32| (number, store.get(&number.to_be_bytes()).unwrap().unwrap());
        // Hold on to some values. They must stay unchanged even after their blocks are evicted from the cache.
        let kept: Vec<_> = (0..COUNT).step_by(100).map(get).collect();
        let mut range = store.prefix(b"").unwrap();
        let (_, first) = range.prev().unwrap().unwrap();
        let read = |step: u32| {
            for (number, found) in (0..COUNT).map(|at| get(at * step % COUNT)) {
                assert_eq!(found, value(number, value_bytes(number)));
            }
        };
        std::thread::scope(|scope| {
            scope.spawn(|| read(7));
            read(4_999);
        });
        assert_eq!(first, value(COUNT - 1, value_bytes(COUNT - 1)));
        for (number, found) in kept {
            assert_eq!(found, value(number, value_bytes(number)));
        }
        let cache = store.stats().cache;
        assert!(cache.evictions > 5_000, "{cache:?}");
        assert!(cache.bytes <= CACHE_BYTES as u64, "{cache:?}");
    }
}
