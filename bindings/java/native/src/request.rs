//! Decodes the requests that `dev.kvorum.internal.Request` writes. Fields come in a fixed order, numbers are
//! big-endian, and every byte string is prefixed with its length.

use core::time::Duration;

use kvorum::base::limits::{CONTEXT_BYTES_MAX, KEY_BYTES_MAX, SCRIPT_BYTES_MAX, VALUE_BYTES_MAX};
use kvorum::node::Level;
use kvorum::{Error, NodeId, Zone};

use crate::failure::Failure;

/// The size of the largest field that Java sends, in bytes. For a longer field, Java sends only the length. This avoids
/// copying a huge value, and the resulting error still reports the engine's own, lower limit.
pub(crate) const FIELD_BYTES_SENT_MAX: usize = 1 << 24;
/// The maximum size of a name, note or message, in bytes.
pub(crate) const TEXT_BYTES_MAX: usize = 1 << 16;
/// The maximum size of a node or zone name, in bytes.
pub(crate) const NAME_BYTES_MAX: usize = 1 << 6;

const _: () = assert!(KEY_BYTES_MAX < FIELD_BYTES_SENT_MAX);
const _: () = assert!(VALUE_BYTES_MAX < FIELD_BYTES_SENT_MAX);
const _: () = assert!(CONTEXT_BYTES_MAX < FIELD_BYTES_SENT_MAX);
const _: () = assert!(SCRIPT_BYTES_MAX < FIELD_BYTES_SENT_MAX);
const _: () = assert!(TEXT_BYTES_MAX < FIELD_BYTES_SENT_MAX);

/// A cursor over the unread bytes of a request from Java.
#[derive(Debug)]
pub(crate) struct Request<'a> {
    rest: &'a [u8],
}

impl<'a> Request<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    fn take_array<const N: usize>(&mut self) -> Result<[u8; N], Failure> {
        let (head, rest) = self
            .rest
            .split_first_chunk::<N>()
            .ok_or_else(truncated_error)?;
        self.rest = rest;
        Ok(*head)
    }

    /// Reads the 64-bit handle of an open object.
    pub(crate) fn read_handle(&mut self) -> Result<u64, Failure> {
        self.take_array().map(u64::from_be_bytes)
    }

    pub(crate) fn read_bool(&mut self) -> Result<bool, Failure> {
        self.take_array().map(|[byte]| byte != 0)
    }

    /// Reads a one-byte index and returns that element of `choices`.
    pub(crate) fn read_enum<T: Copy>(&mut self, choices: &[T]) -> Result<T, Failure> {
        let [place] = self.take_array()?;
        choices
            .get(usize::from(place))
            .copied()
            .ok_or_else(|| Failure::internal(format!("there is no choice {place}")))
    }

    /// Reads a Java `int` or `long` and converts it to `T`. Java has no unsigned types, so the range is checked here.
    pub(crate) fn read_number<T: TryFrom<i64>>(&mut self, what: &str) -> Result<T, Failure> {
        let number = self.take_array().map(i64::from_be_bytes)?;
        T::try_from(number)
            .map_err(|_| Failure::invalid(format!("{what} is {number}: it must not be negative")))
    }

    pub(crate) fn read_float(&mut self) -> Result<f64, Failure> {
        self.take_array().map(f64::from_be_bytes)
    }

    pub(crate) fn read_duration(&mut self, what: &str) -> Result<Duration, Failure> {
        let seconds = self.take_array().map(i64::from_be_bytes)?;
        let nanos = self.take_array().map(u32::from_be_bytes)?;
        let seconds = u64::try_from(seconds).map_err(|_| {
            Failure::invalid(format!("{what} is negative: use a duration of 0 or more"))
        })?;
        if nanos >= 1_000_000_000 {
            return Err(Failure::internal(
                "the nanoseconds of a duration exceed one second",
            ));
        }
        Ok(Duration::new(seconds, nanos))
    }

    /// Reads a length-prefixed byte string of at most `limit` bytes.
    pub(crate) fn read_bytes(
        &mut self,
        what: &'static str,
        limit: usize,
    ) -> Result<&'a [u8], Failure> {
        let actual = self.read_length()?;
        if actual > limit {
            return Err(Error::TooLarge {
                what,
                actual,
                limit,
            }
            .into());
        }
        let (bytes, rest) = self
            .rest
            .split_at_checked(actual)
            .ok_or_else(truncated_error)?;
        self.rest = rest;
        Ok(bytes)
    }

    /// Reads a length-prefixed UTF-8 string of at most `limit` bytes.
    pub(crate) fn read_str(
        &mut self,
        what: &'static str,
        limit: usize,
    ) -> Result<&'a str, Failure> {
        core::str::from_utf8(self.read_bytes(what, limit)?)
            .map_err(|error| Failure::internal(format!("{what} is not UTF-8: {error}")))
    }

    pub(crate) fn read_key(&mut self) -> Result<&'a [u8], Failure> {
        self.read_bytes("key", KEY_BYTES_MAX)
    }

    pub(crate) fn read_node(&mut self) -> Result<NodeId, Failure> {
        let name = self.read_str("node name", NAME_BYTES_MAX)?;
        name.parse()
            .map_err(|error| Failure::invalid(format!("{error}")))
    }

    pub(crate) fn read_zone(&mut self) -> Result<Zone, Failure> {
        let name = self.read_str("zone name", NAME_BYTES_MAX)?;
        name.parse()
            .map_err(|error| Failure::invalid(format!("{error}")))
    }

    /// Reads the name of a table or session.
    pub(crate) fn read_name(&mut self, what: &'static str) -> Result<String, Failure> {
        self.read_str(what, TEXT_BYTES_MAX).map(str::to_owned)
    }

    /// Reads a consistency level, given as a replica count or as a name.
    pub(crate) fn read_consistency_level(&mut self, what: &'static str) -> Result<Level, Failure> {
        parse_level(what, self.read_str(what, NAME_BYTES_MAX)?)
    }

    pub(crate) fn read_option<T>(
        &mut self,
        read: impl FnOnce(&mut Self) -> Result<T, Failure>,
    ) -> Result<Option<T>, Failure> {
        if self.read_bool()? {
            read(self).map(Some)
        } else {
            Ok(None)
        }
    }

    pub(crate) fn read_list<T>(
        &mut self,
        mut read: impl FnMut(&mut Self) -> Result<T, Failure>,
    ) -> Result<Vec<T>, Failure> {
        (0..self.read_length()?).map(|_| read(self)).collect()
    }

    /// Checks that the whole request has been read.
    ///
    /// # Errors
    /// Returns an `internal` error if bytes remain, which means that Java and Rust disagree about the request's fields.
    pub(crate) fn check_fully_read(self) -> Result<(), Failure> {
        match self.rest.len() {
            0 => Ok(()),
            left => Err(Failure::internal(format!(
                "{left} bytes of the request were not read"
            ))),
        }
    }

    fn read_length(&mut self) -> Result<usize, Failure> {
        let length = self.take_array().map(i32::from_be_bytes)?;
        usize::try_from(length).map_err(|_| Failure::internal("a length is negative"))
    }
}

/// Parses a replica count or the name of a consistency level.
pub(crate) fn parse_level(what: &str, text: &str) -> Result<Level, Failure> {
    if let Ok(number) = text.parse::<i64>() {
        return usize::try_from(number)
            .map(Level::Count)
            .map_err(|_| Failure::invalid(format!("{what} is {number}: it must not be negative")));
    }
    let known = Level::NAMED.iter().find(|(name, _)| *name == text);
    known.map(|(_, level)| *level).ok_or_else(|| {
        let names: Vec<&str> = Level::NAMED.iter().map(|(name, _)| *name).collect();
        Failure::invalid(format!(
            "{what} is '{text}': it must be a number or one of {}",
            names.join(", ")
        ))
    })
}

fn truncated_error() -> Failure {
    Failure::internal("the request is truncated")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failure::{STATUS_INTERNAL, status_byte};
    use kvorum::Code;

    #[test]
    fn an_oversized_field_is_rejected_from_its_length_prefix_alone() {
        let length = (KEY_BYTES_MAX + 1) as u32;
        let refused = Request::new(&length.to_be_bytes())
            .read_key()
            .expect_err("too large");
        assert_eq!(refused.status, status_byte(Code::TooLarge));
        assert_eq!(
            refused.text,
            "too large: key has 1025 bytes, the limit is 1024"
        );
    }

    #[test]
    fn a_request_truncated_at_any_offset_is_an_error() {
        let mut whole = Vec::new();
        whole.extend(3_u32.to_be_bytes());
        whole.extend(b"abc");
        whole.extend((-1_i64).to_be_bytes());
        for end in 0..whole.len() {
            let mut request = Request::new(&whole[..end]);
            let read = request
                .read_key()
                .and_then(|_| request.read_number::<i64>("n"));
            assert_eq!(read.expect_err("cut").status, STATUS_INTERNAL, "{end}");
        }
        let mut request = Request::new(&whole);
        assert_eq!(request.read_key().expect("whole"), b"abc");
        assert_eq!(request.read_number::<i64>("n"), Ok(-1));
        assert_eq!(request.check_fully_read(), Ok(()));
    }

    #[test]
    fn negative_numbers_and_durations_are_invalid() {
        let minus = (-1_i64).to_be_bytes();
        let number = Request::new(&minus).read_number::<u32>("nodes");
        assert_eq!(
            number.expect_err("negative").text,
            "invalid argument: nodes is -1: it must not be negative"
        );
        let span = [minus.as_slice(), &0_u32.to_be_bytes()].concat();
        let span = Request::new(&span).read_duration("timeout");
        assert_eq!(
            span.expect_err("negative").status,
            status_byte(Code::InvalidArgument)
        );
    }

    #[test]
    fn trailing_bytes_are_an_internal_error() {
        assert_eq!(
            Request::new(b"x")
                .check_fully_read()
                .expect_err("left")
                .status,
            STATUS_INTERNAL
        );
    }
}
