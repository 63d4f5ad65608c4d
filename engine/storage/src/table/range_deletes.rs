//! The encoding of an SSTable's range tombstone section.
//!
//! ```text
//! range-deletes = count  range-delete*      count is LEB128
//! range-delete  = from to  sequence         from and to are length-prefixed; sequence is LEB128
//! ```
//!
//! The tombstones are sorted by start key and then newest first. They may overlap.

use bytes::Bytes;

use crate::base::codec::{Reader, put_slice, put_varint};
use crate::entry::RangeDelete;
use crate::{Error, Result};

/// The minimum encoded size of a range tombstone, in bytes: two key lengths and a sequence number.
const BYTES_MIN: u64 = 3;

pub(super) fn sort_range_deletes(deletes: &mut [RangeDelete]) {
    deletes.sort_by(|a, b| {
        let starts = a.from.cmp(&b.from);
        starts
            .then(b.sequence.cmp(&a.sequence))
            .then_with(|| a.to.cmp(&b.to))
    });
}

pub(super) fn encode(deletes: &[RangeDelete]) -> Vec<u8> {
    let mut out = Vec::new();
    put_varint(&mut out, deletes.len() as u64);
    for delete in deletes {
        put_slice(&mut out, &delete.from);
        put_slice(&mut out, &delete.to);
        put_varint(&mut out, delete.sequence);
    }
    out
}

pub(super) fn decode(section: &Bytes) -> Result<Vec<RangeDelete>> {
    let mut reader = Reader::new(section);
    let count = reader.varint()?;
    if count > section.len() as u64 / BYTES_MIN {
        return Err(Error::corruption(
            "an SSTable's range tombstone count is too large for its section",
        ));
    }
    let mut deletes = Vec::with_capacity(count as usize);
    for _ in 0..count {
        let from = Bytes::copy_from_slice(reader.slice(section.len())?);
        let to = Bytes::copy_from_slice(reader.slice(section.len())?);
        let sequence = reader.varint()?;
        if from >= to {
            return Err(Error::corruption(
                "an SSTable has a range tombstone with an empty key range",
            ));
        }
        deletes.push(RangeDelete { from, to, sequence });
    }
    reader.end()?;
    Ok(deletes)
}
