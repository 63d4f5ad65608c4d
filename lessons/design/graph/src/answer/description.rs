//! Recognizes an idea from what the learner says that it does. `wordings.toml` explains the patterns.

use std::collections::BTreeMap;

use serde::Deserialize;

/// The most words that the gap `..` skips.
const SHORT_GAP_WORDS_MAX: usize = 3;
/// A shorter word has no inflections, so that "a" doesn't match "as".
const INFLECTED_LETTERS_MIN: usize = 3;
/// What stands for the end of a clause, and for any negation.
pub(super) const CLAUSE_END: &str = ",";
pub(super) const NEGATION: &str = "no";

/// The alternative phrases of each term.
pub(super) type Terms = BTreeMap<String, PhraseGroup>;

/// Alternative phrases as lists of words, indexed by their first character. Matching has to be fast, because opening a
/// challenge replays every earlier answer.
#[derive(Deserialize)]
#[serde(from = "String")]
pub(super) struct PhraseGroup(BTreeMap<Option<char>, Vec<Vec<String>>>);

impl From<String> for PhraseGroup {
    fn from(text: String) -> Self {
        let mut group = Self(BTreeMap::new());
        for phrase in text.split('|') {
            let similar = group.0.entry(phrase.chars().next()).or_default();
            similar.push(phrase.split(' ').map(str::to_owned).collect());
        }
        group
    }
}

impl PhraseGroup {
    fn has_word(&self, word: &str, terms: &Terms) -> bool {
        let mut own = self.0.values().flatten().flatten();
        own.any(|it| match it.strip_prefix('$') {
            Some(term) => terms[term].has_word(word, terms),
            None => is_form_of(word, it),
        })
    }
}

pub(super) struct AnswerWord {
    pub(super) text: String,
    pub(super) is_affirmed: bool,
}

/// When a description counts, relative to the parts that the answer names.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum DescriptionRank {
    Before,
    Beside,
    #[default]
    After,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Description {
    #[serde(rename = "in")]
    challenges: Vec<String>,
    topic: Option<Vec<PhraseGroup>>,
    when: Vec<PhraseGroup>,
    unless: Option<PhraseGroup>,
    pub(super) means: String,
    pub(super) reply: Option<String>,
    pub(super) asks: Option<String>,
    rank: DescriptionRank,
}

impl Description {
    /// Returns whether this challenge's story sets the topic, or the description needs none.
    pub(super) fn is_expected_in(&self, challenge: &str) -> bool {
        self.challenges.is_empty() || self.challenges.iter().any(|it| it == challenge)
    }

    /// Returns how this description ranks against the parts that an answer names.
    ///
    /// One that belongs to another challenge ranks last, since the learner probably mentions it in passing. In a drill, where
    /// `challenge` is empty, such a description outranks a named part only if it describes a mistake.
    pub(super) fn rank_in(&self, challenge: &str) -> DescriptionRank {
        match self.rank {
            rank if self.is_expected_in(challenge) => rank,
            rank if challenge.is_empty() && self.means.is_empty() => rank,
            DescriptionRank::Before | DescriptionRank::Beside if challenge.is_empty() => {
                DescriptionRank::Beside
            }
            _ => DescriptionRank::After,
        }
    }

    pub(super) fn applies(&self, words: &[AnswerWord], challenge: &str, terms: &Terms) -> bool {
        let is_found = |group: &PhraseGroup, may_be_negated: bool| {
            let mut starts = (0..words.len()).filter(|&it| may_be_negated || words[it].is_affirmed);
            starts.any(|at| match_group(group, &words[at..], terms, &|_| true))
        };
        let has_any = |group: &PhraseGroup| is_found(group, false);
        // "Don't put the copies together" is still about copies.
        let is_on_topic = |topic: &Vec<PhraseGroup>| topic.iter().all(|it| is_found(it, true));
        (self.is_expected_in(challenge) || self.topic.as_ref().is_some_and(is_on_topic))
            && self.when.iter().all(has_any)
            && !self.unless.iter().any(has_any)
    }

    /// Returns whether one of this description's patterns has a word.
    pub(super) fn has_word(&self, word: &str, terms: &Terms) -> bool {
        let mut groups = self.when.iter().chain(self.topic.iter().flatten());
        groups.any(|it| it.has_word(word, terms))
    }

    /// Panics on an undefined term, which would otherwise wait for an answer that reaches it.
    pub(super) fn check_terms(&self, terms: &Terms) {
        let groups = self
            .when
            .iter()
            .chain(self.topic.iter().flatten())
            .chain(&self.unless);
        for name in groups
            .flat_map(|it| it.0.values().flatten().flatten())
            .filter_map(|it| it.strip_prefix('$'))
        {
            assert!(
                terms.contains_key(name),
                "wordings.toml has no term '{name}'"
            );
        }
    }
}

/// Decides whether the words after a match are acceptable.
type Continuation<'a> = &'a dyn Fn(&[AnswerWord]) -> bool;

fn match_group(
    group: &PhraseGroup,
    words: &[AnswerWord],
    terms: &Terms,
    then: Continuation<'_>,
) -> bool {
    let initials = [
        words.first().and_then(|it| it.text.chars().next()),
        Some('$'),
    ];
    let mut phrases = initials.iter().filter_map(|it| group.0.get(it)).flatten();
    phrases.any(|it| match_phrase(it, words, terms, then))
}

fn match_phrase(
    phrase: &[String],
    words: &[AnswerWord],
    terms: &Terms,
    then: Continuation<'_>,
) -> bool {
    let Some((first, others)) = phrase.split_first() else {
        return then(words);
    };
    let rest = |words: &[AnswerWord]| match_phrase(others, words, terms, then);
    // A gap doesn't skip a negation, so "keep ... disk" isn't in "keep it in memory and not on disk".
    let skip = |limit| {
        let free = words
            .iter()
            .take(limit)
            .take_while(|it| ![CLAUSE_END, NEGATION].contains(&it.text.as_str()));
        (0..=free.count()).any(|it| rest(&words[it..]))
    };
    match (first.as_str(), first.strip_prefix('$')) {
        ("..", _) => skip(SHORT_GAP_WORDS_MAX),
        ("...", _) => skip(words.len()),
        (_, Some(term)) => match_group(&terms[term], words, terms, &rest),
        _ => words.first().is_some_and(|it| is_form_of(&it.text, first)) && rest(&words[1..]),
    }
}

fn is_form_of(word: &str, base: &str) -> bool {
    if let Some(start) = base.strip_suffix('*') {
        return word.starts_with(start);
    }
    if word == base || base.len() < INFLECTED_LETTERS_MIN {
        return word == base;
    }
    let (stem, last) = base.split_at(base.len() - 1);
    match (last, word.strip_prefix(stem)) {
        ("e", Some("ed" | "ing")) | ("y", Some("ies" | "ied")) => true,
        // The last letter may be doubled, as in "dropped".
        _ => word.strip_prefix(base).is_some_and(|ending| {
            ["s", "es"].contains(&ending)
                || ["ed", "ing"].contains(&ending.strip_prefix(last).unwrap_or(ending))
        }),
    }
}
