//! Scans a text for the names of parts. It knows no negation, so its result must never change a store or decide a verdict.

use super::words::split_words;
use crate::part::{PartSpec, find_name, is_filler, part_table};

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PartMention {
    pub part: &'static PartSpec,
}

/// Returns the parts whose names are in a text, in the table's order. An incidental name such as "log" counts only in a
/// phrase that has nothing but names.
#[must_use]
pub fn mentioned_parts(text: &str) -> Vec<PartMention> {
    let mut named = Vec::new();
    for phrase in text.split([',', '.', ';', ':', '(', ')', '\n']) {
        let (words, mut names) = (split_words(phrase), Vec::new());
        let (mut at, mut has_only_names) = (0, true);
        while at < words.len() {
            let name = find_name(&words[at..]);
            has_only_names &= name.is_some() || is_filler(&words[at]);
            at += name.map_or(1, |it| it.length);
            names.extend(name);
        }
        names.retain(|it| has_only_names || !it.is_incidental);
        named.extend(names.into_iter().flat_map(|it| it.parts()));
    }
    let parts = part_table().parts.iter().filter(|it| named.contains(it));
    parts.map(|part| PartMention { part }).collect()
}
