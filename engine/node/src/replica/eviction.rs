//! Chooses the least recently used (LRU) keys of a node that is out of memory.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::types::StoreSwitches;

/// An eviction frees this percentage of the memory, so that one scan of the keys pays for many writes.
const FREED_PERCENT: u64 = 10;

#[derive(Debug)]
pub(super) struct LruEviction {
    /// The size of the keys and values above which the node evicts, or `None` if it never does.
    pub(super) bytes_max: Option<u64>,
    pub(super) evicted_count: u64,
    use_count: u64,
    /// The number of each key's last use. A key that only recovery or repair has stored has none, and is evicted first.
    pub(super) last_use: BTreeMap<Bytes, u64>,
}

impl LruEviction {
    pub(super) fn new(switches: &StoreSwitches) -> Self {
        Self {
            bytes_max: switches.data_bytes_max().filter(|_| switches.evicts),
            evicted_count: 0,
            use_count: 0,
            last_use: BTreeMap::new(),
        }
    }

    pub(super) fn record_use(&mut self, key: &[u8]) {
        if self.bytes_max.is_some() {
            self.use_count += 1;
            *self
                .last_use
                .entry(Bytes::copy_from_slice(key))
                .or_default() = self.use_count;
        }
    }

    pub(super) fn record_eviction(&mut self, key: &Bytes) {
        self.evicted_count += 1;
        *self.last_use.entry(key.clone()).or_default() = 0;
    }

    /// Returns the keys to evict, oldest first, given each key's size in bytes.
    pub(super) fn choose_victims(&self, sizes: &[(Bytes, u64)], bytes_max: u64) -> Vec<Bytes> {
        let (mut by_age, mut used) = (Vec::new(), 0);
        for (index, (key, bytes)) in sizes.iter().enumerate() {
            by_age.push((
                self.last_use.get(key).copied().unwrap_or(0),
                index,
                *bytes as usize,
            ));
            used += bytes;
        }
        by_age.sort();
        let mut victims = Vec::new();
        for (_, index, bytes) in by_age {
            if used <= bytes_max - bytes_max / 100 * FREED_PERCENT {
                break;
            }
            used -= bytes as u64;
            victims.push(sizes[index].0.clone());
        }
        victims
    }
}
