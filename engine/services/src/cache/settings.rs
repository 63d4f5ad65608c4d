//! The cache's settings and counters.

use core::fmt;
use core::time::Duration;

use kvorum_base::time::ExactMicros;
use kvorum_base::{Error, Result};

use crate::format_on_off;

/// The largest capacity, in keys, which is also the default.
const CAPACITY_KEYS_MAX: usize = 1_000_000;
const TTL_MAX: Duration = Duration::from_secs(365 * 86_400);
const FILL_DELAY_MAX: Duration = Duration::from_secs(60);

/// How values get into the cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CacheWritePolicy {
    /// Cache-aside: only a read that misses fills the cache.
    Aside,
    /// Write-through: an acknowledged put fills the cache too. Any other write invalidates its key.
    Through,
}

/// The settings of a [`Cache`](super::Cache).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CacheSettings {
    /// How long an entry lives after its fill. By default, entries don't expire.
    pub ttl: Option<Duration>,
    /// The number of keys above which the least recently used one is evicted.
    pub capacity: usize,
    /// How values get into the cache. The default is cache-aside.
    pub policy: CacheWritePolicy,
    /// Whether a write removes its key from the cache. It's on by default.
    pub invalidate: bool,
    /// Whether a fill needs a lease, which a write or a restart revokes. Other readers wait for the lease holder.
    pub leases: bool,
    /// Whether concurrent misses for a key share one read from the store.
    pub coalesce: bool,
    /// How long a reader stalls between the store's reply and its fill, as in a garbage collection pause.
    pub fill_delay: Duration,
}

impl Default for CacheSettings {
    fn default() -> Self {
        Self {
            ttl: None,
            capacity: CAPACITY_KEYS_MAX,
            policy: CacheWritePolicy::Aside,
            invalidate: true,
            leases: false,
            coalesce: false,
            fill_delay: Duration::ZERO,
        }
    }
}

impl CacheSettings {
    pub(super) fn validate(&self) -> Result<()> {
        let ttls = Duration::from_millis(1)..=TTL_MAX;
        let problem = if !(1..=CAPACITY_KEYS_MAX).contains(&self.capacity) {
            format!("capacity must be between 1 and {CAPACITY_KEYS_MAX} keys")
        } else if self.ttl.is_some_and(|ttl| !ttls.contains(&ttl)) {
            "ttl must be between 1ms and 365 days, or off".to_owned()
        } else if self.fill_delay > FILL_DELAY_MAX {
            format!("filldelay must be at most {FILL_DELAY_MAX:?}")
        } else if self.policy == CacheWritePolicy::Through && !self.invalidate {
            "invalidate=off needs policy=aside, because every write updates a write-through cache"
                .to_owned()
        } else {
            return Ok(());
        };
        Err(Error::invalid(problem))
    }
}

/// Formats the settings in script syntax.
impl fmt::Display for CacheSettings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let policy = match self.policy {
            CacheWritePolicy::Aside => "aside",
            CacheWritePolicy::Through => "through",
        };
        write!(f, "policy={policy} capacity={}", self.capacity)?;
        for (name, is_on) in [
            ("invalidate", self.invalidate),
            ("leases", self.leases),
            ("coalesce", self.coalesce),
        ] {
            write!(f, " {name}={}", format_on_off(is_on))?;
        }
        if let Some(ttl) = self.ttl {
            write!(f, " ttl={}", ExactMicros(ttl))?;
        }
        write!(f, " filldelay={}", ExactMicros(self.fill_delay))
    }
}

/// What a cache has done since it was created. A restart doesn't reset the counters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CacheCounters {
    /// The reads that the cache answered.
    pub hits: u64,
    /// The reads that found no entry, or found the cache down.
    pub misses: u64,
    /// The misses that shared another read from the store.
    pub coalesced: u64,
    /// The values that reads and write-through puts stored.
    pub fills: u64,
    /// The fills that were rejected because their lease had been revoked.
    pub rejected_fills: u64,
    /// The invalidations that writes sent, whether or not the key was cached.
    pub invalidations: u64,
    /// The entries that were evicted to make room.
    pub evictions: u64,
}
