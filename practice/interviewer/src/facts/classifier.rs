//! Ranks the topics for a text. `classifier/README.md` describes the method and the training.
//!
//! A topic's score adds up three kinds of evidence: learned weights for the text's words and pairs of words, signals from
//! the fact sheet such as its patterns, and the similarity of the topic's closest example. A wrong fact is worse than none,
//! so the best topic must either have a second kind of support, or be far more likely than all the others.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::lookup::{TopicMatch, word_stems};
use super::neighbors::{ClosestExample, ExampleSimilarity};
use super::sheet::{FactSheet, PatternStrength, SheetTopic, TopicRole};
use super::weights::{self, WordingScores};

/// The class of answers and design ideas, which need no reply.
const STATEMENT: &str = "statement";
/// The class of questions that no fact answers.
const OTHER: &str = "other";
/// The probability that a topic needs if it also has the closest example, or a pattern that explains the whole text.
const CLEAR_PERCENT_MIN: i64 = 55;
/// The probability that a topic needs otherwise.
const CERTAIN_PERCENT_MIN: i64 = 88;
/// The similarity at which the closest example supports its topic.
const CLOSE_PERCENT_MIN: i64 = 40;
/// Below this similarity to a topic's examples, a text is about something else, whatever keywords it has.
const RELATED_PERCENT_MIN: i64 = 25;
/// How much the wording, the signals and a percent of similarity count, in tenths.
const EVIDENCE_TENTHS: [i64; 3] = [7, 6, 32];
/// The position of the signal that a pattern explains the whole text.
const NAMED_SIGNAL: usize = 5;
/// A word is distinctive if at most this many answers have it.
const DISTINCTIVE_ANSWERS_MAX: usize = 2;
/// Two words form a pair, in either order, up to this distance. Filler doesn't count.
const PAIR_DISTANCE_WORDS_MAX: usize = 4;
/// The number of topics that the interviewer offers when a question is unclear.
const OFFERED_TOPICS_MAX: usize = 3;

struct RankedTopic<'s> {
    /// `None` stands for a text that is about no topic.
    topic: Option<&'s SheetTopic>,
    score: i64,
    example: ClosestExample,
    /// Whether one of its patterns matches, and no word is about anything else.
    is_named: bool,
}

impl RankedTopic<'_> {
    fn is_small_talk(&self) -> bool {
        self.topic
            .is_some_and(|it| matches!(it.role, TopicRole::Courtesy | TopicRole::Invite))
    }
}

/// The topics for one text, best first.
pub(super) struct TopicRanking<'s>(Vec<RankedTopic<'s>>);

impl<'s> TopicRanking<'s> {
    /// Returns the best topic, however unlikely it is.
    pub(super) fn best(&self) -> Option<&'s SheetTopic> {
        self.0[0].topic
    }

    /// Returns the best topic's probability. Topics add up if any of their replies will do: those that answer the same
    /// example, and the kinds of small talk.
    fn best_percent(&self) -> i64 {
        let best = &self.0[0];
        let odds = |it: &RankedTopic<'_>| weights::odds_behind(best.score - it.score);
        let alike = self
            .0
            .iter()
            .filter(|it| it.example == best.example || best.is_small_talk() && it.is_small_talk());
        100 * alike.map(odds).sum::<i64>() / self.0.iter().map(odds).sum::<i64>()
    }

    /// Returns the best topic if it's clear enough for a reply.
    pub(super) fn clear(&self) -> Option<&'s SheetTopic> {
        let best = &self.0[0];
        let is_closest = best.example.percent >= CLOSE_PERCENT_MIN
            && self
                .0
                .iter()
                .all(|it| it.example.percent <= best.example.percent);
        let is_supported = is_closest
            || best.is_named
            || best.is_small_talk() && best.example.percent >= RELATED_PERCENT_MIN;
        match is_supported && self.best_percent() >= CLEAR_PERCENT_MIN {
            true => best.topic,
            false => self.certain(),
        }
    }

    /// Returns the best topic if it's likely enough to overrule other evidence, such as the sentence before it.
    pub(super) fn certain(&self) -> Option<&'s SheetTopic> {
        let is_related = self.0[0].example.percent >= RELATED_PERCENT_MIN;
        self.best()
            .filter(|_| is_related && self.best_percent() >= CERTAIN_PERCENT_MIN)
    }

    /// Returns the facts to offer if no topic is clear.
    pub(super) fn closest_facts(&self) -> Vec<&'s SheetTopic> {
        let facts = self
            .0
            .iter()
            .filter_map(|it| it.topic)
            .filter(|it| it.is_fact());
        facts.take(OFFERED_TOPICS_MAX).collect()
    }
}

impl FactSheet {
    pub(super) fn rank_topics(&self, words: &[String]) -> TopicRanking<'_> {
        let stems = word_stems(words);
        let matches = self.find_matches(&stems);
        if let Some(topic) = self.find_unlearned_topic(&stems, &matches) {
            return TopicRanking(vec![RankedTopic {
                topic: Some(topic),
                score: 0,
                example: ClosestExample::IDENTICAL,
                is_named: true,
            }]);
        }
        let wording = WordingScores::new(&self.wording_features(&stems));
        let similarity = ExampleSimilarity::new(&self.scenario_id, &self.distinct_words(&stems));
        let rank = |topic, learned_id: Option<&str>, signals: &[i64]| {
            let (learned, example) = learned_id
                .map(|id| (wording.score(id), similarity.closest(id)))
                .unwrap_or_default();
            let evidence = [learned, weights::score_signals(signals), example.percent];
            let tenths: i64 = evidence
                .iter()
                .zip(EVIDENCE_TENTHS)
                .map(|(value, weight)| value * weight)
                .sum();
            RankedTopic {
                topic,
                score: tenths / 10,
                is_named: signals.get(NAMED_SIGNAL) == Some(&1),
                example,
            }
        };
        let mut ranked = Vec::from([OTHER, STATEMENT].map(|id| rank(None, Some(id), &[])));
        for (topic, signals) in self.topic_signals(&stems, &matches) {
            ranked.push(rank(
                Some(topic),
                topic.is_learned.then_some(&topic.fact.id),
                &signals,
            ));
        }
        ranked.sort_by_key(|it| Reverse(it.score));
        TopicRanking(ranked)
    }

    /// Returns a word with its classes, so that "cart" and "job" are both an `$item`. An article has no names.
    fn word_names<'w>(&'w self, stem: &'w String) -> Vec<&'w str> {
        let classes = self.classes_by_stem.get(stem).into_iter().flatten();
        let names = classes.chain([stem]).map(String::as_str);
        names
            .filter(|it| !matches!(*it, "," | "a" | "an" | "the"))
            .collect()
    }

    fn distinct_words<'w>(&'w self, stems: &'w [String]) -> Vec<&'w str> {
        Vec::from_iter(BTreeSet::from_iter(
            stems.iter().flat_map(|it| self.word_names(it)),
        ))
    }

    /// Returns the words and their pairs.
    fn wording_features(&self, stems: &[String]) -> Vec<String> {
        let mut features = vec![String::new(), format!("{}:", self.scenario_id)];
        let mut previous = vec!["^"];
        for stem in stems {
            let names = self.word_names(stem);
            if names.is_empty() {
                continue;
            }
            for name in &names {
                features.push((*name).to_owned());
                features.extend(previous.iter().map(|it| format!("{it} {name}")));
            }
            if names.len() > 1 || !self.neutral.contains(stem) {
                features.push(format!("{}:{stem}", self.scenario_id));
            }
            previous = names;
        }
        let content = Vec::from_iter(stems.iter().filter(|it| !self.neutral.contains(*it)));
        for (at, one) in content.iter().enumerate() {
            let later = content[at + 1..].iter().take(PAIR_DISTANCE_WORDS_MAX);
            features.extend(later.map(|other| format!("{}+{}", one.min(other), one.max(other))));
        }
        features.sort();
        features.dedup();
        features
    }

    /// Returns each topic with the evidence that the fact sheet has for it. The classifier must never end a phase, so
    /// the request to move on is left out.
    fn topic_signals(
        &self,
        stems: &[String],
        matches: &[TopicMatch<'_>],
    ) -> Vec<(&SheetTopic, [i64; 10])> {
        let content = Vec::from_iter(stems.iter().filter(|it| !self.neutral.contains(*it)));
        let mut distinctive = content.clone();
        distinctive.retain(|stem| {
            let users = self.topics.iter().filter(|it| it.spoken.contains(*stem));
            users.count() <= DISTINCTIVE_ANSWERS_MAX
        });
        let signals = |topic: &SheetTopic| {
            let own = || matches.iter().filter(|it| it.topic == topic);
            let strength = own().map(|it| it.strength).max();
            let matched = own().fold(0, |all, it| all | it.words);
            [
                i64::from(strength.is_some()),
                i64::from(strength >= Some(PatternStrength::Sure)),
                i64::from(strength == Some(PatternStrength::Exact)),
                i64::from(own().any(|it| it.is_own)),
                i64::from(matched.count_ones() > 1),
                i64::from(
                    strength.is_some() && self.count_unrelated_words(topic, stems, matched) == 0,
                ),
                i64::from(
                    topic
                        .remarks
                        .iter()
                        .any(|it| it.find_match(stems).is_some()),
                ),
                content
                    .iter()
                    .filter(|it| topic.related.contains(**it))
                    .count() as i64,
                content
                    .iter()
                    .filter(|it| topic.spoken.contains(**it))
                    .count() as i64,
                distinctive
                    .iter()
                    .filter(|it| topic.spoken.contains(**it))
                    .count() as i64,
            ]
        };
        let topics = self.topics.iter().filter(|it| it.role != TopicRole::MoveOn);
        topics.map(|it| (it, signals(it))).collect()
    }
}
