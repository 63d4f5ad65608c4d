//! The part of a node's store that holds one shard's committed data.

use core::ops::Bound;

use bytes::Bytes;
use kvorum_base::Result;
use kvorum_storage::storage::{Range, Store};
use smallvec::SmallVec;

/// A key in the store. Most keys are short enough to need no allocation.
pub(crate) type DataKey = SmallVec<[u8; INLINE_KEY_BYTES]>;
pub(super) const INLINE_KEY_BYTES: usize = 48;

/// The keys of a store that start with one prefix.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StoreRegion<'a> {
    pub(crate) store: &'a Store,
    pub(crate) prefix: [u8; 2],
}

impl StoreRegion<'_> {
    pub(crate) fn prefixed_key(&self, key: &[u8]) -> DataKey {
        let mut whole = DataKey::from_slice(&self.prefix);
        whole.extend_from_slice(key);
        whole
    }

    pub(crate) fn get(&self, key: &[u8]) -> Result<Option<Bytes>> {
        self.store.get(&self.prefixed_key(key))
    }

    /// Returns the keys from `from` up to but not including `to`. They still have the region's prefix.
    pub(crate) fn range(&self, from: &[u8], to: &[u8]) -> Result<Range> {
        let (from, to) = (self.prefixed_key(from), self.prefixed_key(to));
        self.store
            .range(Bound::Included(&from), Bound::Excluded(&to))
    }
}

/// Returns the first key after all the keys that start with `prefix`, which must contain a byte below 255.
pub(crate) fn prefix_end(prefix: &[u8]) -> DataKey {
    let last = prefix.iter().rposition(|byte| *byte < u8::MAX);
    let last = last.expect("a key prefix must contain a byte below 255");
    let mut end = DataKey::from_slice(&prefix[..=last]);
    end[last] += 1;
    end
}
