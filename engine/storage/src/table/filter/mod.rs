//! SSTable filters, which use a few bits per key to let lookups skip SSTables that don't contain the key.
//!
//! A filter is built from the hashes of an SSTable's keys. It can return false positives, but never false negatives.
//! The hash is the [`hash64`] of the key, which a lookup computes once and reuses for every
//! SSTable.
//!
//! The built-in filter is [`BlockedBloom`]. Implement [`FilterPolicy`] to use a different one.

mod blocked;
mod monkey;
#[cfg(test)]
mod tests;

use core::fmt::Debug;
use std::sync::Arc;

use bytes::Bytes;

use super::options::FilterChoice;
use crate::base::hash::hash64;

pub use blocked::{BlockedBloom, expected_false_positive_rate};
pub use monkey::monkey_bits;

/// The name that identifies the built-in filter in an SSTable's properties.
const BLOCKED_BLOOM_NAME: &str = "kvorum.blocked-bloom";

/// A custom SSTable filter, which replaces the built-in Bloom filter.
pub trait FilterPolicy: Debug + Send + Sync {
    /// Returns the policy's name, which is stored in each SSTable's properties. A stored filter is only queried by a
    /// policy with the same name.
    fn name(&self) -> &str;

    /// Builds a filter from `hashes`, which has one hash per distinct key, using about `bits_per_key` bits per key.
    fn build(&self, hashes: &[u64], bits_per_key: f64) -> Vec<u8>;

    /// Returns whether `filter` may contain the key with this hash. The filter's checksum has already been verified, so
    /// implementations don't need to handle disk corruption.
    fn may_contain(&self, filter: &[u8], hash: u64) -> bool;

    /// Builds a filter from an SSTable's distinct `keys`. By default, it passes their hashes to [`build`](Self::build). A
    /// policy that needs the keys themselves overrides this method and [`may_contain_key`](Self::may_contain_key).
    fn build_from_keys(&self, keys: &[Vec<u8>], bits_per_key: f64) -> Vec<u8> {
        let hashes = Vec::from_iter(keys.iter().map(|key| hash64(key)));
        self.build(&hashes, bits_per_key)
    }

    /// Returns whether `filter` may contain `key`. By default, it passes its hash to [`may_contain`](Self::may_contain).
    fn may_contain_key(&self, filter: &[u8], key: &[u8]) -> bool {
        self.may_contain(filter, hash64(key))
    }
}

/// The in-memory filter of an open SSTable.
#[derive(Debug)]
pub(super) enum TableFilter {
    /// The SSTable has no usable filter, so any key may be present.
    None,
    Blocked(BlockedBloom),
    Custom(Arc<dyn FilterPolicy>, Bytes),
}

/// Builds an SSTable's filter, and returns the policy name and the encoded filter. Both are empty if there are no keys
/// or filters are disabled. Only a custom policy needs the `keys`.
pub(super) fn build_filter(
    choice: &FilterChoice,
    hashes: &[u64],
    keys: &[Vec<u8>],
    bits_per_key: f64,
) -> (String, Vec<u8>) {
    if hashes.is_empty() || bits_per_key <= 0.0 || bits_per_key.is_nan() {
        return (String::new(), Vec::new());
    }
    match choice {
        FilterChoice::BlockedBloom => (
            BLOCKED_BLOOM_NAME.to_owned(),
            BlockedBloom::build(hashes, bits_per_key).encode(),
        ),
        FilterChoice::Custom(policy) => (
            policy.name().to_owned(),
            policy.build_from_keys(keys, bits_per_key),
        ),
    }
}

impl TableFilter {
    /// Decodes a filter section that was written by the policy called `name`. Returns `TableFilter::None` if that
    /// policy is unknown.
    pub(super) fn decode(choice: &FilterChoice, name: &str, section: Bytes) -> crate::Result<Self> {
        Ok(match choice {
            FilterChoice::Custom(policy) if policy.name() == name => {
                Self::Custom(Arc::clone(policy), section)
            }
            _ if name == BLOCKED_BLOOM_NAME => Self::Blocked(BlockedBloom::decode(&section)?),
            _ => Self::None,
        })
    }

    #[inline]
    pub(super) fn may_contain(&self, hash: u64) -> bool {
        match self {
            Self::Blocked(filter) => filter.may_contain(hash),
            Self::None => true,
            Self::Custom(policy, section) => policy.may_contain(section, hash),
        }
    }

    /// Works like [`may_contain`](Self::may_contain), but gives a custom policy the key itself.
    #[inline]
    pub(super) fn may_contain_key(&self, key: &[u8], hash: u64) -> bool {
        match self {
            Self::Custom(policy, section) => policy.may_contain_key(section, key),
            _ => self.may_contain(hash),
        }
    }

    #[inline]
    pub(super) fn is_none(&self) -> bool {
        matches!(self, Self::None)
    }

    /// Returns the memory used by the filter, in bytes.
    pub(super) fn memory_bytes(&self) -> usize {
        match self {
            Self::None => 0,
            Self::Blocked(filter) => filter.bytes(),
            Self::Custom(_, section) => section.len(),
        }
    }
}
