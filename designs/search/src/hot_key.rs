//! A hot key whose value is split over several keys. A write goes to one part, and a read fetches them all.
//!
//! The parts don't share a log, so the reader has to pick the value with the latest timestamp, and a delete has to leave a
//! tombstone. Two parts are enough to show what that costs.

use std::collections::BTreeMap;

use crate::executor::Millis;
use crate::interpreter::{KeyValue, KeyWrite, WriteEffect};

/// The keys in the store. A value that isn't split has only the first.
pub(crate) const PART_KEYS: [&[u8]; 2] = [b"key", b"key2"];

pub(crate) struct KeyParts {
    pub(crate) keys: &'static [&'static [u8]],
    /// The timestamp and the effect that the application stores with each write, by the write's number.
    headers: BTreeMap<u64, (Millis, WriteEffect)>,
}

/// Returns the part that gets a write, if the value is split.
pub(crate) fn part_of(write: KeyWrite) -> usize {
    (write.number as usize + 1) % PART_KEYS.len()
}

impl KeyParts {
    pub(crate) fn new(is_split: bool) -> Self {
        Self {
            keys: if is_split {
                &PART_KEYS
            } else {
                &PART_KEYS[..1]
            },
            headers: BTreeMap::new(),
        }
    }

    /// Returns the part that gets a write, and the write that it stores. A repeat keeps its timestamp if it is idempotent.
    pub(crate) fn place(
        &mut self,
        write: KeyWrite,
        clock: Millis,
        is_idempotent: bool,
    ) -> (usize, KeyWrite) {
        if self.keys.len() == 1 {
            return (0, write);
        }
        if !is_idempotent || !self.headers.contains_key(&write.number) {
            self.headers.insert(write.number, (clock, write.effect));
        }
        let effect = match write.effect {
            WriteEffect::Delete => WriteEffect::Put,
            other => other,
        };
        (part_of(write), KeyWrite { effect, ..write })
    }

    /// Returns the value that a reader gets from the values of all parts.
    pub(crate) fn combine(&self, values: &[KeyValue]) -> KeyValue {
        let header = |value: &KeyValue| self.headers.get(value);
        let latest = values
            .iter()
            .max_by_key(|it| (header(it).map(|it| it.0), **it));
        latest
            .filter(|it| header(it).is_none_or(|it| it.1 != WriteEffect::Delete))
            .map_or(0, |it| *it)
    }
}
