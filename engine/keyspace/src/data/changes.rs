//! A batch of changes, which becomes one entry in the Raft log.
//!
//! ```text
//! entry  = version:1  change...
//! change = 0 key value  |  1 key  |  2 prefix  |  3 channel message
//! ```
//!
//! The four kinds are a put, a delete, the deletion of all keys with a prefix, and a published message. Each string is
//! preceded by its length as a varint.

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum::base::codec::{Reader, put_slice};
use kvorum::replication::ENTRY_BYTES_MAX;
use kvorum::storage::WriteBatch;
use kvorum::{Error, Result};

use super::region::{DataKey, StoreRegion, prefix_end};

const VERSION: u8 = 1;
const PUT: u8 = 0;
const DELETE: u8 = 1;
const DELETE_PREFIX: u8 = 2;
const PUBLISH: u8 = 3;
/// An upper bound on the size of a change's tag and length fields, in bytes.
pub(super) const CHANGE_OVERHEAD_BYTES: usize = 8;

#[derive(Debug, Default)]
pub(crate) struct ChangeBatch {
    /// The new value of each key, or `None` if the key was deleted.
    pub(super) writes: BTreeMap<DataKey, Option<Bytes>>,
    /// The prefixes of deleted collections and databases. Their ids are never reused, so reads don't check this list.
    pub(super) dropped: Vec<DataKey>,
    /// The published messages, each with its channel.
    pub(super) messages: Vec<[Bytes; 2]>,
    /// An upper bound on the encoded size of the changes, in bytes.
    pub(super) bytes: usize,
}

impl ChangeBatch {
    pub(crate) fn encode(&self) -> Bytes {
        let mut out = Vec::with_capacity(1 + self.bytes);
        out.push(VERSION);
        let mut change = |tag, strings: &[&[u8]]| {
            out.push(tag);
            strings
                .iter()
                .for_each(|string| put_slice(&mut out, string));
        };
        for (key, value) in &self.writes {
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
        // Release the spare capacity, because the log keeps the entry in memory for a while. `self.bytes` overestimates
        // the size if a key was written repeatedly.
        out.shrink_to_fit();
        out.into()
    }
}

/// Decodes a log entry. Its writes are added to `batch`, and its messages to `published`.
pub(crate) fn decode_changes(
    entry: &Bytes,
    region: StoreRegion<'_>,
    batch: &mut WriteBatch,
    published: &mut Vec<[Bytes; 2]>,
) -> Result<()> {
    let mut reader = Reader::new(entry);
    if reader.byte()? != VERSION {
        return Err(Error::corruption(
            "a log entry was written by a later release; use that release",
        ));
    }
    while !reader.rest().is_empty() {
        let (tag, first) = (reader.byte()?, reader.slice(ENTRY_BYTES_MAX)?);
        match tag {
            PUT => _ = batch.put(region.key(first), reader.slice(ENTRY_BYTES_MAX)?),
            DELETE => _ = batch.delete(region.key(first)),
            DELETE_PREFIX => {
                let prefix = region.key(first);
                batch.delete_range(&prefix, prefix_end(&prefix));
            }
            PUBLISH => {
                let message = reader.slice(ENTRY_BYTES_MAX)?;
                published.push([entry.slice_ref(first), entry.slice_ref(message)]);
            }
            _ => {
                return Err(Error::corruption(format!(
                    "a log entry has a change of unknown type {tag}"
                )));
            }
        }
    }
    Ok(())
}
