//! Finds the headings of a Markdown page, with the anchors that mdBook gives them.

use std::collections::BTreeSet;
use std::ops::Range;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// A heading and its place in the page.
#[derive(Debug)]
pub(super) struct PageHeading {
    pub(super) level: usize,
    /// The heading's text without markup.
    pub(super) title: String,
    pub(super) anchor: String,
    /// The bytes of the heading's line.
    pub(super) span: Range<usize>,
}

/// Returns the headings of `markdown`. Lines in code blocks and HTML blocks are never headings.
pub(super) fn parse_headings(markdown: &str) -> Vec<PageHeading> {
    let mut found = Vec::new();
    let mut used = BTreeSet::new();
    let mut title = None;
    for (event, span) in Parser::new_ext(markdown, Options::ENABLE_TABLES).into_offset_iter() {
        match event {
            Event::Start(Tag::Heading { .. }) => title = Some(String::new()),
            Event::Text(text) | Event::Code(text) => {
                if let Some(title) = &mut title {
                    title.push_str(&text);
                }
            }
            Event::End(TagEnd::Heading(level)) => {
                let title = title.take().unwrap_or_default();
                found.push(PageHeading {
                    level: level as usize,
                    anchor: unique_anchor(&title, &mut used),
                    title,
                    span,
                });
            }
            _ => {}
        }
    }
    found
}

/// Follows mdBook's rule, which numbers the anchors of repeated headings.
fn unique_anchor(title: &str, used: &mut BTreeSet<String>) -> String {
    let lowercase = title.trim().to_lowercase();
    let kept = lowercase.chars().filter_map(|character| match character {
        '_' | '-' => Some(character),
        _ if character.is_alphanumeric() => Some(character),
        _ => character.is_whitespace().then_some('-'),
    });
    let base: String = kept.collect();
    let mut anchor = base.clone();
    let mut repeats = 0;
    while !used.insert(anchor.clone()) {
        repeats += 1;
        anchor = format!("{base}-{repeats}");
    }
    anchor
}
