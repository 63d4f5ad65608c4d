//! Fills a fact's placeholders from the scenario's `[load]`, so that the two can't disagree.

pub(crate) use kvorum_design_scenarios::{format_count, round_to_two_significant_digits};
use kvorum_quiz::typed;

use crate::scenario::Scenario;

const SECONDS_PER_DAY: f64 = 86_400.0;
/// The placeholders that give away an estimate. Most workloads are mainly reads, so the whole peak is one of them.
const GRADED: [&str; 4] = ["{peak_qps}", "{peak_reads}", "{peak_writes}", "{total}"];

/// Returns an answer without the sentences that give away an estimate.
pub(super) fn withhold_graded_figures(say: &str) -> String {
    let is_graded = |text: &str| GRADED.iter().any(|name| text.contains(name));
    if !is_graded(say) {
        return say.to_owned();
    }
    let kept: String = say
        .split_inclusive(". ")
        .filter(|it| !is_graded(it))
        .collect();
    format!(
        "{} I'll leave the totals for you to estimate.",
        kept.trim_end()
    )
}

/// Returns each placeholder, such as `{peak_qps}`, with its value as the interviewer says it.
pub(super) fn placeholder_values(
    scenario: &Scenario,
) -> Result<Vec<(&'static str, String)>, String> {
    let text = |name: &str| scenario.load.get(name).map_or("", String::as_str);
    let users = typed::parse_count(text("users"))?;
    let requests = typed::parse_count(text("requests"))?;
    let peak = typed::parse_count(text("peak"))?;
    let writes = typed::parse_fraction(text("writes"))?;
    let items = typed::parse_count(text("items"))?;
    let item_bytes = typed::parse_size(text("item"))?.bytes;
    let daily = users * requests;
    let qps = daily / SECONDS_PER_DAY;
    Ok(vec![
        ("{users}", format_count(users)),
        ("{requests}", format_count(requests)),
        ("{daily}", format_count(daily)),
        ("{daily_reads}", format_count(daily * (1.0 - writes))),
        ("{daily_writes}", format_count(daily * writes)),
        ("{qps}", format_count(qps)),
        ("{read_qps}", format_count(qps * (1.0 - writes))),
        ("{write_qps}", format_count(qps * writes)),
        ("{peak}", format_count(peak)),
        ("{peak_qps}", format_count(qps * peak)),
        ("{peak_reads}", format_count(qps * peak * (1.0 - writes))),
        ("{peak_writes}", format_count(qps * peak * writes)),
        ("{reads}", format!("{:.0}%", 100.0 * (1.0 - writes))),
        ("{writes}", format!("{:.0}%", 100.0 * writes)),
        ("{items}", format_count(items)),
        ("{item}", format_size(item_bytes)),
        ("{total}", format_size(items * item_bytes)),
    ])
}

fn format_size(bytes: f64) -> String {
    let mut units = [(1e12, "TB"), (1e9, "GB"), (1e6, "MB"), (1e3, "KB")].into_iter();
    let (scale, unit) = units
        .find(|(scale, _)| bytes >= *scale)
        .unwrap_or((1.0, "bytes"));
    format!("{} {unit}", round_to_two_significant_digits(bytes / scale))
}
