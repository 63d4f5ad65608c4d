//! The phrase patterns that recognize a topic. The head of `topics.toml` describes their syntax.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::words::KnownWords;

/// A set of word positions in a question, with one bit per word.
pub(super) type WordSet = u128;
/// The most words of one question that are matched.
pub(super) const QUESTION_WORDS_MAX: usize = WordSet::BITS as usize;
/// The most words that `..` skips.
const GAP_WORDS_MAX: usize = 3;
/// The articles and spoken fillers that may come between any two words of a phrase.
#[rustfmt::skip]
const SKIPPABLE_WORDS: &[&str] = &[
    "a", "an", "the", "our", "your", "my", "any", "their",
    "actually", "really", "basically", "usually", "typically", "roughly", "um", "uh",
];

/// Alternative phrases, each a sequence of stems.
pub(super) type Synonyms = Arc<Vec<Vec<String>>>;

/// Parses alternatives such as `qps` or `per-second`.
pub(super) fn parse_synonyms<'t>(
    phrases: impl Iterator<Item = &'t str>,
    known: &mut KnownWords,
) -> Synonyms {
    let stems = |phrase: &str| {
        phrase
            .split('-')
            .map(|word| known.add_word_and_get_stem(word))
            .collect()
    };
    Arc::new(phrases.map(stems).collect())
}

#[derive(Debug)]
enum PatternTerm {
    AnyOf(Vec<Synonyms>),
    Gap,
}

/// Phrases that must all occur in a question, in any order, and phrases that must not.
#[derive(Debug, Default)]
pub(super) struct TopicPattern {
    required: Vec<Vec<PatternTerm>>,
    forbidden: Vec<Vec<PatternTerm>>,
}

impl TopicPattern {
    /// Parses a pattern. `classes` defines the names that can follow `$`.
    pub(super) fn parse(
        text: &str,
        classes: &BTreeMap<String, Synonyms>,
        known: &mut KnownWords,
    ) -> Result<Self, String> {
        let mut term = |term: &str| {
            if term == ".." {
                return Ok(PatternTerm::Gap);
            }
            let names = term.split('|').filter_map(|one| one.strip_prefix('$'));
            let class = |name| {
                let class = classes.get(name).cloned();
                class.ok_or_else(|| format!("'{text}' uses ${name}, which isn't in [words]"))
            };
            let mut any = names.map(class).collect::<Result<Vec<_>, _>>()?;
            let plain = term.split('|').filter(|one| !one.starts_with('$'));
            any.push(parse_synonyms(plain, known));
            Ok::<_, String>(PatternTerm::AnyOf(any))
        };
        let mut pattern = Self::default();
        for phrase in text.split('+').map(str::trim) {
            let (list, phrase) = match phrase.strip_prefix('!') {
                Some(phrase) => (&mut pattern.forbidden, phrase),
                None => (&mut pattern.required, phrase),
            };
            let terms = phrase.split_whitespace().map(&mut term);
            list.push(terms.collect::<Result<_, _>>()?);
        }
        Ok(pattern)
    }

    /// Returns the positions of the words that match, or `None` if the pattern doesn't apply.
    pub(super) fn find_match(&self, stems: &[String]) -> Option<WordSet> {
        let anywhere = |phrase: &[PatternTerm], taken: WordSet| {
            let found =
                (0..stems.len()).filter_map(|at| longest_phrase_match_at(phrase, stems, at));
            let free = found.filter(|words| words & taken == 0);
            free.min_by_key(|words| words.count_zeros())
        };
        let mut required = self.required.iter();
        let words = required.try_fold(0, |taken, phrase| Some(taken | anywhere(phrase, taken)?))?;
        let mut forbidden = self.forbidden.iter();
        forbidden
            .all(|phrase| anywhere(phrase, 0).is_none())
            .then_some(words)
    }

    /// Returns whether the pattern is a single phrase.
    pub(super) fn is_phrase(&self) -> bool {
        self.required.len() == 1
    }
}

/// Returns the longest match of `terms` that starts at the word `at`.
fn longest_phrase_match_at(terms: &[PatternTerm], stems: &[String], at: usize) -> Option<WordSet> {
    let Some((first, rest)) = terms.split_first() else {
        return Some(0);
    };
    let PatternTerm::AnyOf(any) = first else {
        return (at..=at + GAP_WORDS_MAX).find_map(|at| longest_phrase_match_at(rest, stems, at));
    };
    let is_skippable = |at: usize| {
        stems
            .get(at)
            .is_some_and(|stem| SKIPPABLE_WORDS.contains(&&**stem))
    };
    let matched = |phrase: &Vec<String>| {
        let (mut words, mut next): (WordSet, usize) = (0, at);
        for stem in phrase {
            if next > at && is_skippable(next) && stems[next] != *stem {
                next += 1;
            }
            if stems.get(next) != Some(stem) {
                return None;
            }
            words |= 1 << next;
            next += 1;
        }
        let after_skip =
            || is_skippable(next).then(|| longest_phrase_match_at(rest, stems, next + 1))?;
        Some(words | longest_phrase_match_at(rest, stems, next).or_else(after_skip)?)
    };
    let phrases = any.iter().flat_map(|class| class.iter());
    phrases
        .filter_map(matched)
        .min_by_key(|words| words.count_zeros())
}
