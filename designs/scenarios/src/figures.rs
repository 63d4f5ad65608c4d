//! Rounds and formats numbers as the interviewer says them.

use kvorum_design::round_to_digits;

/// Rounds a positive number to two significant digits.
pub fn round_to_two_significant_digits(value: f64) -> f64 {
    round_to_digits(value, 2)
}

pub fn format_count(value: f64) -> String {
    kvorum_design::format_count(round_to_two_significant_digits(value))
}
