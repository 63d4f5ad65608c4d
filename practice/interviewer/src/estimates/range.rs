//! Reads an estimate that may be a range, and rejects one that could mean more than one number.

use crate::cost::read_estimate;

/// The highest ratio between the ends of a range. Estimates are checked within a factor of two in each direction.
const WIDTH_MAX: f64 = 4.0;
const SEPARATORS: [&str; 10] = [" to ", " and ", "...", "..", "--", "-", "–", "—", "−", "~"];

/// Parses a number or a range for the quantity `id`.
pub(crate) fn parse_estimate(id: &str, text: &str) -> Result<f64, String> {
    let Some((low, high)) = split_range(text) else {
        return parse_number(id, text);
    };
    let top = parse_number(id, &high)?;
    // In "150-200k" and "1-2 TB", both ends share the unit. In "500-2k", they don't.
    let unit =
        high.trim_start_matches(|letter: char| letter.is_ascii_digit() || ".,".contains(letter));
    let shared = format!("{low}{unit}");
    let is_bare = low.ends_with(|letter: char| letter.is_ascii_digit());
    let readings = [Some(&low), is_bare.then_some(&shared)]
        .into_iter()
        .flatten();
    let mut bottoms = readings.filter_map(|low| parse_number(id, low).ok());
    match bottoms.find(|bottom| *bottom < top && top <= bottom * WIDTH_MAX) {
        Some(bottom) => Ok(bottom.sqrt() * top.sqrt()),
        None => Err(format!(
            "'{text}' isn't a range that can be checked; put the lower number first, and keep the higher one within \
             {WIDTH_MAX} times the lower"
        )),
    }
}

/// Returns the two ends of a range.
pub(super) fn split_range(text: &str) -> Option<(String, String)> {
    let text = text
        .trim_start_matches("Between ")
        .trim_start_matches("between ");
    let text = text.trim_start_matches("From ").trim_start_matches("from ");
    let has_digit = |part: &str| part.contains(|letter: char| letter.is_ascii_digit());
    let mut cuts = SEPARATORS.iter().flat_map(|one| text.match_indices(one));
    cuts.find_map(|(at, separator)| {
        let (low, high) = (&text[..at], &text[at + separator.len()..]);
        let is_exponent = low
            .strip_suffix(['e', 'E'])
            .is_some_and(|rest| rest.ends_with(|letter: char| letter.is_ascii_digit()));
        (has_digit(low) && has_digit(high) && !is_exponent)
            .then(|| (low.trim().to_owned(), high.trim().to_owned()))
    })
}

fn parse_number(id: &str, text: &str) -> Result<f64, String> {
    let numbers = text.split(|letter: char| !letter.is_ascii_digit() && !".,_eE".contains(letter));
    let numbers: Vec<&str> = numbers
        .map(|part| part.trim_matches(|letter: char| !letter.is_ascii_digit()))
        .filter(|part| !part.is_empty() && *part != "000")
        .collect();
    // "5B / 86400" is a calculation, but "150k/200k" offers two answers.
    let is_calculation = text.contains(['*', '×', 'x', '^', '÷', '+']) || text.contains(" / ");
    if numbers.len() > 1 && (!is_calculation || split_range(text).is_some()) {
        return Err(format!(
            "'{text}' has more than one number; give one, or a range such as 150k-200k"
        ));
    }
    if numbers.iter().any(|number| has_ambiguous_separator(number)) {
        return Err(format!(
            "'{text}' could be read in two ways; write thousands as in 150,000 and decimals as in 1.5"
        ));
    }
    read_estimate(id, text)
}

/// Returns whether a comma might be a decimal point, as in `1,5`, or a point might group thousands, as in `150.000`.
fn has_ambiguous_separator(number: &str) -> bool {
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    whole.split(',').skip(1).any(|group| group.len() != 3)
        || decimals.len() == 3 && decimals.ends_with("00") && whole != "0"
}
