//! Generates and replays access traces, to compare eviction policies without a real store.

use super::policy::{EvictionPolicy, Item};
use super::slots::SlotMap;
use super::{NEVER_MS, Slot};
use crate::base::hash::hash64;
use crate::base::rng::Rng;

/// A Zipf distribution over `0..keys`, in which `i` has a probability proportional to `1 / (i + 1)^exponent`. A few
/// keys are hot and most are rare. Web and storage traces typically have an exponent from 0.6 to 1.1.
#[derive(Clone, Debug)]
pub struct Zipf {
    /// The cumulative probability of each key.
    up_to: Vec<f64>,
}

impl Zipf {
    /// Creates a distribution over `keys` keys, with a minimum of one. It uses 8 bytes per key.
    #[must_use]
    pub fn new(keys: u32, exponent: f64) -> Self {
        let mut total = 0.0;
        let share = |rank: u32| {
            total += 1.0 / f64::from(rank + 1).powf(exponent);
            total
        };
        let mut up_to: Vec<f64> = (0..keys.max(1)).map(share).collect();
        for sum in &mut up_to {
            *sum /= total;
        }
        Self { up_to }
    }

    /// Samples a key from the distribution. Key 0 is the most frequent.
    pub fn draw(&self, rng: &mut Rng) -> u64 {
        let at = rng.unit();
        self.up_to.partition_point(|up_to| *up_to <= at) as u64
    }
}

fn hash(key: u64) -> u64 {
    hash64(&key.to_le_bytes())
}

/// A simulated cache for measuring a policy's hit ratio. It stores only keys, each with weight 1, and every miss tries
/// to insert the key.
#[derive(Debug)]
pub struct Replay {
    policy: Box<dyn EvictionPolicy>,
    keys: SlotMap<u64>,
    capacity: usize,
}

impl Replay {
    /// Creates an empty cache that holds `capacity` keys, with a minimum of one.
    #[must_use]
    pub fn new(capacity: u32, policy: Box<dyn EvictionPolicy>) -> Self {
        Self {
            policy,
            keys: SlotMap::new(),
            capacity: capacity.max(1) as usize,
        }
    }

    /// Accesses `key` and returns `true` on a hit. On a miss, the key is inserted unless the policy rejects it.
    pub fn access(&mut self, key: u64, now_ms: u64) -> bool {
        let item = Item {
            key_hash: hash(key),
            weight_bytes: 1,
            deadline_ms: NEVER_MS,
        };
        let found = self.find_slot(key);
        match found {
            Some(slot) => self.policy.on_hit(slot, now_ms),
            None => self.insert_with_eviction(key, item, now_ms),
        }
        found.is_some()
    }

    /// Accesses `keys` in order, one per millisecond starting at `start_ms`, and returns the hit ratio.
    pub fn hit_ratio(&mut self, keys: impl IntoIterator<Item = u64>, start_ms: u64) -> f64 {
        let (mut hits, mut accesses) = (0_u64, 0_u64);
        for key in keys {
            hits += u64::from(self.access(key, start_ms + accesses));
            accesses += 1;
        }
        hits as f64 / accesses.max(1) as f64
    }

    /// Returns whether `key` is cached. This doesn't count as an access.
    #[must_use]
    pub fn holds(&self, key: u64) -> bool {
        self.find_slot(key).is_some()
    }

    fn find_slot(&self, key: u64) -> Option<Slot> {
        self.keys.find(hash(key), |other| *other == key)
    }

    /// Returns the number of cached keys.
    #[must_use]
    pub fn len(&self) -> usize {
        self.policy.len()
    }

    /// Returns whether the cache is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn insert_with_eviction(&mut self, key: u64, item: Item, now_ms: u64) {
        if self.keys.len() == self.capacity {
            let Some(victim) = self.policy.victim(item, now_ms) else {
                return;
            };
            if !self.policy.admit(item, victim) {
                return;
            }
            self.policy.on_evict(victim);
            self.keys.remove(hash(self.keys[victim]), victim);
        }
        let slot = self.keys.insert(item.key_hash, key);
        self.policy.on_insert(slot, item, now_ms);
    }
}
