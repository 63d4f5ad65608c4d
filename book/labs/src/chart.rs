//! Renders a line chart as an SVG that fits a phone screen, together with a table of its values.

use crate::html::escape;

const LEFT: f64 = 42.0;
const RIGHT: f64 = 282.0;
const TOP: f64 = 28.0;
const BOTTOM: f64 = 172.0;
const GRID_LINES: u8 = 4;

/// The data and labels of a line chart.
pub(crate) struct Chart {
    /// The label of the y axis, including its unit.
    pub(crate) upward: &'static str,
    pub(crate) across: &'static str,
    pub(crate) steps: Vec<String>,
    /// The data series. Each has a name and one value for each step on the x axis.
    pub(crate) lines: Vec<(String, Vec<f64>)>,
    /// A note below the chart that describes how the data was measured.
    pub(crate) method: String,
}

impl Chart {
    pub(crate) fn to_html(&self) -> String {
        let names = self.lines.iter().enumerate();
        let names: String = names
            .map(|(at, (name, _))| format!("<span class=\"line-{at}\">{name}</span>"))
            .collect();
        format!(
            "<svg class=\"chart\" viewBox=\"0 0 300 212\" aria-label=\"Chart of {} against {}. A table of the values \
             follows.\" role=\"img\">{}</svg>\
             <p class=\"chart-names\">{names}</p><p class=\"note\">{}</p>\
             <details><summary>Show as a table</summary>{}</details>",
            self.upward,
            self.across,
            self.render_svg(),
            escape(&self.method),
            self.render_table()
        )
    }

    /// Returns the spacing of the horizontal grid lines, as a round number.
    fn grid_step(&self) -> f64 {
        let most = self
            .lines
            .iter()
            .flat_map(|(_, line)| line)
            .fold(0.0, |most, it| it.max(most));
        let mut round = [1.0, 2.0, 5.0, 10.0, 15.0, 20.0, 25.0, 50.0, 100.0].into_iter();
        round
            .find(|step| step * f64::from(GRID_LINES) >= most)
            .unwrap_or(most.ceil())
    }

    fn render_svg(&self) -> String {
        let step = self.grid_step();
        let x = |at: usize| LEFT + (RIGHT - LEFT) * at as f64 / (self.steps.len() - 1) as f64;
        let y = |it: f64| BOTTOM - (BOTTOM - TOP) * it / step / f64::from(GRID_LINES);
        let text = |x: f64, y: f64, anchor: &str, text: &str| {
            format!("<text x=\"{x:.0}\" y=\"{y:.0}\" text-anchor=\"{anchor}\">{text}</text>")
        };
        let mut svg =
            text(2.0, 13.0, "start", self.upward) + &text(160.0, 207.0, "middle", self.across);
        for value in (0..=GRID_LINES).map(|line| f64::from(line) * step) {
            svg += &format!(
                "<path class=\"grid\" d=\"M{LEFT},{:.0}H{RIGHT}\"/>",
                y(value)
            );
            svg += &text(LEFT - 9.0, y(value) + 4.0, "end", &value.to_string());
        }
        for (at, name) in self.steps.iter().enumerate() {
            svg += &text(x(at), BOTTOM + 17.0, "middle", name);
        }
        for (number, (_, line)) in self.lines.iter().enumerate() {
            let points = line
                .iter()
                .enumerate()
                .map(|(at, it)| format!("{:.1},{:.1} ", x(at), y(*it)));
            svg += &format!(
                "<polyline class=\"line-{number}\" points=\"{}\"/>",
                points.collect::<String>()
            );
        }
        svg
    }

    fn render_table(&self) -> String {
        let heads: String = self
            .lines
            .iter()
            .map(|(name, _)| format!("<th>{name}</th>"))
            .collect();
        let rows = self.steps.iter().enumerate().map(|(at, step)| {
            let cells = self
                .lines
                .iter()
                .map(|(_, line)| format!("<td>{:.1}</td>", line[at]));
            format!("<tr><td>{step}</td>{}</tr>", cells.collect::<String>())
        });
        format!(
            "<table><thead><tr><th>{}</th>{heads}</tr></thead><tbody>{}</tbody></table>",
            self.across,
            rows.collect::<String>()
        )
    }
}
