//! Generates the design file that a candidate fills in.

use core::fmt::Write;

use super::setting::toml_value;
use super::{
    DesignArchitecture, DesignSetting, SETTINGS, claim_choices, compatible_conflict_policies,
};
use crate::scenario::Scenario;

/// The column at which end-of-line comments start.
const COMMENT_COLUMN: usize = 28;

const LEVELS_HELP: &str = "
# Consistency levels. Remove the # from a line to set one.
#   leaderless: how many replicas must respond (a number, quorum or all)
#   raft and primary reads: leader (the default), replica, or lease (raft only)
#   primary writes: copies before the acknowledgment (1 by default, 2 or all)
[levels]
";

/// Returns the design template for a scenario. It is valid and lists the claims that the prompt requires, but it
/// describes a single copy of the data, so the candidate has to do the designing.
#[must_use]
pub fn template(scenario: &Scenario) -> String {
    let mut text = format!(
        "# {}.\n# The simulator tests each claim against the interviewer's failures.\nscenario = \"{}\"\n\n",
        scenario.title, scenario.id
    );
    text.push_str(
        "# The guarantees that your design makes. More are listed at the end of the file.\nclaims = [\n",
    );
    for claim in &scenario.must {
        let _ = writeln!(text, "  \"{claim}\",");
    }
    text.push_str("]\n\n# This is a single copy of the data. Turn it into your design.\n");
    let shown = || {
        SETTINGS
            .iter()
            .filter(|it| it.applies_to_scenario(scenario))
    };
    let everywhere = |it: &&DesignSetting| {
        let mut all = DesignArchitecture::ALL.into_iter();
        all.all(|architecture| it.applies_to(architecture))
    };
    for setting in shown().filter(everywhere) {
        push_setting_line(&mut text, scenario, setting, setting.name != "ttl");
    }
    for (architecture, heading) in [
        (DesignArchitecture::Leaderless, "leaderless"),
        (DesignArchitecture::Primary, "raft or primary"),
    ] {
        let _ = writeln!(
            text,
            "\n# Only for {heading}. Remove the # from a line to set it."
        );
        for setting in shown().filter(|it| !everywhere(it) && it.applies_to(architecture)) {
            push_setting_line(&mut text, scenario, setting, false);
            if setting.name == "conflict" {
                let _ = writeln!(
                    text,
                    "#   one of: {}",
                    compatible_conflict_policies(scenario).join(", ")
                );
            }
        }
    }
    text.push_str(LEVELS_HELP);
    for operation in &scenario.operations {
        let line = format!("# {} = \"quorum\"", operation.name);
        push_line_with_comment(&mut text, &line, &operation.about);
    }
    text.push_str("\n# Available claims and their meanings. Where you see a|b, pick one word.\n");
    for (sentence, about) in claim_choices(scenario) {
        let _ = writeln!(text, "#   {sentence}\n#       {about}");
    }
    text.push_str(
        "\n# With Raft, each of these sections adds a service, which allows another claim.\n",
    );
    for (section, claim) in super::service_examples() {
        let _ = writeln!(text, "#   [{section}]: {}", claim.text);
    }
    text
}

/// Appends a setting's line, which is commented out unless `is_set`.
fn push_setting_line(
    text: &mut String,
    scenario: &Scenario,
    setting: &DesignSetting,
    is_set: bool,
) {
    let given = |name: &str| scenario.given.get(name).map(String::as_str);
    let value = given(setting.name).unwrap_or(match setting.name {
        "nodes" => given("zones").unwrap_or("1"),
        "replication" => "1",
        "ttl" => "1d",
        _ => setting.usual,
    });
    let is_set = is_set || given(setting.name).is_some();
    let mark = if is_set { "" } else { "# " };
    let line = format!("{mark}{} = {}", setting.name, toml_value(value));
    push_line_with_comment(text, &line, setting.about);
}

fn push_line_with_comment(text: &mut String, line: &str, about: &str) {
    let _ = writeln!(text, "{:COMMENT_COLUMN$}# {about}", format!("{line} "));
}
