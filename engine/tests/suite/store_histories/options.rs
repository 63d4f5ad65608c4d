//! The store configurations under which each test history runs.

use kvorum::storage::cache::CachePolicy;
use kvorum::storage::compact::{
    FifoOptions, LazyLeveledOptions, LeveledOptions, SizeTieredOptions, TimeWindowOptions,
};
use kvorum::storage::table::Compression;
use kvorum::storage::wal::Preallocation;
use kvorum::storage::{Compaction, FilterBits, Options};

/// Returns the named store configurations that never drop data because of its age or the store's size.
pub fn option_sets() -> Vec<(&'static str, Options)> {
    let leveled = |level0_runs, level_base_bytes, ratio, table_bytes| {
        Compaction::Leveled(LeveledOptions {
            level0_runs,
            level_base_bytes,
            ratio,
            table_bytes,
            ..LeveledOptions::default()
        })
    };
    let plain = Options {
        memtable_bytes: 4 << 10,
        memtables_sealed_max: 2,
        cache_bytes: 64 << 10,
        block_bytes: 256,
        compaction: leveled(2, 16 << 10, 4, 8 << 10),
        runs_slow: 6,
        runs_stop: 12,
        log_ahead: Preallocation::Nothing,
        ..Options::small()
    };
    let tiered = |merge_runs_min, runs_max, table_bytes| {
        Compaction::SizeTiered(SizeTieredOptions {
            merge_runs_min,
            runs_max,
            table_bytes,
            ..SizeTieredOptions::default()
        })
    };
    let lazy = |ratio, level_base_bytes, table_bytes| {
        Compaction::LazyLeveled(LazyLeveledOptions {
            ratio,
            level_base_bytes,
            table_bytes,
            ..LazyLeveledOptions::default()
        })
    };
    let window = |window_ms, merge_runs_min| {
        Compaction::TimeWindow(TimeWindowOptions {
            window_ms,
            merge_runs_min,
            ..TimeWindowOptions::default()
        })
    };
    let many_runs = Options {
        runs_slow: 1 << 10,
        runs_stop: 1 << 12,
        ..plain.clone()
    };
    let fifo = Compaction::Fifo(FifoOptions {
        bytes_max: u64::MAX,
        ..FifoOptions::default()
    });
    let with = |base: &Options, change: &dyn Fn(&mut Options)| {
        let mut options = base.clone();
        change(&mut options);
        options
    };
    vec![
        ("the small ones", Options::small()),
        ("tiny", plain.clone()),
        (
            "a memtable for each write",
            with(&plain, &|o| o.memtable_bytes = 1),
        ),
        (
            "a memtable of 1 KiB",
            with(&plain, &|o| {
                o.memtable_bytes = 1 << 10;
                o.memtables_sealed_max = 1;
            }),
        ),
        (
            "the log written ahead",
            with(&plain, &|o| {
                o.log_ahead = Preallocation::Zeros;
                o.memtable_bytes = 32 << 10;
            }),
        ),
        (
            "no cache, one table open, no pins",
            with(&plain, &|o| {
                o.cache_bytes = 0;
                o.tables_open_max = 1;
                o.index_pin_bytes_max = 0;
            }),
        ),
        (
            "a tiny cache, lru",
            with(&plain, &|o| {
                o.cache_bytes = 2 << 10;
                o.cache_policy = CachePolicy::Lru;
                o.index_pin_bytes_max = 0;
            }),
        ),
        (
            "a small cache, clock",
            with(&plain, &|o| {
                o.cache_bytes = 16 << 10;
                o.cache_policy = CachePolicy::Clock;
                o.tables_open_max = 2;
            }),
        ),
        ("a large cache", with(&plain, &|o| o.cache_bytes = 32 << 20)),
        (
            "each scan pays for a merge",
            with(&plain, &|o| {
                o.seek_merge_bytes = 1 << 20;
                o.compaction = leveled(4, 8 << 10, 2, 2 << 10);
            }),
        ),
        (
            "blocks of 4 KiB",
            with(&plain, &|o| {
                o.block_bytes = 4 << 10;
                o.memtable_bytes = 16 << 10;
            }),
        ),
        (
            "blocks of 64 KiB",
            with(&plain, &|o| {
                o.block_bytes = 64 << 10;
                o.memtable_bytes = 16 << 10;
            }),
        ),
        (
            "compressed from the top",
            with(&plain, &|o| o.compress_from_level = 0),
        ),
        (
            "never compressed",
            with(&plain, &|o| o.compression = Compression::None),
        ),
        (
            "no filters",
            with(&plain, &|o| o.filter_bits = FilterBits::None),
        ),
        (
            "one bit of filter",
            with(&plain, &|o| o.filter_bits = FilterBits::Uniform(1.0)),
        ),
        (
            "monkey",
            with(&plain, &|o| o.filter_bits = FilterBits::Monkey(8.0)),
        ),
        (
            "leveled, tables of 1 KiB",
            with(&plain, &|o| o.compaction = leveled(2, 4 << 10, 2, 1 << 10)),
        ),
        (
            "leveled, eager brake",
            with(&plain, &|o| {
                o.runs_slow = 2;
                o.runs_stop = 2;
            }),
        ),
        (
            "leveled, large",
            with(&plain, &|o| {
                o.compaction = Compaction::Leveled(LeveledOptions::default());
                o.runs_slow = 20;
                o.runs_stop = 40;
            }),
        ),
        (
            "tiered",
            with(&plain, &|o| {
                o.compaction = tiered(2, 8, 2 << 10);
                o.runs_stop = 32;
            }),
        ),
        (
            "tiered, four at a time",
            with(&plain, &|o| {
                o.compaction = tiered(4, 12, 64 << 10);
                o.runs_slow = 12;
                o.runs_stop = 40;
            }),
        ),
        (
            "lazy",
            with(&plain, &|o| {
                o.compaction = lazy(2, 8 << 10, 2 << 10);
                o.runs_stop = 32;
            }),
        ),
        (
            "lazy, four a level",
            with(&plain, &|o| {
                o.compaction = lazy(4, 64 << 10, 16 << 10);
                o.runs_stop = 32;
            }),
        ),
        (
            "windows of 50 ms",
            with(&many_runs, &|o| o.compaction = window(50, 2)),
        ),
        (
            "one window",
            with(&many_runs, &|o| {
                o.compaction = window(1 << 40, 3);
                o.memtable_bytes = 1 << 10;
            }),
        ),
        (
            "first in, first out, nothing out",
            with(&many_runs, &|o| o.compaction = fifo.clone()),
        ),
    ]
}

/// Returns the named store configurations that drop old data, using FIFO or time-window compaction with a size or age
/// limit.
pub fn lossy_sets() -> Vec<(&'static str, Options)> {
    let tiny = |compaction| Options {
        memtable_bytes: 1 << 10,
        cache_bytes: 8 << 10,
        block_bytes: 256,
        runs_slow: 1 << 10,
        runs_stop: 1 << 12,
        log_ahead: Preallocation::Nothing,
        compaction,
        ..Options::small()
    };
    let fifo = |bytes_max, retention_ms| {
        Compaction::Fifo(FifoOptions {
            bytes_max,
            retention_ms,
        })
    };
    let window = |bytes_max, retention_ms| {
        Compaction::TimeWindow(TimeWindowOptions {
            window_ms: 40,
            merge_runs_min: 2,
            retention_ms,
            bytes_max,
            ..TimeWindowOptions::default()
        })
    };
    vec![
        ("fifo of 6 KiB", tiny(fifo(6 << 10, u64::MAX))),
        ("fifo of 150 ms", tiny(fifo(u64::MAX, 150))),
        ("windows of 6 KiB", tiny(window(6 << 10, u64::MAX))),
        ("windows of 150 ms", tiny(window(u64::MAX, 150))),
    ]
}
