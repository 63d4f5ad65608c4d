//! Draws a load run as a column of small charts that share a time axis and fit a phone screen.

use kvorum::draw::escape;
use kvorum_estimator::format_quantity;

use crate::result::{LoadMetrics, LoadResult, MachineTier, format_latency};

const LEFT: f64 = 56.0;
const WIDTH: f64 = 276.0;
const HEADER_HEIGHT: f64 = 16.0;
const TITLE_HEIGHT: f64 = 34.0;
const PLOT_HEIGHT: f64 = 54.0;
/// The approximate width of one character, in pixels.
const CHARACTER_WIDTH: f64 = 6.4;
/// The color and dash pattern of each line in a chart. The colors work on light and dark backgrounds.
const STROKES: [(&str, &str); 3] = [("#2f81d6", "none"), ("#d9730d", "5 3"), ("#c4509a", "2 2")];

struct TimeChart {
    title: &'static str,
    lines: Vec<(&'static str, Vec<Option<f64>>)>,
    /// The lowest value for the top of the axis, or `None` for a logarithmic axis.
    top_min: Option<f64>,
    format: fn(f64) -> String,
}

/// Rounds up to one of `mantissas` times a power of ten.
fn round_up_to_mantissa(value: f64, mantissas: &[f64]) -> f64 {
    let power = libm::pow(10.0, libm::log10(value).floor());
    power
        * mantissas
            .iter()
            .find(|mantissa| **mantissa * power >= value * 0.99)
            .unwrap_or(&10.0)
}

impl TimeChart {
    fn render_svg(&self, top: f64) -> String {
        let values = || {
            self.lines
                .iter()
                .flat_map(|(_, values)| values)
                .flatten()
                .copied()
        };
        let highest = values().fold(self.top_min.unwrap_or(10.0), f64::max);
        let ticks = match self.top_min {
            Some(_) => [0.0, 0.5, 1.0]
                .map(|part| part * round_up_to_mantissa(highest, &[1.0, 2.0, 4.0, 6.0, 8.0])),
            None => {
                let high = round_up_to_mantissa(highest, &[1.0]);
                let mut ratios = [10.0, 100.0].into_iter();
                let ratio = ratios
                    .find(|ratio| values().all(|value| value * 2.0 >= high / ratio / ratio))
                    .unwrap_or(1e3);
                [high / ratio / ratio, high / ratio, high]
            }
        };
        let scale = |value: f64| {
            if self.top_min.is_some() {
                value
            } else {
                libm::log(value)
            }
        };
        let y = |value: f64| {
            let height = (scale(value) - scale(ticks[0])) / (scale(ticks[2]) - scale(ticks[0]));
            top + TITLE_HEIGHT + PLOT_HEIGHT * (1.0 - height.max(0.0))
        };
        let baseline = top + 18.0;
        let mut svg = format!(
            r#"<text x="2" y="{baseline}" font-weight="600">{}</text>"#,
            self.title
        );
        for tick in ticks {
            let (y, label) = (y(tick).round(), (self.format)(tick));
            svg += &format!(
                r#"<path d="M{LEFT} {y}h{WIDTH}" stroke="gray" opacity=".3"/><text x="{}" y="{}" text-anchor="end">{label}</text>"#,
                LEFT - 4.0,
                y + 4.0
            );
        }
        let mut legend = LEFT + WIDTH + 14.0;
        for ((name, values), (color, dashes)) in self.lines.iter().zip(STROKES).rev() {
            legend -= 28.0 + CHARACTER_WIDTH * name.len() as f64;
            let heights: Vec<Option<f64>> = values
                .iter()
                .map(|value| value.map(|value| y(value).round()))
                .collect();
            svg += &format!(
                r#"<text x="{:.0}" y="{baseline}">{name}</text><path fill="none" stroke="{color}" stroke-width="2" stroke-dasharray="{dashes}" d="M{legend:.0} {}h14{}"/>"#,
                legend + 17.0,
                baseline - 4.0,
                line_path(&heights)
            );
        }
        svg
    }
}

/// Returns the path through some heights, with gaps for missing ones and without the points inside a flat stretch.
fn line_path(heights: &[Option<f64>]) -> String {
    let mut path = String::new();
    for (index, height) in heights.iter().enumerate() {
        let previous = index.checked_sub(1).and_then(|index| heights[index]);
        if let Some(y) = height
            && (previous != *height || heights.get(index + 1) != Some(height))
        {
            let x = LEFT + WIDTH * (index as f64 + 0.5) / heights.len() as f64;
            path += &format!("{}{x:.0} {y}", if previous.is_some() { ' ' } else { 'M' });
        }
    }
    path
}

impl LoadResult {
    fn charts(&self) -> Vec<TimeChart> {
        let series =
            |value: fn(&LoadMetrics) -> Option<f64>| self.timeline.iter().map(value).collect();
        let busiest = |tier| {
            let boxes = || self.boxes.iter().filter(|load| load.tier == tier);
            (0..self.timeline.len())
                .map(|time| boxes().map(|load| load.utilization[time]).reduce(f64::max))
                .collect()
        };
        let holders = self.boxes.iter().filter(|load| {
            self.backlogs
                .iter()
                .any(|it| it.id == load.id && it.peak > 0.0)
        });
        let backlog = (0..self.timeline.len())
            .map(|time| holders.clone().map(|it| it.queue[time]).reduce(f64::max));
        let percent = |value| format!("{:.0}%", value * 100.0);
        let mut charts = vec![
            TimeChart {
                title: "Requests",
                lines: vec![
                    ("served", series(|it| Some(it.throughput))),
                    ("new", series(|it| Some(it.offered))),
                ],
                top_min: Some(2.0),
                format: |value| format_quantity(value, "/s"),
            },
            TimeChart {
                title: "Extra load",
                lines: vec![(
                    "retries",
                    series(|it| (it.retries > 0.0).then_some(it.retries)),
                )],
                top_min: Some(2.0),
                format: |value| format_quantity(value, "/s"),
            },
            TimeChart {
                title: "Latency (log scale)",
                lines: vec![
                    ("p50", series(|it| it.p50_ms)),
                    ("p99", series(|it| it.p99_ms)),
                ],
                top_min: None,
                format: |value| {
                    if value < 0.09 {
                        String::new()
                    } else {
                        format_latency(value).replace(".0 ", " ")
                    }
                },
            },
            TimeChart {
                title: "Busiest node",
                lines: vec![
                    ("store", busiest(MachineTier::Store)),
                    ("cache", busiest(MachineTier::Cache)),
                    ("coordinator", busiest(MachineTier::Coordinator)),
                ],
                top_min: Some(1.0),
                format: percent,
            },
            TimeChart {
                title: "Busiest server",
                lines: vec![
                    ("service", busiest(MachineTier::Service)),
                    ("worker", busiest(MachineTier::Worker)),
                    ("limiter", busiest(MachineTier::Limiter)),
                ],
                top_min: Some(1.0),
                format: percent,
            },
            TimeChart {
                title: "Backlog",
                lines: vec![("messages", backlog.collect())],
                top_min: Some(2.0),
                format: |value| format_quantity(value, ""),
            },
            TimeChart {
                title: "Cache",
                lines: vec![("hit ratio", series(|it| it.hit_ratio))],
                top_min: Some(1.0),
                format: percent,
            },
        ];
        charts.retain_mut(|chart| {
            chart
                .lines
                .retain(|(_, values)| values.iter().any(Option::is_some));
            !chart.lines.is_empty()
        });
        charts
    }

    /// Draws the throughput, latency, utilization and hit ratio over time, as an SVG for a file or an HTML page.
    #[must_use]
    pub fn to_svg(&self) -> String {
        let (charts, duration) = (self.charts(), self.overall.end_seconds);
        let top = |index: usize| HEADER_HEIGHT + index as f64 * (TITLE_HEIGHT + PLOT_HEIGHT + 4.0);
        let (bottom, x) = (top(charts.len()) - 4.0, |time: f64| {
            (LEFT + WIDTH * time / duration).round()
        });
        let mut svg = format!(
            r#"<svg xmlns="http://www.w3.org/2000/svg" class="load-chart" role="img" aria-label="Charts of a load run. {}" viewBox="0 0 348 {}" font-family="sans-serif" font-size="12" fill="currentColor" stroke-linejoin="round" style="background:var(--bg,#fff)">"#,
            escape(&self.bottleneck.sentence),
            bottom + 20.0
        );
        let mut labels: Vec<(f64, f64)> = Vec::new();
        for event in &self.events {
            let (start, end) = (x(event.start_seconds), x(event.end_seconds));
            svg += &format!(
                r#"<path d="M{start} 0H{end}V{bottom}H{start}" fill="gray" opacity=".13"/>"#
            );
            let width = CHARACTER_WIDTH * event.text.len() as f64;
            let left = (start + 3.0).min(LEFT + WIDTH - width);
            if labels
                .iter()
                .all(|(from, to)| left > *to || left + width < *from)
            {
                svg += &format!(
                    r#"<text x="{left:.0}" y="13" font-style="italic">{}</text>"#,
                    escape(&event.text)
                );
                labels.push((left, left + width));
            }
        }
        svg.extend(
            charts
                .iter()
                .enumerate()
                .map(|(index, chart)| chart.render_svg(top(index))),
        );
        let interval = round_up_to_mantissa(duration / 6.0, &[1.0, 2.0, 5.0]);
        for time in (0..=6)
            .map(|tick| f64::from(tick) * interval)
            .filter(|time| *time <= duration + 1e-6)
        {
            svg += &format!(
                r#"<text x="{}" y="{}" text-anchor="middle">{time} s</text>"#,
                x(time),
                bottom + 16.0
            );
        }
        svg + "</svg>"
    }
}
