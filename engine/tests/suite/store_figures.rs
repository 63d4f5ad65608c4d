//! Produces the figures for lesson 5 from the counters of real stores: the searches that Bloom filters save, the write
//! and space amplification of each compaction strategy, the effect of a crash during compaction, and memory use.
//!
//! To see the figures, run `cargo test --release -p kvorum --test suite store_figures -- --nocapture`.

use std::sync::Arc;

use kvorum::base::rng::Rng;
use kvorum::storage::compact::{
    FifoOptions, LazyLeveledOptions, LeveledOptions, SizeTieredOptions,
};
use kvorum::storage::table::filter::expected_false_positive_rate;
use kvorum::storage::table::{Compression, TableCounts};
use kvorum::storage::{
    Compaction, Durability, FilterBits, Options, Step, Store, StoreStats, WriteBatch,
};
use kvorum::vfs::{FaultDisk, MemoryDisk, Vfs};

const KEY_BYTES: u64 = 16;
const VALUE_BYTES: u64 = 100;
const ENTRY_BYTES: u64 = KEY_BYTES + VALUE_BYTES;
/// The number of keys to load, which matches the lesson.
const ENTRIES: u64 = 200_000;
/// The number of reads of nonexistent keys, which matches the lesson.
const ABSENT: u64 = 10_000;

/// Returns a key that sorts by `number`. Stored keys use even numbers, so odd numbers give missing keys that fall
/// between them.
fn key(number: u64) -> [u8; KEY_BYTES as usize] {
    let mut key = [b'0'; KEY_BYTES as usize];
    key[..8].copy_from_slice(&number.to_be_bytes());
    key
}

fn stored(entry: u64) -> [u8; KEY_BYTES as usize] {
    key(2 * entry + 2)
}

/// Returns a pseudorandom value that is determined by the entry number and the version.
fn value(entry: u64, version: u64) -> [u8; VALUE_BYTES as usize] {
    let mut rng = Rng::from_seed(entry ^ (version << 40));
    core::array::from_fn(|_| rng.next_u64() as u8)
}

fn put(store: &Store, entry: u64, version: u64) {
    let (key, value) = (stored(entry), value(entry, version));
    store.put_with(&key, &value, Durability::Memory).unwrap();
}

/// Returns the numbers `0..count` in random order.
fn shuffled(count: u64, rng: &mut Rng) -> Vec<u64> {
    let mut numbers: Vec<u64> = (0..count).collect();
    for at in (1..numbers.len()).rev() {
        numbers.swap(at, rng.below(at as u64 + 1) as usize);
    }
    numbers
}

/// Builds a store with exactly `runs` overlapping sorted runs. It uses FIFO compaction with no size limit, so the runs
/// are never compacted.
fn store_of_runs(runs: u64, filter_bits: FilterBits) -> Store {
    let options = Options {
        compaction: Compaction::Fifo(FifoOptions {
            bytes_max: u64::MAX,
            ..FifoOptions::default()
        }),
        filter_bits,
        ..Options::default()
    };
    let store = Store::open(Arc::new(MemoryDisk::new()), options).unwrap();
    for run in 0..runs {
        for entry in (run..ENTRIES).step_by(runs as usize) {
            put(&store, entry, 0);
        }
        store.flush().unwrap();
    }
    assert_eq!(store.stats().runs(), runs);
    store
}

/// Reads [`ABSENT`] nonexistent keys and returns the store's SSTable read counters.
fn read_absent(store: &Store) -> TableCounts {
    let mut rng = Rng::from_seed(5);
    for _ in 0..ABSENT {
        // Pick a key inside the key range of every sorted run, so that no run can be skipped by its bounds.
        let between = 2 * (100 + rng.below(ENTRIES - 200)) + 1;
        assert_eq!(store.get(&key(between)).unwrap(), None);
    }
    store.stats().reads
}

#[test]
fn bloom_filters_skip_99_percent_of_sstable_searches_for_absent_keys() {
    let bits = 10.0;
    let rate = expected_false_positive_rate(bits);
    let classic = (1.0 - (-7.0 / bits).exp()).powi(7);
    println!("{ABSENT} absent keys among {ENTRIES}; {bits} bits a key");
    println!("runs  without filters  with filters  expected  plain Bloom filter");
    for runs in [1, 3, 8] {
        let asked = ABSENT * runs;
        let bare = read_absent(&store_of_runs(runs, FilterBits::None));
        assert_eq!(
            bare.searches, asked,
            "without filters every run is searched"
        );
        assert_eq!(bare.filter_checks, 0);

        let store = store_of_runs(runs, FilterBits::Uniform(bits));
        let counts = read_absent(&store);
        let expected = asked as f64 * rate;
        println!(
            "{runs:<4}  {asked:<15}  {:<12}  {expected:<8.0}  {:.0}",
            counts.searches,
            asked as f64 * classic
        );
        assert_eq!(counts.filter_checks, asked, "every run's filter is asked");
        assert_eq!(
            counts.searches, counts.filter_false_positives,
            "only a filter that errs lets a run be searched"
        );
        // Allow four standard deviations, treating each filter check as an independent trial.
        let tolerance = 4.0 * (expected * (1.0 - rate)).sqrt();
        let difference = counts.searches as f64 - expected;
        assert!(difference.abs() < tolerance, "{difference} of {expected}");
        assert!(
            (store.stats().filter_false_positive_rate() - counts.searches as f64 / asked as f64)
                .abs()
                < 1e-9
        );
    }
    assert!((0.0080..0.0084).contains(&classic), "{classic}");
    assert!((0.0090..0.0105).contains(&rate), "{rate}");
}

#[test]
fn a_present_key_costs_one_search_plus_false_positives_in_newer_runs() {
    let store = store_of_runs(8, FilterBits::Uniform(10.0));
    let mut rng = Rng::from_seed(6);
    for _ in 0..ABSENT {
        let entry = rng.below(ENTRIES);
        let found = store.get(&stored(entry)).unwrap();
        assert_eq!(found.as_deref(), Some(&value(entry, 0)[..]));
    }
    let counts = store.stats().reads;
    let searches = counts.searches as f64 / ABSENT as f64;
    // On average, half of the other seven runs are newer than the run that holds the key, and each can give a false
    // positive.
    let expected = 1.0 + 3.5 * expected_false_positive_rate(10.0);
    println!("{searches:.4} searches a read over 8 runs, expected {expected:.4}");
    assert!((searches - expected).abs() < 0.01);
}

/// The memtable size used with every compaction strategy. Compression is off in these tests, so byte counts are
/// comparable.
const MEMTABLE_BYTES: usize = 256 << 10;
/// The size ratio between adjacent levels in leveled compaction. This is the default value.
const LEVEL_RATIO: u64 = 10;
/// The number of sorted runs that size-tiered and lazy leveled compaction merge at a time. This is the default value.
const RUNS: u64 = 4;

fn options(compaction: Compaction) -> Options {
    Options {
        memtable_bytes: MEMTABLE_BYTES,
        compression: Compression::None,
        compaction,
        ..Options::default()
    }
}

fn leveled() -> Compaction {
    Compaction::Leveled(LeveledOptions {
        level_base_bytes: 4 * MEMTABLE_BYTES as u64,
        ratio: LEVEL_RATIO,
        table_bytes: MEMTABLE_BYTES as u64,
        ..LeveledOptions::default()
    })
}

fn lazy() -> Compaction {
    Compaction::LazyLeveled(LazyLeveledOptions {
        ratio: RUNS as usize,
        level_base_bytes: RUNS * RUNS * MEMTABLE_BYTES as u64,
        table_bytes: MEMTABLE_BYTES as u64,
        ..LazyLeveledOptions::default()
    })
}

fn tiered() -> Compaction {
    Compaction::SizeTiered(SizeTieredOptions {
        merge_runs_min: RUNS as usize,
        table_bytes: MEMTABLE_BYTES as u64,
        ..SizeTieredOptions::default()
    })
}

/// The measured cost of writing every entry twice under one compaction strategy.
struct Cost {
    stats: StoreStats,
    /// The measured space amplification (key and value bytes in SSTables per live byte), averaged over the second pass.
    space: f64,
    /// The store's own estimate of its space amplification, averaged over the second pass.
    space_estimated: f64,
    /// The number of sorted runs on disk, averaged over the second pass.
    runs: f64,
}

/// Writes every entry twice in random order, never letting compaction fall behind, and returns the measured cost.
fn write_twice(compaction: Compaction) -> Cost {
    const PUTS_BETWEEN: usize = 500;
    const LIVE_BYTES: f64 = (ENTRIES * ENTRY_BYTES) as f64;
    let store = Store::open(Arc::new(MemoryDisk::new()), options(compaction)).unwrap();
    let mut rng = Rng::from_seed(8);
    let (mut space, mut space_estimated, mut runs, mut samples) = (0.0, 0.0, 0.0, 0.0);
    for version in 0..2 {
        let order = shuffled(ENTRIES, &mut rng);
        for (round, entries) in order.chunks(PUTS_BETWEEN).enumerate() {
            for entry in entries {
                put(&store, *entry, version);
            }
            store.settle().unwrap();
            if version == 1 && round % 10 == 0 {
                let stats = store.stats();
                let raw: u64 = stats.levels.iter().map(|level| level.raw_bytes).sum();
                space += raw as f64 / LIVE_BYTES;
                space_estimated += stats.space_amplification();
                runs += stats.runs() as f64;
                samples += 1.0;
            }
        }
    }
    for entry in (0..ENTRIES).step_by(97) {
        let found = store.get(&stored(entry)).unwrap();
        assert_eq!(found.as_deref(), Some(&value(entry, 1)[..]));
    }
    Cost {
        stats: store.stats(),
        space: space / samples,
        space_estimated: space_estimated / samples,
        runs: runs / samples,
    }
}

#[test]
fn each_compaction_strategy_has_its_predicted_write_and_space_amplification() {
    let ways = [
        ("leveled", leveled()),
        ("lazy", lazy()),
        ("tiered", tiered()),
    ];
    println!("{ENTRIES} entries written twice in random order");
    println!("way      flushes  merges  levels  written  with log  space  estimated  runs");
    let [leveled, lazy, tiered] = ways.map(|(name, way)| {
        let cost = write_twice(way);
        println!(
            "{name:<7}  {:<7}  {:<6}  {:<6}  {:<7.2}  {:<8.2}  {:<5.2}  {:<9.2}  {:.1}",
            cost.stats.flushes,
            cost.stats.compactions,
            cost.stats.levels.len(),
            cost.stats.table_write_amplification(),
            cost.stats.write_amplification(),
            cost.space,
            cost.space_estimated,
            cost.runs,
        );
        assert_eq!(cost.stats.stalls_stop, 0, "compaction kept up");
        assert!(cost.space_estimated >= cost.space, "{name}: from above");
        cost
    });
    let writes = |cost: &Cost| cost.stats.table_write_amplification();
    let deepest = |cost: &Cost| cost.stats.levels.len() as f64 - 1.0;
    // Lower write amplification comes at the cost of more sorted runs to search and more disk space.
    assert!(writes(&tiered) < writes(&lazy) && writes(&lazy) < writes(&leveled));
    assert!(leveled.runs < lazy.runs && lazy.runs < tiered.runs);
    assert!(leveled.space < lazy.space && lazy.space < tiered.space);
    // These write amplification ranges apply to this data size (273 flushes), at which many levels are far from full.
    assert!((8.0..12.0).contains(&writes(&leveled)));
    assert!((5.0..7.0).contains(&writes(&lazy)));
    assert!((3.5..5.0).contains(&writes(&tiered)));
    // Allow 5% for SSTable overhead: the Bloom filter, the index and length fields.
    let framing = 1.05;
    let (level_ratio, merged) = (LEVEL_RATIO as f64, RUNS as f64);
    // Size-tiered: each byte is flushed once, then rewritten each time its run grows by a factor of `RUNS`.
    let growths = (tiered.stats.flushes as f64).log(merged).ceil();
    assert!(writes(&tiered) < framing * (1.0 + growths));
    assert!(writes(&tiered) > growths - 1.0);
    // Lazy leveled: each byte is flushed once, written once per upper level, and written at most `ratio + 1` times in
    // the last level.
    assert!(writes(&lazy) < framing * (1.0 + deepest(&lazy) - 1.0 + merged + 1.0));
    // Leveled: each byte is flushed once, then written at most `ratio + 1` times per level.
    assert!(writes(&leveled) < framing * (1.0 + deepest(&leveled) * (level_ratio + 1.0)));
    // The level sizes form a geometric series, which bounds space amplification. Level 0 adds up to four memtables on
    // top.
    let series = |ratio: f64| 1.0 + 1.0 / (ratio - 1.0);
    let level0 = 4.0 * MEMTABLE_BYTES as f64 / (ENTRIES * ENTRY_BYTES) as f64;
    assert!(leveled.space < series(level_ratio) + level0);
    assert!(lazy.space < series(merged) + level0);
    // Size-tiered compaction can accumulate up to `RUNS` runs of the largest size before it compacts them.
    assert!(tiered.space < merged);
}

/// Returns the names of the SSTable files on the disk.
fn table_files(disk: &MemoryDisk) -> Vec<String> {
    let mut names = disk.list().unwrap();
    names.retain(|name| name.ends_with(".kvt"));
    names
}

#[test]
fn a_crash_during_compaction_loses_no_key() {
    const KEYS: u64 = 20_000;
    const PUTS: u64 = 4_000;
    const KILLS: u64 = 20;
    const STEP_BYTES: u64 = 16 << 10;
    let disk = MemoryDisk::new();
    let open = || Store::open(Arc::new(disk.clone()), options(leveled())).unwrap();
    let tables =
        |store: &Store| -> u64 { store.stats().levels.iter().map(|level| level.tables).sum() };
    let mut rng = Rng::from_seed(9);
    let mut versions = vec![0; KEYS as usize];
    let mut store = open();
    for entry in 0..KEYS {
        put(&store, entry, 0);
    }
    let (mut lost, mut in_the_middle) = (0, 0);
    for kill in 1..=KILLS {
        for _ in 0..PUTS {
            let entry = rng.below(KEYS);
            put(&store, entry, kill);
            versions[entry as usize] = kill;
        }
        store.flush().unwrap();
        for _ in 0..rng.between(1, 100) {
            if store.step(STEP_BYTES).unwrap() == Step::Idle {
                break;
            }
        }
        // A compaction is in progress if the disk has SSTable files that are not yet part of any level.
        in_the_middle += u64::from(table_files(&disk).len() as u64 > tables(&store));
        disk.crash(&mut rng);
        drop(store);
        store = open();
        for (entry, version) in (0..).zip(&versions) {
            let found = store.get(&stored(entry)).unwrap();
            lost += u64::from(found.as_deref() != Some(&value(entry, *version)[..]));
        }
        let left = table_files(&disk).len() as u64;
        assert_eq!(left, tables(&store), "half-written tables are removed");
    }
    println!("{KILLS} kills, {in_the_middle} in the middle of a merge: {lost} of {KEYS} keys lost");
    assert_eq!(lost, 0);
    assert!(in_the_middle >= KILLS / 2);
}

#[test]
fn a_store_with_a_million_small_entries_uses_little_memory() {
    const MANY: u64 = 1_000_000;
    const BATCH: u64 = 1_000;
    let limit = 64 << 20;
    let disk = MemoryDisk::new();
    let open = || {
        let options = Options {
            memtable_bytes: 16 << 20,
            cache_bytes: 8 << 20,
            ..Options::default()
        };
        Store::open(Arc::new(disk.clone()), options).unwrap()
    };
    let store = open();
    for first in (0..MANY).step_by(BATCH as usize) {
        let mut batch = WriteBatch::new();
        for entry in first..first + BATCH {
            // Step through the keys with a prime stride, so that every flush covers the whole key range.
            let number = entry * 7_919 % MANY;
            batch.put(stored(number), number.to_be_bytes());
        }
        store.write(&batch, Durability::Memory).unwrap();
        store.settle().unwrap();
    }
    store.flush().unwrap();
    store.settle().unwrap();
    store.close().unwrap();
    drop(store);
    let store = open();
    for entry in (0..MANY).step_by(1_000) {
        let found = store.get(&stored(entry)).unwrap();
        assert_eq!(found.as_deref(), Some(&entry.to_be_bytes()[..]));
    }
    let stats = store.stats();
    let entries: u64 = stats.levels.iter().map(|level| level.entries).sum();
    println!(
        "{entries} entries in {} bytes of tables: filters and indexes {} ({:.1} bits an entry), cache {}",
        stats.table_bytes(),
        stats.pinned_bytes,
        stats.pinned_bytes as f64 * 8.0 / entries as f64,
        stats.cache.bytes,
    );
    assert!(entries >= MANY);
    assert!(stats.pinned_bytes >= entries * 10 / 8, "filters alone");
    assert!(stats.pinned_bytes < limit / 16);
    assert!(stats.cache.bytes <= 8 << 20);
}

#[test]
fn write_statistics_match_the_bytes_written_to_disk() {
    const PUTS: u64 = 100_000;
    let memory = MemoryDisk::new();
    let disk = FaultDisk::over_memory(&memory);
    let store = Store::open(Arc::new(disk.clone()), options(leveled())).unwrap();
    let mut rng = Rng::from_seed(10);
    for _ in 0..PUTS {
        let (key, value) = (stored(rng.below(ENTRIES)), value(1, 0));
        store.put_with(&key, &value, Durability::Os).unwrap();
        store.step(1 << 20).unwrap();
    }
    store.flush().unwrap();
    store.settle().unwrap();
    let stats = store.stats();
    let counted = stats.log_bytes + stats.flush_bytes + stats.compaction_write_bytes;
    let written = disk.bytes_written();
    println!(
        "log {}, flushes {}, merges {}: {counted} bytes counted, {written} written, {:.2}% besides",
        stats.log_bytes,
        stats.flush_bytes,
        stats.compaction_write_bytes,
        (written as f64 / counted as f64 - 1.0) * 100.0
    );
    assert_eq!(stats.writes, PUTS);
    assert_eq!(stats.user_bytes, PUTS * ENTRY_BYTES);
    assert_eq!(stats.last_sequence, PUTS);
    assert!(
        stats.log_bytes > stats.user_bytes,
        "each write is in the log"
    );
    assert!(
        stats.log_bytes < stats.user_bytes * 4 / 3,
        "and little else"
    );
    // The counters omit the manifest and the start and end markers of WAL segments, so allow 2% extra.
    assert!((counted..counted + counted / 50).contains(&written));
    let table_bytes: u64 = table_files(&memory)
        .iter()
        .map(|name| memory.open(name).unwrap().len().unwrap())
        .sum();
    assert_eq!(stats.table_bytes(), table_bytes, "no table is forgotten");
    let amplified = counted as f64 / stats.user_bytes as f64;
    assert!((stats.write_amplification() - amplified).abs() < 1e-9);
}
