//! Summarizes the results of a simulation as statistics, a text table and an SVG chart.

use kvorum::draw::{IntervalPanel, IntervalRow, intervals_svg};
use serde::{Deserialize, Serialize};

use super::comparison::ScheduleComparison;
use super::{Law, SimulationOptions};
use crate::screen_text::ScreenText;

/// The half-width of a 95% confidence interval, in standard errors.
const ERRORS_95: f64 = 1.96;

/// The results for one schedule under one forgetting model.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScheduleOutcome {
    /// The name of the forgetting model.
    pub law: String,
    /// The name of the schedule.
    pub schedule: String,
    /// The mean recall on the day of the interview, from 0 to 1.
    pub recall: f64,
    /// The half-width of the 95% confidence interval for `recall`.
    pub recall_error: f64,
    /// The mean amount by which the adaptive schedule's recall exceeds this schedule's, paired by learner. It is 0 for
    /// the adaptive schedule.
    pub behind: f64,
    /// The half-width of the 95% confidence interval for `behind`.
    pub behind_error: f64,
}

/// The parameters and results of a simulation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SimulationReport {
    /// The number of learners per forgetting model.
    pub learners: u32,
    /// The number of days until the interview.
    pub days: u32,
    /// The daily study time, in minutes.
    pub minutes: u32,
    /// The random seed of the simulation.
    pub seed: u64,
    /// The results for every schedule, grouped by forgetting model.
    pub outcomes: Vec<ScheduleOutcome>,
}

impl SimulationReport {
    /// Builds a report on the schedules called `names`, from one `measure` of each result.
    pub(super) fn summarize<T>(
        options: &SimulationOptions,
        names: &[&str],
        recalls: &[(Law, Vec<Vec<T>>)],
        measure: fn(&T) -> f64,
    ) -> Self {
        let mut outcomes = Vec::new();
        for (law, learners) in recalls {
            for (index, &name) in names.iter().enumerate() {
                let recall: Vec<f64> = learners.iter().map(|one| measure(&one[index])).collect();
                let behind: Vec<f64> = learners
                    .iter()
                    .map(|one| measure(&one[0]) - measure(&one[index]))
                    .collect();
                let ((recall, recall_error), (behind, behind_error)) =
                    (mean_and_margin(&recall), mean_and_margin(&behind));
                outcomes.push(ScheduleOutcome {
                    law: law.name().to_owned(),
                    schedule: name.to_owned(),
                    recall,
                    recall_error,
                    behind,
                    behind_error,
                });
            }
        }
        Self {
            learners: options.learners,
            days: options.days,
            minutes: options.minutes,
            seed: options.seed,
            outcomes,
        }
    }

    /// Draws the results as an SVG chart, with one panel per forgetting model and the adaptive schedule first.
    #[must_use]
    pub fn svg(&self) -> String {
        let panels: Vec<IntervalPanel> = self
            .outcomes
            .chunk_by(|a, b| a.law == b.law)
            .map(|outcomes| IntervalPanel {
                title: format!("Forgetting model: {}", outcomes[0].law),
                rows: outcomes
                    .iter()
                    .map(|outcome| IntervalRow {
                        label: outcome.schedule.clone(),
                        mean: outcome.recall,
                        error: outcome.recall_error,
                    })
                    .collect(),
            })
            .collect();
        let title = format!(
            "Recall after {} days at {} minutes per day, {} learners per model",
            self.days, self.minutes, self.learners
        );
        intervals_svg(&title, &panels)
    }

    /// Renders the results as a table for a terminal that is `width` columns wide.
    #[must_use]
    pub fn render(&self, width: usize, colour: bool) -> String {
        self.render_tables(&[("", &self.outcomes)], width, colour)
    }

    /// Renders each list of outcomes, with its remark after the name of each forgetting model.
    pub(super) fn render_tables(
        &self,
        tables: &[(&str, &[ScheduleOutcome])],
        width: usize,
        colour: bool,
    ) -> String {
        let mut text = ScreenText::new(width, colour);
        text.push_heading(&format!(
            "Recall after {} days at {} minutes per day; {} simulated learners per model, seed {}",
            self.days, self.minutes, self.learners, self.seed
        ));
        let percent = |share: f64| 100.0 * share;
        let models = tables.iter().flat_map(|(remark, outcomes)| {
            let models = outcomes.chunk_by(|a, b| a.law == b.law);
            models.map(move |outcomes| (remark, outcomes))
        });
        for (remark, outcomes) in models {
            text.push_raw("\n");
            text.push_heading(&format!("Forgetting model: {}{remark}", outcomes[0].law));
            for outcome in outcomes {
                let (recall, error) = (percent(outcome.recall), percent(outcome.recall_error));
                text.push_raw(&format!(
                    "  {:<14} {recall:>5.1}% +- {error:.1}",
                    outcome.schedule
                ));
                let (behind, error) = (percent(outcome.behind), percent(outcome.behind_error));
                if error > 0.0 {
                    text.push_raw(&format!("   adaptive ahead by {behind:+.1} +- {error:.1}"));
                }
                text.push_raw("\n");
            }
        }
        text.push_paragraphs(
            "\nEach value is the mean probability of recalling an answer on interview day, excluding guesses, with \
             a 95% confidence interval. Differences are paired by learner and given in percentage points.",
        );
        text.into_text()
    }

    /// Returns the book's figures, in which each question counts by the importance of its concept.
    #[must_use]
    pub fn published() -> Self {
        ScheduleComparison::published().report
    }
}

/// Returns the mean of `values` and the half-width of its 95% confidence interval.
fn mean_and_margin(values: &[f64]) -> (f64, f64) {
    let count = values.len() as f64;
    let mean = values.iter().sum::<f64>() / count;
    let squares: f64 = values.iter().map(|value| (value - mean).powi(2)).sum();
    let error = ERRORS_95 * (squares / (count - 1.0).max(1.0) / count).sqrt();
    (mean, error)
}
