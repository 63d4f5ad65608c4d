//! Extracts the start of a lesson section as plain text, which the quiz shows as a hint.

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

use crate::place::{find_section, heading_to_slug};

/// The maximum length of an excerpt in characters, which is about twelve terminal lines. The first block is always
/// included in full.
const CHARS_MAX: usize = 900;
/// The indentation added to code blocks.
const CODE_INDENT: &str = "    ";

/// Returns the first paragraphs of the section that an anchor names, such as `02-consistent-hashing#the-hash-ring`.
///
/// The result is plain text that fills about twelve lines of 80 columns. Each paragraph is one line, with a blank
/// line between paragraphs. Code keeps its indent, and labs, diagrams and polls are left out. Returns `None` if the
/// lesson or the heading doesn't exist.
/// ```
/// # use kvorum_lessons as _;
/// let text = kvorum_course::paragraph("02-consistent-hashing#the-hash-ring").expect("lesson 2 is written");
/// assert!(text.starts_with("Consistent hashing removes N from the formula."));
/// ```
#[must_use]
pub fn paragraph(anchor: &str) -> Option<String> {
    let (text, heading) = find_section(anchor)?;
    join_leading_blocks(&section_blocks(&expand_measured_directives(text), heading))
}

/// Replaces each directive such as `{{#measured 16.4% lab=... }}` with the number that it quotes.
#[must_use]
pub fn expand_measured_directives(text: &str) -> String {
    const OPEN: &str = "{{#measured ";
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(start) = rest.find(OPEN) {
        let (before, tag) = rest.split_at(start);
        let Some(end) = tag.find("}}") else { break };
        let words = tag[OPEN.len()..end].split_whitespace();
        let words: Vec<&str> = words.take_while(|word| !word.contains('=')).collect();
        out.push_str(before);
        out.push_str(&words.join(" "));
        rest = &tag[end + 2..];
    }
    out.push_str(rest);
    out
}

fn join_leading_blocks(blocks: &[String]) -> Option<String> {
    let mut text = blocks.first()?.clone();
    for block in &blocks[1..] {
        if text.chars().count() + block.chars().count() > CHARS_MAX {
            break;
        }
        text.push_str("\n\n");
        text.push_str(block);
    }
    Some(text)
}

/// Returns the plain text blocks between `heading` and the next heading. If `heading` is `None`, returns the blocks
/// before the first section.
fn section_blocks(markdown: &str, heading: Option<&str>) -> Vec<String> {
    let mut reader = PlainTextExtractor::default();
    let mut title: Option<String> = None;
    let mut is_there = heading.is_none();
    for event in Parser::new_ext(markdown, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::Heading { .. }) => title = Some(String::new()),
            Event::End(TagEnd::Heading(_)) => {
                let title = title.take().unwrap_or_default();
                if is_there && !reader.blocks.is_empty() {
                    break;
                }
                is_there |= heading.is_some_and(|heading| heading == heading_to_slug(&title));
            }
            Event::Text(text) | Event::Code(text) if title.is_some() => {
                title.get_or_insert_default().push_str(&text);
            }
            event if is_there => reader.handle_event(event),
            _ => {}
        }
    }
    reader.blocks
}

/// Converts Markdown parser events to blocks of plain text.
#[derive(Debug, Default)]
struct PlainTextExtractor {
    blocks: Vec<String>,
    text: String,
    /// The bullet or number to put before the current list item.
    item: Option<String>,
    number: Option<u64>,
    code: Option<bool>,
    /// The number of cells seen so far in the current table row.
    cells: usize,
}

impl PlainTextExtractor {
    fn handle_event(&mut self, event: Event<'_>) {
        match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                self.finish_block();
                self.code = Some(matches!(kind, CodeBlockKind::Indented));
            }
            Event::End(TagEnd::CodeBlock) => self.code = None,
            Event::Start(Tag::List(first)) => {
                self.finish_block();
                self.number = first;
            }
            Event::Start(Tag::Item) => {
                self.finish_block();
                self.item = Some(match &mut self.number {
                    Some(number) => {
                        *number += 1;
                        format!("{}. ", *number - 1)
                    }
                    None => "- ".to_owned(),
                });
            }
            Event::Start(Tag::TableCell) => {
                if self.cells > 0 {
                    self.text.push_str("; ");
                }
                self.cells += 1;
            }
            Event::End(TagEnd::TableHead | TagEnd::TableRow) => {
                self.cells = 0;
                self.finish_block();
            }
            Event::End(TagEnd::Paragraph | TagEnd::Item) => self.finish_block(),
            Event::Text(text) if self.code == Some(true) => {
                let lines: Vec<String> = text
                    .lines()
                    .map(|line| format!("{CODE_INDENT}{line}"))
                    .collect();
                self.blocks.push(lines.join("\n"));
            }
            Event::Text(text) | Event::Code(text) if self.code.is_none() => {
                self.text.push_str(&text);
            }
            Event::SoftBreak | Event::HardBreak => self.text.push(' '),
            _ => {}
        }
    }

    fn finish_block(&mut self) {
        let text = std::mem::take(&mut self.text);
        let text = text.trim().trim_matches(';').trim();
        // Skip the book's directives, each of which is a paragraph of its own.
        if !text.is_empty() && !text.starts_with("{{#") {
            let lead = self.item.take().unwrap_or_default();
            self.blocks.push(format!("{lead}{text}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use kvorum_quiz::Bank;

    use super::*;
    use crate::chapters;

    #[test]
    fn every_anchor_of_a_written_lesson_has_a_paragraph() {
        let bank = Bank::embedded().expect("the bank reads");
        let written: Vec<String> = chapters().map(|lesson| lesson.folder()).collect();
        let mut found = 0;
        for question in bank.questions() {
            let is_written = written
                .iter()
                .any(|folder| question.anchor.starts_with(folder));
            let text = paragraph(&question.anchor);
            assert_eq!(text.is_some(), is_written, "{}", question.anchor);
            let text = text.unwrap_or_default();
            found += usize::from(is_written);
            assert!(text.chars().count() < 1200, "{}: {text}", question.anchor);
            for markup in ["{{#", "**", "](", "|"] {
                assert!(!text.contains(markup), "{}: {text}", question.anchor);
            }
        }
        assert!(found > 0);
    }

    #[test]
    fn markdown_lists_tables_and_code_become_plain_text_lines() {
        let markdown = "# Title\n\nFirst *words*.\n\n## A `ring`, then\n\n{{#lab x.kv}}\n\n\
                        See [it](x.md):\ntwo\n\n    node = 1\n\n1. one\n2. two\n\n\
                        ```python\nx\n```\n\n| a | b |\n|---|---|\n| | d |\n\n## Next\n\nNo.\n";
        assert_eq!(section_blocks(markdown, None), ["First words."]);
        assert_eq!(
            section_blocks(markdown, Some("a-ring-then")),
            [
                "See it: two",
                "    node = 1",
                "1. one",
                "2. two",
                "a; b",
                "d"
            ]
        );
        assert!(section_blocks(markdown, Some("nowhere")).is_empty());
    }

    #[test]
    fn an_unknown_anchor_has_no_paragraph() {
        for anchor in ["", "x", "02-replication", "02-consistent-hashing#no-such"] {
            assert_eq!(paragraph(anchor), None, "{anchor}");
        }
        assert!(paragraph("02-consistent-hashing").is_some());
    }
}
