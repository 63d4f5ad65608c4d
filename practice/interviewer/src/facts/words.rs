//! The classifier's view of a text's words, and the vocabulary against which it corrects typos.

use std::collections::BTreeSet;

pub(super) use kvorum_design::stem;
use kvorum_design::{Tokenizer, is_misspelling};

/// The word that stands for any number.
const NUMBER: &str = "#";

/// Returns the lowercase words of `text`. Commas are words, contractions are expanded, and numbers become `#`.
pub(super) fn split_words(text: &str) -> Vec<String> {
    let text = text
        .to_lowercase()
        .replace(" -", " , ")
        .replace(['(', ')', '—', '–'], " , ");
    let text = text.replace('&', " and ").replace('%', " percent ");
    // Beside a W, or before an operator, an R is the read quorum.
    let mut pieces = text.split(|it: char| !it.is_alphanumeric() && it != '/');
    let mut after_r = text.split('r').skip(1);
    let has_quorums = pieces.any(|it| matches!(it, "w" | "r/w"))
        || after_r.any(|it| it.trim_start().starts_with(['=', '+', '<', '>']));
    let tokenizer = Tokenizer {
        joiners: NUMBER,
        marks: ",",
        aliases: &[("u", "you"), ("r", if has_quorums { "r" } else { "are" })],
    };
    let mut words = Vec::new();
    for mut word in tokenizer.split(&text) {
        if word != "," {
            word.retain(|it| !",.".contains(it));
        }
        let unit = word.trim_start_matches(|it: char| it.is_ascii_digit());
        words.extend((unit.len() < word.len()).then(|| NUMBER.to_owned()));
        words.extend((!unit.is_empty()).then(|| unit.to_owned()));
    }
    words
}

/// The words that the fact sheet knows.
#[derive(Debug, Default)]
pub(super) struct KnownWords {
    spellings: BTreeSet<String>,
    stems: BTreeSet<String>,
}

impl KnownWords {
    /// Adds a word, and returns its stem.
    pub(super) fn add_word_and_get_stem(&mut self, word: &str) -> String {
        self.spellings.insert(word.to_owned());
        self.allow_spelling(word)
    }

    /// Adds a word that is accepted as correctly spelled but is never used as a correction. Returns its stem.
    pub(super) fn allow_spelling(&mut self, word: &str) -> String {
        let stem = stem(word);
        self.stems.insert(stem.clone());
        stem
    }

    /// Returns whether a pattern or a list of related words has this word.
    pub(super) fn contains(&self, word: &str) -> bool {
        self.spellings.contains(word) || self.spellings.contains(word.trim_end_matches('s'))
    }

    /// Returns the known word that `word` is a typo of. Returns `word` itself if it's known, or if no single known
    /// word is one edit away.
    pub(super) fn correct_typo(&self, word: &str) -> String {
        if !word.is_ascii() || self.stems.contains(&stem(word)) {
            return word.to_owned();
        }
        let singular = word.strip_suffix('s').unwrap_or(word);
        let is_near =
            |known: &&String| is_misspelling(word, known) || is_misspelling(singular, known);
        let near: Vec<&String> = self.spellings.iter().filter(is_near).collect();
        match near.split_first() {
            Some((first, rest)) if rest.iter().all(|other| stem(other) == stem(first)) => {
                (*first).clone()
            }
            _ => word.to_owned(),
        }
    }
}
