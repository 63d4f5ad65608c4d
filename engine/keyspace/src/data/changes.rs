//! A batch of changes, which becomes one entry in the Raft log. A large batch becomes several numbered parts.
//!
//! ```text
//! entry  = 1 change...  |  2 part:2 parts:2 change...
//! change = 0 key value  |  1 key  |  2 prefix  |  3 channel message
//! ```
//!
//! The four kinds are a put, a delete, the deletion of all keys with a prefix, and a published message. Each string is
//! preceded by its length as a varint.

use std::collections::VecDeque;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice};
use kvorum_base::{Error, Result};
use kvorum_replication::ENTRY_BYTES_MAX;
use kvorum_storage::storage::WriteBatch;

use super::key_writes::KeyWrites;
use super::region::{DataKey, StoreRegion, prefix_end};
use crate::limits::{BATCH_BYTES_MAX, UNSPLIT_BATCH_BYTES_MAX};

const WHOLE: u8 = 1;
const PART: u8 = 2;
const PART_HEADER_BYTES: usize = 5;
const PUT: u8 = 0;
const DELETE: u8 = 1;
const DELETE_PREFIX: u8 = 2;
const PUBLISH: u8 = 3;
/// An upper bound on the size of a change's tag and length fields, in bytes.
pub(super) const CHANGE_OVERHEAD_BYTES: usize = 8;

#[derive(Debug, Default)]
pub(crate) struct ChangeBatch {
    pub(super) writes: KeyWrites,
    /// The prefixes of deleted collections and databases. Their ids are never reused, so reads don't check this list.
    pub(super) dropped: Vec<DataKey>,
    /// The published messages, each with its channel.
    pub(super) messages: Vec<[Bytes; 2]>,
    /// An upper bound on the encoded size of the changes, in bytes.
    pub(super) bytes: usize,
}

/// An entry's place in a batch that spans several entries.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BatchPart {
    /// The first part has number 0.
    pub(crate) number: usize,
    pub(crate) count: usize,
}

impl BatchPart {
    pub(crate) fn from_entry(entry: &[u8]) -> Option<Self> {
        let &[PART, a, b, c, d, ..] = entry else {
            return None;
        };
        Some(Self {
            number: u16::from_be_bytes([a, b]).into(),
            count: u16::from_be_bytes([c, d]).into(),
        })
    }
}

impl ChangeBatch {
    /// Appends the batch's log entries to `entries`. Tests lower `size_percent` to get smaller parts.
    pub(crate) fn encode(&self, size_percent: usize, entries: &mut VecDeque<Bytes>) {
        let scale = |bytes: usize| bytes / 100 * size_percent.clamp(1, 100);
        let is_split = self.bytes > scale(UNSPLIT_BATCH_BYTES_MAX);
        let header: &[u8] = if is_split {
            &[PART; PART_HEADER_BYTES]
        } else {
            &[WHOLE]
        };
        let mut out = Vec::with_capacity(header.len() + self.bytes.min(UNSPLIT_BATCH_BYTES_MAX));
        out.extend_from_slice(header);
        let mut parts = Vec::new();
        let mut change = |tag, strings: &[&[u8]]| {
            if is_split && out.len() >= scale(BATCH_BYTES_MAX) {
                parts.push(core::mem::replace(&mut out, header.to_vec()));
            }
            out.push(tag);
            strings
                .iter()
                .for_each(|string| put_slice(&mut out, string));
        };
        for (key, value) in self.writes.sorted() {
            match value {
                Some(value) => change(PUT, &[key, value]),
                None => change(DELETE, &[key]),
            }
        }
        for prefix in &self.dropped {
            change(DELETE_PREFIX, &[prefix]);
        }
        for [channel, message] in &self.messages {
            change(PUBLISH, &[channel, message]);
        }
        let count = parts.len() as u16 + 1;
        for (number, mut entry) in (0..count).zip(parts.into_iter().chain([out])) {
            if is_split {
                entry[1..PART_HEADER_BYTES]
                    .copy_from_slice([number, count].map(u16::to_be_bytes).as_flattened());
            }
            // Release the spare capacity, because the log keeps the entry in memory for a while. `self.bytes`
            // overestimates the size if a key was written repeatedly.
            entry.shrink_to_fit();
            entries.push_back(entry.into());
        }
    }
}

pub(crate) enum Change<'a> {
    Put(&'a [u8], &'a [u8]),
    Delete(&'a [u8]),
    DeletePrefix(&'a [u8]),
    /// A channel and a message.
    Publish([&'a [u8]; 2]),
}

/// Adds the writes of a log entry to `batch`.
pub(crate) fn decode_changes(
    entry: &[u8],
    region: StoreRegion<'_>,
    batch: &mut WriteBatch,
) -> Result<()> {
    for_each_change(entry, |change| match change {
        Change::Put(key, value) => _ = batch.put(region.prefixed_key(key), value),
        Change::Delete(key) => _ = batch.delete(region.prefixed_key(key)),
        Change::DeletePrefix(prefix) => {
            let prefix = region.prefixed_key(prefix);
            batch.delete_range(&prefix, prefix_end(&prefix));
        }
        Change::Publish(_) => {}
    })
}

pub(crate) fn for_each_change<'a>(
    entry: &'a [u8],
    mut visit: impl FnMut(Change<'a>),
) -> Result<()> {
    let mut reader = Reader::new(entry);
    match reader.byte()? {
        WHOLE => {}
        PART => _ = reader.take(PART_HEADER_BYTES - 1)?,
        _ => {
            return Err(Error::corruption(
                "a log entry was written by a later release; use that release",
            ));
        }
    }
    while !reader.rest().is_empty() {
        let (tag, first) = (reader.byte()?, reader.slice(ENTRY_BYTES_MAX)?);
        match tag {
            PUT => visit(Change::Put(first, reader.slice(ENTRY_BYTES_MAX)?)),
            DELETE => visit(Change::Delete(first)),
            DELETE_PREFIX => visit(Change::DeletePrefix(first)),
            PUBLISH => visit(Change::Publish([first, reader.slice(ENTRY_BYTES_MAX)?])),
            _ => {
                return Err(Error::corruption(format!(
                    "a log entry has a change of unknown type {tag}"
                )));
            }
        }
    }
    Ok(())
}
