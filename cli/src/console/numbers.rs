//! Formats numbers for display.

use std::fmt;

/// Formats a count with a singular or plural noun, such as `1 key`, `2 keys` or `3 entries`.
#[must_use]
pub fn count_with_noun(count: impl fmt::Display, noun: &str) -> String {
    kvorum_design::count_with_noun(count, noun)
}

/// Formats a number with commas as thousands separators.
#[must_use]
pub fn format_with_commas(number: u64) -> String {
    kvorum_design::format_with_commas(number)
}

/// Formats a byte count in binary units, such as `1.5 MiB`.
#[must_use]
pub fn bytes(count: u64) -> String {
    let units = ["B", "KiB", "MiB", "GiB", "TiB"];
    let mut value = count as f64;
    let mut unit = 0;
    while value >= 1024.0 && unit + 1 < units.len() {
        value /= 1024.0;
        unit += 1;
    }
    match unit {
        0 => format!("{count} B"),
        _ => format!("{value:.1} {}", units[unit]),
    }
}

#[cfg(test)]
mod tests {
    use super::format_with_commas;

    #[test]
    fn numbers_are_grouped_by_thousands() {
        let grouped = [0, 7, 999, 1_000, 65_536, 1_234_567].map(format_with_commas);
        assert_eq!(grouped, ["0", "7", "999", "1,000", "65,536", "1,234,567"]);
    }
}
