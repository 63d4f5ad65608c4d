//! Plots percentages with error bars. Each panel is a scenario, and each row is one approach measured in that scenario.

use super::svg::{Anchor, Svg, point_at};

/// One panel of an error-bar chart: a title and its rows.
#[derive(Clone, Debug, PartialEq)]
pub struct IntervalPanel {
    /// The heading shown above the panel.
    pub title: String,
    /// The rows of the panel, from top to bottom.
    pub rows: Vec<IntervalRow>,
}

/// One row of an error-bar chart: a measured fraction and its margin of error.
#[derive(Clone, Debug, PartialEq)]
pub struct IntervalRow {
    /// The label shown to the left of the row.
    pub label: String,
    /// The mean, as a fraction from 0 to 1.
    pub mean: f64,
    /// The margin of error, which is half the width of the error bar.
    pub error: f64,
}

/// The maximum number of panels in one chart.
pub const PANELS_MAX: usize = 8;
/// The maximum number of rows in one panel.
pub const ROWS_MAX: usize = 12;

const WIDTH: f64 = 640.0;
const LEFT: f64 = 132.0;
const RIGHT: f64 = 66.0;
const HEAD: f64 = 44.0;
const PANEL_HEAD: f64 = 30.0;
const ROW: f64 = 20.0;
const FOOT: f64 = 34.0;

/// Renders the panels as a standalone SVG, highlighting the first row of each. Panels and rows beyond the limits are
/// omitted.
///
/// ```
/// use kvorum::draw::{IntervalPanel, IntervalRow, intervals_svg};
///
/// let row = |label: &str, mean| IntervalRow { label: label.to_owned(), mean, error: 0.02 };
/// let panel = IntervalPanel {
///     title: "Day 30".to_owned(),
///     rows: vec![row("with", 0.9), row("without", 0.4)],
/// };
/// assert!(intervals_svg("Recall", &[panel]).contains("90.0%"));
/// ```
#[must_use]
pub fn intervals_svg(title: &str, panels: &[IntervalPanel]) -> String {
    let mut svg = Svg::new();
    svg.draw_text("kv-head", point_at(16.0, 27.0), Anchor::Start, title);
    let mut y = HEAD;
    let mut descriptions = Vec::new();
    let x = |share: f64| LEFT + share.clamp(0.0, 1.0) * (WIDTH - LEFT - RIGHT);
    for panel in panels.iter().take(PANELS_MAX) {
        let rows = &panel.rows[..panel.rows.len().min(ROWS_MAX)];
        svg.draw_text(
            "kv-bold",
            point_at(16.0, y + 18.0),
            Anchor::Start,
            &panel.title,
        );
        y += PANEL_HEAD;
        let bottom = y + ROW * rows.len() as f64;
        for quarter in 0..=4 {
            let at_x = x(f64::from(quarter) / 4.0);
            svg.draw_line("kv-hair", point_at(at_x, y), point_at(at_x, bottom));
        }
        for (index, row) in rows.iter().enumerate() {
            let middle = y + ROW * (index as f64 + 0.5);
            let (line, dot, text) = match index {
                0 => ("kv-msg", "kv-msg-tip", "kv-bold"),
                _ => ("kv-life", "kv-upkeep-tip", "kv-soft"),
            };
            let (low, high) = (x(row.mean - row.error), x(row.mean + row.error));
            let figure = format!("{:.1}%", 100.0 * row.mean);
            let whole = format!(
                "{}: {figure}, plus or minus {:.1}",
                row.label,
                100.0 * row.error
            );
            svg.draw_line(line, point_at(low, middle), point_at(high, middle));
            for end in [low, high] {
                svg.draw_line(
                    line,
                    point_at(end, middle - 4.0),
                    point_at(end, middle + 4.0),
                );
            }
            svg.draw_circle(dot, point_at(x(row.mean), middle), 4.0, &whole);
            svg.draw_text(
                text,
                point_at(LEFT - 10.0, middle + 4.0),
                Anchor::End,
                &row.label,
            );
            svg.draw_text(
                text,
                point_at(WIDTH - RIGHT + 10.0, middle + 4.0),
                Anchor::Start,
                &figure,
            );
            descriptions.push(format!("{}: {whole}.", panel.title));
        }
        y = bottom;
    }
    for (share, mark) in [(0.0, "0%"), (0.5, "50%"), (1.0, "100%")] {
        svg.draw_text(
            "kv-soft kv-small",
            point_at(x(share), y + 18.0),
            Anchor::Middle,
            mark,
        );
    }
    svg.finish(WIDTH, y + FOOT, title, &descriptions.join(" "))
}

#[cfg(test)]
mod tests {
    use super::{IntervalPanel, IntervalRow, PANELS_MAX, ROWS_MAX, intervals_svg};

    fn panel(rows: usize) -> IntervalPanel {
        let row = |index: usize| IntervalRow {
            label: format!("way {index} <b>"),
            mean: 0.25 * index as f64,
            error: 0.1,
        };
        IntervalPanel {
            title: "a & b".to_owned(),
            rows: (0..rows).map(row).collect(),
        }
    }

    #[test]
    fn every_row_is_drawn_and_described_in_escaped_text() {
        let svg = intervals_svg("Recall", &[panel(3)]);
        for part in [
            "way 2 &lt;b&gt;",
            "50.0%",
            "a &amp; b",
            "plus or minus 10.0",
        ] {
            assert!(svg.contains(part), "{part}: {svg}");
        }
        assert_eq!(svg.matches("<circle").count(), 3);
        assert!(!svg.contains("<b>"));
    }

    #[test]
    fn the_chart_limits_panels_and_rows_and_handles_empty_input() {
        let panels = vec![panel(100); 100];
        let svg = intervals_svg("", &panels);
        assert_eq!(svg.matches("<circle").count(), PANELS_MAX * ROWS_MAX);
        assert!(!svg.contains("NaN"));
        let empty = intervals_svg("", &[]);
        assert!(empty.ends_with("</svg>\n"));
    }
}
