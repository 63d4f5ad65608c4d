//! The legend of a space-time diagram, which explains only the symbols that the diagram uses.

use std::collections::BTreeSet;

use super::contents::FlightEnd;
use super::layout::BODY_TOP;
use super::paint::{LABEL, SpacetimePainter, hatching_path};
use crate::draw::svg::{Anchor, Point, point_at};
use crate::draw::text::display_width;
use crate::sim::trace::{EventKind, MessagePurpose};

/// A kind of symbol that the legend explains.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SpacetimeSymbol {
    Message,
    Maintenance,
    Lost,
    UnderWay,
    Stored,
    Down,
}

impl SpacetimeSymbol {
    fn legend_text(self) -> &'static str {
        match self {
            Self::Message => "message",
            Self::Maintenance => "repair message",
            Self::Lost => "lost message",
            Self::UnderWay => "still in flight",
            Self::Stored => "durable on disk",
            Self::Down => "node is down",
        }
    }
}

impl SpacetimePainter<'_> {
    /// Draws the legend and the notes about omitted events. Returns the total height of the diagram, in pixels.
    pub(super) fn draw_footer(&mut self) -> f64 {
        let mut y = self.layout.bottom + 23.0;
        if self.contents.events.is_empty() {
            let middle = point_at(self.layout.width / 2.0, BODY_TOP + 4.0);
            self.svg.draw_text(
                "kv-soft kv-halo",
                middle,
                Anchor::Middle,
                "Nothing happened in this time range.",
            );
        }
        let mut x = 20.0;
        let marks = self.used_symbols();
        if !marks.is_empty() {
            y += 26.0;
        }
        for mark in marks {
            let text = mark.legend_text();
            let width = 34.0 + display_width(text) as f64 * LABEL + 14.0;
            if x + width > self.layout.width - 10.0 {
                x = 20.0;
                y += 18.0;
            }
            self.draw_symbol(mark, point_at(x, y - 4.0));
            self.svg.draw_text(
                "kv-small kv-soft",
                point_at(x + 34.0, y),
                Anchor::Start,
                text,
            );
            x += width;
        }
        for line in self.contents.omission_notes() {
            y += 20.0;
            self.svg.draw_text(
                "kv-small kv-soft kv-bold",
                point_at(20.0, y),
                Anchor::Start,
                &line,
            );
        }
        y + 20.0
    }

    fn used_symbols(&self) -> BTreeSet<SpacetimeSymbol> {
        let mut marks = BTreeSet::new();
        for flight in self.contents.flights.values() {
            let ends = flight
                .ends
                .iter()
                .map(|(_, end)| match (end, flight.purpose) {
                    (FlightEnd::Lost(_), _) => SpacetimeSymbol::Lost,
                    (_, MessagePurpose::Request) => SpacetimeSymbol::Message,
                    (_, MessagePurpose::Upkeep) => SpacetimeSymbol::Maintenance,
                });
            marks.extend(ends);
            if flight.ends.is_empty() {
                marks.insert(SpacetimeSymbol::UnderWay);
            }
        }
        if !self.contents.down.is_empty() {
            marks.insert(SpacetimeSymbol::Down);
        }
        for event in &self.contents.events {
            marks.extend(match event.what {
                EventKind::Stored { .. } => Some(SpacetimeSymbol::Stored),
                EventKind::Kill { .. } => Some(SpacetimeSymbol::Down),
                _ => None,
            });
        }
        marks
    }

    fn draw_symbol(&mut self, mark: SpacetimeSymbol, left: Point) {
        let right = point_at(left.x + 26.0, left.y);
        let middle = point_at(left.x + 13.0, left.y);
        match mark {
            SpacetimeSymbol::Message => {
                self.svg.draw_line("kv-msg", left, right);
                self.svg.draw_arrow_head("kv-msg-tip", left, right);
            }
            SpacetimeSymbol::Maintenance => {
                self.svg.draw_line("kv-upkeep", left, right);
                self.svg.draw_arrow_head("kv-upkeep-tip", left, right);
            }
            SpacetimeSymbol::Lost => {
                self.svg.draw_line("kv-lost", left, right);
                self.draw_cross(point_at(right.x - 2.0, right.y));
            }
            SpacetimeSymbol::UnderWay => self.svg.draw_line("kv-open", left, right),
            SpacetimeSymbol::Stored => self.svg.draw_circle("kv-disk", middle, 4.5, ""),
            SpacetimeSymbol::Down => self.svg.draw_path(
                "kv-hatch",
                &hatching_path(middle.x, left.y - 10.0, left.y + 8.0),
            ),
        }
    }
}
