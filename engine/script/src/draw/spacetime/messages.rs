//! Draws each message as an arrow from its sender to the point where it arrived or was lost.

use super::contents::{FlightEnd, MessageFlight, are_separated, describe_loss};
use super::layout::BODY_TOP;
use super::paint::{LABEL, SpacetimePainter};
use crate::draw::svg::{Anchor, Point, format_number, point_at};
use crate::draw::text::{display_width, fit_to_width};
use crate::sim::trace::{Lost, MessagePurpose};

/// The minimum vertical extent of a lost message's full path, in pixels, so that the arrow's direction is visible.
const FALL_LOST: f64 = 48.0;

/// The endpoints of a message's arrow, and whether the message arrived or was lost.
struct MessagePath {
    tail: Point,
    tip: Point,
    end: Option<FlightEnd>,
}

impl SpacetimePainter<'_> {
    pub(super) fn draw_messages(&mut self) {
        let flights: Vec<&MessageFlight<'_>> = self.contents.flights.values().collect();
        let mut ways = Vec::new();
        for flight in flights {
            if flight.ends.is_empty() {
                ways.push((flight, self.message_path(flight, None)));
            }
            for (index, end) in &flight.ends {
                ways.push((flight, self.message_path(flight, Some((*index, *end)))));
            }
        }
        for (flight, way) in &ways {
            self.labels.add_line_to_avoid(way.tail, way.tip);
            self.draw_arrow(flight, way);
        }
        for (flight, way) in &ways {
            self.draw_message_label(flight, way);
        }
    }

    /// Computes the arrow for one delivery or loss of a message. `end` is `None` if the message is still in flight.
    fn message_path(
        &self,
        flight: &MessageFlight<'_>,
        end: Option<(usize, FlightEnd)>,
    ) -> MessagePath {
        let heights = &self.layout.heights;
        let tail_y = flight.sent.map_or(BODY_TOP - 22.0, |index| heights[index]);
        let tail = point_at(self.layout.node_x(flight.from), tail_y);
        let target = self.layout.node_x(flight.to);
        let (part, end_y) = match end {
            Some((index, FlightEnd::Arrived)) => (1.0, heights[index]),
            Some((index, FlightEnd::Lost(why))) => {
                let part = match why {
                    Lost::Down | Lost::Full => self.path_fraction_before_receiver(flight).max(0.9),
                    Lost::Network => self.path_fraction_before_receiver(flight),
                    Lost::Partition => self.partition_crossing_fraction(flight, index),
                };
                (part, heights[index].max(tail_y + FALL_LOST))
            }
            None => (0.5, self.layout.bottom.min(tail_y + 40.0)),
        };
        let tip = point_at(
            tail.x + (target - tail.x) * part,
            tail.y + (end_y - tail.y) * part,
        );
        MessagePath {
            tail,
            tip,
            end: end.map(|(_, end)| end),
        }
    }

    /// Returns the fraction of its path that a message travels before it hits the network partition in effect at event
    /// `index`.
    fn partition_crossing_fraction(&self, flight: &MessageFlight<'_>, index: usize) -> f64 {
        let groups = self
            .contents
            .network_partition_at(index)
            .unwrap_or_default();
        let (tail, target) = (
            self.layout.node_x(flight.from),
            self.layout.node_x(flight.to),
        );
        let nodes = &self.contents.nodes;
        let walls = nodes
            .windows(2)
            .filter(|pair| are_separated(groups, pair[0], pair[1]));
        let parts = walls.map(|pair| {
            let x = (self.layout.node_x(pair[0]) + self.layout.node_x(pair[1])) / 2.0;
            (x - tail) / (target - tail)
        });
        let on_the_way = parts.filter(|part| (0.0..1.0).contains(part));
        on_the_way
            .min_by(f64::total_cmp)
            .unwrap_or_else(|| self.path_fraction_before_receiver(flight))
    }

    /// Returns the fraction of a message's path that lies midway between the receiver's line and the previous node's
    /// line. The midpoint of the whole path is unsuitable because it could fall on a third node's line.
    fn path_fraction_before_receiver(&self, flight: &MessageFlight<'_>) -> f64 {
        let distance = (self.layout.node_x(flight.to) - self.layout.node_x(flight.from)).abs();
        1.0 - 0.5 / (distance / self.layout.column_step).max(1.0)
    }

    fn draw_arrow(&mut self, flight: &MessageFlight<'_>, way: &MessagePath) {
        let (line, tip) = match (way.end, flight.purpose) {
            (Some(FlightEnd::Lost(_)), _) => ("kv-lost", ""),
            (None, _) => ("kv-open", ""),
            (_, MessagePurpose::Upkeep) => ("kv-upkeep", "kv-upkeep-tip"),
            (_, MessagePurpose::Request) => ("kv-msg", "kv-msg-tip"),
        };
        if flight.from == flight.to {
            let MessagePath { tail, tip: end, .. } = way;
            let (bow, x) = (format_number(tail.x + 26.0), format_number(tail.x));
            let (y0, y1) = (format_number(tail.y), format_number(end.y));
            self.svg
                .draw_path(line, &format!("M{x},{y0}C{bow},{y0} {bow},{y1} {x},{y1}"));
        } else {
            self.svg.draw_line(line, way.tail, way.tip);
        }
        match way.end {
            Some(FlightEnd::Arrived) => {
                let from = if flight.from == flight.to {
                    point_at(way.tip.x + 10.0, way.tip.y)
                } else {
                    way.tail
                };
                self.svg.draw_arrow_head(tip, from, way.tip);
            }
            Some(FlightEnd::Lost(_)) => self.draw_cross(way.tip),
            None => {}
        }
    }

    fn draw_message_label(&mut self, flight: &MessageFlight<'_>, way: &MessagePath) {
        let text = match way.end {
            Some(FlightEnd::Arrived) => flight.label.to_owned(),
            Some(FlightEnd::Lost(why)) => {
                format!("{}: {}", flight.label, describe_loss(why, flight.to))
            }
            None => format!("{} in flight", flight.label),
        };
        let text = fit_to_width(&text, 32);
        if text.is_empty() {
            return;
        }
        let class = match (way.end, flight.purpose) {
            (Some(FlightEnd::Lost(_)), _) => "kv-small kv-halo kv-tint-lost",
            (_, MessagePurpose::Upkeep) => "kv-small kv-halo kv-soft",
            (_, MessagePurpose::Request) => "kv-small kv-halo kv-tint-msg",
        };
        let width = display_width(&text) as f64 * LABEL;
        let stops = self.candidate_label_positions(way);
        let tip = if flight.from == flight.to {
            point_at(way.tail.x + 40.0, way.tail.y)
        } else {
            way.tip
        };
        let place = self.labels.place_along_line(way.tail, tip, width, &stops);
        self.svg
            .draw_rotated_text(class, place.middle, Anchor::Middle, place.degrees, &text);
    }

    /// Returns the candidate positions for a message's label, as fractions of the arrow's length. The candidates lie
    /// midway between node lines: nearest the receiver first, then nearest the sender, then the rest. This puts the
    /// labels of a fan-out from one node in different columns.
    fn candidate_label_positions(&self, way: &MessagePath) -> Vec<f64> {
        let distance = (way.tip.x - way.tail.x).abs();
        let spans = (distance / self.layout.column_step).round().max(1.0);
        let gap = |index: f64| (index + 0.5) / spans;
        let mut stops = vec![gap(spans - 1.0), gap(0.0)];
        let mut index = spans - 2.0;
        while index > 0.0 {
            stops.push(gap(index));
            index -= 1.0;
        }
        stops.extend([0.35, 0.65]);
        stops.dedup();
        stops
    }
}
