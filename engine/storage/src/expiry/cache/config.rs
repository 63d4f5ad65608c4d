//! Cache configuration. The eviction policies use the same names as in Redis.

use core::fmt;
use core::str::FromStr;

use super::{ActiveExpiry, ENTRY_OVERHEAD_BYTES};
use crate::base::rng::Rng;
use crate::expiry::policy::{
    EvictionPolicy, Fifo, Lru, Random, S3Fifo, SAMPLES_MAX, SAMPLES_USUAL, Sampled, Scope,
    SecondChance, WTinyLfu,
};
use crate::{Error, Result};

/// The eviction policy for a full cache (`maxmemory-policy` in Redis). The `allkeys-` policies can evict any entry, and
/// the `volatile-` policies only entries with a TTL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum MaxmemoryPolicy {
    /// Never evicts. Writes that don't fit in the cache fail.
    #[default]
    NoEviction,
    /// Evicts the least recently used entry of a random sample.
    AllKeysLru,
    /// Evicts the least frequently used entry of a random sample.
    AllKeysLfu,
    /// Evicts a random entry.
    AllKeysRandom,
    /// Evicts the least recently used entry from a sample of the entries with a TTL.
    VolatileLru,
    /// Evicts the least frequently used entry from a sample of the entries with a TTL.
    VolatileLfu,
    /// Evicts a random entry that has a TTL.
    VolatileRandom,
    /// Evicts the entry of a random sample that expires soonest.
    VolatileTtl,
    /// Evicts the least recently used entry of the whole cache, without sampling.
    AllKeysExactLru,
    /// W-TinyLFU: a small LRU window in front of a segmented LRU, with frequency-based admission.
    AllKeysWTinyLfu,
    /// S3-FIFO: a small, a main and a ghost FIFO queue.
    AllKeysS3Fifo,
    /// CLOCK: a FIFO queue that gives recently used entries a second chance.
    AllKeysClock,
    /// Evicts entries in insertion order.
    AllKeysFifo,
}

impl MaxmemoryPolicy {
    /// Every policy. The Redis policies come first, in the order of the Redis documentation.
    pub const ALL: [Self; 13] = [
        Self::NoEviction,
        Self::AllKeysLru,
        Self::AllKeysLfu,
        Self::AllKeysRandom,
        Self::VolatileLru,
        Self::VolatileLfu,
        Self::VolatileRandom,
        Self::VolatileTtl,
        Self::AllKeysExactLru,
        Self::AllKeysWTinyLfu,
        Self::AllKeysS3Fifo,
        Self::AllKeysClock,
        Self::AllKeysFifo,
    ];

    /// Returns the policy's name in configuration, such as `allkeys-lru`.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::NoEviction => "noeviction",
            Self::AllKeysLru => "allkeys-lru",
            Self::AllKeysLfu => "allkeys-lfu",
            Self::AllKeysRandom => "allkeys-random",
            Self::VolatileLru => "volatile-lru",
            Self::VolatileLfu => "volatile-lfu",
            Self::VolatileRandom => "volatile-random",
            Self::VolatileTtl => "volatile-ttl",
            Self::AllKeysExactLru => "allkeys-exact-lru",
            Self::AllKeysWTinyLfu => "allkeys-w-tinylfu",
            Self::AllKeysS3Fifo => "allkeys-s3-fifo",
            Self::AllKeysClock => "allkeys-clock",
            Self::AllKeysFifo => "allkeys-fifo",
        }
    }

    /// Returns which entries this policy can evict, or `None` if it never evicts.
    #[must_use]
    pub fn scope(self) -> Option<Scope> {
        match self {
            Self::NoEviction => None,
            Self::VolatileLru | Self::VolatileLfu | Self::VolatileRandom | Self::VolatileTtl => {
                Some(Scope::Volatile)
            }
            _ => Some(Scope::All),
        }
    }

    pub(super) fn build_eviction_policy(
        self,
        config: &CacheConfig,
        rng: Rng,
    ) -> Option<Box<dyn EvictionPolicy>> {
        let scope = self.scope()?;
        let (samples, budget_bytes) = (config.samples, config.budget_bytes);
        Some(match self {
            Self::NoEviction => return None,
            Self::AllKeysLru | Self::VolatileLru => Box::new(Sampled::lru(scope, samples, rng)),
            Self::AllKeysLfu | Self::VolatileLfu => Box::new(Sampled::lfu(scope, samples, rng)),
            Self::AllKeysRandom | Self::VolatileRandom => Box::new(Random::new(scope, rng)),
            Self::VolatileTtl => Box::new(Sampled::ttl(samples, rng)),
            Self::AllKeysExactLru => Box::new(Lru::default()),
            Self::AllKeysWTinyLfu => Box::new(WTinyLfu::new(budget_bytes)),
            Self::AllKeysS3Fifo => Box::new(S3Fifo::new(budget_bytes)),
            Self::AllKeysClock => Box::new(SecondChance::default()),
            Self::AllKeysFifo => Box::new(Fifo::default()),
        })
    }
}

impl fmt::Display for MaxmemoryPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for MaxmemoryPolicy {
    type Err = Error;

    /// # Errors
    /// Returns [`Error::InvalidArgument`], which lists the valid names, if the policy is unknown.
    fn from_str(text: &str) -> Result<Self> {
        let found = Self::ALL.into_iter().find(|policy| policy.name() == text);
        found.ok_or_else(|| {
            let names = Self::ALL.map(Self::name).join(", ");
            Error::invalid(format!(
                "unknown maxmemory policy {text:?}; use one of {names}"
            ))
        })
    }
}

/// The maximum memory budget, in bytes (256 GiB). This keeps the number of entries below the number of slots.
pub const BUDGET_BYTES_MAX: u64 = 1 << 38;

/// The configuration of a cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CacheConfig {
    /// The memory budget, in bytes. Each entry counts its key, its value and [`ENTRY_OVERHEAD_BYTES`].
    pub budget_bytes: u64,
    /// The eviction policy that applies when the budget is used up.
    pub policy: MaxmemoryPolicy,
    /// The number of entries that a sampling policy examines per eviction, from 1 to [`SAMPLES_MAX`].
    pub samples: usize,
    /// The strategy for finding expired entries that no client accesses.
    pub active_expiry: ActiveExpiry,
    /// The seed for all of the cache's random choices.
    pub seed: u64,
}

impl Default for CacheConfig {
    /// Returns a 64 MiB cache that uses `allkeys-lru` with 5 samples, and a timing wheel for expiration.
    fn default() -> Self {
        Self {
            budget_bytes: 64 << 20,
            policy: MaxmemoryPolicy::AllKeysLru,
            samples: SAMPLES_USUAL,
            active_expiry: ActiveExpiry::Wheel,
            seed: 0,
        }
    }
}

impl CacheConfig {
    pub(super) fn validate(&self) -> Result<()> {
        if self.budget_bytes < ENTRY_OVERHEAD_BYTES as u64 {
            return Err(Error::invalid(format!(
                "a budget of {} bytes is too small: each entry needs {ENTRY_OVERHEAD_BYTES} bytes in addition to \
                 its key and value",
                self.budget_bytes
            )));
        }
        if self.budget_bytes > BUDGET_BYTES_MAX {
            return Err(Error::invalid(format!(
                "a budget of {} bytes is too large: the maximum is {BUDGET_BYTES_MAX}",
                self.budget_bytes
            )));
        }
        if !(1..=SAMPLES_MAX).contains(&self.samples) {
            return Err(Error::invalid(format!(
                "{} samples per eviction: choose 1 to {SAMPLES_MAX}",
                self.samples
            )));
        }
        Ok(())
    }
}
