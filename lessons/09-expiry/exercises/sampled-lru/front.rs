//! Runs the learner's sampled LRU cache in front of a simulated cluster.

use std::collections::BTreeSet;

use kvorum::base::rng::Rng;
use kvorum::expiry::policy::{IdleTime, Sampled, Scope};

use super::super::aside::{CAPACITY, Cache, generate_requests, run_cache_aside};
use crate::{Front, Object, Value, Wrong, call, record};

pub(crate) const FRONT: Front = Front {
    name: "In front of a cluster, your cache matches the hit rate of Kvorum's sampled LRU, with no stale reads",
    cases: 3,
    lines: generate_requests,
    run: |lines, stage, stop| {
        let new = call!("new", CAPACITY, SAMPLES, record!("Random", SEED));
        let mut cache = LearnerCache {
            cache: stage.create_object(vec![new]),
            there: BTreeSet::new(),
        };
        // The policy can't order accesses within one tick, so make the tick short enough that each access has its own.
        let rank = IdleTime::with_tick(1);
        let policy = Sampled::new(rank, Scope::All, SAMPLES, Rng::from_seed(SEED));
        run_cache_aside(lines, stage, stop, (&mut cache, Box::new(policy)))
    },
};

const SAMPLES: usize = 5;
const SEED: u64 = 7;
/// The placeholder value that marks a cache entry as invalidated.
const INVALID: &str = "";

struct LearnerCache {
    cache: Object,
    /// The keys that were inserted and have not been evicted.
    there: BTreeSet<u64>,
}

impl LearnerCache {
    fn put(&mut self, key: u64, value: &str) {
        let there = &mut self.there;
        let is_there = there.contains(&key);
        let is_full = !is_there && there.len() >= CAPACITY as usize;
        let put = call!("put", format!("k{key}"), value);
        let gone = self.cache.call(put, |gone| match gone.text() {
            None if !is_full && *gone == Value::Nothing => Ok(None),
            Some(gone) if is_full => {
                let number = gone.strip_prefix('k').and_then(|gone| gone.parse().ok());
                let number = number.filter(|number| there.contains(number));
                let wrong = || Wrong::rule(format!("{gone} was not in the cache, so it cannot be evicted."));
                number.map(Some).ok_or_else(wrong)
            }
            _ if is_there => Err(Wrong::rule(format!(
                "k{key} is already in the cache, so `put` must not evict anything."
            ))),
            _ => Err(Wrong::rule(format!(
                "The cache holds {} of at most {CAPACITY} keys. Adding a key must return the evicted key if the \
                 cache is full, and nothing otherwise.",
                there.len()
            ))),
        });
        if let Some(gone) = gone.flatten() {
            there.remove(&gone);
        }
        there.insert(key);
    }
}

impl Cache for LearnerCache {
    fn get(&mut self, key: u64) -> Option<String> {
        let is_there = self.there.contains(&key);
        let get = call!("get", format!("k{key}"));
        let value = self.cache.call(get, |value| match value.text() {
            Some(_) if !is_there => Err(Wrong::rule(format!(
                "k{key} is not in the cache, so `get` must not return a value."
            ))),
            None if is_there => Err(Wrong::rule(format!(
                "k{key} is in the cache, so `get` must return its value."
            ))),
            value => Ok(value.map(str::to_owned)),
        });
        value.flatten().filter(|value| value != INVALID)
    }

    fn fill(&mut self, key: u64, value: &str) {
        self.put(key, value);
    }

    fn invalidate(&mut self, key: u64) {
        if self.there.contains(&key) {
            self.put(key, INVALID);
        }
    }
}
