//! Draws the interview's board as text. Each line has at most one mark, and a sign in front of it gives its state.

use std::collections::BTreeMap;

use crate::cards::{BoardLine, Branch, MarkState, board};
use crate::screen_text::{ScreenText, Tone};

/// Draws what one card's `marks` add to the board. It draws nothing for a card without marks.
pub(super) fn render_marks(
    text: &mut ScreenText,
    branch: Branch,
    marks: &BTreeMap<&str, MarkState>,
) {
    let lines = board(branch).lines.iter();
    let mut lines = lines
        .filter(|line| state_of(line, marks).is_some())
        .peekable();
    if lines.peek().is_some() {
        text.push_raw("\n").push_heading("On the board");
    }
    lines.for_each(|line| push_line(text, line, state_of(line, marks)));
}

/// Draws the board with these `marks`, and with the lines that they need.
pub(super) fn render_board(
    text: &mut ScreenText,
    branch: Branch,
    marks: &BTreeMap<&str, MarkState>,
) {
    text.push_raw("\n").push_heading("Your answer so far");
    for line in &board(branch).lines {
        let state = state_of(line, marks);
        let is_fixed = line.mark.is_none() && line.needed_by.is_empty();
        let is_needed = line
            .needed_by
            .iter()
            .any(|it| marks.contains_key(it.as_str()));
        if state.is_some() || is_fixed || is_needed {
            push_line(text, line, state);
        }
    }
    if !text.is_for_screen_reader() {
        text.push_paragraphs("\n✓ You said it.   ? You missed it.");
    }
}

fn state_of(line: &BoardLine, marks: &BTreeMap<&str, MarkState>) -> Option<MarkState> {
    marks.get(line.mark.as_deref()?).copied()
}

fn push_line(text: &mut ScreenText, line: &BoardLine, state: Option<MarkState>) {
    let (tone, sign, word) = match state {
        Some(MarkState::Said) => (Tone::Good, "✓", "Said: "),
        Some(MarkState::Missed) => (Tone::Bad, "?", "Missed: "),
        Some(MarkState::Unasked) | None => (Tone::Strong, " ", ""),
    };
    let words = line.text.trim_start();
    if text.is_for_screen_reader() {
        text.push_paragraphs(&format!("{word}{words}"));
        return;
    }
    let indent = &line.text[..line.text.len() - words.len()];
    let lead = format!("  {} {indent}", text.colorize(tone, sign));
    text.push_indented(&lead, &format!("      {indent}"), words);
}
