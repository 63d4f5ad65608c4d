//! Compares a free-text prediction with a script's output by meaning. The prediction may use synonyms, list unordered
//! values in any order, or give an approximate value for a number in a report.

use crate::typed::{is_qualifier, parse_numeral, parse_seconds, parse_small_number, units_match};

/// The explanation of the numeric tolerance of [`prediction_matches`], to show with a verdict.
pub const TOLERANCE: &str =
    "Your answer can be off by 10%, or by 5% for a percentage. Counts up to 100 must be exact.";

const NUMBER_WITHIN: f64 = 0.1;
const SHARE_WITHIN: f64 = 0.05;
const EXACT_UP_TO: f64 = 100.0;

/// The word that precedes an error's name in the output. It adds no information, so the comparison ignores it.
const ERROR: &str = "error";
/// The output for a key without a value.
const NOTHING: &str = "nothing";

/// Filler words that are ignored in a prediction, unless the actual output contains them too.
const AROUND: &str = "it prints print printed will would returns return gives shows says reads the answer is are be i \
                      think guess say maybe probably perhaps surely just only still both a an of value values siblings \
                      result error fails with about around roughly approximately exactly at all \
                      read write get scan output should then";

/// Words that introduce the learner's reasoning, which isn't part of the prediction.
const REASONS: [&str; 2] = ["because", "since"];

/// Words that appear in script output, each with its synonyms separated by `|`.
const SYNONYMS: [(&str, &str); 7] = [
    (
        NOTHING,
        "no value|no values|no keys|no hints|no output|no results|no result|no rows|no matches|not found|none|null|nil|empty",
    ),
    (
        "ok",
        "okay|succeeds|success|acknowledged|served|answered|succeed",
    ),
    ("errors", "refused|rejected|failed|failures"),
    ("keeps", "holds|stores"),
    ("ambiguous", "times out|timed out|timeout"),
    ("p50", "median"),
    ("%", "per cent|percent"),
];

/// Returns whether `prediction` means the same as the script output `printed`. [`TOLERANCE`] describes how numbers are
/// compared.
#[must_use]
pub fn prediction_matches(printed: &str, prediction: &str) -> bool {
    // A fraction such as 1/6 predicts a percentage.
    if printed.contains('%')
        && prediction.contains('/')
        && let Ok(percent) = crate::typed::parse_in_unit(prediction, "%")
    {
        return prediction_matches(printed, &format!("{percent}%"));
    }
    let actual: Vec<String> = split_words(text_after_arrow(printed))
        .into_iter()
        .filter(|word| word != ERROR)
        .collect();
    let mut predicted = split_words(prediction);
    let is_own = |word: &String| !actual.contains(word);
    let is_reason = |word: &String| REASONS.contains(&word.as_str()) && is_own(word);
    predicted.truncate(
        predicted
            .iter()
            .position(is_reason)
            .unwrap_or(predicted.len()),
    );
    // The comparison skips words that it doesn't know, so "not 6" would otherwise match `6`.
    if predicted
        .iter()
        .any(|word| is_qualifier(word) && is_own(word))
    {
        return false;
    }
    let mut predicted = strip_filler_words(&normalize_pairs(predicted, &actual), &actual);
    // "It times out with error ambiguous" names one outcome twice.
    predicted.dedup_by(|one, other| {
        one == other
            && SYNONYMS
                .iter()
                .any(|(word, _)| word == one && *word != NOTHING)
    });
    !predicted.iter().all(|word| is_list_separator(word))
        && (values_match(&actual, &predicted)
            || values_match(&actual, &strip_count_nouns(&predicted, &actual))
            || report_contains_numbers(&actual, &predicted))
}

/// Writes the key-value pairs in the prediction `predicted` as the output does. If the output has `c=3`, then `c: 3`, `c:3`
/// and `c is 3` become `c=3`. If it is a single value, the key in `cart=milk` is dropped.
fn normalize_pairs(predicted: Vec<String>, actual: &[String]) -> Vec<String> {
    let keys = actual
        .iter()
        .filter_map(|word| Some(word.split_once('=')?.0));
    let keys: Vec<&str> = keys.collect();
    let mut joined = Vec::new();
    let mut predicted = predicted.into_iter().peekable();
    while let Some(word) = predicted.next() {
        let pair = if keys.contains(&word.as_str()) {
            predicted.next_if(|next| next == "is");
            let value = predicted.next_if(|next| !is_list_separator(next) && !next.contains('='));
            value.map(|value| format!("{word}={value}"))
        } else if keys.is_empty() && actual.len() == 1 {
            word.split_once('=').map(|(_, value)| value.to_owned())
        } else {
            let pair = word.rsplit_once(':').filter(|(key, _)| keys.contains(key));
            pair.map(|(key, value)| format!("{key}={value}"))
        };
        joined.push(pair.unwrap_or(word));
    }
    joined
}

/// Removes the nouns that say what a number counts, such as "hints" in `n1 keeps 3 hints for n2`.
fn strip_count_nouns(predicted: &[String], actual: &[String]) -> Vec<String> {
    let is_counted = |at: usize| {
        let word = &predicted[at];
        let follows_count = at > 0 && predicted[at - 1].parse::<u64>().is_ok();
        let is_noun = word.chars().all(char::is_alphabetic) && !is_unit(word);
        follows_count && is_noun && !actual.contains(word)
    };
    let kept = (0..predicted.len()).filter(|at| !is_counted(*at));
    kept.map(|at| predicted[at].clone()).collect()
}

/// Removes the filler words from the prediction `predicted`. If a list item consists only of filler words, it is kept as a
/// value.
fn strip_filler_words(predicted: &[String], actual: &[String]) -> Vec<String> {
    let is_around =
        |word: &String| AROUND.split(' ').any(|one| one == word) && !actual.contains(word);
    let parts = predicted
        .split_inclusive(|word| is_list_separator(word))
        .map(|part| {
            let is_value = part
                .iter()
                .all(|word| is_list_separator(word) || is_around(word))
                && part[0] != ERROR;
            let kept = part.iter().filter(|word| is_value || !is_around(word));
            kept.cloned().collect::<Vec<_>>()
        });
    parts.collect::<Vec<_>>().concat()
}

/// Returns the text after the last `->`, if there is one. In a printed history, that is the result of the latest
/// request.
fn text_after_arrow(printed: &str) -> &str {
    match printed.rsplit_once("-> ") {
        Some((_, answer)) => answer,
        None => printed,
    }
}

/// Splits text into lowercase words and the separators `,` and `;`. Quotes and brackets are dropped, and synonyms and
/// numbers are normalized.
fn split_words(text: &str) -> Vec<String> {
    let mut plain = String::new();
    let lower = text.trim().to_lowercase().replace('\u{2019}', "'");
    let lower = lower
        .replace("it's ", "it is ")
        .replace("i'd ", "i would ")
        .replace("!=", " not ");
    let lower = ["->", "=>", "\u{2192}"]
        .iter()
        .fold(lower, |text, arrow| text.replace(arrow, "="));
    let sides: Vec<&str> = lower.split('=').map(str::trim).collect();
    let lower = sides.join("=");
    let mut rest = lower.as_str();
    while let Some(sign) = rest.chars().next() {
        // Parse numbers first, so that the comma in `6,900` isn't treated as a separator.
        let starts_number = !plain.ends_with(|c: char| c.is_alphanumeric() || "._:-".contains(c));
        if (sign.is_ascii_digit() || sign == '-')
            && starts_number
            && let Some((number, after)) = parse_numeral(rest)
            && is_single_number(&rest[..rest.len() - after.len()])
        {
            plain.push_str(&number.to_string());
            rest = after;
            continue;
        }
        rest = &rest[sign.len_utf8()..];
        match sign {
            '"' | '\'' | '`' | '[' | ']' | '{' | '}' | '(' | ')' | '~' | '\u{2248}' | '!' | '?' => {
                plain.push(' ')
            }
            ',' | ';' | '<' | '>' => plain.push_str(&format!(" {sign} ")),
            '&' | '+' | '\n' => plain.push_str(" , "),
            ':' if !rest.starts_with(char::is_alphanumeric) => plain.push(' '),
            '.' if !rest.starts_with(char::is_alphanumeric) => plain.push(' '),
            other => plain.push(other),
        }
    }
    let mut plain = format!(
        " {} ",
        plain.split_whitespace().collect::<Vec<_>>().join(" ")
    );
    for (word, others) in SYNONYMS {
        for other in others.split('|') {
            plain = plain.replace(&format!(" {other} "), &format!(" {word} "));
        }
    }
    let words = plain.split_whitespace().map(|word| match word {
        "and" => ",".to_owned(),
        word => {
            parse_small_number(word).map_or_else(|| word.to_owned(), |number| number.to_string())
        }
    });
    words.collect()
}

/// Returns whether `numeral` is a single number, such as `6,900`, rather than a list, such as `9,10`.
fn is_single_number(numeral: &str) -> bool {
    !numeral.contains(' ') && numeral.split(',').skip(1).all(|group| group.len() >= 3)
}

fn is_list_separator(word: &str) -> bool {
    matches!(word, "," | ";")
}

/// Splits the words at `,` and `;` into values, each of which may have several words.
fn split_values(words: &[String]) -> Vec<&[String]> {
    let parts = words.split(|word| is_list_separator(word));
    parts.filter(|part| !part.is_empty()).collect()
}

/// Compares the actual values `actual` with the predicted values `predicted`. Order is ignored for siblings, sets and pairs,
/// but matters for values separated by semicolons, because each belongs to a different key.
fn values_match(actual: &[String], predicted: &[String]) -> bool {
    let (came_values, told_values) = (split_values(actual), split_values(predicted));
    let same = |one: &[String], other: &[String]| {
        one.len() == other.len()
            && one
                .iter()
                .zip(other)
                .all(|(one, other)| words_match(one, other))
    };
    if actual.iter().any(|word| word == ";") {
        let mut pairs = came_values.iter().zip(&told_values);
        return came_values.len() == told_values.len()
            && pairs.all(|(actual, predicted)| same(actual, &strip_key(predicted, actual.len())));
    }
    if equal_in_any_order(&came_values, &told_values, |one, other| same(one, other)) {
        return true;
    }
    // A list of one-word values may be typed without commas.
    let is_list = came_values.len() > 1 && came_values.iter().all(|value| value.len() == 1);
    let flat = |values: &[&[String]]| values.concat();
    is_list
        && equal_in_any_order(&flat(&came_values), &flat(&told_values), |one, other| {
            words_match(one, other)
        })
}

/// Strips the key from a predicted value such as `bob eggs`, `bob=eggs` or `bob: eggs` by keeping the last `count`
/// words. Keeps every word if that would drop a "no".
fn strip_key(predicted: &[String], count: usize) -> Vec<String> {
    let words = predicted.iter().flat_map(|word| word.split(['=', ':']));
    let words: Vec<String> = words.map(str::to_owned).collect();
    let key = words.len().saturating_sub(count);
    match words[..key].iter().any(|word| word == "no") {
        true => words,
        false => words[key..].to_vec(),
    }
}

/// Returns whether two lists have the same elements according to `same`, in any order.
fn equal_in_any_order<T>(some: &[T], others: &[T], same: impl Fn(&T, &T) -> bool) -> bool {
    let mut left: Vec<&T> = others.iter().collect();
    some.len() == others.len()
        && some.iter().all(|one| {
            let found = left.iter().position(|other| same(one, other));
            found.map(|at| left.swap_remove(at)).is_some()
        })
}

fn words_match(actual: &str, predicted: &str) -> bool {
    actual == predicted
        || match (Quantity::parse(actual), Quantity::parse(predicted)) {
            (Some(actual), Some(predicted)) => {
                actual.unit.is_empty() == predicted.unit.is_empty() && actual.matches(&predicted)
            }
            _ => false,
        }
}

/// A number with an optional unit, such as `%` or `ms`.
#[derive(Clone, Debug, PartialEq)]
struct Quantity<'w> {
    value: f64,
    unit: &'w str,
}

impl<'w> Quantity<'w> {
    fn parse(word: &'w str) -> Option<Self> {
        let (value, unit) = parse_numeral(word)?;
        let is_unit = unit.chars().all(|c| c.is_alphabetic() || "%/".contains(c));
        is_unit.then_some(Self { value, unit })
    }

    fn seconds(&self) -> Option<f64> {
        let is_time = !self.unit.is_empty();
        is_time.then(|| parse_seconds(&format!("{}{}", self.value, self.unit)).ok())?
    }

    /// Returns whether this looks like a measurement rather than a count, because it has a unit or a fractional part.
    fn is_measurement(&self) -> bool {
        !self.unit.is_empty() || self.value.fract() != 0.0
    }

    /// Returns whether the predicted quantity `predicted` matches this one within the tolerance. The prediction may omit the
    /// unit.
    fn matches(&self, predicted: &Quantity<'_>) -> bool {
        let (actual, predicted) = match (self.seconds(), predicted.seconds()) {
            (Some(actual), Some(predicted)) => (actual, predicted),
            _ if predicted.unit.is_empty() || units_match(self.unit, predicted.unit) => {
                (self.value, predicted.value)
            }
            _ => return false,
        };
        let within = match self.unit {
            "%" => SHARE_WITHIN,
            _ if !self.is_measurement() && actual.abs() <= EXACT_UP_TO => 0.0,
            _ => NUMBER_WITHIN,
        };
        (actual - predicted).abs() <= within * actual.abs()
    }
}

/// A number from a report, with the words that describe what it measures.
struct LabeledNumber<'w> {
    figure: Quantity<'w>,
    labels: Vec<&'w str>,
}

/// Extracts the numbers from text such as `1403 errors`, `errors 1403` or `16.4 %`. The other words in the same list
/// item become the number's labels.
fn extract_labeled_numbers(words: &[String]) -> Vec<LabeledNumber<'_>> {
    let mut found = Vec::new();
    for part in split_values(words) {
        let (mut numbers, mut labels) = (Vec::new(), Vec::new());
        for word in part {
            match Quantity::parse(word) {
                Some(figure) => numbers.push(figure),
                None => labels.push(word.as_str()),
            }
        }
        // The unit may be a separate word, as in `16.4 %`.
        if let [only] = numbers.as_mut_slice()
            && only.unit.is_empty()
            && let Some(at) = labels.iter().position(|label| is_unit(label))
        {
            only.unit = labels.remove(at);
        }
        if numbers.is_empty() && labels.first() == Some(&"no") {
            labels.remove(0);
            numbers.push(Quantity {
                value: 0.0,
                unit: "",
            });
        }
        found.extend(numbers.into_iter().map(|figure| LabeledNumber {
            figure,
            labels: labels.clone(),
        }));
    }
    found
}

fn is_unit(word: &str) -> bool {
    word == "%" || parse_seconds(&format!("1{word}")).is_ok()
}

/// The maximum number of label words per number in a report. Output with more, such as `n1 keeps 2 for n3`, is a
/// sentence rather than a report.
const LABELS_MAX: usize = 2;

/// Returns whether the output `actual` is a numeric report that contains every number in the prediction `predicted`. The
/// prediction doesn't have to mention all of the report's numbers.
fn report_contains_numbers(actual: &[String], predicted: &[String]) -> bool {
    let (actual, claims) = (
        extract_labeled_numbers(actual),
        extract_labeled_numbers(predicted),
    );
    let parts = split_values(predicted).len();
    let is_report = actual.len() == 1
        || actual
            .iter()
            .any(|one| !one.labels.is_empty() || one.figure.is_measurement());
    let is_sentence = |one: &LabeledNumber<'_>| one.labels.len() > LABELS_MAX;
    is_report
        && !actual.iter().any(is_sentence)
        && !claims.is_empty()
        && claims.len() >= parts
        && claims
            .iter()
            .all(|claim| report_contains_number(&actual, claim))
}

fn report_contains_number(actual: &[LabeledNumber<'_>], claim: &LabeledNumber<'_>) -> bool {
    let names = |figure: &LabeledNumber<'_>| {
        let known = |label: &&str| {
            claim
                .labels
                .iter()
                .any(|predicted| labels_match(label, predicted))
        };
        figure.labels.iter().any(known)
    };
    if actual.iter().any(names) {
        return actual
            .iter()
            .any(|figure| names(figure) && figure.figure.matches(&claim.figure));
    }
    let has_unit = !claim.figure.unit.is_empty();
    actual.iter().enumerate().any(|(at, figure)| {
        let is_meant = match (has_unit, claim.labels.is_empty()) {
            (true, _) => !figure.figure.unit.is_empty(),
            // A bare number matches the report's first number or any nonzero measurement. A zero measurement, such as
            // an idle clock's, doesn't count.
            (false, true) => {
                at == 0 || figure.figure.is_measurement() && figure.figure.value != 0.0
            }
            // The prediction has a label that isn't in the report, so it can only match an unlabeled number.
            (false, false) => {
                figure.labels.is_empty()
                    && claim.labels.len() <= LABELS_MAX
                    && !claim.labels.contains(&"no")
            }
        };
        is_meant && figure.figure.matches(&claim.figure)
    })
}

/// Returns whether two labels match. For example, `errors` matches `error`, and `liveness_changes` matches `changes`.
fn labels_match(one: &str, other: &str) -> bool {
    const LETTERS_MIN: usize = 3;
    let stem = |label: &str| label.trim_end_matches('s').to_owned();
    let (one, other) = (stem(one), stem(other));
    one == other
        || other.len() >= LETTERS_MIN && one.split(['_', '/']).any(|part| stem(part) == other)
}
