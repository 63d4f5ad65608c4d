//! The ID of a stream entry, and the forms in which commands accept it.

use core::fmt;

use bytes::Buf as _;
use kvorum_base::codec::Reader;

use crate::data::Fallible;
use crate::resp::{Resp, whole_number};

/// The maximum length of an ID in a command, in bytes.
const ID_TEXT_BYTES_MAX: usize = 127;

/// A time in milliseconds in the high half, and a sequence number in the low half.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StreamEntryId(u128);

impl StreamEntryId {
    pub(super) const MIN: Self = Self(0);
    pub(super) const MAX: Self = Self(u128::MAX);

    pub(super) fn new(ms: u64, sequence: u64) -> Self {
        Self(u128::from(ms) << 64 | u128::from(sequence))
    }

    pub(super) fn decode(stored: &mut Reader<'_>) -> Fallible<Self> {
        Ok(Self(stored.take(size_of::<Self>())?.get_u128()))
    }

    /// Returns the stored form, which has the same order as the IDs.
    pub(super) fn to_bytes(self) -> [u8; 16] {
        self.0.to_be_bytes()
    }

    pub(super) fn timestamp_ms(self) -> u64 {
        (self.0 >> 64) as u64
    }

    pub(super) fn next(self) -> Option<Self> {
        self.0.checked_add(1).map(Self)
    }

    /// Parses `ms-sequence`, or just `ms`, which gets the sequence number `default`.
    pub(super) fn parse(word: &[u8], default: u64) -> Fallible<Self> {
        let (ms, sequence) = split_id(word)?;
        Ok(Self::new(ms, sequence.map_or(Ok(default), parse_id_part)?))
    }

    /// Parses the lower end of a range, and returns the first ID in the range.
    pub(super) fn parse_range_start(word: &[u8]) -> Fallible<Self> {
        Self::parse_bound(word, 0, 1)?.ok_or_else(|| Resp::err("invalid start ID for the interval"))
    }

    /// Parses the upper end of a range, and returns the last ID in the range.
    pub(super) fn parse_range_end(word: &[u8]) -> Fallible<Self> {
        Self::parse_bound(word, u64::MAX, -1)?
            .ok_or_else(|| Resp::err("invalid end ID for the interval"))
    }

    /// Parses one end of a range. An exclusive bound is made inclusive by adding `inward` (1 or -1). Returns `None` if
    /// that addition overflows.
    fn parse_bound(word: &[u8], default: u64, inward: i128) -> Fallible<Option<Self>> {
        Ok(match word {
            b"-" => Some(Self::MIN),
            b"+" => Some(Self::MAX),
            [b'(', id @ ..] => Self::parse(id, default)?
                .0
                .checked_add_signed(inward)
                .map(Self),
            id => Some(Self::parse(id, default)?),
        })
    }
}

impl fmt::Display for StreamEntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.timestamp_ms(), self.0 as u64)
    }
}

/// The ID that `XADD` asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RequestedEntryId {
    /// `*`
    Automatic,
    /// `ms-*`
    AtTime(u64),
    Exact(StreamEntryId),
}

impl RequestedEntryId {
    pub(super) fn parse(word: &[u8]) -> Fallible<Self> {
        if word == b"*" {
            return Ok(Self::Automatic);
        }
        match split_id(word)? {
            (ms, Some(b"*")) => Ok(Self::AtTime(ms)),
            _ => StreamEntryId::parse(word, 0).map(Self::Exact),
        }
    }

    /// Returns the ID for the entry that follows `last`. IDs grow even if the clock goes back.
    pub(super) fn resolve_after(self, last: StreamEntryId, now_ms: u64) -> Fallible<StreamEntryId> {
        let next = last.next().ok_or_else(|| {
            Resp::err("The stream has exhausted the last possible ID, unable to add more items")
        })?;
        match self {
            Self::Automatic => Ok(next.max(StreamEntryId::new(now_ms, 0))),
            Self::AtTime(ms) if ms >= next.timestamp_ms() => {
                Ok(next.max(StreamEntryId::new(ms, 0)))
            }
            Self::Exact(id) if id >= next => Ok(id),
            _ => Err(Resp::err(
                "The ID specified in XADD is equal or smaller than the target stream top item",
            )),
        }
    }
}

/// Returns the time of an ID, and the text after its dash.
fn split_id(word: &[u8]) -> Fallible<(u64, Option<&[u8]>)> {
    if word.len() > ID_TEXT_BYTES_MAX {
        return Err(invalid_id_error());
    }
    // Redis parses an ID as a C string, which ends at a zero byte.
    let text = word.split(|byte| *byte == 0).next().unwrap_or_default();
    let mut parts = text.splitn(2, |byte| *byte == b'-');
    Ok((
        parse_id_part(parts.next().unwrap_or_default())?,
        parts.next(),
    ))
}

/// Parses one half of an ID. Redis falls back to C's `strtoull`, which allows leading spaces, zeros and a sign.
fn parse_id_part(text: &[u8]) -> Fallible<u64> {
    let unsigned = |digits: &[u8]| str::from_utf8(digits).ok()?.parse::<u64>().ok();
    let number = match (whole_number(text), text.trim_ascii_start()) {
        (Some(number), _) => u64::try_from(number).ok(),
        (None, [b'-', digits @ ..]) if !digits.starts_with(b"+") => {
            unsigned(digits).map(u64::wrapping_neg)
        }
        (None, digits) => unsigned(digits),
    };
    number.ok_or_else(invalid_id_error)
}

fn invalid_id_error() -> Resp {
    Resp::err("Invalid stream ID specified as stream command argument")
}
