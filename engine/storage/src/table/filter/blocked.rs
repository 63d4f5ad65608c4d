//! The built-in filter: a cache-line-blocked Bloom filter.
//!
//! All of a key's bits are in one 64-byte line, so a lookup costs one CPU cache miss instead of up to one per probe
//! (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom Filters", 2007). In exchange, the false
//! positive rate is slightly higher, because some lines receive more keys than others. With `b` bits per key, the
//! number of keys per line is Poisson distributed with mean `512 / b`. [`expected_false_positive_rate`] averages over that
//! distribution:
//!
//! | Bits per key | Probes | False positive rate | Rate of a standard Bloom filter, 0.6185^b |
//! |---|---|---|---|
//! | 4 | 2 | 15.9% | 14.6% |
//! | 8 | 5 | 2.31% | 2.14% |
//! | 10 | 6 | 0.97% | 0.82% |
//! | 16 | 10 | 0.082% | 0.046% |
//!
//! ```text
//! filter = line*  probes u8        line = 64 bytes; bit n of a line is bit n % 64 of its n / 64th u64
//! ```
//!
//! The upper half of the hash selects the line. For each probe, the lower half is multiplied by 2^32 divided by the
//! golden ratio, and the top nine bits of the product select a bit in the line.

use crate::{Error, Result};

const LINE_BYTES: usize = 64;
const LINE_BITS: f64 = 512.0;
const PROBES_MAX: u32 = 12;
const LINES_MAX: usize = u32::MAX as usize;

#[derive(Clone, Copy, Debug, Default)]
#[repr(align(64))]
struct CacheLine([u64; 8]);

/// A Bloom filter that keeps all of a key's bits in one CPU cache line.
#[derive(Debug)]
pub struct BlockedBloom {
    lines: Box<[CacheLine]>,
    probes: u32,
}

/// Advances the hash `state` and returns the next bit position to probe within a 512-bit line.
#[inline]
fn next_probe_bit(state: &mut u32) -> usize {
    *state = state.wrapping_mul(0x9e37_79b9);
    (*state >> 23) as usize
}

/// Returns the number of bits to set per key, chosen to roughly minimize false positives. The optimum is slightly lower
/// than a standard Bloom filter's `bits_per_key * ln 2`.
fn probe_count(bits_per_key: f64) -> u32 {
    ((bits_per_key * 0.62 + 0.5) as u32).clamp(1, PROBES_MAX)
}

/// Returns the expected false positive rate of a blocked Bloom filter with `bits_per_key` bits per key.
#[must_use]
pub fn expected_false_positive_rate(bits_per_key: f64) -> f64 {
    let probes = i32::try_from(probe_count(bits_per_key)).unwrap_or(i32::MAX);
    let mean = LINE_BITS / bits_per_key;
    let mut share = (-mean).exp();
    let mut rate = 0.0;
    for keys in 0..(mean * 4.0) as i32 + 60 {
        let unset = (1.0 - 1.0 / LINE_BITS).powi(keys.saturating_mul(probes));
        rate += share * (1.0 - unset).powi(probes);
        share *= mean / f64::from(keys + 1);
    }
    rate
}

impl BlockedBloom {
    /// Builds a filter from key `hashes`, using about `bits_per_key` bits per key.
    #[must_use]
    pub fn build(hashes: &[u64], bits_per_key: f64) -> Self {
        let bits = hashes.len() as f64 * bits_per_key.max(0.0);
        let count = ((bits / LINE_BITS).ceil() as usize).clamp(1, LINES_MAX);
        let mut filter = Self {
            lines: vec![CacheLine::default(); count].into_boxed_slice(),
            probes: probe_count(bits_per_key),
        };
        for &hash in hashes {
            let line = filter.cache_line_index(hash);
            let line = &mut filter.lines[line].0;
            let mut state = hash as u32;
            for _ in 0..filter.probes {
                let bit = next_probe_bit(&mut state);
                line[bit / 64] |= 1 << (bit % 64);
            }
        }
        filter
    }

    /// Returns the index of the cache line for `hash`. A multiply and shift maps the upper half of the hash evenly onto
    /// the lines without a division (Lemire, "Fast Random Integer Generation in an Interval", 2019).
    #[inline]
    fn cache_line_index(&self, hash: u64) -> usize {
        (((hash >> 32).wrapping_mul(self.lines.len() as u64)) >> 32) as usize
    }

    /// Returns false if the key with this hash is definitely not in the filter, and true if it may be.
    #[inline]
    #[must_use]
    pub fn may_contain(&self, hash: u64) -> bool {
        let line = &self.lines[self.cache_line_index(hash)].0;
        let mut state = hash as u32;
        let mut all = 1;
        for _ in 0..self.probes {
            let bit = next_probe_bit(&mut state);
            all &= line[bit / 64] >> (bit % 64);
        }
        all & 1 == 1
    }

    /// Returns the bits that [`may_contain`](Self::may_contain) tests.
    pub(crate) fn probed_bits(&self, hash: u64) -> Vec<bool> {
        let (line, mut state) = (&self.lines[self.cache_line_index(hash)].0, hash as u32);
        let bits = (0..self.probes).map(|_| next_probe_bit(&mut state));
        bits.map(|it| line[it / 64] >> (it % 64) & 1 == 1).collect()
    }

    /// Returns the size of the filter's bit array, in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.lines.len() * LINE_BYTES
    }

    /// Serializes the filter for storage in an SSTable.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut out = Vec::with_capacity(self.bytes() + 1);
        for word in self.lines.iter().flat_map(|line| line.0) {
            out.extend_from_slice(&word.to_le_bytes());
        }
        out.push(self.probes as u8);
        out
    }

    /// Deserializes a filter that was written by [`encode`](Self::encode).
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if the length or the probe count is invalid.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let wrong =
            || Error::corruption("an SSTable's Bloom filter has an invalid length or probe count");
        let (&probes, bits) = bytes.split_last().ok_or_else(wrong)?;
        let (lines, rest) = bits.as_chunks::<LINE_BYTES>();
        let probes = u32::from(probes);
        if lines.is_empty() || lines.len() > LINES_MAX || !rest.is_empty() {
            return Err(wrong());
        }
        if !(1..=PROBES_MAX).contains(&probes) {
            return Err(wrong());
        }
        let lines = lines.iter().map(|bytes| {
            let (words, _) = bytes.as_chunks::<8>();
            let mut line = CacheLine::default();
            for (word, bytes) in line.0.iter_mut().zip(words) {
                *word = u64::from_le_bytes(*bytes);
            }
            line
        });
        Ok(Self {
            lines: lines.collect(),
            probes,
        })
    }
}
