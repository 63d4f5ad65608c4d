//! Lesson 5: the write-ahead log (WAL). Batches are appended in sequence number order. After a crash, recovery returns
//! a prefix of them that includes every batch that was acknowledged as durable.
//!
//! ```text
//! WriteBatch --> SegmentWriter --> 000123.kvl, 000124.kvl, ... --> recover --> BatchView*
//! (bytes)         (frames)         (segments, recycled)             (torn tail or corruption?)
//!                     ^---------------- resume <--------------------- RecoveredLog
//! ```
//!
//! Invariants:
//! - Each batch is the payload of one frame, and is recovered either completely or not at all.
//! - Sequence numbers have no gaps, either within a segment or between segments.
//! - A segment supersedes any writes in earlier segments from its first sequence number onward.
//! - Each frame records how much of the WAL was durable when it was written. Recovery uses this to tell a torn tail,
//!   which was never acknowledged as durable, from corruption (see the table in [`recover()`]).
//! - A `.kvl` file always has a complete header, because it gets that name only after the header is fsynced
//!   ([`segments()`]).
//!
//! Buffering frames makes appends much faster, and preallocating or recycling segment files makes fsyncs cheaper (see
//! `engine/benches/README.md`).
//!
//! The byte format is described in [`frame`]. Write-ahead logging with sequence numbers and one checksummed frame per
//! atomic group follows Mohan et al., "ARIES" (1992), section 3. Recycling files is an idea from RocksDB ("Recycle log
//! files", 2015). RocksDB writes the log number into every record, whereas Kvorum uses it to seed the checksum.

pub mod batch;
pub mod frame;
mod reader;
pub mod recover;
mod resume;
pub mod segments;
pub mod writer;

pub use batch::{
    BatchOperation, BatchOperations, BatchView, RANGE_BOUND_BYTES_MAX, STORED_KEY_BYTES_MAX,
    WriteBatch,
};
pub use recover::{OnDamage, RecoveredLog, Recovery, TornAt, recover};
pub use resume::resume;
pub use segments::{Retired, log_file_id, log_file_name, retire, segments, spares};
pub use writer::{AppendMode, Preallocation, SegmentOptions, SegmentWriter, SyncHandle};

/// The maximum size of a single write to the WAL, in bytes, except for batches that are larger. Linux caches larger
/// writes in large folios, which makes a later small overwrite more expensive.
const LOG_WRITE_BYTES: usize = 64 << 10;
/// The capacity of the in-memory WAL buffer, in bytes. A larger batch bypasses the buffer.
pub const LOG_BUFFER_BYTES_MAX: usize = LOG_WRITE_BYTES;
/// The number of zero bytes written at a time when preallocating a WAL segment.
pub const LOG_ZERO_AHEAD_BYTES: u64 = 512 << 10;
/// The maximum number of obsolete WAL segments kept for recycling.
pub const LOG_RECYCLED_MAX: usize = 2;
/// The maximum size of a recycled WAL file, in bytes. Larger obsolete segments are deleted.
pub const LOG_SPARE_BYTES_MAX: u64 = 128 << 20;
/// The size of the read buffer used for WAL recovery, in bytes.
const LOG_READ_BYTES: usize = 1 << 20;
