//! Runs the learner's TinyLFU cache in front of a simulated cluster. The learner's code decides which keys are cached.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::expiry::policy::{Lru, TinyLfu};

use super::super::aside::{CAPACITY, Cache, generate_requests, run_cache_aside};
use crate::{Front, Object, Value, Wrong, call};

pub(crate) const FRONT: Front = Front {
    name: "In front of a five-node cluster, your cache matches the hit rate of Kvorum's TinyLFU, even after a scan",
    cases: 3,
    lines: generate_requests,
    run: |lines, stage, stop| {
        let mut cache = LearnerCache {
            cache: stage.create_object(vec![call!("new", CAPACITY)]),
            values: BTreeMap::new(),
            together: BTreeSet::new(),
        };
        let policy = TinyLfu::new(Lru::default());
        run_cache_aside(lines, stage, stop, (&mut cache, Box::new(policy)))
    },
};

struct LearnerCache {
    cache: Object,
    /// The last value read for each key. A value is served only if the learner's cache reports a hit.
    values: BTreeMap<u64, String>,
    /// The keys that were hits since the last miss, all of which must be in the cache at once.
    together: BTreeSet<u64>,
}

impl Cache for LearnerCache {
    fn get(&mut self, key: u64) -> Option<String> {
        let together = &mut self.together;
        let there = self.cache.call(call!("access", key), |there| match there {
            Value::Bool(true) => {
                together.insert(key);
                match together.len() > CAPACITY as usize {
                    true => Err(Wrong::rule(format!(
                        "The cache held {} keys at the same time, but its capacity is {CAPACITY}.",
                        together.len()
                    ))),
                    false => Ok(true),
                }
            }
            Value::Bool(false) => {
                together.clear();
                Ok(false)
            }
            _ => Err(Wrong::rule(
                "`access` must return a boolean that says whether the key was in the cache.",
            )),
        });
        let there = there.unwrap_or(false);
        self.values.get(&key).filter(|_| there).cloned()
    }

    fn fill(&mut self, key: u64, value: &str) {
        self.values.insert(key, value.to_owned());
    }

    fn invalidate(&mut self, key: u64) {
        self.values.remove(&key);
    }
}
