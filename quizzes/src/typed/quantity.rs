//! Parses numbers with units, such as `2KB`, `1.5 TB`, `20%`, `200m`, `6.9k writes/s` and `90 min`.

use super::number::{evaluate_arithmetic, parse_numeral, parse_small_number};
use super::qualifier::is_qualifier;

/// Filler phrases that are ignored before a number, separated by `|`. `AFTER` lists those ignored after it.
const BEFORE: &str = "~|\u{2248}|=|it prints|it will print|it returns|it is|it's|it takes|that is|that's|i think|i guess|\
                      i say|the answer is|answer:|about|approximately|approx.|approx|around|roughly|circa|ca.|nearly|\
                      almost|maybe|probably|exactly|up to";
const AFTER: [&str; 4] = ["or so", ".", "!", "?"];

/// The words and one-letter suffixes for each power of 1,000, starting with 1,000 itself.
const THOUSANDS: [&str; 5] = [
    "k thousand grand",
    "m million millions mio mn mil",
    "g b billion billions bn",
    "t trillion trillions tn",
    "p",
];

/// The names of each time unit, with its length in seconds.
const TIMES: [(&str, f64); 10] = [
    ("ns", 1e-9),
    ("us \u{b5}s \u{3bc}s microsecond", 1e-6),
    ("ms msec millisecond", 1e-3),
    ("s sec second", 1.0),
    ("m min minute", 60.0),
    ("h hr hour", 3600.0),
    ("d day", 86_400.0),
    ("w wk week", 604_800.0),
    ("mo month", 2_629_800.0),
    ("y yr year", 31_557_600.0),
];

/// Abbreviations for a count per second, such as queries or transactions per second.
const PER_SECOND: &str = "qps rps tps wps ops iops hz";

/// The things that questions count. A learner may use any of these names for the one in the question.
const COUNTED: &str = "request req query querie read write put get op operation call lookup search searche transaction \
                       order page key record item message node server machine host instance replica member shard \
                       partition hop round level probe ping run sstable file pair collision unit rcu wcu time x";

/// Words that start a remark after a quantity, as in `90% of the keys` or `400 MB/s per node`.
const REMARKS: &str = "of per in on at for each total left";

/// A bare number above this is the count itself, even if the question asks for thousands or millions.
const MULTIPLE_MAX: f64 = 10_000.0;

/// The prefixes of byte units, in order of increasing powers of 1,000.
const POWERS: &str = "kMGTP";

const BITS_PER_BYTE: f64 = 8.0;

/// A size in bytes, which remembers whether it was written in decimal or binary units.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Size {
    /// The number of bytes.
    pub bytes: f64,
    /// The base of the units: 1,000 for `kB` and `MB`, or 1,024 for `KiB` and `MiB`.
    pub base: f64,
}

impl Size {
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

/// Parses a number without a unit, such as `6,900`, `6.9k`, `200m`, `1e6`, `2 million` or `3x`.
///
/// # Errors
/// Returns a message with examples of valid numbers.
pub fn parse_count(text: &str) -> Result<f64, String> {
    parse_with_unit_factor(text, |rest| match rest {
        "" | "x" | "times" => Some(1.0),
        _ => parse_multiplier(rest)
            .filter(|(_, rest)| rest.is_empty())
            .map(|(factor, _)| factor),
    })
    .ok_or_else(|| {
        format!(
            "'{}' is not a number such as 0.2, 6,900, 100M or 1T",
            text.trim()
        )
    })
}

/// Parses a fraction from 0 to 1, such as `20%`, `0.2`, `1/5` or `20 percent`.
///
/// # Errors
/// Returns a message with examples of valid fractions. For a bare number such as `20`, it suggests both `20%` and
/// `0.2`.
pub fn parse_fraction(text: &str) -> Result<f64, String> {
    let told = text.trim();
    let value = parse_with_unit_factor(text, |rest| match rest {
        "" => Some(1.0),
        _ => units_match(rest, "%").then_some(0.01),
    });
    match value {
        Some(value) if (0.0..=1.0).contains(&value) => Ok(value),
        Some(value) if !has_unit(text) && (1.0..=100.0).contains(&value) => Err(format!(
            "'{told}' is more than 1; write a percentage or a fraction, such as {told}% or {}",
            value / 100.0
        )),
        _ => Err(format!("'{told}' is not a fraction such as 20% or 0.2")),
    }
}

/// Parses a size such as `2KB`, `1.5 TB`, `100GiB`, `200m`, `4096` or `2,000 bytes`.
///
/// # Errors
/// Returns a message with examples of valid sizes.
pub fn parse_size(text: &str) -> Result<Size, String> {
    let plain = strip_hedge_words(text);
    let refused = || {
        format!(
            "'{}' is not a size such as 500MB, 100GiB or 2TB",
            text.trim()
        )
    };
    let base = match plain.to_ascii_lowercase().ends_with("ib") {
        true => 1024.0,
        false => 1000.0,
    };
    let bytes = parse_with_unit_factor(plain, bytes_per_unit).ok_or_else(refused)?;
    match bytes >= 1.0 && bytes < f64::powi(1024.0, 6) {
        true => Ok(Size { bytes, base }),
        false => Err(refused()),
    }
}

/// Reads a rate and returns it in bytes per second: `250MB/s`, `600M`, `400Mb/s`, `10Gbps`.
///
/// # Errors
/// Explains how to write a rate. For a unit such as `mb/s`, which could mean bits or bytes, it names both.
pub fn parse_data_rate(text: &str) -> Result<Size, String> {
    let told = text.trim();
    let refused = |_| format!("'{told}' is not a rate such as 250MB/s or 10Gbps");
    let (amount, data_unit) = split_data_rate(text);
    let read = parse_size(&amount).map_err(refused)?;
    match data_unit {
        DataUnit::Bytes => Ok(read),
        DataUnit::Bits => Ok(Size {
            bytes: read.bytes / BITS_PER_BYTE,
            ..read
        }),
        DataUnit::Ambiguous => {
            let amount = amount
                .trim_end_matches(['b', 'B'])
                .to_uppercase()
                .replace('I', "i");
            Err(format!(
                "'{told}' could mean bytes or bits; write {amount}B/s for bytes or {amount}bit/s for bits"
            ))
        }
    }
}

/// Returns whether [`parse_data_rate`] reads `text` as bits per second.
#[must_use]
pub fn is_bit_rate(text: &str) -> bool {
    split_data_rate(text).1 == DataUnit::Bits
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DataUnit {
    Bytes,
    Bits,
    /// The unit is all lowercase or all uppercase, so the case of its `b` doesn't distinguish bits from bytes.
    Ambiguous,
}

/// Splits a data rate into the size transferred per second and whether that size is in bits or bytes. For example,
/// `10Mbps` becomes `("10mb", DataUnit::Bits)`.
fn split_data_rate(text: &str) -> (String, DataUnit) {
    let plain = strip_hedge_words(text);
    let lower = plain.to_ascii_lowercase();
    if let Some(amount) = lower.strip_suffix("bps") {
        let data_unit = match &plain[amount.len()..] {
            "bps" => DataUnit::Bits,
            "Bps" => DataUnit::Bytes,
            _ => DataUnit::Ambiguous,
        };
        return (format!("{amount}b"), data_unit);
    }
    let amount = strip_rate_suffix(&normalize_unit(plain)).0;
    if let Some(amount) = amount.strip_suffix("bit") {
        return (format!("{amount}b"), DataUnit::Bits);
    }
    // The amount is in lowercase, so the original text has to tell `Mb` from `MB`.
    let mut words = plain.rsplit(|c: char| !c.is_ascii_alphabetic());
    let symbol = words.find(|word| word.ends_with(['b', 'B']));
    let data_unit = match symbol {
        Some(symbol) if amount.ends_with('b') && symbol.ends_with('b') => {
            match symbol.starts_with(|c: char| c.is_ascii_uppercase()) {
                true => DataUnit::Bits,
                false => DataUnit::Ambiguous,
            }
        }
        _ => DataUnit::Bytes,
    };
    (amount, data_unit)
}

/// Parses a duration such as `90 min`, `1h 30m`, `250ms` or `3 days`, and returns it in seconds.
///
/// # Errors
/// Returns a message with examples of valid durations.
pub fn parse_seconds(text: &str) -> Result<f64, String> {
    let refused = || {
        format!(
            "'{}' is not a duration such as 250ms, 90 s, 5 min or 1h",
            text.trim()
        )
    };
    let mut rest = strip_hedge_words(text);
    let mut sum = 0.0;
    while !rest.is_empty() {
        let (number, after) = parse_numeral(rest).ok_or_else(refused)?;
        let after = after.trim_start();
        let end = after
            .find(|c: char| !c.is_alphabetic())
            .unwrap_or(after.len());
        let (name, after) = after.split_at(end);
        sum += number * seconds_per_unit(name).ok_or_else(refused)?;
        rest = after.trim_start_matches([' ', ',']);
    }
    match sum.is_finite() && !text.trim().is_empty() {
        true => Ok(sum),
        false => Err(refused()),
    }
}

/// Parses a quantity and returns it in `unit`. The text may be a bare number, a number word, or a value in a compatible
/// unit, such as `90 min` when `unit` is hours. If `unit` is `%`, a fraction such as `1/2` is converted to a
/// percentage.
///
/// # Errors
/// Returns a message if the text isn't a number or has an incompatible unit.
pub fn parse_in_unit(text: &str, unit: &str) -> Result<f64, String> {
    let plain = strip_hedge_words(strip_trailing_remark(strip_hedge_words(text)));
    if unit == "%"
        && let Some((above, below)) = plain.split_once('/')
        && let (Some((above, "")), Some((below, ""))) =
            (parse_numeral(above.trim()), parse_numeral(below.trim()))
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

/// Parses a number or an arithmetic expression, and multiplies it by the value that `factor` returns for the unit after
/// it.
fn parse_with_unit_factor(text: &str, factor: impl Fn(&str) -> Option<f64>) -> Option<f64> {
    let plain = strip_hedge_words(text);
    let (first, rest) = plain.split_once(' ').unwrap_or((plain, ""));
    if let Some(word) = parse_small_number(first) {
        return Some(f64::from(word) * factor(rest.trim())?);
    }
    let simple =
        parse_numeral(plain).and_then(|(number, rest)| Some(number * factor(rest.trim())?));
    // In an arithmetic expression, the unit follows the whole expression.
    let computed = || {
        let end = plain.rfind(|c: char| c.is_ascii_digit() || c == ')')? + 1;
        let (formula, after) = plain.split_at(end);
        Some(
            evaluate_arithmetic(formula, |rest| parse_multiplier(rest.trim_start()))?
                * factor(after.trim())?,
        )
    };
    simple.or_else(computed).filter(|value| value.is_finite())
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
    let is_known = |word: &str| {
        let singular = word.strip_suffix('s').unwrap_or(word);
        word == wanted_plain || is_in_word_list(COUNTED, word) || is_in_word_list(COUNTED, singular)
    };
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

/// Parses a leading multiplier such as `k` or `million`, and returns its value with the remaining text.
fn parse_multiplier(text: &str) -> Option<(f64, &str)> {
    let end = text
        .find(|c: char| !c.is_alphabetic())
        .unwrap_or(text.len());
    let (word, rest) = text.split_at(end);
    let word = word.to_ascii_lowercase();
    let power = THOUSANDS
        .iter()
        .position(|names| is_in_word_list(names, &word))?;
    Some((f64::powi(1000.0, power as i32 + 1), rest.trim_start()))
}

fn is_in_word_list(names: &str, name: &str) -> bool {
    names.split(' ').any(|known| known == name)
}

/// Returns the number of bytes in a unit such as `KB`, `gib`, `m` or `byte`.
fn bytes_per_unit(name: &str) -> Option<f64> {
    let name = name.trim().to_lowercase();
    let long = ["kilo", "mega", "giga", "tera", "peta"]
        .iter()
        .zip(POWERS.chars())
        .find_map(|(long, letter)| {
            name.strip_prefix(long)
                .map(|rest| format!("{letter}{rest}"))
        });
    let name = long.unwrap_or(name).to_lowercase();
    let name = name.trim_end_matches("ytes").trim_end_matches("yte");
    let (letter, base) = match name.strip_suffix("ib") {
        Some(letter) => (letter, 1024.0),
        None => (name.strip_suffix('b').unwrap_or(name), 1000.0),
    };
    match letter {
        "" => (base == 1000.0).then_some(1.0),
        letter => {
            let power = POWERS
                .to_lowercase()
                .find(letter)
                .filter(|_| letter.len() == 1)?;
            Some(f64::powi(base, i32::try_from(power).ok()? + 1))
        }
    }
}

/// Returns the number of seconds in a unit such as `min` or `hours`.
fn seconds_per_unit(name: &str) -> Option<f64> {
    let name = name.trim().to_lowercase();
    let one = |name: &str| {
        let mut times = TIMES.iter();
        times
            .find(|(names, _)| is_in_word_list(names, name))
            .map(|(_, size)| *size)
    };
    one(&name).or_else(|| one(name.strip_suffix('s').filter(|one| one.len() > 1)?))
}

/// Normalizes a unit name to lowercase and singular, with `/s` for "per second" and `%` for "percent".
fn normalize_unit(text: &str) -> String {
    let mut text = text.trim().to_lowercase();
    for (long, short) in [
        ("per cent", "%"),
        ("percent", "%"),
        ("pct", "%"),
        ("per second", "/s"),
        ("per sec", "/s"),
        ("a second", "/s"),
        ("each second", "/s"),
        ("every second", "/s"),
        ("/ ", "/"),
        ("/second", "/s"),
        ("/sec", "/s"),
        (" /", "/"),
        ("\u{d7}", "x"),
    ] {
        text = text.replace(long, short);
    }
    let mut abbreviations = PER_SECOND.split(' ');
    let amount = abbreviations.find_map(|short| text.strip_suffix(short));
    // Only a multiplier may precede the abbreviation, so that "hops" and "laptops" stay nouns.
    if let Some(amount) = amount.map(str::trim)
        && (amount.is_empty() || parse_multiplier(amount).is_some_and(|(_, rest)| rest.is_empty()))
    {
        return format!("{amount} request/s").trim_start().to_owned();
    }
    let (plain, is_rate) = strip_rate_suffix(&text);
    let one = match plain.strip_suffix('s') {
        Some(one) if one.chars().count() > 2 => one.to_owned(),
        _ => plain,
    };
    if is_rate { format!("{one}/s") } else { one }
}

fn strip_rate_suffix(unit: &str) -> (String, bool) {
    match unit.strip_suffix("/s") {
        Some(plain) => (plain.trim().to_owned(), true),
        None => (unit.to_owned(), false),
    }
}

/// Strips filler phrases such as "about" and "or so" from both ends of `text`.
fn strip_hedge_words(text: &str) -> &str {
    let mut plain = text.trim();
    loop {
        let before = BEFORE.split('|').find_map(|said| {
            let rest = plain.get(said.len()..)?;
            let is_word = said.ends_with(char::is_alphabetic);
            let ends = !is_word || rest.starts_with(|c: char| !c.is_alphanumeric());
            (ends && plain[..said.len()].eq_ignore_ascii_case(said)).then_some(rest)
        });
        let after = || AFTER.iter().find_map(|said| plain.strip_suffix(said));
        match before.or_else(after) {
            Some(rest) => plain = rest.trim(),
            None => return plain,
        }
    }
}

impl Size {
    /// The old name of [`Self::format_fraction`].
    #[deprecated(since = "0.2.0", note = "renamed to `format_fraction`")]
    #[must_use]
    pub fn share(self, share: f64) -> String {
        self.format_fraction(share)
    }
}

/// The old name of [`parse_count`].
#[deprecated(since = "0.2.0", note = "renamed to `parse_count`")]
pub use parse_count as count;

/// The old name of [`parse_fraction`].
#[deprecated(since = "0.2.0", note = "renamed to `parse_fraction`")]
pub use parse_fraction as share;

/// The old name of [`parse_size`].
#[deprecated(since = "0.2.0", note = "renamed to `parse_size`")]
pub use parse_size as size;

/// The old name of [`parse_data_rate`].
#[deprecated(since = "0.2.0", note = "renamed to `parse_data_rate`")]
pub use parse_data_rate as rate;

/// The old name of [`parse_seconds`].
#[deprecated(since = "0.2.0", note = "renamed to `parse_seconds`")]
pub use parse_seconds as seconds;

/// The old name of [`parse_in_unit`].
#[deprecated(since = "0.2.0", note = "renamed to `parse_in_unit`")]
pub use parse_in_unit as in_unit;
