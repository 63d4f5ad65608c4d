//! Finds the fact sheet's patterns in a question. They are evidence for the classifier, and they decide alone for the
//! topics of a user's scenario, which the classifier has never seen.

use super::pattern::{QUESTION_WORDS_MAX, WordSet};
use super::sheet::{FactSheet, PatternStrength, SheetTopic};
use super::weights;
use super::words::{self, stem};

/// A pattern that matched.
pub(super) struct TopicMatch<'s> {
    pub(super) topic: &'s SheetTopic,
    pub(super) strength: PatternStrength,
    pub(super) words: WordSet,
    is_phrase: bool,
    /// Whether the pattern was written for this scenario.
    pub(super) is_own: bool,
}

impl TopicMatch<'_> {
    /// Returns whether this match contains and overrides `other`. For example, "availability zones" overrides
    /// "availability".
    fn overrides(&self, other: &Self) -> bool {
        self.words != other.words
            && self.words & other.words == other.words
            && (self.is_phrase || self.strength >= other.strength)
    }
}

pub(super) fn word_stems(words: &[String]) -> Vec<String> {
    words
        .iter()
        .take(QUESTION_WORDS_MAX)
        .map(|word| stem(word))
        .collect()
}

impl FactSheet {
    /// Returns the words of `text`, with typos corrected.
    pub(super) fn corrected_words(&self, text: &str) -> Vec<String> {
        let words = words::split_words(text);
        words.iter().map(|it| self.known.correct_typo(it)).collect()
    }

    /// Returns the topic whose name is `text`.
    pub(super) fn topic_by_name(&self, text: &str) -> Option<&SheetTopic> {
        let typed = words::split_words(text);
        let mut topics = self.topics.iter().filter(|topic| topic.is_fact());
        topics.find(|topic| words::split_words(&topic.fact.topic) == typed)
    }

    /// Returns whether the words are all filler, as in "roughly what would that be?".
    pub(super) fn is_only_filler(&self, words: &[String]) -> bool {
        self.count_unexplained_words(&word_stems(words), 0) == 0
    }

    /// Returns whether a fragment consists of nothing but topics and filler.
    pub(super) fn has_only_topics_and_filler(&self, words: &[String]) -> bool {
        let stems = word_stems(words);
        let matches = self.find_matches(&stems).into_iter();
        let facts = matches.filter(|one| one.topic.is_fact() && !one.topic.fact.open);
        let explained = facts.fold(0, |all, one| all | one.words);
        explained != 0 && self.count_unexplained_words(&stems, explained) == 0
    }

    /// Returns the fact that the words name, unless they name several.
    pub(super) fn only_named_fact(&self, words: &[String]) -> Option<&SheetTopic> {
        let matches = self.find_matches(&word_stems(words)).into_iter();
        let mut named = matches.filter(|it| it.strength >= PatternStrength::Fair);
        let first = named.next()?.topic;
        named.all(|it| it.topic == first).then_some(first)
    }

    /// Returns whether the words clearly name a fact, even if the question about it is unclear.
    pub(super) fn mentions_fact(&self, words: &[String]) -> bool {
        let mut matches = self.find_matches(&word_stems(words)).into_iter();
        matches.any(|one| one.topic.is_fact() && one.strength >= PatternStrength::Sure)
    }

    /// Splits the words at each comma and "and" that isn't inside a pattern.
    pub(super) fn split_list<'w>(&self, words: &'w [String]) -> Vec<&'w [String]> {
        let stems = word_stems(words);
        let mut matches = self.find_matches(&stems);
        matches.retain(|one| one.is_phrase || one.strength == PatternStrength::Exact);
        let is_spanned = |at: usize| {
            (matches.iter()).any(|one| one.words >> at != 0 && one.words & ((1 << at) - 1) != 0)
        };
        let ends =
            (0..stems.len()).filter(|&at| matches!(&*stems[at], "," | "and") && !is_spanned(at));
        let mut start = 0;
        ends.chain([stems.len()])
            .map(|end| &words[std::mem::replace(&mut start, end + 1)..end])
            .collect()
    }

    /// Returns the patterns that match, without those that a longer match covers.
    pub(super) fn find_matches(&self, stems: &[String]) -> Vec<TopicMatch<'_>> {
        let mut matches = Vec::new();
        for topic in &self.topics {
            for (index, (strength, pattern)) in topic.patterns.iter().enumerate() {
                matches.extend(pattern.find_match(stems).map(|words| TopicMatch {
                    topic,
                    strength: *strength,
                    words,
                    is_phrase: pattern.is_phrase(),
                    is_own: index >= topic.own_patterns_start,
                }));
            }
        }
        let is_covered = |one: &TopicMatch<'_>| {
            let mut others = matches.iter().filter(|other| other.topic != one.topic);
            others.any(|other| other.overrides(one))
        };
        let mut covered = matches
            .iter()
            .map(is_covered)
            .collect::<Vec<_>>()
            .into_iter();
        matches.retain(|_| covered.next() == Some(false));
        matches
    }

    /// Returns the topic of the strongest pattern, if the classifier wasn't trained with that pattern.
    pub(super) fn find_unlearned_topic<'s>(
        &self,
        stems: &[String],
        matches: &[TopicMatch<'s>],
    ) -> Option<&'s SheetTopic> {
        let rank = |it: &TopicMatch<'_>| {
            (
                it.strength,
                it.is_own,
                !it.topic.is_learned,
                it.words.count_ones(),
            )
        };
        let best = matches.iter().max_by_key(|it| rank(it))?;
        let is_new =
            !best.topic.is_learned || best.is_own && !weights::has_scenario(&self.scenario_id);
        let is_tied = matches
            .iter()
            .any(|it| it.topic != best.topic && rank(it) == rank(best));
        let unrelated_words_max = match best.strength {
            PatternStrength::Exact => 5,
            PatternStrength::Sure => 3,
            PatternStrength::Fair | PatternStrength::Vague => 0,
        };
        let is_clear =
            self.count_unrelated_words(best.topic, stems, best.words) <= unrelated_words_max;
        (is_new && is_clear && !is_tied).then_some(best.topic)
    }

    /// Counts the words that are neither filler, nor `matched`, nor in the topic's vocabulary.
    pub(super) fn count_unrelated_words(
        &self,
        topic: &SheetTopic,
        stems: &[String],
        matched: WordSet,
    ) -> usize {
        let related = stems
            .iter()
            .enumerate()
            .filter(|(_, stem)| topic.is_related_word(stem));
        self.count_unexplained_words(stems, related.fold(matched, |all, (at, _)| all | 1 << at))
    }

    fn count_unexplained_words(&self, stems: &[String], explained: WordSet) -> usize {
        let is_unexplained = |(at, stem): &(usize, &String)| {
            explained >> at & 1 == 0 && !self.neutral.contains(*stem)
        };
        stems.iter().enumerate().filter(is_unexplained).count()
    }
}
