//! Sorted tables: the files that a store's entries come to rest in.
//!
//! Entries in their order go in once, through a [`TableBuilder`]; lookups ([`TableReader::get`]) and cursors
//! ([`TableCursor`]) read them from any thread until the file is removed. A table never changes.
//!
//! ```text
//!                     filter: not here ----------------------------------------> None
//!                    /
//! key, hash, snapshot                 top of the index    partition    hot slot, block cache, or file
//!                    \                (pinned)            (pinned      |
//!                     filter: perhaps -> which partition -> which block -> search -> value
//! ```
//!
//! The file, front to back; every part is sealed under a checksum of its own (see `block/seal.rs`), and the
//! parts follow each other without a gap:
//!
//! | part | holds | in memory |
//! |---|---|---|
//! | data blocks | entries, about [`BLOCK_BYTES`] each (`block/mod.rs`) | in the block cache |
//! | partitions | for each data block a short lower bound of its keys, and where it is (`index.rs`) | pinned within [`PinBudget`], else cached |
//! | filter | [`filter::BlockedBloom`], or another's | as long as the table is open |
//! | top | the same for each partition | as long as the table is open |
//! | range deletes | range tombstones (`range_deletes.rs`) | as long as the table is open |
//! | properties | the [`TableMeta`](crate::storage::describe::TableMeta) (`properties.rs`) | as long as the table is open |
//! | footer | where the others are, format version, checksum of all before it (`footer.rs`) | checked when it is opened |
//!
//! Invariants:
//! - entries are strictly ascending by key, then newest first; versions of one key may span blocks;
//! - a byte that changed fails a checksum before anything is made of it; bytes that were forged under a true
//!   checksum give errors or other answers, never a panic or an allocation larger than the file allows;
//! - a filter never denies a key of its table; [`TableReader::verify`] checks this and all the rest.
//!
//! What the choices bought (figures: `engine/benches/README.md`):
//! - heads in one piece and entries that stand alone, instead of restarts and chained prefixes: a search
//!   inside a block is one vector count and one entry, and 26 ns a step backwards as forwards;
//! - 8 KiB blocks instead of 4: a lookup 1.15 times as fast ([`BLOCK_BYTES`]);
//! - pointers from an open table to its cached blocks instead of a lookup in the cache (`cache/hot.rs`): a
//!   lookup 1.2 times as fast, a seek 1.2 times, a scan 1.17 times;
//! - the count of users beside the block's bytes, and its first lines asked for at once: 1.1 times;
//! - a seek in stages (`SeekStage`) and entries asked for ahead: a scan of ten keys over three runs, each 1.3 times;
//! - the system told that reads are random: gets 1.2 times where most of the data is on the disk alone; and told what a
//!   long scan reads next: 1.4 times there. Mapping the files would spare a miss its copy, but a disk's error would
//!   end the process, and a page that came back from the disk would meet no checksum;
//! - sequence 0 takes no byte, others as many as they need: 116 bytes of key and value take 110 in the
//!   file where keys are near each other and sequences gone, 124 where keys and sequences are random;
//! - CRC-32 (IEEE) rather than CRC-32C: three times as fast, with the two crates at hand;
//! - lz4 in safe Rust: it compresses 1.5 times as fast as the crate's unsafe form and decompresses 0.84
//!   times as fast.

mod around;
mod block;
mod builder;
mod counters;
mod cursor;
mod fetch;
pub mod filter;
mod footer;
mod index;
mod options;
mod pins;
mod properties;
mod range_deletes;
mod reader;
mod table_cache;
#[cfg(test)]
mod tests;
mod verify;

use crate::storage::describe::FileId;

pub use builder::TableBuilder;
pub use counters::{TableCounters, TableCounts};
pub use cursor::TableCursor;
pub use fetch::FillCache;
pub use options::{BLOCK_BYTES, BLOCK_BYTES_RANGE, Compression, FilterChoice, TableOptions};
pub use pins::PinBudget;
pub use reader::{TableContext, TableReader};
pub use table_cache::{ReaderGuard, TableCache, TableHandle};

/// The name of a table's file: `000123.kvt`.
#[must_use]
pub fn table_file_name(id: FileId) -> String {
    format!("{id:06}.kvt")
}

/// The number in the name of a table's file; none for another file's name.
#[must_use]
pub fn table_file_id(name: &str) -> Option<FileId> {
    let id = name.strip_suffix(".kvt")?.parse().ok()?;
    (table_file_name(id) == name).then_some(id)
}
