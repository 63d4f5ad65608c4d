//! An in-memory key-value cache with a memory budget, TTLs and eviction (lesson 9).
//!
//! ```text
//!   put --> fits? --no--> [ remove expired entries ] --> [ evict by policy ] --> stored, or Overloaded
//!   get --> index --> entry --> expired? --yes--> removed (lazy expiration), a miss
//!   expire_due --> timing wheel, or samples of 20 --> removed (active expiration)
//! ```
//!
//! - The budget counts each entry's key, its value and [`ENTRY_OVERHEAD_BYTES`]. It is never exceeded after an
//!   operation returns.
//! - An expired value is never returned, even if its memory hasn't been reclaimed yet.
//! - A plain `put` clears the key's previous TTL, like `SET` in Redis.
//! - Expirations and evictions are counted separately: an expired value is no longer valid, while an evicted value was
//!   removed only to free memory.
//!
//! ```
//! use kvorum::expiry::NEVER_MS;
//! use kvorum::expiry::cache::{ByteCache, CacheConfig};
//!
//! let mut cache = ByteCache::new(CacheConfig::default())?;
//! cache.put(b"session", b"alice", 1_000, 0)?;
//! cache.put(b"page", b"<html>", NEVER_MS, 0)?;
//! assert_eq!(cache.get(b"session", 999), Some(b"alice".as_slice()));
//! assert_eq!(cache.get(b"session", 1_000), None);
//! assert_eq!(cache.stats().expired_lazily, 1);
//! # Ok::<(), kvorum::Error>(())
//! ```

mod active;
mod budget;
mod config;
mod entries;
#[cfg(test)]
mod tests;

use active::ExpiryTracker;
pub use active::{
    ActiveExpiry, CYCLE_SAMPLE_KEYS, CYCLE_STALE_PERCENT_MAX, EXPIRE_ENTRIES_USUAL, Sweep,
};
pub use config::{BUDGET_BYTES_MAX, CacheConfig, MaxmemoryPolicy};
pub use entries::ENTRY_OVERHEAD_BYTES;
use entries::Entries;

use super::policy::{EvictionPolicy, Item, Scope};
use crate::Result;
use crate::base::rng::Rng;

/// The outcome of a put.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stored {
    /// The key was new.
    New,
    /// The key already had a value, which was replaced.
    Replaced,
    /// The admission policy rejected the entry in favor of existing ones. The key now has no value.
    Refused,
    /// The given expiration time had already passed. The key now has no value.
    Expired,
}

/// A cache's cumulative counters and current size.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CacheStats {
    /// The number of gets that found a value.
    pub hits: u64,
    /// The number of gets that found no value or an expired one.
    pub misses: u64,
    /// The number of entries evicted to free memory.
    pub evictions: u64,
    /// The number of puts that the admission policy rejected.
    pub refused: u64,
    /// The number of expired entries that were removed when they were accessed.
    pub expired_lazily: u64,
    /// The number of expired entries that were removed without being accessed.
    pub expired_actively: u64,
    /// The number of entries in the cache, including expired ones that haven't been removed yet.
    pub entries: u64,
    /// The number of bytes that the current entries count against the budget.
    pub bytes: u64,
}

impl CacheStats {
    /// Returns the fraction of gets that found a value, or 0 if there have been no gets.
    #[must_use]
    pub fn hit_ratio(&self) -> f64 {
        self.hits as f64 / (self.hits + self.misses).max(1) as f64
    }
}

/// The reason for removing an entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RemovalCause {
    Deleted,
    Evicted,
    ExpiredLazily,
    ExpiredActively,
}

/// An in-memory key-value cache with a memory budget and per-key TTLs. The [module docs](self) list its guarantees.
#[derive(Debug)]
pub struct ByteCache {
    budget_bytes: u64,
    /// Which entries can be evicted. `None` disables eviction.
    scope: Option<Scope>,
    /// The eviction policy, which is notified about every entry. It is `Some` exactly when `scope` is.
    policy: Option<Box<dyn EvictionPolicy>>,
    entries: Entries,
    tracker: ExpiryTracker,
    bytes: u64,
    /// The part of `bytes` that is used by entries with a TTL.
    volatile_bytes: u64,
    counters: CacheStats,
}

impl ByteCache {
    /// Creates an empty cache.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if a setting is out of range.
    pub fn new(config: CacheConfig) -> Result<Self> {
        config.validate()?;
        let mut rng = Rng::from_seed(config.seed);
        let policy = config.policy.build_eviction_policy(&config, rng.fork());
        Ok(Self {
            budget_bytes: config.budget_bytes,
            scope: config.policy.scope(),
            policy,
            entries: Entries::new(rng.next_u64()),
            tracker: ExpiryTracker::new(config.active_expiry, rng),
            bytes: 0,
            volatile_bytes: 0,
            counters: CacheStats::default(),
        })
    }

    /// Returns the value of `key`. If the entry expired at or before `now_ms`, this removes it and returns `None`.
    pub fn get(&mut self, key: &[u8], now_ms: u64) -> Option<&[u8]> {
        let Some(slot) = self.find_unexpired(key, now_ms) else {
            self.counters.misses += 1;
            return None;
        };
        self.counters.hits += 1;
        if let Some(policy) = &mut self.policy {
            policy.on_hit(slot, now_ms);
        }
        Some(self.entries.get(slot).value())
    }

    /// Returns the expiration time of `key`, or [`NEVER_MS`](super::NEVER_MS) if it has no TTL. Returns `None` if the
    /// key is missing or has expired. This doesn't count as an access for eviction.
    #[must_use]
    pub fn deadline_ms(&self, key: &[u8], now_ms: u64) -> Option<u64> {
        let slot = self.entries.find_slot(self.entries.hash(key), key)?;
        let deadline_ms = self.entries.get(slot).deadline_ms;
        (deadline_ms > now_ms).then_some(deadline_ms)
    }

    /// Stores a value that expires at `deadline_ms`, replacing the key's previous value and expiration time. With
    /// [`NEVER_MS`](super::NEVER_MS), the value stays until it is evicted.
    ///
    /// # Errors
    /// Returns [`Error::TooLarge`](crate::Error::TooLarge) if the key, the value or the whole entry exceeds its limit.
    /// Returns [`Error::Overloaded`](crate::Error::Overloaded) if the cache is full and the policy can't evict enough.
    /// In both cases, the cache is unchanged.
    pub fn put(
        &mut self,
        key: &[u8],
        value: &[u8],
        deadline_ms: u64,
        now_ms: u64,
    ) -> Result<Stored> {
        self.check_entry_size_limits(key, value)?;
        let before = self.find_unexpired(key, now_ms);
        if deadline_ms <= now_ms {
            if let Some(slot) = before {
                self.remove(slot, RemovalCause::Deleted);
            }
            return Ok(Stored::Expired);
        }
        let item = Item {
            key_hash: self.entries.hash(key),
            weight_bytes: (key.len() + value.len() + ENTRY_OVERHEAD_BYTES) as u32,
            deadline_ms,
        };
        if !self.free_memory_for_item(key, item, now_ms)? {
            self.counters.refused += 1;
            return Ok(Stored::Refused);
        }
        Ok(match self.entries.find_slot(item.key_hash, key) {
            Some(slot) => {
                self.untrack_entry(slot);
                self.entries.replace(slot, key, value, deadline_ms);
                self.track_entry(slot);
                if let Some(policy) = &mut self.policy {
                    policy.on_update(slot, item, now_ms);
                }
                Stored::Replaced
            }
            None => {
                let slot = self.entries.insert(item, key, value);
                self.track_entry(slot);
                if let Some(policy) = &mut self.policy {
                    policy.on_insert(slot, item, now_ms);
                }
                Stored::New
            }
        })
    }

    /// Removes `key`. Returns `false` if the key is missing or has expired.
    pub fn delete(&mut self, key: &[u8], now_ms: u64) -> bool {
        let found = self.find_unexpired(key, now_ms);
        if let Some(slot) = found {
            self.remove(slot, RemovalCause::Deleted);
        }
        found.is_some()
    }

    /// Returns the cache's counters and current size.
    #[must_use]
    pub fn stats(&self) -> CacheStats {
        CacheStats {
            entries: self.entries.len() as u64,
            bytes: self.bytes,
            ..self.counters
        }
    }

    /// Returns the cache's memory budget, in bytes.
    #[must_use]
    pub fn budget_bytes(&self) -> u64 {
        self.budget_bytes
    }
}
