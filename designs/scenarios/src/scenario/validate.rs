//! Finds the mistakes in a user's scenario when it is loaded, so that none shows up in the middle of an interview.

use kvorum_design::OPERATIONS_MAX;

use super::{OperationKind, Scenario};
use crate::design::{Design, SETTING_NAMES, load, parse_required_claim, template};
use crate::requirements::{reference_design, scenario_twists};
use crate::trial;

/// The longest name of a scenario or an operation.
const NAME_CHARACTERS_MAX: usize = 24;

/// Checks the problem, its designs, its faults and its requirements.
///
/// # Errors
/// Returns the first mistake, after the path of its file.
pub fn validate_problem(scenario: &'static Scenario) -> Result<(), String> {
    let id = &scenario.id;
    let at = |place: &str, problem: String| format!("{id}/{place}: {problem}");
    check_identifier(id).map_err(|it| format!("{id}: {it}; rename the folder"))?;
    for name in ["requirements.toml", "facts.toml", "answers.toml"] {
        if scenario.file(name).trim().is_empty() {
            return Err(at(name, "this file is missing or empty".to_owned()));
        }
    }
    check_outline(scenario).map_err(|it| at("scenario.toml", it))?;
    let read = |place: &str, text: &str| {
        Design::read_for(scenario, text).map_err(|it| at(place, it[0].message.clone()))
    };
    read("scenario.toml: [given]", &template(scenario))?;
    for sample in &scenario.designs {
        read(&format!("designs/{}.toml", sample.id), sample.text)?;
    }
    scenario
        .requirements
        .check_complete()
        .map_err(|it| at("requirements.toml", it))?;
    let reference = read(
        "requirements.toml: reference",
        &reference_design(scenario, 0),
    )?;
    for fault in &scenario.faults {
        let place = match fault.is_fault_free() {
            true => "scenario.toml: [data]".to_owned(),
            false => format!("{}.kv", fault.id),
        };
        if let Some(error) = trial::rehearse_fault(&reference, fault) {
            return Err(at(
                &place,
                format!("the simulator can't run this: {}", error.message),
            ));
        }
    }
    for number in 1..=scenario_twists(scenario).count() {
        let place = format!("requirements.toml: twist {number}");
        read(&place, &reference_design(scenario, number))?;
    }
    Ok(())
}

/// Checks the name of a scenario or an operation.
///
/// # Errors
/// Returns the rule that names follow.
pub fn check_identifier(name: &str) -> Result<(), String> {
    let is_allowed = |it: char| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '-';
    match name.len() <= NAME_CHARACTERS_MAX
        && name.starts_with(char::is_alphabetic)
        && name.chars().all(is_allowed)
    {
        true => Ok(()),
        false => Err(format!(
            "{name:?} must start with a letter, and have at most {NAME_CHARACTERS_MAX} lowercase letters, digits and hyphens"
        )),
    }
}

/// Checks the entries of `scenario.toml` that its types don't constrain.
fn check_outline(scenario: &Scenario) -> Result<(), String> {
    if scenario.title.trim().is_empty() || scenario.prompt.trim().is_empty() {
        return Err("title and prompt must not be empty".to_owned());
    }
    if scenario.operation_of_kind(OperationKind::Read).is_none()
        || scenario.first_write_operation().is_none()
        || scenario.operations.len() > OPERATIONS_MAX
    {
        return Err(format!(
            "operations: list one that reads and one that stores data, and at most {OPERATIONS_MAX} in all"
        ));
    }
    for (index, operation) in scenario.operations.iter().enumerate() {
        check_identifier(&operation.name).map_err(|it| format!("operations: {it}"))?;
        if scenario.operation_index(&operation.name) != Some(index) {
            return Err(format!("operations: '{}' is listed twice", operation.name));
        }
    }
    load::check_workload(scenario).map_err(|it| format!("[load] {it}"))?;
    let data = &scenario.data;
    let values = [&data.first, &data.words[0], &data.words[1]];
    let is_word =
        |text: &&String| !text.is_empty() && text.chars().all(|it| it.is_ascii_alphanumeric());
    // With equal values, a lost write would look like one that was kept.
    if !values.iter().all(is_word) || values[1..].contains(&values[0]) || values[1] == values[2] {
        return Err(
            "[data] first and words must be three different words of letters and digits".to_owned(),
        );
    }
    if !data.key.ends_with('0') || data.nodes_a_zone == 0 {
        return Err("[data] key must end in 0, and nodes_a_zone must be at least 1".to_owned());
    }
    let what_ifs = || scenario.twists.iter();
    for claim in scenario
        .must
        .iter()
        .chain(what_ifs().flat_map(|it| &it.claim))
    {
        parse_required_claim(scenario, claim)?;
    }
    if let Some(id) = what_ifs()
        .flat_map(|it| &it.fault)
        .find(|id| scenario.fault(id).is_none())
    {
        return Err(format!("twists: add '{id}' to faults"));
    }
    let mut named = scenario.settings.iter().chain(scenario.given.keys());
    match named.find(|it| !SETTING_NAMES.contains(&it.as_str())) {
        Some(name) => Err(format!(
            "there is no setting '{name}'; use one of: {}",
            SETTING_NAMES.join(", ")
        )),
        None => Ok(()),
    }
}
