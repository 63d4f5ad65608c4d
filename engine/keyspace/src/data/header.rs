//! The record that lists a shard's databases and counts their keys, so that `DBSIZE` needs no scan.

use bytes::Bytes;
use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_varint};

use super::events::EventFlags;
use super::region::{DataKey, StoreRegion};
use crate::limits::DATABASES;

pub(crate) const HEADER_KEY: &[u8] = b"h";

/// The number of keys in one database of one shard. Expired keys count until the leader deletes them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeyCounts {
    /// The number of keys.
    pub keys: u64,
    /// The number of keys that have a deadline.
    pub expiring: u64,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct DatabaseHeader {
    /// The id under which the database is stored. `FLUSHDB` replaces it, and `SWAPDB` exchanges two ids.
    pub(super) id: u64,
    pub(super) counts: KeyCounts,
    /// No key expires before this time. The sweep for expired keys starts here, which skips the tombstones of earlier
    /// deadlines. The field isn't persisted, so a new leader starts at 0.
    pub(super) earliest_ms: u64,
}

impl DatabaseHeader {
    pub(super) fn key_prefix(&self) -> DataKey {
        let mut key = DataKey::from_slice(b"d");
        push_id(&mut key, self.id);
        key
    }
}

/// Appends an id as a varint. No id's encoding is a prefix of another's.
pub(super) fn push_id(key: &mut DataKey, mut id: u64) {
    while id >= 0x80 {
        key.push(id as u8 | 0x80);
        id >>= 7;
    }
    key.push(id as u8);
}

#[derive(Debug)]
pub(crate) struct ShardHeader {
    pub(super) next_id: u64,
    pub(super) databases: [DatabaseHeader; DATABASES],
    /// A copy of the setting for keyspace notifications, which has its own stored key.
    pub(super) events: EventFlags,
}

impl ShardHeader {
    pub(crate) fn load(region: StoreRegion<'_>) -> Result<Self> {
        Ok(Self {
            events: EventFlags::load(region)?,
            ..Self::decode(region.get(HEADER_KEY)?.as_deref())?
        })
    }

    /// Decodes a stored header. A shard that was never written has none.
    pub(crate) fn decode(stored: Option<&[u8]>) -> Result<Self> {
        let mut header = Self {
            events: EventFlags::default(),
            next_id: DATABASES as u64,
            databases: core::array::from_fn(|id| DatabaseHeader {
                id: id as u64,
                ..DatabaseHeader::default()
            }),
        };
        if let Some(stored) = stored {
            let mut reader = Reader::new(stored);
            header.next_id = reader.varint()?;
            for database in &mut header.databases {
                database.id = reader.varint()?;
                database.counts = KeyCounts {
                    keys: reader.varint()?,
                    expiring: reader.varint()?,
                };
            }
            reader.end()?;
        }
        Ok(header)
    }

    pub(super) fn encode(&self) -> Bytes {
        let mut out = Vec::with_capacity(4 * DATABASES);
        put_varint(&mut out, self.next_id);
        for DatabaseHeader { id, counts, .. } in self.databases {
            [id, counts.keys, counts.expiring]
                .into_iter()
                .for_each(|number| put_varint(&mut out, number));
        }
        out.into()
    }

    pub(super) fn allocate_id(&mut self) -> u64 {
        self.next_id += 1;
        self.next_id - 1
    }

    pub(crate) fn key_counts(&self) -> [KeyCounts; DATABASES] {
        self.databases.map(|database| database.counts)
    }
}
