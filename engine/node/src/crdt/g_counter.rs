//! A grow-only counter (G-counter).
//!
//! It is implemented as a [`PnCounter`] that rejects decrements (Shapiro et al. 2011, "A comprehensive study", section
//! 3.1.1). The per-actor sums, the merge rule and the guarantees for retries are the same.

use super::change::Origin;
use super::pn_counter::PnCounter;
use crate::base::codec::Reader;
use crate::{Error, Result};

/// A grow-only counter (G-counter) CRDT.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GCounter(PnCounter);

impl GCounter {
    /// Returns the counter's value, which is never negative.
    #[must_use]
    pub fn sum(&self) -> i128 {
        self.0.sum()
    }

    pub(super) fn add(&mut self, delta: i64, origin: &Origin) -> Result<()> {
        if delta < 0 {
            return Err(Error::invalid(format!(
                "a gcounter can only grow, and {delta} would decrease it: use a table of kind counter"
            )));
        }
        self.0.add(delta, origin)
    }

    pub(super) fn is_fully_deleted(&self) -> bool {
        self.0.is_fully_deleted()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    pub(super) fn merge(&mut self, other: &Self) {
        self.0.merge(&other.0);
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        self.0.max_encoded_len()
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        self.0.encode(out);
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let counter = PnCounter::decode(input)?;
        if counter.is_grow_only() {
            return Ok(Self(counter));
        }
        Err(Error::corruption(
            "a grow-only counter (gcounter) contains a decrement",
        ))
    }
}
