//! Searches for a key within a block.

use core::cmp::Ordering;

use super::{
    Block, EntrySlot, HEAD_BYTES, first_four_bytes_as_u32, malformed_error, suffix_after_head,
    u32_at,
};
use crate::Result;
use crate::entry::Sequence;

/// The number of candidate entries at which a search switches from binary search to a SIMD linear scan, which takes 16
/// vectors of four values.
const COUNTED_MAX: usize = 64;

/// The result of looking up a key in a block at a given snapshot.
#[derive(Clone, Copy, Debug)]
pub(in crate::table) enum BlockLookup {
    /// The newest version of the key that is visible at the snapshot.
    Visible(EntrySlot),
    /// The block contains the key, but only in versions newer than the snapshot.
    Hidden,
    /// The block doesn't contain the key.
    Absent,
}

/// How a search key compares with the prefix that all keys in a block share.
enum KeySide<'a> {
    /// The key starts with the block's shared prefix. The field is the rest of the key.
    Inside(&'a [u8]),
    Before,
    After,
}

#[inline]
fn key_head_at(heads: &[u8], index: usize) -> u32 {
    u32_at(heads, index.wrapping_mul(HEAD_BYTES)).unwrap_or(u32::MAX)
}

/// Counts the values in `heads`, an array of little-endian `u32`s, that are less than `head`. The loop is branch-free
/// so that the compiler can vectorize it.
#[inline]
fn count_smaller_heads(heads: &[u8], head: u32) -> usize {
    let (heads, _) = heads.as_chunks::<HEAD_BYTES>();
    let smaller = heads.iter().fold(0_u32, |smaller, other| {
        smaller.wrapping_add(u32::from(u32::from_le_bytes(*other) < head))
    });
    smaller as usize
}

impl Block {
    #[inline]
    fn compare_prefix<'a>(&self, key: &'a [u8]) -> KeySide<'a> {
        let prefix = self.shared_key_prefix();
        if let Some((start, suffix)) = key.split_at_checked(prefix.len())
            && start == prefix
        {
            return KeySide::Inside(suffix);
        }
        match key.cmp(prefix) {
            Ordering::Greater => KeySide::After,
            _ => KeySide::Before,
        }
    }

    /// Returns the index range of the entries whose head (the first four key bytes after the block's shared prefix)
    /// equals `head`.
    #[inline]
    fn index_range_for_key_head(&self, head: u32) -> (usize, usize) {
        let heads = self.key_heads();
        let (mut low, mut high) = (0, self.entry_count());
        while high.wrapping_sub(low) > COUNTED_MAX {
            let middle = low.wrapping_add(high.wrapping_sub(low) / 2);
            if key_head_at(heads, middle) < head {
                low = middle.wrapping_add(1);
            } else {
                high = middle;
            }
        }
        let window = heads.get(low.wrapping_mul(4)..high.wrapping_mul(4));
        low = low.wrapping_add(count_smaller_heads(window.unwrap_or_default(), head));
        (low, self.end_of_equal_key_heads(low, head))
    }

    /// Returns the index of the first entry at or after `from` whose four-byte key head differs from `head`.
    #[inline]
    fn end_of_equal_key_heads(&self, from: usize, head: u32) -> usize {
        let (heads, count) = (self.key_heads(), self.entry_count());
        let is = |index: usize| index < count && key_head_at(heads, index) == head;
        if !is(from) {
            return from;
        }
        let (mut low, mut high) = (from.wrapping_add(1), count);
        if !is(low) {
            return low;
        }
        while low < high {
            let middle = low.wrapping_add(high.wrapping_sub(low) / 2);
            if is(middle) {
                low = middle.wrapping_add(1);
            } else {
                high = middle;
            }
        }
        low
    }

    /// Compares an entry's key with a search key that has the same block prefix and four-byte head. `suffix` is the
    /// search key without the block prefix. Ties are broken by length, because the heads of short keys are padded with
    /// zeros.
    #[inline]
    fn compare_suffix(&self, slot: &EntrySlot, suffix: &[u8]) -> Ordering {
        let rest = self.key_suffix(slot).cmp(suffix_after_head(suffix));
        rest.then((slot.suffix_bytes as usize).cmp(&suffix.len()))
    }

    /// Returns the number of entries that sort before a search target. These are the entries with a key less than
    /// `key`, plus the versions of `key` for whose sequence number `comes_before` returns true.
    #[inline]
    pub(in crate::table) fn count_entries_before(
        &self,
        key: &[u8],
        comes_before: impl Fn(Sequence) -> bool,
    ) -> Result<usize> {
        let suffix = match self.compare_prefix(key) {
            KeySide::Inside(suffix) => suffix,
            KeySide::Before => return Ok(0),
            KeySide::After => return Ok(self.entry_count()),
        };
        let (mut low, mut high) = self.index_range_for_key_head(first_four_bytes_as_u32(suffix));
        while low < high {
            let middle = low.wrapping_add(high.wrapping_sub(low) / 2);
            let slot = self.decode_entry_header(middle)?;
            let before = match self.compare_suffix(&slot, suffix) {
                Ordering::Less => true,
                Ordering::Equal => comes_before(slot.sequence),
                Ordering::Greater => false,
            };
            if before {
                low = middle.wrapping_add(1);
            } else {
                high = middle;
            }
        }
        Ok(low)
    }

    /// Looks up the newest version of `key` that is visible at `snapshot`.
    #[inline]
    pub(in crate::table) fn find_visible_version(
        &self,
        key: &[u8],
        snapshot: Sequence,
    ) -> Result<BlockLookup> {
        let KeySide::Inside(suffix) = self.compare_prefix(key) else {
            return Ok(BlockLookup::Absent);
        };
        let (low, high) = self.index_range_for_key_head(first_four_bytes_as_u32(suffix));
        if low == high {
            return Ok(BlockLookup::Absent);
        }
        if high.wrapping_sub(low) > 1 {
            return self.find_among_equal_key_heads(key, suffix, snapshot);
        }
        let slot = self
            .try_decode_entry_header(low)
            .ok_or_else(malformed_error)?;
        Ok(if self.compare_suffix(&slot, suffix) != Ordering::Equal {
            BlockLookup::Absent
        } else if slot.sequence > snapshot {
            BlockLookup::Hidden
        } else {
            BlockLookup::Visible(slot)
        })
    }

    /// The slow path of [`find_visible_version`](Self::find_visible_version), used when several entries have the same four-byte key head. This happens
    /// with multiple versions of a key, or with keys that share a long prefix.
    fn find_among_equal_key_heads(
        &self,
        key: &[u8],
        suffix: &[u8],
        snapshot: Sequence,
    ) -> Result<BlockLookup> {
        let rank = self.count_entries_before(key, |sequence| sequence > snapshot)?;
        let same = |index: usize| -> Result<Option<EntrySlot>> {
            if index >= self.entry_count() {
                return Ok(None);
            }
            let slot = self.decode_entry_header(index)?;
            let same = slot.head == first_four_bytes_as_u32(suffix)
                && self.compare_suffix(&slot, suffix) == Ordering::Equal;
            Ok(same.then_some(slot))
        };
        if let Some(slot) = same(rank)? {
            return Ok(BlockLookup::Visible(slot));
        }
        if rank > 0 && same(rank - 1)?.is_some() {
            return Ok(BlockLookup::Hidden);
        }
        Ok(BlockLookup::Absent)
    }
}
