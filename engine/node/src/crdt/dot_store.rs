//! A dot store: keyed writes, plus a version vector that records which writes have been seen.
//!
//! Each write is stored with its dot (write ID). A dot that has been seen but is no longer stored was replaced or
//! removed, so no tombstone is needed. A merge keeps a dot if both sides store it, or if one side stores it and the
//! other has not seen it.
//!
//! Each dot therefore moves through three states in order: unseen, stored, removed. A merge picks the later state.
//!
//! One counter per actor is enough for the vector, because an actor bases each change on all of its earlier ones (see
//! the [module](super)). A state that has seen an actor's write 7 also knows the fate of writes 1 to 6.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::wire::{DOT_BYTES_MAX, VARINT_BYTES_MAX};
use crate::Result;
use crate::base::codec::{Reader, put_varint};
use crate::causal::{Actor, Dot, VersionVector};

/// A version vector without gaps: the counter of the latest write seen from each actor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct SeenWrites(BTreeMap<Actor, u64>);

/// A stored write that is identified by a dot.
pub(super) trait Dotted: Clone + Ord {
    fn dot(&self) -> Dot;
}

impl Dotted for Dot {
    fn dot(&self) -> Dot {
        *self
    }
}

/// A map from keys to their live writes, plus the set of all writes seen. A write that has been seen but is no longer
/// in the map has been removed, so no tombstones are needed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct DotStore<W> {
    pub(super) seen: SeenWrites,
    /// The live writes of each key. Each list is sorted and nonempty, and `seen` covers every write in it.
    pub(super) writes: BTreeMap<Bytes, Vec<W>>,
}

impl<W> Default for DotStore<W> {
    fn default() -> Self {
        Self {
            seen: SeenWrites::default(),
            writes: BTreeMap::new(),
        }
    }
}

impl SeenWrites {
    pub(super) fn covers(&self, dot: Dot) -> bool {
        self.counter_for_actor(dot.actor) >= dot.counter
    }

    fn counter_for_actor(&self, actor: Actor) -> u64 {
        self.0.get(&actor).copied().unwrap_or(0)
    }

    pub(super) fn observe(&mut self, dot: Dot) {
        let mine = self.0.entry(dot.actor).or_insert(0);
        *mine = dot.counter.max(*mine);
    }

    pub(super) fn join(&mut self, other: &Self) {
        other.latest_dots().for_each(|dot| self.observe(dot));
    }

    pub(super) fn contains_actor(&self, actor: Actor) -> bool {
        self.0.contains_key(&actor)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// Iterates over the latest dot of each actor.
    pub(super) fn latest_dots(&self) -> impl Iterator<Item = Dot> + '_ {
        let dot = |(&actor, &counter)| Dot { actor, counter };
        self.0.iter().map(dot)
    }

    /// Removes the actors whose latest write `other` already covers.
    pub(super) fn remove_covered_actors(&mut self, other: &Self) {
        self.0
            .retain(|actor, counter| *counter > other.counter_for_actor(*actor));
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        VARINT_BYTES_MAX + self.0.len() * DOT_BYTES_MAX
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        put_varint(out, self.0.len() as u64);
        self.latest_dots().for_each(|dot| dot.encode(out));
    }

    pub(super) fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let mut seen = Self::default();
        for _ in 0..input.varint()? {
            seen.observe(Dot::decode(input)?);
        }
        Ok(seen)
    }
}

impl From<&VersionVector> for SeenWrites {
    /// Converts the per-actor counters and ignores the individual dots that follow a gap.
    fn from(vector: &VersionVector) -> Self {
        Self(vector.counters().collect())
    }
}

impl<W: Dotted> DotStore<W> {
    pub(super) fn merge(&mut self, other: &Self) {
        let seen = &self.seen;
        self.writes.retain(|key, mine| {
            let theirs = other.writes.get(key).map_or(&[][..], Vec::as_slice);
            let stands = |dot| theirs.iter().any(|write| write.dot() == dot);
            mine.retain(|write| stands(write.dot()) || !other.seen.covers(write.dot()));
            !mine.is_empty()
        });
        for (key, theirs) in &other.writes {
            let unseen = |write: &&W| !seen.covers(write.dot());
            let mut unseen_entries = theirs.iter().filter(unseen).cloned().peekable();
            if unseen_entries.peek().is_some() {
                let mine = self.writes.entry(key.clone()).or_default();
                mine.extend(unseen_entries);
                mine.sort_unstable();
            }
        }
        self.seen.join(&other.seen);
    }

    /// Removes the writes that `context` covers. They are also marked as seen, so a later merge cannot bring them in
    /// from another replica.
    pub(super) fn remove_observed(&mut self, context: &VersionVector) {
        self.remove_where(|_, write| context.covers(write.dot()));
        self.seen.join(&SeenWrites::from(context));
    }

    pub(super) fn remove_where(&mut self, gone: impl Fn(&Bytes, &W) -> bool) {
        self.writes.retain(|key, writes| {
            writes.retain(|write| !gone(key, write));
            !writes.is_empty()
        });
    }

    /// Returns `true` if `seen` covers every live write, which must hold for any valid stored state.
    pub(super) fn has_seen_all_live_writes(&self) -> bool {
        let mut writes = self.writes.values().flatten();
        writes.all(|write| self.seen.covers(write.dot()))
    }
}
