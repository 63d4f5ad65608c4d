//! The record that is stored under each Redis key.
//!
//! ```text
//! record = type:1  [deadline:8]  [id:varint  length:varint]  body
//! ```
//!
//! The top bit of the type says whether a deadline follows. Only collections have an id and a length.

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_varint, varint_len};
use kvorum_base::{Error, Result};

const HAS_DEADLINE: u8 = 0x80;

/// The type of a Redis value. The numbers are part of the storage format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueType {
    /// A string, which can also be used as a counter or a bitmap.
    String = 0,
    /// A map from fields to values.
    Hash = 1,
    /// A sequence of elements.
    List = 2,
    /// An unordered set of members.
    Set = 3,
    /// A set of members that are ordered by score.
    SortedSet = 4,
    /// A sequence of entries with increasing IDs. Unlike the other collections, it can be empty.
    Stream = 5,
}

impl ValueType {
    pub(crate) const ALL: [Self; 6] = [
        Self::String,
        Self::Hash,
        Self::List,
        Self::Set,
        Self::SortedSet,
        Self::Stream,
    ];

    /// Returns the name that `TYPE` replies with.
    #[must_use]
    pub fn name(self) -> &'static str {
        ["string", "hash", "list", "set", "zset", "stream"][self as usize]
    }
}

/// A string, or the metadata of a collection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRecord {
    /// The value's type.
    pub kind: ValueType,
    /// The last millisecond of Unix time in which the key exists.
    pub deadline_ms: Option<u64>,
    /// The number of elements in a collection, or 0 for a string.
    pub len: u64,
    /// A string's value. A collection can keep a few bytes of its own here, such as the position of a list's head.
    pub body: Bytes,
    /// The id under which a collection's elements are stored. A new collection always gets a new id.
    pub(super) id: u64,
}

impl KeyRecord {
    /// Creates the record of a string.
    #[must_use]
    pub fn string(value: Bytes, deadline_ms: Option<u64>) -> Self {
        Self {
            kind: ValueType::String,
            deadline_ms,
            len: 0,
            body: value,
            id: 0,
        }
    }

    pub(super) fn is_collection(&self) -> bool {
        self.kind != ValueType::String
    }

    pub(super) fn encode(&self) -> Bytes {
        // With the exact capacity, the conversion to `Bytes` needs no further allocation.
        let numbers = [self.id, self.len];
        let numbers = if self.is_collection() {
            &numbers[..]
        } else {
            &[]
        };
        let head = self.deadline_ms.map_or(1, |_| 9)
            + numbers.iter().map(|n| varint_len(*n)).sum::<usize>();
        let mut out = Vec::with_capacity(head + self.body.len());
        out.push(self.kind as u8 | self.deadline_ms.map_or(0, |_| HAS_DEADLINE));
        if let Some(deadline) = self.deadline_ms {
            out.extend_from_slice(&deadline.to_be_bytes());
        }
        numbers
            .iter()
            .for_each(|number| put_varint(&mut out, *number));
        out.extend_from_slice(&self.body);
        out.into()
    }

    pub(super) fn decode(mut stored: Bytes) -> Result<Self> {
        let (mut record, head) = Self::decode_without_body(&stored)?;
        bytes::Buf::advance(&mut stored, head);
        record.body = stored;
        Ok(record)
    }

    /// Decodes everything except the body, and returns the body's offset.
    pub(super) fn decode_without_body(stored: &[u8]) -> Result<(Self, usize)> {
        let mut reader = Reader::new(stored);
        let tag = reader.byte()?;
        let mut record = Self::string(Bytes::new(), None);
        record.kind = *ValueType::ALL
            .get(usize::from(tag & !HAS_DEADLINE))
            .ok_or_else(|| Error::corruption(format!("a key has the unknown type {tag}")))?;
        if tag & HAS_DEADLINE != 0 {
            record.deadline_ms = Some(bytes::Buf::get_u64(&mut reader.take(8)?));
        }
        if record.is_collection() {
            (record.id, record.len) = (reader.varint()?, reader.varint()?);
        }
        Ok((record, stored.len() - reader.rest().len()))
    }
}
