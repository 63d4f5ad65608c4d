//! Generates the design file that a candidate fills in.

use kvorum_design::{BehaviorKind, OptionRange};

use super::{SETTING_NAMES, claim_choices, compatible_conflict_policies, service_examples};
use crate::scenario::Scenario;

/// The width of a terminal, in columns.
const COLUMNS_MAX: usize = 80;
/// How many of the first [`SETTING_NAMES`] every template shows.
const USUAL_SETTING_COUNT: usize = 9;

/// Returns the design template for a scenario. It is valid and lists the claims that the prompt requires, but it
/// describes a single copy of the data, so the candidate has to do the designing.
#[must_use]
pub fn template(scenario: &Scenario) -> String {
    let given = |name: &str| scenario.given.get(name).map(String::as_str);
    let (title, id, claims) = (&scenario.title, scenario.name(), &scenario.must);
    let is_idempotent = given("retries") == Some("token");
    let mut text = format!(
        r#"# {title}.
scenario = "{id}"

# The guarantees that your design makes. More are listed at the end of the file.
claims = {claims:#?}
arrows = ["users -> store"]

[boxes]
# An idempotent client sends an idempotency key with each write.
users = {{ kind = "client", idempotent = {is_idempotent} }}

# This is a single copy of the data. Turn it into your design.
# Remove the # in front of a setting to change it.
[boxes.store]
"#
    );
    let specs = BehaviorKind::Store.tables().concat();
    let (usual, optional) = SETTING_NAMES.split_at(USUAL_SETTING_COUNT);
    let chosen = optional
        .iter()
        .filter(|name| scenario.settings.iter().any(|it| it == **name));
    for &name in usual.iter().chain(chosen).chain(&["read", "write"]) {
        let key = if name == "tokens" { "vnodes" } else { name };
        let Some(spec) = specs.iter().find(|it| it.name == key) else {
            continue;
        };
        let (mark, value) = match (given(name), name) {
            (Some(value), _) => ("", value),
            (_, "nodes" | "zones") => ("", given("zones").unwrap_or("1")),
            (_, "replication") => ("", "1"),
            (_, "architecture") => ("", spec.default),
            _ => ("# ", spec.default),
        };
        let list = |words: &[&str]| format!("{} Use one of: {}.", spec.help, words.join(", "));
        let help = match spec.range {
            _ if name == "conflict" => list(compatible_conflict_policies(scenario)),
            OptionRange::Choice(words) if spec.default != "off" => list(words),
            _ => spec.help.to_owned(),
        };
        text += &with_help(&format!("{mark}{key} = {}", toml_value(value)), &help);
    }
    text += "\n# An operation can have its own consistency level.\n";
    for it in &scenario.operations {
        text += &with_help(&format!("# levels.{} = \"quorum\"", it.name), &it.about);
    }
    text += "\n# Available claims and their meanings. Where you see a|b, pick one word.\n";
    for (sentence, about) in claim_choices(scenario) {
        text += &with_help(&format!("#   {sentence}"), about);
    }
    text += "\n# With Raft, each of these settings adds a service, which allows another claim.\n";
    for (service, claim) in service_examples() {
        text += &format!("#   {service} = true: {}\n", claim.text);
    }
    text
}

/// Returns a line, followed by its help as an indented comment.
fn with_help(line: &str, help: &str) -> String {
    let indent = "#       ";
    let help = textwrap::fill(help, COLUMNS_MAX - indent.len());
    format!("{line}\n{}\n", textwrap::indent(&help, indent))
}

/// Converts a value from script syntax to TOML. For example, `on` becomes `true`.
#[must_use]
pub fn toml_value(value: &str) -> String {
    match value {
        "on" => "true".to_owned(),
        "off" => "false".to_owned(),
        value if value.parse::<u32>().is_ok() => value.to_owned(),
        value => format!("\"{value}\""),
    }
}
