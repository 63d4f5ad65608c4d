//! Lists the parts whose names fit what the user has typed. Nothing changes until they choose one.

use std::sync::LazyLock;

use serde::Serialize;

use super::ANSWER_CHARS_MAX;
use super::exact::{read_exact, singular, split_exact};
use crate::part::{PartSpec, is_filler, part_table};

/// The number of letters from which parts are listed.
const TYPED_LETTERS_MIN: usize = 3;
/// The most parts in a list.
const SUGGESTIONS_MAX: usize = 5;

/// A part that the user can choose.
#[derive(Clone, Debug, Serialize)]
pub struct PartSuggestion {
    /// The part's title, after any verb that the user has typed.
    pub label: String,
    /// The user's whole text, with the label in place of the entry that it completes.
    pub text: String,
}

/// Each part with its names, which start with its title. Every word follows a space.
static SEARCHED_NAMES: LazyLock<Vec<(&PartSpec, Vec<String>)>> = LazyLock::new(|| {
    let list = |part: &'static PartSpec| {
        let names = [&part.title].into_iter().chain(&part.terms);
        let names = names.chain(&part.names).chain(&part.vague_names);
        let spaced = names.map(|it| format!(" {}", split_exact(it).join(" ")));
        (part, spaced.collect())
    };
    part_table().parts.iter().map(list).collect()
});

/// Returns the parts that have a name with a word that starts as `typed` does. Matches in a title come first.
fn find_starting(typed: &str) -> Vec<&'static PartSpec> {
    let typed = split_exact(typed).join(" ");
    if typed.chars().count() < TYPED_LETTERS_MIN {
        return Vec::new();
    }
    let start = match singular(&typed) {
        stem if stem.chars().count() >= TYPED_LETTERS_MIN => format!(" {stem}"),
        _ => format!(" {typed}"),
    };
    let mut found = Vec::from_iter(SEARCHED_NAMES.iter().filter_map(|(part, names)| {
        let places = names.iter().enumerate();
        let ranks = places.filter_map(|(at, name)| Some((at > 0, name.find(&start)? > 0)));
        Some((ranks.min()?, *part))
    }));
    found.sort_by_key(|it| it.0);
    found.into_iter().map(|it| it.1).collect()
}

/// Returns the labels for one entry of a list.
fn complete(entry: &str) -> Vec<String> {
    let starts = entry.match_indices(' ').map(|it| it.0 + 1);
    for at in [0].into_iter().chain(starts) {
        let (head, tail) = entry.split_at(at);
        let titles = find_starting(tail).into_iter();
        let labels = Vec::from_iter(titles.map(|it| format!("{head}{}", it.title)));
        if labels.first().is_some_and(|it| read_exact(it).is_some()) {
            return labels;
        }
    }
    // The entry isn't the start of any exact text, so each of its words is searched for.
    let mut counts = Vec::<(&PartSpec, usize)>::new();
    let words = split_exact(entry).into_iter().filter(|it| !is_filler(it));
    for part in words.flat_map(|it| find_starting(&it)) {
        match counts.iter_mut().find(|it| it.0 == part) {
            Some((_, count)) => *count += 1,
            None => counts.push((part, 1)),
        }
    }
    counts.sort_by_key(|it| core::cmp::Reverse(it.1));
    counts.into_iter().map(|it| it.0.title.clone()).collect()
}

/// Returns the entries of a list, and the index of the first that isn't exact, or else of the last.
fn split_entries(text: &str) -> (Vec<&str>, usize) {
    let entries = Vec::from_iter(
        text.split(',')
            .map(|it| it.trim().trim_start_matches("and ")),
    );
    let unread = entries.iter().position(|it| read_exact(it).is_none());
    let at = unread.unwrap_or(entries.len() - 1);
    (entries, at)
}

/// Lists the parts for the entry of a text that the user still has to settle.
#[must_use]
pub fn suggest_parts(text: &str) -> Vec<PartSuggestion> {
    if text.chars().count() > ANSWER_CHARS_MAX {
        return Vec::new();
    }
    let (entries, at) = split_entries(text);
    let suggest = |label: String| PartSuggestion {
        text: [&entries[..at], &[label.as_str()], &entries[at + 1..]]
            .concat()
            .join(", "),
        label,
    };
    let labels = complete(entries[at]).into_iter();
    labels.take(SUGGESTIONS_MAX).map(suggest).collect()
}

/// Says why a text that isn't exact has changed nothing, and what to do.
#[must_use]
pub fn describe_inexact(text: &str, suggestions: &[PartSuggestion]) -> String {
    if text.chars().count() > ANSWER_CHARS_MAX {
        return format!("Nothing changed. Type at most {ANSWER_CHARS_MAX} characters at a time.");
    }
    let (entries, at) = split_entries(text);
    let entry = entries[at];
    if entry.is_empty() || read_exact(entry).is_some() {
        return "Nothing changed. Type one change at a time.".to_owned();
    }
    let advice = match suggestions {
        [] => "Type a name, or a setting such as W = 2.",
        _ => "Do you mean one of these?",
    };
    format!("Nothing changed, because \"{entry:.60}\" isn't a part's name. {advice}")
}
