//! Loads a scenario's fact sheet from the shared `topics.toml` and the scenario's own `facts.toml`.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::pattern::{self, TopicPattern};
use super::words::{self, KnownWords};
use super::{SheetFact, figures, weights};
use crate::scenario::Scenario;

/// The word classes whose words don't count as unexplained, because they say nothing about the topic.
const NEUTRAL_CLASSES: [&str; 7] = ["filler", "item", "user", "request", "read", "write", "ok"];

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct TopicFile {
    ordinary: String,
    words: BTreeMap<String, String>,
    say: BTreeMap<String, String>,
    topic: Vec<TopicEntry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TopicEntry {
    id: String,
    name: Option<String>,
    say: Option<String>,
    #[serde(default)]
    role: TopicRole,
    #[serde(default)]
    exact: String,
    #[serde(default)]
    sure: String,
    #[serde(default)]
    fair: String,
    #[serde(default)]
    vague: String,
    #[serde(default)]
    remark: String,
    #[serde(default)]
    related: String,
}

/// What kind of reply a topic gets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum TopicRole {
    /// A requirement.
    #[default]
    Fact,
    /// A design choice, which is the candidate's to make.
    Open,
    /// A request to repeat the question.
    Repeat,
    /// A check-in, after which the interview moves on.
    CheckIn,
    /// A request to ask questions or to think, after which the interviewer waits.
    Invite,
    /// A request to go to the next question.
    MoveOn,
    /// A request for a hint.
    Hint,
    /// An admission such as "I don't know".
    Stuck,
    /// A question about the time that is left.
    Time,
    /// A question about how much detail to give.
    Depth,
    /// A question about what the candidate has missed.
    Gaps,
    /// Thanks, a greeting or an apology. It gets a reply only if the message says nothing else.
    Courtesy,
}

/// How strongly a pattern indicates its topic, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum PatternStrength {
    Vague,
    Fair,
    Sure,
    Exact,
}

/// A fact, with the patterns that recognize a question about it.
#[derive(Debug)]
pub(super) struct SheetTopic {
    pub(super) fact: SheetFact,
    /// The answer while the candidate still has to estimate the load.
    pub(super) say_before_estimates: String,
    pub(super) role: TopicRole,
    pub(super) patterns: Vec<(PatternStrength, TopicPattern)>,
    /// Whether the classifier was trained on examples of the topic.
    pub(super) is_learned: bool,
    /// The index of the first pattern that comes from the scenario's own file.
    pub(super) own_patterns_start: usize,
    /// The phrases that make a sentence this kind of remark, whatever other words it has.
    pub(super) remarks: Vec<TopicPattern>,
    /// The stems of words that suggest this topic without naming it.
    pub(super) related: BTreeSet<String>,
    /// The stems of the words in the topic's name and answer.
    pub(super) spoken: BTreeSet<String>,
}

impl PartialEq for SheetTopic {
    fn eq(&self, other: &Self) -> bool {
        self.fact.id == other.fact.id
    }
}

/// Everything that the interviewer knows about one scenario, and the phrases that ask for it.
#[derive(Debug)]
pub struct FactSheet {
    pub(super) topics: Vec<SheetTopic>,
    pub(super) facts: Vec<SheetFact>,
    pub(super) known: KnownWords,
    pub(super) neutral: BTreeSet<String>,
    pub(super) scenario_id: String,
    /// The classes that each word belongs to, such as `$item`.
    pub(super) classes_by_stem: BTreeMap<String, Vec<String>>,
}

impl FactSheet {
    /// Loads a sheet from the text of `topics.toml` (`shared`) and of the scenario's `facts.toml` (`own`).
    ///
    /// # Errors
    /// Returns a message that names the invalid file or topic.
    pub fn read(scenario: &Scenario, shared: &str, own: &str) -> Result<Self, String> {
        let path = format!("{}/facts.toml", scenario.id);
        let shared: TopicFile =
            toml::from_str(shared).map_err(|error| format!("topics.toml: {error}"))?;
        let mut own: TopicFile = toml::from_str(own).map_err(|error| format!("{path}: {error}"))?;
        let mut known = KnownWords::default();
        for word in shared.ordinary.split_whitespace() {
            known.allow_spelling(word);
        }
        let mut classes = BTreeMap::new();
        for name in shared.words.keys().chain(own.words.keys()) {
            let lists = [&shared, &own]
                .into_iter()
                .filter_map(|file| file.words.get(name));
            let phrases = lists.flat_map(|list| list.split_whitespace());
            classes.insert(name.clone(), pattern::parse_synonyms(phrases, &mut known));
        }
        let neutral = NEUTRAL_CLASSES.iter().filter_map(|name| classes.get(*name));
        let neutral = neutral
            .flat_map(|class| class.iter().flatten().cloned())
            .collect();

        let figures = figures::placeholder_values(scenario)?;
        let required = crate::requirements::placeholder_sentences(scenario);
        let mut topics: Vec<SheetTopic> = Vec::new();
        let shared_count = shared.topic.len();
        for (index, entry) in shared.topic.into_iter().chain(own.topic).enumerate() {
            let mut patterns = Vec::new();
            for (strength, list) in [
                (PatternStrength::Exact, &entry.exact),
                (PatternStrength::Sure, &entry.sure),
                (PatternStrength::Fair, &entry.fair),
                (PatternStrength::Vague, &entry.vague),
            ] {
                for text in list
                    .split([',', '\n'])
                    .filter(|text| !text.trim().is_empty())
                {
                    patterns.push((strength, TopicPattern::parse(text, &classes, &mut known)?));
                }
            }
            let remarks = entry.remark.split([',', '\n']);
            let remarks = remarks
                .filter(|text| !text.trim().is_empty())
                .map(|text| TopicPattern::parse(text, &classes, &mut known))
                .collect::<Result<_, _>>()?;
            let related = entry.related.split_whitespace();
            let mut related = related
                .map(|word| known.add_word_and_get_stem(word))
                .collect();
            // A scenario can add patterns to a shared topic.
            if let Some(topic) = topics.iter_mut().find(|topic| topic.fact.id == entry.id) {
                topic.patterns.append(&mut patterns);
                topic.related.append(&mut related);
                continue;
            }
            let missing = |field| format!("{path}: the topic '{}' has no {field}", entry.id);
            let topic = entry.name.ok_or_else(|| missing("name"))?;
            let say = own.say.remove(&entry.id).or(entry.say);
            let say = say.ok_or_else(|| missing("answer in [say]"))?;
            let say = required
                .iter()
                .fold(say, |say, (name, sentence)| say.replace(name, sentence));
            let spoken = words::split_words(&format!("{topic} {say}"));
            let spoken = spoken
                .iter()
                .map(|word| known.allow_spelling(word))
                .collect();
            let fill = |say: String, (name, value): &(&str, String)| say.replace(name, value);
            let withheld = figures::withhold_graded_figures(&say);
            let fact = SheetFact {
                id: entry.id,
                topic,
                say: figures.iter().fold(say, fill),
                open: entry.role == TopicRole::Open,
            };
            topics.push(SheetTopic {
                // A user's own topic may only share its id with a built-in one, so its patterns take precedence.
                is_learned: weights::topic_column(&fact.id).is_some()
                    && (index < shared_count
                        || patterns.is_empty()
                        || weights::has_scenario(&scenario.id)),
                fact,
                say_before_estimates: figures.iter().fold(withheld, fill),
                role: entry.role,
                own_patterns_start: if index < shared_count {
                    patterns.len()
                } else {
                    0
                },
                patterns,
                remarks,
                related,
                spoken,
            });
        }
        if let Some(id) = own.say.keys().next() {
            return Err(format!(
                "{path}: [say] answers '{id}', which isn't in topics.toml"
            ));
        }
        let facts = topics.iter().filter(|topic| topic.is_fact());
        let facts = facts.map(|topic| topic.fact.clone()).collect();
        Ok(Self {
            topics,
            facts,
            known,
            neutral,
            scenario_id: scenario.id.clone(),
            classes_by_stem: index_classes(&classes),
        })
    }
}

fn index_classes(classes: &BTreeMap<String, pattern::Synonyms>) -> BTreeMap<String, Vec<String>> {
    let mut by_stem = BTreeMap::<_, Vec<_>>::new();
    for (name, phrases) in classes.iter().filter(|(name, _)| *name != "filler") {
        for phrase in phrases.iter().filter(|it| it.len() == 1) {
            by_stem
                .entry(phrase[0].clone())
                .or_default()
                .push(format!("${name}"));
        }
    }
    by_stem
}

impl SheetTopic {
    /// Returns whether a word is one that a question about this topic might well contain.
    pub(super) fn is_related_word(&self, stem: &str) -> bool {
        self.related.contains(stem) || self.spoken.contains(stem)
    }

    /// Returns whether the topic is about the problem, as opposed to the conversation.
    pub(super) fn is_fact(&self) -> bool {
        matches!(self.role, TopicRole::Fact | TopicRole::Open)
    }
}
