//! The layout of a space-time diagram: an x coordinate for each node and a y coordinate for each event.

use core::time::Duration;
use std::collections::BTreeMap;

use super::contents::{DiagramContents, MessageFlight, full_width_caption, node_event_label};
use crate::NodeId;
use crate::base::time::{Mono, nanos};
use crate::draw::text::wrap_text;
use crate::sim::trace::EventKind;

/// The x coordinate of the lane for client calls and responses, to the left of the nodes.
pub(super) const LANE_X: f64 = 176.0;
/// The width of the timestamp column to the right of the nodes, in pixels.
const TIMES_WIDTH: f64 = 74.0;
const WIDTH_MIN: f64 = 720.0;
/// The minimum distance between nodes, in pixels, which leaves room for a message label.
const COLUMN_MIN: f64 = 50.0;
const COLUMN_MAX: f64 = 180.0;
/// The y coordinate of the first event, below the node names.
pub(super) const BODY_TOP: f64 = 84.0;
/// The height of a one-line caption with its padding, in pixels. Each additional line adds `CAPTION_LINE`.
const CAPTION: f64 = 36.0;
pub(super) const CAPTION_LINE: f64 = 15.0;
/// The approximate width of a caption character, in pixels.
const CAPTION_CHARACTER: f64 = 7.5;
/// The minimum vertical distance between labels in the same column, in pixels.
const TEXT_STEP: f64 = 17.0;
/// The vertical distance covered by a message with median latency, in pixels.
const FALL: f64 = 62.0;
/// The minimum vertical distance between two events at different times, in pixels.
const STEP_MIN: f64 = 3.0;
/// An idle period longer than this multiple of the median message latency is drawn as a break in the time axis.
const BREAK_FLIGHTS: u64 = 4;
const BREAK: f64 = 46.0;
/// The message latency to assume if the trace has no messages to measure, in nanoseconds.
const FLIGHT_DEFAULT_NS: u64 = 1_000_000;

/// An idle period that the diagram collapses into a break in the time axis.
#[derive(Clone, Copy, Debug)]
pub(super) struct Break {
    /// The y coordinate of the center of the break marker.
    pub y: f64,
    pub span: Duration,
}

/// A caption that spans the diagram. `y` is the position of its first line.
#[derive(Clone, Debug)]
pub(super) struct Caption {
    pub y: f64,
    pub lines: Vec<String>,
}

/// The computed positions of the nodes, events and captions in a space-time diagram.
#[derive(Clone, Debug)]
pub(super) struct SpacetimeLayout {
    pub width: f64,
    /// The y coordinate at which the nodes' vertical lines end.
    pub bottom: f64,
    pub breaks: Vec<Break>,
    pub captions: BTreeMap<usize, Caption>,
    /// The y coordinate of each event, in the same order as the diagram's events.
    pub heights: Vec<f64>,
    columns: BTreeMap<NodeId, f64>,
    pub column_step: f64,
}

impl SpacetimeLayout {
    pub(super) fn new(contents: &DiagramContents<'_>) -> Self {
        let (columns, column_step, width) = lay_out_node_columns(&contents.nodes);
        let mut layout = Self {
            width,
            bottom: BODY_TOP,
            breaks: Vec::new(),
            captions: BTreeMap::new(),
            heights: Vec::with_capacity(contents.events.len()),
            columns,
            column_step,
        };
        layout.place_events(contents);
        layout
    }

    /// Returns the x coordinate of a node's vertical line.
    pub(super) fn node_x(&self, node: NodeId) -> f64 {
        self.columns.get(&node).copied().unwrap_or(LANE_X)
    }

    /// Returns the x coordinate of the right edge of captions and bands.
    pub(super) fn right_edge_x(&self) -> f64 {
        self.width - 20.0
    }

    fn place_events(&mut self, contents: &DiagramContents<'_>) {
        let usual = typical_latency_ns(contents);
        let mut y = BODY_TOP;
        let mut last: Option<Mono> = None;
        let mut lane_free = BODY_TOP;
        let mut state_free: BTreeMap<NodeId, f64> = BTreeMap::new();
        for (index, event) in contents.events.iter().enumerate() {
            let gap = last.map_or(Duration::ZERO, |last| event.at.since(last));
            last = Some(event.at);
            y += self.lay_out_time_gap(y, gap, usual);
            if let Some(text) = full_width_caption(&event.what) {
                let lines = caption_lines(&text, self.width);
                let extra = CAPTION_LINE * (lines.len() - 1) as f64;
                y = y.max(lane_free) + 10.0;
                self.captions.insert(index, Caption { y, lines });
                self.heights.push(y);
                y += CAPTION + extra;
                lane_free = y;
                continue;
            }
            if let EventKind::Call { .. } | EventKind::Answer { .. } = &event.what {
                y = y.max(lane_free);
                lane_free = y + TEXT_STEP;
            }
            if let Some((node, _)) = node_event_label(&event.what) {
                let free = state_free.entry(node).or_insert(BODY_TOP);
                y = y.max(*free);
                *free = y + TEXT_STEP;
            }
            self.heights.push(y);
        }
        self.bottom = y.max(lane_free - TEXT_STEP) + 26.0;
    }

    /// Returns the vertical distance for the time interval `gap`, in pixels. A long interval is recorded as a break in
    /// the time axis.
    fn lay_out_time_gap(&mut self, y: f64, gap: Duration, usual_ns: u64) -> f64 {
        let gap_ns = nanos(gap);
        if gap_ns == 0 {
            return 0.0;
        }
        if gap_ns > usual_ns.saturating_mul(BREAK_FLIGHTS) {
            self.breaks.push(Break {
                y: y + BREAK / 2.0 + 3.0,
                span: gap,
            });
            return BREAK + 6.0;
        }
        (gap_ns as f64 / usual_ns as f64 * FALL).clamp(STEP_MIN, FALL * 1.5)
    }
}

fn lay_out_node_columns(nodes: &[NodeId]) -> (BTreeMap<NodeId, f64>, f64, f64) {
    let gaps = nodes.len().saturating_sub(1) as f64;
    let left = LANE_X + 44.0;
    let room = WIDTH_MIN - TIMES_WIDTH - 26.0 - left;
    let step = (room / gaps.max(1.0)).clamp(COLUMN_MIN, COLUMN_MAX);
    // Center the nodes if they don't fill the available width.
    let first = left + ((room - step * gaps) / 2.0).max(0.0);
    let place = |(index, node): (usize, &NodeId)| (*node, first + step * index as f64);
    let width = (left + step * gaps + 26.0 + TIMES_WIDTH).max(WIDTH_MIN);
    (nodes.iter().enumerate().map(place).collect(), step, width)
}

/// Wraps a caption to fit a diagram that is `width` pixels wide.
fn caption_lines(text: &str, width: f64) -> Vec<String> {
    wrap_text(text, ((width - 56.0) / CAPTION_CHARACTER) as usize, 3)
}

/// Returns the median latency of the messages in the diagram, in nanoseconds.
fn typical_latency_ns(contents: &DiagramContents<'_>) -> u64 {
    let ends = |flight: &MessageFlight<'_>| {
        let sent = flight.sent.map(|index| contents.events[index].at);
        let end = flight
            .ends
            .first()
            .map(|(index, _)| contents.events[*index].at);
        Some(nanos(end?.since(sent?)))
    };
    let mut flights: Vec<u64> = contents
        .flights
        .values()
        .filter_map(ends)
        .filter(|ns| *ns > 0)
        .collect();
    flights.sort();
    flights
        .get(flights.len() / 2)
        .copied()
        .unwrap_or(FLIGHT_DEFAULT_NS)
}
