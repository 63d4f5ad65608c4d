//! Tests the effects of flushes and compactions on files, open SSTables and block sizes.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use kvorum::live::{Pool, PoolOptions};
use kvorum::storage::compact::LeveledOptions;
use kvorum::storage::merge::{CompactionFilter, Decision};
use kvorum::storage::{Compaction, Durability, Options, Store, wal};
use kvorum::vfs::MemoryDisk;

const VALUE_BYTES: usize = 1_000;

fn open(options: Options) -> (Store, MemoryDisk) {
    let disk = MemoryDisk::new();
    (Store::open(Arc::new(disk.clone()), options).unwrap(), disk)
}

/// Returns small store options with compression disabled.
fn plain() -> Options {
    Options {
        compress_from_level: u8::MAX,
        ..Options::small()
    }
}

/// Returns the numbers `0..count` in a scrambled order.
fn shuffled(count: u32) -> impl Iterator<Item = u32> {
    (0..count).map(move |at| at * 7_919 % count)
}

/// Writes one key per number, finishing all pending flushes and compactions after each write.
fn fill(store: &Store, numbers: impl Iterator<Item = u32>, durability: Durability) {
    for number in numbers {
        let key = number.to_be_bytes();
        store.put_with(&key, &[7; VALUE_BYTES], durability).unwrap();
        store.settle().unwrap();
    }
}

/// Polls until another thread makes `holds` true. The one-minute limit only prevents a failing test from hanging.
fn eventually(holds: impl Fn() -> bool) {
    let waits = (0..60_000).take_while(|_| !holds());
    let slept = waits.map(|_| std::thread::sleep(Duration::from_millis(1)));
    assert!(slept.count() < 60_000);
}

fn table_bytes(store: &Store) -> u64 {
    store.stats().levels.iter().map(|level| level.bytes).sum()
}

#[test]
fn a_wal_that_is_never_synced_deletes_flushed_segments() {
    let (store, disk) = open(plain());
    fill(&store, shuffled(3_000), Durability::Os);
    assert!(store.stats().flushes > 10);
    assert_eq!(wal::spares(&disk).unwrap(), [""; 0]);
    // If the store still held a deleted WAL segment open, this call would fsync it too, and the count would exceed 1.
    store.sync().unwrap();
    assert_eq!(store.stats().log_syncs, 1);
}

#[test]
fn a_synced_wal_recycles_its_segments() {
    let (store, disk) = open(plain());
    fill(&store, shuffled(1_000), Durability::Fsync);
    assert_eq!(wal::spares(&disk).unwrap().len(), 1);
}

#[test]
fn deleting_most_keys_reclaims_space_and_deleting_few_does_not() {
    let left_after = |deleted: usize| {
        let (store, _) = open(plain());
        fill(&store, shuffled(900), Durability::Os);
        store.compact(b"", None).unwrap();
        let before = table_bytes(&store);
        for number in shuffled(900).take(deleted) {
            store.delete(&number.to_be_bytes()).unwrap();
        }
        store.flush().unwrap();
        store.settle().unwrap();
        table_bytes(&store) * 100 / before
    };
    assert_eq!([900, 600, 300].map(left_after), [0, 33, 100]);
}

#[test]
fn sequential_keys_are_compressed_and_never_rewritten_by_compaction() {
    let (store, _) = open(Options::small());
    fill(&store, 0..20_000, Durability::Os);
    assert_eq!(store.stats().compaction_write_bytes, 0);
    // The limit allows for the first megabyte, which went to level 1 and is not compressed.
    assert!(table_bytes(&store) < 3 << 20, "{}", table_bytes(&store));
}

#[test]
fn compaction_leaves_no_sstable_pinned_between_steps() {
    let (store, _) = open(plain());
    fill(&store, shuffled(3_000), Durability::Os);
    let mut steps = 0;
    let look = |_| {
        steps += 1;
        assert_eq!(store.stats().pinned_bytes, 0);
        true
    };
    store.compact_stepwise(b"", None, 64 << 10, look).unwrap();
    assert!(steps > 10);
}

#[test]
fn a_large_new_sstable_is_opened_eagerly_only_if_the_store_serves_gets() {
    let (store, _) = open(Options::default());
    let pinned_by_flush = || {
        let before = store.stats().pinned_bytes;
        fill(&store, shuffled(2_000), Durability::Os);
        store.flush().unwrap();
        store.stats().pinned_bytes - before
    };
    assert_eq!(pinned_by_flush(), 0);
    store.get(&[0; 4]).unwrap().unwrap();
    assert!(pinned_by_flush() > 0);
}

#[test]
fn a_large_store_over_twice_its_cache_size_reads_half_the_bytes_per_get() {
    let kibibytes_read = |(mebibytes, cache_mebibytes): (u32, usize)| {
        let (store, _) = open(Options {
            cache_bytes: cache_mebibytes << 20,
            memtable_bytes: 4 << 20,
            index_pin_bytes_max: 4 << 20,
            ..plain()
        });
        let last = mebibytes << 10;
        fill(&store, 0..=last, Durability::Os);
        store.flush().unwrap();
        // Read a key that is not in the last block, because that block is shorter than the rest.
        store.get(&(last - 20).to_be_bytes()).unwrap().unwrap();
        store.stats().reads.block_bytes_read.div_ceil(1 << 10)
    };
    assert_eq!([(70, 32), (70, 40), (8, 1)].map(kibibytes_read), [4, 8, 8]);
}

#[test]
fn memtables_are_flushed_while_compaction_is_rate_limited() {
    let compaction = Compaction::Leveled(LeveledOptions::default());
    let store = Arc::new(
        open(Options {
            compaction,
            ..plain()
        })
        .0,
    );
    let options = PoolOptions {
        threads: 2,
        bytes_per_second_max: Some(1),
    };
    let _pool = Pool::start(&store, options).unwrap();
    for number in shuffled(2_000) {
        let key = number.to_be_bytes();
        store.put(&key, &[7; VALUE_BYTES]).unwrap();
        eventually(|| store.stats().memtables_sealed == 0);
    }
    assert!(store.stats().flushes > 5);
}

/// A compaction filter that blocks the flushing thread while the test holds the `open` lock.
#[derive(Debug, Default)]
struct Gate {
    open: Mutex<()>,
    reached: Mutex<bool>,
}

impl CompactionFilter for Gate {
    fn filter(&self, _: u8, _: &[u8], _: &[u8]) -> Decision {
        *self.reached.lock().unwrap() = true;
        drop(self.open.lock());
        Decision::Keep
    }
}

#[test]
fn a_writer_waits_for_a_slow_flush_before_the_second_memtable_is_full() {
    let gate = Arc::new(Gate::default());
    let (store, _) = open(Options {
        compaction_filter: Some(gate.clone()),
        ..plain()
    });
    let put = |number: u32| store.put(&number.to_be_bytes(), &[7; VALUE_BYTES]).unwrap();
    let percent = || store.stats().memtable_bytes * 100 / plain().memtable_bytes as u64;
    (0..300).for_each(|number| _ = put(number));
    assert_eq!(store.stats().memtables_sealed, 1);
    std::thread::scope(|scope| {
        let closed = gate.open.lock().unwrap();
        scope.spawn(|| store.settle().unwrap());
        eventually(|| *gate.reached.lock().unwrap());
        scope.spawn(|| (300..700).for_each(|number| _ = put(number)));
        eventually(|| percent() >= 175);
        // Give the writer time to overshoot the limit if the write stall is broken.
        std::thread::sleep(Duration::from_millis(100));
        assert!(percent() < 180, "{}%", percent());
        drop(closed);
    });
    assert_eq!(store.stats().writes, 700);
}

#[test]
fn a_writer_that_makes_room_first_never_stalls_or_starts_a_wal_segment() {
    let (store, disk) = open(plain());
    let (files, mut rooms) = (|| kvorum::vfs::Vfs::list(&disk).unwrap(), 0);
    for number in shuffled(6_000) {
        if store.needs_room() {
            store.make_room().unwrap();
            assert!(!store.needs_room());
            rooms += 1;
        }
        let before = files();
        store
            .put_with(&number.to_be_bytes(), &[7; VALUE_BYTES], Durability::Os)
            .unwrap();
        assert_eq!(files(), before);
    }
    let stats = store.stats();
    assert!(rooms > 20 && stats.compactions > 0, "{rooms} {stats:?}");
    assert_eq!((stats.stalls_slow, stats.stalls_stop), (0, 0));
}
