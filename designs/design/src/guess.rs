//! Guesses the kind of a box from its label. The keywords are in `presets.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::drawing::NAME_CHARACTERS_MAX;
use crate::options::BehaviorKind::{Cache, Client, Store};
use crate::preset::{BoxPreset, StorePart, find_preset, presets};

/// The most words that a keyword can be written as. `DynamoDB` has two.
const KEYWORD_WORDS_MAX: usize = 4;

/// A word or a phrase that suggests a kind of box.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KindKeyword {
    pub(crate) text: &'static str,
    pub(crate) preset: &'static BoxPreset,
    /// Whether the keyword is so common that any other one overrules it, as `server` is in "Cache server".
    pub(crate) is_weak: bool,
}

/// Returns the kind of box that a label such as "Kafka" or "User DB" suggests.
#[must_use]
pub fn guess_kind(label: &str) -> Option<&'static BoxPreset> {
    deciding_keyword(label).map(|it| it.preset)
}

/// Splits a label into lowercase words. A capital letter or a number also starts a word, as in `userDb2`.
pub(crate) fn split_words(text: &str) -> Vec<String> {
    let letters: Vec<char> = text.chars().take(NAME_CHARACTERS_MAX).collect();
    let mut spaced = String::new();
    for (index, &letter) in letters.iter().enumerate() {
        let previous = index.checked_sub(1).map_or(' ', |it| letters[it]);
        let is_lower = |offset: usize| {
            letters
                .get(index + offset)
                .is_some_and(char::is_ascii_lowercase)
        };
        let starts_word = previous.is_ascii_digit() != letter.is_ascii_digit()
            || letter.is_uppercase() && (previous.is_lowercase() || is_lower(1) && is_lower(2));
        spaced.extend(starts_word.then_some(' '));
        // A label in another script can still have an English keyword, with no space around it.
        spaced.push(if letter.is_ascii() || letter == '’' {
            letter
        } else {
            ' '
        });
    }
    crate::text::split_words(&spaced)
}

/// Returns whether a label's words include a phrase, in the singular or the plural.
pub(crate) fn mentions(words: &[String], phrase: &str) -> bool {
    let is_same =
        |(word, wanted): (&String, &String)| is_form_of(word, wanted) || is_form_of(wanted, word);
    let wanted = split_words(phrase);
    !wanted.is_empty()
        && words
            .windows(wanted.len())
            .any(|it| it.iter().zip(&wanted).all(is_same))
}

/// Returns whether `word` is `noun` or its plural.
pub(crate) fn is_form_of(word: &str, noun: &str) -> bool {
    match word.strip_prefix(noun) {
        Some("es") => noun.ends_with(['s', 'x', 'h']),
        Some(ending) => matches!(ending, "" | "s"),
        None => word
            .strip_suffix("ies")
            .is_some_and(|it| noun.strip_suffix('y') == Some(it)),
    }
}

/// Returns the keywords in `text`, in order. Where two overlap, the longer one counts.
fn find_keywords(text: &str) -> Vec<KindKeyword> {
    static KEYWORDS: LazyLock<BTreeMap<String, KindKeyword>> = LazyLock::new(|| {
        let mut all = BTreeMap::new();
        for preset in presets() {
            let strong = preset
                .names()
                .chain(preset.keywords.iter().map(String::as_str));
            let weak = preset.weak_keywords.iter().map(|it| (it.as_str(), true));
            for (text, is_weak) in strong.map(|it| (it, false)).chain(weak) {
                all.insert(
                    text.replace('-', ""),
                    KindKeyword {
                        text,
                        preset,
                        is_weak,
                    },
                );
            }
        }
        all
    });
    let (words, mut found, mut start) = (split_words(text), Vec::new(), 0);
    while start < words.len() {
        let longest = (1..=KEYWORD_WORDS_MAX).rev().find_map(|count| {
            let phrase = words.get(start..start + count)?.concat();
            // The S of "Store (S3)" isn't a plural ending.
            let can_be_plural = words[start + count - 1] != "s";
            let singular = || KEYWORDS.get(phrase.strip_suffix('s').filter(|_| can_be_plural)?);
            Some((count, *KEYWORDS.get(&phrase).or_else(singular)?))
        });
        start += longest.map_or(1, |it| it.0);
        found.extend(longest.map(|it| it.1));
    }
    found
}

/// Picks the keyword that names the thing itself. In English, that is the last noun: a "Kafka consumer" is a consumer.
fn head_keyword(found: &[KindKeyword]) -> Option<KindKeyword> {
    // A "Redis replica" or an "API node" isn't part of a store.
    let is_other = |it: &KindKeyword| !matches!(it.preset.behavior, Store | Client);
    let allows_parts = !found.iter().any(is_other);
    let candidates = found
        .iter()
        .filter(|it| allows_parts || it.preset.part.is_none());
    candidates.max_by_key(|it| !it.is_weak).copied()
}

pub(crate) fn deciding_keyword(label: &str) -> Option<KindKeyword> {
    let label = label.trim();
    if let Some(preset) = find_preset(label) {
        let whole = KindKeyword {
            text: &preset.name,
            preset,
            is_weak: false,
        };
        return Some(
            find_keywords(label)
                .into_iter()
                .find(|it| it.preset == preset)
                .unwrap_or(whole),
        );
    }
    // The name comes first. What follows a line break or a bracket describes it.
    let all = find_keywords(label);
    let mut phrases = label
        .split(['\n', '(', '[', ':', ',', '—'])
        .take(NAME_CHARACTERS_MAX);
    let name = phrases.find_map(|it| head_keyword(&find_keywords(it)))?;
    // "Load\nbalancer" and "User\ndatabase" are names that were wrapped.
    let wrapped = label
        .split(['(', '[', ':', ',', '—'])
        .next()
        .filter(|it| it.split_whitespace().count() <= 3);
    let name = wrapped
        .and_then(|it| head_keyword(&find_keywords(it)))
        .filter(|_| name.is_weak)
        .unwrap_or(name);
    // "Postgres (read replica)" is one replica, but "Postgres (3 replicas)" and "Primary and standby" are whole stores.
    let is_role =
        |it: &&KindKeyword| it.preset.part == Some(StorePart::Replica) && it.text != it.preset.name;
    let is_whole = all
        .iter()
        .any(|it| it.is_weak && it.preset.settings.contains_key("partitions"));
    if let Some(role) = all
        .iter()
        .find(is_role)
        .filter(|_| name.preset.behavior == Store && !is_whole)
    {
        return Some(*role);
    }
    // A product is more specific than its category, as in "Database (Postgres)" or "Redis store".
    let is_category = |it: &KindKeyword| it.preset.name == it.preset.behavior.word();
    let is_more_specific = |it: &&KindKeyword| match (name.preset.behavior, it.preset.behavior) {
        (Store, Cache) => !it.is_weak && it.text != it.preset.name,
        (Store, Store) => !is_category(it),
        (category, other) => {
            category == other && !is_category(it) && !it.is_weak && !it.preset.is_opaque
        }
    };
    let specific = all
        .iter()
        .filter(is_more_specific)
        .max_by_key(|it| !it.is_weak);
    Some(
        specific
            .filter(|_| is_category(&name))
            .copied()
            .unwrap_or(name),
    )
}
