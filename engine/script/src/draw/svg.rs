//! A minimal SVG writer with only the elements that the diagrams need.

use core::fmt::Write as _;

use super::style::style_sheet;

/// An SVG document under construction.
#[derive(Debug)]
pub(super) struct Svg {
    body: String,
}

/// A point in a diagram, in pixels from the top-left corner.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Point {
    pub x: f64,
    pub y: f64,
}

/// The horizontal alignment of text relative to its position, as in SVG's `text-anchor`.
#[derive(Clone, Copy, Debug)]
pub(super) enum Anchor {
    Start,
    Middle,
    End,
}

pub(super) fn point_at(x: f64, y: f64) -> Point {
    Point { x, y }
}

/// Formats a number with at most one decimal place. Rounding keeps the output identical across machines, where
/// trigonometric functions may differ in the last bit.
pub(super) fn format_number(value: f64) -> String {
    let tenths = (value * 10.0).round() as i64;
    match (tenths / 10, tenths % 10) {
        (whole, 0) => whole.to_string(),
        (whole, rest) => {
            let sign = if tenths < 0 { "-" } else { "" };
            format!("{sign}{}.{}", whole.abs(), rest.abs())
        }
    }
}

/// Escapes `text` for use in XML content and attribute values.
#[must_use]
pub fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            c => escaped.push(c),
        }
    }
    escaped
}

impl Svg {
    pub(super) fn new() -> Self {
        Self {
            body: String::new(),
        }
    }

    fn finish_element(&mut self, written: core::fmt::Result) {
        assert!(written.is_ok(), "writing to a String must not fail");
        self.body.push('\n');
    }

    /// Wraps everything drawn since the previous panel in an SVG group. A narrow page stacks these groups vertically.
    pub(super) fn end_panel(&mut self) {
        const END: &str = "</g>\n";
        let start = self.body.rfind(END).map_or(0, |at| at + END.len());
        self.body.insert_str(start, "<g class=\"kv-panel\">\n");
        self.body.push_str(END);
    }

    pub(super) fn draw_line(&mut self, class: &str, from: Point, to: Point) {
        let (x1, y1) = (format_number(from.x), format_number(from.y));
        let (x2, y2) = (format_number(to.x), format_number(to.y));
        let written = write!(
            self.body,
            r#"<line class="{class}" x1="{x1}" y1="{y1}" x2="{x2}" y2="{y2}"/>"#
        );
        self.finish_element(written);
    }

    pub(super) fn draw_rect(
        &mut self,
        class: &str,
        corner: Point,
        width: f64,
        height: f64,
        round: f64,
    ) {
        let (x, y) = (format_number(corner.x), format_number(corner.y));
        let (width, height, round) = (
            format_number(width),
            format_number(height),
            format_number(round),
        );
        let written = write!(
            self.body,
            r#"<rect class="{class}" x="{x}" y="{y}" width="{width}" height="{height}" rx="{round}"/>"#
        );
        self.finish_element(written);
    }

    pub(super) fn draw_circle(&mut self, class: &str, centre: Point, radius: f64, title: &str) {
        let (x, y, r) = (
            format_number(centre.x),
            format_number(centre.y),
            format_number(radius),
        );
        let title = escape(title);
        let written = match title.as_str() {
            "" => write!(
                self.body,
                r#"<circle class="{class}" cx="{x}" cy="{y}" r="{r}"/>"#
            ),
            title => write!(
                self.body,
                r#"<circle class="{class}" cx="{x}" cy="{y}" r="{r}"><title>{title}</title></circle>"#
            ),
        };
        self.finish_element(written);
    }

    pub(super) fn draw_path(&mut self, class: &str, d: &str) {
        let written = write!(self.body, r#"<path class="{class}" d="{d}"/>"#);
        self.finish_element(written);
    }

    /// Draws an arrowhead at `tip`, pointing away from `tail`.
    pub(super) fn draw_arrow_head(&mut self, class: &str, tail: Point, tip: Point) {
        let (dx, dy) = (tip.x - tail.x, tip.y - tail.y);
        let length = (dx * dx + dy * dy).sqrt().max(1e-9);
        let (ux, uy) = (dx / length, dy / length);
        let corner = |side: f64| {
            let (x, y) = (tip.x - 8.0 * ux, tip.y - 8.0 * uy);
            format!(
                "{},{}",
                format_number(x - side * uy),
                format_number(y + side * ux)
            )
        };
        let (left, right) = (corner(3.6), corner(-3.6));
        let d = format!(
            "M{},{}L{left}L{right}Z",
            format_number(tip.x),
            format_number(tip.y)
        );
        self.draw_path(class, &d);
    }

    pub(super) fn draw_text(&mut self, class: &str, point: Point, anchor: Anchor, text: &str) {
        self.draw_rotated_text(class, point, anchor, 0.0, text);
    }

    /// Draws text rotated clockwise by `degrees` around `point`.
    pub(super) fn draw_rotated_text(
        &mut self,
        class: &str,
        point: Point,
        anchor: Anchor,
        degrees: f64,
        text: &str,
    ) {
        let anchor = match anchor {
            Anchor::Start => "",
            Anchor::Middle => r#" text-anchor="middle""#,
            Anchor::End => r#" text-anchor="end""#,
        };
        let (x, y) = (format_number(point.x), format_number(point.y));
        let turn = match format_number(degrees).as_str() {
            "0" => String::new(),
            degrees => format!(r#" transform="rotate({degrees} {x} {y})""#),
        };
        let text = escape(text);
        let written = write!(
            self.body,
            r#"<text class="{class}" x="{x}" y="{y}"{anchor}{turn}>{text}</text>"#
        );
        self.finish_element(written);
    }

    /// Returns the finished SVG document, `width` by `height` pixels, with a title and description for screen readers.
    pub(super) fn finish(self, width: f64, height: f64, title: &str, description: &str) -> String {
        let (width, height) = (format_number(width), format_number(height));
        let (title, description) = (escape(title), escape(description));
        let style = style_sheet();
        let body = self.body;
        format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" class="kv-pic" role="img" aria-label="{title}" viewBox="0 0 {width} {height}" width="{width}" height="{height}">
<title>{title}</title>
<desc>{description}</desc>
<style>{style}</style>
<rect class="kv-card" x="0.5" y="0.5" width="{}" height="{}" rx="8"/>
{body}</svg>
"#,
            size_minus_border(&width),
            size_minus_border(&height),
        )
    }
}

/// Subtracts one pixel from `size`, to leave half a pixel for the border on each side.
fn size_minus_border(size: &str) -> String {
    format_number(size.parse::<f64>().unwrap_or(1.0) - 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_round_to_one_decimal_without_trailing_or_negative_zeros() {
        let written = [0.0, -0.0, -0.04, -0.06, 1.0, 1.25, -12.5, 719.96].map(format_number);
        assert_eq!(written, ["0", "0", "0", "-0.1", "1", "1.3", "-12.5", "720"]);
    }

    #[test]
    fn markup_is_escaped() {
        assert_eq!(
            escape(r#"<a b="c" d='e'>&"#),
            "&lt;a b=&quot;c&quot; d=&#39;e&#39;&gt;&amp;"
        );
    }
}
