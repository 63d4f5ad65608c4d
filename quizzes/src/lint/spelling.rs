//! Checks for known misspellings and non-US spellings.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use serde::Deserialize;
use typos_vars::{Category, corrections};
use unicase::UniCase;

use super::report::LintReport;
use super::written::{AuthoredTexts, FieldText};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SpellingAllowlist {
    allow: BTreeSet<String>,
}

/// The words from `spelling.toml`, which are accepted even if the dictionaries flag them.
static ALLOWED: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let allowed =
        toml::from_str::<SpellingAllowlist>(kvorum_data_files::text("quizzes/spelling.toml"));
    allowed
        .unwrap_or_else(|error| panic!("quizzes/spelling.toml: {error}"))
        .allow
});

pub(super) fn check_spelling(all: impl Iterator<Item = AuthoredTexts>, report: &mut LintReport) {
    for written in all {
        for message in written.texts.iter().flat_map(spelling_mistakes) {
            report.add_finding("spelling", &written.id, &written.head, message);
        }
    }
}

/// Returns a message with a correction for each misspelled or non-US word in `text`.
///
/// # Panics
/// Panics if the embedded `spelling.toml` is invalid, which a test rules out.
#[must_use]
pub fn find_misspellings(text: &str) -> Vec<String> {
    spelling_mistakes(&FieldText {
        field: "",
        text: text.to_owned(),
    })
}

fn spelling_mistakes(FieldText { field, text }: &FieldText) -> Vec<String> {
    let unknown = ordinary_words(text).filter(|word| !ALLOWED.contains(&word.to_lowercase()));
    let found = unknown.filter_map(|word| {
        // Citations may use non-US spelling, because a title is quoted as published.
        let better = typo_corrections(word)
            .or_else(|| (*field != "source").then(|| us_spellings(word))?)?;
        Some(format!(
            "{field}: '{word}' should be {}",
            better.join(" or ")
        ))
    });
    found.collect()
}

/// Returns the ordinary words in `text`, skipping identifiers such as `RocksDB`, `n3` or `X_MAX`.
fn ordinary_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_')
        .filter(|word| word.chars().all(char::is_alphabetic))
        .filter(|word| !word.chars().skip(1).any(char::is_uppercase))
}

fn typo_corrections(word: &str) -> Option<&'static [&'static str]> {
    typos_dict::WORD.find(&UniCase::new(word)).copied()
}

/// Returns the US spellings of `word` if it is a non-US variant.
fn us_spellings(word: &str) -> Option<&'static [&'static str]> {
    let entries = typos_vars::VARS.find(&UniCase::new(word))?;
    let is_american = |categories: u8| categories & Category::American as u8 != 0;
    if entries
        .iter()
        .any(|(categories, _)| is_american(*categories))
    {
        return None;
    }
    let (_, variants) = entries.first()?;
    Some(corrections(Category::American, **variants))
}

#[cfg(test)]
mod tests;
