//! Reads an answer in the unit that its question asks for, such as `90 min` for hours or `6.9k writes/s` for QPS.

use kvorum::base::internal::units::names::{
    POWERS, bytes_per_unit, is_counted_noun, is_in_word_list, normalize_unit, parse_multiplier,
    seconds_per_unit, strip_rate_suffix,
};
use kvorum::base::internal::units::{
    self, parse_numeral, parse_with_unit_factor, strip_hedge_words,
};
pub use kvorum::base::internal::units::{is_bit_rate, parse_count, parse_fraction};

use super::qualifier::is_qualifier;

/// Words that start a remark after a quantity, as in `90% of the keys` or `400 MB/s per node`.
const REMARKS: &str = "of per in on at for each total left";

/// What separates the two numbers of a fraction, as in `1 in 6`.
const RATIOS: [&str; 4] = ["/", " in ", " out of ", " of "];

/// A bare number above this is the count itself, even if the question asks for thousands or millions.
const MULTIPLE_MAX: f64 = 10_000.0;

/// A size in bytes, which remembers whether it was written in decimal or binary units.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Size {
    /// The number of bytes.
    pub bytes: f64,
    /// The base of the units: 1,000 for `kB` and `MB`, or 1,024 for `KiB` and `MiB`.
    pub base: f64,
}

impl Size {
    /// Rejects zero, and remembers whether `text` has a binary unit.
    fn from_typed(bytes: f64, text: &str, expected: &str) -> Result<Self, String> {
        if bytes == 0.0 {
            return Err(format!(
                "'{}' is not {expected}; it must be above zero",
                text.trim()
            ));
        }
        let is_binary = text.to_ascii_lowercase().contains("ib");
        let base = if is_binary { 1024.0 } else { 1000.0 };
        Ok(Self { bytes, base })
    }

    /// Formats the fraction `share` of this size, in the largest unit that gives a value of at least 1.
    #[must_use]
    pub fn format_fraction(self, share: f64) -> String {
        let mut amount = self.bytes * share;
        let mut unit = String::new();
        for letter in POWERS.chars() {
            if amount < self.base {
                break;
            }
            amount /= self.base;
            unit = match self.base == 1024.0 {
                true => format!("{}i", letter.to_ascii_uppercase()),
                false => letter.to_string(),
            };
        }
        match unit.is_empty() {
            true => format!("{amount:.0} B"),
            false => format!("{amount:.1} {unit}B"),
        }
    }
}

/// Parses a size such as `2KB`, `1.5 TB`, `100GiB`, `200m`, `4096` or `2,000 bytes`.
///
/// # Errors
/// Returns a message with examples of valid sizes.
pub fn parse_size(text: &str) -> Result<Size, String> {
    Size::from_typed(units::parse_size(text)?, text, "a size such as 500MB")
}

/// Reads a rate and returns it in bytes per second: `250MB/s`, `600M`, `400Mb/s`, `10Gbps`.
///
/// # Errors
/// Explains how to write a rate. For a unit such as `mb/s`, which could mean bits or bytes, it names both.
pub fn parse_data_rate(text: &str) -> Result<Size, String> {
    Size::from_typed(
        units::parse_data_rate(text)?,
        text,
        "a rate such as 250MB/s",
    )
}

/// Parses a duration such as `90 min`, `1h 30m`, `250ms` or `3 days`, and returns it in seconds.
///
/// # Errors
/// Returns a message with examples of valid durations.
pub fn parse_seconds(text: &str) -> Result<f64, String> {
    // Answers are graded without regard to letter case, so `5M` is five minutes here.
    units::parse_seconds(text)
        .or_else(|error| units::parse_seconds(&text.to_lowercase()).map_err(|_| error))
}

/// Parses a quantity and returns it in `unit`. The text may be a bare number, a number word, or a value in a compatible
/// unit, such as `90 min` when `unit` is hours. If `unit` is `%`, a fraction such as `1/2` is converted to a
/// percentage.
///
/// # Errors
/// Returns a message if the text isn't a number or has an incompatible unit.
pub fn parse_in_unit(text: &str, unit: &str) -> Result<f64, String> {
    let mut plain = strip_hedge_words(strip_trailing_remark(strip_hedge_words(text)));
    if unit == "dollars" {
        plain = strip_currency(plain);
    }
    let whole = |text: &str| parse_with_unit_factor(text, |rest| rest.is_empty().then_some(1.0));
    if unit == "%"
        && let Some((above, below)) = RATIOS.iter().find_map(|sign| plain.split_once(sign))
        && let (Some(above), Some(below)) = (whole(above), whole(below))
        && above.abs() <= below.abs()
        && below != 0.0
    {
        return Ok(100.0 * above / below);
    }
    // A question that asks for bytes per second names its unit, so only a clear bit rate is converted.
    if unit.ends_with("B/s")
        && is_bit_rate(plain)
        && let (Ok(told), Ok(one)) = (
            parse_data_rate(plain),
            parse_data_rate(&format!("1 {unit}")),
        )
    {
        return Ok(told.bytes / one.bytes);
    }
    if let Some((multiple, "")) = parse_multiplier(unit).filter(|_| unit.len() > 1) {
        let value = parse_with_unit_factor(plain, |rest| conversion_factor(rest, ""))
            .ok_or("that is not a number")?;
        let is_count = value.abs() > MULTIPLE_MAX;
        return Ok(if is_count { value / multiple } else { value });
    }
    if let Some(value) = parse_with_unit_factor(plain, |rest| conversion_factor(rest, unit)) {
        return Ok(value);
    }
    if let (Some(size), Ok(span)) = (seconds_per_unit(unit), parse_seconds(plain)) {
        return Ok(span / size);
    }
    Err(match parse_numeral(plain) {
        Some((_, rest)) if !rest.trim().is_empty() && !unit.is_empty() => {
            format!("'{}' is not a number in {unit}", text.trim())
        }
        _ => "that is not a number".to_owned(),
    })
}

/// Reduces an amount of money such as `$14k a month` to its number.
fn strip_currency(text: &str) -> &str {
    let ends = ["/month", "/mo", " per month", " a month", "USD", "usd", "$"];
    let amount = text.trim_start_matches('$');
    ends.iter()
        .fold(amount, |text, end| text.strip_suffix(end).unwrap_or(text))
        .trim()
}

/// Strips a remark such as "of the keys" from the end of a quantity. A remark that could change the value is kept, so
/// that the text is rejected.
fn strip_trailing_remark(text: &str) -> &str {
    let lower = text.to_ascii_lowercase();
    let start = lower.match_indices(' ').map(|(at, _)| at).find(|at| {
        let words: Vec<&str> = lower[*at..].split_whitespace().collect();
        let is_harmless = |word: &&str| {
            word.chars().all(char::is_alphabetic)
                && !is_qualifier(word)
                && seconds_per_unit(word).is_none()
        };
        words
            .first()
            .is_some_and(|first| is_in_word_list(REMARKS, first))
            && words.iter().all(is_harmless)
            && words != ["per", "cent"]
    });
    start.map_or(text, |start| &text[..start])
}

/// Returns whether `text` is more than a bare number, for example because it has a unit or is a fraction.
pub(crate) fn has_unit(text: &str) -> bool {
    !matches!(
        parse_numeral(strip_trailing_remark(strip_hedge_words(text))),
        Some((_, ""))
    )
}

/// Returns whether two unit names are equivalent, such as `percent` and `%`, or `writes per second` and `writes/s`.
pub(crate) fn units_match(one: &str, other: &str) -> bool {
    normalize_unit(one) == normalize_unit(other)
}

/// Returns the factor that converts the typed unit `rest` to the unit `wanted`, or `None` if they are incompatible.
fn conversion_factor(rest: &str, wanted: &str) -> Option<f64> {
    let (told, wanted) = (normalize_unit(rest), normalize_unit(wanted));
    let (told_plain, told_rate) = strip_rate_suffix(&told);
    let (wanted_plain, wanted_rate) = strip_rate_suffix(&wanted);
    if let Some((amount, period)) = told.rsplit_once('/').or_else(|| told.rsplit_once("per "))
        && let (true, false, Some(seconds)) = (wanted_rate, told_rate, seconds_per_unit(period))
    {
        return Some(conversion_factor(amount, &wanted_plain)? / seconds);
    }
    // The learner may omit "per second" or the name of the thing being counted.
    let fits = |told: &str| told.is_empty() || told == wanted || told == wanted_plain;
    if fits(&told) || (told_rate && wanted_rate && told_plain.is_empty()) {
        return Some(1.0);
    }
    if told_rate && !wanted_rate {
        return None;
    }
    if let Some(one) = bytes_per_unit(&wanted_plain).filter(|_| !wanted_plain.is_empty()) {
        return Some(bytes_per_unit(&told_plain)? / one);
    }
    if let Some(one) = seconds_per_unit(&wanted_plain) {
        return Some(seconds_per_unit(&told_plain)? / one);
    }
    if wanted == "%" {
        return None;
    }
    // The learner may call the things being counted by another name, such as "requests" for "queries".
    let (factor, thing) = parse_multiplier(&told_plain).unwrap_or((1.0, &told_plain));
    let is_known = |word: &str| word == wanted_plain || is_counted_noun(word);
    let names_it = thing.is_empty() || wanted.is_empty() || thing.split_whitespace().any(is_known);
    (names_it && thing.split_whitespace().all(is_noun)).then_some(factor)
}

/// Returns whether `word` can name something that is counted, as opposed to a unit or a qualifier.
fn is_noun(word: &str) -> bool {
    word.chars().all(char::is_alphabetic)
        && seconds_per_unit(word).is_none()
        && bytes_per_unit(word).is_none()
        && parse_multiplier(word).is_none()
        && !is_qualifier(word)
}
