//! Finds the parts that a phrase names.
//!
//! Every word has to be understood. Otherwise "no replication" would quietly mean three replicas.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use kvorum::script::nearest;

use super::list::PartList;
use super::table::{PartBundle, PartSpec, SoundIdea, named_parts, part_table, quote_choices};
use crate::drawing::NAME_CHARACTERS_MAX;
use crate::text::Tokenizer;

/// The length of the longest name, in words.
const NAME_WORDS_MAX: usize = 7;
/// The most parts that are offered for an unclear wording.
const NEAREST_PARTS_MAX: usize = 3;
/// What stands for the number in a wording such as "5 replicas".
pub(super) const NUMBER_MARK: &str = "#";
/// The units that can follow such a number without a space, as in "TTL 90d".
const TIME_UNITS: [char; 4] = ['s', 'm', 'h', 'd'];
const EACH: [&str; 3] = ["per", "each", "every"];

#[derive(Clone, Debug, PartialEq)]
pub enum PartLookup {
    Parts(Vec<&'static PartSpec>),
    /// A sound idea that isn't one of the parts.
    NotRun {
        note: String,
        nearest: Vec<&'static PartSpec>,
    },
    Unclear {
        nearest: Vec<&'static PartSpec>,
    },
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Meaning {
    Part(&'static PartSpec),
    /// A name such as "leader election", which an alternative to this part in the same list also satisfies.
    Loose(&'static PartSpec),
    /// A word such as "sharding", which any alternative to this part also satisfies.
    Vague(&'static PartSpec),
    /// A bundle, with any number in its wording.
    Bundle(&'static PartBundle, Option<u32>),
    Idea(&'static SoundIdea),
}

impl Meaning {
    /// Returns the parts that are meant, or those nearest to an idea.
    pub(super) fn parts(self) -> Vec<&'static PartSpec> {
        match self {
            Self::Part(part) | Self::Loose(part) | Self::Vague(part) => vec![part],
            Self::Bundle(bundle, _) => named_parts(&bundle.parts),
            Self::Idea(idea) if idea.nearest.is_empty() => named_parts(&idea.parts),
            Self::Idea(idea) => named_parts(&idea.nearest),
        }
    }
}

/// Returns whether a name may have this word beside it, as it may have "per".
pub(crate) fn is_filler(word: &str) -> bool {
    static FILLERS: LazyLock<BTreeSet<&str>> =
        LazyLock::new(|| part_table().fillers.iter().map(String::as_str).collect());
    FILLERS.contains(word)
        || word
            .strip_suffix('s')
            .is_some_and(|it| FILLERS.contains(it))
}

/// Returns the words that matter, in lowercase and with small numbers as digits.
fn split_words(text: &str) -> Vec<String> {
    let tokenizer = Tokenizer {
        aliases: &[("two", "2"), ("three", "3"), ("four", "4"), ("five", "5")],
        ..Tokenizer::default()
    };
    let mut words = tokenizer.split(text);
    words.retain(|it| !is_filler(it));
    words
}

/// Returns whether the words start with a ratio, such as "2 per zone" or "2 in each zone". Neither means two zones.
fn starts_with_ratio(words: &[impl AsRef<str>]) -> bool {
    let mut words = words.iter().map(AsRef::as_ref).filter(|it| *it != "in");
    let is_number = |word| to_key(&split_words(word)) == NUMBER_MARK;
    words.next().is_some_and(is_number) && words.next().is_some_and(|it| EACH.contains(&it))
}

/// Joins words without their plural endings, so that "SS tables" matches "SSTable".
fn to_key(words: &[String]) -> String {
    let stems = words.iter().map(|word| {
        if let Some((_, unit)) = split_number(word) {
            return [NUMBER_MARK, unit];
        }
        let singular = word.strip_suffix('s');
        [singular.filter(|it| !it.ends_with('s')).unwrap_or(word), ""]
    });
    stems.flatten().collect()
}

/// Returns the number that a word is, with any unit of time.
fn split_number(word: &str) -> Option<(u32, &str)> {
    let digits = word.strip_suffix(TIME_UNITS).unwrap_or(word);
    Some((digits.parse().ok()?, &word[digits.len()..]))
}

fn all_wordings() -> Vec<(&'static String, Meaning)> {
    let (table, mut all) = (part_table(), Vec::new());
    for part in &table.parts {
        let names = part.names.iter().chain([&part.name]);
        all.extend(names.map(|it| match part.loose_names.contains(it) {
            true => (it, Meaning::Loose(part)),
            false => (it, Meaning::Part(part)),
        }));
        all.extend(part.vague_names.iter().map(|it| (it, Meaning::Vague(part))));
    }
    for bundle in table.bundles.iter().chain(&table.variants) {
        let names = bundle.names.iter().chain([&bundle.name]);
        all.extend(names.map(|it| (it, Meaning::Bundle(bundle, None))));
    }
    for idea in &table.ideas {
        all.extend(idea.names.iter().map(|it| (it, Meaning::Idea(idea))));
    }
    all
}

static MEANINGS: LazyLock<BTreeMap<String, Meaning>> = LazyLock::new(|| {
    let mut all = BTreeMap::new();
    for (name, meaning) in all_wordings() {
        let earlier = all.insert(to_key(&split_words(name)), meaning);
        assert!(
            earlier.is_none(),
            "parts.toml and parts/ have the name '{name}' twice"
        );
    }
    all
});

/// Returns what each phrase in `text` means, if it consists of known phrases. The longest first phrase wins.
pub(super) fn find_meanings(text: &str) -> Option<Vec<Meaning>> {
    if text.chars().count() > NAME_CHARACTERS_MAX {
        return None;
    }
    let mut words = split_words(text);
    // "1 replica per zone" isn't a replication factor of 1.
    let lowercase = text.to_lowercase();
    let written = Vec::from_iter(lowercase.split_whitespace());
    let is_each = || written.iter().any(|it| EACH.contains(it));
    if starts_with_ratio(&written) && words[0] != "1" {
        return None;
    }
    if let Some(first) = words.first_mut().filter(|it| *it == "1" && is_each()) {
        "one".clone_into(first);
    }
    let mut readings = vec![None; words.len()];
    readings.push(Some(Vec::new()));
    for start in (0..words.len()).rev() {
        readings[start] = (start + 1..=words.len()).rev().find_map(|end| {
            let rest: &Vec<Meaning> = readings[end].as_ref()?;
            let mut first = *MEANINGS.get(&to_key(&words[start..end]))?;
            if let Meaning::Bundle(_, number) = &mut first {
                *number = words[start..end]
                    .iter()
                    .find_map(|it| Some(split_number(it)?.0));
            }
            Some([&[first], &rest[..]].concat())
        });
    }
    let reading = readings.swap_remove(0).filter(|it| !it.is_empty());
    reading.or_else(|| Some(vec![find_reworded_part(&words)?]))
}

/// Returns the meanings of the longest known phrases among the words.
fn longest_phrases(words: &[String]) -> Vec<Meaning> {
    let of_length = |count| {
        Vec::from_iter(
            words
                .windows(count)
                .filter_map(|it| MEANINGS.get(&to_key(it)).copied()),
        )
    };
    (1..=words.len())
        .rev()
        .map(of_length)
        .find(|it| !it.is_empty())
        .unwrap_or_default()
}

/// A name in a sentence.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PartName {
    /// The number of its words.
    pub(crate) length: usize,
    /// Whether a sentence often uses it in passing, as it does "log".
    pub(crate) is_incidental: bool,
    meaning: Meaning,
}

impl PartName {
    pub(crate) fn parts(self) -> Vec<&'static PartSpec> {
        match self.meaning {
            Meaning::Bundle(bundle, _) if bundle.is_any_part => Vec::new(),
            Meaning::Idea(_) => Vec::new(),
            meaning => meaning.parts(),
        }
    }
}

/// Returns the longest name at the start of some words, without fillers around it. The name of a whole store isn't one.
pub(crate) fn find_name(words: &[String]) -> Option<PartName> {
    if starts_with_ratio(words) {
        return None;
    }
    let (mut key, mut found) = (String::new(), None);
    for (length, word) in (1..=NAME_WORDS_MAX).zip(words) {
        let own = to_key(&split_words(word));
        key += &own;
        let next = MEANINGS.range::<String, _>(&key..).next();
        let Some((known, &meaning)) =
            next.filter(|(known, _)| !key.is_empty() && known.starts_with(&key))
        else {
            break;
        };
        let incidental = match meaning {
            _ if own.is_empty() || *known != key => continue,
            Meaning::Bundle(bundle, _) if bundle.is_product => continue,
            Meaning::Bundle(bundle, _) => Some(&bundle.incidental),
            // In a sentence, "3 nodes" usually counts replicas.
            Meaning::Idea(_) if key.starts_with(NUMBER_MARK) => continue,
            Meaning::Idea(idea) => Some(&idea.incidental),
            Meaning::Part(part) | Meaning::Loose(part) if !part.is_built_in => {
                Some(&part.incidental)
            }
            _ => None,
        };
        let is_incidental =
            incidental.is_none_or(|all| all.iter().any(|it| to_key(&split_words(it)) == key));
        found = Some(PartName {
            length,
            is_incidental,
            meaning,
        });
    }
    found
}

/// Returns the key of each word on its own.
fn word_keys(words: &[String]) -> Vec<String> {
    words.chunks(1).map(to_key).collect()
}

/// Accepts a part's name beside words from its other names, as in "sorted SSTable files".
fn find_reworded_part(words: &[String]) -> Option<Meaning> {
    longest_phrases(words).into_iter().find(|meaning| {
        let (Meaning::Part(part) | Meaning::Loose(part)) = meaning else {
            return false;
        };
        let names = format!("{} {}", part.name, part.names.join(" "));
        let own = word_keys(&split_words(&names));
        word_keys(words).iter().all(|it| own.contains(it))
    })
}

/// Returns the parts that `text` mentions, or else those with a similar spelling, or else those that share its words.
fn nearest_parts(text: &str) -> Vec<&'static PartSpec> {
    static WORDINGS: LazyLock<Vec<(Vec<String>, Meaning)>> = LazyLock::new(|| {
        let all = all_wordings().into_iter();
        Vec::from_iter(all.map(|(name, meaning)| (word_keys(&split_words(name)), meaning)))
    });
    let words = split_words(&format!("{text:.NAME_CHARACTERS_MAX$}"));
    let mut ranked = Vec::from_iter(longest_phrases(&words).into_iter().map(|it| (0, it)));
    let similar = nearest(&to_key(&words), MEANINGS.keys().map(String::as_str));
    ranked.extend(similar.map(|key| (1, MEANINGS[key])));
    let keys = word_keys(&words);
    ranked.extend(WORDINGS.iter().filter_map(|(own, meaning)| {
        let missing = own.iter().filter(|it| !keys.contains(it)).count();
        (missing < own.len()).then_some((2 + missing, *meaning))
    }));
    let (best, mut parts) = (ranked.iter().map(|it| it.0).min(), Vec::new());
    ranked.retain(|it| Some(it.0) == best);
    for part in ranked.into_iter().flat_map(|it| it.1.parts()) {
        parts.extend((!parts.contains(&part)).then_some(part));
    }
    parts.truncate(NEAREST_PARTS_MAX);
    parts
}

/// Offers the known wordings in an unclear entry, or else the one that it misspells. A looser guess would pass for an equivalent.
pub(super) fn suggest_wordings(text: &str) -> String {
    static NAMES: LazyLock<BTreeMap<String, &String>> = LazyLock::new(|| {
        let names = all_wordings().into_iter().map(|it| it.0);
        names.map(|it| (to_key(&split_words(it)), it)).collect()
    });
    let words = split_words(&format!("{text:.NAME_CHARACTERS_MAX$}"));
    let (mut known, mut rest) = (Vec::new(), &words[..]);
    while !rest.is_empty() {
        let mut phrases = (1..=rest.len()).rev().map(|it| &rest[..it]);
        let found = phrases.find_map(|it| Some((it, NAMES.get(&to_key(it))?)));
        // The number in a name is only an example.
        known.extend(
            found.map(|(phrase, name)| match name.contains(char::is_numeric) {
                true => format!("'{}'", phrase.join(" ")),
                false => format!("'{name}'"),
            }),
        );
        rest = &rest[found.map_or(1, |it| it.0.len())..];
    }
    known.dedup();
    if !known.is_empty() {
        return format!(
            "It understands only {}, so write an entry without the other words if they don't matter.",
            known.join(" and ")
        );
    }
    match nearest(&to_key(&words), NAMES.keys().map(String::as_str)) {
        Some(key) => format!("Did you mean '{}'?", NAMES[key]),
        None => "Try other words for it. If it isn't a mechanism, remove it.".to_owned(),
    }
}

pub(super) fn describe_unclear(text: &str) -> String {
    let advice = match &nearest_parts(text)[..] {
        [] => {
            let names = part_table().parts.iter().map(|it| it.name.as_str());
            format!("use one of: {}", Vec::from_iter(names).join(", "))
        }
        parts => format!("did you mean {}?", quote_choices(parts)),
    };
    format!("there is no part '{text:.60}'; {advice}")
}

/// Returns the parts that a wording names, if it names nothing else. Unlike [`look_up_part`], this doesn't search for
/// suggestions, which is slow.
#[must_use]
pub fn find_parts(text: &str) -> Option<Vec<&'static PartSpec>> {
    let list = PartList::parse(text).ok()?;
    (list.others.is_empty() && !list.parts.is_empty()).then_some(list.parts)
}

/// Returns the number in a wording such as "57 nodes" or "12 servers".
#[must_use]
pub fn find_node_count(text: &str) -> Option<&str> {
    let count = text
        .split_whitespace()
        .find(|it| it.parse::<usize>().is_ok())?;
    let others = PartList::parse(text).ok()?.others;
    let is_known = others.iter().all(|it| it.idea.is_some());
    (is_known && others.first()?.idea?.is_node_count).then_some(count)
}

/// Returns what a wording such as "commit log" or "LSM tree" stands for.
#[must_use]
pub fn look_up_part(text: &str) -> PartLookup {
    let list = PartList::parse(text).unwrap_or_default();
    let is_known = list.others.iter().all(|it| it.idea.is_some());
    match list.others.first().and_then(|it| it.idea) {
        Some(idea) if is_known => PartLookup::NotRun {
            note: idea.note.clone(),
            nearest: Meaning::Idea(idea).parts(),
        },
        None if is_known && !list.parts.is_empty() => PartLookup::Parts(list.parts),
        _ => PartLookup::Unclear {
            nearest: nearest_parts(text),
        },
    }
}
