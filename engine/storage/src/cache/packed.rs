//! Stores a block in the same allocation as its reference count. This is used for blocks that have no pooled
//! [frame](super::frames).
//!
//! Every cache hit increments the reference count. If the count has its own allocation (as it does for a `Bytes` made
//! from a `Vec`), a hit costs an extra CPU cache miss, and the atomic increment keeps that miss from overlapping with
//! others. Placing the count next to the data avoids this. The [shard](super::shard) also prefetches the start of the
//! block.

use bytes::Bytes;

/// Allocation sizes are rounded up to a multiple of this many bytes.
pub(super) const STEP_BYTES: usize = 512;
/// The size of the largest block that is packed, in bytes. For a larger block, one extra CPU cache miss is negligible.
pub(crate) const PACKED_BYTES_MAX: usize = 17 * STEP_BYTES;

/// A block's data in an inline array, so that it shares one allocation with the reference count of its `Bytes`.
#[repr(C)]
struct Packed<const N: usize> {
    bytes: [u8; N],
    len: usize,
}

impl<const N: usize> AsRef<[u8]> for Packed<N> {
    fn as_ref(&self) -> &[u8] {
        &self.bytes[..self.len]
    }
}

fn pack_block_inline<const N: usize>(block: &[u8]) -> Bytes {
    let len = block.len();
    let mut bytes = [0; N];
    bytes[..len].copy_from_slice(block);
    Bytes::from_owner(Packed { bytes, len })
}

/// Copies a block into the smallest [`Packed`] that fits. Each size needs its own match arm, because the array length
/// is part of the type.
macro_rules! by_size {
    ($block:expr, $($steps:literal)+) => {
        match $block.len().div_ceil(STEP_BYTES) {
            $($steps => pack_block_inline::<{ $steps * STEP_BYTES }>($block),)+
            _ => Bytes::copy_from_slice($block),
        }
    };
}

/// Copies `block` into a `Bytes` that is cheap to clone, because the reference count is stored next to the data.
#[must_use]
pub fn packed(block: &[u8]) -> Bytes {
    by_size!(block, 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17)
}

/// Returns the memory used by a block of `len` bytes, including the padding that packing adds.
pub(super) fn packed_size_bytes(len: usize) -> usize {
    if len <= PACKED_BYTES_MAX {
        len.next_multiple_of(STEP_BYTES)
    } else {
        len
    }
}
