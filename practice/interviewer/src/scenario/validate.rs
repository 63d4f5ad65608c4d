//! Finds the mistakes in a user's scenario when it is loaded, so that none shows up in the middle of an interview.

use std::collections::BTreeMap;

use kvorum_design_scenarios::scenario::{self, Scenario, validate_problem};

use crate::facts::{self, FactSheet};
use crate::requirements::scenario_twists;
use crate::{decision, follow_up, model_answer};

/// Offers the user's scenarios, if every file of every edition is valid.
///
/// # Errors
/// Returns a message that starts with the path of the first invalid file.
pub fn set_user_scenarios(files: BTreeMap<String, String>) -> Result<(), String> {
    scenario::set_user_scenarios(files, &|scenario| {
        validate_scenario(scenario)?;
        let editions = validated_editions(scenario).map(drop);
        editions.map_err(|it| format!("{}/attempts.toml: {it}", scenario.id))
    })
}

/// Returns the first mistake, after the path of its file.
fn validate_scenario(scenario: &'static Scenario) -> Result<(), String> {
    validate_problem(scenario)?;
    let at = |place: &str, problem: String| format!("{}/{place}: {problem}", scenario.id);
    model_answer::parse_answers(scenario).map_err(|it| at("answers.toml", it))?;
    follow_up::check_follow_ups(scenario).map_err(|it| at("follow-ups.toml", it))?;
    let topics = crate::data::shared_file("topics.toml");
    FactSheet::read(scenario, topics, scenario.file("facts.toml")).map_err(|it| {
        let problem = it.strip_prefix(&at("facts.toml", String::new()));
        at("facts.toml", problem.unwrap_or(&it).to_owned())
    })?;
    let sheet = facts::sheet(scenario);
    if let Some(fact) = sheet.iter().find(|it| it.say.contains('{')) {
        let problem = format!(
            "the answer for '{}' has a placeholder that is neither a figure nor a requirement's id: {}",
            fact.id, fact.say
        );
        return Err(at("facts.toml", problem));
    }
    for (number, (_, twist)) in (1..).zip(scenario_twists(scenario)) {
        let mut outdated = twist.outdates().iter();
        if let Some(topic) = outdated.find(|id| sheet.iter().all(|it| it.id != **id)) {
            let problem = format!("outdates: the fact sheet has no topic '{topic}'");
            return Err(at(&format!("requirements.toml: twist {number}"), problem));
        }
    }
    Ok(())
}

/// Returns every edition of a valid scenario, starting with the scenario itself.
///
/// # Errors
/// Returns the first mistake in its `attempts.toml`.
pub fn validated_editions(scenario: &'static Scenario) -> Result<Vec<&'static Scenario>, String> {
    let mut editions = vec![scenario];
    decision::parse_decisions(scenario)?;
    for edition in scenario.editions().skip(1) {
        let derived = scenario.with_edition(edition)?;
        // A scale changes only numbers.
        if scenario.attempts().scale(edition.number).is_none()
            && (edition.number == 0 || derived.variant_requirement().is_some())
        {
            validate_scenario(derived)?;
        }
        editions.push(derived);
    }
    Ok(editions)
}
