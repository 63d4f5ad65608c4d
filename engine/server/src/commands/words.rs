//! Parses command arguments as numbers, options and ranges, with the error messages that Redis clients expect.

use core::ops::Range;

use bytes::Bytes;

use crate::resp::{Resp, whole_number};

/// The maximum number of bytes of an argument that are matched as an option or quoted in an error.
const SHOWN_BYTES_MAX: usize = 128;

pub(crate) fn shown(word: &[u8]) -> String {
    String::from_utf8_lossy(&word[..word.len().min(SHOWN_BYTES_MAX)]).into_owned()
}

/// Converts an argument to lowercase for case-insensitive matching.
pub(crate) fn option(word: &[u8]) -> String {
    shown(word).to_ascii_lowercase()
}

pub(crate) fn syntax() -> Resp {
    Resp::err("syntax error")
}

pub(crate) fn wrong_count(command: &[u8]) -> Resp {
    Resp::err(format_args!(
        "wrong number of arguments for '{}' command",
        option(command)
    ))
}

pub(crate) fn integer(word: &[u8]) -> Result<i64, Resp> {
    whole_number(word).ok_or_else(|| Resp::err("value is not an integer or out of range"))
}

pub(super) fn count(word: &[u8]) -> Result<usize, Resp> {
    let count = whole_number(word).and_then(|count| usize::try_from(count).ok());
    count.ok_or_else(|| Resp::err("value is out of range, must be positive"))
}

pub(super) fn float(word: &[u8]) -> Result<f64, Resp> {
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
pub(crate) fn pairs(words: &[Bytes], from: usize) -> Result<&[[Bytes; 2]], Resp> {
    match words[from..].as_chunks() {
        (pairs, []) => Ok(pairs),
        _ => Err(wrong_count(&words[0])),
    }
}

/// Returns the optional final argument at index `place`. Fails if more arguments follow it.
pub(super) fn optional(words: &[Bytes], place: usize) -> Result<Option<&Bytes>, Resp> {
    (words.len() <= place + 1)
        .then(|| words.get(place))
        .ok_or_else(syntax)
}

/// Converts the inclusive indexes `first` and `last` to a range within `0..length`. Negative indexes count from the
/// end.
pub(super) fn places(first: i64, last: i64, length: usize) -> Range<usize> {
    let length = length as i64;
    let from_start = |place: i64| if place < 0 { place + length } else { place };
    let start = from_start(first).clamp(0, length);
    start as usize..from_start(last).saturating_add(1).clamp(start, length) as usize
}

pub(super) fn sum(number: i64, by: i64) -> Result<i64, Resp> {
    number
        .checked_add(by)
        .ok_or_else(|| Resp::err("increment or decrement would overflow"))
}

pub(super) fn float_sum(number: f64, by: f64) -> Result<Bytes, Resp> {
    match number + by {
        sum if sum.is_finite() => Ok(sum.to_string().into()),
        _ => Err(Resp::err("increment would produce NaN or Infinity")),
    }
}
