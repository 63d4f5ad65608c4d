//! Parses command arguments as numbers, options and ranges, with the error messages that Redis clients expect.

use core::ops::Range;

use bytes::Bytes;
use smallvec::SmallVec;

use crate::resp::{Resp, whole_number};

/// The maximum number of bytes of an argument that are matched as an option or quoted in an error.
const SHOWN_BYTES_MAX: usize = 128;

/// Returns the start of an argument as text, for use in an error.
pub fn display_argument(word: &[u8]) -> String {
    String::from_utf8_lossy(&word[..word.len().min(SHOWN_BYTES_MAX)]).into_owned()
}

/// Converts an argument to lowercase for case-insensitive matching.
pub fn lowercase_argument(word: &[u8]) -> String {
    display_argument(word).to_ascii_lowercase()
}

/// Like [`lowercase_argument`], without allocating. A long argument is cut to a length that no keyword has.
pub fn keyword(word: &[u8]) -> SmallVec<[u8; 16]> {
    word.iter().take(16).map(u8::to_ascii_lowercase).collect()
}

/// Returns the error for a subcommand that `command` doesn't have.
pub fn unknown_subcommand(command: &str, subcommand: &[u8]) -> Resp {
    Resp::err(format_args!(
        "unknown subcommand '{}'. Try {command} HELP.",
        display_argument(subcommand)
    ))
}

/// Returns the error for an unknown or misplaced option.
pub fn syntax_error() -> Resp {
    Resp::err("syntax error")
}

/// Returns the error for a command with too few or too many arguments.
pub fn wrong_arity_error(command: &[u8]) -> Resp {
    Resp::err(format_args!(
        "wrong number of arguments for '{}' command",
        lowercase_argument(command)
    ))
}

/// Parses a signed 64-bit integer.
pub fn integer(word: &[u8]) -> Result<i64, Resp> {
    whole_number(word).ok_or_else(|| Resp::err("value is not an integer or out of range"))
}

/// Parses a count, which must not be negative.
pub fn count(word: &[u8]) -> Result<usize, Resp> {
    let count = whole_number(word).and_then(|count| usize::try_from(count).ok());
    count.ok_or_else(|| Resp::err("value is out of range, must be positive"))
}

/// Parses an integer that must be at least `least`. `why` is the error message for any other argument.
pub fn at_least(word: &[u8], least: u64, why: &str) -> Result<u64, Resp> {
    let number = whole_number(word).and_then(|number| u64::try_from(number).ok());
    number
        .filter(|number| *number >= least)
        .ok_or_else(|| Resp::err(why))
}

/// Parses a timeout in whole milliseconds.
pub(crate) fn parse_timeout_ms(word: &[u8]) -> Result<u64, Resp> {
    let ms = integer(word).map_err(|_| Resp::err("timeout is not an integer or out of range"))?;
    u64::try_from(ms).map_err(|_| Resp::err("timeout is negative"))
}

/// Parses a floating-point number. NaN is rejected.
pub fn float(word: &[u8]) -> Result<f64, Resp> {
    let number = str::from_utf8(word)
        .ok()
        .and_then(|text| text.parse::<f64>().ok());
    // Accept infinity only if it is spelled out, not if a numeric literal overflows.
    let is_meant = |number: &f64| {
        number.is_finite() || number.is_infinite() && !word.iter().any(u8::is_ascii_digit)
    };
    // Adding 0.0 turns -0.0 into 0.0.
    number
        .filter(is_meant)
        .map(|number| number + 0.0)
        .ok_or_else(|| Resp::err("value is not a valid float"))
}

/// Returns the arguments starting at index `from` as pairs. Fails if their count is odd.
pub fn pairs(words: &[Bytes], from: usize) -> Result<&[[Bytes; 2]], Resp> {
    match words[from..].as_chunks() {
        (pairs, []) => Ok(pairs),
        _ => Err(wrong_arity_error(&words[0])),
    }
}

/// Returns the optional final argument at index `place`. Fails if more arguments follow it.
pub fn optional(words: &[Bytes], place: usize) -> Result<Option<&Bytes>, Resp> {
    (words.len() <= place + 1)
        .then(|| words.get(place))
        .ok_or_else(syntax_error)
}

/// Converts the inclusive indexes `first` and `last` to a range within `0..length`. Negative indexes count from the
/// end.
pub fn resolve_index_range(first: i64, last: i64, length: usize) -> Range<usize> {
    let length = length as i64;
    let from_start = |place: i64| if place < 0 { place + length } else { place };
    let start = from_start(first).clamp(0, length);
    start as usize..from_start(last).saturating_add(1).clamp(start, length) as usize
}

/// Like [`resolve_index_range`], for `GETRANGE` and `BITCOUNT`, which treat an end before the start of the string as its first byte.
pub fn resolve_string_range(first: i64, last: i64, length: usize) -> Range<usize> {
    match first < 0 && last < first {
        true => 0..0,
        false => resolve_index_range(first, last.max(-(length as i64)), length),
    }
}

/// Adds two integers, and fails on overflow.
pub fn sum(number: i64, by: i64) -> Result<i64, Resp> {
    number
        .checked_add(by)
        .ok_or_else(|| Resp::err("increment or decrement would overflow"))
}

/// Adds two floating-point numbers and formats the result, which must be finite.
pub fn float_sum(number: f64, by: f64) -> Result<Bytes, Resp> {
    match number + by {
        sum if sum.is_finite() => Ok(sum.to_string().into()),
        _ => Err(Resp::err("increment would produce NaN or Infinity")),
    }
}
