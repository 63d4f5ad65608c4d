//! Updates a fact after the requirements have changed, as `twist-facts.toml` describes.

use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

use serde::Deserialize;

use super::SheetFact;
use super::figures::format_count;
use crate::design::{Claim, DesignClaim};
use crate::requirements::{RequirementTest, Requirements, scenario_twists};
use crate::scenario::{self, Scenario};

/// What one kind of twist does to the fact sheet.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct TwistEffect {
    outdates: Vec<String>,
    say: BTreeMap<String, String>,
}

static EFFECTS: LazyLock<BTreeMap<String, TwistEffect>> = LazyLock::new(|| {
    let text = include_str!("../../../10-mock-interview/interview/twist-facts.toml");
    toml::from_str(text).unwrap_or_else(|error| panic!("twist-facts.toml: {error}"))
});

/// Returns the effect of each of a scenario's twists, in order.
fn twist_effects(scenario: &Scenario) -> &'static [&'static TwistEffect] {
    const FILES: &[&str] = &scenario::each_file!("requirements.toml");
    static ALL: [OnceLock<Vec<&TwistEffect>>; FILES.len()] =
        [const { OnceLock::new() }; FILES.len()];
    let index = scenario::scenario_index(scenario);
    ALL[index].get_or_init(|| {
        let file: toml::Table = toml::from_str(FILES[index]).unwrap_or_default();
        let twists = file.get("twist").and_then(toml::Value::as_array);
        let effect = |twist: &toml::Value| match &twist["change"] {
            toml::Value::Table(change) => EFFECTS.get(change.keys().next()?),
            change => EFFECTS.get(change.as_str()?),
        };
        let effects: Option<_> = twists.into_iter().flatten().map(effect).collect();
        effects.expect("twist-facts.toml has a table for every kind of twist")
    })
}

/// Returns what the interviewer says about a fact after the scenario's first `twists` twists.
pub(crate) fn answer_after_twists(scenario: &Scenario, fact: &SheetFact, twists: usize) -> String {
    let required = || Requirements::new(scenario, twists);
    if fact.id == "budget" && twists > 0 {
        return describe_budget(&required()).unwrap_or_else(|| fact.say.clone());
    }
    let (mut say, mut news) = (fact.say.clone(), String::new());
    for (index, effect) in twist_effects(scenario).iter().enumerate().take(twists) {
        if let Some(text) = effect.say.get(&fact.id) {
            say = text.replace("{latency}", &describe_latency(&required()));
        } else if effect.outdates.contains(&fact.id)
            && let Some((words, _)) = scenario_twists(scenario).nth(index)
        {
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
    required.checks().iter().find_map(|check| match check.test {
        RequirementTest::Budget(dollars) => Some(format!(
            "The budget for machines and traffic is now ${} per month.",
            format_count(dollars)
        )),
        _ => None,
    })
}

fn describe_latency(required: &Requirements) -> String {
    let limits = required
        .checks()
        .iter()
        .filter_map(|check| match &check.test {
            RequirementTest::Claim(DesignClaim::Store(Claim::Fast(name, limit)), _) => {
                Some(format!("{} ms for {name} requests", limit.as_millis()))
            }
            _ => None,
        });
    format!(
        "The p99 limit is now {}.",
        Vec::from_iter(limits).join(", and ")
    )
}
