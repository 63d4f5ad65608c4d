//! The SSTable index, which maps a key and sequence number to a data block.
//!
//! The index has two levels, and both use the same [block](super::block) format as the data. An index *partition* has
//! one entry per data block, and the *top-level* index has one entry per partition:
//!
//! ```text
//! key      = a lower bound: the shortest key that is at most the block's first key and greater than all
//!            earlier keys (suffix truncation: Bayer and Unterauer, "Prefix B-Trees", 1977)
//! sequence = SEQUENCE_MAX minus the bound's sequence number, which is usually 0. If a key's versions span
//!            blocks, the bound is that key with a sequence number one below the previous block's last
//! value    = offset u48, payload length u32
//! ```
//!
//! A search takes the last entry whose bound is at most the target. That identifies exactly one block, even if the
//! versions of a key fill many blocks.

use super::block::seal::SEAL_BYTES;
use super::block::{Block, BlockWriter, EntrySlot, malformed_error};
use crate::entry::{Entry, EntryKind, NEVER_MS, SEQUENCE_MAX, Sequence};
use crate::{Error, Result};

/// The target size of an index partition, in bytes.
const PARTITION_BYTES: usize = 4 << 10;
const HANDLE_BYTES: usize = 10;
const OFFSET_BYTES: usize = 6;
const OFFSET_MASK: u64 = (1 << (8 * OFFSET_BYTES)) - 1;

/// The location of a block in an SSTable file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Handle {
    pub(super) offset: u64,
    /// The length of the block's payload in bytes, excluding the checksum trailer that follows it.
    pub(super) bytes: u32,
}

impl Handle {
    fn encode(self) -> [u8; HANDLE_BYTES] {
        assert!(
            self.offset <= OFFSET_MASK,
            "an SSTable must be smaller than 256 TiB"
        );
        let mut out = [0; HANDLE_BYTES];
        out[..OFFSET_BYTES].copy_from_slice(&self.offset.to_le_bytes()[..OFFSET_BYTES]);
        out[OFFSET_BYTES..].copy_from_slice(&self.bytes.to_le_bytes());
        out
    }

    #[inline]
    fn decode(value: &[u8]) -> Result<Self> {
        let value: &[u8; HANDLE_BYTES] = value.try_into().map_err(|_| malformed_error())?;
        let [a, b, c, d, e, f, bytes @ ..] = *value;
        Ok(Self {
            offset: u64::from_le_bytes([a, b, c, d, e, f, 0, 0]),
            bytes: u32::from_le_bytes(bytes),
        })
    }

    /// Returns the block's size on disk in bytes, including its checksum trailer.
    #[inline]
    pub(super) fn on_disk_bytes(self) -> u64 {
        u64::from(self.bytes) + SEAL_BYTES as u64
    }

    /// Returns the file offset just past the block's checksum trailer.
    #[inline]
    pub(super) fn end_offset(self) -> u64 {
        self.offset.wrapping_add(self.on_disk_bytes())
    }
}

/// The separator that the index stores for a block: a lower bound on the block's entries.
#[derive(Clone, Debug, Default)]
pub(super) struct BlockBound {
    pub(super) key: Vec<u8>,
    pub(super) sequence: Sequence,
}

impl BlockBound {
    /// Returns the shortest separator between the last entry of one block and the first key of the next block.
    pub(super) fn separator_between(
        last_key: &[u8],
        last_sequence: Sequence,
        first_key: &[u8],
    ) -> Self {
        if last_key == first_key {
            return Self {
                key: first_key.to_vec(),
                // This can't underflow, because the next version of the key has a lower sequence number.
                sequence: last_sequence - 1,
            };
        }
        let shared = super::block::common_prefix_len(last_key, first_key);
        Self {
            key: first_key[..=shared].to_vec(),
            sequence: SEQUENCE_MAX,
        }
    }
}

fn push_index_entry_if_fits(
    block: &mut BlockWriter,
    bound: &BlockBound,
    handle: Handle,
    bytes_max: usize,
) -> bool {
    let entry = Entry {
        key: &bound.key,
        sequence: SEQUENCE_MAX - bound.sequence,
        kind: EntryKind::Put,
        deadline_ms: NEVER_MS,
        value: &handle.encode(),
    };
    block.push_if_fits(&entry, bytes_max)
}

/// Builds an SSTable's index. The index is buffered in memory, at about 25 bytes per data block, until all data blocks
/// are written.
#[derive(Debug, Default)]
pub(super) struct IndexWriter {
    open: BlockWriter,
    open_bound: BlockBound,
    /// The completed index partitions, each as its lower bound and its encoded block.
    finished: Vec<(BlockBound, Vec<u8>)>,
    finished_bytes: usize,
}

impl IndexWriter {
    pub(super) fn add_block(&mut self, bound: BlockBound, handle: Handle) {
        if push_index_entry_if_fits(&mut self.open, &bound, handle, PARTITION_BYTES) {
            if self.open.entry_count() == 1 {
                self.open_bound = bound;
            }
            return;
        }
        self.finish_partition();
        push_index_entry_if_fits(&mut self.open, &bound, handle, PARTITION_BYTES);
        self.open_bound = bound;
    }

    fn finish_partition(&mut self) {
        let mut bytes = Vec::new();
        self.open.finish_into(&mut bytes);
        self.finished_bytes += bytes.len();
        self.finished
            .push((core::mem::take(&mut self.open_bound), bytes));
    }

    /// Returns the estimated size of the encoded index so far, in bytes.
    pub(super) fn estimated_bytes(&self) -> usize {
        self.finished_bytes + self.open.estimated_bytes()
    }

    /// Finishes the index and returns the encoded partitions in key order, each with its lower bound.
    pub(super) fn into_partitions(mut self) -> Vec<(BlockBound, Vec<u8>)> {
        if !self.open.is_empty() {
            self.finish_partition();
        }
        self.finished
    }
}

/// Encodes the top-level index block from the lower bound and file location of each index partition.
pub(super) fn encode_top_index(partitions: &[(BlockBound, Handle)]) -> Vec<u8> {
    let mut block = BlockWriter::default();
    let mut bytes = Vec::new();
    for (bound, handle) in partitions {
        let added = push_index_entry_if_fits(&mut block, bound, *handle, usize::MAX);
        assert!(
            added,
            "an SSTable must have fewer than 2^24 index partitions"
        );
    }
    if !block.is_empty() {
        block.finish_into(&mut bytes);
    }
    bytes
}

/// Returns the position of the last entry in the index `block` whose lower bound is at most `(key, sequence)`. Returns
/// 0 if the target is below every bound.
#[inline]
pub(super) fn find_index_entry(block: &Block, key: &[u8], sequence: Sequence) -> Result<usize> {
    let below = SEQUENCE_MAX.saturating_sub(sequence);
    let rank = block.count_entries_before(key, |bound_below| bound_below <= below)?;
    Ok(rank.saturating_sub(1))
}

/// Decodes the block handle in entry `index` of an index block. Returns a corruption error if the handle extends past
/// file offset `limit`.
#[inline]
pub(super) fn decode_handle_at(block: &Block, index: usize, limit: u64) -> Result<Handle> {
    let handle = Handle::decode(block.value(&block.decode_entry_header(index)?))?;
    if handle.end_offset() > limit {
        return Err(Error::corruption(
            "an SSTable's index points to a block beyond the end of its section",
        ));
    }
    Ok(handle)
}

/// Decodes entry `index` of an index block. Returns the entry's slot, from which its key can be rebuilt, and the
/// sequence number of its lower bound.
pub(super) fn decode_bound_at(block: &Block, index: usize) -> Result<(EntrySlot, Sequence)> {
    let slot = block.decode_entry_header(index)?;
    let sequence = SEQUENCE_MAX
        .checked_sub(slot.sequence)
        .ok_or_else(malformed_error)?;
    Ok((slot, sequence))
}
