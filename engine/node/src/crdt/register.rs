//! A last-write-wins register. Losing writes are discarded; lesson 7 measures how many.

use bytes::Bytes;

use super::change::Origin;
use super::dot_store::DotStore;
use super::latest::{LwwStore, StampedValue};
use crate::base::codec::Reader;
use crate::causal::{Actor, Dot, Stamp};
use crate::{Error, NodeId, Result};

/// The key under which the register's single value is stored in the underlying map.
const KEY: Bytes = Bytes::new();

/// A register CRDT: a single value, resolved by last-write-wins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Register {
    pub(super) value: LwwStore,
}

impl Register {
    /// Returns the current value, or `None` if the register is unassigned or deleted.
    #[must_use]
    pub fn value(&self) -> Option<&Bytes> {
        self.value.get(&KEY)?.value.as_ref()
    }

    pub(super) fn assign(&mut self, value: &Bytes, origin: &Origin) {
        let written = StampedValue::new(Some(value.clone()), origin);
        self.value.write(&KEY, written);
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        deleted_placeholder().max_encoded_len() + self.value.max_encoded_len()
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        match self.value.get(&KEY) {
            Some(written) => written.encode(out),
            None if self.value.has_state_beyond_winners() => deleted_placeholder().encode(out),
            None => {}
        }
        self.value.encode_state_beyond_winners(out);
    }

    /// Decodes a register. `whole` must be the buffer that `input` reads from, because the value is a zero-copy slice
    /// of it.
    pub(super) fn decode(input: &mut Reader<'_>, whole: &Bytes) -> Result<Self> {
        let mut winner = DotStore::default();
        if !input.rest().is_empty() {
            let written = StampedValue::decode(input, whole)?;
            if written.value.is_some() {
                winner.writes.insert(KEY, vec![written]);
            } else if written != deleted_placeholder() {
                return Err(Error::corruption(
                    "a CRDT register has write metadata but no value",
                ));
            }
        }
        let value = LwwStore(winner).decode_context_and_losing_writes(input, whole)?;
        Ok(Self { value })
    }
}

/// Returns the placeholder write that is encoded in place of a deleted value.
fn deleted_placeholder() -> StampedValue {
    let actor = Actor::new(NodeId(0), 0);
    StampedValue {
        stamp: Stamp::default(),
        dot: Dot { actor, counter: 0 },
        value: None,
    }
}
