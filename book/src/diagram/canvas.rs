//! Draws the lines of one panel as SVG. Colors and fonts come from `theme/diagrams.css`.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use kvorum_labs::html::escape;

use super::geometry::{ShapeOutline, Xy, round_to_tenth};
use super::statement::{DrawStatement, parse_number};

/// The width of every panel, in pixels. It fits a 360-pixel phone without shrinking the text.
const WIDTH: f64 = 340.0;
/// The distance between two lines of text, in pixels.
const LINE_HEIGHT: f64 = 15.0;
/// The space between an arrow and the shape that it points to, in pixels.
const ARROW_GAP: f64 = 2.0;
/// The length of an arrowhead, in pixels.
const HEAD_LENGTH: f64 = 8.0;
/// The radius of a step's number, in pixels.
const BADGE_RADIUS: f64 = 9.0;

/// A panel that is being drawn.
#[derive(Debug, Default)]
pub(super) struct DiagramCanvas<'a> {
    svg: String,
    /// The center and outline of each named shape.
    shapes: BTreeMap<&'a str, (Xy, ShapeOutline)>,
    /// The lowest y drawn so far, which sets the panel's height.
    bottom: f64,
    step_count: usize,
}

impl<'a> DiagramCanvas<'a> {
    pub(super) fn new(step_count: usize) -> Self {
        Self {
            step_count,
            ..Self::default()
        }
    }

    /// Draws one line. `is_new` highlights the shape as the current lesson's addition, and `attributes` are added to
    /// its element.
    pub(super) fn draw_statement(
        &mut self,
        line: &'a str,
        is_new: bool,
        attributes: &str,
    ) -> Result<(), String> {
        if line.trim().is_empty() || line.trim_start().starts_with('#') {
            return Ok(());
        }
        let mut statement = DrawStatement::parse(line)?;
        let (shape, role) = (statement.take_word("the shape")?, statement.take_role()?);
        let new = if is_new { " is-new" } else { "" };
        let _ = write!(self.svg, "<g class=\"d-{shape} r-{role}{new}\"{attributes}");
        if let Some(step) = statement.take_option("step") {
            let steps = 1..=self.step_count;
            if !step.parse().is_ok_and(|step| steps.contains(&step)) {
                return Err(format!("the diagram's steps have no step {step}"));
            }
            let _ = write!(self.svg, " data-step=\"{step}\"");
        }
        self.svg.push('>');
        match shape {
            "box" | "group" => self.draw_rectangle(&mut statement, shape == "group")?,
            "circle" | "ring" => self.draw_circle(&mut statement)?,
            "arrow" | "line" => self.draw_connector(&mut statement, shape == "arrow", role)?,
            "arc" => self.draw_arc(&mut statement)?,
            "text" => self.draw_text(&mut statement)?,
            "badge" => {
                let at = self.resolve_point(statement.take_word("the position")?)?;
                self.draw_badge(at, &statement.labels.concat());
            }
            "cross" => {
                let at = self.resolve_point(statement.take_word("the position")?)?;
                self.draw_cross(at);
            }
            other => {
                return Err(format!(
                    "'{other}' is not one of box, group, circle, ring, arrow, line, arc, text, badge, cross"
                ));
            }
        }
        self.svg.push_str("</g>");
        statement.check_fully_consumed()
    }

    /// The finished panel. `description` must already be escaped.
    pub(super) fn into_svg(self, description: &str) -> String {
        format!(
            "<svg class=\"diagram-svg\" role=\"img\" aria-label=\"{description}\" viewBox=\"0 0 {WIDTH} {}\">{}</svg>",
            (self.bottom + 4.0).ceil(),
            self.svg
        )
    }

    /// Resolves `x,y`, the name of a shape (its center), or `NAME@ANGLE[+DISTANCE]` (a point on or near its edge).
    fn resolve_point(&self, text: &str) -> Result<Xy, String> {
        if let Some((x, y)) = text.split_once(',') {
            return Ok(Xy(parse_number(x)?, parse_number(y)?));
        }
        let Some((name, polar)) = text.split_once('@') else {
            return Ok(self.find_shape(text)?.0);
        };
        let (center, outline) = self.find_shape(name)?;
        let (angle, beyond) = match polar.find(['+', '-']) {
            Some(sign) => (&polar[..sign], parse_number(&polar[sign..])?),
            None => (polar, 0.0),
        };
        let direction = Xy::unit_at_angle(parse_number(angle)?);
        Ok(center + direction * (outline.distance_to_edge(Xy(0.0, 0.0), direction) + beyond))
    }

    fn find_shape(&self, name: &str) -> Result<(Xy, ShapeOutline), String> {
        let shape = self.shapes.get(name).copied();
        shape.ok_or_else(|| format!("no earlier line defines a shape named '{name}'"))
    }

    fn extend_bottom_to(&mut self, y: f64) {
        self.bottom = self.bottom.max(y);
    }

    fn draw_rectangle(
        &mut self,
        line: &mut DrawStatement<'a>,
        is_group: bool,
    ) -> Result<(), String> {
        let name = line.take_word("the name")?;
        let center = self.resolve_point(line.take_word("the center")?)?;
        let size = line.take_word("the size")?.split_once('x');
        let (width, height) = size.ok_or("write the size as WIDTHxHEIGHT")?;
        let (width, height) = (parse_number(width)?, parse_number(height)?);
        let half = Xy(width, height) * 0.5;
        let corner = center - half;
        let _ = write!(
            self.svg,
            "<rect x=\"{}\" y=\"{}\" width=\"{width}\" height=\"{height}\" rx=\"{}\"/>",
            round_to_tenth(corner.0),
            round_to_tenth(corner.1),
            round_to_tenth((width.min(height) / 6.0).min(6.0)),
        );
        if is_group {
            let title = line.labels.join(" ");
            self.draw_text_lines(corner + Xy(7.0, 12.0), &[&title], "start", ["small"; 2]);
        } else {
            let first = line.take_choice("style", &["bold", "normal", "small", "code"])?;
            self.draw_text_lines(center, &line.labels, "middle", [first, "small"]);
        }
        self.extend_bottom_to(center.1 + half.1);
        let outline = ShapeOutline::Rectangle { half };
        self.shapes.insert(name, (center, outline));
        Ok(())
    }

    fn draw_circle(&mut self, line: &mut DrawStatement<'a>) -> Result<(), String> {
        let name = line.take_word("the name")?;
        let center = self.resolve_point(line.take_word("the center")?)?;
        let radius = parse_number(line.take_word("the radius")?)?;
        self.draw_disc(center, radius);
        let first = line.take_choice("style", &["bold", "normal", "small", "code"])?;
        self.draw_text_lines(center, &line.labels, "middle", [first, "small"]);
        let outline = ShapeOutline::Circle { radius };
        self.shapes.insert(name, (center, outline));
        Ok(())
    }

    fn draw_text(&mut self, line: &mut DrawStatement<'a>) -> Result<(), String> {
        let at = self.resolve_point(line.take_word("the position")?)?;
        let anchor = match line.take_choice("align", &["center", "left", "right"])? {
            "left" => "start",
            "right" => "end",
            _ => "middle",
        };
        let style = line.take_choice("style", &["small", "normal", "bold", "code"])?;
        self.draw_text_lines(at, &line.labels, anchor, [style; 2]);
        Ok(())
    }

    /// Draws an arrow or a line through its points. An end that names a shape stops at that shape's edge.
    fn draw_connector(
        &mut self,
        line: &mut DrawStatement<'a>,
        is_arrow: bool,
        role: &str,
    ) -> Result<(), String> {
        let words = line.take_remaining_words();
        let points = words.iter().map(|word| self.resolve_point(word));
        let mut points = points.collect::<Result<Vec<Xy>, String>>()?;
        let &[first, .., last] = points.as_slice() else {
            return Err("give at least two points".into());
        };
        let left = (last - first).unit_vector().left_normal();
        let shift = left * line.take_number_option("shift", 0.0)?;
        points.iter_mut().for_each(|point| *point = *point + shift);
        let bend = line.take_number_option("bend", 0.0)?;
        let is_curve = bend != 0.0 && points.len() == 2;
        if is_curve {
            // A quadratic curve reaches half of the way to its control point.
            points.insert(1, (points[0] + points[1]) * 0.5 + left * (2.0 * bend));
        }
        let end = points.len() - 1;
        for (word, index, neighbor) in [(words[0], 0, 1), (words[words.len() - 1], end, end - 1)] {
            if let Some((center, outline)) = self.shapes.get(word) {
                let outward = (points[neighbor] - points[index]).unit_vector();
                let distance = outline.distance_to_edge(points[index] - *center, outward);
                points[index] = points[index] + outward * (distance + ARROW_GAP);
            }
        }

        let rest: Vec<String> = points[1..].iter().map(Xy::to_string).collect();
        let command = if is_curve { 'Q' } else { 'L' };
        let (start, rest) = (points[0], rest.join(" "));
        let _ = write!(self.svg, "<path d=\"M{start}{command}{rest}\"/>");
        if role == "lost" {
            self.draw_cross(points[end]);
        } else if is_arrow {
            self.draw_arrowhead(points[end], points[end] - points[end - 1]);
        }
        if line.take_choice("heads", &["one", "both"])? == "both" {
            self.draw_arrowhead(points[0], points[0] - points[1]);
        }

        let along = line.take_number_option("at", 0.5)?;
        let between = |from: Xy, to: Xy| from + (to - from) * along;
        let (from, to) = match is_curve {
            true => (between(points[0], points[1]), between(points[1], points[2])),
            false => longest_segment(&points),
        };
        let lowest = match is_curve {
            true => vec![
                start,
                points[end],
                (start + points[end]) * 0.25 + points[1] * 0.5,
            ],
            false => points,
        };
        lowest
            .iter()
            .for_each(|point| self.extend_bottom_to(point.1));
        self.draw_connector_label(line, between(from, to), (to - from).unit_vector())
    }

    /// Draws a connector's step number on it, and its label beside it.
    fn draw_connector_label(
        &mut self,
        line: &mut DrawStatement<'a>,
        at: Xy,
        direction: Xy,
    ) -> Result<(), String> {
        let mut gap = 4.0;
        if let Some(step) = line.take_option("badge") {
            self.draw_badge(at, step);
            gap += BADGE_RADIUS - 2.0;
        }
        let sides = match direction.0.abs() >= direction.1.abs() {
            true => ["above", "below", "left", "right"],
            false => ["right", "left", "above", "below"],
        };
        let height = gap + LINE_HEIGHT * line.labels.len() as f64 / 2.0;
        let (offset, anchor) = match line.take_choice("side", &sides)? {
            "above" => (Xy(0.0, -height), "middle"),
            "below" => (Xy(0.0, height), "middle"),
            "left" => (Xy(-gap - 3.0, 0.0), "end"),
            _ => (Xy(gap + 3.0, 0.0), "start"),
        };
        self.draw_text_lines(at + offset, &line.labels, anchor, ["small"; 2]);
        Ok(())
    }

    /// Draws part of a ring, clockwise from one angle to another.
    fn draw_arc(&mut self, line: &mut DrawStatement<'a>) -> Result<(), String> {
        let name = line.take_word("the ring")?;
        let (center, ShapeOutline::Circle { radius }) = self.find_shape(name)? else {
            return Err(format!("'{name}' is not a ring or a circle"));
        };
        let from = parse_number(line.take_word("the first angle")?)?;
        let to = parse_number(line.take_word("the second angle")?)?;
        let radius = radius + line.take_number_option("offset", 0.0)?;
        let has_head = line.take_choice("heads", &["none", "one"])? == "one";
        let sweep = (to - from).rem_euclid(360.0);
        let [start, end] = [from, to].map(|angle| center + Xy::unit_at_angle(angle) * radius);
        let _ = write!(
            self.svg,
            "<path{} d=\"M{start}A{radius},{radius} 0 {} 1 {end}\"/>",
            if has_head { "" } else { " class=\"band\"" },
            u8::from(sweep > 180.0),
        );
        if has_head {
            self.draw_arrowhead(end, Xy::unit_at_angle(to + 88.0));
        }
        let passes_bottom = (180.0 - from).rem_euclid(360.0) <= sweep;
        self.extend_bottom_to(match passes_bottom {
            true => center.1 + radius,
            false => start.1.max(end.1),
        });
        Ok(())
    }

    /// Draws lines of text, centered vertically on `at`. The first line has the first style, the others the second.
    fn draw_text_lines(&mut self, at: Xy, lines: &[&str], anchor: &str, styles: [&str; 2]) {
        let top = at.1 - LINE_HEIGHT * (lines.len() as f64 - 1.0) / 2.0;
        for (index, text) in lines.iter().enumerate() {
            let y = top + LINE_HEIGHT * index as f64;
            let _ = write!(
                self.svg,
                "<text class=\"t-{} t-{anchor}\" x=\"{}\" y=\"{}\">{}</text>",
                styles[index.min(1)],
                round_to_tenth(at.0),
                round_to_tenth(y + 4.3), // from the middle of the line to its baseline
                escape(text),
            );
            self.extend_bottom_to(y + LINE_HEIGHT / 2.0);
        }
    }

    fn draw_disc(&mut self, center: Xy, radius: f64) {
        let (x, y) = (round_to_tenth(center.0), round_to_tenth(center.1));
        let _ = write!(self.svg, "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"/>");
        self.extend_bottom_to(center.1 + radius);
    }

    fn draw_badge(&mut self, at: Xy, text: &str) {
        self.svg.push_str("<g class=\"badge\">");
        self.draw_disc(at, BADGE_RADIUS);
        self.draw_text_lines(at, &[text], "middle", ["bold"; 2]);
        self.svg.push_str("</g>");
    }

    fn draw_arrowhead(&mut self, tip: Xy, direction: Xy) {
        let back = direction.unit_vector() * HEAD_LENGTH;
        let (base, side) = (tip - back, back.left_normal() * 0.5);
        let (one, other) = (base + side, base - side);
        let _ = write!(self.svg, "<polygon points=\"{tip} {one} {other}\"/>");
        self.extend_bottom_to(tip.1 + HEAD_LENGTH / 2.0);
    }

    fn draw_cross(&mut self, at: Xy) {
        let corner = at - Xy(6.0, 6.0);
        let _ = write!(
            self.svg,
            "<path class=\"cross\" d=\"M{corner}l12,12m0,-12l-12,12\"/>"
        );
        self.extend_bottom_to(at.1 + 6.0);
    }
}

/// The ends of the longest straight part of a line that has at least two points.
fn longest_segment(points: &[Xy]) -> (Xy, Xy) {
    let segments = points.windows(2).map(|pair| (pair[0], pair[1]));
    let length = |(from, to): &(Xy, Xy)| (*to - *from).length();
    let longest = segments.max_by(|one, other| length(one).total_cmp(&length(other)));
    longest.expect("a line must have at least two points")
}
