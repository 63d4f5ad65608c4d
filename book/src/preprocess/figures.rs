//! Renders statistics about the quiz: the contents of the question bank, and the effect of adaptive scheduling.

use kvorum_labs::html::escape;
use kvorum_labs::steps::figure;
use kvorum_quiz::ScheduleComparison;
use kvorum_quiz::lint::bank_statistics;
use kvorum_quiz::simulate::ScheduleOutcome;

use super::quiz::embedded_bank;

/// The command that produces the simulation results shown in the book.
const SIMULATE: &str = "kvorum quiz simulate";

/// Renders the question bank's statistics as a table, omitting per-lesson rows.
pub(crate) fn render_bank_statistics() -> Result<String, String> {
    let bank = embedded_bank()?;
    let mut html = String::from(
        "<div class=\"table-wrapper\"><table>\n\
         <thead><tr><th>Metric</th><th>Value</th><th>Limit</th></tr></thead>\n<tbody>\n",
    );
    let whole = bank_statistics(bank);
    for figure in whole
        .iter()
        .filter(|figure| !figure.name.starts_with("lesson "))
    {
        html.push_str(&format!(
            "<tr><td>{}</td><td>{}</td><td>{}</td></tr>\n",
            escape(&figure.name),
            escape(&figure.value),
            escape(&figure.limit)
        ));
    }
    html.push_str("</tbody></table></div>");
    Ok(html)
}

/// Renders the results of the quiz simulation as a chart and a table.
pub(crate) fn render_quiz_simulation() -> String {
    let ScheduleComparison { report, unweighted } = ScheduleComparison::published();
    let caption = format!(
        "The mean probability of recalling an answer on the day of the interview, weighted toward core concepts and \
         excluding guesses, with 95% confidence intervals. Source: {SIMULATE}"
    );
    let mut html = figure(&report.svg(), &caption);
    html.push('\n');
    html.push_str(
        "<details><summary>Show as a table</summary>\n<div class=\"table-wrapper\"><table>\n<thead><tr>\
         <th>Forgetting model</th><th>Schedule</th><th>Recall</th><th>Lead of the adaptive schedule</th>\
         <th>Unweighted recall</th><th>Unweighted lead</th></tr></thead>\n<tbody>\n",
    );
    let cells = |outcome: &ScheduleOutcome| {
        let ahead = match outcome.behind_error > 0.0 {
            true => format!(
                "{:+.1} ± {:.1}",
                100.0 * outcome.behind,
                100.0 * outcome.behind_error
            ),
            false => String::new(),
        };
        let (recall, error) = (100.0 * outcome.recall, 100.0 * outcome.recall_error);
        format!("<td>{recall:.1}% ± {error:.1}</td><td>{ahead}</td>")
    };
    for (outcome, unweighted) in report.outcomes.iter().zip(&unweighted) {
        html.push_str(&format!(
            "<tr><td>{}</td><td>{}</td>{}{}</tr>\n",
            escape(&outcome.law),
            escape(&outcome.schedule),
            cells(outcome),
            cells(unweighted),
        ));
    }
    html.push_str("</tbody></table></div>\n</details>");
    html
}
