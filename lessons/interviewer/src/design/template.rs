//! Generates the design file that a candidate fills in.

use core::fmt::Write;

use kvorum_estimator::{estimate, shown};

use super::load::{self, INPUTS};
use super::setting::written;
use super::{DesignSetting, SETTINGS, choices, fitting};
use crate::scenario::{OperationKind, Scenario};

/// The column at which end-of-line comments start.
const COMMENT_COLUMN: usize = 26;

/// Returns the design template for a scenario. The template is valid as is, takes its sizes from the capacity estimate,
/// and lists the claims that the prompt requires.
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
    text.push_str("]\n\n# Settings for the store and its clients.\n");
    for setting in SETTINGS {
        if setting.always || scenario.settings.iter().any(|name| name == setting.name) {
            let line = format!("{} = {}", setting.name, written(&value(scenario, setting)));
            commented(&mut text, &line, setting.about);
        }
    }
    let ways = fitting(scenario).join(", ");
    let _ = writeln!(text, "# conflict: {ways}");
    text.push_str(
        "\n# Consistency levels: how many replicas must respond (a number, quorum or all).\n[levels]\n",
    );
    for operation in &scenario.operations {
        let what = if operation.kind == OperationKind::Read {
            "R"
        } else {
            "W"
        };
        let line = format!("{} = \"quorum\"", operation.name);
        commented(&mut text, &line, &format!("{what}: {}", operation.about));
    }
    text.push_str("\n# The workload that the design must handle.\n[load]\n");
    for (name, about) in INPUTS {
        if let Some(value) = scenario.load.get(*name) {
            commented(&mut text, &format!("{name} = \"{value}\""), about);
        }
    }
    text.push_str(&worksheet(scenario));
    text.push_str("\n# Available claims and their meanings. Where you see a|b, pick one word.\n");
    for (sentence, about) in choices(scenario) {
        let _ = writeln!(text, "#   {sentence}\n#       {about}");
    }
    text
}

/// Returns a setting's initial value in the template.
fn value(scenario: &Scenario, setting: &DesignSetting) -> String {
    if let Some(given) = scenario.given.get(setting.name) {
        return given.clone();
    }
    match setting.name {
        "zones" => "3".to_owned(),
        "nodes" => {
            let sheet = estimate(&load::of(scenario));
            sheet.map_or_else(|_| "6".to_owned(), |sheet| format!("{:.0}", sheet.nodes))
        }
        "conflict" => fitting(scenario)[0].to_owned(),
        "ttl" => "30m".to_owned(),
        _ => setting.usual.to_owned(),
    }
}

fn commented(text: &mut String, line: &str, about: &str) {
    let _ = writeln!(text, "{line:COMMENT_COLUMN$}# {about}");
}

/// Formats the key lines of the capacity estimate as TOML comments.
fn worksheet(scenario: &Scenario) -> String {
    let Ok(sheet) = estimate(&load::of(scenario)) else {
        return String::new();
    };
    let shows = [
        "peak writes",
        "peak reads",
        "live data",
        "data on disks",
        sheet.decisive,
    ];
    let mut text = "# Capacity estimate for 3 replicas in 3 zones, with R = 2:\n".to_owned();
    for step in &sheet.steps {
        if shows.contains(&step.name) || step.name.ends_with("to spare") {
            let _ = writeln!(text, "#   {:26}{}", step.name, shown(step.value, step.unit));
        }
    }
    text
}
