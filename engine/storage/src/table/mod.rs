//! SSTables: the immutable, sorted files that hold a store's entries on disk.
//!
//! A [`TableBuilder`] writes an SSTable once, from sorted entries. Any thread can then read it with point lookups
//! ([`TableReader::get`]) or cursors ([`TableCursor`]) until the file is deleted.
//!
//! ```text
//!                     filter: absent ------------------------------------------------> None
//!                    /
//! key, hash, snapshot                  top-level index    partition     hot slot, block cache or file
//!                    \                 (pinned)           (pinned)      |
//!                     filter: maybe -> find partition --> find block -> search block -> value
//! ```
//!
//! The file consists of these parts, in order and without gaps. Each has its own checksum.
//! `block/seal.rs` compresses and decompresses blocks, and writes and verifies their checksums.
//!
//! | Part | Contents | Kept in memory |
//! |---|---|---|
//! | Data blocks | Entries, about [`BLOCK_BYTES`] per block (`block/mod.rs`) | In the block cache |
//! | Index partitions | A short lower bound and the location of each data block (`index.rs`) | Pinned if the [`PinBudget`] allows, otherwise cached |
//! | Filter | A [`filter::BlockedBloom`] or a custom filter | While the SSTable is open |
//! | Top-level index | A lower bound and the location of each index partition | While the SSTable is open |
//! | Range deletes | Range tombstones (`range_deletes.rs`) | While the SSTable is open |
//! | Properties | The [`TableMeta`](crate::describe::TableMeta) (`properties.rs`) | While the SSTable is open |
//! | Footer | Section locations, the format version and a checksum of the preceding bytes (`footer.rs`) | Checked on open |
//!
//! Invariants:
//! - Entries are strictly ordered by key and then newest first. The versions of one key may span blocks.
//! - A corrupted byte fails a checksum before it is interpreted. Malformed data with a valid checksum can cause errors
//!   or wrong results, but never a panic or an allocation larger than the file's size justifies.
//! - A filter has no false negatives. [`TableReader::verify`] checks this and the other invariants.
//!
//! Design choices (measurements are in `engine/benches/README.md`):
//! - Blocks use a contiguous array of key heads and self-contained entries, instead of restart points and delta-encoded
//!   keys. A search is one SIMD scan plus one entry decode, and iteration costs the same in both directions.
//! - Blocks are 8 KiB rather than 4 KiB, which makes lookups faster (see [`BLOCK_BYTES`]).
//! - An open SSTable points directly at its cached blocks, which avoids a cache lookup (`cache/hot.rs`).
//! - A cached block is stored next to its reference count, and its first cache lines are prefetched together.
//! - Seeks run in stages (`SeekStage`) and scans prefetch entries, which speeds up short scans over several runs.
//! - Files are opened with a random-access hint, and long scans request their own readahead. Using `mmap` would save a
//!   copy on each cache miss, but a disk error would kill the process, and a page that was reloaded from disk would
//!   skip checksum verification.
//! - Sequence numbers are variable-length, and 0 takes no space. An entry with 116 bytes of key and value takes 110
//!   bytes on disk with similar keys and zeroed sequence numbers, or 124 bytes with random ones.
//! - Checksums use CRC-32 (IEEE), because the available crate for it is faster than the one for CRC-32C.
//! - LZ4 uses the crate's safe Rust implementation, which compresses faster than the unsafe one and decompresses
//!   slightly slower.

mod around;
mod block;
mod builder;
mod checksum_scan;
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

use crate::describe::FileId;

pub use builder::TableBuilder;
pub(crate) use checksum_scan::ChecksumScan;
pub use counters::{TableCounters, TableCounts};
pub use cursor::TableCursor;
pub use fetch::FillCache;
pub use options::{BLOCK_BYTES, BLOCK_BYTES_RANGE, Compression, FilterChoice, TableOptions};
pub use pins::PinBudget;
pub use reader::{TableContext, TableReader};
pub use table_cache::{ReaderGuard, TableCache, TableHandle};

/// Returns the file name of the SSTable with the given ID, such as `000123.kvt`.
#[must_use]
pub fn table_file_name(id: FileId) -> String {
    format!("{id:06}.kvt")
}

/// Parses the ID from an SSTable file name. Returns `None` if `name` is not an SSTable file name.
#[must_use]
pub fn table_file_id(name: &str) -> Option<FileId> {
    let id = name.strip_suffix(".kvt")?.parse().ok()?;
    (table_file_name(id) == name).then_some(id)
}

/// Validates an SSTable's footer, which holds its format version.
pub(crate) fn check_footer(file: &dyn crate::vfs::File) -> crate::Result<()> {
    reader::read_footer(file, file.len()?).map(drop)
}
