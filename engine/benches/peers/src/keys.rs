//! Generates the benchmark's keys and their access orders.
//!
//! Keys have the same format as in `db_bench`: a number as eight big-endian bytes, padded to 16 bytes with the
//! character `0`. The random order is a permutation of the numbers, so a fill writes each key exactly once without
//! tracking what it has written. A missing key differs from an existing key only in its last byte. It therefore sorts
//! between two stored keys, and only a Bloom filter or a block read can show that it is absent.

/// A fixed-length benchmark key.
pub type Key = [u8; KEY_BYTES];

/// The length of every key, in bytes.
pub const KEY_BYTES: usize = 16;

/// Returns the key for the entry with the given number.
pub fn key(number: u64) -> Key {
    let mut key = [b'0'; KEY_BYTES];
    key[..8].copy_from_slice(&number.to_be_bytes());
    key
}

/// Returns a key that no workload writes and that sorts just after `key(number)`.
pub fn missing_key(number: u64) -> Key {
    let mut key = key(number);
    key[KEY_BYTES - 1] = b'1';
    key
}

/// Returns the entry number encoded in a key, or `None` if the key is too short.
pub fn number(key: &[u8]) -> Option<u64> {
    Some(u64::from_be_bytes(*key.first_chunk()?))
}

/// One step of SplitMix64 (Steele, Lea and Flood, 2014): mixes a counter into random bits.
pub const fn mix(counter: u64) -> u64 {
    let mut x = counter.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}

/// A small random number generator that applies SplitMix64 to a counter.
pub struct Random(u64);

impl Random {
    /// Creates a generator. Different seeds produce unrelated sequences.
    pub const fn new(seed: u64) -> Self {
        Self(mix(seed.wrapping_add(1)))
    }

    /// The next 64 random bits.
    pub const fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(1);
        mix(self.0)
    }

    /// Returns a random number in `0..bound`.
    pub const fn below(&mut self, bound: u64) -> u64 {
        ((self.next() as u128 * bound as u128) >> 64) as u64
    }

    /// Returns a random number in `[0, 1)`.
    pub const fn unit(&mut self) -> f64 {
        (self.next() >> 11) as f64 / (1_u64 << 53) as f64
    }
}

/// A pseudorandom permutation of `0..count`. Rounds of multiplication by an odd number and xorshift form a bijection on
/// the range up to the next power of two. A result outside `0..count` is permuted again until it is in range (cycle
/// walking).
#[derive(Clone, Copy)]
pub struct Shuffle {
    count: u64,
    mask: u64,
    shift: u32,
    multipliers: [u64; 3],
}

impl Shuffle {
    /// Creates a permutation of `0..count`. Different seeds produce different orders.
    pub fn new(count: u64, seed: u64) -> Self {
        let bits = (64 - count.saturating_sub(1).leading_zeros()).max(2);
        Self {
            count,
            mask: u64::MAX >> (64 - bits),
            shift: bits / 2,
            multipliers: [1, 2, 3].map(|round| mix(seed.wrapping_mul(4).wrapping_add(round)) | 1),
        }
    }

    /// Returns the element at position `index` of the permutation. `index` must be less than `count`.
    pub fn at(&self, index: u64) -> u64 {
        let mut x = index;
        loop {
            for multiplier in self.multipliers {
                x = x.wrapping_mul(multiplier).wrapping_add(multiplier >> 32) & self.mask;
                x ^= x >> self.shift;
            }
            if x < self.count {
                return x;
            }
        }
    }
}

/// The skew of the mixed workload's Zipf distribution. YCSB uses the same constant.
const ZIPF_THETA: f64 = 0.99;

/// A sampler for Zipf-distributed ranks, where rank 0 is the most frequent. Like YCSB, it follows section 3 of "Quickly
/// generating billion-record synthetic databases" (Gray et al., SIGMOD 1994).
pub struct Zipf {
    count: u64,
    alpha: f64,
    eta: f64,
    zeta: f64,
}

impl Zipf {
    /// Creates a Zipf distribution over the ranks `0..count`. This takes time proportional to `count`.
    pub fn new(count: u64) -> Self {
        let zeta_of = |n: u64| {
            (1..=n)
                .map(|rank| (rank as f64).powf(-ZIPF_THETA))
                .sum::<f64>()
        };
        let (zeta, zeta_of_two) = (zeta_of(count), zeta_of(2));
        let n = count as f64;
        Self {
            count,
            alpha: 1.0 / (1.0 - ZIPF_THETA),
            eta: (1.0 - (2.0 / n).powf(1.0 - ZIPF_THETA)) / (1.0 - zeta_of_two / zeta),
            zeta,
        }
    }

    /// Returns a random rank from the Zipf distribution.
    pub fn rank(&self, random: &mut Random) -> u64 {
        let unit = random.unit();
        let scaled = unit * self.zeta;
        if scaled < 1.0 {
            return 0;
        }
        if scaled < 1.0 + 0.5_f64.powf(ZIPF_THETA) {
            return 1;
        }
        let rank = self.count as f64 * (self.eta * (unit - 1.0) + 1.0).powf(self.alpha);
        (rank as u64).min(self.count - 1)
    }
}

#[cfg(test)]
mod tests;
