//! Chooses the block size, compression and Bloom filter size for a new SSTable, based on the store's current state.

use std::sync::Arc;

use super::Store;
use crate::cursor::EntryCursor as _;
use crate::entry::Entry;
use crate::memtable::Memtable;
use crate::options::FilterBits;
use crate::table::filter::monkey_bits;
use crate::table::{Compression, TableOptions};

/// The store switches to smaller blocks once its SSTables exceed this multiple of the block cache size.
const CACHES_OUTGROWN: u64 = 2;
/// The store size, in bytes, below which blocks are never shrunk. A store this small fits in the OS page cache,
/// whatever the size of its block cache.
const OUTGROWN_BYTES_MIN: u64 = 64 << 20;
/// The smallest unit that is read from disk, in bytes.
const PAGE_BYTES: usize = 4 << 10;

/// Returns the options for writing a new SSTable to `level`.
pub(super) fn table_options(store: &Store, level: u8) -> TableOptions {
    let options = &store.env.options;
    TableOptions {
        block_bytes: block_size_bytes(store),
        compression: compression_at_level(store, level),
        bits_per_key: match options.filter_bits {
            FilterBits::None => 0.0,
            FilterBits::Uniform(bits) => bits,
            FilterBits::Monkey(average) => {
                // Divide the Bloom filter bits among the levels based on their current entry counts, and use the result
                // for `level`.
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

/// Returns the options for the SSTable that `memtable` is flushed to.
pub(super) fn flush_table_options(store: &Store, memtable: &Arc<Memtable>) -> TableOptions {
    TableOptions {
        compression: compression_at_level(store, level_for_flush_compression(store, memtable)),
        ..table_options(store, 0)
    }
}

/// Returns the level whose compression setting to use when flushing `memtable`.
///
/// If all of its keys sort after the existing keys, as in a sequential load, the SSTable will move to the last level
/// without being rewritten. The flush is then the only chance to compress it, so this returns the deepest level.
/// Otherwise it returns 0.
fn level_for_flush_compression(store: &Store, memtable: &Arc<Memtable>) -> u8 {
    let mut cursor = memtable.cursor();
    let first = cursor.seek_first().ok().and(cursor.entry());
    let levels = &store.views.load().levels;
    let is_behind_all = |first: Entry<'_>| levels.runs().iter().all(|run| run.end() <= first.key);
    match first.is_some_and(is_behind_all) {
        true => levels.deepest().unwrap_or(0),
        false => 0,
    }
}

/// Returns the block size for new SSTables. The size is halved when the store is much larger than its block cache,
/// because most gets then read their block from disk and pay for every page in it.
fn block_size_bytes(store: &Store) -> usize {
    let options = &store.env.options;
    let cached = (options.cache_bytes as u64).saturating_mul(CACHES_OUTGROWN);
    let is_outgrown = store.views.load().levels.bytes_total() > cached.max(OUTGROWN_BYTES_MIN);
    match is_outgrown && options.block_bytes >= 2 * PAGE_BYTES {
        true => options.block_bytes / 2,
        false => options.block_bytes,
    }
}

fn compression_at_level(store: &Store, level: u8) -> Compression {
    let options = &store.env.options;
    match level >= options.compress_from_level {
        true => options.compression,
        false => Compression::None,
    }
}
