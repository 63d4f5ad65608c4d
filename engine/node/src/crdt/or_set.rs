//! An observed-remove set (OR-set), in which an insert wins over a concurrent remove and removed elements need no
//! tombstones.
//!
//! This is the optimized OR-set of Bieniusa et al. 2012, "An optimized conflict-free replicated set", figure 2. A
//! [`DotStore`] holds each element with the dots (write IDs) of its inserts.
//!
//! A client's context may cover inserts that this replica has not received yet. As in Riak, the remove is then
//! deferred: it is recorded for that element and applied when those inserts arrive.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::change::Origin;
use super::dot_store::{DotStore, SeenWrites};
use super::wire::{DOT_BYTES_MAX, VARINT_BYTES_MAX};
use crate::base::codec::{Reader, put_slice, put_varint};
use crate::base::limits::{ACTORS_MAX, CRDT_ENTRIES_MAX, VALUE_BYTES_MAX};
use crate::causal::{Dot, VersionVector};
use crate::{Error, Result};

/// An observed-remove set CRDT, in which an insert wins over a concurrent remove.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OrSet {
    inserts: DotStore<Dot>,
    /// Deferred removes. For each element, this holds the inserts that a client removed but this replica has not
    /// received yet.
    awaited: BTreeMap<Bytes, SeenWrites>,
}

impl OrSet {
    /// Iterates over the elements in sorted order.
    pub fn elements(&self) -> impl ExactSizeIterator<Item = &Bytes> {
        self.inserts.writes.keys()
    }

    pub(super) fn insert(&mut self, element: &Bytes, origin: &Origin) -> Result<()> {
        let DotStore { seen, writes } = &mut self.inserts;
        let dot = origin.dot;
        if seen.covers(dot) {
            return Err(Error::invalid(format!(
                "dot {dot} was given before: an insert needs a fresh one"
            )));
        }
        if !writes.contains_key(element) && writes.len() >= CRDT_ENTRIES_MAX {
            return Err(Error::TooLarge {
                what: "the set (counting one byte per element)",
                actual: writes.len() + 1,
                limit: CRDT_ENTRIES_MAX,
            });
        }
        if !seen.contains_actor(dot.actor) && seen.len() >= ACTORS_MAX {
            return Err(Error::Overloaded {
                detail: format!("{ACTORS_MAX} actors have written this set"),
            });
        }
        seen.observe(dot);
        // The new dot replaces the element's earlier dots, because any remove that has seen this insert has also seen
        // those.
        writes.insert(element.clone(), vec![dot]);
        Ok(())
    }

    pub(super) fn remove(&mut self, element: &[u8]) {
        self.inserts.writes.remove(element);
    }

    /// Removes the inserts of `element` that `context` covers, including any that have not reached this replica yet.
    pub(super) fn remove_observed_element(&mut self, element: &Bytes, context: &VersionVector) {
        let seen = SeenWrites::from(context);
        self.awaited.entry(element.clone()).or_default().join(&seen);
        self.apply_deferred_removes();
        let single = |key: &Bytes, dot: &Dot| key == element && context.covers(*dot);
        self.inserts.remove_where(single);
    }

    /// Applies the deferred removes whose inserts have now arrived.
    fn apply_deferred_removes(&mut self) {
        let awaited = &mut self.awaited;
        if awaited.is_empty() {
            return;
        }
        let gone = |key: &Bytes, dot: &Dot| awaited.get(key).is_some_and(|seen| seen.covers(*dot));
        self.inserts.remove_where(gone);
        awaited.retain(|_, seen| {
            seen.remove_covered_actors(&self.inserts.seen);
            !seen.is_empty()
        });
    }

    pub(super) fn mark_observed(&mut self, seen: &VersionVector) {
        self.inserts.seen.join(&SeenWrites::from(seen));
        self.apply_deferred_removes();
    }

    pub(super) fn clear(&mut self) {
        self.inserts.writes.clear();
    }

    pub(super) fn remove_observed(&mut self, context: &VersionVector) {
        self.inserts.remove_observed(context);
        self.apply_deferred_removes();
    }

    pub(super) fn merge(&mut self, other: &Self) {
        self.inserts.merge(&other.inserts);
        for (element, seen) in &other.awaited {
            self.awaited.entry(element.clone()).or_default().join(seen);
        }
        self.apply_deferred_removes();
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        let dots = |dots: &Vec<Dot>| dots.len() * DOT_BYTES_MAX;
        let element =
            |(element, at): (&Bytes, &Vec<Dot>)| 2 * VARINT_BYTES_MAX + element.len() + dots(at);
        let awaited = |(element, seen): (&Bytes, &SeenWrites)| {
            VARINT_BYTES_MAX + element.len() + seen.max_encoded_len()
        };
        2 * VARINT_BYTES_MAX
            + self.inserts.seen.max_encoded_len()
            + self.inserts.writes.iter().map(element).sum::<usize>()
            + self.awaited.iter().map(awaited).sum::<usize>()
    }

    /// Encodes the set. Deferred removes come last, and that section is omitted if there are none.
    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        self.inserts.seen.encode(out);
        put_varint(out, self.inserts.writes.len() as u64);
        for (element, dots) in &self.inserts.writes {
            put_slice(out, element);
            put_varint(out, dots.len() as u64);
            for &dot in dots {
                dot.encode(out);
            }
        }
        if !self.awaited.is_empty() {
            put_varint(out, self.awaited.len() as u64);
            for (element, seen) in &self.awaited {
                put_slice(out, element);
                seen.encode(out);
            }
        }
    }

    /// Decodes a set. `whole` must be the buffer that `input` reads from, because the elements are zero-copy slices of
    /// it.
    pub(super) fn decode(input: &mut Reader<'_>, whole: &Bytes) -> Result<Self> {
        let mut set = Self::default();
        set.inserts.seen = SeenWrites::decode(input)?;
        for _ in 0..input.varint()? {
            let element = whole.slice_ref(input.slice(VALUE_BYTES_MAX)?);
            let mut dots = Vec::new();
            for _ in 0..input.varint()? {
                dots.push(Dot::decode(input)?);
            }
            if dots.is_empty() || !dots.is_sorted_by(|a, b| a < b) {
                return Err(Error::corruption(
                    "an OR-set element has no dots (write IDs), or its dots are duplicated or out of order",
                ));
            }
            set.inserts.writes.insert(element, dots);
        }
        if !set.inserts.has_seen_all_live_writes() {
            return Err(Error::corruption(
                "an OR-set element has a dot (write ID) that is missing from the set's version vector",
            ));
        }
        if !input.rest().is_empty() {
            for _ in 0..input.varint()? {
                let element = whole.slice_ref(input.slice(VALUE_BYTES_MAX)?);
                set.awaited.insert(element, SeenWrites::decode(input)?);
            }
            // A valid state has no empty or already applicable deferred removes. Dropping them here makes the
            // re-encoding check in `State::decode` reject such input.
            set.apply_deferred_removes();
        }
        Ok(set)
    }
}
