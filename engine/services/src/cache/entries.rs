//! The cached responses, with their deadlines and their LRU order.

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_base::time::Mono;
use kvorum_node::node::Answer;
use kvorum_storage::expiry::NEVER_MS;
use kvorum_storage::expiry::policy::{EvictionPolicy, Item, Lru, Slot};

/// Exact LRU uses only the order of accesses, so it needs neither an item's details nor the time.
const ITEM: Item = Item {
    key_hash: 0,
    weight_bytes: 1,
    deadline_ms: NEVER_MS,
};

#[derive(Debug)]
struct CachedAnswer {
    slot: Slot,
    answer: Answer,
    deadline: Option<Mono>,
}

impl CachedAnswer {
    fn is_live(&self, now: Mono) -> bool {
        self.deadline.is_none_or(|deadline| now < deadline)
    }
}

#[derive(Debug, Default)]
pub(super) struct CachedAnswers {
    by_key: BTreeMap<Bytes, CachedAnswer>,
    keys: BTreeMap<Slot, Bytes>,
    free: Vec<Slot>,
    lru: Lru,
}

impl CachedAnswers {
    pub(super) fn get(&mut self, key: &Bytes, now: Mono) -> Option<Answer> {
        let entry = self.by_key.get(key)?;
        if !entry.is_live(now) {
            self.remove(key);
            return None;
        }
        self.lru.on_hit(entry.slot, 0);
        Some(entry.answer.clone())
    }

    pub(super) fn insert(&mut self, key: &Bytes, answer: Answer, deadline: Option<Mono>) {
        self.remove(key);
        let next = Slot::try_from(self.keys.len()).expect("the capacity must fit in a slot number");
        let slot = self.free.pop().unwrap_or(next);
        self.lru.on_insert(slot, ITEM, 0);
        self.keys.insert(slot, key.clone());
        self.by_key.insert(
            key.clone(),
            CachedAnswer {
                slot,
                answer,
                deadline,
            },
        );
    }

    /// Evicts and returns the least recently used key, if there are more than `capacity` keys.
    pub(super) fn evict_if_over_capacity(&mut self, capacity: usize) -> Option<Bytes> {
        if self.keys.len() <= capacity {
            return None;
        }
        let key = self.keys.get(&self.lru.victim(ITEM, 0)?)?.clone();
        self.remove(&key);
        Some(key)
    }

    pub(super) fn remove(&mut self, key: &Bytes) {
        if let Some(entry) = self.by_key.remove(key) {
            self.lru.on_remove(entry.slot);
            self.keys.remove(&entry.slot);
            self.free.push(entry.slot);
        }
    }

    pub(super) fn count_live(&self, now: Mono) -> usize {
        self.by_key
            .values()
            .filter(|entry| entry.is_live(now))
            .count()
    }
}
