//! How a new table is written: the size of its blocks, its compression and its filter, by the store as it is now.

use std::sync::Arc;

use super::Store;
use crate::storage::cursor::EntryCursor as _;
use crate::storage::entry::Entry;
use crate::storage::memtable::Memtable;
use crate::storage::options::FilterBits;
use crate::storage::table::filter::monkey_bits;
use crate::storage::table::{Compression, TableOptions};

/// A store of more than so many times its cache writes smaller blocks.
const CACHES_OUTGROWN: u64 = 2;
/// A smaller store stays in the system's cache, whatever its own; bytes.
const OUTGROWN_BYTES_MIN: u64 = 64 << 20;
/// The least that a disk reads, bytes.
const PAGE_BYTES: usize = 4 << 10;

/// How a table of `level` is written.
pub(super) fn table_options(store: &Store, level: u8) -> TableOptions {
    let options = &store.env.options;
    TableOptions {
        block_bytes: block_bytes(store),
        compression: compression_at(store, level),
        bits_per_key: match options.filter_bits {
            FilterBits::None => 0.0,
            FilterBits::Uniform(bits) => bits,
            FilterBits::Monkey(average) => {
                // The share of a table of `level`, from the levels as they are now.
                let view = store.views.load();
                let deepest = view.levels.deepest().unwrap_or(0).max(level);
                let entries: Vec<u64> = (0..=deepest)
                    .map(|level| view.levels.entries(level).max(1))
                    .collect();
                monkey_bits(&entries, average)[usize::from(level)]
            }
        },
        created_ms: store.env.now_ms(),
        filter: options.filter.clone(),
    }
}

/// How `memtable` is written.
pub(super) fn flush_options(store: &Store, memtable: &Arc<Memtable>) -> TableOptions {
    TableOptions {
        compression: compression_at(store, resting_level(store, memtable)),
        ..table_options(store, 0)
    }
}

/// The level that a flushed table is compressed for. Keys that come in order lie behind all others, and move down to the
/// last level unread: the flush is the only time that they are written. Such a fill with values of 1 KiB takes 0.69 of
/// the space for it, and is no slower.
fn resting_level(store: &Store, memtable: &Arc<Memtable>) -> u8 {
    let mut cursor = memtable.cursor();
    let first = cursor.seek_first().ok().and(cursor.entry());
    let levels = &store.views.load().levels;
    let is_behind_all = |first: Entry<'_>| levels.runs().iter().all(|run| run.end() <= first.key);
    match first.is_some_and(is_behind_all) {
        true => levels.deepest().unwrap_or(0),
        false => 0,
    }
}

/// In a store far beyond its cache most gets read their block from the file, and pay for each page of it: with
/// half the block they are 1.13 times as fast (three pairs of runs, 20 million entries in 1 GiB).
fn block_bytes(store: &Store) -> usize {
    let options = &store.env.options;
    let cached = (options.cache_bytes as u64).saturating_mul(CACHES_OUTGROWN);
    let is_outgrown = store.views.load().levels.bytes_total() > cached.max(OUTGROWN_BYTES_MIN);
    match is_outgrown && options.block_bytes >= 2 * PAGE_BYTES {
        true => options.block_bytes / 2,
        false => options.block_bytes,
    }
}

fn compression_at(store: &Store, level: u8) -> Compression {
    let options = &store.env.options;
    match level >= options.compress_from_level {
        true => options.compression,
        false => Compression::None,
    }
}
