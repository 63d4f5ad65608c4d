//! A map CRDT in which each field is a last-write-wins register.
//!
//! A removed field is kept as a tombstone with the timestamp of the removal, so that an older concurrent write that
//! arrives late cannot bring it back. Deleting the whole key frees these tombstones.

use bytes::{Bytes, BytesMut};

use super::change::Origin;
use super::dot_store::DotStore;
use super::latest::{LwwStore, StampedValue};
use super::wire::VARINT_BYTES_MAX;
use crate::base::codec::{Reader, put_slice, put_varint};
use crate::base::limits::{CRDT_ENTRIES_MAX, VALUE_BYTES_MAX};
use crate::causal::VersionVector;
use crate::{Error, Result};

/// A map CRDT in which each field is resolved by last-write-wins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Map {
    /// Every field that has been set or removed since the key was last deleted.
    pub(super) fields: LwwStore,
}

impl Map {
    /// Iterates over the `(field, value)` pairs, sorted by field and skipping removed fields.
    pub fn fields(&self) -> impl Iterator<Item = (&Bytes, &Bytes)> {
        let fields = self.fields.winning_writes();
        fields.filter_map(|(field, written)| Some((field, written.value.as_ref()?)))
    }

    /// Formats each entry as `field=value`, sorted by field.
    pub(super) fn format_entries(&self) -> impl Iterator<Item = Bytes> {
        self.fields().map(|(field, value)| {
            let mut line = BytesMut::with_capacity(field.len() + 1 + value.len());
            line.extend_from_slice(field);
            line.extend_from_slice(b"=");
            line.extend_from_slice(value);
            line.freeze()
        })
    }

    /// Returns `true` if the map has a value or a tombstone for `field`.
    pub(super) fn has_entry(&self, field: &[u8]) -> bool {
        self.fields.get(field).is_some()
    }

    pub(super) fn set(&mut self, field: &Bytes, value: &Bytes, origin: &Origin) -> Result<()> {
        self.check_field_limit(field)?;
        let written = StampedValue::new(Some(value.clone()), origin);
        self.fields.write(field, written);
        Ok(())
    }

    /// Removes a field by writing a tombstone. The tombstone replaces the writes that `context` covers (all local
    /// writes if there is no context), and it wins over any write with an earlier timestamp.
    pub(super) fn remove_field(
        &mut self,
        field: &Bytes,
        context: Option<&VersionVector>,
        origin: &Origin,
    ) -> Result<()> {
        self.check_field_limit(field)?;
        let gone = |dot| context.is_none_or(|context| context.covers(dot));
        let written = StampedValue::new(None, origin);
        self.fields.replace_writes(field, written, gone);
        Ok(())
    }

    fn check_field_limit(&self, field: &Bytes) -> Result<()> {
        let fields = self.fields.winning_writes().len();
        if self.has_entry(field) || fields < CRDT_ENTRIES_MAX {
            return Ok(());
        }
        Err(Error::TooLarge {
            what: "the map (counting one byte per field, including removed fields)",
            actual: fields + 1,
            limit: CRDT_ENTRIES_MAX,
        })
    }

    pub(super) fn max_encoded_len(&self) -> usize {
        VARINT_BYTES_MAX + self.fields.max_encoded_len()
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        let winners = self.fields.winning_writes();
        put_varint(out, winners.len() as u64);
        for (field, written) in winners {
            put_slice(out, field);
            written.encode(out);
        }
        self.fields.encode_state_beyond_winners(out);
    }

    /// Decodes a map. `whole` must be the buffer that `input` reads from, because the fields and values are zero-copy
    /// slices of it.
    pub(super) fn decode(input: &mut Reader<'_>, whole: &Bytes) -> Result<Self> {
        let mut winners = DotStore::default();
        for _ in 0..input.varint()? {
            let field = whole.slice_ref(input.slice(VALUE_BYTES_MAX)?);
            let written = StampedValue::decode(input, whole)?;
            winners.writes.insert(field, vec![written]);
        }
        let fields = LwwStore(winners).decode_context_and_losing_writes(input, whole)?;
        Ok(Self { fields })
    }
}
