//! Renders a space-time diagram as SVG.

use super::SpacetimeOptions;
use super::labels::Labels;
use super::layout::{BODY_TOP, CAPTION_LINE, LANE_X, SpacetimeLayout};
use super::story::{Story, beside_text, parted};
use crate::NodeId;
use crate::base::time::Pretty;
use crate::draw::svg::{Anchor, Point, Svg, at, number};
use crate::draw::text::{clock, columns, fit};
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
    let story = Story::of(trace, options);
    let layout = SpacetimeLayout::of(&story);
    let mut painter = SpacetimePainter {
        svg: Svg::new(),
        labels: Labels::default(),
        story: &story,
        layout: &layout,
    };
    painter.partitions();
    painter.lives();
    painter.breaks();
    painter.clients();
    painter.node_labels();
    painter.messages();
    painter.stored();
    painter.captions();
    painter.times();
    let bottom = painter.footer();
    let summary = format!("{}.", story.summary());
    painter
        .svg
        .finish(layout.width, bottom, "Space-time diagram", &summary)
}

pub(super) struct SpacetimePainter<'a> {
    pub(super) svg: Svg,
    pub(super) labels: Labels,
    pub(super) story: &'a Story<'a>,
    pub(super) layout: &'a SpacetimeLayout,
}

impl SpacetimePainter<'_> {
    fn partitions(&mut self) {
        let mut open = self.story.groups.map(|groups| (BODY_TOP - 22.0, groups));
        for (index, event) in self.story.events.iter().enumerate() {
            let y = self.layout.heights[index];
            match &event.what {
                EventKind::Partition { groups } => {
                    if let Some((from, before)) = open {
                        self.partition(from, y, before);
                    }
                    open = Some((y, groups));
                }
                EventKind::Heal => {
                    if let Some((from, groups)) = open.take() {
                        self.partition(from, y, groups);
                    }
                }
                _ => {}
            }
        }
        if let Some((from, groups)) = open {
            self.partition(from, self.layout.bottom, groups);
        }
    }

    fn partition(&mut self, from: f64, to: f64, groups: &[Vec<NodeId>]) {
        let (left, right) = (LANE_X + 14.0, self.layout.width - 68.0);
        self.svg.rect(
            "kv-band",
            at(left, from),
            right - left,
            (to - from).max(1.0),
            0.0,
        );
        for edge in [from, to] {
            self.svg.line("kv-edge", at(left, edge), at(right, edge));
        }
        for pair in self.story.nodes.windows(2) {
            if parted(groups, pair[0], pair[1]) {
                let x = (self.layout.x(pair[0]) + self.layout.x(pair[1])) / 2.0;
                self.svg.line("kv-wall", at(x, from + 5.0), at(x, to - 4.0));
            }
        }
    }

    /// Draws each node's name and vertical line. The line is hatched while the node is down.
    fn lives(&mut self) {
        let bottom = self.layout.bottom;
        let top = BODY_TOP - 22.0;
        if self.has_clients() {
            self.svg
                .line("kv-client-lane", at(LANE_X, top - 10.0), at(LANE_X, bottom));
            let name = at(LANE_X + 2.0, 46.0);
            self.svg
                .text("kv-bold kv-tint-client", name, Anchor::End, "clients");
        }
        for node in &self.story.nodes {
            let x = self.layout.x(*node);
            for (from, to, down) in self.spells(*node) {
                match down {
                    false => self.svg.line("kv-life", at(x, from), at(x, to)),
                    true => self.svg.path("kv-hatch", &hatching(x, from, to)),
                }
            }
            for end in [30.0, bottom] {
                self.svg.rect("kv-box", at(x - 19.0, end), 38.0, 23.0, 5.0);
                let name = at(x, end + 16.0);
                self.svg
                    .text("kv-bold", name, Anchor::Middle, &node.to_string());
            }
        }
    }

    /// Splits a node's vertical line into `(top y, bottom y, is down)` segments, leaving gaps at breaks in the time
    /// axis.
    fn spells(&self, node: NodeId) -> Vec<(f64, f64, bool)> {
        let mut changes = Vec::new();
        for (index, event) in self.story.events.iter().enumerate() {
            let y = self.layout.heights[index];
            match event.what {
                EventKind::Kill { node: killed } if killed == node => changes.push((y, true)),
                EventKind::Restart { node: back } if back == node => changes.push((y, false)),
                _ => {}
            }
        }
        changes.push((self.layout.bottom, false));
        let mut spells = Vec::new();
        let (mut from, mut down) = (HEAD_BOTTOM, self.story.down.contains(&node));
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
        self.story.events.iter().any(|event| client(&event.what))
    }

    fn breaks(&mut self) {
        let lines: Vec<f64> = self
            .story
            .nodes
            .iter()
            .map(|node| self.layout.x(*node))
            .collect();
        for pause in &self.layout.breaks {
            for x in &lines {
                let (from, to) = (at(*x, pause.y - GAP), at(*x, pause.y + GAP));
                self.svg.line("kv-gap", from, to);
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
            let point = at(middle, pause.y + 4.0);
            self.svg
                .text("kv-soft kv-halo kv-bold", point, Anchor::Middle, &text);
            let half = columns(&text) as f64 * LABEL / 2.0;
            self.labels.take(
                at(middle - half, pause.y - 8.0),
                at(middle + half, pause.y + 8.0),
            );
        }
    }

    /// Draws client calls and responses in the left lane, each with a dashed arrow to or from its node.
    fn clients(&mut self) {
        for (index, event) in self.story.events.iter().enumerate() {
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
            let (lane, line) = (at(LANE_X, y), at(self.layout.x(*node), y));
            let (tail, tip) = if call { (lane, line) } else { (line, lane) };
            self.svg.line("kv-client", tail, tip);
            self.svg.arrow_head("kv-client-tip", tail, tip);
            let request = request.to_string();
            let room = CLIENT_COLUMNS - columns(&request).min(CLIENT_COLUMNS);
            let text = fit(text, room);
            let class = match (call, text.starts_with("error")) {
                (true, _) => "kv-mono kv-bold",
                (false, true) => "kv-mono kv-tint-lost",
                (false, false) => "kv-mono kv-tint-client",
            };
            self.svg
                .text(class, at(LANE_X - 10.0, y + 4.0), Anchor::End, &text);
            let left = LANE_X - 16.0 - columns(&text) as f64 * MONO;
            self.svg
                .text("kv-small kv-soft", at(left, y + 4.0), Anchor::End, &request);
        }
    }

    /// Draws node events, such as crashes and restarts, as labeled markers on the node's line.
    fn node_labels(&mut self) {
        for (index, event) in self.story.events.iter().enumerate() {
            let Some((node, text)) = beside_text(&event.what) else {
                continue;
            };
            let text = fit(&text, 32);
            let point = at(self.layout.x(node), self.layout.heights[index]);
            if matches!(event.what, EventKind::Kill { .. }) {
                self.cross(point);
            } else {
                self.svg.circle("kv-skip", point, 4.5, &text);
            }
            // The rightmost node's label goes to the left of its line, where there is room.
            let width = columns(&text) as f64 * LABEL;
            let last = self.story.nodes.last() == Some(&node) && self.story.nodes.len() > 1;
            let (x, anchor) = if last {
                (point.x - 10.0, Anchor::End)
            } else {
                (point.x + 10.0, Anchor::Start)
            };
            self.svg.text(
                "kv-small kv-halo kv-bold",
                at(x, point.y + 4.0),
                anchor,
                &text,
            );
            let left = if last { x - width } else { x };
            self.labels
                .take(at(left, point.y - 7.0), at(left + width, point.y + 7.0));
        }
    }

    pub(super) fn cross(&mut self, point: Point) {
        let (x, y) = (point.x, point.y);
        for slant in [-4.5, 4.5] {
            let (from, to) = (at(x - 4.5, y - slant), at(x + 4.5, y + slant));
            self.svg.line("kv-cross", from, to);
        }
    }

    fn stored(&mut self) {
        for (index, event) in self.story.events.iter().enumerate() {
            if let EventKind::Stored { node, text } = &event.what {
                let point = at(self.layout.x(*node), self.layout.heights[index]);
                let title = format!("{node} made durable: {}", fit(text, 80));
                self.svg.circle("kv-disk", point, 4.5, &title);
            }
        }
    }

    fn captions(&mut self) {
        for (index, caption) in &self.layout.captions {
            let note = matches!(self.story.events[*index].what, EventKind::Note { .. });
            let (x, class) = match note {
                true => (20.0, "kv-bold kv-halo"),
                false => (LANE_X + 20.0, "kv-bold kv-halo kv-tint-lost"),
            };
            if note {
                let line_y = caption.y - 2.0;
                self.svg
                    .line("kv-hair", at(20.0, line_y), at(self.layout.right(), line_y));
            }
            for (line, text) in caption.lines.iter().enumerate() {
                let y = caption.y + 14.0 + CAPTION_LINE * line as f64;
                self.svg.text(class, at(x, y), Anchor::Start, text);
            }
        }
    }

    /// Draws timestamps along the right edge, skipping those that would overlap.
    fn times(&mut self) {
        let mut free = BODY_TOP - 20.0;
        let x = self.layout.right();
        self.svg
            .text("kv-small kv-soft", at(x, 46.0), Anchor::End, "time");
        let mut shown = None;
        let is_answer =
            |index: &usize| matches!(self.story.events[*index].what, EventKind::Answer { .. });
        let answers = (0..self.story.events.len()).filter(is_answer);
        let answers: Vec<f64> = answers
            .map(|index| self.layout.heights[index] + 4.0)
            .collect();
        for (index, event) in self.story.events.iter().enumerate() {
            let caption = self.layout.captions.contains_key(&index);
            let note = matches!(event.what, EventKind::Note { .. });
            let y = self.layout.heights[index] + if caption { 14.0 } else { 4.0 };
            // The times of client responses matter most, so skip any timestamp that would crowd one out.
            let crowds = |answer: &f64| y < *answer && *answer < y + TIME_STEP;
            let gives_way = !is_answer(&index) && answers.iter().any(crowds);
            if note || gives_way || y < free || shown == Some(event.at) {
                continue;
            }
            self.svg.text(
                "kv-mono kv-soft kv-halo",
                at(x, y),
                Anchor::End,
                &clock(event.at),
            );
            shown = Some(event.at);
            free = y + TIME_STEP;
        }
    }
}

/// Returns the SVG path for diagonal hatching along the vertical line at `x`.
pub(super) fn hatching(x: f64, from: f64, to: f64) -> String {
    const STEP: f64 = 7.0;
    let strokes = ((to - from - 2.0) / STEP).max(0.0) as usize;
    (0..strokes)
        .map(|stroke| {
            let y = from + STEP * (stroke as f64 + 1.0);
            format!(
                "M{},{}l{},-6",
                number(x - HATCH),
                number(y),
                number(2.0 * HATCH)
            )
        })
        .collect()
}
