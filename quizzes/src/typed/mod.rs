//! Parses the numbers, sizes, fractions, durations and dates that people type. All commands, questions and web pages
//! use these parsers, so the same input means the same thing everywhere.
//!
//! Ambiguous input is rejected with an error that gives both meanings. Scenario scripts use the engine's stricter
//! parsers instead.

#[cfg(feature = "record")]
mod day;
mod number;
mod quantity;

#[cfg(feature = "record")]
pub use day::{day, today};
pub use quantity::{Size, count, in_unit, is_bit_rate, rate, seconds, share, size};

pub(crate) use number::{numeral, small_number};
pub(crate) use quantity::{has_unit, same_unit};
