//! Reads a typed answer, and grades it.

use serde::{Deserialize, Serialize};

use kvorum_design::split_words;

use super::BoardQuestion;
use crate::estimates::parse_estimate;
use crate::facts::figures::round_to_two_significant_digits;
use crate::facts::word_stems;
use crate::requirements::format_request_rate;

/// A rate is right within this factor in each direction, like the capacity estimates.
const RATE_FACTOR_MAX: f64 = 2.0;
/// What separates a rate from its explanation.
const RATE_ENDINGS: [&str; 7] = [". ", ", ", ": ", "; ", "\n", " because", " since"];
/// The longest message in which one word can stand for an option.
const BRIEF_WORDS_MAX: usize = 4;
/// What can come before an answer.
const LEAD_INS: [&str; 8] = [
    "i think", "i'd say", "i guess", "probably", "it's", "option", "answer", "the",
];
const PUNCTUATION: [char; 9] = ['.', ',', ':', ';', '(', ')', '!', '-', '"'];

/// The candidate's answer. Both parts are missing if they skipped the question.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BoardAnswer {
    pub(crate) choice: Option<usize>,
    /// In requests per second.
    pub(crate) rate: Option<usize>,
}

fn skip_punctuation(text: &str) -> &str {
    text.trim_start_matches(|it: char| it.is_whitespace() || PUNCTUATION.contains(&it))
}

/// Removes `words` from the start of `text`, in any letter case, if a word ends there.
fn strip_words<'t>(text: &'t str, words: &str) -> Option<&'t str> {
    let (start, rest) = text.split_at_checked(words.len())?;
    (start.eq_ignore_ascii_case(words)
        && !rest.starts_with(|it: char| it.is_alphanumeric() || it == '\''))
    .then_some(rest)
}

fn skip_lead_ins(text: &str) -> &str {
    LEAD_INS.iter().fold(skip_punctuation(text), |text, it| {
        strip_words(text, it).map_or(text, skip_punctuation)
    })
}

/// Returns whether a choice ends before `rest`. In "A leader orders them", the "A" is no choice.
fn ends_choice(rest: &str) -> bool {
    let next = rest.trim_start_matches(' ');
    !next.starts_with(|it: char| it.is_alphabetic())
        || ["because", "since", "at", "about", "around"]
            .iter()
            .any(|it| strip_words(next, it).is_some())
}

/// Reads a rate at the start of `text`.
fn read_rate(text: &str) -> Option<usize> {
    let text = strip_words(text, "at").unwrap_or(text);
    let end = RATE_ENDINGS.iter().filter_map(|it| text.find(it)).min();
    let typed = &text[..end.unwrap_or(text.len())];
    let rate = parse_estimate("peak_reads", typed.trim().trim_end_matches(PUNCTUATION)).ok()?;
    Some(rate.min(f64::from(u32::MAX)) as usize)
}

impl BoardQuestion {
    /// Returns the option that `text` starts with, by its letter or its words, and the rest of the text.
    fn read_choice<'t>(&self, text: &'t str) -> Option<(usize, &'t str)> {
        let by_words = |text, at: usize| {
            strip_words(skip_lead_ins(text), skip_lead_ins(&self.options[at].text))
        };
        let by_letter = |(at, letter): (usize, char)| {
            let rest = strip_words(skip_lead_ins(text), &letter.to_string())
                .filter(|it| ends_choice(it))?;
            Some((at, by_words(rest, at).unwrap_or(rest)))
        };
        let all = 0..self.options.len();
        all.clone().zip('A'..).find_map(by_letter).or_else(|| {
            let named = all.filter_map(|at| Some((at, by_words(text, at)?)));
            named
                .filter(|it| ends_choice(it.1))
                .min_by_key(|it| it.1.len())
        })
    }

    /// Returns the one option that a message mentions, by its letter or by a word that no other option has. The message may
    /// reject that option, so the candidate has to confirm it.
    pub(super) fn guess_choice(&self, text: &str) -> Option<usize> {
        let (typed, stems) = (split_words(text), word_stems(text));
        let all = Vec::from_iter(self.options.iter().map(|it| word_stems(&it.text)));
        let is_own = |stem: &String| all.iter().filter(|it| it.contains(stem)).count() == 1;
        let mut named = (0..all.len()).zip('a'..).filter(|&(at, letter)| {
            // "A" and "I" are words too, so they count only at the end.
            let mut places = typed.iter().skip(match letter {
                'a' | 'i' => typed.len().saturating_sub(1),
                _ => 0,
            });
            let has_word = |it: &String| is_own(it) && stems.contains(it);
            places.any(|it| it.chars().eq([letter]))
                || typed.len() <= BRIEF_WORDS_MAX && all[at].iter().any(has_word)
        });
        named
            .next()
            .map(|it| it.0)
            .filter(|_| named.next().is_none())
    }

    /// Reads a complete answer. Any explanation can follow it.
    pub(super) fn read_answer(&self, text: &str) -> Option<BoardAnswer> {
        let (choice, rest) = self.read_choice(text)?;
        let rate = match self.rate {
            Some(_) => Some(read_rate(skip_punctuation(rest))?),
            None => None,
        };
        let choice = Some(choice);
        Some(BoardAnswer { choice, rate })
    }

    /// Returns 1 for a right answer, and a half if only one of its two parts is right.
    pub(super) fn credit(&self, answer: BoardAnswer) -> f64 {
        let chosen = answer.choice.and_then(|it| self.options.get(it));
        let choice = f64::from(chosen.is_some_and(|it| it.is_right));
        self.rate.map_or(choice, |actual| {
            // The candidate sees the rate rounded, so both the exact and the rounded one count.
            let shown = round_to_two_significant_digits(actual);
            let close = actual.min(shown) / RATE_FACTOR_MAX..=actual.max(shown) * RATE_FACTOR_MAX;
            choice.midpoint(f64::from(
                answer.rate.is_some_and(|it| close.contains(&(it as f64))),
            ))
        })
    }

    /// Compares an answer with the run's.
    pub(super) fn describe_result(&self, answer: BoardAnswer) -> String {
        let at = |rate: Option<f64>| {
            rate.map_or_else(String::new, |it| {
                format!(" at about {}", format_request_rate(it))
            })
        };
        let right = self.options.iter().filter(|it| it.is_right);
        let right = Vec::from_iter(right.map(|it| format!("\"{}\"", it.text))).join(" or ")
            + &at(self.rate);
        match answer.choice.and_then(|it| self.options.get(it)) {
            None => format!("You didn't choose an option. The answer is {right}."),
            Some(chosen) if self.credit(answer) >= 1.0 => {
                let others = self
                    .options
                    .iter()
                    .filter(|it| it.is_right && *it != chosen);
                let reason = self
                    .rate
                    .map_or("", |_| ", because it saturates at a similar rate");
                let others = others.map(|it| format!(" \"{}\" also counts{reason}.", it.text));
                let others = String::from_iter(others);
                let given = answer.rate.map(|it| it as f64);
                let margin = match at(given) == at(self.rate) {
                    true => "",
                    false => " Your rate was within a factor of two.",
                };
                // The rate is that of the first option to saturate, which may not be the chosen one.
                let (text, rate) = (&chosen.text, at(self.rate));
                match others.is_empty() || rate.is_empty() {
                    true => format!("You were right: \"{text}\"{rate}.{margin}{others}"),
                    false => format!(
                        "You were right: \"{text}\" is among the first to saturate.{others} The first of them saturates{rate}.{margin}"
                    ),
                }
            }
            Some(chosen) if chosen.is_right => {
                let is_low = answer.rate.map(|it| it as f64) < self.rate;
                format!(
                    "\"{}\" is right, but your rate was too {}. It saturates{}, not{}.",
                    chosen.text,
                    if is_low { "low" } else { "high" },
                    at(self.rate),
                    at(answer.rate.map(|it| it as f64))
                )
            }
            Some(chosen) if self.credit(answer) > 0.0 => format!(
                "Your rate was close enough, but \"{}\" doesn't saturate first. The answer is {right}.",
                chosen.text
            ),
            Some(chosen) => format!(
                "You said \"{}\"{}, but the answer is {right}.",
                chosen.text,
                at(answer.rate.map(|it| it as f64))
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::board_question::{BoardOption, BoardQuestion};

    #[test]
    fn a_half_right_answer_says_which_half_was_right() {
        let options = [("api", false), ("db", true)].map(|(text, is_right)| BoardOption {
            text: text.to_owned(),
            is_right,
            ..BoardOption::default()
        });
        let question = BoardQuestion {
            options: options.into(),
            rate: Some(1e5),
            ..BoardQuestion::default()
        };
        for (text, start) in [
            ("db, 5k", "\"db\" is right, but your rate was too low."),
            ("db, 900k", "\"db\" is right, but your rate was too high."),
            (
                "api, 90k",
                "Your rate was close enough, but \"api\" doesn't",
            ),
        ] {
            let result = question.describe_result(question.read_answer(text).unwrap());
            assert!(result.starts_with(start), "{result}");
        }
    }

    #[test]
    fn only_a_complete_and_clear_answer_is_read() {
        let options = ["api", "api-2", "The disk"].map(|it| BoardOption {
            text: it.to_owned(),
            ..BoardOption::default()
        });
        let question = BoardQuestion {
            options: options.into(),
            rate: Some(1e5),
            ..BoardQuestion::default()
        };
        for (text, expected) in [
            ("a 50k", Some((0, 50_000))),
            (
                "B. api-2, 1.5 million. It has 3 nodes.",
                Some((1, 1_500_000)),
            ),
            ("api-2 at about 200,000 per second", Some((1, 200_000))),
            (
                "I think it's the disk, 80K because every write is compacted",
                Some((2, 80_000)),
            ),
            ("(c) 100-400", Some((2, 200))),
            ("A node handles 20k", None),
            ("The disk does 250 MB/s", None),
            ("A or B, 50k", None),
            ("B", None),
            ("D 50k", None),
            ("é", None),
        ] {
            let read = question.read_answer(text);
            let read = read.map(|it| (it.choice.unwrap(), it.rate.unwrap()));
            assert_eq!(read, expected, "{text}");
        }
    }
}
