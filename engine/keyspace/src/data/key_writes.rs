//! The writes of one batch, in key order. Every read checks each batch of the overlay and usually finds nothing, so a batch
//! has a small Bloom filter.

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_base::hash::hash64;

use super::DataKey;

/// The size of the filter, in 64-bit words. It suits a batch of up to about a thousand keys.
const FILTER_WORDS: usize = 128;

#[derive(Debug, Default)]
pub(super) struct KeyWrites {
    /// The new value of each key, or `None` if the key was deleted.
    values: BTreeMap<DataKey, Option<Bytes>>,
    /// Empty until the first write.
    filter: Vec<u64>,
}

fn filter_word_and_bits(hash: u64) -> (usize, u64) {
    let bit = |shift: u32| 1 << (hash >> shift & 63);
    (hash as usize % FILTER_WORDS, bit(16) | bit(24) | bit(32))
}

impl KeyWrites {
    pub(super) fn sorted(&self) -> &BTreeMap<DataKey, Option<Bytes>> {
        &self.values
    }

    /// Looks up a key, given its [`hash64`].
    pub(super) fn get(&self, key: &[u8], hash: u64) -> Option<&Option<Bytes>> {
        let (word, bits) = filter_word_and_bits(hash);
        (self.filter.get(word)? & bits == bits).then(|| self.values.get(key))?
    }

    pub(super) fn insert(&mut self, key: DataKey, value: Option<Bytes>) -> Option<Option<Bytes>> {
        let (word, bits) = filter_word_and_bits(hash64(&key));
        self.filter.resize(FILTER_WORDS, 0);
        self.filter[word] |= bits;
        self.values.insert(key, value)
    }

    pub(super) fn remove(&mut self, key: &[u8]) -> Option<Option<Bytes>> {
        self.values.remove(key)
    }

    pub(super) fn extend(&mut self, newer: Self) {
        for (key, value) in newer.values {
            self.insert(key, value);
        }
    }
}
