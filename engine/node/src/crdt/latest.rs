//! Keyed last-write-wins values, shared by the map and the register (Shapiro et al. 2011, "A comprehensive study",
//! section 3.2.1). The later timestamp wins, and the higher dot breaks ties.
//!
//! The [`DotStore`] keeps the losing concurrent writes until the next change. So if a delete has seen only the winner,
//! a concurrent write survives it.

use bytes::Bytes;

use super::change::Origin;
use super::dot_store::{DotStore, Dotted, SeenWrites};
use super::wire::{DOT_BYTES_MAX, STAMP_BYTES_MAX, VARINT_BYTES_MAX};
use crate::base::codec::{Reader, put_slice, put_varint};
use crate::base::limits::VALUE_BYTES_MAX;
use crate::causal::{Dot, Stamp, VersionVector};
use crate::{Error, Result};

/// A written value (or `None` for a removal) with its timestamp and dot. The greatest one wins under last-write-wins.
/// Dots are unique, so the value affects the ordering only in corrupt states.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StampedValue {
    pub(super) stamp: Stamp,
    pub(super) dot: Dot,
    pub(super) value: Option<Bytes>,
}

/// A map from keys to last-write-wins values. Losing concurrent writes are kept until the next change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LwwStore(pub(super) DotStore<StampedValue>);

impl Dotted for StampedValue {
    fn dot(&self) -> Dot {
        self.dot
    }
}

impl StampedValue {
    pub(super) fn new(value: Option<Bytes>, origin: &Origin) -> Self {
        Self {
            stamp: origin.stamp,
            dot: origin.dot,
            value,
        }
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        let value = self.value.as_ref().map_or(0, Bytes::len);
        STAMP_BYTES_MAX + DOT_BYTES_MAX + 1 + VARINT_BYTES_MAX + value
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        self.stamp.encode(out);
        self.dot.encode(out);
        match &self.value {
            None => out.push(0),
            Some(value) => {
                out.push(1);
                put_slice(out, value);
            }
        }
    }

    /// Decodes one write. `whole` must be the buffer that `input` reads from, because the value is a zero-copy slice of
    /// it.
    pub(super) fn decode(input: &mut Reader<'_>, whole: &Bytes) -> Result<Self> {
        Ok(Self {
            stamp: Stamp::decode(input)?,
            dot: Dot::decode(input)?,
            value: match input.byte()? {
                0 => None,
                1 => Some(whole.slice_ref(input.slice(VALUE_BYTES_MAX)?)),
                flag => {
                    return Err(Error::corruption(format!(
                        "a CRDT value has the invalid presence flag {flag}"
                    )));
                }
            },
        })
    }
}

impl LwwStore {
    /// Iterates over each key and its winning write, sorted by key.
    pub(super) fn winning_writes(&self) -> impl ExactSizeIterator<Item = (&Bytes, &StampedValue)> {
        let writes = self.0.writes.iter();
        writes.map(|(key, writes)| (key, winning_write(writes)))
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<&StampedValue> {
        self.0.writes.get(key).map(|writes| winning_write(writes))
    }

    /// Applies a write to `key`, which takes effect unless an existing write has a later timestamp. Also discards the
    /// losing writes of every key.
    pub(super) fn write(&mut self, key: &Bytes, written: StampedValue) {
        self.0.seen.observe(written.dot);
        let writes = self.0.writes.entry(key.clone()).or_default();
        writes.push(written);
        writes.sort_unstable();
        for writes in self.0.writes.values_mut() {
            writes.drain(..writes.len() - 1);
        }
    }

    /// Removes the writes to `key` for which `gone` returns `true`, regardless of their timestamps, and then applies
    /// the new write.
    pub(super) fn replace_writes(
        &mut self,
        key: &Bytes,
        written: StampedValue,
        gone: impl Fn(Dot) -> bool,
    ) {
        self.0
            .remove_where(|other, write| other == key && gone(write.dot));
        self.write(key, written);
    }

    pub(super) fn mark_observed(&mut self, seen: &VersionVector) {
        self.0.seen.join(&SeenWrites::from(seen));
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        let writes = self.0.writes.iter().map(|(key, writes)| {
            let writes = writes.iter().map(StampedValue::max_encoded_len);
            // Allow one extra varint per write, because a losing write is encoded with the index of its key.
            VARINT_BYTES_MAX
                + key.len()
                + writes.map(|bytes| VARINT_BYTES_MAX + bytes).sum::<usize>()
        });
        2 * VARINT_BYTES_MAX + self.0.seen.max_encoded_len() + writes.sum::<usize>()
    }

    /// Returns the version vector implied by the winning writes alone.
    fn winner_context(&self) -> SeenWrites {
        let mut seen = SeenWrites::default();
        self.winning_writes()
            .for_each(|(_, winner)| seen.observe(winner.dot));
        seen
    }

    /// Returns `true` if the state cannot be rebuilt from the winning writes alone, because it has losing writes or has
    /// seen additional dots.
    pub(super) fn has_state_beyond_winners(&self) -> bool {
        let beaten = self.0.writes.values().any(|writes| writes.len() > 1);
        beaten || self.0.seen != self.winner_context()
    }

    /// Encodes the version vector and the losing writes. Writes nothing if the state can be rebuilt from the winning
    /// writes alone.
    pub(super) fn encode_state_beyond_winners(&self, out: &mut Vec<u8>) {
        if !self.has_state_beyond_winners() {
            return;
        }
        self.0.seen.encode(out);
        let writes = self.0.writes.values().enumerate();
        let beaten = writes.flat_map(|(place, writes)| {
            let beaten = &writes[..writes.len() - 1];
            beaten.iter().map(move |write| (place, write))
        });
        let beaten: Vec<(usize, &StampedValue)> = beaten.collect();
        put_varint(out, beaten.len() as u64);
        for (place, write) in beaten {
            put_varint(out, place as u64);
            write.encode(out);
        }
    }

    /// Decodes the optional section written by `encode_state_beyond_winners` and adds it to `self`, which must hold only the winning
    /// writes.
    pub(super) fn decode_context_and_losing_writes(
        mut self,
        input: &mut Reader<'_>,
        whole: &Bytes,
    ) -> Result<Self> {
        if input.rest().is_empty() {
            self.0.seen = self.winner_context();
            return Ok(self);
        }
        self.0.seen = SeenWrites::decode(input)?;
        let mut beaten = Vec::new();
        for _ in 0..input.varint()? {
            beaten.push((input.varint()?, StampedValue::decode(input, whole)?));
        }
        // Each losing write carries the index of its key. Both lists are sorted, so one pass matches them up.
        let mut beaten = beaten.into_iter().peekable();
        for (place, writes) in self.0.writes.values_mut().enumerate() {
            while let Some((_, write)) = beaten.next_if(|(of, _)| *of == place as u64) {
                writes.push(write);
            }
            writes.sort_unstable();
            writes.dedup();
        }
        if beaten.peek().is_some() || !self.0.has_seen_all_live_writes() {
            return Err(Error::corruption(
                "a CRDT value belongs to an unknown field, or its write is missing from the version vector",
            ));
        }
        Ok(self)
    }
}

fn winning_write(writes: &[StampedValue]) -> &StampedValue {
    let last = writes.last();
    last.expect("a key has at least one write")
}
