//! Converts Python values to engine types. An invalid value raises an error that names the argument.

use core::fmt::Display;
use core::str::FromStr;
use core::time::Duration;

use kvorum::NodeId;
use kvorum::base::limits::{BATCH_KEYS_MAX, RUN_SECONDS_MAX, TTL_MS_MAX};
use kvorum::node::Level;
use pyo3::exceptions::{PyOverflowError, PyTypeError};
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDelta, PyString};

use crate::errors::{invalid_argument, wrong_type_error};

/// The maximum number of characters of a rejected argument to show in an error message.
const SHOWN_CHARS_MAX: usize = 40;

/// Extracts a key or value from `bytes`, or from a `str` encoded as UTF-8.
pub fn extract_bytes<'a>(name: &str, given: &'a Bound<'_, PyAny>) -> PyResult<&'a [u8]> {
    if let Ok(bytes) = given.cast::<PyBytes>() {
        return Ok(bytes.as_bytes());
    }
    match given.cast::<PyString>() {
        Ok(text) => text.to_str().map(str::as_bytes).map_err(|_| {
            invalid_argument(format!(
                "{name} is a str that cannot be encoded as UTF-8 (a lone surrogate); pass bytes instead"
            ))
        }),
        Err(_) => Err(wrong_type_error(name, "bytes or str", given)),
    }
}

/// Extracts a non-negative integer that fits in `T`.
pub fn extract_unsigned<T: TryFrom<u64>>(name: &str, given: &Bound<'_, PyAny>) -> PyResult<T> {
    let refused = || {
        invalid_argument(format!(
            "{name} must be a whole number from 0 to {}, not {}",
            u64::MAX >> (64 - 8 * size_of::<T>()),
            truncated_str(given),
        ))
    };
    match given.extract::<u64>() {
        Ok(number) => T::try_from(number).map_err(|_| refused()),
        Err(error) if error.is_instance_of::<PyOverflowError>(given.py()) => Err(refused()),
        Err(error) if error.is_instance_of::<PyTypeError>(given.py()) => {
            Err(wrong_type_error(name, "a whole number", given))
        }
        Err(error) => Err(error),
    }
}

/// Extracts a 64-bit seed. A negative number is reinterpreted as the unsigned number with the same bits.
pub fn extract_seed(given: &Bound<'_, PyAny>) -> PyResult<u64> {
    match given.extract::<i64>() {
        Ok(number) => Ok(number.cast_unsigned()),
        Err(_) => extract_unsigned("seed", given),
    }
}

/// Extracts a signed 64-bit integer.
pub fn extract_i64(name: &str, given: &Bound<'_, PyAny>) -> PyResult<i64> {
    given.extract::<i64>().map_err(|error| {
        if error.is_instance_of::<PyOverflowError>(given.py()) {
            return invalid_argument(format!(
                "{name} must be a whole number from {} to {}, not {}",
                i64::MIN,
                i64::MAX,
                truncated_str(given)
            ));
        }
        match error.is_instance_of::<PyTypeError>(given.py()) {
            true => wrong_type_error(name, "a whole number", given),
            false => error,
        }
    })
}

/// Extracts a duration given in seconds or as a `timedelta`, up to `RUN_SECONDS_MAX`.
pub fn extract_duration(name: &str, given: &Bound<'_, PyAny>) -> PyResult<Duration> {
    extract_duration_up_to(RUN_SECONDS_MAX, name, given)
}

/// Extracts a TTL given in seconds or as a `timedelta`.
pub fn extract_ttl(name: &str, given: &Bound<'_, PyAny>) -> PyResult<Duration> {
    extract_duration_up_to(TTL_MS_MAX / 1_000, name, given)
}

fn extract_duration_up_to(most: u64, name: &str, given: &Bound<'_, PyAny>) -> PyResult<Duration> {
    let number = match given.is_instance_of::<PyDelta>() {
        true => given.call_method0("total_seconds")?.extract()?,
        false => float(name, given).map_err(|error| {
            match error.is_instance_of::<PyTypeError>(given.py()) {
                true => wrong_type_error(name, "a number of seconds or a timedelta", given),
                false => error,
            }
        })?,
    };
    match Duration::try_from_secs_f64(number) {
        Ok(span) if span <= Duration::from_secs(most) => Ok(span),
        _ => Err(invalid_argument(format!(
            "{name} must be from 0 to {most} seconds, not {}",
            truncated_str(given),
        ))),
    }
}

/// Extracts a consistency level, given as a replica count or as a name such as 'quorum'.
pub fn extract_consistency_level(name: &str, given: &Bound<'_, PyAny>) -> PyResult<Level> {
    if given.is_instance_of::<PyString>() {
        return extract_choice(name, given, Level::NAMED);
    }
    extract_unsigned(name, given).map(Level::Count)
}

/// Looks up a `str` in `words` and returns its value. The error for an unknown word lists the valid ones.
pub fn extract_choice<T: Copy>(
    name: &str,
    given: &Bound<'_, PyAny>,
    words: &[(&str, T)],
) -> PyResult<T> {
    let Ok(text) = given.cast::<PyString>() else {
        return Err(wrong_type_error(name, "a str", given));
    };
    let text = text.to_string_lossy();
    let known = words.iter().find(|(word, _)| *word == text);
    known.map(|(_, value)| *value).ok_or_else(|| {
        let words: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
        invalid_argument(format!(
            "{name} must be one of {}, not '{}'",
            words.join(", "),
            truncated_str(given)
        ))
    })
}

/// Extracts `True` or `False`. Other truthy or falsy values are rejected.
pub fn extract_bool(name: &str, given: &Bound<'_, PyAny>) -> PyResult<bool> {
    given
        .cast::<PyBool>()
        .map(|truth| truth.is_true())
        .map_err(|_| wrong_type_error(name, "True or False", given))
}

/// Extracts a float. An integer that is too large for a float becomes infinity.
pub fn float(name: &str, given: &Bound<'_, PyAny>) -> PyResult<f64> {
    match given.extract::<f64>() {
        Err(error) if error.is_instance_of::<PyOverflowError>(given.py()) => Ok(f64::INFINITY),
        Err(error) if error.is_instance_of::<PyTypeError>(given.py()) => {
            Err(wrong_type_error(name, "a number", given))
        }
        number => number,
    }
}

/// Returns `str(given)`, truncated for use in an error message.
fn truncated_str(given: &Bound<'_, PyAny>) -> String {
    let Ok(text) = given.str() else {
        return "a value too long to print".to_owned();
    };
    let text = text.to_string_lossy();
    match text.char_indices().nth(SHOWN_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.into_owned(),
    }
}

/// Parses a `str` into an engine type, such as a node or zone name.
pub fn parse_name<T: FromStr<Err: Display>>(name: &str, given: &Bound<'_, PyAny>) -> PyResult<T> {
    let Ok(text) = given.cast::<PyString>() else {
        return Err(wrong_type_error(name, "a str", given));
    };
    text.to_string_lossy()
        .parse()
        .map_err(|error| invalid_argument(format!("{name}: {error}")))
}

/// Extracts an iterable of node names. A bare `str` is rejected, even though Python can iterate over its characters.
pub fn extract_nodes(name: &str, given: &Bound<'_, PyAny>) -> PyResult<Vec<NodeId>> {
    let wanted = "a list of nodes, like ['n1', 'n2']";
    if given.is_instance_of::<PyString>() || given.is_instance_of::<PyBytes>() {
        return Err(wrong_type_error(name, wanted, given));
    }
    given
        .try_iter()
        .map_err(|_| wrong_type_error(name, wanted, given))?
        .map(|node| parse_name(name, &node?))
        .collect()
}

/// Extracts an iterable of keys. A single key is rejected, even though Python can iterate over it.
pub fn extract_keys(name: &str, given: &Bound<'_, PyAny>) -> PyResult<Vec<Vec<u8>>> {
    let wanted = "a list of keys, like ['cart', 'seat']";
    if given.is_instance_of::<PyString>() || given.is_instance_of::<PyBytes>() {
        return Err(wrong_type_error(name, wanted, given));
    }
    given
        .try_iter()
        .map_err(|_| wrong_type_error(name, wanted, given))?
        // An iterable without a length may be endless. One key beyond the limit makes the engine reject the batch.
        .take(given.len().unwrap_or(BATCH_KEYS_MAX + 1))
        .map(|key| extract_bytes("key", &key?).map(<[u8]>::to_vec))
        .collect()
}

/// Converts node IDs to the names that Python code uses, such as "n1".
pub fn node_names(nodes: &[NodeId]) -> Vec<String> {
    nodes.iter().map(ToString::to_string).collect()
}
