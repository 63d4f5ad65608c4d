//! Memory accounting for the cache, and freeing space to stay within the budget.

use super::{ByteCache, ENTRY_OVERHEAD_BYTES, RemovalCause};
use crate::base::limits::{KEY_BYTES_MAX, VALUE_BYTES_MAX};
use crate::expiry::policy::{Item, Scope};
use crate::expiry::{NEVER_MS, Slot};
use crate::{Error, Result};

impl ByteCache {
    pub(super) fn check_entry_size_limits(&self, key: &[u8], value: &[u8]) -> Result<()> {
        let bytes = key.len() + value.len() + ENTRY_OVERHEAD_BYTES;
        let budget_bytes = usize::try_from(self.budget_bytes).unwrap_or(usize::MAX);
        let limits = [
            ("a key", key.len(), KEY_BYTES_MAX),
            ("a value", value.len(), VALUE_BYTES_MAX),
            ("a cache entry with its overhead", bytes, budget_bytes),
        ];
        let past = limits.into_iter().find(|(_, actual, limit)| actual > limit);
        past.map_or(Ok(()), |(what, actual, limit)| {
            Err(Error::TooLarge {
                what,
                actual,
                limit,
            })
        })
    }

    /// Returns the slot of `key`. If the entry has expired, this removes it and returns `None`.
    pub(super) fn find_unexpired(&mut self, key: &[u8], now_ms: u64) -> Option<Slot> {
        let slot = self.entries.find_slot(self.entries.hash(key), key)?;
        if self.entries.get(slot).deadline_ms > now_ms {
            return Some(slot);
        }
        self.remove(slot, RemovalCause::ExpiredLazily);
        None
    }

    /// Frees enough memory for `item`, first by removing expired entries and then by evicting. Returns `false` if the
    /// admission policy rejects the new entry.
    pub(super) fn free_memory_for_item(
        &mut self,
        key: &[u8],
        item: Item,
        now_ms: u64,
    ) -> Result<bool> {
        let incoming = u64::from(item.weight_bytes);
        loop {
            let own = self.entries.find_slot(item.key_hash, key);
            let after = self.bytes - self.entry_weight_bytes(own) + incoming;
            if after <= self.budget_bytes {
                return Ok(true);
            }
            if let Some(slot) = self.tracker.pop_expired(now_ms) {
                self.remove(slot, RemovalCause::ExpiredActively);
                continue;
            }
            if after - self.evictable_bytes_except(own) > self.budget_bytes {
                return Err(self.over_budget_error(after));
            }
            let policy = self.policy.as_mut();
            let Some((victim, policy)) =
                policy.and_then(|policy| Some((policy.victim(item, now_ms)?, policy)))
            else {
                return Err(self.over_budget_error(after));
            };
            if own.is_none() && !policy.admit(item, victim) {
                return Ok(false);
            }
            self.remove(victim, RemovalCause::Evicted);
        }
    }

    fn entry_weight_bytes(&self, slot: Option<Slot>) -> u64 {
        slot.map_or(0, |slot| u64::from(self.entries.get(slot).weight_bytes()))
    }

    /// Returns the number of bytes that the policy could evict, excluding `own`, the entry being replaced.
    fn evictable_bytes_except(&self, own: Option<Slot>) -> u64 {
        match self.scope {
            None => 0,
            Some(Scope::All) => self.bytes - self.entry_weight_bytes(own),
            Some(Scope::Volatile) => {
                let own = own.filter(|slot| self.entries.get(*slot).deadline_ms != NEVER_MS);
                self.volatile_bytes - self.entry_weight_bytes(own)
            }
        }
    }

    fn over_budget_error(&self, after: u64) -> Error {
        let budget = self.budget_bytes;
        let over = after - budget;
        let why = match self.scope {
            None => "noeviction never evicts entries",
            Some(Scope::All) => "its policy chose no entry to evict",
            Some(Scope::Volatile) => {
                "its policy evicts only entries with a TTL, and there are too few of those"
            }
        };
        Error::Overloaded {
            detail: format!(
                "the write would put the cache {over} bytes over its budget of {budget} bytes, and {why}: delete \
                 keys, give keys a TTL, raise the budget, or choose a policy such as allkeys-lru"
            ),
        }
    }

    /// Removes the entry in `slot` from the byte counts and the expiration tracker.
    pub(super) fn untrack_entry(&mut self, slot: Slot) {
        let entry = self.entries.get(slot);
        let bytes = u64::from(entry.weight_bytes());
        self.bytes -= bytes;
        if entry.deadline_ms != NEVER_MS {
            self.volatile_bytes -= bytes;
            self.tracker.remove(slot);
        }
    }

    /// Adds the entry in `slot` to the byte counts and, if it has a TTL, to the expiration tracker.
    pub(super) fn track_entry(&mut self, slot: Slot) {
        let entry = self.entries.get(slot);
        let bytes = u64::from(entry.weight_bytes());
        self.bytes += bytes;
        if entry.deadline_ms != NEVER_MS {
            self.volatile_bytes += bytes;
            self.tracker.insert(slot, entry.deadline_ms);
        }
        assert!(
            self.bytes <= self.budget_bytes,
            "the cache must stay within its memory budget after a write"
        );
    }

    pub(super) fn remove(&mut self, slot: Slot, cause: RemovalCause) {
        self.untrack_entry(slot);
        self.entries.remove(slot);
        if let Some(policy) = &mut self.policy {
            match cause {
                RemovalCause::Evicted => policy.on_evict(slot),
                _ => policy.on_remove(slot),
            }
        }
        match cause {
            RemovalCause::Deleted => {}
            RemovalCause::Evicted => self.counters.evictions += 1,
            RemovalCause::ExpiredLazily => self.counters.expired_lazily += 1,
            RemovalCause::ExpiredActively => self.counters.expired_actively += 1,
        }
    }
}
