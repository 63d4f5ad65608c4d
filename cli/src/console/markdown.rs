//! Renders Markdown for a terminal, with underlined headings, aligned tables, hanging list indents and indented code.

use std::fmt::Write as _;

use anstyle::Style;
use pulldown_cmark::{Alignment, Event, HeadingLevel, Options, Parser, Tag, TagEnd};
use unicode_width::UnicodeWidthChar as _;

use crate::console::terminal::{ASIDE, COMMAND, TITLE};

/// The indentation of code blocks.
const CODE_INDENT: &str = "    ";
/// The number of spaces between two table columns.
const GAP: usize = 2;
/// The width, in characters, below which a table column is never shrunk.
const COLUMN_MIN: usize = 6;

/// Renders Markdown for a screen that is `columns` wide. Images are replaced by their alt text, and HTML is omitted.
#[must_use]
pub fn render(markdown: &str, columns: usize) -> String {
    let mut page = MarkdownPage {
        columns,
        ..MarkdownPage::default()
    };
    for event in Parser::new_ext(markdown, Options::ENABLE_TABLES) {
        page.handle_event(event);
    }
    page.out
}

/// A character with its style.
type Glyph = (char, Style);

/// The styled words of a paragraph or table cell.
#[derive(Clone, Debug, Default)]
struct Words {
    words: Vec<Vec<Glyph>>,
    /// Whether the next text continues the last word, because no whitespace has followed it.
    is_open: bool,
}

impl Words {
    fn push_text(&mut self, text: &str, style: Style) {
        for piece in text.split_inclusive(char::is_whitespace) {
            let word = piece.trim_end();
            if !word.is_empty() {
                if !self.is_open {
                    self.words.push(Vec::new());
                }
                if let Some(last) = self.words.last_mut() {
                    last.extend(word.chars().map(|c| (c, style)));
                }
            }
            self.is_open = piece.len() == word.len();
        }
    }

    /// Returns the display width of all the words on a single line.
    fn width(&self) -> usize {
        let words: usize = self.words.iter().map(|word| display_width(word)).sum();
        words + self.words.len().saturating_sub(1)
    }

    fn longest_word_width(&self) -> usize {
        self.words
            .iter()
            .map(|word| display_width(word))
            .max()
            .unwrap_or(0)
    }

    /// Wraps the words into unindented lines of at most `columns` columns. A word longer than a line is split.
    fn wrap(&self, columns: usize) -> Vec<Vec<Glyph>> {
        // A wide character takes two columns, so a line needs at least two.
        let columns = columns.max(2);
        let mut lines = vec![Vec::new()];
        let mut taken = 0;
        for word in &self.words {
            let mut word = word.as_slice();
            if taken > 0 && taken + 1 + display_width(word) > columns {
                lines.push(Vec::new());
                taken = 0;
            }
            while taken == 0 && display_width(word) > columns {
                let (head, rest) = word.split_at(columns.min(word.len() - 1));
                lines
                    .last_mut()
                    .expect("the line list must be nonempty")
                    .extend(head);
                lines.push(Vec::new());
                word = rest;
            }
            let line = lines.last_mut().expect("the line list must be nonempty");
            if taken > 0 {
                // A space between two words of the same style gets that style too.
                let ends = line.last().zip(word.first());
                let style = ends.filter(|((_, one), (_, other))| one == other);
                line.push((' ', style.map_or_else(Style::new, |((_, one), _)| *one)));
                taken += 1;
            }
            line.extend(word);
            taken += display_width(word);
        }
        lines
    }
}

fn display_width(glyphs: &[Glyph]) -> usize {
    glyphs.iter().map(|(c, _)| c.width().unwrap_or(0)).sum()
}

/// Converts styled characters to a string with ANSI escape codes.
fn to_ansi_string(glyphs: &[Glyph]) -> String {
    let mut out = String::new();
    for run in glyphs.chunk_by(|(_, one), (_, other)| one == other) {
        let style = run[0].1;
        let text: String = run.iter().map(|(c, _)| c).collect();
        // Writing to a string does not fail.
        let _ = write!(out, "{style}{text}{style:#}");
    }
    out
}

#[derive(Debug, Default)]
struct MarkdownTable {
    alignments: Vec<Alignment>,
    rows: Vec<Vec<Words>>,
}

#[derive(Debug, Default)]
struct MarkdownPage {
    columns: usize,
    out: String,
    words: Words,
    styles: Vec<Style>,
    /// The line prefixes of the current block, one for each enclosing list or block quote.
    indents: Vec<String>,
    /// The bullet or number that replaces the innermost indent on the first line of a list item.
    marker: Option<String>,
    /// The next item number of each enclosing list, or `None` for a bulleted list.
    numbers: Vec<Option<u64>>,
    code: Option<String>,
    table: Option<MarkdownTable>,
    /// Whether to print a blank line before the next block.
    has_gap: bool,
}

impl MarkdownPage {
    fn handle_event(&mut self, event: Event<'_>) {
        match event {
            Event::Start(tag) => self.start_tag(tag),
            Event::End(tag) => self.end_tag(tag),
            Event::Text(text) => match &mut self.code {
                Some(code) => code.push_str(&text),
                None => self.words.push_text(&text, self.current_style()),
            },
            Event::Code(code) => self.words.push_text(&code, COMMAND),
            Event::SoftBreak | Event::HardBreak => self.words.is_open = false,
            Event::Rule => {
                let rule = "-".repeat(self.columns);
                self.push_line(&rule);
                self.has_gap = true;
            }
            _ => {}
        }
    }

    fn current_style(&self) -> Style {
        self.styles.last().copied().unwrap_or_default()
    }

    fn start_tag(&mut self, tag: Tag<'_>) {
        match tag {
            Tag::Heading { .. } => self.styles.push(TITLE),
            Tag::Strong => self.styles.push(self.current_style().bold()),
            Tag::Emphasis => self.styles.push(self.current_style().italic()),
            Tag::List(first) => {
                self.flush_words();
                self.numbers.push(first);
            }
            Tag::Item => {
                let marker = match self.numbers.last_mut() {
                    Some(Some(number)) => {
                        *number += 1;
                        format!("{}. ", *number - 1)
                    }
                    _ => "- ".to_owned(),
                };
                self.indents.push(" ".repeat(marker.len()));
                self.marker = Some(marker);
            }
            Tag::BlockQuote(_) => self.indents.push("| ".to_owned()),
            Tag::CodeBlock(_) => {
                self.flush_words();
                self.code = Some(String::new());
            }
            Tag::Table(alignments) => {
                self.table = Some(MarkdownTable {
                    alignments,
                    rows: Vec::new(),
                });
            }
            Tag::TableHead | Tag::TableRow => {
                if let Some(table) = &mut self.table {
                    table.rows.push(Vec::new());
                }
            }
            _ => {}
        }
    }

    fn end_tag(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Heading(level) => {
                let text = std::mem::take(&mut self.words);
                self.styles.pop();
                let lines = text.wrap(self.columns);
                let longest = lines
                    .iter()
                    .map(|line| display_width(line))
                    .max()
                    .unwrap_or(0);
                for line in &lines {
                    self.push_line(&to_ansi_string(line));
                }
                match level {
                    HeadingLevel::H1 => self.push_line(&"=".repeat(longest)),
                    HeadingLevel::H2 => self.push_line(&"-".repeat(longest)),
                    _ => {}
                }
                self.has_gap = true;
            }
            TagEnd::Strong | TagEnd::Emphasis => drop(self.styles.pop()),
            TagEnd::Paragraph => {
                self.flush_words();
                self.has_gap = true;
            }
            TagEnd::Item => {
                self.flush_words();
                self.indents.pop();
                self.marker = None;
            }
            TagEnd::List(_) => {
                self.numbers.pop();
                self.has_gap |= self.numbers.is_empty();
            }
            TagEnd::BlockQuote(_) => drop(self.indents.pop()),
            TagEnd::CodeBlock => {
                for line in self.code.take().unwrap_or_default().lines() {
                    self.push_line(&format!("{CODE_INDENT}{line}"));
                }
                self.has_gap = true;
            }
            TagEnd::TableCell => {
                let cell = std::mem::take(&mut self.words);
                if let Some(row) = self.table.as_mut().and_then(|table| table.rows.last_mut()) {
                    row.push(cell);
                }
            }
            TagEnd::Table => {
                let table = self.table.take().unwrap_or_default();
                for line in table.render_lines(self.columns - self.indent_width()) {
                    self.push_line(&line);
                }
                self.has_gap = true;
            }
            _ => {}
        }
    }

    fn indent_width(&self) -> usize {
        self.indents.iter().map(String::len).sum()
    }

    /// Wraps and writes the buffered words.
    fn flush_words(&mut self) {
        let words = std::mem::take(&mut self.words);
        if words.words.is_empty() {
            return;
        }
        for line in words.wrap(self.columns - self.indent_width()) {
            self.push_line(&to_ansi_string(&line));
        }
    }

    fn push_line(&mut self, text: &str) {
        if std::mem::take(&mut self.has_gap) && !self.out.is_empty() {
            self.out.push('\n');
        }
        let marker = self.marker.take();
        let before = self.indents.len() - usize::from(marker.is_some());
        let indent = self.indents[..before].concat() + marker.as_deref().unwrap_or_default();
        let line = format!("{indent}{text}");
        self.out.push_str(line.trim_end());
        self.out.push('\n');
    }
}

impl MarkdownTable {
    /// Lays out the table in aligned columns. If the table is too wide, the widest columns are wrapped.
    fn render_lines(&self, columns: usize) -> Vec<String> {
        let count = self.rows.iter().map(Vec::len).max().unwrap_or(0);
        let of = |column: usize, measure: fn(&Words) -> usize| {
            let cells = self.rows.iter().filter_map(|row| row.get(column));
            cells.map(measure).max().unwrap_or(0)
        };
        let mut widths: Vec<usize> = (0..count).map(|column| of(column, Words::width)).collect();
        let longest: Vec<usize> = (0..count)
            .map(|column| of(column, Words::longest_word_width))
            .collect();
        let gaps = GAP * count.saturating_sub(1);
        while widths.iter().sum::<usize>() + gaps > columns {
            // Prefer a column that can shrink without splitting a word.
            let room = |at: &usize| widths[*at] > longest[*at].max(COLUMN_MIN);
            let whole = (0..count).filter(room).max_by_key(|at| widths[*at]);
            let widest = whole.or_else(|| (0..count).max_by_key(|at| widths[*at]));
            match widest {
                Some(at) if widths[at] > COLUMN_MIN => widths[at] -= 1,
                _ => break,
            }
        }
        let mut out = Vec::new();
        for (number, row) in self.rows.iter().enumerate() {
            if row.iter().all(|cell| cell.words.is_empty()) {
                continue;
            }
            out.extend(self.render_row(row, &widths));
            if number == 0 {
                let rules: Vec<String> = widths.iter().map(|width| "-".repeat(*width)).collect();
                let rule = rules.join(&" ".repeat(GAP));
                out.push(format!("{ASIDE}{rule}{ASIDE:#}"));
            }
        }
        out
    }

    fn render_row(&self, row: &[Words], widths: &[usize]) -> Vec<String> {
        let cells: Vec<Vec<Vec<Glyph>>> = row
            .iter()
            .zip(widths)
            .map(|(cell, width)| cell.wrap(*width))
            .collect();
        let height = cells.iter().map(Vec::len).max().unwrap_or(0);
        let line = |at: usize| {
            let mut text = String::new();
            for (column, cell) in cells.iter().enumerate() {
                let glyphs = cell.get(at).map_or(&[][..], Vec::as_slice);
                let fill = widths[column].saturating_sub(display_width(glyphs));
                let before = match self.alignments.get(column) {
                    Some(Alignment::Right) => fill,
                    Some(Alignment::Center) => fill / 2,
                    _ => 0,
                };
                let gap = if column > 0 { GAP } else { 0 };
                let (lead, tail) = (gap + before, fill - before);
                // Writing to a string does not fail.
                let _ = write!(text, "{:lead$}{}{:tail$}", "", to_ansi_string(glyphs), "");
            }
            text.trim_end().to_owned()
        };
        (0..height).map(line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::render;

    fn plain(markdown: &str, columns: usize) -> String {
        anstream::adapter::strip_str(&render(markdown, columns)).to_string()
    }

    #[test]
    fn markdown_renders_as_wrapped_plain_text() {
        let markdown = "# A `ring`\n\nKeys *lie* on a **circle**, [see](x.md):\nof hashes.\n\n1. one\n2. two, which is \
                        longer\n\n- a\n  - b\n\n> Said aloud.\n\n```sh\ncode  stays\n```\n\n## Next\n\nEnd.\n";
        let expected = "\
A ring
======

Keys lie on a circle,
see: of hashes.

1. one
2. two, which is
   longer

- a
  - b

| Said aloud.

    code  stays

Next
----

End.
";
        assert_eq!(plain(markdown, 21), expected);
    }

    #[test]
    fn a_table_keeps_its_columns_and_its_width() {
        let markdown = "| | a node joins |\n|---|---:|\n| ring | **1/(N+1)** of all keys |\n| modulo | N/(N+1) |\n";
        let expected = [
            "             a node",
            "              joins",
            "------  -----------",
            "ring     1/(N+1) of",
            "           all keys",
            "modulo      N/(N+1)",
        ];
        let lines = plain(markdown, 19);
        assert_eq!(lines.lines().collect::<Vec<_>>(), expected);
        let long = format!("| a |\n|---|\n| {} |\n", "x".repeat(50));
        assert!(plain(&long, 20).lines().all(|line| line.len() <= 20));
    }
}
