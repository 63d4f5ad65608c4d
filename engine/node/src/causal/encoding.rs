//! The binary encoding of a cell.
//!
//! ```text
//! seen   counters: count, then (actor, counter) each; single dots: count, then each dot
//! live   count, then for each: dot, stamp, flags, deadline (if flag 2), length-prefixed value (if flag 1)
//! tokens count, then for each: stamp, token (8 bytes), dot
//! own    0, or 1 followed by the actor
//! ```
//!
//! Numbers are varints. Lists are sorted in ascending order, so each cell has a single canonical encoding. Stored bytes
//! may be corrupt, so decoding rejects input that [`Cell::encode`] would not have produced.

use bytes::Bytes;

use super::cell::Cell;
use super::dot::{Actor, Dot};
use super::hlc::Stamp;
use super::live::{Live, Version};
use super::tokens::TokenLog;
use super::vector::VersionVector;
use crate::base::codec::{Reader, put_slice, put_varint, varint_len};
use crate::base::limits::VALUE_BYTES_MAX;
use crate::base::time::Wall;
use crate::{Error, Result};

const HAS_VALUE: u8 = 1;
const HAS_DEADLINE: u8 = 2;

impl Cell {
    /// Encodes the cell for storage on disk.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut out = Vec::new();
        self.encode_into(&mut out);
        out
    }

    /// Appends the output of [`encode`](Self::encode) to `out`, without reallocating if `out` has enough capacity.
    pub fn encode_into(&self, out: &mut Vec<u8>) {
        out.reserve(self.encoded_len());
        self.seen.encode(out);
        put_varint(out, self.live.len() as u64);
        for (dot, version) in self.live.iter() {
            dot.encode(out);
            encode_version(version, out);
        }
        self.tokens.encode(out);
        match self.own {
            None => out.push(0),
            Some(actor) => {
                out.push(1);
                actor.encode(out);
            }
        }
    }

    /// Returns the length of the output of [`encode`](Self::encode), in bytes.
    #[must_use]
    pub fn encoded_len(&self) -> usize {
        let live = self.live.iter();
        let live = live.map(|(dot, version)| dot.encoded_len() + encoded_version_len(version));
        self.seen.encoded_len()
            + varint_len(self.live.len() as u64)
            + live.sum::<usize>()
            + self.tokens.encoded_len()
            + 1
            + self.own.map_or(0, Actor::encoded_len)
    }

    /// Decodes a cell from its on-disk encoding.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if `bytes` is not a valid cell.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        decode(bytes, Bytes::copy_from_slice)
    }

    /// A zero-copy version of [`decode`](Self::decode). The values are slices of `bytes`, so the whole buffer stays in
    /// memory as long as any of them is alive.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`] if `bytes` is not a valid cell.
    pub fn decode_shared(bytes: &Bytes) -> Result<Self> {
        decode(bytes, |value| bytes.slice_ref(value))
    }
}

fn encode_version(version: &Version, out: &mut Vec<u8>) {
    version.stamp.encode(out);
    let value_flag = version.value.as_ref().map_or(0, |_| HAS_VALUE);
    let deadline_flag = version.deadline.map_or(0, |_| HAS_DEADLINE);
    out.push(value_flag | deadline_flag);
    if let Some(deadline) = version.deadline {
        put_varint(out, deadline.0);
    }
    if let Some(value) = &version.value {
        put_slice(out, value);
    }
}

fn encoded_version_len(version: &Version) -> usize {
    let value = version.value.as_ref();
    version.stamp.encoded_len()
        + 1
        + version
            .deadline
            .map_or(0, |deadline| varint_len(deadline.0))
        + value.map_or(0, |value| varint_len(value.len() as u64) + value.len())
}

fn decode(bytes: &[u8], own_value: impl Fn(&[u8]) -> Bytes) -> Result<Cell> {
    let mut input = Reader::new(bytes);
    let seen = VersionVector::decode(&mut input)?;
    let count = input.varint()?;
    let mut live = Live::default();
    for _ in 0..count {
        let dot = Dot::decode(&mut input)?;
        let version = decode_version(&mut input, &own_value)?;
        if !seen.covers(dot) || !live.push_if_in_order(dot, version) {
            return Err(Error::corruption(format!(
                "version {dot} is duplicated, out of order, or missing from the key's version vector"
            )));
        }
    }
    let tokens = TokenLog::decode(&mut input, &seen)?;
    let own = match input.byte()? {
        0 => None,
        1 => Some(Actor::decode(&mut input)?),
        flag => {
            return Err(Error::corruption(format!(
                "a stored key has the invalid actor flag {flag}"
            )));
        }
    };
    input.end()?;
    if let Some(actor) = own.filter(|actor| seen.highest(*actor) == 0) {
        return Err(Error::corruption(format!(
            "actor {actor} is recorded as the local writer but is missing from the key's version vector"
        )));
    }
    Ok(Cell {
        seen,
        live,
        tokens,
        own,
    })
}

fn decode_version(input: &mut Reader<'_>, own_value: &impl Fn(&[u8]) -> Bytes) -> Result<Version> {
    let stamp = Stamp::decode(input)?;
    let flags = input.byte()?;
    if flags & !(HAS_VALUE | HAS_DEADLINE) != 0 {
        return Err(Error::corruption(format!(
            "a version has the invalid flags {flags}"
        )));
    }
    let deadline = match flags & HAS_DEADLINE {
        0 => None,
        _ => Some(Wall(input.varint()?)),
    };
    let value = match flags & HAS_VALUE {
        0 => None,
        _ => Some(own_value(input.slice(VALUE_BYTES_MAX)?)),
    };
    Ok(Version {
        value,
        stamp,
        deadline,
    })
}
