//! Parses the numbers, sizes, fractions, durations and dates that people type. All commands, questions and web pages
//! use these parsers, so the same input means the same thing everywhere.
//!
//! Ambiguous input is rejected with an error that gives both meanings. The numerals and units are the engine's, so
//! scripts and designs accept them too.

#[cfg(feature = "study")]
mod day;
mod qualifier;
mod quantity;
mod range;
#[cfg(feature = "study")]
mod zone;

#[cfg(feature = "study")]
pub use day::parse_date;
pub use quantity::{
    Size, is_bit_rate, parse_count, parse_data_rate, parse_fraction, parse_in_unit, parse_seconds,
    parse_size,
};
#[cfg(feature = "study")]
pub use zone::{at_utc_offset, today};

pub(crate) use kvorum::base::internal::units::{parse_numeral, parse_small_number};
pub(crate) use qualifier::is_qualifier;
pub(crate) use quantity::{has_unit, units_match};
pub(crate) use range::{RANGE_SIGNS, parse_range};
#[cfg(feature = "study")]
pub(crate) use zone::{day_number_at_offset, local_day_number, utc_offset_seconds};
