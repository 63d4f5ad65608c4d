//! Formats numbers and lists for the reports about a design, so that every report prints a figure in the same way.

use core::fmt::Display;

pub use kvorum::blocking::internal::join_with_and;

/// The significant digits of a number that isn't printed in full.
const PRINTED_DIGITS: usize = 4;

/// Rounds to a number of significant digits.
#[must_use]
pub fn round_to_digits(number: f64, digits: usize) -> f64 {
    let rounded = format!("{number:.*e}", digits - 1);
    rounded.parse().unwrap_or(number)
}

/// Formats a number in the largest of these ascending units that it reaches.
pub(crate) fn format_scaled(number: f64, units: &[(f64, &str)]) -> String {
    let (size, unit) = units.iter().rfind(|it| it.0 <= number).unwrap_or(&units[0]);
    format!("{}{unit}", round_to_digits(number / size, PRINTED_DIGITS))
}

/// Formats a number with commas as thousands separators.
#[must_use]
pub fn format_with_commas(number: u64) -> String {
    let mut text = number.to_string();
    for at in (1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    text
}

/// Formats a count for a sentence, such as `2.5`, `12,000` or `1.5 million`.
#[must_use]
pub fn format_count(count: f64) -> String {
    const UNITS: [(f64, &str); 4] = [
        (1.0, ""),
        (1e6, " million"),
        (1e9, " billion"),
        (1e12, " trillion"),
    ];
    match count.round() as u64 {
        whole @ 1_000..1_000_000 => format_with_commas(whole),
        _ => format_scaled(count, &UNITS),
    }
}

/// Formats a size in decimal units, such as `1.5 GB`.
#[must_use]
pub fn format_bytes(bytes: f64) -> String {
    const UNITS: [(f64, &str); 5] = [
        (1.0, " B"),
        (1e3, " KB"),
        (1e6, " MB"),
        (1e9, " GB"),
        (1e12, " TB"),
    ];
    format_scaled(bytes, &UNITS)
}

/// Formats a fraction as a percentage, such as `99.95%`.
#[must_use]
pub fn format_percent(fraction: f64) -> String {
    format_scaled(fraction * 100.0, &[(1.0, "%")])
}

/// Formats a price in whole dollars, such as `$1,250`.
#[must_use]
pub fn format_dollars(usd: f64) -> String {
    format!("${}", format_with_commas(usd.round() as u64))
}

/// Formats a count with a singular or plural noun, such as `1 key`, `2 keys` or `3 entries`.
#[must_use]
pub fn count_with_noun(count: impl Display, noun: &str) -> String {
    let count = count.to_string();
    match noun.strip_suffix("ry") {
        _ if count == "1" => format!("1 {noun}"),
        Some(stem) => format!("{count} {stem}ries"),
        None => format!("{count} {noun}s"),
    }
}

/// Makes the first letter a capital.
#[must_use]
pub fn capitalize(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

/// Returns the 1-based number of the line that has the byte at `offset`.
#[must_use]
pub fn line_number_at(text: &str, offset: usize) -> usize {
    text.bytes().take(offset).filter(|it| *it == b'\n').count() + 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_rounded_before_they_are_grouped() {
        let prices = [0.4, 999.5, 1_234_567.0].map(format_dollars);
        assert_eq!(prices, ["$0", "$1,000", "$1,234,567"]);
        let counts = [2.5, 999.6, 12_345.0, 1_234_567.0].map(format_count);
        assert_eq!(counts, ["2.5", "1,000", "12,345", "1.235 million"]);
    }

    #[test]
    fn text_may_be_empty_or_outside_ascii() {
        assert_eq!(["", "été"].map(capitalize), ["", "Été"]);
        let lists = [0, 1, 2, 3].map(|count| join_with_and(&["a", "b", "c"][..count]));
        assert_eq!(lists, ["", "a", "a and b", "a, b and c"]);
    }
}
