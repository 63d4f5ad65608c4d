//! The word lists of `drawing-words.toml`.

use std::sync::LazyLock;

use serde::Deserialize;

use crate::guess::{is_form_of, split_words};

/// Phrases, each split into its words.
#[derive(Deserialize)]
#[serde(from = "Vec<String>")]
pub(super) struct PhraseList(pub(super) Vec<Vec<String>>);

impl From<Vec<String>> for PhraseList {
    fn from(phrases: Vec<String>) -> Self {
        Self(phrases.iter().map(|it| split_words(it)).collect())
    }
}

impl PhraseList {
    pub(super) fn is_among(&self, words: &[String]) -> bool {
        self.0.iter().any(|phrase| {
            let mut windows = words.windows(phrase.len());
            windows.any(|it| {
                it.iter()
                    .zip(phrase)
                    .all(|(word, noun)| is_form_of(word, noun))
            })
        })
    }

    pub(super) fn is_in(&self, text: &str) -> bool {
        self.is_among(&Vec::from_iter(
            text.split_whitespace().flat_map(split_words),
        ))
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DrawingWords {
    pub(super) main_titles: PhraseList,
    pub(super) side_titles: PhraseList,
    pub(super) often_misspelled: PhraseList,
    pub(super) in_memory: PhraseList,
    pub(super) machines: PhraseList,
    pub(super) archives: PhraseList,
    pub(super) counters: PhraseList,
    pub(super) other_counts: PhraseList,
    pub(super) read_services: PhraseList,
    pub(super) write_services: PhraseList,
    pub(super) unique_ids: PhraseList,
    pub(super) distribution: PhraseList,
    pub(super) reads: PhraseList,
    pub(super) writes: PhraseList,
    pub(super) replies: PhraseList,
    pub(super) does_not_wait: PhraseList,
    pub(super) synchronous: PhraseList,
    pub(super) waits: PhraseList,
    pub(super) probes: PhraseList,
    pub(super) write_behind: PhraseList,
    pub(super) write_through: PhraseList,
    pub(super) peers: PhraseList,
    pub(super) store_details: PhraseList,
    pub(super) connectors: PhraseList,
    pub(super) limiter_rules: PhraseList,
    pub(super) replication: PhraseList,
    pub(super) forwards: PhraseList,
}

pub(super) static WORDS: LazyLock<DrawingWords> = LazyLock::new(|| {
    toml::from_str(kvorum_data_files::text("designs/design/drawing-words.toml"))
        .expect("the word lists must be valid")
});
