//! Fills in text templates such as `from {{nodes}} to {{after}} nodes`, and formats their numbers.

use std::collections::BTreeMap;

/// The suffix of the entry in a variant's words that holds the index of a parameter's value in its list.
pub(crate) const INDEX_SUFFIX: &str = "#";

/// Replaces every `{{name}}` placeholder in `text` with its value from `words`. `{{name: one | two}}` has a phrase for
/// each value of a parameter, and becomes the phrase of the current value. Returns an error message for the first
/// unknown name or unclosed placeholder.
pub(crate) fn fill_placeholders(
    text: &str,
    words: &BTreeMap<String, String>,
) -> Result<String, String> {
    let mut filled = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, gap)) = rest.split_once("{{") {
        let (parts, after) = split_placeholder(gap).ok_or("'{{' without '}}'")?;
        let (name, first) = match parts[0].split_once(':') {
            Some((name, first)) => (name.trim(), Some(first)),
            None => (parts[0].trim(), None),
        };
        let unknown = || format!("no parameter '{name}' for {{{{{name}}}}}");
        filled.push_str(before);
        if first.is_none() && parts.len() == 1 {
            filled.push_str(words.get(name).ok_or_else(unknown)?);
        } else {
            let index = words.get(&format!("{name}{INDEX_SUFFIX}"));
            let index: usize = index.and_then(|it| it.parse().ok()).ok_or_else(unknown)?;
            let phrase = first
                .into_iter()
                .chain(parts[1..].iter().copied())
                .nth(index);
            let phrase = phrase.filter(|_| first.is_some());
            let phrase = phrase.ok_or_else(|| format!("'{name}' needs a phrase for each value"))?;
            filled.push_str(&fill_placeholders(phrase.trim(), words)?);
        }
        rest = after;
    }
    filled.push_str(rest);
    Ok(filled)
}

/// Splits the text after `{{` into the placeholder's parts, which `|` separates, and the text after its `}}`.
fn split_placeholder(gap: &str) -> Option<(Vec<&str>, &str)> {
    let (mut parts, mut start, mut depth, mut at) = (Vec::new(), 0, 0, 0);
    loop {
        match gap.as_bytes().get(at..)? {
            [b'{', b'{', ..] => (depth, at) = (depth + 1, at + 2),
            [b'}', b'}', ..] if depth > 0 => (depth, at) = (depth - 1, at + 2),
            [b'}', b'}', ..] => {
                parts.push(&gap[start..at]);
                return Some((parts, &gap[at + 2..]));
            }
            [b'|', ..] if depth == 0 => {
                parts.push(&gap[start..at]);
                (start, at) = (at + 1, at + 1);
            }
            _ => at += 1,
        }
    }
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
    fn a_placeholder_can_have_a_phrase_for_each_value() {
        let words = [("n", "4"), ("n#", "1"), ("who", "Ann"), ("who#", "0")];
        let words = BTreeMap::from(words.map(|(name, word)| (name.to_owned(), word.to_owned())));
        let filled = |text| fill_placeholders(text, &words);
        assert_eq!(filled("{{n: three | four}}!").unwrap(), "four!");
        assert_eq!(filled("{{who: | x}}{{n: a | }}").unwrap(), "");
        let nested = "{{n: no | {{who}}: {{who: \u{e9} | b}} | no}}";
        assert_eq!(filled(nested).unwrap(), "Ann: \u{e9}");
        for wrong in ["{{n: one}}", "{{n | a | b}}", "{{m: a}}", "{{n: a | {{n}}"] {
            assert!(filled(wrong).is_err(), "{wrong}");
        }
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
