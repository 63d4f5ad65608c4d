//! Updates a fact after the requirements have changed, as `twist-facts.toml` describes.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::SystemGuarantee;
use serde::Deserialize;

use super::SheetFact;
use super::figures::format_count;
use crate::design::covered_operations;
use crate::requirements::{RequirementTest, Requirements, scenario_twists};
use crate::scenario::Scenario;

/// What one kind of twist does to the fact sheet.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct TwistEffect {
    outdates: Vec<String>,
    say: BTreeMap<String, String>,
}

static EFFECTS: LazyLock<BTreeMap<String, TwistEffect>> =
    LazyLock::new(|| crate::data::parse_shared_file("twist-facts.toml"));

/// Returns what the interviewer says about a fact after the scenario's first `twists` twists.
pub(crate) fn answer_after_twists(scenario: &Scenario, fact: &SheetFact, twists: usize) -> String {
    let required = || Requirements::new(scenario, twists);
    if fact.id == "budget" && twists > 0 {
        return describe_budget(&required()).unwrap_or_else(|| fact.say.clone());
    }
    let (mut say, mut news) = (fact.say.clone(), String::new());
    for (words, twist) in scenario_twists(scenario).take(twists) {
        let effect = &EFFECTS[twist.kind()];
        if let Some(text) = effect.say.get(&fact.id) {
            say = text.replace("{latency}", &describe_latency(scenario, &required()));
        } else if effect.outdates.contains(&fact.id) || twist.outdates().contains(&fact.id) {
            // A later twist may have changed the budget again.
            let sentences = words.split_inclusive(". ");
            news.extend(sentences.filter(|it| !it.contains(['$', '?'])));
        }
    }
    match news.is_empty() {
        true => say,
        false => format!("{news}Before that, my answer was: \"{say}\""),
    }
}

fn describe_budget(required: &Requirements) -> Option<String> {
    required
        .checks()
        .iter()
        .find_map(|check| match *check.test() {
            RequirementTest::Budget(dollars) => Some(format!(
                "The budget for machines and traffic is now ${} per month.",
                format_count(dollars)
            )),
            _ => None,
        })
}

fn describe_latency(scenario: &Scenario, required: &Requirements) -> String {
    let limits = required
        .checks()
        .iter()
        .filter_map(|it| it.claim())
        .filter_map(|claim| match claim.guarantee {
            SystemGuarantee::Latency(limit) => {
                Some((claim, Duration::from_secs_f64(limit).as_millis()))
            }
            _ => None,
        })
        .flat_map(|(claim, limit_ms)| {
            let operations = covered_operations(scenario, claim).into_iter();
            operations.map(move |it| format!("{limit_ms} ms for {} requests", it.name))
        });
    format!(
        "The p99 limit is now {}.",
        Vec::from_iter(limits).join(", and ")
    )
}
