//! Parses and validates a learner's answer, which arrives as a line of text or as JSON from a web page.

use serde::{Deserialize, Serialize};

use kvorum::base::internal::units::names::is_counted_noun;

use crate::bank::{Body, PrintReading, Scale};
use crate::drawn::DrawnQuestion;
use crate::template::format_number;
use crate::typed;

/// The largest ratio between the ends of a range that is graded by its midpoint. The midpoint of a wider range could be
/// far from a correct answer inside it.
const RANGE_RATIO_MAX: f64 = 1.25;
/// The same limit for an estimate, which may be off by a factor of two.
const ESTIMATE_RANGE_RATIO_MAX: f64 = 3.0;

/// The relative difference that converting a quantity to another unit can cause.
const ROUNDING_ERROR_MAX: f64 = 1e-9;

/// A learner's answer. Positions are 1-based and refer to the order of [`DrawnQuestion::options`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AnswerInput {
    /// The positions of the chosen options. A single-choice answer has exactly one.
    Choice(Vec<usize>),
    /// A number, in the question's unit.
    Number(f64),
    /// The positions of all items, in the order that the learner chose.
    Order(Vec<usize>),
    /// Free text: a short answer, or the predicted output of a script.
    Text(String),
}

impl DrawnQuestion<'_> {
    /// Describes the expected answer format, as a phrase that can follow the word "type".
    #[must_use]
    pub fn expected_format(&self) -> String {
        let count = self.options().len();
        match &self.question().body {
            Body::Single(_) => format!("a number from 1 to {count}"),
            _ if self.question().has_steps() => format!("a number from 1 to {count}"),
            Body::Multiple(_) => format!("all numbers that apply, from 1 to {count}, such as 1 3"),
            Body::Ordering { .. } => {
                let all: Vec<String> = (1..=count).rev().map(|at| at.to_string()).collect();
                format!("all {count} numbers in order, such as {}", all.join(" "))
            }
            Body::Numeric { scale, .. } => describe_with_unit("a number", scale),
            Body::Short { .. } => "a sentence or two".to_owned(),
            Body::Predict { reads, .. } => match reads {
                PrintReading::Number { scale, .. } => describe_with_unit("a number", scale),
                PrintReading::Text => "the output, such as milk or (nothing)".to_owned(),
            },
        }
    }

    /// Parses a typed answer.
    ///
    /// # Errors
    /// Returns a description of the expected format if the line isn't a valid answer.
    pub fn parse(&self, line: &str) -> Result<AnswerInput, String> {
        let line = line.trim();
        let accepted = || format!("type {}", self.expected_format());
        if line.is_empty() {
            return Err(accepted());
        }
        let input = match &self.question().body {
            Body::Predict { reads, .. } if self.question().has_steps() => {
                self.parse_outcome(line, reads).ok_or_else(accepted)
            }
            Body::Single(_) | Body::Multiple(_) => {
                let chosen = self.parse_positions(line).map(AnswerInput::Choice);
                let by_text = || {
                    let position = self
                        .find_option_by_value(line)
                        .or_else(|| self.find_option_by_first_words(line))?;
                    Some(AnswerInput::Choice(vec![position]))
                };
                chosen
                    .filter(|it| self.can_grade(it))
                    .or_else(by_text)
                    .ok_or_else(accepted)
            }
            Body::Ordering { .. } => self
                .parse_positions(line)
                .map(AnswerInput::Order)
                .ok_or_else(accepted),
            Body::Numeric { scale, .. }
            | Body::Predict {
                reads: PrintReading::Number { scale, .. },
                ..
            } => self.parse_quantity(line, scale).map(AnswerInput::Number),
            Body::Short { .. } | Body::Predict { .. } => Ok(AnswerInput::Text(line.to_owned())),
        }?;
        if self.can_grade(&input) {
            Ok(input)
        } else {
            Err(accepted())
        }
    }

    /// Parses the answer to a prediction with choices: a position, a description of one outcome, or a quantity.
    fn parse_outcome(&self, line: &str, reads: &PrintReading) -> Option<AnswerInput> {
        let chosen = self.parse_positions(line).map(AnswerInput::Choice);
        chosen
            .filter(|it| self.can_grade(it))
            .or_else(|| match reads {
                PrintReading::Text => Some(AnswerInput::Choice(vec![
                    self.find_described_outcome(line)?,
                ])),
                PrintReading::Number { scale, .. } => self
                    .parse_quantity(line, scale)
                    .ok()
                    .map(AnswerInput::Number),
            })
    }

    /// Parses a number in the question's unit. A narrow range counts as its midpoint.
    fn parse_quantity(&self, line: &str, scale: &Scale) -> Result<f64, String> {
        let advise = |why: &str| format!("{why}; type {}", self.expected_format());
        if is_unfinished(line) {
            return Err(advise("that answer is unfinished"));
        }
        let Some(range) = typed::parse_range(line, &scale.unit) else {
            let value = typed::parse_in_unit(line, &scale.unit).map_err(|why| advise(&why))?;
            return self.reject_bare_fraction(line, value, scale);
        };
        let ratio_max = match scale.is_estimate {
            true => ESTIMATE_RANGE_RATIO_MAX,
            false if scale.tolerance > 0.0 => RANGE_RATIO_MAX,
            false => return Err(advise("the answer is exact, so it can't be a range")),
        };
        if range.high > ratio_max * range.low {
            return Err(advise("that range is too wide to grade"));
        }
        self.reject_bare_fraction(range.high_text, range.low.midpoint(range.high), scale)
    }

    /// Rejects a number that is the position of one choice and the value of another, such as `4` if option 1 is `4 ms`.
    #[cfg(feature = "record")]
    pub(crate) fn reject_ambiguous_position(&self, line: &str) -> Result<(), String> {
        let position = line.parse().unwrap_or(0);
        if !self.can_grade(&AnswerInput::Choice(vec![position])) {
            return Ok(());
        }
        let is_value = |option: &str| {
            let words = Vec::from_iter(option.trim_end_matches(['.', '%']).split(' '));
            words[0] == line && words.len() <= 2
        };
        match (1..)
            .zip(self.options())
            .find(|(at, option)| *at != position && is_value(option))
        {
            Some((at, option)) => Err(format!(
                "{line} has two meanings here; type \"option {at}\" for the answer {option}, or else \"option {line}\""
            )),
            None => Ok(()),
        }
    }

    /// Returns the position of the only option that is the quantity in `line`, such as `9,000 QPS` for `9k`.
    fn find_option_by_value(&self, line: &str) -> Option<usize> {
        let is_same = |option: &str| {
            let option = option.trim_end_matches('.');
            let (_, unit) = typed::parse_numeral(option.trim_start_matches('$'))?;
            let unit = if option.starts_with('$') {
                "dollars"
            } else {
                unit.trim()
            };
            let value = typed::parse_in_unit(option, unit).ok()?;
            let given = typed::parse_in_unit(line, unit).ok()?;
            Some((given - value).abs() <= ROUNDING_ERROR_MAX * value.abs())
        };
        let mut same = (1..)
            .zip(self.options())
            .filter(|(_, it)| is_same(it) == Some(true));
        let (position, _) = same.next()?;
        same.next().is_none().then_some(position)
    }

    /// Returns the position of the option that starts with the words in `line`, if no other option contains them.
    fn find_option_by_first_words(&self, line: &str) -> Option<usize> {
        let split = |text: &str| {
            let words = text.split(|c: char| c.is_whitespace() || ",.:;".contains(c));
            Vec::from_iter(words.filter(|it| !it.is_empty()).map(str::to_lowercase))
        };
        let typed = split(line);
        // A number could be a mistyped position.
        typed
            .first()
            .filter(|it| it.starts_with(char::is_alphabetic))?;
        let options = (1..).zip(self.options()).map(|(at, it)| (at, split(&it)));
        let mut containing =
            options.filter(|(_, words)| words.windows(typed.len()).any(|it| it == typed));
        let (position, words) = containing.next()?;
        (words.starts_with(&typed) && containing.next().is_none()).then_some(position)
    }

    /// Parses the option positions in `line`. The line may also be the full text of one option.
    fn parse_positions(&self, line: &str) -> Option<Vec<usize>> {
        let options = self.options();
        // Pages send a position, even if another option's text is the same number.
        if let Some(position) = line
            .parse()
            .ok()
            .filter(|at| (1..=options.len()).contains(at))
        {
            return Some(vec![position]);
        }
        let repeated = options.iter().position(|option| {
            option
                .trim_end_matches('.')
                .eq_ignore_ascii_case(line.trim_end_matches('.'))
        });
        if let Some(index) = repeated {
            return Some(vec![index + 1]);
        }
        // An answer that names every option is a list, even if it has hyphens.
        let listed = parse_positions(line, options.len()).filter(|it| it.len() == options.len());
        listed.or_else(|| parse_positions(&expand_ranges(line, options.len())?, options.len()))
    }

    /// Rejects an answer such as `0.6667` when a percentage is expected, because the learner more likely means 66.67%
    /// than 0.6667%. The answer is accepted if it has a `%` sign or is written as a fraction, or if the correct answer
    /// really is that small.
    fn reject_bare_fraction(&self, line: &str, value: f64, scale: &Scale) -> Result<f64, String> {
        let is_bare = scale.unit == "%" && !typed::has_unit(line);
        if !(is_bare && 0.0 < value && value < 1.0) {
            return Ok(value);
        }
        let key = match &self.question().body {
            Body::Numeric { answer, .. } => Some(self.evaluate_validated(answer)),
            _ => self.run_script_for_number().ok().flatten(),
        };
        if key.is_none_or(|key| key <= 1.0 || (value - key).abs() <= scale.tolerance) {
            return Ok(value);
        }
        let share = format_number(value * 100.0);
        Err(format!(
            "the answer is a percentage, so did you mean {share}? Type {}, such as {share}, or {line}% if you \
             really mean less than 1%",
            self.expected_format()
        ))
    }

    /// Returns whether `input` can be graded. It must have the right type for the question, and its positions must be
    /// distinct and in range.
    pub(crate) fn can_grade(&self, input: &AnswerInput) -> bool {
        let count = self.options().len();
        let distinct = |positions: &[usize]| {
            let mut sorted = positions.to_vec();
            sorted.sort_unstable();
            sorted.dedup();
            sorted.len() == positions.len() && positions.iter().all(|at| (1..=count).contains(at))
        };
        match (&self.question().body, input) {
            (Body::Single(_) | Body::Predict { .. }, AnswerInput::Choice(chosen)) => {
                chosen.len() == 1 && distinct(chosen)
            }
            (Body::Multiple(_), AnswerInput::Choice(chosen)) => {
                !chosen.is_empty() && distinct(chosen)
            }
            (Body::Ordering { .. }, AnswerInput::Order(order)) => {
                order.len() == count && distinct(order)
            }
            (Body::Numeric { .. }, AnswerInput::Number(number)) => number.is_finite(),
            (Body::Predict { reads, .. }, AnswerInput::Number(number)) => {
                matches!(reads, PrintReading::Number { .. }) && number.is_finite()
            }
            (Body::Short { .. }, AnswerInput::Text(text)) => !text.trim().is_empty(),
            (Body::Predict { reads, .. }, AnswerInput::Text(text)) => {
                *reads == PrintReading::Text && !text.trim().is_empty()
            }
            _ => false,
        }
    }
}

/// Returns whether `line` says that the learner doesn't know the answer.
pub(crate) fn is_dont_know(line: &str) -> bool {
    const PHRASES: [&str; 8] = [
        "dontknow",
        "donotknow",
        "dk",
        "dunno",
        "noidea",
        "havenoidea",
        "notsure",
        "mnotsure",
    ];
    let letters = String::from_iter(
        line.to_lowercase()
            .chars()
            .filter(|it| it.is_alphanumeric()),
    );
    PHRASES.contains(&letters.strip_prefix('i').unwrap_or(&letters))
}

fn describe_with_unit(what: &str, scale: &Scale) -> String {
    match scale.unit.as_str() {
        "" => what.to_owned(),
        unit if is_counted_noun(unit) => format!("{what} of {unit}"),
        unit => format!("{what} in {unit}"),
    }
}

/// The characters, besides whitespace, that may separate two option positions.
const BETWEEN: [char; 12] = [
    ',', ';', '&', '+', '>', '/', '-', '(', ')', '[', ']', '\u{2192}',
];

/// Filler words that are ignored when parsing option positions.
const AROUND: [&str; 8] = [
    "and", "then", "both", "option", "options", "answer", "answers", "number",
];

/// Returns whether `line` stops in the middle of a list or a range, as `1-` and `2 and` do.
fn is_unfinished(line: &str) -> bool {
    let last = line.rsplit(' ').next().unwrap_or_default().to_lowercase();
    last.ends_with(['-', '\u{2013}', '&']) || ["and", "to", "through"].contains(&&*last)
}

/// Rewrites each range of options as a list, so `1-3, 5` becomes `1 2 3 5`. A chain such as `1-2-4` is already a list.
/// Returns `None` for a range that is descending or unfinished.
fn expand_ranges(line: &str, count: usize) -> Option<String> {
    let signs = typed::RANGE_SIGNS.iter();
    let line = signs.fold(line.to_lowercase().replace("->", ">"), |line, sign| {
        line.replace(sign, "-")
    });
    let line = Vec::from_iter(line.split('-').map(str::trim)).join("-");
    let words = line.split(|c: char| c.is_whitespace() || c != '-' && BETWEEN.contains(&c));
    let expanded = words.map(|word| {
        let [first, last] = Vec::from_iter(word.split('-'))[..] else {
            return Some(word.to_owned());
        };
        match (
            &*parse_positions(first, count)?,
            &*parse_positions(last, count)?,
        ) {
            (&[first], &[last]) if first < last => {
                Some(Vec::from_iter((first..=last).map(|at| at.to_string())).join(" "))
            }
            _ => None,
        }
    });
    let expanded = expanded.collect::<Option<Vec<_>>>()?;
    (!is_unfinished(&line)).then(|| expanded.join(" "))
}

/// Parses a list of positions among `count` options, such as `3 1 2`, `1 and 4`, `2, 4`, `312`, `c a b` or `CAB`.
fn parse_positions(line: &str, count: usize) -> Option<Vec<usize>> {
    let line = line.trim().to_lowercase();
    if line.starts_with('-') || is_unfinished(&line) {
        return None;
    }
    let words = line
        .split(|c: char| c.is_whitespace() || BETWEEN.contains(&c))
        .map(|word| word.trim_matches(['.', ':', '!', '"']))
        .filter(|word| !word.is_empty() && !AROUND.contains(word));
    let named: Option<Vec<Vec<usize>>> =
        words.map(|word| parse_position_word(word, count)).collect();
    named
        .map(|places| places.concat())
        .filter(|places| !places.is_empty())
}

/// Parses `word` as one position, or else as one position per character. This is unambiguous because a question has at
/// most nine options.
fn parse_position_word(word: &str, count: usize) -> Option<Vec<usize>> {
    let whole = word
        .parse()
        .ok()
        .or_else(|| typed::parse_small_number(word).map(usize::from));
    if let Some(place) = whole
        && (place <= count || word.len() == 1)
    {
        return Some(vec![place]);
    }
    let signs = word.chars().map(|sign| match sign {
        '1'..='9' => Some(sign as usize - '0' as usize),
        'a'..='i' => Some(sign as usize - 'a' as usize + 1),
        _ => None,
    });
    signs.collect()
}

#[cfg(test)]
mod tests {
    use super::parse_positions;

    #[cfg(feature = "record")]
    #[test]
    fn a_number_that_is_both_a_position_and_another_outcome_is_ambiguous() {
        let bank = crate::Bank::embedded().unwrap();
        let mut questions = bank.questions().iter();
        let question = questions
            .find(|it| it.stem.starts_with("A key has four replicas"))
            .unwrap();
        let mut variants = (0..128).map(|seed| crate::DrawnQuestion::new(question, seed));
        let asked = variants.find(|it| it.options()[0] == "2 ms").unwrap();
        let advice = asked.reject_ambiguous_position("2").unwrap_err();
        assert!(
            advice.contains("\"option 1\" for the answer 2 ms"),
            "{advice}"
        );
        for line in ["1", "2 ms", "option 1"] {
            assert_eq!(asked.reject_ambiguous_position(line), Ok(()));
            assert_eq!(asked.parse(line), Ok(super::AnswerInput::Choice(vec![1])));
        }
    }

    #[test]
    fn a_choice_accepts_an_options_quantity_in_another_notation() {
        let bank = crate::Bank::embedded().unwrap();
        let cases = [
            ("9,000 QPS", "9k", true),
            ("9,000 QPS", "9000", true),
            ("9,000 QPS", "8k", false),
            ("9,000 QPS", "9000 ms", false),
            ("190", "190x", true),
            ("20", "20x", true),
            ("36 hours", "1.5 days", true),
        ];
        for (option, line, is_accepted) in cases {
            let questions = bank.questions().iter();
            let choices = questions.filter(|it| it.body.kind() == "single");
            let mut drawn = choices.map(|it| crate::DrawnQuestion::new(it, 0));
            let found = drawn.find_map(|asked| {
                let index = asked.options().iter().position(|it| it == option)?;
                Some((asked.parse(line).ok(), index + 1))
            });
            let (parsed, position) = found.expect(option);
            let chosen = super::AnswerInput::Choice(vec![position]);
            assert_eq!(parsed, is_accepted.then_some(chosen), "{line}");
        }
    }

    #[test]
    fn a_choice_accepts_first_words_that_name_only_one_option() {
        let bank = crate::Bank::embedded().unwrap();
        let mut drawn = bank
            .questions()
            .iter()
            .map(|it| crate::DrawnQuestion::new(it, 0));
        let found = drawn.find_map(|asked| {
            let index = asked
                .options()
                .iter()
                .position(|it| it.starts_with("Causal consistency, in"))?;
            Some((asked, index + 1))
        });
        let (asked, position) = found.unwrap();
        for line in ["causal", "Causal consistency."] {
            assert_eq!(
                asked.parse(line),
                Ok(super::AnswerInput::Choice(vec![position]))
            );
        }
        for line in ["not causal", "consistency", "caus", "dependencies"] {
            assert!(asked.parse(line).is_err(), "{line}");
        }
    }

    #[test]
    fn input_that_is_not_a_valid_option_number_is_rejected() {
        for line in ["", "x", "1.5", "-1", "and", "10", "seven of them"] {
            assert_eq!(parse_positions(line, 5), None, "{line}");
        }
    }
}
