//! Splits a lesson's essentials into steps and the path's directives between them.

use crate::catalogue::Lesson;
use crate::directive::split_directive;
use crate::place::heading_to_slug;

pub(super) const ESSENTIALS: &str = "## Essentials";
const OPTIONAL: &str = "optional";
const PATH_DIRECTIVES: [&str; 7] = [
    "unit",
    "challenge",
    "puzzle",
    "summary",
    "probe",
    OPTIONAL,
    "follow-up",
];

/// A heading of the essentials with the text up to the next one. A heading without text joins the step after it.
#[derive(Debug)]
pub(super) struct Section {
    /// The anchor of the step's last heading.
    pub anchor: String,
    /// The step's Markdown, without the path's directives.
    pub text: String,
    pub is_optional: bool,
    has_body: bool,
}

impl Section {
    /// Returns the name of the card whose question and answer it shows.
    pub fn card(&self) -> Option<&str> {
        let mut directives = self.text.lines().filter_map(split_directive);
        let found = directives.find(|(name, _)| ["card", "your-turn"].contains(name));
        found.map(|(_, card)| card.trim())
    }
}

#[derive(Debug)]
pub(super) enum Block<'t> {
    Section(Section),
    Directive { name: &'t str, rest: &'t str },
}

/// The number of a line that has a mistake, and the message.
type Mistake = (usize, String);

/// Returns the blocks of the essentials, each with the number of its first line. The opening poll is in none of them.
pub(super) fn split_essentials(text: &str) -> Result<Vec<(usize, Block<'_>)>, Mistake> {
    let mut blocks = Vec::new();
    let (mut is_essential, mut is_code) = (false, false);
    for (number, line) in (1..).zip(text.lines()) {
        is_code ^= line.starts_with("```");
        let markup = if is_code { "" } else { line };
        if markup.starts_with("## ") {
            is_essential = markup == ESSENTIALS;
            continue;
        }
        let directive = split_directive(markup).filter(|it| PATH_DIRECTIVES.contains(&it.0));
        let outcome = match directive {
            Some((name, _)) if !is_essential => Err(format!(
                "'{name}' is outside the essentials; move it under '{ESSENTIALS}'"
            )),
            None if !is_essential => Ok(()),
            Some((OPTIONAL, rest)) => mark_optional(&mut blocks, rest),
            Some((name, rest)) => {
                blocks.push((number, Block::Directive { name, rest }));
                Ok(())
            }
            None if markup.starts_with("###") => {
                add_heading(&mut blocks, number, line);
                Ok(())
            }
            None => add_text(&mut blocks, line),
        };
        outcome.map_err(|message| (number, message))?;
    }
    Ok(blocks)
}

/// Returns the last step, if it has nothing but headings so far.
fn bare_heading<'b>(blocks: &'b mut [(usize, Block<'_>)]) -> Option<&'b mut Section> {
    match blocks.last_mut() {
        Some((_, Block::Section(section))) if !section.has_body => Some(section),
        _ => None,
    }
}

fn mark_optional(blocks: &mut [(usize, Block<'_>)], arguments: &str) -> Result<(), String> {
    if !arguments.trim().is_empty() {
        return Err("'optional' takes no arguments".into());
    }
    let section = bare_heading(blocks).ok_or("put 'optional' right after its step's heading")?;
    section.is_optional = true;
    Ok(())
}

fn add_heading(blocks: &mut Vec<(usize, Block<'_>)>, number: usize, line: &str) {
    let anchor = heading_to_slug(line.trim_start_matches('#'));
    let text = format!("{line}\n");
    if let Some(section) = bare_heading(blocks) {
        section.anchor = anchor;
        section.text.push_str(&text);
        return;
    }
    let section = Section {
        anchor,
        text,
        is_optional: false,
        has_body: false,
    };
    blocks.push((number, Block::Section(section)));
}

fn add_text(blocks: &mut [(usize, Block<'_>)], line: &str) -> Result<(), String> {
    let is_blank = line.trim().is_empty();
    match blocks.last_mut() {
        Some((_, Block::Section(section))) => {
            section.has_body |= !is_blank;
            section.text.push_str(line);
            section.text.push('\n');
            Ok(())
        }
        Some((_, Block::Directive { name, .. })) if !is_blank => Err(format!(
            "this text follows '{name}', so it is in no step; give it a heading, or move the directive"
        )),
        _ => Ok(()),
    }
}

/// Returns a lesson's text up to its essentials.
pub(super) fn summary_of(text: &str) -> &str {
    text.split_once(ESSENTIALS).map_or(text, |it| it.0)
}

/// Returns the Markdown of a lesson's title and summary.
#[must_use]
pub fn summary_text(lesson: &Lesson) -> Option<&'static str> {
    lesson.text().map(summary_of)
}

/// Returns the Markdown of the step of the essentials that has this anchor, without the steps under its heading.
#[must_use]
pub fn step_text(lesson: &Lesson, anchor: &str) -> Option<String> {
    let blocks = split_essentials(lesson.text()?).ok()?;
    blocks.into_iter().find_map(|(_, block)| match block {
        Block::Section(section) if section.anchor == anchor => Some(section.text),
        _ => None,
    })
}
