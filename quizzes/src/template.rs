//! Fills in text templates such as `from {{nodes}} to {{after}} nodes`, and formats their numbers.

use std::collections::BTreeMap;

/// Replaces every `{{name}}` placeholder in `text` with its value from `words`. Returns an error message for the first
/// unknown name or unclosed placeholder.
pub(crate) fn fill_placeholders(
    text: &str,
    words: &BTreeMap<String, String>,
) -> Result<String, String> {
    let mut filled = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(start) = rest.find("{{") {
        let (before, gap) = rest.split_at(start);
        let gap = &gap[2..];
        let Some(end) = gap.find("}}") else {
            return Err("'{{' without '}}'".to_owned());
        };
        let name = gap[..end].trim();
        let word = words
            .get(name)
            .ok_or_else(|| format!("no parameter '{name}' for {{{{{name}}}}}"))?;
        filled.push_str(before);
        filled.push_str(word);
        rest = &gap[end + 2..];
    }
    filled.push_str(rest);
    Ok(filled)
}

/// Formats a number for display. Integers are shown exactly, and other numbers with four significant digits.
pub(crate) fn format_number(number: f64) -> String {
    const SIGNIFICANT: i32 = 4;
    if number == number.trunc() && number.abs() < 1e15 {
        return format!("{number}");
    }
    let magnitude = number.abs().log10().floor() as i32;
    let decimals = usize::try_from(SIGNIFICANT - 1 - magnitude).unwrap_or(0);
    let text = format!("{number:.decimals$}");
    if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        text
    }
}

/// Like [`format_number`], but with commas as thousands separators.
pub(crate) fn format_with_commas(number: f64) -> String {
    let text = format_number(number);
    let (whole, fraction) = text.split_at(text.find('.').unwrap_or(text.len()));
    let mut grouped = String::new();
    for (at, digit) in whole.char_indices() {
        if at > 0 && (whole.len() - at).is_multiple_of(3) && !grouped.ends_with('-') {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped + fraction
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_are_filled_and_unknown_ones_are_reported() {
        let words = BTreeMap::from([("n".to_owned(), "4".to_owned())]);
        assert_eq!(
            fill_placeholders("{{n}} to {{ n }}{", &words).unwrap(),
            "4 to 4{"
        );
        assert!(
            fill_placeholders("{{m}}", &words)
                .unwrap_err()
                .contains("'m'")
        );
        assert!(
            fill_placeholders("{{n", &words)
                .unwrap_err()
                .contains("without")
        );
    }

    #[test]
    fn numbers_keep_four_significant_digits() {
        for (number, text) in [
            (80.0, "80"),
            (250.0 / 3.0, "83.33"),
            (0.9997, "0.9997"),
            (0.000_123_449, "0.0001234"),
            (123_456.7, "123457"),
            (-2.5, "-2.5"),
            (1e20, "100000000000000000000"),
        ] {
            assert_eq!(format_number(number), text);
        }
        for (number, text) in [
            (999.0, "999"),
            (-1000.0, "-1,000"),
            (86_400.7, "86,401"),
            (1e6, "1,000,000"),
        ] {
            assert_eq!(format_with_commas(number), text);
        }
    }
}
