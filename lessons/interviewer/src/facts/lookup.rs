//! Finds the topics that a question is about. A wrong fact is worse than none, so the lookup gives up if two topics tie
//! or if too many words are unexplained. A word is unexplained if it is neither filler, nor matched by a pattern, nor
//! in the topic's vocabulary. A topic that has no rival tolerates more such words, because people ask in long sentences.

use std::cmp::Reverse;

use super::grammar::AskingClause;
use super::pattern::{QUESTION_WORDS_MAX, WordSet};
use super::sheet::{FactSheet, PatternStrength, SheetTopic, TopicRole};
use super::words::{self, stem};

/// The number of topics that the interviewer offers when a question is unclear.
const OFFERED_TOPICS_MAX: usize = 3;
/// The topics that are offered when no others are close.
const USUAL_TOPICS: [&str; OFFERED_TOPICS_MAX] = ["requirements", "scale", "scope"];
/// The longest item of a list that a vague pattern can match.
const VAGUE_ITEM_WORDS_MAX: usize = 2;
/// The most unexplained words around a single word that matches a shared topic's `sure` pattern.
const LONE_WORD_UNEXPLAINED_MAX: u32 = 2;

/// A pattern that matched.
struct TopicMatch<'s> {
    topic: &'s SheetTopic,
    strength: PatternStrength,
    words: WordSet,
    is_phrase: bool,
    /// Whether the pattern was written for this scenario.
    is_own: bool,
}

/// How well a topic fits a question.
struct TopicFit<'s> {
    topic: &'s SheetTopic,
    score: i32,
    strength: Option<PatternStrength>,
    is_own: bool,
    matched: WordSet,
    unexplained: WordSet,
}

impl TopicFit<'_> {
    /// Returns the rank of this fit. At equal scores, a scenario's own topic beats its own pattern for a shared topic,
    /// which beats a shared pattern.
    fn ranking_key(&self) -> (i32, bool, bool) {
        (
            self.score,
            self.is_own,
            self.is_own && self.topic.is_specific,
        )
    }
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

/// The amount subtracted from a topic's score for each unexplained word.
const UNEXPLAINED_WORD_PENALTY: i32 = 2;

/// Returns the score of a topic's strongest match, and the most unexplained words that it tolerates with and without a
/// rival.
fn score_and_unexplained_word_limits(strength: Option<PatternStrength>) -> (i32, u32, u32) {
    match strength {
        None | Some(PatternStrength::Vague) => (0, 0, 0),
        Some(PatternStrength::Fair) => (1, 0, 0),
        Some(PatternStrength::Sure) => (2, 1, 3),
        Some(PatternStrength::Exact) => (4, 2, 5),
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
    /// Returns the topics that a clause asks about, or an empty list if the clause is unclear.
    pub(super) fn look_up_topics(&self, clause: &AskingClause<'_>) -> Vec<&SheetTopic> {
        let topics = self.look_up_list_items(&word_stems(clause.asking));
        // In "I'm thinking about latency, what do we need there?", only the preamble names the topic.
        match topics.is_empty() && self.is_only_filler(clause.asking) {
            true => self.look_up_list_items(&word_stems(clause.whole)),
            false => topics,
        }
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

    /// Returns whether the words clearly name a fact, even if the question about it is unclear.
    pub(super) fn mentions_fact(&self, words: &[String]) -> bool {
        let mut matches = self.find_matches(&word_stems(words)).into_iter();
        matches.any(|one| one.topic.is_fact() && one.strength >= PatternStrength::Sure)
    }

    /// Looks up each item of a list such as "latency and availability targets", or else the question as a whole.
    fn look_up_list_items(&self, stems: &[String]) -> Vec<&SheetTopic> {
        let matches = self.find_matches(stems);
        let items = |separators: &[&str]| {
            let is_spanned = |at: usize| {
                let mut strong = matches
                    .iter()
                    .filter(|one| one.is_phrase || one.strength == PatternStrength::Exact);
                strong.any(|one| one.words >> at != 0 && one.words & ((1 << at) - 1) != 0)
            };
            let splits =
                (0..stems.len()).filter(|&at| separators.contains(&&*stems[at]) && !is_spanned(at));
            let mut start = 0;
            let mut topics = Vec::new();
            for end in splits.chain([stems.len()]) {
                let item = &stems[start..end];
                // A condition, as in "during a partition, can we lose writes?", isn't an item.
                if !super::grammar::starts_with_condition(item) {
                    let mut matches = self.find_matches(item);
                    // In "by ID, or also by user", the last word doesn't ask for the number of users.
                    matches.retain(|one| {
                        one.strength > PatternStrength::Vague || item.len() <= VAGUE_ITEM_WORDS_MAX
                    });
                    topics.extend(self.best_topic(item, &matches));
                }
                start = end + 1;
            }
            topics.retain(|topic| topic.is_fact());
            topics
        };
        let all = items(&[",", "and"]);
        match (all.len(), self.best_topic(stems, &matches)) {
            (2.., _) => all,
            (_, Some(topic)) => vec![topic],
            _ => Some(items(&[",", "and", "or"]))
                .filter(|all| all.len() > 1)
                .unwrap_or_else(|| self.most_clearly_named_topics(stems, &matches)),
        }
    }

    /// Returns the patterns that match, without those that a longer match covers.
    fn find_matches(&self, stems: &[String]) -> Vec<TopicMatch<'_>> {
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
            let mut others = matches
                .iter()
                .filter(|other| !std::ptr::eq(other.topic, one.topic));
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

    /// Returns the topics for which a question has any evidence, best first.
    fn rank_topics<'s>(
        &'s self,
        stems: &[String],
        matches: &[TopicMatch<'_>],
    ) -> Vec<TopicFit<'s>> {
        let content = || {
            stems
                .iter()
                .enumerate()
                .filter(|(_, stem)| !self.neutral.contains(*stem))
        };
        let fit = |topic: &'s SheetTopic| {
            let own = || matches.iter().filter(|one| std::ptr::eq(one.topic, topic));
            let strength = own().map(|one| one.strength).max();
            let matched = own().fold(0, |all, one| all | one.words);
            let unexplained: WordSet = content()
                .filter(|(at, stem)| matched >> at & 1 == 0 && !topic.is_related_word(stem))
                .fold(0, |all, (at, _)| all | 1 << at);
            // If no pattern matched, the question needs at least two meaningful words, including one from the topic's
            // `related` list.
            let has_evidence = strength.is_some()
                || topic.role == TopicRole::Fact
                    && content().count() > 1
                    && content().any(|(_, stem)| topic.related.contains(stem));
            has_evidence.then(|| TopicFit {
                topic,
                score: score_and_unexplained_word_limits(strength).0
                    - UNEXPLAINED_WORD_PENALTY * unexplained.count_ones() as i32,
                strength,
                is_own: own().any(|one| one.is_own && Some(one.strength) == strength),
                matched,
                unexplained,
            })
        };
        let mut fits: Vec<_> = self.topics.iter().filter_map(fit).collect();
        fits.sort_by_key(|fit| Reverse(fit.ranking_key()));
        fits
    }

    /// Returns the only topic with the highest score, if it explains enough of the question.
    fn best_topic<'s>(
        &'s self,
        stems: &[String],
        matches: &[TopicMatch<'_>],
    ) -> Option<&'s SheetTopic> {
        let fits = self.rank_topics(stems, matches);
        let (first, rest) = fits.split_first()?;
        let is_tied =
            (rest.first()).is_some_and(|second| second.ranking_key() == first.ranking_key());
        let is_explained =
            first.unexplained.count_ones() <= score_and_unexplained_word_limits(first.strength).1;
        // Words that many topics share, such as "second" and "minute", are too little evidence without a pattern.
        let is_distinctive = |stem: &String| {
            let users = self
                .topics
                .iter()
                .filter(|topic| topic.is_fact() && topic.related.contains(stem));
            first.topic.related.contains(stem) && !self.neutral.contains(stem) && users.count() == 1
        };
        let is_named = first.strength.is_some() || stems.iter().any(is_distinctive);
        (is_explained && is_named && !is_tied).then_some(first.topic)
    }

    /// Returns the fact that a wordy question names more clearly than any other, or two facts that it names equally
    /// clearly with different words.
    fn most_clearly_named_topics<'s>(
        &'s self,
        stems: &[String],
        matches: &[TopicMatch<'_>],
    ) -> Vec<&'s SheetTopic> {
        let mut fits = self.rank_topics(stems, matches);
        fits.retain(|fit| fit.topic.is_fact());
        let strongest = fits.iter().filter_map(|fit| fit.strength).max();
        let top_score = fits.first().map(|fit| fit.score);
        fits.retain(|fit| fit.strength == strongest);
        // A rival that leaves more of the question unexplained doesn't count.
        let score = fits.first().map(|fit| fit.score);
        if score == top_score {
            fits.retain(|fit| Some(fit.score) == score);
        }
        let (_, with_rival, alone) = score_and_unexplained_word_limits(strongest);
        let is_clear = match &fits[..] {
            _ if strongest < Some(PatternStrength::Sure) => false,
            [one]
                if strongest == Some(PatternStrength::Sure)
                    && !one.is_own
                    && one.matched.count_ones() == 1 =>
            {
                one.unexplained.count_ones() <= LONE_WORD_UNEXPLAINED_MAX
            }
            [one] => one.unexplained.count_ones() <= alone,
            [one, other] => {
                one.matched & other.matched == 0
                    && (one.unexplained & other.unexplained).count_ones() <= with_rival
            }
            _ => false,
        };
        fits.iter()
            .filter(|_| is_clear)
            .map(|fit| fit.topic)
            .collect()
    }

    fn count_unexplained_words(&self, stems: &[String], explained: WordSet) -> usize {
        let is_unexplained = |(at, stem): &(usize, &String)| {
            explained >> at & 1 == 0 && !self.neutral.contains(*stem)
        };
        stems.iter().enumerate().filter(is_unexplained).count()
    }

    /// Returns the topics that are closest to an unclear question: those that match, and then those that share its
    /// rarest words.
    pub(super) fn closest_topics(&self, words: &[String]) -> Vec<&SheetTopic> {
        /// The score of a word that only one topic uses. Topics that share a word divide this between them.
        const WORD_SCORE: usize = 60;
        let stems = word_stems(words);
        let matches = self.find_matches(&stems);
        let mut ranked: Vec<_> = self
            .topics
            .iter()
            .filter(|topic| topic.is_fact())
            .map(|topic| {
                let own = matches.iter().filter(|one| std::ptr::eq(one.topic, topic));
                (own.map(|one| one.strength).max(), 0, topic)
            })
            .collect();
        for stem in stems.iter().filter(|stem| !self.neutral.contains(*stem)) {
            let users: Vec<_> = ranked
                .iter_mut()
                .filter(|(_, _, topic)| topic.is_related_word(stem))
                .collect();
            let share = WORD_SCORE / users.len().max(1);
            for (_, score, _) in users {
                *score += share;
            }
        }
        ranked.retain(|(strength, score, topic)| {
            strength.is_some() || *score > 0 || USUAL_TOPICS.contains(&&*topic.fact.id)
        });
        ranked.sort_by_key(|(strength, score, _)| Reverse((*strength, *score)));
        ranked
            .into_iter()
            .take(OFFERED_TOPICS_MAX)
            .map(|(_, _, topic)| topic)
            .collect()
    }
}
