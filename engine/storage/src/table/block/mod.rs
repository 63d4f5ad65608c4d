//! The block format: a few dozen sorted entries that are searched and read in place.
//!
//! ```text
//! block  = count u32        number of entries; bit 31 is set if starts are u32
//!          prefix-length u16
//!          prefix           the prefix shared by all keys
//!          heads            u32 x count: the four key bytes after the prefix, first byte most significant,
//!                           zero-padded if the key is shorter
//!          starts           u16 (or u32) x count: each entry's offset, relative to the first entry
//!          entry x count
//! entry  = flags u8         bits 0-2: length of the sequence number; bit 3: is a put; bit 4: has a deadline
//!          suffix-length    LEB128: length of the key after the prefix
//!          sequence         0 to 7 bytes; empty for sequence number 0, which is common in the last level
//!          deadline         LEB128 expiration time, present if bit 4 is set
//!          rest of the key  the key bytes after the prefix and the head
//!          value            extends to the start of the next entry
//! ```
//!
//! Integers are little-endian. The layout resembles a B-tree page, with prefix truncation and key heads (Graefe and
//! Larson, "B-tree indexes and CPU caches", ICDE 2001), rather than LevelDB's block with restart points. The heads are
//! contiguous, so a search scans them with a few branch-free SIMD instructions, touching no other cache lines, and then
//! decodes one entry. Each entry can be decoded independently, so iterating backward is as cheap as iterating forward.

pub(super) mod seal;
mod search;
mod write;

use bytes::Bytes;

use crate::cache::PACKED_BYTES_MAX;
use crate::entry::{EntryKind, NEVER_MS, Sequence};
use crate::vfs::pages::prefetch;
use crate::{Error, Result};

pub(super) use search::BlockLookup;
pub(super) use write::{BlockWriter, common_prefix_len};

pub(super) const COUNT_MAX: usize = (1 << 24) - 1;
const WIDE: u32 = 1 << 31;
const HEADER_BYTES: usize = 6;
const HEAD_BYTES: usize = 4;
/// The number of bytes to prefetch from the start of an upcoming entry during a scan. The hardware prefetcher loads the
/// rest.
const ENTRY_AHEAD_BYTES: usize = 128;

const FLAG_SEQUENCE_BYTES: u8 = 0b0_0111;
const FLAG_PUT: u8 = 0b0_1000;
const FLAG_DEADLINE: u8 = 0b1_0000;

/// Bit masks for decoding variable-width integers. `MASKS[n]` selects the low `n` bytes of a `u64`.
const MASKS: [u64; 8] = [
    0,
    0xff,
    0xffff,
    0xff_ffff,
    0xffff_ffff,
    0xff_ffff_ffff,
    0xffff_ffff_ffff,
    0xff_ffff_ffff_ffff,
];

/// A parsed block: its uncompressed bytes and the offsets of its sections.
#[derive(Clone, Debug)]
pub(super) struct Block {
    bytes: Bytes,
    count: u32,
    heads_at: u32,
    starts_at: u32,
    entries_at: u32,
    wide: bool,
}

/// The decoded header of a block entry, with the offsets of its key suffix and value within the block.
#[derive(Clone, Copy, Debug)]
pub(super) struct EntrySlot {
    pub(super) sequence: Sequence,
    pub(super) deadline_ms: u64,
    pub(super) kind: EntryKind,
    head: u32,
    suffix_bytes: u32,
    rest_at: u32,
    value_at: u32,
    end: u32,
}

#[cold]
pub(super) fn malformed_error() -> Error {
    Error::corruption("an SSTable block has a valid checksum but malformed contents")
}

#[inline]
fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    let four = bytes.get(at..at.wrapping_add(4))?;
    Some(u32::from_le_bytes([four[0], four[1], four[2], four[3]]))
}

/// Returns the key's *head*: the first four bytes of `suffix`, zero-padded, as a big-endian integer. Searches compare
/// heads before full keys.
#[inline]
fn first_four_bytes_as_u32(suffix: &[u8]) -> u32 {
    match suffix {
        [a, b, c, d, ..] => u32::from_be_bytes([*a, *b, *c, *d]),
        _ => {
            let mut head = [0; HEAD_BYTES];
            head[..suffix.len()].copy_from_slice(suffix);
            u32::from_be_bytes(head)
        }
    }
}

#[inline]
fn suffix_after_head(suffix: &[u8]) -> &[u8] {
    suffix.get(HEAD_BYTES..).unwrap_or_default()
}

impl Block {
    /// Parses a block's header and checks that its sections are in bounds. A valid checksum doesn't make this
    /// unnecessary, because a buggy or malicious writer can checksum malformed data.
    #[inline]
    pub(super) fn parse(bytes: Bytes) -> Result<Self> {
        Self::try_parse(bytes).ok_or_else(malformed_error)
    }

    #[inline]
    fn try_parse(bytes: Bytes) -> Option<Self> {
        let len = u32::try_from(bytes.len()).ok()?;
        let word = u32_at(&bytes, 0)?;
        let prefix_bytes = u32::from(u16::from_le_bytes([*bytes.get(4)?, *bytes.get(5)?]));
        let (count, wide) = (word & !WIDE, word & WIDE != 0);
        if count == 0 || count > COUNT_MAX as u32 {
            return None;
        }
        // These sums can't overflow: `count` is below 2^24, so they all stay below 2^28.
        let heads_at = HEADER_BYTES as u32 + prefix_bytes;
        let starts_at = heads_at + count * HEAD_BYTES as u32;
        let entries_at = starts_at + count * if wide { 4 } else { 2 };
        if entries_at > len {
            return None;
        }
        Some(Self {
            bytes,
            count,
            heads_at,
            starts_at,
            entries_at,
            wide,
        })
    }

    #[inline]
    pub(super) fn entry_count(&self) -> usize {
        self.count as usize
    }

    #[inline]
    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Returns the prefix shared by all keys in the block.
    #[inline]
    pub(super) fn shared_key_prefix(&self) -> &[u8] {
        &self.bytes[HEADER_BYTES..self.heads_at as usize]
    }

    #[inline]
    fn key_heads(&self) -> &[u8] {
        &self.bytes[self.heads_at as usize..self.starts_at as usize]
    }

    /// Returns the byte offset of entry `index` within the block, or the block's length if `index` is past the last
    /// entry.
    #[inline(always)]
    fn entry_offset(&self, index: usize) -> Option<usize> {
        if index >= self.count as usize {
            return Some(self.bytes.len());
        }
        let starts_at = self.starts_at as usize;
        let start = if self.wide {
            u32_at(&self.bytes, starts_at.wrapping_add(index.wrapping_mul(4)))? as usize
        } else {
            let at = starts_at.wrapping_add(index.wrapping_mul(2));
            let two = self.bytes.get(at..at.wrapping_add(2))?;
            usize::from(u16::from_le_bytes([two[0], two[1]]))
        };
        Some(start.wrapping_add(self.entries_at as usize))
    }

    /// Prefetches the first bytes of up to `count` entries, starting at entry `index`.
    #[inline]
    pub(super) fn prefetch_entries(&self, index: usize, count: usize) {
        for index in index..index.wrapping_add(count).min(self.entry_count()) {
            let start = self.entry_offset(index).unwrap_or_default();
            prefetch(self.bytes.as_ptr().wrapping_add(start), ENTRY_AHEAD_BYTES);
        }
    }

    /// Decodes entry `index`, which must be less than [`entry_count`](Self::entry_count).
    #[inline(always)]
    pub(super) fn decode_entry_header(&self, index: usize) -> Result<EntrySlot> {
        self.try_decode_entry_header(index)
            .ok_or_else(malformed_error)
    }

    // Always inline this function. Otherwise, the `EntrySlot` is returned through memory and loaded with different
    // widths than it was stored with, which stalls the CPU on every entry of a scan.
    #[inline(always)]
    fn try_decode_entry_header(&self, index: usize) -> Option<EntrySlot> {
        let bytes: &[u8] = &self.bytes;
        let start = self.entry_offset(index)?;
        let end = self.entry_offset(index.wrapping_add(1))?;
        let entry = bytes.get(start..end)?;
        let (&flags, &short) = (entry.first()?, entry.get(1)?);
        let head = u32_at(
            bytes,
            (self.heads_at as usize).wrapping_add(index.wrapping_mul(HEAD_BYTES)),
        )?;
        let mut suffix_bytes = usize::from(short);
        let mut at = start.wrapping_add(2);
        if short >= 0x80 {
            let (number, next) = varint_at(bytes, start.wrapping_add(1))?;
            suffix_bytes = usize::try_from(number)
                .ok()
                .filter(|&n| n <= entry.len() + HEAD_BYTES)?;
            at = next;
        }
        let sequence_bytes = usize::from(flags & FLAG_SEQUENCE_BYTES);
        let sequence = match bytes.get(at..at.wrapping_add(8)) {
            Some(eight) => {
                let eight: [u8; 8] = eight.try_into().ok()?;
                u64::from_le_bytes(eight) & MASKS[sequence_bytes]
            }
            None => {
                let mut eight = [0; 8];
                eight[..sequence_bytes]
                    .copy_from_slice(bytes.get(at..at.wrapping_add(sequence_bytes))?);
                u64::from_le_bytes(eight)
            }
        };
        at = at.wrapping_add(sequence_bytes);
        let mut deadline_ms = NEVER_MS;
        if flags & FLAG_DEADLINE != 0 {
            (deadline_ms, at) = varint_at(bytes, at)?;
        }
        let value_at = at.wrapping_add(suffix_bytes.saturating_sub(HEAD_BYTES));
        if value_at > end {
            return None;
        }
        Some(EntrySlot {
            sequence,
            deadline_ms,
            kind: if flags & FLAG_PUT != 0 {
                EntryKind::Put
            } else {
                EntryKind::Delete
            },
            head,
            suffix_bytes: suffix_bytes as u32,
            rest_at: at as u32,
            value_at: value_at as u32,
            end: end as u32,
        })
    }

    #[inline]
    fn key_suffix(&self, slot: &EntrySlot) -> &[u8] {
        &self.bytes[slot.rest_at as usize..slot.value_at as usize]
    }

    /// Returns the value of the entry described by `slot`, which must come from this block.
    #[inline]
    pub(super) fn value(&self, slot: &EntrySlot) -> &[u8] {
        &self.bytes[slot.value_at as usize..slot.end as usize]
    }

    /// Returns an entry's value as owned `Bytes`. The value is copied unless the block is larger than
    /// `PACKED_BYTES_MAX`, in which case it shares the block's memory. Sharing a small value would keep its whole block
    /// alive after eviction, outside the cache's memory accounting.
    #[inline]
    pub(super) fn shared_value(&self, slot: &EntrySlot) -> Bytes {
        if self.bytes.len() <= PACKED_BYTES_MAX {
            return Bytes::copy_from_slice(self.value(slot));
        }
        self.bytes.slice(slot.value_at as usize..slot.end as usize)
    }

    /// Reconstructs an entry's full key in `key`. The buffer must already start with this block's shared prefix.
    #[inline(always)]
    pub(super) fn rebuild_key(&self, slot: &EntrySlot, key: &mut Vec<u8>) {
        key.truncate((self.heads_at as usize).wrapping_sub(HEADER_BYTES));
        let head = slot.head.to_be_bytes();
        match slot.suffix_bytes {
            0..4 => key.extend_from_slice(&head[..slot.suffix_bytes as usize]),
            _ => {
                key.extend_from_slice(&head);
                key.extend_from_slice(self.key_suffix(slot));
            }
        }
    }
}

/// Decodes the LEB128 varint at offset `at`, and returns its value and the offset just past it.
#[inline(never)]
fn varint_at(bytes: &[u8], at: usize) -> Option<(u64, usize)> {
    let mut reader = crate::base::codec::Reader::new(bytes.get(at..)?);
    let number = reader.varint().ok()?;
    Some((number, bytes.len() - reader.rest().len()))
}
