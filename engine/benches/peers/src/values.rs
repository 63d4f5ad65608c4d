//! Generates and validates values. Each value is unique, compresses to half its size, and can be validated given only
//! its key.
//!
//! ```text
//! | tag: 8 bytes, from the key number | seed: 8 bytes, from key number and version | random bytes from the seed |
//! ```
//!
//! In each chunk of up to 100 bytes, the first half is random and the second half repeats it, as `db_bench` does for a
//! compression ratio of 0.5. Copying from a pool of pregenerated random bytes would be cheaper. However, values in the
//! same block could then share bytes, which would give engines with larger blocks an unrealistic compression advantage.

use crate::engine::Result;
use crate::keys::{Random, mix};

/// The minimum value size, in bytes. The first half of a value must hold the 8-byte key tag and the 8-byte seed.
pub const VALUE_BYTES_MIN: usize = 32;

/// The size of one chunk of a value, in bytes. The second half of each chunk repeats the first half.
const PIECE_BYTES: usize = 100;

/// One in this many gets is validated byte by byte. Every get is checked for its length and its key tag.
const WHOLE_EVERY: u64 = 16;

/// Fills `value` with the deterministic contents for the given key number and version.
pub fn fill(number: u64, version: u64, value: &mut [u8]) {
    fill_from_seed(mix(number), mix(number ^ ((version + 1) << 48)), value);
}

fn fill_from_seed(stamp: u64, seed: u64, value: &mut [u8]) {
    let mut random = Random::new(seed);
    let mut head = Some([stamp.to_le_bytes(), seed.to_le_bytes()]);
    for piece in value.chunks_mut(PIECE_BYTES) {
        let (first, second) = piece.split_at_mut(piece.len().div_ceil(2));
        let mut rest = &mut first[..];
        if let Some([stamp, seed]) = head.take() {
            rest[..8].copy_from_slice(&stamp);
            rest[8..16].copy_from_slice(&seed);
            rest = &mut rest[16..];
        }
        for word in rest.chunks_mut(8) {
            word.copy_from_slice(&random.next().to_le_bytes()[..word.len()]);
        }
        second.copy_from_slice(&first[..second.len()]);
    }
}

/// Validates values as they are read. The cost is the same for every engine.
pub struct Checker {
    value_bytes: usize,
    /// The buffer in which the expected value is regenerated for a full comparison. It is empty for scans, which skip
    /// that comparison.
    expected: Vec<u8>,
    reads: u64,
    wrong: u64,
    touched: u64,
}

impl Checker {
    /// Creates a checker for gets that return values of `value_bytes` bytes.
    pub fn new(value_bytes: usize) -> Self {
        Self {
            expected: vec![0; value_bytes],
            ..Self::scanning(value_bytes)
        }
    }

    /// Creates a checker for scans, which does not allocate.
    pub const fn scanning(value_bytes: usize) -> Self {
        Self {
            value_bytes,
            expected: Vec::new(),
            reads: 0,
            wrong: 0,
            touched: 0,
        }
    }

    /// Checks the value's length and key tag. Every `WHOLE_EVERY` calls, also compares all of its bytes.
    pub fn check(&mut self, number: u64, value: &[u8]) {
        self.reads += 1;
        let right = self.touch(number, value)
            && (!self.reads.is_multiple_of(WHOLE_EVERY) || self.is_whole(value));
        self.wrong += u64::from(!right);
    }

    /// Checks the length and key tag of a scanned value, and touches each of its cache lines.
    pub fn check_scanned(&mut self, number: u64, value: &[u8]) {
        let right = self.touch(number, value);
        self.wrong += u64::from(!right);
    }

    fn touch(&mut self, number: u64, value: &[u8]) -> bool {
        for line in value.chunks(64) {
            self.touched = self.touched.wrapping_add(u64::from(line[line.len() - 1]));
        }
        value.len() == self.value_bytes && value[..8] == mix(number).to_le_bytes()
    }

    fn is_whole(&mut self, value: &[u8]) -> bool {
        let (Some(stamp), Some(seed)) = (value.first_chunk(), value[8..].first_chunk()) else {
            return false;
        };
        let (stamp, seed) = (u64::from_le_bytes(*stamp), u64::from_le_bytes(*seed));
        fill_from_seed(stamp, seed, &mut self.expected);
        value == self.expected
    }

    /// Returns an error if any checked value was wrong, or if `missing` is not zero.
    pub fn accept(&self, missing: u64) -> Result<()> {
        std::hint::black_box(self.touched);
        match (self.wrong, missing) {
            (0, 0) => Ok(()),
            (wrong, missing) => Err(format!("{wrong} wrong values, {missing} missing").into()),
        }
    }
}

#[cfg(test)]
mod tests;
