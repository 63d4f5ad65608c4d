//! Renders a space-time diagram as text, with one line per event and one column per node.

use std::collections::BTreeSet;

use super::SpacetimeOptions;
use super::contents::{
    DiagramContents, describe_loss, format_groups, full_width_caption, node_event_label,
};
use crate::NodeId;
use crate::draw::text::{
    display_width, fit_to_width, format_count_with_noun, format_instant, wrap_text,
};
use crate::sim::trace::{EventKind, MessageId, Trace, TraceEvent};

const WIDTH_MIN: usize = 40;
const WIDTH_MAX: usize = 400;
/// The width of the timestamp column in characters, including the trailing space.
const CLOCK: usize = 11;
/// The number of blank columns to the right of the last node.
const MARGIN: usize = 2;
const COLUMN_MAX: usize = 24;

/// Renders a trace as a text space-time diagram, with one line per event and time running downward.
///
/// `width` is in columns and is clamped to between 40 and 400, but the diagram grows wider if the nodes need it. A
/// delivered message is drawn as `├─ write ─▶│` and a lost one as `✕`. A node's line is `│` while the node is up and
/// blank while it is down. If the output exceeds [`SpacetimeOptions::max_lines`], only the end of the run is shown.
#[must_use]
pub fn spacetime_text(trace: &Trace, options: &SpacetimeOptions, width: usize) -> String {
    let contents = DiagramContents::from_trace(trace, options);
    let mut page = TextPage::new(&contents, width.clamp(WIDTH_MIN, WIDTH_MAX));
    page.write_heading();
    let body = page.text.len();
    if contents.events.is_empty() {
        page.write_caption("", "nothing happened in this time range");
    }
    let mut index = 0;
    while index < contents.events.len() {
        index = page.write_event(index);
    }
    for flight in contents
        .flights
        .values()
        .filter(|flight| flight.ends.is_empty())
    {
        let text = format!(
            "still in flight: {} from {} to {}",
            flight.label, flight.from, flight.to
        );
        page.write_caption("", &text);
    }
    for line in contents.omission_notes() {
        page.write_caption("", &line);
    }
    if let Some(lines) = options.max_lines {
        page.keep_last_lines(body, lines);
    }
    page.text
}

struct TextPage<'a> {
    contents: &'a DiagramContents<'a>,
    width: usize,
    step: usize,
    down: BTreeSet<NodeId>,
    text: String,
}

impl<'a> TextPage<'a> {
    fn new(contents: &'a DiagramContents<'a>, width: usize) -> Self {
        let gaps = contents.nodes.len().max(1);
        let names = contents
            .nodes
            .iter()
            .map(|node| display_width(&node.to_string()));
        let step_min = names.max().unwrap_or(0) + 1;
        let step = ((width - CLOCK - MARGIN) / gaps).clamp(step_min, COLUMN_MAX.max(step_min));
        Self {
            contents,
            width: width.max(CLOCK + step * contents.nodes.len() + MARGIN),
            step,
            down: contents.down.clone(),
            text: String::new(),
        }
    }

    fn node_column(&self, node: NodeId) -> usize {
        let place = self.contents.nodes.iter().position(|known| *known == node);
        CLOCK + 1 + self.step * place.unwrap_or(0)
    }

    fn push_row(&mut self, cells: &[char]) {
        let line: String = cells.iter().collect();
        self.text.push_str(line.trim_end());
        self.text.push('\n');
    }

    /// Drops the earliest lines after byte offset `body` until the text fits in `lines_max` lines, and inserts a note
    /// with the number dropped.
    fn keep_last_lines(&mut self, body: usize, lines_max: usize) {
        let said = self.text[..body].lines().count() + 1;
        let lines: Vec<&str> = self.text[body..].lines().collect();
        let cut = (said + lines.len() - 1).saturating_sub(lines_max);
        if cut == 0 {
            return;
        }
        // Drop one more line to make room for the note.
        let cut = (cut + 1).min(lines.len());
        let rest = lines[cut..].join("\n");
        self.text.truncate(body);
        self.write_caption(
            "",
            &format!("{} not drawn", format_count_with_noun(cut, "line")),
        );
        self.text.push_str(&rest);
        self.text.push('\n');
    }

    fn write_heading(&mut self) {
        let mut cells = vec![' '; self.width];
        for node in &self.contents.nodes {
            write_text_at_column(&mut cells, self.node_column(*node), &node.to_string());
        }
        write_text_at_column(&mut cells, CLOCK - 5, "time");
        self.push_row(&cells);
        if let Some(groups) = self.contents.groups {
            self.write_caption("", &format!("partition: {}", format_groups(groups)));
        }
    }

    /// Returns a new row that contains the timestamp and a `│` for each node that is up.
    fn new_row(&self, clock: &str) -> Vec<char> {
        let mut cells = vec![' '; self.width];
        write_text_at_column(
            &mut cells,
            (CLOCK - 1).saturating_sub(display_width(clock)),
            clock,
        );
        for node in &self.contents.nodes {
            if !self.down.contains(node) {
                cells[self.node_column(*node)] = '│';
            }
        }
        cells
    }

    /// Writes a caption that spans the full width of the diagram.
    fn write_caption(&mut self, clock: &str, text: &str) {
        let room = self.width - CLOCK - 4;
        for (index, line) in wrap_text(text, room, 3).iter().enumerate() {
            let mut cells = vec![' '; self.width];
            if index == 0 {
                write_text_at_column(
                    &mut cells,
                    (CLOCK - 1).saturating_sub(display_width(clock)),
                    clock,
                );
            }
            write_text_at_column(&mut cells, CLOCK, &format!("── {line}"));
            self.push_row(&cells);
        }
    }

    /// Writes the label `text` beside the symbol or arrow that occupies columns `from` to `to`. The label goes on the
    /// right if it fits there. Otherwise it goes on the side with more room, and is truncated if necessary.
    fn write_label(&self, cells: &mut Vec<char>, (from, to): (usize, usize), text: &str) {
        let (left, right) = (from - CLOCK, self.width - to - 2);
        if display_width(text) <= right || right >= left {
            write_text_at_column(cells, to + 2, &fit_to_width(text, right));
        } else {
            let text = fit_to_width(text, left.saturating_sub(1));
            write_text_at_column(cells, from - 1 - display_width(&text), &text);
        }
    }

    /// Writes a row with the symbol `mark` on the node's line and `text` next to it.
    fn write_node_row(&mut self, event: &TraceEvent, node: NodeId, mark: char, text: &str) {
        let mut cells = self.new_row(&format_instant(event.at));
        let x = self.node_column(node);
        self.write_label(&mut cells, (x, x), text);
        cells[x] = mark;
        self.push_row(&cells);
    }

    /// Writes the event at `index`, along with any following events that share its row. Returns the index of the next
    /// event to write.
    fn write_event(&mut self, index: usize) -> usize {
        let event = self.contents.events[index];
        match &event.what {
            EventKind::Call {
                request,
                node,
                text,
                ..
            } => {
                self.write_node_row(event, *node, '▷', &format!("{request} {text}"));
            }
            EventKind::Answer {
                request,
                node,
                text,
                ..
            } => {
                self.write_node_row(event, *node, '◁', &format!("{request} {text}"));
            }
            EventKind::Send { from, label, .. } => {
                return self.write_sent_messages(index, *from, label);
            }
            EventKind::Deliver { message, from, to } => {
                self.write_delivered_message(event, *message, *from, *to)
            }
            EventKind::Drop {
                message,
                from,
                to,
                why,
            } => {
                let label = self.message_label(*message);
                let why = describe_loss(*why, *to);
                self.write_lost_message(event, *from, *to, &format!("{label}: {why}"));
            }
            EventKind::Stored { node, text } => {
                self.write_node_row(event, *node, '●', &format!("stored {text}"))
            }
            EventKind::Note { text } => self.write_caption("", text),
            what => self.write_fault(event, what),
        }
        index + 1
    }

    /// Writes a fault event. A node fault appears next to the node's line, and a network fault spans the page.
    fn write_fault(&mut self, event: &TraceEvent, what: &EventKind) {
        let mark = match what {
            EventKind::Kill { node } => {
                self.down.insert(*node);
                '✕'
            }
            EventKind::Restart { node } => {
                self.down.remove(node);
                '○'
            }
            _ => '◇',
        };
        if let Some((node, text)) = node_event_label(what) {
            self.write_node_row(event, node, mark, &text);
        } else if let Some(text) = full_width_caption(what) {
            self.write_caption(&format_instant(event.at), &text);
        }
    }

    fn message_label(&self, message: MessageId) -> &'a str {
        self.contents
            .flights
            .get(&message)
            .map_or("", |flight| flight.label)
    }

    /// Writes consecutive messages with the same sender, kind and time as one row. Returns the index of the next event
    /// to write.
    fn write_sent_messages(&mut self, index: usize, sender: NodeId, kind: &str) -> usize {
        let event = self.contents.events[index];
        let mut receivers = Vec::new();
        for next in &self.contents.events[index..] {
            match &next.what {
                EventKind::Send {
                    from, to, label, ..
                } if next.at == event.at && *from == sender && *label == kind => {
                    receivers.push(to.to_string());
                }
                _ => break,
            }
        }
        let text = format!("{kind} → {}", receivers.join(" "));
        self.write_node_row(event, sender, '├', &text);
        index + receivers.len()
    }

    fn write_delivered_message(
        &mut self,
        event: &TraceEvent,
        message: MessageId,
        from: NodeId,
        to: NodeId,
    ) {
        let label = self.message_label(message);
        let (tail, tip) = (self.node_column(from), self.node_column(to));
        if tail == tip {
            return self.write_node_row(event, to, '◀', label);
        }
        let mut cells = self.new_row(&format_instant(event.at));
        draw_arrow_shaft(&mut cells, tail, tip, label);
        match tail < tip {
            true => cells[tip - 1] = '▶',
            false => cells[tip + 1] = '◀',
        }
        self.push_row(&cells);
    }

    fn write_lost_message(&mut self, event: &TraceEvent, from: NodeId, to: NodeId, text: &str) {
        let (tail, tip) = (self.node_column(from), self.node_column(to));
        let mut cells = self.new_row(&format_instant(event.at));
        let middle = tail.midpoint(tip);
        if tail != tip {
            draw_arrow_shaft(&mut cells, tail, middle, "");
        }
        cells[middle] = '✕';
        let drawn = (middle.min(tail), middle.max(tail));
        self.write_label(&mut cells, drawn, text);
        self.push_row(&cells);
    }
}

/// Writes as much of `text` as fits into `cells`, starting at column `x`. A wide character occupies two cells.
fn write_text_at_column(cells: &mut Vec<char>, x: usize, text: &str) {
    for (at, c) in (x..).zip(text.chars()) {
        let taken = display_width(c.encode_utf8(&mut [0; 4]));
        if at + taken > cells.len() {
            return;
        }
        cells[at] = c;
        if taken == 2 {
            cells.remove(at + 1);
        }
    }
}

/// Draws an arrow's shaft between two columns, with `label` centered on it and truncated to fit.
fn draw_arrow_shaft(cells: &mut Vec<char>, tail: usize, tip: usize, label: &str) {
    let (left, right) = (tail.min(tip), tail.max(tip));
    for cell in &mut cells[left + 1..right] {
        *cell = '─';
    }
    cells[tail] = if tail < tip { '├' } else { '┤' };
    let room = (right - left).saturating_sub(5);
    if room > 2 && !label.is_empty() {
        let label = format!(" {} ", fit_to_width(label, room.saturating_sub(1)));
        let start = left + 1 + (right - left - 1).saturating_sub(display_width(&label)) / 2;
        write_text_at_column(cells, start, &label);
    }
}
