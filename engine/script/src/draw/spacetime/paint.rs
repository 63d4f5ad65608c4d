//! Renders a space-time diagram as SVG.

use super::SpacetimeOptions;
use super::contents::{DiagramContents, are_separated, node_event_label};
use super::labels::Labels;
use super::layout::{BODY_TOP, CAPTION_LINE, LANE_X, SpacetimeLayout};
use crate::NodeId;
use crate::base::time::Pretty;
use crate::draw::svg::{Anchor, Point, Svg, format_number, point_at};
use crate::draw::text::{display_width, fit_to_width, format_instant};
use crate::sim::trace::{EventKind, Trace};

/// The maximum width, in characters, of a client call or response in the lane to the left of the nodes.
const CLIENT_COLUMNS: usize = 21;
/// The width of one character in pixels: `MONO` for client text and `LABEL` for labels.
const MONO: f64 = 6.65;
pub(super) const LABEL: f64 = 6.1;
/// Half the width, in pixels, of the hatching that marks a node as down.
const HATCH: f64 = 5.0;
/// Half the height, in pixels, of the gap that a break in the time axis leaves in a node's line.
const GAP: f64 = 11.0;
/// The y coordinate of the bottom edge of the node name boxes.
const HEAD_BOTTOM: f64 = 53.0;
/// The minimum vertical distance between timestamps on the right edge, in pixels.
const TIME_STEP: f64 = 17.0;

/// Renders a trace as an SVG space-time diagram. Each node is a vertical line and time runs downward. A message is an
/// arrow from its sender to the point where it arrived or was lost. Client calls and responses appear on the left. Long
/// idle periods are collapsed into a marker that shows their duration.
///
/// ```
/// use kvorum::NodeId;
/// use kvorum::draw::{SpacetimeOptions, spacetime_svg};
/// use kvorum::sim::trace::Trace;
///
/// let trace = Trace::new(vec![NodeId(1), NodeId(2)]);
/// let svg = spacetime_svg(&trace, &SpacetimeOptions::default());
/// assert!(svg.contains("Nothing happened"));
/// ```
#[must_use]
pub fn spacetime_svg(trace: &Trace, options: &SpacetimeOptions) -> String {
    let contents = DiagramContents::from_trace(trace, options);
    let layout = SpacetimeLayout::new(&contents);
    let mut painter = SpacetimePainter {
        svg: Svg::new(),
        labels: Labels::default(),
        contents: &contents,
        layout: &layout,
    };
    painter.draw_network_partitions();
    painter.draw_lifelines();
    painter.draw_time_breaks();
    painter.draw_client_events();
    painter.draw_node_events();
    painter.draw_messages();
    painter.draw_stored_markers();
    painter.draw_captions();
    painter.draw_timestamps();
    let bottom = painter.draw_footer();
    let summary = format!("{}.", contents.summary());
    painter
        .svg
        .finish(layout.width, bottom, "Space-time diagram", &summary)
}

pub(super) struct SpacetimePainter<'a> {
    pub(super) svg: Svg,
    pub(super) labels: Labels,
    pub(super) contents: &'a DiagramContents<'a>,
    pub(super) layout: &'a SpacetimeLayout,
}

impl SpacetimePainter<'_> {
    fn draw_network_partitions(&mut self) {
        let mut open = self.contents.groups.map(|groups| (BODY_TOP - 22.0, groups));
        for (index, event) in self.contents.events.iter().enumerate() {
            let y = self.layout.heights[index];
            match &event.what {
                EventKind::Partition { groups } => {
                    if let Some((from, before)) = open {
                        self.draw_network_partition(from, y, before);
                    }
                    open = Some((y, groups));
                }
                EventKind::Heal => {
                    if let Some((from, groups)) = open.take() {
                        self.draw_network_partition(from, y, groups);
                    }
                }
                _ => {}
            }
        }
        if let Some((from, groups)) = open {
            self.draw_network_partition(from, self.layout.bottom, groups);
        }
    }

    fn draw_network_partition(&mut self, from: f64, to: f64, groups: &[Vec<NodeId>]) {
        let (left, right) = (LANE_X + 14.0, self.layout.width - 68.0);
        self.svg.draw_rect(
            "kv-band",
            point_at(left, from),
            right - left,
            (to - from).max(1.0),
            0.0,
        );
        for edge in [from, to] {
            self.svg
                .draw_line("kv-edge", point_at(left, edge), point_at(right, edge));
        }
        for pair in self.contents.nodes.windows(2) {
            if are_separated(groups, pair[0], pair[1]) {
                let x = (self.layout.node_x(pair[0]) + self.layout.node_x(pair[1])) / 2.0;
                self.svg
                    .draw_line("kv-wall", point_at(x, from + 5.0), point_at(x, to - 4.0));
            }
        }
    }

    /// Draws each node's name and vertical line. The line is hatched while the node is down.
    fn draw_lifelines(&mut self) {
        let bottom = self.layout.bottom;
        let top = BODY_TOP - 22.0;
        if self.has_clients() {
            self.svg.draw_line(
                "kv-client-lane",
                point_at(LANE_X, top - 10.0),
                point_at(LANE_X, bottom),
            );
            let name = point_at(LANE_X + 2.0, 46.0);
            self.svg
                .draw_text("kv-bold kv-tint-client", name, Anchor::End, "clients");
        }
        for node in &self.contents.nodes {
            let x = self.layout.node_x(*node);
            for (from, to, down) in self.lifeline_segments(*node) {
                match down {
                    false => self
                        .svg
                        .draw_line("kv-life", point_at(x, from), point_at(x, to)),
                    true => self.svg.draw_path("kv-hatch", &hatching_path(x, from, to)),
                }
            }
            for end in [30.0, bottom] {
                self.svg
                    .draw_rect("kv-box", point_at(x - 19.0, end), 38.0, 23.0, 5.0);
                let name = point_at(x, end + 16.0);
                self.svg
                    .draw_text("kv-bold", name, Anchor::Middle, &node.to_string());
            }
        }
    }

    /// Splits a node's vertical line into `(top y, bottom y, is down)` segments, leaving gaps at breaks in the time
    /// axis.
    fn lifeline_segments(&self, node: NodeId) -> Vec<(f64, f64, bool)> {
        let mut changes = Vec::new();
        for (index, event) in self.contents.events.iter().enumerate() {
            let y = self.layout.heights[index];
            match event.what {
                EventKind::Kill { node: killed } if killed == node => changes.push((y, true)),
                EventKind::Restart { node: back } if back == node => changes.push((y, false)),
                _ => {}
            }
        }
        changes.push((self.layout.bottom, false));
        let mut spells = Vec::new();
        let (mut from, mut down) = (HEAD_BOTTOM, self.contents.down.contains(&node));
        let mut breaks = self.layout.breaks.iter().peekable();
        for (to, now_down) in changes {
            while let Some(pause) = breaks.next_if(|pause| pause.y < to) {
                spells.push((from, pause.y - GAP, down));
                from = pause.y + GAP;
            }
            spells.push((from, to, down));
            (from, down) = (to, now_down);
        }
        spells
    }

    fn has_clients(&self) -> bool {
        let client =
            |what: &EventKind| matches!(what, EventKind::Call { .. } | EventKind::Answer { .. });
        self.contents.events.iter().any(|event| client(&event.what))
    }

    fn draw_time_breaks(&mut self) {
        let lines: Vec<f64> = self
            .contents
            .nodes
            .iter()
            .map(|node| self.layout.node_x(*node))
            .collect();
        for pause in &self.layout.breaks {
            for x in &lines {
                let (from, to) = (point_at(*x, pause.y - GAP), point_at(*x, pause.y + GAP));
                self.svg.draw_line("kv-gap", from, to);
            }
            let text = format!("… {} …", Pretty(pause.span));
            let middle = match (lines.first(), lines.last()) {
                (Some(first), Some(last)) if lines.len() > 1 => {
                    let gaps = (lines.len() - 1) as f64;
                    let step = (last - first) / gaps;
                    first + step * (gaps / 2.0).floor() + step / 2.0
                }
                _ => self.layout.width / 2.0,
            };
            let point = point_at(middle, pause.y + 4.0);
            self.svg
                .draw_text("kv-soft kv-halo kv-bold", point, Anchor::Middle, &text);
            let half = display_width(&text) as f64 * LABEL / 2.0;
            self.labels.reserve_area(
                point_at(middle - half, pause.y - 8.0),
                point_at(middle + half, pause.y + 8.0),
            );
        }
    }

    /// Draws client calls and responses in the left lane, each with a dashed arrow to or from its node.
    fn draw_client_events(&mut self) {
        for (index, event) in self.contents.events.iter().enumerate() {
            let (request, node, text, call) = match &event.what {
                EventKind::Call {
                    request,
                    node,
                    text,
                    ..
                } => (request, node, text, true),
                EventKind::Answer {
                    request,
                    node,
                    text,
                    ..
                } => (request, node, text, false),
                _ => continue,
            };
            let y = self.layout.heights[index];
            let (lane, line) = (point_at(LANE_X, y), point_at(self.layout.node_x(*node), y));
            let (tail, tip) = if call { (lane, line) } else { (line, lane) };
            self.svg.draw_line("kv-client", tail, tip);
            self.svg.draw_arrow_head("kv-client-tip", tail, tip);
            let request = request.to_string();
            let room = CLIENT_COLUMNS - display_width(&request).min(CLIENT_COLUMNS);
            let text = fit_to_width(text, room);
            let class = match (call, text.starts_with("error")) {
                (true, _) => "kv-mono kv-bold",
                (false, true) => "kv-mono kv-tint-lost",
                (false, false) => "kv-mono kv-tint-client",
            };
            self.svg
                .draw_text(class, point_at(LANE_X - 10.0, y + 4.0), Anchor::End, &text);
            let left = LANE_X - 16.0 - display_width(&text) as f64 * MONO;
            self.svg.draw_text(
                "kv-small kv-soft",
                point_at(left, y + 4.0),
                Anchor::End,
                &request,
            );
        }
    }

    /// Draws node events, such as crashes and restarts, as labeled markers on the node's line.
    fn draw_node_events(&mut self) {
        for (index, event) in self.contents.events.iter().enumerate() {
            let Some((node, text)) = node_event_label(&event.what) else {
                continue;
            };
            let text = fit_to_width(&text, 32);
            let point = point_at(self.layout.node_x(node), self.layout.heights[index]);
            if matches!(event.what, EventKind::Kill { .. }) {
                self.draw_cross(point);
            } else {
                self.svg.draw_circle("kv-skip", point, 4.5, &text);
            }
            // The rightmost node's label goes to the left of its line, where there is room.
            let width = display_width(&text) as f64 * LABEL;
            let last = self.contents.nodes.last() == Some(&node) && self.contents.nodes.len() > 1;
            let (x, anchor) = if last {
                (point.x - 10.0, Anchor::End)
            } else {
                (point.x + 10.0, Anchor::Start)
            };
            self.svg.draw_text(
                "kv-small kv-halo kv-bold",
                point_at(x, point.y + 4.0),
                anchor,
                &text,
            );
            let left = if last { x - width } else { x };
            self.labels.reserve_area(
                point_at(left, point.y - 7.0),
                point_at(left + width, point.y + 7.0),
            );
        }
    }

    pub(super) fn draw_cross(&mut self, point: Point) {
        let (x, y) = (point.x, point.y);
        for slant in [-4.5, 4.5] {
            let (from, to) = (point_at(x - 4.5, y - slant), point_at(x + 4.5, y + slant));
            self.svg.draw_line("kv-cross", from, to);
        }
    }

    fn draw_stored_markers(&mut self) {
        for (index, event) in self.contents.events.iter().enumerate() {
            if let EventKind::Stored { node, text } = &event.what {
                let point = point_at(self.layout.node_x(*node), self.layout.heights[index]);
                let title = format!("{node} made durable: {}", fit_to_width(text, 80));
                self.svg.draw_circle("kv-disk", point, 4.5, &title);
            }
        }
    }

    fn draw_captions(&mut self) {
        for (index, caption) in &self.layout.captions {
            let note = matches!(self.contents.events[*index].what, EventKind::Note { .. });
            let (x, class) = match note {
                true => (20.0, "kv-bold kv-halo"),
                false => (LANE_X + 20.0, "kv-bold kv-halo kv-tint-lost"),
            };
            if note {
                let line_y = caption.y - 2.0;
                self.svg.draw_line(
                    "kv-hair",
                    point_at(20.0, line_y),
                    point_at(self.layout.right_edge_x(), line_y),
                );
            }
            for (line, text) in caption.lines.iter().enumerate() {
                let y = caption.y + 14.0 + CAPTION_LINE * line as f64;
                self.svg
                    .draw_text(class, point_at(x, y), Anchor::Start, text);
            }
        }
    }

    /// Draws timestamps along the right edge, skipping those that would overlap.
    fn draw_timestamps(&mut self) {
        let mut free = BODY_TOP - 20.0;
        let x = self.layout.right_edge_x();
        self.svg
            .draw_text("kv-small kv-soft", point_at(x, 46.0), Anchor::End, "time");
        let mut shown = None;
        let is_answer =
            |index: &usize| matches!(self.contents.events[*index].what, EventKind::Answer { .. });
        let answers = (0..self.contents.events.len()).filter(is_answer);
        let answers: Vec<f64> = answers
            .map(|index| self.layout.heights[index] + 4.0)
            .collect();
        for (index, event) in self.contents.events.iter().enumerate() {
            let caption = self.layout.captions.contains_key(&index);
            let note = matches!(event.what, EventKind::Note { .. });
            let y = self.layout.heights[index] + if caption { 14.0 } else { 4.0 };
            // The times of client responses matter most, so skip any timestamp that would crowd one out.
            let crowds = |answer: &f64| y < *answer && *answer < y + TIME_STEP;
            let gives_way = !is_answer(&index) && answers.iter().any(crowds);
            if note || gives_way || y < free || shown == Some(event.at) {
                continue;
            }
            self.svg.draw_text(
                "kv-mono kv-soft kv-halo",
                point_at(x, y),
                Anchor::End,
                &format_instant(event.at),
            );
            shown = Some(event.at);
            free = y + TIME_STEP;
        }
    }
}

/// Returns the SVG path for diagonal hatching along the vertical line at `x`.
pub(super) fn hatching_path(x: f64, from: f64, to: f64) -> String {
    const STEP: f64 = 7.0;
    let strokes = ((to - from - 2.0) / STEP).max(0.0) as usize;
    (0..strokes)
        .map(|stroke| {
            let y = from + STEP * (stroke as f64 + 1.0);
            format!(
                "M{},{}l{},-6",
                format_number(x - HATCH),
                format_number(y),
                format_number(2.0 * HATCH)
            )
        })
        .collect()
}
