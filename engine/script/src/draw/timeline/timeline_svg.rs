//! Renders a timeline of client operations as SVG.

use std::collections::BTreeSet;

use super::layout::{Bar, TimelineLayout, TimelineLimits};
use crate::check::History;
use crate::draw::svg::{Anchor, Point, Svg, point_at};
use crate::draw::text::{display_width, fit_to_width, format_count_with_noun};

const OPERATIONS_MAX: usize = 60;
const SLOTS_MAX: usize = 40;
const LEFT: f64 = 92.0;
const RIGHT: f64 = 28.0;
const TOP: f64 = 66.0;
const LANE: f64 = 54.0;
const BAR: f64 = 26.0;
/// The horizontal margin on each side of a bar, in pixels.
const GAP: f64 = 4.0;
const SLOT_MIN: f64 = 58.0;
const SLOT_MAX: f64 = 200.0;
const WIDTH_MIN: f64 = 440.0;
/// The width of one character in pixels: `MONO` for a bar's label and `SMALL` for its times.
const MONO: f64 = 6.65;
const SMALL: f64 = 6.1;

/// Renders a history as an SVG timeline, with a lane for each client and a bar for each operation. Writes are filled
/// and gets are hollow. A write that may still take effect ends in a dotted line.
///
/// `marked` holds history indexes, as in a [`Violation`](crate::check::Violation). Those operations get a thick
/// outline, and other operations are drawn only if they overlap them in time. If `marked` is empty, the earliest
/// operations are drawn.
///
/// ```
/// use kvorum::check::History;
/// use kvorum::draw::timeline_svg;
///
/// assert!(timeline_svg(&History::default(), &[]).contains("No requests were made"));
/// ```
#[must_use]
pub fn timeline_svg(history: &History, marked: &[usize]) -> String {
    let room = TimelineLimits {
        operations: OPERATIONS_MAX,
        slots: SLOTS_MAX,
    };
    let layout = TimelineLayout::new(history, marked, room);
    let slot = time_column_width(&layout);
    let width = (LEFT + slot * layout.slots.len() as f64 + RIGHT).max(WIDTH_MIN);
    let mut painter = TimelinePainter {
        svg: Svg::new(),
        layout: &layout,
        slot,
        width,
        bottom: TOP + LANE * layout.lanes.len() as f64,
    };
    painter.draw_grid();
    for bar in &layout.bars {
        painter.draw_bar(bar);
    }
    let height = painter.draw_footer();
    painter.svg.finish(
        width,
        height,
        &layout.title,
        &screen_reader_description(&layout),
    )
}

/// Describes every operation in plain text, for screen readers.
fn screen_reader_description(layout: &TimelineLayout) -> String {
    let describe = |bar: &Bar| {
        let mark = if bar.marked { ", marked" } else { "" };
        let lane = &layout.lanes[bar.lane];
        format!("{lane}: {}, {}{mark}.", bar.label, bar.times)
    };
    let mut all: Vec<String> = vec![format!(
        "{}.",
        format_count_with_noun(layout.bars.len(), "operation")
    )];
    all.extend(layout.bars.iter().map(describe));
    all.extend(layout.left_out.clone());
    all.join(" ")
}

/// Returns the column width, in pixels, that fits the text of every bar, clamped between `SLOT_MIN` and `SLOT_MAX`.
fn time_column_width(layout: &TimelineLayout) -> f64 {
    let needed = layout.bars.iter().map(|bar| {
        let label = display_width(&bar.label) as f64 * MONO + 14.0;
        let times = display_width(&bar.times) as f64 * SMALL + 8.0;
        (label.max(times) + 2.0 * GAP) / (bar.to + 1 - bar.from) as f64
    });
    needed.fold(SLOT_MIN, f64::max).min(SLOT_MAX)
}

struct TimelinePainter<'a> {
    svg: Svg,
    layout: &'a TimelineLayout,
    slot: f64,
    width: f64,
    bottom: f64,
}

impl TimelinePainter<'_> {
    fn time_column_x(&self, slot: usize) -> f64 {
        LEFT + self.slot * slot as f64
    }

    fn draw_grid(&mut self) {
        let title = self.layout.title.clone();
        self.svg
            .draw_text("kv-head", point_at(20.0, 28.0), Anchor::Start, &title);
        for (index, time) in self.layout.slots.iter().enumerate() {
            let x = self.time_column_x(index);
            self.svg
                .draw_line("kv-hair", point_at(x, TOP - 8.0), point_at(x, self.bottom));
            self.svg.draw_text(
                "kv-mono kv-soft",
                point_at(x, TOP - 13.0),
                Anchor::Start,
                time,
            );
        }
        for (index, name) in self.layout.lanes.iter().enumerate() {
            let y = TOP + LANE * index as f64 + 10.0 + BAR / 2.0;
            let (left, right) = (point_at(LEFT, y), point_at(self.width - RIGHT, y));
            self.svg.draw_line("kv-hair", left, right);
            self.svg.draw_text(
                "kv-bold kv-tint-client",
                point_at(LEFT - 12.0, y + 4.0),
                Anchor::End,
                name,
            );
        }
    }

    fn draw_bar(&mut self, bar: &Bar) {
        let y = TOP + LANE * bar.lane as f64 + 10.0;
        let left = self.time_column_x(bar.from) + GAP;
        let width = self.time_column_x(bar.to + 1) - GAP - left;
        if bar.unknown && bar.writes {
            let middle = y + BAR / 2.0;
            let to = match self.layout.dotted_line_end(bar) {
                Some(slot) => self.time_column_x(slot),
                None => self.width - RIGHT,
            };
            self.svg.draw_line(
                "kv-open",
                point_at(left + width, middle),
                point_at(to, middle),
            );
        }
        let (writes, marked) = (bar.writes, bar.marked);
        self.draw_bar_rect(point_at(left, y), width, BAR, BarStyle { writes, marked });
        let room = ((width - 10.0) / MONO).max(0.0) as usize;
        let class = match bar.marked {
            true => "kv-mono kv-bold",
            false => "kv-mono",
        };
        let middle = left + width / 2.0;
        self.svg.draw_text(
            class,
            point_at(middle, y + BAR / 2.0 + 4.0),
            Anchor::Middle,
            &fit_to_width(&bar.label, room),
        );
        let room = ((width + 2.0 * GAP) / SMALL).max(0.0) as usize;
        self.svg.draw_text(
            "kv-small kv-soft kv-halo",
            point_at(middle, y + BAR + 13.0),
            Anchor::Middle,
            &fit_to_width(&bar.times, room),
        );
    }

    fn draw_bar_rect(&mut self, corner: Point, width: f64, height: f64, look: BarStyle) {
        self.svg.draw_rect("kv-box", corner, width, height, 4.0);
        if look.writes {
            self.svg.draw_rect("kv-bar", corner, width, height, 4.0);
        }
        if look.marked {
            self.svg.draw_rect("kv-cross", corner, width, height, 4.0);
        }
    }

    /// Draws the legend and the note about omitted operations. Returns the total height of the diagram, in pixels.
    fn draw_footer(&mut self) -> f64 {
        let mut y = self.bottom + 22.0;
        if self.layout.bars.is_empty() {
            let middle = point_at(self.width / 2.0, TOP + 4.0);
            self.svg
                .draw_text("kv-soft", middle, Anchor::Middle, "No requests were made.");
            return y;
        }
        let mut x = 20.0;
        for mark in self.used_symbols() {
            let meaning = mark.legend_text();
            let width = 30.0 + display_width(meaning) as f64 * SMALL + 16.0;
            if x + width > self.width {
                x = 20.0;
                y += 20.0;
            }
            match mark.bar_style() {
                Some(look) => self.draw_bar_rect(point_at(x, y - 10.0), 24.0, 12.0, look),
                None => {
                    self.svg
                        .draw_line("kv-open", point_at(x, y - 4.0), point_at(x + 24.0, y - 4.0))
                }
            }
            self.svg.draw_text(
                "kv-small kv-soft",
                point_at(x + 30.0, y),
                Anchor::Start,
                meaning,
            );
            x += width;
        }
        let mut notes = vec!["Widths show order, not duration.".to_owned()];
        notes.extend(self.layout.left_out.clone());
        for note in notes {
            y += 18.0;
            self.svg
                .draw_text("kv-small kv-soft", point_at(20.0, y), Anchor::Start, &note);
        }
        y + 20.0
    }

    fn used_symbols(&self) -> BTreeSet<TimelineSymbol> {
        let mut marks = BTreeSet::new();
        for bar in &self.layout.bars {
            marks.insert(match bar.writes {
                true => TimelineSymbol::Write,
                false => TimelineSymbol::Read,
            });
            if bar.marked {
                marks.insert(TimelineSymbol::Violation);
            }
            if bar.unknown && bar.writes {
                marks.insert(TimelineSymbol::Unknown);
            }
        }
        marks
    }
}

#[derive(Clone, Copy)]
struct BarStyle {
    writes: bool,
    marked: bool,
}

/// A kind of symbol in a timeline. The legend lists only the kinds that appear in the diagram.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum TimelineSymbol {
    Write,
    Read,
    Violation,
    Unknown,
}

impl TimelineSymbol {
    fn legend_text(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Read => "read",
            Self::Violation => "shows the violation",
            Self::Unknown => "may take effect later, or never",
        }
    }

    /// Returns the bar style for this symbol, or `None` if the symbol is a dotted line.
    fn bar_style(self) -> Option<BarStyle> {
        let look = |writes, marked| Some(BarStyle { writes, marked });
        match self {
            Self::Write => look(true, false),
            Self::Read => look(false, false),
            Self::Violation => look(false, true),
            Self::Unknown => None,
        }
    }
}
